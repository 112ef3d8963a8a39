/* The seeded scheduler. One thread of a machine runs at a time, and its time is divided at three levels:
 *
 * - A stretch is the program's own code up to the next system call or fault. It costs one call's time, plus its
 *   clock reads and whatever computation.c charges.
 * - A slice is a random number of stretches of one thread. It ends early if the thread blocks. Timers fire and
 *   waits time out only between slices.
 * - A burst is what runs at one instant of true time, until BURST_NS is used up or all threads wait. The machine's
 *   clock runs ahead meanwhile, and the next burst waits until true time has caught up. A slice may span bursts.
 *
 * Invariants:
 * - A choice depends only on the seed and on the threads' states, in order of creation; never on the host's
 *   timing.
 * - A thread that has run ahead on predicted results is chosen again until the emulation has caught up. So the
 *   stub never predicts the last call of a burst, nor that of a slice unless the thread is sure to get the next. A
 *   predicted call must not block or deschedule its thread.
 * - linux_scheduler_next may ask for a burst in which nothing can run, but is late only by a wait's declared
 *   slack. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/inspect/stretch.h"
#include "sim/servers/linux/process/computation.h"
#include "sim/servers/linux/process/holds.h"

#include <assert.h>

enum {
    BURST_NS = 50000,
    WORKING_BURST_NS = 200000, /* If computation takes time, this holds about as many calls. */
    SLICE_CALLS_MAX = 20,
    /* After each so many calls without a wait, calls cost twice as much, up to a limit. Otherwise a
     * second of busy polling would take a million calls. */
    BUSY_CALLS = 1 << 15,
    BUSY_DOUBLINGS_MAX = 7
};

static_assert(SLICE_CALLS_MAX - 1 <= LINUX_PREDICTION_COUNT_MAX, "the page holds a slice's records");

void linux_emulated_kernel_set_call_cost(struct linux_kernel *kernel, uint64_t cost_ns)
{
    kernel->scheduler.call_cost_ns = cost_ns == 0 ? LINUX_US : cost_ns;
}

void linux_emulated_kernel_set_thread_delays(struct linux_kernel *kernel, uint32_t ppm, uint64_t max_ns)
{
    kernel->scheduler.delay_ppm = ppm;
    kernel->scheduler.delay_max_ns = max_ns;
}

/* --- waiting --- */

static bool is_waiting(const struct linux_thread *thread)
{
    return thread->state >= LINUX_WAITS && thread->state <= LINUX_UNINTERRUPTIBLE;
}

static uint64_t wake_time(const struct linux_thread *thread)
{
    return thread->wait.deadline_ns + (thread->is_go_monitor ? linux_go_monitor_slack(thread) : 0);
}

int64_t linux_block(struct linux_thread *thread, enum linux_state state, int64_t on_timeout,
                    int64_t on_signal)
{
    if (thread->wait.deadline_ns <= thread->kernel->clock_ns) {
        return on_timeout;
    }
    if (state != LINUX_UNINTERRUPTIBLE && linux_signal_is_deliverable(thread)) {
        return on_signal;
    }
    thread->state = state;
    thread->has_blocked = true;
    linux_computation_note_wait(thread);
    return LINUX_BLOCKED;
}

void linux_wake(struct linux_thread *thread)
{
    if (is_waiting(thread)) {
        thread->state = LINUX_RUNNABLE;
    }
}

void linux_wake_waiters(struct linux_kernel *kernel, const struct linux_file *file)
{
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        linux_polling_note_input(thread);
        if (thread->state == LINUX_WAITS_ANY || (thread->state == LINUX_WAITS_FILE && thread->file == file)) {
            linux_wake(thread);
        }
    }
}

/* True time, including what the burst has used. */
static uint64_t burst_now(const struct linux_kernel *kernel)
{
    return linux_now(kernel) + (kernel->clock_ns - kernel->scheduler.burst_start_ns);
}

