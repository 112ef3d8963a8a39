/* The network between machines.
 *
 * Fault model. Each directed link delays what it carries by a draw from its
 * distribution and keeps order: a frame arrives when its own delay is over, and
 * not before the one sent ahead of it, unless a `reorder` draw lets it overtake.
 * Where bandwidth is short, frames leave one after the other, each taking its
 * encoded size; a link has `queue` frames under way at most (those that a paused or
 * busy receiver has not taken are among them), and what is sent beyond is lost. The
 * pieces of a snapshot are not counted: they have a connection of their own, and their
 * sender waits for its window. flow_control.c has the exceptions to order, queue and window.
 * Raft's own messages are datagrams: they may be lost or come twice. Everything
 * else (forwarded proposals, snapshots, clients) is a stream: in order and once; a
 * loss costs it a retransmission of 200 ms. A cut, one way, loses what is under way
 * and what is sent until it heals, silently. A client's stream is broken by it for
 * good: whoever hears of the other again learns that first. A member is told when
 * `window` bytes are under way to a client, or in pieces of a snapshot to a member, that
 * has not taken them (it is paused, or its link is slow): what can wait then waits. A
 * process that dies resets its connections; a machine without power says nothing, and
 * what clients have sent to it comes again until it is back. Corruption flips one
 * to three bits of the encoded frame; the receiver's checksum refuses it, which loses
 * a datagram and breaks a stream, as does a full queue. What is kept: nothing is
 * delivered that was not sent, and nothing is altered. With `tcp`, the default, retransmission.c
 * decides instead what cuts, loss and corruption do. Raft's messages can still come twice or overtake.
 *
 * Draws come from the sender's stream, two for each frame, whatever the
 * options: switching a fault off moves nothing else. Corruption has a stream of its
 * own and draws while it is on. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/client/lease_reader.h"
#include "sim/world/ending/ending.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/faults/text.h"
#include "sim/world/network/flow_control.h"
#include "sim/world/network/message_faults.h"
#include "sim/world/network/message_type.h"
#include "sim/world/network/pipeline.h"
#include "sim/world/network/port_cut.h"
#include "sim/world/network/retransmission.h"
#include "sim/world/network/sites.h"

#include <assert.h>

enum { RETRANSMIT_NS = 200000000 };

struct sim_link *sim_link_of(const struct sim_world *world, uint32_t from, uint32_t to)
{
    if (to <= world->member_count || sim_is_app_number(from)) {
        return &world->machines[from]->out[to];
    }
    assert(from <= world->member_count || sim_is_app_number(to));
    return &world->machines[to]->in[from];
}

const struct sim_link_options *sim_options_of(const struct sim_world *world, const struct sim_link *link)
{
    return link->options == 0 ? &world->options.network : &world->links[link->options - 1];
}

struct sim_frame *sim_frame_new(struct sim_world *world, uint32_t from, uint32_t to, uint64_t connection,
                                const struct wire_message *message)
{
    size_t head = (sizeof(struct sim_frame) + 15) & ~(size_t)15;
    size_t size = head + (message ? wire_flat_size(message) : 0);
    struct sim_frame *frame = sim_pool_take(world->pool, size);
    *frame = (struct sim_frame){
        .size_bytes = (uint32_t)size,
        .from = from,
        .to = to,
        .connection = connection,
        .is_reset = !message,
    };
    if (message) {
        frame->message = wire_flatten(message, (unsigned char *)frame + head);
        frame->is_datagram = sim_world_can(world, SIM_CAN_DATAGRAMS) &&
                             sim_coverage_is_datagram(sim_coverage_message(message));
    }
    return frame;
}

void sim_frame_free(struct sim_world *world, struct sim_frame *frame)
{
    if (frame->is_waiting) {
        sim_link_of(world, frame->from, frame->to)->waiting--;
    }
    if (frame->is_windowed) {
        sim_link_of(world, frame->from, frame->to)->window -= frame->size_bytes;
    }
    sim_pool_give(world->pool, frame);
}

void sim_frame_window(struct sim_world *world, struct sim_frame *frame)
{
    frame->is_windowed = true;
    sim_link_of(world, frame->from, frame->to)->window += frame->size_bytes;
}

static struct sim_frame *packet_new(struct sim_world *world, uint32_t from, uint32_t to,
                                    struct base_bytes bytes)
{
    size_t size = sizeof(struct sim_frame) + bytes.size;
    struct sim_frame *frame = sim_pool_take(world->pool, size);
    *frame = (struct sim_frame){
        .size_bytes = (uint32_t)size, .from = from, .to = to, .is_datagram = true, .is_packet = true};
    memcpy(frame + 1, bytes.data, bytes.size);
    return frame;
}

struct base_bytes sim_packet_bytes(const struct sim_frame *frame)
{
    return (struct base_bytes){(const uint8_t *)(frame + 1), frame->size_bytes - sizeof *frame};
}

static bool is_metered(const struct sim_world *world, uint32_t from, uint32_t to)
{
    return !sim_is_lease_reader(world, from) && !sim_is_lease_reader(world, to);
}

void sim_packet_send(struct sim_world *world, uint32_t from, uint32_t to, uint32_t flow,
                     struct base_bytes bytes)
{
    if (is_metered(world, from, to)) {
        world->cost.bytes += bytes.size;
    }
    struct sim_frame *frame = packet_new(world, from, to, bytes);
    frame->connection = flow;
    sim_network_send(world, frame);
}

/* Checkers cannot interpret the fields of every target's peer messages. */
static bool is_opaque(const struct sim_world *world, const struct wire_message *message)
{
    return message->kind == WIRE_RAFT && !sim_world_can(world, SIM_CAN_RAFT_MESSAGES);
}

