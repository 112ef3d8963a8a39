/* The sites in a process's code. A site has a breakpoint only while a pass is to be noted or may be held, so a busy site
 * costs no more than a rare one.
 *
 * A held thread sleeps before the site's instruction. To hold a goroutine, the kernel does what Go's own signal handler does
 * to preempt it: it makes the thread call runtime.asyncPreempt, which saves all registers, lets other goroutines run, and
 * returns to the breakpoint. That repeats until the hold is over. A long hold parks the goroutine instead (go_parking.c).
 * Either way, the program does nothing that it could not do on a busy machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/holds.h"

#include "core/base/hash.h"
#include "sim/servers/linux/host/elf_file.h"

#include <sys/mman.h>

/* A held goroutine stays runnable. Its thread pauses for a round, or it would spin. */
enum { ROUND_NS = 400000 };
/* Go guarantees that asyncPreempt needs no more stack than this. */
enum { YIELD_STACK_BYTES = 800 };

struct linux_lock_site {
    struct linux_site_state state;
    uint64_t yield_address; /* In the process. */
    uint64_t bias;
    struct linux_go_parking parking;
    bool is_resting;
};

/* --- the table of a process --- */

struct linux_process_sites *linux_process_sites_of(struct linux_memory *memory)
{
    if (!memory->sites) {
        memory->sites = sim_allocate(sizeof *memory->sites);
    }
    return memory->sites;
}

static void publish(struct linux_memory *memory)
{
    struct linux_breakpoints *own = linux_tracee_breakpoints(memory->tracee);
    own->switched = memory->sites->count > 0 ? memory->sites->breakpoints : NULL;
    own->switched_count = memory->sites->count;
}

static void reserve(struct linux_process_sites *table, uint32_t count)
{
    table->sites = sim_grow(table->sites, &table->site_capacity, count, sizeof *table->sites);
    table->breakpoints =
        sim_grow(table->breakpoints, &table->breakpoint_capacity, count, sizeof *table->breakpoints);
}

/* Moves the sites from `from` on, so that they start at `to`. */
static void shift(struct linux_process_sites *table, uint32_t from, uint32_t to)
{
    assert(from <= table->count);
    uint32_t moved = table->count - from;
    if (moved > 0) {
        memmove(table->sites + to, table->sites + from, moved * sizeof *table->sites);
        memmove(table->breakpoints + to, table->breakpoints + from, moved * sizeof *table->breakpoints);
    }
    table->count = to + moved;
}

