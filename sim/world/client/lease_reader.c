/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/lease_reader.h"

#include "sim/base/memory.h"
#include "sim/check/quorums.h"
#include "sim/world/client/capacity.h"
#include "sim/world/faults/disturbance.h"
#include "sim/world/inside.h"
#include "sim/world/target/hooks.h"

#include <assert.h>
#include <stdlib.h>

#define RECONNECT_NS UINT64_C(1000000000)

struct lease_read {
    struct lease_read *next;
    struct sim_world *world;
    int64_t lease;
    uint32_t member;
    uint64_t sent_ns;
};

struct sim_lease_reader {
    uint32_t client; /* 0 until the first read. */
    uint64_t timer, timer_ns;
    uint64_t failed; /* Members, as bits, whose last read failed. */
    uint64_t failing_since_ns;
    struct lease_read *reads; /* In flight. */
    bool are_leases_emulated;
    /* The end of the last corruption alarm: 0 without one, UINT64_MAX while it lasts. */
    uint64_t alarm_until_ns;
};

void sim_note_emulated_lease(struct sim_world *world)
{
    world->lease_reader->are_leases_emulated = true;
}

bool sim_are_leases_emulated(const struct sim_world *world)
{
    return world->lease_reader->are_leases_emulated;
}

bool sim_is_lease_reader(const struct sim_world *world, uint32_t machine)
{
    return machine != 0 && machine == world->lease_reader->client;
}

bool sim_has_lease_reader(const struct sim_world *world)
{
    return world->lease_reader->client != 0;
}

uint64_t sim_lease_reader_failing_since_ns(const struct sim_world *world)
{
    return world->lease_reader->failing_since_ns;
}

void sim_lease_reader_see_alarm(struct sim_world *world, bool is_corrupt)
{
    struct sim_lease_reader *reader = world->lease_reader;
    if (is_corrupt) {
        reader->alarm_until_ns = UINT64_MAX;
    } else if (reader->alarm_until_ns == UINT64_MAX) {
        reader->alarm_until_ns = world->now_ns;
    }
}

static struct check_disturbance find_disturbance(void *context, struct check_disturbance_query query)
{
    struct sim_world *world = context;
    struct check_disturbance fault = sim_last_disturbance(world, query);
    if (world->lease_reader->alarm_until_ns > fault.until_ns) {
        return (struct check_disturbance){world->lease_reader->alarm_until_ns, "a corruption alarm"};
    }
    return fault;
}

static void on_timer(void *context)
{
    struct sim_world *world = context;
    world->lease_reader->timer_ns = UINT64_MAX;
    check_lease_reads_send(world->check, world->now_ns);
}

static void wake_at(void *context, uint64_t time_ns)
{
    struct sim_world *world = context;
    struct sim_lease_reader *reader = world->lease_reader;
    if (time_ns >= reader->timer_ns) {
        return;
    }

    if (reader->timer_ns != UINT64_MAX) {
        sim_world_cancel(world, reader->timer);
    }
    reader->timer_ns = time_ns;
    reader->timer = sim_world_at(world, time_ns, on_timer, world);
}

static void note_failure(struct sim_lease_reader *reader, uint64_t sent_ns)
{
    if (sent_ns < reader->failing_since_ns) {
        reader->failing_since_ns = sent_ns;
    }
}

static void on_reply(void *context, const struct wire_response *response, bool is_unknown)
{
    struct lease_read *read = context;
    struct sim_world *world = read->world;
    struct sim_lease_reader *reader = world->lease_reader;
    struct lease_read **link = &reader->reads;
    while (*link != read) {
        assert(*link);
        link = &(*link)->next;
    }
    *link = read->next;

    bool is_served = response->status == BASE_OK && !is_unknown;
    if (is_served) {
        reader->failed &= ~check_poll_bit(read->member);
        reader->failing_since_ns = UINT64_MAX;
    } else {
        reader->failed |= check_poll_bit(read->member);
        note_failure(reader, read->sent_ns);
    }
    check_lease_reads_returned(world->check, world->now_ns, read->lease, world->now_ns - read->sent_ns,
                               is_served);
    free(read);
}

