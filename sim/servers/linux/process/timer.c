/* Interval timers, POSIX timers and timerfd. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/time.h>
#include <sys/timerfd.h>

struct timer_file {
    struct linux_file file;
    struct linux_timer timer;
};

void linux_timer_set(struct linux_kernel *kernel, struct linux_timer *timer, uint64_t deadline_ns)
{
    if (timer->deadline_ns != 0) {
        struct linux_timer **link = &kernel->timers;
        while (*link != timer) {
            link = &(*link)->next;
        }
        *link = timer->next;
    }
    timer->deadline_ns = deadline_ns;
    if (deadline_ns != 0) {
        timer->next = kernel->timers;
        kernel->timers = timer;
    }
}

static uint64_t clock_of(const struct linux_kernel *kernel, const struct linux_timer *timer)
{
    return linux_is_cpu_clock(timer->clock_id) ? timer->process->cpu_ns : kernel->clock_ns;
}

void linux_timers_fire(struct linux_kernel *kernel)
{
    for (struct linux_timer *timer = kernel->timers, *next; timer; timer = next) {
        next = timer->next;
        if (timer->deadline_ns > clock_of(kernel, timer)) {
            continue;
        }
        uint64_t interval = timer->interval_ns;
        uint64_t count = interval == 0 ? 1 : (clock_of(kernel, timer) - timer->deadline_ns) / interval + 1;
        timer->expired_count += count;
        linux_timer_set(kernel, timer, interval == 0 ? 0 : timer->deadline_ns + count * interval);
        if (timer->file) {
            linux_file_notify(timer->file, POLLIN);
        } else {
            linux_signal_send(timer->process, linux_thread_find(kernel, timer->tid), timer->signal,
                              timer->origin);
            timer->expired_count = count;
        }
    }
}

static uint64_t time_left(struct linux_kernel *kernel, const struct linux_timer *timer)
{
    linux_timers_fire(kernel);
    return timer->deadline_ns == 0 ? 0 : timer->deadline_ns - clock_of(kernel, timer);
}

/* Reports the setting at `old` and takes the one at `new`; each is an interval and a value, or null. */
static int exchange(struct linux_thread *thread, struct linux_timer *timer, uint64_t new, uint64_t old,
                    bool is_absolute)
{
    struct linux_kernel *kernel = thread->kernel;
    uint64_t unit = timer == &thread->process->alarm ? LINUX_US : 1;
    uint64_t setting[2] = {0};
    uint64_t before[2] = {timer->interval_ns, time_left(kernel, timer)};
    int error = 0;
    for (uint64_t i = 0; i < 2 && new != 0 && error == 0; i++) {
        error = linux_time_in(thread, new + i * sizeof(struct timespec), unit, &setting[i]);
    }
    for (uint64_t i = 0; i < 2 && old != 0 && error == 0; i++) {
        error = linux_time_out(thread, old + i * sizeof(struct timespec), unit, before[i]);
    }
    if (error < 0 || new == 0) {
        return error;
    }
    timer->is_wall = is_absolute && linux_is_wall_clock(timer->clock_id);
    timer->interval_ns = setting[0];
    timer->expired_count = 0;
    uint64_t deadline = timer->is_wall ? linux_clock_from_wall(kernel, setting[1])
                                       : setting[1] + (is_absolute ? 0 : clock_of(kernel, timer));
    linux_timer_set(kernel, timer, setting[1] == 0 ? 0 : deadline);
    linux_timers_fire(kernel);
    return 0;
}

int64_t linux_sys_alarm(struct linux_thread *thread)
{
    struct linux_timer *timer = &thread->process->alarm;
    uint64_t left = time_left(thread->kernel, timer);
    uint64_t ns = thread->arg[0].u32 * LINUX_SECOND;
    timer->interval_ns = 0;
    linux_timer_set(thread->kernel, timer, ns == 0 ? 0 : thread->kernel->clock_ns + ns);
    return (int64_t)linux_max(left > 0, (left + LINUX_SECOND / 2) / LINUX_SECOND);
}

int64_t linux_sys_setitimer(struct linux_thread *thread)
{
    if (thread->arg[0].i32 != ITIMER_REAL) {
        return linux_unsupported(thread->kernel, EINVAL, "setitimer on processor time");
    }
    bool sets = thread->call == SYS_setitimer;
    return exchange(thread, &thread->process->alarm, sets ? thread->arg[1].u64 : 0,
                    thread->arg[sets ? 2 : 1].u64, false);
}

