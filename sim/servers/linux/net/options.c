/* setsockopt and getsockopt, after socket(7), ip(7), ipv6(7), tcp(7) and udp(7). options.def has the table.
 * Unlike Linux, a stream accepts options that only make sense for datagrams. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <net/if.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

enum { SEND_BUFFER_MIN = 4608, RECEIVE_BUFFER_MIN = 2304, CONGESTION_NAME_BYTES = 16, ECN_BITS = 3 };

/* Returns 0 or -errno. */
typedef int (*accessor)(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot);

struct option {
    const char *name;
    accessor set;
    accessor get;
    int level;
    int number;
    int initial;
    int min;
    int max;
    int error;
};

static const struct option *option_at(enum linux_option slot);

static int read_value(struct linux_thread *thread, void *value, size_t size)
{
    return thread->arg[4].u32 < size ? -EINVAL : linux_copy_struct(thread, thread->arg[3].u64, value, size);
}

/* The IP level also takes a single byte. */
static int read_number(struct linux_thread *thread, int *value)
{
    bool is_byte = thread->arg[1].i32 == SOL_IP && thread->arg[4].u32 < sizeof *value;
    *value = 0;
    return read_value(thread, value, is_byte ? 1 : sizeof *value);
}

static int write_value(struct linux_thread *thread, const void *value, size_t size)
{
    uint32_t length = 0;
    int error = linux_copy_in(thread, thread->arg[4].u64, &length, sizeof length);
    length = (uint32_t)linux_min(length, size);
    error = error < 0 ? error : linux_copy_out(thread, thread->arg[3].u64, value, length);
    return error < 0 ? error : linux_copy_out(thread, thread->arg[4].u64, &length, sizeof length);
}

static int write_number(struct linux_thread *thread, int value)
{
    return write_value(thread, &value, sizeof value);
}

/* --- the kinds of the table --- */

static int get_number(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return write_number(thread, socket->options[slot]);
}

static int set_flag(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    int value;
    int error = read_number(thread, &value);
    socket->options[slot] = error < 0 ? socket->options[slot] : value != 0;
    return error;
}

static int store(struct linux_socket *socket, enum linux_option slot, int value)
{
    if (value < option_at(slot)->min || value > option_at(slot)->max) {
        return -EINVAL;
    }
    socket->options[slot] = value;
    return 0;
}

static int set_number(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    int value;
    int error = read_number(thread, &value);
    return error < 0 ? error : store(socket, slot, value);
}

static int set_hops(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    int value;
    int error = read_number(thread, &value);
    return error < 0 ? error : store(socket, slot, value == -1 ? option_at(slot)->initial : value);
}

static int set_refused(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)thread;
    (void)socket;
    return -option_at(slot)->error;
}

/* Anyone may read that a privileged option is off. */
static int get_refused(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return option_at(slot)->error == EPERM ? get_number(thread, socket, slot) : -ENOPROTOOPT;
}

static int report_missing(struct linux_thread *thread, enum linux_option slot)
{
    return linux_unsupported(thread->kernel, 0, "%s (socket option %d at level %d)", option_at(slot)->name,
                             thread->arg[2].i32, thread->arg[1].i32);
}

static int set_missing(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    int value;
    int error = read_number(thread, &value);
    if (error < 0) {
        return error;
    }
    socket->options[slot] = value;
    return value == option_at(slot)->initial && thread->arg[4].u32 <= sizeof value
               ? 0
               : report_missing(thread, slot);
}

/* --- single options --- */

static int set_nothing(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)socket;
    (void)slot;
    return read_number(thread, &(int){0});
}

static int get_nothing(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)socket;
    (void)slot;
    return write_value(thread, "", 0);
}

/* Packets have no optional headers, so these can only be cleared. */
static int set_header(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)socket;
    return thread->arg[4].u32 == 0 ? 0 : report_missing(thread, slot);
}

static int get_state(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return write_number(thread, slot == LINUX_SO_ERROR    ? -linux_socket_take_error(socket, 0)
                                : slot == LINUX_SO_TYPE   ? socket->type
                                : slot == LINUX_SO_DOMAIN ? socket->local.family
                                                          : socket->is_listening);
}

