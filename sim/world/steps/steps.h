/* The steps of a run, and the fault that a trial injects at one of them. README.md describes the model. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_STEPS_STEPS_H
#define SIM_WORLD_STEPS_STEPS_H

#include "sim/world/disk/watcher.h"
#include "sim/world/steps/trial.h"
#include "sim/world/world.h"

struct sim_machine;

enum { SIM_STEP_COUNT_MAX = 50000 };

enum sim_step_kind {
    SIM_STEP_CHANGE,
    SIM_STEP_SYNC,
    SIM_STEP_END, /* The end of the explored part. It closes the window after a machine's last change. */
    SIM_STEP_TRANSFER
};

/* What decides the outcome of a fault at one moment. */
struct sim_step_state {
    struct sim_disk_version disk;
    uint64_t output_count; /* Of messages to other machines. */
};

/* The states of a step's machine, and of all the machines that a blackout would hit with it. */
enum sim_step_scope { SIM_SCOPE_MACHINE, SIM_SCOPE_ALL, SIM_SCOPE_COUNT };

struct sim_step {
    enum sim_step_kind kind;
    char machine[SIM_STEP_MACHINE_BYTES];
    uint32_t number;
    uint64_t time_ns;
    uint64_t event; /* How many events the world had completed when the step began. */
    char call[32];
    char subject[200]; /* A file, two for a rename, or the kind of a transfer. */
    char caller[200];  /* The calling functions, innermost first; or "". */
    bool is_member;
    bool is_running;     /* Only an end can find no process. */
    bool can_fail;       /* The process would see an error. */
    bool takes_space;    /* So it would fail on a full disk. */
    bool can_stop;       /* The server itself runs, and has not been asked to stop. */
    uint32_t page_count; /* Of a write. */
    struct sim_step_state before[SIM_SCOPE_COUNT];
    struct sim_step_state after[SIM_SCOPE_COUNT];
};

/* What a run tells its caller. Zeros are a valid start. */
struct sim_step_log {
    /* Set by the caller. Without a fault, the run lists its explored part. With one, it lists the recovery, and
     * stops there without a verdict. */
    bool is_listing;
    struct sim_step *steps; /* In the order in which they took effect; for free(). */
    uint32_t count;
    uint32_t capacity;
    bool has_overflowed;   /* There were more than SIM_STEP_COUNT_MAX. */
    uint64_t down_members; /* Out of service at the end. */
    /* The first fault hit an initial member's first start, before any write succeeded, and it did not come up. */
    bool has_failed_bootstrap;
    /* Set by the caller: `fuzz` has added this trial, so the scenario's author has not prepared for it. */
    bool is_sample;
    char fuzzed_apps[SIM_APPS_MAX][SIM_STEP_MACHINE_BYTES]; /* The applications that --faults may hit. */
    uint32_t fuzzed_app_count;
};

/* What a target with SIM_CAN_PROCESSES knows of a machine while its disk changes. */
struct sim_step_host {
    bool (*is_in_call)(const struct sim_machine *machine); /* If not, the simulator is setting up files. */
    /* Improves `call` and `subject`, and may set `caller`. */
    void (*describe)(struct sim_machine *machine, bool with_caller, struct sim_step *step);
    void (*interrupt)(struct sim_machine *machine);          /* No thread continues after the current call. */
    bool (*is_restoring)(const struct sim_machine *machine); /* Its restore tool is running. */
};

/* --- for the loop that runs the script --- */

/* Call before the first machine starts. `log` is borrowed, and may be NULL. */
void sim_steps_begin(struct sim_world *world, const struct sim_trial *trial, struct sim_step_log *log);
/* Continues as another trial, whose first fault lies ahead. No fault has been injected yet. */
void sim_steps_switch(struct sim_world *world, const struct sim_trial *trial);
/* Begins or ends an explored part. A count of 0 stands for all machines. */
void sim_steps_open(struct sim_world *world, const sim_machine_number *machines, uint32_t count);
void sim_steps_close(struct sim_world *world);

/* Call between the events of the world. Returns false while the script must wait for a restart. */
bool sim_steps_advance(struct sim_world *world);
bool sim_steps_have_fault(const struct sim_world *world);
bool sim_steps_have_listed_recovery(const struct sim_world *world);
/* The script failed after the fault, and does not continue. */
void sim_steps_note_early_end(struct sim_world *world);
/* A trial holds two phases of sim/world/ending/ending.c: GRACE until the first of these is true, and HELD until the
 * second is. */
bool sim_steps_may_heal(struct sim_world *world);
bool sim_steps_may_settle(struct sim_world *world);

/* --- for the world and its target; `world->steps` is set --- */

void sim_steps_add_disk(struct sim_machine *machine);
void sim_steps_note_start(struct sim_machine *machine);
/* `kind` is NULL for bytes that are no transfer of their own. */
void sim_steps_note_output(struct sim_machine *machine, sim_machine_number peer, const char *kind);
void sim_steps_conclude(struct sim_world *world);
void sim_steps_free(struct sim_world *world);

#endif
