/* The end of a run: everything heals, and progress is demanded. Wherever a quorum
 * of a cluster lives, within 30 election timeouts (restarted while the slowest member
 * advances, up to 600 in all) there is a leader, a write of ours is answered, and all live
 * members have applied the same to equal stores. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/conf_change.h"
#include "core/raft/id_set.h"
#include "sim/check/client/other_clients.h"
#include "sim/world/programs/application.h"
#include "sim/world/bootstrap.h"
#include "sim/world/client/operation.h"
#include "sim/world/data/durations.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/member_options.h"
#include "sim/world/programs/processes.h"
#include "sim/world/ending/recovery/recovery.h"
#include "sim/world/steps/steps.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { SETTLE_BOUNDS_MAX = 20, LINK_BUSY_NS = 5000000 };
enum { SETTLE_ELECTIONS = 30, PROBE_NONE = 0, PROBE_UNDER_WAY = 1, PROBE_ANSWERED = 2 };

static uint64_t bound_ns(const struct sim_world *world)
{
    return SETTLE_ELECTIONS * sim_longest_election_ns(world) + sim_data_allowance_ns(world);
}

/* Came to an end by a fault, not by a verdict of its own, and has not lost its disk. */
bool sim_member_comes_back(const struct sim_machine *machine)
{
    bool is_removed_server = sim_world_can(machine->world, SIM_CAN_PROCESSES) &&
                             machine->world->target->removal(machine) == SIM_REMOVED;
    return machine->has_started && !machine->is_alive && !machine->is_wiped && !is_removed_server &&
           (machine->killed_by != SIM_DOOM_NONE || machine->end == MEMBER_END_STOPPED);
}

/* Errors and lies end; how fast the disk is, and what they did, stays. */
static void heal_disk(struct sim_world *world, uint32_t number)
{
    struct sim_disk_behaviour behaviour = *sim_member_disk(world, number);
    sim_note_disk_fault_end(world->machines[number]);
    behaviour.read_error_ppm = 0;
    behaviour.write_error_ppm = 0;
    behaviour.sync_error_ppm = 0;
    behaviour.misdirect_ppm = 0;
    behaviour.full_bytes = 0;
    behaviour.is_lying = false;
    sim_disk_behave(world->machines[number]->disk, &behaviour);
    sim_disk_unstall(world->machines[number]->disk);
}

static void heal_timer(struct sim_machine *machine)
{
    if (machine->is_alive && machine->as_member.stalled_until_ns > machine->world->now_ns) {
        machine->as_member.stalled_until_ns = machine->world->now_ns;
        sim_timer_set(machine, &machine->as_member.tick_timer, SIM_ITEM_TICK, machine->world->now_ns);
    }
}

void sim_world_heal_all(struct sim_world *world)
{
    world->faults->is_healing = true;
    sim_loads_stop_all(world);
    uint64_t actions = world->cost.operator_actions;
    sim_network_heal(world);
    sim_apps_end(world);
    sim_discovery_heal(world);
    world->options.network.loss_ppm = 0;
    world->options.network.duplicate_ppm = 0;
    world->options.network.reorder_ppm = 0;
    world->options.network.corrupt_ppm = 0;
    world->options.network.mtu_bytes = 0;
    for (uint32_t i = 0; i < world->link_count; i++) {
        world->links[i].loss_ppm = 0;
        world->links[i].duplicate_ppm = 0;
        world->links[i].reorder_ppm = 0;
        world->links[i].corrupt_ppm = 0;
        world->links[i].mtu_bytes = 0;
    }
    for (uint32_t number = 1; number <= world->machine_count; number++) {
        struct sim_machine *machine = world->machines[number];
        if (!machine) {
            continue;
        }
        sim_deployment_heal(world, number);
        if (!sim_is_member(machine)) {
            if (machine->role == SIM_ROLE_DISCOVERY && !machine->is_alive) {
                (void)sim_registry_restart(world);
            } else if (machine->is_paused) {
                (void)sim_client_resume(world, number);
            }
            continue;
        }
        machine->slow_thousandths = SIM_USUAL_PACE;
        sim_machine_changed(machine, SIM_CHANGE_SPEED);
        for (uint32_t stage = 0; stage < HOST_STAGE_COUNT; stage++) {
            sim_stage_set(machine, (enum host_stage)stage, SIM_USUAL_PACE);
        }
        heal_disk(world, number);
        heal_timer(machine);
        sim_processes_heal(machine);
        if (machine->is_paused) {
            (void)sim_member_resume(world, number);
        } else if (sim_member_comes_back(machine)) {
            (void)sim_member_restart(world, number);
        }
    }
    world->cost.operator_actions = actions; /* Nobody's work but the testbed's. */
    world->is_healed = true;
    sim_fault_note_healing(world);
    world->disturbed_ns = world->now_ns;
    check_disturbed(world->check);
    uint64_t backlog_ns = sim_network_backlog_ns(world);
    world->settle_deadline_ns = (backlog_ns > world->now_ns ? backlog_ns : world->now_ns) + bound_ns(world);
    for (uint32_t number = 1; number <= world->member_count; number++) {
        world->settle_deadline_ns += world->machines[number]->work_count * sim_request_cpu_ns(world);
    }
    world->served->settle_limit_ns = world->settle_deadline_ns + (SETTLE_BOUNDS_MAX - 1) * bound_ns(world);
    world->settle_look_ns = world->now_ns;
}

