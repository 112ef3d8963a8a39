/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cluster_files.h"

#include "sim/campaign/run_options.h"
#include "sim/cmd/compose.h"
#include "sim/cmd/file_kind.h"
#include "sim/script/cluster/evidence.h"
#include "sim/servers/cluster/evidence.h"
#include "sim/servers/etcd/config/config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *added_configuration; /* The one that --cluster has given, or NULL. */

/* A scenario may quote a metrics file. */
static bool is_operators_file(const char *path)
{
    const char *extension = strrchr(path, '.');
    if (extension && strcmp(extension, ".lua") == 0) {
        return false;
    }
    enum cmd_file_kind kind = cmd_file_kind_of(path);
    return cmd_file_is_empty(path) || (kind != CMD_FILE_LUA && cmd_file_use_of(path) == CMD_USE_CLUSTER);
}

void cmd_cluster_files_expand(struct campaign_command *command)
{
    if (!campaign_command_has(command, OPTION_CLUSTER)) {
        return;
    }

    for (size_t slot = 0; slot < command->count && !campaign_word_is(&command->words[slot], OPTION_SEPARATOR);
         slot++) {
        struct campaign_word *word = &command->words[slot];
        /* A lone pod may be a deployment to run, but not one that follows another node's. */
        bool follows_pod =
            slot > 0 && campaign_word_is(word - 1, OPTION_CLUSTER) && cmd_file_is_kubeadm_pod(word[-1].value);
        if (!word->option &&
            (is_operators_file(word->value) || (follows_pod && cmd_file_is_kubeadm_pod(word->value)))) {
            word->option = campaign_option(OPTION_CLUSTER);
        }
    }
}

void cmd_cluster_files_name_option(const char *configuration, char *error)
{
    static const char known[] = "--server-config";
    static const char given[] = "--cluster";
    if (configuration && configuration == added_configuration && strncmp(error, known, strlen(known)) == 0) {
        const char *rest = error + strlen(known);
        memmove(error + strlen(given), rest, strlen(rest) + 1);
        memcpy(error, given, sizeof given - 1);
    }
}

static bool is_listed(const struct campaign_plan_options *options, const char *path)
{
    const char *listed = NULL;
    for (size_t slot = 0;
         (listed = campaign_run_option_value(campaign_option(OPTION_CLUSTER), options, slot)); slot++) {
        if (strcmp(listed, path) == 0) {
            return true;
        }
    }
    return false;
}

/* One configuration becomes --server-config, so that replay lines and results files have one way to name it. That is the
 * one with the most settings, so that the order of the files does not hide a member's unusual one. It stays
 * among the files of --cluster while it is the only file, since that option also selects the failures to measure, and if
 * further configurations follow, so that a replay has them in their order. */
bool cmd_cluster_files_add(struct campaign_plan_options *options, const char *path)
{
    const struct campaign_option *option = campaign_option(OPTION_CLUSTER);
    static const char *chosen; /* Unlike a user's --server-config, another file may replace it. */
    const char *first = options->server_config;
    if (cmd_file_kind_of(path) != CMD_FILE_CONFIGURATION) {
        if (options->cluster[0] == first && !options->cluster[1]) {
            options->cluster[0] = NULL;
        }
        return campaign_run_option_add(option, options, path);
    }

    if (first && strcmp(first, path) != 0) {
        if (first == chosen && etcd_config_count_simulated(path) > etcd_config_count_simulated(first)) {
            options->server_config = added_configuration = chosen = path;
        }
        return (is_listed(options, first) || campaign_run_option_add(option, options, first)) &&
               (is_listed(options, path) || campaign_run_option_add(option, options, path));
    }
    chosen = first ? chosen : path;
    options->server_config = first ? first : path;
    added_configuration = options->server_config;
    if (!options->cluster[0]) {
        options->cluster[0] = options->server_config;
    }
    return true;
}

static bool has_page(const struct sim_cluster_files *files, const char *path)
{
    for (uint32_t i = 0; i < files->page_count; i++) {
        if (strcmp(files->pages[i], path) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns NULL, or what is wrong with the file. */
static const char *sort_file(const char *path, struct sim_cluster_files *files,
                             struct cluster_operator_files *others, const char **description)
{
    if (access(path, R_OK) != 0) {
        bool is_usual_description = strcmp(path, "cluster.lua") == 0 && access(path, F_OK) != 0;
        return is_usual_description ? "cannot be read; faultline init writes one" : "cannot be read";
    }

    switch (cmd_file_kind_of(path)) {
    case CMD_FILE_LUA:
        *description = path;
        break;
    case CMD_FILE_METRICS:
        if (has_page(files, path)) {
            return "found this metrics file twice, expected one for each member";
        }
        files->pages[files->page_count++] = path;
        break;
    case CMD_FILE_SNAPSHOT:
        if (files->snapshot) {
            return "found a second snapshot, expected one";
        }
        files->snapshot = path;
        break;
    case CMD_FILE_LOG:
        others->logs[others->log_count++] = path;
        break;
    case CMD_FILE_UNUSABLE:
        return cmd_file_advice(path);
    case CMD_FILE_CONFIGURATION:
        if (!files->configuration || !cmd_is_same_file(path, files->configuration)) {
            others->configurations[others->configuration_count++] = path;
        }
        break;
    }
    return NULL;
}

static bool read_evidence(const struct campaign_plan_options *options,
                          const struct cluster_operator_files *files, const char *command)
{
    static char *text; /* Lives until the next plan of this process. */
    script_evidence_set(NULL);
    free(text);
    text = NULL;
    if (files->configuration_count + files->log_count == 0) {
        return true;
    }

    char error[CLUSTER_EVIDENCE_ERROR_MAX];
    json_t *evidence = cluster_evidence_read(files, options->server ? options->target : NULL, error);
    if (!evidence) {
        fprintf(stderr, "faultline %s: --cluster: %s\n", command, error);
        return false;
    }
    text = json_dumps(evidence, JSON_SORT_KEYS | JSON_COMPACT);
    json_decref(evidence);
    script_evidence_set(text);
    return true;
}

bool cmd_cluster_files_sort(const struct campaign_plan_options *options, struct sim_cluster_files *files,
                            const char **description, const char *command)
{
    const struct campaign_option *option = campaign_option(OPTION_CLUSTER);
    *files = (struct sim_cluster_files){.configuration = options->server_config};
    *description = NULL;
    static_assert(SIM_CLUSTER_FILES_MAX + 1 <= CLUSTER_OPERATOR_FILES_MAX, "--server-config can add one");
    struct cluster_operator_files others = {.configurations = {options->server_config},
                                            .configuration_count = options->server_config != NULL};

    const char *path = NULL;
    for (size_t slot = 0; (path = campaign_run_option_value(option, options, slot)); slot++) {
        const char *earlier = *description;
        const char *problem = sort_file(path, files, &others, description);
        if (problem) {
            fprintf(stderr, "faultline %s: --cluster: %s: %s\n", command, path, problem);
            return false;
        }

        if (earlier && !cmd_is_same_file(earlier, *description)) {
            fprintf(stderr,
                    "faultline %s: --cluster: %s: found a second description beside %s, expected only one\n",
                    command, *description, earlier);
            return false;
        }
    }
    others.may_replace_timeouts = *description != NULL || options->param_count > 0;
    return read_evidence(options, &others, command);
}
