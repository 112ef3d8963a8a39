/* read, write and their relatives: scattering, gathering and blocking, for every kind of file.
 *
 * A file's own functions never block and never see the program's memory. They work on a chunk in the kernel's
 * scratch buffer, and return EAGAIN, which becomes a wait here. The bytes already moved are counted in
 * `wait.progress`, so a retry continues after them. Once any byte has moved, the call returns that count rather
 * than an error. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/io/terminal.h"
#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/process/computation.h"
#include "sim/world/disk/strict.h"

#include <sys/uio.h>

enum { FILE_CHUNK_BYTES = 1 << 26, SECTOR_BYTES = 512 };

struct spans {
    const struct linux_span *list;
    uint64_t count;
};

int64_t linux_await_file(struct linux_thread *thread, bool writes, int64_t otherwise)
{
    if (thread->file->flags & O_NONBLOCK) {
        return otherwise;
    }
    const struct linux_socket *socket = linux_socket_of(thread->file);
    uint64_t timeout = socket ? socket->timeouts_ns[writes] : 0;
    if (timeout > 0 && !thread->is_retry) {
        thread->wait.deadline_ns = thread->kernel->clock_ns + timeout;
    }
    /* Room for a write may appear at another file, the peer. */
    return linux_block(thread, writes ? LINUX_WAITS_ANY : LINUX_WAITS_FILE, otherwise,
                       timeout > 0 ? -EINTR : LINUX_INTERRUPTED);
}

/* Copies `size` bytes, starting after those that the call has already transferred. */
static int copy_spans(struct linux_thread *thread, bool writes, struct spans spans, uint8_t *bytes,
                      size_t size)
{
    uint64_t skip = thread->wait.progress;
    int error = 0;
    for (uint64_t i = 0; i < spans.count && size > 0 && error == 0; i++) {
        uint64_t from = linux_min(skip, spans.list[i].size);
        uint64_t part = linux_min(spans.list[i].size - from, size);
        uint64_t address = spans.list[i].address + from;
        error = writes ? linux_copy_in(thread, address, bytes, part)
                       : linux_copy_out(thread, address, bytes, part);
        skip -= from;
        bytes += part;
        size -= part;
    }
    return error;
}

static int64_t write_or_signal(struct linux_thread *thread, struct linux_io *io)
{
    int64_t result = thread->file->type->write(thread->file, io);
    if (result == -EPIPE && !(io->flags & MSG_NOSIGNAL)) {
        linux_signal_send(thread->process, thread, SIGPIPE,
                          (struct linux_signal_origin){SI_USER, thread->process->pid, 0});
    }
    return result;
}

static int64_t transfer_chunk(struct linux_thread *thread, bool writes, struct spans spans,
                              struct linux_io *io)
{
    io->thread = thread;
    io->bytes = linux_buffer(thread->kernel, io->size);
    if (writes) {
        return copy_spans(thread, true, spans, io->bytes, io->size) < 0 ? -EFAULT
                                                                        : write_or_signal(thread, io);
    }
    int64_t count = thread->file->type->read(thread->file, io);
    return count > 0 && copy_spans(thread, false, spans, io->bytes, (size_t)count) < 0 ? -EFAULT : count;
}

static int check_access(const struct linux_file *file, bool writes)
{
    if ((file->flags & O_ACCMODE) == (writes ? O_RDONLY : O_WRONLY) || (file->flags & O_PATH)) {
        return -EBADF;
    }
    return (writes ? file->type->write : file->type->read) ? 0 : -EINVAL;
}

/* open(2): O_DIRECT needs buffers, sizes and an offset that are multiples of the sector size. */
static bool is_aligned(struct linux_file *file, bool writes, struct spans spans, const struct linux_io *io)
{
    const struct linux_handle *handle = linux_handle_of(file);
    if (!handle || !handle->inode || !(file->flags & O_DIRECT)) {
        return true;
    }
    uint64_t bits = linux_handle_offset(handle, writes, io);
    if (!writes && bits >= linux_handle_size(handle)) {
        return true;
    }
    for (uint64_t i = 0; i < spans.count; i++) {
        bits |= spans.list[i].size == 0 ? 0 : spans.list[i].address | spans.list[i].size;
    }
    return bits % SECTOR_BYTES == 0;
}

