/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/cmd.h"

#include "sim/campaign/command_line.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"
#include "sim/cmd/cluster_files.h"
#include "sim/cmd/file_kind.h"
#include "sim/script/cluster/evidence.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/server/server.h"

#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

static void print_lua_text(FILE *out, const char *text)
{
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if (*at < ' ' || *at == '"' || *at == '\\') {
            fprintf(out, "\\%03u", *at);
        } else {
            fputc(*at, out);
        }
    }
}

/* Leaves an absolute path that ends with a slash. The last parts of `folder` need not exist yet. */
static void resolve_folder(const char *folder, char resolved[PATH_MAX])
{
    char existing[PATH_MAX];
    (void)snprintf(existing, sizeof existing, "%s%s", folder[0] == '/' ? "" : "./", folder);
    size_t missing_count = 0;
    while (!realpath(existing[0] != '\0' ? existing : "/", resolved)) {
        char *slash = strrchr(existing, '/');
        if (!slash) {
            resolved[0] = '\0';
            break;
        }
        missing_count += slash[1] != '\0' && strcmp(slash, "/.") != 0;
        *slash = '\0';
    }

    /* Only the number of the missing parts matters, since no file lies in them. */
    for (size_t size = strlen(resolved); missing_count > 0 && size + 4 < PATH_MAX;
         missing_count--, size += 2) {
        memcpy(resolved + size, "/?", sizeof "/?");
    }
    size_t size = strlen(resolved);
    (void)snprintf(resolved + size, PATH_MAX - size, "%s", size > 0 && resolved[size - 1] == '/' ? "" : "/");
}

/* Relative to the description, so that the files can move into a repository together. */
static void print_file_name(FILE *out, const char *path, const char *folder)
{
    char from[PATH_MAX];
    char to[PATH_MAX];
    resolve_folder(folder, from);
    const char *target = realpath(path, to) ? to : path;

    size_t shared = 0;
    for (size_t i = 0; from[i] != '\0' && from[i] == target[i]; i++) {
        shared = from[i] == '/' ? i + 1 : shared;
    }
    fputc('"', out);
    for (const char *at = from + shared; *at != '\0'; at++) {
        fputs(*at == '/' ? "../" : "", out);
    }
    print_lua_text(out, target + shared);
    fputc('"', out);
}

static void print_option(FILE *out, const char *name, const json_t *value)
{
    bool is_timeout = strcmp(name, "heartbeat") == 0 || strcmp(name, "election") == 0;
    fprintf(out, "    %s = ", name);
    if (is_timeout) {
        fprintf(out, "param(\"%s\", %.9g*ms)", name, 1000 * json_number_value(value));
    } else if (json_is_string(value)) {
        fputc('"', out);
        print_lua_text(out, json_string_value(value));
        fputc('"', out);
    } else if (json_is_boolean(value)) {
        fputs(json_is_true(value) ? "true" : "false", out);
    } else {
        fprintf(out, "%.15g", json_number_value(value));
    }
    fputs(",\n", out);
}

/* The first fact of this kind about the key, or of any kind if that is NULL. */
static json_t *find_fact(const json_t *evidence, const char *key, const char *kind)
{
    const json_t *facts = json_object_get(evidence, "facts");
    for (size_t i = 0; i < json_array_size(facts); i++) {
        json_t *fact = json_array_get(facts, i);
        if (strcmp(json_string_value(json_object_get(fact, "key")), key) == 0 &&
            (!kind || strcmp(json_string_value(json_object_get(fact, "kind")), kind) == 0)) {
            return fact;
        }
    }
    return NULL;
}

static void print_kubernetes(FILE *out, const json_t *evidence)
{
    const json_t *endpoints = json_object_get(find_fact(evidence, "endpoints", NULL), "value");
    fputs("  -- Whether each API server uses only its \"local\" member, or \"all\".\n", out);
    fprintf(out, "  %skubernetes = { endpoints = \"%s\"", endpoints ? "" : "-- ",
            endpoints ? json_string_value(endpoints) : "local");
    for (const char *const *key = (const char *[]){"renew_deadline", "retry_period", NULL}; *key; key++) {
        const json_t *fact = find_fact(evidence, *key, NULL);
        if (fact) {
            fprintf(out, ", %s = %.9g*s", *key, json_number_value(json_object_get(fact, "value")));
        }
    }
    fputs(" },\n\n", out);
}

/* A description outranks the other files, so it gets only a size that they cannot correct. */
static void take_evidence(const json_t *evidence, bool has_pages, json_t *options)
{
    for (const char *const *key = (const char *[]){"heartbeat", "election", NULL}; *key; key++) {
        const json_t *measured = find_fact(evidence, *key, "measured");
        if (measured && !find_fact(evidence, *key, "stated")) {
            (void)json_object_set(options, *key, json_object_get(measured, "value"));
        }
    }

    const json_t *members = find_fact(evidence, "members", NULL);
    if (members && !(has_pages && json_is_true(json_object_get(members, "is_partial")))) {
        (void)json_object_set(options, "members", json_object_get(members, "value"));
    }
}

