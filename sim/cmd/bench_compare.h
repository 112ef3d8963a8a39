/* Compares benchmarks with another build by running the two alternately. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_COMPARE_H
#define SIM_CMD_BENCH_COMPARE_H

#include <stdbool.h>
#include <stdint.h>

enum { CMD_PAIRS_MAX = 99 };

struct cmd_against {
    const char *program; /* The other build. */
    uint32_t pairs;
    bool is_json;
};

/* Runs one benchmark in pairs, and prints each result with its pairwise speedup. Returns an exit status. */
int cmd_against_run(const struct cmd_against *against, const char *bench);

#endif
