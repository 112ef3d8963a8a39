/* The end of a run, as one state machine. This file has the order of the phases and all of their deadlines. The files
 * that it calls act and observe, and know neither. Those in rules/ decide.
 *
 *     SCRIPT ─▶ GRACE ─heal─▶ HELD ─▶ CONVERGE ─▶ PROBE ◀─▶ READ ─▶ SUSTAIN ─▶ COMPARE ─▶ DONE
 *                                        │          │                             ▲
 *                                        └──────────┴────────▶ READ_ONLY ─────────┘
 *
 *   phase       waits for                                        deadline
 *   SCRIPT      the script's last task                           the scenario's time limit
 *   GRACE       processes that were just stopped or started      10 s
 *   HELD        the recovery in a trial of --exhaust             the trial's own; other runs skip it
 *   CONVERGE    a leader, the final write and equal logs         the bound
 *   PROBE       every member to serve                            the patience
 *   READ        the final reads; a failed one returns to PROBE   that of the checkers which read
 *   SUSTAIN     every member to serve for a whole period         the patience, which began with PROBE
 *   READ_ONLY   the final reads, once nobody is to be probed     that of the checkers which read
 *   COMPARE     nothing: the checkers see the final stores
 *
 * The bound is 30 election timeouts. It starts again while the slowest member advances, up to 20 times. After one such
 * bound, the clients of an external core stop renewing their leases. Each phase after CONVERGE advances only while the
 * members have converged, and the bound applies whenever they have not. The patience is 30 election timeouts and one
 * period. If either runs out, the hindrances that outlast healing are removed, once, and both start again. Healing and
 * that removal also start the scenario's time limit again. A run that ends while a fault still hinders it is not judged.
 *
 * Before its write, CONVERGE waits up to 150 s for the reads of leases that are about to end, which does not use up the
 * bound. The final reads wait for the first probes, because reading a whole store from a dead member is expensive. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/ending.h"

#include "sim/base/memory.h"
#include "sim/check/client/lease_host.h"
#include "sim/world/client/final_reads.h"
#include "sim/world/client/lease_reader.h"
#include "sim/world/data/durations.h"
#include "sim/world/disk/bandwidth.h"
#include "sim/world/ending/convergence.h"
#include "sim/world/ending/each_member.h"
#include "sim/world/ending/evidence/grace.h"
#include "sim/world/ending/evidence/left_out.h"
#include "sim/world/ending/give_up.h"
#include "sim/world/ending/heal.h"
#include "sim/world/ending/recovery/recovery.h"
#include "sim/world/ending/rules/final_write.h"
#include "sim/world/ending/rules/waiting.h"
#include "sim/world/ending/stall.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/member_options.h"
#include "sim/world/steps/steps.h"

#include <assert.h>

/* What a trial may add to the scenario's time limit, which was chosen for a run without the fault. */
#define TRIAL_RECOVERY_NS UINT64_C(600000000000)
/* With two election timeouts, this is how long a server may keep a request. */
#define REQUEST_NS UINT64_C(5000000000)

#define LEASE_WAIT_NS UINT64_C(150000000000)

enum { FAILING_ELECTIONS = 5 };
enum { BOUND_ELECTIONS = 30, BOUNDS_MAX = 20, PATIENCE_ELECTIONS = 30, LOOKS_PER_ELECTION = 10 };

enum phase { SCRIPT, GRACE, HELD, CONVERGE, PROBE, READ, SUSTAIN, READ_ONLY, COMPARE, DONE };

/* The end of the bound is the world's settle_deadline_ns, which is installed. */
struct sim_ending {
    enum phase phase;
    uint64_t limit_ns;                              /* The time limit, */
    uint64_t limit_start_ns;                        /* which counts from here. */
    uint64_t stop_deadline_ns, restart_deadline_ns; /* Of the grace. */
    bool is_grace_over;
    uint64_t bound_max_ns; /* Progress never moves the end of the bound beyond this. */
    uint64_t converged_ns; /* When the members had last converged, or the faults were healed. */
    uint64_t patience_end_ns;
    bool has_removed_hindrances;
    uint64_t backoff_end_ns; /* Until then, a fault may keep a connection waiting for its retransmission; */
    uint64_t backoff_ns;     /* the probes' patience has grown by so much, */
    char backoff_fault[SIM_HINDRANCE_NAME_BYTES]; /* for that fault. */
    enum { LEASES_UNASKED, LEASES_AWAITED, LEASES_RELEASED } leases;
    uint64_t leases_since_ns;
    bool may_stall; /* Half of the bound has passed without progress, so messages are counted. */
    struct sim_stall_record stall;
};