void linux_deschedule(struct linux_thread *thread, uint64_t duration_ns)
{
    thread->state = LINUX_DESCHEDULED;
    thread->has_parked_goroutine = false;
    thread->resume_ns = burst_now(thread->kernel) + duration_ns;
}

/* --- choosing --- */

static bool can_run(const struct linux_thread *thread)
{
    return thread->state == LINUX_RUNNABLE && !thread->process->is_stopped;
}

static uint32_t count_runnable(struct linux_kernel *kernel)
{
    uint32_t count = 0;
    linux_timers_fire(kernel);
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if ((is_waiting(thread) && wake_time(thread) <= kernel->clock_ns) ||
            (thread->state == LINUX_DESCHEDULED && thread->resume_ns <= burst_now(kernel))) {
            thread->state = LINUX_RUNNABLE;
        }
        count += can_run(thread);
    }
    return count;
}

struct slice {
    uint64_t place; /* The thread's place among the runnable ones. */
    uint64_t calls;
    bool is_delay_due;
};

static struct slice draw_slice(struct sim_random *random, uint32_t runnable_count, uint32_t delay_ppm)
{
    struct slice slice;
    slice.place = sim_random_below(random, runnable_count);
    slice.calls = sim_random_between(random, 1, SLICE_CALLS_MAX);
    slice.is_delay_due = sim_random_ppm(random, delay_ppm);
    return slice;
}

/* How many calls the current thread is sure to continue after. A machine's only thread also gets the next slices,
 * unless a timer fires, a delay is drawn or the cost of a call changes between them. */
static uint32_t count_sure_calls(const struct linux_kernel *kernel)
{
    const struct linux_scheduler *scheduler = &kernel->scheduler;
    uint64_t count = scheduler->slice_calls - 1;
    bool is_alone = !scheduler->threads->next && !scheduler->current->process->has_go_monitor;
    bool has_steady_cost =
        scheduler->busy_cost_ns == 0 && scheduler->busy_calls + SLICE_CALLS_MAX < BUSY_CALLS;
    if (!is_alone || kernel->timers || !has_steady_cost) {
        return (uint32_t)count;
    }

    struct sim_random random = scheduler->random;
    while (count < LINUX_PREDICTION_COUNT_MAX) {
        struct slice next = draw_slice(&random, 1, scheduler->delay_ppm);
        if (next.is_delay_due) {
            break;
        }
        count += next.calls;
    }
    return (uint32_t)linux_min(count, LINUX_PREDICTION_COUNT_MAX);
}

static struct linux_thread *choose(struct linux_kernel *kernel)
{
    struct linux_scheduler *scheduler = &kernel->scheduler;
    if (scheduler->current && can_run(scheduler->current) && scheduler->slice_calls > 0) {
        return scheduler->current;
    }
    scheduler->current = NULL;
    uint32_t count = count_runnable(kernel);
    if (count == 0) {
        scheduler->busy_calls = 0;
        return NULL;
    }
    struct slice slice = draw_slice(&scheduler->random, count, scheduler->delay_ppm);
    for (struct linux_thread *thread = scheduler->threads; thread && !scheduler->current;
         thread = thread->next) {
        if (can_run(thread) && slice.place-- == 0) {
            scheduler->current = thread;
        }
    }
    assert(scheduler->current);
    scheduler->slice_calls = slice.calls;
    if (count == 1 && scheduler->load.is_high && scheduler->current->process->has_go_monitor) {
        /* It would mostly be chosen again. */
        scheduler->slice_calls = SLICE_CALLS_MAX;
    }
    scheduler->busy_cost_ns =
        (LINUX_US << linux_min(scheduler->busy_calls / BUSY_CALLS, BUSY_DOUBLINGS_MAX)) - LINUX_US;
    scheduler->is_delay_due = slice.is_delay_due;
    return scheduler->current;
}

/* --- running --- */

static uint64_t burst_ns(const struct linux_kernel *kernel)
{
    return linux_computation_is_on(kernel) ? WORKING_BURST_NS : BURST_NS;
}

