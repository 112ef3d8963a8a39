/* IPv6, multicast, the control messages of UDP, and the lists of sockets. All traffic stays on lo. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <arpa/inet.h>
#include <netinet/udp.h>

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static union address address_of(const char *text, in_port_t port)
{
    union address address = {
        .v6 = {.sin6_family = strchr(text, ':') ? AF_INET6 : AF_INET, .sin6_port = port}};
    inet_pton(address.any.sa_family, text,
              address.any.sa_family == AF_INET ? (void *)&address.v4.sin_addr : &address.v6.sin6_addr);
    return address;
}

#define AT(text, port)                                                                                       \
    &(union address[])                                                                                       \
    {                                                                                                        \
        address_of(text, port)                                                                               \
    } -> any, sizeof(union address)

static void print_address(const union address *address)
{
    char text[INET6_ADDRSTRLEN];
    int family = address->any.sa_family;
    puts(inet_ntop(family, family == AF_INET ? (void *)&address->v4.sin_addr : &address->v6.sin6_addr, text,
                   sizeof text));
}

/* Prints the socket's address, and returns its port. */
static in_port_t show_name(int fd)
{
    union address address = {0};
    getsockname(fd, &address.any, &(socklen_t){sizeof address});
    print_address(&address);
    return address.v4.sin_port;
}

static int with_option(int fd, int level, int name, int value)
{
    SHOW(setsockopt(fd, level, name, &value, sizeof value));
    return fd;
}

static int ipv6_socket(int type, int is_only_ipv6)
{
    return with_option(socket(AF_INET6, type, 0), SOL_IPV6, IPV6_V6ONLY, is_only_ipv6);
}

static void connect_and_accept(int listener, int fd, const char *to, in_port_t port)
{
    union address peer = {0};
    if (SHOW(connect(fd, AT(to, port))) == 0) {
        int accepted = accept(listener, &peer.any, &(socklen_t){sizeof peer});
        print_address(&peer);
        show_name(accepted);
        show_name(fd);
        SHOW(write(fd, "hello", 5));
        SHOW(read(accepted, guest_text, 100));
    }
}

CASE(dual_stack)
{
    int both = ipv6_socket(SOCK_STREAM, 0);
    SHOW(bind(both, AT("::", 0)));
    in_port_t port = show_name(both);
    SHOW(listen(both, 8));
    with_option(both, SOL_IPV6, IPV6_V6ONLY, 1);
    connect_and_accept(both, socket(AF_INET, SOCK_STREAM, 0), "127.0.0.1", port);
    connect_and_accept(both, ipv6_socket(SOCK_STREAM, 0), "::1", port);
    connect_and_accept(both, ipv6_socket(SOCK_STREAM, 0), "::", port);
    connect_and_accept(both, ipv6_socket(SOCK_STREAM, 0), "::ffff:127.0.0.1", port);
    connect_and_accept(both, ipv6_socket(SOCK_STREAM, 1), "::ffff:127.0.0.1", port);
    connect_and_accept(both, ipv6_socket(SOCK_STREAM, 0), "127.0.0.1", port);
    connect_and_accept(both, socket(AF_INET, SOCK_STREAM, 0), "::1", port);

    /* Every pair of addresses. One with "!" is for IPv6 only. */
    static const char *const texts[] = {
        "0.0.0.0",          "127.0.0.1",      "127.0.0.2",         "::",         "!::", "::1",
        "::ffff:127.0.0.1", "::ffff:0.0.0.0", "!::ffff:127.0.0.1", "2001:db8::1"};
    enum { COUNT = sizeof texts / sizeof texts[0] };
    int holder =
        ipv6_socket(SOCK_STREAM,
                    0); /* Keeps other processes away from the port, but cannot reserve it for UDP. */
    SHOW(bind(holder, AT("::", 0)));
    port = show_name(holder);
    for (int pair = 0; pair < COUNT * COUNT; pair++) {
        int fds[2];
        for (int i = 0; i < 2; i++) {
            const char *text = texts[i == 0 ? pair / COUNT : pair % COUNT];
            fds[i] = socket(strchr(text, ':') ? AF_INET6 : AF_INET, SOCK_DGRAM, 0);
            setsockopt(fds[i], SOL_IPV6, IPV6_V6ONLY, &(int){*text == '!'}, sizeof(int));
            printf("%s %s; ", text,
                   bind(fds[i], AT(text + (*text == '!'), port)) == 0 ? "" : strerrorname_np(errno));
        }
        printf("\n");
        close(fds[0]);
        close(fds[1]);
    }

    int only = ipv6_socket(SOCK_STREAM, 1);
    int old = socket(AF_INET, SOCK_STREAM, 0);
    close(holder);
    SHOW(bind(only, AT("::", port)));
    SHOW(listen(only, 8));
    SHOW(bind(old, AT("0.0.0.0", port)));
    connect_and_accept(only, socket(AF_INET, SOCK_STREAM, 0), "127.0.0.1", port);
    SHOW(listen(old, 8));
    connect_and_accept(old, socket(AF_INET, SOCK_STREAM, 0), "127.0.0.1", port);
    connect_and_accept(only, ipv6_socket(SOCK_STREAM, 0), "::1", port);

    int udp = ipv6_socket(SOCK_DGRAM, 0);
    SHOW(connect(udp, AT("127.0.0.1", port)));
    show_name(udp);
    SHOW(connect(udp, &(struct sockaddr){AF_UNSPEC, ""}, sizeof(struct sockaddr)));
    show_name(udp);
    SHOW(connect(udp, AT("::1", port)));
    show_name(udp);
}

