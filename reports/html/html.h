/* Sections of the campaign's HTML report, and shared helpers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_H
#define REPORTS_HTML_HTML_H

#include "reports/run.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/verdicts/verdict.h"

#include <jansson.h>
#include <stdio.h>

/* The CSS class: "good", "bad" or "open". */
const char *report_html_class(enum campaign_verdict verdict);
/* The class of campaign_label_word. */
const char *report_html_label_class(const struct campaign_tally *tally);
/* Iterates over the different labels of the class "open", from `*slot` = 0. Returns NULL at the end. */
const char *report_html_next_open_label(const struct campaign *campaign, size_t *slot, size_t *count);
/* Does the scenario belong in the failures section? */
bool report_html_has_failed(const struct campaign_tally *tally);
/* Writes "election_time" as "election time". */
void report_html_name(const char *metric, FILE *out);
/* The same with the unit that `record` has declared, if it has. */
void report_html_declared_value(const char *metric, const struct campaign_declaration *declared, double value,
                                FILE *out);

/* --- html_failure.c --- */

/* Lists the failed scenarios, with the first expanded. */
void report_html_failures(const struct campaign *campaign, FILE *out);
/* Writes the checker's name and its message. */
void report_html_sentence(const struct campaign_failure *failure, FILE *out);
/* Writes the replay command and the timeline. `diagram` identifies the embedded run; 0 if there is none. */
void report_html_failure(const struct campaign *campaign, const struct campaign_tally *tally,
                         const struct campaign_failure *failure, uint32_t diagram, FILE *out);

/* --- html_claims.c --- */

/* Known findings, unused entries of their file, excused exits and limits of the checkers. */
void report_html_limits(const struct campaign *campaign, FILE *out);
/* A table of what each checker examined, and its exemptions. */
void report_html_evidence(const struct campaign_tally *tally, FILE *out);
struct campaign_claim;
/* The claim's verdict, which is not shown as good if a catalogued bug breaks the claim. */
void report_html_claim_tag(const struct campaign_claim *claim, FILE *out);
/* Lists the claims that catalogued bugs break, for the page's header. */
void report_html_broken_claims(const struct campaign *campaign, FILE *out);

/* --- html_model.c --- */

void report_html_model(const struct campaign *campaign, const struct campaign *model, FILE *out);

/* --- html_scenario.c --- */

/* Lists all scenarios, collapsed. */
void report_html_scenarios(const struct campaign *campaign, FILE *out);
/* Writes the campaign's fault coverage and highlights gaps. */
void report_html_coverage(const struct campaign *campaign, FILE *out);

/* --- html_origin.c --- */

/* Writes the provenance section. */
void report_html_origin(const struct campaign *campaign, FILE *out);

/* fault_marks.c: which events of a run are drawn as faults. The run's spans decide that, so the campaign's
 * timeline and the run page agree. */
/* The events' numbers, from a run's encoded activity; for json_decref. JSON null if it has none, as in the results of
 * earlier releases. */
json_t *report_fault_marks(const char *activity);
/* "fault", "leader" or "mark", for a row of a failure's timeline. */
const char *report_fault_marks_class(const json_t *marks, const struct campaign_event *row);

/* html_locks.c: the table of a lock check on the campaign's page. */
/* Writes nothing for a campaign without a lock check. */
void report_html_locks(const struct campaign *campaign, FILE *out);

/* page_source.c: where a run's page points: to the failing line of the scenario, and to the wrong replies. */
/* {file, first, failing, lines}, where `failing` is 0 if no line is to blame; or null if the file cannot be read. */
json_t *report_page_source(const struct report_run *run);
/* A list of [client, time]: that client's first reply from that time on. */
json_t *report_page_wrong_replies(const struct report_run *run);

#endif
