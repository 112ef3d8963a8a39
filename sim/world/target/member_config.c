/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/target/member_config.h"

#include "sim/world/data/durations.h"
#include "sim/world/network/retransmission.h"
#include "sim/world/quorums.h"

#include <inttypes.h>
#include <stdio.h>

/* The peers that the scenario named, or else the initial members. */
static uint32_t peers_of(const struct sim_machine *machine, struct member_peer *peers, char urls[][32],
                         char names[][16])
{
    const struct sim_boot *boot = &machine->as_member.boot;
    const struct sim_cluster_options *cluster = &machine->world->options.cluster;
    /* Without scripted bootstrap, a member learns of later members from its log. */
    if (boot->has_peers && sim_world_can(machine->world, SIM_CAN_BOOTSTRAP)) {
        for (uint32_t i = 0; i < boot->peer_count; i++) {
            peers[i] = (struct member_peer){.name = boot->peer_names[i], .url = boot->peer_urls[i]};
        }
        return boot->peer_count;
    }
    /* A real server's learners are added later: see sim_member_must_join. */
    uint32_t learners = sim_world_can(machine->world, SIM_CAN_PROCESSES) ? 0 : cluster->learners;
    uint32_t count = boot->discovery || boot->srv ? 0 : cluster->members + learners;
    for (uint32_t i = 0; i < count; i++) {
        sim_member_first_url(i + 1, urls[i]);
        snprintf(names[i], 16, "m%" PRIu32, i + 1);
        peers[i] =
            (struct member_peer){.name = names[i], .url = urls[i], .is_learner = i >= cluster->members};
    }
    return count;
}

/* Rounded up to whole ticks. */
static uint32_t ticks_of(const struct sim_machine *machine, uint64_t time_ns)
{
    return (uint32_t)((time_ns + machine->options.tick_ns - 1) / machine->options.tick_ns);
}

static struct member_config config_of(const struct sim_machine *machine)
{
    const struct sim_cluster_options *options = &machine->options;
    const struct sim_boot *boot = &machine->as_member.boot;
    const struct sim_dist *candidate = &options->candidate_timeout;
    bool is_range = candidate->kind == SIM_DIST_UNIFORM && candidate->b > candidate->a_ns;
    return (struct member_config){
        .name = boot->name ? boot->name : machine->name,
        .state = boot->state,
        .token = boot->token ? boot->token : options->token,
        .discovery = boot->discovery,
        .discovery_url = SIM_REGISTRY_URL,
        .tick_ns = options->tick_ns,
        .heartbeat_ticks = (uint32_t)(options->heartbeat_ns / options->tick_ns),
        .election_ticks = (uint32_t)(options->election_ns / options->tick_ns),
        .election_spread_ticks = ticks_of(machine, options->election_spread_ns),
        .candidate_ticks = ticks_of(machine, candidate->a_ns),
        .candidate_spread_ticks = is_range ? ticks_of(machine, candidate->b - candidate->a_ns) : 0,
        .inflight_count_max = options->max_inflight,
        .message_bytes_max = options->max_message_bytes,
        .request_bytes_max = options->max_request_bytes,
        .checkpoint_interval_ns = sim_world_options(machine->world)->cluster.checkpoint_interval_ns,
        .ballast_bytes = sim_data_modelled_bytes(machine->world),
        .has_etcd_waits = sim_is_like_etcd(machine->world),
#define CORE_OPTION(name, type, field, value, least, most, text) .field = options->field,
#include "sim/world/options.def"
    };
}

void sim_member_config_init(struct sim_member_config *out, const struct sim_machine *machine)
{
    out->config = config_of(machine);
    (void)check_quorums_sizes(sim_quorums(machine->world), &out->config.quorums);
    sim_member_url(machine->world, machine->number, out->own_url);
    out->config.url = machine->as_member.boot.url ? machine->as_member.boot.url : out->own_url;
    out->config.peers = out->peers;
    out->config.peer_count = peers_of(machine, out->peers, out->urls, out->names);
    sim_disaster_configure(machine, &out->config);
}
