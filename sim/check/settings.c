/* Tracks the options in force, which differ between members and change with restarts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/state.h"

#define SECOND_NS UINT64_C(1000000000)

/* etcd's minimum TTL: one and a half election timeouts, in whole seconds. */
static int64_t minimum_ttl_s(const struct check_options *options)
{
    uint64_t ticks = options->tick_ns ? options->election_ns / options->tick_ns : 0;
    return (int64_t)((ticks * 3 / 2 * options->tick_ns + SECOND_NS - 1) / SECOND_NS);
}

struct check_extremes check_extremes_of(const struct check_options *options)
{
    return (struct check_extremes){.election_ns = options->election_ns,
                                   .heartbeat_and_tick_ns = options->heartbeat_ns + options->tick_ns,
                                   .minimum_ttl_low_s = minimum_ttl_s(options),
                                   .minimum_ttl_high_s = minimum_ttl_s(options)};
}

static void widen(struct check_extremes *all, struct check_extremes own)
{
    if (all->election_ns < own.election_ns) {
        all->election_ns = own.election_ns;
    }
    if (all->heartbeat_and_tick_ns < own.heartbeat_and_tick_ns) {
        all->heartbeat_and_tick_ns = own.heartbeat_and_tick_ns;
    }
    if (all->minimum_ttl_low_s > own.minimum_ttl_low_s) {
        all->minimum_ttl_low_s = own.minimum_ttl_low_s;
    }
    if (all->minimum_ttl_high_s < own.minimum_ttl_high_s) {
        all->minimum_ttl_high_s = own.minimum_ttl_high_s;
    }
}

void check_member_options(struct check *check, uint32_t number, const struct check_options *options)
{
    struct check_member *member = check_member(check, number);
    member->options = *options;
    member->has_options = true;
    widen(&check->extremes, check_extremes_of(options));
    /* The effects of these outlast a leader, so the weakest setting of the run applies. */
    check->options.is_lease_unfenced |= options->is_lease_unfenced;
    check->options.is_lease_noted &= options->is_lease_noted;
    if (check->options.learners_max < options->learners_max) {
        check->options.learners_max = options->learners_max;
    }
}

uint64_t check_ttl_spread_ns(const struct check *check, int64_t requested_s)
{
    const struct check_extremes *all = &check->extremes;
    int64_t low_s = requested_s > all->minimum_ttl_low_s ? requested_s : all->minimum_ttl_low_s;
    return all->minimum_ttl_high_s > low_s ? (uint64_t)(all->minimum_ttl_high_s - low_s) * SECOND_NS : 0;
}

uint64_t check_lease_allowance_ns(const struct check *check, int64_t requested_s)
{
    /* etcd's own lessor may fall short by a heartbeat and a tick (core/lease/README.md §3.5). */
    return (check->options.is_lease_unfenced ? check->extremes.heartbeat_and_tick_ns : 0) +
           check_ttl_spread_ns(check, requested_s);
}