struct sim_ending *sim_ending_new(const struct sim_options *options)
{
    struct sim_ending *ending = sim_allocate(sizeof *ending);
    *ending = (struct sim_ending){.phase = SCRIPT, .limit_ns = options->limit_ns};
    return ending;
}

static void enter(struct sim_world *world, enum phase phase)
{
    enum phase from = world->ending->phase;
    assert(phase >= from || (from == READ && phase == PROBE));

    world->ending->phase = phase;
    world->is_settled = phase == DONE;
    assert(world->is_healed == (phase >= HELD));
}

static bool is_probing(const struct sim_world *world)
{
    return world->ending->phase >= PROBE && world->ending->phase <= SUSTAIN;
}

/* --- deadlines --- */

static uint64_t bound_ns(const struct sim_world *world)
{
    return BOUND_ELECTIONS * sim_longest_election_ns(world) + sim_data_allowance_ns(world);
}

static uint64_t patience_ns(const struct sim_world *world)
{
    return PATIENCE_ELECTIONS * sim_longest_election_ns(world) + sim_recovery_period_ns(world);
}

static void postpone(uint64_t *deadline_ns, uint64_t earliest_ns)
{
    if (*deadline_ns < earliest_ns) {
        *deadline_ns = earliest_ns;
    }
}

static void restart_bound(struct sim_world *world)
{
    world->settle_deadline_ns = world->now_ns + bound_ns(world);
    if (is_probing(world)) { /* A probe's write may be the first to need a connection that is backing off. */
        postpone(&world->settle_deadline_ns, world->ending->backoff_end_ns + bound_ns(world));
    }
}

static struct ending_bound bound_of(const struct sim_world *world)
{
    return (struct ending_bound){.length_ns = bound_ns(world),
                                 .end_ns = world->settle_deadline_ns,
                                 .end_max_ns = world->ending->bound_max_ns};
}

/* When the messages, disk operations and computations that a fault has slowed down have ended. The bound allows for
 * short operations by itself. */
static uint64_t backlog_end_ns(const struct sim_world *world)
{
    uint64_t end_ns = world->now_ns;
    postpone(&end_ns, sim_network_backlog_ns(world));
    postpone(&end_ns, world->now_ns + sim_pending_join_ns(world));
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *member = world->machines[number];
        uint64_t idle_ns = sim_disk_idle_ns(member->disk);
        postpone(&idle_ns, member->busy_until_ns);
        if (world->prober != 0) {
            postpone(&idle_ns, sim_link_of(world, world->prober, number)->last_arrival_ns);
            postpone(&idle_ns, sim_link_of(world, number, world->prober)->last_arrival_ns);
        }
        if (member->is_alive && idle_ns > world->now_ns + bound_ns(world) / 2) {
            postpone(&end_ns, idle_ns);
        }
    }
    return end_ns;
}

/* The first bound begins when the messages and requests that have queued up can have been handled. */
static void start_bound(struct sim_world *world)
{
    world->settle_deadline_ns = backlog_end_ns(world) + bound_ns(world);
    for (uint32_t number = 1; number <= world->member_count; number++) {
        world->settle_deadline_ns += world->machines[number]->work_count * sim_request_cpu_ns(world);
    }

    world->ending->bound_max_ns = world->settle_deadline_ns + (BOUNDS_MAX - 1) * bound_ns(world);
    world->ending->converged_ns = world->now_ns;
    world->settle_look_ns = world->now_ns;
}

uint64_t sim_ending_limit_ns(const struct sim_world *world)
{
    return world->ending->limit_ns;
}

static uint64_t grace_allowance_ns(const struct sim_world *world)
{
    if (world->ending->phase != GRACE) {
        return 0;
    }
    if (world->steps) { /* Each fault can cost an application a run. */
        return SIM_GRACE_NS + 2 * world->ending->limit_ns + TRIAL_RECOVERY_NS;
    }
    return SIM_GRACE_NS;
}

/* This also covers the probes of c:measure_failure. */
static uint64_t probe_allowance_ns(const struct sim_world *world)
{
    if (!sim_recovery_has_probes(world)) {
        return 0;
    }
    return (world->ending->has_removed_hindrances ? 4 : 2) * patience_ns(world) + world->ending->backoff_ns;
}

