/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/world/ending/law.h"

#include "sim/base/random.h"
#include "tests/harness/law_seed.h"

#include <assert.h>
#include <criterion/criterion.h>
#include <inttypes.h>
#include <string.h>

/* A law has at most a few dozen stories, so each of them comes up under any first seed. */
enum { CASE_COUNT = 2000, DEEP_CASE_COUNT = 100000 };

/* Criterion gives each test a process of its own. */
static struct sim_random generator;
static uint64_t seed, last_seed;

bool law_next(void)
{
    if (last_seed == 0) {
        const char *deep = getenv("FAULTLINE_DEEP");
        seed = law_seed() - 1;
        last_seed = seed + (deep && strcmp(deep, "1") == 0 ? DEEP_CASE_COUNT : CASE_COUNT);
    }

    sim_random_init(&generator, ++seed, 0, 0, SIM_FOR_SCRIPT);
    return seed <= last_seed;
}

uint32_t law_below(uint32_t count)
{
    return (uint32_t)sim_random_below(&generator, count);
}

uint64_t law_between(uint64_t low, uint64_t high)
{
    return sim_random_between(&generator, low, high);
}

bool law_coin(void)
{
    return law_below(2) == 0;
}

uint64_t law_reaching(uint64_t bound, bool reaches)
{
    assert(bound > 0);
    uint64_t distance = law_coin() ? 0 : law_between(0, bound / 2);
    return reaches ? bound + distance : bound - 1 - distance;
}

void law_is(uint64_t expected, uint64_t found, const char *what, const char *file, int line)
{
    if (found != expected) {
        cr_assert_fail("%s:%d: found %s = %" PRIu64 ", expected %" PRIu64 " (FAULTLINE_LAW_SEED=%" PRIu64 ")",
                       file, line, what, found, expected, seed);
    }
}

void law_reads(const char *expected, const char *found, const char *file, int line)
{
    if (strcmp(found, expected) != 0) {
        cr_assert_fail("%s:%d: found \"%s\", expected \"%s\" (FAULTLINE_LAW_SEED=%" PRIu64 ")", file, line,
                       found, expected, seed);
    }
}
