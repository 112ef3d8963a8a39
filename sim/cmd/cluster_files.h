/* The files of --cluster: /metrics pages, a snapshot, etcd's configurations and logs, and a description in Lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_CLUSTER_FILES_H
#define SIM_CMD_CLUSTER_FILES_H

#include "sim/campaign/command.h"
#include "sim/campaign/plan.h"
#include "sim/world/target/target.h"

/* Beside --cluster, turns each operand that is an operator's file into that option, so that `--cluster m*.txt` works. */
void cmd_cluster_files_expand(struct campaign_command *command);
/* Adds a borrowed name to the options. Returns false if they are full. */
bool cmd_cluster_files_add(struct campaign_plan_options *options, const char *path);
/* Sorts those names by kind, and reads the configurations and logs (script_evidence). `*description` may become NULL.
 * Returns false after printing what is wrong. */
bool cmd_cluster_files_sort(const struct campaign_plan_options *options, struct sim_cluster_files *files,
                            const char **description, const char *command);
/* The readers of a configuration know it as --server-config. Makes their error name --cluster, if that has given it. */
void cmd_cluster_files_name_option(const char *configuration, char *error);

#endif
