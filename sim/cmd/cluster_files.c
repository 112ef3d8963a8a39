/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cluster_files.h"

#include "sim/campaign/run_options.h"
#include "sim/cmd/file_kind.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* A configuration becomes --server-config, so that replay lines and results files have one way to name it. It stays among
 * the files of --cluster only while it is the only one, since that option also selects the failures to measure. */
bool cmd_cluster_files_add(struct campaign_plan_options *options, const char *path)
{
    if (cmd_file_kind_of(path) == CMD_FILE_CONFIGURATION) {
        if (options->server_config && strcmp(options->server_config, path) != 0) {
            return false;
        }
        options->server_config = path;
        if (!options->cluster) {
            options->cluster = path;
        }
        return true;
    }

    if (options->cluster == options->server_config) {
        options->cluster = NULL;
    }
    return campaign_run_option_add(campaign_run_option_named("--cluster"), options, path);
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
static const char *sort_file(const char *path, struct sim_cluster_files *files, const char **description)
{
    if (access(path, R_OK) != 0) {
        return "cannot be read";
    }

    switch (cmd_file_kind_of(path)) {
    case CMD_FILE_LUA:
        *description = path;
        break;
    case CMD_FILE_METRICS:
        if (has_page(files, path)) {
            return "found this page twice, expected one for each member";
        }
        files->pages[files->page_count++] = path;
        break;
    case CMD_FILE_SNAPSHOT:
        if (files->snapshot) {
            return "found a second snapshot, expected one";
        }
        files->snapshot = path;
        break;
    case CMD_FILE_CONFIGURATION:
        break;
    }
    return NULL;
}

bool cmd_cluster_files_sort(const struct campaign_plan_options *options, struct sim_cluster_files *files,
                            const char **description, const char *command)
{
    const struct campaign_run_option *option = campaign_run_option_named("--cluster");
    *files = (struct sim_cluster_files){.configuration = options->server_config};
    *description = NULL;

    const char *path = NULL;
    for (size_t slot = 0; (path = campaign_run_option_value(option, options, slot)); slot++) {
        const char *problem = sort_file(path, files, description);
        if (problem) {
            fprintf(stderr, "faultline %s: --cluster: %s: %s\n", command, path, problem);
            return false;
        }
    }
    return true;
}
