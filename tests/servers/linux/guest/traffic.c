/* Socket calls between machines, which the stub predicts. The same case runs on m1 and m2, and prints a hash of all
 * results. It only runs in the simulation. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/time.h>

enum { PORT = 7000, FIRST_ADDRESS = 0x0a000002, SLOT_COUNT = 6, STEP_COUNT = 6000, ROUND_COUNT = 300 };

static uint64_t hash;
static unsigned seed;

/* The reads of other versions of glibc. Each returns -errno. */
long read_as_older(int fd, void *bytes, size_t size);
long read_as_newer(int fd, void *bytes, size_t size);
long read_as_newer_with_threads(int fd, void *bytes, size_t size);
__asm__(
    ".text\n"
    "read_as_older: mov %fs:0x18, %eax; test %eax, %eax; jne 1f; syscall; ret\n"
    "1: mov $0, %eax; syscall; ret\n"
    "read_as_newer: push $0; push $0; push $0; mov 16(%rsp), %rax; syscall; add $24, %rsp; ret\n"
    "read_as_newer_with_threads: sub $16, %rsp; xor %eax, %eax; mov $7, %r11d; mov %r11, 8(%rsp); syscall\n"
    "cmpq $7, 8(%rsp); je 2f; ud2; 2: add $16, %rsp; ret\n");

static long (*const reads[])(int, void *, size_t) = {read, read_as_older, read_as_newer,
                                                     read_as_newer_with_threads};

static unsigned draw(unsigned count)
{
    return (unsigned)rand_r(&seed) / 8 % count;
}

static long mix(long result)
{
    hash = hash * 31 + (uint64_t)(result == -1 ? -errno : result);
    return result;
}

static void mix_bytes(const void *bytes, size_t size)
{
    for (size_t at = 0; at < size; at++) {
        hash = hash * 31 + ((const uint8_t *)bytes)[at];
    }
}

static struct sockaddr_in address_of(uint32_t address, uint16_t port)
{
    return (struct sockaddr_in){AF_INET, htons(port), {htonl(address)}, {0}};
}

static uint32_t other_address(void)
{
    gethostname(guest_text, sizeof guest_text);
    return FIRST_ADDRESS + (guest_text[1] == '1');
}

static int open_server(int type)
{
    int fd = socket(AF_INET, type | SOCK_NONBLOCK, 0);
    struct sockaddr_in any = address_of(INADDR_ANY, PORT);
    if (bind(fd, (struct sockaddr *)&any, sizeof any) != 0 || (type == SOCK_STREAM && listen(fd, 8) != 0)) {
        exit(1);
    }
    return fd;
}

/* --- random calls; each argument is usual in most of them --- */

static struct {
    int listener;
    int datagrams;
    int epoll;
    int slots[SLOT_COUNT];
    uint32_t other;
    uint8_t *edge; /* A read-only page begins here. */
} open_files;

/* Call this for a socket that may block. Accepted ones inherit the limits. */
static void limit_waits(int fd)
{
    struct timeval limit = {0, 500};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
}

static struct sockaddr_in draw_destination(void)
{
    static const uint32_t odd[] = {FIRST_ADDRESS,    FIRST_ADDRESS + 1, INADDR_LOOPBACK, INADDR_ANY,
                                   INADDR_BROADCAST, 0x0a00ffff,        0x0a0000ff,      0x0a00ff35,
                                   0xe0000001,       0xc0000201};
    struct sockaddr_in address = address_of(open_files.other, PORT);
    if (draw(3) == 0) {
        address.sin_addr.s_addr = htonl(odd[draw(sizeof odd / sizeof odd[0])]);
    }
    if (draw(10) == 0) {
        address.sin_port = htons(draw(2));
    }
    if (draw(30) == 0) {
        address.sin_family = AF_INET6;
    }
    return address;
}

static uint8_t *draw_buffer(void)
{
    return draw(25) == 0 ? open_files.edge - draw(20) : (uint8_t *)guest_text;
}

static size_t draw_size(void)
{
    static const unsigned limits[] = {2, 20, 20, 60, 60, 600, 4200};
    return draw(limits[draw(sizeof limits / sizeof limits[0])]);
}

static int draw_flags(void)
{
    static const int odd[] = {MSG_DONTWAIT, MSG_DONTWAIT, MSG_NOSIGNAL, MSG_PEEK, MSG_TRUNC, MSG_WAITALL};
    return draw(3) == 0 ? odd[draw(sizeof odd / sizeof odd[0])] : 0;
}

static socklen_t *draw_capacity(socklen_t *usual)
{
    socklen_t *const odd[] = {NULL, (socklen_t *)open_files.edge, (socklen_t *)guest_text};
    *usual = draw(4) == 0 ? draw(20) : sizeof(struct sockaddr_in6);
    return draw(12) == 0 ? odd[draw(3)] : usual;
}