/* One cluster's live members. */
struct cluster_view {
    uint64_t cluster_id;
    uint32_t live;
    uint32_t members[SIM_MEMBERS_MAX];
    uint32_t newest; /* Who has applied most: its configuration counts. */
    /* Of those who belong to it: */
    uint64_t applied_low, applied_high;
    uint32_t belonging;
    uint32_t stranger; /* Who does not, and runs all the same; 0 nobody. */
    bool has_leader;
};

static const struct raft_conf_state *configuration_of(const struct sim_world *world, uint32_t number)
{
    return world->target->configuration(world->machines[number]);
}

/* Of those in `ids`, how many live? */
static uint32_t count_live(const struct sim_world *world, const struct cluster_view *view,
                           const struct raft_id_set *ids)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < view->live; i++) {
        count += raft_id_set_has(ids, world->machines[view->members[i]]->as_member.member_id);
    }
    return count;
}

static bool is_quorum_live(const struct sim_world *world, const struct cluster_view *view,
                           const struct raft_conf_state *configuration)
{
    const struct raft_id_set *const halves[] = {&configuration->voters, &configuration->voters_outgoing};
    for (uint32_t half = 0; half < 2; half++) {
        uint32_t count = halves[half]->count;
        if (count > 0 && count_live(world, view, halves[half]) < count / 2 + 1) {
            return false;
        }
    }
    return configuration->voters.count > 0;
}

static bool has_quorum(const struct sim_world *world, const struct cluster_view *view)
{
    const struct raft_conf_state *newest = configuration_of(world, view->newest);
    return newest && is_quorum_live(world, view, newest);
}

/* Must they find a leader, whoever of them stands? A voter that has not applied the
 * newest configuration stands by an older one, and may need somebody who is gone for
 * good: a known limit (core/raft/README.md §1.11, etcd#12359). */
static bool must_elect(const struct sim_world *world, const struct cluster_view *view)
{
    const struct raft_conf_state *newest = configuration_of(world, view->newest);
    for (uint32_t i = 0; i < view->live; i++) {
        const struct raft_conf_state *own = configuration_of(world, view->members[i]);
        bool stands =
            raft_id_set_has(&newest->voters, world->machines[view->members[i]]->as_member.member_id);
        if (stands && own && own->voters.count > 0 && !is_quorum_live(world, view, own)) {
            return false;
        }
    }
    return true;
}

static void view_add(struct sim_world *world, struct cluster_view *view, uint32_t number)
{
    struct member_status status;
    struct member_status newest = {0};
    world->target->status(world->machines[number], &status);
    if (view->live > 0) {
        world->target->status(world->machines[view->newest], &newest);
    }
    if (view->live == 0 || status.applied > newest.applied) {
        view->newest = number;
    }
    view->members[view->live++] = number;
}

