/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/compose.h"

#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/campaign/run_options.h"
#include "sim/cmd/dry_run.h"
#include "sim/cmd/find.h"
#include "sim/cmd/plan.h"
#include "sim/script/deployment/compose.h"
#include "sim/servers/deployment/kubernetes/kubernetes.h"

#include <assert.h>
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

/* Override files follow the first one, each after a colon. `files` may be NULL. */
static const char *join_files(const char *files, const char *path)
{
    if (!files || cmd_is_same_file(files, path)) {
        return path;
    }
    size_t size = strlen(files) + strlen(path) + 2;
    char *joined = sim_allocate(size);
    (void)snprintf(joined, size, "%s:%s", files, path);
    const char *copy = keep(json_string_nocheck(joined));
    free(joined);
    return copy;
}

bool cmd_compose_set_file(void *target, const char *value)
{
    struct campaign_plan_options *options = &((struct cmd_plan *)target)->options;
    options->compose = join_files(options->compose, value);
    return true;
}

bool cmd_compose_set_domain(void *target, const char *value)
{
    size_t size = strspn(value, "abcdefghijklmnopqrstuvwxyz0123456789-.");
    if (size == 0 || size > KUBERNETES_DOMAIN_BYTES_MAX || value[size] != '\0') {
        return false;
    }
    bool has_empty_label = value[0] == '.' || value[size - 1] == '.' || strstr(value, "..");
    return !has_empty_label && campaign_run_option_add(campaign_option(OPTION_CLUSTER_DOMAIN),
                                                       &((struct cmd_plan *)target)->options, value);
}

bool cmd_compose_set_variable(void *target, const char *value)
{
    json_t *text = json_string(value); /* Fails unless it is UTF-8. */
    json_decref(text);
    return text && value[0] != '=' &&
           campaign_run_option_add(campaign_option(OPTION_ENV), &((struct cmd_plan *)target)->options, value);
}

bool cmd_is_same_file(const char *a, const char *b)
{
    char *real[] = {realpath(a, NULL), realpath(b, NULL)};
    bool is_same = real[0] && real[1] ? strcmp(real[0], real[1]) == 0 : strcmp(a, b) == 0;
    free(real[0]);
    free(real[1]);
    return is_same;
}

static bool choose_file(struct campaign_plan_options *options, const char *path, char error[SCRIPT_TEXT_MAX])
{
    if (!options->compose) {
        options->compose = keep(json_string_nocheck(path));
    } else if (!cmd_is_same_file(options->compose, path)) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "found %.450s and %.450s, expected one Compose file",
                       options->compose, path);
        return false;
    }
    return true;
}

static bool ask_scenarios(struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX])
{
    struct campaign_plan_options without_faults = *options;
    struct cmd_dry_run dry_run;
    without_faults.faults = "none";
    cmd_make_dry_run(&without_faults, &dry_run);
    if (dry_run.compose[0][0] == '\0') {
        memcpy(error, dry_run.error, sizeof dry_run.error);
        return error[0] == '\0';
    }
    if (!choose_file(options, dry_run.compose[0], error)) {
        return false;
    }
    return dry_run.compose[1][0] == '\0' || choose_file(options, dry_run.compose[1], error);
}

/* The copy lasts as long as the process. */
static const char **copy_paths(const struct campaign_plan_options *options)
{
    static struct copy {
        struct copy *next;
        const char *paths[];
    } * copies;
    struct copy *copy = sim_allocate(sizeof *copy + options->path_count * sizeof copy->paths[0]);
    copy->next = copies;
    copies = copy;
    for (uint32_t i = 0; i < options->path_count; i++) {
        copy->paths[i] = options->paths[i];
    }
    return copy->paths;
}

bool cmd_has_applications(const struct campaign_plan_options *options)
{
    return options->compose || options->app_image || options->programs[0] || options->mounts[0] ||
           options->workspaces[0];
}

bool cmd_runs_processes(const struct campaign_plan_options *options)
{
    return options->server || (!options->core && (options->images[0] || cmd_has_applications(options)));
}