static void send_some(int fd)
{
    struct sockaddr_in to = draw_destination();
    uint8_t *bytes = draw_buffer();
    size_t size = draw_size();
    int flags = draw_flags();
    memcpy(guest_text, &hash, sizeof hash);

    unsigned way = draw(4);
    if (way == 0 || (fd == open_files.datagrams && way != 1)) {
        mix(sendto(fd, bytes, size, flags, (struct sockaddr *)&to, draw(20) == 0 ? draw(20) : sizeof to));
    } else if (way == 1) {
        mix(write(fd, bytes, size));
    } else {
        mix(send(fd, bytes, size, flags));
    }
}

static void receive_some(int fd)
{
    struct sockaddr_in6 from = {0};
    socklen_t size = 0;
    socklen_t *capacity = draw_capacity(&size);
    uint8_t *bytes = draw_buffer();
    size_t wanted = draw_size();
    int flags = draw_flags();

    unsigned way = draw(3);
    if (way == 0) {
        mix(reads[draw(sizeof reads / sizeof reads[0])](fd, bytes, wanted));
    } else if (way == 1) {
        mix(recv(fd, bytes, wanted, flags));
    } else {
        mix(recvfrom(fd, bytes, wanted, flags, draw(20) == 0 ? BAD : (struct sockaddr *)&from, capacity));
    }
    mix(size);
    mix_bytes(&from, sizeof from);
    mix_bytes(guest_text, 64);
    mix_bytes(open_files.edge - 20, 20);
}

static void replace(int *slot, int fd)
{
    if (fd >= 0) {
        mix(close(*slot));
        *slot = fd;
        mix(fcntl(fd, F_GETFL));
    }
}

static void accept_one(int *slot)
{
    struct sockaddr_in6 from = {0};
    socklen_t size = 0;
    socklen_t *capacity = draw_capacity(&size);
    struct sockaddr *const places[] = {NULL, (struct sockaddr *)&from, (struct sockaddr *)&from, BAD};
    struct sockaddr *place = places[draw(draw(10) == 0 ? 4 : 3)];
    int listener = draw(20) == 0 ? *slot : open_files.listener;
    int flags = draw(20) == 0 ? O_APPEND : SOCK_NONBLOCK | SOCK_CLOEXEC;

    replace(slot, (int)mix(draw(4) == 0 ? accept(listener, place, capacity)
                                        : accept4(listener, place, capacity, flags)));
    mix(size);
    mix_bytes(&from, sizeof from);
}

static void connect_one(int *slot)
{
    int family = draw(10) == 0 ? AF_INET6 : AF_INET;
    int type = (draw(5) == 0 ? SOCK_DGRAM : SOCK_STREAM) | (draw(6) == 0 ? 0 : SOCK_NONBLOCK);
    if (draw(4) != 0) {
        replace(slot, (int)mix(socket(family, type, draw(10) == 0 ? (int)draw(3) * 3 : 0)));
    }
    if (!(type & SOCK_NONBLOCK)) {
        limit_waits(*slot);
    }

    struct sockaddr_in to = draw_destination();
    if (draw(8) == 0) {
        to.sin_port = 0;
        mix(bind(*slot, (struct sockaddr *)&to, sizeof to));
        to = draw_destination();
    }
    do {
        mix(connect(*slot, (struct sockaddr *)&to, draw(20) == 0 ? draw(20) : sizeof to));
    } while (draw(4) == 0);
}

static void change_one(int *slot)
{
    static const int options[][3] = {
        {IPPROTO_TCP, TCP_NODELAY, 1},  {SOL_SOCKET, SO_KEEPALIVE, 1},
        {SOL_SOCKET, SO_RCVBUF, 1},     {SOL_SOCKET, SO_SNDBUF, 1},
        {IPPROTO_UDP, UDP_SEGMENT, 10}, {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DO},
        {IPPROTO_IP, IP_RECVERR, 1},    {SOL_SOCKET, SO_BROADCAST, 1}};
    const int *option = options[draw(sizeof options / sizeof options[0])];
    struct epoll_event events[SLOT_COUNT] = {{.events = EPOLLIN | EPOLLOUT | EPOLLET}};

    switch (draw(8)) {
    case 0:
        limit_waits(*slot);
        mix(fcntl(*slot, F_SETFL, fcntl(*slot, F_GETFL) ^ O_NONBLOCK));
        break;
    case 1:
        mix(shutdown(*slot, (int)draw(3)));
        break;
    case 2:
        replace(slot, dup(open_files.slots[draw(SLOT_COUNT)]));
        break;
    case 3:
        mix(epoll_ctl(open_files.epoll, draw(3) == 0 ? EPOLL_CTL_DEL : EPOLL_CTL_ADD, *slot, events));
        break;
    case 4:
        mix(epoll_wait(open_files.epoll, events, SLOT_COUNT, 0));
        break;
    case 5:
        mix(setrlimit(RLIMIT_NOFILE, &(struct rlimit){draw(3) == 0 ? 8 + draw(6) : 100, 100}));
        break;
    default:
        mix(setsockopt(*slot, option[0], option[1], &option[2], sizeof option[2]));
    }
}

