/* Cores exchange messages, not packets, so this file has TCP's timing without its segments or sequence numbers.
 *
 * With `tcp`, every frame travels to the end of its link, where it meets cuts, loss and machines without power.
 * If it or its acknowledgement is dropped there, that direction of its connection gets a *stall*: a timer, a
 * congestion window, and a queue of the frames that the receiver cannot have yet. Without `tcp`, only the MTU
 * starts a stall.
 *
 *   IDLE --a drop--> OPEN --a tail-loss probe--> PROBED --a timeout--> TIMED_OUT, with a window of one packet
 *                      '--a later frame is acknowledged--> RECOVERING --^
 *
 * Each state returns to IDLE when all is acknowledged. Once the window is full, only the timer helps, however
 * long ago the fault has ended. An idle stall is freed at once, except on a lossy link, where its small window
 * makes the next loss worse.
 *
 * Like etcd's rafthttp, peers have one connection for entries and one for other messages. They reconnect as soon
 * as they can, and drop messages while they have no connection. Cores that need ordered delivery have only one.
 * pipeline.c has the limit that applies after a power loss.
 *
 * Invariants:
 * - A connection delivers in order and at most once. A client's connection that loses a frame is reset.
 * - Every stall has a timer, and its link counts as obstructed for the timing checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/network/retransmission.h"

#include "sim/base/tcp_congestion.h"
#include "sim/base/tcp_timers.h"
#include "sim/world/faults/counts.h"
#include "sim/world/network/flow_control.h"
#include "sim/world/network/lease_connections.h"
#include "sim/world/network/pipeline.h"
#include "sim/world/network/sites.h"
#include "sim/world/programs/processes.h"

#include <assert.h>

enum {
    HEADER_BYTES = 52, /* IPv4, and TCP with timestamps. */
    ARP_HELLOS = 3, /* Linux gives up on a machine that answers no ARP request after 3 s, at the third SYN. */
};

/* etcd 3.5 has no read timeout, so TCP keepalive ends a silent connection, after nine probes. */
#define KEEPALIVE_NS (SIM_KEEPALIVE_IDLE_NS + 9 * SIM_KEEPALIVE_INTERVAL_NS)

#define IDLE_NS UINT64_C(2000000000) /* An idle stall is forgotten after this long without a drop. */

enum stall_state { STALL_IDLE, STALL_OPEN, STALL_PROBED, STALL_RECOVERING, STALL_TIMED_OUT };

struct sim_stall {
    struct sim_stall *next;  /* Of the same link. */
    struct sim_stall *older; /* In the list of all stalls. */
    struct sim_stall *newer;
    struct sim_link *link;
    struct sim_machine *sender;
    struct sim_machine *receiver;
    uint64_t connection;
    bool is_bulk;
    bool is_of_lease; /* A forwarded call of a lease, or its answer. */
    uint32_t sender_life;
    uint32_t receiver_life;

    struct sim_frame *first;
    struct sim_frame *last;
    uint32_t count;
    uint32_t sent_count; /* The first of them are in flight; sent_count <= count. */

    enum stall_state state;
    uint32_t in_flight; /* Unacknowledged packets, including those that have been delivered. */
    uint64_t oldest_ns; /* When the first of them was sent. */
    struct sim_round_trip trip;
    struct sim_congestion congestion;

    uint64_t progress_ns;
    uint32_t backoff;
    uint64_t timed_out_ns; /* When `backoff` became 1. */
    uint64_t timer;
    uint64_t timer_ns;
};

/* --- what a link drops --- */

bool sim_link_drops_size(struct sim_world *world, const struct sim_link *link, uint64_t packet_bytes)
{
    uint64_t mtu_bytes = sim_link_mtu(sim_options_of(world, link));
    if (mtu_bytes == SIM_ETHERNET_MTU_BYTES || packet_bytes <= mtu_bytes) {
        return false;
    }
    sim_count_fault(world, "oversized packet");
    return true;
}

