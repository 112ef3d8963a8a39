/* Measures `run --cluster` on the built-in core, for five members in three sites at 500 writes/s. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_DESCRIPTION_H
#define SIM_CMD_BENCH_DESCRIPTION_H

#include <stdbool.h>

/* The calling process must have had no children. Returns false if the campaign did not hold. */
bool cmd_bench_description(double *cpu_s);

#endif
