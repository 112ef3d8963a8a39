/* Makes a thread that polls without blocking sleep between its polls.
 *
 * An empty poll is a call that looks for input, finds none, and returns at once. A streak is a series of them with
 * no other work in between. A loop may poll many descriptors, so one poll of the streak serves as its anchor, and a
 * round ends whenever the anchor recurs. After each round the thread is descheduled for a little longer.
 *
 * - No result changes. The sleep follows the call, as a preemption on Linux might.
 * - Input is not delayed. A signal, or a change of any file on the machine, ends the sleep or prevents the next one.
 * - Whatever else the loop watches, such as the clock or shared memory, it sees at most SLEEP_MAX_NS late.
 *
 * Computation is invisible here, so a loop that computes between its polls looks idle. Each thread therefore has an
 * allowance of empty polls, which a real wait renews. The allowance lasts much longer in a call in which the thread
 * has waited before: such an event loop blocks when it is idle, so its empty polls mean that it has work.
 *
 * A loop that watches only the clock makes no call, until a thousand reads or more have used up its burst. Each such
 * burst is a round too, and uses the same allowance. These rounds cost more, so their sleeps grow longer. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <sys/ioctl.h>

#define SHORT_CALL_NS (200 * LINUX_US)
#define LONG_WAIT_NS (10 * LINUX_MS)
#define SLEEP_STEP_NS (8 * LINUX_US)
#define SLEEP_MAX_NS LINUX_MS
#define CLOCK_SLEEP_MAX_NS (4 * LINUX_MS)

enum {
    FREE_POLLS = 32,        /* At the start of each streak. They do not use the allowance. */
    ROUND_POLLS_MAX = 1024, /* After so many, the anchor has left the loop. */
    ALLOWANCE = 1 << 18,
    CLOCK_ROUND_COST = ALLOWANCE / 128,
    SPINNING_COST = 32 /* What a poll uses of it, unless it is an event loop's, which uses 1. */
};

static_assert((int)FREE_POLLS > (int)LINUX_PREDICTION_COUNT_MAX, "a new streak cannot sleep in a prediction");

static bool is_multiplexer(uint32_t call)
{
    return call == SYS_poll || call == SYS_ppoll || call == SYS_select || call == SYS_pselect6 ||
           call == SYS_epoll_wait || call == SYS_epoll_pwait || call == SYS_epoll_pwait2;
}

static bool is_empty_poll(uint32_t call, int64_t result)
{
    switch (call) {
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_recvmmsg:
    case SYS_accept:
    case SYS_accept4:
    case SYS_rt_sigtimedwait:
        return result == -EAGAIN;
    case SYS_wait4:
    case SYS_io_getevents:
        return result == 0;
    default:
        return is_multiplexer(call) && result == 0;
    }
}

/* Idle loops make these calls too. They transfer no data, and change nothing that another thread could see. */
static bool is_incidental(const struct linux_thread *thread, int64_t result)
{
    uint32_t request = thread->arg[1].u32;
    switch (thread->call) {
    case SYS_open:
    case SYS_openat:
    case SYS_unlink:
    case SYS_unlinkat:
    case SYS_mkdir:
    case SYS_mkdirat:
    case SYS_flock:
        return result < 0;
    case SYS_read:
    case SYS_readv:
    case SYS_pread64:
        return result == 0;
    case SYS_futex:
        return (request & ~(uint32_t)FUTEX_PRIVATE_FLAG) == FUTEX_WAKE && result == 0;
    case SYS_fcntl:
        return request == F_GETFL || request == F_GETFD || request == F_GETLK;
    case SYS_ioctl:
        return request == FIONREAD || result < 0;
    case SYS_kill:
        return request == 0;
    case SYS_access:
    case SYS_faccessat:
    case SYS_faccessat2:
    case SYS_stat:
    case SYS_lstat:
    case SYS_fstat:
    case SYS_newfstatat:
    case SYS_statx:
    case SYS_statfs:
    case SYS_fstatfs:
    case SYS_readlink:
    case SYS_readlinkat:
    case SYS_getcwd:
    case SYS_lseek:
    case SYS_getsockopt:
    case SYS_getsockname:
    case SYS_getpeername:
    case SYS_getuid:
    case SYS_geteuid:
    case SYS_getgid:
    case SYS_getegid:
    case SYS_getpgrp:
    case SYS_getpgid:
    case SYS_getsid:
    case SYS_getrusage:
    case SYS_getrlimit:
    case SYS_getpriority:
    case SYS_getcpu:
    case SYS_sched_getaffinity:
    case SYS_times:
    case SYS_sysinfo:
    case SYS_uname:
    case SYS_rt_sigpending:
    case SYS_getitimer:
    case SYS_timer_gettime:
    case SYS_timerfd_gettime:
    case SYS_clock_getres:
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time:
    case SYS_getpid:
    case SYS_getppid:
    case SYS_gettid:
    case SYS_rt_sigprocmask:
    case SYS_sched_yield:
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
        return true;
    default:
        return false;
    }
}

