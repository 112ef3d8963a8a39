/* The cache has a folder for each image, named by its digest:
 *
 *   root/           the files; it appears by a rename, once it is complete
 *   seal            describes them; if they differ from it, they are unpacked again
 *   partial/        while a process that has locked the folder unpacks
 *   checked-STAMP   these very files of a source were intact, so they need not be read again */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include "sim/base/memory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* Paths in the cache. */
struct place {
    char folder[IMAGE_PATH_MAX / 2];
    char root[IMAGE_PATH_MAX];
    char seal[IMAGE_PATH_MAX];
    char partial[IMAGE_PATH_MAX];
    char stamp[IMAGE_PATH_MAX];
};

bool image_fail(char error[IMAGE_ERROR_MAX], const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(error, IMAGE_ERROR_MAX, format, list);
    va_end(list);
    for (char *at = error; *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < ' ' ? '?' : *at);
    }
    return false;
}

void image_digest_text(const uint8_t digest[BASE_SHA256_SIZE], char out[IMAGE_DIGEST_SIZE])
{
    for (size_t i = 0; i < BASE_SHA256_SIZE; i++) {
        (void)snprintf(out + 2 * i, 3, "%02x", digest[i]);
    }
}

void image_digest_end(struct base_sha256 *sha, char out[IMAGE_DIGEST_SIZE])
{
    uint8_t digest[BASE_SHA256_SIZE];
    base_sha256_end(sha, digest);
    image_digest_text(digest, out);
}

/* Adds the terminator too, which separates it from the next text. */
static char *hash_and_copy(struct base_sha256 *sha, const char *text)
{
    size_t size = strlen(text) + 1;
    base_sha256_put(sha, (struct base_bytes){(const uint8_t *)text, size});
    return memcpy(sim_allocate(size), text, size);
}

static bool take_settings(struct image *image, const struct image_manifest *manifest,
                          char error[IMAGE_ERROR_MAX])
{
    const json_t *settings = json_object_get(manifest->configuration, "config");
    const json_t *variables = json_object_get(settings, "Env");
    const char *directory = json_string_value(json_object_get(settings, "WorkingDir"));
    struct base_sha256 sha;
    base_sha256_init(&sha);
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        base_sha256_put(&sha, base_bytes_of(manifest->layers[i].digest));
    }
    image->directory = hash_and_copy(&sha, directory && directory[0] != '\0' ? directory : "/");
    free(image->environment);
    image->environment = sim_allocate((json_array_size(variables) + 1) * sizeof(char *));
    for (size_t i = 0; i < json_array_size(variables); i++) {
        const char *setting = json_string_value(json_array_get(variables, i));
        if (!setting) {
            return image_fail(error, "the image is damaged: its Env is not a list of strings");
        }
        image->environment[i] = hash_and_copy(&sha, setting);
    }
    image_digest_end(&sha, image->digest);
    return true;
}

/* --- the cache --- */

static bool find_place(struct place *place, const char *cache, const char *digest,
                       const struct image_source *source, const struct image_manifest *manifest)
{
    struct base_sha256 sha;
    char stamp[IMAGE_DIGEST_SIZE];
    base_sha256_init(&sha);
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        image_file_stamp(source, manifest->layers[i].name, &sha);
    }
    image_digest_end(&sha, stamp);
    if (!cache || (size_t)snprintf(place->folder, sizeof place->folder, "%s/%s", cache, digest) >=
                      sizeof place->folder) {
        return false;
    }
    (void)snprintf(place->root, sizeof place->root, "%s/root", place->folder);
    (void)snprintf(place->seal, sizeof place->seal, "%s/seal", place->folder);
    (void)snprintf(place->partial, sizeof place->partial, "%s/partial", place->folder);
    (void)snprintf(place->stamp, sizeof place->stamp, "%s/checked-%.16s", place->folder, stamp);
    return true;
}

static bool refuse_cache(const char *path, int code, char error[IMAGE_ERROR_MAX])
{
    return image_fail(error, "cannot write %.400s: %s; set XDG_CACHE_HOME to a writable folder", path,
                      strerror(code));
}

