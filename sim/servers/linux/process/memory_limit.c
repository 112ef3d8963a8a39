/* Kills a process that uses more than its machine's memory.
 *
 * What the host keeps resident depends on huge pages and swapping. So a page counts if it is private, anonymous
 * and writable, and holds a byte other than zero. That depends on the program alone, and the host's figure is an
 * upper bound that saves most counting. A sanitizer's shadow memory does not count; see host/pages.h.
 *
 * A process is examined only while it has mapped more than the limit: at the end of its first stretch of code after
 * the mappings have grown, or after an interval. It dies at the time when that stretch began, so it makes no
 * difference if the stretch is cut short to protect the host. Any other cut ends the run as not judged. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/host/resident.h"

#include <inttypes.h>
#include <sys/mman.h>

#define INTERVAL_NS (100 * LINUX_MS)
#define MEBIBYTE (UINT64_C(1) << 20)
#define HOST_ERROR_BYTES (4 * MEBIBYTE) /* The host updates its figure in batches. */

#define COUNTED_BYTES_MAX (UINT64_C(64) << 30) /* About 15 CPU-seconds. */

/* A runtime may make further calls between mapping a large block and filling it. */
enum { GROWTH_STEPS = 32, LARGE_GROWTH_STEPS = 4, LARGE_GROWTH_STRETCHES = 64 };

uint64_t linux_memory_limit(const struct linux_kernel *kernel)
{
    const struct linux_container *container = linux_container_of(kernel);
    if (container && container->memory_bytes != 0) {
        return container->memory_bytes;
    }
    return kernel->behaviour.memory_bytes != 0 ? kernel->behaviour.memory_bytes : 4096 * MEBIBYTE;
}

static bool counts(const struct linux_region *region)
{
    return (region->protection & PROT_WRITE) && !region->is_shared;
}

static uint64_t mapped_bytes(const struct linux_layout *layout)
{
    uint64_t size = 0;
    for (const struct linux_region *region = layout->regions; region < layout->regions + layout->count;
         region++) {
        size += counts(region) ? region->end - region->start : 0;
    }
    return size;
}

/* Returns false if the host does not tell. */
static bool count_used(const struct linux_memory *memory, uint64_t *size)
{
    const struct linux_layout *layout = &memory->layout;
    *size = 0;
    for (const struct linux_region *region = layout->regions; region < layout->regions + layout->count;
         region++) {
        for (uint64_t at = region->start; counts(region) && at < region->end;) {
            const struct linux_origin *file = linux_origin_from(memory->origins, at);
            uint64_t end = file ? linux_min(linux_max(file->start, at), region->end) : region->end;
            if (!linux_resident_count_nonzero(memory->tracee, at, end, size)) {
                return false;
            }
            at = file ? file->end : end;
        }
    }
    return true;
}

bool linux_memory_limit_prepare(struct linux_thread *thread)
{
    struct linux_memory *memory = thread->process->memory;
    struct linux_memory_use *use = &memory->use;
    uint64_t limit = linux_memory_limit(thread->kernel);
    uint64_t now_ns =
        thread->kernel->scheduler.burst_start_ns; /* It stands still while calls are predicted. */
    if (memory->layout.change_count != use->change_count) {
        use->change_count = memory->layout.change_count;
        use->mapped_bytes = mapped_bytes(&memory->layout);
        use->least_mapped_bytes = linux_min(use->least_mapped_bytes, use->mapped_bytes);
    }
    bool may_exceed = use->mapped_bytes > limit;
    linux_resident_guard(memory->tracee, may_exceed ? limit + linux_max(limit / 4, 256 * MEBIBYTE) : 0);
    uint64_t growth = use->mapped_bytes - use->least_mapped_bytes;
    if (!may_exceed) {
        use->least_mapped_bytes = use->mapped_bytes;
        return false;
    }
    if (growth >= limit / LARGE_GROWTH_STEPS) {
        use->due_count = LARGE_GROWTH_STRETCHES;
    }
    if (use->due_count == 0 && growth < limit / GROWTH_STEPS && now_ns < use->examined_ns + INTERVAL_NS) {
        return false;
    }
    assert(!linux_tracee_is_ahead(memory->tracee));
    use->due_count -= use->due_count > 0;
    use->least_mapped_bytes = use->mapped_bytes;
    use->examined_ns = now_ns;
    return true;
}

static void give_up(const struct linux_process *process, const char *why)
{
    linux_abandon(process->kernel,
                  "%s is running out of the machine's %" PRIu64
                  " MiB of memory, but %s, so a kill would not replay",
                  process->program, linux_memory_limit(process->kernel) / MEBIBYTE, why);
}

bool linux_memory_limit_enforce(struct linux_thread *thread, bool is_due, bool was_cut)
{
    struct linux_kernel *kernel = thread->kernel;
    struct linux_process *process = thread->process;
    struct linux_memory *memory = process->memory;
    uint64_t limit = linux_memory_limit(kernel);
    uint64_t used = 0;
    if (!was_cut && (!is_due || linux_resident_bytes(memory->tracee) + HOST_ERROR_BYTES <= limit)) {
        return false;
    }
    if (!is_due) {
        give_up(process, "it filled pages too quickly long after it mapped them");
    } else if (!count_used(memory, &used)) {
        give_up(process, "the host does not show its pages");
    } else if (used > limit) {
        if (kernel->host.out_of_memory) {
            kernel->host.out_of_memory(kernel->host.context, process->pid, process->program, limit);
        }
        linux_process_end(process, SIGKILL);
    } else if (was_cut || (memory->use.counted_bytes += limit) > COUNTED_BYTES_MAX) {
        give_up(process, "too many of its pages hold only zeros, like those that the host adds by itself, "
                         "or lie in a mapping of a terabyte");
    } else {
        return false;
    }
    return true;
}