/* How far those have come who belong. */
static void view_measure(struct sim_world *world, struct cluster_view *view)
{
    const struct raft_conf_state *newest = configuration_of(world, view->newest);
    for (uint32_t i = 0; i < view->live && newest; i++) {
        struct sim_machine *machine = world->machines[view->members[i]];
        struct member_status status;
        world->target->status(machine, &status);
        if (!raft_conf_has(newest, machine->as_member.member_id)) {
            if (sim_world_can(world, SIM_CAN_REMOVAL_NOTICE)) {
                view->stranger = machine->number;
            }
            continue;
        }
        if (view->belonging == 0 || status.applied < view->applied_low) {
            view->applied_low = status.applied;
        }
        if (status.applied > view->applied_high) {
            view->applied_high = status.applied;
        }
        /* A core that does not tell who leads names itself: whether writes are answered will show. */
        bool leads = status.raft.role == RAFT_LEADER;
        view->has_leader |= leads || (!sim_world_can(world, SIM_CAN_ROLE) &&
                                      status.raft.leader == machine->as_member.member_id);
        view->belonging++;
    }
}

/* Raft need not notify a removed member, so one that may be removed counts only while it leads. */
static bool is_left_behind(const struct sim_world *world, const struct sim_machine *machine)
{
    enum sim_removal removal = world->target->removal ? world->target->removal(machine) : SIM_NOT_REMOVED;
    return removal == SIM_REMOVED ||
           (removal == SIM_MAYBE_REMOVED && machine->as_member.station != SIM_LEADER);
}

/* The clusters that live, by the order of their first member. */
static uint32_t views_of(struct sim_world *world, struct cluster_view *views, uint32_t max)
{
    uint32_t count = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct sim_machine *machine = world->machines[number];
        if (!machine->is_alive || machine->as_member.is_booting || is_left_behind(world, machine)) {
            continue;
        }
        uint32_t slot = 0;
        while (slot < count && views[slot].cluster_id != machine->as_member.cluster_id) {
            slot++;
        }
        if (slot == count) {
            if (count == max) {
                continue;
            }
            views[count++] = (struct cluster_view){.cluster_id = machine->as_member.cluster_id};
        }
        view_add(world, &views[slot], number);
    }
    for (uint32_t slot = 0; slot < count; slot++) {
        view_measure(world, &views[slot]);
    }
    return count;
}

/* Without log indexes, following the leader is all that shows a member to have recovered. Returns
 * a member that does not, or 0. */
static uint32_t find_detached(struct sim_world *world, const struct cluster_view *view)
{
    for (uint32_t i = 0; i < view->live && !sim_world_can(world, SIM_CAN_REVISIONS); i++) {
        if (!sim_member_has_leader(world, view->members[i])) {
            return view->members[i];
        }
    }
    return 0;
}

/* A server that was removed may never be told, and then serves nothing. */
static bool is_expected(const struct sim_world *world, const struct cluster_view *view, uint32_t slot)
{
    const struct raft_conf_state *newest = configuration_of(world, view->newest);
    return !sim_world_can(world, SIM_CAN_PROCESSES) || !newest ||
           raft_conf_has(newest, world->machines[view->members[slot]]->as_member.member_id);
}

/* Equal applied indexes and equal stores: then the judges get to see them. */
static bool is_converged(struct sim_world *world, const struct cluster_view *view)
{
    if (!view->has_leader || view->applied_low != view->applied_high || view->stranger != 0) {
        return false;
    }
    for (uint32_t i = 0; i < view->live; i++) {
        struct sim_member_view member;
        sim_member_view(world, view->members[i], false, &member);
        if (is_expected(world, view, i) && sim_world_can(world, SIM_CAN_REVISIONS) &&
            (member.commit != member.applied || member.last_index != member.commit)) {
            return false;
        }
    }
    return find_detached(world, view) == 0;
}

