/* What judges cost: the same seeds with all of them, with none, and without each in turn. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BENCH_CHECKERS_H
#define SIM_BENCH_CHECKERS_H

#include "sim/check/check.h"

#include <stdbool.h>
#include <stdint.h>

/* Part of the time that a run takes without any judge, of several seeds. */
struct bench_share {
    uint64_t judges; /* Bits: those that were left out together. */
    double middle, least, most;
};

struct bench_judges_result {
    struct bench_share shares[CHECK_COUNT + 1]; /* All together first. */
    uint32_t count;
    uint64_t unmeasured; /* Bits: told of rare things only. */
    /* false: a judge found something, or a run was another one without a judge. */
    bool is_good;
};

void bench_judges(struct bench_judges_result *out);

#endif
