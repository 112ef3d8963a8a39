/* The IP layer of a machine: packets, loopback, and which socket has which address. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include "core/base/hash.h"

enum { PORT_FIRST = 32768, PORT_COUNT = 28232 };

static void *resize(void *context, void *block, size_t size_old, size_t size_new)
{
    (void)context;
    (void)size_old;
    if (size_new == 0) {
        free(block);
        return NULL;
    }
    return sim_resize(block, size_new);
}

void linux_network_init(struct linux_network *network)
{
    static const struct base_allocator allocator = {.resize = resize};
    base_map_init(&network->streams, &allocator);
    base_buffer_init(&network->packet, &allocator);
    TAILQ_INIT(&network->connections);
    network->timer_ns = LINUX_NEVER;
}

void linux_network_release(struct linux_kernel *kernel)
{
    linux_connections_free(kernel);
    assert(LIST_EMPTY(&kernel->network.bound));
    assert(kernel->network.streams.count == 0);
    base_map_release(&kernel->network.streams);
    base_buffer_release(&kernel->network.packet);
    linux_queue_release(&kernel->network.loopback);
}

/* --- packets --- */

bool linux_network_is_local(const struct linux_kernel *kernel, uint32_t ip)
{
    return ip == kernel->options.address || ip >> 24 == IN_LOOPBACKNET;
}

void linux_network_send(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct base_buffer *buffer = &kernel->network.packet;
    if (kernel->is_off) {
        return;
    }
    base_buffer_reset(buffer);
    base_put_u32(buffer, packet->flags);
    base_put_u32(buffer, packet->source);
    base_put_u32(buffer, packet->destination);
    base_put_u16(buffer, packet->source_port);
    base_put_u16(buffer, packet->destination_port);
    base_put_u64(buffer, packet->initiator_id);
    base_put_u64(buffer, packet->acceptor_id);
    base_put_u64(buffer, packet->sequence);
    base_put_u64(buffer, packet->acknowledged);
    base_put_u64(buffer, packet->window_end);
    base_put_bytes(buffer, packet->data);
    if (linux_network_is_local(kernel, packet->destination)) {
        linux_queue_push(&kernel->network.loopback, &buffer->size, sizeof buffer->size);
        linux_queue_push(&kernel->network.loopback, buffer->data, buffer->size);
    } else {
        kernel->host.transmit(kernel->host.context, packet->destination, base_buffer_view(buffer));
    }
}

uint32_t linux_packet_flow(struct base_bytes packet)
{
    uint32_t ports;
    memcpy(&ports, packet.data + 3 * sizeof(uint32_t), sizeof ports); /* After the flags and addresses. */
    return ports;
}

void linux_network_refuse(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct linux_packet reset = {
        .flags = LINUX_RST | (packet->flags & LINUX_UDP) | (~packet->flags & LINUX_FROM_INITIATOR),
        .source = packet->destination,
        .destination = packet->source,
        .source_port = packet->destination_port,
        .destination_port = packet->source_port,
        .initiator_id = packet->initiator_id,
        .acceptor_id = packet->acceptor_id,
    };
    if (!(packet->flags & LINUX_RST)) {
        linux_network_send(kernel, &reset);
    }
}

static void deliver(struct linux_kernel *kernel, struct base_bytes bytes)
{
    struct base_reader reader;
    struct linux_packet packet;
    base_reader_init(&reader, bytes);
    packet.flags = base_get_u32(&reader);
    packet.source = base_get_u32(&reader);
    packet.destination = base_get_u32(&reader);
    packet.source_port = base_get_u16(&reader);
    packet.destination_port = base_get_u16(&reader);
    packet.initiator_id = base_get_u64(&reader);
    packet.acceptor_id = base_get_u64(&reader);
    packet.sequence = base_get_u64(&reader);
    packet.acknowledged = base_get_u64(&reader);
    packet.window_end = base_get_u64(&reader);
    packet.data = base_get_bytes(&reader);
    if (reader.failed || kernel->is_off || !linux_network_is_local(kernel, packet.destination)) {
        return;
    }
    if (packet.flags & LINUX_UDP) {
        linux_udp_receive(kernel, &packet);
    } else {
        linux_tcp_receive(kernel, &packet);
    }
}

void linux_kernel_receive(struct linux_kernel *kernel, struct base_bytes packet)
{
    deliver(kernel, packet);
    linux_settle(kernel);
}

