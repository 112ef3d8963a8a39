/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/look.h"

#include "sim/base/memory.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/part.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/timeline.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/finding/prose.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdlib.h>

/* The first failure of a signature gets a timeline even after CAMPAIGN_LOOKS_MAX others. */
enum { TIMELINES_MAX = 40 };

/* Failures, and behind them what was so instead of what never came true. */
struct view {
    const struct campaign_look *look;
    struct campaign_tally *tally;
    struct campaign_failure *failures[TIMELINES_MAX + 2 * CAMPAIGN_LOOKS_MAX];
    uint64_t count;
    uint64_t failed; /* Of them. */
};

static void put_events(struct base_buffer *buffer, const struct campaign_event *events, size_t count)
{
    base_put_u64(buffer, count);
    for (size_t i = 0; i < count; i++) {
        base_put_u64(buffer, events[i].time_ns);
        base_put_u64(buffer, events[i].number);
        base_put_u32(buffer, events[i].machine);
        base_put_u8(buffer, (uint8_t)events[i].kind);
        base_put_u32(buffer, events[i].line);
        base_put_u8(buffer, events[i].depth);
        base_put_u8(buffer, events[i].is_marked);
        base_put_u8(buffer, events[i].is_restated);
        base_put_bytes(buffer, base_bytes_of(events[i].member));
        base_put_bytes(buffer, base_bytes_of(events[i].name));
        base_put_bytes(buffer, base_bytes_of(events[i].text));
    }
}

static char *get_text(struct base_reader *reader)
{
    struct base_bytes bytes = base_get_bytes(reader);
    char *text = sim_allocate(bytes.size + 1);
    if (bytes.size > 0) {
        memcpy(text, bytes.data, bytes.size);
    }
    return text;
}

static void get_name(struct base_reader *reader, char out[CAMPAIGN_NAME_MAX])
{
    char *name = get_text(reader);
    assert(strlen(name) < CAMPAIGN_NAME_MAX);
    memcpy(out, name, strlen(name) + 1);
    free(name);
}

static void get_events(struct base_reader *reader, struct campaign_failure *failure)
{
    assert(!failure->events);
    failure->event_count = base_get_u64(reader);
    failure->events = sim_allocate(failure->event_count * sizeof failure->events[0]);
    for (size_t i = 0; i < failure->event_count; i++) {
        struct campaign_event *event = &failure->events[i];
        event->time_ns = base_get_u64(reader);
        event->number = base_get_u64(reader);
        event->machine = base_get_u32(reader);
        event->kind = (enum campaign_row_kind)base_get_u8(reader);
        event->line = base_get_u32(reader);
        event->depth = base_get_u8(reader);
        event->is_marked = base_get_u8(reader) != 0;
        event->is_restated = base_get_u8(reader) != 0;
        get_name(reader, event->member);
        get_name(reader, event->name);
        event->text = get_text(reader);
    }
    assert(!reader->failed);
}

/* When the scenario last asked in vain for what never came true; 0: it did not ask. */
static uint64_t time_of_asking(const struct campaign_tally *tally, const struct script_run_options *options,
                               const char *name)
{
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome = {0};
    uint64_t time_ns = 0;
    campaign_run_again(tally->file, tally->scenario->number, options, 0, &worlds, &outcome);
    for (uint32_t i = 0; i < outcome.sometimes_count; i++) {
        time_ns = strcmp(outcome.sometimes[i].name, name) == 0 ? outcome.sometimes[i].time_ns : time_ns;
    }
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    return time_ns;
}

static bool has_timeline(const struct campaign_failure *failure)
{
    return failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN ||
           (failure->kind == CAMPAIGN_UNJUDGED && failure->finding);
}

bool campaign_is_hang(const struct campaign_failure *failure)
{
    bool is_violation = failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN;
    if (is_violation &&
        (failure->judge == CHECK_PROGRESS || (failure->finding && failure->finding->is_hang))) {
        return true;
    }
    return !(is_violation && failure->judge == CHECK_EXPECT) && check_prose_is_spin(failure->sentence);
}

static void skip_step(void *context, struct sim_world *world)
{
    (void)context;
    (void)world;
}

static void take_stacks(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    struct campaign_failure *failure = context;
    const struct sim_target *target = sim_target_or_default(sim_world_options(world)->target);
    if (target->stacks && !target->preemption->must_repeat && campaign_is_hang(failure)) {
        free(failure->stacks);
        failure->stacks = target->stacks(world, outcome);
    }
}

struct script_observer campaign_stacks_observer(struct campaign_failure *failure)
{
    return (struct script_observer){failure, skip_step, take_stacks};
}

void campaign_rerun(const struct campaign_tally *tally, const struct campaign_failure *failure,
                    struct script_run_options options, struct script_worlds **worlds,
                    struct script_outcome *outcome, struct base_buffer *details)
{
    struct campaign_failure own = *failure;
    own.stacks = NULL;
    const struct script_observer observer = campaign_stacks_observer(&own);
    struct campaign_story story;
    campaign_story_init(&story, failure);
    options.sink = &story.sink;
    options.observer = &observer;
    campaign_run_again(tally->file, tally->scenario->number, &options, 0, worlds, outcome);

