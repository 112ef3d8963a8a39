/* Compose files in scenarios: c:compose and the methods that it is made of. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_COMPOSE_COMPOSE_H
#define SIM_SCRIPT_COMPOSE_COMPOSE_H

#include "sim/script/state.h"

/* Does the name end with .yaml, .yml or .json? A manifest counts too. */
bool script_is_compose_file(const char *path);

/* Pushes the project that c:compose has returned, or nil. */
int script_compose_push_project(lua_State *lua);
int script_app_command(lua_State *lua);
int script_app_health(lua_State *lua);

/* deployment.c. The first three are only for a target whose members are services. */
struct sim_cluster_options;
/* These end the scenario as inapplicable if it needs other command lines than the Compose file's. */
void script_deployment_check_options(lua_State *lua, const struct sim_cluster_options *options);
void script_deployment_check_method(lua_State *lua, const char *class, const char *method);
/* Replaces the run function on top of the stack by one that first starts the services. */
void script_deployment_wrap(lua_State *lua);
/* deployment() */
int script_deployment_push(lua_State *lua);

#endif
