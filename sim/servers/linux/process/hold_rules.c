/* Decides which passes of a site wait.
 *
 * A paced hold must leave a sound test able to meet its timeouts, and must not cost much in a hot loop. It therefore has
 * two limits, both per window of 100 ms. A thread loses at most 20 ms. A site is watched for 50 passes, and saves up what it
 * does not use. Neither limit is spent for good, so the last test of a suite gets holds as the first one does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/holds.h"

#include "core/base/hash.h"

enum {
    WINDOW_NS = 100000000,
    LOST_PER_WINDOW_NS = 20000000,
    PASSES_PER_WINDOW = 50,
    SAVED_PASSES_MAX = 1000
};

bool linux_holds_update_window(struct linux_kernel *kernel)
{
    struct linux_lock_sites *all = kernel->lock_sites;
    uint64_t window = kernel->clock_ns / WINDOW_NS;
    if (window == all->window) {
        return false;
    }
    all->window = window;
    all->loss_count = 0;
    return true;
}

void linux_holds_refill(struct linux_site_state *site)
{
    site->used_passes -= site->used_passes < PASSES_PER_WINDOW ? site->used_passes : PASSES_PER_WINDOW;
}

static bool take_pass(const struct linux_lock_sites *all, struct linux_site_state *site)
{
    for (; site->window < all->window && site->used_passes > 0; site->window++) {
        linux_holds_refill(site);
    }
    site->window = all->window;
    if (site->used_passes == SAVED_PASSES_MAX) {
        return false;
    }
    site->used_passes++;
    return true;
}

static bool take_time(struct linux_lock_sites *all, struct linux_passer passer, uint64_t hold_ns)
{
    uint32_t slot = 0;
    while (slot < all->loss_count &&
           !(all->losses[slot].pid == passer.process->pid && all->losses[slot].id == passer.id)) {
        slot++;
    }
    if (slot == all->loss_count) {
        all->losses = sim_grow(all->losses, &all->loss_capacity, all->loss_count + 1, sizeof *all->losses);
        all->losses[all->loss_count++] =
            (struct linux_lost_time){.pid = passer.process->pid, .id = passer.id};
    }

    /* The first hold of a window always fits, however long the scenario has made it. */
    struct linux_lost_time *loss = &all->losses[slot];
    if (loss->held_ns > 0 && loss->held_ns + hold_ns > LOST_PER_WINDOW_NS) {
        return false;
    }
    loss->held_ns += hold_ns;
    return true;
}

bool linux_holds_have_waiter(const struct linux_process_sites *table, const void *description)
{
    for (uint32_t slot = 0; slot < table->waiter_count; slot++) {
        if (table->waiters[slot].description == description) {
            return true;
        }
    }
    return false;
}

static bool rule_selects(const struct linux_site_state *site, const struct linux_process *process)
{
    switch (site->hold.rule) {
    case LINUX_HOLD_NONE:
        break;
    case LINUX_HOLD_ONE_AT_A_TIME:
        return !linux_holds_have_waiter(process->memory->sites, site->description);
    case LINUX_HOLD_EVERY_PASS:
        return true;
    case LINUX_HOLD_THIRD_OF_PASSES:
        return base_hash_u64(base_hash_u64(site->hold.salt, site->pass_count), 0) % 3 == 0;
    }
    return false;
}

enum linux_pass linux_holds_pass(struct linux_kernel *kernel, struct linux_site_state *site,
                                 struct linux_passer passer, bool can_wait)
{
    struct linux_lock_sites *all = kernel->lock_sites;
    struct linux_hold *hold = &site->hold;
    site->is_passed = true;

    /* A survey of the sites leaves out those at which no other thread could overtake. */
    bool is_alone = hold->is_paced && kernel->scheduler.thread_count == 1;
    if (!site->is_announced && !(is_alone && hold->rule == LINUX_HOLD_NONE)) {
        site->is_announced = true;
        all->host.announce(all->host.context, site);
    }
    if (is_alone || (hold->is_paced && !take_pass(all, site))) {
        return LINUX_PASS_RESTS;
    }

    site->pass_count++;
    if (hold->times == 0 || !can_wait || !rule_selects(site, passer.process) ||
        (hold->is_paced && !take_time(all, passer, hold->hold_ns))) {
        return LINUX_PASS_FREE;
    }

    hold->times -= hold->times != LINUX_HOLD_ALWAYS;
    if (!all->host.will_hold(all->host.context, site)) {
        hold->times = hold->times == LINUX_HOLD_ALWAYS ? 0 : hold->times;
        return LINUX_PASS_FREE;
    }

    linux_holds_add_waiter(kernel, site->description, passer, hold->hold_ns);
    return LINUX_PASS_WAITS;
}

uint64_t linux_holds_pass_point(struct linux_kernel *kernel, const struct linux_site_state *site,
                                struct linux_passer passer)
{
    const struct linux_site_host *host = &kernel->lock_sites->host;
    const void *description = site->description;
    uint64_t hold_ns = 0;
    kernel->scheduler.is_interrupted |= host->reached(host->context, description, site->is_after, &hold_ns);
    if (hold_ns > 0) {
        linux_holds_add_waiter(kernel, description, passer, hold_ns);
    }
    return hold_ns;
}

void linux_holds_add_waiter(const struct linux_kernel *kernel, const void *description,
                            struct linux_passer passer, uint64_t hold_ns)
{
    struct linux_process_sites *table = linux_process_sites_of(passer.process->memory);
    table->waiters =
        sim_grow(table->waiters, &table->waiter_capacity, table->waiter_count + 1, sizeof *table->waiters);
    table->waiters[table->waiter_count++] =
        (struct linux_waiter){passer.id, description, kernel->clock_ns + hold_ns};
}

uint64_t linux_holds_remaining(const struct linux_kernel *kernel, const void *description,
                               struct linux_passer passer, bool *is_waiter)
{
    struct linux_process_sites *table = linux_process_sites_of(passer.process->memory);
    uint32_t slot = 0;
    while (slot < table->waiter_count &&
           !(table->waiters[slot].description == description && table->waiters[slot].id == passer.id)) {
        slot++;
    }
    *is_waiter = slot < table->waiter_count;
    if (!*is_waiter) {
        return 0;
    }

    if (kernel->clock_ns < table->waiters[slot].until_ns) {
        return table->waiters[slot].until_ns - kernel->clock_ns;
    }
    table->waiters[slot] = table->waiters[--table->waiter_count];
    return 0;
}

/* A goroutine that yields notices the end by itself. */
static void end_wait(struct linux_process *process, struct linux_waiter *waiter)
{
    waiter->until_ns = 0;
    linux_go_unpark(process, waiter->id);
    for (struct linux_thread *thread = process->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == process && (uint64_t)thread->tid == waiter->id &&
            thread->state == LINUX_DESCHEDULED) {
            thread->state = LINUX_RUNNABLE;
        }
    }
}

void linux_lock_sites_end_holds(struct linux_kernel *kernel, const void *description)
{
    for (struct linux_process *process = kernel->processes; process; process = process->next) {
        if (!process->memory || !process->memory->sites) {
            continue;
        }
        struct linux_process_sites *table = process->memory->sites;
        for (uint32_t slot = 0; slot < table->waiter_count; slot++) {
            if (table->waiters[slot].description == description) {
                end_wait(process, &table->waiters[slot]);
            }
        }
    }
    linux_settle(kernel);
}
