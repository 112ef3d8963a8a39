/* Reassembles TCP streams from packets, for linux_host.tap.
 *
 * Each end keeps the bytes that it has sent until they are delivered. They count as delivered when their packet arrives
 * in order, or when the receiver acknowledges them, which covers those that it had queued out of order. A packet that
 * follows a gap in the capture is dropped, so that its sender repeats it.
 *
 *     undelivered: [next - size, next) in the sender's sequence numbers */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include "sim/base/memory.h"

#include <arpa/inet.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>

struct flow_key {
    struct native_ends ends;
    uint32_t scope; /* For a loopback address, that of the machine. */
};

struct flow_end {
    struct flow_key key;
    struct native_machine *machine; /* NULL before its SYN, and once it has closed. */
    struct flow_end *peer;
    uint64_t connection;
    int pid;
    bool is_initiator;
    bool is_own; /* The simulator's. */
    bool has_begun, has_finished;
    uint32_t first, next;
    struct linux_queue undelivered;
};

struct segment {
    struct native_ends ends; /* From its sender's point of view. */
    struct tcphdr header;
    struct base_bytes payload;
};

static bool parse(struct base_bytes packet, struct segment *segment)
{
    struct iphdr ip;
    if (packet.size < sizeof ip) {
        return false;
    }
    memcpy(&ip, packet.data, sizeof ip);
    size_t offset = 4 * (size_t)ip.ihl;
    if (ip.protocol != IPPROTO_TCP || packet.size < offset + sizeof segment->header) {
        return false;
    }

    memcpy(&segment->header, packet.data + offset, sizeof segment->header);
    offset += 4 * (size_t)segment->header.doff;
    if (offset > packet.size) {
        return false;
    }
    segment->ends = (struct native_ends){ntohl(ip.saddr), ntohl(ip.daddr), ntohs(segment->header.source),
                                         ntohs(segment->header.dest)};
    segment->payload = (struct base_bytes){packet.data + offset, packet.size - offset};
    return true;
}

uint32_t linux_native_packet_flow(struct base_bytes packet)
{
    uint32_t ports = 0; /* TCP and UDP both start with them. */
    size_t offset = 4 * (size_t)(packet.data[0] & 0xf);
    if (packet.size >= offset + sizeof ports) {
        memcpy(&ports, packet.data + offset, sizeof ports);
    }
    return ntohl(ports);
}

/* --- the table --- */

static struct flow_key key_of(const struct native_machine *machine, struct native_ends ends)
{
    bool is_loopback = ends.address >> 24 == IN_LOOPBACKNET || ends.peer_address >> 24 == IN_LOOPBACKNET;
    return (struct flow_key){ends, is_loopback ? machine->address : 0};
}

static struct base_bytes bytes_of(const struct flow_key *key)
{
    return (struct base_bytes){(const uint8_t *)key, sizeof *key};
}

static struct flow_end *find(const struct native_machine *machine, struct native_ends ends)
{
    const struct flow_key key = key_of(machine, ends);
    return base_map_get(&machine->run->flows, bytes_of(&key));
}

static void report(const struct flow_end *end, enum linux_tap_kind kind, struct base_bytes bytes)
{
    if (end->machine && end->machine->host.tap) {
        const struct linux_tap tap = {.kind = kind,
                                      .connection = end->connection,
                                      .is_initiator = end->is_initiator,
                                      .port = end->key.ends.port,
                                      .peer_port = end->key.ends.peer_port,
                                      .peer_address = end->key.ends.peer_address,
                                      .bytes = bytes,
                                      .pid = end->pid};
        end->machine->host.tap(end->machine->host.context, &tap);
    }
}

static void close_end(struct flow_end *end)
{
    report(end, LINUX_TAP_CLOSED, (struct base_bytes){0});
    end->machine = NULL;
}

/* A closed end stays in the table, so that a callback cannot free it, until its addresses are used again. */
static struct flow_end *renew(struct native_machine *machine, struct native_ends ends)
{
    struct flow_end *end = find(machine, ends);
    bool is_new = end == NULL;
    if (is_new) {
        end = sim_allocate(sizeof *end);
    }

    close_end(end);
    linux_queue_release(&end->undelivered);
    *end = (struct flow_end){.key = key_of(machine, ends), .connection = machine->run->flow_count};
    if (is_new) {
        base_map_insert(&machine->run->flows, bytes_of(&end->key), end);
    }
    return end;
}

static struct flow_end *open_flow(struct native_machine *machine, struct native_ends ends)
{
    machine->run->flow_count++;
    struct flow_end *acceptor =
        renew(machine, (struct native_ends){ends.peer_address, ends.address, ends.peer_port, ends.port});
    struct flow_end *initiator = renew(machine, ends);
    acceptor->peer = initiator;
    initiator->peer = acceptor;
    initiator->is_initiator = true;
    initiator->machine = machine;
    return initiator;
}