static bool is_oversized(struct sim_world *world, const struct sim_link *link, const struct sim_frame *frame)
{
    return frame->message && sim_options_of(world, link)->mtu_bytes != 0 &&
           sim_link_drops_size(world, link, wire_encoded_size(frame->message) + HEADER_BYTES);
}

static void count_fault(struct sim_world *world, enum sim_frame_fault fault, const struct sim_frame *frame)
{
    if (frame && frame->message) {
        world->coverage.frames[fault][sim_coverage_message(frame->message)]++;
    }
}

/* Sends one packet, which carries or acknowledges `frame`; that may be NULL. TCP's checksum turns corruption
 * into loss, so both draw from corruption's random stream, which has no other use with `tcp`. */
static bool packet_passes(struct sim_machine *from, const struct sim_machine *to,
                          const struct sim_frame *frame)
{
    struct sim_world *world = from->world;
    if (!sim_retransmission_is_on(world)) {
        return true; /* network.c has applied these faults. */
    }

    const struct sim_link *link = sim_link_of(world, from->number, to->number);
    const struct sim_link_options *options = sim_options_of(world, link);
    bool is_lost = sim_random_ppm(&from->random_corrupt, options->loss_ppm);
    bool is_corrupt = sim_random_ppm(&from->random_corrupt, options->corrupt_ppm);
    if (link->is_cut || !to->is_powered) {
        return false;
    }
    if (is_lost || is_corrupt) {
        count_fault(world, is_lost ? SIM_FRAME_LOSE : SIM_FRAME_CORRUPT, frame);
        return false;
    }
    return true;
}

/* --- connections --- */

static bool are_peers(const struct sim_machine *a, const struct sim_machine *b)
{
    return a->role != SIM_ROLE_CLIENT && b->role != SIM_ROLE_CLIENT;
}

static struct sim_link *link_between(const struct sim_machine *from, const struct sim_machine *to)
{
    return sim_link_of(from->world, from->number, to->number);
}

static bool is_cut_either_way(const struct sim_machine *a, const struct sim_machine *b)
{
    return link_between(a, b)->is_cut || link_between(b, a)->is_cut;
}

uint64_t sim_silence_limit_ns(const struct sim_world *world, const struct sim_link *link)
{
    uint64_t timeout_ns = sim_options_of(world, link)->read_timeout_ns;
    return timeout_ns != 0 && timeout_ns < KEEPALIVE_NS ? timeout_ns : KEEPALIVE_NS;
}

static void note_connected(const struct sim_machine *from, const struct sim_machine *to)
{
    struct sim_link *link = link_between(from, to);
    link->connected_life = from->is_alive ? from->life : 0;
    link->connected_ns = from->world->now_ns;
}

void sim_retransmission_note_cut(struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_machine *a = world->machines[from];
    const struct sim_machine *b = world->machines[to];
    if (!is_cut_either_way(a, b)) {
        note_connected(a, b);
        note_connected(b, a);
    }
}

/* Across a cut, peers have only the connections that they opened before it. Each query opens a new one. */
static bool has_peer_connection(const struct sim_machine *sender, const struct sim_machine *receiver,
                                const struct sim_frame *frame)
{
    const struct sim_world *world = sender->world;
    if (sim_retransmission_is_on(world) && sim_is_lease_call(frame)) {
        return true; /* See lease_connections.c. */
    }
    if (!sim_retransmission_is_on(world) || !is_cut_either_way(sender, receiver)) {
        return receiver->is_powered;
    }
    const struct sim_link *link = link_between(sender, receiver);
    bool has_restarted = link->connected_life != sender->life ||
                         link_between(receiver, sender)->connected_life != receiver->life;
    bool has_timed_out = world->now_ns >= link->connected_ns + sim_silence_limit_ns(world, link);
    return frame->connection == 0 && !has_restarted && !has_timed_out;
}

