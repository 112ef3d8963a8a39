/* Describes a thread's stack without debug information. It follows frame pointers where they are
 * plausible, and otherwise takes the words that look like return addresses, some of which may be stale. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/host/breakpoint.h"

#include "sim/servers/linux/host/symbols.h"

#include <inttypes.h>
#include <sys/mman.h>

enum { FRAME_COUNT_MAX = 8, STACK_WORDS = 4096 };

static bool follows_call(const struct linux_memory *memory, uint64_t address)
{
    const struct linux_region *region = linux_layout_find(&memory->layout, address);
    uint8_t code[7];
    if (!region || !(region->protection & PROT_EXEC) ||
        linux_tracee_read(memory->tracee, address - sizeof code, code, sizeof code) != sizeof code) {
        return false;
    }

    /* A site's breakpoint may cover the call. */
    for (size_t i = 0; i < sizeof code; i++) {
        const struct linux_breakpoint *site =
            linux_breakpoint_at(linux_tracee_breakpoints(memory->tracee), address - sizeof code + i);
        code[i] = site && code[i] == 0xcc ? site->original : code[i];
    }

    for (size_t i = 0; i + 1 < sizeof code; i++) {
        if (code[i] == 0xff && (code[i + 1] >> 3 & 7) == 2) { /* An indirect call. */
            return true;
        }
    }
    return code[2] == 0xe8;
}

static size_t find_frames(const struct linux_thread *thread, uint64_t *frames, size_t capacity)
{
    const struct linux_memory *memory = thread->process->memory;
    const struct user_regs_struct *registers = &thread->context.registers;
    uint64_t words[STACK_WORDS];
    size_t word_count = 0;
    while (word_count < STACK_WORDS &&
           linux_tracee_read(memory->tracee, registers->rsp + 8 * word_count, words + word_count, 8) == 8) {
        word_count++;
    }
    size_t count = 0;
    frames[count++] = registers->rip;
    uint64_t frame = (registers->rbp - registers->rsp) / 8;
    for (uint64_t slot = 0; slot < word_count && count < capacity; slot++) {
        if (follows_call(memory, words[slot])) {
            frames[count++] = words[slot] - 1;
        }
        if (slot == frame + 1) {
            frame = (words[frame] - registers->rsp) / 8;
            slot = frame > slot && frame < word_count - 1 && follows_call(memory, words[frame + 1]) ? frame
                                                                                                    : slot;
        }
    }
    return count;
}

static void name_address(const struct linux_thread *thread, uint64_t address, bool with_offset, char *text,
                         size_t capacity)
{
    const struct linux_origin *origin = linux_origin_from(thread->process->memory->origins, address);
    struct linux_node node;
    if (!origin || origin->start > address ||
        linux_resolve(thread->kernel, NULL, "/", origin->path, LINUX_FOLLOW, &node) < 0) {
        (void)snprintf(text, capacity, "%#" PRIx64, address);
        return;
    }
    struct linux_symbol symbol = linux_symbol_at(node.host_path, origin->offset + (address - origin->start));
    if (symbol.name[0] != '\0' && with_offset) {
        (void)snprintf(text, capacity, "%s (%.40s+%#" PRIx64 ")", symbol.name, basename(origin->path),
                       symbol.address);
    } else if (symbol.name[0] != '\0') {
        (void)snprintf(text, capacity, "%s", symbol.name);
    } else {
        (void)snprintf(text, capacity, "%.40s+%#" PRIx64, basename(origin->path), symbol.address);
    }
}

/* These raise the signal, or touch the bad address, on behalf of their caller. */
static bool is_in_runtime(const struct linux_memory *memory, uint64_t address)
{
    static const char *const prefixes[] = {"libc.so", "libc-", "libpthread", "libstdc++", "libgcc_s", "ld-"};
    const struct linux_origin *origin = linux_origin_from(memory->origins, address);
    if (!origin || origin->start > address) {
        return true;
    }
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        if (strncmp(basename(origin->path), prefixes[i], strlen(prefixes[i])) == 0) {
            return true;
        }
    }
    return false;
}

void linux_backtrace(const struct linux_thread *thread, char *text, size_t capacity)
{
    uint64_t frames[2 * FRAME_COUNT_MAX];
    size_t count = find_frames(thread, frames, sizeof frames / sizeof frames[0]);
    bool has_own_frame =
        false; /* A call such as puts can fill the usual depth with frames of the C library. */
    text[0] = '\0';
    for (size_t i = 0; i < count && (i < FRAME_COUNT_MAX || !has_own_frame); i++) {
        has_own_frame |= !is_in_runtime(thread->process->memory, frames[i]);
        char name[LINUX_SYMBOL_BYTES];
        size_t size = strlen(text);
        name_address(thread, frames[i], false, name, sizeof name);
        (void)snprintf(text + size, capacity - size, "%s%s", i == 0 ? "" : " < ", name);
    }
}

/* The innermost frame outside the runtime, or else the current instruction. */
static uint64_t find_own_frame(const struct linux_thread *thread)
{
    /* Any number of the runtime's addresses, live or stale, may come before the program's first. */
    uint64_t frames[STACK_WORDS];
    size_t count = find_frames(thread, frames, STACK_WORDS);
    for (size_t slot = 0; slot < count; slot++) {
        if (!is_in_runtime(thread->process->memory, frames[slot])) {
            return frames[slot];
        }
    }
    return frames[0];
}

uint64_t linux_backtrace_fault(const struct linux_thread *thread)
{
    const struct linux_memory *memory = thread->process->memory;
    uint64_t address = thread->context.registers.rip;
    const struct linux_origin *origin = linux_origin_from(memory->origins, address);
    bool is_generated = !origin || origin->start > address; /* A JVM faults there routinely. */
    if (is_generated || !is_in_runtime(memory, address)) {
        return address;
    }
    return find_own_frame(thread);
}

void linux_backtrace_fatal(const struct linux_thread *thread, int signal)
{
    uint64_t address = thread->fault_address;
    if (signal != thread->fault_signal || is_in_runtime(thread->process->memory, address)) {
        address = find_own_frame(thread);
    }
    const struct linux_host *host = &thread->kernel->host;
    char place[160];
    name_address(thread, address, true, place, sizeof place);
    if (host->fatal) {
        host->fatal(host->context, thread->process->pid, place);
    }
}
