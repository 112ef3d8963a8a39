/* A run's requests, counted in a sparse table. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ACTIVITY_REQUESTS_H
#define SIM_WORLD_ACTIVITY_REQUESTS_H

#include "sim/world/activity/activity.h"

enum { SIM_ACTIVITY_BUCKETS = 512, SIM_ACTIVITY_CELLS = 4096 };

/* The requests that agree in all of these. */
struct sim_request_cell {
    uint32_t bucket : 9; /* Of the time at which they were sent. */
    uint32_t member : 7;
    uint32_t is_write : 1;
    uint32_t outcome : 2;
    uint32_t latency_bin : 7; /* floor(2 log2(nanoseconds)) */
    uint32_t count;           /* 0 in an empty slot. */
};

/* A hash table with linear probing, at most half full. */
struct sim_request_table {
    struct sim_request_cell *slots;
    uint32_t capacity; /* A power of two, or 0. */
    uint32_t count;
    uint32_t doublings; /* Of the buckets' width. */
};

void sim_request_table_add(struct sim_request_table *table, struct sim_request_sample sample,
                           uint64_t now_ns);
uint64_t sim_request_table_bucket_ns(const struct sim_request_table *table);
/* Returns a table with the calls in flight added, whose first `count` slots are the cells in order. It cannot be
 * added to; free() its slots. */
struct sim_request_table sim_request_table_finish(const struct sim_world *world);

#endif
