/* Spares the Go runtime two kinds of needless wake-up, each of which costs a stop. Linux, too, may end any sleep
 * late.
 *
 * Any activity wakes the monitor thread (sysmon). It sleeps for 20 us, finds the process idle, and waits for the
 * next wake-up. Its work is to take the processor from a thread that blocks or computes, so it is punctual only
 * when there is such a thread. Once it has passed the processor on, that thread is relieved. This is inferred from
 * the monitor's futex calls, which a contended lock also makes, so the monitor then still looks every
 * RELIEVED_SLACK_NS.
 *
 * The network poller rounds the time until its next timer down to milliseconds. It thus wakes too early, and waits
 * for another millisecond. The two waits are joined here, and the timer fires when it would have fired anyway. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#define IDLE_SLACK_NS LINUX_SECOND
#define RELIEVED_SLACK_NS (20 * LINUX_MS)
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
    thread->process->has_go_monitor |= thread->is_go_monitor;
    thread->process->monitor_sleep_count += thread->is_go_monitor;
}

/* The monitor takes the processor from a syncing thread at its second look. It keeps running during the sleep
 * between the two, which the stub can therefore predict. */
bool linux_go_monitor_naps(const struct linux_thread *monitor)
{
    if (!monitor->is_go_monitor || monitor->process->monitor_sleep_count != 0 ||
        !monitor->kernel->scheduler.load.is_high) {
        return false;
    }
    const struct linux_thread *thread = monitor->kernel->scheduler.threads;
    while (thread && !(thread->process == monitor->process && thread->state == LINUX_UNINTERRUPTIBLE)) {
        thread = thread->next;
    }
    return thread != NULL;
}

/* The monitor wakes a thread only to give it a free processor, and parks only if all processors are free. */
static void relieve_stuck_threads(const struct linux_thread *monitor)
{
    for (struct linux_thread *thread = monitor->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == monitor->process && thread->state != LINUX_RUNNABLE &&
            thread->call != SYS_futex) {
            thread->is_relieved = true;
        }
    }
}

void linux_go_monitor_note_call(struct linux_thread *thread)
{
    if (!thread->is_go_monitor) {
        thread->process->monitor_sleep_count = 0;
    } else if (thread->call == SYS_futex) {
        thread->process->go_futex_site = thread->context.registers.rip;
        relieve_stuck_threads(thread);
    }
}

bool linux_go_is_polling(const struct linux_thread *thread)
{
    return thread->process->has_go_monitor && thread->call == SYS_epoll_pwait &&
           thread->arg[2].i32 == POLLER_EVENT_COUNT;
}

bool linux_go_is_quiet(const struct linux_process *process)
{
    return process->monitor_sleep_count > PUNCTUAL_SLEEP_COUNT + 1;
}

int linux_go_poll_timeout_ms(const struct linux_thread *thread, int timeout_ms)
{
    bool is_rounded_down = linux_go_is_polling(thread) && timeout_ms > 1 && timeout_ms < INT_MAX;
    return is_rounded_down ? timeout_ms + 1 : timeout_ms;
}

/* A futex of the C library does not count: a thread that waits there during a cgo call holds the processor. */
static bool is_parked(const struct linux_thread *thread)
{
    return thread->state == LINUX_WAITS && thread->call == SYS_futex &&
           thread->context.registers.rip == thread->process->go_futex_site;
}

/* Returns 0 if the monitor has work to do. */
static uint64_t harmless_slack(const struct linux_thread *monitor)
{
    const struct linux_scheduler *scheduler = &monitor->kernel->scheduler;
    uint64_t slack_ns = IDLE_SLACK_NS;
    bool is_attended = false; /* Some thread will notice timers and the network. */
    for (const struct linux_thread *thread = scheduler->threads; thread; thread = thread->next) {
        if (thread == monitor || thread->process != monitor->process || thread->state == LINUX_ENDED ||
            is_parked(thread)) {
            continue;
        }
        if (thread->state == LINUX_RUNNABLE && scheduler->busy_calls >= BUSY_CALL_COUNT) {
            return 0;
        }
        if (thread->state == LINUX_RUNNABLE ||
            (thread->state == LINUX_WAITS_FILE && linux_go_is_polling(thread))) {
            is_attended = true;
        } else if (thread->is_relieved) {
            slack_ns = RELIEVED_SLACK_NS;
        } else {
            return 0;
        }
    }
    return is_attended ? slack_ns : 0;
}

uint64_t linux_go_monitor_slack(const struct linux_thread *thread)
{
    if (thread->call != SYS_nanosleep) {
        return 0;
    }
    uint64_t slack_ns = harmless_slack(thread);
    if (slack_ns > 0) {
        return slack_ns;
    }
    return thread->process->monitor_sleep_count <= PUNCTUAL_SLEEP_COUNT ? 0 : FUTILE_SLACK_NS;
}
