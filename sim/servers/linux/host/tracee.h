/* A host process under ptrace: an address space and a processor, and nothing else.
 *
 * It has one host thread. Simulated threads are register sets that take turns on it, and it never
 * receives a real signal. This folder knows nothing of the emulation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_TRACEE_H
#define SIM_SERVERS_LINUX_HOST_TRACEE_H

#include "sim/servers/linux/linux.h"
#include "sim/servers/linux/stub/page.h"

#include <signal.h>
#include <sys/user.h>

enum { LINUX_ARENA_FD = 3 }; /* In every tracee. */

/* The arena is divided into windows. The first holds the page and the stub. */
#define LINUX_WINDOW_BYTES (UINT64_C(1) << 40)
#define LINUX_WINDOW_COUNT (UINT64_C(1) << 20)

/* A sparse memory file that all tracees of a machine inherit. */
struct linux_arena {
    int fd;
    struct linux_page *page; /* NULL while the arena is closed. */
    bool has_fast_path;
    size_t vector_bytes;                 /* How many of LINUX_VECTOR_BYTES this processor uses. */
    const struct linux_record *record;   /* The current call, whose bytes stand for the memory */
    const struct linux_tracee *recorder; /* of this tracee, unless that is NULL. */
    uint64_t stop_count;
    uint64_t tick_count; /* One for each 10 ms of CPU time that a tracee has used. */
    uint64_t ended_cpu_ns;
    struct linux_tracee *tracees;
    struct linux_tracee *blank; /* Not among them: it never runs, and new ones are forked from it. */
    uint32_t launch_count;
    struct linux_arena *next; /* Among the open ones. */
    pid_t owner;              /* The process that opened it. */
};

/* The processor state of a simulated thread. */
struct linux_context {
    struct user_regs_struct registers;
    uint8_t vectors[LINUX_VECTOR_BYTES]; /* Stale while loaded: see linux_tracee_unload. */
};

enum linux_stop {
    LINUX_STOP_CALL,  /* At a system call; orig_rax is its number. */
    LINUX_STOP_FAULT, /* An instruction raised a signal. */
    LINUX_STOP_SPIN,  /* In a loop that only another thread can end. */
    LINUX_STOP_MARK,  /* In a marked loop, after many passes. */
    LINUX_STOP_ENDLESS, /* No system call in LINUX_COMPUTE_SECONDS_MAX of host processor time, or the budget is spent. */
    LINUX_STOP_MEMORY, /* See linux_resident_guard. */
    LINUX_STOP_LOST    /* The host process is gone. */
};

enum { LINUX_COMPUTE_SECONDS_MAX = 5, LINUX_LOOP_COUNT_MAX = 4 /* The processor's debug registers. */ };

/* One instruction of each of some loops. */
struct linux_loops {
    uint64_t addresses[LINUX_LOOP_COUNT_MAX];
    uint32_t count;
};

struct linux_layout;
struct linux_tracee;

/* Fills in the error and returns false. */
bool linux_fail(struct linux_error *error, const char *format, ...) __attribute__((format(printf, 2, 3)));

bool linux_arena_open(struct linux_arena *arena, bool is_ptrace_only, struct linux_error *error);
void linux_arena_close(struct linux_arena *arena);
/* Iterates over those that this process has opened, from NULL to NULL. */
const struct linux_arena *linux_arena_next(const struct linux_arena *arena);

/* An empty address space; `context` becomes the state of a new thread. The host shows `arguments` as
 * its command line. NULL on failure. */
struct linux_tracee *linux_tracee_launch(struct linux_arena *arena, const char *const *arguments,
                                         struct linux_context *context, struct linux_error *error);
/* A copy of the address space; NULL if the host refuses. */
struct linux_tracee *linux_tracee_fork(struct linux_tracee *tracee);
void linux_tracee_free(struct linux_tracee *tracee);

/* LINUX_COMPUTE_SECONDS_MAX in ticks. */
uint32_t linux_compute_ticks_max(void);
enum linux_stop linux_tracee_run(struct linux_tracee *tracee, struct linux_context *context,
                                 siginfo_t *fault);
/* Sets the loops for the following runs. Returns false if the host has no breakpoints for them. */
bool linux_tracee_watch(struct linux_tracee *tracee, const struct linux_loops *marked);
/* After LINUX_STOP_ENDLESS: an instruction to mark. */
uint64_t linux_tracee_loop_address(const struct linux_tracee *tracee);
/* Has the thread already continued past its current call, with a predicted result? Then nothing
 * else may run before it does. */
bool linux_tracee_is_ahead(const struct linux_tracee *tracee);
/* Call before reading, changing or freeing the vectors of a context that has run. */
void linux_tracee_unload(struct linux_tracee *tracee, struct linux_context *context);
/* The vector state of a new process or a signal handler. */
void linux_context_reset_vectors(struct linux_context *context);
/* Makes vectors that come from a program's memory safe to load. */
void linux_context_sanitize_vectors(struct linux_context *context);

/* Executes a system call on the host kernel. Returns its result or -errno. */
int64_t linux_tracee_call(struct linux_tracee *tracee, uint64_t number, const uint64_t arguments[6]);
/* Opens a host file for reading. Returns the tracee's descriptor, which is valid until the next call, or -errno. */
int64_t linux_tracee_open(struct linux_tracee *tracee, const char *host_path);
/* The layout is borrowed. It says which pages a program may access. */
void linux_tracee_set_layout(struct linux_tracee *tracee, const struct linux_layout *layout);
/* These return how many bytes were accessible. */
size_t linux_tracee_read(struct linux_tracee *tracee, uint64_t address, void *bytes, size_t size);
size_t linux_tracee_write(struct linux_tracee *tracee, uint64_t address, const void *bytes, size_t size);
/* Leaves a write to the stub, which saves a host call. Returns false if the caller has to use linux_tracee_write. */
bool linux_tracee_maybe_defer(struct linux_tracee *tracee, uint64_t address, const void *bytes, size_t size);
/* Writes into read-only code. `size` is a multiple of 8. */
bool linux_tracee_poke(struct linux_tracee *tracee, uint64_t address, const uint8_t *code, size_t size);
uint64_t linux_tracee_cpu_ns(const struct linux_tracee *tracee);
bool linux_tracee_is_lost(struct linux_tracee *tracee);

#endif
