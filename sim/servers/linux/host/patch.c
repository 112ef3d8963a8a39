/* Redirects frequent system call sites to the stub.
 *
 * Known instructions before `syscall` are replaced with a jump to a trampoline, which executes them
 * and enters the stub. The `syscall` itself stays, so return addresses are unchanged, and a jump to
 * it or a restart still works. A site that cannot be patched keeps stopping through ptrace.
 *
 * A trampoline has these parts, and its area begins with the stub's address:
 *
 *     the moved instructions; lea RETURN(%rip), %rcx; jmp *AREA(%rip); if they have a branch, jmp TARGET */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/servers/linux/host/addresses.h"
#include "sim/servers/linux/host/trace.h"

#include <assert.h>
#include <elf.h>
#include <sys/mman.h>
#include <sys/syscall.h>

enum { HITS_BEFORE_PATCH = 6, TRAMPOLINE_BYTES = 32, WORD_BYTES = 8, CODE_BYTES = 16 };
enum { SYSCALL_BYTES = 2, JUMP_BYTES = 5, LEA_BYTES = 7, ENTRY_BYTES = 13 };
enum { ANY_CALL = -1, ANY = -1, END = -2 };

/* Instructions that may move. `code` ends at the syscall, and its last `size` bytes move. Offsets count from there. */
struct pattern {
    int call;
    uint8_t size;
    uint8_t operand_at; /* The offset of a distance from %rip, or 0. */
    uint8_t branch_at;  /* The offset of a short branch's distance, or 0. */
    int16_t code[CODE_BYTES];
};

/* clang-format off */
static const struct pattern patterns[] = {
    /* syscall(3): mov 8(%rsp), %r9 */
    {ANY_CALL, 5, 0, 0, {0x4c, 0x8b, 0x4c, 0x24, 0x08, END}},
    /* Go to 1.18: mov 8(%rsp), %rax */
    {ANY_CALL, 5, 0, 0, {0x48, 0x8b, 0x44, 0x24, 0x08, END}},
    /* Later Go: mov %rcx, %rsi; mov %rbx, %rdi */
    {ANY_CALL, 6, 0, 0, {0x48, 0x89, 0xce, 0x48, 0x89, 0xdf, END}},

    /* glibc, when it starts a thread: lea set(%rbx), %rsi or lea set(%rip), %rsi */
    {SYS_rt_sigprocmask, 7, 0, 0, {0x00, 0x48, 0x8d, 0xb3, ANY, ANY, ANY, ANY, END}},
    {SYS_rt_sigprocmask, 7, 3, 0, {0x00, 0x48, 0x8d, 0x35, ANY, ANY, ANY, ANY, END}},

    /* The number of read is 0, which needs no long instruction. Older glibc: mov %fs:0x18, %eax; test %eax, %eax; jne */
    {SYS_read, 12, 0, 11, {0x64, 0x8b, 0x04, 0x25, 0x18, 0x00, 0x00, 0x00, 0x85, 0xc0, 0x75, ANY, END}},
    /* glibc 2.36: cmpb $0, __libc_single_threaded(%rip); je; xor %eax, %eax */
    {SYS_read, 11, 2, 8, {0x80, 0x3d, ANY, ANY, ANY, ANY, 0x00, 0x74, ANY, 0x31, 0xc0, END}},
    /* Both with threads, after mov %eax, %r8d: mov 8(%rsp), %edi; xor %eax, %eax */
    {SYS_read, 6, 0, 0, {0x41, 0x89, 0xc0, 0x8b, 0x7c, 0x24, 0x08, 0x31, 0xc0, END}},

    /* With threads, glibc 2.36 reloads arguments from the stack after mov $number, %eax. */
    {SYS_sendto, 9, 0, 0, {0xb8, SYS_sendto, 0, 0, 0, 0x48, 0x8b, 0x74, 0x24, ANY, 0x8b, 0x7c, 0x24, ANY, END}},
    {SYS_recvfrom, 5, 0, 0, {0xb8, SYS_recvfrom, 0, 0, 0, 0x48, 0x8b, 0x54, 0x24, ANY, 0x48, 0x8b, 0x74, 0x24, ANY, END}},
    {SYS_epoll_pwait, 9, 0, 0, {0x48, 0x8b, 0x74, 0x24, ANY, 0xb8, 0x19, 0x01, 0, 0, 0x8b, 0x7c, 0x24, ANY, END}},

    /* Newer glibc has one site for all calls that may block: mov 16(%rsp), %rax; and with threads, mov %r11, 8(%rsp) */
    {ANY_CALL, 5, 0, 0, {0x48, 0x8b, 0x44, 0x24, 0x10, END}},
    {ANY_CALL, 5, 0, 0, {0x4c, 0x89, 0x5c, 0x24, 0x08, END}},
};
/* clang-format on */

