/* The parts of a timeline that come from the run's account (sim/script/run/account.h) rather than from its events:
 * cuts in the words of the record of faults, when faults ended, and which are in effect at the end.
 *
 * A timeline has no account if a C program feeds it by hand, and no faults if the run had too many. Its rows then name
 * single links, and give no ends. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_ACCOUNT_H
#define SIM_CAMPAIGN_TIMELINE_ACCOUNT_H

#include "sim/campaign/timeline/timeline.h"
#include "sim/script/run/account.h"

/* A selected timeline shows all faults of a run that has no more than this. */
enum { CAMPAIGN_FEW_FAULTS = 20 };
bool campaign_account_has_few_faults(const struct campaign_story *timeline);

/* Call it once, after the run. It replaces the kept events of cuts and holds with a row for each fault, gives the other
 * faults their periods, and marks the landmarks and the faults during the witness. */
void campaign_account_apply(struct campaign_story *timeline);
/* The record's periods replace these events, */
bool campaign_is_event_of_link(enum sim_event_kind kind);
/* which are those of these periods. */
bool campaign_period_is_of_links(const struct sim_fault_span *period);
/* Prints the injection point of a triggered fault, as a suffix of its row. */
void campaign_trigger_print(const struct campaign_kept *row, FILE *out);
/* Returns NULL unless the row is a reply that the failed assertion may be about. */
const struct script_request *campaign_account_asserted(const struct campaign_story *timeline,
                                                       const struct campaign_kept *row);
/* Is the row's fault still in effect at the timeline's end? */
bool campaign_account_is_in_effect(const struct campaign_story *timeline, const struct campaign_kept *row);
/* What these rows omit, for free(): "also: since 3.000s, m2 is cut off; 2 earlier faults are not shown". It is NULL if they omit
 * nothing, and the cluster's state if there is no account. `rows` is NULL if they show all faults. */
char *campaign_account_omissions(const struct campaign_story *timeline, const struct campaign_event *rows,
                                 size_t row_count);

enum { CAMPAIGN_GAP_ROWS = 2 };
/* Is the failure an assertion after a measurement that found a gap in writes? */
bool campaign_account_has_gap(const struct campaign_story *timeline);
/* Inserts when writes stopped and resumed into `rows`, which has room for CAMPAIGN_GAP_ROWS more. Returns the new count. */
size_t campaign_account_merge_gap(const struct script_write_gap *gap, struct campaign_event *rows,
                                  size_t count);

enum { CAMPAIGN_LAPSE_ROWS = 2 * SCRIPT_LAPSES_MAX };
/* Likewise inserts the last renewal and the end of each lease that an application has outlived. */
size_t campaign_account_merge_lapses(const struct campaign_story *timeline, struct campaign_event *rows,
                                     size_t count);

#endif
