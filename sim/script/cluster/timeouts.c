/* etcd's own rule for the timeouts of a user's cluster, after Validate and ElectionTicks in server/embed/config.go.
 *
 * etcd counts the election timeout in whole heartbeats, and drops the rest. It refuses to start with fewer than five, or
 * with more than 50 s. A scenario's own timeouts are exempt, because it may study any. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/cluster/timeouts.h"

#include "sim/script/cluster/description.h"
#include "sim/script/needs.h"
#include "sim/script/params.h"

#include <stdio.h>
#include <string.h>

enum { HEARTBEATS_MIN = 5 };
#define ELECTION_MAX_NS UINT64_C(50000000000)

bool script_timeouts_are_refused(const struct sim_cluster_options *cluster)
{
    return cluster->election_ns < HEARTBEATS_MIN * cluster->heartbeat_ns ||
           cluster->election_ns > ELECTION_MAX_NS;
}

static bool is_given(const struct script_state *state, const char *name)
{
    for (uint32_t i = 0; i < state->param_count; i++) {
        if (strcmp(state->params[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_parameter(const struct script_state *state)
{
    return is_given(state, "election") || is_given(state, "heartbeat");
}

static bool has_file(const struct sim_target *target)
{
    return target->choices.description || target->choices.cluster_files || target->cluster_defaults;
}

bool script_timeouts_are_users(const struct script_state *state)
{
    return has_file(state->sources->target) || has_parameter(state);
}

/* --- refusing --- */

/* A driver's system has rules of its own, and the members of a deployment enforce theirs. */
static bool follows_etcd(const struct sim_target *target)
{
    return has_file(target) && target->default_members == 0 && !target->deployment;
}

static bool is_described(lua_State *lua)
{
    int top = lua_gettop(lua);
    bool has_any =
        script_description_push(lua, "cluster") && (lua_getfield(lua, top + 1, "election") != LUA_TNIL ||
                                                    lua_getfield(lua, top + 1, "heartbeat") != LUA_TNIL ||
                                                    lua_getfield(lua, top + 1, "member") != LUA_TNIL);
    lua_settop(lua, top);
    return has_any;
}

static void check(lua_State *lua, const struct sim_cluster_options *cluster)
{
    if (!script_timeouts_are_refused(cluster)) {
        return;
    }

    char hint[48] = "";
    struct script_path path = {.call = "--server-config"};
    if (has_parameter(script_state_of(lua))) {
        path.call = "--param";
    } else if (is_described(lua)) {
        struct script_path description = script_description_path(lua);
        path = script_path_in(&description, "cluster");
        if (cluster->election_ns >=
            2 * ELECTION_MAX_NS) { /* etcd's flag counts milliseconds, and Lua seconds. */
            (void)snprintf(hint, sizeof hint, "; did you mean %.10g*ms?", (double)cluster->election_ns / 1e9);
        }
    }
    script_path_error(
        lua, &path,
        "etcd would refuse to start: found an election timeout of %.10g ms with a heartbeat of %.10g ms, "
        "expected at least %d heartbeats and at most %g s%s",
        (double)cluster->election_ns / 1e6, (double)cluster->heartbeat_ns / 1e6, HEARTBEATS_MIN,
        (double)ELECTION_MAX_NS / 1e9, hint);
}

void script_timeouts_check_files(lua_State *lua, const struct sim_options *options)
{
    if (!follows_etcd(script_target(lua)) || has_parameter(script_state_of(lua))) {
        return;
    }

    check(lua, &options->cluster);
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (options->has_member[member]) {
            check(lua, &options->member[member]);
        }
    }
}

void script_timeouts_check_parameters(lua_State *lua, const struct sim_options *options)
{
    if (follows_etcd(script_target(lua)) && has_parameter(script_state_of(lua))) {
        check(lua, &options->cluster);
    }
}

/* --- rounding --- */

/* With a `tick` of its own, a cluster counts in those. A shorter timeout is left for the error about it. */
static void round_down(struct sim_cluster_options *cluster)
{
    bool has_two_heartbeats = cluster->heartbeat_ns > 0 && cluster->election_ns >= 2 * cluster->heartbeat_ns;
    if (cluster->tick_ns == 0 && has_two_heartbeats) {
        cluster->election_ns -= cluster->election_ns % cluster->heartbeat_ns;
    }
}

void script_timeouts_round(lua_State *lua, struct sim_options *options)
{
    if (!script_timeouts_are_users(script_state_of(lua))) {
        return;
    }

    round_down(&options->cluster);
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (options->has_member[member]) {
            round_down(&options->member[member]);
        }
    }
}
