/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/outcome.h"

#include "sim/base/budget.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/finding/prose.h"
#include "sim/check/verdict.h"
#include "sim/script/bounds.h"
#include "sim/script/claims.h"
#include "sim/script/diagnostics/anchor.h"
#include "sim/script/inventory/tried.h"
#include "sim/script/log_tail.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/interim.h"
#include "sim/script/run/life.h"
#include "sim/script/run/progress.h"
#include "sim/script/run/tasks.h"
#include "sim/script/run/waiting.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/activity/activity.h"
#include "sim/world/client/load.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

void script_stop_on_error(struct script_stop *stop, const struct script_state *state, const char *text)
{
    stop->cause = state->is_doomed ? state->doom : SCRIPT_WRONG;
    (void)snprintf(stop->text, sizeof stop->text, "%s", text);
}

void script_outcome_of_stop(const struct script_stop *stop, struct script_outcome *out)
{
    assert(stop->cause != SCRIPT_HELD);
    out->verdict = stop->cause;
    (void)snprintf(out->error, sizeof out->error, "%s", stop->text);
}

/* A campaign checks the bounds over all of its runs. A replay is a campaign of one, and a recovery that never
 * ended would be missing from the campaign's values. */
static void check_bounds(const struct script_run *run)
{
    const struct script_scenario *scenario = run->scenario;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct script_expect *row = &scenario->expects[i];
        bool is_endless = script_bound_lacks_recovery(row, run->metrics, run->metric_count);
        if (!is_endless && !sim_world_options(run->world)->target->is_single_run) {
            continue;
        }

        double value =
            is_endless ? (double)INFINITY : script_bound_value(row, run->metrics, run->metric_count);
        if (!script_bound_binds(scenario, row) || !script_bound_is_broken(row, value) ||
            !script_point_fits(scenario, run->options->point, row->where, row->where_count)) {
            continue;
        }

        double low;
        double high;
        script_bound_limits(row, &low, &high);
        struct check_finding *finding = check_finding_new(CHECK_EXPECT, sim_world_now(run->world), 0, NULL);
        finding->location = check_finding_text(finding, "%s:%u", scenario->file, (unsigned)row->line);
        finding->rule =
            check_finding_text(finding, "expected %s of %.100s to be at %s %.12g", row->stat, row->of,
                               value > high ? "most" : "least", value > high ? high : low);
        finding->detail = is_endless ? " (found a member that never recovered)"
                                     : check_finding_text(finding, " (found %.12g)", value);
        check_finding_bytes(finding, SCRIPT_BOUND_OPERAND, CHECK_OPERAND_TEXT, base_bytes_of(row->of));
        script_anchor_finding(run->state->sources, finding);
        check_report(sim_world_check(run->world), finding);
        return;
    }
}

/* Returns the target's halt as a stop. */
static struct script_stop halt_of(const struct script_run *run)
{
    static const enum script_verdict causes[] = {[SIM_HALT_NONE] = SCRIPT_HELD,
                                                 [SIM_HALT_UNJUDGED] = SCRIPT_UNJUDGED,
                                                 [SIM_HALT_INAPPLICABLE] = SCRIPT_INAPPLICABLE,
                                                 [SIM_HALT_USAGE] = SCRIPT_WRONG,
                                                 [SIM_HALT_INPUT] = SCRIPT_WRONG};
    const char *reason = NULL;
    enum sim_halt halt = sim_world_halted(run->world, &reason);
    struct script_stop stop = {.cause = causes[halt]};
    bool is_over_budget = halt == SIM_HALT_UNJUDGED && sim_budget_overrun() && run->tasks;
    if (is_over_budget && script_tasks_outlive_run(run)) { /* The server's stack would only distract. */
        script_life_interrupt(run, sim_budget_overrun(), &stop);
    } else if (is_over_budget) {
        script_waiting_describe(run, reason, stop.text);
    } else if (halt == SIM_HALT_INPUT) {
        (void)snprintf(stop.text, sizeof stop.text, CHECK_INPUT_ERROR "%s", reason);
    } else if (halt != SIM_HALT_NONE) {
        (void)snprintf(stop.text, sizeof stop.text, "%.400s:%u: %s", run->start.source->path,
                       (unsigned)run->start.line, reason);
    }
    return stop;
}

