/* Static validation of a file's figures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_EXPERIMENT_FIGURE_H
#define SIM_SCRIPT_EXPERIMENT_FIGURE_H

#include "sim/script/script.h"

/* Returns false if a figure draws a metric that the source certainly never records. Campaigns decide from their runs. */
bool script_figures_check(const struct script_file *file, char error[SCRIPT_TEXT_MAX]);

#endif
