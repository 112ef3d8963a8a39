/* Views of threads and their memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect/stretch.h"

#include <sys/mman.h>

static const char *const call_names[] = {
#define LINUX_CALL(name, subject) [SYS_##name] = #name,
#define LINUX_LIKE(name, subject, handler) [SYS_##name] = #name,
#define LINUX_FIXED(name, subject, result) [SYS_##name] = #name,
#include "sim/servers/linux/calls.def"
};

struct linux_thread_view linux_thread_view_of(const struct linux_thread *thread)
{
    bool has_call = thread->is_in_call && thread->call < sizeof call_names / sizeof call_names[0];
    return (struct linux_thread_view){.pid = thread->process->pid,
                                      .tid = thread->tid,
                                      .name = thread->name,
                                      .program = thread->process->program,
                                      .call = has_call ? call_names[thread->call] : NULL,
                                      .is_spawned = thread->process->is_spawned};
}

struct linux_memory *linux_memory_of(struct linux_kernel *kernel, int pid)
{
    const struct linux_process *process = linux_process_find(kernel, pid);
    return process ? process->memory : NULL;
}

uint32_t linux_inspect_threads(struct linux_kernel *kernel, struct linux_thread_view **threads)
{
    uint32_t count = 0;
    *threads = sim_allocate((kernel->scheduler.thread_count + 1) * sizeof **threads);
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->state != LINUX_ENDED) {
            (*threads)[count++] = linux_thread_view_of(thread);
        }
    }
    return count;
}

uint64_t linux_inspect_descriptor_count(const struct linux_kernel *kernel)
{
    uint64_t count = 0;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        for (uint32_t fd = 0; fd < process->descriptor_capacity; fd++) {
            count += process->descriptors[fd].file != NULL;
        }
    }
    return count;
}

bool linux_inspect_registers(struct linux_kernel *kernel, int tid, struct linux_registers *registers)
{
    static_assert(offsetof(struct linux_registers, fxsave) == sizeof(struct user_regs_struct), "one layout");
    struct linux_thread *thread = linux_thread_find(kernel, tid);
    if (thread) {
        memcpy(registers, &thread->context.registers, sizeof thread->context.registers);
        linux_tracee_peek_vectors(linux_tracee_of(thread), &thread->context, registers->fxsave);
    }
    return thread != NULL;
}

size_t linux_inspect_memory(struct linux_kernel *kernel, int pid, uint64_t address, void *bytes, size_t size)
{
    const struct linux_memory *memory = linux_memory_of(kernel, pid);
    if (!memory || address >= LINUX_ADDRESS_END) { /* What lies above differs between runs. */
        return 0;
    }
    if (linux_inspect_is_code(kernel, pid, address)) {
        linux_tracee_unpatch(memory->tracee);
    }
    return linux_tracee_peek(memory->tracee, address, bytes, size);
}

bool linux_inspect_is_code(struct linux_kernel *kernel, int pid, uint64_t address)
{
    const struct linux_memory *memory = linux_memory_of(kernel, pid);
    const struct linux_region *region = memory ? linux_layout_find(&memory->layout, address) : NULL;
    return region && (region->protection & PROT_EXEC) && !region->is_shared;
}

bool linux_inspect_mapping(struct linux_kernel *kernel, int pid, uint64_t address,
                           struct linux_mapping_view *mapping)
{
    const struct linux_memory *memory = linux_memory_of(kernel, pid);
    const struct linux_origin *origin = memory ? linux_origin_from(memory->origins, address) : NULL;
    if (origin) {
        *mapping = (struct linux_mapping_view){origin->start, origin->end, origin->offset, origin->path};
    }
    return origin != NULL;
}

size_t linux_inspect_auxv(struct linux_kernel *kernel, int pid, uint8_t bytes[LINUX_AUXV_BYTES_MAX])
{
    const struct linux_process *process = linux_process_find(kernel, pid);
    if (!process) {
        return 0;
    }
    size_t size = linux_min(process->startup.vector_end - process->startup.vector, LINUX_AUXV_BYTES_MAX);
    return linux_inspect_memory(kernel, pid, process->startup.vector, bytes, size);
}