static void emit_send(struct sim_world *world, const struct sim_frame *frame)
{
    const struct wire_message *message = frame->message;
    if (message->kind == WIRE_RAFT) {
        const struct raft_message *raft = &message->raft;
        if (world->is_healed) {
            sim_ending_see_message(world, frame->from, frame->to, raft);
        }
        world->recorder.message = raft;
        sim_emit(world, SIM_EVENT_SEND, frame->from,
                 (uint64_t[]){frame->to, sim_event_message_type(raft), raft->term, raft->index,
                              raft->commit});
    } else {
        sim_emit(world, SIM_EVENT_SEND_STREAM, frame->from, (uint64_t[]){frame->to, message->kind});
    }
}

static void befall(struct sim_world *world, enum sim_frame_fault fault, const struct sim_frame *frame)
{
    if (frame->message) {
        world->coverage.frames[fault][sim_coverage_message(frame->message)]++;
    } else if (frame->is_packet && sim_is_injected(SIM_FAULT_COUNT + fault)) {
        sim_count_fault(world, sim_frame_fault_text(fault));
    }
}

void sim_network_lose(struct sim_world *world, struct sim_frame *frame)
{
    if (!frame->is_packet) { /* TCP retransmits, so a lost packet is not a lost message. */
        sim_emit(world, SIM_EVENT_LOSE, frame->from,
                 (uint64_t[]){frame->to, frame->message ? (uint64_t)frame->message->kind : WIRE_KIND_COUNT});
    }
    sim_frame_free(world, frame);
}

static bool ppm_of(uint64_t draw, uint32_t shift, uint32_t ppm)
{
    uint64_t part = (draw >> shift) & 0xfffff; /* 20 bits */
    return part * 1000000 < (uint64_t)ppm << 20;
}

static bool is_counted(const struct sim_frame *frame)
{
    return frame->message ? frame->message->kind != WIRE_SNAPSHOT_CHUNK : frame->is_packet;
}

