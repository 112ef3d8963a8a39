/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/cluster/quorums.h"

#include "sim/script/bindings/cluster.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/needs.h"
#include "sim/script/run/run.h"
#include "sim/script/value.h"
#include "sim/world/quorums.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* What the script needs to know of a valid declaration. Lua's errors would leak the parsed one. */
struct declared_quorums {
    bool are_majorities;
    bool are_sizes;
    bool allow_changes;
    uint32_t last_named;
};

static struct check_quorums *parse_valid(const char *declaration)
{
    char error[CHECK_QUORUMS_MESSAGE_MAX];
    struct check_quorums *quorums = NULL;
    bool is_valid = check_quorums_parse(declaration, &quorums, error);
    assert(is_valid);
    return quorums;
}

static struct declared_quorums describe_quorums(const char *declaration)
{
    struct check_quorums *quorums = parse_valid(declaration);
    struct raft_quorum_sizes sizes;
    struct declared_quorums facts = {.are_majorities = !quorums,
                                     .are_sizes = check_quorums_sizes(quorums, &sizes),
                                     .allow_changes = check_quorums_allow_changes(quorums),
                                     .last_named = check_quorums_last_named(quorums)};
    free(quorums);
    return facts;
}

bool script_quorums_accept(const char *declaration, const struct sim_target *target,
                           char error[CHECK_QUORUMS_MESSAGE_MAX])
{
    struct check_quorums *quorums = NULL;
    if (!check_quorums_parse(declaration, &quorums, error)) {
        return false;
    }
    free(quorums);

    struct declared_quorums facts = describe_quorums(declaration);
    if (!target || facts.are_majorities) {
        return true;
    }

    bool is_etcd = sim_target_can(target, SIM_CAN_PROCESSES) && sim_target_can(target, SIM_CAN_REVISIONS);
    if (is_etcd) {
        (void)snprintf(error, CHECK_QUORUMS_MESSAGE_MAX, "found \"%.80s\", but etcd uses only majorities",
                       declaration);
        return false;
    }
    if (sim_target_can(target, SIM_CAN_MODEL) && !facts.are_sizes) {
        (void)snprintf(
            error, CHECK_QUORUMS_MESSAGE_MAX,
            "found \"%.80s\", but the built-in core follows only one size in each rule, as in \"elect=4; "
            "commit=2\"; weights and sets need --core or a driver",
            declaration);
        return false;
    }
    return true;
}

/* --- the option --- */

static const char *default_declaration(lua_State *lua)
{
    const struct sim_target *target = script_target(lua);
    if (target->choices.quorums) {
        return target->choices.quorums;
    }
    if (target->quorums) {
        return target->quorums;
    }
    return "";
}

/* A target that refuses the option must still accept a declaration of majorities. */
static void drop_majorities(struct sim_cluster_options *cluster)
{
    if (describe_quorums(cluster->quorums).are_majorities) {
        memset(cluster->quorums, 0, sizeof cluster->quorums);
    }
}

void script_quorums_set_default(lua_State *lua, struct sim_cluster_options *cluster)
{
    (void)snprintf(cluster->quorums, sizeof cluster->quorums, "%s", default_declaration(lua));
    drop_majorities(cluster);
}

void script_quorums_settle(lua_State *lua, const struct script_path *path, bool has_size,
                           struct sim_cluster_options *cluster)
{
    const struct sim_target *target = script_target(lua);
    struct script_path inner = script_path_in(path, "quorums");
    char error[CHECK_QUORUMS_MESSAGE_MAX];
    if (target->choices.quorums && cluster->quorums[0] == '\0') {
        script_quorums_set_default(lua, cluster);
    } else if (target->choices.quorums && strcmp(target->choices.quorums, cluster->quorums) != 0) {
        script_warn(lua, "--quorums replaces the scenario's own cluster.quorums");
        script_quorums_set_default(lua, cluster);
    }
    if (cluster->quorums[0] == '\0') {
        return;
    }
    if (!script_quorums_accept(cluster->quorums, target, error)) {
        script_path_error(lua, &inner, "%s", error);
    }

    drop_majorities(cluster);
    uint32_t last_named = describe_quorums(cluster->quorums).last_named;
    if (last_named <= cluster->members || target->deployment) {
        return;
    }
    if (!has_size) {
        cluster->members = last_named;
    } else if (strcmp(cluster->quorums, default_declaration(lua)) != 0) {
        script_path_error(lua, &inner, "found m%u, but the cluster has %u voters", (unsigned)last_named,
                          (unsigned)cluster->members);
    }
}

static bool is_change(enum sim_capability capability)
{
    return capability == SIM_CAN_CHANGE || capability == SIM_CAN_JOINT || capability == SIM_CAN_FORCE;
}

static bool needs_changes(const char *const *needs)
{
    for (; needs && *needs; needs++) {
        for (int offer = 0; script_offers[offer]; offer++) {
            if (is_change((enum sim_capability)offer) && strcmp(script_offers[offer], *needs) == 0) {
                return true;
            }
        }
    }
    return false;
}