static void on_probe(void *context, const struct wire_response *response, bool is_unknown)
{
    struct sim_world *world = context;
    bool is_answered = response->status == BASE_OK && !is_unknown;
    if (response->status == BASE_INVALID && sim_world_can(world, SIM_CAN_ETCD) &&
        sim_world_can(world, SIM_CAN_PROCESSES) && !world->has_probed_write) {
        sim_world_halt(world, SIM_HALT_UNJUDGED,
                       "%s refused Faultline's final write, which has no credentials; authentication seems "
                       "to be enabled",
                       world->target->name);
    }
    world->is_out_of_space |= response->status == BASE_NO_SPACE;
    bool is_last = world->has_probed_write || !world->is_reconfigured || world->target->deployment;
    world->probe_state = is_answered && is_last ? PROBE_ANSWERED : PROBE_NONE;
    world->has_probed_write |= is_answered;
}

static bool *has_asked(struct sim_world *world)
{
    return world->has_probed_write ? &world->has_asked_change : &world->has_asked_write;
}

/* A write of our own: a leader alone is no progress; where the quota refuses to put, to
 * delete. Where the membership was changed, it must be possible to change it again: to
 * tell anew where a member lives will do. */
static void probe(struct sim_world *world, const struct cluster_view *view)
{
    if (world->prober == 0) {
        struct sim_client_options options = {.endpoint_count = view->live};
        memcpy(options.endpoints, view->members, view->live * sizeof view->members[0]);
        world->prober = sim_client_new(world, &options);
    }
    char url[32];
    struct wire_request request = {
        .kind = WIRE_KV,
        .op = {.kind = KV_PUT, .key = base_bytes_of(CHECK_PROBE_KEY), .value = base_bytes_of("healed")},
    };
    if (!sim_has_registers(world)) {
        request = sim_operation_probe(world);
    } else if (world->is_out_of_space) {
        request.op = (struct kv_op){.kind = KV_DELETE_RANGE, .key = request.op.key};
    }
    if (world->has_probed_write) {
        const struct raft_conf_state *newest = configuration_of(world, view->newest);
        uint32_t slot = 0;
        while (slot + 1 < newest->voters.count && sim_number_of(world, newest->voters.ids[slot]) == 0) {
            slot++; /* It was added and never started: nobody knows its machine. */
        }
        raft_id first = newest->voters.ids[slot];
        sim_member_url(world, sim_number_of(world, first), url);
        request = (struct wire_request){.kind = WIRE_MEMBER_UPDATE,
                                        .member = {.id = first, .peer_url = base_bytes_of(url)}};
    }
    /* If the first one is lost, with a leader that goes, there must be time for a second;
     * once, so that a cluster that answers none is found out. */
    if (!*has_asked(world)) {
        uint64_t request_ns = UINT64_C(5000000000) + 2 * world->options.cluster.election_ns;
        uint64_t deadline_ns = world->now_ns + bound_ns(world) + 2 * request_ns;
        world->settle_deadline_ns =
            deadline_ns > world->settle_deadline_ns ? deadline_ns : world->settle_deadline_ns;
    }
    *has_asked(world) = true;
    world->probe_state = PROBE_UNDER_WAY;
    (void)sim_client_call(world, world->prober, &request, on_probe, world);
}

static uint64_t converged_members(struct sim_world *world, const struct cluster_view *views, uint32_t count)
{
    uint64_t members = 0;
    for (uint32_t slot = 0; slot < count; slot++) {
        bool is_serving = has_quorum(world, &views[slot]) && is_converged(world, &views[slot]);
        for (uint32_t i = 0; is_serving && i < views[slot].live; i++) {
            members |= (uint64_t)is_expected(world, &views[slot], i) << (views[slot].members[i] - 1);
        }
    }
    return members;
}

static void settled(struct sim_world *world, const struct cluster_view *views, uint32_t count)
{
    if (!sim_final_probes_done(world, converged_members(world, views, count))) {
        world->settle_deadline_ns = world->now_ns + bound_ns(world); /* Leases may expire meanwhile. */
        return;
    }
    bool is_any_able = false;
    for (uint32_t slot = 0; slot < count; slot++) {
        is_any_able |= has_quorum(world, &views[slot]);
        if (!has_quorum(world, &views[slot]) || !is_converged(world, &views[slot])) {
            continue;
        }
        check_demanded(world->check);
        for (uint32_t i = 0; i < views[slot].live; i++) {
            struct sim_member_view member;
            sim_member_view(world, views[slot].members[i], true, &member);
            check_settled(world->check, world->now_ns, member.number, member.applied, member.revision,
                          member.state_hash);
        }
    }
    if (!is_any_able) {
        sim_served_lost_quorum(world);
    }
    check_end(world->check, world->now_ns);
    world->is_settled = true;
}

