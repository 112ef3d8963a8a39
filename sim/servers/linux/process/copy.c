/* Copies between the emulation and a program's memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

int linux_copy_struct(struct linux_thread *thread, uint64_t address, void *bytes, size_t size)
{
    return size == 0 || linux_tracee_read(linux_tracee_of(thread), address, bytes, size) == size ? 0
                                                                                                 : -EFAULT;
}

int linux_copy_in(struct linux_thread *thread, uint64_t address, void *bytes, size_t size)
{
    int error = linux_copy_struct(thread, address, bytes, size);
    linux_digest(thread->kernel, bytes, error < 0 ? 0 : size);
    return error;
}

int linux_copy_out(struct linux_thread *thread, uint64_t address, const void *bytes, size_t size)
{
    linux_digest(thread->kernel, bytes, size);
    struct linux_tracee *tracee = linux_tracee_of(thread);
    if (size == 0 || linux_tracee_maybe_defer(tracee, address, bytes, size)) {
        return 0;
    }
    return linux_tracee_write(tracee, address, bytes, size) == size ? 0 : -EFAULT;
}

int linux_copy_out_optional(struct linux_thread *thread, uint64_t address, const void *bytes, size_t size)
{
    return address == 0 ? 0 : linux_copy_out(thread, address, bytes, size);
}

int64_t linux_return_bytes(struct linux_thread *thread, uint64_t address, const void *bytes, size_t size)
{
    return linux_copy_out(thread, address, bytes, size) < 0 ? -EFAULT : (int64_t)size;
}

int linux_copy_string(struct linux_thread *thread, uint64_t address, char *text, size_t capacity)
{
    for (size_t at = 0, size; at < capacity; at += size) {
        size = linux_min(capacity - at, PAGE_SIZE - (address + at) % PAGE_SIZE);
        if (linux_copy_struct(thread, address + at, text + at, size) < 0) {
            return -EFAULT;
        }
        if (memchr(text + at, '\0', size)) {
            linux_digest(thread->kernel, text, strlen(text));
            return 0;
        }
    }
    return -ENAMETOOLONG;
}