bool cmd_compose_resolve(struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX])
{
    const char **paths = copy_paths(options);
    const char *files = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < options->path_count; i++) {
        const char *path = options->paths[i];
        if (!script_is_compose_file(path)) {
            paths[count++] = path;
            continue;
        }
        if (!files) {
            paths[count++] = cmd_find_scenarios("compose/fuzzer/fuzz.lua");
        }
        files = join_files(files, path);
    }
    if (files) {
        if (!choose_file(options, files, error)) {
            return false;
        }
        options->paths = paths;
        options->path_count = count;
    }
    /* --compose overrides a scenario's choice, which a copy of the scenario in another folder needs. */
    bool lacks_file = options->images[0] && !options->compose && !options->core && options->path_count > 0;
    if (lacks_file && !ask_scenarios(options, error)) {
        return false;
    }
    if (!options->server && !options->core && cmd_has_applications(options)) {
        options->server = SERVER_NONE;
    }
    return true;
}

static const char *setting_at(const struct campaign_plan_options *options, size_t slot)
{
    return campaign_run_option_value(campaign_option(OPTION_ENV), options, slot);
}

static const char *name_of(const char *setting)
{
    return keep(json_stringn_nocheck(setting, sim_setting_name_size(setting)));
}

static const char *pin_of(const char *name, const char *value)
{
    size_t size = strlen(name) + strlen(value) + 2;
    char *setting = sim_allocate(size);
    (void)snprintf(setting, size, "%s=%s", name, value);
    char *pin = sim_setting_pin(setting);
    const char *copy = keep(json_string_nocheck(pin));
    free(pin);
    free(setting);
    return copy;
}

/* A setting without a value unsets a name, or several with commas between them. */
static json_t *unset_variables(const char *setting)
{
    json_t *variables = json_object();
    (void)keep(variables);
    for (size_t size; *setting != '\0'; setting += size + (setting[size] == ',')) {
        size = strcspn(setting, ",");
        (void)json_object_set(variables, keep(json_stringn_nocheck(setting, size)), json_null());
    }
    return variables;
}

/* The variables that --env sets or unsets. A pin does neither: the file then reads the environment again. */
static json_t *given_variables(const struct campaign_plan_options *options)
{
    json_t *variables = json_object();
    const char *setting;
    (void)keep(variables);
    for (size_t i = 0; (setting = setting_at(options, i)); i++) {
        const char *equals = strchr(setting, '=');
        if (equals) {
            (void)json_object_set_new(variables, name_of(setting), json_string(equals + 1));
        } else if (!sim_setting_is_pin(setting)) {
            (void)json_object_update(variables, unset_variables(setting));
        }
    }
    return variables;
}

static bool check_pins(const struct campaign_plan_options *options, const char *command)
{
    const json_t *given = given_variables(options);
    const char *setting;
    bool is_good = true;
    for (size_t i = 0; (setting = setting_at(options, i)); i++) {
        const char *name = name_of(setting);
        if (sim_setting_is_pin(setting) && !json_object_get(given, name) &&
            !cmd_compose_is_in_environment(setting)) {
            fprintf(
                stderr,
                "faultline %s: the environment variable %s %s; export the value that the recorded run had, "
                "which is not stored\n",
                command, name, getenv(name) ? "has changed" : "is not set");
            is_good = false;
        }
    }
    return is_good;
}

bool cmd_compose_find(struct campaign_plan_options *options, const char *command)
{
    char error[SCRIPT_TEXT_MAX];
    if (!cmd_compose_resolve(options, error)) {
        fprintf(stderr, "faultline %s: %s\n", command, error);
        return false;
    }
    bool has_idle_variables = options->variables[0] && !options->workspaces[0];
    if (!options->compose && (options->images[0] || options->allowed_binds[0] || has_idle_variables)) {
        fprintf(stderr, "faultline %s: found --images, --allow-bind or --env without a Compose file\n",
                command);
        return false;
    }
    if (!options->compose && (options->login || options->cluster_domain)) {
        fprintf(stderr, "faultline %s: found --login or --cluster-domain without a deployment\n", command);
        return false;
    }
    if (options->login && (!options->server || strcmp(options->server, SERVER_NONE) == 0)) {
        fprintf(stderr, "faultline %s: found --login without --server, whose clients would use it\n",
                command);
        return false;
    }
    return check_pins(options, command);
}