static const uint64_t areas[LINUX_TRAMPOLINE_AREA_COUNT] = {LINUX_TRAMPOLINE_LOW, LINUX_TRAMPOLINE_MIDDLE,
                                                            LINUX_TRAMPOLINE_HIGH};

static bool matches(const struct pattern *pattern, const uint8_t code[CODE_BYTES], uint64_t number)
{
    size_t size = 0;
    while (pattern->code[size] != END) {
        size++;
    }
    for (size_t i = 0; i < size; i++) {
        if (pattern->code[i] != ANY && pattern->code[i] != code[CODE_BYTES - size + i]) {
            return false;
        }
    }
    return pattern->call == ANY_CALL || (uint64_t)pattern->call == number;
}

/* `code` is the bytes before the syscall. Returns NULL if none of them can move. */
static const struct pattern *find_pattern(const uint8_t code[CODE_BYTES], uint64_t number)
{
    static const struct pattern usual = {.size = 5}; /* mov $number, %eax */
    const uint8_t *last = code + CODE_BYTES - usual.size;
    bool may_be_prefixed = last[-1] >> 4 == 4;
    if (last[0] == 0xb8 && base_load_u32(last + 1) == number && !may_be_prefixed) {
        return &usual;
    }

    for (size_t slot = 0; slot < sizeof patterns / sizeof patterns[0]; slot++) {
        if (matches(&patterns[slot], code, number)) {
            return &patterns[slot];
        }
    }
    return NULL;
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

static bool open_area(struct linux_tracee *tracee, uint64_t address)
{
    uint8_t entry[WORD_BYTES];
    base_store_u64(entry, LINUX_STUB_ADDRESS + base_load_u64(linux_stub + offsetof(Elf64_Ehdr, e_entry)));
    uint64_t arguments[6] = {address, PAGE_SIZE, PROT_READ | PROT_EXEC,
                             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE};
    return linux_tracee_call(tracee, SYS_mmap, arguments) == (int64_t)address &&
           linux_tracee_poke(tracee, address, entry, sizeof entry);
}

/* Returns 0 if there is no room within reach. */
static uint64_t allocate_trampoline(struct linux_tracee *tracee, uint64_t site)
{
    for (int i = 0; i < LINUX_TRAMPOLINE_AREA_COUNT; i++) {
        uint32_t *used = &tracee->trampoline_bytes[i];
        if ((site > areas[i] ? site - areas[i] : areas[i] - site) > INT32_MAX / 2 || *used == PAGE_SIZE) {
            continue;
        }
        if (*used == 0 && !open_area(tracee, areas[i])) {
            *used = PAGE_SIZE;
            return 0;
        }

        if (*used == 0) {
            *used = TRAMPOLINE_BYTES;
        }
        *used += TRAMPOLINE_BYTES;
        return areas[i] + *used - TRAMPOLINE_BYTES;
    }
    return 0;
}

/* Writes an instruction that ends with the distance to `target`. It will lie at `address`. */
static void put_relative(uint8_t *code, uint64_t address, const char *opcode, uint64_t target)
{
    size_t size = strlen(opcode);
    memcpy(code, opcode, size);
    base_store_u32(code + size, (uint32_t)(target - (address + size + sizeof(uint32_t))));
}

/* Builds the trampoline for `address`, from the instructions at `from`. Returns false if an operand is out of reach. */
static bool build_trampoline(uint8_t code[TRAMPOLINE_BYTES], uint64_t address, const struct pattern *pattern,
                             const uint8_t *moved, uint64_t from)
{
    size_t size = pattern->size;
    assert(size + ENTRY_BYTES + JUMP_BYTES <= TRAMPOLINE_BYTES);
    memcpy(code, moved, size);
    put_relative(code + size, address + size, "\x48\x8d\x0d", from + size + SYSCALL_BYTES);
    put_relative(code + size + LEA_BYTES, address + size + LEA_BYTES, "\xff\x25", address & PAGE_MASK);

    if (pattern->branch_at != 0) {
        size_t branch_end = pattern->branch_at + 1U;
        size_t jump_at = size + ENTRY_BYTES;
        code[pattern->branch_at] = (uint8_t)(jump_at - branch_end);
        put_relative(code + jump_at, address + jump_at, "\xe9",
                     from + branch_end + (uint64_t)(int8_t)moved[pattern->branch_at]);
    }
    if (pattern->operand_at == 0) {
        return true;
    }

    int64_t distance = (int32_t)base_load_u32(moved + pattern->operand_at) + (int64_t)(from - address);
    base_store_u32(code + pattern->operand_at, (uint32_t)distance);
    return distance >= INT32_MIN && distance <= INT32_MAX;
}

void linux_patch_site(struct linux_tracee *tracee, const struct user_regs_struct *call)
{
    uint8_t code[CODE_BYTES];
    uint64_t site = call->rip - SYSCALL_BYTES;
    if (tracee->is_unpatched || ++tracee->site_hits[site % sizeof tracee->site_hits] != HITS_BEFORE_PATCH ||
        tracee->patch_count == LINUX_PATCH_COUNT_MAX ||
        linux_tracee_read(tracee, site - sizeof code, code, sizeof code) != sizeof code) {
        return;
    }
    const struct pattern *pattern = find_pattern(code, call->orig_rax);
    uint64_t address = pattern ? allocate_trampoline(tracee, site) : 0;
    if (address == 0) {
        return;
    }

    uint8_t trampoline[TRAMPOLINE_BYTES] = {0};
    uint8_t *moved = code + sizeof code - pattern->size;
    uint64_t from = site - pattern->size;
    if (!build_trampoline(trampoline, address, pattern, moved, from) ||
        !linux_tracee_poke(tracee, address, trampoline, sizeof trampoline)) {
        return;
    }

    /* One word has the whole jump, and ends before the syscall. */
    size_t distance = pattern->size > WORD_BYTES ? pattern->size : WORD_BYTES;
    const uint8_t *word = code + sizeof code - distance;
    struct linux_patch patch = {.address = site - distance, .jump_at = (uint8_t)(distance - pattern->size)};
    memcpy(patch.original, moved, JUMP_BYTES);
    put_relative(moved, from, "\xe9", address);
    memcpy(patch.jump, moved, JUMP_BYTES);
    if (linux_tracee_poke(tracee, patch.address, word, WORD_BYTES)) {
        tracee->site_hits[site % sizeof tracee->site_hits] = 0;
        tracee->patches[tracee->patch_count++] = patch;
    }
}

/* The site may have been unmapped since. */
static void restore_site(struct linux_tracee *tracee, const struct linux_patch *patch)
{
    uint8_t word[WORD_BYTES];
    if (linux_tracee_read(tracee, patch->address, word, sizeof word) == sizeof word &&
        memcmp(word + patch->jump_at, patch->jump, JUMP_BYTES) == 0) {
        memcpy(word + patch->jump_at, patch->original, JUMP_BYTES);
        (void)linux_tracee_poke(tracee, patch->address, word, sizeof word);
    }
}

void linux_tracee_unpatch(struct linux_tracee *tracee)
{
    assert(!tracee->is_ahead);
    while (tracee->patch_count > 0) {
        restore_site(tracee, &tracee->patches[--tracee->patch_count]);
    }
    tracee->is_unpatched = true;
    tracee->is_in_stub = false;
}