static void push(struct sim_world *world, struct sim_link *link, struct sim_frame *frame, uint64_t arrival_ns,
                 bool overtakes)
{
    if (!overtakes) {
        if (arrival_ns < link->last_arrival_ns) {
            arrival_ns = link->last_arrival_ns;
        }
        link->last_arrival_ns = arrival_ns;
        if (link->bulk_free_ns == 0 || !sim_flow_is_bulk(link, frame)) {
            link->control_arrival_ns = arrival_ns;
        }
    }
    if (is_counted(frame)) {
        frame->is_waiting = true;
        link->waiting++;
    }
    sim_push(world, arrival_ns, SIM_ITEM_FRAME, frame->to, frame, 0);
}

/* Keeps order with everything except entries and snapshots. */
static void push_ahead(struct sim_world *world, struct sim_link *link, struct sim_frame *frame,
                       uint64_t arrival_ns)
{
    if (link->control_arrival_ns < arrival_ns) {
        link->control_arrival_ns = arrival_ns;
    }
    if (link->last_arrival_ns < arrival_ns) {
        link->last_arrival_ns = arrival_ns;
    }
    push(world, link, frame, link->control_arrival_ns, true);
}

/* A message as a socket would carry it; the caller releases it. */
static struct base_buffer encoded(struct sim_world *world, const struct wire_message *message)
{
    struct base_buffer bytes = {0};
    base_buffer_init(&bytes, sim_heap_allocator(world->client_heap));
    wire_encode(message, &bytes);
    return bytes;
}

/* Flip one to three bits, each another one. */
static void flip(struct sim_random *random, struct base_buffer *bytes)
{
    uint64_t flipped[3] = {UINT64_MAX, UINT64_MAX, UINT64_MAX};
    uint64_t count = sim_random_between(random, 1, 3);
    for (uint64_t i = 0; i < count; i++) {
        uint64_t bit = sim_random_below(random, bytes->size * 8);
        while (bit == flipped[0] || bit == flipped[1]) {
            bit = (bit + 1) % (bytes->size * 8);
        }
        flipped[i] = bit;
        bytes->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
    }
}

/* The frame with some of its bits flipped, as its receiver's decoder will find it. */
static struct sim_frame *corrupted(struct sim_world *world, struct sim_frame *frame)
{
    if (frame->is_packet) {
        frame->is_corrupt = true;
        return frame;
    }
    struct base_buffer bytes = encoded(world, frame->message);
    struct base_arena arena = {0};
    struct wire_message altered;
    base_arena_init(&arena, sim_heap_allocator(world->client_heap));
    flip(&world->machines[frame->from]->random_corrupt, &bytes);
    if (wire_decode(base_buffer_view(&bytes), &arena, &altered) != BASE_OK) {
        frame->is_corrupt = true;
    } else { /* A checksum that sees nothing lets another message through. */
        struct sim_frame *other = sim_frame_new(world, frame->from, frame->to, frame->connection, &altered);
        other->cuts = frame->cuts;
        if (frame->is_windowed) {
            sim_frame_window(world, other);
        }
        sim_frame_free(world, frame);
        frame = other;
    }
    base_arena_release(&arena);
    base_buffer_release(&bytes);
    return frame;
}

/* How often either direction between a client and a member has been cut. */
static uint32_t stream_cuts(const struct sim_world *world, uint32_t client, uint32_t member)
{
    return sim_link_of(world, client, member)->cuts + sim_link_of(world, member, client)->cuts;
}

uint32_t *sim_stream_cuts(struct sim_link *link, uint64_t connection)
{
    if (link->stream == connection) {
        return &link->stream_cuts;
    }
    if (link->old_stream == connection) {
        return &link->old_stream_cuts;
    }
    return NULL;
}

