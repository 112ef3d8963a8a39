/* Preloaded into faultline, imitates a host that cannot trap cpuid and has the processor in HOST_CPU.
 * It answers the trapped instruction itself, before Faultline hears of it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <asm/prctl.h>
#include <cpuid.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CPUID_OPCODE = 0xa20f };

static bool imitates(const char *name)
{
    const char *chosen = getenv("HOST_CPU");
    return chosen && strcmp(chosen, name) == 0;
}

static bool answer_cpuid(pid_t pid)
{
    struct user_regs_struct r = {0};
    ptrace(PTRACE_GETREGS, pid, 0, &r);
    if ((ptrace(PTRACE_PEEKTEXT, pid, r.rip, 0) & 0xffff) != CPUID_OPCODE) {
        return false;
    }
    unsigned leaf = r.rax, a, b, c, d;
    __cpuid_count(leaf, r.rcx, a, b, c, d);
    if (imitates("westmere") && leaf == 7) {
        a = b = c = d = 0;
    } else if (imitates("westmere") && leaf == 1) {
        c &= ~(bit_AVX | bit_FMA | bit_F16C | bit_MOVBE | bit_RDRND);
    } else if (imitates("no-aes") && leaf == 1) {
        c &= ~(bit_AES | bit_PCLMUL);
    } else if (imitates("other-vendor") && leaf == 0) {
        bool is_intel = b == signature_INTEL_ebx;
        b = is_intel ? signature_AMD_ebx : signature_INTEL_ebx;
        c = is_intel ? signature_AMD_ecx : signature_INTEL_ecx;
        d = is_intel ? signature_AMD_edx : signature_INTEL_edx;
    }
    r.rax = a, r.rbx = b, r.rcx = c, r.rdx = d, r.rip += 2;
    return ptrace(PTRACE_SETREGS, pid, 0, &r) == 0;
}

/* A test must not pass because nothing was imitated. */
__attribute__((constructor)) static void require_trap(void)
{
    if (syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) != 0) {
        _exit(77);
    }
}

pid_t waitpid(pid_t pid, int *status, int flags)
{
    for (;;) {
        pid_t found = wait4(pid, status, flags, NULL);
        if (found <= 0 || !status || !WIFSTOPPED(*status) || *status >> 8 != SIGSEGV ||
            !answer_cpuid(found)) {
            return found;
        }
        ptrace(PTRACE_CONT, found, 0, 0);
    }
}
