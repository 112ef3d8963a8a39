/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/refusals.h"

#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/deferred.h"
#include "sim/world/data/durations.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/ending/rules/recovery.h"
#include "sim/world/ending/rules/streak.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/member_options.h"
#include "sim/world/roster.h"

#include <assert.h>
#include <inttypes.h>

enum { KIND_COUNT = WIRE_REQUEST_KIND_COUNT + KV_TXN + 1 };

/* Member 0 stands for the clients with several endpoints. */
static struct ending_streak *streak_of(const struct sim_world *world, uint32_t member,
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
            suspects |= ending_bit(member);
        }
    }
    return suspects;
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

        /* A proxy may have exited without a fault. After healing, only the checker of watches reads through it, and
         * that checker decides what a failed read means. */
        sim_machine_number proxy = client->as_client.proxies[endpoint - 1];
        enum check_proxy_state state = check_proxy_state_of(world->check, client->number, endpoint);
        bool has_proxy = proxy != 0 || state != CHECK_NO_PROXY;
        bool has_ended =
            state == CHECK_PROXY_ENDED || (proxy != 0 && !sim_machine_at(world, proxy)->is_alive);
        if (has_proxy && (world->is_healed || has_ended)) {
            return 0;
        }
        endpoints |= ending_bit(endpoint);
    }
    struct sim_roster roster = sim_roster_of(world, leader);
    struct ending_access_path path = {.leader = leader,
                                      .running_voters = roster.voters,
                                      .voter_count = roster.voter_count,
                                      .endpoints = endpoints,
                                      .does_each_forward = sim_world_can(world, SIM_CAN_REVISIONS)};
    if (!ending_must_serve(path)) {
        return 0;
    }

    struct member_status status;
    world->target->status(world->machines[leader], &status);
    return status.raft.hard_state.term;
}

static struct ending_fault_free observe_faults(const struct sim_world *world)
{
    uint64_t since_ns = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        if (world->machines[member]->held_until_ns > since_ns) {
            since_ns = world->machines[member]->held_until_ns;
        }
    }

    struct ending_fault_free fault_free = {since_ns, since_ns};
    const struct sim_hindrance_query query = {.scope = sim_scope_among(SIM_EVERY_MACHINE),
                                              .resources = SIM_HINDERS_ALL,
                                              .counts_configured = true};
    for (const struct sim_hindrance *fault = NULL; (fault = sim_hindrance_next(world, query, fault));) {
        /* A mild fault excuses nothing, but like a change of leader or membership it begins a new streak. */
        if (fault->degree < SIM_DEGREE_SLOWS ||
            (fault->is_configured && fault->resource != SIM_HINDERS_DELIVERY)) {
            ending_fault_free_add(&fault_free, fault->from_ns, fault->from_ns, world->now_ns);
        } else {
            ending_fault_free_add(&fault_free, fault->to_ns,
                                  sim_hindrance_effect_end_ns(fault, SIM_BACKOFF_CLIENT), world->now_ns);
        }
    }
    return fault_free;
}

static void report(struct sim_world *world, uint32_t member, const struct wire_request *request,
                   const struct ending_streak *streak, enum base_status status)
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

static void see_failure(const struct sim_machine *client, const struct sim_call *call, uint32_t member,
                        enum base_status status)
{
    struct sim_world *world = client->world;
    struct ending_failed_call failed = {
        .status = status,
        .began_ns = call->began_ns,
        .was_client_served = served_client_at(world->served, client->number)->was_served,
        .has_opaque_errors = !sim_world_can(world, SIM_CAN_REVISIONS),
        .unit_ns = ending_unit_ns(sim_longest_election_ns(world)),
        .data_allowance_ns = sim_data_allowance_ns(world),
    };
    if (!ending_streak_counts(failed, world->now_ns)) {
        return;
    }

    raft_term term = healthy_term(client);
    struct ending_fault_free fault_free = {0};
    if (term != 0) { /* Listing the faults is expensive. */
        fault_free = observe_faults(world);
    }

    struct ending_streak *streak = streak_of(world, member, &call->request->request);
    if (ending_streak_extend(streak, failed, term, fault_free, world->now_ns)) {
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

    uint32_t member = call->only_member;
    if (client->as_client.endpoint_count == 1 && client->as_client.endpoints[0] <= world->member_count) {
        member = client->as_client.endpoints[0];
    }
    if (response->status == BASE_OK) {
        served_client_at(world->served, client->number)->was_served = true;
        *streak_of(world, member, request) = (struct ending_streak){.has_succeeded = true};
        streak_of(world, sim_member_of(world, response->member_id), request)->count = 0;
    } else {
        see_failure(client, call, member, response->status);
    }
}
