/* Finds the variables in which a line of a scenario stores a reply. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_ASSIGNMENT_H
#define SIM_SCRIPT_DIAGNOSTICS_ASSIGNMENT_H

#include "sim/script/state.h"

/* For the line `local value, err = cli:get(k)`: does the expression name value or err? */
bool script_reads_assigned(struct base_bytes expression, const struct script_place *place);

#endif