/* Returns a descriptor that holds the lock, or -1. */
static int lock_folder(char *folder)
{
    for (char *slash = strchr(folder + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(folder, 0777);
        *slash = '/';
    }
    int fd = mkdir(folder, 0777) == 0 || errno == EEXIST ? open(folder, O_RDONLY | O_CLOEXEC) : -1;
    if (fd >= 0) {
        (void)flock(fd, LOCK_EX); /* A file system without locks still serves one process. */
    }
    return fd;
}

/* The files reach the disk before their seal, so a power loss cannot leave a seal over missing data. */
static int install(const struct place *place, int folder)
{
    if (syncfs(folder) != 0 && errno == EIO) {
        return errno;
    }
    /* The exchange leaves no moment without files to a campaign that is using them. */
    if (renameat2(AT_FDCWD, place->partial, AT_FDCWD, place->root, RENAME_EXCHANGE) != 0 &&
        (image_tree_remove(place->root) != 0 || rename(place->partial, place->root) != 0)) {
        return errno;
    }
    return image_seal_write(place->seal, place->root);
}

/* Releases up to 0.3.0 wrote no seal. A cache of theirs that is read-only cannot be given one. */
static bool is_intact(const struct place *place)
{
    if (access(place->seal, F_OK) != 0) {
        return access(place->root, F_OK) == 0 && access(place->folder, W_OK) != 0;
    }
    return image_seal_is_intact(place->seal, place->root);
}

static bool unpack(const struct place *place, int folder, const struct image_source *source,
                   const struct image_manifest *manifest, char error[IMAGE_ERROR_MAX])
{
    (void)image_tree_remove(place->partial);
    bool is_done = mkdir(place->partial, 0755) == 0 || refuse_cache(place->partial, errno, error);
    for (uint32_t i = 0; is_done && i < manifest->layer_count; i++) {
        is_done = image_layer_unpack(source, &manifest->layers[i], place->partial, error);
    }
    int code = is_done ? install(place, folder) : 0;
    is_done = is_done && (code == 0 || refuse_cache(place->root, code, error));
    (void)image_tree_remove(place->partial);
    return is_done;
}

static bool provide(struct place *place, const struct image_source *source, struct image_manifest *manifest,
                    char error[IMAGE_ERROR_MAX])
{
    if (access(place->stamp, F_OK) == 0 && is_intact(place)) {
        return true;
    }
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        if (!image_layer_check(source, manifest, &manifest->layers[i], error)) {
            return false;
        }
    }
    int lock = lock_folder(place->folder);
    if (lock < 0) {
        return refuse_cache(place->folder, errno, error);
    }
    bool is_there = is_intact(place);
    if (!is_there && access(place->seal, F_OK) == 0) {
        fprintf(stderr, "faultline: warning: the unpacked image in %s is damaged; unpacking it again\n",
                place->folder);
    }
    is_there = is_there || unpack(place, lock, source, manifest, error);
    int stamp = is_there ? open(place->stamp, O_WRONLY | O_CREAT | O_CLOEXEC, 0666) : -1;
    if (stamp >= 0) {
        (void)close(stamp);
    }
    (void)close(lock);
    return is_there;
}

static bool open_packed(struct image *image, const struct image_source *source, const char *tag,
                        const char *cache, char error[IMAGE_ERROR_MAX])
{
    struct place place;
    struct image_manifest *manifest = sim_allocate(sizeof *manifest);
    bool is_open = image_manifest_read(manifest, source, tag, error) &&
                   take_settings(image, manifest, error) &&
                   (find_place(&place, cache, image->digest, source, manifest) ||
                    image_fail(error, "there is no folder to unpack it into; set XDG_CACHE_HOME")) &&
                   provide(&place, source, manifest, error) &&
                   (realpath(place.root, image->root) || refuse_cache(place.root, errno, error));
    image_manifest_release(manifest);
    free(manifest);
    return is_open;
}

