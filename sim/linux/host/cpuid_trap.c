/* Traps cpuid in tracees, and answers it from the table of processor.c.
 *
 * The host writes a model-specific register whenever it switches between a process with the trap and
 * one without. In a virtual machine, that nearly doubles the cost of a stop. So the supervisor sets the
 * trap for itself too while it has tracees, and lifts it for a moment if its own libraries need cpuid. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/host/control.h"

#include "core/base/hash.h"
#include "sim/linux/host/processor.h"

#include <asm/prctl.h>
#include <assert.h>
#include <cpuid.h>
#include <sys/syscall.h>
#include <unistd.h>

static uint32_t tracee_count; /* With the trap. */
static volatile sig_atomic_t is_supervisor_trapped;
static struct sigaction previous_action;

static void trap_supervisor(bool is_trapped)
{
    (void)syscall(SYS_arch_prctl, ARCH_SET_CPUID, !is_trapped);
    is_supervisor_trapped = is_trapped;
}

/* The instruction runs again. If it was not cpuid, it then faults into the previous handler. */
static void on_fault(int signal, siginfo_t *info, void *context)
{
    (void)context;
    if (info->si_code != SI_KERNEL || syscall(SYS_arch_prctl, ARCH_GET_CPUID, 0) != 0) {
        (void)sigaction(signal, &previous_action, NULL);
    }
    trap_supervisor(false);
    if (info->si_code <= 0) {
        (void)raise(signal); /* It was sent, so it would not recur. */
    }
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
    tracee->traps_cpuid = linux_tracee_call(tracee, SYS_arch_prctl, (uint64_t[6]){ARCH_SET_CPUID, 0}) == 0;
    if (tracee->traps_cpuid && tracee_count++ == 0) {
        struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
        (void)sigaction(SIGSEGV, &action, &previous_action);
    }
}

void linux_cpuid_prepare(const struct linux_tracee *tracee)
{
    if (tracee->traps_cpuid && !is_supervisor_trapped) {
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
    assert(tracee_count >= tracee->traps_cpuid);
    if (tracee->traps_cpuid && --tracee_count == 0) {
        trap_supervisor(false);
        (void)sigaction(SIGSEGV, &previous_action, NULL);
    }
}
