/* Delta debugging over a seed's delays. A site that no goroutine reaches does not change a run, so a seed with random sites
 * equals the one that names the sites it has reached. That list is then cut into chunks, and a chunk goes if the failure keeps
 * its signature. Chunks are halved down to single delays. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/test/test.h"

#include "sim/base/memory.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/worker.h"
#include "sim/cmd/cmd.h"
#include "sim/debug/debug.h"
#include "sim/script/unconfirmed.h"

#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

/* --- lists of delays --- */

void test_delays_add(struct test_delays *delays, const struct test_delay *delay)
{
    delays->items = sim_grow(delays->items, &delays->capacity, delays->count + 1, sizeof *delay);
    delays->items[delays->count++] = *delay;
}

char *test_delays_text(const struct test_delays *delays)
{
    enum { ITEM_BYTES = sizeof delays->items->name + 32 };
    char *text = campaign_alloc((size_t)delays->count * ITEM_BYTES + sizeof "none");
    size_t used = 0;
    memcpy(text, "none", sizeof "none");
    for (uint32_t i = 0; i < delays->count; i++) {
        used += (size_t)snprintf(text + used, ITEM_BYTES, "%s%s=%.12gms", i > 0 ? "," : "",
                                 delays->items[i].name, (double)delays->items[i].duration_ns / 1e6);
    }
    return text;
}

/* Those of the scenario's list that are not about locks. */
static void add_other_delays(const struct script_outcome *outcome, struct test_delays *delays)
{
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        if (strcmp(outcome->drawn[i].name, "hold") != 0) {
            continue;
        }
        char *list = campaign_text_copy(outcome->drawn[i].value);
        char *rest = NULL;
        for (char *item = strtok_r(list, ",", &rest); item; item = strtok_r(NULL, ",", &rest)) {
            struct test_delay delay = {0};
            size_t size = strcspn(item, "=");
            (void)snprintf(delay.name, sizeof delay.name, "%.*s", (int)size, item);
            bool is_about_locks = strchr(item, ':') || strcmp(delay.name, "locks") == 0;
            if (!is_about_locks && item[size] == '=' &&
                campaign_text_duration(item + size + 1, &delay.duration_ns)) {
                test_delays_add(delays, &delay);
            }
        }
        free(list);
    }
}

/* --- one run --- */

struct campaign_plan_options test_plan_with(const struct test *test, const char *hold,
                                            struct script_param *params)
{
    struct campaign_plan_options plan = test->run.plan.options;
    uint32_t count = 0;
    for (uint32_t i = 0; i < plan.param_count; i++) {
        bool chooses_delays =
            strcmp(plan.params[i].name, "hold") == 0 || strcmp(plan.params[i].name, "delays") == 0;
        if (!hold || !chooses_delays) {
            params[count++] = plan.params[i];
        }
    }
    if (hold) {
        params[count++] = (struct script_param){"hold", hold};
    }
    plan.params = params;
    plan.param_count = count;
    return plan;
}

static void skip_step(void *context, struct sim_world *world)
{
    (void)context;
    (void)world;
}

static void take_stacks(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    struct test_run *run = context;
    if (outcome->finding && outcome->finding->is_hang &&
        !sim_world_options(world)->target->preemption->must_repeat) {
        free(run->stacks);
        run->stacks = debug_whole_stacks(world, outcome);
    }
}

void test_run_init(struct test_run *run, struct test *test, const struct campaign_unit *unit, uint64_t seed,
                   const char *hold, const char *marks)
{
    struct script_param params[CMD_PARAMS_MAX + 1];
    const struct campaign_plan_options plan = test_plan_with(test, hold, params);
    const struct script_observer observer = {run, skip_step, take_stacks};
    const struct script_run_options options = {.seed = seed,
                                               .params = plan.params,
                                               .param_count = plan.param_count,
                                               .steps = &campaign_worker_steps,
                                               .observer = &observer,
                                               .marks = marks};
    uint64_t seed_ns = test->run.campaign.seed_ns;
    struct script_worlds *worlds = NULL;
    *run = (struct test_run){.capture.allocator = &campaign_memory,
                             .hold = hold ? campaign_text_copy(hold) : NULL};
    test->capture.seed = seed;

    campaign_watch_init(
        &(struct campaign_watch){.run_ns = seed_ns > 0 ? seed_ns : campaign_seed_ns(plan.target),
                                 .interrupt = script_interrupt,
                                 .may_wait = true,
                                 .status = CMD_UNJUDGED});
    campaign_watch_begin();
    script_run(unit->file, unit->scenario->number, &options, &worlds, &run->outcome);
    campaign_watch_end();
    script_worlds_free(worlds);

    (void)test_capture_read(&test->capture, &run->capture);
    test_capture_add_sites(base_buffer_view(&run->capture), &run->delays);
    add_other_delays(&run->outcome, &run->delays);
}