bool sim_ending_is_late(const struct sim_world *world)
{
    const struct sim_ending *ending = world->ending;
    uint64_t spent_ns = world->now_ns - ending->limit_start_ns;
    if (spent_ns <= ending->limit_ns) {
        return false;
    }

    uint64_t excess_ns = spent_ns - ending->limit_ns;
    return excess_ns > grace_allowance_ns(world) && excess_ns > probe_allowance_ns(world);
}

bool sim_ending_may_restart_limit(const struct sim_world *world)
{
    return world->ending->phase < HELD && world->ending->limit_start_ns == 0;
}

void sim_ending_restart_limit(struct sim_world *world)
{
    world->ending->limit_start_ns = world->now_ns;
    world->ending->limit_ns += world->steps ? TRIAL_RECOVERY_NS : 0;
}

/* --- GRACE, and healing --- */

/* Its event makes the run take a step at a deadline. */
static void wake(void *context)
{
    (void)context;
}

static void wait_until(struct sim_world *world, uint64_t deadline_ns)
{
    sim_loads_stop_all(world);
    (void)sim_world_at(world, deadline_ns, wake, NULL);
}

/* The healing can restart a member only after its graceful stop has ended. */
static bool has_stopping_process(const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (sim_fault_is_stopping(world, number)) {
            return true;
        }
    }
    return sim_grace_has_stopping(world);
}

static void begin_grace(struct sim_world *world)
{
    struct sim_ending *ending = world->ending;
    enter(world, GRACE);
    ending->stop_deadline_ns = world->now_ns + SIM_GRACE_NS;
    ending->restart_deadline_ns = world->now_ns + sim_grace_probation_ns(world);

    if (ending->restart_deadline_ns > world->now_ns) {
        wait_until(world, ending->restart_deadline_ns);
    }
    if (has_stopping_process(world)) {
        wait_until(world, ending->stop_deadline_ns);
    }
}

bool sim_ending_may_heal(struct sim_world *world)
{
    struct sim_ending *ending = world->ending;
    if (ending->phase == SCRIPT) {
        begin_grace(world);
    }
    assert(ending->phase == GRACE);

    if (!ending->is_grace_over) {
        bool awaits_exit = world->now_ns < ending->stop_deadline_ns && has_stopping_process(world);
        if (awaits_exit || world->now_ns < ending->restart_deadline_ns) {
            return false;
        }
        sim_grace_conclude(world);
        ending->is_grace_over = true;
    }
    return sim_steps_may_heal(world);
}

void sim_world_heal_all(struct sim_world *world)
{
    sim_heal_faults(world);
    (void)check_leases_take_held_up(world->check); /* That fault may have ended now. */
    start_bound(world);
    if (world->ending->phase < HELD) {
        sim_ending_restart_limit(world);
        enter(world, world->steps ? HELD : CONVERGE);
    }
}

bool sim_ending_has_healed(const struct sim_world *world)
{
    return world->ending->phase >= HELD;
}

void sim_ending_see_message(struct sim_world *world, uint32_t from, uint32_t to,
                            const struct raft_message *message)
{
    if (world->ending->may_stall) {
        sim_stall_see(&world->ending->stall, from, to, message);
    }
}

/* --- PROBE, READ and SUSTAIN --- */

/* Members that have converged may still have connections that back off, so the probes' patience counts from the end of
 * that. */
static void allow_for_backoff(struct sim_world *world)
{
    struct sim_ending *ending = world->ending;
    const struct sim_hindrance_query query = {.scope = sim_scope_among(
                                                  (struct sim_machine_set){.members = UINT64_MAX}),
                                              .resources = SIM_HINDERS_DELIVERY | SIM_HINDERS_PROCESS,
                                              .least = SIM_DEGREE_SLOWS,
                                              .since_ns = world->now_ns};
    struct sim_fault_effect effect = sim_fault_last_effect(world, query, SIM_BACKOFF_TCP, true);
    if (effect.hindrance) {
        ending->backoff_end_ns = effect.end_ns;
        ending->backoff_ns = effect.end_ns - world->now_ns;
        ending->patience_end_ns += ending->backoff_ns;
        (void)sim_hindrance_name(effect.hindrance, ending->backoff_fault);
    }
}

