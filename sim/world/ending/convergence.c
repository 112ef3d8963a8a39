/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/convergence.h"

#include "core/raft/id_set.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/liveness/electability.h"
#include "sim/check/workloads/operations.h"
#include "sim/world/target/hooks.h"
#include "sim/world/client/operation.h"
#include "sim/world/client/values.h"
#include "sim/world/ending/each_member.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/ending/give_up.h"
#include "sim/world/ending/rules/final_write.h"
#include "sim/world/inside.h"

#include <string.h>

enum { LINK_BUSY_NS = 5000000 };

static struct check_elector elector_of(const struct sim_world *world, uint32_t number)
{
    const struct sim_machine *machine = world->machines[number];
    struct check_elector elector = {.id = machine->as_member.member_id,
                                    .configuration = sim_configuration_newest(machine).state};
    if ((world->target->observations & CHECK_SEES_RAFT_STATE) == 0) {
        check_elector_read_wal(world->check, number, &elector);
        return elector;
    }

    struct member_status status;
    world->target->status(machine, &status);
    elector.last_term = status.raft.last_term;
    elector.last_index = status.raft.last_index;
    elector.is_log_known =
        elector.last_term > 0 || elector.last_index == 0; /* A core may keep its log to itself. */
    return elector;
}

static void list_electors(const struct sim_world *world, const struct ending_cluster *view,
                          struct check_elector electors[SIM_MEMBERS_MAX])
{
    for (uint32_t i = 0; i < view->live; i++) {
        electors[i] = elector_of(world, view->members[i]);
    }
}

/* An external core may use a change of membership that no running member has applied. Returns whether a member can win
 * with the voters that it reports, and then sets `in_use` to those. */
static bool find_winning_voters(const struct sim_world *world, const struct ending_cluster *view,
                                struct raft_conf_state *in_use)
{
    if ((world->target->observations & CHECK_SEES_CONTRACT) == 0) {
        return false;
    }

    struct check_elector electors[SIM_MEMBERS_MAX];
    list_electors(world, view, electors);
    for (uint32_t i = 0; i < view->live; i++) {
        *in_use = check_voters_in_use(world->check, view->members[i]);
        if (check_wins_with_newest_log(check_quorums_of(world->check), electors, view->live, &electors[i], in_use)) {
            return true;
        }
    }
    return false;
}

bool sim_cluster_must_elect(const struct sim_world *world, const struct ending_cluster *view)
{
    struct check_elector electors[SIM_MEMBERS_MAX];
    list_electors(world, view, electors);
    struct raft_conf_state in_use;
    return find_winning_voters(world, view, &in_use) ||
           check_must_elect(check_quorums_of(world->check), electors, view->live, view->configuration);
}

static void observe_unapplied_quorum(const struct sim_world *world, struct ending_cluster *view)
{
    struct raft_conf_state in_use;
    if (view->has_quorum || view->voter_count == 0 || !find_winning_voters(world, view, &in_use)) {
        return;
    }

    view->has_quorum = true;
    view->voter_count = in_use.voters.count;
    view->live_voter_count = 0;
    for (uint32_t i = 0; i < view->live; i++) {
        raft_id id = world->machines[view->members[i]]->as_member.member_id;
        view->live_voter_count += raft_id_set_has(&in_use.voters, id);
    }
}

static struct ending_member observe_member(struct sim_world *world, uint32_t number)
{
    const struct sim_machine *machine = world->machines[number];
    enum sim_removal removal = served_removal_of(machine);
    struct ending_member member = {.id = machine->as_member.member_id,
                                   .cluster_id = machine->as_member.cluster_id,
                                   .epoch = world->served->members[number].epoch,
                                   .configuration = sim_configuration_newest(machine),
                                   .is_alive = machine->is_alive,
                                   .is_booting = machine->as_member.is_booting,
                                   .is_removed = removal == SIM_REMOVED,
                                   .may_be_removed = removal == SIM_MAYBE_REMOVED,
                                   .was_seen_leading = machine->as_member.station == SIM_LEADER};
    if (!machine->is_alive) {
        return member;
    }

    struct member_status status;
    world->target->status(machine, &status);
    member.has_leader_role = status.raft.role == RAFT_LEADER;
    member.names_itself_leader = status.raft.leader == member.id;
    member.applied = status.applied;
    member.commit = status.raft.hard_state.commit;
    member.last_index = status.raft.last_index;
    if (!sim_world_can(world, SIM_CAN_REVISIONS)) {
        member.follows_leader = sim_member_has_leader(world, number);
    }
    return member;
}

/* A driver shows no applied index, so the commit index of its first lagging member is its measure of progress. Asking
 * about a member can record an exemption for it, so this is no part of the census. */
static void observe_commits(struct sim_world *world, struct ending_clusters *clusters,
                            struct ending_cluster *view)
{
    for (uint32_t slot = 0; slot < view->live; slot++) {
        struct sim_commit_lag lag = world->target->hooks->commit_lag(world, view->members[slot]);
        if (lag.commit < lag.due) {
            view->behind = view->members[slot];
            clusters->applied += lag.commit;
            return;
        }
    }
}