/* Prints a datagram with its control messages, less times and ports. */
static void receive(int fd, int flags)
{
    union address from = {0};
    _Alignas(struct cmsghdr) unsigned char control[256];
    struct msghdr message = {&from, sizeof from, &(struct iovec){guest_text, 100}, 1, control, sizeof control,
                             0};
    if (SHOW(recvmsg(fd, &message, flags)) < 0) {
        return;
    }
    print_address(&from);
    SHOW(message.msg_flags);
    for (struct cmsghdr *part = CMSG_FIRSTHDR(&message); part; part = CMSG_NXTHDR(&message, part)) {
        if (part->cmsg_type == IP_ORIGDSTADDR || part->cmsg_type == IPV6_ORIGDSTADDR) {
            ((union address *)CMSG_DATA(part))->v4.sin_port = 0;
        }
        printf("level %d, type %d, size %zu:", part->cmsg_level, part->cmsg_type, part->cmsg_len);
        for (size_t i = 0; part->cmsg_level != SOL_SOCKET && CMSG_LEN(i) < part->cmsg_len; i++) {
            printf(" %x", CMSG_DATA(part)[i]);
        }
        printf("\n");
    }
}

static long send_with(int fd, union address to, int level, int type, const void *data, size_t size)
{
    _Alignas(struct cmsghdr) unsigned char control[64] = {0};
    *(struct cmsghdr *)control = (struct cmsghdr){CMSG_LEN(size), level, type};
    memcpy(CMSG_DATA((struct cmsghdr *)control), data, size);
    return sendmsg(fd,
                   &(struct msghdr){&to, sizeof to, &(struct iovec){"12345", 5}, 1, control, CMSG_SPACE(size),
                                    0},
                   0);
}

CASE(udp_control)
{
    static const int wanted[][2] = {
        {SOL_SOCKET, SO_TIMESTAMP},    {SOL_IP, IP_PKTINFO},         {SOL_IP, IP_RECVTTL},
        {SOL_IP, IP_RECVTOS},          {SOL_IP, IP_RECVORIGDSTADDR}, {SOL_IPV6, IPV6_RECVPKTINFO},
        {SOL_IPV6, IPV6_RECVHOPLIMIT}, {SOL_IPV6, IPV6_RECVTCLASS},  {SOL_IPV6, IPV6_RECVORIGDSTADDR}};
    int fd = ipv6_socket(SOCK_DGRAM, 0);
    for (size_t i = 0; i < sizeof wanted / sizeof wanted[0]; i++) {
        with_option(fd, wanted[i][0], wanted[i][1], 1);
    }
    SHOW(bind(fd, AT("::", 0)));
    in_port_t port = show_name(fd);
    union address to = address_of("127.0.0.3", port);
    int v4 = with_option(with_option(socket(AF_INET, SOCK_DGRAM, 0), SOL_IP, IP_TTL, 9), SOL_IP, IP_TOS, 16);
    SHOW(send_with(v4, to, SOL_IP, IP_PKTINFO, &(struct in_pktinfo){.ipi_spec_dst = {htonl(0x7f000005)}},
                   sizeof(struct in_pktinfo)));
    receive(fd, 0);
    SHOW(send_with(v4, to, SOL_IP, IP_TTL, &(int){0}, 4));
    SHOW(send_with(v4, to, SOL_IP, 999, &(int){0}, 4));
    SHOW(send_with(v4, to, SOL_IP, IP_TTL, &(int){3}, 4));
    receive(fd, 0);
    SHOW(send_with(v4, to, SOL_UDP, UDP_SEGMENT, &(uint16_t){3}, 2));
    receive(fd, 0);
    receive(fd, 0);

    int v6 = with_option(ipv6_socket(SOCK_DGRAM, 0), SOL_IPV6, IPV6_UNICAST_HOPS, 11);
    to = address_of("::1", port);
    SHOW(send_with(v6, to, SOL_IPV6, IPV6_TCLASS, &(int){32}, 4));
    receive(fd, 0);
    SHOW(send_with(v6, to, SOL_IPV6, IPV6_PKTINFO, &(struct in6_pktinfo){in6addr_loopback, 0},
                   sizeof(struct in6_pktinfo)));
    receive(fd, 0);
    SHOW(send_with(v6, to, SOL_IPV6, IPV6_HOPLIMIT, &(int){256}, 4));
    SHOW(sendto(v6, "x", 1, 0, AT("::1", 0)));
}

