/* Runs a tracee for a debugger. The rest of this folder resumes it as usual, and sees only the stops that it
 * would have seen without one.
 *
 * Invariants:
 * - Breakpoints are in the code only while the tracee runs, so no copy, fork or reader ever sees one.
 * - The trap flag is never set at an instruction that could store it: syscall, pushf and popf.
 * - Each arrival at a breakpoint and each watched access is reported once, whether the thread steps or runs.
 *   For that, a string instruction with a rep prefix counts as one, and a watchpoint is not reported while
 *   the thread is at such an instruction, where the processor is imprecise. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/trace.h"

#include "sim/base/memory.h"
#include "sim/servers/linux/host/control.h"
#include "sim/servers/linux/process/layout.h"

#include <assert.h>
#include <errno.h>
#include <stddef.h>
#include <sys/mman.h>

enum { INT3 = 0xcc, INSTRUCTION_BYTES_MAX = 15 };
enum { DEBUG_STATUS = 6, DEBUG_CONTROL = 7 };
/* A tick after so many traps is mostly their cost. Only a few such ticks count towards the limit on
 * computing, which is enough for the search for spin loops. A thread that must arrive has a minute. */
enum { HEAVY_TRAPS = 16, HEAVY_TICKS_FREE = 8, HEAVY_TICK_SHARE = 64, ARRIVAL_TICKS_MAX = 6000 };

struct insertion {
    uint64_t address;
    uint8_t original;
};

static struct {
    struct linux_tracee *tracee;
    struct linux_context *context;
    struct linux_probe *probe;
    void (*moved)(uint32_t watch_bits);
    bool is_leaving; /* It must execute the instruction at `address` by a step. */
    uint64_t address;
    uint32_t pending_bits;
    struct linux_watchpoint armed[LINUX_WATCH_COUNT_MAX]; /* From the last debug register downwards. */
    uint32_t armed_count;
    bool has_lost_watch;
    uint32_t trap_count; /* Since the last tick. */
    uint32_t heavy_tick_count;
    uint32_t held_tick_count;
} trace;

static struct insertion *insertions;
static uint32_t insertion_count, insertion_capacity;

/* --- breakpoints --- */

/* Replaces the byte if it equals `expected`, or if that is negative. Returns the old byte, or -1. */
static int exchange_byte(uint64_t address, int expected, uint8_t byte)
{
    void *aligned = (void *)(address & ~UINT64_C(7));
    uint8_t word[8];
    errno = 0;
    base_store_u64(word, (uint64_t)ptrace(PTRACE_PEEKTEXT, trace.tracee->pid, aligned, NULL));
    int old = word[address % 8];
    word[address % 8] = byte;
    return errno == 0 && (expected < 0 || old == expected) &&
                   ptrace(PTRACE_POKETEXT, trace.tracee->pid, aligned, (void *)base_load_u64(word)) == 0
               ? old
               : -1;
}

static bool is_inserted(uint64_t address)
{
    for (uint32_t i = 0; i < insertion_count; i++) {
        if (insertions[i].address == address) {
            return true;
        }
    }
    return false;
}

static bool insert(uint64_t address)
{
    const struct linux_region *region = linux_layout_find(trace.tracee->layout, address);
    bool is_code = region && (region->protection & PROT_EXEC) && !region->is_shared;
    int original = is_code && !is_inserted(address) ? exchange_byte(address, -1, INT3) : -1;
    if (original >= 0) {
        insertions = sim_grow(insertions, &insertion_capacity, insertion_count + 1, sizeof *insertions);
        insertions[insertion_count++] = (struct insertion){address, (uint8_t)original};
    }
    return original >= 0;
}

/* A program that generates code may have overwritten one. */
static void remove_all(void)
{
    for (; insertion_count > 0; insertion_count--) {
        const struct insertion *last = &insertions[insertion_count - 1];
        (void)exchange_byte(last->address, INT3, last->original);
    }
}

static bool is_break(uint64_t address)
{
    for (uint32_t i = 0; i < trace.probe->break_count; i++) {
        if (trace.probe->breaks[i] == address) {
            return true;
        }
    }
    return false;
}

