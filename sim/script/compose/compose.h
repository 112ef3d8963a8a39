/* Compose files in scenarios: c:compose and the methods that it is made of. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_COMPOSE_COMPOSE_H
#define SIM_SCRIPT_COMPOSE_COMPOSE_H

#include "sim/script/state.h"

/* The build embeds services.lua, with a terminating zero. */
extern const unsigned char script_compose_services_text[];

/* Does the name end with .yaml or .yml? */
bool script_is_compose_file(const char *path);

int script_app_command(lua_State *lua);
int script_app_health(lua_State *lua);

#endif