/* Records which connections a client has to a member. */
static void follow_stream(struct sim_world *world, struct sim_link *link, const struct sim_frame *frame)
{
    if (frame->message->kind == WIRE_GOODBYE && sim_is_member(world->machines[frame->from])) {
        struct sim_link *from_client = sim_link_of(world, frame->to, frame->from);
        from_client->is_draining |= from_client->stream == frame->connection;
    }
    if (frame->message->kind != WIRE_HELLO) {
        return;
    }

    if (link->stream != frame->connection) {
        if (link->is_draining) {
            link->old_stream = link->stream;
            link->old_stream_cuts = link->stream_cuts;
        }
        link->is_draining = false;
        link->hello_count = 0;
    }
    link->stream = frame->connection;
    link->stream_cuts = stream_cuts(world, frame->from, frame->to);
    link->hello_count++;
}

bool sim_stream_is_whole(const struct sim_world *world, uint32_t client, uint32_t member)
{
    return sim_link_of(world, client, member)->stream_cuts == stream_cuts(world, client, member);
}

/* Both ends of the stream that a frame belongs to learn that it is broken. */
static void break_stream(struct sim_world *world, const struct sim_frame *frame)
{
    sim_network_reset(world, frame->from, frame->to, frame->connection);
    sim_network_reset(world, frame->to, frame->from, frame->connection);
}

/* The link has as much under way as it can. */
static void overflow(struct sim_world *world, struct sim_frame *frame)
{
    if (!frame->is_datagram) {
        break_stream(world, frame);
    }
    befall(world, SIM_FRAME_OVERFLOW, frame);
    sim_disturb(world->machines[frame->from], world->now_ns);
    sim_disturb(world->machines[frame->to], world->now_ns);
    sim_network_lose(world, frame);
}

/* On its way, once or twice. */
void sim_network_travel(struct sim_world *world, struct sim_link *link, struct sim_frame *frame,
                        uint64_t latency_ns, uint64_t draw)
{
    const struct sim_link_options *options = sim_options_of(world, link);
    uint64_t left_ns = world->now_ns;
    bool is_limited = options->bandwidth_bytes != 0 || link->free_ns > left_ns;
    enum sim_departure departure =
        is_limited ? sim_flow_depart(world, link, frame, &left_ns) : SIM_DEPARTS_IN_ORDER;
    if (departure == SIM_DEPARTS_NEVER || !sim_pipeline_depart(world, link, frame, &left_ns)) {
        sim_network_lose(world, frame);
        return;
    }
    sim_flow_start_slowly(world, link, frame, &left_ns);
    uint64_t arrival_ns = left_ns + latency_ns;
    bool is_lossless = sim_retransmission_is_on(world); /* retransmission.c applies loss and corruption. */
    bool is_lost = !is_lossless && ppm_of(draw, 0, options->loss_ppm);
    bool is_doubled = frame->is_datagram && ppm_of(draw, 20, options->duplicate_ppm);
    bool overtakes = frame->is_datagram && ppm_of(draw, 40, options->reorder_ppm);
    if (is_lost) {
        befall(world, SIM_FRAME_LOSE, frame);
    }
    if (overtakes && arrival_ns < link->last_arrival_ns) {
        befall(world, SIM_FRAME_OVERTAKE, frame);
    }
    if (is_lost && frame->is_datagram) {
        sim_network_lose(world, frame);
        return;
    }
    if (is_lost) {
        arrival_ns += RETRANSMIT_NS;
    }
    struct sim_frame *twin = NULL;
    if (is_doubled) {
        befall(world, SIM_FRAME_DOUBLE, frame);
        twin = frame->is_packet
                   ? packet_new(world, frame->from, frame->to, sim_packet_bytes(frame))
                   : sim_frame_new(world, frame->from, frame->to, frame->connection, frame->message);
        twin->cuts = frame->cuts;
        twin->met_cut = frame->met_cut;
    }
    if (!is_lossless && options->corrupt_ppm > 0 && !frame->is_reset &&
        sim_random_ppm(&world->machines[frame->from]->random_corrupt, options->corrupt_ppm)) {
        befall(world, SIM_FRAME_CORRUPT, frame);
        frame = corrupted(world, frame);
    }
    if (departure == SIM_DEPARTS_AHEAD && !overtakes) {
        push_ahead(world, link, frame, arrival_ns);
    } else {
        push(world, link, frame, arrival_ns, overtakes);
    }
    if (twin) {
        push(world, link, twin, arrival_ns + latency_ns, true);
    }
}

