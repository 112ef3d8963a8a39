/* Warns of an m:slow that has had no noticeable effect. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_SLOWDOWN_H
#define SIM_SCRIPT_DIAGNOSTICS_SLOWDOWN_H

#include "sim/script/run/run.h"

/* Remembers the calling line if the factor is small. */
void script_slowdown_note(lua_State *lua, sim_machine_number member, uint32_t thousandths);
/* Call this at the end of a run. */
void script_slowdown_conclude(const struct script_run *run);

#endif
