/* A catalog maps each full name to {path, tag, id}. It has each digest of an index under "@DIGEST", and each image
 * without a name under "#ID". An image's owners are kept beside its files in the cache. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/catalog.h"

#include "sim/base/memory.h"
#include "sim/servers/image/inside.h"

#include <archive_entry.h>
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NAME_BYTES = 512 };

/* "redis" is "docker.io/library/redis:latest". Podman puts "localhost/" before what it builds. A digest after a
 * tag is dropped, because `docker save` may not keep it. */
static void full_name(const char *name, char out[NAME_BYTES])
{
    static const char *const prefixes[] = {"docker.io/", "index.docker.io/", "localhost/", "library/"};
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        name += strncmp(name, prefixes[i], strlen(prefixes[i])) == 0 ? strlen(prefixes[i]) : 0;
    }
    size_t size = strcspn(name, "@");
    const char *slash = memrchr(name, '/', size);
    const char *last = slash ? slash : name;
    bool has_tag = memchr(last, ':', size - (size_t)(last - name)) != NULL;
    (void)snprintf(out, NAME_BYTES, "%.*s%s", (int)(has_tag ? size : strlen(name)), name,
                   has_tag || name[size] == '@' ? "" : ":latest");
}

const json_t *image_catalog_find(const json_t *catalog, const char *name)
{
    char full[NAME_BYTES];
    const char *digest = strchr(name, '@');
    const json_t *pinned = digest ? json_object_get(catalog, digest) : NULL;
    full_name(name, full);
    return pinned ? pinned : json_object_get(catalog, full);
}

bool image_catalog_lacks_digest(const json_t *catalog, const char *name)
{
    return strchr(name, '@') && !json_object_get(catalog, strchr(name, '@'));
}

/* Counts the images whose keys start with the prefix, up to two. */
static int find_by_prefix(const json_t *catalog, const char *prefix, const json_t **found)
{
    json_t *all = (json_t *)(uintptr_t)catalog; /* Jansson has no constant iterators. */
    *found = NULL;
    for (void *at = json_object_iter(all); at; at = json_object_iter_next(all, at)) {
        const json_t *entry = json_object_iter_value(at);
        if (strncmp(json_object_iter_key(at), prefix, strlen(prefix)) != 0) {
            continue;
        }
        if (*found && !json_equal(json_object_get(*found, "id"), json_object_get(entry, "id"))) {
            return 2;
        }
        *found = entry;
    }
    return *found != NULL;
}

const json_t *image_catalog_guess(const json_t *catalog, const char *name, bool may_be_nameless)
{
    char full[NAME_BYTES];
    const json_t *found = NULL;
    if (!strchr(name, '@')) {
        return NULL;
    }
    if (may_be_nameless && find_by_prefix(catalog, (char[]){IMAGE_BY_CONFIG, '\0'}, &found) == 1) {
        return found;
    }
    full_name(name, full);
    char *digest = strchr(full, '@'); /* It is kept only if there is no tag. */
    if (!digest) {
        return NULL;
    }
    memcpy(digest, ":", sizeof ":");
    return find_by_prefix(catalog, full, &found) == 1 ? found : NULL;
}

static void add_by_id(json_t *catalog, const struct image_source *source, char key_mark, char tag_mark,
                      const json_t *id)
{
    char key[NAME_BYTES];
    if (json_is_string(id)) {
        (void)snprintf(key, sizeof key, "%c%s", key_mark, json_string_value(id));
        (void)json_object_set_new(catalog, key,
                                  json_pack("{s:o, s:o, s:s}", "path", json_string_nocheck(source->path),
                                            "tag", json_sprintf("%c%s", tag_mark, json_string_value(id)),
                                            "id", json_string_value(id)));
    }
}

