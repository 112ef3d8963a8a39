/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/latencies.h"

/* A wait is a stall if it exceeds the usual pace so many times. A mix of reads and writes varies by less. */
enum { STALL_PACES = 10 };

static uint32_t bucket_of(uint64_t latency_ns)
{
    if (latency_ns < SIM_LATENCY_PARTS) {
        return (uint32_t)latency_ns;
    }
    uint32_t power = 63 - (uint32_t)__builtin_clzll(latency_ns);
    uint32_t part = (uint32_t)(latency_ns >> (power - 4)) & (SIM_LATENCY_PARTS - 1);
    return (power - 3) * SIM_LATENCY_PARTS + part;
}

/* The shortest latency that belongs to the bucket. */
static uint64_t bucket_ns(uint32_t bucket)
{
    if (bucket < SIM_LATENCY_PARTS) {
        return bucket;
    }
    uint32_t power = bucket / SIM_LATENCY_PARTS + 3;
    return (uint64_t)(SIM_LATENCY_PARTS + bucket % SIM_LATENCY_PARTS) << (power - 4);
}

static void add(void *context, uint64_t latency_ns, uint64_t count)
{
    struct sim_latency_histogram *histogram = context;
    if (count == 0) {
        return;
    }
    if (histogram->count == 0 || latency_ns < histogram->shortest_ns) {
        histogram->shortest_ns = latency_ns;
    }
    if (latency_ns > histogram->longest_ns) {
        histogram->longest_ns = latency_ns;
    }
    histogram->count += count;
    histogram->buckets[bucket_of(latency_ns)] += count;
}

void sim_latencies_add_success(struct sim_latencies *latencies, uint64_t waited_ns)
{
    add(&latencies->successes, waited_ns, 1);
}

void sim_latencies_add_failure(struct sim_latencies *latencies, uint64_t waited_ns, uint64_t timeout_ns)
{
    add(&latencies->failures, waited_ns, 1);
    latencies->timeout_ns = timeout_ns;
}

/* The mean of the faster nine tenths of the successes, which leaves out the stalls. Returns 0 without a success. */
static uint64_t usual_pace_ns(const struct sim_latency_histogram *successes)
{
    uint64_t wanted = successes->count - (successes->count + 8) / 10;
    uint64_t sum_ns = 0;
    uint64_t seen = 0;
    for (uint32_t bucket = 0; seen < wanted; bucket++) {
        uint64_t count = successes->buckets[bucket];
        if (count > wanted - seen) {
            count = wanted - seen;
        }
        sum_ns += count * bucket_ns(bucket);
        seen += count;
    }

    if (seen == 0) {
        return 0;
    }
    return sum_ns / seen;
}

/* One stall holds back requests with the latencies stall - pace, stall - 2 * pace, and so on down to the pace. */
static void visit_stalls(uint64_t stall_ns, uint64_t stall_count, uint64_t pace_ns,
                         sim_latency_visitor *visit, void *context)
{
    uint64_t latency_ns = stall_ns - pace_ns;
    while (latency_ns >= pace_ns) {
        uint64_t lowest_ns = bucket_ns(bucket_of(latency_ns));
        if (lowest_ns < pace_ns) {
            lowest_ns = pace_ns;
        }

        uint64_t count = (latency_ns - lowest_ns) / pace_ns + 1;
        visit(context, latency_ns - (count - 1) * pace_ns / 2, count * stall_count);
        latency_ns -= count * pace_ns;
    }
}

void sim_latencies_visit_unsent(const struct sim_latencies *latencies, sim_latency_visitor *visit,
                                void *context)
{
    uint64_t pace_ns = usual_pace_ns(&latencies->successes);
    if (!latencies->counts_unsent || pace_ns == 0) {
        return;
    }

    for (uint32_t bucket = bucket_of(STALL_PACES * pace_ns) + 1; bucket < SIM_LATENCY_BUCKETS; bucket++) {
        uint64_t count = latencies->successes.buckets[bucket] + latencies->failures.buckets[bucket];
        if (count > 0) {
            visit_stalls(bucket_ns(bucket), count, pace_ns, visit, context);
        }
    }
}

uint64_t sim_latencies_quantile(const struct sim_latencies *latencies, uint32_t quantile_ppm)
{
    struct sim_latency_histogram all = latencies->successes;
    add(&all, latencies->timeout_ns, latencies->failures.count);
    sim_latencies_visit_unsent(latencies, add, &all);

    uint64_t rank = all.count * quantile_ppm / 1000000;
    if (rank == all.count) { /* Scenarios bound the maximum, so it must not be rounded down. */
        return all.longest_ns;
    }

    uint32_t bucket = 0;
    for (uint64_t seen = all.buckets[0]; seen <= rank; seen += all.buckets[bucket]) {
        bucket++;
    }
    if (latencies->failures.count > 0 && bucket == bucket_of(latencies->timeout_ns)) {
        return latencies->timeout_ns;
    }
    if (bucket == bucket_of(all.shortest_ns)) {
        return all.shortest_ns;
    }
    return bucket_ns(bucket);
}
