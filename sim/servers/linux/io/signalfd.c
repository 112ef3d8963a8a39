/* signalfd. As on Linux, it shows the signals of the thread that reads or polls it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/signalfd.h>

struct signal_file {
    struct linux_file file;
    uint64_t set;
};

static int64_t signal_read(struct linux_file *file, struct linux_io *io)
{
    siginfo_t info;
    struct signalfd_siginfo record = {0};
    size_t size = 0;
    while (size + sizeof record <= io->size &&
           linux_signal_take(io->thread, ((struct signal_file *)file)->set, &info)) {
        record.ssi_signo = (uint32_t)info.si_signo;
        record.ssi_code = info.si_code;
        record.ssi_pid = (uint32_t)info.si_pid;
        record.ssi_uid = info.si_uid;
        bool has_value = info.si_code < 0;
        record.ssi_status = has_value ? 0 : info.si_status;
        record.ssi_ptr = has_value ? (uintptr_t)info.si_value.sival_ptr : 0;
        record.ssi_int = (int32_t)record.ssi_ptr;
        memcpy(io->bytes + size, &record, sizeof record);
        size += sizeof record;
    }
    return size > 0 ? (int64_t)size : io->size < sizeof record ? -EINVAL : -EAGAIN;
}

static uint32_t signal_poll(struct linux_file *file)
{
    const struct linux_thread *thread = file->kernel->scheduler.current;
    return (thread->pending.set | thread->process->pending.set) & ((struct signal_file *)file)->set ? POLLIN
                                                                                                    : 0;
}

static const struct linux_file_type signal_type = {.read = signal_read, .poll = signal_poll};

void linux_signalfd_notify(struct linux_process *process)
{
    for (uint32_t fd = 0; fd < process->descriptor_capacity; fd++) {
        struct linux_file *file = process->descriptors[fd].file;
        if (file && file->type == &signal_type) {
            linux_file_notify(file, POLLIN);
        }
    }
}

int64_t linux_sys_signalfd4(struct linux_thread *thread)
{
    int fd = thread->arg[0].i32;
    int flags = thread->arg[3].i32;
    uint64_t set;
    if ((flags & ~(O_NONBLOCK | O_CLOEXEC)) ||
        linux_copy_in(thread, thread->arg[1].u64, &set, sizeof set) < 0) {
        return -EINVAL;
    }
    struct linux_file *file =
        fd == -1 ? linux_file_new(thread->kernel, &signal_type, sizeof(struct signal_file), O_RDWR | flags)
                 : linux_descriptor_file(thread->process, fd);
    if (!file || file->type != &signal_type) {
        return file ? -EINVAL : -EBADF;
    }
    ((struct signal_file *)file)->set = set;
    linux_file_notify(file, POLLIN);
    return fd == -1 ? linux_descriptor_add(thread->process, file, flags) : fd;
}
