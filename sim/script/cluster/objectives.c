/* A description's objectives become bounds on the worst run of each scenario that has a failure_mode. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/cluster/description.h"

#include "sim/check/evidence.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/run.h"
#include "sim/world/faults/table.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#define LONGEST_NS UINT64_C(300000000000) /* The shipped faults outlast the objective. */
#define MODE(name) (1U << SIM_MODE_##name)
#define ALL_MODES ((1U << SIM_MODE_COUNT) - 1)
#define STALLS (1U << SIM_MODE_COUNT) /* No failure mode, but the scenario with this tag: */
#define STALLS_TAG "election-rate"
#define WITHOUT_QUORUM (MODE(MAJORITY) | MODE(BOOTSTRAP))
#define WITH_QUORUM (ALL_MODES & ~WITHOUT_QUORUM)

static const struct script_key keys[] = {
    {.name = "write_gap", .type = SCRIPT_NS, .max = LONGEST_NS},
    {.name = "read_gap", .type = SCRIPT_NS, .max = LONGEST_NS},
    {.name = "recovery_time", .type = SCRIPT_NS, .max = LONGEST_NS},
    {.name = "write_latency",
     .type = SCRIPT_NS,
     .max = UINT64_C(2000000000)}, /* Below the probes' timeout. */
    {.name = "needless_elections", .type = SCRIPT_U64, .max = 1000},
    {.name = "needless_elections_per_day", .type = SCRIPT_NUMBER},
    {.name = "controllers_lost_share", .type = SCRIPT_PPM},
};

static const struct {
    const char *objective;
    const char *metric;
    unsigned modes;
    bool is_only_for_zero; /* Its metric has another unit than the objective. */
} bounds[] = {
    {"write_gap", "write_gap", WITH_QUORUM, false},
    {"write_gap", "repaired_write_gap", WITHOUT_QUORUM, false},
    {"read_gap", "read_gap", WITH_QUORUM, false},
    {"read_gap", "repaired_read_gap", WITHOUT_QUORUM, false},
    {"recovery_time", "recovery_time", ALL_MODES & ~MODE(NONE), false},
    {"write_latency", "write_latency", MODE(NONE), false},
    {"needless_elections", "needless_elections", MODE(NONE), false},
    {"needless_elections", "needless_elections_per_day", STALLS, true},
    {"needless_elections_per_day", "needless_elections_per_day", STALLS, false},
    {"needless_elections_per_day", "quiet_elections_per_day", MODE(NONE), false},
    {"controllers_lost_share", "controllers_lost_share", WITH_QUORUM, false},
};

enum { BOUND_COUNT = sizeof bounds / sizeof bounds[0] };

void script_objectives_check(lua_State *lua, const struct script_path *path)
{
    struct script_path inner = script_path_in(path, "objectives");
    uint64_t ignored = 0;
    script_read_table(lua, -1, &inner, keys, sizeof keys / sizeof keys[0], &ignored);

    bool has_rate = lua_istable(lua, -1) && lua_getfield(lua, -1, "needless_elections_per_day") != LUA_TNIL;
    if (has_rate && !(lua_tonumber(lua, -1) >= 0)) {
        inner = script_path_in(&inner, "needless_elections_per_day");
        script_path_error(lua, &inner, "expected a number from 0 up");
    }
}

/* 0 for a scenario that gets no bounds. */
static unsigned mode_bit(const struct script_scenario *scenario)
{
    for (const char *const *tag = scenario->tags; tag && *tag; tag++) {
        if (strcmp(*tag, STALLS_TAG) == 0) {
            return STALLS;
        }
    }
    if (!scenario->failure_mode) {
        return 0;
    }

    enum sim_failure_mode mode = SIM_MODE_NONE;
    while (strcmp(sim_failure_mode_name(mode), scenario->failure_mode) != 0) {
        mode++;
    }
    return 1U << mode;
}

void script_objectives_bind(lua_State *lua, struct base_arena *arena, struct script_scenario *scenario)
{
    if (mode_bit(scenario) == 0 || !script_description_push(lua, "objectives")) {
        return;
    }

    struct script_expect *rows =
        base_arena_alloc(arena, (scenario->expect_count + BOUND_COUNT) * sizeof *rows);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        rows[i] = scenario->expects[i];
    }
    scenario->expects = rows;

    for (size_t i = 0; i < BOUND_COUNT; i++) {
        bool is_given = lua_getfield(lua, -1, bounds[i].objective) != LUA_TNIL;
        bool has_unit = !bounds[i].is_only_for_zero || lua_tonumber(lua, -1) == 0;
        if (is_given && has_unit && (bounds[i].modes & mode_bit(scenario))) {
            rows[scenario->expect_count++] = (struct script_expect){.stat = "max",
                                                                    .of = bounds[i].metric,
                                                                    .near = NAN,
                                                                    .within = NAN,
                                                                    .min = NAN,
                                                                    .max = lua_tonumber(lua, -1),
                                                                    .line = scenario->line};
        }
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
}

static bool has_checked(const struct script_run *run, const char *objective)
{
    unsigned mode = mode_bit(run->scenario);
    if (mode == 0 &&
        run->scenario->is_experiment) { /* timeouts.lua compares its figures with all objectives. */
        return script_has_recorded(run, "objectives_missed");
    }
    if (strcmp(objective, "needless_elections_per_day") == 0) { /* A quiet half minute can only refute it. */
        return mode == STALLS && script_has_recorded(run, objective);
    }
    if (mode == 0) { /* measure.lua compares a measurement with the others. */
        return script_has_recorded(run, "faults_missing");
    }

    for (size_t i = 0; i < BOUND_COUNT; i++) {
        if (strcmp(bounds[i].objective, objective) == 0 && (bounds[i].modes & mode) &&
            !bounds[i].is_only_for_zero) {
            return script_has_recorded(run, bounds[i].metric);
        }
    }
    return false;
}

void script_objectives_count(const struct script_run *run)
{
    lua_State *lua = run->state->lua;
    if (!script_description_push(lua, "objectives")) {
        return;
    }

    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (lua_getfield(lua, -1, keys[i].name) != LUA_TNIL) {
            bool is_checked = has_checked(run, keys[i].name);
            check_evidence_count(sim_world_check(run->world),
                                 is_checked ? CHECK_EVIDENCE_USED_OBJECTIVE : CHECK_EVIDENCE_IDLE_OBJECTIVE,
                                 keys[i].name, 1);
        }
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
}
