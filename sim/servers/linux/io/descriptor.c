/* Open file descriptions, and each process's table of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/io/terminal.h"
#include "sim/servers/linux/kernel.h"

#include <linux/close_range.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

void *linux_file_new(struct linux_kernel *kernel, const struct linux_file_type *type, size_t size, int flags)
{
    struct linux_file *file = sim_allocate(size);
    *file = (struct linux_file){.type = type,
                                .kernel = kernel,
                                .reference_count = 1,
                                .number = ++kernel->last_file_number,
                                .flags = flags & ~(O_CLOEXEC | O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY)};
    return file;
}

struct linux_file *linux_file_keep(struct linux_file *file)
{
    if (file) {
        file->reference_count++;
    }
    return file;
}

void linux_file_drop(struct linux_file *file)
{
    if (!file || --file->reference_count > 0) {
        return;
    }
    linux_epoll_forget(file);
    if (file->type->close) {
        file->type->close(file);
    } else {
        free(file);
    }
}

uint32_t linux_file_poll(struct linux_file *file)
{
    return file->type->poll ? file->type->poll(file) : LINUX_READABLE | LINUX_WRITABLE;
}

void linux_file_notify(struct linux_file *file, uint32_t events)
{
    linux_hints_outdate(file);
    linux_epoll_notify(file, events);
    linux_wake_waiters(file->kernel, file);
    struct linux_process *owner =
        (file->flags & O_ASYNC) ? linux_process_find(file->kernel, file->owner) : NULL;
    if (owner && (events & linux_file_poll(file) & POLLIN)) {
        linux_signal_send(owner, NULL, SIGIO, (struct linux_signal_origin){.code = SI_KERNEL});
    }
}

/* --- the table --- */

struct linux_file *linux_descriptor_file(const struct linux_process *process, int fd)
{
    return (uint32_t)fd < process->descriptor_capacity ? process->descriptors[fd].file : NULL;
}

static void close_descriptor(struct linux_process *process, int fd)
{
    struct linux_file *file = linux_descriptor_file(process, fd);
    if (file) {
        process->descriptors[fd] = (struct linux_descriptor){0};
        linux_hints_forget(file);
        linux_locks_release(linux_handle_of(file), process);
        linux_file_drop(file);
    }
}

static bool is_within_limit(const struct linux_process *process, int fd)
{
    return (uint32_t)fd < process->limits[RLIMIT_NOFILE].rlim_cur;
}

static int add_from(struct linux_process *process, int fd, struct linux_file *file, bool closes_on_exec)
{
    while (linux_descriptor_file(process, fd)) {
        fd++;
    }
    if (!is_within_limit(process, fd)) {
        linux_file_drop(file);
        return -EMFILE;
    }
    uint32_t old = process->descriptor_capacity;
    size_t size = sizeof process->descriptors[0];
    process->descriptors =
        sim_grow(process->descriptors, &process->descriptor_capacity, (uint32_t)fd + 1, size);
    memset(process->descriptors + old, 0, (process->descriptor_capacity - old) * size);
    process->descriptors[fd] = (struct linux_descriptor){file, closes_on_exec};
    linux_hints_add(process, (uint32_t)fd);
    return fd;
}

int linux_descriptor_add(struct linux_process *process, struct linux_file *file, int flags)
{
    return add_from(process, 0, file, flags & O_CLOEXEC);
}

int linux_descriptor_add_pair(struct linux_thread *thread, struct linux_file *files[2], int flags,
                              uint64_t address)
{
    int fds[2];
    fds[0] = linux_descriptor_add(thread->process, files[0], flags);
    fds[1] = linux_descriptor_add(thread->process, files[1], flags);
    int error = fds[1] < 0 ? fds[1] : linux_copy_out(thread, address, fds, sizeof fds);
    if (error < 0) {
        close_descriptor(thread->process, fds[0]);
        close_descriptor(thread->process, fds[1]);
    }
    return error;
}

void linux_descriptors_copy(struct linux_process *process, const struct linux_process *parent)
{
    process->descriptor_capacity = parent->descriptor_capacity;
    process->descriptors = sim_allocate(parent->descriptor_capacity * sizeof process->descriptors[0]);
    for (uint32_t fd = 0; fd < parent->descriptor_capacity; fd++) {
        process->descriptors[fd] = parent->descriptors[fd];
        (void)linux_file_keep(process->descriptors[fd].file);
    }
}

void linux_descriptors_close(struct linux_process *process, bool is_exec)
{
    for (uint32_t fd = 0; fd < process->descriptor_capacity; fd++) {
        if (!is_exec || process->descriptors[fd].closes_on_exec) {
            close_descriptor(process, (int)fd);
        }
    }
}

/* --- calls --- */

int64_t linux_sys_close(struct linux_thread *thread)
{
    close_descriptor(thread->process, thread->arg[0].i32);
    return 0;
}

int64_t linux_sys_close_range(struct linux_thread *thread)
{
    struct linux_process *process = thread->process;
    for (uint32_t fd = thread->arg[0].u32; fd <= thread->arg[1].u32 && fd < process->descriptor_capacity;
         fd++) {
        if (thread->arg[2].u32 & CLOSE_RANGE_CLOEXEC) {
            process->descriptors[fd].closes_on_exec = true;
        } else {
            close_descriptor(process, (int)fd);
        }
    }
    return thread->arg[0].u32 > thread->arg[1].u32 ? -EINVAL : 0;
}

int64_t linux_sys_dup(struct linux_thread *thread)
{
    return linux_descriptor_add(thread->process, linux_file_keep(thread->file), 0);
}

