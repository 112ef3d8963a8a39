/* Signal actions, masks and queues. No real signal is ever delivered to a program.
 *
 * A signal is pending for one thread or for the whole process, at most once in each unless it is a real-time
 * signal. Sending only records it and wakes the possible receivers, whose blocked calls then run again and
 * decide whether to fail. Only killing, stopping and continuing take effect at once.
 *
 * A signal is delivered when its thread leaves a system call or is scheduled, which is a deterministic
 * instruction. An ignored signal is dropped when it is sent, unless every receiver blocks it. A call such as ppoll
 * replaces the mask until its result; if a signal interrupts it, the handler's frame restores the old mask. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

enum { FIRST_REAL_TIME = 32, QUEUED_COUNT_MAX = 16384 };

/* --- queues --- */

/* Linux counts all signals of a user against RLIMIT_SIGPENDING. Here, each queue has that limit. */
static bool is_full(const struct linux_process *process, const struct linux_pending *pending)
{
    return pending->count >= linux_min(process->limits[RLIMIT_SIGPENDING].rlim_cur, QUEUED_COUNT_MAX);
}

/* A timer has at most one signal pending: timer_getoverrun(2). */
static bool repeats_timer(const struct linux_pending *pending, struct linux_queued_signal signal)
{
    for (uint32_t slot = 0; signal.origin.code == SI_TIMER && slot < pending->count; slot++) {
        const struct linux_queued_signal *other = &pending->queue[slot];
        if (other->number == signal.number && other->origin.code == SI_TIMER &&
            other->origin.status == signal.origin.status) {
            return true;
        }
    }
    return false;
}

static void enqueue(const struct linux_process *process, struct linux_pending *pending,
                    struct linux_queued_signal signal)
{
    bool is_pending = pending->set & linux_signal_bit(signal.number);
    if (is_pending &&
        (signal.number < FIRST_REAL_TIME || is_full(process, pending) || repeats_timer(pending, signal))) {
        return;
    }

    pending->queue = sim_grow(pending->queue, &pending->capacity, pending->count + 1, sizeof signal);
    pending->queue[pending->count++] = signal;
    pending->set |= linux_signal_bit(signal.number);
}

/* Removes the oldest signals of the set, up to `count`. Returns the origin of the last one. */
static struct linux_signal_origin dequeue(struct linux_pending *pending, uint64_t set, uint32_t count)
{
    struct linux_signal_origin origin = {0};
    uint32_t kept = 0;
    pending->set = 0;
    for (uint32_t slot = 0; slot < pending->count; slot++) {
        struct linux_queued_signal signal = pending->queue[slot];
        if (count > 0 && (set & linux_signal_bit(signal.number))) {
            origin = signal.origin;
            count--;
        } else {
            pending->queue[kept++] = signal;
            pending->set |= linux_signal_bit(signal.number);
        }
    }
    pending->count = kept;
    return origin;
}

static void discard(struct linux_process *process, uint64_t set)
{
    (void)dequeue(&process->pending, set, UINT32_MAX);
    for (struct linux_thread *thread = process->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == process) {
            (void)dequeue(&thread->pending, set, UINT32_MAX);
        }
    }
}

/* --- sending --- */

/* pid_namespaces(7). The signals of a crash are left out: Linux forces a fault's, and abort() then causes a fault. */
static bool is_protected(const struct linux_process *process, int signal)
{
    const struct linux_container *container = process->pid == 1 ? linux_container_of(process->kernel) : NULL;
    bool is_forced =
        (signal >= SIGILL && signal <= SIGKILL) || signal == SIGSEGV || signal == SIGSYS || signal == SIGSTOP;
    return container && container->protects_first_process && !is_forced;
}

static bool is_ignored(const struct linux_process *process, int signal)
{
    uint64_t handler = process->actions[signal - 1].handler;
    bool by_default = signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH || signal == SIGCONT;
    return handler == (uintptr_t)SIG_IGN ||
           (handler == (uintptr_t)SIG_DFL && (by_default || is_protected(process, signal)));
}

static uint64_t pending_set(const struct linux_thread *thread)
{
    return thread->pending.set | thread->process->pending.set;
}

void linux_signal_set_mask(struct linux_thread *thread, uint64_t mask)
{
    thread->mask = mask & ~(linux_signal_bit(SIGKILL) | linux_signal_bit(SIGSTOP));
}

static bool is_stop_signal(int signal)
{
    return signal >= SIGSTOP && signal <= SIGTTOU;
}