int64_t linux_sys_timer_create(struct linux_thread *thread)
{
    struct linux_process *process = thread->process;
    int clock_id = thread->arg[0].i32;
    int id = 0;
    while (id < LINUX_TIMER_COUNT_MAX && process->timers[id].process) {
        id++;
    }
    struct sigevent event = {.sigev_value = {.sival_ptr = (void *)(intptr_t)id}, .sigev_signo = SIGALRM};
    if (thread->arg[1].u64 != 0 && linux_copy_struct(thread, thread->arg[1].u64, &event, sizeof event) < 0) {
        return -EFAULT;
    }
    int signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
    if (signal < 0 || signal > LINUX_SIGNAL_COUNT) {
        return -EINVAL;
    }
    if (id == LINUX_TIMER_COUNT_MAX || signal == SIGKILL ||
        !(linux_is_wall_clock(clock_id) || linux_is_monotonic_clock(clock_id) ||
          linux_is_cpu_clock(clock_id))) {
        return linux_unsupported(thread->kernel, EINVAL,
                                 "timer_create on processor time, for SIGKILL, or beyond %d timers",
                                 LINUX_TIMER_COUNT_MAX);
    }
    process->timers[id] =
        (struct linux_timer){.process = process,
                             .signal = signal,
                             .tid = event.sigev_notify == SIGEV_THREAD_ID ? event._sigev_un._tid : 0,
                             .origin = {.code = SI_TIMER, .status = (intptr_t)event.sigev_value.sival_ptr},
                             .clock_id = clock_id};
    return linux_copy_out(thread, thread->arg[2].u64, &id, sizeof id);
}

int64_t linux_sys_timer_settime(struct linux_thread *thread)
{
    const union linux_argument *arg = thread->arg;
    if (arg[0].u32 >= LINUX_TIMER_COUNT_MAX || !thread->process->timers[arg[0].u32].process) {
        return -EINVAL;
    }
    struct linux_timer *timer = &thread->process->timers[arg[0].u32];
    switch (thread->call) {
    case SYS_timer_settime:
        return exchange(thread, timer, arg[2].u64, arg[3].u64, arg[1].i32 & TIMER_ABSTIME);
    case SYS_timer_gettime:
        return exchange(thread, timer, 0, arg[1].u64, false);
    case SYS_timer_getoverrun:
        return (int64_t)linux_min(linux_max(timer->expired_count, 1) - 1, INT_MAX);
    default:
        linux_timer_set(thread->kernel, timer, 0);
        timer->process = NULL;
        return 0;
    }
}

static int64_t timer_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_timer *timer = &((struct timer_file *)file)->timer;
    linux_timers_fire(file->kernel);
    if (io->size >= 8 && timer->is_canceled) {
        timer->is_canceled = false;
        timer->expired_count = 0;
        return -ECANCELED;
    }
    if (io->size < 8 || timer->expired_count == 0) {
        return io->size < 8 ? -EINVAL : -EAGAIN;
    }
    base_store_u64(io->bytes, timer->expired_count);
    timer->expired_count = 0;
    return 8;
}

static uint32_t timer_poll(struct linux_file *file)
{
    const struct linux_timer *timer = &((struct timer_file *)file)->timer;
    return timer->expired_count > 0 || timer->is_canceled ? POLLIN : 0;
}

static void timer_close(struct linux_file *file)
{
    linux_timer_set(file->kernel, &((struct timer_file *)file)->timer, 0);
    free(file);
}

static const struct linux_file_type timer_type = {.read = timer_read,
                                                  .poll = timer_poll,
                                                  .close = timer_close};

int64_t linux_sys_timerfd_create(struct linux_thread *thread)
{
    int id = thread->arg[0].i32;
    int flags = thread->arg[1].i32;
    if ((id != CLOCK_REALTIME && id != CLOCK_MONOTONIC && id != CLOCK_BOOTTIME) ||
        (flags & ~(O_NONBLOCK | O_CLOEXEC))) {
        return -EINVAL;
    }
    struct timer_file *timer = linux_file_new(thread->kernel, &timer_type, sizeof *timer, O_RDWR | flags);
    timer->timer.clock_id = id;
    timer->timer.file = &timer->file;
    return linux_descriptor_add(thread->process, &timer->file, flags);
}

int64_t linux_sys_timerfd_settime(struct linux_thread *thread)
{
    if (thread->file->type != &timer_type) {
        return -EINVAL;
    }
    struct linux_timer *timer = &((struct timer_file *)thread->file)->timer;
    int flags = thread->arg[1].i32;
    int error =
        flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)
            ? -EINVAL
            : exchange(thread, timer, thread->arg[2].u64, thread->arg[3].u64, flags & TFD_TIMER_ABSTIME);
    if (error == 0) {
        timer->is_cancelable = timer->is_wall && (flags & TFD_TIMER_CANCEL_ON_SET);
        error = timer->is_cancelable && timer->is_canceled ? -ECANCELED : 0;
        timer->is_canceled = false;
    }
    return error;
}

int64_t linux_sys_timerfd_gettime(struct linux_thread *thread)
{
    if (thread->file->type != &timer_type) {
        return -EINVAL;
    }
    return exchange(thread, &((struct timer_file *)thread->file)->timer, 0, thread->arg[1].u64, false);
}
