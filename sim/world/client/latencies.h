/* The latencies of a load's requests.
 *
 * A failed request counts with its client's whole timeout, so that a quick refusal cannot improve a statistic.
 *
 * A client in a closed loop sends nothing while it waits, so an outage would hit only one of its requests. As in
 * HdrHistogram's correction of coordinated omission, a stall therefore also counts for the requests that the client would
 * have sent at its usual pace, each with the rest of the stall as its latency. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_LATENCIES_H
#define SIM_WORLD_CLIENT_LATENCIES_H

#include <stdbool.h>
#include <stdint.h>

enum { SIM_LATENCY_PARTS = 16, SIM_LATENCY_BUCKETS = 64 * SIM_LATENCY_PARTS };

/* Each power of two has 16 buckets, so a quantile is right to 6 %. */
struct sim_latency_histogram {
    uint64_t count;
    uint64_t shortest_ns, longest_ns;
    uint64_t buckets[SIM_LATENCY_BUCKETS];
};

/* Starts with zeros. */
struct sim_latencies {
    struct sim_latency_histogram successes;
    struct sim_latency_histogram failures; /* How long each really took. */
    uint64_t timeout_ns;
    bool counts_unsent;
};

void sim_latencies_add_success(struct sim_latencies *latencies, uint64_t waited_ns);
void sim_latencies_add_failure(struct sim_latencies *latencies, uint64_t waited_ns, uint64_t timeout_ns);
/* Returns 0 without requests. */
uint64_t sim_latencies_quantile(const struct sim_latencies *latencies, uint32_t quantile_ppm);

typedef void sim_latency_visitor(void *context, uint64_t latency_ns, uint64_t count);
/* Visits the requests that stalls have kept from being sent. */
void sim_latencies_visit_unsent(const struct sim_latencies *latencies, sim_latency_visitor *visit,
                                void *context);

#endif
