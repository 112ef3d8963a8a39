/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/plan.h"

#include "sim/campaign/memory.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static bool add_word(struct exhaust_request *request, struct base_bytes word)
{
    if (base_bytes_equal(word, base_bytes_of("twice"))) {
        request->is_twice = true;
        return true;
    }
    if (base_bytes_equal(word, base_bytes_of("all"))) {
        request->is_all = true;
        request->faults = (1u << SIM_STEP_FAULT_COUNT) - 1;
        return true;
    }
    for (enum sim_step_fault kind = 0; kind < SIM_STEP_FAULT_COUNT; kind++) {
        if (base_bytes_equal(word, base_bytes_of(sim_step_fault_name(kind)))) {
            request->faults |= 1u << kind;
            return true;
        }
    }
    return false;
}

bool exhaust_request_parse(struct exhaust_request *request, const char *text)
{
    *request = (struct exhaust_request){0};
    for (;; text++) {
        size_t length = strcspn(text, ",");
        if (!add_word(request, (struct base_bytes){(const uint8_t *)text, length})) {
            return false;
        }
        text += length;
        if (*text == '\0') {
            return request->faults != 0;
        }
    }
}

struct exhaust_listing *exhaust_plan_add_listing(struct exhaust_plan *plan)
{
    plan->listings = campaign_grow(plan->listings, plan->listing_count, sizeof *plan->listings);
    plan->listings[plan->listing_count] = (struct exhaust_listing){0};
    return &plan->listings[plan->listing_count++];
}

void exhaust_plan_add_trial(struct exhaust_plan *plan, struct exhaust_trial trial, const char *text)
{
    trial.text = sim_copy_text(text);
    plan->trials = campaign_grow(plan->trials, plan->trial_count, sizeof trial);
    plan->trials[plan->trial_count++] = trial;
    plan->listings[trial.listing].has_trials |= trial.level > 0;
}

void exhaust_plan_free(const struct exhaust_plan *plan)
{
    if (!plan) {
        return;
    }
    for (uint32_t i = 0; i < plan->listing_count; i++) {
        free(plan->listings[i].marks);
        free(plan->listings[i].steps);
    }
    for (uint32_t i = 0; i < plan->trial_count; i++) {
        free(plan->trials[i].text);
    }
    free(plan->listings);
    free(plan->trials);
    free(plan->sampled_scenario);
    free(plan->sample_name);
    free((void *)(uintptr_t)plan);
}

bool exhaust_is_same_track(enum sim_step_fault kind, const struct sim_step *a, const struct sim_step *b)
{
    if ((a->kind == SIM_STEP_TRANSFER) != (b->kind == SIM_STEP_TRANSFER) || a->is_member != b->is_member) {
        return false;
    }
    return kind == SIM_STEP_BLACKOUT || strcmp(a->machine, b->machine) == 0;
}

bool exhaust_is_whole(const struct script_scenario *scenario)
{
    return scenario->exhaust && !scenario->exhaust->sampled_scenario;
}

const struct exhaust_trial *exhaust_trial_of(const struct script_scenario *scenario, uint64_t run)
{
    const struct exhaust_plan *plan = scenario->exhaust;
    return plan && run >= 1 && run <= plan->trial_count ? &plan->trials[run - 1] : NULL;
}

uint64_t exhaust_seed_of(const struct script_scenario *scenario, uint64_t run)
{
    const struct exhaust_trial *trial = exhaust_trial_of(scenario, run);
    return trial ? scenario->exhaust->listings[trial->listing].seed : run;
}

void exhaust_select(const struct script_scenario *scenario, struct script_run_options *options)
{
    const struct exhaust_trial *trial = exhaust_trial_of(scenario, options->seed);
    if (trial) {
        const struct exhaust_listing *listing = &scenario->exhaust->listings[trial->listing];
        options->seed = listing->seed;
        options->marks = listing->marks;
        options->trial = trial->text;
    }
}

struct exhaust_run_name exhaust_run_name(const struct script_scenario *scenario, uint64_t run)
{
    const struct exhaust_trial *trial = exhaust_trial_of(scenario, run);
    bool has_fault = trial && trial->level > 0;
    struct exhaust_run_name name;
    (void)snprintf(name.text, sizeof name.text, "seed %" PRIu64 "%s%.120s", exhaust_seed_of(scenario, run),
                   has_fault ? " with " : "", has_fault ? trial->text : "");
    return name;
}

const char *exhaust_run_noun(const struct script_scenario *scenario)
{
    return scenario->exhaust ? "trial" : "seed";
}
