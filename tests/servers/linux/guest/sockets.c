/* TCP, UDP and Unix sockets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <ifaddrs.h>
#include <linux/futex.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/un.h>

static int bound(int type, struct sockaddr_in *address)
{
    int fd = socket(AF_INET, type, 0);
    *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    CALL(bind, fd, address, sizeof *address);
    CALL(getsockname, fd, address, &(socklen_t){sizeof *address});
    return fd;
}

static int option(int fd, int level, int name)
{
    int value;
    return getsockopt(fd, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

static void tcp_pair(int ends[2])
{
    struct sockaddr_in address;
    int listener = bound(SOCK_STREAM, &address);
    listen(listener, 1);
    ends[0] = socket(AF_INET, SOCK_STREAM, 0);
    CALL(connect, ends[0], &address, sizeof address);
    ends[1] = accept(listener, NULL, NULL);
    close(listener);
}

static void unix_pair(int ends[2])
{
    SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
}

CASE(connecting)
{
    struct sockaddr_in address;
    struct sockaddr_in other;
    socklen_t size = sizeof other;
    int listener = bound(SOCK_STREAM | SOCK_NONBLOCK, &address);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
    SHOW(listen(creat("a", 0600), 1));
    CALL(bind, fd, &address, size);
    CALL(bind, fd, &address, 3);
    CALL(bind, listener, &address, size);
    SHOW(accept(listener, NULL, NULL));
    SHOW(guest_events(fd, 0));
    SHOW(read(fd, guest_text, 1));
    SHOW(send(fd, "x", 1, MSG_NOSIGNAL));
    SHOW(shutdown(fd, SHUT_WR));
    CALL(getpeername, fd, &other, &size);
    CALL(connect, fd, &address, size);
    int hasty = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    CALL(connect, hasty, &address, size);
    SHOW(guest_events(hasty, POLLOUT));
    SHOW(option(hasty, SOL_SOCKET, SO_ERROR));
    SHOW(option(hasty, SOL_SOCKET, SO_ERROR));
    SHOW(setsockopt(listener, SOL_TCP, TCP_NODELAY, &(int){5}, 4));
    SHOW(setsockopt(listener, SOL_TCP, TCP_KEEPIDLE, &(int){0}, 4));
    SHOW(setsockopt(listener, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, 1));
    SHOW(listen(listener, 4));
    SHOW(accept(listener, NULL, NULL));
    CALL(connect, fd, &address, size);
    CALL(connect, fd, &address, size);
    SHOW(guest_events(listener, POLLIN));
    int accepted = CALL(accept4, listener, &other, &size, SOCK_CLOEXEC);
    SHOW(size + ntohl(other.sin_addr.s_addr) + fcntl(accepted, F_GETFL));
    SHOW(option(accepted, SOL_TCP, TCP_NODELAY) + option(listener, SOL_SOCKET, SO_ACCEPTCONN));
    SHOW(option(accepted, SOL_TCP, TCP_INFO) & 255);
    CALL(getpeername, fd, &other, &size);
    SHOW(other.sin_port == address.sin_port);
    fd = socket(AF_INET, SOCK_STREAM, 0);
    CALL(connect, fd, &address, size);
    guest_events(listener, POLLIN);
    close(listener);
    SHOW(read(fd, guest_text, 1));
    struct ifreq request = {.ifr_name = "lo"};
    SHOW(ioctl(fd, SIOCGIFFLAGS, &request));
    SHOW(request.ifr_flags);
}

static void exercise_stream(void (*make)(int ends[2]))
{
    int ends[2];
    make(ends);
    SHOW(recv(ends[1], guest_text, 9, MSG_DONTWAIT));
    SHOW(write(ends[0], "hello", 5));
    SHOW(recv(ends[1], guest_text, 2, MSG_PEEK));
    SHOW(shutdown(ends[0], SHUT_WR));
    SHOW(write(ends[0], "x", 1));
    SHOW(guest_events(ends[1], POLLRDHUP));
    SHOW(recv(ends[1], guest_text, 9, MSG_WAITALL));
    SHOW(read(ends[1], guest_text, 9));
    SHOW(setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 2000}, sizeof(struct timeval)));
    SHOW(read(ends[0], guest_text, 9));
    SHOW(write(ends[1], "back", 4));
    close(ends[1]);
    SHOW(guest_events(ends[0], POLLHUP));
    SHOW(read(ends[0], guest_text, 9));
    puts(guest_text);

    make(ends); /* Closing with unread bytes resets. */
    SHOW(write(ends[0], "x", 1));
    guest_events(ends[1], POLLIN);
    close(ends[1]);
    SHOW(guest_events(ends[0], POLLHUP));
    SHOW(read(ends[0], guest_text, 9));
    SHOW(read(ends[0], guest_text, 9));

    make(ends); /* So does writing to a closed peer. */
    close(ends[1]);
    SHOW(guest_events(ends[0], POLLRDHUP));
    SHOW(write(ends[0], "x", 1));
    SHOW(guest_events(ends[0], POLLHUP));
    SHOW(read(ends[0], guest_text, 9));
    SHOW(write(ends[0], "x", 1));

    static char large[5 << 20];
    make(ends);
    if (fork() == 0) {
        large[sizeof large - 1]++;
        _exit(write(ends[0], large, sizeof large) != sizeof large);
    }
    usleep(2000);
    SHOW(recv(ends[1], large, sizeof large, MSG_WAITALL));
    SHOW(large[sizeof large - 1]);
    wait(NULL);
}

