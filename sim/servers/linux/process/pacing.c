/* Lets time pass for threads that spin between system calls.
 *
 * Computation takes no simulated time, so a loop that computes for 10 ms and then makes one call would need hours to
 * see a second pass. The host's CPU time reveals such a loop, but must not decide how a run continues. As in busy.c,
 * it therefore only leads to a mark, with which the run starts again:
 *
 * - A busy period of a machine lasts until all of its threads have waited for 1 ms. Once it has taken 5 CPU-seconds,
 *   and a fiftieth of that in simulated time (a third, if it only reads the clock), the machine is marked from the
 *   period's start on. That time is the same on any host.
 * - On a marked machine, a thread that keeps repeating its recent calls is paused after each one. The pauses grow by
 *   an eighth, up to 5 s in all, which is what the period has really taken.
 * - If a period then takes three times as long, a long mark lifts that bound, and lets any call count as a repetition.
 *
 * A run without a mark is not affected at all. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"
#include "sim/base/paced_mark.h"

#include <sys/syscall.h>

#define IDLE_NS LINUX_MS
#define TICK_NS (10 * LINUX_MS)
#define FIRST_PAUSE_NS (100 * LINUX_US)
#define PAUSE_MAX_NS (100 * LINUX_MS)
#define SHORT_SPIN_NS (LINUX_COMPUTE_SECONDS_MAX * LINUX_SECOND)
/* From here on, the pauses may be what makes a run fail. */
#define SUSPECT_NS (250 * LINUX_MS)

enum {
    SLOWDOWN_MIN = 50,
    CLOCK_SLOWDOWN_MIN = 3,
    LATE_CALLS_MIN = 8,
    STREAK_MIN = 16,
    GROWTH = 8,
    LONG_MARK_FACTOR = 3
};

/* The machine's mark of this length, if it applies by now; or NULL. */
static struct sim_mark *find_mark(const struct linux_kernel *kernel, bool is_long)
{
    struct sim_marks *marks = kernel->options.preemption ? &kernel->options.preemption->current : NULL;
    for (uint32_t i = 0; marks && i < marks->count; i++) {
        struct sim_mark *mark = &marks->items[i];
        if (mark->is_long == is_long && mark->address == kernel->options.machine &&
            strcmp(mark->program, SIM_MARK_MACHINE) == 0 && mark->time_ns <= linux_now(kernel)) {
            return mark;
        }
    }
    return NULL;
}

bool linux_pacing_is_on(const struct linux_kernel *kernel)
{
    return find_mark(kernel, false) != NULL;
}

void linux_pacing_begin_burst(struct linux_kernel *kernel)
{
    struct linux_pacing *pacing = &kernel->scheduler.pacing;
    if (linux_now(kernel) >= kernel->scheduler.busy_until_ns + IDLE_NS) {
        pacing->start_ns = linux_now(kernel);
        pacing->first_tick = kernel->arena.tick_count;
        pacing->late_call_count = 0;
        pacing->late_clock_count = 0;
    }
}

static void write_report(const struct linux_thread *thread)
{
    struct linux_pacing *pacing = &thread->kernel->scheduler.pacing;
    char stack[512];
    linux_backtrace(thread, stack, sizeof stack);
    (void)snprintf(pacing->report, sizeof pacing->report,
                   "thread \"%.15s\" (%d) of %.100s keeps computing between system calls, in %s",
                   thread->name, thread->tid, thread->process->program, stack);
}

static void maybe_mark(struct linux_thread *thread)
{
    struct linux_kernel *kernel = thread->kernel;
    struct linux_pacing *pacing = &kernel->scheduler.pacing;
    uint64_t ticks = kernel->arena.tick_count - pacing->first_tick;
    if (2 * ticks < linux_compute_ticks_max() || !kernel->options.preemption) {
        return;
    }
    /* With fewer calls it is a computation, or one of the loops of busy.c. */
    bool has_calls = ++pacing->late_call_count >= LATE_CALLS_MIN;
    /* Each read of the clock takes a little time, so a loop that only waits for it is slowed far less. */
    pacing->late_clock_count += thread->context.registers.orig_rax == SYS_clock_gettime;
    uint64_t slowdown =
        pacing->late_clock_count == pacing->late_call_count ? CLOCK_SLOWDOWN_MIN : SLOWDOWN_MIN;
    bool is_long = linux_pacing_is_on(kernel);
    if (!has_calls || ticks < (uint64_t)linux_compute_ticks_max() * (is_long ? LONG_MARK_FACTOR : 1) ||
        (linux_now(kernel) - pacing->start_ns) * slowdown > ticks * TICK_NS ||
        linux_tracee_is_ahead(linux_tracee_of(thread))) {
        return;
    }
    struct sim_mark mark = sim_mark_of(SIM_MARK_MACHINE, kernel->options.machine, pacing->start_ns);
    mark.is_long = is_long;
    if (sim_marks_add(&kernel->options.preemption->current, mark)) {
        kernel->options.preemption->must_repeat = true;
        write_report(thread);
        linux_abandon(kernel, "%s", pacing->report);
    }
}

