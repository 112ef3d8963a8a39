/* Resumes a tracee, waits for it, and makes it execute calls on the host.
 *
 * A tracee runs only while the supervisor waits for it, and its signals are always suppressed. The host may kill
 * it at any time. Its `pid` is then 0 once it has been reaped, and further requests fail without harm, so callers
 * need not check each one.
 *
 * A host call runs at the gadget, a syscall instruction and a breakpoint at the end of the stub. That overwrites
 * the tracee's general registers, which is safe because every thread's are in its context. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/base/budget.h"
#include "sim/base/child_wait.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { FLAG_RESUME = 1 << 16, ERESTARTNOINTR = 513, GADGET_BYTES = 3 };

int linux_control_wait_with(struct linux_tracee *tracee, int options)
{
    pid_t found;
    sim_is_waiting_for_child = true;
    do {
        found = waitpid(tracee->pid, &tracee->status, __WALL | options);
    } while (found < 0 && errno == EINTR);
    sim_is_waiting_for_child = false;
    tracee->arena->stop_count++;
    if (found < 0 || !WIFSTOPPED(tracee->status)) {
        sim_children_remove(tracee->pid);
        tracee->pid = 0;
    }
    tracee->event = tracee->pid == 0 ? LINUX_EVENT_LOST : tracee->status >> 8;
    tracee->arena->tick_count += tracee->event == LINUX_TICK_SIGNAL;
    sim_budget_charge(tracee->arena);
    return tracee->event;
}

int linux_control_wait(struct linux_tracee *tracee)
{
    return linux_control_wait_with(tracee, 0);
}

int linux_control_resume_plainly(struct linux_tracee *tracee, enum __ptrace_request how)
{
    if (tracee->pid == 0) {
        return LINUX_EVENT_LOST;
    }
    if (ptrace(how, tracee->pid, NULL, NULL) != 0) {
        (void)kill(tracee->pid, SIGKILL);
    }
    return linux_control_wait(tracee);
}

int linux_control_resume(struct linux_tracee *tracee, enum __ptrace_request how)
{
    if (tracee->is_traced && (how == PTRACE_SYSEMU || how == PTRACE_SINGLESTEP)) {
        return linux_trace_resume(tracee, how == PTRACE_SINGLESTEP);
    }
    return linux_control_resume_plainly(tracee, how);
}

bool linux_control_is_fault(struct linux_tracee *tracee, siginfo_t *fault)
{
    int event = tracee->event;
    return (event == SIGSEGV || event == SIGBUS || event == SIGFPE || event == SIGILL || event == SIGTRAP) &&
           ptrace(PTRACE_GETSIGINFO, tracee->pid, NULL, fault) == 0 && fault->si_code > 0;
}

bool linux_control_reach(struct linux_tracee *tracee, enum __ptrace_request how, int event)
{
    siginfo_t fault;
    while (linux_control_resume(tracee, how) != event) {
        if (tracee->pid == 0 || linux_control_is_fault(tracee, &fault)) {
            return false;
        }
    }
    return true;
}

void linux_control_get_registers(struct linux_tracee *tracee, struct user_regs_struct *registers)
{
    (void)ptrace(PTRACE_GETREGS, tracee->pid, NULL, registers);
    registers->eflags &= ~(uint64_t)FLAG_RESUME; /* It depends on the host's page faults. */
}

/* --- native calls --- */

static bool makes_forks_inexact(uint64_t number, const uint64_t arguments[6])
{
    if (number == SYS_madvise) {
        return (int)arguments[2] == MADV_DONTFORK || (int)arguments[2] == MADV_WIPEONFORK;
    }
    return number == SYS_mmap && (arguments[3] & MAP_ANONYMOUS) && (arguments[3] & MAP_TYPE) != MAP_PRIVATE;
}

int64_t linux_tracee_call(struct linux_tracee *tracee, uint64_t number, const uint64_t arguments[6])
{
    assert(!tracee->is_ahead);
    linux_control_flush(tracee);
    tracee->forks_inexactly |= makes_forks_inexact(number, arguments);
    tracee->is_in_stub = false;
    tracee->arena->recorder = NULL;
    struct user_regs_struct registers = tracee->gadget;
    registers.rax = number;
    registers.orig_rax = UINT64_MAX;
    registers.rdi = arguments[0];
    registers.rsi = arguments[1];
    registers.rdx = arguments[2];
    registers.r10 = arguments[3];
    registers.r8 = arguments[4];
    registers.r9 = arguments[5];
    if (ptrace(PTRACE_SETREGS, tracee->pid, NULL, &registers) != 0) {
        return -ESRCH;
    }
    /* The breakpoint after the call stops it. A SIGTRAP from outside may come before that. */
    for (uint64_t end = registers.rip + GADGET_BYTES; registers.rip != end;) {
        if (!linux_control_reach(tracee, PTRACE_CONT, SIGTRAP)) {
            return -ESRCH;
        }
        linux_control_get_registers(tracee, &registers);
    }
    return (int64_t)registers.rax;
}

