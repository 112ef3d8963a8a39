/* Static validation of a file's figures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_EXPERIMENT_FIGURE_H
#define SIM_SCRIPT_EXPERIMENT_FIGURE_H

#include "sim/script/script.h"

#endif
