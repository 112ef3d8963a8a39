/* Watches the functions of programs, and holds goroutines.
 *
 * A Go function starts by comparing the stack pointer with a guard. If that fails, it calls the runtime,
 * which grows the stack or yields, and then starts again. The breakpoint is on that branch, so a call
 * counts once. To hold a goroutine, the guard is set to the value that asks it to yield, each time it
 * comes back. A long hold parks it instead (go_parking.c).
 *
 * A hold of over 20 ms is long. During a shorter one the goroutine keeps yielding, and its member notices network
 * input up to 12 ms late. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"
#include "sim/servers/linux/host/breakpoint.h"
#include "sim/servers/linux/process/holds.h"

#define GO_STACK_PREEMPT UINT64_C(0xfffffffffffffade)

/* A held goroutine stays runnable. Its thread pauses for a round, or it would spin. Rounds are longer while
 * the process has nothing else to do, except near the end of the hold. */
enum { ROUND_NS = 400000, QUIET_ROUND_NS = 2000000, ENDING_NS = 100000000 };
enum { GO_GUARD_OFFSET = 16, SHORT_JBE = 0x76, FLAGS_BELOW_OR_EQUAL = 0x41 };

struct linux_functions {
    const struct linux_coverage *coverage;
    struct linux_function watched[LINUX_BREAKPOINT_COUNT_MAX];
    uint32_t count;
};

static struct linux_functions *functions_of(struct linux_kernel *kernel)
{
    kernel->functions = kernel->functions ? kernel->functions : sim_allocate(sizeof *kernel->functions);
    return kernel->functions;
}

void linux_functions_free(struct linux_kernel *kernel)
{
    free(kernel->functions);
}

static void maybe_break(const struct linux_functions *functions, struct linux_tracee *tracee, uint32_t slot)
{
    const struct linux_breakpoints *all = linux_tracee_breakpoints(tracee);
    if (all->program == base_hash_bytes(0, base_bytes_of(functions->watched[slot].host_path))) {
        linux_tracee_break(tracee, all->bias + functions->watched[slot].address, slot);
    }
}

void linux_emulated_kernel_cover(struct linux_kernel *kernel, const struct linux_coverage *coverage)
{
    functions_of(kernel)->coverage = coverage;
}

void linux_emulated_kernel_watch_function(struct linux_kernel *kernel, const struct linux_function *function)
{
    struct linux_functions *functions = functions_of(kernel);
    for (const struct linux_function *old = functions->watched; old < functions->watched + functions->count;
         old++) {
        if (old->address == function->address && strcmp(old->host_path, function->host_path) == 0) {
            return;
        }
    }
    assert(functions->count < LINUX_BREAKPOINT_COUNT_MAX);
    functions->watched[functions->count++] = *function;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->memory) {
            maybe_break(functions, process->memory->tracee, functions->count - 1);
        }
    }
}

void linux_functions_arm(struct linux_kernel *kernel, struct linux_tracee *tracee, const char *host_path,
                         uint64_t bias)
{
    const struct linux_functions *functions = kernel->functions;
    struct linux_breakpoints *all = linux_tracee_breakpoints(tracee);
    all->program = base_hash_bytes(0, base_bytes_of(host_path));
    all->bias = bias;
    if (!functions) {
        return;
    }
    const struct linux_coverage *coverage = functions->coverage;
    while (coverage && strcmp(coverage->host_path, host_path) != 0) {
        coverage = coverage->next;
    }
    if (coverage && !linux_tracee_cover(tracee, coverage)) {
        linux_abandon(kernel, "coverage needs to write the code of %s through /proc/PID/mem", host_path);
    }
    for (uint32_t slot = 0; slot < functions->count; slot++) {
        maybe_break(functions, tracee, slot);
    }
}

/* --- hits --- */

/* Returns how long to hold the goroutine. */
static uint64_t report(struct linux_thread *thread, const struct linux_function *function)
{
    uint64_t hold_ns = 0;
    thread->kernel->scheduler.is_interrupted |=
        function->entered(function->context, function->name, &hold_ns);
    return hold_ns;
}

/* Reports the entry, unless the goroutine is only coming back from a yield. Returns how much longer it is held. */
static uint64_t remaining_hold(struct linux_thread *thread, const struct linux_function *function)
{
    const struct linux_passer passer = {thread->process, thread->context.registers.r14};
    bool is_waiter = false;
    uint64_t remaining_ns = linux_holds_remaining(thread->kernel, function->name, passer, &is_waiter);
    if (is_waiter) {
        return remaining_ns;
    }

    uint64_t hold_ns = report(thread, function);
    if (hold_ns > 0) {
        linux_holds_add_waiter(thread->kernel, function->name, passer, hold_ns);
    }
    return hold_ns;
}

static void take_stack_check(struct linux_thread *thread, const struct linux_breakpoint *breakpoint,
                             const struct linux_function *function)
{
    struct user_regs_struct *registers = &thread->context.registers;
    uint8_t code[6] = {0};
    bool is_short = breakpoint->original == SHORT_JBE;
    (void)linux_tracee_read(linux_tracee_of(thread), breakpoint->address, code, sizeof code);
    int64_t distance = is_short ? (int8_t)code[1] : (int32_t)base_load_u32(code + 2);
    uint64_t next_address = breakpoint->address + (is_short ? 2 : sizeof code);
    if (registers->eflags & FLAGS_BELOW_OR_EQUAL) {
        registers->rip = next_address + (uint64_t)distance;
        return;
    }

    uint64_t remaining_ns = remaining_hold(thread, function);
    uint64_t bias = linux_tracee_breakpoints(linux_tracee_of(thread))->bias;
    if (linux_go_maybe_park(thread, &function->parking, bias, breakpoint->address, remaining_ns)) {
        return;
    }

    registers->rip = next_address;
    if (remaining_ns > 0) {
        registers->rip += (uint64_t)distance;
        (void)linux_tracee_write(linux_tracee_of(thread), registers->r14 + GO_GUARD_OFFSET,
                                 &(uint64_t){GO_STACK_PREEMPT}, sizeof(uint64_t));
        bool is_quiet = remaining_ns > ENDING_NS && linux_go_is_quiet(thread->process);
        linux_deschedule(thread, is_quiet ? QUIET_ROUND_NS : ROUND_NS);
    }
}

bool linux_functions_take_fault(struct linux_thread *thread, const siginfo_t *fault)
{
    struct linux_tracee *tracee = linux_tracee_of(thread);
    const struct linux_breakpoint *breakpoint =
        linux_breakpoint_at(linux_tracee_breakpoints(tracee), thread->context.registers.rip - 1);
    if (!breakpoint || fault->si_signo != SIGTRAP || fault->si_code != SI_KERNEL) {
        return false;
    }
    if (linux_go_parking_continue(thread, breakpoint->address)) {
        return true;
    }
    if (breakpoint == linux_switched_at(linux_tracee_breakpoints(tracee), breakpoint->address)) {
        linux_lock_site_reached(thread, breakpoint);
        return true;
    }
    const struct linux_function *function = &thread->kernel->functions->watched[breakpoint->slot];
    if (function->is_stack_check) {
        take_stack_check(thread, breakpoint, function);
    } else {
        linux_tracee_step_over(tracee, &thread->context, breakpoint);
        (void)report(thread, function);
    }
    return true;
}
