/* A plan as JSON. The manual's page on formats describes it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/campaign/exhaust/plan.h"

#include <jansson.h>
#include <stdio.h>

static json_t *write_listing(const struct exhaust_listing *listing)
{
    json_t *steps = json_array();
    for (uint32_t i = 0; i < listing->step_count; i++) {
        const struct sim_step *step = &listing->steps[i];
        json_array_append_new(steps, json_pack("[isbIIsss]", (int)step->kind, step->machine, step->is_member,
                                               (json_int_t)step->number, (json_int_t)step->time_ns,
                                               step->call, step->subject, step->caller));
    }
    return json_pack("{s:I, s:I, s:s, s:o}", "seed", (json_int_t)listing->seed, "source",
                     (json_int_t)listing->source, "marks", listing->marks ? listing->marks : "", "steps",
                     steps);
}

char *exhaust_plan_write(const struct exhaust_plan *plan)
{
    json_t *listings = json_array();
    json_t *trials = json_array();
    for (uint32_t i = 0; i < plan->listing_count; i++) {
        json_array_append_new(listings, write_listing(&plan->listings[i]));
    }
    for (uint32_t i = 0; i < plan->trial_count; i++) {
        const struct exhaust_trial *trial = &plan->trials[i];
        json_array_append_new(trials, json_pack("[siiii]", trial->text, (int)trial->listing, (int)trial->step,
                                                (int)trial->first, (int)trial->last));
    }
    json_t *all = json_pack("{s:o, s:o, s:s*}", "listings", listings, "trials", trials, "sample_of",
                            plan->sampled_scenario);
    char *text = json_dumps(all, JSON_COMPACT);
    json_decref(all);
    return text;
}

static bool read_step(json_t *row, struct sim_step *step)
{
    int kind, is_member;
    json_int_t number, time_ns;
    const char *machine, *call, *subject, *caller;
    if (json_unpack(row, "[isbIIsss]", &kind, &machine, &is_member, &number, &time_ns, &call, &subject,
                    &caller) != 0 ||
        kind < 0 || kind > SIM_STEP_TRANSFER) {
        return false;
    }
    step->kind = (enum sim_step_kind)kind;
    step->is_member = is_member;
    step->number = (uint32_t)number;
    step->time_ns = (uint64_t)time_ns;
    (void)snprintf(step->machine, sizeof step->machine, "%s", machine);
    (void)snprintf(step->call, sizeof step->call, "%s", call);
    (void)snprintf(step->subject, sizeof step->subject, "%s", subject);
    (void)snprintf(step->caller, sizeof step->caller, "%s", caller);
    return true;
}

static bool read_listing(json_t *object, size_t trial_count, struct exhaust_listing *listing)
{
    json_int_t seed, source;
    const char *marks;
    json_t *steps;
    if (json_unpack(object, "{s:I, s:I, s:s, s:o}", "seed", &seed, "source", &source, "marks", &marks,
                    "steps", &steps) != 0 ||
        (uint64_t)source >= trial_count || json_array_size(steps) > SIM_STEP_COUNT_MAX) {
        return false;
    }
    listing->seed = (uint64_t)seed;
    listing->source = (uint32_t)source;
    listing->marks = marks[0] != '\0' ? sim_copy_text(marks) : NULL;
    listing->step_count = (uint32_t)json_array_size(steps);
    listing->steps = sim_allocate(listing->step_count * sizeof *listing->steps);
    for (uint32_t i = 0; i < listing->step_count; i++) {
        if (!read_step(json_array_get(steps, i), &listing->steps[i])) {
            return false;
        }
    }
    return true;
}

static bool read_trial(json_t *row, struct exhaust_plan *plan)
{
    const char *text;
    int listing, step, first, last;
    struct sim_trial parsed;
    if (json_unpack(row, "[siiii]", &text, &listing, &step, &first, &last) != 0 ||
        !sim_trial_parse(&parsed, text) || (uint32_t)listing >= plan->listing_count) {
        return false;
    }
    struct exhaust_trial trial = {.listing = (uint32_t)listing,
                                  .level = parsed.fault_count,
                                  .step = (uint32_t)step,
                                  .first = (uint32_t)first,
                                  .last = (uint32_t)last};
    if (trial.level > 0) {
        trial.kind = parsed.faults[trial.level - 1].kind;
        if (trial.first > trial.step || trial.step > trial.last ||
            trial.last >= plan->listings[listing].step_count) {
            return false;
        }
    }
    exhaust_plan_add_trial(plan, trial, text);
    return true;
}

struct exhaust_plan *exhaust_plan_read(const char *text)
{
    json_t *all = json_loads(text, 0, NULL);
    json_t *listings = json_object_get(all, "listings");
    json_t *trials = json_object_get(all, "trials");
    struct exhaust_plan *plan = sim_allocate(sizeof *plan);
    const char *sampled_scenario = json_string_value(json_object_get(all, "sample_of"));
    if (sampled_scenario) {
        plan->sampled_scenario = sim_copy_text(sampled_scenario);
    }
    bool is_valid = json_array_size(trials) > 0;
    for (size_t i = 0; is_valid && i < json_array_size(listings); i++) {
        is_valid = read_listing(json_array_get(listings, i), json_array_size(trials),
                                exhaust_plan_add_listing(plan));
    }
    for (size_t i = 0; is_valid && i < json_array_size(trials); i++) {
        is_valid = read_trial(json_array_get(trials, i), plan);
    }
    json_decref(all);
    if (!is_valid) {
        exhaust_plan_free(plan);
        return NULL;
    }
    return plan;
}