/* The slot of the first site at or above the address. */
static uint32_t slot_from(const struct linux_process_sites *table, uint64_t address)
{
    uint32_t low = 0;
    for (uint32_t high = table->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (table->breakpoints[middle].address < address) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Adds the site if it is new, and turns its breakpoint on. */
static struct linux_lock_site *watch(const struct linux_code *code, const struct linux_code_site *wanted)
{
    struct linux_process_sites *table = linux_process_sites_of(code->process);
    uint64_t address = code->bias + wanted->address;
    uint32_t slot = slot_from(table, address);
    if (slot == table->count || table->breakpoints[slot].address != address) {
        reserve(table, table->count + 1);
        shift(table, slot, slot + 1);
        table->breakpoints[slot] = (struct linux_breakpoint){.address = address, .is_off = true};
        table->sites[slot] =
            (struct linux_lock_site){.state.description = wanted->description,
                                     .yield_address =
                                         wanted->yield_address ? code->bias + wanted->yield_address : 0,
                                     .state.is_after = wanted->is_after,
                                     .bias = code->bias,
                                     .parking = wanted->parking};
        publish(code->process);
    }

    linux_tracee_switch(code->process->tracee, &table->breakpoints[slot], true);
    return &table->sites[slot];
}

static bool needs_breakpoint(const struct linux_process_sites *table, const struct linux_site_state *state)
{
    bool awaits_pass = state->is_polled && !state->is_passed;
    return awaits_pass || state->hold.times > 0 || state->hold.is_paced ||
           linux_holds_have_waiter(table, state->description);
}

bool linux_lock_site_poll(const struct linux_code *code, const struct linux_code_site *site)
{
    struct linux_site_state *state = &watch(code, site)->state;
    bool is_passed = state->is_polled && state->is_passed;
    state->is_passed = false;
    state->is_polled = true;
    return is_passed;
}

void linux_lock_site_hold(const struct linux_code *code, const struct linux_code_site *site,
                          const struct linux_hold *hold)
{
    struct linux_site_state *state = &watch(code, site)->state;
    state->hold = *hold;
    state->is_announced = false;
}

void linux_lock_site_set_point(const struct linux_code *code, const struct linux_code_site *site,
                               bool is_point)
{
    struct linux_lock_site *own = watch(code, site);
    own->state.is_point = is_point;
    if (!is_point && !needs_breakpoint(code->process->sites, &own->state)) {
        struct linux_process_sites *table = code->process->sites;
        linux_tracee_switch(code->process->tracee, &table->breakpoints[own - table->sites], false);
    }
}

void linux_lock_sites_use_calls(const struct linux_code *code)
{
    linux_process_sites_of(code->process)->uses_calls = true;
}

void linux_lock_sites_unmap(struct linux_memory *memory, uint64_t start, uint64_t end)
{
    if (memory->sites && start < end) {
        shift(memory->sites, slot_from(memory->sites, end), slot_from(memory->sites, start));
        publish(memory);
    }
}

void linux_lock_sites_copy(struct linux_memory *memory, const struct linux_memory *parent)
{
    if (!parent->sites) {
        return;
    }

    struct linux_process_sites *table = linux_process_sites_of(memory);
    table->uses_calls = parent->sites->uses_calls;
    if (parent->sites->count == 0) {
        return;
    }
    table->count = parent->sites->count;
    reserve(table, table->count);
    memcpy(table->sites, parent->sites->sites, table->count * sizeof *table->sites);
    memcpy(table->breakpoints, parent->sites->breakpoints, table->count * sizeof *table->breakpoints);
    publish(memory);
}

void linux_lock_sites_release(struct linux_memory *memory)
{
    if (memory->sites) {
        linux_go_parking_release(memory->sites);
        free(memory->sites->sites);
        free(memory->sites->breakpoints);
        free(memory->sites->waiters);
        free(memory->sites);
        memory->sites = NULL;
    }
}

/* --- the host --- */

void linux_lock_sites_host(struct linux_kernel *kernel, const struct linux_site_host *host)
{
    if (!kernel->lock_sites) {
        kernel->lock_sites = sim_allocate(sizeof *kernel->lock_sites);
    }
    kernel->lock_sites->host = *host;
}

void linux_lock_sites_free(struct linux_kernel *kernel)
{
    if (kernel->lock_sites) {
        free(kernel->lock_sites->losses);
        free(kernel->lock_sites);
    }
}

void linux_lock_sites_load(struct linux_kernel *kernel, const struct linux_code *code)
{
    if (kernel->lock_sites) {
        kernel->lock_sites->host.loaded(kernel->lock_sites->host.context, code);
    }
}

/* Returns false unless the mapping is that of the file's code. */
static bool find_library(struct linux_code *code, uint64_t address, uint64_t offset)
{
    struct linux_elf elf;
    if (!linux_elf_read_code(&elf, code->host_path)) {
        return false;
    }
    for (const Elf64_Phdr *segment = elf.segments; segment < elf.segments + elf.header.e_phnum; segment++) {
        if (segment->p_type == PT_LOAD && (segment->p_flags & PF_X) &&
            (segment->p_offset & PAGE_MASK) == offset) {
            code->bias = address - (segment->p_vaddr & PAGE_MASK);
            return true;
        }
    }
    return false;
}

void linux_lock_sites_map(struct linux_thread *thread, const char *host_path, uint64_t address,
                          uint64_t offset)
{
    struct linux_code code = {.process = thread->process->memory, .host_path = host_path};
    if (thread->kernel->lock_sites && find_library(&code, address, offset)) {
        linux_lock_sites_load(thread->kernel, &code);
    }
}

static bool runs_host_file(const struct linux_memory *memory, const char *host_path)
{
    return linux_tracee_breakpoints(memory->tracee)->program == base_hash_bytes(0, base_bytes_of(host_path));
}

static void visit_code(struct linux_kernel *kernel, struct linux_memory *memory, const char *program,
                       linux_code_visitor visit, void *context)
{
    visit(context,
          &(struct linux_code){memory, program, linux_tracee_breakpoints(memory->tracee)->bias, true});

    for (const struct linux_origin *origin = memory->origins; origin; origin = origin->next) {
        const struct linux_region *region = linux_layout_find(&memory->layout, origin->start);
        struct linux_node node;
        if (!region || !(region->protection & PROT_EXEC) ||
            linux_resolve(kernel, NULL, "/", origin->path, LINUX_FOLLOW, &node) < 0 || node.file != 0) {
            continue;
        }

        struct linux_code code = {.process = memory, .host_path = node.host_path};
        if (!runs_host_file(memory, node.host_path) && find_library(&code, origin->start, origin->offset)) {
            visit(context, &code);
        }
    }
}

void linux_lock_sites_visit(struct linux_kernel *kernel, linux_code_visitor visit, void *context)
{
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        struct linux_node node;
        if (process->memory && !process->is_borrowing &&
            linux_resolve(kernel, NULL, "/", process->program, LINUX_FOLLOW, &node) >= 0 &&
            runs_host_file(process->memory, node.host_path)) {
            visit_code(kernel, process->memory, node.host_path, visit, context);
        }
    }
}

bool linux_lock_sites_visit_one(struct linux_kernel *kernel, const char *host_path, linux_code_visitor visit,
                                void *context)
{
    struct linux_memory *chosen = NULL;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        struct linux_memory *memory = process->memory;
        bool was_chosen = memory && memory->sites && memory->sites->is_chosen;
        if (was_chosen || (memory && !chosen && runs_host_file(memory, host_path))) {
            chosen = memory;
        }
    }
    if (!chosen || !runs_host_file(chosen, host_path)) {
        return false;
    }

    linux_process_sites_of(chosen)->is_chosen = true;
    visit_code(kernel, chosen, host_path, visit, context);
    return true;
}

