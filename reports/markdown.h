/* A run as a bug report in Markdown, ready to paste into an issue. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_MARKDOWN_H
#define REPORTS_MARKDOWN_H

#include "reports/export/sequence.h"
#include "reports/run.h"

/* Writes the verdict, replay line, timeline, scenario and sequence diagram. */
void report_markdown(const struct report_run *run, const struct campaign_event *events, size_t event_count,
                     const struct report_sequence *sequence, FILE *out);

#endif
