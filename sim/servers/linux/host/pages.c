/* Follows proc_pid_maps(5) and proc_pid_pagemap(5). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/pages.h"

#include "sim/base/memory.h"
#include "sim/servers/linux/host/addresses.h"
#include "sim/servers/linux/host/control.h"
#include "sim/servers/linux/host/trace.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BATCH = 4096, READ_BYTES = 64 * PAGE_SIZE, PRESENCE_SHIFT = 62 /* In swap, and in memory. */ };

static bool is_shadow(uint64_t start, uint64_t end)
{
    return end - start >= UINT64_C(1) << 40;
}

/* Visits each series of pages that exist. On a host without a page map, any page may. */
static void walk(const struct linux_tracee *tracee, uint64_t start, uint64_t end,
                 void (*visit)(void *context, uint64_t start, uint64_t end), void *context)
{
    if (is_shadow(start, end)) {
        return;
    }

    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%d/pagemap", tracee->pid);
    int pagemap = open(path, O_RDONLY | O_CLOEXEC);
    for (uint64_t from = start; from < end; from += BATCH * PAGE_SIZE) {
        uint64_t entries[BATCH];
        uint64_t count = (end - from) / PAGE_SIZE < BATCH ? (end - from) / PAGE_SIZE : BATCH;
        size_t size = count * sizeof entries[0];
        if (pread(pagemap, entries, size, (off_t)(from / PAGE_SIZE * sizeof entries[0])) != (ssize_t)size) {
            memset(entries, 0xff, sizeof entries);
        }

        for (uint64_t first = 0, next = 0; first < count; first = ++next) {
            while (next < count && entries[next] >> PRESENCE_SHIFT != 0) {
                next++;
            }
            if (next > first) {
                visit(context, from + first * PAGE_SIZE, from + next * PAGE_SIZE);
            }
        }
    }

    if (pagemap >= 0) {
        (void)close(pagemap);
    }
}

int linux_pages_visit_mappings(const struct linux_tracee *tracee,
                               void (*visit)(void *context, const struct linux_host_mapping *mapping),
                               void *context)
{
    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%d/maps", tracee->pid);
    FILE *maps = fopen(path, "re");
    if (!maps) {
        return errno;
    }

    struct linux_host_mapping mapping;
    while (fscanf(maps, "%lx-%lx %4s %lx %*s %lu%*[^\n]", &mapping.start, &mapping.end, mapping.access,
                  &mapping.offset, &mapping.inode) == 5) {
        if (!is_shadow(mapping.start, mapping.end)) {
            visit(context, &mapping);
        }
    }
    (void)fclose(maps);
    return 0;
}

/* --- the bytes of pages --- */

struct reader {
    struct linux_tracee *tracee;
    void (*visit)(void *context, struct base_bytes page);
    void *context;
    uint8_t *buffer;
    bool is_whole;
};

static void read_series(void *context, uint64_t start, uint64_t end)
{
    struct reader *reader = context;
    for (uint64_t from = start; from < end; from += READ_BYTES) {
        size_t wanted = end - from < READ_BYTES ? end - from : READ_BYTES;
        size_t size = linux_tracee_read(reader->tracee, from, reader->buffer, wanted);
        reader->is_whole &= size == wanted;
        for (size_t at = 0; at + PAGE_SIZE <= size; at += PAGE_SIZE) {
            reader->visit(reader->context, (struct base_bytes){reader->buffer + at, PAGE_SIZE});
        }
    }
}

bool linux_pages_read(struct linux_tracee *tracee, uint64_t start, uint64_t end,
                      void (*visit)(void *context, struct base_bytes page), void *context)
{
    struct reader reader = {tracee, visit, context, sim_resize(NULL, READ_BYTES), true};
    walk(tracee, start, end, read_series, &reader);
    free(reader.buffer);
    return reader.is_whole;
}

/* --- the ranges of a core file --- */

static void visit_arena(int fd, const struct linux_host_mapping *mapping,
                        const struct linux_pages_visitor *visitor)
{
    off_t first = (off_t)mapping->offset;
    off_t limit = first + (off_t)(mapping->end - mapping->start);
    for (off_t from, end = first; end < limit && (from = lseek(fd, end, SEEK_DATA)) >= 0 && from < limit;) {
        end = lseek(fd, from, SEEK_HOLE);
        end = end <= from || end > limit ? limit : end;
        visitor->data(visitor->context, mapping->start + (uint64_t)(from - first),
                      mapping->start + (uint64_t)(end - first));
    }
}

static bool is_of_program(const struct linux_host_mapping *mapping)
{
    return mapping->access[0] == 'r' && mapping->end <= LINUX_ADDRESS_END &&
           mapping->start != LINUX_PAGE_ADDRESS && mapping->start != LINUX_TRAMPOLINE_LOW &&
           mapping->start != LINUX_TRAMPOLINE_MIDDLE && mapping->start != LINUX_TRAMPOLINE_HIGH;
}

struct dump {
    const struct linux_tracee *tracee;
    const struct linux_pages_visitor *visitor;
    ino_t arena_inode;
};

static void dump_mapping(void *context, const struct linux_host_mapping *mapping)
{
    const struct dump *dump = context;
    const struct linux_pages_visitor *visitor = dump->visitor;
    if (!is_of_program(mapping)) {
        return;
    }

    visitor->mapping(visitor->context, mapping->start, mapping->end,
                     PROT_READ | (mapping->access[1] == 'w' ? PROT_WRITE : 0) |
                         (mapping->access[2] == 'x' ? PROT_EXEC : 0));
    bool is_in_arena = mapping->inode == dump->arena_inode;
    if (is_in_arena) {
        visit_arena(dump->tracee->arena->fd, mapping, visitor);
    } else if (mapping->inode != 0) {
        visitor->data(visitor->context, mapping->start, mapping->end);
    }
    if (mapping->inode == 0 || (is_in_arena && mapping->access[3] == 'p')) {
        walk(dump->tracee, mapping->start, mapping->end, visitor->data, visitor->context);
    }
}

int linux_tracee_visit_pages(struct linux_tracee *tracee, const struct linux_pages_visitor *visitor)
{
    struct stat arena = {0};
    linux_control_flush(tracee);
    (void)fstat(tracee->arena->fd, &arena);
    return linux_pages_visit_mappings(tracee, dump_mapping, &(struct dump){tracee, visitor, arena.st_ino});
}
