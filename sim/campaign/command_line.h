/* Command lines that can be pasted into a POSIX shell. print.h declares the released functions. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_COMMAND_LINE_H
#define SIM_CAMPAIGN_COMMAND_LINE_H

#include <stdio.h>

struct campaign_failure;
struct campaign_plan_options;
struct script_scenario;

/* `option` is "" for the scenario's path, and `value` is NULL for a switch. */
typedef void (*campaign_argument_visitor)(void *context, const char *option, const char *value);

/* Records how this program was started. `name` is argv[0], and is borrowed. */
void campaign_program_started_as(const char *name);
/* On standard output or error, the word that starts this program. Files get "faultline", because
 * their bytes must not depend on where the program is installed. */
void campaign_print_program(FILE *out);
/* Quotes a path so that it cannot be mistaken for an option. */
void campaign_print_path(FILE *out, const char *path);
/* Completes a replay line with what the run must give, if it failed on a real server. `failure` may be NULL. */
void campaign_print_recorded(FILE *out, const struct campaign_failure *failure);
/* Visits the arguments of that whole line. */
void campaign_visit_replay(const struct campaign_plan_options *plan, const struct script_scenario *scenario,
                           const struct campaign_failure *failure, campaign_argument_visitor visit,
                           void *context);
/* Returns the path of the executable that PATH gives for `name`, for free(), or NULL. */
char *campaign_program_find(const char *name);

/* For an installed scenario, the name by which any installation finds it. Any other path is returned as it is. */
const char *campaign_portable_path(const char *path);

#endif
