/* --base-binary: opens the build with which runs are compared, and keeps its answers in the user's cache. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BASE_BUILD_H
#define SIM_CMD_BASE_BUILD_H

#include "sim/cmd/plan.h"

/* Call it once the plan's own target is complete. Prints the error and returns false on failure. */
bool cmd_base_build_open(struct cmd_plan *plan, const char *command);

#endif
