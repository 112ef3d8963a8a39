/* Which socket has which address, and which one gets a packet. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"

enum { PORT_FIRST = 32768, PORT_COUNT = 28232 };

/* Would the socket, if bound to `bound`, receive for `ip`? "::" includes IPv4 unless the socket says otherwise. */
static bool includes(const struct linux_socket *socket, struct linux_ip bound, struct linux_ip ip)
{
    if (!linux_ip_is_any(bound)) {
        return linux_ip_equals(bound, ip);
    }
    return linux_ip_is_v4(bound) ? linux_ip_is_v4(ip)
                                 : !(linux_ip_is_v4(ip) && socket->options[LINUX_IPV6_V6ONLY]);
}

static struct linux_socket *find_here(const struct linux_kernel *kernel, int type,
                                      const struct linux_address *address)
{
    struct linux_socket *socket = LIST_FIRST(&kernel->network.bound);
    while (socket && !(socket->local.family == AF_UNIX && socket->local.key == address->key &&
                       socket->type == type && (type == SOCK_DGRAM || socket->is_listening))) {
        socket = LIST_NEXT(socket, in_bound);
    }
    return socket;
}

/* A socket file on a shared volume may belong to another machine. */
struct linux_socket *linux_network_find(const struct linux_kernel *kernel, int type,
                                        const struct linux_address *address)
{
    struct linux_socket *socket = find_here(kernel, type, address);
    uint32_t slot = 0;
    for (const struct linux_volume *own;
         address->path[0] != '\0' && (own = linux_share_next(kernel->files, &slot));) {
        bool is_here = own->share->device == address->key % (1 << LINUX_DEVICE_BITS);
        for (const struct linux_volume *view = own->share->views; is_here && view && !socket;
             view = view->next_view) {
            socket = find_here(view->kernel, type, address);
        }
    }
    return socket;
}

bool linux_network_matches(const struct linux_socket *socket, int type, const struct linux_packet *packet)
{
    int interface = socket->options[LINUX_SO_BINDTOIFINDEX];
    if (socket->local.port != packet->destination_port || socket->type != type ||
        !linux_is_ip_family(socket->local.family) ||
        !includes(socket, socket->local.ip, packet->destination) ||
        (interface != 0 && interface != linux_packet_interface(packet))) {
        return false;
    }
    return type == SOCK_STREAM ? socket->is_listening
                               : !socket->is_connected || (socket->peer.port == packet->source_port &&
                                                           linux_ip_equals(socket->peer.ip, packet->source));
}

/* compute_score in net/ipv4/udp.c. Of equal sockets the last one bound wins, unless they share the load. */
struct linux_socket *linux_network_choose(const struct linux_kernel *kernel, int type,
                                          const struct linux_packet *packet)
{
    uint64_t flow =
        base_hash_u64(kernel->options.seed, (packet->source.low & UINT32_MAX) << 16 | packet->source_port);
    struct linux_socket *chosen = NULL;
    uint64_t best = 0;
    for (struct linux_socket *socket = LIST_FIRST(&kernel->network.bound); socket;
         socket = LIST_NEXT(socket, in_bound)) {
        if (!linux_network_matches(socket, type, packet)) {
            continue;
        }
        uint64_t rank =
            4u * socket->is_connected + 2u * socket->has_bound_ip + (socket->local.family == AF_INET);
        uint64_t share = socket->options[LINUX_SO_REUSEPORT] ? base_hash_u64(flow, socket->file.number) : 0;
        uint64_t score = rank << 61 | share >> 3;
        if (!chosen || score > best) {
            chosen = socket;
            best = score;
        }
    }
    return chosen;
}

bool linux_emulated_kernel_is_listening(const struct linux_kernel *kernel, uint16_t port)
{
    const struct linux_socket *socket = LIST_FIRST(&kernel->network.bound);
    while (socket && !(socket->is_listening && socket->local.port == port &&
                       (linux_ip_is_v4(socket->local.ip) ||
                        includes(socket, socket->local.ip, linux_ip_any(AF_INET))))) {
        socket = LIST_NEXT(socket, in_bound);
    }
    return socket != NULL;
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
    return (socket->options[LINUX_SO_REUSEPORT] && other->options[LINUX_SO_REUSEPORT]) ||
           (socket->options[LINUX_SO_REUSEADDR] && other->options[LINUX_SO_REUSEADDR] &&
            !other->is_listening);
}

static bool collides(const struct linux_socket *socket, const struct linux_address *address,
                     const struct linux_socket *other)
{
    const struct linux_address *taken = &other->local;
    if (other == socket || other->type != socket->type || taken->port != address->port) {
        return false;
    }
    if (!linux_is_ip_family(address->family) || !linux_is_ip_family(taken->family)) {
        return taken->family == address->family && taken->key == address->key;
    }
    return (includes(socket, address->ip, taken->ip) || includes(other, taken->ip, address->ip)) &&
           !may_share(socket, other);
}

bool linux_network_is_taken(const struct linux_socket *socket, const struct linux_address *address)
{
    const struct linux_socket *other = LIST_FIRST(&socket->file.kernel->network.bound);
    while (other && !collides(socket, address, other)) {
        other = LIST_NEXT(other, in_bound);
    }
    return other != NULL;
}

static int check_ip(const struct linux_socket *socket, struct linux_ip ip)
{
    const struct linux_kernel *kernel = socket->file.kernel;
    bool is_v4 = linux_ip_is_v4(ip);
    if ((is_v4 && socket->options[LINUX_IPV6_V6ONLY]) ||
        (!is_v4 && socket->type == SOCK_STREAM && linux_ip_is_multicast(ip))) {
        return -EINVAL;
    }
    bool is_available = linux_ip_is_any(ip) || linux_network_is_local(kernel, ip) ||
                        linux_ip_is_multicast(ip) || linux_network_is_broadcast(kernel, ip);
    return is_available || socket->options[LINUX_IP_FREEBIND] || socket->options[LINUX_IPV6_FREEBIND]
               ? 0
               : -EADDRNOTAVAIL;
}

int linux_network_bind(struct linux_socket *socket, const struct linux_address *address)
{
    assert(!socket->is_bound);
    struct linux_kernel *kernel = socket->file.kernel;
    struct linux_address local = *address;
    int error = check_ip(socket, local.ip);
    if (error == 0 && local.family != AF_UNIX && local.port == 0) {
        local.port = linux_network_free_port(kernel);
    }
    if (error < 0 || linux_network_is_taken(socket, &local)) {
        return error < 0 ? error : -EADDRINUSE;
    }
    socket->local = local;
    socket->is_bound = true;
    socket->has_bound_ip = !linux_ip_is_any(local.ip);
    LIST_INSERT_HEAD(&kernel->network.bound, socket, in_bound);
    return 0;
}
