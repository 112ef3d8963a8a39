/* How a process may end: the `exits` of a driver, a client program, an application or a service. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_EXIT_MESSAGES_H
#define SIM_WORLD_PROGRAMS_EXIT_MESSAGES_H

#include <stdbool.h>

enum sim_damage_kind {
    SIM_DAMAGE_DISK_ERROR, /* Its disk has just returned an error. */
    SIM_DAMAGE_BAD_DATA,   /* Its own files are corrupt or incomplete. */
    SIM_DAMAGE_LOST_DATA,  /* A member of its cluster has lost synced data. */
    SIM_DAMAGE_KIND_COUNT
};

/* The keys of `exits` in Lua. */
#define SIM_DAMAGE_KIND_NAMES "disk_error", "bad_data", "lost_data"

/* The state in which a run must leave a process, unless the scenario has ended it. */
enum sim_final_state {
    SIM_FINAL_UNDECLARED, /* It depends on the kind of process. */
    SIM_FINAL_RUNNING,
    SIM_FINAL_COMPLETED, /* It has exited with status 0. */
    SIM_FINAL_ANY,
    SIM_FINAL_COUNT
};

#define SIM_FINAL_STATE_NAMES "undeclared", "running", "completed", "any"

enum { SIM_EXIT_STATUS_MAX = 255 };

struct sim_exit_messages {
    const char *const *after[SIM_DAMAGE_KIND_COUNT]; /* Each list is NULL, or ends with NULL. */
    enum sim_final_state final;
    bool
        is_stop_status[SIM_EXIT_STATUS_MAX + 1]; /* Of an orderly shutdown, besides 0 and 128 + the signal. */
};

#endif
