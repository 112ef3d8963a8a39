/* Decides where each mount lives. A volume or writable folder that is mounted once is on its machine's disk, and one
 * that is mounted more often is shared. What nobody can write, and a single file, is read from the host.
 *
 * A pod's volume is on its machine's disk, unless it is a claim that several pods mount.
 *
 * A folder that one service binds may lie within another's bind. That service then gets a mount for the inner folder as
 * well, which makes it shared:
 *
 *     writer   ./state/1 -> /out
 *     reader   ./state   -> /all,   and so ./state/1 -> /all/1 */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/containers/inside.h"

#include "sim/base/memory.h"
#include "sim/servers/server/host/mounts.h"

#include <assert.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

enum { COPIED_MIB_MAX = 256, COPIED_FILES_MAX = 10000 };

/* The mounts of all services that have one source. */
struct usage {
    uint32_t count;
    bool is_written;
    bool is_in_other_bind; /* Another service mounts a folder around it. */
};

static struct usage usage_of(const struct server_project *project, const struct server_service *owner,
                             const struct deployment_mount *mount)
{
    struct usage usage = {0};
    const char *source = mount->source;
    for (const struct server_service *service = project->services;
         source && service < project->services + project->count; service++) {
        for (size_t i = 0; i < service->mount_count; i++) {
            const struct deployment_mount *other = &service->mounts[i].source;
            const char *its = other->source;
            if (its && strcmp(its, source) == 0) {
                usage.count++;
                usage.is_written |= !other->is_read_only;
            } else if (its && service != owner && mount->type == DEPLOYMENT_BIND &&
                       server_path_below(source, its) && !mount->is_read_only) {
                usage.is_in_other_bind = true;
            }
        }
    }
    assert((usage.count > 0) == (source != NULL)); /* A mount counts itself. */
    assert(!source || usage.is_written || mount->is_read_only);
    return usage;
}

