/* Redirects frequent system call sites to the stub.
 *
 * A known instruction before `syscall` is replaced with a jump to a trampoline, which executes it
 * and enters the stub. The `syscall` itself stays, so return addresses are unchanged, and a jump to
 * it or a restart still works. A site that cannot be patched keeps stopping through ptrace. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/host/control.h"

#include "sim/linux/host/addresses.h"
#include "sim/linux/host/trace.h"

#include <assert.h>
#include <elf.h>
#include <sys/mman.h>
#include <sys/syscall.h>

enum { HITS_BEFORE_PATCH = 16, TRAMPOLINE_BYTES = 32, JUMP_BYTES = 5, SYSCALL_BYTES = 2 };
enum { LEA_BYTES = 7, LEA_OPCODE = 0x8d, LEA_FROM_RBX = 0xb3, LEA_FROM_RIP = 0x35 };

static const uint64_t areas[LINUX_TRAMPOLINE_AREA_COUNT] = {LINUX_TRAMPOLINE_LOW, LINUX_TRAMPOLINE_MIDDLE,
                                                            LINUX_TRAMPOLINE_HIGH};

/* `code` is the eight bytes before the syscall. Returns how many of the last can move, or 0. */
static size_t movable_size(const uint8_t code[8], uint64_t number)
{
    bool may_be_prefixed = code[2] >> 4 == 4;
    if ((code[3] == 0xb8 && base_load_u32(code + 4) == number && !may_be_prefixed) || /* mov $number, %eax */
        memcmp(code + 3, "\x4c\x8b\x4c\x24\x08", 5) == 0 || /* syscall(3): mov 8(%rsp), %r9 */
        memcmp(code + 3, "\x48\x8b\x44\x24\x08", 5) == 0) { /* Go to 1.18: mov 8(%rsp), %rax */
        return 5;
    }
    /* glibc, when it starts a thread: lea set, %rsi */
    if (number == SYS_rt_sigprocmask && code[0] == 0 && code[1] == 0x48 && code[2] == LEA_OPCODE &&
        (code[3] == LEA_FROM_RBX || code[3] == LEA_FROM_RIP)) {
        return LEA_BYTES;
    }
    /* Later Go: mov %rcx, %rsi; mov %rbx, %rdi */
    return memcmp(code + 2, "\x48\x89\xce\x48\x89\xdf", 6) == 0 ? 6 : 0;
}

/* Adjusts a copy of a movable instruction for its new address. Returns false if its operand is then out of reach. */
static bool relocate(uint8_t *copy, size_t size, uint64_t from, uint64_t to)
{
    if (size != LEA_BYTES || copy[2] != LEA_FROM_RIP) {
        return true;
    }
    int64_t distance = (int32_t)base_load_u32(copy + 3) + (int64_t)(from - to);
    base_store_u32(copy + 3, (uint32_t)distance);
    return distance >= INT32_MIN && distance <= INT32_MAX;
}

/* Returns 0 if there is no room within reach. */
static uint64_t allocate_trampoline(struct linux_tracee *tracee, uint64_t site)
{
    for (int i = 0; i < LINUX_TRAMPOLINE_AREA_COUNT; i++) {
        uint32_t *used = &tracee->trampoline_bytes[i];
        if ((site > areas[i] ? site - areas[i] : areas[i] - site) > INT32_MAX / 2 || *used == PAGE_SIZE) {
            continue;
        }
        uint64_t arguments[6] = {areas[i], PAGE_SIZE, PROT_READ | PROT_EXEC,
                                 MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE};
        if (*used == 0 && linux_tracee_call(tracee, SYS_mmap, arguments) != (int64_t)areas[i]) {
            *used = PAGE_SIZE;
            return 0;
        }
        *used += TRAMPOLINE_BYTES;
        return areas[i] + *used - TRAMPOLINE_BYTES;
    }
    return 0;
}

