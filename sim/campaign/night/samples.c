/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/night/samples.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/statistics/expect.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "sim/campaign/verdicts/shortfalls.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

struct night_sample {
    struct campaign_span seeds;
    struct campaign_tally tally;
};

struct campaign_samples {
    struct campaign_retries retries;
    struct night_sample
        *items; /* The fresh seeds are the last. Trials of --exhaust have no statistics, and no items. */
    size_t count;
    uint64_t *accepted_runs;
    size_t accepted_count;
    /* A run is passed here before its tally has it, so only the next call learns whether it was accepted. */
    uint64_t latest_run;
    uint64_t known_before_latest;
};

/* --- tallying --- */

static void add_sample(struct campaign_tally *tally, struct campaign_span seeds)
{
    struct campaign_samples *samples = tally->samples;
    samples->items = campaign_grow(samples->items, samples->count, sizeof samples->items[0]);
    struct night_sample *sample = &samples->items[samples->count++];
    sample->seeds = seeds;
    campaign_tally_init(&sample->tally,
                        &(struct campaign_unit){.file = tally->file, .scenario = tally->scenario});
}

void campaign_samples_begin(struct campaign_tally *tally, const struct campaign_retries *retries)
{
    assert(tally->runs == 0);
    assert(!tally->samples);
    if (!retries) {
        return;
    }

    tally->samples = sim_allocate(sizeof *tally->samples);
    struct campaign_retries *own = &tally->samples->retries;
    own->fresh_first = retries->fresh_first;
    own->fresh_last = retries->fresh_last;
    for (size_t slot = 0; slot < retries->span_count; slot++) {
        struct campaign_span span = retries->spans[slot];
        campaign_retries_add(own, span);

        bool is_fresh =
            span.first == own->fresh_first && span.last == own->fresh_last; /* A repeated night. */
        if (span.is_sample && !is_fresh) {
            add_sample(tally, span);
        }
    }
    if (!tally->scenario->exhaust) {
        add_sample(tally, (struct campaign_span){own->fresh_first, own->fresh_last, true});
    }
}

/* A tally learns these facts from its campaign, some only at the end. */
static void inherit(struct campaign_tally *sample, const struct campaign_tally *tally)
{
    sample->all = tally->all;
    sample->all_count = tally->all_count;
    sample->accepted = tally->accepted;
    sample->system = tally->system;
    sample->is_server = tally->is_server;
    sample->is_shard = tally->is_shard;
    sample->is_incomplete = tally->is_incomplete;
    sample->unused = tally->unused;
}

static void note_if_latest_was_accepted(const struct campaign_tally *tally)
{
    struct campaign_samples *samples = tally->samples;
    if (tally->known > samples->known_before_latest &&
        campaign_retries_has_seed(&samples->retries, samples->latest_run)) {
        samples->accepted_runs =
            campaign_grow(samples->accepted_runs, samples->accepted_count, sizeof(uint64_t));
        samples->accepted_runs[samples->accepted_count++] = samples->latest_run;
    }
    samples->known_before_latest = tally->known;
}

void campaign_samples_add(struct campaign_tally *tally, uint64_t seed, const struct campaign_result *result)
{
    if (tally->samples) {
        note_if_latest_was_accepted(tally);
        tally->samples->latest_run = seed;
    }

    for (size_t slot = 0; tally->samples && slot < tally->samples->count; slot++) {
        struct night_sample *sample = &tally->samples->items[slot];
        const struct campaign_retries *retries = &tally->samples->retries;
        bool is_fresh_sample = slot + 1 == tally->samples->count;
        if (is_fresh_sample && campaign_retries_are_endless(retries) &&
            campaign_retries_has_seed(retries, seed)) {
            continue;
        }

        if (seed >= sample->seeds.first && seed <= sample->seeds.last) {
            inherit(&sample->tally, tally);
            (void)campaign_tally_add(&sample->tally, seed, result);
        }
    }
}

void campaign_samples_close(struct campaign_tally *tally)
{
    if (tally->samples) {
        note_if_latest_was_accepted(tally);
    }

    for (size_t slot = 0; tally->samples && slot < tally->samples->count; slot++) {
        inherit(&tally->samples->items[slot].tally, tally);
        campaign_tally_sort(&tally->samples->items[slot].tally);
    }
}

void campaign_samples_release(struct campaign_tally *tally)
{
    if (!tally->samples) {
        return;
    }

    for (size_t slot = 0; slot < tally->samples->count; slot++) {
        campaign_tally_release(&tally->samples->items[slot].tally);
    }
    free(tally->samples->items);
    free(tally->samples->accepted_runs);
    free(tally->samples->retries.spans);
    free(tally->samples);
    tally->samples = NULL;
}

const uint64_t *campaign_samples_accepted(const struct campaign_tally *tally, size_t *count)
{
    *count = tally->samples ? tally->samples->accepted_count : 0;
    return tally->samples ? tally->samples->accepted_runs : NULL;
}

const struct campaign_retries *campaign_retries_of(const struct campaign_tally *tally)
{
    return tally->samples ? &tally->samples->retries : NULL;
}

const struct campaign_tally *campaign_next_sample(const struct campaign_tally *tally, size_t *slot)
{
    if (!tally->samples || tally->samples->count == 0) {
        return (*slot)++ == 0 ? tally : NULL;
    }

    while (*slot < tally->samples->count) {
        const struct campaign_tally *sample = &tally->samples->items[(*slot)++].tally;
        if (sample->runs > 0) {
            return sample;
        }
    }
    return NULL;
}

/* --- judging --- */

/* A fix may leave a remembered sample without any value. Only the fresh seeds must have one. */
static bool breaks_bound(const struct campaign_tally *sample, const struct script_expect *row)
{
    return !isnan(campaign_expect_found(sample, row)) && campaign_expect_state(sample, row) == CAMPAIGN_UNMET;
}

const struct campaign_tally *campaign_sample_of_bound(const struct campaign_tally *tally,
                                                      const struct script_expect *row)
{
    if (!tally->samples || campaign_is_broken_by_run(tally, row)) {
        return tally;
    }

    const struct campaign_samples *samples = tally->samples;
    for (size_t slot = 0; slot < samples->count; slot++) {
        const struct campaign_tally *sample = &samples->items[slot].tally;
        bool is_fresh = slot + 1 == samples->count;
        if (sample->runs > sample->inapplicable && (is_fresh || breaks_bound(sample, row))) {
            return sample;
        }
    }
    return tally;
}

static bool falls_short(const struct campaign_tally *sample)
{
    struct campaign_reasons *list = campaign_reasons_new(sample->is_shard);
    campaign_add_bound_shortfalls(list, sample);
    bool fails = campaign_reasons_verdict(list) != CAMPAIGN_VERDICT_HELD;
    campaign_reasons_free(list);
    return fails;
}

const struct campaign_tally *campaign_sample_of_shortfalls(const struct campaign_tally *tally)
{
    size_t slot = 0;
    for (const struct campaign_tally *sample;
         tally->samples && (sample = campaign_next_sample(tally, &slot));) {
        if (falls_short(sample)) {
            return sample;
        }
    }
    return tally;
}

bool campaign_sample_fails_as_whole(const struct campaign_tally *sample)
{
    if (sample->runs == sample->inapplicable) {
        return false;
    }

    for (uint32_t slot = 0; slot < sample->scenario->expect_count; slot++) {
        const struct script_expect *row = &sample->scenario->expects[slot];
        if (breaks_bound(sample, row) && !campaign_is_broken_by_run(sample, row)) {
            return true;
        }
    }
    return falls_short(sample);
}