static int64_t transfer(struct linux_thread *thread, bool writes, struct spans spans, struct linux_io *io)
{
    struct linux_file *file = thread->file;
    uint64_t *done = &thread->wait.progress;
    uint64_t total = 0;
    for (uint64_t i = 0; i < spans.count; i++) {
        total = linux_min(total + linux_min(spans.list[i].size, INT_MAX), INT_MAX);
    }
    const struct linux_socket *socket = linux_socket_of(file);
    bool is_stream =
        socket ? socket->type == SOCK_STREAM : S_ISFIFO(file->type->mode) || linux_is_terminal(file);
    bool may_block = !(file->flags & O_NONBLOCK) && !(io->flags & MSG_DONTWAIT);
    bool wants_all =
        is_stream && may_block && (writes || (io->flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL);
    int64_t result = check_access(file, writes);
    result = result == 0 && total > 0 && !is_aligned(file, writes, spans, io) ? -EINVAL : result;
    for (bool goes_on = result == 0; goes_on;) {
        io->size = linux_min(total - *done, file->type->poll ? LINUX_STREAM_BYTES : FILE_CHUNK_BYTES);
        result = transfer_chunk(thread, writes, spans, io);
        *done += result > 0 ? (uint64_t)result : 0;
        if (result > 0) {
            linux_computation_note_bytes(thread, (uint64_t)result);
        }
        io->offset += io->size;
        goes_on = result > 0 && *done < total && !(io->accepts_rights && io->rights) &&
                  (wants_all || result == FILE_CHUNK_BYTES);
    }
    if (result == -EAGAIN && may_block) {
        result = linux_await_file(thread, writes, -EAGAIN);
    }
    return *done > 0 && result != LINUX_BLOCKED ? (int64_t)*done : result;
}

int64_t linux_transfer(struct linux_thread *thread, bool writes, struct linux_span span, struct linux_io *io)
{
    return transfer(thread, writes, (struct spans){&span, 1}, io);
}

int64_t linux_transfer_vector(struct linux_thread *thread, bool writes, struct linux_span vector,
                              struct linux_io *io)
{
    struct linux_span list[IOV_MAX];
    int error = vector.size > IOV_MAX
                    ? -EINVAL
                    : linux_copy_in(thread, vector.address, list, vector.size * sizeof list[0]);
    return error < 0 ? error : transfer(thread, writes, (struct spans){list, vector.size}, io);
}

static int64_t read_or_write(struct linux_thread *thread, bool writes)
{
    uint32_t call = thread->call;
    if (call == SYS_preadv2 || call == SYS_pwritev2) {
        if (thread->arg[5].i32 & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_APPEND)) {
            return -EOPNOTSUPP;
        }
        call = thread->arg[3].i64 == -1 ? SYS_readv : SYS_preadv;
    }
    bool is_both = call == SYS_preadv || call == SYS_pwritev;
    struct linux_io io = {.has_offset = is_both || call == SYS_pread64 || call == SYS_pwrite64,
                          .offset = thread->arg[3].u64,
                          .appends = thread->call == SYS_pwritev2 && (thread->arg[5].i32 & RWF_APPEND)};
    struct linux_span span = {thread->arg[1].u64, thread->arg[2].u64};
    if (io.has_offset && (io.offset > INT64_MAX || thread->file->type->poll)) {
        return io.offset > INT64_MAX ? -EINVAL : -ESPIPE;
    }
    if (is_both || call == SYS_readv || call == SYS_writev) {
        return linux_transfer_vector(thread, writes, (struct linux_span){span.address, (uint32_t)span.size},
                                     &io);
    }
    return linux_transfer(thread, writes, span, &io);
}

int64_t linux_sys_read(struct linux_thread *thread)
{
    return thread->arg[2].u64 == 0 && linux_socket_of(thread->file) ? 0 : read_or_write(thread, false);
}

int64_t linux_sys_write(struct linux_thread *thread)
{
    struct linux_handle *handle = linux_handle_of(thread->file);
    int64_t count = handle && thread->is_retry ? (int64_t)thread->wait.progress : read_or_write(thread, true);
    bool is_durable = (thread->file->flags & O_DSYNC) ||
                      (thread->call == SYS_pwritev2 && (thread->arg[5].i32 & (RWF_DSYNC | RWF_SYNC)));
    if (count <= 0 || !handle || !is_durable) {
        return count;
    }

    int64_t result = linux_handle_sync(thread, handle);
    if (thread->wait.ticket != 0) {
        sim_disk_tie_sync_to_write(thread->kernel->options.disk, thread->wait.ticket);
    }
    return result < 0 ? result : count;
}

int64_t linux_sys_sendfile(struct linux_thread *thread)
{
    struct linux_file *from = linux_descriptor_file(thread->process, thread->arg[1].i32);
    struct linux_handle *handle = linux_handle_of(from);
    if (!from || check_access(from, false) < 0 || check_access(thread->file, true) < 0) {
        return -EBADF;
    }
    if (!handle || (thread->file->flags & (O_APPEND | O_DSYNC))) {
        return -EINVAL;
    }
    uint64_t address = thread->arg[2].u64;
    struct linux_io in = {.size = linux_min(thread->arg[3].u64, LINUX_STREAM_BYTES),
                          .has_offset = true,
                          .offset = handle->position};
    if (address != 0 && linux_copy_in(thread, address, &in.offset, sizeof in.offset) < 0) {
        return -EFAULT;
    }
    if (in.offset > INT64_MAX) {
        return -EINVAL;
    }
    in.bytes = linux_buffer(thread->kernel, in.size);
    int64_t count = from->type->read(from, &in);
    if (count > 0) {
        count =
            write_or_signal(thread,
                            &(struct linux_io){.thread = thread, .bytes = in.bytes, .size = (size_t)count});
    }
    if (count < 0) {
        return count == -EAGAIN ? linux_await_file(thread, true, count) : count;
    }
    in.offset += (uint64_t)count;
    linux_hints_outdate(from);
    handle->position = address == 0 ? in.offset : handle->position;
    return linux_copy_out_optional(thread, address, &in.offset, sizeof in.offset) < 0 ? -EFAULT : count;
}
