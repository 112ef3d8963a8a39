/* A streak is a series of failed requests of one kind, through one member or through several, without a success between
 * them. It is a finding once it has lasted for 30 election timeouts, and at least 30 s, in which no fault was in force,
 * all voters ran, and the leader stayed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/refusals.h"

#include "sim/base/memory.h"
#include "sim/check/deferred.h"
#include "sim/world/data/durations.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/ending/recovery/state.h"
#include "sim/world/faults/spans.h"
#include "sim/world/roster.h"

#include <assert.h>
#include <inttypes.h>

/* TCP's retransmissions and a client's reconnections back off for as long as a fault has lasted, up to this time. */
#define BACKOFF_MAX_NS UINT64_C(120000000000)

enum { STREAK_UNITS = 30, WAIT_UNITS = 2, FAILURES_MIN = 3 };
enum { KIND_COUNT = WIRE_REQUEST_KIND_COUNT + KV_TXN + 1 };

struct served_streak {
    uint64_t since_ns;
    raft_term term;
    uint32_t count;
    bool has_succeeded; /* Before the streak. */
};

/* Member 0 stands for the clients with several endpoints. */
static struct served_streak *streak_of(const struct sim_world *world, uint32_t member,
                                       const struct wire_request *request)
{
    uint32_t kind = request->kind;
    if (request->kind == WIRE_KV) {
        kind = WIRE_REQUEST_KIND_COUNT + (uint32_t)request->op.kind;
    }
    assert(kind < KIND_COUNT && member <= SIM_MEMBERS_MAX);

    struct sim_served *served = world->served;
    if (!served->streaks) {
        served->streaks = sim_allocate(sizeof *served->streaks * (SIM_MEMBERS_MAX + 1) * KIND_COUNT);
    }
    return &served->streaks[member * KIND_COUNT + kind];
}

uint64_t sim_refusals_suspects(const struct sim_world *world)
{
    const struct wire_request put = {.kind = WIRE_KV, .op = {.kind = KV_PUT}};
    uint64_t suspects = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        if (streak_of(world, member, &put)->count > 0) {
            suspects |= recovery_bit(member);
        }
    }
    return suspects;
}

/* These errors come from a member, and say nothing about the request. */
static bool is_refusal(enum base_status status)
{
    return status == BASE_TOO_MANY_REQUESTS || status == BASE_NO_LEADER || status == BASE_NOT_LEADER ||
           status == BASE_LEADER_CHANGED || status == BASE_PROPOSAL_DROPPED || status == BASE_STOPPED ||
           status == BASE_TIMEOUT_LEADER_FAIL || status == BASE_TIMEOUT_CONNECTION_LOST;
}

/* A client that was never served may have a wrong address or certificate, and one with a short deadline proves nothing. */
static bool is_unanswered(const struct sim_machine *client, const struct sim_call *call,
                          enum base_status status)
{
    struct sim_world *world = client->world;
    bool has_waited = world->now_ns - call->began_ns >= WAIT_UNITS * recovery_unit_ns(world);
    bool was_served = served_client_at(world->served, client->number)->was_served;
    return was_served && (status == BASE_UNAVAILABLE || (status == BASE_TIMEOUT && has_waited));
}

/* Returns the leader's term if all voters run and the client's endpoints must serve it; otherwise 0. */
static raft_term healthy_term(const struct sim_machine *client)
{
    struct sim_world *world = client->world;
    uint32_t leader = sim_leader(world);
    if (leader == 0) {
        return 0;
    }

    uint64_t endpoints = 0;
    for (uint32_t slot = 0; slot < client->as_client.endpoint_count; slot++) {
        uint32_t endpoint = client->as_client.endpoints[slot];
        if (endpoint == 0 || endpoint > world->member_count) {
            return 0;
        }

        /* A proxy may be down without a fault, since applications stop when the script ends. */
        sim_machine_number proxy = client->as_client.proxies[endpoint - 1];
        if (proxy != 0 && !sim_machine_at(world, proxy)->is_alive) {
            return 0;
        }
        endpoints |= recovery_bit(endpoint);
    }
    struct sim_roster roster = sim_roster_of(world, leader);
    bool may_redirect = !sim_world_can(world, SIM_CAN_REVISIONS) && !(endpoints & recovery_bit(leader));
    if ((uint32_t)__builtin_popcountll(roster.voters) < roster.voter_count || (endpoints & ~roster.voters) ||
        may_redirect) {
        return 0;
    }

    struct member_status status;
    world->target->status(world->machines[leader], &status);
    return status.raft.hard_state.term;
}