/* Series in which a prediction depends on the one before. */
static void call_in_series(int *slot)
{
    unsigned kind = draw(3);
    if (kind == 0) {
        for (int i = 0; i < 4; i++) {
            mix(send(*slot, guest_text, 3000, MSG_DONTWAIT));
        }
        return;
    }
    if (kind == 1) {
        mix(close(*slot));
        *slot = (int)mix(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
        return;
    }

    struct sockaddr_in own = address_of(INADDR_LOOPBACK, PORT);
    replace(slot, (int)mix(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0)));
    mix(connect(*slot, (struct sockaddr *)&own, sizeof own));
    mix(close((int)mix(accept(open_files.listener, NULL, NULL))));
    mix(recv(*slot, guest_text, 1, MSG_DONTWAIT));
}

static void call_at_random(void)
{
    int *slot = &open_files.slots[draw(SLOT_COUNT)];
    int fd = draw(4) == 0 ? open_files.datagrams : *slot;
    unsigned kind = draw(21);
    if (kind < 5) {
        send_some(fd);
    } else if (kind < 13) {
        receive_some(fd);
    } else if (kind < 15) {
        accept_one(slot);
    } else if (kind == 15) {
        connect_one(slot);
    } else if (kind == 16) {
        change_one(slot);
    } else if (kind == 17) {
        usleep(draw(300));
    } else if (kind == 18) {
        call_in_series(slot);
    } else {
        uint8_t *bytes = draw_buffer();
        mix(getrandom(bytes, draw(80), 0));
        mix_bytes(guest_text, 80);
    }
}

static void interrupt(int number)
{
    (void)number;
}

static void *keep_calling(void *unused)
{
    for (int step = 0; step < STEP_COUNT; step++) {
        call_at_random();
    }
    return unused;
}

/* The argument "threads" or "processes" adds a second caller, and any argument adds a timer. */
CASE(random_traffic)
{
    signal(SIGPIPE, SIG_IGN);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = interrupt}, NULL);
    memcpy(&seed, (const void *)getauxval(AT_RANDOM), sizeof seed);
    open_files.other = other_address();
    open_files.listener = open_server(SOCK_STREAM);
    limit_waits(open_files.listener);
    open_files.datagrams = open_server(SOCK_DGRAM);
    open_files.epoll = epoll_create1(0);
    open_files.edge =
        (uint8_t *)mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) + 4096;
    mprotect(open_files.edge, 4096, PROT_READ);
    for (int slot = 0; slot < SLOT_COUNT; slot++) {
        open_files.slots[slot] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    }

    pthread_t thread;
    if (strcmp(guest_argument, "threads") == 0) {
        pthread_create(&thread, NULL, keep_calling, NULL);
    } else if (strcmp(guest_argument, "processes") == 0 && fork() == 0) {
        seed++;
    }
    if (guest_argument[0] != '\0') {
        setitimer(ITIMER_REAL, &(struct itimerval){{0, 1000}, {0, 1000}}, NULL);
    }
    keep_calling(NULL);
    SHOW(hash);
}

/* --- a usual server's calls --- */

static void *idle(void *unused)
{
    pause();
    return unused;
}

static void wait_for(int fd, short events)
{
    if (poll(&(struct pollfd){fd, events, 0}, 1, 1000) != 1) {
        exit(1);
    }
}

/* Each round has five polls. No other call needs a stop. The argument is a slot of `reads`, and then "t" for threads. */
CASE(usual_traffic)
{
    struct sockaddr_in other = address_of(other_address(), PORT);
    int listener = open_server(SOCK_STREAM);
    int datagrams = open_server(SOCK_DGRAM);
    long (*read_some)(int, void *, size_t) = reads[guest_argument[0] - '0'];
    pthread_t thread;
    if (guest_argument[1] == 't') {
        pthread_create(&thread, NULL, idle, NULL);
    }
    usleep(100000);

    for (int round = 0; round < ROUND_COUNT; round++) {
        struct sockaddr_in from;
        socklen_t size = sizeof from;
        mix(getrandom(guest_text, 16, 0));
        mix(sendto(datagrams, guest_text, 16, 0, (struct sockaddr *)&other, sizeof other));
        int out = (int)mix(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
        mix(connect(out, (struct sockaddr *)&other, sizeof other));
        wait_for(out, POLLOUT);
        mix(send(out, guest_text, 16, MSG_NOSIGNAL));
        mix(close(out));

        wait_for(datagrams, POLLIN);
        mix(recvfrom(datagrams, guest_text, 16, 0, (struct sockaddr *)&from, &size));
        wait_for(listener, POLLIN);
        int in = (int)mix(accept(listener, (struct sockaddr *)&from, &size));
        wait_for(in, POLLIN);
        mix(read_some(in, guest_text, 8));
        mix(recv(in, guest_text + 8, 8, 0));
        wait_for(in, POLLIN);
        mix(read_some(in, guest_text, 8));
        mix(close(in));
        mix_bytes(guest_text, 16);
    }
    SHOW(hash);
}
