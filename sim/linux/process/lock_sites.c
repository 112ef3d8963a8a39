/* A site has a breakpoint only until its next pass is noted and its holds are over, so a busy site costs no more than
 * a rare one.
 *
 * To hold a goroutine, the kernel does what Go's own signal handler does to preempt it: it makes the thread call
 * runtime.asyncPreempt, which saves all registers, lets other goroutines run, and returns to the breakpoint. That
 * repeats until the hold is over. The program thus does nothing that it could not do on a busy machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/lock_sites.h"

#include "core/base/hash.h"
#include "sim/linux/host/breakpoint.h"
#include "sim/linux/kernel.h"

/* A held goroutine stays runnable. Its thread pauses for a round, or it would spin. */
enum { ROUND_NS = 400000 };
/* Go guarantees that asyncPreempt needs no more stack than this. */
enum { YIELD_STACK_BYTES = 800 };

struct site {
    bool is_passed;
    uint32_t holds_left;
    uint64_t hold_ns;
    uint64_t goroutine; /* The one that is held, or 0. Others pass meanwhile, and so overtake it. */
    uint64_t until_ns;
};

struct linux_lock_sites {
    struct linux_lock_program program;
    struct linux_tracee *tracee; /* As of the last attachment. */
    struct site *sites;
    struct linux_breakpoint *breakpoints; /* The tracee borrows these. */
};

void linux_lock_sites_free(struct linux_kernel *kernel)
{
    if (kernel->lock_sites) {
        free(kernel->lock_sites->sites);
        free(kernel->lock_sites->breakpoints);
    }
    free(kernel->lock_sites);
}

static void adopt(struct linux_kernel *kernel, struct linux_tracee *tracee,
                  const struct linux_lock_program *program)
{
    linux_lock_sites_free(kernel);
    struct linux_lock_sites *all = kernel->lock_sites = sim_allocate(sizeof *all);
    all->program = *program;
    all->tracee = tracee;
    all->sites = sim_allocate(program->count * sizeof *all->sites);
    all->breakpoints = sim_allocate(program->count * sizeof *all->breakpoints);

    struct linux_breakpoints *own = linux_tracee_breakpoints(tracee);
    for (uint32_t slot = 0; slot < program->count; slot++) {
        all->breakpoints[slot] = (struct linux_breakpoint){.address = own->bias + program->addresses[slot],
                                                           .slot = slot,
                                                           .is_off = true};
    }
    own->switched = all->breakpoints;
    own->switched_count = program->count;
}

bool linux_lock_sites_attach(struct linux_kernel *kernel, const struct linux_lock_program *program)
{
    assert(program->count > 0);
    uint64_t wanted = base_hash_bytes(0, base_bytes_of(program->host_path));
    const struct linux_process *oldest = NULL;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        if (!process->memory) {
            continue;
        }
        const struct linux_breakpoints *own = linux_tracee_breakpoints(process->memory->tracee);
        if (own->switched) {
            kernel->lock_sites->tracee = process->memory->tracee;
            return own->program == wanted;
        }
        if (own->program == wanted && (!oldest || process->pid < oldest->pid)) {
            oldest = process;
        }
    }
    if (oldest) {
        adopt(kernel, oldest->memory->tracee, program);
    }
    return oldest != NULL;
}

bool linux_lock_site_poll(struct linux_kernel *kernel, uint32_t slot)
{
    struct linux_lock_sites *all = kernel->lock_sites;
    assert(slot < all->program.count);
    bool is_passed = all->sites[slot].is_passed;
    all->sites[slot].is_passed = false;
    linux_tracee_switch(all->tracee, &all->breakpoints[slot], true);
    return is_passed;
}

void linux_lock_site_hold(struct linux_kernel *kernel, uint32_t slot, uint64_t hold_ns, uint32_t times)
{
    struct linux_lock_sites *all = kernel->lock_sites;
    assert(slot < all->program.count);
    all->sites[slot].hold_ns = hold_ns;
    all->sites[slot].holds_left = times;
    linux_tracee_switch(all->tracee, &all->breakpoints[slot], true);
}

/* --- hits --- */

/* Go keeps the goroutine in r14, and its record begins with the bounds of its stack. */
static bool has_room_to_yield(struct linux_thread *thread)
{
    const struct user_regs_struct *registers = &thread->context.registers;
    struct {
        uint64_t low, high;
    } stack = {0};
    (void)linux_tracee_read(linux_tracee_of(thread), registers->r14, &stack, sizeof stack);
    return registers->rsp >= stack.low + YIELD_STACK_BYTES && registers->rsp < stack.high;
}

static void yield(struct linux_thread *thread, uint64_t return_address)
{
    struct linux_tracee *tracee = linux_tracee_of(thread);
    struct user_regs_struct *registers = &thread->context.registers;
    registers->rsp -= sizeof return_address;
    (void)linux_tracee_write(tracee, registers->rsp, &return_address, sizeof return_address);
    registers->rip =
        linux_tracee_breakpoints(tracee)->bias + thread->kernel->lock_sites->program.yield_address;
    linux_deschedule(thread, ROUND_NS);
}

static void maybe_begin_hold(struct linux_thread *thread, uint32_t slot)
{
    const struct linux_lock_sites *all = thread->kernel->lock_sites;
    struct site *site = &all->sites[slot];
    if (site->goroutine != 0 || site->holds_left == 0 || !has_room_to_yield(thread)) {
        return;
    }
    site->holds_left--;
    if (all->program.will_hold(all->program.context, slot, site->hold_ns)) {
        site->goroutine = thread->context.registers.r14;
        site->until_ns = thread->kernel->clock_ns + site->hold_ns;
    }
}

void linux_lock_site_reached(struct linux_thread *thread, uint32_t slot)
{
    struct linux_lock_sites *all = thread->kernel->lock_sites;
    struct linux_breakpoint *breakpoint = &all->breakpoints[slot];
    struct site *site = &all->sites[slot];
    assert(!breakpoint->is_off);
    site->is_passed = true;

    maybe_begin_hold(thread, slot);
    if (site->goroutine == thread->context.registers.r14) {
        if (thread->kernel->clock_ns < site->until_ns) {
            yield(thread, breakpoint->address);
            return;
        }
        site->goroutine = 0;
    }

    if (site->goroutine != 0 || site->holds_left > 0) {
        linux_tracee_step_over(linux_tracee_of(thread), &thread->context, breakpoint);
    } else {
        linux_tracee_switch(linux_tracee_of(thread), breakpoint, false);
        thread->context.registers.rip = breakpoint->address;
    }
}
