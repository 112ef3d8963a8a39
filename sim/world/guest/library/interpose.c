/* Replaces C library functions for a shared-object core. During a step, memory, time and random numbers
 * come from the simulated machine, and calls that escape the simulation end the run. At other times the
 * functions behave normally.
 *
 * Only the executable links this file, so that users of the library keep their allocator. Sanitizer
 * builds omit it, because sanitizers replace the same functions. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* RTLD_NEXT, memfd_create */
#include "sim/world/guest/library/interpose.h"

#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/library/next_symbol.h"
#include "sim/world/guest/library/source_location.h"

#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

bool guest_interposes(void)
{
    return true;
}

/* --- clock and random numbers --- */

int clock_gettime(clockid_t clock, struct timespec *out)
{
    static int (*next)(clockid_t clock, struct timespec * out);
    const struct guest_within *inside = guest_within();
    /* The watchdog reads the CPU clock during steps. */
    if (!inside || clock == CLOCK_PROCESS_CPUTIME_ID) {
        next = next ? next : NEXT(clock_gettime);
        return next(clock, out);
    }
    out->tv_sec = (time_t)(inside->now_ns / 1000000000);
    out->tv_nsec = (long)(inside->now_ns % 1000000000);
    return 0;
}

int gettimeofday(struct timeval *restrict out, void *restrict zone)
{
    struct timespec now;
    (void)zone;
    if (clock_gettime(CLOCK_REALTIME, &now) != 0) {
        return -1;
    }
    out->tv_sec = now.tv_sec;
    out->tv_usec = now.tv_nsec / 1000;
    return 0;
}

time_t time(time_t *out)
{
    struct timespec now;
    if (clock_gettime(CLOCK_REALTIME, &now) != 0) {
        return -1;
    }
    if (out) {
        *out = now.tv_sec;
    }
    return now.tv_sec;
}

int rand(void)
{
    static int (*next)(void);
    const struct guest_within *inside = guest_within();
    if (!inside) {
        next = next ? next : NEXT(rand);
        return next();
    }
    return (int)(inside->random(inside->context) & RAND_MAX);
}

long random(void)
{
    static long (*next)(void);
    const struct guest_within *inside = guest_within();
    if (!inside) {
        next = next ? next : NEXT(random);
        return next();
    }
    return (long)(inside->random(inside->context) & RAND_MAX);
}

static void fill(const struct guest_within *inside, void *bytes, size_t size)
{
    for (size_t at = 0; at < size;) {
        uint64_t random = inside->random(inside->context);
        size_t part = size - at < sizeof random ? size - at : sizeof random;
        memcpy((uint8_t *)bytes + at, &random, part);
        at += part;
    }
}

ssize_t getrandom(void *bytes, size_t size, unsigned flags)
{
    static ssize_t (*next)(void *bytes, size_t size, unsigned flags);
    const struct guest_within *inside = guest_within();
    if (!inside) {
        next = next ? next : NEXT(getrandom);
        return next(bytes, size, flags);
    }
    fill(inside, bytes, size);
    return (ssize_t)size;
}

int getentropy(void *bytes, size_t size)
{
    return getrandom(bytes, size, 0) == (ssize_t)size ? 0 : -1;
}

/* --- panic messages --- */

/* The latest standard error output of one step. Rust prints a panic there before it aborts. */
static struct {
    uint64_t step;
    size_t size;
    char text[2048];
} errors;

static const char *panic_message(void)
{
    return errors.step == guest_within_serial() ? strstr(errors.text, "panicked at ") : NULL;
}

static void capture(const char *bytes, size_t size)
{
    if (errors.step != guest_within_serial() || (errors.size > sizeof errors.text / 2 && !panic_message())) {
        errors.step = guest_within_serial();
        errors.size = 0;
    }
    for (size_t i = 0; i < size && errors.size + 1 < sizeof errors.text; i++) {
        errors.text[errors.size++] = (char)((unsigned char)bytes[i] < ' ' ? ' ' : bytes[i]);
    }
    errors.text[errors.size] = '\0';
}

ssize_t write(int file, const void *bytes, size_t size)
{
    if (file == STDERR_FILENO && guest_within()) {
        capture(bytes, size);
    }
    return syscall(SYS_write, file, bytes, size); /* Signal handlers write too, so dlsym is not an option. */
}

/* Omits what the runtime appends, which depends on the environment. */
static void describe_panic(const char *message, char *out, size_t size)
{
    static const char *const trailers[] = {" note: run with", " stack backtrace:", "  thread '"};
    (void)snprintf(out, size, "the core %s", message);
    for (size_t i = 0; i < sizeof trailers / sizeof trailers[0]; i++) {
        char *trailer = strstr(out, trailers[i]);
        if (trailer) {
            *trailer = '\0';
        }
    }
}

