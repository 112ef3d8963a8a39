/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/disturbance.h"

#include "sim/world/faults/hindrance.h"
#include "sim/world/inside.h"
#include "sim/world/quorums.h"
#include "sim/world/target/hooks.h"

#include <stdio.h>

static uint64_t all_members(const struct sim_world *world)
{
    return check_poll_of_first(world->member_count, 0).voters;
}

/* Returns the members that the fault takes out of the cluster altogether, or 0 if it does anything else. */
static uint64_t taken_by(const struct sim_world *world, const struct sim_hindrance *fault)
{
    uint64_t all = all_members(world);
    uint64_t victims = fault->machines.members & all;
    if (fault->degree < SIM_DEGREE_BLOCKS) {
        return 0;
    }
    if (fault->resource == SIM_HINDERS_PROCESS || fault->resource == SIM_HINDERS_CPU) {
        return victims;
    }

    bool is_isolation = fault->resource == SIM_HINDERS_DELIVERY && fault->is_mutual &&
                        __builtin_popcountll(victims) == 1 && ((fault->peers.members | victims) & all) == all;
    return is_isolation ? victims : 0;
}

uint64_t sim_absent_members(const struct sim_world *world)
{
    const struct sim_hindrance_query query = {.scope = sim_scope_among(
                                                  (struct sim_machine_set){.members = UINT64_MAX}),
                                              .resources = SIM_HINDERS_ALL,
                                              .least = SIM_DEGREE_BLOCKS,
                                              .since_ns = world->now_ns};
    uint64_t absent = 0;
    for (const struct sim_hindrance *fault = NULL; (fault = sim_hindrance_next(world, query, fault));) {
        absent |= taken_by(world, fault);
    }
    return absent;
}

/* The checker sees elections, and allows for drift, by itself. Without roles, anything that can cause an election counts. */
static bool is_relevant(const struct sim_world *world, const struct sim_hindrance *fault)
{
    bool hides_elections = sim_has_unknown_roles(world);
    if (fault->resource == SIM_HINDERS_CLOCK && !hides_elections) {
        return fault->degree == SIM_DEGREE_BLOCKS;
    }
    if (fault->resource == SIM_HINDERS_PROCESS && hides_elections) {
        return true;
    }
    return fault->degree >= SIM_DEGREE_SLOWS;
}

/* The members that the cluster does without. Their absence has hindered it only when it began. */
static uint64_t spare_members(struct sim_world *world, struct check_disturbance_query query)
{
    uint64_t absent = sim_absent_members(world);
    bool is_lagging_absent = query.lagging_member != 0 && (absent & check_poll_bit(query.lagging_member));
    if (absent == 0 || is_lagging_absent || !sim_world_can(world, SIM_CAN_FAILOVER) ||
        !sim_can_serve(world, sim_remaining_voters(world), ~absent)) {
        return 0;
    }
    return absent;
}

static uint64_t end_of(const struct sim_world *world, const struct sim_hindrance *fault, uint64_t spare,
                       struct check_disturbance_query query)
{
    if (fault->to_ns > world->now_ns) {
        uint64_t taken = taken_by(world, fault);
        bool is_spare = taken != 0 && (taken & ~spare) == 0;
        return is_spare ? fault->from_ns : fault->to_ns;
    }
    if (!query.has_open_renewal || !(fault->resource & SIM_HINDERS_LINK)) {
        return fault->to_ns;
    }
    return sim_hindrance_effect_end_ns(fault, SIM_BACKOFF_CLIENT); /* The renewal may still be in flight. */
}

static bool has_left(const struct sim_world *world, uint32_t member)
{
    const struct sim_target *target = world->target;
    bool is_removed = target->removal && target->removal(world->machines[member]) != SIM_NOT_REMOVED;
    return is_removed || !(sim_members_open(world) & check_poll_bit(member));
}

struct check_disturbance sim_last_disturbance(struct sim_world *world, struct check_disturbance_query query)
{
    if (query.lagging_member != 0 && has_left(world, query.lagging_member)) {
        return (struct check_disturbance){UINT64_MAX, "the member that answered has left the cluster"};
    }

    struct sim_hindrance_query among = {.scope =
                                            sim_scope_among((struct sim_machine_set){.members = UINT64_MAX}),
                                        .resources = SIM_HINDERS_ALL};
    uint64_t spare = spare_members(world, query);
    const struct sim_hindrance *last = NULL;
    struct check_disturbance found = {0};
    for (int pass = 0; pass <= query.has_open_renewal; pass++) {
        for (const struct sim_hindrance *fault = NULL; (fault = sim_hindrance_next(world, among, fault));) {
            uint64_t end_ns = end_of(world, fault, spare, query);
            if (end_ns > found.until_ns && is_relevant(world, fault)) {
                found.until_ns = end_ns;
                last = fault;
            }
        }
        among.scope = sim_scope_among((struct sim_machine_set){.members = UINT64_MAX, .clients = UINT64_MAX});
        among.resources = SIM_HINDERS_LINK;
    }

    if (last) {
        char name[SIM_HINDRANCE_NAME_BYTES];
        (void)snprintf(found.name, sizeof found.name, "%.150s", sim_hindrance_name(last, name));
    }
    return found;
}