/* No process of its session could continue it: credentials(7). */
static bool is_in_orphaned_group(const struct linux_process *process)
{
    for (const struct linux_process *member = process->kernel->processes; member; member = member->next) {
        const struct linux_process *parent = member->parent;
        if (member->group == process->group && !member->has_ended && parent &&
            parent->group != member->group && parent->session == member->session) {
            return false;
        }
    }
    return true;
}

static void maybe_stop(struct linux_process *process, int signal)
{
    if (signal == SIGSTOP || !is_in_orphaned_group(process)) {
        linux_process_stop(process, signal);
    }
}

/* SIGCONT and the stop signals cancel each other. */
static void discard_opposite(struct linux_process *process, int signal)
{
    uint64_t set = is_stop_signal(signal) ? linux_signal_bit(SIGCONT) : 0;
    for (int stop = SIGSTOP; signal == SIGCONT && stop <= SIGTTOU; stop++) {
        set |= linux_signal_bit(stop);
    }
    if (set != 0) {
        discard(process, set);
    }
}

static bool stops_at_once(const struct linux_process *process, const struct linux_thread *thread, int signal)
{
    if (!is_stop_signal(signal) || process->actions[signal - 1].handler != (uintptr_t)SIG_DFL ||
        is_ignored(process, signal)) {
        return false;
    }
    for (const struct linux_thread *other = process->kernel->scheduler.threads; other; other = other->next) {
        bool may_receive =
            other->process == process && other->state != LINUX_ENDED && (!thread || other == thread);
        if (may_receive && !(other->mask & linux_signal_bit(signal))) {
            return true;
        }
    }
    return false;
}

void linux_signal_send(struct linux_process *process, struct linux_thread *thread, int signal,
                       struct linux_signal_origin origin)
{
    struct linux_kernel *kernel = process->kernel;
    if (signal == 0 || process->has_ended) {
        return;
    }
    if (signal == SIGKILL) {
        linux_process_end(process, SIGKILL);
        return;
    }
    discard_opposite(process, signal);
    if (signal == SIGCONT) {
        linux_process_continue(process);
    }
    if (stops_at_once(process, thread, signal)) {
        maybe_stop(process, signal);
        return;
    }
    bool is_blocked = true;
    for (struct linux_thread *other = kernel->scheduler.threads; other; other = other->next) {
        if (other->process == process && other->state != LINUX_ENDED && (!thread || other == thread)) {
            is_blocked = is_blocked && (other->mask & linux_signal_bit(signal));
            linux_polling_note_input(other);
            linux_wake(other);
            linux_go_wake_parked(other);
        }
    }
    struct linux_pending *pending = thread ? &thread->pending : &process->pending;
    if (is_blocked || !is_ignored(process, signal)) {
        enqueue(process, pending, (struct linux_queued_signal){signal, origin});
    }
    if (is_blocked) {
        linux_signalfd_notify(process);
    }
}

bool linux_emulated_kernel_signal(struct linux_kernel *kernel, int pid, int signal)
{
    struct linux_process *process = linux_process_find(kernel, pid);
    if (!process || signal < 0 || signal > LINUX_SIGNAL_COUNT) {
        return false;
    }
    linux_signal_send(process, NULL, signal, (struct linux_signal_origin){.code = SI_USER, .pid = pid != 1});
    linux_settle(kernel);
    return true;
}

/* --- delivery --- */

/* As on Linux, a signal to the process goes to the main thread unless that blocks it. */
static uint64_t deliverable_set(const struct linux_thread *thread)
{
    uint64_t shared = thread->process->pending.set;
    for (const struct linux_thread *other = thread->kernel->scheduler.threads; shared != 0 && other;
         other = other->next) {
        if (other != thread && other->tid == thread->process->pid && other->state != LINUX_ENDED) {
            shared &= other->mask;
        }
    }
    return (thread->pending.set | shared) & ~thread->mask;
}

bool linux_signal_is_deliverable(const struct linux_thread *thread)
{
    for (uint64_t set = deliverable_set(thread); set != 0; set &= set - 1) {
        if (!is_ignored(thread->process, __builtin_ctzll(set) + 1)) {
            return true;
        }
    }
    return false;
}

void linux_signal_describe(siginfo_t *info, int signal, struct linux_signal_origin origin)
{
    memset(info, 0, sizeof *info);
    info->si_signo = signal;
    info->si_code = origin.code;
    info->si_pid = origin.pid;
    info->si_uid = origin.pid == 0 ? 0 : LINUX_USER_ID;
    memcpy(&info->si_value, &origin.status, sizeof origin.status); /* It overlaps si_status. */
}

