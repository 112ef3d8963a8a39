/* Like etcd's rafthttp, the built-in core sends entries and snapshots on connections of their own, so
 * heartbeats and votes pass a long transfer. A short backlog stands for the network's own FIFO buffer,
 * which all connections share. Server processes get the same from flow queueing, as in Linux's fq_codel:
 * small packets pass another connection's large ones. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/network/flow_control.h"

#include "sim/base/tcp_timers.h"
#include "sim/world/network/retransmission.h"

enum {
    SMALL_PACKET_BYTES = 1500,
    SEGMENT_BYTES = 1448,
    DISTANT_TRIP_NS = 10000000,          /* Below this round trip, slow start costs 1 MiB at most 60 ms. */
    GROWING_WINDOW_BYTES = 64 * 1024,    /* gRPC's initial window. Smaller ones are fixed. */
    WINDOW_BYTES_MAX = 16 * 1024 * 1024, /* grpc-go: bdpLimit */
    REFILL_MS = 100,                     /* A member retries blocked watches this often. */
    BACKLOG_FRAMES_MAX = 1000000,        /* Bounds memory under sustained overload. */
};

#define SECOND_NS UINT64_C(1000000000)

static uint64_t greater(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static bool is_raft(const struct sim_frame *frame, enum raft_message_type type)
{
    return frame->message && frame->message->kind == WIRE_RAFT && frame->message->raft.type == type;
}

bool sim_flow_is_bulk(const struct sim_link *link, const struct sim_frame *frame)
{
    if (frame->is_packet) {
        return frame->connection == link->bulk_flow;
    }
    return is_raft(frame, RAFT_MSG_APP) || is_raft(frame, RAFT_MSG_SNAP) ||
           (frame->message && frame->message->kind == WIRE_SNAPSHOT_CHUNK);
}

static uint64_t transmission_ns(const struct sim_frame *frame, uint64_t bandwidth)
{
    uint64_t size = frame->is_packet ? sim_packet_bytes(frame).size : wire_encoded_size(frame->message);
    return size / bandwidth * SECOND_NS + size % bandwidth * SECOND_NS / bandwidth;
}

/* A leader repeats a probe after each heartbeat response. If one probe takes many heartbeats, the
 * copies would occupy the link for minutes. */
static bool is_repeated_append(struct sim_link *link, const struct sim_frame *frame)
{
    if (!is_raft(frame, RAFT_MSG_APP) || frame->message->raft.entry_count == 0) {
        return false;
    }
    const struct raft_message *append = &frame->message->raft;
    bool is_repeated = link->append_term == append->term && link->append_index == append->index;
    link->append_term = append->term;
    link->append_index = append->index;
    return is_repeated;
}

enum sim_departure sim_flow_depart(const struct sim_world *world, struct sim_link *link,
                                   const struct sim_frame *frame, uint64_t *left_ns)
{
    uint64_t now_ns = world->now_ns;
    uint64_t bandwidth = sim_options_of(world, link)->bandwidth_bytes;
    if (frame->is_packet && sim_packet_bytes(frame).size > SMALL_PACKET_BYTES) {
        link->bulk_flow = frame->connection;
    }
    bool is_congested = (frame->is_packet || sim_world_can(world, SIM_CAN_RAFT_MESSAGES)) &&
                        link->bulk_free_ns > now_ns + world->machines[frame->from]->options.heartbeat_ns / 2;
    bool is_bulk = sim_flow_is_bulk(link, frame);
    bool passes = is_congested && !is_bulk && !frame->is_reset;
    *left_ns = now_ns;
    if (is_repeated_append(link, frame) && is_congested) {
        return SIM_DEPARTS_NEVER;
    }
    if (bandwidth != 0 && !frame->is_reset) {
        uint64_t duration_ns = transmission_ns(frame, bandwidth);
        link->rate_bytes = bandwidth;
        link->free_ns = greater(link->free_ns, now_ns) + duration_ns;
        *left_ns = passes ? greater(link->control_free_ns, now_ns) + duration_ns : link->free_ns;
        *(is_bulk ? &link->bulk_free_ns : &link->control_free_ns) = *left_ns;
    }
    return passes ? SIM_DEPARTS_AHEAD : SIM_DEPARTS_IN_ORDER;
}

/* Returns when the last of these bytes can leave. The window doubles in each round trip that fills it, and halves in
 * each idle timeout, as with Linux's tcp_slow_start_after_idle. */
static uint64_t pass_window(struct sim_slow_start *tcp, uint64_t now_ns, uint64_t trip_ns, uint64_t bytes)
{
    if (now_ns >= tcp->round_ns + trip_ns) {
        uint64_t timeouts = (now_ns - tcp->round_ns) / (trip_ns + SIM_TCP_TIMEOUT_MIN_NS);
        uint64_t grown_bytes = greater(tcp->window_bytes, 2 * tcp->sent_bytes);
        *tcp = (struct sim_slow_start){.window_bytes = timeouts < 64 ? grown_bytes >> timeouts : 0,
                                       .round_ns = now_ns};
    }
    tcp->window_bytes = greater(tcp->window_bytes, (uint64_t)SIM_TCP_INITIAL_WINDOW * SEGMENT_BYTES);

    tcp->sent_bytes += bytes;
    while (tcp->sent_bytes > tcp->window_bytes) {
        tcp->sent_bytes -= tcp->window_bytes;
        tcp->window_bytes *= 2;
        tcp->round_ns += trip_ns;
    }
    return tcp->round_ns;
}

void sim_flow_start_slowly(struct sim_world *world, struct sim_link *link, const struct sim_frame *frame,
                           uint64_t *left_ns)
{
    if (frame->size_bytes <= SEGMENT_BYTES || !frame->message || !sim_retransmission_is_on(world)) {
        return;
    }
    struct sim_machine *sender = world->machines[frame->from];
    struct sim_machine *receiver = world->machines[frame->to];
    uint64_t trip_ns = sim_usual_round_trip_ns(sender, receiver);
    if (trip_ns < DISTANT_TRIP_NS) {
        return;
    }

    uint64_t end_ns =
        pass_window(&link->slow_start, world->now_ns, trip_ns, wire_encoded_size(frame->message));
    if (end_ns <= *left_ns) {
        return;
    }
    *left_ns = end_ns;
    sim_disturb(sender, end_ns);
    sim_disturb(receiver, end_ns);
    if (sim_flow_is_bulk(link, frame)) { /* Heartbeats pass it. */
        link->free_ns = greater(link->free_ns, end_ns);
        link->bulk_free_ns = greater(link->bulk_free_ns, end_ns);
    }
}

struct speedup {
    uint32_t from, to;
    uint64_t old_rate_bytes, new_rate_bytes; /* The new one is 0 without a limit. */
    uint64_t horizon_ns;                     /* A frame that arrives by then has left the sender. */
};

static uint64_t hastened(const struct speedup *speedup, uint64_t start_ns, uint64_t time_ns)
{
    __extension__ typedef unsigned __int128 wide;
    if (time_ns <= start_ns) {
        return time_ns;
    }
    if (speedup->new_rate_bytes == 0) {
        return start_ns;
    }
    return start_ns +
           (uint64_t)((wide)(time_ns - start_ns) * speedup->old_rate_bytes / speedup->new_rate_bytes);
}

static uint64_t new_arrival_ns(void *context, const struct sim_item *item)
{
    const struct speedup *speedup = context;
    const struct sim_frame *frame = item->kind == SIM_ITEM_FRAME ? item->data : NULL;
    bool is_on_link = frame && frame->from == speedup->from && frame->to == speedup->to;
    return is_on_link ? hastened(speedup, speedup->horizon_ns, item->time_ns) : item->time_ns;
}

static void follow_bandwidth(struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link *link = sim_link_of(world, from, to);
    const struct sim_link_options *options = sim_options_of(world, link);
    bool is_faster = options->bandwidth_bytes == 0 || options->bandwidth_bytes > link->rate_bytes;
    if (link->free_ns <= world->now_ns || !is_faster) {
        return;
    }

    struct speedup speedup = {.from = from,
                              .to = to,
                              .old_rate_bytes = link->rate_bytes,
                              .new_rate_bytes = options->bandwidth_bytes,
                              .horizon_ns = world->now_ns + sim_dist_at(&options->latency, UINT64_MAX / 2)};
    sim_queue_retime(world->queue, new_arrival_ns, &speedup);

    link->rate_bytes = options->bandwidth_bytes;
    link->free_ns = hastened(&speedup, world->now_ns, link->free_ns);
    link->bulk_free_ns = hastened(&speedup, world->now_ns, link->bulk_free_ns);
    link->control_free_ns = hastened(&speedup, world->now_ns, link->control_free_ns);
    link->last_arrival_ns = hastened(&speedup, speedup.horizon_ns, link->last_arrival_ns);
    link->control_arrival_ns = hastened(&speedup, speedup.horizon_ns, link->control_arrival_ns);
}

void sim_flow_follow_bandwidth(struct sim_world *world)
{
    sim_each_link(world, follow_bandwidth);
}

static bool is_read(const struct sim_link *link, const struct sim_machine *receiver)
{
    return !link->is_held && receiver->is_alive && !receiver->is_paused;
}

bool sim_flow_has_backpressure(const struct sim_world *world, const struct sim_link *link,
                               const struct sim_frame *frame)
{
    const struct sim_machine *receiver = world->machines[frame->to];
    bool is_client_stream = !sim_is_member(receiver) || !sim_is_member(world->machines[frame->from]);
    bool slows_sender = is_read(link, receiver) || sim_retransmission_is_on(world);
    return is_client_stream && !frame->is_packet && slows_sender &&
           link->waiting + link->held_count < BACKLOG_FRAMES_MAX;
}

/* gRPC grows the window of a client that keeps reading to the bandwidth-delay product. */
static uint64_t grown_window_bytes(const struct sim_link_options *options)
{
    uint64_t delay_ms = sim_dist_at(&options->latency, UINT64_MAX / 2) / 1000000 + REFILL_MS;
    uint64_t bytes_per_ms = options->bandwidth_bytes / 1000;
    bool is_capped = options->bandwidth_bytes == 0 || bytes_per_ms > WINDOW_BYTES_MAX / delay_ms;
    return is_capped ? WINDOW_BYTES_MAX : bytes_per_ms * delay_ms;
}

bool sim_stream_is_full(const struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_link *link = sim_link_of(world, from, to);
    const struct sim_link_options *options = sim_options_of(world, link);
    if (link->window < options->window_bytes) {
        return false;
    }
    const struct sim_machine *receiver = world->machines[to];
    bool grows =
        !sim_is_member(receiver) && is_read(link, receiver) && options->window_bytes >= GROWING_WINDOW_BYTES;
    return !grows || link->window >= grown_window_bytes(options);
}