static void resize_buffer(struct linux_socket *socket, bool sends, uint64_t wanted)
{
    socket->options[sends ? LINUX_SO_SNDBUF : LINUX_SO_RCVBUF] =
        (int)linux_max(linux_min(wanted, LINUX_STREAM_BYTES), sends ? SEND_BUFFER_MIN : RECEIVE_BUFFER_MIN);
}

/* Forcing succeeds as it does for root, because servers that force their buffers exit otherwise. */
static int set_buffer(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    uint32_t value = 0;
    int error = read_value(thread, &value, sizeof value);
    if (error == 0) {
        resize_buffer(socket, slot == LINUX_SO_SNDBUF || slot == LINUX_SO_SNDBUFFORCE, 2 * (uint64_t)value);
    }
    return error;
}

static int set_linger(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)slot;
    return read_value(thread, &socket->linger, sizeof socket->linger);
}

static int get_linger(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)slot;
    return write_value(thread, &socket->linger, sizeof socket->linger);
}

static uint64_t *timeout_of(struct linux_socket *socket, enum linux_option slot)
{
    return &socket->timeouts_ns[slot == LINUX_SO_SNDTIMEO || slot == LINUX_SO_SNDTIMEO_NEW];
}

static int set_timeout(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return thread->arg[4].u32 < sizeof(struct timeval)
               ? -EINVAL
               : linux_time_in(thread, thread->arg[3].u64, LINUX_US, timeout_of(socket, slot));
}

static int get_timeout(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    uint64_t us = *timeout_of(socket, slot) / LINUX_US;
    return write_value(thread, (uint64_t[]){us / 1000000, us % 1000000}, sizeof(struct timeval));
}

static int get_peer(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    if (slot == LINUX_SO_PEERNAME) {
        return socket->is_connected
                   ? linux_address_out(thread, thread->arg[3].u64, thread->arg[4].u64, &socket->peer)
                   : -ENOTCONN;
    }
    if (slot == LINUX_SO_PEERGROUPS) {
        return socket->peer_pid != 0 ? get_nothing(thread, socket, slot) : -ENODATA;
    }
    struct linux_kernel *kernel = socket->partner ? socket->partner->file.kernel : thread->kernel;
    struct linux_credentials owner = linux_credentials_of(kernel, socket->peer_pid);
    struct ucred peer = {kernel == thread->kernel ? socket->peer_pid : 0, owner.users[LINUX_EFFECTIVE],
                         owner.groups[LINUX_EFFECTIVE]};
    return write_value(thread, socket->peer_pid != 0 ? &peer : &(struct ucred){0, (uid_t)-1, (gid_t)-1},
                       sizeof peer);
}

static int read_name(struct linux_thread *thread, char *name, size_t capacity)
{
    memset(name, 0, capacity);
    return read_value(thread, name, linux_min(thread->arg[4].u32, capacity - 1));
}

static int set_device(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)slot;
    char name[IFNAMSIZ];
    int error = read_name(thread, name, sizeof name);
    int index = linux_interface_named(name);
    if (error < 0 || (index == 0 && name[0] != '\0')) {
        return error < 0 ? error : -ENODEV;
    }
    socket->options[LINUX_SO_BINDTOIFINDEX] = index;
    return 0;
}

static int get_device(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    int index = socket->options[LINUX_SO_BINDTOIFINDEX];
    const struct linux_interface *interface = linux_interface_at(index);
    if (!interface) {
        return index == 0 ? get_nothing(thread, socket, slot) : -ENODEV;
    }
    return write_value(thread, interface->name, strlen(interface->name) + 1);
}

static int get_memory(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)slot;
    uint32_t figures[9] = {(uint32_t)socket->received.size,
                           (uint32_t)socket->options[LINUX_SO_RCVBUF],
                           0,
                           (uint32_t)socket->options[LINUX_SO_SNDBUF],
                           0,
                           (uint32_t)linux_socket_queued(socket, false)};
    return write_value(thread, figures, sizeof figures);
}

static int get_cookie(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return write_value(thread, &(uint64_t){slot == LINUX_SO_COOKIE ? socket->file.number : 1},
                       sizeof(uint64_t));
}

/* TCP keeps the bits for congestion notification to itself. */
static int set_service(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    int value;
    int error = read_number(thread, &value);
    if (error == 0) {
        socket->options[slot] = value & UINT8_MAX & ~(socket->type == SOCK_STREAM ? ECN_BITS : 0);
    }
    return error;
}

