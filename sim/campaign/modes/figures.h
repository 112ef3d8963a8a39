/* Labels and units for the main figures of the shipped claims, whose metric names are too terse for a first report. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MODES_FIGURES_H
#define SIM_CAMPAIGN_MODES_FIGURES_H

#include "sim/campaign/units.h"

#include <stddef.h>

/* What the metric measures for this claim. Without an entry, that is its name with spaces for underscores. */
const char *campaign_figure_label(const char *claim, const char *metric, char *out, size_t size);
/* The value with its unit. */
const char *campaign_figure_text(const char *claim, const struct campaign_metric *metric, double value,
                                 char out[CAMPAIGN_VALUE_TEXT_MAX]);

#endif
