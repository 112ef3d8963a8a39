/* How much a TCP sender may have in flight, and how long it waits for an acknowledgement. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_TCP_CONGESTION_H
#define SIM_BASE_TCP_CONGESTION_H

#include <stdbool.h>
#include <stdint.h>

/* All zero before the first sample. */
struct sim_round_trip {
    uint64_t smoothed_ns;
    uint64_t min_ns;
    uint64_t deviation_ns;     /* Four times the mean deviation. */
    uint64_t deviation_max_ns; /* In this round. */
    uint64_t margin_ns;        /* What the timeout adds to `smoothed_ns`. */
};

/* Windows count segments, however small, as Linux's do. */
struct sim_congestion {
    uint64_t window; /* At least 1. */
    uint64_t threshold;
    uint64_t window_before_loss;
    uint64_t epoch_ns; /* When congestion avoidance began; 0 if it has not. */
    uint64_t plateau_ms;
    uint64_t acknowledged_count; /* Since the window last grew. */
    uint64_t reno_window;
    uint64_t reno_count;
};

/* A round ends when all that was in flight at its start is acknowledged. */
void sim_round_trip_sample(struct sim_round_trip *trip, uint64_t sample_ns, bool ends_round);
/* The silence after which a sender with this many segments in flight sends a tail-loss probe. */
uint64_t sim_round_trip_probe_delay(const struct sim_round_trip *trip, uint64_t segment_count);
uint64_t sim_round_trip_timeout(const struct sim_round_trip *trip);

void sim_congestion_init(struct sim_congestion *congestion);
/* `count` segments were acknowledged, and at most `used` were in flight lately. */
void sim_congestion_grow(struct sim_congestion *congestion, uint64_t count, uint64_t used, uint64_t now);
/* A segment was lost. */
void sim_congestion_reduce(struct sim_congestion *congestion);
/* The sender has been idle for this many timeouts. */
void sim_congestion_restart(struct sim_congestion *congestion, uint64_t timeout_count);

#endif
