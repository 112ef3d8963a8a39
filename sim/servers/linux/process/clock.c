/* Clocks, timeouts and sleeping.
 *
 * There are three kinds of time. True time is the simulation's, and no program sees it. The monotonic clock,
 * `clock_ns`, follows the host's clock for this machine, which may drift; it runs ahead during a burst, and never
 * goes back while threads exist. The wall clock is the monotonic one plus an offset, which changes when it jumps.
 *
 * A call's deadline is always stored as monotonic time. One that the program gave as wall time is marked, and
 * moves with each jump. It is set on the call's first attempt only, so that a retry does not extend it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <time.h>

/* Longer times are clamped, so that sums cannot overflow. */
#define SECONDS_MAX UINT64_C(8000000000)

enum { TIMER_SLACK_NS = 50000, POLLING_NS = 100000, YIELD_NS = 5000, YIELD_DOUBLINGS_MAX = 8 };

static uint64_t shifted(uint64_t deadline_ns, int64_t jump_ns)
{
    return jump_ns > 0 && deadline_ns <= (uint64_t)jump_ns ? 1 : deadline_ns - (uint64_t)jump_ns;
}

void linux_clock_update(struct linux_kernel *kernel)
{
    uint64_t monotonic = kernel->host.monotonic(kernel->host.context) + kernel->clock_shift_ns;
    int64_t wall = kernel->host.wall(kernel->host.context);
    int64_t jump = (wall < 0 ? 0 : wall) - (int64_t)monotonic - kernel->wall_offset_ns;
    kernel->clock_ns = linux_max(kernel->clock_ns, monotonic);
    if (jump == 0) {
        return;
    }
    kernel->wall_offset_ns += jump;
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->wait.is_wall) {
            thread->wait.deadline_ns = shifted(thread->wait.deadline_ns, jump);
        }
    }
    for (struct linux_timer *timer = kernel->timers; timer; timer = timer->next) {
        if (timer->is_wall) {
            timer->deadline_ns = shifted(timer->deadline_ns, jump);
        }
        if (timer->is_cancelable) {
            timer->is_canceled = true;
            linux_file_notify(timer->file, POLLIN);
        }
    }
}

uint64_t linux_clock_true_time(struct linux_kernel *kernel, uint64_t deadline_ns)
{
    const struct linux_host *host = &kernel->host;
    if (deadline_ns == LINUX_NEVER) {
        return LINUX_NEVER;
    }
    bool is_due =
        deadline_ns <= linux_max(kernel->clock_ns, host->monotonic(host->context) + kernel->clock_shift_ns);
    return is_due ? 0 : host->true_time(host->context, deadline_ns - kernel->clock_shift_ns);
}

int64_t linux_clock_wall(const struct linux_kernel *kernel)
{
    return (int64_t)kernel->clock_ns + kernel->wall_offset_ns;
}

uint64_t linux_clock_from_wall(const struct linux_kernel *kernel, uint64_t wall_ns)
{
    return shifted(wall_ns, kernel->wall_offset_ns);
}

/* --- timeouts --- */

int linux_time_in(struct linux_thread *thread, uint64_t address, uint64_t unit_ns, uint64_t *ns)
{
    uint64_t parts[2];
    if (linux_copy_in(thread, address, parts, sizeof parts) < 0) {
        return -EFAULT;
    }
    if (thread->call == SYS_select && parts[1] <= INT64_MAX) { /* It alone accepts excess microseconds. */
        parts[0] += parts[1] / 1000000;
        parts[1] %= 1000000;
    }
    if (parts[0] > INT64_MAX || parts[1] >= LINUX_SECOND / unit_ns) {
        return -EINVAL;
    }
    *ns = linux_min(parts[0], SECONDS_MAX) * LINUX_SECOND + parts[1] * unit_ns;
    return 0;
}

int linux_time_out(struct linux_thread *thread, uint64_t address, uint64_t unit_ns, uint64_t ns)
{
    uint64_t parts[2] = {ns / LINUX_SECOND, ns % LINUX_SECOND / unit_ns};
    return linux_copy_out_optional(thread, address, parts, sizeof parts);
}

int linux_timeout_after(struct linux_thread *thread, uint64_t address, uint64_t unit_ns)
{
    if (thread->is_retry || address == 0) {
        return 0;
    }
    uint64_t ns = 0;
    int error = linux_time_in(thread, address, unit_ns, &ns);
    thread->wait.deadline_ns = thread->kernel->clock_ns + ns;
    return error;
}

int linux_timeout_at(struct linux_thread *thread, uint64_t address, bool is_wall)
{
    if (thread->is_retry || address == 0) {
        return 0;
    }
    uint64_t ns = 0;
    int error = linux_time_in(thread, address, 1, &ns);
    thread->wait.deadline_ns = is_wall ? linux_clock_from_wall(thread->kernel, ns) : ns;
    thread->wait.is_wall = is_wall;
    return error;
}

