/* The options for a Compose file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_COMPOSE_H
#define SIM_CMD_COMPOSE_H

#include "sim/campaign/plan.h"
#include "sim/servers/server/server.h"

/* The setters of --compose, --env and --cluster-domain. The target is a struct cmd_plan. */
bool cmd_compose_set_file(void *target, const char *value);
bool cmd_compose_set_variable(void *target, const char *value);
bool cmd_compose_set_domain(void *target, const char *value);

/* Does an option provide programs, which then need no --server? */
bool cmd_has_applications(const struct campaign_plan_options *options);
/* Will the run have real processes? Unlike `server`, this is known before the Compose file has been found. */
bool cmd_runs_processes(const struct campaign_plan_options *options);
bool cmd_is_same_file(const char *a, const char *b);
/* Sets --compose if a path is a Compose file or a dry run asks for one, and --server none if applications have no
 * other. A Compose file among the paths becomes the shipped fuzzer. Returns false with the cause in `error`. */
bool cmd_compose_resolve(struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX]);
/* The same, but returns false after a message on standard error if the options do not fit. */
bool cmd_compose_find(struct campaign_plan_options *options, const char *command);
/* Does the environment say the same as this value of --env? */
bool cmd_compose_is_in_environment(const char *setting);
/* Passes the options on. They last as long as the process. */
void cmd_compose_give(const struct campaign_plan_options *options, struct server_options *server);
/* Continues the error of server_open on standard error. */
void cmd_compose_print_refusals(const struct server_options *server);
/* Adds an --env for each variable that the file took from the environment, with a hash in place of its value. */
bool cmd_compose_keep_variables(struct campaign_plan_options *options, const struct server_options *server,
                                const char *command);

#endif
