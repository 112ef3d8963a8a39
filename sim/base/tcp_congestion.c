/* Linux's estimator of the round-trip time (tcp_rtt_estimator, after RFC 6298), slow start (RFC 5681) and its
 * default congestion control, CUBIC (RFC 9438). HyStart and fast convergence are left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/tcp_congestion.h"

#include "sim/base/tcp_timers.h"

#include <assert.h>

enum {
    BETA_PERCENT = 70,
    RENO_GROWTH_PERCENT = 53, /* Of a segment in each round: 3 (1 - beta) / (1 + beta) */
    CURVE_MS_MAX = 1 << 20    /* Its cube fits in 64 bits. */
};

#define MILLISECOND_NS UINT64_C(1000000)
#define INITIAL_TIMEOUT_NS (1000 * MILLISECOND_NS)
#define CUBED_MS_PER_SEGMENT UINT64_C(2500000000) /* C = 0.4 segments per cubed second */

static uint64_t smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static uint64_t greater(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static uint64_t distance(uint64_t a, uint64_t b)
{
    return greater(a, b) - smaller(a, b);
}

void sim_round_trip_sample(struct sim_round_trip *trip, uint64_t sample_ns, bool ends_round)
{
    sample_ns = greater(sample_ns, 1);
    if (trip->smoothed_ns == 0) {
        trip->smoothed_ns = sample_ns;
        trip->min_ns = sample_ns;
        trip->deviation_ns = 2 * sample_ns;
        trip->margin_ns = greater(trip->deviation_ns, SIM_TCP_TIMEOUT_MIN_NS);
        trip->deviation_max_ns = trip->margin_ns;
        return;
    }

    uint64_t error_ns = distance(sample_ns, trip->smoothed_ns);
    uint64_t mean_ns = trip->deviation_ns / 4;
    if (sample_ns < trip->smoothed_ns && error_ns > mean_ns) {
        trip->deviation_ns += (error_ns - mean_ns) / 8; /* A faster path should hardly raise the timeout. */
    } else {
        trip->deviation_ns = trip->deviation_ns - mean_ns + error_ns;
    }
    trip->smoothed_ns = (7 * trip->smoothed_ns + sample_ns) / 8;
    trip->min_ns = smaller(trip->min_ns, sample_ns);

    /* The margin rises at once, but falls only once in a round. */
    trip->deviation_max_ns = greater(trip->deviation_max_ns, trip->deviation_ns);
    trip->margin_ns = greater(trip->margin_ns, trip->deviation_max_ns);
    if (ends_round) {
        trip->margin_ns -= (trip->margin_ns - trip->deviation_max_ns) / 4;
        trip->deviation_max_ns = SIM_TCP_TIMEOUT_MIN_NS;
    }
    assert(trip->margin_ns >= SIM_TCP_TIMEOUT_MIN_NS);
}

/* tcp_schedule_loss_probe. A single segment may be waiting for a delayed acknowledgement. */
uint64_t sim_round_trip_probe_delay(const struct sim_round_trip *trip, uint64_t segment_count)
{
    uint64_t wait_ns = segment_count == 1 ? SIM_TCP_TIMEOUT_MIN_NS : SIM_TCP_TIMER_MARGIN_NS;
    return sim_tcp_backed_off(2 * trip->smoothed_ns + wait_ns, 0);
}

uint64_t sim_round_trip_timeout(const struct sim_round_trip *trip)
{
    return trip->smoothed_ns == 0 ? INITIAL_TIMEOUT_NS : trip->smoothed_ns + trip->margin_ns;
}

void sim_congestion_init(struct sim_congestion *congestion)
{
    *congestion = (struct sim_congestion){.window = SIM_TCP_INITIAL_WINDOW, .threshold = INT32_MAX};
}

/* How far the window is from its plateau, this long before or after reaching it. */
static uint64_t curve(uint64_t time_ms)
{
    time_ms = smaller(time_ms, CURVE_MS_MAX);
    return time_ms * time_ms * time_ms / CUBED_MS_PER_SEGMENT;
}

static void begin_epoch(struct sim_congestion *congestion, uint64_t now)
{
    congestion->epoch_ns = now;
    congestion->reno_window = congestion->window;
    congestion->reno_count = 0;
    congestion->window_before_loss = greater(congestion->window_before_loss, congestion->window);
    congestion->plateau_ms = 0;
    for (uint64_t step_ms = CURVE_MS_MAX / 2; step_ms > 0; step_ms /= 2) {
        if (curve(congestion->plateau_ms + step_ms) < congestion->window_before_loss - congestion->window) {
            congestion->plateau_ms += step_ms;
        }
    }
}

static uint64_t cubic_window(const struct sim_congestion *congestion, uint64_t now)
{
    uint64_t time_ms = (now - congestion->epoch_ns) / MILLISECOND_NS;
    uint64_t offset = curve(distance(time_ms, congestion->plateau_ms));
    return time_ms < congestion->plateau_ms ? congestion->window_before_loss - offset
                                            : congestion->window_before_loss + offset;
}

/* The window approaches its target within a round, but grows by at most a half. */
static void avoid_congestion(struct sim_congestion *congestion, uint64_t count, uint64_t now)
{
    if (congestion->epoch_ns == 0) {
        begin_epoch(congestion, now);
    }
    uint64_t reno_cost = congestion->window * 100 / RENO_GROWTH_PERCENT;
    congestion->reno_count += count;
    congestion->reno_window += congestion->reno_count / reno_cost;
    congestion->reno_count %= reno_cost;

    uint64_t target = greater(cubic_window(congestion, now), congestion->reno_window);
    if (target > congestion->window) {
        uint64_t cost = greater(congestion->window / (target - congestion->window), 2);
        congestion->acknowledged_count = smaller(congestion->acknowledged_count, cost) + count;
        congestion->window += congestion->acknowledged_count / cost;
        congestion->acknowledged_count %= cost;
    }
}

/* Only a window that limits its sender grows (tcp_is_cwnd_limited). */
void sim_congestion_grow(struct sim_congestion *congestion, uint64_t count, uint64_t used, uint64_t now)
{
    assert(congestion->window >= 1);
    if (congestion->window < congestion->threshold) {
        if (congestion->window < 2 * used) {
            congestion->window = smaller(congestion->window + count, congestion->threshold);
        }
    } else if (used >= congestion->window) {
        avoid_congestion(congestion, count, now);
    }
}

void sim_congestion_reduce(struct sim_congestion *congestion)
{
    congestion->window_before_loss = congestion->window;
    congestion->threshold = greater(congestion->window * BETA_PERCENT / 100, 2);
    congestion->window = congestion->threshold;
    congestion->acknowledged_count = 0;
    congestion->epoch_ns = 0;
}

/* RFC 2861, as in tcp_cwnd_restart. */
void sim_congestion_restart(struct sim_congestion *congestion, uint64_t timeout_count)
{
    uint64_t least = smaller(congestion->window, SIM_TCP_INITIAL_WINDOW);
    congestion->threshold = greater(congestion->threshold, congestion->window * 3 / 4);
    congestion->window = greater(congestion->window >> smaller(timeout_count, 63), least);
    congestion->epoch_ns = 0;
}