/* A read just before the earliest end has one chance, so it goes to the member that is likeliest to answer. */
static uint32_t choose_member(struct sim_world *world)
{
    struct sim_lease_reader *reader = world->lease_reader;
    uint64_t running = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (world->machines[number]->is_alive && !world->machines[number]->is_paused) {
            running |= check_poll_bit(number);
        }
    }

    uint64_t candidates = running & sim_members_open(world) & sim_members_serving(world) & sim_voters(world);
    uint64_t present = candidates & ~sim_absent_members(world);
    if (present != 0) {
        candidates = present;
    }
    if ((candidates & ~reader->failed) == 0) {
        reader->failed = 0;
    }
    candidates &= ~reader->failed;

    uint32_t leader = sim_leader(world);
    if (leader != 0 && (candidates & check_poll_bit(leader))) {
        return leader;
    }
    if (candidates == 0) {
        return 0;
    }
    return (uint32_t)__builtin_ctzll(candidates) + 1;
}

/* The client connects to one member at a time, so that an idle member stays idle. */
static void aim_client(struct sim_world *world, uint32_t member)
{
    struct sim_lease_reader *reader = world->lease_reader;
    if (reader->client != 0) {
        uint64_t members = check_poll_bit(member);
        for (const struct lease_read *read = reader->reads; read; read = read->next) {
            members |= check_poll_bit(read->member);
        }
        sim_client_endpoints(world, reader->client, members);
        return;
    }

    struct sim_client_options options = {.endpoint_count = 1,
                                         .endpoints = {member},
                                         .reconnect_ns = RECONNECT_NS};
    options.timeout_ns = 2 * RECONNECT_NS + 2 * world->options.cluster.election_ns;
    reader->client = world->machine_count + 1; /* Its first messages must not count either. */
    uint32_t client = sim_client_new(world, &options);
    assert(client == reader->client);
}

static bool send_read(void *context, int64_t lease, struct base_bytes key)
{
    struct sim_world *world = context;
    struct sim_lease_reader *reader = world->lease_reader;
    uint32_t member = choose_member(world);
    if (member == 0 || (reader->client == 0 && sim_clients_left(world) == 0)) {
        note_failure(reader, world->now_ns);
        return false;
    }
    aim_client(world, member);

    struct lease_read *read = sim_allocate(sizeof *read);
    *read = (struct lease_read){reader->reads, world, lease, member, world->now_ns};
    reader->reads = read;

    /* No server sees the lease of a range. It marks the read in timelines. */
    const struct wire_request request = {.kind = WIRE_KV,
                                         .op = {.kind = KV_RANGE, .key = key},
                                         .lease = lease};
    if (sim_client_call_at(world, reader->client, member, &request, on_reply, read) == 0) {
        reader->reads = read->next;
        free(read);
        return false;
    }
    return true;
}

struct sim_lease_reader *sim_lease_reader_new(struct sim_world *world)
{
    struct sim_lease_reader *reader = sim_allocate(sizeof *reader);
    *reader = (struct sim_lease_reader){.timer_ns = UINT64_MAX, .failing_since_ns = UINT64_MAX};

    struct check_lease_host host = {.context = world,
                                    .find_disturbance = find_disturbance,
                                    .wake_at = wake_at,
                                    .read = send_read};
    if (world->target->hooks) {
        host.grace_ns = world->target->hooks->lease_grace_ns;
        host.is_sticky = world->target->hooks->has_sticky_leases;
        host.ttl_factor = world->target->hooks->ttl_factor;
    } else {
        host.has_etcds_timers = sim_world_can(world, SIM_CAN_PROCESSES);
    }
    check_leases_attach(world->check, host);
    return reader;
}

void sim_lease_reader_free(struct sim_lease_reader *reader)
{
    while (reader && reader->reads) {
        struct lease_read *read = reader->reads;
        reader->reads = read->next;
        free(read);
    }
    free(reader);
}
