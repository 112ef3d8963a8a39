/* One run of one scenario: the coroutines that are under way, what each waits for,
 * and what they have found. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_RUN_H
#define SIM_SCRIPT_RUN_RUN_H

#include "core/base/arena.h"
#include "sim/script/run/planted_run.h"
#include "sim/script/run/polled.h"
#include "sim/script/state.h"
#include "sim/world/target/hooks.h"
#include "sim/world/point.h"

struct script_task;
struct script_hold;
struct script_condition;
struct script_trigger;

/* What a task waits for; each task has one. It is over when it was answered, when
 * `is_true` holds, or when its deadline comes. */
struct script_wait {
    struct script_task *task;
    const char *what; /* For naming who still waits: "sleep", "cli:put" … */
    bool is_waiting;
    bool is_late;   /* The deadline came first. */
    uint64_t timer; /* 0: none. */
    /* Asked after changes in the world; NULL: only an answer or the deadline. */
    bool (*is_true)(struct script_run *run, struct script_wait *wait);
    struct script_signal *signal; /* NULL, or raised whenever `is_true` may change; see polled.h. */
    struct script_wait *next_for_signal;
    const void *object;          /* What `is_true` looks at. */
    uint64_t number;             /* Likewise. */
    uint64_t members;            /* Likewise, bits by number; 0: all that live. */
    uint64_t within_ns;          /* For saying what was not in time. */
    struct wire_message *answer; /* Of a call: a flat copy of the response. */
    size_t answer_bytes;
    bool is_unknown;
    bool is_write;              /* Of an HTTP request, for the activity plot. */
    uint64_t sent_ns;           /* Likewise, or of a tool. */
    sim_machine_number machine; /* Of a tool. */
    bool is_sleep;
    uint64_t lock;    /* The number of the client's attempt, while `machine` waits for a lock. */
    uint64_t attempt; /* See setbacks.h. */
};

/* A coroutine of the scenario: run, what it spawned, calls made by async. */
struct script_task {
    struct script_task *next;       /* All, by age. */
    struct script_task **link;      /* The pointer to it in that list. */
    struct script_task *next_ready; /* Those that can go on, in the order they came to. */
    bool is_ready;
    bool is_polled;
    lua_State *thread;
    int reference;             /* Keeps the thread. */
    uint64_t number;           /* From 1, in the order they were spawned. */
    int arguments;             /* It is to be started with; 0 later. */
    struct script_place place; /* Where it was spawned. */
    struct script_wait wait;
    bool is_abandoned;     /* It is never resumed: see trial_run.h. */
    bool is_supervisor;    /* It keeps services running, and is never abandoned. */
    bool has_only_output;  /* A callback for a line of output, which has not waited for anything else yet. */
    uint32_t awaited_kinds; /* Of its latest request; see sim_used_kinds_of. */
    uint32_t function_line;   /* On which its function begins; 0 for a C function. */
    bool has_asserted;
    bool is_in_scenario;      /* Its function is the scenario's, and not Faultline's own. */
    bool is_background; /* It ends when `run` returns. */
    int cleanup;        /* A reference to the function that withdraws its request for a lock, or 0. */
    int handle;         /* A reference that keeps its handle, or 0. */
    struct script_place first_poll; /* Of its first `eventually`, while that waits. */
    bool has_finished_poll;
};

enum { SCRIPT_REFUSALS = 8 };

/* A call that answered false, and why. */
struct script_refusal {
    const char *call; /* "cli:put" */
    char code[80];
    bool is_unknown;
};

