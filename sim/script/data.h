/* A scenario's `data`: what its cluster holds at the start. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DATA_H
#define SIM_SCRIPT_DATA_H

#include "sim/script/run/run.h"
#include "sim/script/value.h"
#include "sim/world/options.h"

/* Reads the value on top of the stack. The options of the cluster must have been read; `has_own_quota` says
 * that they have changed the quota. */
void script_data_read(lua_State *lua, const struct script_path *path, bool has_own_quota,
                      struct sim_options *out);
/* For script_scenario.memory_bytes. */
uint64_t script_data_memory_bytes(const struct sim_target *target, const struct sim_options *options);
/* Call with the scenario's function on top of the stack, which it may replace by one that first writes the data. */
void script_data_begin(lua_State *lua, struct script_run *run);

#endif