/* The client repeats its handshake itself, at the intervals of a lost SYN. */
static bool is_handshake(const struct sim_frame *frame)
{
    return frame->message && (frame->message->kind == WIRE_HELLO || frame->message->kind == WIRE_WELCOME);
}

/* The link that records which connection the client has opened last. */
static struct sim_link *client_link(const struct sim_stall *stall)
{
    assert(!are_peers(stall->sender, stall->receiver));
    return stall->sender->role == SIM_ROLE_CLIENT ? stall->link
                                                  : link_between(stall->receiver, stall->sender);
}

/* A client keeps retransmitting to a restarted member, and learns of the restart from the reset. */
static bool is_closed(const struct sim_stall *stall)
{
    const struct sim_world *world = stall->sender->world;
    if (!stall->sender->is_powered || stall->sender->life != stall->sender_life) {
        return true;
    }
    if (!are_peers(stall->sender, stall->receiver)) {
        return !sim_stream_cuts(client_link(stall), stall->connection);
    }
    return (stall->receiver->life != stall->receiver_life && !stall->is_of_lease) ||
           world->now_ns >= stall->progress_ns + sim_silence_limit_ns(world, stall->link);
}

static bool is_proposal(const struct sim_frame *frame)
{
    return frame->message && frame->message->kind == WIRE_RAFT && frame->message->raft.type == RAFT_MSG_PROP;
}

static bool lacks_leader(struct sim_machine *member)
{
    struct sim_member_view view;
    sim_member_view(member->world, member->number, false, &view);
    return view.alive && view.leader == 0;
}

/* rafthttp sets forwarded proposals aside until their receiver knows a leader. A deposed leader thus passes on
 * those that reach it after a cut, although they are ahead of the new leader's first heartbeat. */
static void hand_over(struct sim_machine *receiver, struct sim_frame *frame)
{
    struct sim_world *world = receiver->world;
    bool may_wait = is_proposal(frame) && sim_retransmission_is_on(world) && sim_is_like_rafthttp(world);
    if (may_wait) { /* The core, unlike etcd, refuses a proposal that names another member than its sender. */
        frame->message->raft.from = frame->message->from;
    }
    if (may_wait && frame->attempts < UINT8_MAX && lacks_leader(receiver)) {
        frame->attempts++;
        sim_push(world, world->now_ns + receiver->options.heartbeat_ns / 2, SIM_ITEM_FRAME, frame->to, frame,
                 0);
    } else {
        sim_machine_deliver(receiver, frame);
    }
}

/* --- stalls --- */

static void append(struct sim_stall *stall, struct sim_frame *frame)
{
    frame->next = NULL;
    if (stall->count == 0) {
        stall->first = frame;
    } else {
        stall->last->next = frame;
    }
    stall->last = frame;
    stall->count++;
}

static struct sim_frame *take_first(struct sim_stall *stall)
{
    assert(stall->count > 0);
    struct sim_frame *frame = stall->first;
    stall->first = frame->next;
    stall->count--;
    return frame;
}

static void disturb(const struct sim_stall *stall)
{
    uint64_t now_ns = stall->sender->world->now_ns;
    sim_disturb(stall->sender, now_ns);
    sim_disturb(stall->receiver, now_ns);
}

static void stall_free(struct sim_world *world, struct sim_stall *stall)
{
    struct sim_stall **place = &stall->link->stalls;
    while (*place != stall) {
        place = &(*place)->next;
    }
    *place = stall->next;
    if (stall->older) {
        stall->older->newer = stall->newer;
    }
    if (stall->newer) {
        stall->newer->older = stall->older;
    } else {
        world->stalls = stall->older;
    }

    while (stall->count > 0) {
        sim_frame_free(world, take_first(stall));
    }
    if (stall->timer != 0) {
        sim_world_cancel(world, stall->timer);
    }
    sim_pool_give(world->pool, stall);
}

