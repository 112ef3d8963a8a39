/* `stop` returns at once, so that a scenario can strike during the shutdown. A call that needs a stopped machine
 * therefore waits for one that is still stopping. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_STOPPING_H
#define SIM_SCRIPT_BINDINGS_STOPPING_H

#include "sim/script/run/run.h"

/* Returns at once unless the machine is stopping. Otherwise the task waits, and the running binding then starts again.
 * So call this before the binding has changed its stack or the world. `call` must be static. */
void script_await_stop(lua_State *lua, sim_machine_number machine, const char *call);
/* The same for all members. */
void script_await_stops(lua_State *lua, const char *call);

/* native.expect_exit(m): the cluster has removed this member, which exits once it learns that. */
int script_expect_exit(lua_State *lua);
/* native.note_change(m, is_removed): the cluster has acknowledged that this member has left it, or joined it. */
int script_note_change(lua_State *lua);
/* Whether the member has left its cluster. One whose removal has an unknown outcome has not, until it exits for that. */
bool script_member_is_removed(lua_State *lua, sim_machine_number member);
/* Like script_await_stop, but also waits for a removed member. */
void script_await_exit(lua_State *lua, sim_machine_number member, const char *call);

#endif
