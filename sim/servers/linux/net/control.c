/* The control messages of sendmsg and recvmsg, after cmsg(3), unix(7), ip(7) and ipv6(7). As on Linux, a
 * message for another protocol is ignored, and an unknown one for this protocol is EINVAL. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <time.h>

#include <linux/errqueue.h>
#include <linux/netlink.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <netinet/udp.h>

enum { CONTROL_BYTES_MAX = 20480 }; /* net.core.optmem_max */

struct header {
    size_t size; /* With the header. */
    int level;
    int type;
};

/* --- sending --- */

/* Those that Linux acts on, and the emulation does not. */
static const struct {
    int level;
    int type;
    const char *name;
} missing[] = {
    {SOL_SOCKET, SO_TIMESTAMPING, "SO_TIMESTAMPING"},
    {SOL_SOCKET, SCM_TXTIME, "SCM_TXTIME"},
    {SOL_IP, IP_RETOPTS, "IP_RETOPTS"},
    {SOL_IPV6, IPV6_2292PKTINFO, "IPV6_2292PKTINFO"},
    {SOL_IPV6, IPV6_2292HOPOPTS, "IPV6_2292HOPOPTS"},
    {SOL_IPV6, IPV6_2292DSTOPTS, "IPV6_2292DSTOPTS"},
    {SOL_IPV6, IPV6_2292RTHDR, "IPV6_2292RTHDR"},
    {SOL_IPV6, IPV6_2292HOPLIMIT, "IPV6_2292HOPLIMIT"},
    {SOL_IPV6, 11, "IPV6_FLOWINFO"},
    {SOL_IPV6, IPV6_HOPOPTS, "IPV6_HOPOPTS"},
    {SOL_IPV6, IPV6_RTHDRDSTOPTS, "IPV6_RTHDRDSTOPTS"},
    {SOL_IPV6, IPV6_RTHDR, "IPV6_RTHDR"},
    {SOL_IPV6, IPV6_DSTOPTS, "IPV6_DSTOPTS"},
};

static bool unpack(struct base_bytes data, void *value, size_t size)
{
    if (data.size == size) {
        memcpy(value, data.data, size);
    }
    return data.size == size;
}

static int take_unix(struct linux_thread *thread, int type, struct base_bytes data, struct linux_io *io)
{
    struct ucred claimed;
    if (type == SCM_RIGHTS) {
        return linux_rights_in(thread, data, io);
    }
    if (type != SCM_CREDENTIALS || !unpack(data, &claimed, sizeof claimed)) {
        return -EINVAL;
    }
    const struct linux_credentials *own = &thread->process->credentials;
    return claimed.pid == thread->process->pid && claimed.uid == own->users[LINUX_EFFECTIVE] &&
                   claimed.gid == own->groups[LINUX_EFFECTIVE]
               ? 0
               : -EPERM;
}

/* A hop limit or traffic class. IPv6 takes -1 for the socket's own. */
static int take_byte(struct header header, struct base_bytes data, uint8_t *byte, bool *is_given)
{
    bool is_v4 = header.level == SOL_IP;
    int value = 0;
    if (!unpack(data, &value, is_v4 && header.type == IP_TOS && data.size == 1 ? 1 : sizeof value) ||
        value < (!is_v4 ? -1 : header.type == IP_TTL) || value > UINT8_MAX) {
        return -EINVAL;
    }
    *byte = (uint8_t)value;
    *is_given = value >= 0;
    return 0;
}

static int take_udp(struct header header, struct base_bytes data, struct linux_ancillary *given)
{
    struct in_pktinfo v4;
    struct in6_pktinfo v6;
    int flag;
    if (header.level == SOL_UDP) {
        return header.type == UDP_SEGMENT && unpack(data, &given->segment_bytes, sizeof(uint16_t)) ? 0
                                                                                                   : -EINVAL;
    }
    bool is_v4 = header.level == SOL_IP;
    if (header.type == (is_v4 ? IP_TTL : IPV6_HOPLIMIT)) {
        return take_byte(header, data, &given->hops, &given->has_hops);
    }
    if (header.type == (is_v4 ? IP_TOS : IPV6_TCLASS)) {
        return take_byte(header, data, &given->traffic_class, &given->has_traffic_class);
    }
    if (is_v4 && header.type == IP_PKTINFO && unpack(data, &v4, sizeof v4)) {
        given->local = linux_ipv4(ntohl(v4.ipi_spec_dst.s_addr));
        return v4.ipi_ifindex == 0 || linux_interface_at(v4.ipi_ifindex) ? 0 : -ENODEV;
    }
    if (!is_v4 && header.type == IPV6_PKTINFO && unpack(data, &v6, sizeof v6)) {
        given->local = linux_ip_from(&v6.ipi6_addr);
        return v6.ipi6_ifindex == 0 || linux_interface_at((int)v6.ipi6_ifindex) ? 0 : -ENODEV;
    }
    if (!is_v4 && header.type == IPV6_DONTFRAG && unpack(data, &flag, sizeof flag)) {
        given->stays_whole = flag != 0;
        return 0;
    }
    return -EINVAL;
}

