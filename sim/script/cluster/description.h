/* The file of --cluster: a table of defaults for scenarios, with a load and objectives.
 *
 * It is one of a scenario file's sources, and runs before that file in each Lua state. Parameters, digests and bundles
 * therefore cover it like a module. If --cluster names only the operator's own files, the table starts out with one
 * objective. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CLUSTER_DESCRIPTION_H
#define SIM_SCRIPT_CLUSTER_DESCRIPTION_H

#include "core/base/arena.h"
#include "sim/script/value.h"
#include "sim/world/options.h"

/* Reads the target's description, if it has one. Returns false with an error. */
bool script_description_add(struct script_sources *sources, char error[SCRIPT_TEXT_MAX]);
/* Evaluates and validates it. */
void script_description_open(lua_State *lua);
/* Pushes the description, or its value under `key` unless that is NULL. Returns false, and pushes nothing, if there is
 * none. */
bool script_description_push(lua_State *lua, const char *key);
/* Whether the table of a scenario, at `index`, has the tag of a fuzzer. */
bool script_table_is_fuzzer(lua_State *lua, int index);
/* A fuzzer draws its network and disks, where the description says nothing. If the scenario at `index` is one, this
 * replaces its table for `key`, on top of the stack, by a copy without what the description has. */
void script_description_prevail(lua_State *lua, int index, const char *key);
/* For errors about its values. */
struct script_path script_description_path(lua_State *lua);

/* --- files.c --- */

/* Fills in what the description at `table` leaves open, from the operator's other files. */
void script_description_apply_files(lua_State *lua, int table, const struct script_path *path);
/* Lines that say what the description amounts to with these options; NULL without a description. A sweep varies the
 * timeouts, so it leaves them out. */
const char *script_description_summary(lua_State *lua, struct base_arena *arena,
                                       const struct sim_options *options, bool has_timeouts);
/* Sets the scenario's cluster_problems and cluster_diagnosis. */
void script_description_diagnose(lua_State *lua, struct base_arena *arena, struct script_scenario *scenario);

/* --- objectives.c --- */

/* Validates the table on top of the stack. */
void script_objectives_check(lua_State *lua, const struct script_path *path);
/* Adds a bound for each objective that applies to the scenario's failure_mode. */
void script_objectives_bind(lua_State *lua, struct base_arena *arena, struct script_scenario *scenario);
/* Counts which objectives a run has checked, at its end. */
void script_objectives_count(const struct script_run *run);

#endif
