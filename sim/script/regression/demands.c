/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/regression/demands.h"

#include "sim/check/evidence.h"
#include "sim/check/rule_names.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/needs.h"
#include "sim/script/scenario.h"
#include "sim/world/snapshots.h"
#include "sim/world/target/target.h"

#include <string.h>

static const struct script_path path = {.call = "c:demand"};

const char *script_reached_name(enum script_reached state)
{
    static const char *const names[SCRIPT_REACHED_COUNT] = {"snapshot", "snapshot transfer"};
    return names[state];
}

bool script_has_reached(struct sim_world *world, enum script_reached state)
{
    if (state == SCRIPT_REACHED_SNAPSHOT) {
        return sim_has_taken_snapshot(world);
    }
    return sim_has_transferred_snapshot(world);
}

static void demand_states(lua_State *lua, struct script_run *run)
{
    const struct script_path inner = script_path_in(&path, "reached");
    size_t count = script_list_size(lua, &inner);
    for (size_t place = 1; place <= count; place++) {
        (void)lua_rawgeti(lua, -1, (lua_Integer)place);
        const char *name = lua_type(lua, -1) == LUA_TSTRING ? lua_tostring(lua, -1) : luaL_typename(lua, -1);
        enum script_reached state = 0;
        while (state < SCRIPT_REACHED_COUNT && strcmp(name, script_reached_name(state)) != 0) {
            state++;
        }
        if (state == SCRIPT_REACHED_COUNT) {
            script_path_error(lua, &inner, "found \"%.100s\", expected \"snapshot\" or \"snapshot transfer\"",
                              name);
        }

        run->demanded_states |= 1u << state;
        lua_pop(lua, 1);
    }
}

static void demand_rule(lua_State *lua, struct script_run *run, const char *name)
{
    if (!check_is_safety_rule(name)) {
        script_path_error(
            lua, &path, "found rule = \"%.100s\", expected a rule of safety (see faultline help raft-rules)",
            name);
    }

    /* On other targets, the checkers see Raft's state, and report these rules anyway. */
    if (script_target(lua)->hooks) {
        check_enforce_rule(sim_world_check(run->world), name);
    }
}

int script_cluster_demand(lua_State *lua)
{
    struct options {
        const char *rule;
    } given = {NULL};
    static const struct script_key keys[] = {
        {.name = "rule", .type = SCRIPT_TEXT, .offset = offsetof(struct options, rule)},
        {.name = "reached", .type = SCRIPT_TABLE},
    };
    struct script_run *run = script_cluster_self(lua, "demand");
    if (!lua_istable(lua, 2)) {
        script_argument_error(lua, 2, "c:demand{rule=, reached=}", "a table");
    }
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &given);

    if (given.rule) {
        demand_rule(lua, run, given.rule);
    }
    if (lua_getfield(lua, 2, "reached") != LUA_TNIL) {
        demand_states(lua, run);
    }
    return 0;
}

void script_demands_count(const struct script_run *run)
{
    struct check *check = sim_world_check(run->world);
    for (enum script_reached state = 0; state < SCRIPT_REACHED_COUNT; state++) {
        if (run->demanded_states >> state & 1) {
            check_evidence_count(check, CHECK_EVIDENCE_USED_STATE, script_reached_name(state),
                                 script_has_reached(run->world, state));
        }
    }
    check_count_enforced_rules(check);
}
