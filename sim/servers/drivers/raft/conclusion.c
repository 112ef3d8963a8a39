/* Ends a run: reports the broken rules, names the cause of the violation, and gives a rerun's trail the proof. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/text.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/trace/details.h"
#include "sim/world/trace/trail.h"

#include <inttypes.h>

void driver_raft_report(struct sim_world *world)
{
    const struct driver_run *run = ((const struct server_run *)world->target_state)->driver_state;
    if (!run || !run->observer) {
        return;
    }

    if (driver_rules_are_blind(run->observer)) {
        check_shown_stop(driver_rules_of(run->observer),
                         "too many of the members' messages could not be read");
    } else if (run->observer->has_term_zero && run->file->raft.is_declared) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_SHOWN_CHECKERS,
                    "a member led term 0 without an election, and the rules begin with term 1");
    } else if (run->observer->unread.count > 0 && run->file->raft.is_declared) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_SHOWN_CHECKERS,
                    "a few messages between the members could not be read, and count as whatever would "
                    "excuse their receivers");
    }
    check_shown_report(driver_rules_of(run->observer));
}

/* --- the circumstances of a lack of progress --- */

static bool is_open(struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_hindrance_query query = {.scope = sim_scope_of_link(world, from, to),
                                              .resources = SIM_HINDERS_DELIVERY,
                                              .least = SIM_DEGREE_DEGRADES,
                                              .since_ns = world->now_ns};
    return !sim_fault_hindering(world, query) &&
           server_route(sim_machine_at(world, from)->target_state,
                        server_address_of(sim_machine_at(world, to))) == LINUX_ROUTE_OPEN;
}

static bool has_connection(const struct driver_observer *observer, uint32_t member, uint64_t peers)
{
    for (uint32_t peer = 1; peer <= SIM_MEMBERS_MAX; peer++) {
        if ((peers & driver_bit(peer)) && observer->members[member].connections[peer] != 0) {
            return true;
        }
    }
    return false;
}

/* A fault that lasts hinders its victims. One of links does not, since the rules count only what was sent or has arrived. */
static void describe_fault(const struct driver_observer *observer, const struct sim_hindrance *fault,
                           struct check_shown_failure *out)
{
    const struct sim_world *world = observer->run->world;
    out->calm_ns = rules_max(out->calm_ns, fault->from_ns);
    if (fault->to_ns <= world->now_ns) {
        out->calm_ns = rules_max(out->calm_ns, fault->to_ns);
    } else if ((fault->resource & SIM_HINDERS_MACHINE) != 0 && fault->degree >= SIM_DEGREE_SLOWS) {
        out->unhindered &= ~fault->machines.members;
    }

    for (uint32_t member = 1; member <= world->member_count; member++) {
        bool is_own_outage = fault->machine == member && fault->resource == SIM_HINDERS_PROCESS;
        if (!is_own_outage && fault->to_ns > observer->members[member].started_ns) {
            out->reconnecting |= driver_bit(member);
        }
    }
}

/* gRPC lets an attempt to connect take 20 s. Its backoff then stays below twice the time for which attempts have failed, and
 * below 144 s, which is its limit with the jitter. */
static bool may_be_in_backoff(const struct driver_observer *observer, uint32_t member,
                              const struct check_shown_failure *failure)
{
    const uint64_t attempt_ns = UINT64_C(20000000000);
    const uint64_t first_backoff_ns = UINT64_C(1200000000);
    const uint64_t last_backoff_ns = UINT64_C(144000000000);
    uint64_t started_ns = observer->members[member].started_ns;
    uint64_t calm_ns = rules_max(failure->calm_ns, started_ns);

    uint64_t backoff_ns = rules_min(first_backoff_ns + 2 * (calm_ns - started_ns), last_backoff_ns);
    return observer->run->world->now_ns < calm_ns + attempt_ns + backoff_ns + 2 * failure->election_ns;
}

/* A member that has missed an addition owes the newcomer no request, and a newcomer may not know its cluster yet. */
static bool knows_peer(const struct driver_observer *observer, uint32_t member, uint32_t peer)
{
    uint32_t initial_count = observer->run->world->options.cluster.members;
    bool are_initial = member <= initial_count && peer <= initial_count;
    return are_initial || (observer->members[member].addressed & driver_bit(peer)) != 0;
}

static void describe_standstill(const struct driver_observer *observer, struct check_shown_failure *out)
{
    struct sim_world *world = observer->run->world;
    out->election_ns = world->options.cluster.election_ns;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        const struct sim_machine *machine = sim_machine_at(world, member);
        out->clocks_ns[member] = sim_machine_now(machine);
        out->unhindered |= driver_bit(member) * machine->is_alive;
        for (uint32_t peer = 1; peer <= world->member_count; peer++) {
            bool is_peer = peer != member && machine->is_alive && sim_machine_at(world, peer)->is_alive &&
                           is_open(world, member, peer) && is_open(world, peer, member) &&
                           knows_peer(observer, member, peer);
            out->peers[member] |= driver_bit(peer) * is_peer;
        }
    }

    const struct sim_hindrance_query query = {.scope = sim_scope_among(
                                                  (struct sim_machine_set){.members = UINT64_MAX}),
                                              .resources = SIM_HINDERS_ALL};
    for (const struct sim_hindrance *fault = NULL; (fault = sim_hindrance_next(world, query, fault));) {
        describe_fault(observer, fault, out);
    }

    enum server_framing framing = observer->run->file->raft.dialect->framing;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        if (framing >= SERVER_FRAMING_DATAGRAMS || has_connection(observer, member, out->peers[member])) {
            out->reconnecting &= ~driver_bit(member);
        }
        if (framing == SERVER_FRAMING_GRPC && (out->reconnecting & driver_bit(member)) &&
            may_be_in_backoff(observer, member, out)) {
            out->peers[member] = 0;
        }
    }
}

