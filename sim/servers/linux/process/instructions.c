/* Instructions that would let the host's time, randomness or processor into a run.
 *
 * The host makes rdtsc and rdtscp fault. It cannot do that for rdrand and rdseed, so programs must
 * be kept from choosing them: host/processor.c and environment.c hide them from most. Two libraries
 * ignore environment variables, and are patched for hosts that cannot trap cpuid. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/host/processor.h"

enum { CODE_BYTES_MAX = 1 << 25, POKE_BYTES = 8, MOV_ECX = 0xb9, NOP = 0x90 };

/* A copy of a library's code. */
struct code {
    struct linux_tracee *tracee;
    uint64_t address;
    uint8_t *bytes;
    uint8_t *end;
};

static uint8_t *find(const struct code *code, uint8_t *from, const char *pattern, size_t size)
{
    return memmem(from, (size_t)(code->end - from), pattern, size);
}

static void write_back(const struct code *code, const uint8_t *at)
{
    if (code->end - at >= POKE_BYTES) {
        (void)linux_tracee_poke(code->tracee, code->address + (uint64_t)(at - code->bytes), at, POKE_BYTES);
    }
}

/* C++'s std::random_device uses rdseed only if cpuid names one of these vendors. Changing the constants
 * that it compares with makes it ask the kernel instead. */
static void hide_vendors(const struct code *code)
{
    static const char *const vendors[] = {"Genu", "Auth"};
    for (size_t i = 0; i < sizeof vendors / sizeof vendors[0]; i++) {
        for (uint8_t *at = code->bytes + 2; (at = find(code, at, vendors[i], 4)); at++) {
            if ((at[-2] == 0x81 && at[-1] >= 0xf8) || at[-1] == 0x3d) { /* cmp with a 32-bit register */
                at[0] = '?';
                write_back(code, at);
            }
        }
    }
}

/* The JVM generates the code that asks cpuid, and no option hides the answer: even the length of its
 * list of features moves later allocations. Its Assembler::cpuid() is made to emit an instruction that
 * traps on every host. That function loads the opcode into ecx, as a constant or from memory, and stores it. */
static void replace_generated_cpuid(const struct code *code)
{
    static const char store[] = "\x48\x8b\x42\x10\x66\x89\x08\x48\x83\xc0\x02\x48\x89\x42\x10\xc3";
    for (uint8_t *at = code->bytes + POKE_BYTES; (at = find(code, at, store, sizeof store - 1)); at++) {
        size_t size = memcmp(at - 7, "\x0f\xb7\x0d", 3) == 0 ? 7 : at[-5] == MOV_ECX ? 5 : 0;
        uint32_t operand = base_load_u32(at - 4);
        uint16_t opcode = (uint16_t)operand;
        if (size == 7) {
            uint64_t next = code->address + (uint64_t)(at - code->bytes);
            (void)linux_tracee_read(code->tracee, next + (uint64_t)(int32_t)operand, &opcode, sizeof opcode);
        }
        if (size > 0 && opcode == LINUX_CPUID_OPCODE) {
            uint8_t *load = memset(at - size, NOP, size);
            load[0] = MOV_ECX;
            base_store_u32(load + 1, LINUX_CPUID_SUBSTITUTE);
            write_back(code, load);
        }
    }
}

void linux_instructions_hide(struct linux_thread *thread, const char *path, struct linux_span span)
{
    bool is_jvm = strcmp(basename(path), "libjvm.so") == 0;
    if ((!is_jvm && strncmp(basename(path), "libstdc++.so", strlen("libstdc++.so")) != 0) ||
        span.size > CODE_BYTES_MAX) {
        return;
    }
    struct code code = {linux_tracee_of(thread), span.address, sim_resize(NULL, span.size), NULL};
    code.end = code.bytes + linux_tracee_read(code.tracee, span.address, code.bytes, span.size);
    if (code.end - code.bytes >= POKE_BYTES) {
        (is_jvm ? replace_generated_cpuid : hide_vendors)(&code);
    }
    free(code.bytes);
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
