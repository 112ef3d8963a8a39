/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/settings.h"

#include "sim/check/evidence.h"
#include "sim/script/bounds.h"
#include "sim/script/cluster/description.h"
#include "sim/script/cluster/timeouts.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/experiment/recorded_names.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/setbacks.h"
#include "sim/script/strict/ignored_options.h"
#include "sim/world/client/load.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/faults/spans.h"

#include <stdio.h>
#include <stdlib.h>

/* --- the size of the cluster --- */

/* kubeadm's first member lists only itself, so the user can state the size. Returns 0 without a list of members. */
static uint32_t stated_size(const struct script_state *state)
{
    uint32_t size = state->sources->target->configured_members;
    lua_State *lua = state->lua;
    int top = lua_gettop(lua);
    if (size > 0 && script_description_push(lua, "cluster") &&
        lua_getfield(lua, -1, "members") == LUA_TNUMBER) {
        size = (uint32_t)lua_tointeger(lua, -1); /* The files of --cluster have settled it. */
    }
    lua_settop(lua, top);

    for (uint32_t i = 0; size > 0 && i < state->param_count; i++) {
        if (strcmp(state->params[i].name, "members") == 0) {
            size = (uint32_t)strtoul(state->params[i].value, NULL, 10);
        }
    }
    return size;
}

void script_settings_check_size(lua_State *lua, const struct sim_options *options)
{
    if (stated_size(script_state_of(lua)) == 1 && options->cluster.members > 1) {
        script_doom(lua, SCRIPT_INAPPLICABLE,
                    "needs %u members, but the configuration describes one; if more have joined, "
                    "add --param members=N",
                    (unsigned)options->cluster.members);
    }
}

/* Such a file may be a fragment, or that of a distribution. Started from it alone, etcd would form a cluster of one. */
static void note_assumed_size(const struct script_run *run, const struct sim_cluster_options *cluster)
{
    lua_State *lua = run->state->lua;
    int top = lua_gettop(lua);
    bool is_described =
        script_description_push(lua, "cluster") && lua_getfield(lua, -1, "members") != LUA_TNIL;
    lua_settop(lua, top);

    if (sim_world_options(run->world)->target->cluster_defaults && cluster->members > 1 && !is_described) {
        check_limit(sim_world_check(run->world), CHECK_LIMIT_NOTE, CHECK_ALL,
                    "the configuration lists no members, so %u were assumed", (unsigned)cluster->members);
    }
}

static void count_size(const struct script_run *run)
{
    uint32_t size = stated_size(run->state);
    const struct sim_cluster_options *cluster = &sim_world_options(run->world)->cluster;
    if (size == 0) {
        note_assumed_size(run, cluster);
        return;
    }

    char text[16];
    bool is_same = cluster->members == size || cluster->members + cluster->learners == size;
    (void)snprintf(text, sizeof text, "%u", (unsigned)size);
    script_input_count(run, CHECK_EVIDENCE_USED_SIZE, text, is_same);
    script_input_count(run, CHECK_EVIDENCE_USED_PARAM, "members", true);
    if (!is_same) {
        char ran[16];
        (void)snprintf(ran, sizeof ran, "%u", (unsigned)cluster->members);
        check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_SIZE, text, ran);
    }
}

/* --- metrics --- */

static void count_metric(const struct script_run *run, const char *name)
{
    script_input_count(run, CHECK_EVIDENCE_USED_METRIC, name, script_has_recorded(run, name));
}

static void count_named_checkers(const struct script_run *run)
{
    struct check *check = sim_world_check(run->world);
    uint64_t named = run->state->sources->target->choices.checks.named;
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        if (named >> checker & 1) {
            check_evidence_count(check, CHECK_EVIDENCE_NAMED_CHECKER,
                                 check_info((enum check_judge)checker)->name, 1);
        }
    }
}

static bool has_record_call(const struct script_run *run, const char *metric)
{
    struct script_recorded_names *names = base_zalloc(&sim_memory, sizeof *names);
    script_recorded_names_read(run->state->sources, names);
    bool has_call = script_recorded_names_have(names, metric);
    base_free(&sim_memory, names, sizeof *names);
    return has_call;
}

/* The campaign does not take such a run's value for missing. A run with a finding is not among those that held. */
static void count_if_unrecorded(const struct script_run *run, const char *metric)
{
    struct check *check = sim_world_check(run->world);
    if (script_has_recorded(run, metric)) {
        return;
    }

    bool has_finding = check_first(check) || check_first_known(check);
    if (!has_finding && script_has_run_undisturbed(run) &&
        !check_has_evidence(check, CHECK_EVIDENCE_UNRECORDED_BY_CHOICE, metric)) {
        check_evidence_count(check, CHECK_EVIDENCE_UNRECORDED_BY_CHOICE, metric, 1);
        if (has_record_call(run, metric)) {
            check_evidence_count(check, CHECK_EVIDENCE_UNREACHED_RECORD, metric, 1);
        }
    }
}

