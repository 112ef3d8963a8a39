/* Lengthens the sleeps of the Go runtime's monitor thread (sysmon) while it has nothing to do.
 *
 * Any activity wakes the monitor. It sleeps for 20 us, finds the process idle, and waits for the next wake-up. That
 * was two fifths of etcd's bursts, each with at least one stop. Its work is to take the processor from a thread that
 * blocks or computes, so it is punctual only when there is such a thread. Linux, too, may end any sleep late. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#define IDLE_SLACK_NS (200 * LINUX_MS)
#define FUTILE_SLACK_NS (2 * LINUX_MS)

enum {
    FIRST_SLEEP_NS = 20000,
    POLLER_EVENT_COUNT = 128, /* What the runtime's network poller asks of epoll_pwait. */
    PUNCTUAL_SLEEP_COUNT = 3, /* The monitor acts when it has seen the same state twice. */
    BUSY_CALL_COUNT = 256
};

void linux_go_monitor_note_sleep(struct linux_thread *thread, uint64_t duration_ns)
{
    thread->is_go_monitor |= !thread->has_blocked && thread->tid != thread->process->pid &&
                             thread->call == SYS_nanosleep && thread->arg[1].u64 == 0 &&
                             duration_ns == FIRST_SLEEP_NS;
    thread->process->monitor_sleep_count += thread->is_go_monitor;
}

void linux_go_monitor_note_call(struct linux_thread *thread)
{
    if (!thread->is_go_monitor) {
        thread->process->monitor_sleep_count = 0;
    } else if (thread->call == SYS_futex) {
        thread->process->go_futex_site = thread->context.registers.rip;
    }
}

static bool is_poller(const struct linux_thread *thread)
{
    return thread->state == LINUX_WAITS_FILE && thread->call == SYS_epoll_pwait &&
           thread->arg[2].i32 == POLLER_EVENT_COUNT;
}

/* A futex of the C library does not count: a thread that waits there during a cgo call holds the processor. */
static bool is_parked(const struct linux_thread *thread)
{
    return thread->state == LINUX_WAITS && thread->call == SYS_futex &&
           thread->context.registers.rip == thread->process->go_futex_site;
}

static bool is_needed(const struct linux_thread *monitor)
{
    const struct linux_scheduler *scheduler = &monitor->kernel->scheduler;
    bool is_attended = false; /* Some thread will notice timers and the network. */
    for (const struct linux_thread *thread = scheduler->threads; thread; thread = thread->next) {
        if (thread == monitor || thread->process != monitor->process || thread->state == LINUX_ENDED ||
            is_parked(thread)) {
            continue;
        }
        if (thread->state == LINUX_RUNNABLE ? scheduler->busy_calls >= BUSY_CALL_COUNT : !is_poller(thread)) {
            return true;
        }
        is_attended = true;
    }
    return !is_attended;
}

uint64_t linux_go_monitor_slack(const struct linux_thread *thread)
{
    if (thread->call != SYS_nanosleep) {
        return 0;
    }
    if (!is_needed(thread)) {
        return IDLE_SLACK_NS;
    }
    return thread->process->monitor_sleep_count <= PUNCTUAL_SLEEP_COUNT ? 0 : FUTILE_SLACK_NS;
}
