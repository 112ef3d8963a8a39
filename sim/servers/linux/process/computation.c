/* A meter advances the page's clock inside the process, as a clock read does, so it costs no stop. It replaces the
 * instructions that set up the function's frame by a jump. Go's register ABI leaves r12, r13 and the flags free there, and
 * has the first argument in rax. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/computation.h"

#include "sim/servers/linux/host/addresses.h"

#include <sys/mman.h>

/* On the reference processor, in picoseconds. A call includes the program's own work between two calls. */
enum { CALL_PS = 5000000, WAIT_PS = 35000000, BYTE_PS = 1000 };

static const struct {
    const char *name;
    uint32_t call_ps;
    uint32_t argument_ps; /* For each unit of its first argument. */
    bool is_yield;        /* Is not scaled, and never free with linux_options.meters_yields. */
} metered[] = {
    /* Allocations stand for the code around them, and for the garbage collector. */
    {"runtime.mallocgc", 250000, 400, false},
    /* bcrypt is made to be slow, and does nothing else that could be counted. */
    {"golang.org/x/crypto/blowfish.ExpandKey", 27000000, 0, false},
    /* With several processors, a goroutine may yield in a loop until one on another thread has run. */
    {"runtime.gosched_m", 1000000, 0, true},
};

/* The scheduler makes the calls of a machine that never waits ever more expensive, to get through idle loops. Real work
 * holds its count here: below that, but high enough for Go's monitor to preempt goroutines. */
enum { WORKING_CALLS = 1024 };

/* Without a speed, a thread may enter metered functions so often between two waits before that takes time. This is about
 * 30 ms of work, which a server that only handles requests does not reach. */
enum { FREE_PASSES = 1 << 17, REFERENCE_THOUSANDTHS = 1000 };

enum { SCALE_BITS = 20, SLOWDOWN_THOUSANDTHS_MAX = 10000000 };
enum { METER_BYTES = 128, JUMP_BYTES = 5, JUMP_OPCODE = 0xe9, PROLOGUE_BYTES = 16 };

/* Turns picoseconds on the reference processor into nanoseconds on this one, with SCALE_BITS of fraction. */
static uint64_t scale_of(uint64_t work_thousandths)
{
    return (linux_min(work_thousandths, SLOWDOWN_THOUSANDTHS_MAX) << SCALE_BITS) / 1000000;
}

static uint64_t scaled_ns(const struct linux_kernel *kernel, uint64_t work_ps)
{
    return work_ps * scale_of(kernel->behaviour.work_thousandths) >> SCALE_BITS;
}

void linux_computation_prepare(const struct linux_thread *thread)
{
    const struct linux_kernel *kernel = thread->kernel;
    struct linux_page *page = kernel->arena.page;
    if (linux_computation_is_on(kernel)) {
        page->work_scale = scale_of(kernel->behaviour.work_thousandths);
        page->free_passes = 0;
        page->call_cost_ns += scaled_ns(kernel, CALL_PS);
    } else {
        page->work_scale = scale_of(REFERENCE_THOUSANDTHS);
        page->free_passes = FREE_PASSES - (int64_t)thread->used_free_passes;
    }
}

void linux_computation_note_stretch(struct linux_thread *thread)
{
    int64_t left = thread->kernel->arena.page->free_passes;
    thread->used_free_passes = FREE_PASSES;
    if (left > 0 && left <= FREE_PASSES) {
        thread->used_free_passes -= (uint32_t)left;
    }
}

static void charge(struct linux_thread *thread, uint64_t work_ps)
{
    uint64_t cost_ns = scaled_ns(thread->kernel, work_ps);
    thread->kernel->scheduler.owed_ns += cost_ns;
    thread->process->cpu_ns += cost_ns;
}

void linux_computation_note_bytes(struct linux_thread *thread, uint64_t size)
{
    struct linux_scheduler *scheduler = &thread->kernel->scheduler;
    if (linux_computation_is_on(thread->kernel)) {
        charge(thread, size * BYTE_PS);
        scheduler->busy_calls = linux_min(scheduler->busy_calls, WORKING_CALLS);
    }
}

void linux_computation_note_wait(struct linux_thread *thread)
{
    thread->used_free_passes = 0;
    if (linux_computation_is_on(thread->kernel) && !thread->is_retry && !thread->is_go_monitor) {
        charge(thread, WAIT_PS);
    }
}

/* --- meters --- */

/* How many bytes of whole instructions make room for a jump, and can run anywhere. 0 for an unknown prologue. */
static size_t movable_size(const uint8_t code[PROLOGUE_BYTES])
{
    static const struct {
        const char *start;
        size_t size;
    } known[] = {
        {"\x55", 1},             /* push %rbp */
        {"\x48\x89\xe5", 3},     /* mov %rsp, %rbp */
        {"\x48\x83\xec", 4},     /* sub $byte, %rsp */
        {"\x48\x83\xc4", 4},     /* add $-128, %rsp */
        {"\x48\x81\xec", 7},     /* sub $long, %rsp */
        {"\x48\x89\x6c\x24", 5}, /* mov %rbp, byte(%rsp) */
    };
    size_t size = 0;
    for (size_t i = 0; i < sizeof known / sizeof known[0] && size < JUMP_BYTES; i++) {
        if (memcmp(code + size, known[i].start, strlen(known[i].start)) == 0) {
            size += known[i].size;
        }
    }
    return size >= JUMP_BYTES ? size : 0;
}

static void write_jump(uint8_t *code, uint64_t from, uint64_t to)
{
    code[0] = JUMP_OPCODE;
    base_store_u32(code + 1, (uint32_t)(to - from - JUMP_BYTES));
}

