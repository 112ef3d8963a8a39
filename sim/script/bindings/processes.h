/* The methods that reach single processes of a member or an application. The receiver is at index 1. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_PROCESSES_H
#define SIM_SCRIPT_BINDINGS_PROCESSES_H

#include "sim/script/bindings/cluster.h"

int script_processes(lua_State *lua, sim_machine_number machine);
int script_process_signal(lua_State *lua, sim_machine_number machine, const char *call);
int script_process_may_exit(lua_State *lua, sim_machine_number member);
int script_lock_sites(lua_State *lua, sim_machine_number member);
int script_hold_at(lua_State *lua, sim_machine_number machine);
int script_release(lua_State *lua, sim_machine_number member);

#endif