void linux_passer_visit(struct linux_kernel *kernel, linux_passer_visitor visit, void *context)
{
    const struct linux_thread *thread = kernel->scheduler.current;
    struct linux_node node;
    if (!thread || linux_resolve(kernel, NULL, "/", thread->process->program, LINUX_FOLLOW, &node) < 0 ||
        !runs_host_file(thread->process->memory, node.host_path)) {
        return;
    }

    struct linux_memory *memory = thread->process->memory;
    const struct user_regs_struct *registers = &thread->context.registers;
    const struct linux_code code = {memory, node.host_path, linux_tracee_breakpoints(memory->tracee)->bias,
                                    true};
    /* The breakpoint's own byte has been executed. */
    visit(context, &code, (struct linux_passer_place){registers->rip - 1, registers->rsp});
}

bool linux_passer_read(const struct linux_kernel *kernel, uint64_t address, uint64_t *word)
{
    const struct linux_thread *thread = kernel->scheduler.current;
    assert(thread);
    return linux_tracee_read(thread->process->memory->tracee, address, word, sizeof *word) == sizeof *word;
}

/* --- resting sites --- */

static void wake_sites(struct linux_kernel *kernel, bool refills)
{
    kernel->lock_sites->has_resting = false;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        struct linux_process_sites *table = process->memory ? process->memory->sites : NULL;
        for (uint32_t slot = 0; table && slot < table->count; slot++) {
            struct linux_lock_site *site = &table->sites[slot];
            if (site->is_resting && refills) {
                linux_holds_refill(&site->state);
            }
            if (site->is_resting) {
                site->is_resting = false;
                linux_tracee_switch(process->memory->tracee, &table->breakpoints[slot], true);
            }
        }
    }
}

