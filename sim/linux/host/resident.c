/* Follows proc_pid_status(5) and proc_pid_pagemap(5). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/host/resident.h"

#include "sim/base/memory.h"
#include "sim/linux/host/control.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { ENTRY_COUNT = 4096, RUN_PAGES = 64, PRESENCE_SHIFT = 62 /* In swap, and in memory. */ };

static int open_file(const struct linux_tracee *tracee, const char *name)
{
    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%d/%s", (int)tracee->pid, name);
    return open(path, O_RDONLY | O_CLOEXEC);
}

static uint64_t field_bytes(const char *status, const char *name)
{
    const char *line = strstr(status, name);
    return line ? strtoull(line + strlen(name), NULL, 10) * 1024 : 0;
}

uint64_t linux_resident_bytes(const struct linux_tracee *tracee)
{
    char status[8192] = "";
    int fd = open_file(tracee, "status");
    if (fd >= 0) {
        ssize_t size = read(fd, status, sizeof status - 1);
        status[size > 0 ? size : 0] = '\0';
        (void)close(fd);
    }
    return field_bytes(status, "\nRssAnon:") + field_bytes(status, "\nVmSwap:");
}

void linux_resident_guard(struct linux_tracee *tracee, uint64_t size)
{
    tracee->resident_bytes_max = size;
}

/* Reads only the pages that exist, since a read would create page tables for the others. */
static bool count_present(struct linux_tracee *tracee, uint64_t start, const uint64_t *entries, size_t count,
                          uint64_t *size)
{
    static const uint8_t zeros[PAGE_SIZE];
    uint8_t *pages = sim_resize(NULL, RUN_PAGES * PAGE_SIZE);
    bool is_read = true;
    for (size_t first = 0, length; is_read && first < count; first += length + (length == 0)) {
        for (length = 0;
             length < RUN_PAGES && first + length < count && entries[first + length] >> PRESENCE_SHIFT;) {
            length++;
        }
        is_read = length == 0 || linux_tracee_read(tracee, start + first * PAGE_SIZE, pages,
                                                   length * PAGE_SIZE) == length * PAGE_SIZE;
        for (size_t i = 0; is_read && i < length; i++) {
            *size += memcmp(pages + i * PAGE_SIZE, zeros, PAGE_SIZE) != 0 ? PAGE_SIZE : 0;
        }
    }
    free(pages);
    return is_read;
}

bool linux_resident_count_nonzero(struct linux_tracee *tracee, uint64_t start, uint64_t end, uint64_t *size)
{
    int fd = open_file(tracee, "pagemap");
    bool is_read = fd >= 0;
    for (uint64_t at = start; is_read && at < end; at += ENTRY_COUNT * PAGE_SIZE) {
        uint64_t entries[ENTRY_COUNT];
        size_t count = (end - at) / PAGE_SIZE < ENTRY_COUNT ? (end - at) / PAGE_SIZE : ENTRY_COUNT;
        is_read =
            pread(fd, entries, count * sizeof entries[0], (off_t)(at / PAGE_SIZE * sizeof entries[0])) ==
                (ssize_t)(count * sizeof entries[0]) &&
            count_present(tracee, at, entries, count, size);
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    return is_read;
}