/* Docker's containerd store and OCI tools keep the digest under which an image was pulled. */
static void add_digests(json_t *catalog, const struct image_source *source)
{
    char ignored[IMAGE_ERROR_MAX];
    json_t *index = image_json_load(source, "index.json", "", NULL, ignored);
    const json_t *list = json_object_get(index, "manifests");
    for (size_t i = 0; i < json_array_size(list); i++) {
        add_by_id(catalog, source, IMAGE_BY_DIGEST, IMAGE_BY_DIGEST,
                  json_object_get(json_array_get(list, i), "digest"));
    }
    json_decref(index);
}

static bool add_tag(json_t *catalog, const struct image_source *source, const json_t *tag, const json_t *id,
                    char error[IMAGE_ERROR_MAX])
{
    char full[NAME_BYTES];
    if (!json_is_string(tag) || !json_is_string(id)) {
        return true;
    }
    full_name(json_string_value(tag), full);
    const json_t *old = json_object_get(catalog, full);
    if (old && strcmp(json_string_value(json_object_get(old, "path")), source->path) != 0 &&
        !json_equal(json_object_get(old, "id"), id)) {
        return image_fail(error, "%.200s has another image named %.200s",
                          json_string_value(json_object_get(old, "path")), full);
    }
    (void)json_object_set_new(catalog, full,
                              json_pack("{s:o, s:s, s:s}", "path", json_string_nocheck(source->path), "tag",
                                        json_string_value(tag), "id", json_string_value(id)));
    return true;
}

static bool add_source(json_t *catalog, const struct image_source *source, bool with_digests,
                       char error[IMAGE_ERROR_MAX])
{
    bool is_missing = false;
    bool is_good = true;
    json_t *top = image_json_load(source, "manifest.json", "", &is_missing, error);
    top = !top && is_missing ? image_json_load(source, "index.json", "", &is_missing, error) : top;
    if (!top) {
        return is_missing && image_fail(error, "not an image: it has neither manifest.json nor index.json");
    }
    const json_t *list = json_is_array(top) ? top : json_object_get(top, "manifests");
    for (size_t i = 0; is_good && i < json_array_size(list); i++) {
        const json_t *image = json_array_get(list, i);
        const json_t *tags = json_object_get(image, "RepoTags");
        const json_t *notes = json_object_get(image, "annotations");
        const json_t *name = json_object_get(notes, "io.containerd.image.name");
        name = name ? name : json_object_get(notes, "org.opencontainers.image.ref.name");
        is_good = add_tag(catalog, source, name, json_object_get(image, "digest"), error);
        if (!name && json_array_size(tags) == 0) {
            add_by_id(catalog, source, IMAGE_BY_CONFIG, IMAGE_BY_CONFIG, json_object_get(image, "Config"));
            add_by_id(catalog, source, IMAGE_BY_CONFIG, IMAGE_BY_DIGEST, json_object_get(image, "digest"));
        }
        for (size_t j = 0; is_good && j < json_array_size(tags); j++) {
            is_good =
                add_tag(catalog, source, json_array_get(tags, j), json_object_get(image, "Config"), error);
        }
    }
    json_decref(top);
    if (with_digests) {
        add_digests(catalog, source);
    }
    return is_good;
}

static bool open_source(struct image_source *source, const char *path, char error[IMAGE_ERROR_MAX])
{
    struct stat facts;
    if (!realpath(path, source->path) || stat(source->path, &facts) != 0) {
        return image_fail(error, "%s", strerror(errno));
    }
    source->is_folder = S_ISDIR(facts.st_mode);
    return source->is_folder || S_ISREG(facts.st_mode) || image_fail(error, "not a regular file");
}

static bool holds_images(const struct image_source *source)
{
    char path[IMAGE_PATH_MAX];
    if (!source->is_folder) {
        return strstr(basename(source->path), ".tar") || strstr(basename(source->path), ".tgz");
    }
    return image_tree_resolve(source->path, "index.json", 0, path) == 0 && access(path, F_OK) == 0;
}

