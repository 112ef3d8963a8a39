/* What a scenario did to its world in one run. `events` has each call as data, with the origins of its arguments
 * (lua_text.lua). Each is also an act: Lua that says the same with literal arguments, the time it was made at, and the
 * name that later acts know its result by. Members are m1, m2 …, clients cli1 …, leases lease1 …; c is the cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_TAPE_TAPE_H
#define SIM_SCRIPT_TAPE_TAPE_H

#include "sim/script/script.h"

enum { SCRIPT_TAPE_OPTIONS = 10, SCRIPT_TAPE_WHY = 128 };

struct script_act {
    uint64_t time_ns;
    uint64_t order;            /* Among those of one time; equal: as they stand in the list. */
    char *text;                /* "cli1:put(\"a\", \"b\")" */
    char *point;               /* Not at a time but at a point: "at(\"before:sync\", {…}"; else NULL. */
    char *name;                /* "lease1"; NULL: it has no result, or none that matters. */
    uint64_t task;             /* The coroutine that did it; 0: a callback. */
    bool waits;                /* For the world: it is to be spawned. */
    bool is_polled;            /* A call that eventually or always makes again and again. */
    bool is_void;              /* It was refused. */
    char why[SCRIPT_TAPE_WHY]; /* What of it cannot be written down; "" nothing. */
    bool is_fault;             /* It injects one. */
};

/* A table of the scenario: "network", "{ loss = 0.1 }". */
struct script_tape_option {
    const char *name; /* Static. */
    char *text;       /* NULL: not said. */
};

enum script_tape_content { SCRIPT_TAPE_CALLS, SCRIPT_TAPE_MARKS, SCRIPT_TAPE_MARKS_AND_LOADS };

struct script_tape {
    struct script_tape_option options[SCRIPT_TAPE_OPTIONS];
    struct script_act *acts;
    uint32_t act_count, act_capacity;
    uint32_t members; /* That there were from the start, learners among them. */
    uint64_t end_ns;  /* When the last of the script's coroutines had returned, or the run was over. */
    bool is_ended;    /* The former. */
    /* While it runs. What is done at the very time of an event that it answers to must
     * come after that event when it is done by the clock: each such instant puts all
     * that follows off by a nanosecond. */
    uint64_t delay_ns;
    uint64_t now_ns; /* Of the last act. */
    uint64_t task;
    bool has_waited; /* The last act waits: what comes next stands behind its start. */
    char why[SCRIPT_TAPE_WHY];
    enum script_tape_content content; /* May be set before the run. */
    struct base_buffer events;
    uint32_t leader;      /* In the last event that names one. */
};

void script_tape_init(struct script_tape *tape);
void script_tape_release(struct script_tape *tape);

#endif
