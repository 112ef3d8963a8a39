/* Measures `run --cluster` on the built-in core, for five members in three sites at 500 writes/s. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_DESCRIPTION_H
#define SIM_CMD_BENCH_DESCRIPTION_H

#include <stdbool.h>

/* Returns false if the campaign was not judged. */
bool cmd_bench_description(bool is_sweep, double *cpu_s);

#endif
