/* Metrics as people read them. Unless `record` has declared a metric's unit, its name implies that: see
 * scenarios/manual/reference/metrics.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_UNITS_H
#define SIM_CAMPAIGN_UNITS_H

#include "sim/campaign/statistics/tally.h"

enum { CAMPAIGN_VALUE_TEXT_MAX = 40 };

/* From the tally's counts. If runs disagree, the first one decides. */
struct campaign_declaration campaign_declaration_of(const struct campaign_tally *tally, const char *metric);

/* By its name alone. */
bool campaign_metric_has_unit(const char *metric);
/* Is an axis of a grid in seconds? Its name must be that of a duration, and a value must be a fraction, as 20*ms is. */
bool campaign_axis_is_time(const struct script_axis *axis);

/* In these, `declared` may be NULL. */

/* "s", "bytes", "share", "ratio", another declared unit, or "". The result may point into `declared`. */
const char *campaign_metric_unit(const char *metric, const struct campaign_declaration *declared);
/* Is it the length of an interval? A margin is in seconds too, but may be negative. */
bool campaign_metric_is_duration(const char *metric, const struct campaign_declaration *declared);
bool campaign_metric_is_share(const char *metric, const struct campaign_declaration *declared);
/* "6.82 ms", "98 %", "1.5×", "512 bytes", "1500 keys" or a plain count. Returns `out`. */
const char *campaign_value_text(const char *metric, const struct campaign_declaration *declared, double value,
                                char out[CAMPAIGN_VALUE_TEXT_MAX]);

#endif