/* Expects the page's address in r12. Returns the end of the code. */
static uint8_t *write_charge(uint8_t *at, size_t slot, uint64_t site)
{
    static_assert(offsetof(struct linux_page, clock_ns) == 0, "see the operands below");
    static_assert(offsetof(struct linux_page, clock_limit_ns) == 16, "see the operands below");
    static_assert(offsetof(struct linux_page, work_scale) == 24, "see the operands below");
    at = mempcpy(at, "\x4d\x8b\x2c\x24", 4);                /* mov (%r12), %r13 */
    at = mempcpy(at, "\x4d\x3b\x6c\x24\x10", 5);            /* cmp 16(%r12), %r13 */
    at = mempcpy(mempcpy(at, "\x72\x09\xcc", 3), &site, 8); /* jb 1f; int3; .quad site; 1: */

    if (metered[slot].is_yield) {
        const uint32_t cost_ns = metered[slot].call_ps / 1000;
        return mempcpy(mempcpy(at, "\x49\x81\x04\x24", 4), &cost_ns, 4); /* addq $ns, (%r12) */
    }

    at = mempcpy(mempcpy(at, "\x4c\x69\xe8", 3), &metered[slot].argument_ps, 4); /* imul $ps, %rax, %r13 */
    at = mempcpy(mempcpy(at, "\x49\x81\xc5", 3), &metered[slot].call_ps, 4);     /* add $ps, %r13 */
    at = mempcpy(at, "\x4d\x0f\xaf\x6c\x24\x18", 6);                             /* imul 24(%r12), %r13 */
    at = mempcpy(mempcpy(at, "\x49\xc1\xed", 3), &(uint8_t){SCALE_BITS}, 1);     /* shr $bits, %r13 */
    return mempcpy(at, "\x4d\x01\x2c\x24", 4);                                   /* add %r13, (%r12) */
}

/* Returns the end of the code. */
static uint8_t *write_meter(const struct linux_kernel *kernel, uint8_t *at, size_t slot, uint64_t site)
{
    static_assert(offsetof(struct linux_page, free_passes) == 32, "see the operands below");
    const uint64_t page = LINUX_PAGE_ADDRESS;
    at = mempcpy(mempcpy(at, "\x49\xbc", 2), &page, 8); /* movabs $page, %r12 */
    if (metered[slot].is_yield && kernel->options.meters_yields) {
        return write_charge(at, slot, site);
    }

    uint8_t *charge_start = mempcpy(at, "\x49\xff\x4c\x24\x20\x79\x00", 7); /* decq 32(%r12); jns end */
    uint8_t *end = write_charge(charge_start, slot, site);
    assert(end - charge_start <= INT8_MAX);
    charge_start[-1] = (uint8_t)(end - charge_start);
    return end;
}

static void install_meter(const struct linux_kernel *kernel, struct linux_tracee *tracee, size_t slot,
                          uint64_t site, uint64_t address)
{
    uint8_t prologue[PROLOGUE_BYTES] = {0};
    (void)linux_tracee_read(tracee, site, prologue, sizeof prologue);
    size_t size = movable_size(prologue);
    if (size == 0 || site - address > INT32_MAX) {
        return;
    }

    uint8_t code[METER_BYTES] = {0};
    uint8_t *end = mempcpy(write_meter(kernel, code, slot, site), prologue, size);
    assert(end + JUMP_BYTES <= code + sizeof code);
    write_jump(end, address + (uint64_t)(end - code), site + size);
    write_jump(prologue, site, address);
    if (linux_tracee_poke(tracee, address, code, sizeof code)) {
        (void)linux_tracee_poke(tracee, site, prologue, sizeof prologue);
    }
}

void linux_computation_meter(struct linux_kernel *kernel, struct linux_memory *memory, const char *host_path,
                             uint64_t bias)
{
    if (!kernel->host.find_go_function) {
        return;
    }

    uint64_t area = bias == 0 ? LINUX_METERS_LOW : LINUX_METERS_MIDDLE;
    const uint64_t arguments[6] = {area, PAGE_SIZE, PROT_READ | PROT_EXEC,
                                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE};
    bool is_mapped = false;
    for (size_t slot = 0; slot < sizeof metered / sizeof metered[0]; slot++) {
        uint64_t site = kernel->host.find_go_function(kernel->host.context, host_path, metered[slot].name);
        is_mapped = is_mapped || (site != 0 && linux_memory_map(memory, arguments) == (int64_t)area);
        if (site != 0 && is_mapped) {
            install_meter(kernel, memory->tracee, slot, bias + site, area + slot * METER_BYTES);
        }
    }
}

bool linux_computation_take_fault(struct linux_thread *thread, const siginfo_t *fault)
{
    struct user_regs_struct *registers = &thread->context.registers;
    uint64_t area = registers->rip & PAGE_MASK;
    bool is_in_meter = area == LINUX_METERS_LOW || area == LINUX_METERS_MIDDLE;
    if (fault->si_signo != SIGTRAP || !is_in_meter) {
        return false;
    }

    /* The thread goes back to the function, so that a signal handler finds it in code that Go knows. */
    (void)linux_tracee_read(linux_tracee_of(thread), registers->rip, &registers->rip, sizeof registers->rip);
    thread->kernel->scheduler.slice_calls = 0;
    thread->kernel->scheduler.busy_calls = WORKING_CALLS;
    if (thread->polling.streak == 0) { /* The thread works between its reads of the clock. */
        thread->polling.used_allowance = 0;
    }
    return true;
}