/* --- watchpoints --- */

static void *debug_register(size_t slot)
{
    return (void *)(offsetof(struct user, u_debugreg) + slot * sizeof(uint64_t));
}

static bool is_armed(const struct linux_watchpoint *watches, uint32_t count)
{
    bool is_same = count == trace.armed_count;
    for (uint32_t i = 0; is_same && i < count; i++) {
        is_same = watches[i].address == trace.armed[i].address && watches[i].size == trace.armed[i].size &&
                  watches[i].on_read == trace.armed[i].on_read;
    }
    return is_same;
}

/* Intel's manual, volume 3, "Debug Control Register (DR7)". Marked loops keep the first registers. */
static void arm(const struct linux_watchpoint *watches, uint32_t count)
{
    static_assert((int)LINUX_WATCH_COUNT_MAX == (int)LINUX_LOOP_COUNT_MAX, "both are the debug registers");
    pid_t pid = trace.tracee->pid;
    uint32_t mark_count = trace.tracee->marked.count;
    if (count > LINUX_WATCH_COUNT_MAX - mark_count) {
        trace.has_lost_watch = true;
        count = LINUX_WATCH_COUNT_MAX - mark_count;
    }
    if (is_armed(watches, count)) {
        return;
    }
    uint64_t control = 0x55 & ((UINT64_C(1) << 2 * mark_count) - 1);
    bool is_set = ptrace(PTRACE_POKEUSER, pid, debug_register(DEBUG_CONTROL), (void *)control) == 0;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t slot = LINUX_WATCH_COUNT_MAX - 1 - i;
        uint64_t length = watches[i].size == 8 ? 2 : watches[i].size - 1;
        assert(watches[i].size <= 8 && watches[i].address % watches[i].size == 0);
        is_set &= ptrace(PTRACE_POKEUSER, pid, debug_register(slot), (void *)watches[i].address) == 0;
        control |= UINT64_C(1) << 2 * slot | (length << 2 | (watches[i].on_read ? 3 : 1)) << (16 + 4 * slot);
        trace.armed[i] = watches[i];
    }
    if (count > 0) {
        is_set &= ptrace(PTRACE_POKEUSER, pid, debug_register(DEBUG_CONTROL), (void *)control) == 0;
        trace.has_lost_watch |= !is_set;
    }
    trace.armed_count = count;
}

/* After a debug exception. */
static uint32_t read_watch_bits(void)
{
    uint32_t bits = 0;
    long status = trace.armed_count == 0
                      ? 0
                      : ptrace(PTRACE_PEEKUSER, trace.tracee->pid, debug_register(DEBUG_STATUS), NULL);
    for (uint32_t i = 0; i < trace.armed_count; i++) {
        bits |= (uint32_t)(status >> (LINUX_WATCH_COUNT_MAX - 1 - i) & 1) << i;
    }
    return bits;
}

/* --- instructions --- */

struct instruction {
    bool is_call;
    bool repeats;
    uint32_t size; /* If it must not run with the trap flag, and is no call; otherwise 0. */
};

static struct instruction decode(uint64_t address)
{
    static const char prefixes[] = "\x26\x2e\x36\x3e\x64\x65\x66\x67\xf0\xf2\xf3";
    uint8_t code[INSTRUCTION_BYTES_MAX + 1] = {0};
    uint32_t at = 0;
    bool has_rep = false;
    (void)linux_tracee_read(trace.tracee, address, code, INSTRUCTION_BYTES_MAX);
    for (; at + 1 < INSTRUCTION_BYTES_MAX &&
           (code[at] >> 4 == 4 || memchr(prefixes, code[at], sizeof prefixes - 1));
         at++) {
        has_rep |= code[at] == 0xf2 || code[at] == 0xf3;
    }
    bool repeats = has_rep && code[at] >= 0xa4 && code[at] <= 0xaf && (code[at] & 0xfe) != 0xa8;
    return (struct instruction){.is_call = (code[at] | code[at + 1] << 8) == LINUX_SYSCALL_OPCODE,
                                .repeats = repeats,
                                .size = repeats || (code[at] & 0xfe) == 0x9c ? at + 1 : 0};
}