/* The last checks of a run that nothing has stopped. */
static struct check_decision ask_checkers(const struct script_run *run)
{
    struct check *check = sim_world_check(run->world);
    if (run->until_ns > 0 && sim_world_now(run->world) >= run->until_ns && !check_first(check)) {
        check_facts_waived(check, "the run was asked to stop early");
        check_evidence_count(check, CHECK_EVIDENCE_STOPPED_EARLY, "", 1);
    } else if (!run->is_trial && !check_first(check)) {
        check_bounds(run);
    }
    return check_verdict_give(check);
}

/* The verdict of a run. The first of these decides:
 *
 *   1. The target halted: it has said that this run proves nothing.
 *   2. The script stopped, with an error or because the run was interrupted.
 *   3. A checker or an expectation was violated.
 *   4. One of the four facts was not shown, so the run is not judged.
 *
 * Otherwise the run has held. If 1 or 2 leaves it not judged, a violation is still shown, as unconfirmed. */
static void decide(const struct script_run *run, const struct script_stop *stop, struct script_outcome *out)
{
    struct check *check = sim_world_check(run->world);
    struct script_stop halt = halt_of(run);

    /* A run that ran out of CPU time has that as its reason, whatever its unfinished state looks like. */
    bool is_interrupted = stop->cause == SCRIPT_UNJUDGED && script_interruption();
    if (halt.cause != SCRIPT_HELD && !(is_interrupted && halt.cause == SCRIPT_UNJUDGED)) {
        stop = &halt;
    }

    if (is_interrupted) {
        check_evidence_count(check, CHECK_EVIDENCE_GAVE_UP_BUDGET, "", 1);
    }

    if (stop->cause != SCRIPT_HELD) {
        script_outcome_of_stop(stop, out);
        const struct check_violation *violation = check_first(check);
        if (violation && stop->cause == SCRIPT_UNJUDGED) {
            script_unconfirmed_add(out, violation);
            out->finding = check_finding_copy(check_finding_of(check, violation));
        }
        return;
    }

    struct check_decision decision = ask_checkers(run);
    if (decision.violation) {
        out->verdict = SCRIPT_VIOLATED;
        out->violation = *decision.violation;
        out->finding = check_finding_copy(check_finding_of(check, decision.violation));
    } else if (decision.why_not_judged) {
        out->verdict = SCRIPT_UNJUDGED;
        (void)snprintf(out->error, sizeof out->error, "%s", decision.why_not_judged);
    } else {
        out->verdict = SCRIPT_HELD;
    }
}

void script_outcome_fill(const struct script_run *run, const struct script_stop *stop,
                         struct script_outcome *out)
{
    struct sim_world *world = run->world;
    struct check *check = sim_world_check(world);
    sim_world_conclude(world);
    sim_loads_report_rest(world);
    script_inputs_conclude(run);
    inventory_conclude(run);
    if (check_first_known(check) && !run->tasks && !run->abandoned) {
        check_evidence_count(check, CHECK_EVIDENCE_FINISHED_AFTER_KNOWN, "", 1);
    }

    decide(run, stop, out);

