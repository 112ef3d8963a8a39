/* What all sockets share, and the calls that set them up. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <linux/netlink.h>

enum { TYPE_MASK = 0xf, BACKLOG_MAX = 4096 };

struct linux_socket *linux_socket_new(struct linux_kernel *kernel, int family, int type, int flags)
{
    const struct linux_protocol *stream = linux_is_ip_family(family) ? &linux_tcp : &linux_unix_stream;
    const struct linux_protocol *protocol = type == SOCK_STREAM ? stream : &linux_datagram;
    struct linux_socket *socket =
        linux_file_new(kernel, &protocol->file, protocol->size, O_RDWR | (flags & O_NONBLOCK));
    socket->protocol = protocol;
    socket->type = type;
    socket->local.family = family;
    socket->local.ip = linux_ip_any(family);
    STAILQ_INIT(&socket->backlog);
    LIST_INSERT_HEAD(&kernel->network.sockets, socket, in_all);
    linux_options_init(socket);
    return socket;
}

struct linux_socket *linux_socket_of(struct linux_file *file)
{
    return S_ISSOCK(file->type->mode) ? (struct linux_socket *)file : NULL;
}

/* For calls whose subject is SOCKET. */
static struct linux_socket *subject_of(const struct linux_thread *thread)
{
    return (struct linux_socket *)thread->file;
}

void linux_socket_enqueue(struct linux_socket *listener, struct linux_socket *socket)
{
    memcpy(socket->options, listener->options, sizeof socket->options);
    memcpy(socket->timeouts_ns, listener->timeouts_ns, sizeof socket->timeouts_ns);
    socket->linger = listener->linger;
    STAILQ_INSERT_TAIL(&listener->backlog, socket, in_backlog);
    listener->backlog_count++;
    linux_file_notify(&listener->file, LINUX_READABLE);
}

static struct linux_socket *dequeue(struct linux_socket *listener)
{
    struct linux_socket *socket = STAILQ_FIRST(&listener->backlog);
    if (socket) {
        STAILQ_REMOVE_HEAD(&listener->backlog, in_backlog);
        listener->backlog_count--;
        if (listener->local.family == AF_UNIX) {
            linux_wake_waiters(listener->file.kernel, NULL); /* A connect may wait for room. */
        }
    }
    return socket;
}

static void stop_listening(struct linux_socket *listener)
{
    listener->is_listening = false;
    for (struct linux_socket *socket; (socket = dequeue(listener));) {
        socket->linger = (struct linger){.l_onoff = 1}; /* Resets it. */
        socket->is_unaccepted = true;
        linux_file_drop(&socket->file);
    }
}

void linux_socket_release(struct linux_socket *socket)
{
    stop_listening(socket);
    if (socket->is_bound) {
        LIST_REMOVE(socket, in_bound);
        socket->is_bound = false;
    }
    linux_rights_discard(socket->file.kernel, socket);
    linux_multicast_leave_all(socket);
    linux_queue_release(&socket->received);
    linux_queue_release(&socket->errors);
    linux_queue_release(&socket->writers);
}

void linux_socket_free(struct linux_socket *socket)
{
    assert(!socket->is_bound);
    LIST_REMOVE(socket, in_all);
    free(socket);
}

int linux_socket_take_error(struct linux_socket *socket, int otherwise)
{
    int error = socket->error;
    socket->error = 0;
    return error != 0 ? -error : otherwise;
}

int64_t linux_socket_read_stream(struct linux_socket *socket, struct linux_io *io)
{
    if (socket->received.size == 0) {
        return linux_socket_take_error(socket, socket->is_read_shut ? 0 : -EAGAIN);
    }
    size_t size = linux_rights_detach(socket, io, linux_queue_peek(&socket->received, io->bytes, io->size));
    linux_queue_pop(&socket->received, io->flags & MSG_PEEK ? 0 : size);
    return (int64_t)size;
}

uint32_t linux_socket_poll(const struct linux_socket *socket, bool is_writable)
{
    uint32_t events = socket->received.size > 0 || socket->backlog_count > 0 ? LINUX_READABLE : 0;
    events |= is_writable && !socket->is_listening ? LINUX_WRITABLE : 0;
    events |= socket->is_read_shut ? LINUX_READABLE | POLLRDHUP : 0;
    events |= socket->is_read_shut && socket->is_write_shut ? POLLHUP : 0;
    events |= socket->type == SOCK_STREAM && socket->peer.family == AF_UNSPEC && !socket->is_listening
                  ? POLLHUP
                  : 0;
    return events | (socket->error != 0 || socket->errors.size > 0 ? POLLERR : 0);
}

size_t linux_socket_available(struct linux_file *file)
{
    return ((struct linux_socket *)file)->received.size;
}

