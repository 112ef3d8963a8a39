/* Notes which sites a process passes, and holds its threads or goroutines there. A site is an instruction of the program,
 * or else the return from a system call at one depth of the stack. The host finds, names and chooses the sites. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_LOCK_SITES_H
#define SIM_SERVERS_LINUX_LOCK_SITES_H

#include "sim/servers/linux/linux.h"

#include <stdbool.h>
#include <stdint.h>

struct linux_kernel;
struct linux_memory;

/* Which passes of a site wait. */
enum linux_hold_rule {
    LINUX_HOLD_NONE,
    LINUX_HOLD_ONE_AT_A_TIME, /* Others pass meanwhile, and so overtake the one that waits. */
    LINUX_HOLD_EVERY_PASS,
    LINUX_HOLD_THIRD_OF_PASSES,
};

#define LINUX_HOLD_ALWAYS UINT32_MAX

struct linux_hold {
    enum linux_hold_rule rule;
    uint64_t hold_ns;
    uint32_t times; /* How many passes may still wait, or LINUX_HOLD_ALWAYS. */
    bool is_paced;  /* Within the limits of process/hold_rules.c. */
    uint64_t salt;  /* Chooses the third of the passes. */
};

/* Zero-initialise all but the first two. */
struct linux_site_state {
    const void *description; /* The host's. */
    struct linux_hold hold;
    bool is_passed; /* The host may clear it. */
    bool is_after;
    bool is_polled;
    bool is_point; /* The host hears of each pass, and may hold it. */
    bool is_announced;
    uint64_t pass_count;
    uint32_t used_passes; /* Of its allowance, */
    uint64_t window;      /* as of this window. */
};

/* The code of one host file in one process. */
struct linux_code {
    struct linux_memory *process;
    const char *host_path;
    uint64_t bias;   /* What loading added to the addresses in that file. */
    bool is_program; /* Otherwise a library. */
};

/* An instruction, by its address in the file. */
struct linux_code_site {
    uint64_t address;
    uint64_t
        yield_address; /* Of runtime.asyncPreempt, if Go can preempt a goroutine here; 0 to hold the thread. */
    const void *description;
    struct linux_go_parking parking;
    bool is_after; /* For the host, which has another instruction with this description. */
};

typedef void (*linux_code_visitor)(void *context, const struct linux_code *code);

struct linux_site_host {
    void *context;
    linux_code_visitor loaded; /* Before that code runs. */
    /* Returns the site of a call that has just ended, which the host owns. `depth` is in bytes. */
    struct linux_site_state *(*call_site)(void *context, const char *call, uint32_t number, uint64_t depth);
    void (*announce)(void *context, const struct linux_site_state *site); /* At its first pass. */
    /* A thread or goroutine is about to be held. Returning false lets it go on. */
    bool (*will_hold)(void *context, const struct linux_site_state *site);
    /* At a pass of a site that is a point. May set how long the passer waits, and may change the points. Returning true
     * ends the kernel's run at once. */
    bool (*reached)(void *context, const void *description, bool is_after, uint64_t *hold_ns);
};

/* Call before the other functions. */
void linux_lock_sites_host(struct linux_kernel *kernel, const struct linux_site_host *host);

/* Visits the code of each process whose program is a file of the host. */
void linux_lock_sites_visit(struct linux_kernel *kernel, linux_code_visitor visit, void *context);
/* The same for one process that runs this program: the one chosen before, while it lives. Returns false if there is none. */
bool linux_lock_sites_visit_one(struct linux_kernel *kernel, const char *host_path, linux_code_visitor visit,
                                void *context);

/* Lets all go on that wait at a site, or at the function whose `name` is this pointer. */
void linux_lock_sites_end_holds(struct linux_kernel *kernel, const void *description);

/* --- while the host is asked about a pass of an instruction, or the entry of a function --- */

struct linux_passer_place {
    uint64_t address; /* The instruction's, in the process. */
    uint64_t stack_pointer;
};

typedef void (*linux_passer_visitor)(void *context, const struct linux_code *code,
                                     struct linux_passer_place place);

/* Visits the program of the thread that is passing, if that is a file of the host. */
void linux_passer_visit(struct linux_kernel *kernel, linux_passer_visitor visit, void *context);
/* Reads a word of that thread's memory. */
bool linux_passer_read(const struct linux_kernel *kernel, uint64_t address, uint64_t *word);

/* --- for a visitor --- */

/* Has the process passed the site since the last call for it? The first call returns false. */
bool linux_lock_site_poll(const struct linux_code *code, const struct linux_code_site *site);
void linux_lock_site_hold(const struct linux_code *code, const struct linux_code_site *site,
                          const struct linux_hold *hold);
void linux_lock_site_set_point(const struct linux_code *code, const struct linux_code_site *site,
                               bool is_point);
/* From now on, each system call of the process ends at a site. */
void linux_lock_sites_use_calls(const struct linux_code *code);

#endif
