/* Socket options, from the emulation's own table, and the control messages of Unix sockets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <limits.h>
#include <linux/filter.h>
#include <linux/netlink.h>
#include <linux/seccomp.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <stdbool.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/un.h>

struct entry {
    const char *name;
    int level;
    int number;
};

static const struct entry integers[] = {
#define LINUX_FLAG(level, name, number, ...) {#name, level, number},
#define LINUX_NUMBER(level, name, number, ...) {#name, level, number},
#define LINUX_HOPS(level, name, number, ...) {#name, level, number},
#define LINUX_CUSTOM(...)
#define LINUX_REFUSED(...)
#define LINUX_MISSING(...)
#include "sim/servers/linux/net/options.def"
};

/* What the host answers for these depends on its privileges, settings or version, or is rounded. */
static const char incomparable[] =
    " SO_DEBUG SO_PRIORITY SO_MARK SO_BUSY_POLL SO_PREFER_BUSY_POLL SO_PASSSEC SO_BINDTOIFINDEX SO_TXREHASH "
    "SO_BUF_LOCK "
    "SO_MAX_PACING_RATE IP_UNICAST_IF IPV6_UNICAST_IF IPV6_ADDR_PREFERENCES IPV6_AUTOFLOWLABEL TCP_MAXSEG "
    "TCP_LINGER2 "
    "TCP_DEFER_ACCEPT TCP_WINDOW_CLAMP TCP_FASTOPEN TCP_FASTOPEN_CONNECT UDP_GRO ";

static int socket_for(const struct entry *entry)
{
    if (entry->level == SOL_NETLINK) {
        return socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
    }
    int family = entry->level == SOL_IPV6                  ? AF_INET6
                 : strcmp(entry->name, "SO_PASSCRED") == 0 ? AF_UNIX
                                                           : AF_INET;
    return socket(family, entry->level == SOL_TCP ? SOCK_STREAM : SOCK_DGRAM, 0);
}

static int value_of(int fd, int level, int number)
{
    int value = 0;
    return getsockopt(fd, level, number, &value, &(socklen_t){sizeof value}) < 0 ? -errno : value;
}

CASE(option_values)
{
    static const int values[] = {1, 0, 2, 5, 100, 255, 256, 40000, -1, -2};
    for (const struct entry *entry = integers; entry < integers + sizeof integers / sizeof *entry; entry++) {
        char word[64];
        snprintf(word, sizeof word, " %s ", entry->name);
        if (strstr(incomparable, word)) {
            continue;
        }
        int fd = socket_for(entry);
        printf("%s:", entry->name);
        for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
            bool is_set = setsockopt(fd, entry->level, entry->number, &values[i], sizeof(int)) == 0;
            printf(" %s", is_set ? "" : strerrorname_np(errno));
            printf("=%d", value_of(fd, entry->level, entry->number));
            if (strcmp(entry->name, "SO_LOCK_FILTER") == 0) {
                break; /* It cannot be undone. */
            }
        }
        printf("\n");
        close(fd);
    }
}

CASE(option_structs)
{
    int tcp = socket(AF_INET, SOCK_STREAM, 0);
    int udp = socket(AF_INET, SOCK_DGRAM, 0);
    socklen_t size = 64;
    SHOW(setsockopt(tcp, SOL_TCP, TCP_CONGESTION, "reno", 4));
    SHOW(setsockopt(tcp, SOL_TCP, TCP_CONGESTION, "none of them", 12));
    SHOW(getsockopt(tcp, SOL_TCP, TCP_CONGESTION, guest_text, &size));
    printf("%s %u\n", guest_text, size);
    SHOW(setsockopt(udp, SOL_SOCKET, SO_BINDTODEVICE, "no such", 8));
    SHOW(getsockopt(udp, SOL_SOCKET, SO_BINDTODEVICE, guest_text, &size));
    SHOW(size);
    SHOW(setsockopt(udp, SOL_IP, IP_MULTICAST_TTL, &(char){7}, 1));
    SHOW(value_of(udp, SOL_IP, IP_MULTICAST_TTL));
    SHOW(setsockopt(udp, SOL_IP, IP_OPTIONS, NULL, 0));
    SHOW(setsockopt(tcp, SOL_IP, IP_TOS, &(int){0x13}, 4));
    SHOW(value_of(tcp, SOL_IP, IP_TOS));
    SHOW(value_of(udp, SOL_IP, IP_MTU));
    SHOW(value_of(udp, SOL_TCP, TCP_NODELAY));
    SHOW(value_of(udp, SOL_IPV6, IPV6_V6ONLY));
    SHOW(setsockopt(udp, SOL_IPV6, IPV6_V6ONLY, &(int){1}, 4));
    SHOW(setsockopt(udp, SOL_SOCKET, 4000, &(int){1}, 4));
    SHOW(setsockopt(udp, SOL_SOCKET, SO_TYPE, &(int){1}, 4));
    SHOW(setsockopt(udp, SOL_SOCKET, SO_RCVLOWAT, &(int){1}, 4));
    SHOW(value_of(udp, SOL_SOCKET, SO_PROTOCOL));
    SHOW(value_of(udp, SOL_SOCKET, SO_SNDLOWAT));

    /* An address for documentation, to which nothing is sent. */
    struct sockaddr_in foreign = {.sin_family = AF_INET, .sin_addr = {htonl(0xc6336401)}};
    CALL(bind, udp, &foreign, sizeof foreign);
    SHOW(setsockopt(udp, SOL_IP, IP_FREEBIND, &(int){1}, 4));
    CALL(bind, udp, &foreign, sizeof foreign);
}

