/* Pairs what machines send with what arrives, and shows the transfers between members.
 *
 * TCP may split and join writes, so each write is one transfer, which has arrived when its last byte has. The receiving
 * process may not have read it yet. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "core/base/map.h"
#include "sim/base/memory.h"
#include "sim/servers/server/trail/baseline.h"
#include "sim/servers/server/trail/label.h"
#include "sim/servers/server/trail/search.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/faults/turns.h"
#include "sim/world/network/port_cut.h"
#include "sim/world/trace/details.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ID_BIT (UINT64_C(1) << 48)
#define STALL_NS (3 * (uint64_t)SERVER_SECOND)

struct pending {
    struct pending *next;
    uint64_t end; /* In its stream. */
    uint64_t event;
    struct server_transfer transfer;
};

struct direction {
    uint64_t write_count;
    uint64_t sent;
    uint64_t delivered;
    struct pending *first;
    struct pending *last;
    uint8_t tail[SERVER_PATTERN_MARGIN]; /* A value may span two writes. */
    size_t tail_size;
};

struct stream {
    uint64_t connection;
    uint16_t port;
    uint32_t closed_count;
    bool is_drivers;                /* A driver's function has opened it, on a member's machine. */
    struct direction directions[2]; /* The second is from the initiator. */
    struct server_transfer last_delivered;
};

struct server_transfers {
    struct base_map streams;
    struct base_buffer searched;
};

static bool is_member(uint32_t machine)
{
    return machine > 0 && machine <= SIM_MEMBERS_MAX;
}

/* A driver that decodes its members' traffic has better events. */
static bool is_shown(const struct sim_world *world, const struct server_transfer *transfer)
{
    const struct server *server = world->target->context;
    return is_member(transfer->from) && is_member(transfer->to) && !server->driver->traffic;
}

/* `label` is the driver's, or NULL if that does not read the messages. */
static struct server_transfer make_transfer(const struct sim_world *world, uint32_t from, uint32_t to,
                                            uint64_t serial, struct base_bytes bytes, const char *label)
{
    uint64_t hash = base_hash_u64(base_hash_u64(serial, from), to);
    struct server_transfer transfer = {
        .id = ID_BIT | hash % ID_BIT, .sent_ns = world->now_ns, .size = bytes.size, .from = from, .to = to};
    transfer.is_read = label != NULL;
    if (label) {
        (void)snprintf(transfer.label, sizeof transfer.label, "%s", label);
    } else if (is_shown(world, &transfer)) {
        server_message_label(bytes, transfer.label);
    }
    return transfer;
}

static struct sim_transfer_end tell_search(struct sim_world *world, const struct server_transfer *transfer,
                                           bool is_sent)
{
    struct server_search *search = server_search_of(world);
    struct sim_transfer_end end = {.id = transfer->id};
    if (search && is_sent) {
        end.is_on_trail = server_search_see_send(search, transfer);
    } else if (search) {
        end.is_on_trail = server_search_see_delivery(search, transfer);
    }
    return end;
}

static void report(struct sim_world *world, const struct server_transfer *transfer, bool is_sent)
{
    const struct sim_transfer_end end = tell_search(world, transfer, is_sent);
    if (!is_shown(world, transfer)) {
        return;
    }

    if (!is_sent && !transfer->is_read) {
        server_exchanges_see_delivery(world, transfer);
    }

    struct sim_event event = {.kind = SIM_EVENT_RECEIVE_DATA,
                              .machine = transfer->to,
                              .fields = {transfer->from, transfer->size}};
    if (is_sent) {
        event = (struct sim_event){.kind = SIM_EVENT_SEND_DATA,
                                   .machine = transfer->from,
                                   .fields = {transfer->to, transfer->size}};
    }
    event.time_ns = world->now_ns;
    event.text = base_bytes_of(transfer->label);

    char size[32];
    if (event.text.size == 0) {
        (void)snprintf(size, sizeof size, "%" PRIu64 " byte%s", transfer->size,
                       transfer->size == 1 ? "" : "s");
        event.text = base_bytes_of(size);
    }

    world->recorder.detail = &end;
    sim_details_record(&world->recorder, event);
    world->recorder.detail = NULL;
}

static uint32_t find_writes(struct sim_world *world, struct base_bytes bytes)
{
    struct server_search *search = server_search_of(world);
    if (!search) {
        return 0;
    }
    return server_search_message(search, bytes, 0);
}

