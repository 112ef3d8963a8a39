/* Measures three real etcd members with much data, load or many clients, and all checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_SCALE_H
#define SIM_CMD_BENCH_SCALE_H

#include "sim/world/target/target.h"

enum bench_scale {
    BENCH_PREPARED_MB, /* Members start with that `data`; one is replaced, and restarts. */
    BENCH_WRITTEN_MB,  /* A follower misses 10,000 writes of that total, gets a snapshot, and restarts. */
    BENCH_WRITE_RATE,  /* For 10 s. */
    BENCH_CLIENTS      /* Each connects, and writes once. */
};

/* Of this process and the members together. */
struct bench_scale_result {
    double cpu_s;
    double peak_mebibytes; /* Without program files. */
};

/* Returns false after printing why the run did not hold. */
bool cmd_bench_scale(const struct sim_target *target, enum bench_scale kind, uint32_t amount,
                     struct bench_scale_result *out);

#endif
