/* ICMP echo over IPv4, for ping in containers: RFC 792, raw(7) and icmp(7).
 *
 * A message travels as a datagram between the ports 0, which UDP cannot use, and so meets the same faults. A raw
 * socket gets every message with an IP header. A ping socket gets only the replies whose identifier is its port. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <netinet/ip_icmp.h>

bool linux_is_echo_packet(const struct linux_packet *packet)
{
    return packet->flags == LINUX_UDP && packet->destination_port == 0;
}

/* RFC 1071, in network byte order. */
static uint16_t checksum(const uint8_t *bytes, size_t size)
{
    uint32_t sum = 0;
    for (size_t i = 0; i < size; i++) {
        /* NOLINTNEXTLINE(clang-analyzer-core.uninitialized.Assign): it misreads the bytes of a field. */
        sum += i % 2 == 0 ? (uint32_t)bytes[i] << 8 : bytes[i];
        sum = (sum & UINT16_MAX) + (sum >> 16);
    }
    return htons((uint16_t)~sum);
}

/* Sends the packet's message under another header. */
static void transmit(struct linux_kernel *kernel, struct linux_packet packet, struct icmphdr header)
{
    assert(packet.data.size >= sizeof header);
    uint8_t *bytes = memcpy(sim_allocate(packet.data.size), packet.data.data, packet.data.size);
    header.checksum = 0;
    memcpy(bytes, &header, sizeof header);
    header.checksum = checksum(bytes, packet.data.size);
    memcpy(bytes, &header, sizeof header);
    packet.flags = LINUX_UDP;
    packet.hops = IPDEFTTL;
    packet.data.data = bytes;
    linux_network_send(kernel, &packet);
    free(bytes);
}

int linux_echo_send(struct linux_socket *socket, const struct linux_address *to, struct base_bytes message)
{
    struct icmphdr header;
    if (to->family == AF_UNSPEC) {
        return -EDESTADDRREQ;
    }
    if (message.size < sizeof header) {
        return -EINVAL;
    }
    if (message.size > IP_MAXPACKET - sizeof(struct iphdr)) {
        return -EMSGSIZE;
    }
    memcpy(&header, message.data, sizeof header);
    if (header.type != ICMP_ECHO) {
        return linux_unsupported(socket->file.kernel, EINVAL, "ICMP type %u", header.type);
    }
    if (socket->type == SOCK_DGRAM) {
        header.un.echo.id = htons(socket->local.port);
    }
    struct linux_packet packet = {.destination = to->ip, .data = message};
    int error = linux_udp_route(socket, to->ip, &packet.source);
    if (error == 0) {
        transmit(socket->file.kernel, packet, header);
    }
    return error;
}

static void deliver(struct linux_socket *socket, const struct linux_packet *packet)
{
    struct linux_queue bytes = {0};
    if (socket->type == SOCK_RAW) {
        struct iphdr header = {.version = IPVERSION,
                               .ihl = sizeof header / 4,
                               .tot_len = htons((uint16_t)(sizeof header + packet->data.size)),
                               .ttl = packet->hops,
                               .protocol = IPPROTO_ICMP,
                               .saddr = htonl((uint32_t)packet->source.low),
                               .daddr = htonl((uint32_t)packet->destination.low)};
        header.check = checksum((const uint8_t *)&header, sizeof header);
        linux_queue_push(&bytes, &header, sizeof header);
    }
    linux_queue_push(&bytes, packet->data.data, packet->data.size);
    struct linux_ancillary ancillary = {.local = packet->destination,
                                        .interface = linux_packet_interface(packet),
                                        .hops = packet->hops};
    linux_datagram_enqueue(socket, &(struct linux_address){.family = AF_INET, .ip = packet->source},
                           ancillary, (struct base_bytes){bytes.front, bytes.size});
    linux_queue_release(&bytes);
}

void linux_echo_receive(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct icmphdr header;
    bool is_stopped = linux_container_of(kernel) && !kernel->processes; /* It has no interface then. */
    if (is_stopped || packet->data.size < sizeof header ||
        !linux_network_is_local(kernel, packet->destination)) {
        return;
    }
    memcpy(&header, packet->data.data, sizeof header);
    for (struct linux_socket *socket = LIST_FIRST(&kernel->network.sockets); socket;
         socket = LIST_NEXT(socket, in_all)) {
        bool is_its_reply = header.type == ICMP_ECHOREPLY && ntohs(header.un.echo.id) == socket->local.port;
        if (socket->is_icmp && (socket->type == SOCK_RAW || is_its_reply) &&
            socket->received.size < LINUX_STREAM_BYTES) {
            deliver(socket, packet);
        }
    }
    if (header.type == ICMP_ECHO) {
        struct linux_packet reply = {.source = packet->destination,
                                     .destination = packet->source,
                                     .data = packet->data};
        header.type = ICMP_ECHOREPLY;
        transmit(kernel, reply, header);
    }
}
