/* Opens a Compose file and its images, once per command. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/containers/inside.h"

#include "sim/base/environment.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/identity.h"
#include "sim/servers/server/host/mounts.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static_assert((int)COMPOSE_SERVICES_MAX <= (int)SIM_APPS_MAX, "each service is an application");
static_assert((int)COMPOSE_ERROR_MAX <= (int)SERVER_ERROR_MAX, "its errors are passed on");

/* Of the field, or of the object if the field is NULL or missing. */
static void format_place(const struct server_project *project, const struct deployment_place *object,
                         const char *field, char out[SERVICE_PLACE_MAX])
{
    const struct deployment_place *own = deployment_field(object, field);
    const struct deployment_place *place = own ? own : object;
    enum { FOLDER_BYTES_MAX = 300 };
    const char *first = basename(project->path);
    int folder = first - project->path <= FOLDER_BYTES_MAX ? (int)(first - project->path) : 0;
    (void)snprintf(out, SERVICE_PLACE_MAX, "%.*s%.190s:%d", folder, project->path,
                   place->file ? place->file : first, (int)place->line);
}

void service_place(const struct server_project *project, const struct server_service *service,
                   const char *key, char out[SERVICE_PLACE_MAX])
{
    format_place(project, &service->spec->place, key, out);
}

const char *service_short_place(const struct server_node *node, const char *key,
                                char buffer[SERVICE_PLACE_MAX])
{
    return service_short_place_of(node, &server_service_of(node->machine)->spec->place, key, buffer);
}

const char *service_short_place_of(const struct server_node *node, const struct deployment_place *object,
                                   const char *field, char buffer[SERVICE_PLACE_MAX])
{
    format_place(node->server->project, object, field, buffer);
    const char *slash = strrchr(buffer, '/');
    return slash ? slash + 1 : buffer;
}

bool service_fail(const struct server_project *project, const struct server_service *service,
                  const struct deployment_place *place, char error[SERVER_ERROR_MAX], const char *format, ...)
{
    va_list list;
    char where[SERVICE_PLACE_MAX];
    format_place(project, place, NULL, where);
    int used = snprintf(error, SERVER_ERROR_MAX, "%s: %s: ", where, service->name);
    va_start(list, format);
    (void)vsnprintf(error + used, SERVER_ERROR_MAX - (size_t)used, format, list);
    va_end(list);
    sim_environment_hide_in(error + used, SERVER_ERROR_MAX - (size_t)used, SIM_HIDE_ALL);
    return false;
}

/* No tool lists the images of a manifest, so the message does. */
static bool refuse_missing_in_pod(const struct server_project *project, const struct server_service *service,
                                  char error[SERVER_ERROR_MAX])
{
    char names[600] = "";
    json_t *listed = json_object();
    for (uint32_t i = 0; i < project->count; i++) {
        const struct server_service *pod = &project->services[i];
        for (uint32_t slot = 0; slot <= pod->init_count; slot++) {
            const char *name = (slot == 0 ? pod : &pod->inits[slot - 1])->spec->image;
            size_t used = strlen(names);
            if (json_object_get(listed, name) || strstr(names, "…")) {
                continue;
            }
            (void)json_object_set(listed, name, json_true());
            bool fits = used + 1 + strlen(name) + sizeof " …" <= sizeof names;
            (void)snprintf(names + used, sizeof names - used, " %s", fits ? name : "…");
        }
    }
    json_decref(listed);
    return service_fail(project, service, deployment_field(&service->spec->place, "image"), error,
                        "found no image %.200s in --images. Pull or build each image, and save them with\n"
                        "  docker save%s -o images.tar\n"
                        "Then pass --images images.tar",
                        service->spec->image, names);
}

static bool refuse_missing(const struct server_project *project, const struct server_service *service,
                           char error[SERVER_ERROR_MAX])
{
    char files[400] = "";
    const char *path = project->paths;
    do {
        size_t size = compose_first_path_size(path);
        const char *quote = strspn(path, "abcdefghijklmnopqrstuvwxyz0123456789_-./") < size ? "'" : "";
        sim_text_append(files, sizeof files, " -f %s%.*s%s", quote, (int)size, path, quote);
        path += size;
    } while (*path++ == ':');
    const char *name = service->spec->image;
    if (strchr(name, '@')) {
        int size = (int)strcspn(name, "@");
        return service_fail(
            project, service, &service->spec->place, error,
            "found no image %.200s in --images, or cannot tell which it is: docker save may drop the name "
            "of a pinned image. Name it, and save it with the others:\n"
            "  docker tag %.200s %.*s\n"
            "  docker save %.*s … -o images.tar",
            name, name, size, name, size, name);
    }
    if (project->services[0].pod) {
        return refuse_missing_in_pod(project, service, error);
    }
    return service_fail(project, service, &service->spec->place, error,
                        "found no image %.200s in --images. Build or pull the images, and save them with\n"
                        "  docker save $(docker compose%s config --images) -o images.tar\n"
                        "Then pass --images images.tar",
                        name, files);
}

