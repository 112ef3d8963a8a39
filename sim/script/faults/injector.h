/* What injector.lua, which has c:inject and c:tolerates, needs from the simulation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FAULTS_INJECTOR_H
#define SIM_SCRIPT_FAULTS_INJECTOR_H

struct lua_State;

void script_injector_push_natives(struct lua_State *lua);

#endif
