/* A mistake in a scenario's Lua is an error, unless the scenario has `strict = false`. So a mistake must be certain, or
 * there must be a simple way to say what is meant, such as 3000*s. Any other guess is only ever a warning. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_MISTAKES_H
#define SIM_SCRIPT_STRICT_MISTAKES_H

#include "sim/script/state.h"

bool script_is_strict(const struct script_state *state);
/* Reports one at the scenario's current line. Drivers and catalogues share the sandbox, and are not checked. */
void script_mistake(lua_State *lua, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Is the table at `index` one with the option `within`, after which even a success is a failure? */
bool script_has_deadline(lua_State *lua, int index);

#endif