static void tell_turn(const struct server_node *node, const struct linux_tap *tap)
{
    if (tap->kind != LINUX_TAP_CLOSED && is_member(node->machine->number)) {
        sim_turn_see_transfer(node->world, node->machine->number,
                              server_machine_at(node->world, tap->peer_address), tap->kind == LINUX_TAP_SENT);
    }
}

/* --- UDP and Maelstrom --- */

static void see_datagram(struct sim_world *world, const struct server_piece *piece, uint32_t carried)
{
    char label[SIM_LABEL_BYTES];
    bool is_named = server_show_piece(world, piece, label) && label[0] != '\0';
    if (!sim_details_are_wanted(&world->recorder) || !is_member(piece->from) || !is_member(piece->to)) {
        return;
    }

    struct server_transfer transfer =
        make_transfer(world, piece->from, piece->to, piece->serial, piece->bytes, is_named ? label : NULL);
    transfer.carried = carried;
    report(world, &transfer, piece->kind == SERVER_PIECE_SENT);
}

void server_transfers_see_datagram(void *context, const struct linux_tap *tap)
{
    const struct server_node *node = context;
    struct sim_world *world = node->world;
    uint32_t own = node->machine->number;
    server_baseline_see_message(world, tap->bytes);
    tell_turn(node, tap);
    bool is_wanted = sim_details_are_wanted(&world->recorder) || node->server->driver->peer_traffic;
    if (!is_wanted || !is_member(own)) {
        return;
    }

    struct server_piece piece = {.kind = SERVER_PIECE_ARRIVED,
                                 .carrier = SERVER_BY_UDP,
                                 .from = server_machine_at(world, tap->peer_address),
                                 .to = own,
                                 .serial = base_hash_bytes(tap->connection, tap->bytes),
                                 .bytes = tap->bytes};
    uint32_t carried = find_writes(world, tap->bytes);
    if (tap->kind == LINUX_TAP_SENT) {
        piece.kind = SERVER_PIECE_SENT;
        piece.to = piece.from;
        piece.from = own;
    }
    if (tap->peer_address != UINT32_MAX && piece.from != piece.to) {
        see_datagram(world, &piece, carried);
    }

    for (piece.to = 1; tap->peer_address == UINT32_MAX && piece.to <= world->member_count; piece.to++) {
        if (piece.to != own) {
            see_datagram(world, &piece, carried);
        }
    }
}

/* The arrow shows the source and the destination, so the label needs only the body, which is the first inner object. */
static struct base_bytes body_of(struct base_bytes line)
{
    const uint8_t *start = NULL;
    uint32_t depth = 0;
    bool is_in_string = false;
    for (size_t at = 0; at < line.size; at++) {
        uint8_t byte = line.data[at];
        if (byte == '"') {
            is_in_string = !is_in_string;
        } else if (is_in_string) {
            at += byte == '\\';
        } else if (byte == '{' && ++depth == 2) {
            start = line.data + at;
        } else if (byte == '}' && --depth == 1 && start) {
            return (struct base_bytes){start, (size_t)(line.data + at + 1 - start)};
        }
    }
    return line;
}

void server_transfers_emit_line(struct sim_world *world, enum sim_event_kind kind,
                                const struct server_line *line)
{
    bool is_sent = kind == SIM_EVENT_SEND_LINE;
    uint32_t own = line->to;
    uint64_t peer = line->from;
    if (is_sent) {
        own = line->from;
        peer = line->to;
    }
    sim_turn_see_transfer(world, own, (uint32_t)peer, is_sent);

    char label[SIM_LABEL_BYTES];
    struct server_piece piece = {.kind = SERVER_PIECE_ARRIVED,
                                 .carrier = SERVER_BY_MAELSTROM,
                                 .from = line->from,
                                 .to = line->to,
                                 .serial = line->serial,
                                 .bytes = line->text};
    if (is_sent) {
        piece.kind = SERVER_PIECE_SENT;
    }
    bool is_named = server_show_piece(world, &piece, label) && label[0] != '\0';
    if (!sim_details_are_wanted(&world->recorder)) {
        sim_emit_text(world, kind, own, &peer, base_bytes_of(line->type));
        return;
    }

    struct base_bytes body = body_of(line->text);
    struct server_transfer transfer = make_transfer(world, line->from, line->to, line->serial,
                                                    (struct base_bytes){0}, is_named ? label : NULL);
    if (!is_named) {
        server_message_label(body, transfer.label);
    }
    transfer.carried = find_writes(world, body);
    const struct sim_transfer_end end = tell_search(world, &transfer, is_sent);

    world->recorder.detail = &end;
    sim_emit_words(world, kind, own, &peer, line->type, transfer.label[0] != '\0' ? transfer.label : NULL);
    world->recorder.detail = NULL;
}

