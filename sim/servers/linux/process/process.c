/* Creating, ending and waiting for threads and processes.
 *
 * A thread is only a register set here. A process has its own tracee, except that a vfork child borrows its
 * parent's until it executes a program or ends; the calling thread waits meanwhile. Threads and processes take
 * their ids from one counter, which never reuses one.
 *
 * A process ends in two steps. linux_process_end releases its memory, files and timers at once, and may be called
 * from any handler. The structures stay allocated until the burst is over, so callers may keep their pointers, and
 * whoever walks the lists must skip what has ended. An ended process is freed only when nobody waits for its
 * status: it has no `parent`, and is not `is_spawned`. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/control.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/io/terminal.h"
#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/process/holds.h"
#include "sim/servers/linux/simplifications.h"

#include <sched.h>
#include <sys/wait.h>

enum { PROCESS_COUNT_MAX = 256, CONTINUED_STATUS = 0xffff };

static struct linux_thread *add_thread(struct linux_process *process)
{
    struct linux_kernel *kernel = process->kernel;
    struct linux_thread *thread = sim_allocate(sizeof *thread);
    thread->kernel = kernel;
    thread->process = process;
    thread->tid = ++kernel->last_id;
    if (linux_kernel_is_in_call(kernel)) {
        thread->affinity = kernel->scheduler.current->affinity;
    }
    struct linux_thread **link = &kernel->scheduler.threads;
    while (*link) {
        link = &(*link)->next;
    }
    *link = thread;
    kernel->scheduler.thread_count++;
    return thread;
}

static void apply_container_limits(struct linux_process *process)
{
    enum { OPEN_FILES_MAX = 1 << 20 }; /* fs.nr_open */
    static_assert((int)LINUX_LIMIT_COUNT == (int)RLIM_NLIMITS, "they have the same numbers");
    const struct linux_container *container = linux_container_of(process->kernel);
    for (int i = 0; container && i < LINUX_LIMIT_COUNT; i++) {
        const struct linux_limit *limit = &container->limits[i];
        if (limit->is_set) {
            uint64_t hard = i == RLIMIT_NOFILE ? linux_min(limit->hard, OPEN_FILES_MAX) : limit->hard;
            process->limits[i] = (struct rlimit){linux_min(limit->soft, hard), hard};
        }
    }
}

static void inherit(struct linux_process *process, struct linux_process *parent)
{
    linux_refusal_go_on(parent);
    process->parent = parent;
    process->spawned_pid = parent->spawned_pid;
    process->group = parent->group;
    process->session = parent->session;
    process->program = linux_copy_text(parent->program);
    process->directory = linux_file_keep(parent->directory);
    process->umask = parent->umask;
    process->settings = parent->settings;
    process->credentials = parent->credentials;
    process->startup = parent->startup;
    memcpy(process->limits, parent->limits, sizeof process->limits);
    memcpy(process->actions, parent->actions, sizeof process->actions);
    linux_descriptors_copy(process, parent);
}

struct linux_thread *linux_process_new(struct linux_kernel *kernel, struct linux_process *parent)
{
    struct linux_process *process = sim_allocate(sizeof *process);
    process->kernel = kernel;
    process->alarm =
        (struct linux_timer){.process = process, .signal = SIGALRM, .origin = {.code = SI_KERNEL}};
    struct linux_process **link = &kernel->processes;
    while (*link) {
        link = &(*link)->next;
    }
    *link = process;
    struct linux_thread *thread = add_thread(process);
    process->pid = thread->tid;
    linux_clock_update(kernel);
    process->start_ns = kernel->clock_ns;
    if (parent) {
        inherit(process, parent);
        return thread;
    }
    process->spawned_pid = process->pid;
    process->group = process->pid;
    process->session = process->pid;
    process->umask = 022;
    linux_credentials_init(process);
    memset(process->limits, 0xff, sizeof process->limits);
    process->limits[RLIMIT_NOFILE] = (struct rlimit){LINUX_DESCRIPTOR_COUNT_MAX, LINUX_DESCRIPTOR_COUNT_MAX};
    process->limits[RLIMIT_STACK].rlim_cur = 8 << 20;
    process->limits[RLIMIT_CORE].rlim_cur = 0;
    apply_container_limits(process);
    return thread;
}

