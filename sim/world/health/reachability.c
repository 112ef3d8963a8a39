/* Finds, every half election timeout, the followers that must catch up (sim/check/liveness/catchup.c).
 *
 * A follower and its leader qualify if both run at normal speed on healthy disks, know each other's
 * address, and have fault-free links without a backlog.
 *
 * The bound is the sum of: 30 election timeouts and 10 s; 50 round trips with a sync; four times the
 * transmission time of the leader's state and log; a chunked snapshot transfer; and per entry, eight times
 * its CPU cost and four times its share of a full window's round trip. New entries add to it at the same
 * rate, so a load above a quarter of capacity suspends the check. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/database.h"
#include "core/member/self.h"
#include "core/raft/conf_change.h"
#include "sim/world/health/conditions.h"
#include "sim/world/inside.h"
#include "sim/world/member_options.h"
#include "sim/world/network/sites.h"

enum { WAITING_MAX = 256, BOUND_ELECTIONS = 30 };

#define SECOND_NS UINT64_C(1000000000)

void sim_disturb(struct sim_machine *machine, uint64_t until_ns)
{
    if (machine->disturbed_ns < until_ns) {
        machine->disturbed_ns = until_ns;
    }
    if (sim_is_member(machine)) {
        check_disturbed(machine->world->check);
    }
}

static bool is_healthy(const struct sim_machine *machine)
{
    return machine->is_alive && !machine->as_member.is_booting && machine->work_count <= WAITING_MAX &&
           !machine->is_harmed &&
           sim_machine_is_free_of(machine, SIM_HINDERS_CPU | SIM_HINDERS_DISK, machine->world->now_ns);
}

bool sim_reach_is_sound(const struct sim_machine *machine)
{
    return !machine->is_leaving && is_healthy(machine);
}

static bool is_undisturbed(const struct sim_machine *machine)
{
    uint64_t now_ns = machine->world->now_ns;
    return machine->disturbed_ns <= now_ns && sim_machine_is_free_of(machine, SIM_HINDERS_CLOCK, now_ns);
}

bool sim_reach_is_undisturbed(const struct sim_machine *machine)
{
    return sim_reach_is_sound(machine) && is_undisturbed(machine);
}

bool sim_reach_holds_back(const struct sim_machine *machine)
{
    return machine->options.backoff > 1 && machine->as_member.station == SIM_CANDIDATE;
}

bool sim_reach_is_known(const struct sim_machine *from, const struct sim_machine *to, bool must_be)
{
    for (uint32_t i = 0; i < from->as_member.peer_count; i++) {
        if (from->as_member.peers[i].id == to->as_member.member_id) {
            return from->as_member.peers[i].number == to->number && sim_host_knows(from, to);
        }
    }
    return !must_be;
}

static const struct sim_link_options *link_options(const struct sim_machine *from,
                                                   const struct sim_machine *to)
{
    return sim_options_of(from->world, &from->out[to->number]);
}

static bool is_link_healthy(const struct sim_machine *from, const struct sim_machine *to)
{
    uint32_t resources = SIM_HINDERS_DELIVERY | SIM_HINDERS_ORDER | SIM_HINDERS_UNIQUENESS;
    const struct sim_link *link = &from->out[to->number];
    uint64_t soon_ns = from->world->now_ns + 5 * SECOND_NS;

    /* A message that left under a longer latency holds up those behind it. */
    uint64_t trip_ns = sim_reach_longest(&link_options(from, to)->latency) + sim_distance_ns(from, to);
    bool has_backlog = link->free_ns > soon_ns || link->last_arrival_ns > soon_ns + trip_ns;
    return sim_link_is_free_of(from, to, resources, SIM_DEGREE_MILD) && !has_backlog;
}

uint64_t sim_reach_longest(const struct sim_dist *dist)
{
    return sim_dist_at(dist, UINT64_MAX - (UINT64_MAX >> 16));
}

/* The most that a new member receives. Expensive to compute. */
static uint64_t whole_bytes(const struct sim_machine *leader)
{
    struct member_status status;
    member_get_status(leader->as_member.member, &status);
    return status.state_bytes + status.log_bytes;
}

/* Four times the transmission time of `bytes`. */
static uint64_t transmission_ns(const struct sim_link_options *there, uint64_t bytes)
{
    return there->bandwidth_bytes == 0 ? 0 : bytes * 4000 / there->bandwidth_bytes * (SECOND_NS / 1000);
}

uint64_t sim_reach_state_ns(const struct sim_machine *leader, uint64_t round_ns)
{
    /* Each chunk waits for the previous one, which is polled every 5 ms (core/member/snapshot.h). Allow
     * twice that. */
    enum { PIECE_BYTES = 64 * 1024, LOOK_NS = 5000000 };
    return (1 + member_store_bytes(leader->as_member.member) / PIECE_BYTES) * 2 * (round_ns + LOOK_NS);
}

