/* Follows rafthttp's stream.go and pipeline.go.
 *
 * A member writes to a peer on a stream that the peer has opened. The peer only reads there, so it does not notice that
 * the member has lost power. It opens a new stream when its read times out, when it restarts, or when a keepalive
 * probe finds the member's machine up again, and is answered by a reset.
 *
 * Until then, the restarted member posts each Raft message in a request of its own. A few workers send these, each one
 * per round trip, and a full queue drops the rest. That matters only between distant members: at 70 ms, the limit is
 * 57 messages a second. Snapshots have their own connections. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/network/pipeline.h"

#include "sim/world/network/retransmission.h"

enum { QUEUE_MESSAGES = 64 };

static bool is_modelled(const struct sim_machine *machine)
{
    return sim_retransmission_is_on(machine->world) && sim_is_like_rafthttp(machine->world) &&
           sim_is_member(machine);
}

static bool lacks_stream(const struct sim_link *link, const struct sim_machine *peer)
{
    return peer->world->now_ns < link->pipeline.until_ns && peer->is_alive &&
           peer->life == link->pipeline.peer_life;
}

void sim_pipeline_note_power_loss(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    if (!is_modelled(machine) || !machine->is_alive) { /* A process that has ended has closed its streams. */
        return;
    }

    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *peer = world->machines[number];
        struct sim_link *link = sim_link_of(world, machine->number, number);
        if (peer == machine || !peer->is_alive) {
            continue;
        }
        if (!lacks_stream(link, peer)) {
            link->pipeline.silent_ns = world->now_ns;
        }
        link->pipeline.peer_life = peer->life;
        link->pipeline.until_ns = link->pipeline.silent_ns + sim_silence_limit_ns(world, link);
    }
}

void sim_pipeline_note_power(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    if (!is_modelled(machine) || machine->is_powered) {
        return;
    }

    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct sim_pipeline *pipeline = &sim_link_of(world, machine->number, number)->pipeline;
        uint64_t probe_ns = pipeline->silent_ns + SIM_KEEPALIVE_IDLE_NS;
        while (probe_ns < world->now_ns && probe_ns < pipeline->until_ns) {
            probe_ns += SIM_KEEPALIVE_INTERVAL_NS;
        }
        if (probe_ns < pipeline->until_ns) {
            pipeline->until_ns = probe_ns;
        }
    }
}

static uint32_t next_worker(const struct sim_pipeline *pipeline)
{
    uint32_t next = 0;
    for (uint32_t worker = 1; worker < SIM_PIPELINE_WORKERS; worker++) {
        if (pipeline->free_ns[worker] < pipeline->free_ns[next]) {
            next = worker;
        }
    }
    return next;
}

bool sim_pipeline_depart(struct sim_world *world, struct sim_link *link, const struct sim_frame *frame,
                         uint64_t *left_ns)
{
    struct sim_machine *sender = world->machines[frame->from];
    struct sim_machine *peer = world->machines[frame->to];
    bool is_raft = frame->message && frame->message->kind == WIRE_RAFT;
    if (!lacks_stream(link, peer) || !is_raft || frame->message->raft.type == RAFT_MSG_SNAP) {
        return true;
    }

    uint64_t *free_ns = &link->pipeline.free_ns[next_worker(&link->pipeline)];
    uint64_t trip_ns = sim_usual_round_trip_ns(sender, peer);
    if (*free_ns > world->now_ns + trip_ns * QUEUE_MESSAGES / SIM_PIPELINE_WORKERS) {
        return false;
    }
    if (*free_ns > *left_ns) {
        *left_ns = *free_ns;
        sim_disturb(sender, *left_ns);
        sim_disturb(peer, *left_ns);
    }
    *free_ns = *left_ns + trip_ns;
    return true;
}

uint64_t sim_pipeline_latest_ns(const struct sim_world *world)
{
    uint64_t latest_ns = 0;
    for (uint32_t from = 1; sim_retransmission_is_on(world) && from <= world->member_count; from++) {
        for (uint32_t to = 1; to <= world->member_count; to++) {
            const struct sim_link *link = sim_link_of(world, from, to);
            const struct sim_pipeline *pipeline = &link->pipeline;
            if (!world->machines[from]->is_alive || !lacks_stream(link, world->machines[to])) {
                continue;
            }

            uint64_t trip_ns = sim_usual_round_trip_ns(world->machines[from], world->machines[to]);
            bool has_backlog = pipeline->free_ns[next_worker(pipeline)] > world->now_ns + trip_ns;
            if (has_backlog && pipeline->until_ns > latest_ns) {
                latest_ns = pipeline->until_ns;
            }
        }
    }
    return latest_ns;
}
