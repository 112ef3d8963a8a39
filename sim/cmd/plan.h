/* The options that run, replay and list have in common: which scenarios, which
 * parameters. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PLAN_H
#define SIM_CMD_PLAN_H

#include "reports/db/db_costs.h"
#include "sim/campaign/plan.h"
#include "sim/cmd/faults.h"
#include "sim/script/faults/fuzz.h"
#include "sim/target/target.h"
#include "sim/world/plant/kinds.h"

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
    bool is_fuzzing;
    bool is_single_run;
    uint64_t shrink_ns; /* The --time of shrink; 0 for other commands. */
    struct report_costs costs;
    struct sim_target checked_target; /* A copy of the target that carries the choice of --checks. */
};

/* Say to standard error what in the files of a plan may not be meant. */
void cmd_plan_doubt(const struct campaign_plan *plan);

/* clang-format off */
#define CMD_PLAN_IMAGE \
    {"--image", "PATH[:TAG]", "run the server from a Docker archive, OCI layout or root folder", \
     cmd_plan_set_image, "one file or folder"}
#define CMD_PLAN_APP_IMAGE \
    {"--app-image", "PATH[:TAG]", "run applications from an image of their own", cmd_plan_set_app_image, \
     "one file or folder"}
#define CMD_PLAN_SERVER_CONFIG \
    {"--server-config", "FILE", "give members the settings of etcd's own file, unit or pod, or of k3s and others", \
     cmd_plan_set_server_config, "one file"}
#define CMD_PLAN_BASE_BINARY \
    {"--base-binary", "[NAME=]PATH", "the server without your change; a run fails if the builds' answers differ", \
     cmd_plan_set_base_binary, "a path or NAME=PATH, at most 8 times"}
#define CMD_PLAN_SERVER \
    {"--server", "NAME|DRIVER.lua", "run an unmodified server: etcd, a shipped driver's name, or a file", \
     cmd_plan_set_server, "a server's name or a driver"}, \
    CMD_PLAN_IMAGE, \
    {"--server-binary", "[NAME=]PATH", "the server's binary; repeat with names for upgrades and tools", \
     cmd_plan_set_server_binary, "a path or NAME=PATH, at most 8 times"}, \
    {"--server-args", "TEXT", "extra command-line arguments for every member", cmd_plan_set_server_args, "text"}, \
    CMD_PLAN_SERVER_CONFIG, \
    {"--server-build", "ID", "warn unless the binary has this version and hash", \
     cmd_plan_set_server_build, "VERSION+HASH"}, \
    {"--program", "[NAME=]PROGRAM", "a program that applications may run, by name or path; repeatable", \
     cmd_plan_set_program, "a name, a path or NAME=PATH, at most 32 times"}, \
    {"--mount", "/PATH=FOLDER|NAME", "show applications a folder, or a download of server --get; repeatable", \
     cmd_plan_set_mount, "/PATH=FOLDER, at most 16 times"}, \
    {"--workspace", "FOLDER", "show applications a folder at its own path, with writes on the simulated disk", \
     cmd_plan_set_workspace, "a folder, at most 64 times"}, \
    CMD_PLAN_APP_IMAGE, \
    {"--deployment", "FILE", "a Compose file or Kubernetes manifest, if no PATH is one; repeatable", \
     cmd_plan_set_compose, "a file"}, \
    {"--compose", "FILE", "the same as --deployment; replay lines use this name", cmd_plan_set_compose, "a file"}, \
    {"--images", "PATH", "the deployment's images: an archive, a layout or a folder of them; repeatable", \
     cmd_plan_set_images, "a file or folder, at most 16 times"}, \
    {"--env", "NAME[=VALUE]", "set or unset a variable of a Compose file or workspace; replay lines set it", \
     cmd_plan_set_env, "NAME or NAME=VALUE in UTF-8, at most 128 times"}, \
    {"--allow-bind", "FOLDER", "let a Compose file read this folder besides its own; repeatable", \
     cmd_plan_set_allow_bind, "a folder, at most 16 times"}, \
    {"--login", "[USER:]SOURCE", "where the members' password is: a variable, a /file or SECRET/KEY", \
     cmd_plan_set_login, "a variable, a /file or SECRET/KEY, once"}, \
    {"--cluster-domain", "NAME", "the DNS domain of a manifest's cluster (default: cluster.local)", \
     cmd_plan_set_cluster_domain, "a domain of at most 59 bytes in lower case, once"}, \
    {"--faults", "LIST", "the faults of a fuzzer, or of a scenario with applications: all, none or kinds", \
     cmd_plan_set_faults, cmd_faults_expected}
/* clang-format on */

#define CMD_SEED_TIME_HELP "CPU budget of a run, beyond which it is not judged (default: 60s; servers: 10min)"
#define CMD_ONE_SCENARIO_HELP "only the scenario with this name"
#define CMD_KNOWN_HELP "findings that do not fail a campaign: a file of signatures, or shipped"

