/* What a container takes from its service, and what from its image, as Docker decides it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/containers/inside.h"

#include "sim/servers/server/sdk/sdk.h"

#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

enum { NAME_BYTES = 256 };

static const char *setting_of(const struct server_service *service, const char *own, const char *image_key,
                              const char *otherwise)
{
    const char *text = own ? own : service_text(service->image->settings, image_key);
    return text && text[0] != '\0' ? text : otherwise;
}

/* `list` may be NULL. */
static void add_words(struct server_arguments *words, const char *const *list)
{
    for (; list && *list; list++) {
        server_arguments_add(words, "%s", *list);
    }
}

static void add_image_words(struct server_arguments *words, const json_t *settings, const char *key)
{
    const json_t *list = json_object_get(settings, key);
    for (size_t i = 0; json_is_string(json_array_get(list, i)); i++) {
        server_arguments_add(words, "%s", json_string_value(json_array_get(list, i)));
    }
}

/* An entrypoint of the service also discards the image's command. */
static void resolve_arguments(struct server_service *service)
{
    const char *const *entrypoint = service->spec->entrypoint;
    const char *const *command = service->spec->command;
    if (!entrypoint) {
        add_image_words(&service->arguments, service->image->settings, "Entrypoint");
    } else if (entrypoint[0]) {
        add_words(&service->arguments, entrypoint + (entrypoint[0][0] == '\0'));
    }

    if ((command && command[0]) || (entrypoint && entrypoint[0])) {
        add_words(&service->arguments, command);
    } else {
        add_image_words(&service->arguments, service->image->settings, "Cmd");
    }
}

/* --- the user --- */

static bool read_number(const char *text, uint32_t *out)
{
    size_t size = strspn(text, "0123456789");
    unsigned long number = strtoul(text, NULL, 10);
    *out = (uint32_t)number;
    return size > 0 && text[size] == '\0' && number <= INT32_MAX;
}

static FILE *open_accounts(const struct server_service *service, const char *path)
{
    char host_path[SERVER_PATH_MAX];
    return service_find_file(service, path, host_path) ? fopen(host_path, "re") : NULL;
}

/* Leaves the user's own name in `name`. A number needs no entry. */
static bool find_user(struct server_service *service, char name[NAME_BYTES], char home[NAME_BYTES])
{
    FILE *file = open_accounts(service, "/etc/passwd");
    bool is_number = read_number(name, &service->user.id);
    const struct passwd *entry = NULL;
    while (file && (entry = fgetpwent(file)) &&
           (is_number ? entry->pw_uid != service->user.id : strcmp(entry->pw_name, name) != 0)) {
    }
    if (entry) {
        service->user = (struct linux_user){.id = entry->pw_uid, .group = entry->pw_gid};
        (void)snprintf(name, NAME_BYTES, "%s", entry->pw_name);
        (void)snprintf(home, NAME_BYTES, "%s", entry->pw_dir ? entry->pw_dir : "/");
    }
    if (file) {
        (void)fclose(file);
    }
    return entry || is_number || strcmp(name, "root") == 0;
}

static bool find_group(const struct server_service *service, const char *name, uint32_t *out)
{
    if (read_number(name, out)) {
        return true;
    }
    FILE *file = open_accounts(service, "/etc/group");
    const struct group *entry = NULL;
    while (file && (entry = fgetgrent(file)) && strcmp(entry->gr_name, name) != 0) {
    }
    *out = entry ? entry->gr_gid : 0;
    if (file) {
        (void)fclose(file);
    }
    return entry || strcmp(name, "root") == 0;
}

static void add_group(struct linux_user *user, uint32_t group)
{
    if (user->group_count < LINUX_GROUP_COUNT_MAX) {
        user->groups[user->group_count++] = group;
    }
}

static void add_memberships(struct server_service *service, const char *name)
{
    FILE *file = open_accounts(service, "/etc/group");
    for (const struct group *entry; file && (entry = fgetgrent(file));) {
        for (char *const *member = entry->gr_mem; *member; member++) {
            if (strcmp(*member, name) == 0 && entry->gr_gid != service->user.group) {
                add_group(&service->user, entry->gr_gid);
            }
        }
    }
    if (file) {
        (void)fclose(file);
    }
}

