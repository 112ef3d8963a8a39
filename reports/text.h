/* Texts on their way into a document: always valid UTF-8 without control characters,
 * whatever a script put into a name. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_TEXT_H
#define REPORTS_TEXT_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* A clean copy, for free(): what is not UTF-8, or is a control character other than
 * a tab or a newline, becomes U+FFFD. */
char *report_text_clean(const char *text);
/* The same with & < > " ' as entities, straight to `out`. */
void report_text_escape(FILE *out, const char *text);
/* The same for a text of several lines, without the empty ones. */
void report_text_lines(FILE *out, const char *text);
/* The same for Markdown, on one line. */
void report_text_markdown(FILE *out, const char *text);
/* The command that replays a seed, clean, for free(). */
char *report_text_replay(const struct campaign *campaign, const struct script_scenario *scenario,
                         uint64_t seed);
/* "election: …", or why nothing was judged; clean, for free(). */
char *report_text_failure(const struct campaign_failure *failure);
/* The same without the checker or kind in front. */
char *report_text_sentence(const struct campaign_failure *failure);
/* All that is told of a failure, as on a terminal; clean, for free(). */
char *report_text_story(const struct campaign *campaign, const struct campaign_tally *tally,
                        const struct campaign_failure *failure);
/* What was under way when the campaign was stopped, or what its results file lacks. */
size_t report_text_unfinished_count(const struct campaign *campaign);
/* One of them, clean, for free(). */
char *report_text_unfinished(const struct campaign *campaign, size_t slot);
/* "violated", "shown", "wrong", "not judged", "not deterministic". */
const char *report_text_kind(enum campaign_failure_kind kind);

#endif
