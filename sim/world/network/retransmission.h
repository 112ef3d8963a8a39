/* TCP's retransmission timers for the connections of cores and their clients, and the MTU black hole. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_RETRANSMISSION_H
#define SIM_WORLD_NETWORK_RETRANSMISSION_H

#include "sim/world/inside.h"

enum { SIM_ETHERNET_MTU_BYTES = 1500 };

/* Those of rafthttp's connections. */
#define SIM_KEEPALIVE_IDLE_NS UINT64_C(30000000000)
#define SIM_KEEPALIVE_INTERVAL_NS UINT64_C(15000000000)

/* Real programs always have their kernel's TCP instead. */
static inline bool sim_retransmission_is_on(const struct sim_world *world)
{
    return world->options.network.is_tcp && !sim_world_can(world, SIM_CAN_PROCESSES);
}

/* Whether the core accepts Raft's messages in any order, as rafthttp's several connections require. */
static inline bool sim_is_like_rafthttp(const struct sim_world *world)
{
    return sim_world_can(world, SIM_CAN_RAFT_MESSAGES) && sim_world_can(world, SIM_CAN_DATAGRAMS);
}

/* Whether the built-in core should predict etcd. With datagrams it tests Raft instead, so it leaves out what only
 * delays or spares a member. */
static inline bool sim_is_like_etcd(const struct sim_world *world)
{
    return sim_retransmission_is_on(world) && sim_world_can(world, SIM_CAN_MODEL);
}

/* The largest IP packet that crosses such a link. No machine sends one above Ethernet's MTU. */
static inline uint64_t sim_link_mtu(const struct sim_link_options *options)
{
    bool is_reduced = options->mtu_bytes != 0 && options->mtu_bytes < SIM_ETHERNET_MTU_BYTES;
    return is_reduced ? options->mtu_bytes : SIM_ETHERNET_MTU_BYTES;
}

/* Whether the link drops an IP packet of this size, or its first segment or fragment. Counts the drop. */
bool sim_link_drops_size(struct sim_world *world, const struct sim_link *link, uint64_t packet_bytes);

/* The median, without queues. */
uint64_t sim_usual_round_trip_ns(const struct sim_machine *a, const struct sim_machine *b);
/* After this long without a packet, a member gives up its connection to a peer. */
uint64_t sim_silence_limit_ns(const struct sim_world *world, const struct sim_link *link);

/* Call before a link is cut, to record whether its ends are connected. */
void sim_retransmission_note_cut(struct sim_world *world, uint32_t from, uint32_t to);
/* Takes a message that has reached the end of its link. It is delivered now, later or never. */
void sim_retransmission_arrive(struct sim_world *world, struct sim_frame *frame);
/* Ends a connection in the sender's kernel: the sender learns of it at once, and its peer not at all. */
void sim_retransmission_refuse(struct sim_machine *sender, const struct sim_machine *receiver,
                               uint64_t connection);
/* The latest time at which a connection that has timed out next retransmits to a reachable machine, or at which a
 * stream replaces a pipeline with a backlog; 0 if there is neither. No system can recover sooner, so deadlines count from then. */
uint64_t sim_retransmission_latest_ns(const struct sim_world *world);
/* Frees what still waits at the end of a run. */
void sim_retransmission_release(struct sim_world *world);

/* delivery.c: gives a frame to its receiver, unless that is down or the connection is broken. */
void sim_machine_deliver(struct sim_machine *machine, struct sim_frame *frame);

#endif