struct linux_process *linux_process_find(struct linux_kernel *kernel, int pid)
{
    for (struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->pid == pid && (!process->has_ended || process->parent)) {
            return process;
        }
    }
    return NULL;
}

struct linux_thread *linux_thread_find(struct linux_kernel *kernel, int tid)
{
    struct linux_thread *thread = kernel->scheduler.threads;
    while (thread && (thread->tid != tid || thread->state == LINUX_ENDED)) {
        thread = thread->next;
    }
    return thread;
}

/* --- stopping and continuing --- */

static struct linux_signal_origin job_change_of(const struct linux_process *child)
{
    if (child->stop_signal != 0) {
        return (struct linux_signal_origin){CLD_STOPPED, child->pid, child->stop_signal};
    }
    return (struct linux_signal_origin){CLD_CONTINUED, child->pid, SIGCONT};
}

static void report_job_change(struct linux_process *process)
{
    process->has_job_change = true;
    if (process->parent && !(process->parent->actions[SIGCHLD - 1].flags & SA_NOCLDSTOP)) {
        linux_signal_send(process->parent, NULL, SIGCHLD, job_change_of(process));
    }
    linux_wake_waiters(process->kernel, NULL);
}

void linux_process_stop(struct linux_process *process, int signal)
{
    for (struct linux_thread *thread = process->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == process) {
            linux_call_stop(thread);
        }
    }
    process->is_stopped = true;
    if (signal != 0 && process->stop_signal == 0) {
        process->stop_signal = signal;
        report_job_change(process);
    }
}

void linux_process_continue(struct linux_process *process)
{
    process->is_stopped = false;
    if (process->stop_signal != 0) {
        process->stop_signal = 0;
        report_job_change(process);
    }
}

/* --- ending --- */

/* As on Linux, the parent is the thread that created a process. */
static void send_death_signals(const struct linux_thread *thread)
{
    for (struct linux_process *child = thread->kernel->processes; child; child = child->next) {
        if (child->parent == thread->process && child->parent_tid == thread->tid) {
            child->parent_tid = thread->process->pid;
            linux_signal_send(child, NULL, child->death_signal,
                              (struct linux_signal_origin){SI_USER, thread->process->pid, 0});
        }
    }
}

static void end_thread(struct linux_thread *thread)
{
    if (thread->process->memory) {
        linux_tracee_unload(linux_tracee_of(thread), &thread->context);
    }
    thread->state = LINUX_ENDED;
    linux_busy_reset(thread);
    thread->wait = (struct linux_wait){0};
    linux_file_drop(thread->file);
    thread->file = NULL;
}

void linux_process_vacate(struct linux_process *process, struct linux_thread *survivor)
{
    for (struct linux_thread *thread = process->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == process && thread != survivor) {
            end_thread(thread);
        } else if (thread->process == process->parent && process->is_borrowing) {
            linux_wake(thread);
        }
    }
    if (process->memory) {
        linux_tracee_unload(process->memory->tracee, survivor ? &survivor->context : NULL);
        linux_memory_drop(process->memory);
    }
    for (int i = 0; i < LINUX_TIMER_COUNT_MAX; i++) {
        linux_timer_set(process->kernel, &process->timers[i], 0);
        process->timers[i].process = NULL;
    }
    process->memory = NULL;
    process->is_borrowing = false;
}

static struct linux_signal_origin origin_of(const struct linux_process *child)
{
    bool has_exited = WIFEXITED(child->status);
    return (struct linux_signal_origin){has_exited ? CLD_EXITED : CLD_KILLED, child->pid,
                                        has_exited ? WEXITSTATUS(child->status) : WTERMSIG(child->status)};
}

static void tell_parent(struct linux_process *process)
{
    if (process->parent) {
        const struct linux_action *action = &process->parent->actions[SIGCHLD - 1];
        linux_signal_send(process->parent, NULL, SIGCHLD, origin_of(process));
        if (action->handler == (uintptr_t)SIG_IGN || (action->flags & SA_NOCLDWAIT)) {
            process->parent = NULL;
        }
        linux_wake_waiters(process->kernel, NULL);
    }
}

