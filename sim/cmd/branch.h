/* Parses replay's --branch and --without. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BRANCH_H
#define SIM_CMD_BRANCH_H

#include "sim/script/run/variation.h"

/* "TIME:SEED" */
bool cmd_branch_parse(const char *text, struct script_variation *out);
/* Marks the faults in a list such as "2,5" as omitted; "none" marks none. */
bool cmd_branch_omit(const char *list, struct script_faults *faults);

#endif
