/* The program that the tests run, natively and simulated: `guest CASE [ARGUMENT]`.
 *
 * Cases named in test_calls.c print only what is equal on every Linux host. They use the working
 * directory, and loopback ports that they have bound themselves. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_SERVERS_LINUX_GUEST_GUEST_H
#define TESTS_SERVERS_LINUX_GUEST_GUEST_H

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* Prints an expression, its value and, if that is -1, errno. Yields the value. */
#define SHOW(...) guest_show(#__VA_ARGS__, (long)(__VA_ARGS__))
/* The same for a system call, without the C library's choice of variant. */
#define CALL(...) guest_show(#__VA_ARGS__, syscall(SYS_##__VA_ARGS__))
#define BAD ((void *)8)
#define MILLISECONDS(count) (&(struct timespec){0, (count)*1000000L})

#define CASE(name)                                                                                           \
    static void case_##name(void);                                                                           \
    __attribute__((constructor)) static void add_##name(void)                                                \
    {                                                                                                        \
        guest_add(#name, case_##name);                                                                       \
    }                                                                                                        \
    static void case_##name(void)

extern const char *guest_argument;
extern char guest_text[1 << 16];

void guest_add(const char *name, void (*run)(void));
long guest_show(const char *text, long value);
/* Waits until one of `events` occurs, if there are any, and returns all that hold. */
int guest_events(int fd, short events);
/* Waits for a child, and returns its status without the core flag. */
int guest_status(long pid);
int64_t guest_now_us(void);
int64_t guest_now_ms(void);

#endif