static struct server_service *existing_container(struct server_project *project, uint32_t slot)
{
    struct server_service *container = service_container_at(project, slot);
    assert(container);
    return container;
}

static const char *image_of(struct server_project *project, uint32_t slot)
{
    return existing_container(project, slot)->spec->image;
}

/* An image without a name can stand for only one digest. */
static const json_t *find_image(struct server_project *project, uint32_t slot, const json_t *catalog)
{
    const char *name = image_of(project, slot);
    const json_t *entry = image_catalog_find(catalog, name);
    if (entry || !strchr(name, '@')) {
        return entry;
    }
    bool is_only_digest = true;
    for (uint32_t i = 0; service_container_at(project, i); i++) {
        const char *digest = strchr(image_of(project, i), '@');
        is_only_digest &= !digest || strcmp(digest, strchr(name, '@')) == 0 ||
                          image_catalog_find(catalog, image_of(project, i));
    }
    return image_catalog_guess(catalog, name, is_only_digest);
}

static bool open_image(struct server_project *project, uint32_t slot, const json_t *catalog,
                       char error[SERVER_ERROR_MAX])
{
    struct server_service *service = existing_container(project, slot);
    const char *name = service->spec->image;
    const json_t *entry = find_image(project, slot, catalog);
    char cache[SERVER_PATH_MAX];
    char cause[IMAGE_ERROR_MAX];
    if (!entry) {
        return refuse_missing(project, service, error);
    }
    uint32_t first = 0;
    while (find_image(project, first, catalog) != entry) {
        first++;
    }
    if (image_catalog_lacks_digest(catalog, name)) {
        server_arguments_add(&project->notes,
                             "the digest of %s's image was not checked, because --images lacks it",
                             service->name);
    }
    if (first < slot) {
        service->image = existing_container(project, first)->image;
        return true;
    }
    if (project->image_count == SIM_APPS_MAX) {
        return service_fail(project, service, &service->spec->place, error,
                            "found more than %d images, which is the limit", SIM_APPS_MAX);
    }
    struct image_details *image = &project->images[project->image_count++];
    service->image = image;
    return image_details_open(image, entry, server_cache_images(cache) ? cache : NULL, cause) ||
           service_fail(project, service, &service->spec->place, error, "%.100s: %s", name, cause);
}

static bool open_images(struct server_project *project, const char *const *paths,
                        char error[SERVER_ERROR_MAX])
{
    json_t *catalog = json_object();
    char cause[IMAGE_ERROR_MAX];
    bool is_good = true;
    bool has_digest = false;
    for (uint32_t slot = 0; service_container_at(project, slot); slot++) {
        has_digest |= strchr(image_of(project, slot), '@') != NULL;
    }
    for (; is_good && paths && *paths; paths++) {
        is_good = image_catalog_add(catalog, *paths, has_digest, cause);
        if (!is_good) {
            (void)snprintf(error, SERVER_ERROR_MAX, "--images: %.200s: %s", *paths, cause);
        }
    }
    for (uint32_t slot = 0; is_good && service_container_at(project, slot); slot++) {
        is_good = open_image(project, slot, catalog, error);
    }
    json_decref(catalog);
    return is_good;
}

static void hash_value(struct base_sha256 *sha, const json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY);
    base_sha256_put(sha, base_bytes_of(text ? text : ""));
    free(text);
}

/* Results are written into the current folder, and must not change the campaign's identity. */
static void hash_bind(struct base_sha256 *sha, const char *path)
{
    char current[SERVER_PATH_MAX];
    struct server_tree_hash hash = {.sha = *sha};
    sim_guard_input(path);
    server_hash_tree(&hash, path, getcwd(current, sizeof current) && server_path_below(current, path));
    *sha = hash.sha;
}

/* The description leaves out the mounts, whose place on the host does not count, and the name of the file's folder. */
void server_project_describe(struct server *server)
{
    struct server_project *project = server->project;
    struct base_sha256 sha;
    json_t *list = json_deep_copy(project->exported);
    base_sha256_init(&sha);
    for (uint32_t i = 0; i < project->count; i++) {
        const struct server_service *service = &project->services[i];
        (void)json_object_del(json_array_get(list, i), "setting_places"); /* Only causes read them. */
        if (!service->pod) {
            (void)json_object_del(json_array_get(list, i), "mounts");
        }
        for (uint32_t slot = 0; slot < service->init_count; slot++) {
            base_sha256_put(&sha, base_bytes_of(service->inits[slot].image->image->digest));
            hash_value(&sha, service->inits[slot].image->settings);
        }
        if (!json_is_true(json_object_get(service->exported, "is_project_named"))) {
            (void)json_object_del(json_array_get(list, i), "project");
        }
        base_sha256_put(&sha, base_bytes_of(service->image->image->digest));
        hash_value(&sha, service->image->settings);
        for (const struct service_mount *mount = service->mounts;
             mount < service->mounts + service->mount_count; mount++) {
            const uint8_t facts[] = {(uint8_t)mount->settings.kind, (uint8_t)mount->share_slot,
                                     mount->settings.is_read_only, mount->settings.starts_empty};
            base_sha256_put(&sha, base_bytes_of(mount->settings.path));
            base_sha256_put(&sha, (struct base_bytes){facts, sizeof facts});
            if (mount->settings.host_path) {
                hash_bind(&sha, mount->settings.host_path);
            }
        }
    }
    (void)json_object_del(json_array_get(list, 0), "notes"); /* They have the file's name. */
    hash_value(&sha, list);
    server_identity_add(&server->binaries, "services", "services", &sha);
    const char *slash = strrchr(project->path, '/');
    json_t *whole =
        json_pack("{s:o, s:o*}", "services", list, "file", json_string(slash ? slash + 1 : project->path));
    project->description = json_dumps(whole, JSON_COMPACT);
    json_decref(whole);
}

