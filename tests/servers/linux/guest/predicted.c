/* Random series of the calls that the stub predicts. They go through syscall(), whose site the fast path patches.
 * Each case prints a hash of all results. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/epoll.h>

enum { CALL_COUNT = 6000, SLOT_COUNT = 7, EPOLL_COUNT = 2 };

static volatile uint64_t hash;

static long mix(long result)
{
    hash = hash * 31 + (uint64_t)(result == -1 ? -errno : result);
    return result;
}

static int open_any(unsigned draw, int other)
{
    if (draw % 4 == 0) {
        return open("file", O_CREAT | O_RDWR, 0600);
    }
    if (draw % 4 == 1) {
        return dup(other);
    }
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
    if (draw % 4 == 2 && bind(fd, (struct sockaddr *)&address, sizeof address) == 0) {
        listen(fd, 1);
    }
    return fd;
}

CASE(hot_descriptors)
{
    int epolls[EPOLL_COUNT] = {epoll_create1(0), epoll_create1(0)};
    int fds[SLOT_COUNT];
    for (unsigned i = 0; i < SLOT_COUNT; i++) {
        fds[i] = open_any(i * 2, -1);
    }
    for (unsigned i = 0, seed = 1; i < CALL_COUNT; i++) {
        int *fd = &fds[rand_r(&seed) % SLOT_COUNT];
        long epoll = epolls[rand_r(&seed) % EPOLL_COUNT];
        unsigned draw = rand_r(&seed);
        struct epoll_event event = {.events = EPOLLIN};
        long flags = syscall(SYS_fcntl, *fd, F_GETFL);
        mix(flags & (O_NONBLOCK | O_APPEND));
        switch (rand_r(&seed) % 8) {
        case 0:
            mix(syscall(SYS_close, *fd));
            mix(syscall(SYS_fcntl, *fd, F_GETFL));
            mix(syscall(SYS_epoll_ctl, epoll, EPOLL_CTL_DEL, *fd, NULL));
            *fd = open_any(draw, fds[0]);
            break;
        case 1:
            mix(syscall(SYS_fcntl, *fd, F_SETFL, flags ^ (draw % 4 ? O_NONBLOCK : O_APPEND)));
            break;
        case 2:
            if (flags & O_NONBLOCK) {
                mix(syscall(SYS_accept4, *fd, NULL, NULL, SOCK_CLOEXEC));
            }
            break;
        case 3:
            mix(syscall(SYS_epoll_wait, epoll, guest_text, 64, 0));
            break;
        default:
            mix(syscall(SYS_epoll_ctl, epoll, EPOLL_CTL_ADD + draw % 3, *fd, draw % 50 ? &event : BAD));
        }
    }
    SHOW(hash);
}

static void on_signal(int signal)
{
    hash += (uint64_t)signal;
}

CASE(hot_signals)
{
    signal(SIGUSR1, on_signal);
    signal(SIGUSR2, SIG_DFL);
    for (unsigned i = 0, seed = 1; i < CALL_COUNT; i++) {
        unsigned draw = rand_r(&seed);
        uint64_t set = (uint64_t)rand_r(&seed);
        uint64_t action[4] = {draw / 7 % 2}; /* SIG_DFL or SIG_IGN */
        if (i % 100 == 0) {
            raise(SIGUSR1);
        } else if (rand_r(&seed) % 2 == 0) {
            mix(syscall(SYS_rt_sigprocmask, draw % 4, draw % 5 ? &set : NULL, draw % 49 ? &set : BAD, 8));
            mix((long)set);
        } else {
            mix(syscall(SYS_rt_sigaction, draw % 9 ? SIGUSR2 : SIGKILL, draw % 5 ? action : NULL,
                        draw % 49 ? action : BAD, 8));
            mix((long)action[0]);
        }
        mix(syscall(SYS_gettid) == syscall(SYS_getpid));
    }
    SHOW(hash);
}

static void *mix_mask(void *unused)
{
    sigset_t set;
    pthread_sigmask(SIG_BLOCK, NULL, &set);
    mix(sigismember(&set, SIGUSR1) + 2 * sigismember(&set, SIGUSR2));
    return unused;
}

/* The C library blocks signals around the start of a thread, at sites of its own. */
CASE(hot_threads)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    for (int i = 0; i < 60; i++) {
        pthread_t thread;
        pthread_sigmask(i % 3 ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL);
        pthread_create(&thread, NULL, mix_mask, NULL);
        pthread_join(thread, NULL);
    }
    SHOW(hash);
}

/* The stub stores a call's output, but only where that cannot fault. */
CASE(hot_stores)
{
    int file = open("file", O_CREAT | O_RDWR, 0600);
    SHOW(write(file, "0123456789", 10));
    char *pages = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    mprotect(pages + 4096, 4096, PROT_READ);
    for (long i = 0; i < 100; i++) {
        mix(syscall(SYS_pread64, file, pages + 4094 + i % 4, 1, i % 10));
        mix(pages[4094 + i % 4]);
    }
    SHOW(hash);
}