CASE(streams)
{
    signal(SIGPIPE, SIG_IGN);
    exercise_stream(tcp_pair);
    exercise_stream(unix_pair);
}

CASE(datagrams)
{
    struct sockaddr_in addresses[3];
    socklen_t size = sizeof addresses[0];
    int a = bound(SOCK_DGRAM, &addresses[0]);
    int b = bound(SOCK_DGRAM, &addresses[1]);
    struct iovec parts[] = {{guest_text, 1}, {guest_text + 1, 2}};
    struct msghdr header = {.msg_name = &addresses[2],
                            .msg_namelen = size,
                            .msg_iov = parts,
                            .msg_iovlen = 2};
    SHOW(write(a, "x", 1));
    SHOW(listen(a, 1));
    CALL(sendto, a, guest_text, 65508L, 0, &addresses[1], size);
    CALL(sendto, a, "first", 5L, 0, &addresses[1], size);
    SHOW(recv(b, guest_text, 1, MSG_PEEK | MSG_TRUNC));
    SHOW(recvmsg(b, &header, 0));
    printf("%s %d %d\n", guest_text, header.msg_flags, addresses[2].sin_port == addresses[0].sin_port);
    SHOW(sendmsg(b, &header, 0));
    struct mmsghdr batch[] = {{header, 0}, {header, 0}};
    SHOW(sendmmsg(b, batch, 2, 0));
    SHOW(recvmmsg(a, batch, 2, 0, NULL));
    SHOW(batch[1].msg_len + read(a, guest_text, 9));
    CALL(connect, a, &addresses[1], size);
    SHOW(send(a, "", 0, 0));
    SHOW(read(b, guest_text, 9));
    CALL(connect, b, &addresses[1], size); /* It keeps its port, and no longer hears from `a`. */
    SHOW(write(a, "x", 1));
    SHOW(read(a, guest_text, 9));
}

CASE(unix_names)
{
    struct sockaddr_un address = {AF_UNIX, "socket"};
    for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
        socklen_t size = sizeof address;
        int server = socket(AF_UNIX, type, 0);
        int client = socket(AF_UNIX, type, 0);
        CALL(connect, client, &address, size);
        CALL(bind, server, &address, size);
        CALL(bind, client, &address, size);
        SHOW(open("socket", O_RDONLY));
        SHOW(listen(server, 1));
        CALL(connect, client, &address, size);
        CALL(getpeername, client, guest_text, &size);
        printf("%u %s\n", size, guest_text + 2);
        SHOW(write(client, "abc", 3));
        SHOW(read(type == SOCK_STREAM ? accept(server, NULL, NULL) : server, guest_text, 9));
        int unaccepted = socket(AF_UNIX, type, 0);
        CALL(connect, unaccepted, &address, size);
        close(server);
        SHOW(recv(unaccepted, guest_text, 9, MSG_DONTWAIT));
        CALL(connect, socket(AF_UNIX, type, 0), &address, size);
        unlink("socket");
    }
    int ends[2];
    SHOW(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends));
    SHOW(write(ends[0], "ab", 2) + write(ends[0], "ab", 2));
    close(ends[0]);
    while (SHOW(read(ends[1], guest_text, 9)) > 0) {
    }
}

