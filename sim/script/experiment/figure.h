/* Static validation of a file's figures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_EXPERIMENT_FIGURE_H
#define SIM_SCRIPT_EXPERIMENT_FIGURE_H

#include "sim/script/script.h"

/* Deprecated, and always true: only runs show which metrics are recorded. */
bool script_figures_check(const struct script_file *file, char error[SCRIPT_TEXT_MAX]);

#endif