/* --- running --- */

enum outcome {
    OUTCOME_MOVED,   /* It has completed a step, or has reached a breakpoint. */
    OUTCOME_WATCHED, /* It has hit a watchpoint while running freely. */
    OUTCOME_FOREIGN  /* The stop is the caller's. */
};

/* Updates the registers, unless the stop is foreign. */
static enum outcome run(enum __ptrace_request how, struct user_regs_struct *registers)
{
    struct linux_tracee *tracee = trace.tracee;
    siginfo_t fault;
    if (linux_control_resume_plainly(tracee, how) != SIGTRAP || !linux_control_is_fault(tracee, &fault)) {
        return OUTCOME_FOREIGN;
    }
    trace.trap_count++;
    linux_control_get_registers(tracee, registers);
    if (fault.si_code == SI_KERNEL) {
        if (!is_inserted(registers->rip - 1)) {
            return OUTCOME_FOREIGN;
        }
        registers->rip--;
        (void)ptrace(PTRACE_SETREGS, tracee->pid, NULL, registers);
        return OUTCOME_MOVED;
    }
    uint32_t bits = read_watch_bits();
    trace.pending_bits |= bits;
    if (how == PTRACE_SYSEMU_SINGLESTEP && fault.si_code == TRAP_TRACE) {
        return OUTCOME_MOVED;
    }
    /* A mark comes before its instruction. The caller hears of it when the thread leaves. */
    bool is_new_mark = fault.si_code == TRAP_HWBKPT && !trace.is_leaving && is_break(registers->rip);
    if (bits == 0 && !is_new_mark) {
        return OUTCOME_FOREIGN;
    }
    if (linux_loop_is_marked(tracee, registers->rip)) {
        (void)ptrace(PTRACE_SETREGS, tracee->pid, NULL, registers); /* Without the resume flag. */
    }
    return bits == 0 ? OUTCOME_MOVED : OUTCOME_WATCHED;
}

static enum outcome run_freely(struct user_regs_struct *registers)
{
    for (uint32_t i = 0; i < trace.probe->break_count; i++) {
        if (!linux_loop_is_marked(trace.tracee, trace.probe->breaks[i])) {
            (void)insert(trace.probe->breaks[i]);
        }
    }
    enum outcome outcome = run(PTRACE_SYSEMU, registers);
    remove_all();
    return outcome;
}

static enum outcome step(struct user_regs_struct *registers)
{
    struct instruction instruction = decode(registers->rip);
    uint64_t next = registers->rip + instruction.size;
    /* The mark of the next instruction would count a pass before the breakpoint, and another after it. */
    bool runs = instruction.is_call ||
                (instruction.size > 0 && !linux_loop_is_marked(trace.tracee, next) && insert(next));
    enum outcome outcome;
    do {
        outcome = run(runs ? PTRACE_SYSEMU : PTRACE_SYSEMU_SINGLESTEP, registers);
    } while (outcome == OUTCOME_WATCHED || (runs && trace.tracee->event == LINUX_TICK_SIGNAL));
    remove_all();
    return outcome;
}

static void follow_probe(uint64_t address)
{
    arm(trace.probe->watches, trace.probe->watch_count);
    trace.address = address;
    trace.is_leaving = trace.probe->steps || trace.pending_bits != 0 || is_break(address);
}

/* The thread has executed at least one instruction since the last call. */
static void arrive(const struct user_regs_struct *registers)
{
    struct linux_tracee *tracee = trace.tracee;
    uint32_t bits = trace.pending_bits != 0 && !decode(registers->rip).repeats ? trace.pending_bits : 0;
    assert(insertion_count == 0);
    trace.pending_bits &= ~bits;
    if (bits != 0 || trace.probe->steps || is_break(registers->rip)) {
        uint64_t stop_count = tracee->arena->stop_count;
        trace.context->registers = *registers;
        tracee->is_traced = false;
        trace.moved(bits);
        tracee->is_traced = true;
        if (tracee->arena->stop_count != stop_count) { /* It has been forked. */
            struct user_regs_struct restored = *registers;
            restored.orig_rax = UINT64_MAX;
            (void)ptrace(PTRACE_SETREGS, tracee->pid, NULL, &restored);
        }
    }
    follow_probe(registers->rip);
}

