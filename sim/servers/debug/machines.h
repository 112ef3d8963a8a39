/* Finds the machine, process and moment to look at, and makes copies of the simulation to discard. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_MACHINES_H
#define SIM_SERVERS_DEBUG_MACHINES_H

#include "sim/servers/debug/debug.h"
#include "sim/servers/linux/inspect.h"
#include "sim/servers/server/state.h"

#include <stdio.h>

/* Exit statuses of the commands. */
enum { DEBUG_EXIT_USAGE = 2, DEBUG_EXIT_FAILED = 3 };

/* NULL if there is no such machine, or if it has no kernel yet. */
struct server_node *debug_node_named(const struct sim_world *world, const char *name);
/* The machine that the outcome blames, or NULL. */
struct server_node *debug_node_blamed(const struct sim_world *world, const struct script_outcome *outcome);
/* The name of the first member, or without members of the first application. */
const char *debug_default_machine(const struct sim_world *world);
/* Prints "found X, expected one of …" and a newline. */
void debug_complain_of_machine(FILE *out, const struct sim_world *world, const char *name);
/* The first thread of that process, or for pid 0 of the main one. Returns false if there is none. */
bool debug_find_process(const struct server_node *node, int pid, struct linux_thread_view *thread);
/* Prints "m1:100 /opt/bin/etcd, 7 threads" for each process. */
void debug_print_processes(FILE *out, const struct server_node *node);
/* "12.345678901s" */
const char *debug_time_text(uint64_t time_ns, char text[32]);

/* Calls `act` in a copy of the simulation, where the scenario stands still and nothing is recorded. Returns
 * what it returned, or -1 if no copy is possible or the copy died. */
int debug_in_copy(struct sim_world *world, int (*act)(struct sim_world *world, void *context), void *context);

/* --- survey.c: where to look for a violation --- */

/* A place in a run. Steps of the world count from 1, and so do the stretches of each step. */
struct debug_spot {
    enum { DEBUG_AT_TIME, DEBUG_AFTER_STRETCH, DEBUG_AT_END } kind;
    char machine[DEBUG_NAME_BYTES]; /* "" if nothing points to one. */
    int pid;
    uint64_t time_ns; /* Before the first step at or after this time. */
    uint64_t step;
    uint32_t stretch;
};

enum { DEBUG_SURVEY_COUNT = 64 };

/* The last stretch of each process that ran lately. Zeros are empty. */
struct debug_survey {
    struct debug_stretch {
        const struct linux_kernel *kernel;
        int pid;
        uint32_t stretch;
        uint64_t step;
    } last[DEBUG_SURVEY_COUNT];
};

void debug_survey_note(struct debug_survey *survey, struct debug_stretch stretch);
/* Call at the end of the run. Returns false after printing why the moment does not exist. */
bool debug_survey_locate(const struct debug_survey *survey, const struct sim_world *world,
                         const struct script_outcome *outcome, const struct debug_moment *moment,
                         struct debug_spot *spot);

/* --- actions.c, stacks.c; each returns false after printing an error --- */

struct debug_subject {
    struct sim_world *world;
    struct server_node *node; /* For stacks, NULL stands for all. */
    int pid;                  /* 0: its main process; for stacks, all. */
    int running_tid;          /* The thread that was stopped in a stretch on that machine, or 0. */
    FILE *out;
    FILE *errors;
};

bool debug_print_stacks(const struct debug_subject *subject);
bool debug_write_core(const struct debug_subject *subject, const char *path);
bool debug_run_command(const struct debug_subject *subject, const char *command);
/* `request` is "PATH=FILE". A directory is copied with all that it holds. */
bool debug_copy_out(const struct debug_subject *subject, const char *request);

#endif