/* The options that choose a core, for each command that runs something. */
#define CMD_PLAN_CORE                                                                                        \
    CMD_PLAN_SERVER,                                                                                         \
        CMD_PLAN_BASE_BINARY,                                                                                \
        {"--cluster", "FILE", "your cluster's /metrics page, snapshot, configuration or description; repeatable", \
         cmd_plan_set_cluster, "up to 16 files, with one configuration"},                                                              \
        {"--checks", "LIST", "checkers to run: names, safety, liveness, timing, client; -NAME disables one", \
         cmd_plan_set_checks, "one comma-separated list"},                                                   \
        {"--strict", NULL, "make likely mistakes errors, and infer no waiver", cmd_plan_set_strict, NULL},   \
        {"--native", NULL, "run the server on real Linux, in real time (not with explain, shrink or debug)", \
         cmd_plan_set_native, NULL},                                                                         \
        {"--known", "FILE", CMD_KNOWN_HELP, cmd_plan_set_known, "one file name"},                            \
        {"--core", "FILE|exec:COMMAND", "test an external core (scenarios/manual/adapters.md)",              \
         cmd_plan_set_core, "a shared object or exec:COMMAND"},                                              \
    {                                                                                                        \
        "--core-options", "TEXT", "options passed to the external core at each start",                       \
            cmd_plan_set_core_options, "a string"                                                            \
    }

#define CMD_PLAN_PLANT                                                                                       \
    {                                                                                                        \
        "--plant", "KINDS", "plant one failure in each run, and fail unless all are detected: all, or kinds", \
            cmd_plan_set_plant, "all or a comma-separated list of " PLANT_KIND_LIST                          \
    }

#define CMD_PLAN_TRIAL                                                                                       \
    {                                                                                                        \
        "--exhaust", "TRIAL", "inject the fault of one trial of run --exhaust", cmd_plan_set_trial,          \
            "one trial from a replay line, such as crash@m1:after-17"                                        \
    }

/* And those that choose a part of a campaign. */
#define CMD_PLAN_SHARD                                                                                       \
    {"--shard", "I/N|auto", "run shard I of N; auto and auto/N take I from the CI system or scheduler",      \
     cmd_plan_set_shard, "I/N, with I from 1 to N, or auto"},                                                \
    {                                                                                                        \
        "--costs", "DB",                                                                                     \
            "balance shards by the run costs in this results file; give all shards the same file",           \
            cmd_plan_set_costs, "a file name"                                                                \
    }

/* Setters for struct campaign_argument; the target is a struct cmd_plan. */
bool cmd_plan_set_filter(void *target, const char *value);
bool cmd_plan_set_tag(void *target, const char *value);
bool cmd_plan_set_claim(void *target, const char *value);
bool cmd_plan_set_scenario(void *target, const char *value);
bool cmd_plan_set_param(void *target, const char *value);
bool cmd_plan_set_seed(void *target, const char *value);
bool cmd_plan_set_seeds(void *target, const char *value);
bool cmd_plan_set_checks(void *target, const char *value);
bool cmd_plan_set_cluster(void *target, const char *value);
bool cmd_plan_set_strict(void *target, const char *value);
bool cmd_plan_set_native(void *target, const char *value);
bool cmd_plan_set_known(void *target, const char *value);
bool cmd_plan_set_core(void *target, const char *value);
bool cmd_plan_set_core_options(void *target, const char *value);
bool cmd_plan_set_server(void *target, const char *value);
bool cmd_plan_set_image(void *target, const char *value);
bool cmd_plan_set_server_binary(void *target, const char *value);
bool cmd_plan_set_base_binary(void *target, const char *value);
bool cmd_plan_set_program(void *target, const char *value);
bool cmd_plan_set_mount(void *target, const char *value);
bool cmd_plan_set_workspace(void *target, const char *value);
bool cmd_plan_set_app_image(void *target, const char *value);
bool cmd_plan_set_compose(void *target, const char *value);
bool cmd_plan_set_images(void *target, const char *value);
bool cmd_plan_set_allow_bind(void *target, const char *value);
bool cmd_plan_set_login(void *target, const char *value);
bool cmd_plan_set_cluster_domain(void *target, const char *value);
bool cmd_plan_set_env(void *target, const char *value);
bool cmd_plan_set_faults(void *target, const char *value);
bool cmd_plan_set_plant(void *target, const char *value);
bool cmd_plan_set_trial(void *target, const char *value);
bool cmd_plan_set_exhaust(void *target, const char *value);
bool cmd_plan_set_server_args(void *target, const char *value);
bool cmd_plan_set_server_config(void *target, const char *value);
bool cmd_plan_set_server_build(void *target, const char *value);
/* Turns --faults on, unless it was given, if a trial run of these paths starts an application. */
void cmd_plan_default_faults(struct cmd_plan *plan, const char *const *paths, uint32_t count);
/* Resolves --server to "etcd" or a driver file. Returns NULL for an unknown name. */
const char *cmd_find_driver(const char *server);
/* Members run on the core that was named, if one was. false: it cannot, and standard error says
 * why. */
bool cmd_plan_use_core(struct cmd_plan *plan, const char *command);
/* For server_open; borrows from `options`. The name is NULL if there is no such driver. */
struct server_options cmd_server_options(const struct campaign_plan_options *options);
bool cmd_plan_set_shard(void *target, const char *value);
bool cmd_plan_set_costs(void *target, const char *value);
/* Learn which shard this is and how they are dealt, where that was left to the environment and a
 * file. false: standard error says what is wrong with them. */
bool cmd_plan_find_shard(struct cmd_plan *plan, const char *command);

#endif