static bool print_settings(FILE *out, const struct sim_cluster_files *files, const json_t *evidence)
{
    const char *configuration = files->configuration;
    struct etcd_core_config config = {.options = "{\"election\": 1, \"heartbeat\": 0.1}"};
    char error[SERVER_ERROR_MAX];
    if (configuration && !etcd_configure_core(configuration, &config, error)) {
        cmd_cluster_files_name_option(configuration, error);
        fprintf(stderr, "faultline init: %s\n", error);
        return false;
    }

    bool has_timeouts = configuration || find_fact(evidence, "election", NULL);
    fputs(has_timeouts ? "  -- From etcd's configuration or log."
                       : "  -- etcd's defaults; replace them by your own.",
          out);
    fputs(" `--param election=2s` tries another value.\n  cluster = {\n", out);
    json_t *options = json_loads(config.options, 0, NULL);
    take_evidence(evidence, files->page_count > 0, options);
    for (void *at = json_object_iter(options); at; at = json_object_iter_next(options, at)) {
        print_option(out, json_object_iter_key(at), json_object_iter_value(at));
    }
    json_decref(options);
    fputs("  },\n\n", out);
    return true;
}

static void print_files(FILE *out, const struct sim_cluster_files *files, const char *folder)
{
    if (files->page_count > 0) {
        fputs("  -- The metrics of m1, m2 and so on give each member's fsync times and round trips, the size "
              "and the quota.\n"
              "  metrics = {",
              out);
        for (uint32_t i = 0; i < files->page_count; i++) {
            fputs(i > 0 ? ", " : " ", out);
            print_file_name(out, files->pages[i], folder);
        }
        fputs(" },\n\n", out);
    }
    if (files->snapshot) {
        fputs("  data = ", out);
        print_file_name(out, files->snapshot, folder);
        fputs(",\n\n", out);
    }
}

static void warn_about_problems(const json_t *evidence)
{
    const json_t *problems = json_object_get(evidence, "problems");
    for (size_t i = 0; i < json_array_size(problems); i++) {
        const json_t *problem = json_array_get(problems, i);
        fprintf(stderr, "faultline init: warning: the cluster has a problem: %s\n",
                json_string_value(json_object_get(problem, "text")));
    }
}

void cmd_init_description_print_files(FILE *out, const struct campaign_plan_options *options)
{
    json_t *evidence = script_evidence() ? json_loads(script_evidence(), 0, NULL) : NULL;
    bool has_problems = json_object_get(evidence, "problems") != NULL;
    json_decref(evidence);

    bool has_applied = false;
    const char *path = NULL;
    for (size_t slot = 0; (path = campaign_run_option_value(campaign_option(OPTION_CLUSTER), options, slot));
         slot++) {
        enum cmd_file_kind kind = cmd_file_kind_of(path);
        if (kind == CMD_FILE_LOG || (kind == CMD_FILE_CONFIGURATION && has_problems)) {
            fputs(" --cluster ", out);
            campaign_print_path(out, path);
            has_applied |= kind == CMD_FILE_CONFIGURATION;
        }
    }
    if (has_problems && options->server_config && !has_applied) {
        fputs(" --cluster ", out);
        campaign_print_path(out, options->server_config);
    }
}

char *cmd_init_description(const struct campaign_plan_options *options, const char *folder)
{
    struct sim_cluster_files files;
    const char *description = NULL;
    if (!cmd_cluster_files_sort(options, &files, &description, "init")) {
        return NULL;
    }
    if (description) {
        fprintf(stderr, "faultline init: --cluster: %s is a description already; give it to faultline run\n",
                description);
        return NULL;
    }

    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    fputs("-- Describes your cluster, for `faultline run --cluster cluster.lua`. Every key is "
          "optional.\nreturn {\n",
          out);
    json_t *evidence = script_evidence() ? json_loads(script_evidence(), 0, NULL) : NULL;
    bool is_good = print_settings(out, &files, evidence);
    print_files(out, &files, folder);
    print_kubernetes(out, evidence);
    if (json_object_get(evidence, "logs")) {
        static const char reminder[] =
            "A description has no slow syncs or incidents, so give the logs to --cluster too.";
        fprintf(out, "  -- %s\n\n", reminder);
        fprintf(stderr, "faultline init: note: %s\n", reminder);
    }
    warn_about_problems(evidence);
    json_decref(evidence);
    fputs("  -- How many members each site has. They fill the sites in alphabetical order.\n"
          "  -- sites = { east = 1, north = 1, west = 1 },\n\n"
          "  -- The command fails if one of these is missed.\n"
          "  objectives = {\n"
          "    needless_elections_per_day = 1,\n"
          "    -- write_gap = 5*s,\n"
          "    -- controllers_lost_share = 0,\n"
          "  },\n}\n",
          out);

    char *whole = campaign_text_close(&text);
    if (!is_good) {
        free(whole);
        return NULL;
    }
    return whole;
}