/* Returns true if this poll ends a round. */
static bool advance_round(struct linux_thread *thread)
{
    struct linux_polling *polling = &thread->polling;
    bool is_anchor = thread->call == polling->anchor_call && thread->arg[0].u32 == polling->anchor_argument;
    if (!is_anchor && polling->round_count > 0 && ++polling->round_polls < ROUND_POLLS_MAX) {
        return false;
    }
    polling->anchor_call = thread->call;
    polling->anchor_argument = thread->arg[0].u32;
    polling->round_polls = 0;
    polling->round_count++;
    return true;
}

static void note_empty_poll(struct linux_thread *thread)
{
    struct linux_polling *polling = &thread->polling;
    if (++polling->streak <= FREE_POLLS) {
        return;
    }
    if (polling->used_allowance < ALLOWANCE) {
        bool is_event_loop = linux_go_is_polling(thread) ||
                             (is_multiplexer(thread->call) && thread->call == polling->waiting_call);
        polling->used_allowance += is_event_loop ? 1 : SPINNING_COST;
        return;
    }
    if (!advance_round(thread)) {
        return;
    }
    /* Input may have come for a descriptor that this round had already passed. */
    if (polling->input_count != thread->kernel->scheduler.input_count) {
        polling->input_count = thread->kernel->scheduler.input_count;
        return;
    }
    assert(!linux_tracee_is_ahead(linux_tracee_of(thread)));
    linux_deschedule(thread, linux_min(polling->round_count * SLEEP_STEP_NS, SLEEP_MAX_NS));
    polling->is_asleep = true;
}

/* Metered computation can use up a burst as well, but computation.c then renews the allowance. */
static bool has_spent_burst_on_clock(const struct linux_thread *thread)
{
    const struct linux_page *page = thread->kernel->arena.page;
    return thread->call == SYS_clock_gettime && !linux_tracee_is_ahead(linux_tracee_of(thread)) &&
           page->clock_ns >= page->clock_limit_ns;
}

static void note_clock_round(struct linux_thread *thread)
{
    struct linux_polling *polling = &thread->polling;
    if (polling->used_allowance < ALLOWANCE) {
        polling->used_allowance = (uint32_t)linux_min(polling->used_allowance + CLOCK_ROUND_COST, ALLOWANCE);
        return;
    }

    /* Go's preemption keeps ending the streak, so these rounds are counted beyond the allowance. */
    if ((polling->used_allowance - ALLOWANCE) * SLEEP_STEP_NS < CLOCK_SLEEP_MAX_NS) {
        polling->used_allowance++;
    }
    linux_deschedule(thread, (polling->used_allowance - ALLOWANCE) * SLEEP_STEP_NS);
    polling->is_asleep = true;
}

void linux_polling_note_result(struct linux_thread *thread, int64_t result)
{
    struct linux_polling *polling = &thread->polling;
    uint64_t waited_ns = thread->is_retry ? thread->kernel->clock_ns - thread->wait.start_ns : 0;
    if (has_spent_burst_on_clock(thread) && !linux_pacing_is_on(thread->kernel)) {
        note_clock_round(thread);
    }

    if (waited_ns < SHORT_CALL_NS) {
        if (is_empty_poll(thread->call, result)) {
            note_empty_poll(thread);
            return;
        }
        if (is_incidental(thread, result)) {
            return;
        }
    } else if (is_multiplexer(thread->call)) {
        polling->waiting_call = thread->call;
        polling->used_allowance = 0;
    } else if (waited_ns >= LONG_WAIT_NS && thread->call != SYS_fsync && thread->call != SYS_fdatasync) {
        polling->used_allowance = 0;
    }
    polling->streak = 0;
    polling->round_count = 0;
}

bool linux_polling_may_sleep_soon(const struct linux_thread *thread)
{
    const struct linux_polling *polling = &thread->polling;
    return polling->streak + LINUX_PREDICTION_COUNT_MAX > FREE_POLLS &&
           polling->used_allowance + LINUX_PREDICTION_COUNT_MAX * SPINNING_COST >= ALLOWANCE;
}

void linux_polling_note_input(struct linux_thread *thread)
{
    thread->kernel->scheduler.input_count++;
    if (thread->state == LINUX_DESCHEDULED && thread->polling.is_asleep) {
        thread->state = LINUX_RUNNABLE;
    }
}
