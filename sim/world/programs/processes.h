/* Faults below the level of a machine, for targets with SIM_CAN_PROCESSES: one process, or its connections.
 * Functions that return text return NULL, or why they refuse. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_PROCESSES_H
#define SIM_WORLD_PROGRAMS_PROCESSES_H

#include "sim/world/point.h"
#include "sim/world/world.h"

struct sim_machine;

/* All zero is the machine's first process. */
struct sim_process_choice {
    const char *text; /* The oldest one whose command line contains this, */
    uint32_t place;   /* or the driver's command with this number, from 1. */
};

enum sim_resource { SIM_RESOURCE_DESCRIPTORS, SIM_RESOURCE_THREADS, SIM_RESOURCE_GOROUTINES };

typedef void (*sim_process_visitor)(void *context, const char *command);
/* `is_changed`: the base binary lacks the site's function, or has another version of it. `receives`: the site is a channel
 * receive or a select, and has a point after it. */
typedef void (*sim_lock_site_visitor)(void *context, const char *name, bool is_changed, bool receives);

/* Which passes of a site wait. */
enum sim_hold_passes {
    SIM_PASSES_NEXT, /* The next `times`, one at a time. */
    SIM_PASSES_ALL,
    SIM_PASSES_SOME, /* By a rule that the seed chooses for the site, and within limits on time. */
    SIM_PASSES_NONE, /* The sites that are reached are only announced. */
};

struct sim_lock_hold {
    const char *site;   /* Ignored if there is a share. */
    uint32_t share_ppm; /* Of all sites, chosen by the seed; or 0. */
    uint64_t hold_ns;
    uint32_t times;     /* In each process, at each site. */
    bool is_lasting;    /* It also applies to processes that start later. */
    bool has_all_lines; /* The share is also of the statements that do not synchronize. */
    enum sim_hold_passes passes;
};

/* What the target does. Machines are alive, and not in a step. */
struct sim_process_host {
    void (*list)(struct sim_machine *machine, sim_process_visitor visit, void *context);
    const char *(*signal)(struct sim_machine *machine, const struct sim_process_choice *choice, int signal);
    const char *(*allow_exit)(struct sim_machine *machine, const struct sim_process_choice *choice);
    /* Starts those of a member's commands again that have ended. Returns false if there is none. */
    bool (*restart)(struct sim_machine *machine);
    void (*resume)(struct sim_machine *machine); /* Undoes every SIGSTOP. */
    uint32_t (*reset)(struct sim_machine *machine, const struct sim_machine *peer);
    bool (*count)(struct sim_machine *machine, enum sim_resource resource, uint64_t *count);
    uint64_t (*retransmission_ns)(struct sim_machine *machine); /* Optional; also allowed in a step. */
    bool (*poll_lock_sites)(struct sim_machine *machine, sim_lock_site_visitor visit, void *context);
    const char *(*hold_lock_site)(struct sim_machine *machine, const char *name, uint64_t hold_ns,
                                  uint32_t times);
    void (*hold_in_all)(struct sim_machine *machine, const struct sim_lock_hold *hold);
    /* These two are as sim_holds_release and sim_site_watch. */
    uint32_t (*release_holds)(struct sim_machine *machine, const char *name);
    void (*watch_site)(struct sim_world *world, const struct sim_point_match *match, uint64_t members,
                       bool is_on);
};

/* The command lines of a member's or application's processes, oldest first. */
void sim_processes_list(struct sim_world *world, sim_machine_number number, sim_process_visitor visit,
                        void *context);
/* The sum over a machine's processes. Returns false if it is down, or none of them has such a resource. */
bool sim_processes_count(struct sim_world *world, sim_machine_number number, enum sim_resource resource,
                         uint64_t *count);
const char *sim_process_signal(struct sim_world *world, sim_machine_number number,
                               const struct sim_process_choice *choice, int signal, const char *name);
