/* Traps cpuid in tracees, and answers it from the table of processor.c.
 *
 * The host writes a privileged register whenever it switches between a process with this trap and one
 * without, and another for the trap on rdtsc. In a virtual machine, each about doubles the cost of a stop.
 * So the supervisor sets both traps for itself too while it has tracees, and lifts them for a moment if its
 * own libraries need either instruction, as reading a real clock does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "core/base/hash.h"
#include "sim/servers/linux/host/processor.h"

#include <asm/prctl.h>
#include <assert.h>
#include <cpuid.h>
#include <errno.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static uint32_t tracee_count;
static volatile sig_atomic_t is_supervisor_trapped;
static struct sigaction previous_action;

static void trap_supervisor(bool is_trapped)
{
    (void)syscall(SYS_arch_prctl, ARCH_SET_CPUID, !is_trapped);
    (void)prctl(PR_SET_TSC, is_trapped ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
    is_supervisor_trapped = is_trapped;
}

static bool has_trap(void)
{
    int mode = PR_TSC_ENABLE;
    (void)prctl(PR_GET_TSC, &mode);
    return mode == PR_TSC_SIGSEGV || syscall(SYS_arch_prctl, ARCH_GET_CPUID, 0) == 0;
}

/* The trap on rdtsc survives execve, and the handler does not. For the same reason, a process that has
 * tracees must not use posix_spawn, which skips this. */
static void after_fork(void)
{
    if (tracee_count > 0) {
        trap_supervisor(false);
    }
}

/* The instruction runs again. If no trap was the cause, it then faults into the previous handler. */
static void on_fault(int signal, siginfo_t *info, void *context)
{
    int error = errno;
    (void)context;
    if (info->si_code != SI_KERNEL || !has_trap()) {
        (void)sigaction(signal, &previous_action, NULL);
    }
    trap_supervisor(false);
    if (info->si_code <= 0) {
        (void)raise(signal); /* It was sent, so it would not recur. */
    }
    errno = error;
}

uint64_t linux_processor_hash(void)
{
    trap_supervisor(false);
    struct linux_cpuid basic = linux_processor_identify(1, 0);
    struct linux_cpuid structured = linux_processor_identify(7, 0);
    if (syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) != 0) {
        (void)__get_cpuid(1, &basic.eax, &basic.ebx, &basic.ecx, &basic.edx);
        (void)__get_cpuid_count(7, 0, &structured.eax, &structured.ebx, &structured.ecx, &structured.edx);
    }
    const uint32_t words[] = {basic.eax, basic.ecx, structured.ebx, structured.ecx};
    return base_hash_bytes(0, (struct base_bytes){(const uint8_t *)words, sizeof words});
}

void linux_cpuid_trap(struct linux_tracee *tracee)
{
    static bool handles_forks;
    handles_forks = handles_forks || pthread_atfork(NULL, NULL, after_fork) == 0;
    (void)linux_tracee_call(tracee, SYS_arch_prctl, (uint64_t[6]){ARCH_SET_CPUID, 0});
    tracee->shares_traps = handles_forks;
    if (tracee->shares_traps && tracee_count++ == 0) {
        struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
        (void)sigaction(SIGSEGV, &action, &previous_action);
    }
}

void linux_cpuid_prepare(const struct linux_tracee *tracee)
{
    if (tracee->shares_traps && !is_supervisor_trapped) {
        trap_supervisor(true);
    }
}

bool linux_cpuid_maybe_answer(struct linux_tracee *tracee)
{
    struct user_regs_struct registers = {0};
    uint16_t code = 0;
    if (tracee->fault.si_signo != SIGSEGV || tracee->fault.si_code != SI_KERNEL) {
        return false;
    }
    linux_control_get_registers(tracee, &registers);
    if (linux_tracee_read(tracee, registers.rip, &code, sizeof code) != sizeof code ||
        (code != LINUX_CPUID_OPCODE && code != LINUX_CPUID_SUBSTITUTE)) {
        return false;
    }
    struct linux_cpuid value = linux_processor_identify((uint32_t)registers.rax, (uint32_t)registers.rcx);
    registers.rax = value.eax;
    registers.rbx = value.ebx;
    registers.rcx = value.ecx;
    registers.rdx = value.edx;
    registers.rip += sizeof code;
    return ptrace(PTRACE_SETREGS, tracee->pid, NULL, &registers) == 0;
}

void linux_cpuid_release(const struct linux_tracee *tracee)
{
    assert(tracee_count >= tracee->shares_traps);
    if (tracee->shares_traps && --tracee_count == 0) {
        trap_supervisor(false);
        (void)sigaction(SIGSEGV, &previous_action, NULL);
    }
}
