/* What lock_sites.c, hold_rules.c, call_sites.c, functions.c and go_parking.c share, and what the rest of the kernel tells them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROCESS_HOLDS_H
#define SIM_SERVERS_LINUX_PROCESS_HOLDS_H

#include "sim/servers/linux/host/breakpoint.h"
#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/lock_sites.h"

/* A thread, or one of a process's goroutines. */
struct linux_passer {
    struct linux_process *process;
    uint64_t id;
};

struct linux_waiter {
    uint64_t id;
    const void *description; /* The site, or the name of a function. */
    uint64_t until_ns;       /* Monotonic. */
};

struct linux_lost_time {
    int pid;
    uint64_t id;
    uint64_t held_ns;
};

/* Of one address space. The first two arrays are by address, and the tracee borrows the breakpoints. */
struct linux_process_sites {
    struct linux_lock_site *sites;
    struct linux_breakpoint *breakpoints;
    uint32_t count, site_capacity, breakpoint_capacity;
    struct linux_waiter *waiters;
    uint32_t waiter_count, waiter_capacity;
    struct linux_parked *parked; /* The waiters that are off their processors. */
    bool is_chosen;              /* By linux_lock_sites_visit_one. */
    bool uses_calls;
};

/* Of one machine. */
struct linux_lock_sites {
    struct linux_site_host host;
    struct linux_lost_time *losses; /* In the current window. */
    uint32_t loss_count, loss_capacity;
    uint64_t window;
    bool has_resting; /* Some breakpoint is off until its site may hold again. */
};

/* --- hold_rules.c --- */

enum linux_pass {
    LINUX_PASS_FREE,
    LINUX_PASS_WAITS,
    LINUX_PASS_RESTS, /* Free, and so are all passes until the next window or the next new thread. */
};

/* Decides about one pass. If it waits, the passer becomes a waiter. */
enum linux_pass linux_holds_pass(struct linux_kernel *kernel, struct linux_site_state *site,
                                 struct linux_passer passer, bool can_wait);
/* Tells the host of a pass of a point, which may move the process's sites. Returns how long the passer waits. */
uint64_t linux_holds_pass_point(struct linux_kernel *kernel, const struct linux_site_state *site,
                                struct linux_passer passer);
void linux_holds_add_waiter(const struct linux_kernel *kernel, const void *description,
                            struct linux_passer passer, uint64_t hold_ns);
/* Returns how much longer the passer waits at this site. At 0, it ceases to be a waiter. */
uint64_t linux_holds_remaining(const struct linux_kernel *kernel, const void *description,
                               struct linux_passer passer, bool *is_waiter);
bool linux_holds_have_waiter(const struct linux_process_sites *table, const void *description);
/* Returns true if a new window has begun. */
bool linux_holds_update_window(struct linux_kernel *kernel);
/* Gives the site the passes of one window. */
void linux_holds_refill(struct linux_site_state *site);

/* --- lock_sites.c --- */

/* Creates the table if it is missing. */
struct linux_process_sites *linux_process_sites_of(struct linux_memory *memory);
/* Call when a file's code has been mapped. */
void linux_lock_sites_load(struct linux_kernel *kernel, const struct linux_code *code);
/* The same for a mapping of the file from this offset. */
void linux_lock_sites_map(struct linux_thread *thread, const char *host_path, uint64_t address,
                          uint64_t offset);
void linux_lock_sites_unmap(struct linux_memory *memory, uint64_t start, uint64_t end);
/* A child has its parent's sites. */
void linux_lock_sites_copy(struct linux_memory *memory, const struct linux_memory *parent);
void linux_lock_sites_release(struct linux_memory *memory);
void linux_lock_sites_free(struct linux_kernel *kernel);
/* Both may turn resting breakpoints on again. */
void linux_lock_sites_begin_burst(struct linux_kernel *kernel);
void linux_lock_sites_see_thread(struct linux_kernel *kernel);
/* The thread has stopped at one of its process's switched breakpoints. */
void linux_lock_site_reached(struct linux_thread *thread, const struct linux_breakpoint *breakpoint);

/* --- go_parking.c: the thread has stopped at the breakpoint at `address` --- */

/* Has its goroutine that many bytes of stack left? */
bool linux_go_has_stack(struct linux_thread *thread, uint64_t size_bytes);
/* Returns false if the goroutine must yield instead. It comes back to the breakpoint after that time. */
bool linux_go_maybe_park(struct linux_thread *thread, const struct linux_go_parking *code, uint64_t bias,
                         uint64_t address, uint64_t duration_ns);
/* Call first. Returns true if the stop is only a step of parking. */
bool linux_go_parking_continue(struct linux_thread *thread, uint64_t address);
/* Does nothing unless the goroutine is parked. */
void linux_go_unpark(struct linux_process *process, uint64_t goroutine);
void linux_go_parking_release(struct linux_process_sites *table);

/* --- dispatch.c --- */

/* Returns NULL for a number that the kernel does not know. */
const char *linux_call_name(uint32_t number);

/* --- call_sites.c --- */

static inline bool linux_has_call_sites(const struct linux_thread *thread)
{
    return thread->process->memory->sites && thread->process->memory->sites->uses_calls;
}
/* Call before a thread continues its own code. Returns true if it has to wait first. */
bool linux_call_sites_maybe_hold(struct linux_thread *thread);

#endif
