/* pcg64 is a linear congruential generator of 128 bits, whose output is the state's two halves, combined and rotated
 * (XSL RR). conda-forge has no PCG library, so only tests/base/pcg.cpp uses that, to compare the numbers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/pcg.h"

#include <assert.h>
#include <string.h>

__extension__ typedef unsigned __int128 uint128;

struct generator {
    uint128 increment; /* Always odd. */
    uint128 state;
};
static_assert(sizeof(struct generator) == 32, "fits struct sim_random");

static uint128 join(const uint64_t words[2])
{
    return (uint128)words[1] << 64 | words[0];
}

static void advance(struct generator *generator)
{
    static const uint64_t multiplier[2] = {UINT64_C(4865540595714422341), UINT64_C(2549297995355413924)};
    generator->state = generator->state * join(multiplier) + generator->increment;
}

void sim_pcg_seed(void *state, const uint64_t start[2], const uint64_t stream[2])
{
    struct generator generator = {.increment = join(stream) << 1 | 1};
    generator.state = join(start) + generator.increment;
    advance(&generator);
    memcpy(state, &generator, sizeof generator);
}

uint64_t sim_pcg_next(void *state)
{
    struct generator generator;
    memcpy(&generator, state, sizeof generator);
    advance(&generator);
    memcpy(state, &generator, sizeof generator);

    uint64_t folded = (uint64_t)(generator.state >> 64) ^ (uint64_t)generator.state;
    unsigned rotation = (unsigned)(generator.state >> 122);
    return folded >> rotation | folded << (-rotation & 63);
}
