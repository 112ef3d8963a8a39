/* The parts of the campaign's page, and what they share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_H
#define REPORTS_HTML_HTML_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/verdict.h"

#include <stdio.h>

/* "good", "bad", "open": its colour. */
const char *report_html_class(enum campaign_verdict verdict);
/* Is it one of those that failed? */
bool report_html_has_failed(const struct campaign_tally *tally);
/* "election_time" as people say it: "election time". */
void report_html_name(const char *metric, FILE *out);
/* A metric's value with its unit, where the name tells that (scenarios/README.md). */
void report_html_value(const char *metric, double value, FILE *out);
/* "median 1.3 s, from 1.1 s to 1.9 s in 400 runs", with the distribution before it. */
void report_html_figure(const struct campaign_metric *metric, FILE *out);

/* --- html_failure.c --- */

/* All scenarios that failed, the first one open. */
void report_html_failures(const struct campaign *campaign, FILE *out);
/* "lease: … was revoked at 6.4 s, but was promised until 8.9 s" */
void report_html_sentence(const struct campaign_failure *failure, FILE *out);
/* What else there is to say of it: how it came to be, how to replay it. `diagram` is a number that the
 * page's script knows its run by; 0: it has none. */
void report_html_failure(const struct campaign *campaign, const struct campaign_tally *tally,
                         const struct campaign_failure *failure, uint32_t diagram, FILE *out);

/* --- html_claims.c --- */

void report_html_claims(const struct campaign *campaign, FILE *out);

/* --- html_scenario.c --- */

/* Each scenario, folded. */
void report_html_scenarios(const struct campaign *campaign, FILE *out);
/* What all faults of the campaign have reached, gaps marked. */
void report_html_coverage(const struct campaign *campaign, FILE *out);

/* --- html_origin.c --- */

/* What made the results. */
void report_html_origin(const struct campaign *campaign, FILE *out);

#endif