int64_t linux_sys_dup3(struct linux_thread *thread)
{
    int fd = thread->arg[1].i32;
    int flags = thread->call == SYS_dup3 ? thread->arg[2].i32 : 0;
    if (fd == thread->arg[0].i32 || (flags & ~O_CLOEXEC)) {
        return thread->call == SYS_dup3 ? -EINVAL : fd;
    }
    if (!is_within_limit(thread->process, fd)) {
        return -EBADF;
    }
    close_descriptor(thread->process, fd);
    return add_from(thread->process, fd, linux_file_keep(thread->file), flags != 0);
}

static int set_flags(struct linux_file *file, int mask, int flags)
{
    file->flags = (file->flags & ~mask) | (flags & mask);
    return 0;
}

/* A write to TCP may be predicted, and must then not raise a signal. */
static int set_owner(struct linux_file *file, int pid)
{
    const struct linux_socket *socket = linux_socket_of(file);
    if (pid < 0 || (pid > 0 && socket && socket->protocol == &linux_tcp)) {
        return linux_unsupported(file->kernel, EINVAL, "fcntl %d", F_SETOWN);
    }
    if (pid != 0 && !linux_process_find(file->kernel, pid)) {
        return -ESRCH;
    }
    file->owner = pid;
    return 0;
}

/* Linux 6.1 does not know these either. F_DUPFD_QUERY and F_CREATED_QUERY later filled a gap after F_NOTIFY. */
static bool is_later_command(int command)
{
    return command == F_NOTIFY + 1 || command == F_NOTIFY + 2 || command > F_SET_FILE_RW_HINT;
}

int64_t linux_sys_fcntl(struct linux_thread *thread)
{
    struct linux_descriptor *descriptor = &thread->process->descriptors[thread->arg[0].i32];
    int command = thread->arg[1].i32;
    int value = thread->arg[2].i32;
    switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
        if (!is_within_limit(thread->process, value)) {
            return -EINVAL;
        }
        return add_from(thread->process, value, linux_file_keep(thread->file), command == F_DUPFD_CLOEXEC);
    case F_GETFD:
        return descriptor->closes_on_exec;
    case F_SETFD:
        descriptor->closes_on_exec = value & FD_CLOEXEC;
        return 0;
    case F_GETFL:
        return thread->file->flags;
    case F_SETFL:
        return set_flags(thread->file,
                         O_NONBLOCK | O_APPEND | O_DIRECT | O_NOATIME |
                             (thread->file->type->poll ? O_ASYNC : 0),
                         value);
    case F_GETOWN:
        return thread->file->owner;
    case F_GETOWN_EX:
        return linux_copy_out(thread, thread->arg[2].u64,
                              &(struct f_owner_ex){F_OWNER_PID, thread->file->owner},
                              sizeof(struct f_owner_ex));
    case F_SETOWN:
        return set_owner(thread->file, value);
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
        return linux_locks_control(thread, command);
    case F_SET_RW_HINT:
        return 0;
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ:
        return linux_pipe_control(thread->file, command, (uint32_t)value);
    default:
        if (is_later_command(command)) {
            return -EINVAL;
        }
        return linux_unsupported(thread->kernel, EINVAL, "fcntl %d", command);
    }
}

/* The kernel's structures, which differ from the C library's. */
enum { TERMIO_BYTES = 18, TERMIOS_BYTES = 36, TERMIOS2_BYTES = 44 };

/* The size of the reply to a request by which some C library recognises a terminal; otherwise 0. The report file must
 * pass for one, or a program would keep its assertions in a buffer. */
static size_t terminal_reply_size(uint32_t request)
{
    switch (request) {
    case TCGETA:
        return TERMIO_BYTES;
    case TCGETS:
        return TERMIOS_BYTES;
    case _IOC(_IOC_READ, 'T', 0x2a, TERMIOS2_BYTES): /* TCGETS2 */
        return TERMIOS2_BYTES;
    case TIOCGWINSZ:
        return sizeof(struct winsize);
    default:
        return 0;
    }
}

int64_t linux_sys_ioctl(struct linux_thread *thread)
{
    struct linux_file *file = thread->file;
    uint32_t request = thread->arg[1].u32;
    int value;
    switch (request) {
    case FIONREAD:
        if (!file->type->available) {
            return -ENOTTY;
        }
        value = (int)file->type->available(file);
        return linux_copy_out(thread, thread->arg[2].u64, &value, sizeof value);
    case FIONBIO:
    case FIOASYNC:
        if (linux_copy_in(thread, thread->arg[2].u64, &value, sizeof value) < 0) {
            return -EFAULT;
        }
        return set_flags(file, request == FIONBIO ? O_NONBLOCK : O_ASYNC, value ? ~0 : 0);
    case FIOCLEX:
    case FIONCLEX:
        thread->process->descriptors[thread->arg[0].i32].closes_on_exec = request == FIOCLEX;
        return 0;
    case FICLONE:
        return -EOPNOTSUPP;
    default:
        if (linux_is_terminal(file)) {
            return linux_terminal_control(thread);
        }
        if (linux_is_report_file(file) && terminal_reply_size(request) > 0) {
            static const uint8_t zeros[TERMIOS2_BYTES];
            return linux_copy_out(thread, thread->arg[2].u64, zeros, terminal_reply_size(request));
        }
        if (_IOC_TYPE(request) == _IOC_TYPE(TCGETS) && !(request == TIOCOUTQ && linux_socket_of(file))) {
            return -ENOTTY;
        }
        return linux_socket_of(file) ? linux_interface_control(thread)
                                     : linux_unsupported(thread->kernel, ENOTTY, "ioctl %#x", request);
    }
}
