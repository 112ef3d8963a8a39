/* Applies the gates of a results file to its campaign.
 *
 * A gate is a limit such as --max-regression, together with a copy of its baseline. A shard stores its gates but has
 * only a part of the runs, so `merge` applies them to the whole campaign without further options. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_STORED_GATES_H
#define REPORTS_STORED_GATES_H

#include "reports/db/db_gates.h"
#include "reports/trend.h"

/* Each gate compares the scenarios that it covers. `out` must be zeroed, and gets the comparison with the worst verdict,
 * which borrows from all arguments; without a gate it stays as it is. Returns false, and sets `error`, if a baseline is
 * damaged. */
bool report_gates_compare(const struct report_gates *gates, const struct campaign *campaign, const char *name,
                          struct report_trend *out, char error[REPORT_TEXT_MAX]);

/* trend.c: as report_trend_init, for a gate's baseline. */
void report_trend_init_gate(struct report_trend *trend, const struct report_gate *gate,
                            struct report_loaded *take_baseline);

#endif