/* Every run copies a writable folder into memory. */
static bool is_small(const char *folder)
{
    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, "%s", folder);
    FTS *walk = fts_open((char *[]){path, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    uint64_t size = 0;
    uint32_t count = 0;
    for (const FTSENT *entry; walk && count <= COPIED_FILES_MAX && (entry = fts_read(walk));) {
        count += entry->fts_info != FTS_DP;
        size += entry->fts_info == FTS_F ? (uint64_t)entry->fts_statp->st_size : 0;
    }
    if (walk) {
        (void)fts_close(walk);
    }
    return count <= COPIED_FILES_MAX && size <= (uint64_t)COPIED_MIB_MAX << 20;
}

static bool plan_bind(const struct server_project *project, const struct server_service *service,
                      const struct deployment_mount *mount, struct usage usage,
                      struct linux_container_mount *out, char error[SERVER_ERROR_MAX])
{
    const char *source = mount->source;
    assert(source);
    assert(!out->host_path);
    struct stat facts;
    out->starts_empty = stat(source, &facts) != 0;
    out->host_path = out->starts_empty ? NULL : source;
    if (out->host_path && !S_ISDIR(facts.st_mode) && !S_ISREG(facts.st_mode)) {
        return service_fail(project, service, &mount->place, error, "%.300s is neither a file nor a folder",
                            source);
    }
    if (out->host_path && (S_ISREG(facts.st_mode) || !usage.is_written)) {
        out->kind = LINUX_MOUNT_HOST;
        out->has_other_users = usage.count > 1 || usage.is_in_other_bind;
        return true;
    }
    return out->starts_empty || is_small(source) ||
           service_fail(
               project, service, &mount->place, error,
               "%.300s has more than %d MiB or %d files, which is the limit of a writable bind; add :ro",
               source, COPIED_MIB_MAX, COPIED_FILES_MAX);
}

static void check_mount(const struct server_project *project, const struct service_mount *mount,
                        struct usage usage)
{
    const struct linux_container_mount *settings = &mount->settings;
    assert(!settings->share); /* A share belongs to a run, and the plan to all runs. */
    assert(!settings->host_path || !settings->starts_empty);
    assert(settings->kind != LINUX_MOUNT_HOST || settings->host_path);
    assert(settings->kind != LINUX_MOUNT_DISK || usage.count <= 1); /* Others would not see its writes. */
    assert(settings->kind != LINUX_MOUNT_SHARED || usage.count > 1);
    assert(settings->kind != LINUX_MOUNT_SHARED || mount->share_slot < project->share_count);
}

/* --- volumes of pods --- */

static bool has_source(const struct server_service *service, const char *source)
{
    for (size_t i = 0; i < service->mount_count; i++) {
        const char *its = service->mounts[i].source.source;
        if (its && strcmp(its, source) == 0) {
            return true;
        }
    }
    return false;
}

static struct usage usage_by_pods(const struct server_project *project, const struct deployment_mount *mount)
{
    struct usage usage = {0};
    const char *source = mount->source;
    for (const struct server_service *pod = project->services;
         source && pod < project->services + project->count; pod++) {
        bool is_used = has_source(pod, source);
        for (uint32_t i = 0; i < pod->init_count; i++) {
            is_used |= has_source(&pod->inits[i], source);
        }
        usage.count += is_used;
    }
    return usage;
}

static const char *keep_text(struct server_service *service, const char *first, const char *second)
{
    server_arguments_add(&service->mount_texts, "%s%s%s", first, second[0] != '\0' ? "/" : "", second);
    return service->mount_texts.items[service->mount_texts.count - 1];
}

/* `numbers` has one for each source. Names on a disk are short, so the number stands for it. */
static void name_volume(struct server_service *service, struct service_mount *mount, json_t *numbers)
{
    const char *source = mount->source.source;
    const char *sub_path = mount->source.sub_path;
    char name[16];
    if (!json_object_get(numbers, source)) {
        (void)json_object_set_new(numbers, source, json_integer((json_int_t)json_object_size(numbers)));
    }
    (void)snprintf(name, sizeof name, ".v%u", service_number(numbers, source));
    mount->volume = keep_text(service, name, "");
    mount->settings.kept = keep_text(service, name, sub_path ? sub_path : "");
}

/* Of the mounts that show the same files, the one that shows most has them. A writable one is preferred. */
static void link_overlaps(struct server_service *service)
{
    struct service_mount *end = service->mounts + service->mount_count;
    for (struct service_mount *mount = service->mounts; mount < end; mount++) {
        const struct linux_container_mount *best = NULL;
        for (const struct service_mount *other = service->mounts; mount->settings.kept && other < end;
             other++) {
            const struct linux_container_mount *its = &other->settings;
            if (!its->kept || !server_path_below(mount->settings.kept, its->kept)) {
                continue;
            }
            if (!best || strlen(its->kept) < strlen(best->kept) ||
                (strlen(its->kept) == strlen(best->kept) && best->is_read_only && !its->is_read_only)) {
                best = its;
            }
        }
        if (best && best != &mount->settings) {
            const char *rest = mount->settings.kept + strlen(best->kept);
            mount->settings.link = keep_text(service, best->path, rest + (rest[0] == '/'));
        }
    }
}

/* --- one mount --- */

static bool plan_mount(struct server_project *project, struct server_service *service,
                       struct service_mount *out, json_t *shares, char error[SERVER_ERROR_MAX])
{
    const struct deployment_mount *mount = &out->source;
    struct usage usage =
        project->services[0].pod ? usage_by_pods(project, mount) : usage_of(project, service, mount);
    out->settings =
        (struct linux_container_mount){.kind = mount->type == DEPLOYMENT_TMPFS ? LINUX_MOUNT_MEMORY
                                               : usage.count > 1               ? LINUX_MOUNT_SHARED
                                                                               : LINUX_MOUNT_DISK,
                                       .path = mount->target,
                                       .is_read_only = mount->is_read_only,
                                       .starts_empty = mount->starts_empty};
    if (mount->type == DEPLOYMENT_BIND && !plan_bind(project, service, mount, usage, &out->settings, error)) {
        return false;
    }
    const char *source = mount->source;
    out->settings.has_owner = mount->root.has_owner;
    out->settings.user = mount->root.user;
    out->settings.group = mount->root.group;
    out->settings.has_mode = mount->root.has_mode;
    out->settings.mode = mount->root.mode;
    out->settings.is_anonymous = out->settings.kind == LINUX_MOUNT_DISK && !source;
    if (out->settings.kind == LINUX_MOUNT_SHARED && mount->sub_path) {
        source = keep_text(service, source, mount->sub_path); /* A volume of its own. */
    }
    if (out->settings.kind == LINUX_MOUNT_SHARED && !json_object_get(shares, source)) {
        (void)json_object_set_new(shares, source, json_integer(project->share_count++));
    }
    out->share_slot = source ? (uint32_t)json_integer_value(json_object_get(shares, source)) : 0;
    check_mount(project, out, usage);
    return project->share_count <= LINUX_SHARE_COUNT_MAX ||
           service_fail(project, service, &mount->place, error,
                        "found more than %d shared volumes, which is the limit", LINUX_SHARE_COUNT_MAX);
}

static struct service_mount *add_mount(struct server_service *service, struct deployment_mount source)
{
    service->mounts = sim_grow(service->mounts, &service->mount_capacity, service->mount_count + 1,
                               sizeof *service->mounts);
    service->mounts[service->mount_count] = (struct service_mount){.source = source};
    return &service->mounts[service->mount_count++];
}

/* An image's VOLUME is an anonymous volume, unless the service mounts something there. */
static void add_image_volumes(struct server_service *service)
{
    json_t *volumes = json_object_get(service->image->settings, "Volumes");
    for (void *at = json_object_iter(volumes); at; at = json_object_iter_next(volumes, at)) {
        const char *path = json_object_iter_key(at);
        char target[SERVER_PATH_MAX];
        size_t size = strlen(path);
        while (size > 0 && path[size - 1] == '/') {
            size--;
        }
        (void)snprintf(target, sizeof target, "%s%.*s", path[0] == '/' ? "" : "/", (int)size, path);
        size_t slot = 0;
        while (slot < service->mount_count && strcmp(service->mounts[slot].source.target, target) != 0) {
            slot++;
        }
        if (size > 0 && slot == service->mount_count) {
            (void)add_mount(service, (struct deployment_mount){.type = DEPLOYMENT_VOLUME,
                                                               .target = keep_text(service, target, "")});
        }
    }
}

/* --- binds within binds --- */

struct bind {
    struct server_service *service;
    struct deployment_mount mount;
    const char *source;
};

static bool lies_within(const struct bind *inner, const struct bind *outer)
{
    return strcmp(inner->source, outer->source) != 0 && server_path_below(inner->source, outer->source);
}

/* Within one service, the inner folder stays on its own disk, where all faults reach it. */
static bool must_share(const struct bind *binds, size_t count, const struct bind *inner)
{
    struct stat facts;
    bool is_written = false;
    bool is_in_other_service = false;
    for (const struct bind *outer = binds; outer < binds + count; outer++) {
        is_written |= server_path_below(inner->source, outer->source) && !outer->mount.is_read_only;
        is_in_other_service |= outer->service != inner->service && lies_within(inner, outer);
    }
    return is_written && is_in_other_service && (stat(inner->source, &facts) != 0 || S_ISDIR(facts.st_mode));
}

/* Does the service have the mount already, or one of its own that hides the place? */
static bool is_covered(const struct server_service *service, const char *outer_target, const char *target)
{
    for (size_t i = 0; i < service->mount_count; i++) {
        const struct deployment_mount *mount = &service->mounts[i].source;
        const char *its = mount->target;
        bool is_between = server_path_below(target, its) && server_path_below(its, outer_target) &&
                          strcmp(its, outer_target) != 0;
        if (service->mounts[i].is_derived ? strcmp(its, target) == 0 : is_between) {
            return true;
        }
    }
    return false;
}

static void add_inner_bind(const struct bind *outer, const struct bind *inner)
{
    const char *rest = inner->source + strlen(outer->source);
    struct deployment_mount mount = outer->mount;
    mount.source = inner->source;
    mount.target = keep_text(outer->service, outer->mount.target, rest + (rest[0] == '/'));
    if (!is_covered(outer->service, outer->mount.target, mount.target)) {
        add_mount(outer->service, mount)->is_derived = true;
    }
}

static void add_inner_binds(struct server_project *project)
{
    struct bind *binds = NULL;
    uint32_t count = 0;
    uint32_t capacity = 0;
    for (struct server_service *service = project->services; service < project->services + project->count;
         service++) {
        for (size_t i = 0; i < service->mount_count; i++) {
            const struct deployment_mount *mount = &service->mounts[i].source;
            if (mount->type == DEPLOYMENT_BIND) {
                binds = sim_grow(binds, &capacity, count + 1, sizeof *binds);
                binds[count++] = (struct bind){service, *mount, mount->source};
            }
        }
    }
    for (uint32_t inner = 0; inner < count; inner++) {
        bool is_shared = must_share(binds, count, &binds[inner]);
        for (uint32_t outer = 0; is_shared && outer < count; outer++) {
            if (lies_within(&binds[inner], &binds[outer])) {
                add_inner_bind(&binds[outer], &binds[inner]);
            }
        }
    }
    free(binds);
}

/* --- the plan --- */

static int compare_mounts(const void *a, const void *b)
{
    return strcmp(((const struct service_mount *)a)->source.target,
                  ((const struct service_mount *)b)->source.target);
}

bool service_plan_volumes(struct server_project *project, char error[SERVER_ERROR_MAX])
{
    json_t *shares = json_object();
    json_t *numbers = json_object();
    bool is_good = true;
    bool has_pods = project->services[0].pod != NULL;
    struct server_service *service = NULL;
    for (uint32_t slot = 0; (service = service_container_at(project, slot)); slot++) {
        service->mounts = sim_grow(NULL, &service->mount_capacity, 1, sizeof *service->mounts);
        for (uint32_t i = 0; i < service->spec->mount_count; i++) {
            (void)add_mount(service, service->spec->mounts[i]);
        }
        if (!has_pods) {
            add_image_volumes(service);
        }
    }
    add_inner_binds(project);

    for (uint32_t slot = 0; is_good && (service = service_container_at(project, slot)); slot++) {
        for (size_t i = 0; is_good && i < service->mount_count; i++) {
            is_good = plan_mount(project, service, &service->mounts[i], shares, error);
            if (has_pods && service->mounts[i].settings.kind == LINUX_MOUNT_DISK) {
                name_volume(service, &service->mounts[i], numbers);
            }
        }
        qsort(service->mounts, service->mount_count, sizeof *service->mounts, compare_mounts);
        link_overlaps(service);
    }
    json_decref(numbers);
    json_decref(shares);
    assert(!is_good || project->share_count <= LINUX_SHARE_COUNT_MAX);
    return is_good;
}

bool service_find_file(const struct server_service *service, const char *path, char out[SERVER_PATH_MAX])
{
    for (uint32_t i = service->mount_count; i-- > 0;) {
        const struct linux_container_mount *mount = &service->mounts[i].settings;
        if (!server_path_below(path, mount->path)) {
            continue;
        }
        if (mount->host_path && strcmp(path, mount->path) == 0) {
            return snprintf(out, SERVER_PATH_MAX, "%s", mount->host_path) < SERVER_PATH_MAX;
        }
        if (mount->host_path) { /* A link must not lead out of the folder. */
            struct image folder = {0};
            (void)snprintf(folder.root, sizeof folder.root, "%s", mount->host_path);
            return image_find(&folder, path + strlen(mount->path), out);
        }
        if (mount->starts_empty || mount->kind == LINUX_MOUNT_MEMORY) {
            return false;
        }
    }
    return image_find(service->image->image, path, out);
}
