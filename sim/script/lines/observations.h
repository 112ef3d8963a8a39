/* Remembers what each statement has waited for or received, and chooses from that where a diagnosis begins.
 *
 * Lua does not tell where a value has come from. So the choice goes by statements, from the surest to the least sure:
 *
 *   1. what the failing statement has observed itself, or in a function that it calls or that has called it
 *      (awaiting a task observes what that task has observed last)
 *   2. what the lines have observed that assign the variables of its condition
 *   3. if there is neither: what was observed last before each statement that changes such a variable, as a counter
 *   4. if that explains nothing: a lost lock, its task's last observation, and the other tasks' requests that have failed
 *
 * The last two are asides, except for a lock that guards a change. They leave out what diagnosis_may_matter rules out.
 *
 * A fuzzer has no statements. Its failed wait begins with what its last poll has observed, and its failed assertion with
 * its task's last request or wait, or with a member's progress that it has just read. Its other tasks fail all the time, and are left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_OBSERVATIONS_H
#define SIM_SCRIPT_LINES_OBSERVATIONS_H

#include "sim/script/lines/lines.h"
#include "sim/script/state.h"
#include "sim/world/diagnosis/diagnosis.h"

enum { SCRIPT_OBSERVATIONS_MAX = 256, SCRIPT_QUESTIONS_MAX = 8 };

struct script_observation {
    struct diagnosis_question question;
    uint32_t task;
    uint32_t statement; /* 0 in a fuzzer. */
    uint32_t
        spawned; /* If not 0, the statement has only spawned or awaited this task, and there is no question. */
    uint32_t failed_call; /* The last one that has failed of a built-in function that makes several. */
    bool is_wait;         /* The question concerns the time of the failure, and not that of the call. */
    bool is_probe;        /* Faultline's own read, as for c:await_healthy. Only its failure matters. */
    bool is_follow_up;    /* Faultline lists the members to learn the outcome of a change that has failed. */
    bool is_fresh;        /* No assertion of the task has held since. */
};

/* The list starts as all zero, and keeps the latest of each statement and subject. */
struct script_observations {
    struct script_observation items[SCRIPT_OBSERVATIONS_MAX]; /* Oldest first. */
    uint32_t count;
};

struct script_failed_line {
    uint32_t task, statement;
    uint64_t time_ns;
    const struct script_source *source; /* NULL unless it has a condition. */
    struct base_bytes condition;
    bool is_poll;             /* The call is an `eventually` or an `always`. */
    bool has_got_error;       /* A call has just returned one. */
    uint64_t awaited_members; /* The members that its wait names, or 0. */
};

struct script_questions {
    uint64_t time_ns;
    uint32_t task;
    uint32_t count;
    uint32_t spare_count; /* The last so many are asked only if the others have no answer. */
    struct diagnosis_question items[SCRIPT_QUESTIONS_MAX];
};

void script_observations_add(struct script_observations *all, const struct diagnosis *diagnosis,
                             struct script_observation observation, bool is_built_in);
/* An assertion of the task has held, or its poll begins again. */
void script_observations_settle(struct script_observations *all, uint32_t task);

struct script_questions script_observations_choose(const struct script_observations *all,
                                                   const struct diagnosis *diagnosis,
                                                   const struct script_lines *lines,
                                                   const struct script_failed_line *failed);
/* For a run that hangs: adds what this task waits for. */
void script_observations_add_wait(const struct script_observations *all, const struct diagnosis *diagnosis,
                                  uint32_t task, struct script_questions *questions);

#endif
