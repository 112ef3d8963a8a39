/* Seeds that share a boot. A scenario with `seeds_per_boot` runs as the first seed of its group until it calls
 * c:end_boot(). From there on, every random stream depends on the run's own seed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_SHARED_BOOT_H
#define SIM_SCRIPT_RUN_SHARED_BOOT_H

#include "sim/script/run/outcome.h"

/* Defines the global `branch_point`, if the run's options ask for it. */
void script_branch_point_open(lua_State *lua, const struct script_run *run);
/* Call when the scenario's tasks have ended. Without c:end_boot(), a group's seeds would all be one run, and
 * this returns false. */
bool script_boot_check(const struct script_run *run, struct script_stop *stop);

#endif
