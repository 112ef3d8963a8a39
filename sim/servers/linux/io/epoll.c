/* epoll, after Linux's fs/eventpoll.c.
 *
 * An interest joins an instance to a file under one descriptor number. It holds no reference, and ends when either
 * file does. A notification queues it, and a wait polls only the queued ones: being queued means "may be ready".
 * Every change that can make a file ready must therefore call linux_file_notify.
 *
 * A level-triggered interest that was reported goes to the end of the queue. An edge-triggered one leaves it until
 * the next notification. The seed orders the events of one wait, unless the machine keeps the order of
 * the queue, as Linux does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/epoll.h>
#include <sys/queue.h>

enum { NESTING_MAX = 4 };

struct linux_interest {
    struct epoll *epoll;
    struct linux_file *file;
    int fd;
    uint32_t events;
    uint64_t data;
    bool is_queued;
    struct linux_interest *next; /* Of the same file. */
    LIST_ENTRY(linux_interest) in_all;
    TAILQ_ENTRY(linux_interest) in_queue;
};

struct epoll {
    struct linux_file file;
    LIST_HEAD(, linux_interest) all;
    TAILQ_HEAD(, linux_interest) queue;
    uint32_t queued_count;
};

static void set_queued(struct linux_interest *interest, bool is_queued)
{
    struct epoll *epoll = interest->epoll;
    if (is_queued && !interest->is_queued) {
        TAILQ_INSERT_TAIL(&epoll->queue, interest, in_queue);
        epoll->queued_count++;
    } else if (!is_queued && interest->is_queued) {
        TAILQ_REMOVE(&epoll->queue, interest, in_queue);
        epoll->queued_count--;
    }
    interest->is_queued = is_queued;
}

static void trigger(struct linux_interest *interest, uint32_t events)
{
    if (interest->events & events) {
        set_queued(interest, true);
        linux_file_notify(&interest->epoll->file, LINUX_READABLE);
    }
}

void linux_epoll_notify(struct linux_file *file, uint32_t events)
{
    for (struct linux_interest *interest = file->interests; interest; interest = interest->next) {
        trigger(interest, events);
    }
}

uint32_t linux_epoll_watcher(const struct linux_file *file, int fd)
{
    for (const struct linux_interest *interest = file->interests; interest; interest = interest->next) {
        if (interest->fd == fd) {
            return interest->epoll->file.number;
        }
    }
    return 0;
}

static void remove_interest(struct linux_interest *interest)
{
    struct linux_interest **link = &interest->file->interests;
    while (*link != interest) {
        link = &(*link)->next;
    }
    *link = interest->next;
    linux_hints_outdate(interest->file);
    set_queued(interest, false);
    LIST_REMOVE(interest, in_all);
    free(interest);
}

void linux_epoll_forget(struct linux_file *file)
{
    for (struct linux_interest *interest = file->interests, *next; interest; interest = next) {
        next = interest->next;
        remove_interest(interest);
    }
}

static uint32_t epoll_poll(struct linux_file *file)
{
    struct linux_interest *interest = TAILQ_FIRST(&((struct epoll *)file)->queue);
    while (interest && !(linux_file_poll(interest->file) & interest->events)) {
        interest = TAILQ_NEXT(interest, in_queue);
    }
    return interest ? LINUX_READABLE : 0;
}

static void epoll_close(struct linux_file *file)
{
    for (struct linux_interest *interest = LIST_FIRST(&((struct epoll *)file)->all), *next; interest;
         interest = next) {
        next = LIST_NEXT(interest, in_all);
        remove_interest(interest);
    }
    free(file);
}

static void epoll_describe(struct linux_file *file, struct linux_hint *hint)
{
    hint->is_epoll = true;
    hint->is_quiet_epoll = ((struct epoll *)file)->queued_count == 0;
}

static const struct linux_file_type epoll_type = {.poll = epoll_poll,
                                                  .close = epoll_close,
                                                  .describe = epoll_describe};

int64_t linux_sys_epoll_create1(struct linux_thread *thread)
{
    int flags = thread->call == SYS_epoll_create1 ? thread->arg[0].i32 : 0;
    if ((flags & ~O_CLOEXEC) || (thread->call == SYS_epoll_create && thread->arg[0].i32 <= 0)) {
        return -EINVAL;
    }
    struct epoll *epoll = linux_file_new(thread->kernel, &epoll_type, sizeof *epoll, O_RDWR);
    TAILQ_INIT(&epoll->queue);
    return linux_descriptor_add(thread->process, &epoll->file, flags);
}