static void abandon(struct sim_world *world, struct sim_stall *stall)
{
    bool is_clients = !are_peers(stall->sender, stall->receiver);
    if (is_clients && sim_stream_cuts(client_link(stall), stall->connection)) {
        --*sim_stream_cuts(client_link(stall),
                           stall->connection); /* sim_stream_arrive turns its next frame into a reset. */
    }
    disturb(stall);
    stall_free(world, stall);
}

uint64_t sim_usual_round_trip_ns(const struct sim_machine *a, const struct sim_machine *b)
{
    static const uint64_t median = UINT64_MAX / 2;
    return sim_dist_at(&sim_options_of(a->world, link_between(a, b))->latency, median) +
           sim_dist_at(&sim_options_of(a->world, link_between(b, a))->latency, median) +
           2 * sim_distance_ns(a, b);
}

static uint64_t round_trip_ns(const struct sim_stall *stall)
{
    return sim_usual_round_trip_ns(stall->sender, stall->receiver);
}

static void set_timer(struct sim_world *world, struct sim_stall *stall, uint64_t delay_ns,
                      void (*fire)(void *))
{
    if (stall->timer != 0) {
        sim_world_cancel(world, stall->timer);
    }
    stall->timer_ns = world->now_ns + delay_ns;
    stall->timer = sim_world_at(world, stall->timer_ns, fire, stall);
}

static void on_timeout(void *context);
static void on_acknowledgement(void *context);

/* With keepalive, gRPC sets TCP_USER_TIMEOUT to the timeout of a ping, so a client waits only that long for the
 * acknowledgement of any data. Linux counts from the first timeout (retrans_stamp). A client of a real server sets the same option in sim/servers/etcd/session.c. */
static uint64_t user_deadline_ns(const struct sim_stall *stall)
{
    bool has_keepalive =
        stall->sender->role == SIM_ROLE_CLIENT && stall->sender->as_client.ping_timeout_ns != UINT64_MAX;
    return has_keepalive && stall->backoff > 0
               ? stall->timed_out_ns + stall->sender->as_client.ping_timeout_ns
               : UINT64_MAX;
}

static void await_timeout(struct sim_world *world, struct sim_stall *stall)
{
    struct sim_random phase; /* Each machine's timer wheel has its own. */
    sim_random_init(&phase, world->seed, stall->sender->number, stall->sender_life + 1, SIM_FOR_CORRUPT);
    uint64_t uptime_ns = world->now_ns + sim_random_below(&phase, SIM_TCP_TIMEOUT_MAX_NS);

    uint64_t timeout_ns = sim_tcp_backed_off(sim_round_trip_timeout(&stall->trip), stall->backoff);
    uint64_t probe_ns = sim_round_trip_probe_delay(&stall->trip, stall->in_flight);
    if (stall->state == STALL_OPEN && probe_ns < timeout_ns) {
        timeout_ns = probe_ns;
    }

    uint64_t deadline_ns = user_deadline_ns(stall);
    uint64_t left_ns = deadline_ns > world->now_ns ? deadline_ns - world->now_ns : 0;
    set_timer(world, stall, sim_tcp_timer_delay(uptime_ns, timeout_ns < left_ns ? timeout_ns : left_ns),
              on_timeout);
}

/* Small frames share a segment, so one packet carries all that are in flight. Returns whether all arrived. */
static bool resend(struct sim_world *world, struct sim_stall *stall)
{
    assert(stall->sent_count <= stall->count);
    if (stall->link->is_held || !packet_passes(stall->sender, stall->receiver, stall->first)) {
        return false;
    }
    for (; stall->sent_count > 0; stall->sent_count--) {
        /* An injection point can cut the link between two frames. */
        if (stall->link->is_cut || is_oversized(world, stall->link, stall->first)) {
            return false;
        }
        disturb(stall);
        struct sim_frame *frame = take_first(stall);
        if (stall->is_of_lease && stall->receiver->life != stall->receiver_life) {
            sim_network_reset(world, frame->to, frame->from, frame->connection);
            sim_frame_free(world, frame);
        } else {
            hand_over(stall->receiver, frame);
        }
    }
    return true;
}

