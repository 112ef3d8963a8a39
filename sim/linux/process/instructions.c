/* Instructions that would let the host's time or randomness into a run.
 *
 * The host makes rdtsc and rdtscp fault. It cannot do that for rdrand and rdseed, so programs must
 * be kept from choosing them: host/processor.c and environment.c hide them from most. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

enum { CODE_BYTES_MAX = 1 << 24, POKE_BYTES = 8 };

/* C++'s std::random_device uses rdseed only if cpuid names one of these vendors. Where cpuid cannot
 * be trapped, changing the constants that it compares with makes it ask the kernel instead. */
void linux_instructions_hide(struct linux_thread *thread, const char *path, struct linux_span code)
{
    static const char *const vendors[] = {"Genu", "Auth"};
    if (strncmp(basename(path), "libstdc++.so", strlen("libstdc++.so")) != 0 || code.size > CODE_BYTES_MAX) {
        return;
    }
    uint8_t *bytes = linux_buffer(thread->kernel, code.size);
    uint8_t *end = bytes + linux_tracee_read(linux_tracee_of(thread), code.address, bytes, code.size);
    for (size_t i = 0; i < sizeof vendors / sizeof vendors[0]; i++) {
        for (uint8_t *at = bytes; (at = memmem(at, (size_t)(end - at), vendors[i], 4)); at++) {
            /* cmp with a 32-bit register, or with eax */
            bool is_compared = at - bytes >= 2 && ((at[-2] == 0x81 && at[-1] >= 0xf8) || at[-1] == 0x3d);
            if (is_compared && end - at >= POKE_BYTES) {
                at[0] = '?';
                (void)linux_tracee_poke(linux_tracee_of(thread), code.address + (uint64_t)(at - bytes), at,
                                        POKE_BYTES);
            }
        }
    }
}

/* The counter counts nanoseconds. */
static bool emulate_timestamp(struct linux_thread *thread, const uint8_t *code)
{
    struct user_regs_struct *registers = &thread->context.registers;
    if (memcmp(code, "\x0f\x01\xf9", 3) == 0) {
        registers->rcx = 0;
        registers->rip += 3;
    } else if (memcmp(code, "\x0f\x31", 2) == 0) {
        registers->rip += 2;
    } else {
        return false;
    }
    registers->rax = thread->kernel->clock_ns & UINT32_MAX;
    registers->rdx = thread->kernel->clock_ns >> 32;
    return true;
}

bool linux_instructions_emulate(struct linux_thread *thread, const siginfo_t *fault)
{
    uint8_t code[3] = {0};
    (void)linux_tracee_read(linux_tracee_of(thread), thread->context.registers.rip, code, sizeof code);
    return fault->si_signo == SIGSEGV && fault->si_code == SI_KERNEL && emulate_timestamp(thread, code);
}
