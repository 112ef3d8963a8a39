/* eventfd: a counter behind a descriptor. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/eventfd.h>

struct counter {
    struct linux_file file;
    uint64_t value;
    bool is_semaphore;
};

static int64_t counter_read(struct linux_file *file, struct linux_io *io)
{
    struct counter *counter = (struct counter *)file;
    if (io->size < 8 || counter->value == 0) {
        return io->size < 8 ? -EINVAL : -EAGAIN;
    }
    uint64_t taken = counter->is_semaphore ? 1 : counter->value;
    base_store_u64(io->bytes, taken);
    counter->value -= taken;
    linux_file_notify(file, POLLOUT);
    return 8;
}

static int64_t counter_write(struct linux_file *file, struct linux_io *io)
{
    struct counter *counter = (struct counter *)file;
    uint64_t added = io->size < 8 ? UINT64_MAX : base_load_u64(io->bytes);
    if (added >= UINT64_MAX - counter->value) {
        return added == UINT64_MAX ? -EINVAL : -EAGAIN;
    }
    counter->value += added;
    linux_file_notify(file, POLLIN);
    return 8;
}

static uint32_t counter_poll(struct linux_file *file)
{
    uint64_t value = ((struct counter *)file)->value;
    return (value > 0 ? POLLIN : 0u) | (value < UINT64_MAX - 1 ? POLLOUT : 0u);
}

int64_t linux_sys_eventfd2(struct linux_thread *thread)
{
    static const struct linux_file_type type = {.read = counter_read,
                                                .write = counter_write,
                                                .poll = counter_poll};
    int flags = thread->call == SYS_eventfd2 ? thread->arg[1].i32 : 0;
    if (flags & ~(EFD_SEMAPHORE | O_NONBLOCK | O_CLOEXEC)) {
        return -EINVAL;
    }
    struct counter *counter =
        linux_file_new(thread->kernel, &type, sizeof *counter, O_RDWR | (flags & O_NONBLOCK));
    counter->value = thread->arg[0].u32;
    counter->is_semaphore = flags & EFD_SEMAPHORE;
    return linux_descriptor_add(thread->process, &counter->file, flags);
}

void linux_eventfd_signal(struct linux_file *file)
{
    if (file && file->type->write == counter_write) {
        (void)counter_write(file, &(struct linux_io){.bytes = (uint8_t[8]){1}, .size = 8});
    }
}