void sim_network_send(struct sim_world *world, struct sim_frame *frame)
{
    struct sim_machine *sender = world->machines[frame->from];
    struct sim_link *link = sim_link_of(world, frame->from, frame->to);
    const struct sim_link_options *options = sim_options_of(world, link);
    uint64_t latency_ns = sim_dist_draw(&options->latency, &sender->random_network) +
                          sim_distance_ns(sender, world->machines[frame->to]);
    uint64_t draw = sim_random_u64(&sender->random_network);
    bool is_counted = is_metered(world, frame->from, frame->to);
    world->cost.messages += is_counted;
    if (frame->message) {
        world->cost.bytes += is_counted ? wire_encoded_size(frame->message) : 0;
        emit_send(world, frame);
        if (sim_is_member(sender) && !is_opaque(world, frame->message)) {
            check_send(world->check, world->now_ns, frame->from, frame->to, frame->message);
        }
    }
    if (!world->message_faults || !sim_message_faults_take(world, frame, latency_ns, draw)) {
        sim_network_route(world, frame, latency_ns, draw);
    }
}

void sim_network_route(struct sim_world *world, struct sim_frame *frame, uint64_t latency_ns, uint64_t draw)
{
    struct sim_link *link = sim_link_of(world, frame->from, frame->to);
    const struct sim_link_options *options = sim_options_of(world, link);
    frame->cuts = link->cuts;
    if (frame->message) {
        follow_stream(world, link, frame);
    }
    if (link->is_cut && sim_retransmission_is_on(world)) {
        befall(world, SIM_FRAME_SEVER, frame);
        frame->met_cut = true;
    }
    if ((link->is_cut && !frame->met_cut) || sim_port_cut_drops(link, frame)) {
        befall(world, SIM_FRAME_SEVER, frame);
        sim_network_lose(world, frame);
    } else if (link->waiting + link->held_count >= options->queue_frames && is_counted(frame) &&
               !sim_flow_has_backpressure(world, link, frame)) {
        overflow(world, frame);
    } else if (link->is_held) {
        sim_dam_keep(world, link, frame, latency_ns, draw);
    } else {
        sim_network_travel(world, link, frame, latency_ns, draw);
    }
}

void sim_network_reset(struct sim_world *world, uint32_t from, uint32_t to, uint64_t connection)
{
    sim_network_send(world, sim_frame_new(world, from, to, connection, NULL));
}

/* Was a client's stream cut since it was opened, or is it none of its any more? */
static bool is_broken(const struct sim_world *world, const struct sim_frame *frame)
{
    if (frame->connection == 0) {
        return false;
    }
    bool is_from_client = !sim_is_member(world->machines[frame->from]);
    uint32_t client = is_from_client ? frame->from : frame->to;
    uint32_t member = is_from_client ? frame->to : frame->from;
    struct sim_link *link = sim_link_of(world, client, member);
    const uint32_t *cuts = sim_stream_cuts(link, frame->connection);
    if (!cuts) {
        /* It has opened another since, and its last word on this one may be lost. */
        return link->stream != 0 && !sim_is_member(world->machines[frame->to]);
    }
    return *cuts != stream_cuts(world, client, member);
}

bool sim_stream_arrive(struct sim_world *world, struct sim_frame *frame)
{
    if (frame->is_reset) {
        return true;
    }
    if (frame->is_corrupt) {
        sim_emit(world, SIM_EVENT_REFUSE, frame->to, (uint64_t[]){frame->from, frame->message->kind});
        if (frame->is_datagram) {
            return false;
        }
    } else if (!is_broken(world, frame)) {
        return true;
    }
    /* The other end learns by a message, this one now. */
    sim_network_reset(world, frame->to, frame->from, frame->connection);
    frame->message = NULL;
    frame->is_reset = true;
    return true;
}

