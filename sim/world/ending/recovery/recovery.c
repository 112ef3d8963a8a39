/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/recovery/state.h"

#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/convergence.h"
#include "sim/world/ending/give_up.h"
#include "sim/world/faults/spans.h"
#include "sim/world/member_options.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

struct sim_recovery *sim_recovery_new(void)
{
    return sim_allocate(sizeof(struct sim_recovery));
}

void sim_recovery_free(struct sim_recovery *recovery)
{
    ending_record_release(&recovery->record);
    while (recovery->final.calls) {
        struct recovery_call *call = recovery->final.calls;
        recovery->final.calls = call->next;
        free(call);
    }
    free(recovery);
}

uint64_t sim_recovery_period_ns(const struct sim_world *world)
{
    return ending_period_ns(sim_longest_election_ns(world));
}

/* The benchmark of flaws has shown only for the servers of drivers that this loses nothing. An application may need the
 * time to fail, and a measurement has its own verdict. */
void sim_recovery_allow_early_end(struct sim_world *world)
{
    struct sim_recovery *recovery = world->served->recovery;
    const struct sim_target *target = world->target;
    recovery->may_end_early =
        target->hooks && !target->deployment && world->apps.count == 0 && !recovery->has_probes;
}

bool sim_recovery_has_probes(const struct sim_world *world)
{
    return world->served->recovery->has_probes;
}

const struct sim_hindrance *sim_recovery_find_hindrance(const struct sim_world *world, uint64_t members,
                                                        uint64_t repaired_ns)
{
    struct sim_machine_set machines = SIM_EVERY_MACHINE;
    machines.members = members;
    struct sim_hindrance_query query = {.scope = sim_scope_among(machines),
                                        .resources = SIM_HINDERS_ALL & ~SIM_HINDERS_PROCESS,
                                        .least = SIM_DEGREE_SLOWS,
                                        .since_ns = repaired_ns};
    return sim_fault_hindering(world, query);
}

bool sim_recovery_is_congested(const struct sim_world *world)
{
    uint64_t soon_ns = world->now_ns + sim_longest_election_ns(world) / 10;
    for (uint32_t from = 1; from <= world->member_count; from++) {
        for (uint32_t to = 1; to <= world->member_count; to++) {
            if (from != to && sim_link_of(world, from, to)->free_ns > soon_ns) {
                return true;
            }
        }
    }
    return false;
}

static struct ending_stream *stream_of(const struct sim_world *world, uint32_t member, enum sim_access access)
{
    assert(member >= 1 && member <= world->member_count);
    assert(access != SIM_ACCESS_NONE);
    return &world->served->recovery->record.streams[access][member];
}

uint32_t sim_recovery_sent(struct sim_world *world, uint32_t member, enum sim_access access)
{
    world->served->recovery->has_probes = true;
    return ending_record_sent(stream_of(world, member, access), world->now_ns);
}

void sim_recovery_returned(struct sim_world *world, uint32_t member, enum sim_access access, uint32_t slot,
                           enum base_status status)
{
    struct ending_stream *stream = stream_of(world, member, access);
    assert(slot < stream->count);
    assert(stream->probes[slot].ended_ns == UINT64_MAX);

    stream->probes[slot].ended_ns = world->now_ns;
    stream->probes[slot].status = status;
    struct ending_reply reply = {.member = member,
                                 .access = access,
                                 .status = status,
                                 .latency_ns = world->now_ns - stream->probes[slot].sent_ns,
                                 .is_before_faults = sim_fault_total(world) == 0};
    ending_record_reply(&world->served->recovery->record, reply);
}

void sim_recovery_note_reply(struct sim_world *world, struct sim_served_call call,
                             const struct wire_response *response)
{
    if (!sim_world_can(world, SIM_CAN_PROCESSES)) {
        return;
    }

    const struct sim_machine *client = world->machines[call.client];
    bool is_pinned = client->role == SIM_ROLE_CLIENT && client->as_client.endpoint_count == 1;
    uint32_t member = is_pinned ? client->as_client.endpoints[0] : sim_member_of(world, response->member_id);
    struct ending_reply reply = {.member = member,
                                 .access = call.access,
                                 .status = response->status,
                                 .latency_ns = world->now_ns - call.sent_ns,
                                 .is_before_faults = sim_fault_total(world) == 0,
                                 .is_like_probe = call.is_like_probe};

    struct ending_record *record = &world->served->recovery->record;
    ending_record_reply(record, reply);
    if (reply.is_before_faults && !sim_world_can(world, SIM_CAN_REVISIONS)) {
        ending_record_baseline(record, reply, sim_leader(world));
    }
}