/* Returns the name that the image lacks, or NULL. */
static const char *resolve_user(struct server_service *service, char home[NAME_BYTES])
{
    const char *text = setting_of(service, service->spec->user, "User", "0");
    const char *group = strchr(text, ':');
    char name[NAME_BYTES];
    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(text, ":"), text);
    if ((name[0] != '\0' && !find_user(service, name, home)) ||
        (group && group[1] != '\0' && !find_group(service, group + 1, &service->user.group))) {
        return text;
    }
    if (service->spec->has_group) {
        service->user.group = service->spec->group;
    }
    add_group(&service->user, service->user.group);
    if (!group) {
        add_memberships(service, name);
    }
    for (const char *const *added = service->spec->groups; *added; added++) {
        uint32_t id = 0;
        if (!find_group(service, *added, &id)) {
            return *added;
        }
        add_group(&service->user, id);
    }
    return NULL;
}

/* --- the rest --- */

static void add_default(struct server_arguments *environment, const char *name, size_t size,
                        const char *value)
{
    for (uint32_t i = 0; i < environment->count; i++) {
        if (strncmp(environment->items[i], name, size) == 0 && environment->items[i][size] == '=') {
            return;
        }
    }
    server_arguments_add(environment, "%.*s=%s", (int)size, name, value);
}

/* The SDKs' variables come first, because other values would lose assertions. */
static void resolve_environment(struct server_service *service, const char *home)
{
    struct server_arguments *environment = &service->environment;
    const char *const defaults[][2] = {{"PATH", IMAGE_DEFAULT_PATH},
                                       {"HOSTNAME", service->spec->host_name},
                                       {"HOME", home},
                                       {"PYTHONUNBUFFERED", "1"}};
    server_sdk_add_environment(environment);
    server_arguments_add(environment, "ANTITHESIS_STOP_FAULTS=" SERVICE_STOP_FAULTS);
    for (const struct deployment_pair *own = service->spec->environment; own->name; own++) {
        add_default(environment, own->name, strlen(own->name), own->value);
    }
    for (char *const *setting = service->image->image->environment; *setting; setting++) {
        size_t size = strcspn(*setting, "=");
        add_default(environment, *setting, size, *setting + size + ((*setting)[size] == '='));
    }
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) {
        add_default(environment, defaults[i][0], strlen(defaults[i][0]), defaults[i][1]);
    }
}

static void resolve_health_command(struct server_service *service, const json_t *inherited)
{
    struct server_arguments test = {0};
    if (service->spec->health.test) {
        add_words(&test, service->spec->health.test);
    } else {
        add_image_words(&test, inherited, "Test");
    }

    bool has_command = test.count >= 2 && strncmp(test.items[0], "CMD", 3) == 0;
    if (has_command && strcmp(test.items[0], "CMD-SHELL") == 0) {
        add_image_words(&service->health, service->image->settings, "Shell");
        if (service->health.count == 0) { /* The image names no shell. */
            (void)server_arguments_split(&service->health, "/bin/sh -c");
        }
    }
    if (has_command) {
        add_words(&service->health, (const char *const *)test.items + 1);
    }
    server_arguments_release(&test);
}

