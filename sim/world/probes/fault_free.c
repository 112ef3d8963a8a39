/* Is the cluster at rest? It is when nothing fails that anybody can see: every member that
 * its leader knows of runs soundly and is linked to every other one, nobody else runs, no
 * clock is far off, hardly anything is lost, and a heartbeat and its answer take a part of an
 * election timeout only. Looked at every half election timeout; what is done in between ends
 * it at once (sim_disturb). Judges demand more of a cluster at rest (sim/check/liveness/fault_free.h). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/conf_change.h"
#include "sim/world/inside.h"

enum {
    LOSS_PPM = 1000,   /* Five heartbeats in a row are never lost, then. */
    SMALL_BYTES = 512, /* Of messages: below, entries wait for each other's acknowledgements. */
    FEW_INFLIGHT = 2,
    HOPS = 9,       /* A follower's read waits for the round before its own, each there and back twice, */
    SYNCS = 12,     /* and a member that syncs does nothing else: */
    SYNC_PART = 10, /* where a sync takes more of a heartbeat, nobody can say how many wait. */
};

/* A read whose answer was lost is asked for once more after half a second, and others wait behind it. */
#define LOST_READ_NS UINT64_C(600000000)

/* What the slowest of all takes. */
struct pace {
    uint64_t one_way_ns;
    uint64_t sync_ns;
    uint64_t heartbeat_ns, election_least_ns, election_most_ns;
    uint64_t state_ns;                    /* What the leader's state takes on its way to whoever lacks it. */
    bool is_prompt;                       /* Nothing holds up a single call. */
    const struct sim_link_options *known; /* Most links share theirs: so that their longest delay */
    uint64_t known_ns;                    /* is worked out once. */
};

static uint64_t greater(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static bool is_way_at_rest(const struct sim_machine *from, const struct sim_machine *to, struct pace *pace)
{
    const struct sim_link *link = &from->out[to->number];
    const struct sim_link_options *options = sim_options_of(from->world, link);
    if (!pace->known || options != pace->known) {
        pace->known = options;
        pace->known_ns = sim_reach_longest(&options->latency);
    }
    uint64_t one_way_ns = pace->known_ns;
    /* What left while the link was slower holds up all behind it. */
    bool is_late = link->last_arrival_ns > from->world->now_ns + one_way_ns;
    pace->one_way_ns = greater(pace->one_way_ns, one_way_ns);
    pace->is_prompt &= options->loss_ppm == 0 && options->corrupt_ppm == 0 && options->reorder_ppm == 0;
    return !is_late && !link->is_cut && !link->is_held && options->bandwidth_bytes == 0 &&
           options->loss_ppm + options->corrupt_ppm <= LOSS_PPM && sim_reach_is_known(from, to, true);
}

static bool is_member_at_rest(const struct sim_machine *machine, struct pace *pace)
{
    const struct sim_cluster_options *options = &machine->options;
    pace->heartbeat_ns = greater(pace->heartbeat_ns, options->heartbeat_ns);
    pace->election_most_ns =
        greater(pace->election_most_ns, options->election_ns + options->election_spread_ns);
    if (pace->election_least_ns > options->election_ns) {
        pace->election_least_ns = options->election_ns;
    }
    pace->is_prompt &= options->max_inflight > FEW_INFLIGHT && options->max_message_bytes >= SMALL_BYTES;
    return !sim_reach_holds_back(machine) && sim_reach_is_undisturbed(machine);
}

/* The leader that everybody who runs belongs to; NULL: not so. */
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
        if (machine->is_alive && (!leader || machine->cluster_id != leader->cluster_id)) {
            return NULL;
        }
    }
    const struct raft_conf_state *state = leader ? member_configuration(leader->member) : NULL;
    if (!state || raft_conf_is_joint(state) || state->voters.count + state->learners.count != live) {
        return NULL;
    }
    return leader;
}

static bool is_at_rest(const struct sim_world *world, struct pace *pace)
{
    const struct sim_machine *leader = common_leader(world);
    if (!leader || !check_observes(world->check, CHECK_SEES_TIMING)) {
        return false;
    }
    const struct raft_conf_state *state = member_configuration(leader->member);
    for (uint32_t a = 1; a <= world->member_count; a++) {
        const struct sim_machine *from = world->machines[a];
        if (!from->is_alive) {
            continue;
        }
        if (!is_member_at_rest(from, pace) || !raft_conf_has(state, from->member_id)) {
            return false;
        }
        for (uint32_t b = 1; b <= world->member_count; b++) {
            const struct sim_machine *to = world->machines[b];
            if (a != b && to->is_alive && !is_way_at_rest(from, to, pace)) {
                return false;
            }
        }
    }
    pace->state_ns = sim_reach_state_ns(leader, 2 * pace->one_way_ns + pace->sync_ns);
    return 2 * (pace->one_way_ns + pace->sync_ns) + pace->heartbeat_ns <= pace->election_least_ns / 2;
}

void sim_calm_look(struct sim_world *world)
{
    const struct sim_disk_options *disk = &world->options.disk;
    struct pace pace = {.election_least_ns = UINT64_MAX,
                        .is_prompt = true,
                        .sync_ns = sim_reach_longest(&disk->write) + sim_reach_longest(&disk->sync)};
    if (!is_at_rest(world, &pace)) {
        check_disturbed(world->check);
        return;
    }
    bool is_prompt = pace.is_prompt && pace.sync_ns * SYNC_PART <= pace.heartbeat_ns;
    const struct check_rest rest = {
        .patience_ns = greater(pace.election_most_ns + pace.election_least_ns, LOST_READ_NS) + pace.state_ns,
        .answer_ns = is_prompt ? HOPS * pace.one_way_ns + SYNCS * pace.sync_ns + 2000000 : 0,
        .heartbeat_ns = pace.heartbeat_ns,
    };
    check_rest(world->check, world->now_ns, &rest);
    sim_thrift_look(world);
    sim_hearing_look(world);
}