/* A loader maps several parts of one file in a row. */
int64_t linux_tracee_open(struct linux_tracee *tracee, const char *host_path)
{
    if (tracee->file_path[0] != '\0' && strcmp(tracee->file_path, host_path) == 0) {
        return tracee->file_fd;
    }
    if (tracee->file_path[0] != '\0') {
        (void)linux_tracee_call(tracee, SYS_close, (uint64_t[6]){(uint64_t)tracee->file_fd});
    }
    memcpy(tracee->arena->page->argument, host_path, strlen(host_path) + 1);
    uint64_t address = LINUX_PAGE_ADDRESS + offsetof(struct linux_page, argument);
    tracee->file_fd = (int)linux_tracee_call(tracee, SYS_open, (uint64_t[6]){address, O_RDONLY});
    (void)snprintf(tracee->file_path, sizeof tracee->file_path, "%s", tracee->file_fd < 0 ? "" : host_path);
    return tracee->file_fd;
}

void linux_control_start_ticks(struct linux_tracee *tracee)
{
    sim_children_add(tracee->pid);
    struct itimerval timer = {{0, LINUX_TICK_US}, {0, LINUX_TICK_US}};
    memcpy(tracee->arena->page->argument, &timer, sizeof timer);
    uint64_t address = LINUX_PAGE_ADDRESS + offsetof(struct linux_page, argument);
    (void)linux_tracee_call(tracee, SYS_setitimer, (uint64_t[6]){ITIMER_PROF, address});
}

struct linux_tracee *linux_control_clone(struct linux_tracee *tracee)
{
    int64_t pid;
    do { /* A pending tick interrupts the call. CLONE_PARENT lets the supervisor reap the copy. */
        pid = linux_tracee_call(tracee, SYS_clone, (uint64_t[6]){CLONE_PARENT | SIGCHLD});
    } while (pid == -ERESTARTNOINTR);
    if (pid <= 0) {
        return NULL;
    }
    struct linux_tracee *copy = sim_allocate(sizeof *copy);
    *copy = *tracee;
    copy->pid = (pid_t)pid;
    copy->loaded = NULL;
    copy->marked.count = 0; /* Debug registers are not inherited. */
    copy->memory_fd = -1;
    (void)linux_control_wait(copy);
    return copy;
}

struct linux_tracee *linux_tracee_fork(struct linux_tracee *tracee)
{
    struct linux_tracee *copy = linux_control_clone(tracee);
    if (copy) {
        /* These stay the parent's. The child gets its own with its address space. */
        copy->breakpoints.switched = NULL;
        copy->breakpoints.switched_count = 0;
        copy->next = tracee->arena->tracees;
        tracee->arena->tracees = copy;
        linux_cpuid_trap(copy);
        linux_control_start_ticks(copy);
    }
    return copy;
}

void linux_control_kill(struct linux_tracee *tracee)
{
    while (tracee->pid > 0) {
        (void)kill(tracee->pid, SIGKILL);
        (void)linux_control_wait(tracee);
    }
}

void linux_tracee_free(struct linux_tracee *tracee)
{
    tracee->arena->recorder = NULL;
    tracee->arena->ended_cpu_ns += linux_tracee_cpu_ns(tracee);
    sim_children_remove(tracee->pid);
    linux_control_kill(tracee);
    struct linux_tracee **link =
        tracee == tracee->arena->blank ? &tracee->arena->blank : &tracee->arena->tracees;
    while (*link != tracee) {
        link = &(*link)->next;
    }
    *link = tracee->next;
    if (tracee->memory_fd >= 0) {
        (void)close(tracee->memory_fd);
    }
    linux_cpuid_release(tracee);
    free(tracee);
}

/* --- inspection --- */

uint64_t linux_tracee_cpu_ns(const struct linux_tracee *tracee)
{
    clockid_t id;
    struct timespec spent;
    if (tracee->pid == 0 || clock_getcpuclockid(tracee->pid, &id) != 0 || clock_gettime(id, &spent) != 0) {
        return 0;
    }
    return (uint64_t)spent.tv_sec * 1000000000 + (uint64_t)spent.tv_nsec;
}

bool linux_tracee_is_lost(struct linux_tracee *tracee)
{
    char byte;
    return linux_tracee_read(tracee, LINUX_PAGE_ADDRESS, &byte, 1) == 0;
}