static int get_mtu(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    if (!socket->is_connected) {
        return -ENOTCONN;
    }
    int mtu = linux_network_mtu(thread->kernel, socket->peer.ip);
    struct ip6_mtuinfo path = {.ip6m_mtu = (uint32_t)mtu};
    return slot == LINUX_IPV6_PATHMTU ? write_value(thread, &path, sizeof path) : write_number(thread, mtu);
}

static int set_only_ipv6(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return socket->local.port != 0 ? -EINVAL : set_flag(thread, socket, slot);
}

/* The interface that an index or else an IPv4 address names; 0 for neither, or -errno. */
static int interface_of(const struct linux_kernel *kernel, int index, struct in_addr address)
{
    struct linux_ip ip = linux_ipv4(ntohl(address.s_addr));
    if (index != 0 || linux_ip_is_any(ip)) {
        return index == 0 || linux_interface_at(index) ? index : -ENODEV;
    }
    return !linux_network_is_local(kernel, ip) ? -ENODEV : linux_ip_is_loopback(ip) ? LINUX_LO : LINUX_ETH0;
}

static int set_multicast_interface(struct linux_thread *thread, struct linux_socket *socket,
                                   enum linux_option slot)
{
    struct ip_mreqn request = {0};
    size_t size = thread->arg[4].u32;
    int error =
        slot == LINUX_IPV6_MULTICAST_IF ? read_number(thread, &request.imr_ifindex)
        : size < sizeof(struct ip_mreq)
            ? read_value(thread, &request.imr_address, sizeof request.imr_address)
            : read_value(thread, &request, size < sizeof request ? sizeof(struct ip_mreq) : sizeof request);
    int index = interface_of(thread->kernel, request.imr_ifindex, request.imr_address);
    if (error < 0 || index < 0) {
        return error < 0 ? error : slot == LINUX_IP_MULTICAST_IF ? -EADDRNOTAVAIL : index;
    }
    socket->options[slot] = index;
    return 0;
}

static int get_multicast_interface(struct linux_thread *thread, struct linux_socket *socket,
                                   enum linux_option slot)
{
    int index = socket->options[slot];
    uint32_t address =
        index == 0 ? INADDR_ANY : (uint32_t)linux_interface_ip(thread->kernel, index, true).low;
    return write_number(thread, (int)htonl(address));
}

static int set_membership(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    union {
        struct ip_mreqn v4;
        struct ipv6_mreq v6;
        struct group_req any;
    } request;
    memset(&request, 0, sizeof request);
    bool is_v4 = thread->arg[1].i32 == SOL_IP;
    struct in_addr address = {0};
    struct linux_ip group;
    int index;
    int error;
    if (slot == LINUX_MCAST_JOIN_GROUP || slot == LINUX_MCAST_LEAVE_GROUP) {
        error = read_value(thread, &request, sizeof request.any);
        group = linux_address_decode(&request.any.gr_group).ip;
        index = (int)request.any.gr_interface;
    } else if (is_v4) {
        error =
            read_value(thread, &request,
                       thread->arg[4].u32 < sizeof request.v4 ? sizeof(struct ip_mreq) : sizeof request.v4);
        group = linux_ipv4(ntohl(request.v4.imr_multiaddr.s_addr));
        address = request.v4.imr_address;
        index = request.v4.imr_ifindex;
    } else {
        error = read_value(thread, &request, sizeof request.v6);
        group = linux_ip_from(&request.v6.ipv6mr_multiaddr);
        index = (int)request.v6.ipv6mr_interface;
    }
    if (error < 0 || socket->type == SOCK_STREAM) {
        return error < 0 ? error : -EPROTO;
    }
    if (!linux_ip_is_multicast(group) || linux_ip_is_v4(group) != is_v4) {
        return -EINVAL;
    }
    index = interface_of(thread->kernel, index, address);
    bool joins = slot == LINUX_IP_ADD_MEMBERSHIP || slot == LINUX_IPV6_ADD_MEMBERSHIP ||
                 slot == LINUX_MCAST_JOIN_GROUP;
    return index < 0 ? index
           : joins   ? linux_multicast_join(socket, group, index == 0 ? LINUX_ETH0 : index)
                     : linux_multicast_leave(socket, group, index);
}

