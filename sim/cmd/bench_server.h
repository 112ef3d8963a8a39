/* Measures three real etcd members. CPU time is that of the supervisor and all server processes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_SERVER_H
#define SIM_CMD_BENCH_SERVER_H

#include "sim/world/target/target.h"

struct bench_server_result {
    double idle;      /* Simulated seconds per CPU-second. */
    double load;      /* The same at 50 writes per second. */
    double startup_s; /* CPU time of a run that only forms a cluster and ends. */
    double memory_mebibytes;
};

/* Returns false after printing why a run did not hold. */
bool cmd_bench_server(const struct sim_target *target, struct bench_server_result *out);

#endif