static int take(struct linux_thread *thread, struct header header, struct base_bytes data,
                struct linux_io *io)
{
    const struct linux_socket *socket = linux_socket_of(thread->file);
    int family = socket->local.family;
    if (!linux_is_ip_family(family)) {
        return header.level == SOL_SOCKET && family == AF_UNIX ? take_unix(thread, header.type, data, io) : 0;
    }
    for (size_t i = 0; i < sizeof missing / sizeof missing[0]; i++) {
        if (missing[i].level == header.level && missing[i].type == header.type) {
            return linux_unsupported(thread->kernel, 0, "control message %s", missing[i].name);
        }
    }
    if (header.level == SOL_SOCKET) {
        return header.type == SCM_RIGHTS || header.type == SCM_CREDENTIALS || header.type == SO_MARK
                   ? 0
                   : -EINVAL;
    }
    bool applies =
        header.level == SOL_IP || header.level == SOL_UDP || (header.level == SOL_IPV6 && family == AF_INET6);
    return applies && socket->type == SOCK_DGRAM ? take_udp(header, data, io->ancillary) : 0;
}

int linux_control_in(struct linux_thread *thread, struct linux_span span, struct linux_io *io)
{
    if (span.size >= CONTROL_BYTES_MAX) {
        return -ENOBUFS;
    }
    uint8_t *bytes = linux_buffer(thread->kernel, span.size);
    int error = linux_copy_struct(thread, span.address, bytes, span.size);
    struct header header;
    for (size_t at = 0; error == 0 && at + sizeof header <= span.size; at += CMSG_ALIGN(header.size)) {
        memcpy(&header, bytes + at, sizeof header);
        if (header.size < sizeof header || header.size > span.size - at) {
            return -EINVAL;
        }
        error = take(thread, header,
                     (struct base_bytes){bytes + at + sizeof header, header.size - sizeof header}, io);
    }
    return error;
}

/* --- receiving --- */

struct writer {
    struct linux_thread *thread;
    const int *options;
    struct linux_span span;
    size_t used;
    bool is_truncated;
    bool has_faulted;
};

/* put_cmsg in net/core/scm.c: what does not fit is cut. */
static void put(struct writer *writer, int level, int type, const void *data, size_t size)
{
    size_t room = writer->span.size - writer->used;
    struct header header = {linux_min(sizeof header + size, room), level, type};
    uint64_t at = writer->span.address + writer->used;
    writer->is_truncated |= room < sizeof header + size;
    if (room >= sizeof header) {
        writer->has_faulted |=
            linux_copy_out(writer->thread, at, &header, sizeof header) < 0 ||
            linux_copy_out(writer->thread, at + sizeof header, data, header.size - sizeof header) < 0;
        writer->used += linux_min(CMSG_SPACE(size), room);
    }
}

static void put_if(struct writer *writer, enum linux_option option, int level, int type, const void *data,
                   size_t size)
{
    if (writer->options[option]) {
        put(writer, level, type, data, size);
    }
}

static void put_time(struct writer *writer, int64_t wall_ns)
{
    bool is_fine = writer->options[LINUX_SO_TIMESTAMPNS];
    int64_t time[] = {wall_ns / (int64_t)LINUX_SECOND,
                      wall_ns % (int64_t)LINUX_SECOND / (is_fine ? 1 : 1000)};
    if (is_fine || writer->options[LINUX_SO_TIMESTAMP]) {
        put(writer, SOL_SOCKET, is_fine ? SCM_TIMESTAMPNS : SCM_TIMESTAMP, time, sizeof time);
    }
}

