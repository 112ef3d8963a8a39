/* UDP, after udp(7): unicast, broadcast and multicast, and the reports of closed ports. A datagram
 * crosses the network whole, however many fragments it would have. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

enum {
    HEADER_V4_BYTES = 28,
    HEADER_V6_BYTES = 48,
    BYTES_V4_MAX = 65507,
    BYTES_V6_MAX = 65527,
    SEGMENT_COUNT_MAX = 64
};

static void tap(const struct linux_kernel *kernel, enum linux_tap_kind kind, struct linux_ip peer,
                const struct linux_packet *packet)
{
    struct linux_tap event = {.kind = kind,
                              .connection = packet->sequence,
                              .peer_address = (uint32_t)peer.low,
                              .bytes = packet->data};
    if (linux_ip_is_multicast(peer) || linux_network_is_broadcast(kernel, peer)) {
        event.peer_address = INADDR_BROADCAST;
    }
    if (kernel->host.tap_datagram && !(packet->flags & LINUX_RST)) {
        kernel->host.tap_datagram(kernel->host.context, &event);
    }
}

/* --- receiving --- */

static void accept_packet(struct linux_socket *socket, const struct linux_packet *packet)
{
    bool is_refusal = packet->flags & LINUX_RST;
    struct linux_address from = {.family = socket->local.family,
                                 .ip = packet->source,
                                 .port = packet->source_port};
    struct linux_ancillary ancillary = {.local = packet->destination,
                                        .interface = linux_packet_interface(packet),
                                        .hops = packet->hops,
                                        .traffic_class = packet->traffic_class,
                                        .error = is_refusal ? ECONNREFUSED : 0};
    bool queues_errors = socket->options[linux_ip_is_v4(from.ip) ? LINUX_IP_RECVERR : LINUX_IPV6_RECVERR];
    if (is_refusal && (socket->is_connected || queues_errors)) {
        socket->error = ECONNREFUSED;
        linux_file_notify(&socket->file, POLLERR);
    }
    if ((!is_refusal || queues_errors) && socket->received.size + socket->errors.size < LINUX_STREAM_BYTES) {
        tap(socket->file.kernel, LINUX_TAP_DELIVERED, packet->source, packet);
        from = linux_apparent_address(socket, from);
        linux_datagram_enqueue(socket, &from, ancillary, packet->data);
    }
}

void linux_udp_receive(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    if (linux_network_is_local(kernel, packet->destination)) {
        struct linux_socket *socket = linux_network_choose(kernel, SOCK_DGRAM, packet);
        if (socket) {
            accept_packet(socket, packet);
        } else {
            linux_network_refuse(kernel, packet);
        }
        return;
    }
    for (struct linux_socket *socket = LIST_FIRST(&kernel->network.bound); socket;
         socket = LIST_NEXT(socket, in_bound)) {
        if (linux_network_matches(socket, SOCK_DGRAM, packet) &&
            (!linux_ip_is_multicast(packet->destination) ||
             linux_multicast_accepts(socket, packet->destination, linux_packet_interface(packet)))) {
            accept_packet(socket, packet);
        }
    }
}

/* --- sending --- */

int linux_udp_route(const struct linux_socket *socket, struct linux_ip to, struct linux_ip *source)
{
    return linux_network_is_broadcast(socket->file.kernel, to) && !socket->options[LINUX_SO_BROADCAST]
               ? -EACCES
               : linux_network_route(socket, to, source);
}

static bool is_too_long(const struct linux_socket *socket, const struct linux_ancillary *given,
                        struct linux_ip to, size_t size)
{
    bool is_v4 = linux_ip_is_v4(to);
    int discovery = socket->options[is_v4 ? LINUX_IP_MTU_DISCOVER : LINUX_IPV6_MTU_DISCOVER];
    bool stays_whole = (discovery >= IP_PMTUDISC_DO && discovery <= IP_PMTUDISC_INTERFACE) ||
                       (!is_v4 && (socket->options[LINUX_IPV6_DONTFRAG] || given->stays_whole));
    return stays_whole && size + (is_v4 ? HEADER_V4_BYTES : HEADER_V6_BYTES) >
                              (size_t)linux_network_mtu(socket->file.kernel, to);
}

static void fill_header(const struct linux_socket *socket, const struct linux_ancillary *given,
                        struct linux_packet *packet)
{
    bool is_v4 = linux_ip_is_v4(packet->destination);
    enum linux_option hops = is_v4 ? LINUX_IP_TTL : LINUX_IPV6_UNICAST_HOPS;
    if (linux_ip_is_multicast(packet->destination)) {
        hops = is_v4 ? LINUX_IP_MULTICAST_TTL : LINUX_IPV6_MULTICAST_HOPS;
        packet->skips_sender = !socket->options[is_v4 ? LINUX_IP_MULTICAST_LOOP : LINUX_IPV6_MULTICAST_LOOP];
    }
    packet->hops = given->has_hops ? given->hops : (uint8_t)socket->options[hops];
    packet->traffic_class = given->has_traffic_class
                                ? given->traffic_class
                                : (uint8_t)socket->options[is_v4 ? LINUX_IP_TOS : LINUX_IPV6_TCLASS];
}

int linux_udp_send(struct linux_socket *socket, const struct linux_address *to, const struct linux_io *io)
{
    struct linux_kernel *kernel = socket->file.kernel;
    const struct linux_ancillary *given = io->ancillary ? io->ancillary : &(struct linux_ancillary){0};
    if (to->family == AF_UNSPEC || to->port == 0) {
        return to->family == AF_UNSPEC ? -EDESTADDRREQ : -EINVAL;
    }
    if (io->flags & MSG_MORE) {
        (void)linux_unsupported(kernel, 0, "MSG_MORE on UDP");
    }
    struct linux_packet packet = {.flags = LINUX_UDP,
                                  .destination = to->ip,
                                  .source_port = socket->local.port,
                                  .destination_port = to->port};
    int error = linux_udp_route(socket, to->ip, &packet.source);
    if (error == 0 && !linux_ip_is_any(given->local)) {
        bool fits = linux_ip_is_v4(given->local) == linux_ip_is_v4(to->ip);
        error = fits && linux_network_is_local(kernel, given->local) ? 0
                : fits && linux_ip_is_v4(to->ip)                     ? -ENETUNREACH
                                                                     : -EINVAL;
        packet.source = given->local;
    }
    if (error < 0) {
        return error;
    }
    size_t segment =
        given->segment_bytes != 0 ? given->segment_bytes : (size_t)socket->options[LINUX_UDP_SEGMENT];
    segment = segment == 0 ? io->size : linux_min(segment, io->size);
    if (io->size > (linux_ip_is_v4(to->ip) ? BYTES_V4_MAX : BYTES_V6_MAX) ||
        is_too_long(socket, given, to->ip, segment)) {
        return -EMSGSIZE;
    }
    error = io->size > segment * SEGMENT_COUNT_MAX ? -EINVAL : linux_socket_take_error(socket, 0);
    fill_header(socket, given, &packet);
    for (size_t at = 0; error == 0; at += segment) {
        packet.data = (struct base_bytes){io->bytes + at, linux_min(segment, io->size - at)};
        packet.sequence = linux_now(kernel);
        tap(kernel, LINUX_TAP_SENT, packet.destination, &packet);
        linux_network_send(kernel, &packet);
        if (at + segment >= io->size) {
            break;
        }
    }
    return error;
}
