/* Records the steps of a run's script, and tells sinks which step has caused each event: see sim_recorder.cause.
 *
 * The log reads Lua's stack when something happens, so it needs no hook and changes nothing in the run. Only a run with a
 * sink has a log, and each function accepts NULL for it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_LOG_H
#define SIM_SCRIPT_LINES_LOG_H

#include "sim/script/lines/lines.h"
#include "sim/script/run/run.h"

struct check_finding;
struct diagnosis_chain;
struct script_class;
struct sim_load;

/* A log that would grow beyond this gives up its steps. */
enum { SCRIPT_STEPS_MAX = 1 << 17 };

/* Call it before the run's other sinks are added. A fuzzer's log has no steps. */
struct script_line_log *script_line_log_new(struct script_run *run);
void script_line_log_free(struct script_line_log *log);

/* These concern the statement that is being executed. */

/* The statement waits, or has an effect that no event shows. */
void script_line_log_act(struct script_line_log *log);
void script_line_log_fail(struct script_line_log *log);
void script_line_log_client(struct script_line_log *log, sim_machine_number client);
void script_line_log_member(struct script_line_log *log, sim_machine_number member);
void script_line_log_load(struct script_line_log *log, const struct sim_load *load);
/* The task's function is at the bottom of its stack. */
void script_line_log_spawn(struct script_line_log *log, const struct script_task *task);
/* `client` is 0 if the reply is to none. */
void script_line_log_reply(struct script_line_log *log, sim_machine_number client, bool is_error,
                           const char *format, ...) __attribute__((format(printf, 4, 5)));
/* A call returns an error. That gets a step unless an event has just shown it. */
void script_line_log_error(struct script_line_log *log, const char *call, const char *code);

/* The member from which the client has received a message at this instant, or 0. */
uint32_t script_line_log_sender(const struct script_line_log *log, sim_machine_number client);

/* --- for the diagnosis; see observations.h --- */

enum script_lock_verb { SCRIPT_LOCK, SCRIPT_UNLOCK, SCRIPT_ELECT };

/* The script reads a field of an object, or looks up a method. `log` is not NULL. */
void script_line_log_access(struct script_line_log *log, const struct script_class *class, const void *object,
                            const char *name);
/* The task waits for an event of a watch. The result is for script_line_log_end_watch. */
uint32_t script_line_log_begin_watch(struct script_line_log *log, sim_machine_number client,
                                     const struct wire_request *request);
void script_line_log_end_watch(struct script_line_log *log, uint32_t call, enum base_status status);
void script_line_log_stop_renewing(struct script_line_log *log, int64_t lease);

/* The requests between these two belong to one call, which has one row. `error` is NULL if it has succeeded. */
void script_line_log_begin_lock(struct script_line_log *log, enum script_lock_verb verb,
                                sim_machine_number client, struct base_bytes name);
void script_line_log_queue_lock(struct script_line_log *log, int64_t lease);
void script_line_log_end_lock(struct script_line_log *log, struct base_bytes name, const char *error,
                              int64_t revision);

/* An assertion has held, or a poll begins again. */
void script_line_log_settle(struct script_line_log *log);
/* An `eventually` or an `always` is about to fail. */
void script_line_log_end_poll(struct script_line_log *log);
/* This condition has failed. */
void script_line_log_assert(struct script_line_log *log, const struct script_source *source,
                            struct base_bytes condition);

/* --- the end --- */

/* `log` is not NULL in these two. */
void script_line_log_diagnose(const struct script_line_log *log, const struct check_finding *finding,
                              struct diagnosis_chain *chain);
void script_line_log_name_clients(const struct script_line_log *log, struct script_client_names *out);

void script_line_log_end(struct script_line_log *log);

uint32_t script_line_log_step_count(const struct script_line_log *log);
/* The lines so far, which are valid until the run goes on. */
struct script_lines script_line_log_read(struct script_line_log *log);

#endif
