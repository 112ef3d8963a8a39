/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/cmd.h"

#include "sim/campaign/run_options.h"
#include "sim/script/comparison/comparison.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/etcd/release.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/server.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CACHE_PART "answers/"

enum { CACHED_RUNS_MAX = 2000 };

static json_t *load_answers(const char *name)
{
    char path[SERVER_PATH_MAX];
    return server_cache_path(CACHE_PART, name, path) ? json_load_file(path, 0, NULL) : NULL;
}

/* A cache that cannot be written only costs time. */
static void store_answers(const char *name, const json_t *answers)
{
    char path[SERVER_PATH_MAX];
    char *text = json_dumps(answers, JSON_COMPACT);
    if (text && server_cache_path(CACHE_PART, name, path)) {
        (void)server_cache_write(path, base_bytes_of(text), 0600);
    }
    free(text);
}

/* For free(). NULL if runs can read a folder of the host, whose data is part of no identity. */
static char *describe_settings(const struct campaign_plan_options *options, const char *faultline)
{
    if (options->mounts[0] || options->workspaces[0]) {
        return NULL;
    }

    json_t *words = json_pack("[s]", faultline);
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        const struct campaign_option *option = campaign_option(id);
        bool affects_answers = !(option->flags & OPTION_KEEPS_ANSWERS);
        const char *value = NULL;
        for (size_t slot = 0; affects_answers && (value = campaign_run_option_value(option, options, slot));
             slot++) {
            if (json_array_append_new(words, json_pack("[ss]", option->name, value)) !=
                0) { /* It is not UTF-8. */
                json_decref(words);
                return NULL;
            }
        }
    }
    char *text = json_dumps(words, JSON_COMPACT);
    json_decref(words);
    return text;
}

/* Of "NAME=" in "NAME=PATH"; 0 for a path alone. */
static size_t name_size(const char *binary)
{
    size_t size = strcspn(binary, "=/");
    return binary[size] == '=' ? size + 1 : 0;
}

/* The base has the new build's binaries, except those that --base-binary replaces. */
static uint32_t list_binaries(const struct campaign_plan_options *options,
                              const char *out[2 * SERVER_BINARIES_MAX])
{
    uint32_t base_count = 0;
    for (; base_count < SERVER_BINARIES_MAX && options->base_binaries[base_count]; base_count++) {
        out[base_count] = options->base_binaries[base_count];
    }

    uint32_t count = base_count;
    for (uint32_t slot = 0; slot < SERVER_BINARIES_MAX && options->server_binaries[slot]; slot++) {
        const char *binary = options->server_binaries[slot];
        bool is_replaced = false;
        for (uint32_t other = 0; other < base_count; other++) {
            is_replaced |= name_size(out[other]) == name_size(binary) &&
                           strncmp(out[other], binary, name_size(binary)) == 0;
        }
        if (!is_replaced) {
            out[count++] = binary;
        }
    }
    return count;
}

static const char *find_conflict(const struct campaign_plan_options *options)
{
    if (!options->server) {
        return "it needs --server";
    }
    if (options->compose) {
        return "the services of a deployment run their images' binaries";
    }
    if (options->native) {
        return "runs with --native cannot be repeated, so no difference could be confirmed";
    }
    if (options->exhaust || options->plant) {
        return "--exhaust and --plant choose moments of one build's run, which the other build lacks";
    }
    return NULL;
}

/* server_open would advise --server-binary. A path may also name a release, or lie in an image. */
static const char *find_missing(const struct campaign_plan_options *options)
{
    for (uint32_t slot = 0; slot < SERVER_BINARIES_MAX && options->base_binaries[slot]; slot++) {
        const char *path = options->base_binaries[slot] + name_size(options->base_binaries[slot]);
        if (!options->image && !etcd_is_release(path) && access(path, F_OK) != 0) {
            return path;
        }
    }
    return NULL;
}

bool cmd_base_build_open(struct cmd_plan *plan, const char *command)
{
    /* These live as long as the targets. */
    static const char *binaries[2 * SERVER_BINARIES_MAX];
    static struct script_comparison comparison;

    const char *conflict = find_conflict(&plan->options);
    if (conflict) {
        fprintf(stderr, "faultline %s: --base-binary: %s\n", command, conflict);
        return false;
    }

    const char *missing = find_missing(&plan->options);
    if (missing) {
        fprintf(stderr,
                "faultline %s: --base-binary: found no file %s, expected the server without the change\n",
                command, missing);
        return false;
    }

    struct server_options server = cmd_server_options(&plan->options);
    server.name = etcd_is_release(server.name) ? "etcd" : server.name;
    server.binaries = binaries;
    server.binary_count = list_binaries(&plan->options, binaries);
    char error[SERVER_ERROR_MAX] = "found too many binaries, together with those of --server-binary";
    struct sim_target *base =
        server.binary_count <= SERVER_BINARIES_MAX ? server_open(&driver_products, &server, error) : NULL;
    if (!base) {
        fprintf(stderr, "faultline %s: --base-binary: %s\n", command, error);
        return false;
    }

    /* That is no error: a change to the documentation leaves the binary as it was. */
    if (strcmp(base->identity, plan->options.target->identity) == 0) {
        fprintf(
            stderr,
            "faultline %s: warning: --base-binary: both builds have the same bytes, so they cannot differ\n",
            command);
    }

    plan->target.choices.comparison = &comparison;
    base->choices = plan->target.choices;
    comparison = (struct script_comparison){.targets = {[SCRIPT_BASE] = base, [SCRIPT_NEW] = &plan->target},
                                            .shrink_ns = plan->shrink_ns,
                                            .settings = describe_settings(&plan->options, server.faultline),
                                            .load = load_answers,
                                            .store = store_answers};
    server_cache_prune(CACHE_PART, CACHED_RUNS_MAX);
    return true;
}