static void report_backoff(struct sim_world *world)
{
    const struct sim_ending *ending = world->ending;
    if (ending->backoff_ns > 0 && world->now_ns + ending->backoff_ns > ending->patience_end_ns) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "a member served steadily only in the time added for TCP's backoff after a fault: %s",
                    ending->backoff_fault);
    }
}

/* Returns true if there were hindrances, in which case the members have another chance. */
static bool maybe_remove_hindrances(struct sim_world *world)
{
    struct sim_ending *ending = world->ending;
    if (ending->has_removed_hindrances || !sim_recovery_remove_hindrances(world, true)) {
        return false;
    }

    ending->has_removed_hindrances = true;
    start_bound(world);
    sim_ending_restart_limit(world);
    ending->patience_end_ns = backlog_end_ns(world) + patience_ns(world);
    postpone(&ending->patience_end_ns, ending->backoff_end_ns + patience_ns(world));
    sim_final_probes_restart(world);
    return true;
}

static void continue_reading(struct sim_world *world, uint64_t members)
{
    bool is_done = sim_final_reads_done(world, members);
    bool has_failed = world->ending->phase == READ && world->final_reads.failed != 0;

    /* The reads can wait minutes for a lease, or for a member that fails them. No write is probed meanwhile, so the
     * probes need their chance afterwards. */
    if (is_done || has_failed) {
        postpone(&world->ending->patience_end_ns, world->now_ns + 2 * sim_recovery_period_ns(world));
    }

    if (is_done) {
        enter(world, SUSTAIN);
    } else {
        enter(world, world->final_reads.failed == 0 ? READ : PROBE);
    }
}

static void end_probing(struct sim_world *world, struct sim_recovery_answer answer)
{
    if (sim_final_probes_slow(world, answer) != 0 && maybe_remove_hindrances(world)) {
        return;
    }

    if (answer.unrecovered == 0) {
        report_backoff(world);
    }
    sim_final_probes_decide(world, answer);
    enter(world, world->ending->phase == SUSTAIN ? COMPARE : READ_ONLY);
}

static void continue_probing(struct sim_world *world, uint64_t members)
{
    struct sim_ending *ending = world->ending;
    struct sim_recovery_answer answer = sim_final_probes_ask(world, members);
    if (sim_final_probes_are_in_flight(world)) {
        return;
    }

    if (ending->phase == READ || (ending->phase == PROBE && answer.failing == 0)) {
        continue_reading(world, members);
    }

    bool has_answer = answer.unrecovered == 0 || world->now_ns >= ending->patience_end_ns;
    if (has_answer && ending->phase != READ) {
        end_probing(world, answer);
    }
}

/* This does not wait for convergence, which a member that stalls would prevent. A write would change what the final
 * reads compare. */
static void send_probes(struct sim_world *world)
{
    if (is_probing(world) && world->now_ns < world->ending->patience_end_ns) {
        sim_final_probes_send(world, world->ending->phase != READ);
    }
}

/* --- from CONVERGE to DONE --- */

static void continue_reading_only(struct sim_world *world, uint64_t members)
{
    if (world->final_reads.failed != 0 && world->now_ns >= world->ending->patience_end_ns) {
        (void)maybe_remove_hindrances(world);
    }
    if (sim_final_reads_done(world, members)) {
        enter(world, COMPARE);
    }
}

/* Final reads that could not finish under a fault get its name, and a recovery without one gets an exemption. */
static void report_hindrances(struct sim_world *world)
{
    if (check_first(world->check)) {
        return;
    }
    if (!check_inconclusive(world->check) || !sim_ending_blames_fault(world)) {
        sim_recovery_report_hindrances(world);
    }
}

/* Takes the current phase one step further. The clusters have converged, or need not. */
static void advance(struct sim_world *world, const struct ending_clusters *clusters)
{
    struct sim_ending *ending = world->ending;
    uint64_t members = ending_converged_members(clusters);
    if (ending->phase == CONVERGE) {
        /* The removal of a hindrance may have allowed more, for a backlog that convergence has not waited for. */
        postpone(&ending->patience_end_ns, world->now_ns + patience_ns(world));
        enter(world, sim_final_probes_begin(world, members) ? PROBE : READ_ONLY);
        if (is_probing(world)) {
            allow_for_backoff(world);
        }
    }
    if (ending->phase == READ_ONLY) {
        continue_reading_only(world, members);
    }
    if (ending->phase == COMPARE) {
        report_hindrances(world);
        sim_report_unfinished_starts(world, clusters);
        sim_clusters_compare(world, clusters);
        if (members != 0 &&
            !sim_world_can(world, SIM_CAN_PROCESSES)) { /* A server's are those that were read. */
            sim_note_members_left_out(world, members);
        }
        enter(world, DONE);
        return;
    }

    if (is_probing(world)) {
        continue_probing(world, members);
    }
    restart_bound(world); /* Leases may expire meanwhile. */
}

