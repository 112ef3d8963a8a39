/* Socket options. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include <netinet/tcp.h>

enum kind { FLAG, NUMBER, POSITIVE, BUFFER };

enum { SEND_BUFFER_MIN = 4608, RECEIVE_BUFFER_MIN = 2304 };

static const struct {
    int level;
    int name;
    enum kind kind;
    int initial;
} known[] = {
    [LINUX_REUSE_ADDRESS] = {SOL_SOCKET, SO_REUSEADDR, FLAG, 0},
    [LINUX_REUSE_PORT] = {SOL_SOCKET, SO_REUSEPORT, FLAG, 0},
    [LINUX_KEEPALIVE] = {SOL_SOCKET, SO_KEEPALIVE, FLAG, 0},
    [LINUX_KEEP_IDLE] = {SOL_TCP, TCP_KEEPIDLE, POSITIVE, 7200},
    [LINUX_KEEP_INTERVAL] = {SOL_TCP, TCP_KEEPINTVL, POSITIVE, 75},
    [LINUX_KEEP_COUNT] = {SOL_TCP, TCP_KEEPCNT, POSITIVE, 9},
    [LINUX_USER_TIMEOUT] = {SOL_TCP, TCP_USER_TIMEOUT, NUMBER, 0},
    [LINUX_SEND_BUFFER] = {SOL_SOCKET, SO_SNDBUF, BUFFER, LINUX_UNIX_BUFFER_BYTES},
    [LINUX_RECEIVE_BUFFER] = {SOL_SOCKET, SO_RCVBUF, BUFFER, LINUX_UNIX_BUFFER_BYTES},
    [LINUX_NO_DELAY] = {SOL_TCP, TCP_NODELAY, FLAG, 0},
    {SOL_TCP, TCP_CORK, FLAG, 0},
    {SOL_TCP, TCP_QUICKACK, FLAG, 1},
    {SOL_TCP, TCP_DEFER_ACCEPT, NUMBER, 0},
    {SOL_TCP, TCP_FASTOPEN, NUMBER, 0},
    {SOL_TCP, TCP_MAXSEG, NUMBER, 1460},
    {SOL_TCP, TCP_NOTSENT_LOWAT, NUMBER, 0},

    {SOL_SOCKET, SO_BROADCAST, FLAG, 0},
    {SOL_SOCKET, SO_OOBINLINE, FLAG, 0},
    {SOL_SOCKET, SO_PRIORITY, NUMBER, 0},
    {SOL_SOCKET, SO_INCOMING_NAPI_ID, NUMBER, 0},
    {SOL_IP, IP_TOS, NUMBER, 0},
    {SOL_IP, IP_TTL, NUMBER, 64},
    {SOL_IP, IP_RECVERR, FLAG, 0},
    {SOL_IP, IP_MTU_DISCOVER, NUMBER, 1},
    {SOL_IP, IP_MULTICAST_ALL, FLAG, 1},
    {SOL_IP, IP_BIND_ADDRESS_NO_PORT, FLAG, 0},
};

enum { KNOWN_COUNT = sizeof known / sizeof known[0] };

static_assert((int)KNOWN_COUNT <= (int)LINUX_OPTION_COUNT, "a socket stores every option");

static int buffer_size(int slot, uint64_t wanted)
{
    return (int)linux_max(linux_min(wanted, LINUX_STREAM_BYTES),
                          slot == LINUX_SEND_BUFFER ? SEND_BUFFER_MIN : RECEIVE_BUFFER_MIN);
}

void linux_options_init(struct linux_socket *socket)
{
    for (int i = 0; i < KNOWN_COUNT; i++) {
        socket->options[i] = known[i].initial;
    }
    uint32_t bytes = socket->file.kernel->behaviour.buffer_bytes;
    for (int i = LINUX_SEND_BUFFER; socket->protocol == &linux_tcp && i <= LINUX_RECEIVE_BUFFER; i++) {
        socket->options[i] = buffer_size(i, bytes == 0 ? LINUX_STREAM_BYTES : bytes);
    }
}

/* Returns the option's slot or -errno. */
static int find_option(struct linux_thread *thread, const struct linux_socket *socket)
{
    int level = thread->arg[1].i32;
    int name = thread->arg[2].i32;
    if (level != SOL_SOCKET && socket->local.family == AF_UNIX) {
        return -EOPNOTSUPP;
    }
    /* gRPC probes for TCP_INQ and SO_ZEROCOPY, which older kernels lack too. */
    if (level == SOL_IPV6 || (level == SOL_TCP && (socket->type != SOCK_STREAM || name == TCP_INQ)) ||
        (level == SOL_SOCKET && name == SO_ZEROCOPY)) {
        return -ENOPROTOOPT;
    }
    for (int i = 0; i < KNOWN_COUNT; i++) {
        if (known[i].level == level && known[i].name == name) {
            return i;
        }
    }
    return linux_unsupported(thread->kernel, ENOPROTOOPT, "socket option %d at level %d", name, level);
}