static bool is_tick_hidden(void)
{
    bool is_heavy = trace.trap_count >= HEAVY_TRAPS;
    trace.trap_count = 0;
    if (trace.probe->must_arrive && trace.held_tick_count++ < ARRIVAL_TICKS_MAX) {
        return true;
    }
    return is_heavy && ++trace.heavy_tick_count > HEAVY_TICKS_FREE &&
           trace.heavy_tick_count % HEAVY_TICK_SHARE != 0;
}

int linux_trace_resume(struct linux_tracee *tracee, bool is_step)
{
    assert(tracee == trace.tracee);
    assert(tracee->is_unpatched);
    struct user_regs_struct registers = {0};
    if (is_step || trace.is_leaving) {
        linux_control_get_registers(tracee, &registers);
        /* The caller has emulated an instruction, or a tick came just before a breakpoint. */
        if (trace.is_leaving ? registers.rip != trace.address : is_break(registers.rip)) {
            arrive(&registers);
        }
    }
    for (;;) {
        bool steps = is_step || trace.is_leaving;
        if ((steps ? step(&registers) : run_freely(&registers)) != OUTCOME_FOREIGN) {
            arrive(&registers);
            if (is_step) {
                return tracee->event = SIGTRAP;
            }
        } else if (tracee->event != LINUX_TICK_SIGNAL || !is_tick_hidden()) {
            return tracee->event;
        }
    }
}

void linux_trace_begin(struct linux_tracee *tracee, struct linux_context *context, struct linux_probe *probe,
                       void (*moved)(uint32_t watch_bits))
{
    assert(!trace.tracee);
    assert(!tracee->is_ahead);
    linux_trace_forget();
    trace.tracee = tracee;
    trace.context = context;
    trace.probe = probe;
    trace.moved = moved;
    tracee->is_traced = true;
    follow_probe(context->registers.rip);
}

bool linux_trace_end(void)
{
    bool has_lost_watch = trace.has_lost_watch;
    assert(insertion_count == 0);
    arm(NULL, 0);
    trace.tracee->is_traced = false;
    linux_trace_forget();
    return !has_lost_watch;
}

void linux_trace_forget(void)
{
    assert(!trace.tracee || !trace.tracee->is_traced);
    memset(&trace, 0, sizeof trace);
}

/* --- reading --- */

size_t linux_tracee_peek(struct linux_tracee *tracee, uint64_t address, void *bytes, size_t size)
{
    const struct linux_tracee *recorder = tracee->arena->recorder;
    tracee->arena->recorder = NULL;
    size = linux_tracee_read(tracee, address, bytes, size);
    tracee->arena->recorder = recorder;
    for (uint32_t i = 0; i < tracee->breakpoints.count; i++) {
        const struct linux_breakpoint *lasting = &tracee->breakpoints.lasting[i];
        if (lasting->address - address < size) {
            ((uint8_t *)bytes)[lasting->address - address] = lasting->original;
        }
    }
    for (uint32_t i = 0; i < tracee->breakpoints.switched_count; i++) {
        const struct linux_breakpoint *switched = &tracee->breakpoints.switched[i];
        if (!switched->is_off && switched->address - address < size) {
            ((uint8_t *)bytes)[switched->address - address] = switched->original;
        }
    }
    return size;
}

void linux_tracee_peek_vectors(struct linux_tracee *tracee, const struct linux_context *context,
                               uint8_t fxsave[512])
{
    struct linux_context current = *context;
    if (tracee->loaded == context) {
        linux_control_get_vectors(tracee, &current);
    }
    memcpy(fxsave, current.vectors, sizeof(struct user_fpregs_struct));
}