/* --- TCP --- */

static struct server_transfers *transfers_of(const struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (!run->transfers) {
        run->transfers = sim_allocate(sizeof *run->transfers);
        base_map_init(&run->transfers->streams, &sim_memory);
        base_buffer_init(&run->transfers->searched, &sim_memory);
    }
    return run->transfers;
}

static struct base_bytes key_of(const uint64_t *connection)
{
    return (struct base_bytes){(const uint8_t *)connection, sizeof *connection};
}

static struct stream *stream_of(struct server_transfers *transfers, const struct linux_tap *tap)
{
    struct stream *stream = base_map_get(&transfers->streams, key_of(&tap->connection));
    if (!stream) {
        stream = sim_allocate(sizeof *stream);
        stream->connection = tap->connection;
        stream->port = tap->is_initiator ? tap->peer_port : tap->port;
        base_map_insert(&transfers->streams, key_of(&stream->connection), stream);
    }
    return stream;
}

static void drop_first(struct direction *direction)
{
    struct pending *first = direction->first;
    direction->first = first->next;
    free(first);
}

static void free_stream(struct stream *stream)
{
    for (size_t side = 0; side < 2; side++) {
        while (stream->directions[side].first) {
            drop_first(&stream->directions[side]);
        }
    }
    free(stream);
}

static uint32_t find_writes_in_stream(struct sim_world *world, struct direction *direction,
                                      struct base_bytes bytes)
{
    struct server_search *search = server_search_of(world);
    if (!search) {
        return 0;
    }

    struct base_buffer *searched = &transfers_of(world)->searched;
    base_buffer_reset(searched);
    server_buffer_add(searched, (struct base_bytes){direction->tail, direction->tail_size});
    server_buffer_add(searched, bytes);
    uint32_t carried = server_search_message(search, base_buffer_view(searched), direction->tail_size);

    direction->tail_size = searched->size < sizeof direction->tail ? searched->size : sizeof direction->tail;
    memcpy(direction->tail, searched->data + searched->size - direction->tail_size, direction->tail_size);
    return carried;
}

static void see_write(const struct server_node *node, struct stream *stream, const struct linux_tap *tap,
                      const char *label)
{
    struct sim_world *world = node->world;
    struct direction *direction = &stream->directions[tap->is_initiator];
    uint32_t from = node->machine->number;
    uint32_t to = server_machine_at(world, tap->peer_address);
    direction->sent += tap->bytes.size;
    direction->write_count++;
    stream->is_drivers |= tap->pid == 0 && tap->is_initiator && is_member(from);
    if (to == 0 || to == from || stream->is_drivers || tap->bytes.size == 0) {
        return;
    }

    struct pending *pending = sim_allocate(sizeof *pending);
    pending->end = direction->sent;
    pending->event = world->recorder.count;
    pending->transfer =
        make_transfer(world, from, to, base_hash_u64(base_hash_u64(0, tap->connection), direction->sent),
                      tap->bytes, label);
    pending->transfer.connection = tap->connection;
    pending->transfer.is_one_way = tap->is_initiator && stream->directions[0].write_count <= 1;
    pending->transfer.carried = find_writes_in_stream(world, direction, tap->bytes);

    if (direction->first) {
        direction->last->next = pending;
    } else {
        direction->first = pending;
    }
    direction->last = pending;
    report(world, &pending->transfer, true);
}