/* Who of them has applied least. */
static uint32_t slowest(struct sim_world *world, const struct cluster_view *view)
{
    uint32_t last = view->members[0];
    raft_index least = UINT64_MAX;
    for (uint32_t i = 0; i < view->live; i++) {
        struct sim_member_view member;
        sim_member_view(world, view->members[i], false, &member);
        if (member.applied < least) {
            least = member.applied;
            last = view->members[i];
        }
    }
    return last;
}

static void no_progress(struct sim_world *world, const struct cluster_view *view)
{
    const struct raft_conf_state *newest = configuration_of(world, view->newest);
    char missing[160];
    uint32_t detached = find_detached(world, view);
    uint32_t last = detached != 0 ? detached : slowest(world, view);
    snprintf(missing, sizeof missing, "the members have not converged: %s is behind",
             world->machines[last]->name);
    if (!view->has_leader) {
        snprintf(missing, sizeof missing, "there is no leader");
    } else if (world->probe_state != PROBE_ANSWERED) {
        snprintf(missing, sizeof missing, "no %s has succeeded",
                 world->has_probed_write ? "membership change" : "write");
    } else if (view->stranger != 0) {
        snprintf(missing, sizeof missing, "m%" PRIu32 " is still running after its removal", view->stranger);
    } else if (detached != 0) {
        snprintf(missing, sizeof missing, "m%" PRIu32 " is not ready or does not follow the leader",
                 detached);
    }
    char applied[64] = "";
    if (sim_world_can(world, SIM_CAN_REVISIONS)) {
        snprintf(applied, sizeof applied, " (applied %" PRIu64 " to %" PRIu64 ")", view->applied_low,
                 view->applied_high);
    }
    bool is_total = world->now_ns >= world->served->settle_limit_ns - bound_ns(world);
    uint64_t waited_ns = (is_total ? SETTLE_BOUNDS_MAX : 1) * bound_ns(world);
    check_violate(world->check, CHECK_PROGRESS, world->now_ns, last,
                  "%" PRIu32 " of %" PRIu32 " voters have been connected for %" PRIu64
                  " ms without faults%s, but %s%s",
                  count_live(world, view, &newest->voters), newest->voters.count, waited_ns / 1000000,
                  is_total ? "" : " or progress", missing, applied);
    sim_served_stalled(world);
    check_end(world->check, world->now_ns); /* The progress checker may be disabled. */
    uint64_t needs_reads = check_plan_of(world->check).black_box & (CHECK_BIT(DURABILITY) | CHECK_BIT(STORE));
    bool has_failed_trial =
        sim_steps_have_fault(world) && !world->has_probed_write; /* See steps/service.c. */
    if (needs_reads != 0 && !has_failed_trial && !check_first(world->check) &&
        !check_first_known(world->check)) {
        sim_world_halt(world, SIM_HALT_UNJUDGED, "the final reads are impossible after healing: %s", missing);
    }
    world->is_settled = true;
}

/* Not with every event: ten times an election timeout is often enough. */
static bool is_time_to_look(struct sim_world *world)
{
    if (world->now_ns < world->settle_look_ns) {
        return false;
    }
    world->settle_look_ns = world->now_ns + world->options.cluster.election_ns / 10;
    return true;
}

static bool is_anyone_booting(const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (machine->is_alive && machine->as_member.is_booting) {
            return true;
        }
    }
    return false;
}

/* A restarted member knows its voters only once it has applied its log again. */
static bool may_find_quorum(struct sim_world *world, const struct cluster_view *views, uint32_t count)
{
    bool is_replaying = false;
    for (uint32_t slot = 0; slot < count; slot++) {
        if (has_quorum(world, &views[slot])) {
            return false;
        }
        struct sim_member_view newest;
        sim_member_view(world, views[slot].newest, false, &newest);
        is_replaying |= newest.applied < newest.commit;
    }
    return is_replaying;
}

