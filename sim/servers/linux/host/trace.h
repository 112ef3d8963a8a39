/* Breakpoints, steps and watchpoints for a debugger, and the memory of a core file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_TRACE_H
#define SIM_SERVERS_LINUX_HOST_TRACE_H

#include "sim/servers/linux/host/tracee.h"
#include "sim/servers/linux/inspect.h"

/* Until linux_trace_end, the tracee stops as `probe` says. `moved` then finds its registers in `context`,
 * and updates the probe. One tracee is traced at a time. */
void linux_trace_begin(struct linux_tracee *tracee, struct linux_context *context, struct linux_probe *probe,
                       void (*moved)(uint32_t watch_bits));
/* Returns false if a watchpoint was not armed. */
bool linux_trace_end(void);
/* In a copy that was made during a stop: forgets the trace without touching the tracee. */
void linux_trace_forget(void);

/* Takes back all redirections to the stub, for good. The tracee then stops at every call. */
void linux_tracee_unpatch(struct linux_tracee *tracee);
/* Reads like linux_tracee_read, but always from the process, and without lasting breakpoints. */
size_t linux_tracee_peek(struct linux_tracee *tracee, uint64_t address, void *bytes, size_t size);
void linux_tracee_peek_vectors(struct linux_tracee *tracee, const struct linux_context *context,
                               uint8_t fxsave[512]);

/* --- pages.c --- */

struct linux_pages_visitor {
    void *context;
    /* A readable mapping of the program, with its PROT bits. */
    void (*mapping)(void *context, uint64_t start, uint64_t end, int protection);
    /* A range of the last mapping that may hold other bytes than zeros. */
    void (*data)(void *context, uint64_t start, uint64_t end);
};

/* Touches no page, so it is cheap for the gigabytes that runtimes reserve. Returns 0 or an errno value. */
int linux_tracee_visit_pages(struct linux_tracee *tracee, const struct linux_pages_visitor *visitor);

#endif
