/* Makes single runs beside the campaign, with chosen delays and commands. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/base/memory.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/finding/others.h"
#include "sim/cmd/cmd.h"
#include "sim/script/unconfirmed.h"
#include "sim/servers/debug/debug.h"
#include "sim/world/programs/application.h"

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
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    fputs(delays->count == 0 ? "none" : "", out);
    for (uint32_t i = 0; i < delays->count; i++) {
        const struct test_delay *delay = &delays->items[i];
        fprintf(out, "%s%s", i > 0 ? "," : "", delay->name);
        if (delay->duration_ns > 0) {
            fprintf(out, "%c%.12gms", delay->is_paced ? '~' : '=', (double)delay->duration_ns / 1e6);
        }
    }
    return campaign_text_close(&stream);
}

bool test_delays_have_site(const struct test_delays *delays)
{
    for (uint32_t i = 0; i < delays->count; i++) {
        if (strpbrk(delays->items[i].name, ":@")) {
            return true;
        }
    }
    return false;
}

struct test_delays test_delays_without(const struct test_delays *delays, uint32_t first, uint32_t count)
{
    struct test_delays kept = {0};
    for (uint32_t slot = 0; slot < delays->count; slot++) {
        if (slot < first || slot >= first + count) {
            test_delays_add(&kept, &delays->items[slot]);
        }
    }
    return kept;
}

/* The entries of the scenario's list that are not about locks. */
static void add_other_delays(const struct script_outcome *outcome, struct test_delays *delays)
{
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        if (strcmp(outcome->drawn[i].name, "hold") != 0) {
            continue;
        }
        char *list = sim_copy_text(outcome->drawn[i].value);
        char *rest = NULL;
        for (char *item = strtok_r(list, ",", &rest); item; item = strtok_r(NULL, ",", &rest)) {
            struct test_delay delay = {0};
            size_t size = strcspn(item, "=~");
            (void)snprintf(delay.name, sizeof delay.name, "%.*s", (int)size, item);
            bool is_about_locks =
                strpbrk(item, ":@") || strcmp(delay.name, "locks") == 0 || strcmp(delay.name, "lines") == 0;
            bool has_duration =
                item[size] == '=' && campaign_text_duration(item + size + 1, &delay.duration_ns);
            if ((has_duration && !is_about_locks) || strcmp(item, "epoll") == 0) {
                test_delays_add(delays, &delay);
            }
        }
        free(list);
    }
}

/* --- one run --- */

struct campaign_plan_options test_plan_with(const struct test *test, const struct test_variant *variant,
                                            struct script_param params[TEST_PARAMS_MAX])
{
    const char *hold = variant->hold;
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
    if (variant->narrowed) {
        params[count++] = (struct script_param){"narrowed", variant->narrowed};
    }
    plan.params = params;
    plan.param_count = count;
    return plan;
}

uint64_t test_used_cpu_ns(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    uint64_t seconds = (uint64_t)usage.ru_utime.tv_sec + (uint64_t)usage.ru_stime.tv_sec;
    uint64_t us = (uint64_t)usage.ru_utime.tv_usec + (uint64_t)usage.ru_stime.tv_usec;
    return campaign_cpu_ns() + seconds * 1000000000 + us * 1000;
}

static void skip_step(void *context, struct sim_world *world)
{
    (void)context;
    (void)world;
}

struct watched_run {
    struct test_run *run;
    const char *file;
};

static void look_at_end(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    const struct watched_run *watched = context;
    struct test_run *run = watched->run;
    const struct sim_target *target = sim_world_options(world)->target;
    if (target->preemption->must_repeat) {
        return;
    }

    if (outcome->finding && outcome->finding->is_hang) {
        free(run->stacks);
        run->stacks = debug_whole_stacks(world, outcome);
    }
    if (watched->file && sim_app_count(world) > 0) {
        const sim_machine_number first_app = SIM_MACHINES_MAX + 1;
        (void)target->read_file(world, first_app, watched->file, &run->file);
    }
}

void test_run_init(struct test_run *run, struct test *test, const struct test_variant *variant)
{
    const struct campaign_unit *unit = variant->unit;
    const char *hold = variant->hold;
    struct script_param params[TEST_PARAMS_MAX];
    const struct campaign_plan_options plan = test_plan_with(test, variant, params);
    struct watched_run watched = {run, variant->file};
    const struct script_observer observer = {&watched, skip_step, look_at_end};
    const struct script_run_options options = {.seed = variant->seed,
                                               .params = plan.params,
                                               .param_count = plan.param_count,
                                               .steps = &campaign_worker_steps,
                                               .observer = &observer,
                                               .marks = variant->marks};
    uint64_t seed_ns = variant->cpu_ns > 0 ? variant->cpu_ns : test->run.campaign.seed_ns;
    uint64_t began_ns = test_used_cpu_ns();
    struct script_worlds *worlds = NULL;
    *run = (struct test_run){.seed = variant->seed,
                             .capture.allocator = &sim_memory,
                             .file.allocator = &sim_memory,
                             .hold = hold ? sim_copy_text(hold) : NULL};
    test->capture.seed = variant->seed;

    campaign_watch_init(
        &(struct campaign_watch){.run_ns = seed_ns > 0 ? seed_ns : campaign_seed_ns(plan.target),
                                 .interrupt = script_interrupt,
                                 .may_wait = true,
                                 .status = CMD_UNJUDGED});
    campaign_watch_begin();
    script_run(unit->file, unit->scenario->number, &options, &worlds, &run->outcome);
    campaign_watch_end();
    script_worlds_free(worlds);
    run->cpu_ns = test_used_cpu_ns() - began_ns;

    (void)test_capture_read(&test->capture, &run->capture);
    test_capture_add_sites(base_buffer_view(&run->capture), &run->delays);
    add_other_delays(&run->outcome, &run->delays);
}

void test_run_release(struct test_run *run)
{
    script_outcome_release(&run->outcome);
    base_buffer_release(&run->capture);
    base_buffer_release(&run->file);
    free(run->delays.items);
    free(run->stacks);
    free(run->hold);
}

bool test_run_has_failure(const struct test_run *run, const char *signature)
{
    char found[CHECK_SIGNATURE_MAX];
    if (run->outcome.verdict != SCRIPT_VIOLATED) {
        return false;
    }
    script_outcome_signature(&run->outcome, found);

    size_t at = 0;
    struct check_finding *other = NULL;
    while (strcmp(found, signature) != 0 && (other = check_finding_next_other(run->outcome.finding, &at))) {
        check_finding_signature(other, found);
        check_finding_free(other);
    }
    return strcmp(found, signature) == 0;
}