/* Runs the program's own code. Returns true if the thread has reached a system call. */
static bool execute(struct linux_thread *thread)
{
    struct linux_kernel *kernel = thread->kernel;
    struct linux_scheduler *scheduler = &kernel->scheduler;
    struct linux_page *page = kernel->arena.page;
    assert(thread->state == LINUX_RUNNABLE);
    assert(scheduler->current == thread);
    assert(scheduler->slice_calls > 0);
    if (!linux_tracee_is_ahead(linux_tracee_of(thread)) && !linux_busy_prepare(thread)) {
        return false;
    }
    page->clock_ns = kernel->clock_ns;
    page->wall_offset_ns = kernel->wall_offset_ns;
    page->burst_end_ns = scheduler->burst_start_ns + burst_ns(kernel);
    page->clock_limit_ns = page->burst_end_ns + burst_ns(kernel);
    page->call_cost_ns = scheduler->call_cost_ns + scheduler->busy_cost_ns;
    linux_computation_prepare(thread);
    /* The thread may run ahead only past calls after which it would continue anyway. */
    page->hooked = kernel->hooked;
    if (kernel->stops_at_calls) {
        memset(&page->hooked, 0xff, sizeof page->hooked);
    }
    bool is_due = linux_memory_limit_prepare(thread);
    if (kernel->arena.has_fast_path && !linux_tracee_is_ahead(linux_tracee_of(thread))) {
        page->prediction_limit = count_sure_calls(kernel);
        if (is_due || linux_polling_may_sleep_soon(thread) || linux_pacing_is_on(kernel) ||
            linux_has_call_sites(thread)) {
            page->prediction_limit = 0;
        }
        linux_hints_publish(thread);
    }
    thread->is_relieved = false;
    siginfo_t fault;
    enum linux_stop stop = linux_stretch_run(thread, &fault);
    linux_computation_note_stretch(thread);
    if (stop != LINUX_STOP_LOST && linux_busy_exceeds_budget(thread)) {
        return false;
    }
    if (linux_memory_limit_enforce(thread, is_due, stop == LINUX_STOP_MEMORY)) {
        return false;
    }
    uint64_t spent_ns = page->clock_ns - kernel->clock_ns + page->call_cost_ns;
    scheduler->busy_calls++;
    kernel->clock_ns += spent_ns;
    thread->process->cpu_ns += spent_ns;
    scheduler->slice_calls--;
    switch (stop) {
    case LINUX_STOP_CALL:
        thread->is_after_call = true;
        linux_busy_reset(thread);
        linux_pacing_see_call(thread);
        return !kernel->is_abandoned;
    case LINUX_STOP_FAULT:
        if (!linux_computation_take_fault(thread, &fault) && !linux_functions_take_fault(thread, &fault) &&
            !linux_instructions_emulate(thread, &fault)) {
            linux_signal_fault(thread, &fault);
        }
        break;
    case LINUX_STOP_SPIN:
        linux_busy_spins(thread);
        break;
    case LINUX_STOP_MARK:
        linux_busy_passes(thread);
        break;
    case LINUX_STOP_ENDLESS:
        linux_busy_is_endless(thread);
        break;
    case LINUX_STOP_MEMORY:
    case LINUX_STOP_LOST:
        linux_process_lost(thread->process);
        break;
    }
    return false;
}

/* Returns true if the hook asks to stop. */
static bool step(struct linux_thread *thread)
{
    struct linux_scheduler *scheduler = &thread->kernel->scheduler;
    thread->polling.is_asleep = false;
    if (thread->is_in_call) {
        return linux_call_continue(thread);
    }
    if (linux_pacing_maybe_pause(thread) || linux_call_sites_maybe_hold(thread)) {
        return false;
    }
    if (scheduler->is_delay_due && !thread->was_delayed) {
        thread->was_delayed = true;
        linux_deschedule(thread, sim_random_below(&scheduler->random, scheduler->delay_max_ns));
        return false;
    }
    scheduler->is_delay_due = false;
    thread->was_delayed = false;
    linux_signal_deliver(thread, false);
    return can_run(thread) && execute(thread) && (linux_call_enter(thread) || linux_call_continue(thread));
}