size_t linux_socket_queued(const struct linux_socket *socket, bool only_unsent)
{
    if (socket->protocol == &linux_tcp) {
        return linux_tcp_queued(socket, only_unsent);
    }
    return socket->partner ? socket->partner->received.size : 0;
}

/* --- calls --- */

/* Linux may lack every netlink protocol but two, and programs that ask for auditing expect that. */
static int check_netlink(struct linux_kernel *kernel, int type, int protocol)
{
    if (type != SOCK_RAW && type != SOCK_DGRAM) {
        return -ESOCKTNOSUPPORT;
    }
    if (protocol == NETLINK_GENERIC || protocol == NETLINK_KOBJECT_UEVENT) {
        return linux_unsupported(kernel, EPROTONOSUPPORT, "socket family %d", AF_NETLINK);
    }
    return protocol == NETLINK_ROUTE || protocol == NETLINK_SOCK_DIAG ? 0 : -EPROTONOSUPPORT;
}

/* Raw sockets and ping sockets need privileges. SCTP and MPTCP are optional. */
static int check_ip(int family, int type, int protocol)
{
    if (type == SOCK_RAW ||
        (type == SOCK_DGRAM && protocol == (family == AF_INET ? IPPROTO_ICMP : IPPROTO_ICMPV6))) {
        return type == SOCK_RAW ? -EPERM : -EACCES;
    }
    if (type != SOCK_STREAM && type != SOCK_DGRAM) {
        return -ESOCKTNOSUPPORT;
    }
    return protocol == 0 || protocol == (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP) ? 0
                                                                                          : -EPROTONOSUPPORT;
}

/* Docker gives root NET_RAW, and opens ping sockets to all groups. */
static bool is_icmp_request(const struct linux_thread *thread)
{
    int type = thread->arg[1].i32 & TYPE_MASK;
    return linux_container_of(thread->kernel) && thread->arg[0].i32 == AF_INET &&
           thread->arg[2].i32 == IPPROTO_ICMP &&
           (type == SOCK_DGRAM || (type == SOCK_RAW && thread->process->credentials.is_privileged));
}

static int check_kind(struct linux_thread *thread)
{
    int family = thread->arg[0].i32;
    int type = thread->arg[1].i32 & TYPE_MASK;
    int protocol = thread->arg[2].i32;
    if (thread->arg[1].i32 & ~(TYPE_MASK | O_NONBLOCK | O_CLOEXEC)) {
        return -EINVAL;
    }
    switch (family) {
    case AF_INET:
    case AF_INET6:
        if (is_icmp_request(thread)) {
            return 0;
        }
        if (type == SOCK_RAW && protocol != IPPROTO_ICMPV6 && thread->process->credentials.is_privileged) {
            return linux_unsupported(thread->kernel, EPERM, "a raw socket for protocol %d", protocol);
        }
        return check_ip(family, type, protocol);
    case AF_NETLINK:
        return check_netlink(thread->kernel, type, protocol);
    case AF_UNIX:
        if (protocol != 0 && protocol != PF_UNIX) {
            return -EPROTONOSUPPORT;
        }
        return type == SOCK_STREAM || type == SOCK_DGRAM || type == SOCK_SEQPACKET ? 0 : -ESOCKTNOSUPPORT;
    default:
        return family == AF_PACKET ? -EPERM : -EAFNOSUPPORT; /* The others are modules. */
    }
}

static struct linux_socket *new_of_kind(struct linux_thread *thread)
{
    struct linux_socket *socket = linux_socket_new(thread->kernel, thread->arg[0].i32,
                                                   thread->arg[1].i32 & TYPE_MASK, thread->arg[1].i32);
    socket->pid = thread->process->pid;
    socket->is_icmp = is_icmp_request(thread);
    if (socket->local.family == AF_NETLINK || socket->is_icmp) {
        socket->options[LINUX_SO_PROTOCOL] = thread->arg[2].i32;
    }
    return socket;
}

int64_t linux_sys_socket(struct linux_thread *thread)
{
    int error = check_kind(thread);
    return error < 0 ? error
                     : linux_descriptor_add(thread->process, &new_of_kind(thread)->file, thread->arg[1].i32);
}

int64_t linux_sys_socketpair(struct linux_thread *thread)
{
    int error = check_kind(thread);
    if (error < 0 || thread->arg[0].i32 != AF_UNIX) {
        return error < 0 ? error : -EOPNOTSUPP;
    }
    struct linux_socket *a = new_of_kind(thread);
    struct linux_socket *b = new_of_kind(thread);
    linux_unix_pair(a, b);
    return linux_descriptor_add_pair(thread, (struct linux_file *[]){&a->file, &b->file}, thread->arg[1].i32,
                                     thread->arg[3].u64);
}