bool cmd_compose_is_in_environment(const char *setting)
{
    size_t size = sim_setting_name_size(setting);
    const char *value = getenv(name_of(setting));
    if (sim_setting_is_pin(setting)) {
        return value && strcmp(pin_of(name_of(setting), value), setting) == 0;
    }
    if (setting[size] == '=') {
        return value && strcmp(value, setting + size + 1) == 0;
    }
    json_t *unset = unset_variables(setting);
    for (void *at = json_object_iter(unset); at; at = json_object_iter_next(unset, at)) {
        if (getenv(json_object_iter_key(at))) {
            return false;
        }
    }
    return true;
}

/* A Compose file says which variables it reads. For a workspace, only the pins do. */
static void add_pinned_variables(const struct campaign_plan_options *options, json_t *variables)
{
    const char *setting;
    for (size_t i = 0; (setting = setting_at(options, i)); i++) {
        const char *name = name_of(setting);
        const char *value = getenv(name);
        if (sim_setting_is_pin(setting) && value && !json_object_get(variables, name)) {
            (void)json_object_set_new(variables, name, json_string_nocheck(value));
            sim_environment_add(name, base_bytes_of(value));
        }
    }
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
    server->login = options->login;
    server->cluster_domain = options->cluster_domain;
    server->images = images;
    server->allowed_binds = allowed_binds;
    server->variables = given_variables(options);
    if (options->workspaces[0]) {
        add_pinned_variables(options, server->variables);
    }
    server->refusals = json_array();
    (void)keep(server->refusals);
}

void cmd_compose_print_refusals(const struct server_options *server)
{
    for (size_t i = 0; i < json_array_size(server->refusals); i++) {
        fprintf(stderr, "%s\n", json_string_value(json_array_get(server->refusals, i)));
    }
}

/* Pins come last, so that a resumed campaign has the same order. An unset project name is left out, since every file
 * asks for it. */
static json_t *list_settings(json_t *variables, const json_t *given)
{
    json_t *settings = json_array();
    json_t *pins = json_array();
    for (void *at = json_object_iter(variables); at; at = json_object_iter_next(variables, at)) {
        const char *name = json_object_iter_key(at);
        const char *value = json_string_value(json_object_iter_value(at));
        if (value && json_object_get(given, name)) {
            (void)json_array_append_new(settings, json_sprintf("%s=%s", name, value));
        } else if (value) {
            (void)json_array_append_new(pins, json_string(pin_of(name, value)));
        } else if (strcmp(name, "COMPOSE_PROJECT_NAME") != 0) {
            (void)json_array_append_new(settings, json_string(name));
        }
    }
    (void)json_array_extend(settings, pins);
    json_decref(pins);
    (void)keep(settings);
    return settings;
}

/* A large file asks for hundreds of variables, most of which have their default or come from .env. */
static json_t *join_unset(const json_t *settings)
{
    json_t *list = json_array();
    json_t *names = NULL;
    (void)keep(list);
    for (size_t i = 0; i < json_array_size(settings); i++) {
        const char *setting = json_string_value(json_array_get(settings, i));
        if (setting[sim_setting_name_size(setting)] != '\0') {
            (void)json_array_append(list, json_array_get(settings, i));
        } else if (!names) {
            names = json_string(setting);
            (void)json_array_insert_new(list, 0, names);
        } else {
            names = json_sprintf("%s,%s", json_string_value(names), setting);
            (void)json_array_set_new(list, 0, names);
        }
    }
    return list;
}

bool cmd_compose_keep_variables(struct campaign_plan_options *options, const struct server_options *server,
                                const char *command)
{
    const struct campaign_option *option = campaign_option(OPTION_ENV);
    const json_t *settings = list_settings(server->variables, given_variables(options));
    if (json_array_size(settings) > option->capacity) {
        settings = join_unset(settings);
    }
    memset(options->variables, 0, sizeof options->variables);
    for (size_t i = 0; i < json_array_size(settings); i++) {
        if (!campaign_run_option_add(option, options, json_string_value(json_array_get(settings, i)))) {
            fprintf(stderr,
                    "faultline %s: %s: found more than %zu variables from the environment and --env, which "
                    "is the limit; move some to .env\n",
                    command, options->compose, option->capacity - 1);
            return false;
        }
    }
    return true;
}