bool sim_frame_is_lost(const struct sim_world *world, const struct sim_frame *frame)
{
    const struct sim_link *link = sim_link_of(world, frame->from, frame->to);
    return link->is_cut || link->cuts != frame->cuts || sim_port_cut_drops(link, frame);
}

static void cut_one(struct sim_world *world, uint32_t a, uint32_t b)
{
    struct sim_link *link = sim_link_of(world, a, b);
    sim_link_claim(world, a, b, SIM_LINK_CUT);
    if (!link->is_cut) {
        if (sim_retransmission_is_on(world)) {
            sim_retransmission_note_cut(world, a, b);
        } else {
            link->cuts++;
            link->last_arrival_ns = 0; /* What was in flight is lost: nothing waits for it. */
            link->control_arrival_ns = 0;
        }
        link->is_cut = true;
        sim_emit(world, SIM_EVENT_CUT, 0, (uint64_t[]){a, b});
        sim_cover(world->machines[a], SIM_FAULT_CUT);
        sim_disturb(world->machines[b], world->now_ns);
    }
}

static void heal_one(struct sim_world *world, uint32_t a, uint32_t b)
{
    struct sim_link *link = sim_link_of(world, a, b);
    if (link->is_cut || link->cut_ports[0] != 0) {
        link->is_cut = false;
        sim_link_drop_claims(world, a, b, SIM_LINK_CUT);
        memset(link->cut_ports, 0, sizeof link->cut_ports);
        sim_disturb(world->machines[a], world->now_ns);
        sim_disturb(world->machines[b], world->now_ns);
        sim_emit(world, SIM_EVENT_HEAL, 0, (uint64_t[]){a, b});
    }
}

bool sim_has_link(const struct sim_world *world, sim_machine_number a, sim_machine_number b)
{
    return a != b && (a <= world->member_count || b <= world->member_count || sim_is_app_number(a) ||
                      sim_is_app_number(b));
}

void sim_each_link(struct sim_world *world, void (*visit)(struct sim_world *world, uint32_t a, uint32_t b))
{
    for (const struct sim_machine *a = NULL; (a = sim_machine_next(world, a));) {
        for (const struct sim_machine *b = NULL; (b = sim_machine_next(world, b));) {
            if (sim_has_link(world, a->number, b->number)) {
                visit(world, a->number, b->number);
            } else if (a != b) {
                b = world->machines[world->machine_count]; /* Both are clients, so skip all others too. */
            }
        }
    }
}

uint64_t sim_network_backlog_ns(const struct sim_world *world)
{
    uint64_t latest_ns = sim_retransmission_latest_ns(world);
    for (uint32_t a = 1; a <= world->member_count; a++) {
        for (uint32_t b = 1; b <= world->member_count; b++) {
            if (a != b && sim_link_of(world, a, b)->last_arrival_ns > latest_ns) {
                latest_ns = sim_link_of(world, a, b)->last_arrival_ns;
            }
        }
    }
    return latest_ns;
}

void sim_network_heal(struct sim_world *world)
{
    sim_each_link(world, heal_one);
    sim_fault_undo(world, SIM_UNDO_HEAL, 0);
    sim_each_link(world, sim_release_link);
    sim_message_faults_heal(world);
}

void sim_heal(struct sim_world *world)
{
    sim_network_heal(world);
}

void sim_cut(struct sim_world *world, sim_machine_number a, sim_machine_number b)
{
    sim_fault_set(world, SIM_KIND_CUT, a, b, true);
    cut_one(world, a, b);
}

static bool is_cut_by_isolation(sim_machine_number victim, const struct sim_machine *other)
{
    bool are_apps = sim_is_app_number(victim) && sim_is_app_number(other->number);
    return other->number != victim && (sim_is_member(other) || are_apps);
}

