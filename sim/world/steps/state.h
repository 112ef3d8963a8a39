/* What the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_STEPS_STATE_H
#define SIM_WORLD_STEPS_STATE_H

#include "sim/world/inside.h"
#include "sim/world/steps/points.h"

#define STEPS_MILLISECOND UINT64_C(1000000)
#define STEPS_SECOND UINT64_C(1000000000)

/* A member or an application. */
struct steps_machine {
    uint32_t step_count;
    uint32_t transfer_count;
    uint64_t output_count;
    uint64_t shared_count; /* Its changes of volumes that others mount too. */
    bool is_explored;
    bool needs_end; /* It has had a step in this part. */

    struct sim_restore restore; /* What it was last started from, if anything. It owns the bytes. */
    bool is_forced;             /* It was last started as a forced new cluster. */
    bool must_repeat;           /* The fault has interrupted that procedure. */

    bool was_hit;
    bool needs_restart;
    uint32_t stopping_life;  /* The incarnation that the trial has asked to stop, or 0. */
    uint64_t lost_ns;        /* Of an application: how long it had run when the faults hit it. */
    uint32_t restarted_life; /* The incarnation that the trial started, or 0. */
    uint32_t failed_life;    /* The incarnation that got a disk error and has not ended, or 0. */
    bool has_served;         /* After healing. */
};

/* A change that has been requested. Its ticket is its slot plus 1. */
struct steps_request {
    struct sim_machine *machine; /* NULL: the slot is free. */
    bool is_listed;
    uint64_t used_bytes;
    struct sim_step step;
};

/*  QUIET ──steps_inject──▶ INJECTED ──▶ DOWN ──restart──▶ RECOVERING ──all serve, or the deadline──▶ QUIET
 *                              └──── no process has died ────▶─┘
 *
 * A second fault leads back to INJECTED, and an exit after a disk error to DOWN. A shutdown is part of DOWN. */
enum steps_phase { STEPS_QUIET, STEPS_INJECTED, STEPS_DOWN, STEPS_RECOVERING };

struct sim_steps {
    struct sim_world *world;
    struct sim_trial trial;
    struct sim_step_log *log;
    struct sim_step_log own_log; /* If the caller wants none. */
    struct sim_disk_watcher watcher;
    struct steps_machine machines[SIM_MEMBERS_MAX + SIM_APPS_MAX];
    uint64_t event; /* The world's count at the last sim_steps_advance. */

    /* record.c */
    struct steps_request *requests;
    uint32_t request_count;
    uint32_t request_capacity;
    uint64_t *transfers; /* Hashes of the kinds that this part has seen. */
    uint32_t transfer_count;
    uint32_t transfer_capacity;
    bool has_marked_part;

    /* points.c; a fault's step is 0 until the counts of its point have run down. */
    bool needs_names;
    struct sim_step_point points[SIM_TRIAL_LEVELS];
    bool has_other_step; /* A number has replaced a point. */
    bool has_missed;     /* Until then, `missed` collects the steps of the current part. */
    struct sim_missed_step missed;
    sim_step_listener listener;
    void *listener_context;

    /* inject.c */
    uint32_t injected_count;
    struct sim_step_injection injections[SIM_TRIAL_LEVELS];
    struct sim_machine *victim;
    struct sim_machine *reset_peer;
    struct sim_machine *faulty;     /* Its disk returns errors now; or NULL. */
    struct sim_disk *faulty_volume; /* Its own disk, or a shared one. */
    struct sim_disk_behaviour sound_behaviour;
    uint64_t faulty_until_ns;

    /* recovery.c */
    enum steps_phase phase;
    uint64_t phase_ns; /* When it began. */
    uint64_t wake_ns;
    uint64_t script_end_ns;
    uint64_t healed_ns;
    bool has_recovered_once;
    bool has_ended_early;
    bool has_retried_starts;
    bool is_settling;
};

static inline struct steps_machine *steps_of(const struct sim_machine *machine)
{
    uint32_t number = machine->number;
    if (!sim_is_member(machine)) {
        number = number - SIM_MACHINES_MAX + SIM_MEMBERS_MAX;
    }
    return &machine->world->steps->machines[number - 1];
}

/* record.c */
/* Visits the members and applications in order, starting from NULL. */
struct sim_machine *steps_next_machine(const struct sim_steps *steps, struct sim_machine *machine);
/* Takes the last step of the explored machines of a role. It may inject a fault. */
void steps_end_part(struct sim_steps *steps, enum sim_role role);

/* points.c */
/* Call once for each step, before steps_fault_at. */
void steps_name(const struct sim_machine *machine, const struct sim_step *step);

/* inject.c */
/* Does the fault's number count steps like this one? */
bool steps_is_in_series(const struct sim_trial_fault *fault, const struct sim_step *step);
/* The trial's next fault, if it is at this step; otherwise NULL. */
const struct sim_trial_fault *steps_fault_at(const struct sim_steps *steps, const struct sim_step *step);
/* Begins that fault, perhaps in the middle of the machine's work. `disk` is the one that changes, or NULL. */
void steps_inject(struct sim_machine *machine, struct sim_disk *disk, const struct sim_step *step);
/* Does the rest, between two events. */
void steps_complete_fault(struct sim_steps *steps);
void steps_end_disk_fault(struct sim_steps *steps);
void steps_notice_finished_procedures(struct sim_steps *steps);
void steps_restart(struct sim_machine *machine);

/* recovery.c */
void steps_enter(struct sim_steps *steps, enum steps_phase phase);

/* service.c */
bool steps_is_serving(const struct sim_machine *member);
/* It belongs to the current cluster, and serves at the end of the run without a fault. */
bool steps_must_serve(const struct sim_machine *member);

#endif