static int read_value(struct linux_thread *thread, void *value, size_t size)
{
    return thread->arg[4].u32 < size ? -EINVAL : linux_copy_struct(thread, thread->arg[3].u64, value, size);
}

int64_t linux_sys_setsockopt(struct linux_thread *thread)
{
    struct linux_socket *socket = linux_socket_of(thread->file);
    int name = thread->arg[1].i32 == SOL_SOCKET ? thread->arg[2].i32 : 0;
    if (name == SO_LINGER) {
        return read_value(thread, &socket->linger, sizeof socket->linger);
    }
    if (name == SO_RCVTIMEO || name == SO_SNDTIMEO) {
        uint64_t *timeout = &socket->timeouts_ns[name == SO_SNDTIMEO];
        return thread->arg[4].u32 < sizeof(struct timeval)
                   ? -EINVAL
                   : linux_time_in(thread, thread->arg[3].u64, LINUX_US, timeout);
    }
    int value = 0;
    int slot = find_option(thread, socket);
    int error = slot < 0 ? slot : read_value(thread, &value, sizeof value);
    if (error < 0) {
        return error;
    }
    enum kind kind = known[slot].kind;
    if ((kind == POSITIVE && (value < 1 || value > INT16_MAX)) || (kind == NUMBER && value < 0)) {
        return -EINVAL;
    }
    socket->options[slot] = kind == FLAG     ? value != 0
                            : kind == BUFFER ? buffer_size(slot, 2 * (uint64_t)(uint32_t)value)
                                             : value;
    if (socket->protocol == &linux_tcp) {
        linux_tcp_update(socket);
    }
    return 0;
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

int64_t linux_sys_getsockopt(struct linux_thread *thread)
{
    struct linux_socket *socket = linux_socket_of(thread->file);
    int name = thread->arg[1].i32 == SOL_SOCKET ? thread->arg[2].i32 : 0;
    uint64_t us = socket->timeouts_ns[name == SO_SNDTIMEO] / LINUX_US;
    switch (name) {
    case SO_ERROR:
        return write_number(thread, -linux_socket_take_error(socket, 0));
    case SO_TYPE:
        return write_number(thread, socket->type);
    case SO_DOMAIN:
        return write_number(thread, socket->local.family);
    case SO_PROTOCOL:
        return write_number(thread, socket->local.family == AF_UNIX ? 0
                                    : socket->type == SOCK_STREAM   ? IPPROTO_TCP
                                                                    : IPPROTO_UDP);
    case SO_ACCEPTCONN:
        return write_number(thread, socket->is_listening);
    case SO_LINGER:
        return write_value(thread, &socket->linger, sizeof socket->linger);
    case SO_PEERCRED:
        return write_value(thread, &(struct ucred){socket->peer_pid, LINUX_USER_ID, LINUX_USER_ID},
                           sizeof(struct ucred));
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        return write_value(thread, (uint64_t[]){us / 1000000, us % 1000000}, sizeof(struct timeval));
    default:
        break;
    }
    if (socket->protocol == &linux_tcp && thread->arg[1].i32 == SOL_TCP && thread->arg[2].i32 == TCP_INFO) {
        struct tcp_info info;
        memset(&info, 0, sizeof info);
        int open_state = socket->is_read_shut ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
        info.tcpi_state = (uint8_t)(socket->is_connected   ? open_state
                                    : socket->is_listening ? TCP_LISTEN
                                                           : TCP_CLOSE);
        return write_value(thread, &info, sizeof info);
    }
    int slot = find_option(thread, socket);
    return slot < 0 ? slot : write_number(thread, socket->options[slot]);
}