bool linux_tracee_poke(struct linux_tracee *tracee, uint64_t address, const uint8_t *code, size_t size)
{
    bool is_done = true;
    for (size_t at = 0; at < size && is_done; at += 8) {
        is_done = ptrace(PTRACE_POKETEXT, tracee->pid, (void *)(address + at),
                         (void *)base_load_u64(code + at)) == 0;
    }
    return is_done;
}

void linux_patch_site(struct linux_tracee *tracee, const struct user_regs_struct *call)
{
    uint8_t code[8];
    uint64_t site = call->rip - SYSCALL_BYTES;
    if (tracee->is_unpatched || ++tracee->site_hits[site % sizeof tracee->site_hits] != HITS_BEFORE_PATCH ||
        linux_tracee_read(tracee, site - sizeof code, code, sizeof code) != sizeof code) {
        return;
    }
    size_t size = movable_size(code, call->orig_rax);
    uint64_t address = size == 0 ? 0 : allocate_trampoline(tracee, site);
    if (address == 0) {
        return;
    }
    uint8_t *moved = code + sizeof code - size;
    uint8_t trampoline[TRAMPOLINE_BYTES] = {0};
    uint64_t entry = LINUX_STUB_ADDRESS + base_load_u64(linux_stub + offsetof(Elf64_Ehdr, e_entry));
    uint8_t *at = mempcpy(trampoline, moved, size);
    at = mempcpy(mempcpy(at, "\x48\xb9", 2), &call->rip, 8); /* movabs $return, %rcx */
    at = mempcpy(mempcpy(at, "\x49\xbb", 2), &entry, 8);     /* movabs $entry, %r11 */
    memcpy(at, "\x41\xff\xe3", 3);                           /* jmp *%r11 */
    moved[0] = 0xe9;
    base_store_u32(moved + 1, (uint32_t)(address - (site - size + JUMP_BYTES)));
    if (relocate(trampoline, size, site - size, address) &&
        linux_tracee_poke(tracee, address, trampoline, sizeof trampoline) &&
        linux_tracee_poke(tracee, site - sizeof code, code, sizeof code)) {
        tracee->site_hits[site % sizeof tracee->site_hits] = 0;
    }
}

/* The trampoline has the moved instruction and the return address. The site may have been unmapped since. */
static void restore_site(struct linux_tracee *tracee, uint64_t address)
{
    uint8_t trampoline[TRAMPOLINE_BYTES] = {0};
    uint8_t code[8] = {0};
    (void)linux_tracee_peek(tracee, address, trampoline, sizeof trampoline);
    size_t size = 5;
    if (trampoline[0] == 0x48 && trampoline[1] == 0x89) {
        size = 6;
    } else if (trampoline[0] == 0x48 && trampoline[1] == LEA_OPCODE) {
        size = LEA_BYTES;
    }
    uint64_t site = base_load_u64(trampoline + size + 2) - SYSCALL_BYTES;
    uint8_t *moved = code + sizeof code - size;
    if (linux_tracee_read(tracee, site - sizeof code, code, sizeof code) == sizeof code && moved[0] == 0xe9 &&
        base_load_u32(moved + 1) == (uint32_t)(address - (site - size + JUMP_BYTES))) {
        memcpy(moved, trampoline, size);
        (void)relocate(moved, size, address, site - size);
        (void)linux_tracee_poke(tracee, site - sizeof code, code, sizeof code);
    }
}

void linux_tracee_unpatch(struct linux_tracee *tracee)
{
    assert(!tracee->is_ahead);
    for (int i = 0; !tracee->is_unpatched && i < LINUX_TRAMPOLINE_AREA_COUNT; i++) {
        for (uint32_t at = 0; at < tracee->trampoline_bytes[i]; at += TRAMPOLINE_BYTES) {
            restore_site(tracee, areas[i] + at);
        }
    }
    tracee->is_unpatched = true;
    tracee->is_in_stub = false;
}
