/* The IP layer of a machine: packets, loopback and routes.
 *
 * A packet is encoded in a format of our own, and handed to the host, which may lose, delay or duplicate it.
 * Received bytes are not trusted: what does not parse, or is for another address, is dropped.
 *
 * A packet to the machine itself meets no fault, but is queued, and delivered after the current call. Sending thus
 * never enters a protocol again while it is changing a socket. A machine without power neither sends nor receives. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/net/subnets.h"

#include "sim/servers/linux/inspect/capture.h"

/* On the wire, the flags also say that the upper bits of IPv6 addresses follow the data. */
enum { FLAG_MASK = 0xff, HAS_IPV6 = 0x100, HOPS_SHIFT = 16, CLASS_SHIFT = 24, QUOTE_BYTES = 520 };

void linux_network_init(struct linux_network *network)
{
    base_map_init(&network->streams, &sim_memory);
    base_buffer_init(&network->packet, &sim_memory);
    TAILQ_INIT(&network->connections);
    network->timer_ns = LINUX_NEVER;
}

void linux_network_release(struct linux_kernel *kernel)
{
    linux_connections_free(kernel);
    assert(LIST_EMPTY(&kernel->network.sockets));
    assert(LIST_EMPTY(&kernel->network.bound));
    assert(!kernel->network.memberships);
    assert(!kernel->network.name_replies);
    assert(kernel->network.streams.count == 0);
    base_map_release(&kernel->network.streams);
    free(kernel->network.by_deadline);
    base_buffer_release(&kernel->network.packet);
    linux_queue_release(&kernel->network.loopback);
}

/* --- routes --- */

bool linux_network_is_local(const struct linux_kernel *kernel, struct linux_ip ip)
{
    struct linux_own_address own;
    for (uint32_t slot = 0; (own = linux_own_address_at(kernel, slot)).address != 0; slot++) {
        if (linux_ip_equals(ip, linux_ipv4(own.address)) ||
            linux_ip_equals(ip, (struct linux_ip){LINUX_IPV6_PREFIX, own.address})) {
            return true;
        }
    }
    return linux_ip_is_loopback(ip);
}

bool linux_network_is_broadcast(const struct linux_kernel *kernel, struct linux_ip ip)
{
    struct linux_own_address own;
    for (uint32_t slot = 0; (own = linux_own_address_at(kernel, slot)).address != 0; slot++) {
        if (linux_ip_equals(ip, linux_ipv4(own.address | ~linux_mask_of(own)))) {
            return true;
        }
    }
    return linux_ip_equals(ip, linux_ipv4(INADDR_BROADCAST));
}

static bool is_for_many(const struct linux_kernel *kernel, struct linux_ip ip)
{
    return linux_ip_is_multicast(ip) || linux_network_is_broadcast(kernel, ip);
}

bool linux_network_has_route(struct linux_ip ip)
{
    return linux_ip_is_v4(ip) || linux_ip_is_loopback(ip) || linux_ip_is_multicast(ip) ||
           (ip.high == LINUX_IPV6_PREFIX && ip.low <= UINT32_MAX);
}

int linux_network_mtu(const struct linux_kernel *kernel, struct linux_ip to)
{
    int mtu = linux_interface_at(linux_network_is_local(kernel, to) ? LINUX_LO : LINUX_ETH0)->mtu;
    return linux_ip_is_v4(to) && mtu > UINT16_MAX ? UINT16_MAX : mtu;
}

int linux_network_route(const struct linux_socket *socket, struct linux_ip to, struct linux_ip *source)
{
    const struct linux_kernel *kernel = socket->file.kernel;
    bool is_v4 = linux_ip_is_v4(to);
    if (!linux_network_has_route(to) || (is_v4 && socket->options[LINUX_IPV6_V6ONLY]) ||
        (socket->type == SOCK_STREAM && is_for_many(kernel, to))) {
        return -ENETUNREACH;
    }
    if (!socket->has_bound_ip || is_for_many(kernel, socket->local.ip)) {
        int chosen = socket->options[is_v4 ? LINUX_IP_MULTICAST_IF : LINUX_IPV6_MULTICAST_IF];
        bool uses_lo = linux_ip_is_multicast(to) ? chosen == LINUX_LO : linux_ip_is_loopback(to);
        *source = linux_source_for(kernel, uses_lo ? LINUX_LO : LINUX_ETH0, to);
        return 0;
    }
    *source = socket->local.ip;
    if (linux_ip_is_v4(*source) != is_v4 || !linux_network_is_local(kernel, *source)) {
        return linux_ip_is_v4(*source) && !is_v4 ? -EAFNOSUPPORT : -ENETUNREACH;
    }
    return linux_ip_is_loopback(*source) && !linux_network_is_local(kernel, to) && !is_for_many(kernel, to)
               ? -EINVAL
               : 0;
}

