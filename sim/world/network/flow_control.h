/* How connections share a link: bandwidth, ordering, windows and queues. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_FLOW_CONTROL_H
#define SIM_WORLD_NETWORK_FLOW_CONTROL_H

#include "sim/world/inside.h"

enum sim_departure {
    SIM_DEPARTS_IN_ORDER,
    SIM_DEPARTS_AHEAD, /* It does not wait for the entries and snapshots on the link. */
    SIM_DEPARTS_NEVER, /* It repeats an append that is still being transmitted. */
};

/* Reserves bandwidth for the frame, and sets `left_ns` to when its last byte has left. */
enum sim_departure sim_flow_depart(const struct sim_world *world, struct sim_link *link,
                                   const struct sim_frame *frame, uint64_t *left_ns);
/* Delays `left_ns` by the round trips in which TCP's congestion window grows to the size of a large message. */
void sim_flow_start_slowly(struct sim_world *world, struct sim_link *link, const struct sim_frame *frame,
                           uint64_t *left_ns);
/* Whether the frame carries entries or a snapshot, or is a packet of a large transfer. */
bool sim_flow_is_bulk(const struct sim_link *link, const struct sim_frame *frame);
/* Whether a frame that finds the link's queue full waits instead of being dropped. */
bool sim_flow_has_backpressure(const struct sim_world *world, const struct sim_link *link,
                               const struct sim_frame *frame);
/* Call it after a bandwidth has changed. A TCP link that has become faster sends its backlog at the new rate. */
void sim_flow_follow_bandwidth(struct sim_world *world);

#endif