/* Prints the bytes, and which process the credentials name. */
static void receive_from(int fd, size_t room, pid_t child)
{
    char bytes[8] = "";
    _Alignas(struct cmsghdr) char control[128];
    struct msghdr message = {.msg_iov = &(struct iovec){bytes, sizeof bytes - 1},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = room};
    SHOW(recvmsg(fd, &message, 0));
    printf("%s, flags %x, %zu bytes of control\n", bytes, message.msg_flags, message.msg_controllen);
    for (struct cmsghdr *part = CMSG_FIRSTHDR(&message); part; part = CMSG_NXTHDR(&message, part)) {
        printf("type %d, size %zu\n", part->cmsg_type, part->cmsg_len);
        if (part->cmsg_type == SCM_CREDENTIALS && part->cmsg_len == CMSG_LEN(sizeof(struct ucred))) {
            const struct ucred *sender = (void *)CMSG_DATA(part);
            printf("child %d, self %d, user %d\n", sender->pid == child, sender->pid == getpid(),
                   sender->uid == getuid());
        }
    }
}

/* A cmsghdr without its flexible member. */
struct header {
    size_t size;
    int level;
    int type;
};

CASE(credentials)
{
    for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
        int ends[2];
        socketpair(AF_UNIX, type, 0, ends);
        SHOW(setsockopt(ends[0], SOL_SOCKET, SO_PASSCRED, &(int){1}, 4));
        pid_t child = fork();
        if (child == 0) {
            _exit(write(ends[1], "kid", 3) != 3);
        }
        SHOW(guest_status(child));
        SHOW(write(ends[1], "me", 2));
        receive_from(ends[0], 128, child);
        receive_from(ends[0], 20, child);

        struct {
            struct header first;
            struct ucred self;
            struct header second;
            int fds[2];
            struct header third;
            int fd;
        } control = {{CMSG_LEN(sizeof(struct ucred)), SOL_SOCKET, SCM_CREDENTIALS},
                     {getpid(), getuid(), getgid()},
                     {CMSG_LEN(8), SOL_SOCKET, SCM_RIGHTS},
                     {1, 1},
                     {CMSG_LEN(4), SOL_SOCKET, SCM_RIGHTS},
                     1};
        struct msghdr message = {.msg_iov = &(struct iovec){"all", 3},
                                 .msg_iovlen = 1,
                                 .msg_control = &control,
                                 .msg_controllen = sizeof control};
        for (int room = 128; room > 0; room -= 36) {
            SHOW(sendmsg(ends[1], &message, 0));
            receive_from(ends[0], room, child);
        }
        control.third.type = 99;
        SHOW(sendmsg(ends[1], &message, 0));
    }
}

CASE(packet_streams)
{
    struct sockaddr_un address = {AF_UNIX, "packets"};
    int listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);
    int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);
    CALL(bind, listener, &address, sizeof address);
    CALL(connect, fd, &address, sizeof address);
    SHOW(listen(listener, 1));
    CALL(connect, fd, &address, sizeof address);
    int accepted = accept(listener, NULL, NULL);
    SHOW(write(fd, "one", 3));
    SHOW(write(fd, "three", 5));
    SHOW(read(accepted, guest_text, 100));
    SHOW(read(accepted, guest_text, 2));
    SHOW(write(accepted, "back", 4));
    SHOW(read(fd, guest_text, 100));
    close(fd);
    SHOW(read(accepted, guest_text, 100));
}

/* The probes that OpenSearch makes before it installs its filter. This one allows every call. */
CASE(seccomp)
{
    struct sock_fprog filter = {1, &(struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    CALL(seccomp, 1000, 0, NULL);
    CALL(seccomp, SECCOMP_SET_MODE_FILTER, 1 << 20, NULL);
    SHOW(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, NULL, 0, 0));
    SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
    CALL(seccomp, SECCOMP_SET_MODE_FILTER, 0, &(struct sock_fprog){0, filter.filter});
    CALL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &filter);
    SHOW(prctl(PR_GET_SECCOMP, 0, 0, 0, 0));
}

/* nginx's master asks for SIGIO from its workers, and HAProxy's watchdog counts processor time. */
CASE(notices)
{
    int ends[2];
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGIO);
    sigaddset(&set, SIGALRM);
    sigprocmask(SIG_BLOCK, &set, NULL);
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    SHOW(ioctl(ends[0], FIOASYNC, &(int){1}));
    SHOW(fcntl(ends[0], F_GETFL) & O_ASYNC);
    SHOW(fcntl(ends[0], F_SETOWN, getpid()));
    SHOW(fcntl(ends[0], F_GETOWN) == getpid());
    SHOW(write(ends[0], "x", 1));
    SHOW(sigtimedwait(&set, NULL, MILLISECONDS(0)));
    SHOW(write(ends[1], "x", 1));
    SHOW(sigtimedwait(&set, NULL, MILLISECONDS(0)));

    timer_t timer;
    SHOW(timer_create(CLOCK_THREAD_CPUTIME_ID, NULL, &timer));
    SHOW(timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 10000000}}, NULL));
    SHOW(sigtimedwait(&set, NULL, MILLISECONDS(30)));
    int signal = -1;
    while (signal < 0) {
        signal = sigtimedwait(&set, NULL, MILLISECONDS(0));
    }
    SHOW(signal);
}
