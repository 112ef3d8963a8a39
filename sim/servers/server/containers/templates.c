/* Finds the commands of test templates in the services' images and binds. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/containers/inside.h"

#include "sim/base/compare.h"
#include "sim/base/nearest.h"
#include "sim/servers/server/host/mounts.h"

#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

/* A template needs a command of the first four kinds. */
static const char *const kinds[] = {"parallel_driver", "serial_driver", "singleton_driver", "anytime",
                                    "first",           "eventually",    "finally"};
enum { KIND_COUNT = sizeof kinds / sizeof kinds[0], WORKING_KIND_COUNT = 4 };

static size_t kind_of(const char *name)
{
    size_t kind = 0;
    while (kind < KIND_COUNT &&
           (strncmp(name, kinds[kind], strlen(kinds[kind])) != 0 || name[strlen(kinds[kind])] != '_')) {
        kind++;
    }
    return kind;
}

/* Sorted. A name occurs twice if something is mounted over it. */
static struct server_arguments list_folder(const struct server_service *service, const char *path)
{
    struct server_arguments names = {0};
    char host_path[SERVER_PATH_MAX];
    DIR *folder = service_find_file(service, path, host_path) ? opendir(host_path) : NULL;
    for (const struct dirent *entry; folder && (entry = readdir(folder));) {
        if (entry->d_name[0] != '.') {
            server_arguments_add(&names, "%s", entry->d_name);
        }
    }
    if (folder) {
        (void)closedir(folder);
    }
    for (uint32_t i = 0; i < service->mount_count; i++) {
        const char *target = service->mounts[i].settings.path;
        if (server_path_below(target, path) && strlen(target) > strlen(path)) {
            target += strlen(path) + 1;
            server_arguments_add(&names, "%.*s", (int)strcspn(target, "/"), target);
        }
    }
    if (names.count > 0) {
        qsort(names.items, names.count, sizeof names.items[0], sim_compare_texts);
    }
    return names;
}

static bool is_new(const struct server_arguments *names, uint32_t slot)
{
    return slot == 0 || strcmp(names->items[slot - 1], names->items[slot]) != 0;
}

/* The kind that the first word or two of the name resemble, or NULL. */
static const char *misspelt_kind(const char *name)
{
    char start[32] = "";
    for (size_t size = 0; size < sizeof start - 1; size++) {
        const char *kind = strchr("_-.", name[size]) ? sim_nearest(start, kinds, KIND_COUNT) : NULL;
        if (kind && kind[0] == start[0] && size + 2 >= strlen(kind)) {
            return kind;
        }
        if (name[size] == '\0') {
            break;
        }
        start[size] = (char)tolower((unsigned char)name[size]);
    }
    return NULL;
}

static bool is_executable(const struct server_service *service, const char *path)
{
    char host_path[SERVER_PATH_MAX];
    struct stat facts;
    return service_find_file(service, path, host_path) && stat(host_path, &facts) == 0 &&
           S_ISREG(facts.st_mode) && (facts.st_mode & S_IXUSR);
}

/* Nothing runs such a file, unless a command calls it. */
static bool add_stray(const struct server_project *project, const struct server_service *service,
                      const char *path, const char *name, char error[SERVER_ERROR_MAX])
{
    if (strncmp(name, "helper_", 7) == 0 || !is_executable(service, path)) {
        return true;
    }
    const char *kind = misspelt_kind(name);
    if (kind) {
        return service_fail(project, service, &service->spec->place, error,
                            "nothing would run the test command %.400s; start its name with %s_, or with "
                            "helper_ if it is no command",
                            path, kind);
    }
    (void)json_array_append_new(json_object_get(service->exported, "stray_commands"),
                                json_string(path + sizeof SERVICE_TEMPLATES));
    return true;
}

/* `templates` records for each whether it has a command that does work. */
static bool add_template(const struct server_project *project, const struct server_service *service,
                         const char *template, json_t *templates, char error[SERVER_ERROR_MAX])
{
    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, SERVICE_TEMPLATES "/%s", template);
    struct server_arguments names = list_folder(service, path);
    bool is_good = true;
    for (uint32_t i = 0; is_good && i < names.count; i++) {
        size_t kind = kind_of(names.items[i]);
        if (!is_new(&names, i)) {
            continue;
        }
        (void)snprintf(path, sizeof path, SERVICE_TEMPLATES "/%s/%s", template, names.items[i]);
        if (kind == KIND_COUNT) {
            is_good = add_stray(project, service, path, names.items[i], error);
            continue;
        }
        json_t *command = json_pack("{s:s, s:s, s:s}", "template", template, "name",
                                    path + sizeof SERVICE_TEMPLATES, "kind", kinds[kind]);
        is_good = json_array_append_new(json_object_get(service->exported, "commands"), command) == 0 &&
                  is_executable(service, path);
        is_good = is_good || service_fail(project, service, &service->spec->place, error,
                                          "the test command %.400s is not an executable file", path);
        (void)json_object_set(templates, template,
                              json_boolean(kind < WORKING_KIND_COUNT ||
                                           json_is_true(json_object_get(templates, template))));
    }
    server_arguments_release(&names);
    return is_good;
}

static bool check_templates(const struct server_project *project, const struct server_service *service,
                            const json_t *templates, char error[SERVER_ERROR_MAX])
{
    const json_t *commands = json_object_get(service->exported, "commands");
    for (size_t i = 0; i < json_array_size(commands); i++) {
        const char *template = service_text(json_array_get(commands, i), "template");
        if (!json_is_true(json_object_get(templates, template))) {
            return service_fail(project, service, &service->spec->place, error,
                                "the test template \"%.200s\" has neither a driver nor an anytime_ command",
                                template);
        }
    }
    return true;
}

bool service_find_commands(struct server_project *project, char error[SERVER_ERROR_MAX])
{
    json_t *templates = json_object();
    bool is_good = true;
    for (uint32_t slot = 0; is_good && slot < project->count; slot++) {
        const struct server_service *service = &project->services[slot];
        struct server_arguments names = list_folder(service, SERVICE_TEMPLATES);
        (void)json_object_set_new(service->exported, "commands", json_array());
        (void)json_object_set_new(service->exported, "stray_commands", json_array());
        for (uint32_t i = 0; is_good && i < names.count; i++) {
            is_good = !is_new(&names, i) || strncmp(names.items[i], "helper_", 7) == 0 ||
                      add_template(project, service, names.items[i], templates, error);
        }
        server_arguments_release(&names);
    }
    for (uint32_t slot = 0; is_good && slot < project->count; slot++) {
        is_good = check_templates(project, &project->services[slot], templates, error);
    }
    json_decref(templates);
    return is_good;
}

bool server_project_has_commands(const struct server_project *project)
{
    for (uint32_t slot = 0; slot < project->count; slot++) {
        if (json_array_size(json_object_get(project->services[slot].exported, "commands")) > 0) {
            return true;
        }
    }
    return false;
}
