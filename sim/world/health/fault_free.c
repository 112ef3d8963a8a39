/* Detects fault-free periods, in which the checks of sim/check/liveness/fault_free.h apply. Exactly the
 * leader's members are running; all are healthy and connected; drift and loss are small; and a heartbeat
 * round, with its CPU queues, fits in half an election timeout. Sampled every half election timeout; a fault ends the period at
 * once (sim_disturb). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/conf_change.h"
#include "sim/world/data/durations.h"
#include "sim/world/health/conditions.h"
#include "sim/world/inside.h"
#include "sim/world/member_options.h"
#include "sim/world/network/sites.h"

enum {
    HOPS = 9,       /* A follower's read may wait for the previous read's two round trips. */
    SYNCS = 12,     /* A sync blocks its member, so a request may wait for several. */
    SYNC_PART = 10, /* The queue is unbounded if a sync exceeds this fraction of a heartbeat. */
};

/* A lost ReadIndex is retried after half a second, and later reads wait for it. */
#define LOST_READ_NS UINT64_C(600000000)

/* Worst-case delays over all members and links. */
struct delays {
    uint64_t one_way_ns;
    uint64_t sync_ns;
    uint64_t cpu_queue_ns;
    uint32_t inflight_least;
    uint64_t heartbeat_least_ns;
    uint64_t heartbeat_ns, election_least_ns, election_most_ns;
    uint64_t state_ns;                    /* A snapshot transfer. */
    bool is_prompt;                       /* The latency bound applies. */
    const struct sim_link_options *known; /* Most links share their options, */
    uint64_t known_ns;                    /* so their longest delay is cached. */
};

static uint64_t greater(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static bool is_link_healthy(const struct sim_machine *from, const struct sim_machine *to,
                            struct delays *delays)
{
    const struct sim_link *link = &from->out[to->number];
    const struct sim_link_options *options = sim_options_of(from->world, link);
    if (!delays->known || options != delays->known) {
        delays->known = options;
        delays->known_ns = sim_reach_longest(&options->latency);
    }
    uint64_t one_way_ns = delays->known_ns + sim_distance_ns(from, to);
    /* Frames sent while the link was slower delay all later ones. */
    bool is_late = link->last_arrival_ns > from->world->now_ns + one_way_ns;
    delays->one_way_ns = greater(delays->one_way_ns, one_way_ns);
    delays->is_prompt &=
        sim_link_is_free_of(from, to, SIM_HINDERS_DELIVERY | SIM_HINDERS_ORDER, SIM_DEGREE_MILD);
    return !is_late && sim_link_is_free_of(from, to, SIM_HINDERS_DELIVERY, SIM_DEGREE_SLOWS) &&
           sim_link_is_free_of(from, to, SIM_HINDERS_BANDWIDTH, SIM_DEGREE_MILD) &&
           sim_reach_is_known(from, to, true);
}

/* An upper bound on the CPU time of the work that waits on this machine. */
static uint64_t cpu_queue_ns(const struct sim_machine *machine)
{
    const struct sim_cpu_options *cpu = &machine->world->options.cpu;
    uint64_t now_ns = machine->world->now_ns;
    return greater(machine->busy_until_ns, now_ns) - now_ns +
           machine->work_count * (cpu->request_ns + cpu->message_ns + 2 * cpu->entry_ns);
}

static bool is_member_healthy(const struct sim_machine *machine, struct delays *delays)
{
    const struct sim_cluster_options *options = &machine->options;
    delays->heartbeat_ns = greater(delays->heartbeat_ns, options->heartbeat_ns);
    delays->election_most_ns =
        greater(delays->election_most_ns, options->election_ns + options->election_spread_ns);
    if (delays->election_least_ns > options->election_ns) {
        delays->election_least_ns = options->election_ns;
    }
    if (delays->heartbeat_least_ns > options->heartbeat_ns) {
        delays->heartbeat_least_ns = options->heartbeat_ns;
    }
    if (delays->inflight_least > options->max_inflight) {
        delays->inflight_least = options->max_inflight;
    }
    delays->cpu_queue_ns = greater(delays->cpu_queue_ns, cpu_queue_ns(machine));
    /* A member whose announcement was lost repeats it only after a request's timeout, as etcd does. `progress` finds
     * one that never serves. */
    return member_is_published(machine->as_member.member) && !sim_reach_holds_back(machine) &&
           sim_reach_is_undisturbed(machine);
}

/* The leader whose configuration has exactly as many members as are running, or NULL. */
static const struct sim_machine *common_leader(const struct sim_world *world)
{
    const struct sim_machine *leader = NULL;
    uint32_t live = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (machine->is_alive) {
            leader = leader ? leader : sim_reach_leader(world, machine);
            live++;
        }
        if (machine->is_alive && (!leader || machine->as_member.cluster_id != leader->as_member.cluster_id)) {
            return NULL;
        }
    }
    const struct raft_conf_state *state = leader ? member_configuration(leader->as_member.member) : NULL;
    if (!state || raft_conf_is_joint(state) || state->voters.count + state->learners.count != live) {
        return NULL;
    }
    return leader;
}