static void orphan_children(struct linux_process *process)
{
    struct linux_process *reaper = process->parent;
    while (reaper && (!reaper->is_subreaper || reaper->has_ended)) {
        reaper = reaper->parent;
    }
    for (struct linux_process *child = process->kernel->processes; child; child = child->next) {
        if (child->parent != process) {
            continue;
        }
        child->parent = reaper;
        child->parent_tid = reaper ? reaper->pid : 0;
        if (child->has_ended) {
            tell_parent(child);
        }
        linux_signal_send(child, NULL, child->death_signal,
                          (struct linux_signal_origin){SI_USER, process->pid, 0});
    }
}

void linux_process_end(struct linux_process *process, int status)
{
    struct linux_kernel *kernel = process->kernel;
    if (process->has_ended) {
        return;
    }
    process->has_ended = true;
    process->status = status;
    if (status == 0) {
        linux_refusal_go_on(process);
    }
    linux_digest(kernel, &status, sizeof status);
    if (status != 0 && process->pid != process->spawned_pid && kernel->host.child_exited && !kernel->is_off) {
        kernel->host.child_exited(kernel->host.context,
                                  &(struct linux_child_exit){process->pid, process->spawned_pid,
                                                             process->program, WEXITSTATUS(status),
                                                             WTERMSIG(status)});
    }
    linux_process_vacate(process, NULL);
    linux_terminal_leave(process);
    linux_descriptors_close(process, false);
    linux_file_drop(process->directory);
    linux_simplifications_see_end(process);
    linux_timer_set(kernel, &process->alarm, 0);
    linux_semaphores_undo(process);
    orphan_children(process);
    tell_parent(process);
}

void linux_process_lost(struct linux_process *process)
{
    linux_abandon(process->kernel,
                  "the host ended the process of %s: out of memory, a resource limit, a signal "
                  "from outside, or a 32-bit system call",
                  process->program);
}

static void free_ended(struct linux_kernel *kernel)
{
    struct linux_scheduler *scheduler = &kernel->scheduler;
    for (struct linux_thread **link = &scheduler->threads; *link;) {
        struct linux_thread *thread = *link;
        if (thread->state != LINUX_ENDED) {
            link = &thread->next;
            continue;
        }
        *link = thread->next;
        scheduler->current = scheduler->current == thread ? NULL : scheduler->current;
        scheduler->thread_count--;
        free(thread->pending.queue);
        free(thread);
    }
    for (struct linux_process **link = &kernel->processes; *link;) {
        struct linux_process *process = *link;
        if (!process->has_ended || process->parent || process->is_spawned) {
            link = &process->next;
            continue;
        }
        *link = process->next;
        free(process->descriptors);
        free(process->program);
        free(process->pending.queue);
        free(process);
    }
}

static struct linux_process *first_exit(const struct linux_kernel *kernel)
{
    struct linux_process *process = kernel->processes;
    while (process && !(process->has_ended && process->is_spawned)) {
        process = process->next;
    }
    return process;
}

bool linux_process_has_exits(const struct linux_kernel *kernel)
{
    return first_exit(kernel) != NULL;
}

void linux_process_collect(struct linux_kernel *kernel)
{
    for (struct linux_process *process; (process = first_exit(kernel));) {
        process->is_spawned = false;
        if (kernel->host.exited && !kernel->is_abandoned) {
            kernel->host.exited(kernel->host.context, process->pid, WEXITSTATUS(process->status),
                                WTERMSIG(process->status));
        }
    }
    free_ended(kernel);
}

void linux_process_kill_all(struct linux_kernel *kernel)
{
    for (struct linux_process *process = kernel->processes; process; process = process->next) {
        process->is_spawned = false;
        linux_process_end(process, SIGKILL);
    }
    free_ended(kernel);
}

int64_t linux_sys_exit_group(struct linux_thread *thread)
{
    linux_process_end(thread->process, (thread->arg[0].i32 & 0xff) << 8);
    return LINUX_NO_RESULT;
}