bool linux_signal_take(struct linux_thread *thread, uint64_t set, siginfo_t *info)
{
    struct linux_pending *pending = thread->pending.set & set ? &thread->pending : &thread->process->pending;
    if (!(pending->set & set)) {
        return false;
    }
    int signal = __builtin_ctzll(pending->set & set) + 1;
    linux_signal_describe(info, signal, dequeue(pending, linux_signal_bit(signal), 1));
    return true;
}

static void act(struct linux_thread *thread, const siginfo_t *info)
{
    int signal = info->si_signo;
    struct linux_action *action = &thread->process->actions[signal - 1];
    linux_digest(thread->kernel, &signal, sizeof signal);
    if (action->handler == (uintptr_t)SIG_DFL && is_stop_signal(signal)) {
        maybe_stop(thread->process, signal);
    } else if (action->handler == (uintptr_t)SIG_DFL) {
        if (signal == thread->fault_signal || (info->si_code <= 0 && info->si_pid == thread->process->pid)) {
            linux_backtrace_fatal(thread, signal);
        }
        linux_process_end(thread->process, signal);
    } else if (linux_signal_push_frame(thread, action, info)) {
        linux_signal_set_mask(thread, thread->mask | action->mask |
                                          (action->flags & SA_NODEFER ? 0 : linux_signal_bit(signal)));
        action->handler = action->flags & SA_RESETHAND ? (uintptr_t)SIG_DFL : action->handler;
    } else if (linux_tracee_is_lost(linux_tracee_of(thread))) {
        linux_process_lost(thread->process);
    } else {
        linux_process_end(thread->process, SIGSEGV);
    }
}

void linux_signal_deliver(struct linux_thread *thread, bool may_restart)
{
    struct user_regs_struct *registers = &thread->context.registers;
    if (thread->has_saved_mask && (int64_t)registers->rax != -EINTR) {
        thread->mask = thread->saved_mask;
    }
    siginfo_t info;
    while (thread->state != LINUX_ENDED && linux_signal_take(thread, deliverable_set(thread), &info)) {
        if (is_ignored(thread->process, info.si_signo)) {
            continue;
        }
        if (may_restart && (thread->process->actions[info.si_signo - 1].flags & SA_RESTART)) {
            registers->rip -= 2;
            registers->rax = thread->call;
        }
        may_restart = false;
        act(thread, &info);
    }
    if (thread->has_saved_mask) {
        thread->mask = thread->saved_mask;
        thread->has_saved_mask = false;
    }
}

void linux_signal_fault(struct linux_thread *thread, const siginfo_t *fault)
{
    thread->fault_signal = fault->si_signo;
    thread->fault_address = linux_backtrace_fault(thread);
    if ((thread->mask & linux_signal_bit(fault->si_signo)) || is_ignored(thread->process, fault->si_signo)) {
        linux_backtrace_fatal(thread, fault->si_signo);
        linux_process_end(thread->process, fault->si_signo);
    } else {
        act(thread, fault);
    }
}

/* --- calls --- */

int linux_signal_mask_call(struct linux_thread *thread, uint64_t address)
{
    uint64_t mask;
    if (thread->is_retry || address == 0) {
        return 0;
    }
    if (linux_copy_in(thread, address, &mask, sizeof mask) < 0) {
        return -EFAULT;
    }
    thread->saved_mask = thread->mask;
    thread->has_saved_mask = true;
    linux_signal_set_mask(thread, mask);
    return 0;
}

int64_t linux_sys_rt_sigaction(struct linux_thread *thread)
{
    int signal = thread->arg[0].i32;
    bool sets = thread->arg[1].u64 != 0;
    if (signal < 1 || signal > LINUX_SIGNAL_COUNT || (sets && (signal == SIGKILL || signal == SIGSTOP))) {
        return -EINVAL;
    }
    struct linux_action old = thread->process->actions[signal - 1];
    struct linux_action action = old;
    if (sets && linux_copy_in(thread, thread->arg[1].u64, &action, sizeof action) < 0) {
        return -EFAULT;
    }
    thread->process->actions[signal - 1] = action;
    if (sets && is_ignored(thread->process, signal)) {
        discard(thread->process, linux_signal_bit(signal));
    }
    return linux_copy_out_optional(thread, thread->arg[2].u64, &old, sizeof old);
}

int64_t linux_sys_rt_sigprocmask(struct linux_thread *thread)
{
    uint64_t old = thread->mask;
    uint32_t how = thread->arg[0].u32;
    if (thread->arg[1].u64 != 0) {
        uint64_t set;
        if (linux_copy_in(thread, thread->arg[1].u64, &set, sizeof set) < 0) {
            return -EFAULT;
        }
        if (how > SIG_SETMASK) {
            return -EINVAL;
        }
        linux_signal_set_mask(thread, how == SIG_BLOCK ? old | set : how == SIG_UNBLOCK ? old & ~set : set);
    }
    return linux_copy_out_optional(thread, thread->arg[2].u64, &old, sizeof old);
}

