/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/hold.h"

#include "sim/world/inside.h"

static void take_out(struct sim_hold *hold)
{
    struct sim_hold **at = &hold->world->holds;
    while (*at != hold) {
        at = &(*at)->next;
    }
    *at = hold->next;
}

void sim_hold_end(struct sim_hold *hold)
{
    if (hold->is_over) {
        return;
    }
    hold->is_over = true;
    take_out(hold);
    check_lock_released(hold->world->check, hold->world->now_ns, hold->client, hold->name);
}

/* Does the client, by its own clock, still believe in it? */
static bool is_believed(const struct sim_hold *hold)
{
    return hold->deadline_ns(hold->world, hold->context) > sim_machine_local(hold->world, hold->client);
}

/* Its clock may be the slowest and the leader's the fastest: then the lease ends that much sooner. */
static bool is_trusted(const struct sim_hold *hold)
{
    uint64_t drift_ns = hold->ttl_ns / 1000000 * 2 * hold->world->options.drift_ppm;
    return hold->deadline_ns(hold->world, hold->context) >
           sim_machine_local(hold->world, hold->client) + drift_ns;
}

/* Beliefs matter when somebody else is given a lock: those that are over end then. */
static void end_stale(const struct sim_hold *new_hold)
{
    struct sim_world *world = new_hold->world;
    struct sim_hold *next = NULL;
    for (struct sim_hold *hold = world->holds; hold; hold = next) {
        next = hold->next;
        if (is_trusted(hold)) {
            continue;
        }

        bool is_rival = hold->client != new_hold->client && base_bytes_equal(hold->name, new_hold->name);
        if (is_rival && is_believed(hold) && is_believed(new_hold)) {
            check_limit(
                world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LOCK),
                "a lock's holder allows for the scenario's drift of clocks, so it trusts its lease for less "
                "than its TTL");
        }
        sim_hold_end(hold);
    }
}

bool sim_hold_begin(struct sim_hold *hold, int64_t revision)
{
    struct sim_world *world = hold->world;
    end_stale(hold);
    hold->is_over = !is_believed(hold);
    if (hold->is_over) {
        return false;
    }
    hold->next = world->holds;
    world->holds = hold;
    check_lock_acquired(world->check, world->now_ns, hold->client, hold->name, revision);
    return true;
}

bool sim_hold_involves(const struct sim_world *world, int64_t lease)
{
    for (const struct sim_hold *hold = world->holds; hold; hold = hold->next) {
        if (hold->lease == lease && base_bytes_equal(hold->name, world->holds->name)) {
            return true;
        }
    }
    return false;
}