    if (out->verdict == SCRIPT_VIOLATED || out->verdict == SCRIPT_UNJUDGED) {
        out->log = script_log_tail_text(run->log_tail, out->violation.machine);
    }
    script_claims_conclude(run, out);
    bool has_failed = out->verdict == SCRIPT_VIOLATED || out->verdict == SCRIPT_UNJUDGED;
    bool is_drawn = run->scenario->failure_mode || run->scenario->has_time_figure;
    if (has_failed || run->options->sink || (is_drawn && out->verdict == SCRIPT_HELD)) {
        out->activity = sim_activity_encode(world);
    }
    out->checkers = check_plan_of(check);
    const struct check_limit *limits = check_limits(check, &out->limit_count);
    if (out->limit_count > 0) {
        size_t size = out->limit_count * sizeof *limits;
        out->limits = memcpy(base_alloc(&sim_memory, size), limits, size);
    }
    sim_recorder_digest(sim_world_recorder(world), out->digest);
    out->events = sim_world_events(world);
    out->time_ns = sim_world_now(world);
    sim_world_cost(world, &out->cost);
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        out->armed[judge] = check_armed(check, (enum check_judge)judge);
    }
    out->armed[CHECK_EXPECT] = run->expects;
    out->lease_margin_ns = check_lease_margin(check);
    out->coverage = base_alloc(&sim_memory, sizeof *out->coverage);
    *out->coverage = *sim_world_coverage(world);
}

/* Of equal results, the first counts, and the run's own known finding precedes them all. */
const struct script_further *script_outcome_choose(const struct script_outcome *own,
                                                   const struct script_further *results, uint32_t count)
{
    const struct script_further *best = NULL;
    for (uint32_t slot = 0; slot < count; slot++) {
        assert((results[slot].finding == NULL) == (results[slot].standing == SCRIPT_IN_DOUBT));
        if (!best || results[slot].standing > best->standing) {
            best = &results[slot];
        }
    }
    return best && (best->standing > SCRIPT_ACCEPTED || own->verdict == SCRIPT_HELD) ? best : NULL;
}

void script_outcome_adopt(struct script_outcome *out, const struct script_further *result)
{
    check_finding_free(out->finding);
    out->finding = check_finding_copy(result->finding);
    if (out->finding) {
        check_finding_hide_environment(out->finding);
        check_finding_render(out->finding, &out->violation);
    }

    bool is_judged = result->standing == SCRIPT_ACCEPTED || result->standing == SCRIPT_CONFIRMED;
    out->verdict = is_judged ? SCRIPT_VIOLATED : SCRIPT_UNJUDGED;
    if (!is_judged) {
        (void)snprintf(out->error, sizeof out->error, "%s", result->reason);
    }
    if (result->standing == SCRIPT_UNCONFIRMED) {
        script_unconfirmed_add(out, &out->violation);
    }
}

void script_outcome_tell(const struct script_outcome *own, const struct script_further *results,
                         uint32_t count)
{
    const struct script_further *best = script_outcome_choose(own, results, count);
    if (!best || best->standing < SCRIPT_UNCONFIRMED) {
        script_interim_tell(NULL);
        return;
    }

    struct script_outcome interim = *own; /* It borrows all but its finding. */
    interim.finding = NULL;
    script_outcome_adopt(&interim, best);
    script_interim_tell(&interim);
    check_finding_free(interim.finding);
}

void script_outcome_release(struct script_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        free((void *)(uintptr_t)outcome->metrics[i].name);
    }
    for (uint32_t i = 0; i < outcome->sometimes_count; i++) {
        free((void *)(uintptr_t)outcome->sometimes[i].name);
    }
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        free((void *)(uintptr_t)outcome->drawn[i].name);
        free((void *)(uintptr_t)outcome->drawn[i].value);
    }
    free(outcome->account);
    outcome->account = NULL;
    check_finding_free(outcome->finding);
    outcome->finding = NULL;
    free(outcome->drawn);
    outcome->drawn = NULL;
    outcome->drawn_count = 0;
    free(outcome->limits);
    outcome->limits = NULL;
    outcome->limit_count = 0;
    free((void *)(uintptr_t)outcome->inputs);
    outcome->inputs = NULL;
    free((void *)(uintptr_t)outcome->log);
    outcome->log = NULL;
    free((void *)(uintptr_t)outcome->activity);
    outcome->activity = NULL;
    free(outcome->coverage);
    outcome->coverage = NULL;
    free(outcome->metrics);
    free(outcome->sometimes);
    outcome->metrics = NULL;
    outcome->sometimes = NULL;
    outcome->metric_count = 0;
    outcome->sometimes_count = 0;
}
