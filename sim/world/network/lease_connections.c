/* etcd forwards each of these calls in an HTTP request, and keeps the connections that are idle.
 *
 * A request on an idle connection is retransmitted like any other data, so it waits for a silent leader until it times
 * out. If no connection is idle, the member dials. That fails after etcd's PeerDialTimeout, and the member then tries
 * the leader that it knows by then. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/network/lease_connections.h"

#include "sim/world/network/retransmission.h"

#define FIRST_SYN_NS UINT64_C(1000000000) /* Linux doubles this pause after each SYN. */
#define DIAL_BASE_NS UINT64_C(1000000000) /* PeerDialTimeout is this plus the election timeout. */

static bool is_reachable(const struct sim_machine *from, const struct sim_machine *to)
{
    return to->is_powered && !sim_is_cut(from->world, from->number, to->number) &&
           !sim_is_cut(from->world, to->number, from->number);
}

static void keep_idle(const struct sim_machine *member, const struct sim_machine *leader)
{
    struct sim_idle_connections *idle = &sim_link_of(member->world, member->number, leader->number)->idle;
    if (idle->sender_life != member->life || idle->receiver_life != leader->life) {
        *idle = (struct sim_idle_connections){.sender_life = member->life, .receiver_life = leader->life};
    }
    idle->count++;
}

/* A member notices that the leader's process has ended only if a FIN or a reset can reach it. */
static bool take_idle(const struct sim_machine *member, const struct sim_machine *leader)
{
    struct sim_idle_connections *idle = &sim_link_of(member->world, member->number, leader->number)->idle;
    bool has_ended = !leader->is_alive || idle->receiver_life != leader->life;
    if (idle->sender_life != member->life || (has_ended && is_reachable(member, leader))) {
        idle->count = 0;
    }
    if (idle->count == 0) {
        return false;
    }
    idle->count--;
    return true;
}

/* When the SYN with this number, from 0, is sent. */
static uint64_t syn_ns(uint8_t number)
{
    return FIRST_SYN_NS * ((UINT64_C(1) << number) - 1);
}

bool sim_lease_call_connect(struct sim_world *world, struct sim_frame *frame)
{
    struct sim_machine *sender = world->machines[frame->from];
    struct sim_machine *receiver = world->machines[frame->to];
    if (frame->message->kind == WIRE_LEASE_ANSWER) {
        keep_idle(receiver, sender);
        return true;
    }
    if (frame->attempts == 0 && take_idle(sender, receiver)) {
        return true;
    }

    uint64_t timeout_ns = DIAL_BASE_NS + sender->options.election_ns;
    uint64_t waited_ns = syn_ns(frame->attempts);
    if (waited_ns >= timeout_ns) {
        sim_retransmission_refuse(sender, receiver, frame->connection);
        sim_frame_free(world, frame);
        return false;
    }
    if (is_reachable(sender, receiver)) {
        frame->attempts = 0;
        frame->met_cut = false;
        return true;
    }

    uint64_t next_ns = syn_ns(++frame->attempts);
    if (next_ns > timeout_ns) {
        next_ns = timeout_ns;
    }
    sim_disturb(sender, world->now_ns + next_ns - waited_ns);
    sim_push(world, world->now_ns + next_ns - waited_ns, SIM_ITEM_FRAME, frame->to, frame, 0);
    return false;
}