static void halt_under_fault(struct sim_world *world, const char *fault)
{
    sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_FAULT);
    sim_world_halt(world, SIM_HALT_UNJUDGED,
                   "the cluster did not recover in time, but a fault outlasted the healing: %s", fault);
}

bool sim_ending_blames_fault(struct sim_world *world)
{
    char fault[SIM_HINDRANCE_NAME_BYTES];
    if (!sim_ending_has_healed(world) || !sim_recovery_name_hindrance(world, true, fault)) {
        return false;
    }

    halt_under_fault(world, fault);
    return true;
}

/* The bound has ended, and `lagging` has not converged. */
static void give_up(struct sim_world *world, const struct ending_clusters *clusters,
                    const struct ending_cluster *lagging)
{
    bool must_elect = sim_cluster_must_elect(world, lagging);
    if ((must_elect || is_probing(world)) && maybe_remove_hindrances(world)) {
        return;
    }

    char fault[SIM_HINDRANCE_NAME_BYTES];
    if (!must_elect) {
        advance(world, clusters);
    } else if (sim_recovery_name_hindrance(world, false, fault)) {
        halt_under_fault(world, fault);
    } else {
        bool is_total = !ending_may_extend(bound_of(world), world->now_ns);
        sim_stall_report(world, lagging, &world->ending->stall, (is_total ? BOUNDS_MAX : 1) * bound_ns(world),
                         is_total);
        enter(world, DONE);
    }
}

/* Whether the final write must wait for the reads of leases that are about to end, since a write can start a timer that
 * a flawed server has forgotten. A cluster that fails those reads gets its write, so that no stall is given more time. */
static bool awaits_leases(struct sim_world *world)
{
    struct sim_ending *ending = world->ending;
    if (ending->leases == LEASES_UNASKED) {
        ending->leases = LEASES_AWAITED;
        ending->leases_since_ns = world->now_ns;
    }
    if (ending->leases == LEASES_RELEASED) {
        return false;
    }

    uint64_t failing_since_ns = sim_lease_reader_failing_since_ns(world);
    postpone(&failing_since_ns, ending->leases_since_ns);
    bool is_failing = failing_since_ns != UINT64_MAX &&
                      world->now_ns > failing_since_ns + FAILING_ELECTIONS * sim_longest_election_ns(world);
    uint64_t waited_ns = world->now_ns - ending->leases_since_ns;
    bool has_time = waited_ns < LEASE_WAIT_NS && waited_ns < ending->limit_ns / 4;
    if (is_failing || !has_time || !check_lease_reads_are_awaited(world->check, ending->leases_since_ns)) {
        ending->leases = LEASES_RELEASED;
        return false;
    }

    if (failing_since_ns == UINT64_MAX) {
        uint64_t look_ns = world->options.cluster.election_ns / LOOKS_PER_ELECTION;
        world->settle_deadline_ns += look_ns;
        ending->bound_max_ns += look_ns;
    }
    return true;
}

/* Sends the final write, or the change of membership that follows it. */
static void send_write(struct sim_world *world, const struct ending_cluster *view)
{
    /* The first may be lost with a leader, so there must be time for a second. There is no more than that, so that a
     * cluster which answers none is found out. */
    if (sim_final_write_is_first(world)) {
        uint64_t request_ns = REQUEST_NS + 2 * world->options.cluster.election_ns;
        postpone(&world->settle_deadline_ns, world->now_ns + bound_ns(world) + 2 * request_ns);
    }
    sim_final_write_send(world, view);
}

/* Moving or loading data advances no index, and takes as long as its size demands. */
static void allow_for_data(struct sim_world *world)
{
    uint64_t deadline_ns = world->now_ns + bound_ns(world);
    bool may_extend =
        deadline_ns > world->settle_deadline_ns && ending_may_extend(bound_of(world), world->now_ns);
    for (uint32_t number = 1; may_extend && number <= world->member_count; number++) {
        if (world->machines[number]->is_alive && sim_data_is_busy(world->machines[number])) {
            world->settle_deadline_ns = deadline_ns;
        }
    }
}