void server_transfers_see_stream(struct server_node *node, const struct linux_tap *tap)
{
    char label[SIM_LABEL_BYTES];
    bool is_read = server_show_stream(node, tap, label);
    tell_turn(node, tap);
    if (tap->kind == LINUX_TAP_SENT) {
        server_baseline_see_message(node->world, tap->bytes);
    }
    if (!sim_details_are_wanted(&node->world->recorder)) {
        return;
    }

    struct server_transfers *transfers = transfers_of(node->world);
    struct stream *stream = stream_of(transfers, tap);
    if (tap->kind == LINUX_TAP_SENT) {
        see_write(node, stream, tap, is_read ? label : NULL);
    } else if (tap->kind == LINUX_TAP_DELIVERED) {
        struct direction *direction = &stream->directions[!tap->is_initiator];
        direction->delivered += tap->bytes.size;
        while (!tap->is_orphaned && direction->first && direction->first->end <= direction->delivered) {
            report(node->world, &direction->first->transfer, false);
            stream->last_delivered = direction->first->transfer;
            drop_first(direction);
        }
    } else if (++stream->closed_count == 2) {
        free_stream(base_map_remove(&transfers->streams, key_of(&tap->connection)));
    }
}

static bool is_stalled(struct sim_world *world, const struct server_transfer *transfer, uint64_t at_ns)
{
    const struct sim_machine *sender = sim_machine_at(world, transfer->from);
    const struct sim_machine *receiver = sim_machine_at(world, transfer->to);
    return transfer->sent_ns + STALL_NS <= at_ns &&
           !sim_fault_blocks_traffic(world, transfer->from, transfer->to) &&
           server_route(sender->target_state, server_address_of(receiver)) == LINUX_ROUTE_OPEN;
}

/* Has another connection between the same machines, to the same port, delivered data that was sent much later? */
static bool has_working_alternative(struct sim_world *world, const struct sim_stalled_connection *stall)
{
    struct base_map_cursor cursor = base_map_seek(&transfers_of(world)->streams, base_bytes_of(""));
    for (const struct stream *stream; (stream = base_map_next(&cursor));) {
        const struct server_transfer *last = &stream->last_delivered;
        bool has_same_ends = (last->from == stall->from && last->to == stall->to) ||
                             (last->from == stall->to && last->to == stall->from);
        if (has_same_ends && stream->port == stall->port && last->sent_ns >= stall->sent_ns + STALL_NS) {
            return true;
        }
    }
    return false;
}

/* Two machines may have many connections to one port, and the oldest stall stands for all. */
static void add_stalled_connection(struct sim_world *world, struct sim_stalled_connection stall)
{
    struct sim_trail *trail = world->recorder.trail;
    stall.has_alternative = has_working_alternative(world, &stall);
    for (struct sim_stalled_connection *other = trail->stalls; other < trail->stalls + trail->stall_count;
         other++) {
        if (other->from == stall.from && other->to == stall.to && other->port == stall.port) {
            if (stall.sent_ns < other->sent_ns) {
                *other = stall;
            }
            return;
        }
    }

    if (trail->stall_count < SIM_TRAIL_STALLS_MAX) {
        trail->stalls[trail->stall_count++] = stall;
    }
}

void server_transfers_conclude(struct sim_world *world)
{
    struct sim_trail *trail = world->recorder.trail;
    if (!sim_details_are_wanted(&world->recorder) || !trail) {
        return;
    }

    trail->stall_count = 0;
    struct base_map_cursor cursor = base_map_seek(&transfers_of(world)->streams, base_bytes_of(""));
    for (const struct stream *stream; (stream = base_map_next(&cursor));) {
        const struct pending *oldest = stream->directions[0].first;
        const struct pending *other = stream->directions[1].first;
        if (!oldest || (other && other->transfer.sent_ns < oldest->transfer.sent_ns)) {
            oldest = other;
        }

        bool is_waiting = oldest && stream->closed_count == 0;
        if (is_waiting && is_stalled(world, &oldest->transfer, trail->finding->time_ns) &&
            !sim_port_is_cut(world, oldest->transfer.from, oldest->transfer.to, stream->port)) {
            add_stalled_connection(world, (struct sim_stalled_connection){.sent_ns = oldest->transfer.sent_ns,
                                                                          .event = oldest->event,
                                                                          .from = oldest->transfer.from,
                                                                          .to = oldest->transfer.to,
                                                                          .port = stream->port});
        }
    }
}

void server_transfers_end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    assert(!sim_details_are_wanted(&world->recorder));
    if (!run->transfers) {
        return;
    }

    struct base_map_cursor cursor = base_map_seek(&run->transfers->streams, base_bytes_of(""));
    for (struct stream *stream; (stream = base_map_next(&cursor));) {
        free_stream(stream);
    }
    base_map_release(&run->transfers->streams);
    base_buffer_release(&run->transfers->searched);
    free(run->transfers);
    run->transfers = NULL;
}