int64_t linux_sys_exit(struct linux_thread *thread)
{
    if (thread->clear_tid != 0 && linux_copy_out(thread, thread->clear_tid, &(int){0}, sizeof(int)) == 0) {
        (void)linux_futex_wake(thread, thread->clear_tid, 1, UINT32_MAX);
    }
    end_thread(thread);
    for (const struct linux_thread *other = thread->kernel->scheduler.threads; other; other = other->next) {
        if (other->process == thread->process && other->state != LINUX_ENDED) {
            send_death_signals(thread);
            return LINUX_NO_RESULT;
        }
    }
    return linux_sys_exit_group(thread);
}

int64_t linux_sys_set_tid_address(struct linux_thread *thread)
{
    thread->clear_tid = thread->arg[0].u64;
    return thread->tid;
}

/* --- clone --- */

static struct linux_thread *fork_process(struct linux_thread *thread, bool borrows)
{
    struct linux_memory *memory = thread->process->memory;
    if (borrows) {
        memory->reference_count++;
    } else {
        struct linux_tracee *tracee = linux_tracee_fork(memory->tracee);
        if (!tracee) {
            linux_abandon(thread->kernel, "the host refused to fork %s; use fewer jobs",
                          thread->process->program);
            return NULL;
        }
        memory = linux_memory_new(tracee, memory);
    }
    struct linux_thread *child = linux_process_new(thread->kernel, thread->process);
    child->process->memory = memory;
    child->process->is_borrowing = borrows;
    child->process->parent_tid = thread->tid;
    child->disarms_stack = thread->disarms_stack;
    child->alternate_stack = thread->alternate_stack;
    child->alternate_size = thread->alternate_size;
    return child;
}

static int check_clone(struct linux_kernel *kernel, uint32_t flags)
{
    uint32_t kind = flags & ~(uint32_t)(CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |
                                        CLONE_CHILD_CLEARTID | CLONE_SYSVSEM | CLONE_DETACHED | CSIGNAL);
    if (kind != 0 && kind != (CLONE_VM | CLONE_VFORK) &&
        kind != (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD)) {
        return linux_unsupported(kernel, EINVAL, "clone with flags %#x", flags);
    }
    uint32_t count = 0;
    uint32_t unreaped_count = 0;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        count += !process->has_ended || process->parent;
        unreaped_count += process->has_ended && process->parent;
    }
    if (count >= PROCESS_COUNT_MAX && unreaped_count > 0 && !(flags & CLONE_THREAD)) {
        return linux_unsupported(kernel, EAGAIN, "more than %d processes including unreaped children",
                                 PROCESS_COUNT_MAX);
    }
    if (count - unreaped_count >= PROCESS_COUNT_MAX ||
        kernel->scheduler.thread_count >= LINUX_THREAD_COUNT_MAX) {
        return linux_unsupported(kernel, EAGAIN, "more than %d processes or %d threads", PROCESS_COUNT_MAX,
                                 LINUX_THREAD_COUNT_MAX);
    }
    return 0;
}

static int start_child(struct linux_thread *thread, uint32_t flags)
{
    int error = check_clone(thread->kernel, flags);
    if (error < 0) {
        return error;
    }
    linux_tracee_unload(linux_tracee_of(thread), &thread->context);
    struct linux_thread *child =
        flags & CLONE_THREAD ? add_thread(thread->process) : fork_process(thread, flags & CLONE_VM);
    if (!child) {
        return -EAGAIN;
    }
    child->context = thread->context;
    child->context.registers.rax = 0;
    child->mask = thread->mask;
    memcpy(child->name, thread->name, sizeof child->name);
    if (thread->arg[1].u64 != 0) {
        child->context.registers.rsp = thread->arg[1].u64;
    }
    child->first_stack = thread->arg[1].u64 != 0 ? thread->arg[1].u64 : thread->first_stack;
    linux_lock_sites_see_thread(thread->kernel);
    if (flags & CLONE_SETTLS) {
        child->context.registers.fs_base = thread->arg[4].u64;
    }
    if (flags & CLONE_PARENT_SETTID) {
        (void)linux_copy_out(thread, thread->arg[2].u64, &child->tid, sizeof child->tid);
    }
    if (flags & CLONE_CHILD_SETTID) {
        (void)linux_copy_out(child, thread->arg[3].u64, &child->tid, sizeof child->tid);
    }
    child->clear_tid = flags & CLONE_CHILD_CLEARTID ? thread->arg[3].u64 : 0;
    return child->tid;
}

