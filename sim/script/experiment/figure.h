/* What is wrong with the figures of a file and can be known before anything has run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_EXPERIMENT_FIGURE_H
#define SIM_SCRIPT_EXPERIMENT_FIGURE_H

#include "sim/script/script.h"

/* false: one is of a metric that nothing records; `error` says which. */
bool script_figures_check(const struct script_file *file, char error[SCRIPT_TEXT_MAX]);

#endif