static int read_address(struct linux_thread *thread, struct linux_address *address)
{
    return linux_address_in(thread, (struct linux_span){thread->arg[1].u64, thread->arg[2].u64}, address);
}

int64_t linux_sys_bind(struct linux_thread *thread)
{
    struct linux_socket *socket = subject_of(thread);
    struct linux_address address;
    int error = socket->is_bound || socket->local.port != 0 ? -EINVAL : read_address(thread, &address);
    return error < 0 ? error : linux_network_bind(socket, &address);
}

int64_t linux_sys_listen(struct linux_thread *thread)
{
    struct linux_socket *socket = subject_of(thread);
    if (socket->type != SOCK_STREAM && socket->type != SOCK_SEQPACKET) {
        return -EOPNOTSUPP;
    }
    if (socket->peer.family != AF_UNSPEC || (!socket->is_bound && socket->local.family == AF_UNIX)) {
        return -EINVAL;
    }
    if (!socket->is_bound && linux_network_bind(socket, &socket->local) < 0) {
        return -EADDRINUSE;
    }
    if (!socket->is_listening && linux_network_is_taken(socket, &socket->local)) {
        return -EADDRINUSE;
    }
    socket->is_listening = true;
    socket->pid = thread->process->pid;
    socket->backlog_max = (uint32_t)linux_min(thread->arg[1].u32, BACKLOG_MAX) + 1;
    return 0;
}

int64_t linux_sys_accept4(struct linux_thread *thread)
{
    struct linux_socket *listener = subject_of(thread);
    int flags = thread->call == SYS_accept4 ? thread->arg[3].i32 : 0;
    if (!listener->is_listening || (flags & ~(O_NONBLOCK | O_CLOEXEC))) {
        return listener->type == SOCK_DGRAM ? -EOPNOTSUPP : -EINVAL;
    }
    struct linux_socket *socket = STAILQ_FIRST(&listener->backlog);
    if (!socket) {
        return linux_await_file(thread, false, -EAGAIN);
    }
    int fd = linux_address_out(thread, thread->arg[1].u64, thread->arg[2].u64, &socket->peer);
    fd = fd < 0 ? fd : linux_descriptor_add(thread->process, linux_file_keep(&socket->file), flags);
    if (fd >= 0) {
        (void)dequeue(listener);
        socket->file.flags |= flags & O_NONBLOCK;
        linux_file_drop(&socket->file);
    }
    return fd;
}

int64_t linux_sys_connect(struct linux_thread *thread)
{
    struct linux_socket *socket = subject_of(thread);
    struct linux_address address;
    int error = read_address(thread, &address);
    if (error == 0 && address.family == AF_UNSPEC && socket->type != SOCK_DGRAM) {
        return linux_unsupported(thread->kernel, EAFNOSUPPORT, "disconnecting a stream with AF_UNSPEC");
    }
    if (error == 0) {
        linux_redirect(socket, &address);
        error = socket->protocol->connect(socket, &address);
    }
    if (error == -EAGAIN) {
        return linux_await_file(thread, true, error);
    }
    return error == -EINPROGRESS || error == -EALREADY
               ? linux_await_file(thread, true, thread->is_retry ? -EINPROGRESS : error)
               : error;
}

int64_t linux_sys_shutdown(struct linux_thread *thread)
{
    struct linux_socket *socket = subject_of(thread);
    uint32_t how = thread->arg[1].u32;
    if (how > SHUT_RDWR) {
        return -EINVAL;
    }
    int result =
        socket->is_connected || socket->is_listening || socket->local.family == AF_UNIX ? 0 : -ENOTCONN;
    if (socket->is_listening && how != SHUT_WR) {
        stop_listening(socket);
    } else if (socket->is_connected || socket->type == SOCK_DGRAM) {
        socket->is_read_shut = socket->is_read_shut || how != SHUT_WR;
        socket->is_write_shut = socket->is_write_shut || how != SHUT_RD;
        socket->protocol->shutdown(socket);
    }
    linux_file_notify(&socket->file, LINUX_ALL_EVENTS);
    return result;
}

int64_t linux_sys_getsockname(struct linux_thread *thread)
{
    return linux_address_out(thread, thread->arg[1].u64, thread->arg[2].u64, &subject_of(thread)->local);
}

int64_t linux_sys_getpeername(struct linux_thread *thread)
{
    const struct linux_socket *socket = subject_of(thread);
    const struct linux_address peer = linux_apparent_address(socket, socket->peer);
    return socket->is_connected ? linux_address_out(thread, thread->arg[1].u64, thread->arg[2].u64, &peer)
                                : -ENOTCONN;
}
