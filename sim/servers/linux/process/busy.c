/* Threads that loop without a system call. Each turn of such a loop is followed by a pause, in which the
 * other threads run. The pauses grow, so that simulated time passes at a bearable cost.
 *
 *   running --its state repeats (host/spin.c)------------------> paused --> running
 *           --it passes a marked loop often (host/loop.c)------> paused --> running
 *           --5 CPU-seconds go by--> the loop is marked, and the run starts again (sim/base/preemption.h)
 *   paused  --the pauses add up to 20 ms--> running without them --5 CPU-seconds--> a long mark, and again
 *           --with a long mark, to the limit--> unrestrained --5 CPU-seconds go by--> reported
 *
 * The first mark is limited to 20 ms, because the same code may also serve a real computation. A loop that computes
 * between system calls is marked too, if its machine uses seconds of CPU time for less than 100 simulated ms. Its
 * threads then pause between the calls, so that time passes much as on real hardware. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"
#include "sim/base/budget.h"

/* How long a thread may loop if nothing else can happen on its machine, and otherwise. */
#define ALONE_NS (4 * LINUX_SECOND)
#define WAITING_NS (60 * LINUX_SECOND)
/* From here on, the pauses of a marked loop may be what makes a run fail. */
#define SUSPECT_NS (250 * LINUX_MS)

/* Most waits end within this, and a computation in the same loop is delayed no further. */
#define SHORT_WAIT_NS (20 * LINUX_MS)
#define FIRST_PAUSE_NS (50 * LINUX_US)

/* The program's marks that apply at this time. Returns whether a long one does. */
static bool select_loops(const struct sim_marks *marks, const char *program, uint64_t time_ns,
                         struct linux_loops *loops)
{
    struct sim_mark own = marks->count > 0 ? sim_mark_of(program, 0, 0) : (struct sim_mark){0};
    bool has_long_waits = false;
    for (const struct sim_mark *mark = marks->items; mark < marks->items + marks->count; mark++) {
        if (mark->time_ns > time_ns || strcmp(mark->program, own.program) != 0) {
            continue;
        }
        has_long_waits |= mark->is_long;
        if (!mark->is_long && loops->count < LINUX_LOOP_COUNT_MAX) {
            loops->addresses[loops->count++] = mark->address;
        }
    }
    return has_long_waits;
}

/* Fills in the program's loops, and returns whether the thread has used up the time of a short wait in them. */
static bool is_past_short_wait(const struct linux_thread *thread, struct linux_loops *loops)
{
    const struct linux_kernel *kernel = thread->kernel;
    return !select_loops(&kernel->options.preemption->current, thread->process->program, linux_now(kernel),
                         loops) &&
           loops->count > 0 && thread->busy.paused_ns >= SHORT_WAIT_NS;
}

bool linux_busy_prepare(struct linux_thread *thread)
{
    struct linux_kernel *kernel = thread->kernel;
    struct linux_loops marked = {0};
    if (!kernel->options.preemption || kernel->options.preemption->current.count == 0) {
        return true;
    }
    if (thread->busy.is_unrestrained || is_past_short_wait(thread, &marked)) {
        marked.count = 0;
    }
    if (!linux_tracee_watch(linux_tracee_of(thread), &marked)) {
        linux_abandon(kernel, "cannot preempt a busy thread of %s: this host refuses a hardware breakpoint",
                      thread->process->program);
    }
    return !kernel->is_abandoned;
}

void linux_busy_reset(struct linux_thread *thread)
{
    if (thread->busy.is_unrestrained && thread->state != LINUX_ENDED) {
        (void)linux_unsupported(thread->kernel, 0, "a long computation, which preemption delayed");
    }
    free(thread->busy.report);
    thread->busy = (struct linux_busy){0};
}

static void write_report(struct linux_thread *thread)
{
    char stack[512];
    char text[sizeof stack + 256];
    linux_backtrace(thread, stack, sizeof stack);
    (void)snprintf(text, sizeof text,
                   "thread \"%.15s\" (%d) of %.100s spins or computes without a system call, in %s",
                   thread->name, thread->tid, thread->process->program, stack);
    free(thread->busy.report);
    thread->busy.report = linux_copy_text(text);
}

/* Might something still end the loop? */
static bool has_company(const struct linux_thread *busy)
{
    const struct linux_kernel *kernel = busy->kernel;
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        bool is_asleep =
            (thread->state == LINUX_WAITS ||
             (thread->state != LINUX_RUNNABLE && thread->is_in_call && thread->process != busy->process)) &&
            thread->wait.deadline_ns > kernel->clock_ns + WAITING_NS;
        if (thread->state != LINUX_ENDED && !thread->busy.report && !is_asleep) {
            return true;
        }
    }
    return kernel->timers != NULL;
}