static int get_tcp_info(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    (void)slot;
    struct tcp_info info;
    linux_tcp_inspect(socket, &info);
    return write_value(thread, &info, sizeof info);
}

static const char congestion_names[][CONGESTION_NAME_BYTES] = {"cubic", "reno"};

static int set_congestion(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    char name[CONGESTION_NAME_BYTES];
    int error = read_name(thread, name, sizeof name);
    for (int i = 0; error == 0 && i < (int)(sizeof congestion_names / sizeof name); i++) {
        if (strcmp(name, congestion_names[i]) == 0) {
            socket->options[slot] = i;
            return 0;
        }
    }
    return error < 0 ? error : -ENOENT;
}

static int get_congestion(struct linux_thread *thread, struct linux_socket *socket, enum linux_option slot)
{
    return write_value(thread, congestion_names[socket->options[slot]], CONGESTION_NAME_BYTES);
}

/* --- the table --- */

static const struct option options[LINUX_OPTION_COUNT] = {
#define LINUX_FLAG(level, name, number, initial)                                                             \
    {#name, set_flag, get_number, level, number, initial, 0, 0, 0},
#define LINUX_NUMBER(level, name, number, initial, min, max)                                                 \
    {#name, set_number, get_number, level, number, initial, min, max, 0},
#define LINUX_HOPS(level, name, number, initial, min)                                                        \
    {#name, set_hops, get_number, level, number, initial, min, UINT8_MAX, 0},
#define LINUX_CUSTOM(level, name, number, initial, set, get)                                                 \
    {#name, set, get, level, number, initial, 0, 0, 0},
#define LINUX_REFUSED(level, name, number, error)                                                            \
    {#name, set_refused, get_refused, level, number, 0, 0, 0, error},
#define LINUX_MISSING(level, name, number, initial)                                                          \
    {#name, set_missing, get_number, level, number, initial, 0, 0, 0},
#include "sim/servers/linux/net/options.def"
};

static const struct option *option_at(enum linux_option slot)
{
    assert(slot < LINUX_OPTION_COUNT);
    return &options[slot];
}

void linux_options_init(struct linux_socket *socket)
{
    for (int i = 0; i < LINUX_OPTION_COUNT; i++) {
        socket->options[i] = options[i].initial;
    }
    uint32_t bytes = socket->file.kernel->behaviour.buffer_bytes;
    if (socket->protocol == &linux_tcp) {
        resize_buffer(socket, true, bytes == 0 ? LINUX_STREAM_BYTES : bytes);
        resize_buffer(socket, false, bytes == 0 ? LINUX_STREAM_BYTES : bytes);
    }
    if (linux_is_ip_family(socket->local.family)) {
        socket->options[LINUX_SO_PROTOCOL] = socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
    }
}

static bool has_level(const struct linux_socket *socket, int level)
{
    int family = socket->local.family;
    if (!linux_is_ip_family(family)) {
        return level == SOL_SOCKET || (level == SOL_NETLINK && family == AF_NETLINK);
    }
    return level == SOL_SOCKET || level == SOL_IP || level == socket->options[LINUX_SO_PROTOCOL] ||
           (level == SOL_IPV6 && family == AF_INET6);
}

/* Also getsockopt. */
int64_t linux_sys_setsockopt(struct linux_thread *thread)
{
    struct linux_socket *socket = linux_socket_of(thread->file);
    bool sets = thread->call == SYS_setsockopt;
    int level = thread->arg[1].i32;
    int number = thread->arg[2].i32;
    if (!has_level(socket, level)) {
        int family = socket->local.family;
        return family == AF_UNIX || (family == AF_INET && !sets) ? -EOPNOTSUPP : -ENOPROTOOPT;
    }
    level = level == SOL_IPV6 && number >= MCAST_JOIN_GROUP && number <= MCAST_MSFILTER ? SOL_IP : level;
    enum linux_option slot = 0;
    while (slot < LINUX_OPTION_COUNT && (options[slot].number != number || options[slot].level != level)) {
        slot++;
    }
    accessor access = slot == LINUX_OPTION_COUNT ? NULL : sets ? options[slot].set : options[slot].get;
    int error = access ? access(thread, socket, slot) : -ENOPROTOOPT;
    if (sets && error == 0 && socket->protocol == &linux_tcp) {
        linux_tcp_update(socket);
    }
    return error;
}