void sim_recovery_note_attempt(struct sim_world *world, enum base_status status)
{
    ending_record_attempt(&world->served->recovery->record, status, sim_fault_total(world) == 0);
}

/* Only a driver's members differ in what they serve, so other targets need no such set. */
static uint64_t added_members(const struct sim_world *world)
{
    uint64_t added = 0;
    for (uint32_t number = world->options.cluster.members + 1;
         world->target->hooks && number <= world->member_count; number++) {
        if (world->target->removal(world->machines[number]) == SIM_NOT_REMOVED) {
            added |= ending_bit(number);
        }
    }
    return added;
}

struct ending_recovery recovery_observe(const struct sim_world *world)
{
    return (struct ending_recovery){.record = &world->served->recovery->record,
                                    .member_count = world->member_count,
                                    .election_ns = sim_longest_election_ns(world),
                                    .does_each_serve_all = sim_world_can(world, SIM_CAN_REVISIONS),
                                    .has_final_reads = sim_needs_final_reads(world),
                                    .may_end_early = world->served->recovery->may_end_early,
                                    .added = added_members(world)};
}

struct sim_recovery_answer sim_recovery_ask(const struct sim_world *world,
                                            struct sim_recovery_question question)
{
    struct ending_recovery facts = recovery_observe(world);
    return ending_recovery_ask(&facts, question);
}

static void report(struct sim_world *world, uint32_t member, enum sim_access access,
                   struct ending_service service, uint64_t repaired_ns)
{
    const char *kind = access == SIM_ACCESS_READ ? "reads" : "writes";
    struct check_finding *finding =
        check_finding_new(CHECK_PROGRESS, world->now_ns, member, "a member did not return to service");
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, member);
    check_finding_bytes(finding, "requests", CHECK_OPERAND_TEXT, base_bytes_of(kind));
    check_finding_describe(finding,
                           "m%" PRIu32 " served %" PRIu32 " of %" PRIu32
                           " %s in the %.0f s after the repair (last error: "
                           "%s), expected it to serve them for %.0f s without a lapse",
                           member, service.success_count, service.success_count + service.failure_count, kind,
                           (double)(world->now_ns - repaired_ns) / 1e9, base_status_text(service.last_error),
                           (double)sim_recovery_period_ns(world) / 1e9);

    bool is_guaranteed = !(check_plan_of(world->check).unsupported & CHECK_BIT(PROGRESS));
    if (!is_guaranteed && ending_guarantees_service(world->target->guarantees)) {
        sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_SERVICE);
        sim_world_halt(world, SIM_HALT_UNJUDGED, "%s%s; the driver does not guarantee progress",
                       finding->rule, finding->detail);
    }
    check_report(world->check, finding);
}

void sim_recovery_decide(struct sim_world *world, struct sim_recovery_question question, uint64_t liable)
{
    struct sim_recovery *recovery = world->served->recovery;
    recovery->failed_ns = question.failed_ns;
    recovery->confirmed = question.members & ~sim_recovery_ask(world, question).unrecovered;
    recovery->confirmed_faults = sim_fault_total(world);

    struct ending_recovery facts = recovery_observe(world);
    struct ending_recovery_verdict verdict = ending_recovery_decide(&facts, question, liable);
    if (verdict.is_lenient) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "requests failed %s, so only %d failures in a row counted as a lapse",
                    verdict.has_failed_before ? "before the fault too" : "at every member",
                    ENDING_LAPSE_WINDOW);
    }
    for (enum sim_access access = SIM_ACCESS_READ; access <= SIM_ACCESS_WRITE; access++) {
        if (verdict.has_unchecked_member[access]) {
            check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                        "a member refused %s at the end, but no client had seen it serve them",
                        access == SIM_ACCESS_READ ? "reads" : "writes");
        }
    }

    if (verdict.member != 0) {
        report(world, verdict.member, verdict.access, verdict.service, question.repaired_ns);
    }
}