static bool is_lossy(const struct sim_world *world, const struct sim_link *link)
{
    const struct sim_link_options *options = sim_options_of(world, link);
    return options->loss_ppm != 0 || options->corrupt_ppm != 0;
}

static void on_idle(void *context)
{
    struct sim_stall *stall = context;
    assert(stall->count == 0);
    stall->timer = 0;
    stall_free(stall->sender->world, stall);
}

/* All that was in flight is acknowledged, `trip_ns` after it was sent. May free the stall. */
static void acknowledge(struct sim_world *world, struct sim_stall *stall, uint64_t trip_ns)
{
    assert(stall->sent_count == 0);
    sim_round_trip_sample(&stall->trip, trip_ns, true);
    if (stall->state != STALL_RECOVERING) {
        sim_congestion_grow(&stall->congestion, stall->in_flight, stall->in_flight, world->now_ns);
    }
    stall->backoff = 0;
    stall->in_flight = 0;
    stall->progress_ns = world->now_ns;

    if (stall->count > 0) {
        stall->state = STALL_OPEN;
        stall->sent_count = stall->count;
        stall->in_flight = 1;
        stall->oldest_ns = world->now_ns;
        set_timer(world, stall, round_trip_ns(stall), on_acknowledgement);
    } else if (!is_lossy(world, stall->link) &&
               !is_lossy(world, link_between(stall->receiver, stall->sender))) {
        stall_free(world, stall);
    } else if (stall->state != STALL_IDLE) {
        stall->state = STALL_IDLE;
        set_timer(world, stall, IDLE_NS, on_idle);
    }
}

static void begin_repair(struct sim_stall *stall, enum stall_state state)
{
    if (stall->state == STALL_OPEN || stall->state == STALL_PROBED) {
        sim_congestion_reduce(&stall->congestion);
    }
    stall->state = state;
}

static void retransmit(struct sim_world *world, struct sim_stall *stall)
{
    if (is_closed(stall)) {
        abandon(world, stall);
    } else if (resend(world, stall) && packet_passes(stall->receiver, stall->sender, NULL)) {
        acknowledge(world, stall, round_trip_ns(stall));
    } else {
        await_timeout(world, stall);
    }
}

/* The probe repeats the last packet. If an earlier one is missing, it only reveals that. */
static void probe(struct sim_world *world, struct sim_stall *stall)
{
    stall->state = STALL_PROBED;
    if (stall->sent_count <= 1 || stall->in_flight == 1) {
        retransmit(world, stall);
    } else if (packet_passes(stall->sender, stall->receiver, stall->last) &&
               packet_passes(stall->receiver, stall->sender, NULL)) {
        begin_repair(stall, STALL_RECOVERING);
        set_timer(world, stall, round_trip_ns(stall), on_acknowledgement);
    } else {
        await_timeout(world, stall);
    }
}

/* The acknowledgement has revealed a loss, or lets the sender go on after a timeout. */
static void on_acknowledgement(void *context)
{
    struct sim_stall *stall = context;
    stall->timer = 0;
    retransmit(stall->sender->world, stall);
}

void sim_retransmission_refuse(struct sim_machine *sender, const struct sim_machine *receiver,
                               uint64_t connection)
{
    if (sender->is_alive) {
        struct sim_frame *reset =
            sim_frame_new(sender->world, receiver->number, sender->number, connection, NULL);
        sim_machine_input(sender, &(struct sim_work){.kind = SIM_WORK_FRAME, .frame = reset});
    }
}

/* ETIMEDOUT */
static void give_up(struct sim_world *world, struct sim_stall *stall)
{
    const struct sim_stall ended = *stall;
    abandon(world, stall);
    sim_retransmission_refuse(ended.sender, ended.receiver, ended.connection);
}