void linux_network_loop_back(struct linux_kernel *kernel)
{
    while (kernel->network.loopback.size > 0) {
        struct linux_queue batch = kernel->network.loopback; /* Replies go to a new queue. */
        kernel->network.loopback = (struct linux_queue){0};
        for (size_t size; linux_queue_peek(&batch, &size, sizeof size) > 0;) {
            deliver(kernel, (struct base_bytes){batch.front + sizeof size, size});
            linux_queue_pop(&batch, sizeof size + size);
        }
        linux_queue_release(&batch);
    }
}

void linux_network_run(struct linux_kernel *kernel)
{
    linux_tcp_fire_timers(kernel);
    linux_network_loop_back(kernel);
}

uint64_t linux_network_next(const struct linux_kernel *kernel)
{
    return kernel->network.loopback.size > 0 || kernel->network.has_news ? 0 : kernel->network.timer_ns;
}

/* --- addresses --- */

uint32_t linux_network_source(const struct linux_socket *socket, uint32_t ip)
{
    if (socket->local.ip != INADDR_ANY) {
        return socket->local.ip;
    }
    return ip >> 24 == IN_LOOPBACKNET ? INADDR_LOOPBACK : socket->file.kernel->options.address;
}

static bool covers(const struct linux_socket *socket, int type, const struct linux_address *address)
{
    const struct linux_address *local = &socket->local;
    return socket->type == type && local->family == address->family && local->port == address->port &&
           local->key == address->key &&
           (local->ip == address->ip || local->ip == INADDR_ANY || address->ip == INADDR_ANY);
}

struct linux_socket *linux_network_find(const struct linux_kernel *kernel, int type,
                                        const struct linux_address *address)
{
    struct linux_socket *socket = LIST_FIRST(&kernel->network.bound);
    while (socket && !(covers(socket, type, address) && (type == SOCK_DGRAM || socket->is_listening))) {
        socket = LIST_NEXT(socket, in_bound);
    }
    return socket;
}

struct linux_socket *linux_network_choose(const struct linux_kernel *kernel, int type,
                                          const struct linux_address *address,
                                          const struct linux_address *source)
{
    struct linux_socket *chosen = linux_network_find(kernel, type, address);
    if (!chosen || !chosen->options[LINUX_REUSE_PORT] || chosen->is_connected) {
        return chosen;
    }
    uint64_t flow = base_hash_u64(kernel->options.seed, (uint64_t)source->ip << 16 | source->port);
    uint64_t best = 0;
    for (struct linux_socket *socket = chosen; socket; socket = LIST_NEXT(socket, in_bound)) {
        uint64_t score = base_hash_u64(flow, socket->file.number);
        if (covers(socket, type, address) &&
            (type == SOCK_DGRAM ? !socket->is_connected : socket->is_listening) && score >= best) {
            chosen = socket;
            best = score;
        }
    }
    return chosen;
}

bool linux_kernel_is_listening(const struct linux_kernel *kernel, uint16_t port)
{
    return linux_network_find(kernel, SOCK_STREAM,
                              &(struct linux_address){.family = AF_INET, .port = port}) != NULL;
}

/* Connections are told apart by identifier, so only bound ports need avoiding. */
uint16_t linux_network_free_port(struct linux_kernel *kernel)
{
    uint16_t port = 0;
    for (int tries = 0; tries < PORT_COUNT; tries++) {
        port = (uint16_t)(PORT_FIRST + kernel->network.port_count++ % PORT_COUNT);
        const struct linux_socket *socket = LIST_FIRST(&kernel->network.bound);
        while (socket && socket->local.port != port) {
            socket = LIST_NEXT(socket, in_bound);
        }
        if (!socket) {
            break;
        }
    }
    return port;
}

static bool may_share(const struct linux_socket *socket, const struct linux_socket *other)
{
    return (socket->options[LINUX_REUSE_PORT] && other->options[LINUX_REUSE_PORT]) ||
           (socket->options[LINUX_REUSE_ADDRESS] && other->options[LINUX_REUSE_ADDRESS] &&
            !other->is_listening);
}

int linux_network_bind(struct linux_socket *socket, const struct linux_address *address)
{
    struct linux_kernel *kernel = socket->file.kernel;
    struct linux_address local = *address;
    if (local.ip != INADDR_ANY && !linux_network_is_local(kernel, local.ip)) {
        return -EADDRNOTAVAIL;
    }
    if (local.family != AF_UNIX && local.port == 0) {
        local.port = linux_network_free_port(kernel);
    }
    for (const struct linux_socket *other = LIST_FIRST(&kernel->network.bound); other;
         other = LIST_NEXT(other, in_bound)) {
        if (covers(other, socket->type, &local) && !may_share(socket, other)) {
            return -EADDRINUSE;
        }
    }
    socket->local = local;
    socket->is_bound = true;
    LIST_INSERT_HEAD(&kernel->network.bound, socket, in_bound);
    return 0;
}
