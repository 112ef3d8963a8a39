// The generator gives the numbers of pcg64 in the PCG library.
// SPDX-License-Identifier: Apache-2.0
/* test: BUILD/tests/sim_pcg */
#pragma GCC diagnostic ignored                                                                               \
    "-Wdate-time" // A template that this test does not use seeds from the time of the build.
#include <pcg_random.hpp>

#include <cstdint>
#include <cstdio>

extern "C" {
#include "sim/base/pcg.h"
}

static pcg_extras::pcg128_t join(const uint64_t words[2])
{
    return pcg_extras::pcg128_t(words[1]) << 64 | words[0];
}

int main()
{
    uint64_t words[4] = {0, 0, UINT64_MAX, UINT64_MAX}; // Each stream's last draws seed the next.
    for (int stream = 0; stream < 1000; stream++) {
        pcg64 library(join(words), join(words + 2));
        alignas(16) uint8_t state[32];
        sim_pcg_seed(state, words, words + 2);

        for (int draw = 0; draw < 1000; draw++) {
            words[draw % 4] = library();
            if (sim_pcg_next(state) != words[draw % 4]) {
                printf("draw %d of stream %d differs\n", draw, stream);
                return 1;
            }
        }
    }
    return 0;
}
