/* A scenario's or experiment's table, but for the world it wants. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SCENARIO_H
#define SIM_SCRIPT_SCENARIO_H

#include "core/base/arena.h"
#include "sim/script/value.h"

/* Read the name at 1 and the table at 2; every key is checked. What the scenario
 * points to lives in `arena`. */
void script_scenario_read(lua_State *lua, bool is_experiment, struct base_arena *arena,
                          struct script_scenario *out);

/* The name of one of a scenario's keys; NULL after the last. */
const char *script_scenario_field(size_t slot);

/* --- its parts, in files of their own --- */

/* A copy that lives as long as the file; NULL stays NULL. */
const char *script_keep(struct base_arena *arena, const char *text);
/* How long the list on top of the stack is. Other keys would never be seen: an error. */
size_t script_list_size(lua_State *lua, const struct script_path *path);
/* Is there a list of this name in the grid? */
bool script_is_axis(const struct script_scenario *scenario, const char *name);
/* `key = { spread = 5 }` of the table on top of the stack: values that the grid has; their number. */
uint32_t script_read_where(lua_State *lua, const struct script_path *path, const char *key,
                           struct base_arena *arena, const struct script_scenario *scenario,
                           const struct script_value **out);
/* curve.c: the table on top of the stack, and the columns it names. */
void script_read_curve(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                       const struct script_scenario *scenario, struct script_curve *out);
/* figure.c: `figure`, one or a list of several. */
void script_read_figures(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                         struct script_scenario *out);
/* "p99 of latency": complain unless there is such a statistic. */
void script_check_statistic(lua_State *lua, const struct script_path *path, const char *y);

/* Reads the outcomes that a scenario declares as intended. The code is in scenario.c. */
/* Returns `intends` of the table at 2, with a bit for each enum sim_intent. */
uint32_t script_read_intents(lua_State *lua, const struct script_path *path);

#endif
