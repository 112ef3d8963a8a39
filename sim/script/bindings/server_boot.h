/* The parts of a bootstrap that only real servers have. Those that wait are in bootstrap.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_SERVER_BOOT_H
#define SIM_SCRIPT_BINDINGS_SERVER_BOOT_H

#include "sim/script/run/run.h"

/* server_boot.c. `cluster_methods` is the stack index of the prelude's table. */
void script_server_boot_open(lua_State *lua, int cluster_methods);
/* Pushes that function of bootstrap.lua. */
void script_server_boot_push(lua_State *lua, const char *step);
/* Raises an error unless a real service can take this discovery token. */
void script_check_token(lua_State *lua, const char *token, const char *call);
/* Spawns the task that adds and starts an initial learner, unless it has one. */
void script_join_learner(lua_State *lua, struct script_run *run, sim_machine_number member);
/* Spawns the scenario's function, which stands below its two arguments, and the tasks of initial learners. */
void script_spawn_scenario(lua_State *lua, struct script_run *run);

/* srv.c */
/* c:dns(name, { srv = {…} }) */
void script_srv_set(lua_State *lua, struct script_run *run);
/* Publishes the initial voters under etcd's names in this domain, except under names that the run has used. */
void script_srv_publish_voters(lua_State *lua, struct script_run *run, const char *domain);

#endif
