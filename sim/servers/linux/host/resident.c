/* Follows proc_pid_status(5). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/resident.h"

#include "sim/servers/linux/host/control.h"
#include "sim/servers/linux/host/pages.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static uint64_t field_bytes(const char *status, const char *name)
{
    const char *line = strstr(status, name);
    return line ? strtoull(line + strlen(name), NULL, 10) * 1024 : 0;
}

uint64_t linux_resident_bytes(const struct linux_tracee *tracee)
{
    char status[8192] = "";
    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%d/status", (int)tracee->pid);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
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

static void count_if_nonzero(void *context, struct base_bytes page)
{
    static const uint8_t zeros[PAGE_SIZE];
    uint64_t *size = context;
    if (memcmp(page.data, zeros, sizeof zeros) != 0) {
        *size += page.size;
    }
}

bool linux_resident_count_nonzero(struct linux_tracee *tracee, uint64_t start, uint64_t end, uint64_t *size)
{
    return linux_pages_read(tracee, start, end, count_if_nonzero, size);
}
