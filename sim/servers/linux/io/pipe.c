/* Pipes and named pipes, after pipe(7) and fifo(7). Capacity is counted in bytes, not in pages. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

struct pipe_end {
    struct linux_file file;
    struct linux_pipe *pipe;
    struct pipe_end *next;
    uint64_t partners_before; /* How often the other side had been opened and closed again. */
};

struct linux_pipe {
    struct linux_pipe *next; /* In the kernel's list of named pipes. */
    uint64_t key;            /* Its file's; 0 if it has no name. */
    struct pipe_end *ends;
    struct linux_queue bytes;
    struct linux_queue packets; /* Pairs of positions, for what was written with O_DIRECT. */
    uint64_t read_position;
    size_t capacity;
    uint32_t counts[2]; /* Readers and writers, now */
    uint64_t totals[2]; /* and ever. */
};

static bool is_side(const struct linux_file *file, bool writes)
{
    return (file->flags & O_ACCMODE) != (writes ? O_RDONLY : O_WRONLY);
}

static void notify(const struct linux_pipe *pipe, bool writers, uint32_t events)
{
    for (struct pipe_end *end = pipe->ends; end; end = end->next) {
        if (is_side(&end->file, writers)) {
            linux_file_notify(&end->file, events);
        }
    }
}

static bool has_room(const struct linux_pipe *pipe)
{
    return pipe->bytes.size + PIPE_BUF <= pipe->capacity;
}

static int64_t pipe_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_pipe *pipe = ((struct pipe_end *)file)->pipe;
    size_t size = linux_queue_peek(&pipe->bytes, io->bytes, io->size);
    if (size == 0) {
        return pipe->counts[true] > 0 && io->size > 0 ? -EAGAIN : 0;
    }
    bool was_full = !has_room(pipe);
    size_t taken = size;
    uint64_t packet[2];
    if (linux_queue_peek(&pipe->packets, packet, sizeof packet) > 0 &&
        packet[0] < pipe->read_position + size) {
        taken = packet[1] - pipe->read_position; /* What does not fit is discarded. */
        linux_queue_pop(&pipe->packets, sizeof packet);
    }
    linux_queue_pop(&pipe->bytes, taken);
    pipe->read_position += taken;
    if (was_full) {
        notify(pipe, true, LINUX_WRITABLE);
    }
    return (int64_t)linux_min(size, taken);
}

static int64_t pipe_write(struct linux_file *file, struct linux_io *io)
{
    struct linux_pipe *pipe = ((struct pipe_end *)file)->pipe;
    if (io->size == 0 || pipe->counts[false] == 0) {
        return io->size == 0 ? 0 : -EPIPE;
    }
    assert(pipe->bytes.size <= pipe->capacity);
    size_t size = linux_min(io->size, pipe->capacity - pipe->bytes.size);
    if (size < linux_min(io->size, PIPE_BUF)) { /* Small writes are atomic. */
        return -EAGAIN;
    }
    uint64_t start = pipe->read_position + pipe->bytes.size;
    for (size_t at = 0; (file->flags & O_DIRECT) && at < size; at += PIPE_BUF) {
        uint64_t packet[2] = {start + at, start + linux_min(at + PIPE_BUF, size)};
        linux_queue_push(&pipe->packets, packet, sizeof packet);
    }
    linux_queue_push(&pipe->bytes, io->bytes, size);
    notify(pipe, false, LINUX_READABLE);
    return (int64_t)size;
}

static bool has_met_partner(const struct pipe_end *end)
{
    return end->pipe->totals[!is_side(&end->file, true)] > end->partners_before;
}

static uint32_t pipe_poll(struct linux_file *file)
{
    const struct pipe_end *end = (struct pipe_end *)file;
    const struct linux_pipe *pipe = end->pipe;
    uint32_t events = 0;
    if (is_side(file, false)) {
        events |= pipe->bytes.size > 0 ? LINUX_READABLE : 0;
        events |= pipe->counts[true] == 0 && has_met_partner(end) ? POLLHUP : 0;
    }
    if (is_side(file, true)) {
        events |= has_room(pipe) ? LINUX_WRITABLE : 0;
        events |= pipe->counts[false] == 0 ? POLLERR : 0;
    }
    return events;
}

static size_t pipe_available(struct linux_file *file)
{
    return ((struct pipe_end *)file)->pipe->bytes.size;
}

static void free_pipe(struct linux_kernel *kernel, struct linux_pipe *pipe)
{
    for (struct linux_pipe **link = &kernel->named_pipes; *link; link = &(*link)->next) {
        if (*link == pipe) {
            *link = pipe->next;
            break;
        }
    }
    linux_queue_release(&pipe->bytes);
    linux_queue_release(&pipe->packets);
    free(pipe);
}

static void pipe_close(struct linux_file *file)
{
    struct pipe_end *end = (struct pipe_end *)file;
    struct linux_pipe *pipe = end->pipe;
    struct pipe_end **link = &pipe->ends;
    while (*link != end) {
        link = &(*link)->next;
    }
    *link = end->next;
    for (int side = 0; side < 2; side++) {
        if (is_side(file, side) && --pipe->counts[side] == 0) {
            notify(pipe, !side, LINUX_ALL_EVENTS);
        }
    }
    if (!pipe->ends) {
        free_pipe(file->kernel, pipe);
    }
    free(end);
}

static const struct linux_file_type pipe_type = {S_IFIFO,        pipe_read,  pipe_write, pipe_poll,
                                                 pipe_available, pipe_close, NULL};