void linux_lock_sites_begin_burst(struct linux_kernel *kernel)
{
    if (kernel->lock_sites && linux_holds_update_window(kernel) && kernel->lock_sites->has_resting) {
        wake_sites(kernel, false);
    }
}

/* A new thread often begins a new test. */
void linux_lock_sites_see_thread(struct linux_kernel *kernel)
{
    if (kernel->lock_sites && kernel->lock_sites->has_resting) {
        wake_sites(kernel, true);
    }
}

/* --- hits --- */

/* The thread or goroutine comes back to the breakpoint. */
static void wait_at(struct linux_thread *thread, const struct linux_lock_site *site, uint64_t address,
                    uint64_t remaining_ns)
{
    struct user_regs_struct *registers = &thread->context.registers;
    if (site->yield_address == 0) {
        registers->rip = address;
        linux_deschedule(thread, remaining_ns);
        return;
    }

    if (linux_go_maybe_park(thread, &site->parking, site->bias, address, remaining_ns)) {
        return;
    }

    registers->rsp -= sizeof address;
    (void)linux_tracee_write(linux_tracee_of(thread), registers->rsp, &address, sizeof address);
    registers->rip = site->yield_address;
    linux_deschedule(thread, ROUND_NS);
}

void linux_lock_site_reached(struct linux_thread *thread, const struct linux_breakpoint *hit)
{
    struct linux_kernel *kernel = thread->kernel;
    struct linux_process_sites *table = thread->process->memory->sites;
    assert(table && hit >= table->breakpoints && hit < table->breakpoints + table->count && !hit->is_off);
    uint64_t address = hit->address;
    struct linux_lock_site *site = &table->sites[hit - table->breakpoints];
    site->state.is_passed = true;

    bool is_go = site->yield_address != 0;
    const struct linux_passer passer = {thread->process, is_go ? (uint64_t)thread->context.registers.r14
                                                               : (uint64_t)thread->tid};
    bool is_waiter = false;
    uint64_t remaining_ns = linux_holds_remaining(kernel, site->state.description, passer, &is_waiter);
    bool can_wait = !is_go || linux_go_has_stack(thread, YIELD_STACK_BYTES);
    if (!is_waiter && can_wait && site->state.is_point) {
        remaining_ns = linux_holds_pass_point(kernel, &site->state, passer);
    }

    uint32_t slot = slot_from(table, address); /* The host may have added sites. */
    struct linux_breakpoint *breakpoint = &table->breakpoints[slot];
    site = &table->sites[slot];
    struct linux_site_state *state = &site->state;
    linux_tracee_switch(linux_tracee_of(thread), breakpoint, true); /* Or it may have removed the point. */

    enum linux_pass pass = LINUX_PASS_FREE;
    if (!is_waiter && remaining_ns == 0) {
        pass = linux_holds_pass(kernel, state, passer, can_wait);
        remaining_ns = pass == LINUX_PASS_WAITS ? state->hold.hold_ns : 0;
    }
    if (remaining_ns > 0) {
        wait_at(thread, site, breakpoint->address, remaining_ns);
        return;
    }

    bool may_hold = pass != LINUX_PASS_RESTS && state->hold.times > 0;
    if (may_hold || state->is_point || linux_holds_have_waiter(table, state->description)) {
        linux_tracee_step_over(linux_tracee_of(thread), &thread->context, breakpoint);
        return;
    }
    linux_tracee_switch(linux_tracee_of(thread), breakpoint, false);
    thread->context.registers.rip = breakpoint->address;
    site->is_resting = pass == LINUX_PASS_RESTS;
    kernel->lock_sites->has_resting |= site->is_resting;
}
