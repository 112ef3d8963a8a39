/* Checks at the end of a run that each member of a real server has recovered. Such a member can report a leader and a
 * current log, and yet refuse its clients. On a core, the checkers see each refusal's cause, so its members
 * are probed only if a measurement has left their recovery open. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/recovery/state.h"

#include "core/raft/id_set.h"
#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/world/client/operation.h"
#include "sim/world/ending/convergence.h"
#include "sim/world/faults/spans.h"
#include "sim/world/member_options.h"

#include <assert.h>
#include <stdlib.h>

/* In thousandths of the period. A round interval could fall in step with a member that flaps. */
enum { INTERVAL_THOUSANDTHS = 171, RETRY_THOUSANDTHS = 10 };
enum { TIMEOUT_UNITS = 3, SLOWDOWN_MAX = 3 };

/* The clients of a measurement would have given up. These wait, since some members are always that slow. */
static bool is_late(const struct sim_world *world, uint32_t member, enum sim_access access,
                    uint64_t latency_ns)
{
    const struct sim_recovery *recovery = world->served->recovery;
    if (latency_ns <= TIMEOUT_UNITS * recovery_unit_ns(world) ||
        (recovery_slow_before(world, access, recovery->failed_ns) & recovery_bit(member))) {
        return false;
    }

    uint64_t own_ns = recovery->streams[access][member].fastest_before_ns;
    uint64_t usual_ns = own_ns != 0 ? own_ns : recovery->fastest_ns[access];
    return usual_ns != 0 && latency_ns > SLOWDOWN_MAX * usual_ns;
}

static void forget_call(struct sim_recovery *recovery, struct recovery_call *call)
{
    struct recovery_call **link = &recovery->final.calls;
    while (*link != call) {
        assert(*link);
        link = &(*link)->next;
    }
    *link = call->next;
    free(call);
}

static void take_reply(struct recovery_call *call, enum base_status status)
{
    struct sim_world *world = call->member->world;
    struct sim_recovery *recovery = world->served->recovery;
    uint32_t member = call->member->number;
    const struct recovery_probe *probe = &recovery->streams[call->access][member].probes[call->slot];

    uint64_t latency_ns = world->now_ns - probe->sent_ns;
    if (status == BASE_OK && is_late(world, member, call->access, latency_ns)) {
        status = BASE_TIMEOUT;
    }
    if (status == BASE_OK) {
        recovery_keep_shortest(&recovery->final.fastest_ns[call->access][member], latency_ns);
    }

    /* A short lapse would meet only one of the regular probes. */
    bool follows_success = call->slot > 0 && probe[-1].ended_ns != UINT64_MAX && probe[-1].status == BASE_OK;
    if (status != BASE_OK && follows_success) {
        recovery->final.next_ns = world->now_ns + sim_recovery_period_ns(world) / 1000 * RETRY_THOUSANDTHS;
    }

    world->is_out_of_space |= status == BASE_NO_SPACE;
    sim_recovery_returned(world, member, call->access, call->slot, status);
    forget_call(recovery, call);
}

static void send_waiting(struct sim_world *world);

static void on_reply(void *context, const struct wire_response *response, bool is_unknown)
{
    (void)is_unknown;
    struct sim_world *world = ((struct recovery_call *)context)->member->world;
    take_reply(context, response->status);
    send_waiting(world);
}

static void send_probe(struct sim_world *world, uint32_t member, enum sim_access access)
{
    struct sim_recovery *recovery = world->served->recovery;
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_RANGE, .key = sim_probe_key(world)}};
    if (access == SIM_ACCESS_WRITE && world->is_out_of_space) {
        request.op.kind = KV_DELETE_RANGE;
    } else if (access == SIM_ACCESS_WRITE) {
        request.op.kind = KV_PUT;
        request.op.value = base_bytes_of("healed");
    }

    struct recovery_call *call = sim_allocate(sizeof *call);
    *call = (struct recovery_call){.next = recovery->final.calls,
                                   .member = world->machines[member],
                                   .access = access,
                                   .slot = sim_recovery_sent(world, member, access)};
    recovery->final.calls = call;
    if (sim_client_call_at(world, world->prober, member, &request, on_reply, call) == 0) {
        take_reply(call, BASE_UNAVAILABLE);
    }
}

/* Whether a member is working on a probe at its own pace. Further probes could overload one that is always slow, and
 * would then fail only because of each other. A member that has stalled gets no such consideration. */
static bool is_any_working(const struct sim_world *world)
{
    const struct sim_recovery *recovery = world->served->recovery;
    for (const struct recovery_call *call = recovery->final.calls; call; call = call->next) {
        uint32_t member = call->member->number;
        uint64_t age_ns = world->now_ns - recovery->streams[call->access][member].probes[call->slot].sent_ns;
        uint64_t fastest_ns = recovery->final.fastest_ns[call->access][member];

        bool is_at_own_pace = fastest_ns == 0 || age_ns <= SLOWDOWN_MAX * fastest_ns;
        if (is_at_own_pace && !is_late(world, member, call->access, age_ns)) {
            return true;
        }
    }
    return false;
}

/* A driver's server may refuse a request while it works on another, so its probes take turns. etcd and cores queue
 * their requests. */
static void send_waiting(struct sim_world *world)
{
    uint64_t *waiting = world->served->recovery->final.waiting;
    for (enum sim_access access = SIM_ACCESS_READ; access <= SIM_ACCESS_WRITE; access++) {
        while (waiting[access] != 0 && !(world->target->hooks && is_any_working(world))) {
            uint32_t member = (uint32_t)__builtin_ctzll(waiting[access]) + 1;
            waiting[access] &= ~recovery_bit(member);
            send_probe(world, member, access);
        }
    }
}

