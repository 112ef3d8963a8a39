/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/host/control.h"

#include "sim/base/memory.h"

#include <elf.h>
#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>

/* Offsets in an XSAVE area. */
enum { XSAVE_MXCSR = 24, XSAVE_UNUSED = 416, XSAVE_ENABLED = 464, XSAVE_PRESENT = 512, XSAVE_EXTENDED = 576 };
/* x87, SSE, AVX and AVX-512. */
enum { VECTOR_FEATURES = 0xe7 };
enum { FLAG_RESUME = 1 << 16, ERESTARTNOINTR = 513, SPIN_LENGTH_MAX = 4096 };

int linux_control_wait(struct linux_tracee *tracee)
{
    pid_t found;
    do {
        found = waitpid(tracee->pid, &tracee->status, __WALL);
    } while (found < 0 && errno == EINTR);
    tracee->arena->stop_count++;
    if (found < 0 || !WIFSTOPPED(tracee->status)) {
        tracee->pid = 0;
    }
    tracee->event = tracee->pid == 0 ? LINUX_EVENT_LOST : tracee->status >> 8;
    return tracee->event;
}

int linux_control_resume(struct linux_tracee *tracee, enum __ptrace_request how)
{
    if (tracee->pid == 0) {
        return LINUX_EVENT_LOST;
    }
    if (ptrace(how, tracee->pid, NULL, NULL) != 0) {
        (void)kill(tracee->pid, SIGKILL);
    }
    return linux_control_wait(tracee);
}

static bool is_fault(struct linux_tracee *tracee, siginfo_t *fault)
{
    int event = tracee->event;
    return (event == SIGSEGV || event == SIGBUS || event == SIGFPE || event == SIGILL || event == SIGTRAP) &&
           ptrace(PTRACE_GETSIGINFO, tracee->pid, NULL, fault) == 0 && fault->si_code > 0;
}

