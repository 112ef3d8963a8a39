/* Opens the system under test that the command line names. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/plan.h"

#include "reports/report.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/known.h"
#include "sim/campaign/run_options.h"
#include "sim/check/signature.h"
#include "sim/cmd/cluster_files.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/commit.h"
#include "sim/cmd/compose.h"
#include "sim/cmd/dry_run.h"
#include "sim/cmd/find.h"
#include "sim/cmd/guesses.h"
#include "sim/cmd/native.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/script/cluster/quorums.h"
#include "sim/script/deployment/compose.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/log_line.h"
#include "sim/servers/etcd/release.h"
#include "sim/servers/server/server.h"
#include "sim/world/guest/load.h"
#include "sim/world/plant/kinds.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

void cmd_plan_default_faults(struct cmd_plan *plan, const char *const *paths, uint32_t count)
{
    struct campaign_plan_options options = plan->options;
    char ignored[SCRIPT_TEXT_MAX]; /* Opening the target meets the same error. */
    bool has_scenario = false;
    for (uint32_t i = 0; i < count; i++) {
        has_scenario |= !script_is_compose_file(paths[i]);
    }
    options.paths = paths;
    options.path_count = count;
    if (options.faults || !has_scenario || !cmd_runs_processes(&options) ||
        !cmd_compose_resolve(&options, ignored)) {
        return;
    }
    struct cmd_dry_run dry_run;
    cmd_make_dry_run(&options, &dry_run);
    if (dry_run.wants_faults) {
        plan->options.faults = "all";
    }
}

static uint32_t count_values(const struct campaign_plan_options *options, enum campaign_option_id id)
{
    uint32_t count = 0;
    while (campaign_run_option_value(campaign_option(id), options, count)) {
        count++;
    }
    return count;
}

static const struct sim_target *open_core(const struct campaign_plan_options *options, const char *command)
{
    char why[1000];
    struct guest_core *core = guest_open(options->core, options->core_options, why, sizeof why);
    if (!core) {
        fprintf(stderr, "faultline %s: --core: %s\n", command, why);
        cmd_guess_core(options->core);
        return NULL;
    }
    return sim_target_guest(core);
}

const char *cmd_find_driver(const char *server)
{
    static char path[CMD_FOLDER_MAX];
    if (strcmp(server, "etcd") == 0 || strcmp(server, SERVER_NONE) == 0 || etcd_is_release(server)) {
        return server;
    }
    bool is_path = strpbrk(server, "./") != NULL;
    (void)snprintf(path, sizeof path, "%s%s/driver.lua", is_path ? "" : "servers/", server);
    if (is_path) {
        return access(path, F_OK) == 0 ? path : server;
    }
    const char *shipped = cmd_find_scenarios(path);
    return access(shipped, F_OK) == 0 ? shipped : NULL;
}

/* Is the part of `build` that starts with `label` missing from `other`? */
static bool lacks_part(const char *other, const char *build, const char *label)
{
    char part[64];
    const char *start = strstr(build, label);
    (void)snprintf(part, sizeof part, "%.*s", start ? (int)strcspn(start + 1, ",") + 1 : 0,
                   start ? start : "");
    return !strstr(other, part);
}

static void warn_about_build(const char *recorded, const char *build, const char *command)
{
    const char *cause = "another binary, driver or application";
    size_t length = strcspn(build, ",");
    if (strncmp(recorded, build, length) == 0 && lacks_part(recorded, build, ",image+")) {
        cause = "another image";
    } else if (strncmp(recorded, build, length) == 0 && lacks_part(recorded, build, ",libraries+")) {
        cause = strstr(recorded, ",libraries+") ? "other libraries" : "an image or an earlier Faultline";
    } else if (strncmp(recorded, build, length) == 0 &&
               (lacks_part(recorded, build, ",config+") || lacks_part(build, recorded, ",config+"))) {
        cause = "other settings of --server-config";
    }
    fprintf(stderr,
            "faultline %s: warning: the result was recorded with %s (%s; this is %s), so a seed may give a "
            "different run\n",
            command, cause, recorded, build);
}

