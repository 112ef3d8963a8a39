/* /proc/PID/maps, smaps and smaps_rollup, after Linux's fs/proc/task_mmu.c. No page counts as resident. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"

#include <inttypes.h>
#include <sys/mman.h>

static const char usage_of_pages[] =
    "Rss: 0 kB\nPss: 0 kB\nShared_Clean: 0 kB\nShared_Dirty: 0 kB\n"
    "Private_Clean: 0 kB\nPrivate_Dirty: 0 kB\nAnonHugePages: 0 kB\nSwap: 0 kB\n";

/* Prints the part of a region from `start` that has one origin or none, and returns its end. */
static uint64_t print_part(const struct linux_proc_request *request, const struct linux_region *region,
                           uint64_t start)
{
    const struct linux_memory *memory = request->process->memory;
    const struct linux_origin *origin = linux_origin_from(memory->origins, start);
    bool is_file = origin && origin->start <= start;
    uint64_t end = linux_min(region->end, is_file ? origin->end : origin ? origin->start : UINT64_MAX);
    const char *name = is_file                                         ? origin->path
                       : end == linux_stack_end(&memory->layout)       ? "[stack]"
                       : end == linux_page_up(memory->layout.heap_end) ? "[heap]"
                                                                       : "";
    linux_proc_print(request,
                     "%08" PRIx64 "-%08" PRIx64 " %c%c%c%c %08" PRIx64 " 00:%02d %-10" PRIu64 " %s\n", start,
                     end, region->protection & PROT_READ ? 'r' : '-',
                     region->protection & PROT_WRITE ? 'w' : '-', region->protection & PROT_EXEC ? 'x' : '-',
                     region->is_shared ? 's' : 'p', is_file ? origin->offset + (start - origin->start) : 0,
                     is_file, is_file ? base_hash_bytes(0, base_bytes_of(name)) >> 33 : 0, name);
    return end;
}

static void list(const struct linux_proc_request *request, bool has_details)
{
    const struct linux_memory *memory = request->process->memory;
    for (uint32_t i = 0; memory && i < memory->layout.count; i++) {
        const struct linux_region *region = &memory->layout.regions[i];
        for (uint64_t start = region->start, end; start < region->end; start = end) {
            end = print_part(request, region, start);
            if (has_details) {
                linux_proc_print(request, "Size: %" PRIu64 " kB\n%s", (end - start) / 1024, usage_of_pages);
            }
        }
    }
}

void linux_proc_maps(const struct linux_proc_request *request)
{
    list(request, false);
}

void linux_proc_smaps(const struct linux_proc_request *request)
{
    list(request, true);
}

/* Python's psutil looks for this file when it is imported. */
void linux_proc_smaps_rollup(const struct linux_proc_request *request)
{
    const struct linux_memory *memory = request->process->memory;
    if (!memory || memory->layout.count == 0) {
        return;
    }

    const struct linux_region *regions = memory->layout.regions;
    linux_proc_print(request, "%08" PRIx64 "-%08" PRIx64 " ---p 00000000 00:00 0 [rollup]\n%s",
                     regions[0].start, regions[memory->layout.count - 1].end, usage_of_pages);
}