/* An external core may log each renewal of a lease. Enough of them keep its followers an entry behind for ever. */
static void maybe_end_renewals(struct sim_world *world)
{
    bool may_log_renewals = !sim_world_can(world, SIM_CAN_ETCD) && !sim_world_can(world, SIM_CAN_PROCESSES);
    if (!may_log_renewals || world->now_ns < world->ending->converged_ns + bound_ns(world)) {
        return;
    }

    for (uint32_t number = 1; number <= world->machine_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        while (machine && machine->role == SIM_ROLE_CLIENT && machine->as_client.kept_count > 0) {
            sim_client_lease_forget(world, number, machine->as_client.kept[0].lease);
        }
    }
}

static struct ending_look observe(struct sim_world *world, const struct ending_clusters *clusters,
                                  const struct ending_cluster *lagging)
{
    uint32_t rivals[2];
    struct ending_look seen = {.is_starting = ending_is_starting(clusters),
                               .is_write_due = world->probe_state == ENDING_WRITE_DUE,
                               .is_write_first = sim_final_write_is_first(world),
                               .is_writable = ending_find_writable(clusters) != NULL,
                               .is_lagging = lagging != NULL,
                               .has_rival_leaders = sim_served_find_rivals(world, rivals),
                               .has_begun_reads = world->final_reads.client != 0};

    if (lagging) {
        struct ending_movement movement = {.has_advanced = clusters->applied > world->settle_applied,
                                           .has_written = world->has_probed_write,
                                           .is_slowest_receiving =
                                               sim_member_is_receiving(world, lagging->slowest)};
        seen.is_progressing = ending_is_progressing(lagging, movement);
    }
    return seen;
}

static void look(struct sim_world *world)
{
    allow_for_data(world);
    if (check_leases_take_held_up(world->check)) { /* Only without the fault can the lease be judged. */
        (void)sim_recovery_remove_hindrances(world, false);
    }

    struct ending_clusters clusters;
    sim_clusters_view(world, &clusters);
    const struct ending_cluster *lagging =
        ending_find_lagging(&clusters, world->probe_state == ENDING_WRITE_ANSWERED);
    struct ending_look seen = observe(world, &clusters, lagging);
    struct ending_bound bound = bound_of(world);

    enum ending_step step = ending_next_step(seen, bound, world->now_ns);
    if ((step == ENDING_SEND_WRITE || step == ENDING_ADVANCE) && awaits_leases(world)) {
        return;
    }

    switch (step) {
    case ENDING_AWAIT_START:
        return;
    case ENDING_SEND_WRITE:
        send_write(world, ending_find_writable(&clusters));
        return;
    case ENDING_AWAIT_RIVAL:
        world->ending->may_stall = false;
        return;
    case ENDING_ADVANCE:
        world->ending->converged_ns = world->now_ns;
        advance(world, &clusters);
        break;
    case ENDING_EXTEND:
        postpone(&world->settle_deadline_ns, world->now_ns + bound.length_ns);
        maybe_end_renewals(world);
        break;
    case ENDING_AWAIT_PROGRESS:
        break;
    case ENDING_GIVE_UP:
        give_up(world, &clusters, lagging);
        break;
    }

    world->ending->may_stall = ending_may_stall(seen, bound, world->now_ns);
    world->settle_applied = clusters.applied;
}

bool sim_world_is_settled(struct sim_world *world)
{
    struct sim_ending *ending = world->ending;
    if (ending->phase < HELD) {
        return false;
    }
    if (ending->phase == HELD) {
        if (!sim_steps_may_settle(world)) {
            return false;
        }
        sim_world_heal_all(world); /* The trial's last fault may have followed the first healing. */
        enter(world, CONVERGE);
    }
    if (ending->phase == DONE || check_first(world->check)) {
        return true;
    }

    if (world->options.tolerance_exceeded) { /* Nothing is demanded of such a cluster. */
        check_end(world->check, world->now_ns);
        enter(world, DONE);
    } else if (world->now_ns >= world->settle_look_ns) {
        world->settle_look_ns = world->now_ns + world->options.cluster.election_ns / LOOKS_PER_ELECTION;
        look(world);
        send_probes(world);
    }
    return ending->phase == DONE;
}
