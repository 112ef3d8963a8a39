/* Metrics as people read them. A metric's name implies its unit: see scenarios/manual/scenarios.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_UNITS_H
#define SIM_CAMPAIGN_UNITS_H

#include <stdbool.h>

enum { CAMPAIGN_VALUE_TEXT_MAX = 40 };

bool campaign_metric_has_unit(const char *metric);
/* Is a higher value better? Otherwise the metric is a cost. */
bool campaign_metric_is_gain(const char *metric);
/* "6.82 ms", "98 %", "1.5×", "512 bytes" or a plain count. Returns `out`. */
const char *campaign_value_text(const char *metric, double value, char out[CAMPAIGN_VALUE_TEXT_MAX]);

#endif