/* Returns the time from which no fault explains a failure, which may lie in the future. */
static uint64_t fault_free_since_ns(const struct sim_world *world, bool needs_connections)
{
    uint64_t since_ns = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        if (world->machines[member]->held_until_ns > since_ns) {
            since_ns = world->machines[member]->held_until_ns;
        }
    }

    uint32_t count = 0;
    const struct sim_fault_span *periods = sim_fault_periods(world, &count);
    for (uint32_t slot = 0; slot < count; slot++) {
        uint64_t end_ns = periods[slot].to_ns;
        if (end_ns > world->now_ns || !sim_fault_periods_are_all(world)) {
            return UINT64_MAX;
        }
        if (needs_connections) {
            uint64_t length_ns = end_ns - periods[slot].from_ns;
            end_ns += length_ns < BACKOFF_MAX_NS ? length_ns : BACKOFF_MAX_NS;
        }
        if (end_ns > since_ns) {
            since_ns = end_ns;
        }
    }
    return since_ns;
}

static void report(struct sim_world *world, uint32_t member, const struct wire_request *request,
                   const struct served_streak *streak, enum base_status status)
{
    const char *kind = sim_access_of(request) == SIM_ACCESS_READ ? "reads" : "writes";
    struct check_finding *finding =
        check_finding_new(CHECK_PROGRESS, world->now_ns, member, "a healthy cluster keeps failing a request");
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, member);
    check_finding_bytes(finding, "requests", CHECK_OPERAND_TEXT, base_bytes_of(kind));
    check_finding_bytes(finding, "error", CHECK_OPERAND_TEXT, base_bytes_of(base_status_text(status)));
    check_finding_describe(finding,
                           "%s served 0 of %" PRIu32 " such %s in %.0f s without a fault (last error: %s)",
                           member != 0 ? world->machines[member]->name : "the members", streak->count, kind,
                           (double)(world->now_ns - streak->since_ns) / 1e9, base_status_text(status));
    check_defer(world->check, finding);
}

static void extend(const struct sim_machine *client, const struct sim_call *call, uint32_t member,
                   enum base_status status)
{
    struct sim_world *world = client->world;
    struct served_streak *streak = streak_of(world, member, &call->request->request);
    raft_term term = healthy_term(client);
    bool is_healthy =
        term != 0 && fault_free_since_ns(world, status != BASE_TOO_MANY_REQUESTS) <= call->began_ns;
    if (!is_healthy) {
        streak->count = 0;
        return;
    }

    if (streak->count == 0 || streak->term != term || fault_free_since_ns(world, false) > streak->since_ns) {
        *streak = (struct served_streak){.since_ns = call->began_ns,
                                         .term = term,
                                         .has_succeeded = streak->has_succeeded};
    }
    streak->count++;

    uint64_t limit_ns = STREAK_UNITS * recovery_unit_ns(world) + sim_data_allowance_ns(world);
    bool is_repeated = streak->count >= FAILURES_MIN && world->now_ns - streak->since_ns >= limit_ns;
    bool is_valid =
        streak->has_succeeded || sim_world_can(world, SIM_CAN_REVISIONS); /* A driver's errors are opaque. */
    if (is_valid && (is_repeated || world->now_ns - call->began_ns >= limit_ns)) {
        report(world, member, &call->request->request, streak, status);
    }
}

void sim_refusals_see(const struct sim_machine *client, const struct sim_call *call,
                      const struct wire_response *response)
{
    struct sim_world *world = client->world;
    const struct wire_request *request = &call->request->request;
    bool is_waived = world->options.tolerance_exceeded || sim_intends(world, SIM_INTENT_FAILED_REQUESTS);
    if (!sim_world_can(world, SIM_CAN_PROCESSES) || is_waived || sim_access_of(request) == SIM_ACCESS_NONE ||
        sim_client_is_probe(world, client->number)) {
        return;
    }

    uint32_t member = 0;
    if (client->as_client.endpoint_count == 1 && client->as_client.endpoints[0] <= world->member_count) {
        member = client->as_client.endpoints[0];
    }
    if (response->status == BASE_OK) {
        served_client_at(world->served, client->number)->was_served = true;
        *streak_of(world, member, request) = (struct served_streak){.has_succeeded = true};
        streak_of(world, sim_member_of(world, response->member_id), request)->count = 0;
    } else if (is_refusal(response->status) || is_unanswered(client, call, response->status)) {
        extend(client, call, member, response->status);
    }
}