static bool is_fault_free(const struct sim_world *world, struct delays *delays)
{
    const struct sim_machine *leader = common_leader(world);
    if (!leader || !check_observes(world->check, CHECK_SEES_TIMING)) {
        return false;
    }
    const struct raft_conf_state *state = member_configuration(leader->as_member.member);
    for (uint32_t a = 1; a <= world->member_count; a++) {
        const struct sim_machine *from = world->machines[a];
        if (!from->is_alive) {
            continue;
        }
        if (!is_member_healthy(from, delays) || !raft_conf_has(state, from->as_member.member_id)) {
            return false;
        }
        for (uint32_t b = 1; b <= world->member_count; b++) {
            const struct sim_machine *to = world->machines[b];
            if (a != b && to->is_alive && !is_link_healthy(from, to, delays)) {
                return false;
            }
        }
    }
    delays->state_ns = sim_reach_state_ns(leader, 2 * delays->one_way_ns + delays->sync_ns);
    return 2 * (delays->one_way_ns + delays->sync_ns + delays->cpu_queue_ns) + delays->heartbeat_ns <=
           delays->election_least_ns / 2;
}

static uint64_t longest_sync_ns(const struct sim_world *world)
{
    uint64_t longest_ns = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_disk_options *disk = sim_usual_disk(&world->options, number);
        uint64_t own_ns = sim_reach_longest(&disk->write) + sim_reach_longest(&disk->sync);
        own_ns += disk->bandwidth_bytes != 0 ? SIM_USUAL_BACKLOG_NS : 0;
        longest_ns = own_ns > longest_ns ? own_ns : longest_ns;
    }
    return longest_ns;
}

void sim_calm_look(struct sim_world *world)
{
    struct delays delays = {.election_least_ns = UINT64_MAX,
                            .heartbeat_least_ns = UINT64_MAX,
                            .inflight_least = UINT32_MAX,
                            .is_prompt = true,
                            .sync_ns = longest_sync_ns(world)};
    if (!is_fault_free(world, &delays)) {
        check_disturbed(world->check);
        return;
    }
    uint64_t heartbeat_cpu_ns = world->options.cpu.message_ns * world->member_count;
    bool is_prompt = delays.is_prompt && delays.sync_ns * SYNC_PART <= delays.heartbeat_ns &&
                     4 * heartbeat_cpu_ns <= delays.heartbeat_least_ns;
    /* An entry may take a place in the pipeline for a round trip, a sync in progress and its own. */
    uint64_t pipeline_ns = 2 * (delays.one_way_ns + delays.sync_ns) / delays.inflight_least;
    const struct check_rest rest = {
        .patience_ns =
            greater(delays.election_most_ns + delays.election_least_ns, LOST_READ_NS) + delays.state_ns,
        .answer_ns = is_prompt
                         ? HOPS * delays.one_way_ns + SYNCS * delays.sync_ns + 4 * heartbeat_cpu_ns + 2000000
                         : 0,
        .heartbeat_ns = delays.heartbeat_ns,
        .service_ns = sim_request_cpu_ns(world) + pipeline_ns,
    };
    check_rest(world->check, world->now_ns, &rest);
    sim_thrift_look(world);
    sim_hearing_look(world);
}
