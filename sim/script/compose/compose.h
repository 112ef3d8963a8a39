/* Compose files in scenarios: c:compose and the methods that it is made of. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_COMPOSE_COMPOSE_H
#define SIM_SCRIPT_COMPOSE_COMPOSE_H

#include "sim/script/state.h"

/* The build embeds the Lua files of this folder. Each gets the natives and the modules before it. */
enum { SCRIPT_COMPOSE_MODULE_COUNT = 3 };
extern const char *const script_compose_modules[SCRIPT_COMPOSE_MODULE_COUNT][2]; /* Name and text. */

/* Does the name end with .yaml or .yml? */
bool script_is_compose_file(const char *path);
/* Adds the scenario that such a file stands for, under its path. */
struct script_source *script_compose_add_source(struct script_sources *sources, const char *path);
/* The Compose file that a scenario file is, or names in c:compose("…"). Returns false if there is none. */
bool script_find_compose_file(const char *path, char out[SCRIPT_TEXT_MAX]);

int script_app_command(lua_State *lua);
int script_app_health(lua_State *lua);

#endif