static void on_timeout(void *context)
{
    struct sim_stall *stall = context;
    struct sim_world *world = stall->sender->world;
    stall->timer = 0;
    assert(stall->state != STALL_IDLE);
    bool is_over = stall->backoff == SIM_TCP_DATA_RETRIES || world->now_ns >= user_deadline_ns(stall);
    if (stall->state == STALL_OPEN) {
        probe(world, stall);
    } else if (is_over && !is_closed(stall)) {
        give_up(world, stall);
    } else {
        begin_repair(stall, STALL_TIMED_OUT);
        stall->congestion.window = 1;
        stall->in_flight = 1;
        stall->timed_out_ns = stall->backoff == 0 ? world->now_ns : stall->timed_out_ns;
        stall->backoff++;
        retransmit(world, stall);
    }
}

static bool is_bulk(const struct sim_world *world, const struct sim_link *link, const struct sim_frame *frame)
{
    return sim_is_like_rafthttp(world) && sim_flow_is_bulk(link, frame);
}

static struct sim_stall *stall_new(struct sim_world *world, struct sim_link *link,
                                   const struct sim_frame *frame)
{
    struct sim_stall *stall = sim_pool_take(world->pool, sizeof *stall);
    *stall = (struct sim_stall){
        .next = link->stalls,
        .older = world->stalls,
        .link = link,
        .sender = world->machines[frame->from],
        .receiver = world->machines[frame->to],
        .connection = frame->connection,
        .is_bulk = is_bulk(world, link, frame),
        .is_of_lease = sim_is_lease_call(frame),
        .sender_life = world->machines[frame->from]->life,
        .receiver_life = world->machines[frame->to]->life,
        .progress_ns = world->now_ns,
    };
    if (sim_retransmission_is_on(world) && is_cut_either_way(stall->sender, stall->receiver)) {
        stall->progress_ns = link->connected_ns;
    }
    link->stalls = stall;
    if (world->stalls) {
        world->stalls->newer = stall;
    }
    world->stalls = stall;
    sim_congestion_init(&stall->congestion);
    sim_round_trip_sample(&stall->trip, round_trip_ns(stall), false);
    stall->trip.margin_ns = SIM_TCP_TIMEOUT_MIN_NS; /* As after many equal samples. */
    return stall;
}

/* Once a cut has healed, the reader's next keepalive probe is answered. The connection then survives, although its
 * data still waits for the retransmission timer. */
static void answer_keepalive(const struct sim_world *world, struct sim_stall *stall)
{
    bool has_probe_left = world->now_ns < stall->progress_ns + KEEPALIVE_NS - SIM_KEEPALIVE_INTERVAL_NS;
    bool passes = stall->receiver->is_powered && !is_cut_either_way(stall->sender, stall->receiver) &&
                  !stall->link->is_held && sim_options_of(world, stall->link)->loss_ppm < 1000000;
    if (sim_retransmission_is_on(world) && sim_silence_limit_ns(world, stall->link) == KEEPALIVE_NS &&
        has_probe_left && passes) {
        stall->progress_ns = world->now_ns;
    }
}

/* Also frees those of closed connections, whose frames would occupy the link's queue and window. */
static struct sim_stall *find_stall(struct sim_world *world, struct sim_link *link,
                                    const struct sim_frame *frame)
{
    struct sim_stall *found = NULL;
    struct sim_stall *next = NULL;
    for (struct sim_stall *stall = link->stalls; stall; stall = next) {
        next = stall->next;
        answer_keepalive(world, stall);
        if (is_closed(stall)) {
            abandon(world, stall);
        } else if (stall->connection == frame->connection && stall->is_bulk == is_bulk(world, link, frame)) {
            assert(!found);
            found = stall;
        }
    }
    return found;
}

/* The packet or its acknowledgement was dropped. */
static void note_unacknowledged(struct sim_world *world, struct sim_stall *stall)
{
    if (stall->state == STALL_IDLE) {
        stall->state = STALL_OPEN;
        stall->oldest_ns = world->now_ns;
    }
    stall->in_flight++;
    if (stall->state == STALL_OPEN && stall->in_flight <= 2) { /* A second packet advances the probe. */
        await_timeout(world, stall);
    }
}

