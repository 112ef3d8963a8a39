/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/next_steps.h"

#include "sim/campaign/look.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/verdicts/reasons.h"
#include "sim/script/bounds.h"
#include "sim/script/comparison/comparison.h"
#include "sim/world/target/target.h"

#include <assert.h>

static void add_step(struct campaign_steps *steps, enum campaign_step_kind kind,
                     struct campaign_command command)
{
    assert(steps->count < CAMPAIGN_STEP_KIND_COUNT);
    assert((steps->count == 0) == (kind == CAMPAIGN_STEP_REPLAY));
    steps->items[steps->count++] = (struct campaign_step){kind, command};
}

/* Gives the replay's run to another command, if that takes all of its options. Only a replay has to match the recording. */
static void maybe_add_step(struct campaign_steps *steps, enum campaign_step_kind kind, const char *name)
{
    const struct campaign_command *replay = &steps->items[0].command;
    if (campaign_command_misfit(replay, name)) {
        return;
    }

    struct campaign_command command = campaign_command_copy(replay, name);
    campaign_command_remove(&command, OPTION_DIGEST);
    campaign_command_remove(&command, OPTION_INPUTS);
    add_step(steps, kind, command);
}

static bool can_run_natively(const struct campaign_command *replay, const struct campaign_failure *failure)
{
    static const enum campaign_option_id need_simulation[] = {OPTION_COMPOSE,    OPTION_IMAGE,
                                                              OPTION_APP_IMAGE,  OPTION_WORKSPACE,
                                                              OPTION_PLANT,      OPTION_EXHAUST,
                                                              OPTION_BASE_BINARY};
    for (size_t i = 0; i < sizeof need_simulation / sizeof need_simulation[0]; i++) {
        if (campaign_command_has(replay, need_simulation[i])) {
            return false;
        }
    }
    return !campaign_command_has_flag(replay, OPTION_VARIES_RUN) && !failure->needs_simulation &&
           failure->judge != CHECK_PERSISTED;
}

static void add_confirmation(struct campaign_steps *steps)
{
    struct campaign_command command = campaign_command_copy(&steps->items[0].command, "replay");
    campaign_command_remove_flagged(&command, OPTION_IS_RECORDED);
    campaign_command_add(&command, OPTION_NATIVE, NULL);
    add_step(steps, CAMPAIGN_STEP_CONFIRM, command);
}

const char *campaign_why_not_shrink(const struct check_finding *finding)
{
    if (script_is_missed_bound(finding)) {
        return "a reduced scenario has no bound or objective to miss";
    }
    if (script_is_difference(finding) && !check_finding_operand(finding, SCRIPT_STEPS_PARAM)) {
        return "a difference is reduced by leaving out steps, and this one has none";
    }
    return NULL;
}

static struct campaign_steps steps_of_failure(const struct campaign_plan_options *plan,
                                              const struct campaign_tally *tally,
                                              const struct campaign_failure *failure)
{
    struct campaign_steps steps = {0};
    add_step(&steps, CAMPAIGN_STEP_REPLAY,
             campaign_command_replay(plan, tally->scenario, failure->seed, failure));
    const struct campaign_command *replay = &steps.items[0].command;
    if (campaign_command_has(replay, OPTION_NATIVE)) {
        return steps; /* The other commands repeat a run exactly. */
    }

    bool is_violation = failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN;
    bool is_hang = campaign_is_hang(failure);
    /* A difference appears only after both builds have run, and `shrink` finds the steps that matter. */
    bool is_difference = script_is_difference(failure->finding);
    bool can_debug =
        tally->is_server && !is_difference && (is_violation || failure->event_count > 0 || is_hang);

    bool can_shrink = is_violation && !campaign_why_not_shrink(failure->finding);
    bool is_shrink_first = can_shrink && sim_target_or_default(plan->target)->choices.is_fuzzing;
    if (is_shrink_first) {
        maybe_add_step(&steps, CAMPAIGN_STEP_SHRINK, "shrink");
    }
    if (is_violation && !is_difference) {
        maybe_add_step(&steps, CAMPAIGN_STEP_EXPLAIN, "explain");
    }
    if (can_debug && is_hang) {
        maybe_add_step(&steps, CAMPAIGN_STEP_DEBUG, "debug");
    }
    if (can_shrink && !is_shrink_first) {
        maybe_add_step(&steps, CAMPAIGN_STEP_SHRINK, "shrink");
    }
    if (is_violation && tally->is_server && can_run_natively(replay, failure)) {
        add_confirmation(&steps);
    }
    if (can_debug && !is_hang) {
        maybe_add_step(&steps, CAMPAIGN_STEP_DEBUG, "debug");
    }
    return steps;
}

static struct campaign_steps steps_of_requirements(const struct campaign_plan_options *plan,
                                                   const struct campaign_tally *tally)
{
    struct campaign_steps steps = {0};
    const struct campaign_point *miss = campaign_worst_miss(tally);
    if (miss) {
        add_step(&steps, CAMPAIGN_STEP_REPLAY,
                 campaign_command_replay(plan, tally->scenario, miss->seed, NULL));
    }

    for (size_t i = 0; i < tally->sometimes_count && steps.count == 0; i++) {
        const struct campaign_failure *instead = tally->sometimes[i].instead;
        if (instead) {
            add_step(&steps, CAMPAIGN_STEP_REPLAY,
                     campaign_command_replay(plan, tally->scenario, instead->seed, NULL));
        }
    }
    return steps;
}

struct campaign_steps campaign_next_steps(const struct campaign_plan_options *plan,
                                          const struct campaign_tally *tally,
                                          const struct campaign_failure *failure)
{
    return failure ? steps_of_failure(plan, tally, failure) : steps_of_requirements(plan, tally);
}

const struct campaign_step *campaign_step_of(const struct campaign_steps *steps, enum campaign_step_kind kind)
{
    for (size_t i = 0; i < steps->count; i++) {
        if (steps->items[i].kind == kind) {
            return &steps->items[i];
        }
    }
    return NULL;
}

void campaign_step_print(FILE *out, const struct campaign_step *step, bool is_last)
{
    if (!is_last) {
        campaign_command_print(out, &step->command);
        return;
    }

    struct campaign_command command = {.name = step->command.name};
    campaign_command_add_operand(&command, "last");
    if (step->kind == CAMPAIGN_STEP_CONFIRM) {
        campaign_command_add(&command, OPTION_NATIVE, NULL);
    }
    campaign_command_print(out, &command);
    campaign_command_release(&command);
}

void campaign_steps_release(struct campaign_steps *steps)
{
    for (size_t i = 0; i < steps->count; i++) {
        campaign_command_release(&steps->items[i].command);
    }
    steps->count = 0;
}