/* Docker merges such a file only if no file is named. */
static void note_override(struct server_project *project)
{
    static const char *const stems[] = {"compose.", "docker-compose."};
    const char *name = basename(project->path);
    for (size_t i = 0; i < 4; i++) {
        const char *stem = stems[i / 2];
        char path[SERVER_PATH_MAX];
        int folder = (int)(name - project->path);
        (void)snprintf(path, sizeof path, "%.*s%soverride.%s", folder, project->path, stem,
                       i % 2 ? "yml" : "yaml");
        if (strncmp(name, stem, strlen(stem)) == 0 && !strchr(name + strlen(stem), '.') &&
            access(path, F_OK) == 0) {
            server_arguments_add(&project->notes,
                                 "%s was not read, as with docker compose -f; name it after %s to merge it",
                                 basename(path), name);
        }
    }
}

static bool read_files(struct server_project *project, const struct server_options *options,
                       char error[SERVER_ERROR_MAX])
{
    size_t size = compose_first_path_size(options->compose);
    project->paths = options->compose;
    project->path = memcpy(sim_allocate(size + 1), options->compose, size);
    const struct compose_options files = {options->compose,  options->variables, options->allowed_binds,
                                          options->refusals, options->login,     options->cluster_domain};
    if (!deployment_read(&project->deployment, &files, options->name, error)) {
        return false;
    }

    project->exported = json_deep_copy(project->deployment.json);
    project->count = project->deployment.count;
    for (uint32_t i = 0; i < project->count; i++) {
        const struct deployment_container *spec = &project->deployment.containers[i];
        project->services[i] = (struct server_service){.spec = spec,
                                                       .name = spec->name,
                                                       .pod = spec->pod,
                                                       .exported = json_array_get(project->exported, i)};
    }

    for (const char *const *note = project->deployment.notes; *note; note++) {
        server_arguments_add(&project->notes, "%s", *note);
    }
    if (!project->services[0].pod && options->compose[size] == '\0') {
        note_override(project);
    }
    return true;
}

static void find_init_containers(struct server_project *project)
{
    size_t count = 0;
    for (uint32_t i = 0; i < project->count; i++) {
        count += project->services[i].pod ? project->services[i].pod->init_count : 0;
    }
    project->inits = sim_allocate((count + 1) * sizeof *project->inits);
    for (struct server_service *pod = project->services; pod < project->services + project->count; pod++) {
        pod->inits = project->inits + project->init_count;
        pod->init_count = pod->pod ? pod->pod->init_count : 0;
        project->init_count += pod->init_count;
        for (uint32_t i = 0; i < pod->init_count; i++) {
            pod->inits[i] = (struct server_service){.spec = &pod->pod->inits[i], .name = pod->name};
        }
    }
}

bool server_project_open(struct server *server, char error[SERVER_ERROR_MAX])
{
    const struct server_options *options = &server->options;
    if (!options->compose) {
        return true;
    }
    struct server_project *project = server->project = sim_allocate(sizeof *project);
    if (!read_files(project, options, error)) {
        return false;
    }
    find_init_containers(project);
    if (!open_images(project, options->images, error) || !service_plan_volumes(project, error) ||
        !service_plan_networks(project, error)) {
        return false;
    }
    for (uint32_t i = 0; service_container_at(project, i); i++) {
        if (!service_resolve(project, service_container_at(project, i), error)) {
            return false;
        }
    }
    if (!service_find_commands(project, error)) {
        return false;
    }
    return true;
}

void server_project_close(struct server *server)
{
    struct server_project *project = server->project;
    if (!project) {
        return;
    }
    struct server_service *service = NULL;
    for (uint32_t i = 0; (service = service_container_at(project, i)); i++) {
        server_arguments_release(&service->arguments);
        server_arguments_release(&service->environment);
        server_arguments_release(&service->health);
        server_arguments_release(&service->names);
        server_arguments_release(&service->mount_texts);
        free(service->mounts);
    }
    for (uint32_t i = 0; i < project->image_count; i++) {
        image_details_release(&project->images[i]);
    }
    free(project->inits);
    json_decref(project->exported);
    deployment_release(&project->deployment);
    server_arguments_release(&project->notes);
    free(project->description);
    free(project->path);
    free(project);
}