/* --- the proof --- */

static void add_message(const struct check_rules *rules, const struct check_sighting *message,
                        struct sim_trail *trail)
{
    char label[CHECK_SIGHTING_TEXT_BYTES];
    check_sighting_text(rules, message, label);
    sim_trail_state(trail, message->from, message->sent.time_ns, message->sent.event, "sends %s to m%" PRIu32,
                    label, message->to);
}

static void add_answer(const struct driver_attempt *attempt, struct sim_trail *trail)
{
    const struct check_shown_call *call = &attempt->shown;
    if (!attempt->is_read) {
        sim_trail_state(trail, call->member, call->answered.time_ns, call->answered.event,
                        "acknowledges the write of %s to %s", attempt->write->shown.value, call->key);
        return;
    }
    sim_trail_state(trail, call->member, call->answered.time_ns, call->answered.event,
                    "answers the read of %s", call->key);
}

static void add_proof(const struct driver_observer *observer, const struct check_breach *cause, bool is_sure,
                      struct sim_trail *trail)
{
    const struct check_rules *rules = driver_rules_of(observer);
    for (uint32_t slot = 0; slot < cause->proof_count; slot++) {
        add_message(rules, &cause->proof[slot], trail);
    }

    const struct driver_attempt *attempt = driver_attempt_of(observer->calls, cause->call);
    if (attempt) {
        add_answer(attempt, trail);
    }
    trail->restart =
        (struct sim_cited_restart){cause->member, cause->restart_after_ns, cause->restart_before_ns};
    trail->has_proof = is_sure && !cause->concerns_disk && cause->rule != CHECK_RULE_ENTRIES_FORGOTTEN;
}

void driver_raft_diagnose(void *context)
{
    struct driver_observer *observer = context;
    const struct check *check = observer->run->world->check;
    const struct check_finding *finding = check_finding_of(check, check_first(check));
    struct driver_witness witness;
    struct check_shown_failure failure = {0};
    driver_calls_find_witness(observer->calls, finding, &witness, &failure);
    if (finding->checker == CHECK_PROGRESS) {
        describe_standstill(observer, &failure);
    }

    struct driver_diagnosis *diagnosis = &observer->diagnosis;
    const struct check_breach *cause =
        check_shown_explain(driver_rules_of(observer), &failure, &diagnosis->is_sure);
    diagnosis->is_made = true;
    diagnosis->has_cause = cause != NULL;
    if (cause) {
        diagnosis->cause = *cause;
    }
}

static void explain(struct driver_observer *observer, struct sim_trail *trail)
{
    const struct driver_diagnosis *diagnosis = &observer->diagnosis;
    if (!diagnosis->is_made) {
        driver_raft_diagnose(observer);
    }

    observer->run->has_other_cause =
        diagnosis->has_cause && diagnosis->is_sure && diagnosis->cause.rule != CHECK_RULE_FOLLOWER_READ;
    if (diagnosis->has_cause && trail) {
        add_proof(observer, &diagnosis->cause, diagnosis->is_sure, trail);
    }
}

static void refuse_blind_pass(const struct driver_run *run)
{
    const char *path = run->file->sources.items[0].path;
    if (!run->observer) {
        const char *why = run->file->raft.refusal;
        if (run->file->raft.dialect) {
            why = "a native run does not show them";
        }
        sim_world_halt(run->world, SIM_HALT_UNJUDGED,
                       "%s: protocol = \"raft\", but the members' messages were not recognised: %s", path,
                       why);
    } else if (driver_rules_are_blind(run->observer)) {
        const struct driver_unread *unread = &run->observer->unread;
        sim_world_halt(run->world, SIM_HALT_UNJUDGED,
                       "%s: protocol = \"raft\", but only %" PRIu64 " of the members' %" PRIu64
                       " messages could be read; first, %s",
                       path, unread->message_count - unread->count, unread->message_count, unread->example);
    }
}

void driver_raft_conclude(const struct driver_run *run)
{
    struct sim_world *world = run->world;
    struct sim_trail *trail = NULL;
    if (sim_details_are_wanted(&world->recorder) && world->recorder.trail) {
        trail = world->recorder.trail;
        trail->statement_count = 0; /* The run may have started again. */
    }

    if (run->observer && check_first(world->check)) {
        explain(run->observer, trail);
    } else if (run->observer) {
        check_shown_warn(driver_rules_of(run->observer));
    }

    const struct driver_raft *raft = &run->file->raft;
    if (trail && check_first(world->check) && !raft->dialect && raft->refusal == raft->observed_refusal) {
        sim_trail_state(trail, 0, check_first(world->check)->time_ns, world->recorder.count,
                        "Raft's rules were off: %s", raft->refusal);
    }

    bool would_pass = !check_first(world->check) && !sim_world_halted(world, NULL);
    if (run->file->raft.is_declared && would_pass) {
        refuse_blind_pass(run);
    }
}