static void pass(int over, int fd)
{
    int control[] = {CMSG_LEN(sizeof fd), 0, SOL_SOCKET, SCM_RIGHTS, fd};
    struct msghdr header = {NULL, 0, &(struct iovec){guest_text, 2}, 1, control, sizeof control, 0};
    SHOW(sendmsg(over, &header, 0));
}

CASE(rights)
{
    for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
        int ends[2];
        int carried[2];
        SHOW(socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, ends));
        SHOW(pipe(carried));
        pass(ends[0], 99);
        SHOW(write(ends[0], "abc", 3));
        pass(ends[0], carried[1]);
        pass(ends[0], carried[1]);
        close(carried[1]);
        for (int i = 0; i < 3; i++) {
            int control[8] = {[4] = -1};
            struct msghdr header = {NULL, 0,       &(struct iovec){guest_text, 9},
                                    1,    control, i == 1 ? 0 : sizeof control,
                                    0};
            SHOW(recvmsg(ends[1], &header, 0));
            printf("%zu %d %d\n", header.msg_controllen, header.msg_flags, control[4]);
            SHOW(write(control[4], "x", 1));
            close(control[4]);
            SHOW(guest_events(carried[0], 0));
        }
        pass(ends[0], ends[1]); /* A cycle, which must not leak. */
    }
}

CASE(interfaces)
{
    struct ifaddrs *list;
    SHOW(getifaddrs(&list));
    for (; list; list = list->ifa_next) {
        const struct sockaddr_in *address = (void *)list->ifa_addr;
        if (address && address->sin_family == AF_INET && address->sin_addr.s_addr == htonl(INADDR_LOOPBACK)) {
            printf("%s %x %x\n", list->ifa_name, list->ifa_flags & 0xff,
                   ((struct sockaddr_in *)list->ifa_netmask)->sin_addr.s_addr);
        }
    }
    SHOW(if_nametoindex("lo"));
}

/* Go's instruction sequence, which the fast path patches. */
__attribute__((noinline)) static long hot(long number, long first, const void *second, long third)
{
    __asm__ volatile("xor %%r10d, %%r10d; xor %%r8d, %%r8d; mov %%rcx, %%rsi; mov %%rbx, %%rdi; syscall"
                     : "+a"(number), "+c"(second)
                     : "b"(first), "d"(third)
                     : "rsi", "rdi", "r8", "r10", "r11", "memory", "cc");
    return number;
}

/* Waits for the bytes to arrive, which a busy host may defer. */
static long write_through(int from, int to, long size)
{
    int before;
    ioctl(to, FIONREAD, &before);
    size = hot(SYS_write, from, memset(guest_text, (int)size, size), size);
    for (int unread = 0; unread < before + size;) {
        ioctl(to, FIONREAD, &unread);
    }
    return size;
}

static long random_call(unsigned draw, const int ends[2], int epoll, int file)
{
    int fd = ends[draw / 16 % 2];
    long size = draw / 32 % 700;
    switch (draw % 16) {
    case 0:
        return write_through(fd, ends[0] + ends[1] - fd, size + 1);
    case 1:
        return hot(SYS_write, file, size % 2 ? BAD : guest_text, size);
    case 2:
        return hot(SYS_lseek, file, NULL, SEEK_CUR);
    case 3:
        return hot(SYS_futex, (long)guest_text + size, (void *)FUTEX_WAKE_PRIVATE, 1);
    case 6:
        return setsockopt(size % 5 ? fd : file, SOL_TCP, TCP_KEEPIDLE + size % 3,
                          &(int){size % 7 ? size % 2 * size : 100}, 4);
    case 4:
    case 5:
        return hot(SYS_epoll_pwait, epoll, guest_text + 1000, size % 4);
    default:
        return hot(SYS_read, fd, guest_text, size);
    }
}

