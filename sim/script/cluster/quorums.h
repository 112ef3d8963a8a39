/* The cluster option `quorums`: where its value comes from, which targets can follow it, and what a scenario may ask. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CLUSTER_QUORUMS_H
#define SIM_SCRIPT_CLUSTER_QUORUMS_H

#include "sim/check/quorums.h"
#include "sim/script/file.h"
#include "sim/world/target/target.h"

/* Returns false, with the cause, if the declaration is invalid, or if the target is not NULL and cannot follow it. */
bool script_quorums_accept(const char *declaration, const struct sim_target *target,
                           char error[CHECK_QUORUMS_MESSAGE_MAX]);

/* Sets the option from the driver or --quorums. */
void script_quorums_set_default(lua_State *lua, struct sim_cluster_options *cluster);
/* Call it after a table at `path` has been read into `cluster`. --quorums prevails over that table. Unless the table
 * `has_size`, the cluster grows to include every member that a rule names. */
void script_quorums_settle(lua_State *lua, const struct script_path *path, bool has_size,
                           struct sim_cluster_options *cluster);
/* Ends the script as inapplicable if the scenario, or one of its `needs`, does not suit the quorums. */
void script_quorums_check_applicable(lua_State *lua, const struct script_scenario *scenario,
                                     const struct sim_cluster_options *cluster, const char *const *needs);
/* Whether using the capability would be unsafe: with the quorums of the run, or outside a run with the default ones. */
bool script_quorums_rule_out(lua_State *lua, enum sim_capability capability);

/* members_for_quorums(preferred) */
int script_call_members_for_quorums(lua_State *lua);

/* native.can_serve(voters, the number of all voters), which includes those that have no machine yet */
int script_native_can_serve(lua_State *lua);
/* native.count_spare(the number of voters) */
int script_native_count_spare(lua_State *lua);

#endif
