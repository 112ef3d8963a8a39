/* Up to p99, the distribution is lognormal. Without p999 and a maximum, it goes on like that.
 *
 * With one of them, the tail is a straight line on a log-log plot from p99 to p999, and from there to the maximum, which
 * one draw in a million reaches. A straight line on a linear plot would make most of the slowest thousandth nearly as
 * slow as the maximum.
 *
 * The host's logarithm must not decide a run, so this uses only bisection and the square root, which is exact. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/percentiles.h"

#include <assert.h>
#include <math.h>
#include <stddef.h>

#define LONGEST_NS UINT64_C(3600000000000) /* Bounds a maximum that was not given. */

enum { RATIO_MAX = 10000, HALVINGS_TO_P999 = 2, HALVINGS_TO_MAX = 4 };

uint64_t script_fraction_of(double share)
{
    assert(share >= 0 && share <= 1);
    return share == 1 ? UINT64_MAX : (uint64_t)(share * 0x1p64);
}

bool script_percentiles_are_ordered(const struct script_percentiles *given)
{
    uint64_t p999_ns = given->p999_ns != 0 ? given->p999_ns : given->p99_ns;
    bool has_body =
        given->p50_ns > 0 && given->p50_ns <= given->p99_ns && given->p99_ns / RATIO_MAX <= given->p50_ns;
    return has_body && given->p99_ns <= p999_ns && (given->max_ns == 0 || p999_ns <= given->max_ns);
}

static struct sim_dist fit_lognormal(uint64_t p50_ns, uint64_t p99_ns)
{
    struct sim_dist dist = {.kind = SIM_DIST_LOGNORMAL, .a_ns = p50_ns};
    for (uint64_t step = UINT64_C(1) << 21; step > 0; step /= 2) {
        dist.b += step;
        if (sim_dist_at(&dist, UINT64_MAX / 100 * 99) > p99_ns) {
            dist.b -= step;
        }
    }
    return dist.b > 0 && p99_ns > p50_ns ? dist
                                         : (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a_ns = p50_ns};
}

static void add_point(struct script_percentile_points *storage, uint32_t *count, double share,
                      uint64_t time_ns)
{
    assert(*count < SCRIPT_PERCENTILE_POINTS);
    uint64_t previous_ns = *count > 0 ? storage->points[*count - 1] : 0;
    storage->shares[*count] = script_fraction_of(share);
    storage->points[*count] = time_ns > previous_ns ? time_ns : previous_ns;
    ++*count;
}

/* Continues from the last point, above which the share `tail` lies, in 2^halvings steps. */
static void add_tail(struct script_percentile_points *storage, uint32_t *count, double tail, double end_tail,
                     uint64_t end_ns, int halvings)
{
    double time_ns = (double)storage->points[*count - 1];
    double tail_factor = end_tail / tail;
    double time_factor = (double)end_ns / time_ns;
    for (int i = 0; i < halvings; i++) {
        tail_factor = sqrt(tail_factor);
        time_factor = sqrt(time_factor);
    }

    for (int step = 1; step < 1 << halvings; step++) {
        tail *= tail_factor;
        time_ns *= time_factor;
        add_point(storage, count, 1 - tail, (uint64_t)time_ns);
    }
    add_point(storage, count, 1 - end_tail, end_ns);
}

struct sim_dist script_percentiles_fit(const struct script_percentiles *given,
                                       struct script_percentile_points *storage)
{
    static const double body_shares[] = {0,   0.01, 0.05, 0.1, 0.2, 0.3,  0.4,
                                         0.5, 0.6,  0.7,  0.8, 0.9, 0.95, 0.98};
    assert(script_percentiles_are_ordered(given));
    struct sim_dist body = fit_lognormal(given->p50_ns, given->p99_ns);
    if (given->p999_ns == 0 && given->max_ns == 0) {
        return body;
    }

    uint64_t p999_ns = given->p999_ns;
    uint64_t max_ns = given->max_ns;
    if (p999_ns == 0) {
        p999_ns = sim_dist_at(&body, script_fraction_of(0.999));
        p999_ns = p999_ns < max_ns ? p999_ns : max_ns;
    }
    if (max_ns == 0) { /* As far beyond p999 as that is beyond p99. */
        double beyond_ns = (double)p999_ns * (double)p999_ns / (double)given->p99_ns;
        max_ns = beyond_ns < (double)LONGEST_NS ? (uint64_t)beyond_ns : LONGEST_NS;
    }

    uint32_t count = 0;
    for (size_t i = 0; i < sizeof body_shares / sizeof body_shares[0]; i++) {
        add_point(storage, &count, body_shares[i], sim_dist_at(&body, script_fraction_of(body_shares[i])));
    }
    add_point(storage, &count, 0.99, given->p99_ns);
    add_tail(storage, &count, 1e-2, 1e-3, p999_ns, HALVINGS_TO_P999);
    add_tail(storage, &count, 1e-3, 1e-6, max_ns, HALVINGS_TO_MAX);
    add_point(storage, &count, 1, max_ns);
    return (struct sim_dist){.kind = SIM_DIST_EMPIRICAL,
                             .points = storage->points,
                             .shares = storage->shares,
                             .point_count = count};
}