/* Random calls of the kinds that the stub predicts, also on duplicated descriptors. */
CASE(hot_calls)
{
    int ends[2][2];
    int epoll = epoll_create1(0);
    int file = creat("a", 0600);
    tcp_pair(ends[0]);
    for (int i = 0; i < 2; i++) {
        fcntl(ends[0][i], F_SETFL, O_NONBLOCK);
        setsockopt(ends[0][i], SOL_TCP, TCP_NODELAY, &(int){1}, 4);
        epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0][i], &(struct epoll_event){.events = EPOLLIN});
        ends[1][i] = dup(ends[0][i]);
    }
    unsigned long sum = 0;
    for (unsigned i = 0, seed = 1; i < 3000; i++) {
        sum = sum * 31 + random_call(rand_r(&seed), ends[i % 9 == 0], epoll, file);
        sum += guest_text[0];
    }
    SHOW(sum);
}

/* Simulated only: echoes on port 7 of this machine's name, and says how each connection ended. */
CASE(echo)
{
    struct addrinfo *found;
    gethostname(guest_text, 64);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (getaddrinfo(guest_text, "7", NULL, &found) != 0 ||
        bind(listener, found->ai_addr, found->ai_addrlen) != 0) {
        abort();
    }
    setsockopt(listener, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, 4);
    setsockopt(listener, SOL_TCP, TCP_KEEPIDLE, &(int){30}, 4);
    listen(listener, 8);
    for (int fd; (fd = accept(listener, NULL, NULL)) >= 0; close(fd)) {
        ssize_t size;
        while ((size = read(fd, guest_text, sizeof guest_text)) > 0) {
            send(fd, guest_text, size, MSG_NOSIGNAL);
        }
        SHOW(size);
    }
}

static int tcp_listener(struct sockaddr_in *address, int option, int value)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(fd, SOL_SOCKET, option, &value, sizeof value);
    SHOW(bind(fd, (struct sockaddr *)address, sizeof *address));
    getsockname(fd, (struct sockaddr *)address, &(socklen_t){sizeof *address});
    listen(fd, 64);
    return fd;
}

CASE(socket_limits)
{
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
    int value = 0;
    int listener = tcp_listener(&address, SO_RCVBUF, 4096);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){1}, sizeof(int)));
    SHOW(getsockopt(fd, SOL_SOCKET, SO_SNDBUF, &value, &(socklen_t){sizeof value}));
    SHOW(value);
    SHOW(connect(fd, (struct sockaddr *)&address, sizeof address));
    long sent = 0;
    for (long size; (size = send(fd, guest_text, sizeof guest_text, MSG_DONTWAIT)) > 0;) {
        sent += size;
    }
    SHOW(sent < (long)sizeof guest_text);
    SHOW(ioctl(fd, TIOCOUTQ, &value));
    SHOW(value > 0);
    SHOW(recv(accept(listener, NULL, NULL), guest_text, sent, MSG_WAITALL) == sent);

    address.sin_port = 0;
    int first = tcp_listener(&address, SO_REUSEPORT, 1);
    int second = tcp_listener(&address, SO_REUSEPORT, 1);
    int connected = 0;
    for (int i = 0; i < 40; i++) {
        connected +=
            connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr *)&address, sizeof address) == 0;
    }
    SHOW(connected);
    SHOW(guest_events(first, POLLIN) & guest_events(second, POLLIN));

    struct sockaddr_un name = {.sun_family = AF_UNIX};
    socklen_t size = sizeof name;
    struct ucred peer;
    listener = socket(AF_UNIX, SOCK_STREAM, 0);
    SHOW(bind(listener, (struct sockaddr *)&name, sizeof name.sun_family));
    SHOW(getsockname(listener, (struct sockaddr *)&name, &size) + listen(listener, 1));
    SHOW(size);
    for (int i = 0; i < 3; i++) {
        SHOW(connect(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), (struct sockaddr *)&name, size));
    }
    SHOW(getsockopt(accept(listener, NULL, NULL), SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}));
    SHOW(peer.pid == getpid());
}