struct script_run {
    struct script_state *state;
    struct sim_world *world;
    struct base_arena *arena; /* What the world may point to, until it is made anew. */
    struct script_task *tasks, **tasks_end;
    struct script_task *ready, **ready_end;
    struct script_task *current;
    struct script_task *free_tasks;
    struct script_polled polled;
    uint64_t spawned;
    struct script_place start;                       /* Of the scenario. */
    bool has_changed;                                /* Something that waits look at, beside the world. */
    struct script_hold *holds;                       /* Of locks, the newest first. */
    struct script_trigger *triggers[SIM_VERB_COUNT]; /* Of at, by verb, the oldest first. */
    struct script_condition *conditions;             /* Of when, the oldest first. */
    bool has_failed;                                 /* A callback has: why is in `failure`. */
    char failure[SCRIPT_TEXT_MAX];
    struct sim_boot *boots; /* By number: what c:bootstrap has told members. */
    bool has_boots;
    sim_machine_number admin; /* The client that cluster operations use; 0: none yet. */
    uint32_t restores;        /* How many backups were restored: each makes a cluster of its own. */
    uint64_t admin_members;   /* Whom it knows, a bit each. */
    uint64_t expects;
    uint64_t refusal_count; /* The last ones are kept, in a ring. */
    struct script_refusal refusals[SCRIPT_REFUSALS];
    uint32_t metric_count, metric_capacity;
    struct script_metric *metrics;
    uint32_t sometimes_count, sometimes_capacity;
    struct script_sometimes *sometimes;
    struct script_intercept *intercept; /* NULL unless the run has a variation. */
    struct script_landmarks *landmarks; /* NULL unless the run has a sink. */
    const struct script_scenario *scenario;
    const struct script_run_options *options;
    uint64_t until_ns; /* That of the options, unless a branch point has changed it. */
    bool has_ended_boot;
    /* In a copy of a shared boot, the options keep the seed of the boot. */
    uint64_t seed_after_boot;
    struct script_log_tail *log_tail;         /* NULL unless the target has processes. */
    struct check_finding *failed_expectation; /* The record of the latest failure, if `expect` raised it. */
    sim_machine_number overdue_member;        /* For which the latest wait has failed, or 0. */
    struct script_task *abandoned;
    struct script_continuation *continuation; /* NULL without --known. */
    bool is_failure_final; /* A check of Faultline's own has raised it, so no fault of a trial excuses it. */
    bool is_trial;
    bool is_measuring;              /* c:measure_failure has not recorded its figures yet. */
    bool has_verdict;               /* The run continues only for those figures. */
    uint64_t refusals_before_fault; /* In a trial. */
    uint64_t joining; /* Bits: initial learners of a real server that are waiting to be added. */
    struct script_claim_block *claim_blocks;     /* The newest first. */
    uint32_t tested_kinds;                       /* Of the failed requests whose results go to assertions. */
    struct script_reliance *reliance;            /* NULL without --known. */
    uint64_t resumed_ns;                         /* When a task last ran. */
    struct script_evaluated *evaluated;          /* NULL in a fuzzer or a trial. */
    uint32_t step;                               /* The last number given to begin_step(). */
    struct script_message_fault *message_faults; /* The newest first. */
    struct script_line_log *lines;               /* NULL unless the run has a sink. */
    struct script_prompt_session *session;       /* NULL without a prompt. */
    uint32_t demanded_states;                    /* By c:demand: a bit for each enum script_reached. */
    bool is_load_tested;                         /* A count of a load without successes goes to an assertion. */
    bool has_read_unknown;                       /* The script has read a load's `unknown`. */
    struct script_place failed_read;             /* It has read `failed` here, while outcomes were unknown. */
    bool has_returned;                           /* The `run` function has returned. */
    struct script_task *cancelled;
    struct script_false_result *false_results; /* See handle.c. */
    struct script_place unfinished_poll;       /* The first `eventually` of a background task that has ended in it. */
    sim_machine_number slowed_member;          /* By the last m:slow with a small factor, or 0; */
    struct script_place small_slowdown;        /* and that call. */
    struct script_setback *setbacks;           /* See setbacks.h. */
    uint64_t setback_count;                    /* Including those that a retry has taken back. */
    struct {
        uint64_t as_down, with_words; /* Members that have ended by themselves, as bits. */
        bool has_running;
    } exits_seen; /* See assertions.h. */
};

/* The run under way; an error when a file is only read. */
struct script_run *script_run_check(lua_State *lua, const char *call);
bool script_run_is_task(const struct script_run *run, const lua_State *lua);
/* Spawn the function that stands below its `count` arguments on top of the stack;
 * pops all. It starts when the current task waits. */
struct script_task *script_run_spawn(lua_State *lua, struct script_run *run, int count);

/* A promise of the scenario is broken: the run ends, with what is said as its
 * finding, behind the script's file and line. */
_Noreturn void script_fail(lua_State *lua, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Prepare a wait; an error where nothing may wait. */
struct script_wait *script_wait_begin(lua_State *lua, const char *what);
/* Wait until it is over; then `then` goes on, with the wait as its context. When
 * `is_true` holds at once, nobody waits. `deadline_ns` UINT64_MAX: never. */
int script_wait(lua_State *lua, struct script_wait *wait, uint64_t deadline_ns, lua_KFunction then);
/* Somebody else's event ends the wait. */
void script_wait_wake(struct script_run *run, struct script_wait *wait);

/* Call the cluster from a client (over one member's connection unless `member` is
 * 0) and wait for the answer, which is `wait->answer` in `then`. */
int script_wait_call(lua_State *lua, const char *what, sim_machine_number client, sim_machine_number member,
                     const struct wire_request *request, lua_KFunction then);
/* The same for one attempt of a driver's hook. */
int script_wait_hook(lua_State *lua, const char *what, enum sim_hook hook, sim_machine_number member,
                     lua_KFunction then);
/* Wait for a lock, as client_lock does; the answer has its revision. */
int script_wait_lock(lua_State *lua, const char *what, sim_machine_number client, struct base_bytes name,
                     int64_t lease, uint64_t within_ns, lua_KFunction then);
/* The response of an ended call. */
const struct wire_response *script_wait_response(const struct script_wait *wait);
/* Push `false, err` for an ended call. */
int script_push_failure(lua_State *lua, const char *code, bool is_unknown);

/* After changes in the world: ask what `when` watches. */
void script_conditions_look(struct script_run *run);

/* Access to the checkers of a finished run, for exporting what they have recorded. */
/* Borrowed until the next run in `worlds`. NULL if there was none. */
const struct check *script_last_check(const struct script_worlds *worlds);

/* uncompacted_run.c: a client check compacts the store in each fault, which etcd does not do by default.
 * If a finding may depend on that, the same seed runs again without compactions, and the finding gets a
 * note with the result. */
/* `out` is the result of `options`. Does nothing unless that has such a finding. */
void script_run_uncompacted(script_runner *run, const struct script_file *file, uint32_t number,
                            const struct script_run_options *options, struct script_outcome *out);

#endif