bool linux_network_is_remote(const struct linux_kernel *kernel, struct linux_ip ip)
{
    return linux_ip_is_v4(ip) && !linux_network_is_local(kernel, ip) && !is_for_many(kernel, ip) &&
           !linux_ip_equals(ip, linux_ipv4(LINUX_NAME_SERVER));
}

/* All such addresses have the same route, so one stands for them: the first for documentation (RFC 5737). */
bool linux_network_reaches_remote(const struct linux_socket *socket)
{
    struct linux_ip sample = linux_ipv4(0xc0000201);
    struct linux_ip source;
    return socket->local.family == AF_INET && linux_network_is_remote(socket->file.kernel, sample) &&
           linux_network_route(socket, sample, &source) == 0;
}

void linux_network_describe(const struct linux_kernel *kernel, struct linux_route_hint *routes)
{
    routes->are_known = false;
    routes->special[0] = LINUX_NAME_SERVER;
    routes->special_count = 1;

    struct linux_own_address own;
    for (uint32_t slot = 0; (own = linux_own_address_at(kernel, slot)).address != 0; slot++) {
        if (routes->special_count + 2 > LINUX_SPECIAL_ADDRESS_COUNT_MAX) {
            return;
        }
        routes->special[routes->special_count++] = own.address;
        routes->special[routes->special_count++] = own.address | ~linux_mask_of(own);
    }
    routes->are_known = !kernel->host.redirect;
}

/* --- packets --- */

/* A container also finds it where Docker's embedded one is. */
static bool is_for_name_server(const struct linux_kernel *kernel, const struct linux_packet *packet)
{
    enum { EMBEDDED_ADDRESS = 0x7f00000b, PORT = 53 };
    if (linux_ip_equals(packet->destination, linux_ipv4(EMBEDDED_ADDRESS))) {
        return packet->destination_port == PORT && linux_container_of(kernel);
    }
    return linux_ip_equals(packet->destination, linux_ipv4(LINUX_NAME_SERVER));
}

void linux_network_send(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct base_buffer *buffer = &kernel->network.packet;
    if (kernel->is_off) {
        return;
    }
    linux_capture_note(kernel, packet);
    if (is_for_name_server(kernel, packet)) {
        linux_name_server_receive(kernel, packet);
        return;
    }
    base_buffer_reset(buffer);
    bool is_v4 = linux_ip_is_v4(packet->destination);
    assert(linux_ip_is_v4(packet->source) == is_v4);
    base_put_u32(buffer, packet->flags | (is_v4 ? 0 : HAS_IPV6) | (uint32_t)packet->hops << HOPS_SHIFT |
                             (uint32_t)packet->traffic_class << CLASS_SHIFT);
    base_put_u32(buffer, (uint32_t)packet->source.low);
    base_put_u32(buffer, (uint32_t)packet->destination.low);
    base_put_u16(buffer, packet->source_port);
    base_put_u16(buffer, packet->destination_port);
    base_put_u64(buffer, packet->initiator_id);
    base_put_u64(buffer, packet->acceptor_id);
    base_put_u64(buffer, packet->sequence);
    base_put_u64(buffer, packet->acknowledged);
    base_put_u64(buffer, packet->window_end);
    base_put_u32(buffer, packet->stamp_us);
    base_put_u32(buffer, packet->echo_us);
    if (packet->flags & LINUX_GAP) {
        base_put_u64(buffer, packet->sack_from);
        base_put_u64(buffer, packet->sack_end);
    }
    base_put_bytes(buffer, packet->data);
    for (int i = 0; i < 2 && !is_v4; i++) {
        const struct linux_ip *ip = i == 0 ? &packet->source : &packet->destination;
        base_put_u64(buffer, ip->high);
        base_put_u32(buffer, (uint32_t)(ip->low >> 32));
    }
    bool is_local = linux_network_is_local(kernel, packet->destination);
    bool floods = is_for_many(kernel, packet->destination);
    bool is_on_lo = linux_ip_is_loopback(packet->source);
    if (is_local || (floods && (is_on_lo || !packet->skips_sender))) {
        linux_queue_push(&kernel->network.loopback, &buffer->size, sizeof buffer->size);
        linux_queue_push(&kernel->network.loopback, buffer->data, buffer->size);
    }
    if (!is_local && !is_on_lo && !(floods && packet->hops == 0)) {
        kernel->host.transmit(kernel->host.context,
                              floods ? INADDR_BROADCAST : (uint32_t)packet->destination.low,
                              base_buffer_view(buffer));
    }
}

uint32_t linux_packet_flow(struct base_bytes packet)
{
    uint32_t ports;
    memcpy(&ports, packet.data + 3 * sizeof(uint32_t), sizeof ports); /* After the flags and addresses. */
    return ports;
}

