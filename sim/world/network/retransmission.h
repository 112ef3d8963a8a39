/* TCP's retransmission timers for the connections of cores and their clients, and the MTU black hole. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_RETRANSMISSION_H
#define SIM_WORLD_NETWORK_RETRANSMISSION_H

#include "sim/world/inside.h"

enum { SIM_ETHERNET_MTU_BYTES = 1500 };

/* Real programs always have their kernel's TCP instead. */
static inline bool sim_retransmission_is_on(const struct sim_world *world)
{
    return world->options.network.is_tcp && !sim_world_can(world, SIM_CAN_PROCESSES);
}

/* The largest IP packet that crosses such a link. No machine sends one above Ethernet's MTU. */
static inline uint64_t sim_link_mtu(const struct sim_link_options *options)
{
    bool is_reduced = options->mtu_bytes != 0 && options->mtu_bytes < SIM_ETHERNET_MTU_BYTES;
    return is_reduced ? options->mtu_bytes : SIM_ETHERNET_MTU_BYTES;
}

/* Whether the link drops an IP packet of this size, or its first segment or fragment. Counts the drop. */
bool sim_link_drops_size(struct sim_world *world, const struct sim_link *link, uint64_t packet_bytes);

/* Call before a link is cut, to record whether its ends are connected. */
void sim_retransmission_note_cut(struct sim_world *world, uint32_t from, uint32_t to);
/* Takes a message that has reached the end of its link. It is delivered now, later or never. */
void sim_retransmission_arrive(struct sim_world *world, struct sim_frame *frame);
/* The latest time at which a connection that has timed out next retransmits to a reachable machine; 0 if none
 * does. No system can recover sooner, so deadlines count from then. */
uint64_t sim_retransmission_latest_ns(const struct sim_world *world);
/* Frees what still waits at the end of a run. */
void sim_retransmission_release(struct sim_world *world);

/* delivery.c: gives a frame to its receiver, unless that is down or the connection is broken. */
void sim_machine_deliver(struct sim_machine *machine, struct sim_frame *frame);

#endif