bool image_catalog_add(json_t *catalog, const char *path, bool with_digests, char error[IMAGE_ERROR_MAX])
{
    struct image_source source;
    struct dirent **entries = NULL;
    if (!open_source(&source, path, error)) {
        return false;
    }
    if (!source.is_folder || holds_images(&source)) {
        return add_source(catalog, &source, with_digests, error);
    }
    int count = scandir(path, &entries, NULL, alphasort);
    bool is_good = count >= 0 || image_fail(error, "%s", strerror(errno));
    for (int i = 0; i < count; i++) {
        char inner[IMAGE_PATH_MAX];
        char cause[IMAGE_ERROR_MAX];
        (void)snprintf(inner, sizeof inner, "%s/%s", path, entries[i]->d_name);
        if (is_good && entries[i]->d_name[0] != '.' && open_source(&source, inner, cause) &&
            holds_images(&source)) {
            is_good = add_source(catalog, &source, with_digests, cause) ||
                      image_fail(error, "%.100s: %.600s", entries[i]->d_name, cause);
        }
        free(entries[i]);
    }
    free(entries);
    return is_good;
}

/* --- owners --- */

static bool note_owner(void *owners, struct archive *tar, struct archive_entry *entry, const char *path,
                       char error[IMAGE_ERROR_MAX])
{
    char key[IMAGE_PATH_MAX + 1];
    int mode = (int)archive_entry_perm(entry) & 07777;
    bool is_folder = archive_entry_filetype(entry) == AE_IFDIR;
    bool is_usual = mode == 0755 || (mode == 0644 && !is_folder) || archive_entry_filetype(entry) == AE_IFLNK;
    (void)tar;
    (void)error;
    (void)snprintf(key, sizeof key, "/%s", path);
    if (is_usual && archive_entry_uid(entry) == 0 && archive_entry_gid(entry) == 0) {
        (void)json_object_del(owners, key);
    } else {
        (void)json_object_set_new(owners, key,
                                  json_pack("[I, I, i]", (json_int_t)archive_entry_uid(entry),
                                            (json_int_t)archive_entry_gid(entry), mode));
    }
    return true;
}

static bool read_owners(struct image_details *details, const struct image_source *source,
                        const struct image_manifest *manifest, char error[IMAGE_ERROR_MAX])
{
    char path[IMAGE_PATH_MAX + 32];
    char partial[sizeof path + 32];
    (void)snprintf(path, sizeof path, "%s/../owners.json", details->image->root);
    details->owners = json_load_file(path, 0, NULL);
    if (details->owners) {
        return true;
    }
    details->owners = json_object();
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        if (!image_layer_walk(source, &manifest->layers[i], note_owner, details->owners, error)) {
            return false;
        }
    }
    (void)snprintf(partial, sizeof partial, "%s.%d", path, (int)getpid());
    if (json_dump_file(details->owners, partial, JSON_COMPACT) != 0 || rename(partial, path) != 0) {
        (void)remove(partial); /* Only time is lost. */
    }
    return true;
}

bool image_details_open(struct image_details *details, const json_t *entry, const char *cache,
                        char error[IMAGE_ERROR_MAX])
{
    const char *path = json_string_value(json_object_get(entry, "path"));
    const char *tag = json_string_value(json_object_get(entry, "tag"));
    char name[IMAGE_PATH_MAX + NAME_BYTES];
    struct image_source source;
    (void)snprintf(name, sizeof name, "%s:%s", path, tag);
    details->image = image_open(name, cache, error);
    if (!details->image || !open_source(&source, path, error)) {
        return false;
    }
    struct image_manifest *manifest = sim_allocate(sizeof *manifest);
    bool is_open =
        image_manifest_read(manifest, &source, tag, error) && read_owners(details, &source, manifest, error);
    details->settings = json_incref(json_object_get(manifest->configuration, "config"));
    image_manifest_release(manifest);
    free(manifest);
    return is_open;
}

void image_details_release(struct image_details *details)
{
    image_free(details->image);
    json_decref(details->settings);
    json_decref(details->owners);
}