void sim_isolate(struct sim_world *world, sim_machine_number member)
{
    sim_count_miss(world, SIM_KIND_ISOLATE); /* Unless it has a link, below. */
    struct sim_machine_set others = {0};
    for (const struct sim_machine *other = NULL; (other = sim_machine_next(world, other));) {
        if (is_cut_by_isolation(member, other)) {
            sim_machine_set_add(&others, other->number);
        }
    }
    if (sim_machine_set_count(&others) > 0) {
        sim_fault_isolate(sim_machine_at(world, member), others);
    }

    for (const struct sim_machine *other = NULL; (other = sim_machine_next(world, other));) {
        if (is_cut_by_isolation(member, other)) {
            cut_one(world, member, other->number);
            cut_one(world, other->number, member);
        }
    }
}

void sim_partition(struct sim_world *world, const uint32_t *groups, uint32_t machine_count)
{
    bool replaces_cuts = world->faults->link_owners.current == 0;
    sim_fault_partition(world, groups, machine_count);
    for (const struct sim_machine *from = NULL; (from = sim_machine_next(world, from));) {
        for (const struct sim_machine *to = NULL; (to = sim_machine_next(world, to));) {
            uint32_t a = from->number;
            uint32_t b = to->number;
            if (!sim_has_link(world, a, b)) {
                continue;
            }
            uint32_t group_a = a < machine_count ? groups[a] : 0;
            uint32_t group_b = b < machine_count ? groups[b] : 0;
            if (group_a != 0 && group_b != 0 && group_a != group_b) {
                cut_one(world, a, b);
            } else if (replaces_cuts) {
                heal_one(world, a, b);
            }
        }
    }
}

bool sim_is_cut(const struct sim_world *world, sim_machine_number a, sim_machine_number b)
{
    return sim_link_of(world, a, b)->is_cut;
}

void sim_link(struct sim_world *world, sim_machine_number a, sim_machine_number b,
              const struct sim_link_options *options)
{
    struct sim_link *link = sim_link_of(world, a, b);
    char words[SIM_FAULT_WORDS];
    sim_link_words(sim_options_of(world, link), options, words);
    bool changes_rate = sim_options_of(world, link)->bandwidth_bytes != options->bandwidth_bytes;
    if (link->options == 0) {
        if (world->link_count == UINT16_MAX) {
            sim_world_halt(world, SIM_HALT_INAPPLICABLE, "needs more than %d links with options of their own",
                           UINT16_MAX);
            return;
        }
        world->links = sim_grow(world->links, &world->link_capacity, world->link_count + 1, sizeof *options);
        link->options = (uint16_t)++world->link_count;
    }
    world->links[link->options - 1] = *options;
    if (changes_rate) {
        sim_flow_follow_bandwidth(world);
    }
    sim_fault_note_link(world, a, b);
    sim_disturb(sim_machine_at(world, a), world->now_ns);
    sim_disturb(sim_machine_at(world, b), world->now_ns);
    sim_emit_words(world, SIM_EVENT_LINK, 0, (uint64_t[]){a, b}, "", words);
    if (words[0] != '\0') {
        sim_count_fault(world, "link change");
    }
}

void sim_network(struct sim_world *world, const struct sim_link_options *options)
{
    char words[SIM_FAULT_WORDS];
    sim_link_words(&world->options.network, options, words);
    bool changes_rate = world->options.network.bandwidth_bytes != options->bandwidth_bytes;
    world->options.network = *options;
    if (changes_rate) {
        sim_flow_follow_bandwidth(world);
    }
    sim_fault_note_link(world, 0, 0);
    world->disturbed_ns = world->now_ns;
    check_disturbed(world->check);
    sim_emit_words(world, SIM_EVENT_LINK, 0, (uint64_t[]){0, 0}, "", words);
    if (words[0] != '\0') {
        sim_count_fault(world, "link change");
    }
}

void sim_link_options(struct sim_world *world, sim_machine_number a, sim_machine_number b,
                      struct sim_link_options *out)
{
    *out = a == 0 || b == 0 ? world->options.network : *sim_options_of(world, sim_link_of(world, a, b));
}