void test_run_release(struct test_run *run)
{
    script_outcome_release(&run->outcome);
    base_buffer_release(&run->capture);
    free(run->delays.items);
    free(run->stacks);
    free(run->hold);
}

/* --- the search --- */

struct search {
    struct test *test;
    const struct campaign_unit *unit;
    const struct campaign_failure *failure;
    struct test_reduction *best;
    char signature[CHECK_SIGNATURE_MAX];
    uint64_t stop_ns; /* Of CPU time. */
};

/* Of this process and of the programs that it has run. */
static uint64_t used_cpu_ns(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    uint64_t seconds = (uint64_t)usage.ru_utime.tv_sec + (uint64_t)usage.ru_stime.tv_sec;
    uint64_t us = (uint64_t)usage.ru_utime.tv_usec + (uint64_t)usage.ru_stime.tv_usec;
    return campaign_cpu_ns() + seconds * 1000000000 + us * 1000;
}

static bool fails_alike(const struct search *search, const struct script_outcome *outcome)
{
    char signature[CHECK_SIGNATURE_MAX];
    if (outcome->verdict != SCRIPT_VIOLATED) {
        return false;
    }
    script_outcome_signature(outcome, signature);
    return strcmp(signature, search->signature) == 0;
}

/* Returns true if the failure does not need these delays. The best run is then the one without them. */
static bool try_without(struct search *search, uint32_t first, uint32_t count)
{
    struct test_reduction *best = search->best;
    best->is_late |= used_cpu_ns() >= search->stop_ns || campaign_stop_signal() != 0;
    if (best->is_late) {
        return false;
    }

    struct test_delays kept = {0};
    for (uint32_t slot = 0; slot < best->run.delays.count; slot++) {
        if (slot < first || slot >= first + count) {
            test_delays_add(&kept, &best->run.delays.items[slot]);
        }
    }
    char *hold = test_delays_text(&kept);
    struct test_run trial;
    test_run_init(&trial, search->test, search->unit, search->failure->seed, hold, search->failure->marks);
    free(hold);

    bool is_better = fails_alike(search, &trial.outcome) && trial.delays.count <= kept.count;
    test_run_release(is_better ? &best->run : &trial);
    if (is_better) {
        best->run = trial;
    }
    free(kept.items);
    return is_better;
}

/* The latest delays come first, since dropping one changes only what follows it. */
static bool make_pass(struct search *search, uint32_t chunk)
{
    const struct test_delays *delays = &search->best->run.delays;
    bool has_removed = false;
    for (uint32_t end = delays->count; end > 0;) {
        uint32_t first = end > chunk ? end - chunk : 0;
        bool is_all = first == 0 && end == delays->count; /* That was the first trial. */
        has_removed |= !is_all && try_without(search, first, end - first);
        end = first < delays->count ? first : delays->count;
    }
    return has_removed;
}

void test_reduce(struct test *test, const struct campaign_unit *unit, const struct campaign_failure *failure,
                 struct test_reduction *out)
{
    struct search search = {.test = test,
                            .unit = unit,
                            .failure = failure,
                            .best = out,
                            .stop_ns = used_cpu_ns() + test->reduction_ns};
    *out = (struct test_reduction){0};
    test_run_init(&out->run, test, unit, failure->seed, NULL, failure->marks);
    out->repeats = out->run.outcome.verdict == SCRIPT_VIOLATED;
    const struct test_delays *delays = &out->run.delays;
    if (!out->repeats || delays->count == 0) {
        return;
    }

    script_outcome_signature(&out->run.outcome, search.signature);
    if (try_without(&search, 0, delays->count)) {
        return;
    }
    for (uint32_t chunk = (delays->count + 1) / 2; chunk > 1; chunk = (chunk + 1) / 2) {
        chunk = chunk < delays->count ? chunk : (delays->count + 1) / 2;
        (void)make_pass(&search, chunk);
    }
    /* One delay may have been needed only to make up for another. */
    while (make_pass(&search, 1)) {
    }
    if (!out->run.hold) { /* All are needed. Named, they are also faults that `explain` can tell apart. */
        bool is_late = out->is_late;
        (void)try_without(&search, 0, 0);
        out->is_late = is_late;
    }
}