/* Returns false if the thread has used up its time. */
static bool pause_for(struct linux_thread *thread, uint64_t duration_ns)
{
    struct linux_busy *busy = &thread->busy;
    thread->kernel->usage.spin_count++;
    linux_digest(thread->kernel, &thread->context.registers.rip, sizeof thread->context.registers.rip);
    if (busy->paused_ns >= ALONE_NS && !busy->report) {
        write_report(thread);
    }
    if (busy->paused_ns >= WAITING_NS || (busy->paused_ns >= ALONE_NS && !has_company(thread))) {
        return false;
    }
    busy->paused_ns += duration_ns;
    linux_deschedule(thread, duration_ns);
    return true;
}

void linux_busy_spins(struct linux_thread *thread)
{
    const struct user_regs_struct *registers = &thread->context.registers;
    uint64_t state = base_hash_bytes(0, (struct base_bytes){(const uint8_t *)registers, sizeof *registers});
    if (state != thread->busy.state) { /* The previous loop has ended. */
        linux_busy_reset(thread);
        thread->busy.state = state;
    }
    if (!pause_for(thread, linux_min(linux_max(thread->busy.paused_ns, LINUX_MS), LINUX_SECOND))) {
        linux_abandon(thread->kernel, "%s", thread->busy.report);
    }
}

void linux_busy_passes(struct linux_thread *thread)
{
    if (thread->busy.paused_ns >= SUSPECT_NS && !thread->busy.report) {
        write_report(thread);
    }
    /* A long wait's pauses grow slowly, so that a computation of 100,000 turns costs less than 0.1 s. */
    uint64_t paused_ns = thread->busy.paused_ns;
    thread->busy.is_unrestrained =
        !pause_for(thread, linux_max(paused_ns / (paused_ns < SHORT_WAIT_NS ? 4 : 256), FIRST_PAUSE_NS));
    struct sim_marks *marks = &thread->kernel->options.preemption->current;
    for (struct sim_mark *mark = marks->items; mark < marks->items + marks->count; mark++) {
        if (mark->address == thread->context.registers.rip) {
            mark->longest_delay_ns = linux_max(mark->longest_delay_ns, thread->busy.paused_ns);
        }
    }
}

void linux_busy_is_endless(struct linux_thread *thread)
{
    struct linux_kernel *kernel = thread->kernel;
    struct sim_preemption *preemption = kernel->options.preemption;
    if (preemption && !thread->busy.is_unrestrained) {
        const char *program = thread->process->program;
        struct sim_mark mark =
            sim_mark_of(program, linux_tracee_loop_address(linux_tracee_of(thread)), linux_now(kernel));
        struct linux_loops loops = {0};
        mark.is_long = is_past_short_wait(thread, &loops);
        loops.count = 0;
        (void)select_loops(&preemption->current, program, LINUX_NEVER, &loops);
        preemption->must_repeat |=
            (mark.is_long || loops.count < LINUX_LOOP_COUNT_MAX) && sim_marks_add(&preemption->current, mark);
    }
    if (!thread->busy.report) {
        write_report(thread);
    }
    linux_abandon(kernel, "%s", thread->busy.report);
}

bool linux_busy_exceeds_budget(struct linux_thread *thread)
{
    if (!sim_budget_blames(&thread->kernel->arena) || linux_tracee_is_ahead(linux_tracee_of(thread))) {
        return false;
    }
    char stack[512];
    linux_backtrace(thread, stack, sizeof stack);
    linux_abandon(thread->kernel, "thread \"%.15s\" (%d) of %.100s was busy in %s", thread->name, thread->tid,
                  thread->process->program, stack);
    return true;
}

uint64_t linux_emulated_kernel_lost_ns(const struct linux_kernel *kernel)
{
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->busy.report) {
            return UINT64_MAX;
        }
    }
    return kernel->scheduler.pacing.lost_ns;
}

const char *linux_emulated_kernel_busy_thread(const struct linux_kernel *kernel)
{
    const struct linux_thread *thread = kernel->scheduler.threads;
    while (thread && !thread->busy.report) {
        thread = thread->next;
    }
    if (thread) {
        return thread->busy.report;
    }
    return kernel->scheduler.pacing.report[0] != '\0' ? kernel->scheduler.pacing.report : NULL;
}
