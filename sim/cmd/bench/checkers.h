/* Measures checker overhead: the same seeds with all checkers, with none, and without each group. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_CHECKERS_H
#define SIM_CMD_BENCH_CHECKERS_H

#include "sim/check/check.h"

#include <stdbool.h>
#include <stdint.h>

/* Overhead relative to a run without checkers, over several seeds. */
struct bench_share {
    uint64_t judges; /* Bit set of the checkers disabled together. */
    double middle, least, most;
};

struct bench_judges_result {
    struct bench_share shares[CHECK_COUNT + 1]; /* The first is the total. */
    uint32_t count;
    uint64_t unmeasured; /* Bit set of checkers called too rarely to measure. */
    /* False after a violation or a digest mismatch. */
    bool is_good;
};

void bench_judges(struct bench_judges_result *out);

#endif