/* Would `epoll` watch itself, or nest too deeply, if it watched `file`? */
static bool would_loop(const struct linux_file *epoll, const struct linux_file *file, int depth)
{
    bool loops = epoll == file || depth > NESTING_MAX;
    for (const struct linux_interest *interest = epoll->interests; interest && !loops;
         interest = interest->next) {
        loops = would_loop(&interest->epoll->file, file, depth + 1);
    }
    return loops;
}

static int change_interest(struct epoll *epoll, int operation, struct linux_file *file, int fd,
                           struct epoll_event event)
{
    struct linux_interest *interest = file->interests;
    while (interest && (interest->epoll != epoll || interest->fd != fd)) {
        interest = interest->next;
    }
    if (interest ? operation == EPOLL_CTL_ADD : operation != EPOLL_CTL_ADD) {
        return interest ? -EEXIST : -ENOENT;
    }
    if (!interest) {
        interest = sim_allocate(sizeof *interest);
        *interest = (struct linux_interest){.epoll = epoll, .file = file, .fd = fd, .next = file->interests};
        file->interests = interest;
        linux_hints_outdate(file);
        LIST_INSERT_HEAD(&epoll->all, interest, in_all);
    } else if (operation == EPOLL_CTL_DEL) {
        remove_interest(interest);
        return 0;
    }
    interest->events = event.events | POLLERR | POLLHUP;
    interest->data = event.data.u64;
    trigger(interest, linux_file_poll(file));
    return 0;
}

int64_t linux_sys_epoll_ctl(struct linux_thread *thread)
{
    int operation = thread->arg[1].i32;
    struct linux_file *file = linux_descriptor_file(thread->process, thread->arg[2].i32);
    struct epoll_event event = {0};
    if (operation != EPOLL_CTL_DEL &&
        linux_copy_struct(thread, thread->arg[3].u64, &event, sizeof event) < 0) {
        return -EFAULT;
    }
    if (!file || !file->type->poll) {
        return file ? -EPERM : -EBADF;
    }
    if (thread->file->type != &epoll_type || file == thread->file || operation < EPOLL_CTL_ADD ||
        operation > EPOLL_CTL_MOD) {
        return -EINVAL;
    }
    if (would_loop(thread->file, file, 0)) {
        return -ELOOP;
    }
    return change_interest((struct epoll *)thread->file, operation, file, thread->arg[2].i32, event);
}

static uint32_t collect(struct epoll *epoll, struct epoll_event *events, uint32_t capacity)
{
    uint32_t count = 0;
    for (uint32_t left = epoll->queued_count; left > 0 && count < capacity; left--) {
        struct linux_interest *interest = TAILQ_FIRST(&epoll->queue);
        uint32_t ready = linux_file_poll(interest->file) & interest->events;
        set_queued(interest, false);
        if (ready == 0) {
            continue;
        }
        uint64_t place = sim_random_below(&epoll->file.kernel->scheduler.random, count + 1);
        if (epoll->file.kernel->behaviour.has_ordered_events) {
            place = count;
        }
        events[count++] = events[place];
        events[place] = (struct epoll_event){ready, {.u64 = interest->data}};
        set_queued(interest, !(interest->events & (EPOLLET | EPOLLONESHOT)));
        interest->events = interest->events & EPOLLONESHOT ? 0 : interest->events;
    }
    return count;
}

int64_t linux_sys_epoll_wait(struct linux_thread *thread)
{
    if (thread->file->type != &epoll_type || thread->arg[2].i32 <= 0) {
        return -EINVAL;
    }
    bool has_timespec = thread->call == SYS_epoll_pwait2;
    linux_timeout_ms(thread, has_timespec ? -1 : linux_go_poll_timeout_ms(thread, thread->arg[3].i32));
    int error = linux_timeout_after(thread, has_timespec ? thread->arg[3].u64 : 0, 1);
    error = error < 0
                ? error
                : linux_signal_mask_call(thread, thread->call == SYS_epoll_wait ? 0 : thread->arg[4].u64);
    if (error < 0) {
        return error;
    }
    struct epoll *epoll = (struct epoll *)thread->file;
    struct epoll_event *events = linux_buffer(thread->kernel, epoll->queued_count * sizeof *events);
    uint32_t count = collect(epoll, events, thread->arg[2].u32);
    if (count == 0) {
        return linux_block(thread, LINUX_WAITS_FILE, 0, -EINTR);
    }
    return linux_copy_out(thread, thread->arg[1].u64, events, count * sizeof *events) < 0 ? -EFAULT
                                                                                          : (int64_t)count;
}