void linux_timeout_ms(struct linux_thread *thread, int ms)
{
    if (!thread->is_retry && ms >= 0) {
        thread->wait.deadline_ns = thread->kernel->clock_ns + (uint64_t)ms * LINUX_MS;
    }
}

uint64_t linux_timeout_left(const struct linux_thread *thread)
{
    return linux_max(thread->wait.deadline_ns, thread->kernel->clock_ns) - thread->kernel->clock_ns;
}

/* --- calls --- */

bool linux_is_cpu_clock(int id)
{
    return id < 0 || id == CLOCK_PROCESS_CPUTIME_ID || id == CLOCK_THREAD_CPUTIME_ID;
}

static bool is_clock(int id)
{
    return linux_is_cpu_clock(id) || linux_is_wall_clock(id) || linux_is_monotonic_clock(id);
}

int64_t linux_sys_clock_gettime(struct linux_thread *thread)
{
    int id = thread->arg[0].i32;
    if (!is_clock(id) || thread->arg[1].u64 == 0) {
        return is_clock(id) ? -EFAULT : -EINVAL;
    }
    uint64_t ns =
        linux_is_wall_clock(id) ? (uint64_t)linux_clock_wall(thread->kernel) : thread->kernel->clock_ns;
    return linux_time_out(thread, thread->arg[1].u64, 1,
                          linux_is_cpu_clock(id) ? thread->process->cpu_ns : ns);
}

int64_t linux_sys_clock_getres(struct linux_thread *thread)
{
    return is_clock(thread->arg[0].i32) ? linux_time_out(thread, thread->arg[1].u64, 1, 1) : -EINVAL;
}

int64_t linux_sys_gettimeofday(struct linux_thread *thread)
{
    if (linux_copy_out_optional(thread, thread->arg[1].u64, &(uint64_t){0}, sizeof(uint64_t)) < 0) {
        return -EFAULT;
    }
    return linux_time_out(thread, thread->arg[0].u64, LINUX_US, (uint64_t)linux_clock_wall(thread->kernel));
}

int64_t linux_sys_time(struct linux_thread *thread)
{
    int64_t seconds = linux_clock_wall(thread->kernel) / (int64_t)LINUX_SECOND;
    return linux_copy_out_optional(thread, thread->arg[0].u64, &seconds, sizeof seconds) < 0 ? -EFAULT
                                                                                             : seconds;
}

static int64_t sleep_for(struct linux_thread *thread, uint64_t duration, uint64_t remainder)
{
    int error = duration == 0 ? -EFAULT : linux_timeout_after(thread, duration, 1);
    if (error < 0) {
        return error;
    }
    if (!thread->is_retry) {
        bool naps = linux_go_monitor_naps(thread) && linux_timeout_left(thread) == LINUX_NAP_NS;
        linux_go_monitor_note_sleep(thread, linux_timeout_left(thread));
        if (naps) {
            thread->kernel->clock_ns += LINUX_NAP_NS;
            return 0;
        }
        /* A thread that polls would make most of an idle machine's calls. Its wake-ups are coalesced with
         * the machine's next activity. */
        bool is_short = linux_timeout_left(thread) < POLLING_NS && !thread->is_go_monitor;
        thread->has_polled = thread->has_polled || (is_short && thread->repeat_count > 1);
        thread->wait.idle_slack_ns = is_short && thread->has_polled ? LINUX_MS : 0;
        thread->wait.deadline_ns += TIMER_SLACK_NS;
    }
    int64_t result = linux_block(thread, LINUX_WAITS, 0, -EINTR);
    if (result == -EINTR && linux_time_out(thread, remainder, 1, linux_timeout_left(thread)) < 0) {
        return -EFAULT;
    }
    return result;
}

int64_t linux_sys_nanosleep(struct linux_thread *thread)
{
    return sleep_for(thread, thread->arg[0].u64, thread->arg[1].u64);
}

int64_t linux_sys_clock_nanosleep(struct linux_thread *thread)
{
    int id = thread->arg[0].i32;
    if (!is_clock(id) || linux_is_cpu_clock(id)) {
        return -EINVAL;
    }
    if (!(thread->arg[1].i32 & TIMER_ABSTIME) || thread->arg[2].u64 == 0) {
        return sleep_for(thread, thread->arg[2].u64, thread->arg[3].u64);
    }
    int error = linux_timeout_at(thread, thread->arg[2].u64, linux_is_wall_clock(id));
    return error < 0 ? error : linux_block(thread, LINUX_WAITS, 0, -EINTR);
}

/* A thread that only yields waits longer and longer, so that time passes at a bearable cost. */
int64_t linux_sys_sched_yield(struct linux_thread *thread)
{
    linux_deschedule(thread, (uint64_t)YIELD_NS << linux_min(thread->repeat_count / 4, YIELD_DOUBLINGS_MAX));
    return 0;
}
