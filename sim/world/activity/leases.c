/* Follows the life of each lease from its clients' messages: granted, renewed, extended, due and gone.
 *
 * A grant or renewal counts from when it was sent, as for the lease checker. Leases live in a set-associative table,
 * where a new one replaces the one of its set that was due first. A long run thus keeps its latest leases. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/activity/state.h"

#include <string.h>

#define SECOND_NS UINT64_C(1000000000)
#define TTL_MAX_S INT64_C(1000000000) /* Longer than any run, and safe to convert. */

static struct sim_lease_life **set_of(struct sim_lease_lives *lives, int64_t id)
{
    uint64_t hash = (uint64_t)id * UINT64_C(0x9e3779b97f4a7c15);
    return &lives->slots[(hash >> 32) % SIM_LEASE_SETS * SIM_LEASE_WAYS];
}

static struct sim_lease_life *find(struct sim_lease_lives *lives, int64_t id)
{
    struct sim_lease_life **set = set_of(lives, id);
    for (uint32_t way = 0; way < SIM_LEASE_WAYS && set[way]; way++) {
        if (set[way]->id == id) {
            return set[way];
        }
    }
    return NULL;
}

static struct sim_lease_life *take_slot(struct sim_lease_lives *lives, int64_t id)
{
    struct sim_lease_life **set = set_of(lives, id);
    struct sim_lease_life *oldest = set[0];
    for (uint32_t way = 0; way < SIM_LEASE_WAYS; way++) {
        if (!set[way]) {
            set[way] = sim_allocate(sizeof *set[way]);
            return set[way];
        }
        if (set[way]->id == id) { /* The id is granted again. */
            oldest = set[way];
            break;
        }
        if (set[way]->due_ns < oldest->due_ns) {
            oldest = set[way];
        }
    }
    lives->omitted++;
    return oldest;
}

static void mark(struct sim_lease_marks *marks, uint64_t time_ns)
{
    if (marks->count == SIM_LEASE_MARKS) {
        /* Dropping the one with the closest neighbours keeps them spread over the lease's life. */
        uint64_t *times = marks->times_ns;
        uint32_t dropped = 1;
        for (uint32_t i = 2; i + 1 < marks->count; i++) {
            dropped = times[i + 1] - times[i - 1] < times[dropped + 1] - times[dropped - 1] ? i : dropped;
        }
        memmove(&times[dropped], &times[dropped + 1], (--marks->count - dropped) * sizeof *times);
    }
    marks->times_ns[marks->count++] = time_ns;
}

static uint64_t ttl_ns_of(const struct wire_response *response)
{
    return (uint64_t)(response->ttl_s < TTL_MAX_S ? response->ttl_s : TTL_MAX_S) * SECOND_NS;
}

void sim_activity_lease_gone(struct sim_world *world, int64_t lease)
{
    struct sim_lease_life *life = find(&world->activity->leases, lease);
    if (life && life->gone_ns == 0) {
        life->gone_ns = world->now_ns;
    }
}

/* A server's clients need not notice an expiry. But a cluster that accepted writes after the deadline had a leader. */
static bool must_have_expired(const struct sim_lease_lives *lives, const struct sim_lease_life *life)
{
    uint64_t due_ns = life->due_ns > life->extended_due_ns ? life->due_ns : life->extended_due_ns;
    return lives->last_write_ns > due_ns + SECOND_NS;
}

/* Only etcd and its model are known to restart every TTL. On other systems the bar just lasts as long as it does. */
void sim_lease_lives_extend(struct sim_world *world, uint64_t wiped_ns)
{
    if (!sim_world_can(world, SIM_CAN_REVISIONS)) {
        return;
    }
    for (uint32_t slot = 0; slot < SIM_ACTIVITY_LEASES; slot++) {
        struct sim_lease_life *life = world->activity->leases.slots[slot];
        if (life && life->gone_ns == 0 && life->granted_ns >= wiped_ns &&
            !must_have_expired(&world->activity->leases, life)) {
            mark(&life->extensions, world->now_ns);
            life->extended_due_ns = world->now_ns + life->ttl_ns;
        }
    }
}

static void remove_request(struct sim_lease_lives *lives, uint32_t slot)
{
    memmove(&lives->in_flight[slot], &lives->in_flight[slot + 1],
            (--lives->in_flight_count - slot) * sizeof lives->in_flight[0]);
}

void sim_activity_sent(struct sim_world *world, uint32_t client, const struct wire_request *request)
{
    enum wire_request_kind kind = request->kind;
    if (kind != WIRE_LEASE_GRANT && kind != WIRE_LEASE_REVOKE && kind != WIRE_LEASE_KEEPALIVE &&
        kind != WIRE_LEASE_TIME_TO_LIVE) {
        return;
    }
    struct sim_lease_lives *lives = &world->activity->leases;
    struct sim_lease_life *life = kind == WIRE_LEASE_REVOKE ? find(lives, request->lease) : NULL;
    if (life && life->gone_ns == 0) {
        life->is_revoked = true; /* Even without a reply, it may take effect. */
    }
    if (lives->in_flight_count == SIM_LEASE_REQUESTS) { /* The oldest has probably lost its connection. */
        remove_request(lives, 0);
    }
    lives->in_flight[lives->in_flight_count++] =
        (struct sim_lease_request){request->id, world->now_ns, request->lease, client, kind};
}

static void take_reply(struct sim_world *world, struct sim_lease_request request,
                       const struct wire_response *response)
{
    struct sim_lease_lives *lives = &world->activity->leases;
    bool is_ok = response->status == BASE_OK;
    if (request.kind == WIRE_LEASE_GRANT) {
        if (is_ok && response->ttl_s > 0) {
            *take_slot(lives, response->lease) =
                (struct sim_lease_life){.id = response->lease,
                                        .ttl_ns = ttl_ns_of(response),
                                        .granted_ns = request.sent_ns,
                                        .due_ns = request.sent_ns + ttl_ns_of(response)};
        }
        return;
    }
    struct sim_lease_life *life = find(lives, request.lease);
    if (life && is_ok && request.kind == WIRE_LEASE_KEEPALIVE && response->ttl_s > 0) {
        uint64_t due_ns = request.sent_ns + ttl_ns_of(response);
        life->due_ns = due_ns > life->due_ns ? due_ns : life->due_ns;
        mark(&life->renewals, request.sent_ns);
        return;
    }
    /* A lookup reports a TTL of 0 during a lease's last second. */
    bool is_denied = request.kind != WIRE_LEASE_TIME_TO_LIVE || response->ttl_s < 0;
    if (response->status == BASE_LEASE_NOT_FOUND || (is_ok && is_denied)) {
        sim_activity_lease_gone(world, request.lease);
    }
}

void sim_activity_received(struct sim_world *world, uint32_t client, const struct wire_response *response)
{
    struct sim_lease_lives *lives = &world->activity->leases;
    for (uint32_t slot = lives->in_flight_count; slot-- > 0;) {
        struct sim_lease_request request = lives->in_flight[slot];
        if (request.id == response->id && request.client == client) {
            remove_request(lives, slot);
            take_reply(world, request, response);
            return;
        }
    }
}