static void count_metrics(const struct script_run *run)
{
    const struct script_scenario *scenario = run->scenario;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct script_expect *row = &scenario->expects[i];
        count_if_unrecorded(run, row->of);
        bool may_count_none = strcmp(row->stat, "count") == 0 && has_record_call(run, row->of);
        if (!may_count_none && !script_may_lack_metric(scenario, row->of) &&
            script_point_fits(scenario, run->options->point, row->where, row->where_count)) {
            count_metric(run, row->of);
        }
    }
    for (uint32_t i = 0; i < scenario->figure_count; i++) {
        const struct script_figure *figure = &scenario->figures[i];
        if (script_point_fits(scenario, run->options->point, figure->where, figure->where_count)) {
            count_metric(run, script_figure_metric(figure));
        }
    }
}

/* --- a user's own cluster --- */

/* The timeouts of a user's files have been checked, but a scenario may replace one, or get them from --param alone. */
static void doubt_timeouts(const struct script_run *run)
{
    const struct sim_options *options = sim_world_options(run->world);
    if (script_timeouts_are_users(run->state) && script_timeouts_are_refused(&options->cluster) &&
        sim_target_can(options->target, SIM_CAN_MODEL)) {
        script_warn_at(
            &(struct script_place){&run->state->sources->items[options->target->choices.description ? 1 : 0],
                                   1},
            "etcd would refuse to start: its election timeout must be at least five heartbeats, and at most "
            "50 s");
    }
}

void script_settings_count(const struct script_run *run)
{
    doubt_timeouts(run);
    script_objectives_count(run);
    count_size(run);
    if (run->is_trial) {
        return;
    }
    count_named_checkers(run);
    count_metrics(run);
    if (!script_is_fuzzer(run)) {
        script_ignored_options_count(run);
    }
}

/* --- faults --- */

static bool is_cut_or_pause(enum sim_fault_kind kind)
{
    const struct sim_fault_row *row = sim_fault_row(kind);
    return row->degree == SIM_DEGREE_BLOCKS &&
           (row->resources & (SIM_HINDERS_DELIVERY | SIM_HINDERS_CPU)) != 0;
}

static bool is_down_during(const struct sim_world *world, struct sim_machine_set side,
                           const struct sim_fault_span *cut)
{
    uint64_t down = sim_fault_members_down(world, cut->from_ns, cut->to_ns);
    return side.members != 0 && (side.members & ~down) == 0 && side.clients == 0 && side.applications == 0;
}

static void check_loads(const struct script_run *run)
{
    struct sim_load_counts counts;
    uint32_t slot = 0;
    bool has_success = false;
    while (!has_success && sim_loads_counts(run->world, slot, &counts)) {
        has_success = counts.ok > 0;
        slot++;
    }
    if (slot == 0) {
        return;
    }

    if (!has_success) {
        check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_LOAD, "", "");
    }
    if (!run->is_load_tested && !sim_intends(run->world, SIM_INTENT_FAILED_REQUESTS) &&
        !sim_intends(run->world, SIM_INTENT_NO_QUORUM)) {
        script_input_count(run, CHECK_EVIDENCE_USED_WORKLOAD, "load", has_success);
    }
}

static void check_cuts(const struct script_run *run)
{
    if (sim_fault_total(run->world) == 0) {
        return;
    }

    uint32_t count = 0;
    const struct sim_fault_span *spans = sim_fault_spans(run->world, &count);
    bool has_any = false;
    bool has_effect = false;
    for (const struct sim_fault_span *span = spans; span < spans + count && !has_effect; span++) {
        if (is_cut_or_pause(span->kind)) {
            has_any = true;
            has_effect = span->from_ns < sim_world_now(run->world) &&
                         !is_down_during(run->world, span->machines, span) &&
                         !is_down_during(run->world, span->peers, span);
        }
    }

    if (has_any && !has_effect) {
        check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_CUT, "", "");
    }
    if (has_any && !sim_intends(run->world, SIM_INTENT_IDLE_FAULT)) {
        script_input_count(run, CHECK_EVIDENCE_USED_OWN_FAULT, "\"cut or pause\"", has_effect);
    }
}

void script_settings_check_faults(const struct script_run *run)
{
    if (!script_is_fuzzer(run) && !run->is_trial) {
        check_loads(run);
        check_cuts(run);
    }
}
