/* The options that run, replay and list have in common: which scenarios, which
 * parameters. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PLAN_H
#define SIM_CMD_PLAN_H

#include "reports/db/db_costs.h"
#include "sim/campaign/plan.h"
#include "sim/cmd/line.h"
#include "sim/world/target/target.h"

enum { CMD_PARAMS_MAX = 64, CMD_FOLDER_MAX = 1024 };

/* Zero-initialise. A target of options begins with it. */
struct cmd_plan {
    struct campaign_plan_options options;
    struct script_param params[CMD_PARAMS_MAX];
    char names[CMD_PARAMS_MAX][64]; /* The names cut out of name=value. */
    const char *shard_auto;         /* The environment says which shard it is; NULL: it need not. */
    const char *costs_path;         /* Shards are dealt by what runs cost there; NULL: as they come. */
    const char *recorded_digest;    /* --digest and --inputs, or NULL. */
    const char *recorded_inputs;
    struct sim_marks marks; /* --preempt */
    uint64_t seed_ns;       /* --seed-time; 0: the default. */
    uint64_t shrink_ns; /* The --time of shrink; 0 for other commands. */
    struct report_costs costs;
    struct sim_target target; /* A copy of the opened target, with those choices. */
};

/* Takes the command's options that a plan has. The setters in `own`, which may be NULL, come before the plan's, and
 * get `plan` as their target. Returns false after printing an error. */
bool cmd_plan_read(struct cmd_plan *plan, const struct campaign_command *command, const struct cmd_setter *own);
/* The same for one borrowed value, without a message. */
bool cmd_plan_set(struct cmd_plan *plan, enum campaign_option_id id, const char *value);
/* Say to standard error what in the files of a plan may not be meant. */
void cmd_plan_doubt(const struct campaign_plan *plan);

/* Turns --faults on, unless it was given, if a dry run of these paths starts an application. */
void cmd_plan_default_faults(struct cmd_plan *plan, const char *const *paths, uint32_t count);
/* Resolves --server to "etcd" or a driver file. Returns NULL for an unknown name. */
const char *cmd_find_driver(const char *server);
/* Members run on the core that was named, if one was. false: it cannot, and standard error says
 * why. */
bool cmd_plan_use_core(struct cmd_plan *plan, const char *command);
/* For server_open; borrows from `options`. The name is NULL if there is no such driver. */
struct server_options cmd_server_options(const struct campaign_plan_options *options);
/* Learn which shard this is and how they are dealt, where that was left to the environment and a
 * file. false: standard error says what is wrong with them. */
bool cmd_plan_find_shard(struct cmd_plan *plan, const char *command);

#endif