/* Each setting comes from the service, or else from the image, or else from Docker. Zero means unset. */
static void resolve_health(struct server_service *service)
{
    const struct deployment_health *own = &service->spec->health;
    const struct {
        const char *key;
        double own;
        const char *image_key;
        double image_unit;
        double usual;
    } numbers[] = {{"interval", own->interval_s, "Interval", 1e-9, 30},
                   {"timeout", own->timeout_s, "Timeout", 1e-9, 30},
                   {"start_period", own->start_period_s, "StartPeriod", 1e-9, 0},
                   {"start_interval", own->start_interval_s, "StartInterval", 1e-9, 5},
                   {"retries", own->retries, "Retries", 1, 3}};
    const json_t *inherited = json_object_get(service->image->settings, "Healthcheck");
    resolve_health_command(service, inherited);
    if (service->health.count == 0) {
        (void)json_object_del(service->exported, "health");
        return;
    }

    json_t *health = json_object();
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        double value = numbers[i].own;
        if (value <= 0) {
            value =
                json_number_value(json_object_get(inherited, numbers[i].image_key)) * numbers[i].image_unit;
        }
        (void)json_object_set_new(health, numbers[i].key, json_real(value > 0 ? value : numbers[i].usual));
    }
    service->health_timeout_s = json_number_value(json_object_get(health, "timeout"));
    (void)json_object_set_new(service->exported, "health", health);
}

static int signal_named(const char *name)
{
    uint32_t number = 0;
    name += strncmp(name, "SIG", 3) == 0 ? 3 : 0;
    for (int signal = 1; signal <= SIGSYS; signal++) {
        if ((read_number(name, &number) && (int)number == signal) ||
            strcmp(sigabbrev_np(signal), name) == 0) {
            return signal;
        }
    }
    return 0;
}

/* Every command in a container runs as the service's user. */
static bool check_hooks(const struct server_project *project, const struct server_service *service,
                        char error[SERVER_ERROR_MAX])
{
    for (uint32_t i = 0; i < service->spec->action_count; i++) {
        const char *user = service->spec->actions[i].user;
        if (!user || strcmp(user, setting_of(service, service->spec->user, "User", "0")) == 0) {
            continue;
        }
        if (service->user.id != 0 || (strcmp(user, "root") != 0 && strcmp(user, "0") != 0)) {
            return service_fail(project, service, &service->spec->actions[i].place, error,
                                "post_start: another user than the service's is not supported; use a job");
        }
    }
    return true;
}

bool service_resolve(const struct server_project *project, struct server_service *service,
                     char error[SERVER_ERROR_MAX])
{
    static const char *const none[] = {NULL};
    const struct deployment_place *place = &service->spec->place;
    char home[NAME_BYTES] = "/";
    const char *unknown = resolve_user(service, home);
    const char *signal = setting_of(service, service->spec->stop_signal, "StopSignal", "TERM");
    service->directory = setting_of(service, service->spec->directory, "WorkingDir", "/");
    service->stop_signal = signal_named(signal);
    resolve_arguments(service);
    resolve_environment(service, home);
    bool has_own_test = service->spec->health.test != NULL;
    bool is_in_pod = service->spec->name_in_pod != NULL;
    if (!is_in_pod) { /* Kubernetes ignores an image's HEALTHCHECK. */
        resolve_health(service);
    }
    service->options = (struct sim_app_options){.arguments = (const char *const *)service->arguments.items,
                                                .environment = none,
                                                .optional_calls = none,
                                                .service = service};
    service_resolve_exits(project, service, has_own_test && service->health.count > 0);
    if (service->spec->must_not_be_root && service->user.id == 0) {
        return service_fail(
            project, service, place, error,
            "runAsNonRoot: its user is root, so the kubelet would not start it; set runAsUser");
    }
    if (!is_in_pod && strlen(service->name) >= sizeof((struct sim_machine *)NULL)->name) {
        return service_fail(project, service, place, error,
                            "found a name of more than %zu bytes, which is the limit",
                            sizeof((struct sim_machine *)NULL)->name - 1);
    }
    if (unknown) {
        return service_fail(project, service, place, error, "its image has no user or group \"%.100s\"",
                            unknown);
    }
    if (service->arguments.count == 0) {
        return service_fail(project, service, place, error, "neither it nor its image has a command");
    }
    if (service->directory[0] != '/') {
        return service_fail(project, service, place, error, "working_dir: expected an absolute path");
    }
    if (service->stop_signal == 0) {
        return service_fail(project, service, place, error, "the stop signal \"%.40s\" is not supported",
                            signal);
    }
    return check_hooks(project, service, error);
}
