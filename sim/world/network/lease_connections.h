/* The connections over which a member forwards renewals and lookups of leases to its leader, with `tcp`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_LEASE_CONNECTIONS_H
#define SIM_WORLD_NETWORK_LEASE_CONNECTIONS_H

#include "sim/world/inside.h"

static inline bool sim_is_lease_call(const struct sim_frame *frame)
{
    return frame->message &&
           (frame->message->kind == WIRE_LEASE_FORWARD || frame->message->kind == WIRE_LEASE_ANSWER);
}

/* Takes a forwarded call or its answer at the end of its link. Returns whether it has a connection. Otherwise the frame
 * arrives again with the next SYN, or its sender learns that the attempt to connect has failed. */
bool sim_lease_call_connect(struct sim_world *world, struct sim_frame *frame);

#endif
