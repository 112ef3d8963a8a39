/* Notes which lock sites a Go process passes, and holds its goroutines there. A site is named by its slot. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_LOCK_SITES_H
#define SIM_LINUX_LOCK_SITES_H

#include <stdbool.h>
#include <stdint.h>

struct linux_kernel;

/* Addresses are those in the program's file. */
struct linux_lock_program {
    const char *host_path;
    const uint64_t *addresses; /* Ascending. Go must be able to preempt a goroutine at each. */
    uint32_t count;
    uint64_t yield_address; /* Of runtime.asyncPreempt. */
    void *context;
    const void *sites; /* The host's own description of them. */
    /* A goroutine is about to be held. Returning false lets it go on. */
    bool (*will_hold)(void *context, const void *sites, uint32_t slot, uint64_t hold_ns);
};

/* Chooses a process that runs the program, unless the one chosen before still does. Returns false if there is none.
 * The other two functions need that to have succeeded since the kernel last ran. */
bool linux_lock_sites_attach(struct linux_kernel *kernel, const struct linux_lock_program *program);
/* Has the process passed the site since the last call for it? The first call returns false. */
bool linux_lock_site_poll(struct linux_kernel *kernel, uint32_t slot);
/* Holds the next `times` goroutines that reach the site. */
void linux_lock_site_hold(struct linux_kernel *kernel, uint32_t slot, uint64_t hold_ns, uint32_t times);

/* --- any number of processes --- */

struct linux_tracee;

typedef void (*linux_process_visitor)(void *context, struct linux_tracee *process, const char *host_path);

/* Visits each process whose program is a file of the host. */
void linux_lock_sites_visit(struct linux_kernel *kernel, linux_process_visitor visit, void *context);
/* From now on, visits each process that has loaded a program, before it runs. */
void linux_lock_sites_watch(struct linux_kernel *kernel, linux_process_visitor visit, void *context);
/* For a visitor: like linux_lock_site_hold, in that process. */
void linux_lock_site_hold_in(struct linux_kernel *kernel, struct linux_tracee *process,
                             const struct linux_lock_program *program, uint32_t slot, uint64_t hold_ns,
                             uint32_t times);

#endif
