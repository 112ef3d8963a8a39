/* A run always counts its requests, so there is no run without that cost to compare with. The benchmark instead counts
 * each run's requests a second time, into an empty table, and times that alone. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/bench/activity.h"

#include "sim/campaign/workers/pool.h"
#include "sim/world/activity/requests.h"

#include <math.h>
#include <stdlib.h>

/* Returns the CPU time. Each request gets the start of its bucket, and the middle of its bin of latency. */
static uint64_t count_again(const struct sim_request_table *counted, bool *is_correct)
{
    struct sim_request_table table = {0};
    uint64_t bucket_ns = sim_request_table_bucket_ns(counted);
    uint64_t requests = 0;
    uint64_t began_ns = campaign_cpu_ns();
    for (const struct sim_request_cell *cell = counted->slots; cell < counted->slots + counted->count;
         cell++) {
        uint64_t latency_ns = (uint64_t)exp2((cell->latency_bin + 0.5) / 2);
        struct sim_request_sample sample = {cell->bucket * bucket_ns, cell->member, cell->is_write,
                                            cell->outcome};
        for (uint32_t i = 0; i < cell->count; i++) {
            sim_request_table_add(&table, sample, sample.sent_ns + latency_ns);
        }
        requests += cell->count;
    }
    uint64_t took_ns = campaign_cpu_ns() - began_ns;
    for (uint32_t slot = 0; slot < table.capacity; slot++) {
        requests -= table.slots[slot].count;
    }
    *is_correct = *is_correct && counted->count > 0 && requests == 0;
    free(table.slots);
    return took_ns;
}

struct bench_activity_result bench_activity(const struct bench_world_options *options)
{
    struct bench_world_result runs = {0};
    struct sim_world *world = NULL;
    uint64_t counting_ns = 0;
    uint64_t encoding_ns = 0;
    bool is_correct = true;
    do {
        world = bench_world_seed(world, options, runs.seeds + 1, &runs);
        struct sim_request_table counted = sim_request_table_finish(world);
        counting_ns += count_again(&counted, &is_correct);
        free(counted.slots);
        uint64_t began_ns = campaign_cpu_ns();
        free(sim_activity_encode(world));
        encoding_ns += campaign_cpu_ns() - began_ns;
    } while (runs.cpu_ns < options->cpu_ns);
    sim_world_free(world);
    return (struct bench_activity_result){.counting = (double)counting_ns / (double)runs.cpu_ns,
                                          .encoding = (double)encoding_ns / (double)runs.cpu_ns,
                                          .is_correct = is_correct && !runs.is_violated};
}