    size_t count = 0;
    story.account = outcome->account;
    struct campaign_event *events = campaign_story_take(&story, &count);
    put_events(details, events, has_timeline(failure) ? count : 0);
    base_put_bytes(details, base_bytes_of(""));
    base_put_bytes(details, base_bytes_of(own.stacks ? own.stacks : ""));

    free(own.stacks);
    campaign_events_free(events, count);
    campaign_story_release(&story);
}

/* In a worker: the run with its story, or for two that parted both again. */
static void look_at(void *context, uint64_t task, struct base_buffer *result)
{
    const struct view *view = context;
    const struct campaign_failure *failure = view->failures[task];
    struct script_run_options options = {.seed = failure->seed,
                                         .point = view->tally->scenario->point,
                                         .params = view->look->params,
                                         .param_count = view->look->param_count,
                                         .steps = &campaign_worker_steps};
    const struct campaign_tally *tally = view->tally;
    exhaust_select(tally->scenario, &options);
    char sentence[CAMPAIGN_PART_MAX] = "";
    if (failure->kind == CAMPAIGN_PARTED) {
        campaign_part(tally->file, tally->scenario->number, &options, &campaign_worker_steps, sentence);
        put_events(result, NULL, 0);
        base_put_bytes(result, base_bytes_of(sentence));
        base_put_bytes(result, base_bytes_of(""));
        return;
    }
    struct campaign_failure until = *failure;
    if (task >= view->failed) {
        until.time_ns = time_of_asking(tally, &options, failure->sentence);
    }
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome = {0};
    campaign_rerun(tally, &until, options, &worlds, &outcome, result);
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
}

static void get_details(struct base_bytes details, struct campaign_failure *failure)
{
    struct base_reader reader;
    base_reader_init(&reader, details);
    get_events(&reader, failure);
    char *sentence = get_text(&reader);
    if (sentence[0] != '\0') {
        free(failure->sentence);
        failure->sentence = sentence;
    } else {
        free(sentence);
    }
    char *stacks = get_text(&reader);
    free(failure->stacks);
    failure->stacks = stacks[0] != '\0' ? sim_copy_text(stacks) : NULL;
    free(stacks);
}

static bool seen(void *context, uint64_t task, struct base_bytes result)
{
    const struct view *view = context;
    get_details(result, view->failures[task]);
    return true;
}

static bool lost(void *context, uint64_t task, const char *why)
{
    (void)context;
    (void)task;
    (void)why;
    return true;
}

static bool is_over(void *context)
{
    (void)context;
    return campaign_stop_signal() != 0;
}

/* What never came true in any seed, of all that ran. */
static void add_unmet(struct view *view)
{
    struct campaign_tally *tally = view->tally;
    for (size_t i = 0; i < tally->sometimes_count && campaign_tally_is_whole(tally); i++) {
        struct campaign_sometimes *sometimes = &tally->sometimes[i];
        if (sometimes->runs_true == 0 && view->count - view->failed < 2 * CAMPAIGN_LOOKS_MAX) {
            sometimes->instead = sim_allocate(sizeof *sometimes->instead);
            *sometimes->instead = (struct campaign_failure){.kind = CAMPAIGN_VIOLATED,
                                                            .seed = view->look->seed,
                                                            .judge = CHECK_EXPECT,
                                                            .sentence = sim_copy_text(sometimes->name)};
            view->failures[view->count++] = sometimes->instead;
        }
    }
}

/* Adds the failures that reports show in detail, and that have not been rerun. Later failures change no choice. */
static void add_failures(struct view *view)
{
    size_t shown_count = 0;
    for (size_t i = 0; i < view->tally->failure_count && shown_count < TIMELINES_MAX; i++) {
        struct campaign_failure *failure = &view->tally->failures[i];
        bool is_wanted = failure->is_first || shown_count < CAMPAIGN_LOOKS_MAX;
        bool has_details = has_timeline(failure) || campaign_is_hang(failure) || failure->kind == CAMPAIGN_PARTED;
        if (!is_wanted || !has_details) {
            continue;
        }

        shown_count++;
        if (!failure->events) {
            view->failures[view->count++] = failure;
        }
    }
}

void campaign_rerun_attach(struct campaign_tally *tally, struct base_bytes details)
{
    assert(tally->failure_count > 0);
    struct campaign_failure *newest = &tally->failures[tally->failure_count - 1];
    struct view view = {.tally = tally};
    add_failures(&view);
    if (view.count > 0 && view.failures[view.count - 1] == newest) {
        get_details(details, newest);
    }
}

void campaign_look_again(const struct campaign_look *look, struct campaign_tally *tally)
{
    struct view view = {.look = look, .tally = tally};
    add_failures(&view);
    view.failed = view.count;
    add_unmet(&view);
    if (view.count == 0) {
        return;
    }
    struct campaign_pool pool = {.context = &view,
                                 .workers = look->jobs < view.count ? look->jobs : (uint32_t)view.count,
                                 .tasks = view.count,
                                 .work = look_at,
                                 .watch = {.run_ns = CAMPAIGN_RERUN_BUDGETS * look->seed_ns,
                                           .interrupt = script_interrupt},
                                 .done = seen,
                                 .lost = lost,
                                 .is_over = is_over};
    (void)campaign_pool_run(&pool);
}