static struct linux_pipe *new_pipe(size_t capacity)
{
    struct linux_pipe *pipe = sim_allocate(sizeof *pipe);
    pipe->capacity = capacity;
    return pipe;
}

static struct linux_file *add_end(struct linux_kernel *kernel, struct linux_pipe *pipe, int flags)
{
    struct pipe_end *end = linux_file_new(kernel, &pipe_type, sizeof *end, flags);
    bool other = !is_side(&end->file, true);
    end->file.number = pipe->ends ? pipe->ends->file.number : end->file.number;
    end->pipe = pipe;
    end->next = pipe->ends;
    end->partners_before = pipe->totals[other] - pipe->counts[other];
    pipe->ends = end;
    for (int side = 0; side < 2; side++) {
        pipe->counts[side] += is_side(&end->file, side);
        pipe->totals[side] += is_side(&end->file, side);
    }
    return &end->file;
}

struct linux_file *linux_pipe_of(struct linux_kernel *kernel, struct base_bytes bytes)
{
    struct linux_pipe *pipe = new_pipe(linux_max(LINUX_PIPE_BYTES, bytes.size));
    struct linux_file *reader = add_end(kernel, pipe, O_RDONLY);
    linux_queue_push(&pipe->bytes, bytes.data, bytes.size);
    pipe->totals[true] = 1;
    return reader;
}

/* The simulator is a writer without an end. It finds the pipe by a key that no file has. */
void linux_emulated_kernel_feed(struct linux_kernel *kernel, int pid, struct base_bytes bytes)
{
    uint64_t key = UINT64_MAX - (uint64_t)pid;
    struct linux_pipe *pipe = kernel->named_pipes;
    while (pipe && pipe->key != key) {
        pipe = pipe->next;
    }
    const struct linux_process *process = !pipe && bytes.size == 0 ? linux_process_find(kernel, pid) : NULL;
    struct linux_file *input = process ? linux_descriptor_file(process, 0) : NULL;
    if (input) {
        assert(input->type == &pipe_type);
        pipe = ((struct pipe_end *)input)->pipe;
        pipe->key = key;
        pipe->next = kernel->named_pipes;
        pipe->counts[true] = 1;
        kernel->named_pipes = pipe;
    }
    if (pipe && bytes.size > 0) {
        linux_queue_push(&pipe->bytes, bytes.data, bytes.size);
        pipe->capacity = linux_max(pipe->capacity, pipe->bytes.size);
        notify(pipe, false, LINUX_READABLE);
        linux_settle(kernel);
    }
}

int64_t linux_sys_pipe2(struct linux_thread *thread)
{
    int flags = thread->call == SYS_pipe2 ? thread->arg[1].i32 : 0;
    if (flags & ~(O_NONBLOCK | O_CLOEXEC | O_DIRECT)) {
        return -EINVAL;
    }
    struct linux_pipe *pipe = new_pipe(LINUX_PIPE_BYTES);
    struct linux_file *ends[2];
    ends[0] = add_end(thread->kernel, pipe, O_RDONLY | (flags & ~O_DIRECT));
    ends[1] = add_end(thread->kernel, pipe, O_WRONLY | flags);
    return linux_descriptor_add_pair(thread, ends, flags, thread->arg[0].u64);
}

int64_t linux_pipe_await(struct linux_thread *thread, int flags)
{
    if (!(flags & O_NONBLOCK) && !has_met_partner((struct pipe_end *)thread->file)) {
        return linux_block(thread, LINUX_WAITS_ANY, 0, LINUX_INTERRUPTED);
    }
    return linux_descriptor_add(thread->process, linux_file_keep(thread->file), flags);
}

int64_t linux_pipe_open(struct linux_thread *thread, struct linux_identity identity, int flags)
{
    struct linux_kernel *kernel = thread->kernel;
    uint64_t key = identity.key;
    struct linux_pipe *pipe = kernel->named_pipes;
    while (pipe && pipe->key != key) {
        pipe = pipe->next;
    }
    if ((flags & O_ACCMODE) == O_WRONLY && (flags & O_NONBLOCK) && (!pipe || pipe->counts[false] == 0)) {
        return -ENXIO;
    }
    if (!pipe) {
        pipe = new_pipe(LINUX_PIPE_BYTES);
        pipe->key = key;
        pipe->next = kernel->named_pipes;
        kernel->named_pipes = pipe;
    }
    thread->file = add_end(kernel, pipe, flags);
    thread->file->identity = identity;
    linux_wake_waiters(kernel, NULL);
    return linux_pipe_await(thread, flags);
}

int linux_pipe_control(struct linux_file *file, int command, uint32_t size)
{
    if (file->type != &pipe_type) {
        return S_ISFIFO(file->type->mode) ? LINUX_PIPE_BYTES : -EBADF; /* Captured output never fills. */
    }
    struct linux_pipe *pipe = ((struct pipe_end *)file)->pipe;
    if (command == F_SETPIPE_SZ) {
        size_t capacity = PAGE_SIZE;
        while (capacity < size) {
            capacity *= 2;
        }
        if (capacity > LINUX_STREAM_BYTES || capacity < pipe->bytes.size) {
            return capacity > LINUX_STREAM_BYTES ? -EPERM : -EBUSY;
        }
        pipe->capacity = capacity;
        notify(pipe, true, LINUX_WRITABLE);
    }
    return (int)pipe->capacity;
}