CASE(udp_errors)
{
    for (int is_v6 = 0; is_v6 < 2; is_v6++) {
        const char *local = is_v6 ? "::1" : "127.0.0.1";
        int family = is_v6 ? AF_INET6 : AF_INET;
        /* Connected to itself, it keeps the port and refuses others. */
        int deaf = socket(family, SOCK_DGRAM, 0);
        SHOW(bind(deaf, AT(local, 0)));
        in_port_t port = show_name(deaf);
        SHOW(connect(deaf, AT(local, port)));
        int fd = with_option(socket(family, SOCK_DGRAM | SOCK_NONBLOCK, 0), is_v6 ? SOL_IPV6 : SOL_IP,
                             is_v6 ? IPV6_RECVERR : IP_RECVERR, 1);
        receive(fd, MSG_ERRQUEUE);
        SHOW(sendto(fd, "lost", 4, 0, AT(local, port)));
        SHOW(guest_events(fd, POLLERR));
        receive(fd, MSG_ERRQUEUE);
        SHOW(guest_events(fd, 0));
        SHOW(sendto(fd, "lost", 4, 0, AT(local, port)));
        SHOW(guest_events(fd, POLLERR));
        receive(fd, 0);
        SHOW(guest_events(fd, 0));
        receive(fd, 0);
    }
}

CASE(multicast)
{
    struct ip_mreq request = {address_of("239.1.1.1", 0).v4.sin_addr, {htonl(INADDR_LOOPBACK)}};
    int fds[3]; /* A member, a socket that takes every group, and one that takes only its own. */
    in_port_t port = 0;
    for (int i = 0; i < 3; i++) {
        fds[i] = with_option(socket(AF_INET, SOCK_DGRAM, 0), SOL_SOCKET, SO_REUSEADDR, 1);
        with_option(fds[i], SOL_IP, IP_MULTICAST_ALL, i == 1);
        SHOW(bind(fds[i], AT(i == 0 ? "239.1.1.1" : "0.0.0.0", port)));
        port = show_name(fds[i]);
    }
    with_option(fds[0], SOL_IP, IP_PKTINFO, 1);
    SHOW(setsockopt(fds[0], SOL_IP, IP_DROP_MEMBERSHIP, &request, sizeof request));
    SHOW(setsockopt(fds[0], SOL_IP, IP_ADD_MEMBERSHIP, &request, sizeof request));
    SHOW(setsockopt(fds[0], SOL_IP, IP_ADD_MEMBERSHIP, &request, sizeof request));
    int sender = with_option(socket(AF_INET, SOCK_DGRAM, 0), SOL_IP, IP_MULTICAST_TTL, 0);
    if (SHOW(bind(sender, AT("127.0.0.1", 0))) < 0 ||
        SHOW(setsockopt(sender, SOL_IP, IP_MULTICAST_IF, &request.imr_interface, sizeof(struct in_addr))) <
            0) {
        return;
    }
    SHOW(sendto(sender, "group", 5, 0, AT("239.1.1.1", port)));
    receive(fds[0], 0);
    receive(fds[1], 0);
    receive(fds[2], MSG_DONTWAIT);
    SHOW(setsockopt(fds[0], SOL_IP, IP_DROP_MEMBERSHIP, &request, sizeof request));
    SHOW(sendto(sender, "group", 5, 0, AT("239.1.1.1", port)));
    receive(fds[0], MSG_DONTWAIT);
    receive(fds[1], MSG_DONTWAIT);
    request.imr_multiaddr = request.imr_interface;
    SHOW(setsockopt(fds[0], SOL_IP, IP_ADD_MEMBERSHIP, &request, sizeof request));
}

/* Prints the addresses, state and queues in a socket's line. */
static void find_in(const char *path, int fd)
{
    struct stat status;
    fstat(fd, &status);
    FILE *file = fopen(path, "r");
    for (char line[512]; fgets(line, sizeof line, file);) {
        char fields[4][40];
        char inode[40];
        if (sscanf(line, " %*s %39[^:]%*s %39[^:]%*s %39s %39s %*s %*s %*s %*s %39s", fields[0], fields[1],
                   fields[2], fields[3], inode) == 5 &&
            strtoull(inode, NULL, 10) == status.st_ino) {
            printf("%s: %s %s %s %s\n", path, fields[0], fields[1], fields[2], fields[3]);
            break;
        }
    }
    fclose(file);
}

CASE(socket_lists)
{
    int listener = ipv6_socket(SOCK_STREAM, 0);
    SHOW(bind(listener, AT("::", 0)));
    in_port_t port = show_name(listener);
    find_in("/proc/net/tcp6", listener);
    SHOW(listen(listener, 4));
    find_in("/proc/net/tcp6", listener);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(connect(fd, AT("127.0.0.1", port)));
    int accepted = accept(listener, NULL, NULL);
    find_in("/proc/net/tcp", fd);
    SHOW(write(fd, "abc", 3));
    guest_events(accepted, POLLIN);
    find_in("/proc/net/tcp6", accepted);
    int udp = socket(AF_INET, SOCK_DGRAM, 0);
    SHOW(bind(udp, AT("127.0.0.1", 0)));
    find_in("/proc/net/udp", udp);
    SHOW(connect(udp, AT("127.0.0.1", show_name(udp))));
    find_in("/proc/net/udp", udp);
}
