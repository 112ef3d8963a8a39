/* Counts what a machine's processes hold, from outside and without changing the run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/processes.h"

#include "sim/servers/linux/inspect.h"
#include "sim/servers/symbols/debugging.h"

#include <elf.h>
#include <stdlib.h>

/* Values of a goroutine's status. The runtime keeps dead ones in its list, to use them again. */
enum { GO_DEAD = 6, GO_DEAD_EXTRA = 11, GO_STATUS_MAX = 15, GO_BEING_SCANNED = 0x1000 };

static uint64_t entry_of(struct linux_kernel *kernel, int pid)
{
    Elf64_auxv_t vector[LINUX_AUXV_BYTES_MAX / sizeof(Elf64_auxv_t)];
    size_t count = linux_inspect_auxv(kernel, pid, (uint8_t *)vector) / sizeof vector[0];
    for (size_t i = 0; i < count; i++) {
        if (vector[i].a_type == AT_ENTRY) {
            return vector[i].a_un.a_val;
        }
    }
    return 0;
}

static bool peek(struct linux_kernel *kernel, int pid, uint64_t address, void *value, size_t size)
{
    return linux_inspect_memory(kernel, pid, address, value, size) == size;
}

/* Returns false unless the process runs a Go program whose list is readable. */
static bool add_goroutines(struct linux_kernel *kernel, const struct linux_thread_view *process,
                           uint64_t *sum)
{
    struct linux_file_view file;
    struct symbols_goroutines list;
    if (linux_inspect_file(kernel, process->program, &file) != 0 ||
        !symbols_find_goroutines(file.host_path, &list)) {
        return false;
    }
    uint64_t shift = entry_of(kernel, process->pid) - list.entry;
    uint64_t length = 0;
    uint64_t array = 0;
    if (!peek(kernel, process->pid, list.length + shift, &length, sizeof length) ||
        !peek(kernel, process->pid, list.array + shift, &array, sizeof array)) {
        return false;
    }
    uint64_t live = 0;
    for (uint64_t i = 0; i < length; i++) {
        uint64_t goroutine = 0;
        uint32_t status = 0;
        bool is_read =
            peek(kernel, process->pid, array + i * sizeof goroutine, &goroutine, sizeof goroutine) &&
            peek(kernel, process->pid, goroutine + list.status_offset, &status, sizeof status);
        status &= ~(uint32_t)GO_BEING_SCANNED;
        if (!is_read || status > GO_STATUS_MAX) {
            return false;
        }
        live += status != GO_DEAD && status != GO_DEAD_EXTRA;
    }
    *sum += live;
    return true;
}

bool server_count_resource(struct sim_machine *machine, enum sim_resource resource, uint64_t *count)
{
    const struct server_node *node = machine->target_state;
    if (resource == SIM_RESOURCE_DESCRIPTORS) {
        *count = linux_inspect_descriptor_count(node->kernel);
        return true;
    }
    struct linux_thread_view *threads = NULL;
    uint32_t thread_count = linux_inspect_threads(node->kernel, &threads);
    bool is_known = resource == SIM_RESOURCE_THREADS;
    *count = is_known ? thread_count : 0;
    for (uint32_t i = 0; resource == SIM_RESOURCE_GOROUTINES && i < thread_count; i++) {
        if (threads[i].tid == threads[i].pid) {
            is_known |= add_goroutines(node->kernel, &threads[i], count);
        }
    }
    free(threads);
    return is_known;
}