/* A frame's first transmission. `stall` is NULL if all earlier frames are acknowledged. */
static void transmit(struct sim_world *world, struct sim_stall *stall, struct sim_frame *frame)
{
    struct sim_machine *sender = world->machines[frame->from];
    struct sim_machine *receiver = world->machines[frame->to];
    struct sim_link *link = link_between(sender, receiver);
    bool arrives =
        !frame->met_cut && packet_passes(sender, receiver, frame) && !is_oversized(world, link, frame);
    if (is_handshake(frame) && !arrives) {
        bool is_unresolved = frame->message->kind == WIRE_HELLO && !receiver->is_powered &&
                             link->stream == frame->connection && link->hello_count >= ARP_HELLOS;
        if (is_unresolved) {
            sim_retransmission_refuse(sender, receiver, frame->connection);
        }
        sim_frame_free(world, frame);
        return;
    }

    bool is_acknowledged = arrives && (is_handshake(frame) || packet_passes(receiver, sender, frame));
    if (!stall && !is_acknowledged) {
        stall = stall_new(world, link, frame);
    }
    if (!is_acknowledged) {
        note_unacknowledged(world, stall);
    }
    if (arrives && (!stall || stall->count == 0)) {
        if (stall && is_acknowledged) {
            uint64_t waited_ns = stall->state == STALL_OPEN ? world->now_ns - stall->oldest_ns : 0;
            stall->in_flight++;
            acknowledge(world, stall, waited_ns + round_trip_ns(stall));
        }
        hand_over(receiver, frame);
        return;
    }

    append(stall, frame);
    stall->sent_count++;
    disturb(stall);
    uint64_t delay_ns = round_trip_ns(stall);
    bool can_repair = is_acknowledged && !is_oversized(world, link, stall->first);
    if (can_repair && world->now_ns + delay_ns < stall->timer_ns) {
        begin_repair(stall, STALL_RECOVERING);
        set_timer(world, stall, delay_ns, on_acknowledgement);
    }
}

void sim_retransmission_arrive(struct sim_world *world, struct sim_frame *frame)
{
    assert(!frame->is_packet);
    struct sim_machine *sender = world->machines[frame->from];
    struct sim_machine *receiver = world->machines[frame->to];
    if (sim_retransmission_is_on(world) && sim_is_lease_call(frame) &&
        !sim_lease_call_connect(world, frame)) {
        return;
    }
    if (frame->attempts > 0) { /* It has crossed the link before, and was set aside. */
        hand_over(receiver, frame);
        return;
    }

    struct sim_stall *stall = find_stall(world, link_between(sender, receiver), frame);
    if (!stall && are_peers(sender, receiver) && !has_peer_connection(sender, receiver, frame)) {
        sim_frame_free(world, frame);
    } else if (stall && (stall->in_flight >= stall->congestion.window || stall->sent_count < stall->count)) {
        append(stall, frame);
        disturb(stall);
    } else {
        transmit(world, stall, frame);
    }
}

uint64_t sim_retransmission_latest_ns(const struct sim_world *world)
{
    if (sim_world_can(world, SIM_CAN_PROCESSES)) {
        return sim_connections_retransmission_ns(world);
    }

    uint64_t latest_ns = sim_pipeline_latest_ns(world);
    for (const struct sim_stall *stall = world->stalls; stall; stall = stall->older) {
        bool is_reachable = stall->receiver->is_powered && !is_cut_either_way(stall->sender, stall->receiver);
        if (stall->backoff > 0 && is_reachable && !is_closed(stall) && stall->timer_ns > latest_ns) {
            latest_ns = stall->timer_ns;
        }
    }
    return latest_ns;
}

void sim_retransmission_release(struct sim_world *world)
{
    while (world->stalls) {
        stall_free(world, world->stalls);
    }
}