int64_t linux_sys_rt_sigpending(struct linux_thread *thread)
{
    uint64_t set = pending_set(thread) & thread->mask;
    return linux_copy_out(thread, thread->arg[0].u64, &set, sizeof set);
}

int64_t linux_sys_rt_sigsuspend(struct linux_thread *thread)
{
    int error = linux_signal_mask_call(thread, thread->call == SYS_pause ? 0 : thread->arg[0].u64);
    return error < 0 ? error : linux_block(thread, LINUX_WAITS, 0, -EINTR);
}

int64_t linux_sys_rt_sigtimedwait(struct linux_thread *thread)
{
    uint64_t set;
    siginfo_t info;
    int error = linux_copy_in(thread, thread->arg[0].u64, &set, sizeof set);
    error = error < 0 ? error : linux_timeout_after(thread, thread->arg[2].u64, 1);
    if (error < 0) {
        return error;
    }
    if (!linux_signal_take(thread, set, &info)) {
        return linux_block(thread, LINUX_WAITS, -EAGAIN, -EINTR);
    }
    return linux_copy_out_optional(thread, thread->arg[1].u64, &info, sizeof info) < 0 ? -EFAULT
                                                                                       : info.si_signo;
}

int64_t linux_sys_kill(struct linux_thread *thread)
{
    struct linux_process *caller = thread->process;
    int selector = thread->arg[0].i32;
    int result = selector == 1 ? -EPERM : -ESRCH; /* Process 1 belongs to root. */
    if (thread->arg[1].u32 > LINUX_SIGNAL_COUNT) {
        return -EINVAL;
    }
    for (struct linux_process *process = thread->kernel->processes; process; process = process->next) {
        if (linux_process_matches(process, caller, selector) && (selector != -1 || process != caller) &&
            linux_process_find(thread->kernel, process->pid)) {
            linux_signal_send(process, NULL, thread->arg[1].i32,
                              (struct linux_signal_origin){SI_USER, caller->pid, 0});
            result = 0;
        }
    }
    return result;
}

/* Unlike `kill`, the other calls fail if a real-time signal does not fit. `thread` may be NULL. */
static int maybe_send(struct linux_process *process, struct linux_thread *thread, int signal,
                      struct linux_signal_origin origin)
{
    if (signal >= FIRST_REAL_TIME && is_full(process, thread ? &thread->pending : &process->pending)) {
        return -EAGAIN;
    }
    linux_signal_send(process, thread, signal, origin);
    return 0;
}

int64_t linux_sys_tgkill(struct linux_thread *thread)
{
    bool has_pid = thread->call == SYS_tgkill;
    const union linux_argument *arg = thread->arg + has_pid;
    if (arg[0].i32 <= 0 || arg[1].u32 > LINUX_SIGNAL_COUNT) {
        return -EINVAL;
    }
    struct linux_thread *target = linux_thread_find(thread->kernel, arg[0].i32);
    if (!target || (has_pid && target->process->pid != thread->arg[0].i32)) {
        return -ESRCH;
    }
    return maybe_send(target->process, target, arg[1].i32,
                      (struct linux_signal_origin){SI_TKILL, thread->process->pid, 0});
}

/* Follows rt_sigqueueinfo(2). */
int64_t linux_sys_rt_sigqueueinfo(struct linux_thread *thread)
{
    bool is_for_thread = thread->call == SYS_rt_tgsigqueueinfo;
    const union linux_argument *arg = thread->arg + is_for_thread;
    siginfo_t info;
    if (linux_copy_struct(thread, arg[2].u64, &info, sizeof info) < 0) {
        return -EFAULT;
    }
    bool imitates_kernel = info.si_code >= 0 || info.si_code == SI_TKILL;
    if (imitates_kernel && arg[0].i32 != thread->tid) {
        return -EPERM;
    }

    struct linux_process *process = linux_process_find(thread->kernel, thread->arg[0].i32);
    struct linux_thread *target = is_for_thread ? linux_thread_find(thread->kernel, arg[0].i32) : NULL;
    if (!process && arg[0].i32 == 1) { /* Process 1 belongs to root. */
        return -EPERM;
    }
    if (!process || (is_for_thread && (!target || target->process != process))) {
        return -ESRCH;
    }
    if (arg[1].u32 > LINUX_SIGNAL_COUNT) {
        return -EINVAL;
    }
    return maybe_send(process, target, arg[1].i32,
                      (struct linux_signal_origin){info.si_code, info.si_pid,
                                                   (intptr_t)info.si_value.sival_ptr});
}