void sim_final_probes_send(struct sim_world *world, bool with_writes)
{
    struct sim_recovery *recovery = world->served->recovery;
    send_waiting(world);
    if (world->now_ns < recovery->final.next_ns || is_any_working(world)) {
        return;
    }
    struct sim_recovery_answer answer = sim_recovery_ask(world, recovery->final.question);
    if ((with_writes ? answer.unrecovered : answer.unrecovered_reads) == 0) {
        return;
    }

    recovery->final.next_ns = world->now_ns + sim_recovery_period_ns(world) / 1000 * INTERVAL_THOUSANDTHS;
    recovery->final.waiting[SIM_ACCESS_READ] = recovery->final.question.members;
    recovery->final.waiting[SIM_ACCESS_WRITE] = with_writes ? recovery->final.question.members : 0;
    send_waiting(world);
}

/* The voters of the cluster that took the final write, unless there is nothing to recover from. */
static uint64_t members_to_probe(const struct sim_world *world, uint64_t converged)
{
    const struct sim_recovery *recovery = world->served->recovery;
    bool is_checked = (check_plan_of(world->check).running & CHECK_BIT(PROGRESS)) != 0;
    bool needs_probes = sim_world_can(world, SIM_CAN_PROCESSES) || recovery->has_probes;
    if (!needs_probes || !sim_has_registers(world) || !is_checked || !world->has_probed_write ||
        sim_fault_total(world) == 0) {
        return 0;
    }

    const struct sim_machine *first = world->machines[world->machines[world->prober]->as_client.endpoints[0]];
    uint64_t voters = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *member = world->machines[number];
        const struct raft_conf_state *configuration =
            (converged & recovery_bit(number)) ? world->target->configuration(member) : NULL;
        if (configuration && member->as_member.cluster_id == first->as_member.cluster_id &&
            raft_id_set_has(&configuration->voters, member->as_member.member_id)) {
            voters |= recovery_bit(number);
        }
    }
    voters &= sim_members_serving(world);

    bool is_confirmed =
        recovery->confirmed_faults == sim_fault_total(world) && (voters & ~recovery->confirmed) == 0;
    return is_confirmed ? 0 : voters;
}

bool sim_final_probes_begin(struct sim_world *world, uint64_t converged)
{
    struct sim_recovery *recovery = world->served->recovery;
    uint64_t members = members_to_probe(world, converged);
    if (members == 0) {
        return false;
    }

    recovery->final.question = (struct sim_recovery_question){.members = members,
                                                              .failed_ns = recovery->failed_ns,
                                                              .repaired_ns = world->now_ns};
    sim_client_endpoints(world, world->prober, members);
    sim_client_disable_retries(world, world->prober); /* Retries would hide a lapse. */
    return true;
}

bool sim_final_probes_are_in_flight(const struct sim_world *world)
{
    return world->served->recovery->final.calls != NULL;
}

struct sim_recovery_answer sim_final_probes_ask(struct sim_world *world, uint64_t converged)
{
    struct sim_recovery *recovery = world->served->recovery;
    recovery->final.question.members &= converged;
    return sim_recovery_ask(world, recovery->final.question);
}

/* Slowness explains a late answer or an election, but not a refusal that comes at once. */
uint64_t sim_final_probes_slow(const struct sim_world *world, struct sim_recovery_answer answer)
{
    const struct sim_recovery *recovery = world->served->recovery;
    uint64_t slow = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        for (enum sim_access access = SIM_ACCESS_READ; access <= SIM_ACCESS_WRITE; access++) {
            const struct recovery_stream *stream = &recovery->streams[access][member];
            for (uint32_t slot = 0; slot < stream->count; slot++) {
                const struct recovery_probe *probe = &stream->probes[slot];
                bool is_slow = probe->ended_ns - probe->sent_ns >= world->options.cluster.election_ns / 10;
                bool is_election = probe->status == BASE_NO_LEADER || probe->status == BASE_LEADER_CHANGED;
                if (probe->sent_ns >= recovery->final.question.repaired_ns && (is_slow || is_election)) {
                    slow |= recovery_bit(member);
                }
            }
        }
    }
    return slow & answer.unrecovered;
}

/* A goroutine's hold cannot be ended. That of a leader hinders every member. */
static uint64_t held_members(struct sim_world *world)
{
    uint64_t held = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        held |= world->machines[member]->held_until_ns > world->now_ns ? recovery_bit(member) : 0;
    }

    uint32_t leader = sim_leader(world);
    return leader != 0 && (held & recovery_bit(leader)) ? UINT64_MAX : held;
}

void sim_final_probes_restart(struct sim_world *world)
{
    world->served->recovery->final.question.repaired_ns = world->now_ns;
}

void sim_final_probes_decide(struct sim_world *world, struct sim_recovery_answer answer, bool was_hindered)
{
    if (was_hindered && answer.unrecovered == 0) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "a member served steadily only after the removal of a slow disk, link or clock that the "
                    "scenario had left in place");
    }
    if (world->is_out_of_space) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "the store was out of space, so the final probes deleted a key instead of writing one");
    }
    uint64_t excused = sim_final_probes_slow(world, answer) & held_members(world);
    if (excused != 0) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "a member did not answer in time while the scenario was still holding a goroutine");
    }

    sim_recovery_decide(world, world->served->recovery->final.question, ~excused);
}