static void put_udp(struct writer *writer, const struct linux_socket *socket,
                    const struct linux_ancillary *got)
{
    const struct linux_kernel *kernel = writer->thread->kernel;
    bool is_v4 = linux_ip_is_v4(got->local);
    struct sockaddr_storage raw;
    size_t raw_size = linux_address_encode(&(struct linux_address){.family = is_v4 ? AF_INET : AF_INET6,
                                                                   .ip = got->local,
                                                                   .port = socket->local.port},
                                           &raw);
    struct in6_pktinfo v6 = {linux_ip_raw(got->local), (unsigned)got->interface};
    put_if(writer, LINUX_IPV6_RECVPKTINFO, SOL_IPV6, IPV6_PKTINFO, &v6, sizeof v6);
    if (!is_v4) {
        put_if(writer, LINUX_IPV6_RECVHOPLIMIT, SOL_IPV6, IPV6_HOPLIMIT, &(int){got->hops}, sizeof(int));
        put_if(writer, LINUX_IPV6_RECVTCLASS, SOL_IPV6, IPV6_TCLASS, &(int){got->traffic_class}, sizeof(int));
        put_if(writer, LINUX_IPV6_RECVORIGDSTADDR, SOL_IPV6, IPV6_ORIGDSTADDR, &raw, raw_size);
        return;
    }
    struct linux_ip own = linux_network_is_local(kernel, got->local)
                              ? got->local
                              : linux_interface_ip(kernel, got->interface, true);
    struct in_pktinfo v4 = {got->interface, {htonl((uint32_t)own.low)}, {htonl((uint32_t)got->local.low)}};
    put_if(writer, LINUX_IP_PKTINFO, SOL_IP, IP_PKTINFO, &v4, sizeof v4);
    put_if(writer, LINUX_IP_RECVTTL, SOL_IP, IP_TTL, &(int){got->hops}, sizeof(int));
    put_if(writer, LINUX_IP_RECVTOS, SOL_IP, IP_TOS, &got->traffic_class, 1);
    put_if(writer, LINUX_IP_RECVORIGDSTADDR, SOL_IP, IP_ORIGDSTADDR, &raw, raw_size);
}

/* The machine that has the closed port is the one that reports it. */
static void put_refusal(struct writer *writer, const struct linux_io *io)
{
    struct linux_address offender = *io->address;
    bool is_v4 = linux_ip_is_v4(offender.ip);
    struct {
        struct sock_extended_err error;
        struct sockaddr_storage offender;
    } report = {.error = {.ee_errno = (uint32_t)io->ancillary->error,
                          .ee_origin = is_v4 ? SO_EE_ORIGIN_ICMP : SO_EE_ORIGIN_ICMP6,
                          .ee_type = is_v4 ? ICMP_DEST_UNREACH : ICMP6_DST_UNREACH,
                          .ee_code = is_v4 ? ICMP_PORT_UNREACH : ICMP6_DST_UNREACH_NOPORT}};
    offender.port = 0;
    size_t size = sizeof report.error + linux_address_encode(&offender, &report.offender);
    put(writer, offender.family == AF_INET ? SOL_IP : SOL_IPV6,
        offender.family == AF_INET ? IP_RECVERR : IPV6_RECVERR, &report, size);
}

static void put_unix(struct writer *writer, const struct linux_io *io)
{
    struct linux_credentials owner = linux_credentials_of(io->thread->kernel, io->ancillary->pid);
    struct ucred sender = {io->ancillary->pid, owner.users[LINUX_REAL], owner.groups[LINUX_REAL]};
    put_if(writer, LINUX_SO_PASSCRED, SOL_SOCKET, SCM_CREDENTIALS, &sender, sizeof sender);
    int fds[LINUX_RIGHTS_MAX];
    size_t room = writer->span.size - writer->used;
    size_t count = room < sizeof(struct header) ? 0 : (room - sizeof(struct header)) / sizeof fds[0];
    writer->is_truncated |= !linux_rights_out(writer->thread, io, fds, &count);
    if (count > 0) {
        put(writer, SOL_SOCKET, SCM_RIGHTS, fds, count * sizeof fds[0]);
    }
}

int linux_control_out(struct linux_thread *thread, struct linux_span span, const struct linux_io *io,
                      int *flags)
{
    const struct linux_socket *socket = linux_socket_of(thread->file);
    struct writer writer = {.thread = thread, .options = socket->options, .span = span};
    writer.span.size = span.address == 0 ? 0 : span.size;
    if (!io->ancillary->has_arrived) {
        return 0;
    }
    if (socket->type != SOCK_STREAM) {
        put_time(&writer, io->ancillary->wall_ns);
    }
    if (socket->local.family == AF_UNIX) {
        put_unix(&writer, io);
    } else if (socket->local.family == AF_NETLINK) {
        put_if(&writer, LINUX_NETLINK_PKTINFO, SOL_NETLINK, NETLINK_PKTINFO, &(struct nl_pktinfo){0},
               sizeof(struct nl_pktinfo));
        put_if(&writer, LINUX_SO_PASSCRED, SOL_SOCKET, SCM_CREDENTIALS, &(struct ucred){0},
               sizeof(struct ucred));
    } else {
        put_udp(&writer, socket, io->ancillary);
    }
    if (io->ancillary->error != 0) {
        put_refusal(&writer, io);
    }
    *flags |= writer.is_truncated ? MSG_CTRUNC : 0;
    return writer.has_faulted ? -EFAULT : (int)writer.used;
}
