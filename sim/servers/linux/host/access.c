/* Reads and writes a tracee's memory.
 *
 * Two shortcuts save host calls. A read is served from the stub's record of the current call, until anything is
 * written. A small write to private memory is deferred, and the stub carries it out when it resumes. Any other use
 * of the memory flushes the deferred writes first, so nobody can observe the delay.
 *
 * The seccomp profile of Docker 20 allows ptrace but not process_vm_readv. /proc/PID/mem serves there. It ignores
 * page protections, so they are checked here, to give a program the same EFAULT on every host. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/servers/linux/process/layout.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

void linux_tracee_set_layout(struct linux_tracee *tracee, const struct linux_layout *layout)
{
    tracee->layout = layout;
}

static size_t accessible_size(const struct linux_tracee *tracee, uint64_t address, size_t size,
                              int protection)
{
    if (!tracee->layout || address - LINUX_PAGE_ADDRESS < LINUX_PAGE_BYTES + LINUX_STUB_BYTES) {
        return size;
    }
    uint64_t end = address;
    for (const struct linux_region *region; end - address < size &&
                                            (region = linux_layout_find(tracee->layout, end)) &&
                                            (region->protection & protection);) {
        end = region->end;
    }
    return end - address < size ? end - address : size;
}

static size_t transfer(struct linux_tracee *tracee, bool writes, uint64_t address, void *bytes, size_t size)
{
    if (tracee->memory_fd < 0) {
        struct iovec local = {bytes, size};
        struct iovec remote = {(void *)address, size};
        ssize_t done = (writes ? process_vm_writev : process_vm_readv)(tracee->pid, &local, 1, &remote, 1, 0);
        if (done >= 0 || (errno != EPERM && errno != ENOSYS)) {
            return done < 0 ? 0 : (size_t)done;
        }
        char path[32];
        (void)snprintf(path, sizeof path, "/proc/%d/mem", tracee->pid);
        tracee->memory_fd = open(path, O_RDWR | O_CLOEXEC);
    }
    size = accessible_size(tracee, address, size, writes ? PROT_WRITE : PROT_READ);
    ssize_t done = writes ? pwrite(tracee->memory_fd, bytes, size, (off_t)address)
                          : pread(tracee->memory_fd, bytes, size, (off_t)address);
    return done < 0 ? 0 : (size_t)done;
}

/* The stub must not fault, as it would beyond the end of a mapped file. What it has just read is not beyond it. */
static bool can_stub_store(const struct linux_tracee *tracee, uint64_t address, size_t size)
{
    const struct linux_record *record = tracee->arena->record;
    bool was_read = false;
    for (int i = 0; i < 2 && tracee->arena->recorder == tracee; i++) {
        was_read = was_read || (record->addresses[i] == address && record->sizes[i] >= size);
    }

    for (uint64_t end = address; end - address < size;) {
        const struct linux_region *region = linux_layout_find(tracee->layout, end);
        if (!region || region->is_shared || (region->has_file && !was_read) ||
            !(region->protection & PROT_WRITE)) {
            return false;
        }
        end = region->end;
    }
    return true;
}

bool linux_tracee_maybe_defer(struct linux_tracee *tracee, uint64_t address, const void *bytes, size_t size)
{
    struct linux_stores *stores = &tracee->stores;
    if (!tracee->is_in_stub || tracee->is_ahead || stores->count == LINUX_STORE_COUNT_MAX ||
        size > LINUX_STORE_BYTES - stores->total_bytes) {
        return false;
    }
    if (!can_stub_store(tracee, address, size)) {
        return false;
    }
    tracee->arena->recorder = NULL;
    memcpy(stores->bytes + stores->total_bytes, bytes, size);
    stores->addresses[stores->count] = address;
    stores->sizes[stores->count++] = (uint32_t)size;
    stores->total_bytes += (uint32_t)size;
    return true;
}

void linux_control_flush(struct linux_tracee *tracee)
{
    struct linux_stores *stores = &tracee->stores;
    uint8_t *bytes = stores->bytes;
    for (uint32_t i = 0; i < stores->count; i++) {
        /* It fails only if the tracee is lost, which its next run reports. */
        (void)transfer(tracee, true, stores->addresses[i], bytes, stores->sizes[i]);
        bytes += stores->sizes[i];
    }
    stores->count = 0;
    stores->total_bytes = 0;
}

size_t linux_tracee_read(struct linux_tracee *tracee, uint64_t address, void *bytes, size_t size)
{
    const struct linux_record *record = tracee->arena->record;
    for (int i = 0; i < 2 && tracee->arena->recorder == tracee; i++) {
        if (record->addresses[i] == address && record->sizes[i] == size) {
            memcpy(bytes, record->bytes + (i == 0 ? 0 : record->sizes[0]), size);
            return size;
        }
    }
    assert(!tracee->is_ahead);
    linux_control_flush(tracee);
    return transfer(tracee, false, address, bytes, size);
}

size_t linux_tracee_write(struct linux_tracee *tracee, uint64_t address, const void *bytes, size_t size)
{
    if (tracee->is_ahead) { /* The stub has stored these bytes. */
        return size;
    }
    tracee->arena->recorder = NULL;
    linux_control_flush(tracee);
    return transfer(tracee, true, address, (void *)(uintptr_t)bytes, size);
}