bool linux_control_reach(struct linux_tracee *tracee, enum __ptrace_request how, int event)
{
    siginfo_t fault;
    while (linux_control_resume(tracee, how) != event) {
        if (tracee->pid == 0 || is_fault(tracee, &fault)) {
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

/* --- vector registers --- */

void linux_context_reset_vectors(struct linux_context *context)
{
    memset(context->vectors, 0, sizeof context->vectors);
    base_store_u32(context->vectors, 0x37f);
    base_store_u32(context->vectors + XSAVE_MXCSR, 0x1f80);
}

/* The header is dropped: which components the processor marks as present depends on when the host
 * preempted the process. */
void linux_context_sanitize_vectors(struct linux_context *context)
{
    memset(context->vectors + XSAVE_MXCSR + 2, 0, 6);
    memset(context->vectors + XSAVE_UNUSED, 0, XSAVE_EXTENDED - XSAVE_UNUSED);
}

void linux_control_get_vectors(struct linux_tracee *tracee, struct linux_context *context)
{
    struct iovec area = {tracee->xsave, sizeof tracee->xsave};
    if (ptrace(PTRACE_GETREGSET, tracee->pid, (void *)NT_X86_XSTATE, &area) == 0) {
        tracee->xsave_size = area.iov_len;
    }
    memcpy(context->vectors, tracee->xsave, sizeof context->vectors);
    linux_context_sanitize_vectors(context);
}

void linux_tracee_unload(struct linux_tracee *tracee, struct linux_context *context)
{
    if (context && tracee->loaded == context) {
        linux_control_get_vectors(tracee, context);
        tracee->loaded = NULL;
    }
}

static bool load(struct linux_tracee *tracee, struct linux_context *context)
{
    if (tracee->loaded == context) {
        return true;
    }
    linux_tracee_unload(tracee, tracee->loaded);
    tracee->loaded = context;
    memcpy(tracee->xsave, context->vectors, XSAVE_UNUSED);
    memcpy(tracee->xsave + XSAVE_EXTENDED, context->vectors + XSAVE_EXTENDED,
           LINUX_VECTOR_BYTES - XSAVE_EXTENDED);
    base_store_u64(tracee->xsave + XSAVE_PRESENT, tracee->xsave[XSAVE_ENABLED] & VECTOR_FEATURES);
    struct iovec area = {tracee->xsave, tracee->xsave_size};
    return ptrace(PTRACE_SETREGSET, tracee->pid, (void *)NT_X86_XSTATE, &area) == 0;
}

/* --- running --- */

static enum linux_stop run_until_stop(struct linux_tracee *tracee, siginfo_t *fault)
{
    for (uint32_t ticks = 0; ticks < LINUX_COMPUTE_SECONDS_MAX * (1000000 / LINUX_TICK_US);) {
        int event = linux_control_resume(tracee, PTRACE_CONT);
        if (event == LINUX_EVENT_ENTRY) {
            return LINUX_STOP_CALL;
        }
        if (event == LINUX_EVENT_LOST) {
            return LINUX_STOP_LOST;
        }
        if (is_fault(tracee, fault)) {
            return LINUX_STOP_FAULT;
        }
        if (event != LINUX_TICK_SIGNAL) {
            continue;
        }
        /* Searches get rarer and longer, so they cost a fixed share of an honest computation. */
        ticks++;
        uint32_t length = ticks * 32 < SPIN_LENGTH_MAX ? ticks * 32 : SPIN_LENGTH_MAX;
        if (ticks > 1 && (ticks & (ticks - 1)) == 0 && linux_spin_park(tracee, length)) {
            return LINUX_STOP_SPIN;
        }
    }
    return LINUX_STOP_ENDLESS;
}

enum linux_stop linux_tracee_run(struct linux_tracee *tracee, struct linux_context *context, siginfo_t *fault)
{
    context->registers.orig_rax = UINT64_MAX; /* The host skips the call that the tracee is stopped at. */
    if (!load(tracee, context) || ptrace(PTRACE_SETREGS, tracee->pid, NULL, &context->registers) != 0) {
        return LINUX_STOP_LOST;
    }
    enum linux_stop stop = run_until_stop(tracee, fault);
    linux_control_get_registers(tracee, &context->registers);
    return stop;
}

int64_t linux_tracee_call(struct linux_tracee *tracee, uint64_t number, const uint64_t arguments[6])
{
    bool is_at_entry = tracee->event == LINUX_EVENT_ENTRY;
    struct user_regs_struct registers = tracee->gadget;
    registers.rax = number;
    registers.orig_rax = is_at_entry ? number : UINT64_MAX;
    registers.rdi = arguments[0];
    registers.rsi = arguments[1];
    registers.rdx = arguments[2];
    registers.r10 = arguments[3];
    registers.r8 = arguments[4];
    registers.r9 = arguments[5];
    if (ptrace(PTRACE_SETREGS, tracee->pid, NULL, &registers) != 0 ||
        !(is_at_entry || linux_control_reach(tracee, PTRACE_CONT, LINUX_EVENT_ENTRY)) ||
        !linux_control_reach(tracee, PTRACE_SYSCALL, LINUX_EVENT_RETURN)) {
        return -ESRCH;
    }
    linux_control_get_registers(tracee, &registers);
    return (int64_t)registers.rax;
}

void linux_control_start_ticks(struct linux_tracee *tracee)
{
    struct itimerval timer = {{0, LINUX_TICK_US}, {0, LINUX_TICK_US}};
    memcpy(tracee->arena->page->argument, &timer, sizeof timer);
    uint64_t address = LINUX_PAGE_ADDRESS + offsetof(struct linux_page, argument);
    (void)linux_tracee_call(tracee, SYS_setitimer, (uint64_t[6]){ITIMER_PROF, address});
}

struct linux_tracee *linux_tracee_fork(struct linux_tracee *tracee)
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
    (void)linux_control_wait(copy);
    linux_control_start_ticks(copy);
    return copy;
}

void linux_tracee_free(struct linux_tracee *tracee)
{
    tracee->arena->ended_cpu_ns += linux_tracee_cpu_ns(tracee);
    while (tracee->pid > 0) {
        (void)kill(tracee->pid, SIGKILL);
        (void)linux_control_wait(tracee);
    }
    free(tracee);
}

/* --- inspection --- */

size_t linux_tracee_read(struct linux_tracee *tracee, uint64_t address, void *bytes, size_t size)
{
    struct iovec remote = {(void *)address, size};
    ssize_t done = process_vm_readv(tracee->pid, &(struct iovec){bytes, size}, 1, &remote, 1, 0);
    return done < 0 ? 0 : (size_t)done;
}

size_t linux_tracee_write(struct linux_tracee *tracee, uint64_t address, const void *bytes, size_t size)
{
    struct iovec local = {(void *)(uintptr_t)bytes, size};
    ssize_t done = process_vm_writev(tracee->pid, &local, 1, &(struct iovec){(void *)address, size}, 1, 0);
    if (done <= 0 && size > 0) {
        /* The main stack grows on a real access, such as a signal frame, but not on a remote one. */
        (void)linux_tracee_call(tracee, SYS_rt_sigpending, (uint64_t[6]){address, 1});
        done = process_vm_writev(tracee->pid, &local, 1, &(struct iovec){(void *)address, size}, 1, 0);
    }
    return done < 0 ? 0 : (size_t)done;
}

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
