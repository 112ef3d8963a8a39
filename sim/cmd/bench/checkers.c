/* A seed always does the same work, so the fastest round is the least disturbed one. Checkers must not
 * affect a run, which is verified by comparing digests. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/bench/checkers.h"

#include "sim/base/compare.h"
#include "sim/cmd/bench/world.h"

#include <stdlib.h>
#include <string.h>

enum { SEEDS = 9, SEED_S = 20, ROUNDS = 9, WAYS_MAX = CHECK_COUNT + 2, WITH_ALL = 0, WITH_NONE = 1 };

static const uint64_t second_ns = 1000000000;

/* The sets of checkers to disable: none, all, and each group. */
static uint32_t list_variants(uint64_t *variants)
{
    uint32_t count = 2;
    variants[WITH_ALL] = 0;
    variants[WITH_NONE] = 0;
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        uint64_t room = check_room((enum check_judge)judge);
        if (room & ~variants[WITH_NONE]) {
            variants[count++] = room;
            variants[WITH_NONE] |= room;
        }
    }
    return count;
}

static struct bench_share share_of(uint64_t judges, double *parts)
{
    qsort(parts, SEEDS, sizeof parts[0], sim_compare_doubles);
    return (struct bench_share){.judges = judges,
                                .middle = parts[SEEDS / 2],
                                .least = parts[0],
                                .most = parts[SEEDS - 1]};
}

/* Runs each variant once. Returns false if a run fails or its digest differs. */
static bool run_round(struct sim_world **world, uint64_t seed, uint32_t round, const uint64_t *variants,
                      uint32_t count, uint64_t *least_ns)
{
    struct bench_world_options options = {
        .members = 3, .rate = 100, .has_faults = true, .is_mixed = true, .seed_ns = SEED_S * second_ns};
    char first[33] = "";
    for (uint32_t i = 0; i < count; i++) {
        uint32_t variant = (i + round) % count;
        struct bench_world_result result = {0};
        char digest[33];
        options.untold = variants[variant];
        *world = bench_world_seed(*world, &options, seed, &result);
        sim_recorder_digest(sim_world_recorder(*world), digest);
        if (result.is_violated || (i > 0 && strcmp(first, digest) != 0)) {
            return false;
        }
        memcpy(first, digest, sizeof first);
        if (round == 0 || result.cpu_ns < least_ns[variant]) {
            least_ns[variant] = result.cpu_ns;
        }
    }
    return true;
}

void bench_judges(struct bench_judges_result *out)
{
    uint64_t variants[WAYS_MAX];
    double parts[WAYS_MAX][SEEDS];
    uint32_t count = list_variants(variants);
    struct sim_world *world = NULL;
    *out = (struct bench_judges_result){.is_good = true};
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        uint64_t least_ns[WAYS_MAX] = {0};
        for (uint32_t round = 0; round < ROUNDS && out->is_good; round++) {
            out->is_good = run_round(&world, seed + 1, round, variants, count, least_ns);
        }
        for (uint32_t variant = WITH_NONE; out->is_good && variant < count; variant++) {
            parts[variant][seed] =
                ((double)least_ns[WITH_ALL] - (double)least_ns[variant]) / (double)least_ns[WITH_NONE];
        }
    }
    sim_world_free(world);
    for (uint32_t variant = WITH_NONE; out->is_good && variant < count; variant++) {
        out->shares[out->count++] = share_of(variants[variant], parts[variant]);
    }
    out->unmeasured = ~variants[WITH_NONE] & ((UINT64_C(1) << CHECK_COUNT) - 1);
}
