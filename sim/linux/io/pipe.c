/* Pipes. The bytes wait at the reading end. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

struct pipe_end {
    struct linux_file file;
    struct pipe_end *other; /* NULL once that is closed. */
    struct linux_queue bytes;
};

static int64_t pipe_read(struct linux_file *file, struct linux_io *io)
{
    struct pipe_end *end = (struct pipe_end *)file;
    size_t size = linux_queue_peek(&end->bytes, io->bytes, io->size);
    if (size == 0) {
        return end->other && io->size > 0 ? -EAGAIN : 0;
    }
    bool was_full = end->bytes.size + PIPE_BUF > LINUX_PIPE_BYTES;
    linux_queue_pop(&end->bytes, size);
    if (end->other && was_full) {
        linux_file_notify(&end->other->file, LINUX_WRITABLE);
    }
    return (int64_t)size;
}

static int64_t pipe_write(struct linux_file *file, struct linux_io *io)
{
    struct pipe_end *reader = ((struct pipe_end *)file)->other;
    if (io->size == 0 || !reader) {
        return io->size == 0 ? 0 : -EPIPE;
    }
    size_t size = linux_min(io->size, LINUX_PIPE_BYTES - reader->bytes.size);
    if (size < linux_min(io->size, PIPE_BUF)) { /* Small writes are atomic. */
        return -EAGAIN;
    }
    linux_queue_push(&reader->bytes, io->bytes, size);
    linux_file_notify(&reader->file, LINUX_READABLE);
    return (int64_t)size;
}

static uint32_t pipe_poll(struct linux_file *file)
{
    const struct pipe_end *end = (struct pipe_end *)file;
    if ((file->flags & O_ACCMODE) == O_RDONLY) {
        return (end->bytes.size > 0 ? LINUX_READABLE : 0u) | (end->other ? 0u : POLLHUP);
    }
    if (!end->other) {
        return LINUX_WRITABLE | POLLERR;
    }
    return end->other->bytes.size + PIPE_BUF <= LINUX_PIPE_BYTES ? LINUX_WRITABLE : 0;
}

static size_t pipe_available(struct linux_file *file)
{
    return ((struct pipe_end *)file)->bytes.size;
}

static void pipe_close(struct linux_file *file)
{
    struct pipe_end *end = (struct pipe_end *)file;
    if (end->other) {
        end->other->other = NULL;
        linux_file_notify(&end->other->file, LINUX_ALL_EVENTS);
    }
    linux_queue_release(&end->bytes);
    free(end);
}

static const struct linux_file_type pipe_type = {S_IFIFO,        pipe_read,  pipe_write, pipe_poll,
                                                 pipe_available, pipe_close, NULL};

struct linux_file *linux_pipe_of(struct linux_kernel *kernel, struct base_bytes bytes)
{
    struct pipe_end *end = linux_file_new(kernel, &pipe_type, sizeof *end, O_RDONLY);
    linux_queue_push(&end->bytes, bytes.data, bytes.size);
    return &end->file;
}

int64_t linux_sys_pipe2(struct linux_thread *thread)
{
    int flags = thread->call == SYS_pipe2 ? thread->arg[1].i32 : 0;
    if (flags & ~(O_NONBLOCK | O_CLOEXEC)) {
        return -EINVAL;
    }
    struct pipe_end *reader = linux_file_new(thread->kernel, &pipe_type, sizeof *reader, O_RDONLY | flags);
    struct pipe_end *writer = linux_file_new(thread->kernel, &pipe_type, sizeof *writer, O_WRONLY | flags);
    reader->other = writer;
    writer->other = reader;
    return linux_descriptor_add_pair(thread, (struct linux_file *[]){&reader->file, &writer->file}, flags,
                                     thread->arg[0].u64);
}
