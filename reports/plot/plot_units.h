/* Chooses the unit of each axis of a figure, from the figure's options and from what the axis shows. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_PLOT_UNITS_H
#define REPORTS_PLOT_PLOT_UNITS_H

#include "reports/plot/plot_page.h"
#include "sim/campaign/units.h"

/* The kind and both axes must be set. */
void report_plot_set_units(struct report_drawing *plot);
/* Does the axis's own label end with this unit, in parentheses or brackets? */
bool report_axis_label_states(const struct report_axis *axis, const char *unit);
/* A value of the grid for a legend or a panel: "20 ms", "4 MiB", or its own text. All its digits stay, so that no two
 * curves get one label. The result may point into `room`. */
const char *report_plot_value_text(const struct script_axis *list, const struct script_value *value,
                                   char room[CAMPAIGN_VALUE_TEXT_MAX]);

#endif
