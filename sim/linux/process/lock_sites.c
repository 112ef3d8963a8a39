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

/* The sites of one process. Its tracee borrows the breakpoints, by which it finds the table again. */
struct table {
    struct table *next;
    struct linux_lock_program program;
    struct site *sites;
    struct linux_breakpoint *breakpoints;
};

struct linux_lock_sites {
    struct table *tables;
    struct table *attached;      /* May be NULL. */
    struct linux_tracee *tracee; /* Of that table, as of the last attachment. */
    linux_process_visitor watcher;
    void *watcher_context;
};

static struct linux_lock_sites *lock_sites_of(struct linux_kernel *kernel)
{
    if (!kernel->lock_sites) {
        kernel->lock_sites = sim_allocate(sizeof *kernel->lock_sites);
    }
    return kernel->lock_sites;
}

static struct linux_tracee *user_of(const struct linux_kernel *kernel, const struct table *table)
{
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->memory &&
            linux_tracee_breakpoints(process->memory->tracee)->switched == table->breakpoints) {
            return process->memory->tracee;
        }
    }
    return NULL;
}

static void free_table(struct linux_lock_sites *all, struct table **link)
{
    struct table *table = *link;
    *link = table->next;
    if (all->attached == table) {
        all->attached = NULL;
    }
    free(table->sites);
    free(table->breakpoints);
    free(table);
}

void linux_lock_sites_free(struct linux_kernel *kernel)
{
    while (kernel->lock_sites && kernel->lock_sites->tables) {
        free_table(kernel->lock_sites, &kernel->lock_sites->tables);
    }
    free(kernel->lock_sites);
}

static struct table *find_table(const struct linux_lock_sites *all, struct linux_tracee *tracee)
{
    struct table *table = all->tables;
    while (table && table->breakpoints != linux_tracee_breakpoints(tracee)->switched) {
        table = table->next;
    }
    return table;
}

static struct table *table_of(struct linux_kernel *kernel, struct linux_tracee *tracee,
                              const struct linux_lock_program *program)
{
    struct linux_lock_sites *all = lock_sites_of(kernel);
    struct table *table = find_table(all, tracee);
    assert(program->count > 0);
    if (table) {
        return table;
    }

    for (struct table **link = &all->tables; *link;) {
        if (user_of(kernel, *link)) {
            link = &(*link)->next;
        } else {
            free_table(all, link);
        }
    }

    table = sim_allocate(sizeof *table);
    *table = (struct table){.next = all->tables,
                            .program = *program,
                            .sites = sim_allocate(program->count * sizeof *table->sites),
                            .breakpoints = sim_allocate(program->count * sizeof *table->breakpoints)};
    all->tables = table;

    struct linux_breakpoints *own = linux_tracee_breakpoints(tracee);
    for (uint32_t slot = 0; slot < program->count; slot++) {
        table->breakpoints[slot] = (struct linux_breakpoint){.address = own->bias + program->addresses[slot],
                                                             .slot = slot,
                                                             .is_off = true};
    }
    own->switched = table->breakpoints;
    own->switched_count = program->count;
    return table;
}

static void hold(struct table *table, struct linux_tracee *tracee, uint32_t slot, uint64_t hold_ns,
                 uint32_t times)
{
    assert(slot < table->program.count);
    table->sites[slot].hold_ns = hold_ns;
    table->sites[slot].holds_left = times;
    linux_tracee_switch(tracee, &table->breakpoints[slot], true);
}

/* --- the attached process --- */

bool linux_lock_sites_attach(struct linux_kernel *kernel, const struct linux_lock_program *program)
{
    struct linux_lock_sites *all = lock_sites_of(kernel);
    uint64_t wanted = base_hash_bytes(0, base_bytes_of(program->host_path));
    all->tracee = all->attached ? user_of(kernel, all->attached) : NULL;
    if (all->tracee) {
        return linux_tracee_breakpoints(all->tracee)->program == wanted;
    }

    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->memory && linux_tracee_breakpoints(process->memory->tracee)->program == wanted) {
            all->tracee = process->memory->tracee;
            all->attached = table_of(kernel, all->tracee, program);
            return true;
        }
    }
    return false;
}

