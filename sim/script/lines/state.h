/* The line log, as log.c and questions.c share it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_STATE_H
#define SIM_SCRIPT_LINES_STATE_H

#include "sim/script/lines/client_names.h"
#include "sim/script/lines/log.h"
#include "sim/script/lines/observations.h"
#include "sim/script/lines/stack.h"
#include "sim/world/trace/listener.h"

enum { SCRIPT_FAILED_LINES_MAX = 8 };

struct script_logged_call;
struct script_logged_task;
struct script_logged_workload;

/* A task that is in cli:lock, cli:unlock or cli:elect. */
struct script_lock_call {
    uint32_t task;
    uint32_t client;
    uint32_t lock; /* As the diagnosis numbers it; 0 in cli:unlock. */
    enum script_lock_verb verb;
    uint64_t began_ns;
};

struct script_line_log {
    struct sim_sink sink;
    struct script_run *run;
    struct script_statements statements;
    bool has_steps;
    struct script_step *steps;
    uint32_t step_count, step_capacity;
    uint32_t main_statement; /* The statement of the main task's latest step. */

    struct script_logged_task *tasks; /* By number. */
    uint32_t task_count, task_capacity;
    uint32_t named_count;
    struct script_logged_workload *workloads;
    uint32_t workload_count, workload_capacity;
    struct script_logged_call *calls;
    uint32_t call_count, call_capacity;

    struct sim_cause lenders[SIM_NUMBER_MAX + 1]; /* For whom each client makes its own requests. */
    uint64_t last_error_ns;                       /* The last error of the script's requests. */
    struct sim_reply_source last_received;        /* By any client. */
    struct script_client_search client_search;

    struct sim_listener listener;
    struct diagnosis *diagnosis;
    struct script_observations observations;
    struct script_lock_call *lock_calls;
    uint32_t lock_call_count, lock_call_capacity;
    uint64_t returned_error_ns; /* When a call has last returned an error. */
    uint64_t failed_poll_ns;    /* When a poll has last failed. */
    /* A run goes on after a known finding, so several lines may fail. The first are kept. */
    struct script_questions failures[SCRIPT_FAILED_LINES_MAX];
    uint32_t failure_count;
};

/* --- log.c --- */

bool script_line_log_is_running(const struct script_line_log *log);
/* The task that is running, or for which a built-in function runs it; 0 in a callback. */
uint32_t script_line_log_task(const struct script_line_log *log);
/* Where that task stands. In code of another file, the statement is the one that spawned the task. */
struct script_position script_line_log_position(struct script_line_log *log);
/* A result that has no event, as a row of this client; 0 for none. */
void script_line_log_add_reply(struct script_line_log *log, uint32_t client, bool is_error, const char *text);

/* --- questions.c --- */

void script_questions_open(struct script_line_log *log);
void script_questions_close(struct script_line_log *log);
/* Returns NULL unless the running task is in such a call. */
struct script_lock_call *script_questions_lock_call(const struct script_line_log *log);
/* The script has made the request that the diagnosis has just taken. */
void script_questions_note_request(struct script_line_log *log, const struct sim_event *request);
void script_questions_note_spawn(struct script_line_log *log, const struct script_task *task);
void script_questions_note_failure(struct script_line_log *log);

#endif
