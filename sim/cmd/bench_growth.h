/* Runs each dimension of a scenario, and each command, at two sizes, to find the costs that grow faster than the job. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_GROWTH_H
#define SIM_CMD_BENCH_GROWTH_H

#include <stddef.h>

enum { BENCH_GROWTH_FACTOR = 10, BENCH_GROWTH_ROWS_MAX = 48 };

/* The CPU times are those of whole commands, with their workers. */
struct bench_growth_row {
    const char *name;
    const char *unit; /* What `size` counts. */
    unsigned size;    /* The large job has BENCH_GROWTH_FACTOR times as many. */
    double small_s, large_s;
};

/* Fills the rows, the worst ratio first, and returns their number. Returns 0 after printing which command failed. */
size_t cmd_bench_growth(struct bench_growth_row rows[BENCH_GROWTH_ROWS_MAX]);

#endif
