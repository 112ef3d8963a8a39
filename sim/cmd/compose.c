/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/compose.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/run_options.h"
#include "sim/cmd/find.h"
#include "sim/cmd/plan.h"
#include "sim/script/compose/compose.h"

#include <assert.h>
#include <glob.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Owns the texts that options borrow, until the process ends. */
static json_t *kept;

static const char *keep(json_t *text)
{
    kept = kept ? kept : json_array();
    (void)json_array_append_new(kept, text);
    return json_string_value(text);
}

static bool add(void *target, const char *option, const char *value)
{
    return value[0] != '\0' && campaign_run_option_add(campaign_run_option_named(option),
                                                       &((struct cmd_plan *)target)->options, value);
}

bool cmd_plan_set_compose(void *target, const char *value)
{
    return add(target, "--compose", value);
}

bool cmd_plan_set_images(void *target, const char *value)
{
    return add(target, "--images", value);
}

bool cmd_plan_set_allow_bind(void *target, const char *value)
{
    return add(target, "--allow-bind", value);
}

bool cmd_plan_set_env(void *target, const char *value)
{
    json_t *text = json_string(value); /* Fails unless it is UTF-8. */
    json_decref(text);
    return text && value[0] != '=' && add(target, "--env", value);
}

static bool is_same_file(const char *a, const char *b)
{
    char *real[] = {realpath(a, NULL), realpath(b, NULL)};
    bool is_same = real[0] && real[1] ? strcmp(real[0], real[1]) == 0 : strcmp(a, b) == 0;
    free(real[0]);
    free(real[1]);
    return is_same;
}

/* Returns a second Compose file, if the path has one. --compose overrides a scenario's literal, which a copy of the
 * scenario in another folder needs. */
static const char *consider(struct campaign_plan_options *options, const char *path, bool was_given)
{
    char found[SCRIPT_TEXT_MAX];
    if ((was_given && !script_is_compose_file(path)) || !script_find_compose_file(path, found)) {
        return NULL;
    }
    const char *file = keep(json_string_nocheck(found));
    options->compose = options->compose ? options->compose : file;
    return is_same_file(options->compose, file) ? NULL : file;
}

/* The copy lasts as long as the process. */
static const char **copy_paths(const struct campaign_plan_options *options)
{
    static struct copy {
        struct copy *next;
        const char *paths[];
    } * copies;
    struct copy *copy = campaign_alloc(sizeof *copy + options->path_count * sizeof copy->paths[0]);
    copy->next = copies;
    copies = copy;
    for (uint32_t i = 0; i < options->path_count; i++) {
        copy->paths[i] = options->paths[i];
    }
    return copy->paths;
}

bool cmd_has_applications(const struct campaign_plan_options *options)
{
    return options->compose || options->app_image || options->programs[0] || options->mounts[0];
}

bool cmd_runs_processes(const struct campaign_plan_options *options)
{
    return options->server || (!options->core && (options->images[0] || cmd_has_applications(options)));
}

const char *cmd_compose_resolve(struct campaign_plan_options *options)
{
    bool was_given = options->compose != NULL;
    const char *second = NULL;
    const char **paths = copy_paths(options);
    for (uint32_t i = 0; !second && i < options->path_count; i++) {
        char pattern[SCRIPT_TEXT_MAX];
        glob_t found = {0};
        second = consider(options, paths[i], was_given);
        (void)snprintf(pattern, sizeof pattern, "%s/*.lua", paths[i]);
        if (options->images[0] && glob(pattern, 0, NULL, &found) == 0) {
            for (size_t j = 0; !second && j < found.gl_pathc; j++) {
                second = consider(options, found.gl_pathv[j], was_given);
            }
        }
        globfree(&found);
        if (script_is_compose_file(paths[i])) {
            paths[i] = cmd_find_scenarios("compose/fuzzer/fuzz.lua");
            options->paths = paths;
        }
    }
    if (!options->server && !options->core && cmd_has_applications(options)) {
        options->server = SERVER_NONE;
    }
    return second;
}

bool cmd_compose_find(struct campaign_plan_options *options, const char *command)
{
    const char *second = cmd_compose_resolve(options);
    if (second) {
        fprintf(stderr, "faultline %s: found %s and %s, expected one Compose file\n", command,
                options->compose, second);
        return false;
    }
    if (!options->compose && (options->images[0] || options->allowed_binds[0] || options->variables[0])) {
        fprintf(stderr, "faultline %s: found --images, --allow-bind or --env without a Compose file\n",
                command);
        return false;
    }
    return true;
}

bool cmd_compose_is_in_environment(const char *setting)
{
    size_t size = strcspn(setting, "=");
    const char *value = getenv(keep(json_stringn_nocheck(setting, size)));
    return setting[size] == '=' ? value && strcmp(value, setting + size + 1) == 0 : !value;
}

void cmd_compose_give(const struct campaign_plan_options *options, struct server_options *server)
{
    enum { PATHS_MAX = sizeof options->images / sizeof options->images[0] };
    static_assert(sizeof options->images == sizeof options->allowed_binds, "both are copied alike");
    static const char *images[PATHS_MAX + 1];
    static const char *allowed_binds[PATHS_MAX + 1];
    memcpy(images, options->images, sizeof options->images);
    memcpy(allowed_binds, options->allowed_binds, sizeof options->allowed_binds);
    server->compose = options->compose;
    server->images = images;
    server->allowed_binds = allowed_binds;
    server->variables = json_object();
    (void)keep(server->variables);
    const char *setting;
    for (size_t i = 0; (setting = campaign_run_option_value(campaign_run_option_named("--env"), options, i));
         i++) {
        size_t size = strcspn(setting, "=");
        (void)json_object_setn_new(server->variables, setting, size,
                                   setting[size] ? json_string(setting + size + 1) : json_null());
    }
}

/* An unset project name is left out, since every file asks for it. */
bool cmd_compose_keep_variables(struct campaign_plan_options *options, const struct server_options *server,
                                const char *command)
{
    const struct campaign_run_option *option = campaign_run_option_named("--env");
    memset(options->variables, 0, sizeof options->variables);
    for (void *at = json_object_iter(server->variables); at;
         at = json_object_iter_next(server->variables, at)) {
        const char *name = json_object_iter_key(at);
        const char *value = json_string_value(json_object_iter_value(at));
        if ((value || strcmp(name, "COMPOSE_PROJECT_NAME") != 0) &&
            !campaign_run_option_add(
                option, options, keep(json_sprintf("%s%s%s", name, value ? "=" : "", value ? value : "")))) {
            fprintf(stderr, "faultline %s: %s: found more than %zu variables, which is the limit\n", command,
                    options->compose, option->capacity);
            return false;
        }
    }
    return true;
}
