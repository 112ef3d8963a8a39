/* Looks inside the machines of a replay without changing it. travel.c and session.c describe the design. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_DEBUG_H
#define SIM_SERVERS_DEBUG_DEBUG_H

#include "sim/script/script.h"

enum { DEBUG_NAME_BYTES = 40, DEBUG_ACTION_COUNT_MAX = 16 };

/* What a user asks for. What is missing is the violation's. */
struct debug_moment {
    char machine[DEBUG_NAME_BYTES]; /* Or "". */
    int pid;                        /* Or 0 for its main process. */
    bool has_time;
    uint64_t time_ns;
};

/* "MACHINE[:PID]@TIME", either half alone, or "violation". */
bool debug_moment_parse(struct debug_moment *moment, const char *text);

/* --- visit.c: actions at one moment --- */

enum debug_action_kind { DEBUG_STACKS, DEBUG_CORE_FILE, DEBUG_RUN, DEBUG_COPY };

struct debug_action {
    enum debug_action_kind kind;
    const char *argument; /* "FILE", "COMMAND" or "PATH=FILE". */
};

struct debug_visit;

/* The actions are borrowed. They print to standard output. */
struct debug_visit *debug_visit_new(const struct debug_moment *moment, const struct debug_action *actions,
                                    uint32_t count);
/* For the next run of the seed, or NULL once the visit is over. A moment that depends on the violation
 * takes two runs. */
const struct script_observer *debug_visit_observer(struct debug_visit *visit);
/* Returns false if something failed, which has been reported on standard error. */
bool debug_visit_free(struct debug_visit *visit);

/* --- session.c: gdb's remote protocol; there is one session at most --- */

/* Waits for gdb on a new Unix socket, or takes over standard input and output if the path is NULL. Returns
 * false after printing why it cannot. */
bool debug_session_open(const char *socket_path);
/* Call right before the run, while no world exists. It returns in a copy of the process, and again in another
 * whenever gdb goes back to the start. The run ends only in the last of them. */
const struct script_observer *debug_session_begin(const struct sim_target *target,
                                                  const struct debug_moment *moment);
/* Tells gdb the exit status, and ends all copies. */
_Noreturn void debug_session_end(int status);

/* --- for sim_target --- */

struct sim_machine;

/* "inner < outer": the functions from which a thread makes its current system call. */
void debug_name_caller(struct sim_machine *machine, int tid, char *text, size_t size);
char *debug_brief_stacks(struct sim_world *world, const struct script_outcome *outcome);
char *debug_whole_stacks(struct sim_world *world, const struct script_outcome *outcome);
int debug_read_file(struct sim_world *world, uint32_t machine, const char *path, struct base_buffer *bytes);
int debug_list_files(struct sim_world *world, uint32_t machine, const char *path, struct base_buffer *names);
int debug_stat_file(struct sim_world *world, uint32_t machine, const char *path, uint64_t *size,
                    uint64_t *inode);

#endif