/* --- forbidden calls --- */

static void abort_step(const char *why, const char *name, const void *caller)
{
    char text[300];
    char place[220];
    guest_within_leave();
    guest_place((const char *)caller - 1, place, sizeof place); /* `caller` is a return address. */
    (void)snprintf(text, sizeof text, "the core %s: %s, called by %s", why, name, place);
    const char *panic = panic_message();
    if (panic) {
        describe_panic(panic, text, sizeof text);
    }
    guest_within_broken(text);
}

static void refuse(const char *name, const void *caller)
{
    abort_step("makes a forbidden call", name, caller);
}

/* Defines a function that a core must not call. Types cannot be parenthesised. */
/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define FORBIDDEN(result, name, parameters, arguments)                                                       \
    result name parameters                                                                                   \
    {                                                                                                        \
        static result(*next) parameters;                                                                     \
        if (guest_within()) {                                                                                \
            refuse(#name, __builtin_return_address(0));                                                      \
        }                                                                                                    \
        next = next ? next : NEXT(name);                                                                     \
        return next arguments;                                                                               \
    }
/* NOLINTEND(bugprone-macro-parentheses) */

FORBIDDEN(int, pthread_create,
          (pthread_t *restrict thread, const pthread_attr_t *restrict options, void *(*start)(void *),
           void *restrict argument),
          (thread, options, start, argument))
FORBIDDEN(pid_t, fork, (void), ())
FORBIDDEN(int, socket, (int domain, int type, int protocol), (domain, type, protocol))
FORBIDDEN(unsigned, sleep, (unsigned seconds), (seconds))
FORBIDDEN(int, usleep, (useconds_t us), (us))
FORBIDDEN(int, nanosleep, (const struct timespec *time, struct timespec *left), (time, left))
FORBIDDEN(int, creat, (const char *path, mode_t mode), (path, mode))

/* Opens a simulated random device. Returns -1 for any other path. */
static int open_random(const struct guest_within *inside, const char *path)
{
    uint8_t bytes[4096];
    if (strcmp(path, "/dev/urandom") != 0 && strcmp(path, "/dev/random") != 0) {
        return -1;
    }
    fill(inside, bytes, sizeof bytes);
    int file = memfd_create("random", MFD_CLOEXEC);
    if (file >= 0 && (write(file, bytes, sizeof bytes) < 0 || lseek(file, 0, SEEK_SET) < 0)) {
        (void)close(file);
        file = -1;
    }
    return file;
}

static int open_file(const char *name, const char *path, int flags, mode_t mode, const void *caller)
{
    static int (*next)(const char *path, int flags, ...);
    const struct guest_within *inside = guest_within();
    if (inside) {
        int file = open_random(inside, path);
        if (file >= 0) {
            return file;
        }
        refuse(name, caller);
    }
    if (!next) {
        next = (int (*)(const char *path, int flags, ...))(uintptr_t)next_of("open");
    }
    return next(path, flags, mode);
}

int open(const char *path, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = va_arg(arguments, mode_t);
    va_end(arguments);
    return open_file("open", path, flags, mode, __builtin_return_address(0));
}

int open64(const char *path, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = va_arg(arguments, mode_t);
    va_end(arguments);
    return open_file("open", path, flags, mode, __builtin_return_address(0));
}

FILE *fopen(const char *restrict path, const char *restrict mode)
{
    static FILE *(*next)(const char *restrict path, const char *restrict mode);
    const struct guest_within *inside = guest_within();
    if (inside) {
        int file = open_random(inside, path);
        if (file >= 0) {
            return fdopen(file, "r");
        }
        refuse("fopen", __builtin_return_address(0));
    }
    next = next ? next : NEXT(fopen);
    return next(path, mode);
}

/* --- exits --- */

/* These end the member, not the simulator. */
_Noreturn void abort(void)
{
    if (guest_within()) {
        abort_step("terminated", "abort", __builtin_return_address(0));
    }
    (void)signal(SIGABRT, SIG_DFL);
    (void)raise(SIGABRT);
    _exit(127);
}

_Noreturn void exit(int status)
{
    static void (*next)(int status);
    if (guest_within()) {
        abort_step("terminated", "exit", __builtin_return_address(0));
    }
    next = next ? next : (void (*)(int))(uintptr_t)next_of("exit");
    next(status);
    _exit(status);
}
