/* Takes a held goroutine off its processor, so that a long hold costs no more than idling.
 *
 * A goroutine that only yields stays runnable, so its thread never rests. Here, it enters a blocking system call as far as
 * the Go runtime can tell. The runtime gives its processor to another thread, and its own thread sleeps:
 *
 *     breakpoint --linux_go_park--> entersyscallblock --> breakpoint: the thread sleeps --leave--> exitsyscall
 *                --> breakpoint: the registers are restored, and the pass goes on
 *
 * Both calls seem to come from runtime.asyncPreempt, whose frame is written below the stack pointer. The garbage collector
 * scans that frame and its caller conservatively, so it finds the pointers in the registers and needs no stack map for the
 * breakpoint's instruction. Neither function grows the stack, and the runtime moves no stack during a system call. Both
 * return into the epilogue of asyncPreempt, which returns to the breakpoint. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/holds.h"

/* Parking wakes or starts a thread. A hold up to this length is cheaper without it. */
enum { UNPARKED_HOLD_MAX_NS = 20000000 };
/* The deepest calls of the two functions need less than 400 bytes. */
enum { CALL_STACK_BYTES = 512, SAVED_BYTES_MAX = 512, SAVED_REGISTER_COUNT = 14 };

struct linux_parked {
    struct linux_parked *next;
    struct linux_go_parking code; /* Addresses in the process. */
    uint64_t address;             /* The breakpoint's address. */
    uint64_t until_ns;            /* Monotonic. */
    bool is_leaving;
    struct linux_context context; /* At the first stop there. */
};

/* From the lowest address: a return address into asyncPreempt, its saved registers, flags and frame pointer, and its own
 * return address. */
static uint64_t frame_bytes(const struct linux_go_parking *code)
{
    return code->saved_bytes + 4 * sizeof(uint64_t);
}

static void call_runtime(struct linux_thread *thread, const struct linux_parked *parked, uint64_t function)
{
    const struct user_regs_struct *saved = &parked->context.registers;
    uint64_t frame[SAVED_BYTES_MAX / sizeof(uint64_t) + 4] = {parked->code.epilogue_address,
                                                              saved->rax,
                                                              saved->rbx,
                                                              saved->rcx,
                                                              saved->rdx,
                                                              saved->rsi,
                                                              saved->rdi,
                                                              saved->r8,
                                                              saved->r9,
                                                              saved->r10,
                                                              saved->r11,
                                                              saved->r12,
                                                              saved->r13,
                                                              saved->r14,
                                                              saved->r15};
    uint64_t size = frame_bytes(&parked->code);
    uint64_t *end = frame + size / sizeof *frame;
    end[-3] = saved->eflags;
    end[-2] = saved->rbp;
    end[-1] = parked->address;

    struct user_regs_struct *registers = &thread->context.registers;
    assert(registers->rsp == saved->rsp);
    registers->rsp -= size;
    (void)linux_tracee_write(linux_tracee_of(thread), registers->rsp, frame, size);
    registers->rbp = saved->rsp - 2 * sizeof *frame;
    registers->rip = function;
}

bool linux_go_has_stack(struct linux_thread *thread, uint64_t size_bytes)
{
    /* Go keeps the goroutine in r14, and its record begins with the bounds of its stack. */
    const struct user_regs_struct *registers = &thread->context.registers;
    struct {
        uint64_t low, high;
    } stack = {0};
    (void)linux_tracee_read(linux_tracee_of(thread), registers->r14, &stack, sizeof stack);
    return registers->rsp >= stack.low + size_bytes && registers->rsp < stack.high;
}

static bool can_park(struct linux_thread *thread, const struct linux_go_parking *code)
{
    bool has_usual_frame = code->saved_bytes >= SAVED_REGISTER_COUNT * sizeof(uint64_t) &&
                           code->saved_bytes <= SAVED_BYTES_MAX && code->saved_bytes % sizeof(uint64_t) == 0;
    return code->enter_address != 0 && has_usual_frame &&
           linux_go_has_stack(thread, frame_bytes(code) + CALL_STACK_BYTES);
}

bool linux_go_maybe_park(struct linux_thread *thread, const struct linux_go_parking *code, uint64_t bias,
                         uint64_t address, uint64_t duration_ns)
{
    if (duration_ns <= UNPARKED_HOLD_MAX_NS || !can_park(thread, code)) {
        return false;
    }

    struct linux_process_sites *table = linux_process_sites_of(thread->process->memory);
    struct linux_parked *parked = sim_allocate(sizeof *parked);
    linux_tracee_unload(linux_tracee_of(thread), &thread->context);
    *parked = (struct linux_parked){.next = table->parked,
                                    .code = {.enter_address = bias + code->enter_address,
                                             .exit_address = bias + code->exit_address,
                                             .epilogue_address = bias + code->epilogue_address,
                                             .saved_bytes = code->saved_bytes},
                                    .address = address,
                                    .until_ns = thread->kernel->clock_ns + duration_ns,
                                    .context = thread->context};
    table->parked = parked;

    call_runtime(thread, parked, parked->code.enter_address);
    return true;
}

static struct linux_parked **link_to(struct linux_process_sites *table, uint64_t goroutine)
{
    struct linux_parked **link = &table->parked;
    while (*link && (*link)->context.registers.r14 != goroutine) {
        link = &(*link)->next;
    }
    return link;
}

/* The goroutine may have moved to another thread, which keeps its own thread-local storage. */
static void restore(struct linux_thread *thread, const struct linux_parked *parked)
{
    struct linux_context context = parked->context;
    assert(context.registers.rsp == thread->context.registers.rsp);
    context.registers.fs_base = thread->context.registers.fs_base;
    context.registers.gs_base = thread->context.registers.gs_base;

    linux_tracee_unload(linux_tracee_of(thread), &thread->context);
    thread->context = context;
}

bool linux_go_parking_continue(struct linux_thread *thread, uint64_t address)
{
    struct linux_process_sites *table = thread->process->memory->sites;
    if (!table) {
        return false;
    }
    struct linux_parked **link = link_to(table, thread->context.registers.r14);
    struct linux_parked *parked = *link;
    if (!parked || parked->address != address) { /* The runtime's own functions can have breakpoints too. */
        return false;
    }

    if (parked->is_leaving) {
        restore(thread, parked);
        *link = parked->next;
        free(parked);
        return false;
    }

    if (thread->kernel->clock_ns < parked->until_ns) {
        thread->context.registers.rip = address;
        linux_deschedule(thread, parked->until_ns - thread->kernel->clock_ns);
        thread->has_parked_goroutine = true;
    } else {
        parked->is_leaving = true;
        call_runtime(thread, parked, parked->code.exit_address);
    }
    return true;
}

void linux_go_unpark(struct linux_process *process, uint64_t goroutine)
{
    struct linux_parked *parked = *link_to(process->memory->sites, goroutine);
    if (!parked) {
        return;
    }

    parked->until_ns = 0;
    for (struct linux_thread *thread = process->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == process && thread->context.registers.r14 == goroutine) {
            linux_go_wake_parked(thread);
        }
    }
}

void linux_go_wake_parked(struct linux_thread *thread)
{
    if (linux_sleeps_for_goroutine(thread)) {
        thread->state = LINUX_RUNNABLE;
    }
}

void linux_go_parking_release(struct linux_process_sites *table)
{
    while (table->parked) {
        struct linux_parked *first = table->parked;
        table->parked = first->next;
        free(first);
    }
}
