/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/shrink/pins.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/signature.h"
#include "sim/script/unconfirmed.h"
#include "sim/shrink/identity.h"

#include <stdlib.h>

enum { CHOICES = 3, ROUNDS_MAX = 4 };

struct search {
    struct campaign_pins *pins;
    const struct campaign_shrink_options *options;
    struct check_finding *finding; /* To reproduce. */
    uint64_t stop_ns;
    struct script_param *drawn; /* The parameters that the current run used. */
    uint32_t drawn_count;
    uint64_t start; /* The first candidate of the current batch. */
    uint64_t found; /* UINT64_MAX: none yet. */
    uint64_t events;
};

static const char *copy_text(struct campaign_pins *pins, const char *text)
{
    return (const char *)base_arena_copy(&pins->texts,
                                         (struct base_bytes){(const uint8_t *)text, strlen(text) + 1})
        .data;
}

/* A simpler replacement for `value`, simplest first, or NULL. */
static const char *simpler(const char *value, uint64_t choice)
{
    static const char *const numbers[CHOICES] = {"0", "1", "3"};
    char *end = NULL;
    if (strcmp(value, "true") == 0) {
        return choice == 0 ? "false" : NULL;
    }
    double number = strtod(value, &end);
    return end != value && *end == '\0' && number > strtod(numbers[choice], NULL) ? numbers[choice] : NULL;
}

static bool is_pinned(const struct campaign_pins *pins, const char *name)
{
    for (uint32_t i = 0; i < pins->count; i++) {
        if (strcmp(pins->params[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* The pin that candidate `number` adds. Returns false if there is none. */
static bool make(const struct search *search, uint64_t number, struct script_param *out)
{
    const struct script_param *drawn = &search->drawn[number / CHOICES];
    const char *value = simpler(drawn->value, number % CHOICES);
    *out = (struct script_param){.name = drawn->name, .value = value};
    return value && !is_pinned(search->pins, drawn->name);
}

static void run(const struct search *search, struct script_worlds **worlds, struct script_outcome *outcome)
{
    const struct script_run_options options = {.seed = search->options->seed,
                                               .params = search->pins->params,
                                               .param_count = search->pins->count,
                                               .steps = &campaign_worker_steps};
    script_run(search->options->file, search->options->scenario->number, &options, worlds, outcome);
}

/* --- in a worker --- */

static void work(void *context, uint64_t task, struct base_buffer *result)
{
    static struct script_worlds *worlds; /* Reused across a worker's trials. */
    struct search *search = context;
    struct script_param pin;
    if (!make(search, search->start + task, &pin)) {
        return;
    }
    struct script_outcome outcome = {0};
    search->pins->params[search->pins->count++] = pin;
    run(search, &worlds, &outcome);
    search->pins->count--;
    base_put_u8(result, search->finding && campaign_is_same_failure(search->finding, &outcome));
    base_put_u64(result, outcome.events);
    base_put_u8(result, outcome.verdict == SCRIPT_UNJUDGED);
    script_outcome_release(&outcome);
}

/* --- in the parent --- */

static bool done(void *context, uint64_t task, struct base_bytes result)
{
    struct search *search = context;
    struct base_reader reader;
    if (result.size == 0) {
        return true;
    }
    search->pins->run_count++;
    base_reader_init(&reader, result);
    bool breaks = base_get_u8(&reader) != 0;
    uint64_t events = base_get_u64(&reader);
    search->pins->lost_count += base_get_u8(&reader);
    /* A pin that saves under 2 % of the events would only lengthen the command. */
    if (breaks && events + events / 50 < search->pins->events_after) {
        search->found = search->start + task;
        search->events = events;
    }
    return search->found == UINT64_MAX;
}

static bool lost(void *context, uint64_t task, const char *why)
{
    struct search *search = context;
    (void)task;
    (void)why;
    search->pins->lost_count++;
    search->pins->run_count++;
    return true;
}

static bool may_begin(void *context)
{
    const struct search *search = context;
    return campaign_real_ns() < search->stop_ns;
}

/* Tries candidates from `start` on, until one is accepted. */
static void try_row(struct search *search)
{
    const struct campaign_pool pool = {.context = search,
                                       .workers = search->options->jobs,
                                       .tasks = (uint64_t)search->drawn_count * CHOICES - search->start,
                                       .work = work,
                                       .watch = {.run_ns = campaign_seed_ns(
                                                     script_file_target(search->options->file)),
                                                 .interrupt = script_interrupt},
                                       .done = done,
                                       .lost = lost,
                                       .may_begin = may_begin};
    search->found = UINT64_MAX;
    (void)campaign_pool_run(&pool);
}

/* Makes one pass over the parameters. Returns false if it pinned none. */
static bool pin_all(struct search *search)
{
    bool has_pinned = false;
    search->start = 0;
    while (search->start < (uint64_t)search->drawn_count * CHOICES) {
        struct script_param pin;
        try_row(search);
        if (search->found == UINT64_MAX || !make(search, search->found, &pin)) {
            break;
        }
        search->pins->params[search->pins->count++] = pin;
        search->pins->events_after = search->events;
        search->start = (search->found / CHOICES + 1) * CHOICES;
        has_pinned = true;
    }
    return has_pinned;
}

/* Collects the parameters again, because a pin may select a profile with different ones. */
static void draw(struct search *search)
{
    struct campaign_pins *pins = search->pins;
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome = {0};
    run(search, &worlds, &outcome);
    pins->run_count++;
    pins->events_after = outcome.events;
    free(search->drawn);
    search->drawn_count = outcome.drawn_count;
    search->drawn = campaign_alloc((outcome.drawn_count + 1) * sizeof search->drawn[0]);
    for (uint32_t i = 0; i < outcome.drawn_count; i++) {
        search->drawn[i] = (struct script_param){.name = copy_text(pins, outcome.drawn[i].name),
                                                 .value = copy_text(pins, outcome.drawn[i].value)};
    }
    /* Space for every possible pin, and for the candidate. */
    struct script_param *params = campaign_alloc((pins->count + outcome.drawn_count + 1) * sizeof params[0]);
    memcpy(params, pins->params, pins->count * sizeof params[0]);
    free(pins->params);
    pins->params = params;
    if (!search->finding) { /* The original run. */
        search->finding = script_outcome_finding(&outcome);
    }
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
}

void campaign_pins_init(struct campaign_pins *pins, const struct campaign_shrink_options *options,
                        enum check_judge judge, const char *sentence)
{
    struct search search = {.pins = pins,
                            .options = options,
                            .stop_ns = campaign_real_ns() + options->limit_ns};
    (void)judge;
    (void)sentence;
    *pins = (struct campaign_pins){.count = options->param_count};
    base_arena_init(&pins->texts, &campaign_memory);
    pins->params = campaign_alloc((options->param_count + 1) * sizeof pins->params[0]);
    for (uint32_t i = 0; i < options->param_count; i++) {
        pins->params[i] = options->params[i];
    }
    draw(&search);
    pins->events_before = pins->events_after;
    for (int round = 0; round < ROUNDS_MAX && pin_all(&search); round++) {
        draw(&search);
    }
    pins->is_late = campaign_real_ns() >= search.stop_ns;
    check_finding_free(search.finding);
    free(search.drawn);
}

void campaign_pins_release(struct campaign_pins *pins)
{
    free(pins->params);
    base_arena_release(&pins->texts);
}
