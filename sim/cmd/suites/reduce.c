/* Delta debugging over a seed's delays. A site that no goroutine reaches does not change a run, so a seed with random sites
 * equals the one that names the sites it has reached. That list is then cut into chunks, and a chunk goes if the failure keeps
 * its signature. Chunks are halved down to single delays. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/campaign/workers/stop.h"

#include <assert.h>
#include <stdlib.h>

enum { SPARE_CPU_NS = 1000000000 };

bool test_search_is_late(const struct test_search *search)
{
    return test_used_cpu_ns() >= search->stop_ns || campaign_stop_signal() != 0;
}

static bool try_delays(struct test_search *search, uint64_t seed, const struct test_delays *delays,
                       uint64_t cpu_ns)
{
    struct test_reduction *best = search->best;
    best->is_late |= test_search_is_late(search);
    if (best->is_late) {
        return false;
    }

    char *hold = test_delays_text(delays);
    struct test_variant wanted = best->variant;
    wanted.marks = seed == wanted.seed ? wanted.marks : NULL;
    wanted.seed = seed;
    wanted.hold = hold;
    wanted.cpu_ns = cpu_ns;
    struct test_run variant;
    test_run_init(&variant, search->test, &wanted);
    free(hold);

    bool is_better =
        test_run_has_failure(&variant, search->signature) && variant.delays.count <= delays->count;
    test_run_release(is_better ? &best->run : &variant);
    if (is_better) {
        best->run = variant;
    }
    return is_better;
}

bool test_search_try(struct test_search *search, uint64_t seed, const struct test_delays *delays)
{
    /* Another schedule may meet a busy loop, and take longer than the whole budget. */
    uint64_t now_ns = test_used_cpu_ns();
    uint64_t left_ns = now_ns < search->stop_ns ? search->stop_ns - now_ns : 0;
    uint64_t seed_ns = search->test->run.campaign.seed_ns;
    return try_delays(search, seed, delays,
                      seed_ns > 0 && seed_ns < left_ns ? seed_ns : left_ns + SPARE_CPU_NS);
}

bool test_search_try_each_site(struct test_search *search)
{
    const struct test_run *run = &search->best->run;
    for (uint32_t slot = run->delays.count; slot-- > 0;) {
        struct test_delay site = run->delays.items[slot];
        bool was_drawn = site.is_paced;
        site.is_paced = false;
        if (was_drawn && try_delays(search, run->seed, &(struct test_delays){&site, 1, 1},
                                    2 * run->cpu_ns + SPARE_CPU_NS)) {
            return true;
        }
    }
    return false;
}

static bool try_without(struct test_search *search, uint32_t first, uint32_t count)
{
    struct test_delays kept = test_delays_without(&search->best->run.delays, first, count);
    bool is_better = test_search_try(search, search->best->run.seed, &kept);
    free(kept.items);
    return is_better;
}

/* A hold of every pass does the same in all seeds, so it checks a fix better. In a hot loop it could take hours, though. */
static void try_every_pass(struct test_search *search)
{
    const struct test_run *run = &search->best->run;
    struct test_delays plain = {0};
    bool has_paced = false;
    for (uint32_t slot = 0; slot < run->delays.count; slot++) {
        has_paced |= run->delays.items[slot].is_paced;
        test_delays_add(&plain, &run->delays.items[slot]);
        plain.items[slot].is_paced = false;
    }

    if (has_paced) {
        (void)try_delays(search, run->seed, &plain, 2 * run->cpu_ns + SPARE_CPU_NS);
    }
    free(plain.items);
}

/* The latest delays come first, since dropping one changes only what follows it. */
static bool make_pass(struct test_search *search, uint32_t chunk)
{
    const struct test_delays *delays = &search->best->run.delays;
    bool has_removed = false;
    for (uint32_t end = delays->count; end > 0;) {
        uint32_t first = end > chunk ? end - chunk : 0;
        bool is_all = first == 0 && end == delays->count; /* test_reduce has already tried that. */
        has_removed |= !is_all && try_without(search, first, end - first);
        end = first < delays->count ? first : delays->count;
    }
    return has_removed;
}

void test_reduce(struct test_search *search)
{
    struct test_reduction *out = search->best;
    const struct test_delays *delays = &out->run.delays;
    assert(out->repeats);
    if (delays->count == 0 || try_without(search, 0, delays->count)) {
        return;
    }
    for (uint32_t chunk = (delays->count + 1) / 2; chunk > 1; chunk = (chunk + 1) / 2) {
        chunk = chunk < delays->count ? chunk : (delays->count + 1) / 2;
        (void)make_pass(search, chunk);
    }
    /* One delay may have been needed only to make up for another. */
    while (make_pass(search, 1)) {
    }

    bool is_late = out->is_late;
    try_every_pass(search);
    if (!out->run.hold) { /* All are needed. Named, they are also faults that `explain` can tell apart. */
        (void)try_without(search, 0, 0);
    }
    out->is_late = is_late;
}