/* Returns false if it is malformed. */
static bool open_catalogue(const struct sim_target *target, const char *server, const char *command)
{
    char error[SCRIPT_TEXT_MAX];
    const char *path = cmd_find_catalogue(server);
    bool is_etcd = strcmp(server, "etcd") == 0 || etcd_is_release(server);
    if (path && !script_catalogue_open(target, path, is_etcd ? etcd_line_fields : NULL, error)) {
        fprintf(stderr, "faultline %s: %s\n", command, error);
        return false;
    }
    return true;
}

struct server_options cmd_server_options(const struct campaign_plan_options *options)
{
    static char build[REPORT_COMMIT_SIZE + 32];
    (void)snprintf(build, sizeof build, "%.30s %.*s", report_version(), REPORT_COMMIT_SIZE, cmd_commit);
    struct server_options server = {.name = cmd_find_driver(options->server),
                                    .image = options->image,
                                    .faultline = build,
                                    .binaries = options->server_binaries,
                                    .arguments = options->server_args,
                                    .config = options->server_config,
                                    .app_image = options->app_image,
                                    .programs = options->programs,
                                    .program_count = count_values(options, OPTION_PROGRAM),
                                    .mounts = options->mounts,
                                    .mount_count = count_values(options, OPTION_MOUNT),
                                    .workspaces = options->workspaces,
                                    .workspace_count = count_values(options, OPTION_WORKSPACE),
                                    .quorums = options->quorums};
    while (server.binary_count < SERVER_BINARIES_MAX && server.binaries[server.binary_count]) {
        server.binary_count++;
    }
    cmd_compose_give(options, &server);
    return server;
}

/* A Compose file as a path stands for a fuzzer. With members it is the server's, unless the file brings its own tests. */
static void choose_fuzzer(struct campaign_plan_options *options, const struct sim_target *target)
{
    static const char *fuzzer;
    if (!target->deployment || server_has_test_commands(target) || options->path_count != 1 ||
        strcmp(options->paths[0], cmd_find_scenarios("compose/fuzzer/fuzz.lua")) != 0) {
        return;
    }
    bool is_etcd = sim_target_can(target, SIM_CAN_REVISIONS);
    fuzzer = cmd_find_scenarios(is_etcd ? "swarm/servers.lua" : "swarm/drivers.lua");
    options->paths = &fuzzer;
}

/* Sets --server-build, which carries the binaries' identity into results and replay lines. */
static const struct sim_target *open_server(struct campaign_plan_options *options, const char *command)
{
    char why[SERVER_ERROR_MAX];
    struct server_options server = cmd_server_options(options);
    if (!server.name) {
        fprintf(stderr,
                "faultline %s: --server: found \"%s\", expected etcd, consul, dqlite, galera, hashicorp, "
                "maelstrom, "
                "mariadb, mongodb, nats, ovsdb, "
                "postgres, postgres12, redis, valkey, vault, zookeeper or the path of a "
                "driver, such as ./driver.lua\n",
                command, options->server);
        return NULL;
    }
    cmd_show_boot_progress();
    server.repeats_first_boot =
        options->path_count == 1 && cmd_is_shipped(options->paths[0], "servers/first-boot.lua");
    struct sim_target *target = server_open(&driver_products, &server, why);
    if (!target) {
        cmd_cluster_files_name_option(options->server_config, why);
        fprintf(stderr, "faultline %s: %s%s\n", command,
                strncmp(why, "--", 2) == 0 || strcmp(server.name, SERVER_NONE) == 0 ? "" : "--server: ", why);
        cmd_compose_print_refusals(&server);
        cmd_guess_paths(options);
        return NULL;
    }
    if (!cmd_compose_keep_variables(options, &server, command)) {
        sim_target_close(target);
        return NULL;
    }
    if (!open_catalogue(target, options->server, command)) {
        sim_target_close(target);
        return NULL;
    }
    choose_fuzzer(options, target);
    if (options->server_build && strcmp(options->server_build, server_build(target)) != 0) {
        warn_about_build(options->server_build, server_build(target), command);
    }
    options->server_build = server_build(target);
    return target;
}

/* Without a target, this checks only the notation, which a driver's first boot needs already. */
static bool accept_quorums(const char *declaration, const struct sim_target *target, const char *command)
{
    char error[CHECK_QUORUMS_MESSAGE_MAX];
    if (declaration && !script_quorums_accept(declaration, target, error)) {
        fprintf(stderr, "faultline %s: --quorums: %s\n", command, error);
        return false;
    }
    return true;
}

