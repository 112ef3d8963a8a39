/* Which watches must hear of all that changes? Those of a client that nothing has come between it and the
 * member that has them, in a cluster at rest. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/client/client.h"
#include "sim/world/inside.h"

#include <inttypes.h>

enum { WAYS = 50 }; /* In the time of a lease. */

#define LONG_NS UINT64_C(500000000)
#define SLACK_NS UINT64_C(5000000000)

/* No fault stands there, little is under way, and none of it for long. */
static bool is_way_short(const struct sim_machine *from, const struct sim_machine *to)
{
    const struct sim_world *world = from->world;
    const struct sim_link *link = sim_link_of(world, from->number, to->number);
    const struct sim_link_options *options = sim_options_of(world, link);
    bool is_lossy = options->loss_ppm != 0 || options->corrupt_ppm != 0 || options->bandwidth_bytes != 0;
    return !is_lossy && !link->is_cut && !link->is_held && sim_reach_longest(&options->latency) <= LONG_NS &&
           link->last_arrival_ns <= world->now_ns + LONG_NS;
}

static bool is_open(const struct sim_machine *client, const struct sim_machine *member, uint64_t since_ns)
{
    const struct sim_world *world = client->world;
    return member->is_alive && client->disturbed_ns < since_ns && member->disturbed_ns < since_ns &&
           world->disturbed_ns < since_ns && is_way_short(member, client) && is_way_short(client, member);
}

/* A client that wants a watch no more tells the member that has it. */
static void look_for_unwanted(struct sim_world *world)
{
    uint32_t count = check_watches_held(world->check);
    for (uint32_t place = 0; place < count; place++) {
        const struct check_held_watch held = check_watch_at(world->check, place);
        const struct sim_machine *client = world->machines[held.client];
        uint64_t since_ns = held.unwanted_ns != 0 ? held.unwanted_ns : world->now_ns;
        bool can_say = client && client->is_client && client->is_alive && !client->is_paused &&
                       sim_client_is_with(client, held.member) &&
                       sim_stream_is_whole(world, held.client, held.member) &&
                       is_open(client, world->machines[held.member], since_ns);
        check_watch_unwanted(world->check, world->now_ns, place,
                             can_say && !client_has_watch(client->client, held.watch));
    }
}

static bool is_open_to_all(const struct sim_machine *client, uint64_t since_ns)
{
    for (uint32_t i = 0; i < client->endpoint_count; i++) {
        if (!is_open(client, client->world->machines[client->endpoints[i]], since_ns)) {
            return false;
        }
    }
    return true;
}

bool sim_hearing_had_way(const struct sim_machine *client, uint64_t since_ns)
{
    bool has_voter = false;
    for (uint32_t i = 0; i < client->endpoint_count; i++) {
        has_voter |= !client->world->machines[client->endpoints[i]]->is_learner;
    }
    return has_voter && client->timeout_ns >= 6 * LONG_NS && is_open_to_all(client, since_ns);
}

/* A client whose member is gone finds that by itself, and goes to another. */
static void look_for_adrift(struct sim_machine *client, struct sim_watcher *watcher, bool is_held)
{
    struct sim_world *world = client->world;
    bool is_wanted = !is_held && client_has_watch(client->client, watcher->watch);
    if (!is_wanted || watcher->adrift_ns == 0 || !is_open_to_all(client, watcher->adrift_ns)) {
        watcher->adrift_ns = is_wanted ? world->now_ns : 0;
    } else if (client->notice_ns != 0 && world->now_ns - watcher->adrift_ns > client->notice_ns + SLACK_NS) {
        check_violate(world->check, CHECK_WATCH, world->now_ns, client->number,
                      "no member has had watch %" PRIu64 " of client %" PRIu32 " for %" PRIu64
                      " s, but nothing keeps it from any of them",
                      watcher->watch, sim_client_number(client->number),
                      (world->now_ns - watcher->adrift_ns) / 1000000000);
    }
}

/* The longest way between the client and any of its members. */
static uint64_t way_of(const struct sim_machine *client)
{
    const struct sim_world *world = client->world;
    uint64_t way_ns = 0;
    for (uint32_t i = 0; i < client->endpoint_count; i++) {
        uint32_t member = client->endpoints[i];
        const struct sim_link *there = sim_link_of(world, client->number, member);
        const struct sim_link *back = sim_link_of(world, member, client->number);
        uint64_t there_ns = sim_reach_longest(&sim_options_of(world, there)->latency);
        uint64_t back_ns = sim_reach_longest(&sim_options_of(world, back)->latency);
        way_ns = way_ns > there_ns ? way_ns : there_ns;
        way_ns = way_ns > back_ns ? way_ns : back_ns;
    }
    return way_ns;
}

/* What a client keeps alive it has, as long as nothing comes between. Where answers take a part of its time
 * that counts, nobody can say. */
static void look_at_leases(struct sim_machine *client)
{
    struct sim_world *world = client->world;
    for (uint32_t i = client->kept_count; i > 0; i--) {
        struct sim_kept_lease *kept = &client->kept[i - 1];
        if (client_lease_deadline(client->client, kept->lease) > sim_machine_now(client)) {
            kept->held_ns = world->now_ns;
            continue;
        }
        /* Of what failed before, its connections may still rest. */
        uint64_t from_ns = kept->held_ns > client->pause_ns ? kept->held_ns - client->pause_ns : 0;
        from_ns = from_ns > client->made_ns ? from_ns : client->made_ns;
        bool is_near = way_of(client) <= kept->ttl_ns / WAYS;
        if (kept->held_ns != 0 && is_near && sim_hearing_had_way(client, from_ns)) {
            check_lapsed(world->check, world->now_ns, client->number, kept->lease, kept->held_ns);
        }
        *kept = client->kept[--client->kept_count];
    }
}

void sim_hearing_look(struct sim_world *world)
{
    look_for_unwanted(world);
    for (uint32_t number = 1; number <= world->machine_count; number++) {
        struct sim_machine *client = world->machines[number];
        if (!client || !client->is_client || !client->is_alive || client->is_paused) {
            continue;
        }
        look_at_leases(client);
        for (uint32_t i = 0; i < client->watcher_count; i++) {
            uint64_t since_ns = 0;
            uint64_t watch = client->watchers[i].watch;
            uint32_t member = check_watch_member(world->check, number, watch, &since_ns);
            look_for_adrift(client, &client->watchers[i], member != 0);
            if (member != 0 && is_open(client, world->machines[member], since_ns)) {
                check_watch_rest(world->check, world->now_ns, number, watch);
            }
        }
    }
}