/* The next exit of this process of a member is no finding. */
const char *sim_process_allow_exit(struct sim_world *world, sim_machine_number member,
                                   const struct sim_process_choice *choice);
/* Returns false unless the member runs without some of its commands, and has started them. */
bool sim_processes_restart(struct sim_machine *machine);
void sim_processes_heal(struct sim_machine *machine);
/* sim_retransmission_latest_ns for the connections of real programs. */
uint64_t sim_connections_retransmission_ns(const struct sim_world *world);
/* Resets the TCP connections of a machine with `peer`, or for 0 with all others. */
const char *sim_connections_reset(struct sim_world *world, sim_machine_number number, sim_machine_number peer,
                                  uint32_t *count);
/* For a fault that includes a reset, and needs no connection. Returns their number. Not in a member's step. */
uint32_t sim_connections_reset_any(struct sim_world *world, sim_machine_number member,
                                   sim_machine_number peer);

/* --- lock sites: the lines at which a Go program uses a mutex or a channel --- */

enum { SIM_SITE_NAME_MAX = 95 };

/* "api.go:780" also names the sites of that line in any folder. */
bool sim_site_is_named(const char *site, const char *name);
/* A name may lack the beginning of the function's, up to a separator. */
bool sim_function_is_named(const char *function, const char *name);

/* Visits those that the member's process has passed since the last call. `has_sites` is false if it is down, or no Go
 * program. */
const char *sim_lock_sites_poll(struct sim_world *world, sim_machine_number member,
                                sim_lock_site_visitor visit, void *context, bool *has_sites);
/* Holds the next `times` goroutines of that process that reach the site. */
const char *sim_lock_site_hold(struct sim_world *world, sim_machine_number member, const char *name,
                               uint64_t hold_ns, uint32_t times);
/* The same in every Go process of a member's or an application's machine. */
const char *sim_lock_site_hold_in_all(struct sim_world *world, sim_machine_number number,
                                      const struct sim_lock_hold *hold);
/* The target reports that such a hold begins. */
void sim_lock_hold_begin(struct sim_machine *machine, uint64_t hold_ns, const char *text);
/* The checkers must also know of a hold at a failpoint, which does not count as a fault. */
void sim_note_held_goroutine(struct sim_machine *machine, uint64_t hold_ns);

/* Makes a site an injection point of some members, which are bits, or undoes one such call. Also allowed in a step. */
void sim_site_watch(struct sim_world *world, const struct sim_point_match *match, uint64_t members,
                    bool is_on);
/* Lets those go on that a member holds at a site or function of this name, or for NULL all. Counts them. */
const char *sim_holds_release(struct sim_world *world, sim_machine_number member, const char *name,
                              uint32_t *count);

struct sim_hold_end {
    uint64_t planned_ns;
    uint64_t latest_ns; /* The end of the machine's last hold, without the rest of this one. */
    bool is_fault;      /* The hold began with sim_lock_hold_begin. */
    const char *text;   /* For the trace; NULL if the process has ended. */
};

/* The target reports that a hold ends early, so that it excuses nothing from now on. */
void sim_hold_cut_short(struct sim_machine *machine, const struct sim_hold_end *end);

/* --- applications on a member's machine, which end and start with that member --- */

/* The member whose machine an application shares; for any other machine, its own number. */
sim_machine_number sim_host_of(const struct sim_world *world, sim_machine_number number);
/* The next application on this member's machine after `previous`, which may be NULL. */
struct sim_machine *sim_next_colocated(const struct sim_machine *host, const struct sim_machine *previous);
/* Why an application cannot be started, ended or paused now; or, with `needs_machine`, why it has no power,
 * disk or clock of its own. */
const char *sim_colocated_refusal(struct sim_world *world, sim_machine_number app, bool needs_machine);
void sim_colocated_end(struct sim_machine *host);
void sim_colocated_start(struct sim_machine *host);

#endif
