/* Instructions that would let the host's time or randomness into a run.
 *
 * The host makes rdtsc and rdtscp fault. It cannot do that for rdrand and rdseed. Their usual user
 * is C++'s std::random_device, so in the shared libstdc++ they are replaced with ud2. Other code is
 * left alone: without a disassembler, a search of arbitrary code would damage some of it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

enum { FLAG_CARRY = 1, FLAGS_ARITHMETIC = 0x8d5, CODE_BYTES_MAX = 1 << 24, CONTEXT_BYTES = 16 };

/* Is it rdrand or rdseed into eax, ecx or edx, soon followed by a jump, move or set on carry? */
static bool is_random_instruction(const uint8_t *code)
{
    if (code[0] != 0x0f || code[1] != 0xc7 || code[2] < 0xf0 || (code[2] & 7) > 2 || code[3] == 0xff) {
        return false;
    }
    for (const uint8_t *at = code + 3; at < code + CONTEXT_BYTES - 1; at++) {
        int second = at[1] & ~1;
        if ((at[0] & ~1) == 0x72 || (at[0] == 0x0f && (second == 0x42 || second == 0x82 || second == 0x92))) {
            return true;
        }
    }
    return false;
}

void linux_instructions_trap(struct linux_thread *thread, const char *path, struct linux_span code)
{
    if (strncmp(basename(path), "libstdc++.so", strlen("libstdc++.so")) != 0 || code.size > CODE_BYTES_MAX) {
        return;
    }
    uint8_t *bytes = linux_buffer(thread->kernel, code.size);
    size_t size = linux_tracee_read(linux_tracee_of(thread), code.address, bytes, code.size);
    for (size_t at = 0; at + CONTEXT_BYTES <= size; at++) {
        if (is_random_instruction(bytes + at)) {
            bytes[at + 1] = 0x0b;
            (void)linux_tracee_poke(linux_tracee_of(thread), code.address + at, bytes + at, 8);
        }
    }
    thread->process->memory->trapped_code = code;
}

static bool emulate_random(struct linux_thread *thread, uint8_t code[CONTEXT_BYTES])
{
    struct user_regs_struct *registers = &thread->context.registers;
    struct linux_span trapped = thread->process->memory->trapped_code;
    code[1] = 0xc7;
    if (registers->rip - trapped.address >= trapped.size || !is_random_instruction(code)) {
        return false;
    }
    unsigned long long *targets[] = {&registers->rax, &registers->rcx, &registers->rdx};
    *targets[code[2] & 7] = sim_random_u64(&thread->kernel->entropy) >> 32;
    registers->eflags = (registers->eflags & ~(uint64_t)FLAGS_ARITHMETIC) | FLAG_CARRY;
    registers->rip += 3;
    return true;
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
    uint8_t code[CONTEXT_BYTES] = {0};
    (void)linux_tracee_read(linux_tracee_of(thread), thread->context.registers.rip, code, sizeof code);
    if (fault->si_signo == SIGILL) {
        return emulate_random(thread, code);
    }
    return fault->si_signo == SIGSEGV && fault->si_code == SI_KERNEL && emulate_timestamp(thread, code);
}
