/* The heartbeat and election timeout that a user gives from outside a scenario, as etcd would take them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CLUSTER_TIMEOUTS_H
#define SIM_SCRIPT_CLUSTER_TIMEOUTS_H

#include "sim/script/value.h"
#include "sim/world/options.h"

struct script_state;

/* Whether etcd would refuse to start with them. */
bool script_timeouts_are_refused(const struct sim_cluster_options *cluster);
/* Whether --cluster, --server-config or --param may have set them. */
bool script_timeouts_are_users(const struct script_state *state);

/* These raise an error for a user's own cluster on which etcd would not start. Parameters replace the values of the
 * files, so only one applies: the first to the options of the files, or the second to those of a scenario. */
void script_timeouts_check_files(lua_State *lua, const struct sim_options *options);
void script_timeouts_check_parameters(lua_State *lua, const struct sim_options *options);
/* Rounds a user's election timeouts down to whole heartbeats. */
void script_timeouts_round(lua_State *lua, struct sim_options *options);

#endif