/* Enters the current call in the ring. Returns whether it was there already. */
static bool is_repetition(struct linux_thread *thread)
{
    const struct user_regs_struct *registers = &thread->context.registers;
    struct linux_streak *streak = &thread->streak;
    const size_t count = sizeof streak->recent / sizeof streak->recent[0];
    /* Not the arguments: a call that takes none leaves what the loop has computed in their registers. */
    uint64_t hash = base_hash_u64(base_hash_u64(registers->rip, registers->orig_rax), registers->rsp);
    for (size_t slot = 0; slot < count; slot++) {
        if (streak->recent[slot] == hash) {
            return true;
        }
    }
    streak->recent[streak->slot++ % count] = hash;
    return false;
}

/* A pause takes nothing from a thread that waits for the clock. Its process may have other work, though. */
static void count_loss(struct linux_thread *thread)
{
    struct linux_streak *streak = &thread->streak;
    struct linux_pacing *pacing = &thread->kernel->scheduler.pacing;
    bool polls_clock = 2 * streak->clock_count > streak->length;
    if (polls_clock && !thread->process->has_sent) {
        return;
    }

    streak->lost_ns += streak->due_ns;
    pacing->lost_ns = linux_max(pacing->lost_ns, streak->lost_ns);
}

static void pace(struct linux_thread *thread, struct sim_mark *mark)
{
    struct linux_kernel *kernel = thread->kernel;
    struct linux_streak *streak = &thread->streak;
    bool is_long = find_mark(kernel, true) != NULL;
    bool has_waited = linux_now(kernel) >= streak->last_ns + IDLE_NS;
    if (!(is_repetition(thread) || is_long) || has_waited) {
        streak->length = 0;
        streak->paused_ns = 0;
        streak->clock_count = 0;
    }
    streak->last_ns = linux_now(kernel);
    streak->clock_count += thread->context.registers.orig_rax == SYS_clock_gettime;
    if (++streak->length < STREAK_MIN || (!is_long && streak->paused_ns >= SHORT_SPIN_NS)) {
        return;
    }
    streak->due_ns = linux_min(linux_max(streak->paused_ns / GROWTH, FIRST_PAUSE_NS), PAUSE_MAX_NS);
    streak->paused_ns += streak->due_ns;
    mark->longest_delay_ns = linux_max(mark->longest_delay_ns, streak->paused_ns);
    count_loss(thread);
    if (streak->paused_ns >= SUSPECT_NS && kernel->scheduler.pacing.report[0] == '\0' &&
        !linux_tracee_is_ahead(linux_tracee_of(thread))) {
        write_report(thread);
    }
}

void linux_pacing_see_call(struct linux_thread *thread)
{
    struct sim_mark *mark = find_mark(thread->kernel, false);
    if (mark) {
        pace(thread, mark);
    }
    maybe_mark(thread);
}

bool linux_pacing_maybe_pause(struct linux_thread *thread)
{
    struct linux_streak *streak = &thread->streak;
    uint64_t due_ns = streak->due_ns;
    if (due_ns == 0) {
        return false;
    }
    /* A call that has blocked was no part of a spin. */
    bool has_waited = linux_now(thread->kernel) >= streak->last_ns + IDLE_NS;
    streak->due_ns = 0;
    if (has_waited || linux_tracee_is_ahead(linux_tracee_of(thread))) {
        return false;
    }
    linux_deschedule(thread, due_ns);
    streak->last_ns = thread->resume_ns;
    return true;
}