void sim_clusters_view(struct sim_world *world, struct ending_clusters *out)
{
    struct ending_census *census = &out->census;
    census->member_count = world->member_count;
    census->quorums = check_quorums_of(world->check);
    census->shows_logs = sim_world_can(world, SIM_CAN_REVISIONS);
    census->shows_roles = sim_world_can(world, SIM_CAN_ROLE);
    census->stops_removed_members = sim_world_can(world, SIM_CAN_REMOVAL_NOTICE);
    census->runs_servers = sim_world_can(world, SIM_CAN_PROCESSES);
    for (uint32_t number = 1; number <= world->member_count; number++) {
        census->members[number] = observe_member(world, number);
    }

    ending_group(out);
    for (uint32_t slot = 0; slot < out->count; slot++) {
        observe_unapplied_quorum(world, &out->views[slot]);
    }
    for (uint32_t slot = 0; slot < out->count && world->target->hooks; slot++) {
        observe_commits(world, out, &out->views[slot]);
    }
}

struct base_bytes sim_probe_key(const struct sim_world *world)
{
    return base_bytes_of(world->target->hooks ? CHECK_FLAT_PROBE_KEY : CHECK_PROBE_KEY);
}

static void on_final_write(void *context, const struct wire_response *response, bool is_unknown)
{
    struct sim_world *world = context;
    struct ending_write_outcome outcome = ending_write_outcome_of((struct ending_write_reply){
        .status = response->status,
        .is_unknown = is_unknown,
        .has_written = world->has_probed_write,
        .is_reconfigured = world->is_reconfigured,
        .is_deployment = world->target->deployment != NULL,
        .speaks_etcd = sim_world_can(world, SIM_CAN_ETCD),
        .runs_servers = sim_world_can(world, SIM_CAN_PROCESSES),
    });

    if (outcome.needs_credentials) {
        sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_ACCESS);
        sim_world_halt(world, SIM_HALT_UNJUDGED,
                       "%s refused Faultline's final write, which has no credentials; authentication seems "
                       "to be enabled",
                       world->target->name);
    }
    world->is_out_of_space |= response->status == BASE_NO_SPACE;
    world->probe_state = outcome.state;
    world->has_probed_write |= outcome.has_succeeded;
}

static bool *has_asked(struct sim_world *world)
{
    return world->has_probed_write ? &world->has_asked_change : &world->has_asked_write;
}

bool sim_final_write_has_begun(const struct sim_world *world)
{
    return world->has_asked_write;
}

bool sim_final_write_is_first(struct sim_world *world)
{
    return !*has_asked(world);
}

/* A write of our own: a leader alone is no progress; where the quota refuses to put, to
 * delete. Where the membership was changed, it must be possible to change it again: to
 * tell anew where a member lives will do. */
void sim_final_write_send(struct sim_world *world, const struct ending_cluster *view)
{
    if (world->prober == 0) {
        struct sim_client_options options = {.endpoint_count = view->live};
        memcpy(options.endpoints, view->members, view->live * sizeof view->members[0]);
        world->prober = sim_client_new(world, &options);
    }
    char url[32];
    char value[SIM_VALUE_TEXT_MAX];
    struct wire_request request = {
        .kind = WIRE_KV,
        .op = {.kind = KV_PUT, .key = sim_probe_key(world), .value = sim_final_value(world, value)},
    };
    if (!sim_has_registers(world)) {
        request = sim_operation_probe(world);
    } else if (world->is_out_of_space) {
        request.op = (struct kv_op){.kind = KV_DELETE_RANGE, .key = request.op.key};
    }
    if (world->has_probed_write) {
        const struct raft_conf_state *newest = view->configuration;
        uint32_t slot = 0;
        while (slot + 1 < newest->voters.count && sim_number_of(world, newest->voters.ids[slot]) == 0) {
            slot++; /* It was added and never started: nobody knows its machine. */
        }
        raft_id first = newest->voters.ids[slot];
        sim_member_url(world, sim_number_of(world, first), url);
        request = (struct wire_request){.kind = WIRE_MEMBER_UPDATE,
                                        .member = {.id = first, .peer_url = base_bytes_of(url)}};
    }
    if (world->target->hooks && !world->has_probed_write) {
        world->target->hooks->mark_commits(world);
    }
    *has_asked(world) = true;
    world->probe_state = ENDING_WRITE_IN_FLIGHT;
    uint32_t member = sim_choose_first_writer(world, view);
    if (member == 0 ||
        sim_client_call_at(world, world->prober, member, &request, on_final_write, world) == 0) {
        (void)sim_client_call(world, world->prober, &request, on_final_write, world);
    }
}

void sim_clusters_compare(struct sim_world *world, const struct ending_clusters *clusters)
{
    const struct ending_cluster *views = clusters->views;
    bool is_any_able = false;
    for (uint32_t slot = 0; slot < clusters->count; slot++) {
        is_any_able |= views[slot].has_quorum;
        if (!ending_is_serving(&views[slot])) {
            if (ending_has_latent_quorum(&clusters->census, &views[slot])) {
                check_limit(
                    world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "a voter never applied the last change of membership, and cannot be elected without it "
                    "(etcd#12359)");
            }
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
    if (!sim_is_fuzzer(world)) { /* A fuzzer's workloads end before its restore, and a key tests that. */
        check_operations_require_one_history(world->check);
    }
}

bool sim_needs_final_reads(const struct sim_world *world)
{
    return (check_plan_of(world->check).black_box & (CHECK_BIT(DURABILITY) | CHECK_BIT(STORE))) != 0;
}

bool sim_member_is_receiving(const struct sim_world *world, uint32_t member)
{
    for (uint32_t peer = 1; peer <= world->member_count; peer++) {
        if (peer != member && sim_link_of(world, peer, member)->free_ns > world->now_ns + LINK_BUSY_NS) {
            return true;
        }
    }
    return false;
}