bool linux_lock_site_poll(struct linux_kernel *kernel, uint32_t slot)
{
    struct table *table = kernel->lock_sites->attached;
    assert(slot < table->program.count);
    bool is_passed = table->sites[slot].is_passed;
    table->sites[slot].is_passed = false;
    linux_tracee_switch(kernel->lock_sites->tracee, &table->breakpoints[slot], true);
    return is_passed;
}

void linux_lock_site_hold(struct linux_kernel *kernel, uint32_t slot, uint64_t hold_ns, uint32_t times)
{
    hold(kernel->lock_sites->attached, kernel->lock_sites->tracee, slot, hold_ns, times);
}

/* --- any number of processes --- */

void linux_lock_sites_visit(struct linux_kernel *kernel, linux_process_visitor visit, void *context)
{
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        struct linux_node node;
        if (!process->memory || process->is_borrowing ||
            linux_resolve(kernel, NULL, "/", process->program, LINUX_FOLLOW, &node) < 0) {
            continue;
        }
        struct linux_tracee *tracee = process->memory->tracee;
        if (linux_tracee_breakpoints(tracee)->program == base_hash_bytes(0, base_bytes_of(node.host_path))) {
            visit(context, tracee, node.host_path);
        }
    }
}

void linux_lock_sites_watch(struct linux_kernel *kernel, linux_process_visitor visit, void *context)
{
    lock_sites_of(kernel)->watcher = visit;
    lock_sites_of(kernel)->watcher_context = context;
}

void linux_lock_sites_arm(struct linux_kernel *kernel, struct linux_tracee *tracee, const char *host_path)
{
    if (kernel->lock_sites && kernel->lock_sites->watcher) {
        kernel->lock_sites->watcher(kernel->lock_sites->watcher_context, tracee, host_path);
    }
}

void linux_lock_site_hold_in(struct linux_kernel *kernel, struct linux_tracee *process,
                             const struct linux_lock_program *program, uint32_t slot, uint64_t hold_ns,
                             uint32_t times)
{
    hold(table_of(kernel, process, program), process, slot, hold_ns, times);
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

static void yield(struct linux_thread *thread, const struct table *table, uint64_t return_address)
{
    struct linux_tracee *tracee = linux_tracee_of(thread);
    struct user_regs_struct *registers = &thread->context.registers;
    registers->rsp -= sizeof return_address;
    (void)linux_tracee_write(tracee, registers->rsp, &return_address, sizeof return_address);
    registers->rip = linux_tracee_breakpoints(tracee)->bias + table->program.yield_address;
    linux_deschedule(thread, ROUND_NS);
}

static void maybe_begin_hold(struct linux_thread *thread, const struct table *table, uint32_t slot)
{
    struct site *site = &table->sites[slot];
    if (site->goroutine != 0 || site->holds_left == 0 || !has_room_to_yield(thread)) {
        return;
    }
    site->holds_left--;
    if (table->program.will_hold(table->program.context, table->program.sites, slot, site->hold_ns)) {
        site->goroutine = thread->context.registers.r14;
        site->until_ns = thread->kernel->clock_ns + site->hold_ns;
    }
}

void linux_lock_site_reached(struct linux_thread *thread, uint32_t slot)
{
    struct table *table = find_table(thread->kernel->lock_sites, linux_tracee_of(thread));
    assert(table);
    struct linux_breakpoint *breakpoint = &table->breakpoints[slot];
    struct site *site = &table->sites[slot];
    assert(!breakpoint->is_off);
    site->is_passed = true;

    maybe_begin_hold(thread, table, slot);
    if (site->goroutine == thread->context.registers.r14) {
        if (thread->kernel->clock_ns < site->until_ns) {
            yield(thread, table, breakpoint->address);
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