struct linux_packet linux_network_refusal(const struct linux_packet *packet)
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
    if (packet->flags & LINUX_UDP) { /* ICMP quotes the datagram. */
        reset.data = (struct base_bytes){packet->data.data, linux_min(packet->data.size, QUOTE_BYTES)};
    }
    return reset;
}

void linux_network_refuse(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    if (!(packet->flags & LINUX_RST)) {
        struct linux_packet reset = linux_network_refusal(packet);
        linux_network_send(kernel, &reset);
    }
}

static bool decode(struct base_bytes bytes, struct linux_packet *out)
{
    struct base_reader reader;
    struct linux_packet packet = {0};
    base_reader_init(&reader, bytes);
    uint32_t flags = base_get_u32(&reader);
    packet.flags = flags & FLAG_MASK;
    packet.hops = (uint8_t)(flags >> HOPS_SHIFT);
    packet.traffic_class = (uint8_t)(flags >> CLASS_SHIFT);
    packet.source = linux_ipv4(base_get_u32(&reader));
    packet.destination = linux_ipv4(base_get_u32(&reader));
    packet.source_port = base_get_u16(&reader);
    packet.destination_port = base_get_u16(&reader);
    packet.initiator_id = base_get_u64(&reader);
    packet.acceptor_id = base_get_u64(&reader);
    packet.sequence = base_get_u64(&reader);
    packet.acknowledged = base_get_u64(&reader);
    packet.window_end = base_get_u64(&reader);
    packet.stamp_us = base_get_u32(&reader);
    packet.echo_us = base_get_u32(&reader);
    if (packet.flags & LINUX_GAP) {
        packet.sack_from = base_get_u64(&reader);
        packet.sack_end = base_get_u64(&reader);
    }
    packet.data = base_get_bytes(&reader);
    for (int i = 0; i < 2 && (flags & HAS_IPV6); i++) {
        struct linux_ip *ip = i == 0 ? &packet.source : &packet.destination;
        ip->high = base_get_u64(&reader);
        ip->low = (uint64_t)base_get_u32(&reader) << 32 | (uint32_t)ip->low;
    }
    *out = packet;
    return !reader.failed;
}

uint64_t linux_packet_ip_bytes(struct base_bytes packet)
{
    enum { IPV4_BYTES = 20, IPV6_BYTES = 40, UDP_BYTES = 8, TCP_BYTES = 32 /* With timestamps. */ };
    struct linux_packet decoded;
    (void)decode(packet, &decoded);
    uint64_t network_bytes = linux_ip_is_v4(decoded.destination) ? IPV4_BYTES : IPV6_BYTES;
    if (linux_is_echo_packet(&decoded)) {
        return network_bytes + decoded.data.size; /* The data includes ICMP's header. */
    }
    return network_bytes + (decoded.flags & LINUX_UDP ? UDP_BYTES : TCP_BYTES) + decoded.data.size;
}

struct linux_packet_header linux_packet_header(struct base_bytes packet)
{
    struct linux_packet decoded;
    (void)decode(packet, &decoded);
    bool is_udp = (decoded.flags & LINUX_UDP) != 0;
    bool is_icmp = linux_is_echo_packet(&decoded) || (is_udp && (decoded.flags & LINUX_RST));
    return (struct linux_packet_header){.is_udp = is_udp,
                                        .may_open_flow =
                                            !is_icmp && (is_udp || (decoded.flags & LINUX_FROM_INITIATOR)),
                                        .source_port = decoded.source_port,
                                        .destination_port = decoded.destination_port};
}

static void deliver(struct linux_kernel *kernel, struct base_bytes bytes)
{
    struct linux_packet packet;
    if (!decode(bytes, &packet) || kernel->is_off ||
        linux_ip_is_v4(packet.source) != linux_ip_is_v4(packet.destination) ||
        !(linux_network_is_local(kernel, packet.destination) ||
          ((packet.flags & LINUX_UDP) && is_for_many(kernel, packet.destination)))) {
        return;
    }
    if (linux_is_echo_packet(&packet)) {
        linux_echo_receive(kernel, &packet);
    } else if (packet.flags & LINUX_UDP) {
        linux_udp_receive(kernel, &packet);
    } else {
        linux_tcp_receive(kernel, &packet);
    }
}

void linux_emulated_kernel_receive(struct linux_kernel *kernel, struct base_bytes packet)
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
    linux_name_server_run(kernel, linux_now(kernel));
    linux_network_loop_back(kernel);
}

uint64_t linux_network_next(const struct linux_kernel *kernel)
{
    return kernel->network.loopback.size > 0 || kernel->network.has_news
               ? 0
               : linux_min(kernel->network.timer_ns, linux_name_server_next(kernel));
}
