/* Linux's native asynchronous I/O. As with buffered files on Linux, io_submit does the work before
 * it returns, and RWF_NOWAIT is refused. A submission that syncs therefore blocks. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <linux/aio_abi.h>
#include <sys/mman.h>

struct linux_aio {
    struct linux_aio *next;
    uint64_t id; /* The address of a page of zeros: libaio looks there for a ring, and finds none. */
    struct linux_queue events;
    struct linux_kernel *kernel;
    uint32_t event_count; /* The context's part of the kernel's aio_event_count. */
};

static struct linux_aio **find_context(const struct linux_thread *thread)
{
    struct linux_aio **link = &thread->process->memory->aio;
    while (*link && (*link)->id != thread->arg[0].u64) {
        link = &(*link)->next;
    }
    return link;
}

void linux_aio_remove(struct linux_aio **link)
{
    struct linux_aio *context = *link;
    *link = context->next;
    assert(context->kernel->aio_event_count >= context->event_count);
    context->kernel->aio_event_count -= context->event_count;
    linux_queue_release(&context->events);
    free(context);
}

int64_t linux_sys_io_setup(struct linux_thread *thread)
{
    struct linux_memory *memory = thread->process->memory;
    int64_t id = 0;
    int error = linux_copy_in(thread, thread->arg[1].u64, &id, sizeof id);
    if (error < 0 || id != 0 || thread->arg[0].i32 <= 0) {
        return error < 0 ? error : -EINVAL;
    }

    struct linux_kernel *kernel = thread->kernel;
    uint32_t event_count = thread->arg[0].u32;
    if (event_count > LINUX_AIO_EVENTS_MAX - kernel->aio_event_count) {
        return -EAGAIN;
    }

    id = linux_memory_map(memory, (uint64_t[6]){0, PAGE_SIZE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS});
    if (id < 0) {
        return id;
    }
    struct linux_aio *context = sim_allocate(sizeof *context);
    *context = (struct linux_aio){.next = memory->aio,
                                  .id = (uint64_t)id,
                                  .kernel = kernel,
                                  .event_count = event_count};
    kernel->aio_event_count += event_count;
    memory->aio = context;
    return linux_copy_out(thread, thread->arg[1].u64, &id, sizeof id);
}

int64_t linux_sys_io_destroy(struct linux_thread *thread)
{
    struct linux_aio **link = find_context(thread);
    if (!*link) {
        return -EINVAL;
    }
    linux_aio_remove(link);
    linux_wake_waiters(thread->kernel, NULL);
    return linux_memory_unmap(thread->process->memory, thread->arg[0].u64, PAGE_SIZE);
}

/* The result of the operation on thread->file, or LINUX_BLOCKED. */
static int64_t perform(struct linux_thread *thread, const struct iocb *request)
{
    int code = request->aio_lio_opcode;
    bool writes = code == IOCB_CMD_PWRITE || code == IOCB_CMD_PWRITEV;
    bool only_syncs = code == IOCB_CMD_FSYNC || code == IOCB_CMD_FDSYNC;
    int64_t count = (int64_t)thread->wait.progress;
    if (!only_syncs && thread->wait.ticket == 0) {
        struct linux_io io = {.has_offset = true, .offset = (uint64_t)request->aio_offset};
        struct linux_span span = {request->aio_buf, request->aio_nbytes};
        count = code >= IOCB_CMD_PREADV ? linux_transfer_vector(thread, writes, span, &io)
                                        : linux_transfer(thread, writes, span, &io);
    }
    bool is_durable = (thread->file->flags & O_DSYNC) || (request->aio_rw_flags & (RWF_DSYNC | RWF_SYNC));
    int64_t result = only_syncs || (writes && count > 0 && is_durable)
                         ? linux_handle_sync(thread, linux_handle_of(thread->file))
                         : 0;
    return result < 0 ? result : count;
}

static int begin(struct linux_thread *thread, const struct iocb *request)
{
    int code = request->aio_lio_opcode;
    linux_file_drop(thread->file);
    thread->file = linux_file_keep(linux_descriptor_file(thread->process, (int)request->aio_fildes));
    thread->wait.progress = 0;
    if (!thread->file || request->aio_offset < 0) {
        return thread->file ? -EINVAL : -EBADF;
    }
    if (!linux_handle_of(thread->file) ||
        (code > IOCB_CMD_FDSYNC && code != IOCB_CMD_PREADV && code != IOCB_CMD_PWRITEV)) {
        return linux_unsupported(thread->kernel, EINVAL,
                                 "io_submit other than to read, write or sync a file");
    }
    return request->aio_rw_flags & RWF_NOWAIT ? -EOPNOTSUPP : 0;
}

static int submit(struct linux_thread *thread, struct linux_aio *context, uint64_t at)
{
    uint64_t address;
    struct iocb request;
    if (linux_copy_in(thread, at, &address, sizeof address) < 0 ||
        linux_copy_struct(thread, address, &request, sizeof request) < 0) {
        return -EFAULT;
    }
    int error = thread->wait.ticket == 0 ? begin(thread, &request) : 0;
    struct io_event event = {request.aio_data, address, error < 0 ? error : perform(thread, &request), 0};
    if (error < 0 || event.res == LINUX_BLOCKED || event.res == -EBADF) {
        return (int)event.res;
    }
    linux_queue_push(&context->events, &event, sizeof event);
    linux_wake_waiters(thread->kernel, NULL);
    if (request.aio_flags & IOCB_FLAG_RESFD) {
        linux_eventfd_signal(linux_descriptor_file(thread->process, (int)request.aio_resfd));
    }
    return 0;
}

int64_t linux_sys_io_submit(struct linux_thread *thread)
{
    struct linux_aio *context = *find_context(thread);
    uint32_t *done = &thread->wait.submitted_count;
    if (!context || thread->arg[1].i64 < 0) {
        return -EINVAL;
    }
    for (; *done < thread->arg[1].u64; ++*done) {
        int error = submit(thread, context, thread->arg[2].u64 + *done * sizeof(uint64_t));
        if (error < 0) {
            return *done == 0 || error == LINUX_BLOCKED ? error : (int64_t)*done;
        }
    }
    return *done;
}

int64_t linux_sys_io_getevents(struct linux_thread *thread)
{
    struct linux_aio *context = *find_context(thread);
    if (!context || thread->arg[1].i64 < 0 || thread->arg[1].i64 > thread->arg[2].i64) {
        return -EINVAL;
    }
    size_t count = linux_min(context->events.size / sizeof(struct io_event), thread->arg[2].u64);
    int64_t result = linux_timeout_after(thread, thread->arg[4].u64, 1);
    if (result == 0 && count < thread->arg[1].u64) {
        result = linux_block(thread, LINUX_WAITS_ANY, 0, count > 0 ? 0 : -EINTR);
    }
    result = result < 0 ? result
                        : linux_return_bytes(thread, thread->arg[3].u64, context->events.front,
                                             count * sizeof(struct io_event));
    if (result < 0) {
        return result;
    }
    linux_queue_pop(&context->events, (size_t)result);
    return (int64_t)count;
}
