/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/member_options.h"

#include "sim/world/data/durations.h"
#include "sim/world/inside.h"
#include "sim/world/network/retransmission.h"

#include <string.h>

enum { WAIT_ELECTIONS = 30, ELECTIONS_AFTER_BOOTSTRAP = 20, ELECTIONS_AFTER_JOIN = 9 };

#define REQUEST_BASE_NS UINT64_C(5000000000) /* A request times out after this and two election timeouts. */

/* etcd waits this long for each peer that is bootstrapping too, whatever the election timeout. */
#define PEER_PROBE_NS UINT64_C(1000000000)

struct check_options sim_check_options(const struct sim_world *world, const struct sim_cluster_options *own)
{
    return (struct check_options){
        .members = own->members + own->learners,
        .heartbeat_ns = own->heartbeat_ns,
        .election_ns = own->election_ns,
        .tick_ns = own->tick_ns,
        .learners_max = sim_world_can(world, SIM_CAN_RAFT_OPTIONS) ? own->learners_max : 0,
        .is_exceeded = world->options.tolerance_exceeded,
        .sees_compactions = true,
        .has_model_leases = !sim_world_can(world, SIM_CAN_PROCESSES),
        .is_lossy = world->options.tolerance_lossy,
        .is_sticky = own->check_quorum,
        .is_patient = true,
        .is_lease_unfenced = !own->lease_fencing || sim_world_can(world, SIM_CAN_PROCESSES),
        .is_lease_noted = own->lease_checkpoint,
        .checkpoint_interval_ns = world->options.cluster.checkpoint_interval_ns,
        .observations = world->target->observations,
        .guarantees = world->target->guarantees,
        .client_side = world->target->choices.checks.client_side | world->options.checks_client_side,
        .off = (world->options.checks_off & ~world->target->choices.checks.forced) |
               world->target->choices.checks.off,
        .known = world->target->choices.checks.known,
        .shown = world->options.checks_shown,
        .quorums = world->options.cluster.quorums,
        .untold = world->options.checks_untold,
    };
}

uint64_t sim_longest_election_ns(const struct sim_world *world)
{
    uint64_t longest_ns = world->options.cluster.election_ns;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        uint64_t own_ns = world->machines[number]->options.election_ns;
        longest_ns = own_ns > longest_ns ? own_ns : longest_ns;
    }
    return longest_ns;
}

/* The leader receives a request, stores and applies its entry, and gets two responses from each follower.
 * Twice that covers a follower's part. */
uint64_t sim_request_cpu_ns(const struct sim_world *world)
{
    const struct sim_cpu_options *cpu = &world->options.cpu;
    return 2 * (cpu->request_ns + 2 * cpu->entry_ns + 2 * cpu->message_ns * world->member_count);
}

uint64_t sim_join_wait_ns(const struct sim_world *world)
{
    if (!sim_is_like_etcd(world)) {
        return 0;
    }
    uint64_t election_ns = sim_longest_election_ns(world);
    uint64_t minority = (world->member_count + 1) / 2;
    return minority * (REQUEST_BASE_NS + 2 * election_ns) + ELECTIONS_AFTER_JOIN * election_ns;
}

uint64_t sim_pending_join_ns(const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        const char *state = machine->as_member.boot.state;
        if (machine->is_alive && machine->as_member.is_booting && state && strcmp(state, "existing") == 0) {
            return sim_join_wait_ns(world);
        }
    }
    return 0;
}

uint64_t sim_default_wait_ns(const struct sim_world *world)
{
    uint64_t election_ns = sim_longest_election_ns(world);
    uint64_t bootstrap_ns = ELECTIONS_AFTER_BOOTSTRAP * election_ns;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        bootstrap_ns += machine->is_alive && machine->as_member.is_booting ? PEER_PROBE_NS : 0;
    }
    uint64_t wait_ns =
        bootstrap_ns > WAIT_ELECTIONS * election_ns ? bootstrap_ns : WAIT_ELECTIONS * election_ns;
    if (wait_ns < sim_pending_join_ns(world)) {
        wait_ns = sim_pending_join_ns(world);
    }
    wait_ns += sim_data_allowance_ns(world);

    uint64_t resumed_ns = sim_retransmission_latest_ns(world);
    return resumed_ns > world->now_ns ? wait_ns + (resumed_ns - world->now_ns) : wait_ns;
}
