/* /usr/lib/libvoidstar.so of every simulated machine. The Antithesis SDKs prefer that library to their local
 * output file, so any other copy would swallow their assertions. It runs inside supervised programs and
 * needs no C library, so that it loads with glibc and musl alike. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/sdk/voidstar.h"

#include <asm/unistd.h>

enum { WRITE_ONLY_CLOSE_ON_EXEC = 02000001 };

static long system_call(long number, uintptr_t first, uintptr_t second, uintptr_t third)
{
    __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third) : "rcx", "r11", "memory");
    return number;
}

static void write_all(long fd, const char *bytes, size_t size)
{
    while (size > 0) {
        long count = system_call(__NR_write, (uintptr_t)fd, (uintptr_t)bytes, size);
        if (count <= 0) {
            __builtin_trap(); /* A crash is reported, but a lost assertion would not be. */
        }
        bytes += count;
        size -= (size_t)count;
    }
}

/* Each call opens the file, because programs close descriptors that they do not know. Closing ends the
 * record. JSON has line ends only between tokens, so they can be dropped. */
void fuzz_json_data(const char *data, size_t size)
{
    long fd = system_call(__NR_open, (uintptr_t) "/dev/report", WRITE_ONLY_CLOSE_ON_EXEC, 0);
    for (size_t start = 0, end = 0; start < size && data[start] != '\0'; start = end + (data[end] == '\n')) {
        for (end = start; end < size && data[end] != '\n' && data[end] != '\0';) {
            end++;
        }
        write_all(fd, data + start, end - start);
        if (end == size) {
            break;
        }
    }
    (void)system_call(__NR_close, (uintptr_t)fd, 0, 0);
}

uint64_t fuzz_get_random(void)
{
    uint64_t value = 0;
    (void)system_call(__NR_getrandom, (uintptr_t)&value, sizeof value, 0);
    return value;
}

int fuzz_getchar(void)
{
    return (int)(fuzz_get_random() & 255);
}

/* Every record is delivered at once, and sources have no names. */
void fuzz_flush(void)
{
}

void fuzz_set_source_name(const char *name)
{
    (void)name;
}

/* Faultline's search uses no coverage, so instrumented programs are told not to report an edge again. */
size_t init_coverage_module(size_t edge_count, const char *symbol_file)
{
    (void)edge_count;
    (void)symbol_file;
    return 0;
}

bool notify_coverage(size_t edge)
{
    (void)edge;
    return false;
}

void trace_guards(const uint32_t *start, const uint32_t *end)
{
    (void)start;
    (void)end;
}

void trace_guard(const uint32_t *guard)
{
    (void)guard;
}

void trace_guard_at(const uint32_t *guard, uint64_t edge)
{
    (void)guard;
    (void)edge;
}
