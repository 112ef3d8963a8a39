/* Virtual addresses, as a load balancer in cgroup's socket hooks provides them (bpf(2), BPF_CGROUP_INET4_CONNECT).
 *
 * The socket talks to the real address, so packets need no translation. Its program sees only the virtual one. A socket
 * remembers one such pair, so a repeated connect and a series of datagrams reach the same machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

static bool is_at(const struct linux_address *address, struct linux_destination place)
{
    return place.address != 0 && linux_ip_equals(address->ip, linux_ipv4(place.address)) &&
           address->port == place.port;
}

void linux_redirect(struct linux_socket *socket, struct linux_address *address)
{
    const struct linux_host *host = &socket->file.kernel->host;
    bool is_internet = address->family == AF_INET || address->family == AF_INET6;
    if (!host->redirect || !is_internet || !linux_ip_is_v4(address->ip) || socket->is_icmp) {
        return;
    }

    struct linux_destination wanted = {(uint32_t)address->ip.low, address->port};
    struct linux_destination real =
        is_at(address, socket->virtual_peer) ? socket->real_peer : (struct linux_destination){0};
    bool is_connecting = real.address != 0 && socket->type == SOCK_STREAM && socket->peer.family != AF_UNSPEC;
    if (!is_connecting && !host->redirect(host->context, wanted, socket->type == SOCK_DGRAM, &real)) {
        return;
    }

    socket->virtual_peer = wanted;
    socket->real_peer = real;
    address->ip = linux_ipv4(real.address);
    address->port = real.port;
}

struct linux_address linux_apparent_address(const struct linux_socket *socket, struct linux_address real)
{
    if (is_at(&real, socket->real_peer)) {
        real.ip = linux_ipv4(socket->virtual_peer.address);
        real.port = socket->virtual_peer.port;
    }
    return real;
}