void native_flows_init(struct linux_native_run *run)
{
    base_map_init(&run->flows, &sim_memory);
}

void native_flows_release(struct linux_native_run *run)
{
    struct base_map_cursor cursor = base_map_seek(&run->flows, (struct base_bytes){0});
    for (struct flow_end *end; (end = base_map_next(&cursor));) {
        linux_queue_release(&end->undelivered);
        free(end);
    }
    base_map_release(&run->flows);
}

void native_flows_open(struct native_machine *machine, struct native_ends ends)
{
    open_flow(machine, ends)->is_own = true;
}

void native_flows_write(struct native_machine *machine, struct native_ends ends, struct base_bytes bytes)
{
    const struct flow_end *end = find(machine, ends);
    if (end) {
        report(end, LINUX_TAP_SENT, bytes);
    }
}

void native_flows_close(struct native_machine *machine, bool is_all)
{
    struct base_map_cursor cursor = base_map_seek(&machine->run->flows, (struct base_bytes){0});
    for (struct flow_end *end; (end = base_map_next(&cursor));) {
        if (end->machine == machine && (is_all || !end->is_own)) {
            close_end(end);
        }
    }
}

/* --- segments --- */

static void deliver(struct flow_end *sender, uint32_t until)
{
    uint32_t delivered = sender->next - (uint32_t)sender->undelivered.size;
    int32_t count = (int32_t)(until - delivered);
    if (count <= 0 || sender->undelivered.size == 0) {
        return;
    }

    size_t size =
        (size_t)count < sender->undelivered.size ? (size_t)count : sender->undelivered.size; /* Less a FIN. */
    report(sender->peer, LINUX_TAP_DELIVERED, (struct base_bytes){sender->undelivered.front, size});
    linux_queue_pop(&sender->undelivered, size);
}

static void take_syn(struct native_machine *machine, struct flow_end *end, const struct segment *segment)
{
    uint32_t first = ntohl(segment->header.seq) + 1;
    if (end && end->has_begun && end->first == first) {
        return; /* A retransmission. */
    }

    bool is_announced = end && end->is_own && !end->has_begun;
    if (!segment->header.ack && !is_announced) {
        end = open_flow(machine, segment->ends);
    }
    if (!end) {
        return;
    }

    end->machine = machine;
    end->has_begun = true;
    end->first = first;
    end->next = first;
    linux_queue_release(&end->undelivered);
    if (!end->is_own) {
        end->pid = native_owner_of_port(machine, segment->ends.port);
    }
}

static bool take_payload(struct flow_end *end, const struct segment *segment)
{
    int32_t known = (int32_t)(end->next - ntohl(segment->header.seq));
    if (known < 0) {
        return segment->payload.size == 0;
    }
    if ((size_t)known >= segment->payload.size) {
        return true;
    }

    const struct base_bytes fresh = {segment->payload.data + known, segment->payload.size - (size_t)known};
    linux_queue_push(&end->undelivered, fresh.data, fresh.size);
    end->next += (uint32_t)fresh.size;
    if (!end->is_own) {
        report(end, LINUX_TAP_SENT, fresh);
    }
    return true;
}

static void maybe_close(struct flow_end *end, bool is_reset)
{
    if (is_reset || (end->has_finished && end->peer->has_finished && end->peer->undelivered.size == 0)) {
        close_end(end);
    }
}

bool native_flows_sent(struct native_machine *machine, struct base_bytes packet)
{
    struct segment segment;
    if (!parse(packet, &segment)) {
        return true;
    }

    struct flow_end *end = find(machine, segment.ends);
    if (segment.header.syn) {
        take_syn(machine, end, &segment);
        return true;
    }
    if (!end || !end->has_begun) {
        return true;
    }

    if (segment.header.ack && !segment.header.rst) {
        deliver(end->peer, ntohl(segment.header.ack_seq));
    }
    if (!take_payload(end, &segment)) {
        return false;
    }
    end->has_finished |= segment.header.fin;
    maybe_close(end, segment.header.rst);
    return true;
}

void native_flows_received(struct native_machine *machine, struct base_bytes packet)
{
    struct segment segment;
    struct flow_end *sender = parse(packet, &segment) ? find(machine, segment.ends) : NULL;
    if (!sender || segment.header.syn) {
        return;
    }

    uint32_t from = ntohl(segment.header.seq);
    uint32_t delivered = sender->next - (uint32_t)sender->undelivered.size;
    if ((int32_t)(from - delivered) <= 0) {
        deliver(sender, from + (uint32_t)segment.payload.size);
    }
    maybe_close(sender->peer, segment.header.rst && sender->undelivered.size == 0);
}
