/* Delta debugging: the kept faults are cut into chunks, and a chunk goes if the signature stays. Chunks are halved
 * down to single faults. The latest come first, since skipping a fault changes only what follows it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/shrink/omissions.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/signature.h"
#include "sim/script/unconfirmed.h"

#include <assert.h>
#include <stdlib.h>

/* A trial gets twice the original time plus this, which covers a few waits that time out. */
#define SLACK_NS UINT64_C(120000000000)

enum result { PASSED, FAILED, LOST };

struct search {
    struct campaign_omissions *omissions;
    const struct campaign_shrink_options *options;
    uint64_t stop_ns;
    struct check_violation violation; /* Of the original run. */
    char signature[CHECK_SIGNATURE_MAX];
    uint32_t *by_time; /* Slots of the faults, latest first. */
    uint32_t chunk;
    uint32_t skipped; /* Kept faults, from the latest, that this pass has tried. */
    uint64_t found;   /* The first candidate that fails; UINT64_MAX for none. */
};

static void run(const struct search *search, const struct script_variation *variation,
                struct script_worlds **worlds, struct script_outcome *outcome)
{
    const struct campaign_shrink_options *options = search->options;
    const struct script_run_options run_options = {.seed = options->seed,
                                                   .point = options->scenario->point,
                                                   .params = options->params,
                                                   .param_count = options->param_count,
                                                   .until_ns = variation->faults
                                                                   ? 2 * search->violation.time_ns + SLACK_NS
                                                                   : 0,
                                                   .variation = variation,
                                                   .steps = &campaign_worker_steps};
    script_run(options->file, options->scenario->number, &run_options, worlds, outcome);
}

/* Omits the chunk of this candidate, and returns its size. */
static uint32_t omit(const struct search *search, uint64_t candidate, struct script_faults *faults)
{
    uint64_t first = search->skipped + candidate * search->chunk;
    uint64_t place = 0;
    uint32_t count = 0;
    for (uint32_t i = 0; i < faults->count && count < search->chunk; i++) {
        struct script_fault *fault = &faults->items[search->by_time[i]];
        if (!fault->is_omitted && place++ >= first) {
            fault->is_omitted = true;
            count++;
        }
    }
    return count;
}

/* --- in a worker --- */

static enum result classify(const struct search *search, const struct script_outcome *outcome)
{
    if (outcome->verdict != SCRIPT_VIOLATED) {
        return outcome->verdict == SCRIPT_UNJUDGED ? LOST : PASSED;
    }
    char signature[CHECK_SIGNATURE_MAX];
    script_outcome_signature(outcome, signature);
    return strcmp(signature, search->signature) == 0 ? FAILED : PASSED;
}

static void work(void *context, uint64_t task, struct base_buffer *result)
{
    static struct script_worlds *worlds; /* Reused across a worker's trials. */
    const struct search *search = context;
    struct script_faults faults = search->omissions->faults;
    size_t size = faults.count * sizeof *faults.items;
    faults.items = memcpy(campaign_alloc(size), faults.items, size);
    (void)omit(search, task, &faults);

    struct script_outcome outcome;
    run(search, &(struct script_variation){.faults = &faults, .violation = search->violation.sentence},
        &worlds, &outcome);
    base_put_u8(result, (uint8_t)classify(search, &outcome));
    script_outcome_release(&outcome);
    free(faults.items);
}

/* --- in the parent --- */

static bool count_result(struct search *search, uint64_t task, enum result result)
{
    search->omissions->run_count++;
    search->omissions->lost_count += result == LOST;
    if (search->options->progress) {
        search->options->progress(search->options->context, NULL, search->omissions->run_count);
    }
    if (result == FAILED && search->found == UINT64_MAX) {
        search->found = task;
    }
    return search->found == UINT64_MAX;
}

static bool done(void *context, uint64_t task, struct base_bytes result)
{
    return count_result(context, task, (enum result)result.data[0]);
}

static bool lost(void *context, uint64_t task, const char *why)
{
    (void)why;
    return count_result(context, task, LOST);
}

static bool may_begin(void *context)
{
    const struct search *search = context;
    return campaign_real_ns() < search->stop_ns;
}

/* Tries the chunks that this pass has left, until one can go. */
static bool remove_chunk(struct search *search)
{
    struct campaign_omissions *omissions = search->omissions;
    assert(search->skipped < omissions->kept_count);
    const struct campaign_pool pool = {
        .context = search,
        .workers = search->options->jobs,
        .tasks = (omissions->kept_count - search->skipped + search->chunk - 1) / search->chunk,
        .work = work,
        .watch = {.run_ns = campaign_seed_ns(script_file_target(search->options->file)),
                  .interrupt = script_interrupt},
        .done = done,
        .lost = lost,
        .may_begin = may_begin};
    search->found = UINT64_MAX;
    uint64_t handed = campaign_pool_run(&pool);
    if (search->found == UINT64_MAX) {
        omissions->is_late |= handed < pool.tasks;
        return false;
    }

    omissions->kept_count -= omit(search, search->found, &omissions->faults);
    search->skipped += (uint32_t)search->found * search->chunk;
    return true;
}

static bool make_pass(struct search *search, uint32_t chunk)
{
    bool has_removed = false;
    search->chunk = chunk;
    search->skipped = 0;
    while (search->skipped < search->omissions->kept_count && remove_chunk(search)) {
        has_removed = true;
    }
    return has_removed;
}

/* Operations follow the faults in the list, whatever their times. */
static uint32_t *order_by_time(const struct script_faults *faults)
{
    uint32_t *slots = campaign_alloc(((size_t)faults->count + 1) * sizeof *slots);
    for (uint32_t slot = 0; slot < faults->count; slot++) {
        uint32_t place = slot;
        while (place > 0 && faults->items[slots[place - 1]].time_ns <= faults->items[slot].time_ns) {
            slots[place] = slots[place - 1];
            place--;
        }
        slots[place] = slot;
    }
    return slots;
}

/* Returns false if the run does not fail. */
static bool run_original(struct search *search)
{
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    run(search, &(struct script_variation){.record = &search->omissions->faults}, &worlds, &outcome);
    bool fails = outcome.verdict == SCRIPT_VIOLATED;
    if (fails) {
        search->violation = outcome.violation;
        script_outcome_signature(&outcome, search->signature);
    }
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    return fails;
}

void campaign_omissions_init(struct campaign_omissions *omissions,
                             const struct campaign_shrink_options *options, uint64_t stop_ns)
{
    struct search search = {.omissions = omissions, .options = options, .stop_ns = stop_ns};
    *omissions = (struct campaign_omissions){.run_count = 1};
    bool fails = run_original(&search);
    omissions->kept_count = omissions->faults.count;
    if (!fails) {
        return;
    }

    search.by_time = order_by_time(&omissions->faults);
    for (uint32_t chunk = omissions->kept_count; chunk > 1 && !omissions->is_late; chunk = (chunk + 1) / 2) {
        (void)make_pass(&search, chunk);
    }
    /* One fault may have kept another, by what it made the script do. */
    for (bool has_removed = true; has_removed && !omissions->is_late;) {
        has_removed = make_pass(&search, 1);
    }
    free(search.by_time);
}

void campaign_omissions_release(struct campaign_omissions *omissions)
{
    free(omissions->faults.items);
}