void script_quorums_check_applicable(lua_State *lua, const struct script_scenario *scenario,
                                     const struct sim_cluster_options *cluster, const char *const *needs)
{
    const struct sim_target *target = script_target(lua);
    struct declared_quorums facts = describe_quorums(cluster->quorums);
    if (cluster->members > 0 && facts.last_named > cluster->members) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "has %u voters, but the quorums name m%u",
                    (unsigned)cluster->members, (unsigned)facts.last_named);
    }
    if (!facts.allow_changes && needs_changes(needs)) {
        script_doom(lua, SCRIPT_INAPPLICABLE,
                    "needs changes of membership, which are unsafe with these quorums");
    }

    /* A driver lists the claims that it makes. A core has no such list, and is held to all of them. */
    bool has_claims = scenario->claims && scenario->claims[0];
    if (has_claims && target->choices.quorums && !facts.are_majorities && !target->hooks) {
        script_doom(lua, SCRIPT_INAPPLICABLE,
                    "tests a claim of etcd's documentation, which assumes majorities");
    }
}

bool script_quorums_rule_out(lua_State *lua, enum sim_capability capability)
{
    if (!is_change(capability)) {
        return false;
    }

    const struct script_run *run = script_state_of(lua)->run;
    if (run && run->world) {
        return !check_quorums_allow_changes(sim_quorums(run->world));
    }
    return !describe_quorums(default_declaration(lua)).allow_changes;
}

/* --- a scenario's questions --- */

static bool is_safe_size(const struct check_quorums *quorums, uint32_t count)
{
    char flaw[CHECK_QUORUMS_MESSAGE_MAX];
    return !check_quorums_find_flaw(quorums, check_poll_of_first(count, 0), flaw);
}

/* One or two members make almost any sizes safe, so they are no substitute. If no size is safe, a run should say so. */
static uint32_t nearest_safe_size(const struct check_quorums *quorums, uint32_t preferred)
{
    enum { SUBSTITUTE_MIN = 3 };
    if (is_safe_size(quorums, preferred)) {
        return preferred;
    }

    for (uint32_t count = preferred; count >= SUBSTITUTE_MIN; count--) {
        if (is_safe_size(quorums, count)) {
            return count;
        }
    }
    for (uint32_t count = SUBSTITUTE_MIN; count <= SIM_MEMBERS_MAX; count++) {
        if (is_safe_size(quorums, count)) {
            return count;
        }
    }
    return preferred;
}

int script_call_members_for_quorums(lua_State *lua)
{
    uint32_t count =
        (uint32_t)script_check_whole(lua, 1, "members_for_quorums(preferred)", 1, SIM_MEMBERS_MAX);
    struct check_quorums *quorums = parse_valid(default_declaration(lua));
    uint32_t last_named = check_quorums_last_named(quorums);
    if (last_named != 0) {
        enum { USUAL_COUNT = 3 };
        count = last_named > USUAL_COUNT ? last_named : USUAL_COUNT;
    } else {
        count = nearest_safe_size(quorums, count);
    }

    uint32_t spare = check_quorums_spare(quorums, check_poll_of_first(count, 0));
    free(quorums);
    lua_pushinteger(lua, count);
    lua_pushinteger(lua, spare);
    return 2;
}

int script_cluster_is_quorum(lua_State *lua)
{
    static const char call[] = "c:is_quorum(members, voters)";
    const struct script_run *run = script_cluster_self(lua, "is_quorum");
    uint64_t members = script_check_members(lua, 2, call);
    uint64_t voters = sim_remaining_voters(run->world);
    if (!lua_isnoneornil(lua, 3)) {
        voters = script_check_members(lua, 3, call);
    }

    lua_pushboolean(lua, sim_can_serve(run->world, voters, members));
    return 1;
}

int script_cluster_spare(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "spare");
    struct check_poll poll = check_poll_of(sim_remaining_voters(run->world), 0);
    if (!lua_isnoneornil(lua, 2)) {
        poll = check_poll_of_first((uint32_t)script_check_whole(lua, 2, "c:spare(count)", 0, 64), 0);
    }

    lua_pushinteger(lua, check_quorums_spare(sim_quorums(run->world), poll));
    return 1;
}

/* --- natives of the product's own Lua modules --- */

static struct sim_world *world_of(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    assert(run && run->world);
    return run->world;
}

int script_native_can_serve(lua_State *lua)
{
    uint64_t members = script_check_members(lua, 1, "can_serve");
    struct check_poll poll = check_poll_of(members, members);
    poll.voter_count = (uint32_t)luaL_checkinteger(lua, 2);
    lua_pushboolean(lua, check_is_quorum(sim_quorums(world_of(lua)), CHECK_TO_SERVE, poll));
    return 1;
}

int script_native_count_spare(lua_State *lua)
{
    struct check_poll poll = check_poll_of_first((uint32_t)luaL_checkinteger(lua, 1), 0);
    lua_pushinteger(lua, check_quorums_spare(sim_quorums(world_of(lua)), poll));
    return 1;
}