static struct check_way catch_up_bound(const struct sim_machine *leader, const struct sim_machine *member)
{
    const struct sim_world *world = leader->world;
    const struct sim_cpu_options *cpu = &world->options.cpu;
    const struct sim_link_options *there = link_options(leader, member);
    const struct sim_link_options *back = link_options(member, leader);
    struct raft_status_report report;
    member_get_report(leader->as_member.member, &report);
    raft_index applied = member_applied(member->as_member.member);
    const struct sim_disk_options *disk = sim_usual_disk(&world->options, member->number);
    uint64_t round_ns = sim_reach_longest(&there->latency) + sim_reach_longest(&back->latency) +
                        2 * sim_distance_ns(leader, member) + sim_reach_longest(&disk->write) +
                        sim_reach_longest(&disk->sync);
    uint64_t entry_ns = 8 * (cpu->message_ns + cpu->entry_ns) + 4 * round_ns / leader->options.max_inflight;
    uint64_t missing = report.last_index > applied ? report.last_index - applied : 0;
    uint64_t since_ns =
        leader->disturbed_ns > member->disturbed_ns ? leader->disturbed_ns : member->disturbed_ns;
    return (struct check_way){
        .leader = leader->number,
        .term = report.hard_state.term,
        .since_ns = since_ns > world->disturbed_ns ? since_ns : world->disturbed_ns,
        .bound_ns = BOUND_ELECTIONS * sim_longest_election_ns(world) + 10 * SECOND_NS + 50 * round_ns +
                    (there->bandwidth_bytes == 0 ? 0 : transmission_ns(there, whole_bytes(leader))) +
                    sim_reach_state_ns(leader, round_ns) + missing * entry_ns,
        .work_ns =
            transmission_ns(there, leader->as_member.appended_bytes) + leader->as_member.appended * entry_ns,
    };
}

const struct sim_machine *sim_reach_leader(const struct sim_world *world, const struct sim_machine *member)
{
    const struct sim_machine *leader = NULL;
    raft_term term = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (!machine->is_alive || machine->as_member.station != SIM_LEADER ||
            machine->as_member.cluster_id != member->as_member.cluster_id) {
            continue;
        }
        struct raft_status_report report;
        member_get_report(machine->as_member.member, &report);
        if (report.hard_state.term > term) {
            leader = machine;
            term = report.hard_state.term;
        }
    }
    return leader;
}

static bool can_replicate(const struct sim_machine *leader, const struct sim_machine *member)
{
    const struct raft_conf_state *configuration = member_configuration(leader->as_member.member);
    return sim_reach_is_sound(leader) && configuration &&
           raft_conf_has(configuration, member->as_member.member_id) &&
           sim_reach_is_known(leader, member, true) && sim_reach_is_known(member, leader, false) &&
           is_link_healthy(leader, member) && is_link_healthy(member, leader);
}

/* The time allowed for a reply; 0 if the member is unhealthy or defragmenting. */
static uint64_t reply_bound(const struct sim_machine *machine)
{
    if (!is_healthy(machine) || !is_undisturbed(machine) ||
        member_is_defragmenting(machine->as_member.member)) {
        return 0;
    }
    const struct sim_cpu_options *cpu = &machine->world->options.cpu;
    uint64_t queue_ns = WAITING_MAX * (cpu->request_ns + cpu->message_ns + 2 * cpu->entry_ns);
    return member_request_timeout(machine->as_member.member) + machine->options.election_ns + SECOND_NS +
           queue_ns;
}

void sim_reach_look(struct sim_world *world)
{
    uint64_t untold = world->options.checks_untold;
    const struct sim_machine *leader = NULL;
    world->reach_look_ns = world->now_ns + world->options.cluster.election_ns / 2 + 1;
    if (!check_observes(world->check, CHECK_SEES_INTERNALS)) {
        return;
    }
    if ((untold >> CHECK_STEADY & 1) == 0) {
        sim_calm_look(world);
        for (uint32_t number = 1; number <= world->member_count; number++) {
            const struct sim_machine *machine = world->machines[number];
            uint64_t patience_ns = reply_bound(machine);
            check_working(world->check, world->now_ns, number, machine->is_leaving ? 0 : patience_ns);
            /* A member may wait for its clients, and then as long for its successor. */
            check_leaving(world->check, world->now_ns, number, machine->is_leaving ? 2 * patience_ns : 0);
        }
    }
    if (untold >> CHECK_CATCH_UP & 1) {
        return;
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *member = world->machines[number];
        if (member->as_member.station == SIM_LEADER || sim_reach_holds_back(member) ||
            !sim_reach_is_sound(member)) {
            check_unreachable(world->check, number);
            continue;
        }
        if (!leader || leader->as_member.cluster_id != member->as_member.cluster_id) {
            leader = sim_reach_leader(world, member);
        }
        if (leader && leader != member && can_replicate(leader, member)) {
            const struct check_way way = catch_up_bound(leader, member);
            check_reachable(world->check, world->now_ns, number, &way);
        } else {
            check_unreachable(world->check, number);
        }
    }
}