int64_t linux_sys_clone(struct linux_thread *thread)
{
    int id = thread->is_retry ? (int)thread->wait.progress : start_child(thread, thread->arg[0].u32);
    const struct linux_process *child = linux_process_find(thread->kernel, id);
    thread->wait.progress = (uint64_t)id;
    return child && child->is_borrowing ? linux_block(thread, LINUX_UNINTERRUPTIBLE, 0, 0) : id;
}

int64_t linux_sys_fork(struct linux_thread *thread)
{
    thread->arg[0].u64 = thread->call == SYS_vfork ? CLONE_VM | CLONE_VFORK : 0;
    thread->arg[1].u64 = 0;
    return linux_sys_clone(thread);
}

/* --- waiting --- */

bool linux_process_matches(const struct linux_process *process, const struct linux_process *caller,
                           int selector)
{
    return selector == -1 || selector == process->pid || selector == -process->group ||
           (selector == 0 && process->group == caller->group);
}

/* Sets `found` if a child has ended, stopped or continued, and `flags` ask for that. */
static int64_t wait_for(struct linux_thread *thread, int selector, int flags, uint64_t usage,
                        struct linux_process **found)
{
    bool has_child = false;
    for (struct linux_process *child = thread->kernel->processes; child; child = child->next) {
        if (child->parent != thread->process || !linux_process_matches(child, thread->process, selector)) {
            continue;
        }
        has_child = true;
        bool has_changed =
            child->has_job_change && (flags & (child->stop_signal != 0 ? WSTOPPED : WCONTINUED));
        if (child->has_ended ? (flags & WEXITED) != 0 : has_changed) {
            if (!(flags & WNOWAIT)) {
                if (child->has_ended) {
                    linux_refusal_reap(thread->process, child);
                }
                child->parent = child->has_ended ? NULL : child->parent;
                child->has_job_change = false;
            }
            *found = child;
            return linux_copy_out_optional(thread, usage, &(struct rusage){0}, sizeof(struct rusage));
        }
    }
    if (!has_child) {
        return -ECHILD;
    }
    return flags & WNOHANG ? 0 : linux_block(thread, LINUX_WAITS_ANY, 0, LINUX_INTERRUPTED);
}

int64_t linux_sys_wait4(struct linux_thread *thread)
{
    struct linux_process *child = NULL;
    int64_t result =
        wait_for(thread, thread->arg[0].i32, thread->arg[2].i32 | WEXITED, thread->arg[3].u64, &child);
    if (result < 0 || !child) {
        return result;
    }
    int status = child->status;
    if (!child->has_ended) {
        status = child->stop_signal != 0 ? W_STOPCODE(child->stop_signal) : CONTINUED_STATUS;
    }
    return linux_copy_out_optional(thread, thread->arg[1].u64, &status, sizeof status) < 0 ? -EFAULT
                                                                                           : child->pid;
}

int64_t linux_sys_waitid(struct linux_thread *thread)
{
    uint32_t kind = thread->arg[0].u32;
    int id = kind == P_ALL ? 1 : thread->arg[1].i32;
    if (kind > P_PGID || id < 0 || !(thread->arg[3].i32 & (WEXITED | WSTOPPED | WCONTINUED))) {
        return -EINVAL;
    }
    struct linux_process *child = NULL;
    int64_t result =
        wait_for(thread, kind == P_PID ? id : -id, thread->arg[3].i32, thread->arg[4].u64, &child);
    siginfo_t info;
    memset(&info, 0, sizeof info);
    if (child) {
        linux_signal_describe(&info, SIGCHLD, child->has_ended ? origin_of(child) : job_change_of(child));
    }
    return result < 0 ? result : linux_copy_out_optional(thread, thread->arg[2].u64, &info, sizeof info);
}