/* --- opening --- */

/* A tag may contain colons, and so may a path: the longest path that exists is meant. */
static bool find_source(struct image_source *source, const char *name, const char **tag,
                        char error[IMAGE_ERROR_MAX])
{
    char path[IMAGE_PATH_MAX];
    struct stat facts;
    (void)snprintf(path, sizeof path, "%s", name);
    for (char *colon; access(path, F_OK) != 0 && (colon = strrchr(path, ':'));) {
        *colon = '\0';
        *tag = name + (colon - path) + 1;
    }
    if (!realpath(path, source->path) || stat(source->path, &facts) != 0) {
        return image_fail(error,
                          "%s; expected a file that `docker save` wrote, an OCI layout or a root folder",
                          strerror(errno));
    }
    source->is_folder = S_ISDIR(facts.st_mode);
    return source->is_folder || S_ISREG(facts.st_mode) ||
           image_fail(error, "not a regular file; save the image to a file first");
}

static bool has_file(const struct image_source *source, const char *name)
{
    char path[IMAGE_PATH_MAX];
    return image_tree_resolve(source->path, name, 0, path) == 0 && access(path, F_OK) == 0;
}

static bool is_root_folder(const struct image_source *source)
{
    bool is_layout =
        has_file(source, "oci-layout") || (has_file(source, "index.json") && has_file(source, "blobs"));
    return source->is_folder && !is_layout && (!has_file(source, "manifest.json") || has_file(source, "etc"));
}

struct image *image_open(const char *name, const char *cache, char error[IMAGE_ERROR_MAX])
{
    struct image_source source;
    const char *tag = NULL;
    struct image *image = sim_allocate(sizeof *image);
    image->environment = sim_allocate(sizeof(char *));
    bool is_open = find_source(&source, name, &tag, error);
    if (is_open && is_root_folder(&source)) {
        memcpy(image->root, source.path, sizeof image->root);
        is_open = (!tag || image_fail(error, "a root folder has no tags")) &&
                  (source.path[1] != '\0' || image_fail(error, "the host's own root is not an image"));
    } else if (is_open) {
        is_open = open_packed(image, &source, tag, cache, error);
    }
    if (!is_open) {
        image_free(image);
    }
    return is_open ? image : NULL;
}

void image_free(struct image *image)
{
    if (!image) {
        return;
    }
    for (char **setting = image->environment; *setting; setting++) {
        free(*setting);
    }
    free(image->environment);
    free(image->directory);
    free(image);
}

/* --- looking inside --- */

const char *image_variable(const struct image *image, const char *name)
{
    size_t length = strlen(name);
    for (char *const *setting = image->environment; *setting; setting++) {
        if (strncmp(*setting, name, length) == 0 && (*setting)[length] == '=') {
            return *setting + length + 1;
        }
    }
    return NULL;
}

bool image_find(const struct image *image, const char *path, char out[IMAGE_PATH_MAX])
{
    return image_tree_resolve(image->root, path, IMAGE_FOLLOW_PARENTS | IMAGE_FOLLOW_LAST, out) == 0 &&
           access(out, F_OK) == 0;
}

static bool search(const struct image *image, const char *folders, const char *name, char out[IMAGE_PATH_MAX])
{
    for (size_t size; folders && *(folders += strspn(folders, ":")) != '\0'; folders += size) {
        char path[IMAGE_PATH_MAX];
        struct stat facts;
        size = strcspn(folders, ":");
        if (snprintf(path, sizeof path, "%.*s/%s", (int)size, folders, name) < IMAGE_PATH_MAX &&
            image_find(image, path, out) && stat(out, &facts) == 0 && S_ISREG(facts.st_mode) &&
            (facts.st_mode & S_IXUSR)) {
            return true;
        }
    }
    return false;
}

bool image_find_program(const struct image *image, const char *name, char out[IMAGE_PATH_MAX])
{
    return search(image, image_variable(image, "PATH"), name, out) ||
           search(image, IMAGE_DEFAULT_PATH ":/", name, out);
}