static bool open_target(struct cmd_plan *plan, const char *command)
{
    static const struct sim_target *volatile opened; /* Reachable until the process exits. */
    struct campaign_plan_options *options = &plan->options;
    if (!cmd_compose_find(options, command)) {
        cmd_guess_paths(options);
        return false;
    }
    if (!cmd_native_check(options, command) || !accept_quorums(options->quorums, NULL, command)) {
        return false;
    }
    if (options->core_options && options->core_options[0] && !options->core) {
        fprintf(stderr, "faultline %s: found --core-options without --core\n", command);
        return false;
    }
    if (options->core && options->server) {
        fprintf(stderr, "faultline %s: found --core and --server, expected one system under test\n", command);
        return false;
    }
    if (!options->server && (options->server_binaries[0] || options->server_args || options->server_build)) {
        fprintf(stderr, "faultline %s: found a --server-… option without --server; add --server etcd\n",
                command);
        return false;
    }
    if (!options->server && cmd_has_applications(options)) {
        fprintf(stderr,
                "faultline %s: found an option for applications without --server; add --server etcd\n",
                command);
        return false;
    }
    if (!options->server && options->image) {
        fprintf(stderr, "faultline %s: found --image without --server; add --server etcd or a driver\n",
                command);
        return false;
    }
    if (!options->server && !options->core) {
        return true;
    }
    opened = options->server ? open_server(options, command) : open_core(options, command);
    options->target = opened;
    return opened != NULL;
}

static bool select_checks(struct cmd_plan *plan, const char *command)
{
    char text[CAMPAIGN_CHECKERS_TEXT_MAX];
    struct sim_target *target = &plan->target;
    if (!check_selection_parse(plan->options.checks, &plan->target.choices.checks, text, sizeof text)) {
        fprintf(stderr, "faultline %s: --checks: %s\n", command, text);
        return false;
    }
    uint64_t unsupported = target->choices.checks.named & sim_target_checkers(target).unsupported;
    if (unsupported != 0) {
        fprintf(stderr, "faultline %s: --checks: %s cannot run on %s (see faultline list --checks)\n",
                command, campaign_checkers_names(unsupported, text), target->name);
        return false;
    }
    return true;
}

/* A file with further entries may serve several targets, of which only some have a catalogue. */
static bool demands_catalogue(const struct check_known *known)
{
    for (size_t slot = 0; slot < known->count; slot++) {
        const struct check_scope *scope = &known->scopes[slot];
        bool is_alone = known->count == 1 || strcmp(scope->path, CHECK_KNOWN_SHIPPED) == 0;
        if (is_alone && !scope->server && strcmp(known->patterns[slot], CHECK_KNOWN_SHIPPED) == 0) {
            return true;
        }
    }
    return false;
}

static bool accept_known(struct cmd_plan *plan, const char *command)
{
    static struct check_known known; /* Lives as long as the target. */
    char error[SCRIPT_TEXT_MAX];
    campaign_known_release(&known);

    struct campaign_known_paths paths = {0};
    const char *path = NULL;
    for (size_t slot = 0;
         (path = campaign_run_option_value(campaign_option(OPTION_KNOWN), &plan->options, slot)); slot++) {
        (void)campaign_known_paths_add(&paths, path);
    }
    if (!campaign_known_read(paths.items, &known, error, sizeof error)) {
        fprintf(stderr, "faultline %s: --known: %s\n", command, error);
        return false;
    }

    if (demands_catalogue(&known) && !script_catalogue_covers(plan->options.target)) {
        fprintf(stderr,
                "faultline %s: --known: %s has no catalogue of known bugs (" SCRIPT_CATALOGUE_FILE ")\n",
                command, sim_target_or_default(plan->options.target)->name);
        return false;
    }
    plan->target.choices.checks.known = &known;
    return true;
}

