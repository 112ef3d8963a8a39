/* The files of /proc/net that list sockets, addresses and routes. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/net/subnets.h"

#include <inttypes.h>
#include <netinet/tcp.h>

enum { ACCEPTS_CONNECTIONS = 1 << 16, UNIX_UNCONNECTED = 1, UNIX_CONNECTED = 3 };

/* Linux prints the words of an address as they lie in memory. */
static void print_address(const struct linux_proc_request *request, int family, struct linux_ip ip,
                          uint16_t port)
{
    struct in6_addr raw = linux_ip_raw(ip);
    for (int word = family == AF_INET ? 3 : 0; word < 4; word++) {
        linux_proc_print(request, "%08X", raw.s6_addr32[word]);
    }
    linux_proc_print(request, ":%04X ", port);
}

static void list_sockets(const struct linux_proc_request *request, int family, int type)
{
    const char *wide = family == AF_INET ? "" : "                        ";
    linux_proc_print(
        request,
        "  sl  local_address %s%s st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode%s\n", wide,
        family == AF_INET ? "rem_address  " : "remote_address                       ",
        type == SOCK_STREAM ? "" : " ref pointer drops");
    int slot = 0;
    for (const struct linux_socket *socket = LIST_FIRST(&request->kernel->network.sockets); socket;
         socket = LIST_NEXT(socket, in_all)) {
        struct tcp_info info = {.tcpi_state = socket->is_connected ? TCP_ESTABLISHED : TCP_CLOSE};
        if (socket->local.family != family || socket->type != type) {
            continue;
        }
        if (type == SOCK_STREAM) {
            linux_tcp_inspect(socket, &info);
        }
        if (type == SOCK_STREAM ? info.tcpi_state == TCP_CLOSE : !socket->is_bound) {
            continue;
        }
        linux_proc_print(request, "%4d: ", slot++);
        print_address(request, family, socket->local.ip, socket->local.port);
        print_address(request, family, socket->peer.ip, socket->peer.port);
        linux_proc_print(request,
                         "%02X %08zX:%08zX 00:00000000 00000000 %5d        0 %u 1 0000000000000000 %s\n",
                         info.tcpi_state, linux_socket_queued(socket, false),
                         socket->received.size + socket->backlog_count, LINUX_USER_ID,
                         socket->file.reference_count > 0 ? socket->file.number : 0,
                         type == SOCK_STREAM ? "20 0 0 10 -1" : "0");
    }
}

void linux_proc_tcp(const struct linux_proc_request *request)
{
    list_sockets(request, AF_INET, SOCK_STREAM);
}

void linux_proc_tcp6(const struct linux_proc_request *request)
{
    list_sockets(request, AF_INET6, SOCK_STREAM);
}

void linux_proc_udp(const struct linux_proc_request *request)
{
    list_sockets(request, AF_INET, SOCK_DGRAM);
}

void linux_proc_udp6(const struct linux_proc_request *request)
{
    list_sockets(request, AF_INET6, SOCK_DGRAM);
}

void linux_proc_unix(const struct linux_proc_request *request)
{
    linux_proc_print(request, "Num       RefCount Protocol Flags    Type St Inode Path\n");
    for (const struct linux_socket *socket = LIST_FIRST(&request->kernel->network.sockets); socket;
         socket = LIST_NEXT(socket, in_all)) {
        const struct linux_address *local = &socket->local;
        if (local->family != AF_UNIX) {
            continue;
        }
        linux_proc_print(request, "0000000000000000: 00000002 00000000 %08X %04X %02X %5u%s",
                         socket->is_listening ? ACCEPTS_CONNECTIONS : 0, (unsigned)socket->type,
                         socket->is_connected ? UNIX_CONNECTED : UNIX_UNCONNECTED, socket->file.number,
                         local->path_size > 0 ? " " : "");
        for (uint32_t i = 0; i + (local->path[0] != '\0') < local->path_size; i++) {
            linux_proc_print(request, "%c", local->path[i] == '\0' ? '@' : local->path[i]);
        }
        linux_proc_print(request, "\n");
    }
}

void linux_proc_ipv6_addresses(const struct linux_proc_request *request)
{
    for (int index = 1; index <= LINUX_INTERFACE_COUNT; index++) {
        struct linux_ip ip = linux_interface_ip(request->kernel, index, false);
        linux_proc_print(request, "%016" PRIx64 "%016" PRIx64 " %02x %s 80 %8s\n", ip.high, ip.low,
                         (unsigned)index, index == LINUX_LO ? "80 10" : "40 00",
                         linux_interface_at(index)->name);
    }
}

void linux_proc_routes(const struct linux_proc_request *request)
{
    linux_proc_print(request,
                     "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n");
    struct linux_own_address own;
    for (uint32_t slot = 0; (own = linux_own_address_at(request->kernel, slot)).address != 0; slot++) {
        linux_proc_print(request, "eth0\t%08X\t00000000\t0001\t0\t0\t0\t%08X\t0\t0\t0\n",
                         htonl(own.address & linux_mask_of(own)), htonl(linux_mask_of(own)));
    }
}