/* A snapshot on a slow link moves no index until it has arrived. */
static bool is_receiving(const struct sim_world *world, uint32_t member)
{
    for (uint32_t peer = 1; peer <= world->member_count; peer++) {
        if (peer != member && sim_link_of(world, peer, member)->free_ns > world->now_ns + LINK_BUSY_NS) {
            return true;
        }
    }
    return false;
}

/* `applied` is the sum of each cluster's lowest applied index. Members that advance together make progress only if a
 * write has succeeded, since every futile election adds an entry too. */
static bool is_progressing(struct sim_world *world, const struct cluster_view *view, uint64_t applied)
{
    bool has_advanced = applied > world->settle_applied;
    if (view->applied_low == view->applied_high) {
        return has_advanced && world->has_probed_write;
    }
    return has_advanced || is_receiving(world, slowest(world, view));
}

/* Moving or loading data advances no index, and takes as long as its size demands. */
static void allow_for_data(struct sim_world *world)
{
    uint64_t deadline_ns = world->now_ns + bound_ns(world);
    bool may_extend = deadline_ns > world->settle_deadline_ns && deadline_ns < world->served->settle_limit_ns;
    for (uint32_t number = 1; may_extend && number <= world->member_count; number++) {
        if (world->machines[number]->is_alive && sim_data_is_busy(world->machines[number])) {
            world->settle_deadline_ns = deadline_ns;
        }
    }
}

static void look(struct sim_world *world)
{
    allow_for_data(world);
    struct cluster_view views[4];
    uint32_t count = views_of(world, views, 4);
    if (is_anyone_booting(world) && world->now_ns < world->settle_deadline_ns) {
        return; /* Who asks around will know soon who it is. */
    }
    if (world->now_ns < world->settle_deadline_ns && may_find_quorum(world, views, count)) {
        return;
    }
    const struct cluster_view *lagging = NULL;
    uint64_t applied = 0;
    for (uint32_t slot = 0; slot < count; slot++) {
        applied += views[slot].applied_low;
        bool is_able = has_quorum(world, &views[slot]);
        if (is_able && !is_converged(world, &views[slot])) {
            lagging = &views[slot];
        }
        bool may_ask = !*has_asked(world) || world->now_ns < world->settle_deadline_ns;
        if (is_able && views[slot].has_leader && world->probe_state == PROBE_NONE && may_ask) {
            probe(world, &views[slot]);
            return;
        }
    }
    bool is_probed = world->probe_state == PROBE_ANSWERED;
    for (uint32_t slot = 0; slot < count && !lagging && !is_probed; slot++) {
        lagging = has_quorum(world, &views[slot]) ? &views[slot] : NULL;
    }
    uint32_t rivals[2];
    if (!lagging && sim_served_find_rivals(world, rivals) && world->final_reads.client == 0 &&
        world->now_ns < world->settle_deadline_ns) {
        return; /* A deposed leader may not know it yet. */
    }
    if (!lagging) {
        settled(world, views, count);
    } else if (world->now_ns < world->served->settle_limit_ns - bound_ns(world) &&
               is_progressing(world, lagging, applied)) {
        uint64_t deadline_ns = world->now_ns + bound_ns(world);
        world->settle_deadline_ns =
            deadline_ns > world->settle_deadline_ns ? deadline_ns : world->settle_deadline_ns;
    } else if (world->now_ns >= world->settle_deadline_ns) {
        if (sim_final_probes_retry(world)) {
            world->settle_deadline_ns = world->now_ns + bound_ns(world);
        } else if (must_elect(world, lagging)) {
            no_progress(world, lagging);
        } else {
            settled(world, views, count);
        }
    }
    world->settle_applied = applied;
}

bool sim_world_is_settled(struct sim_world *world)
{
    if (!world->is_healed || world->is_settled || check_first(world->check)) {
        return world->is_healed;
    }
    if (world->options.tolerance_exceeded) {
        check_end(world->check, world->now_ns);
        world->is_settled = true;
        return true;
    }
    if (is_time_to_look(world)) {
        look(world);
    }
    return world->is_settled;
}