/* `all` stands for the kinds that the target can have. */
static bool select_plants(struct cmd_plan *plan, const char *command)
{
    static const enum sim_capability needs[PLANT_KIND_COUNT] = {[PLANT_EXIT] = SIM_CAN_PROCESSES,
                                                                [PLANT_LOST_WRITE] = SIM_CAPABILITY_COUNT,
                                                                [PLANT_STALE_READ] = SIM_CAPABILITY_COUNT,
                                                                [PLANT_LOST_EVENT] = SIM_CAN_REVISIONS,
                                                                [PLANT_EARLY_EXPIRY] = SIM_CAN_LEASES};
    struct sim_target *target = &plan->target;
    if (!plant_kinds_parse(plan->options.plant, &target->plants)) {
        return true;
    }
    for (int kind = 0; kind < PLANT_KIND_COUNT; kind++) {
        if (!(target->plants >> kind & 1) || needs[kind] == SIM_CAPABILITY_COUNT ||
            sim_target_can(target, needs[kind])) {
            continue;
        }
        target->plants &= ~(UINT32_C(1) << kind);
        if (strcmp(plan->options.plant, "all") != 0) {
            fprintf(stderr, "faultline %s: --plant: %s cannot occur on %s\n", command, plant_kind_names[kind],
                    target->name);
            return false;
        }
    }
    return true;
}

/* A list of faults is for the campaign, which gives each run its trial. */
static bool select_trial(struct cmd_plan *plan, const char *command)
{
    struct sim_trial trial;
    if (plan->options.plant) {
        fprintf(stderr, "faultline %s: found --exhaust and --plant, expected one of them\n", command);
        return false;
    }
    if (sim_trial_parse(&trial, plan->options.exhaust)) {
        plan->target.trial = plan->options.exhaust;
    }
    return true;
}

static bool configure_core(struct cmd_plan *plan, const char *command)
{
    static struct etcd_core_config config; /* Lives as long as the target. */
    char error[SERVER_ERROR_MAX];
    if (!etcd_configure_core(plan->options.server_config, &config, error)) {
        cmd_cluster_files_name_option(plan->options.server_config, error);
        fprintf(stderr, "faultline %s: %s\n", command, error);
        if (plan->options.cluster[0]) {
            fputs("  --cluster reads a file as a configuration unless it is a metrics file, a log, a "
                  "snapshot or "
                  "Lua\n",
                  stderr);
        }
        return false;
    }
    if (config.refusal[0] != '\0' && !plan->options.cluster[0]) { /* --cluster diagnoses it. */
        fprintf(stderr, "faultline %s: %s\n", command, config.refusal);
        return false;
    }
    if (config.hazard[0] != '\0' && !plan->options.cluster[0]) { /* Likewise. */
        fprintf(stderr,
                "faultline %s: %s. A core cannot model that; remove the setting, or add --server etcd\n",
                command, config.hazard);
        return false;
    }
    if (config.unknown[0] != '\0') {
        fprintf(stderr, "faultline %s: warning: %s: etcd 3.4 to 3.7 does not read %s as written\n", command,
                plan->options.server_config, config.unknown);
    }

    plan->target.cluster_defaults = config.options;
    plan->target.configured_members = config.members;
    return true;
}

static bool describe_cluster(struct cmd_plan *plan, const char *command)
{
    static struct sim_cluster_files files; /* Lives as long as the target. */
    plan->target.choices.cluster_files = &files;
    return cmd_cluster_files_sort(&plan->options, &files, &plan->target.choices.description, command);
}

bool cmd_plan_use_core(struct cmd_plan *plan, const char *command)
{
    struct campaign_plan_options *options = &plan->options;
    if (!open_target(plan, command)) {
        return false;
    }

    /* The opened target may be shared, so all choices go into one copy. */
    struct sim_target *target = &plan->target;
    *target = *sim_target_or_default(options->target);
    options->target = target;

    const struct cmd *row = cmd_named(command);
    target->is_single_run = row->is_single_run;
    if (target->preemption) {
        target->preemption->given = plan->marks;
    }
    bool has_no_faults = options->faults && strcmp(options->faults, "none") == 0;
    target->choices = (struct sim_choices){.checks = target->choices.checks,
                                           .faults = options->faults,
                                           .quorums = options->quorums,
                                           .is_fuzzing = row->adds_faults && !has_no_faults,
                                           .is_strict = options->strict != NULL};

    return (!options->server_config || options->server || configure_core(plan, command)) &&
           (!options->cluster[0] || describe_cluster(plan, command)) &&
           accept_quorums(options->quorums, target, command) &&
           (!options->checks || select_checks(plan, command)) &&
           (!options->known[0] || accept_known(plan, command)) &&
           (!options->exhaust || select_trial(plan, command)) &&
           (!options->plant || select_plants(plan, command)) &&
           (!options->base_binaries[0] || cmd_base_build_open(plan, command));
}