static bool may_run(const struct linux_kernel *kernel)
{
    return kernel->scheduler.threads && !kernel->is_paused && !kernel->is_abandoned;
}

/* Under sustained load, a Go program gets schedules that need fewer stops. A lighter load is cheap anyway, and keeps the
 * full variety of them. */
static void measure_load(struct linux_kernel *kernel)
{
    enum { WINDOW_NS = 100000000, BUSY_WINDOW_CALLS = 400, BUSY_WINDOWS_MIN = 5 };
    struct linux_load *load = &kernel->scheduler.load;
    uint64_t window = linux_now(kernel) / WINDOW_NS;
    if (window == load->window) {
        return;
    }

    bool was_busy =
        window == load->window + 1 && kernel->usage.call_count - load->call_count >= BUSY_WINDOW_CALLS;
    load->busy_windows = was_busy ? load->busy_windows + 1 : 0;
    load->is_high = load->busy_windows >= BUSY_WINDOWS_MIN;
    load->window = window;
    load->call_count = kernel->usage.call_count;
}

bool linux_scheduler_run(struct linux_kernel *kernel)
{
    struct linux_scheduler *scheduler = &kernel->scheduler;
    if (!may_run(kernel) || linux_now(kernel) < scheduler->busy_until_ns) {
        return false;
    }
    measure_load(kernel);
    linux_pacing_begin_burst(kernel);
    linux_clock_update(kernel);
    linux_lock_sites_begin_burst(kernel);
    scheduler->burst_start_ns = kernel->clock_ns;
    bool is_stopped = false;
    while (!is_stopped && may_run(kernel) &&
           kernel->clock_ns < scheduler->burst_start_ns + burst_ns(kernel)) {
        struct linux_thread *thread = choose(kernel);
        if (!thread) {
            break;
        }
        is_stopped = step(thread) || scheduler->is_interrupted;
        scheduler->is_interrupted = false;
        linux_network_loop_back(kernel);
    }
    scheduler->busy_until_ns = burst_now(kernel) + scheduler->owed_ns;
    scheduler->owed_ns = 0;
    kernel->usage.busy_ns += scheduler->busy_until_ns - linux_now(kernel);
    return is_stopped;
}

uint64_t linux_scheduler_next(struct linux_kernel *kernel)
{
    if (!may_run(kernel)) {
        return LINUX_NEVER;
    }
    uint64_t deadline = LINUX_NEVER;
    uint64_t punctual = LINUX_NEVER;
    uint64_t resume = LINUX_NEVER;
    bool is_idle = true;
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process->is_stopped) {
            continue;
        }
        if (thread->state == LINUX_RUNNABLE) {
            return kernel->scheduler.busy_until_ns;
        }
        if (is_waiting(thread)) {
            uint64_t wake_ns = wake_time(thread);
            deadline = linux_min(deadline, wake_ns + thread->wait.idle_slack_ns);
            punctual = linux_min(punctual, wake_ns);
            is_idle = is_idle && thread->state != LINUX_UNINTERRUPTIBLE;
        } else if (thread->state == LINUX_DESCHEDULED) {
            resume = linux_min(resume, thread->resume_ns);
            is_idle = is_idle && linux_sleeps_for_goroutine(thread);
        }
    }
    if (!is_idle) {
        deadline = linux_min(deadline, punctual);
    }
    for (const struct linux_timer *timer = kernel->timers; timer; timer = timer->next) {
        deadline = linux_is_cpu_clock(timer->clock_id) ? deadline : linux_min(deadline, timer->deadline_ns);
    }
    return linux_max(kernel->scheduler.busy_until_ns,
                     linux_min(resume, linux_clock_true_time(kernel, deadline)));
}
