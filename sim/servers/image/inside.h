/* What the files of this library share. Functions that take `error` set it when they fail. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_IMAGE_INSIDE_H
#define SIM_SERVERS_IMAGE_INSIDE_H

#include "core/base/sha256.h"
#include "sim/servers/image/image.h"

#include <archive.h>
#include <jansson.h>

#define IMAGE_BYTES_MAX (UINT64_C(8) << 30) /* Of all layers, uncompressed. */
#define IMAGE_WHITEOUT ".wh."
#define IMAGE_OPAQUE ".wh..wh..opq"

enum { IMAGE_ENTRY_COUNT_MAX = 1000000, IMAGE_LAYER_COUNT_MAX = 500, IMAGE_BLOCK_BYTES = 1 << 16 };

/* --- image.c --- */

/* Returns false. Control characters from the image's own text are replaced. */
bool image_fail(char error[IMAGE_ERROR_MAX], const char *format, ...) __attribute__((format(printf, 2, 3)));
void image_digest_text(const uint8_t digest[BASE_SHA256_SIZE], char out[IMAGE_DIGEST_SIZE]);
void image_digest_end(struct base_sha256 *sha, char out[IMAGE_DIGEST_SIZE]);

/* --- tree.c: paths below a root, which links and ".." cannot leave --- */

enum { IMAGE_FOLLOW_PARENTS = 1, IMAGE_FOLLOW_LAST = 2, IMAGE_MAKE_PARENTS = 4 };

/* The last component need not exist. Returns 0 or an errno value. */
int image_tree_resolve(const char *root, const char *path, int how, char out[IMAGE_PATH_MAX]);
/* Removes "." and ".." and the slashes at both ends. Returns false if the path is too long or climbs
 * above its start. */
bool image_tree_normalize(const char *path, char out[IMAGE_PATH_MAX]);
/* These follow no link, accept a missing path, and return 0 or an errno value. */
int image_tree_remove(const char *host_path);
int image_tree_empty(const char *host_path);

/* --- seal.c: evidence that an unpacked tree is still what was unpacked --- */

/* Describes the tree `root` in the file `seal`. Returns 0 or an errno value. */
int image_seal_write(const char *seal, const char *root);
bool image_seal_is_intact(const char *seal, const char *root);

/* --- source.c: the files of an archive or a folder --- */

struct image_source {
    char path[IMAGE_PATH_MAX];
    bool is_folder;
};

struct image_file {
    struct archive *archive; /* At the file's data; NULL in a folder. */
    int fd;
    bool is_missing; /* Why it could not be opened. */
};

/* Adds the compression formats that libarchive reads without starting a program. */
struct archive *image_archive_new(void);
const char *image_archive_error(struct archive *archive);
bool image_file_open(struct image_file *file, const struct image_source *source, const char *name,
                     char error[IMAGE_ERROR_MAX]);
/* Returns a count, 0 at the end, or -1. */
ssize_t image_file_read(struct image_file *file, void *bytes, size_t size, char error[IMAGE_ERROR_MAX]);
void image_file_close(struct image_file *file);
/* Adds to a hash what changes when the file is replaced or written. */
void image_file_stamp(const struct image_source *source, const char *name, struct base_sha256 *sha);

/* --- manifest.c --- */

struct image_layer {
    char name[256];                      /* In the source. */
    char file_digest[IMAGE_DIGEST_SIZE]; /* Of that file; "" if the format gives none. */
    char digest[IMAGE_DIGEST_SIZE];      /* Of its uncompressed bytes. */
    json_t *whiteouts;                   /* Their paths, once the layer has been checked. */
};

struct image_manifest {
    struct image_layer layers[IMAGE_LAYER_COUNT_MAX]; /* The lowest first. */
    uint32_t layer_count;
    json_t *configuration;
    uint64_t size_bytes; /* Of the layers checked so far. */
    uint64_t entry_count;
};

/* Reads a JSON file of the source. `digest` may be "", and `is_missing` NULL. */
json_t *image_json_load(const struct image_source *source, const char *name, const char *digest,
                        bool *is_missing, char error[IMAGE_ERROR_MAX]);
/* A `tag` that starts with one of these selects an image without a name: by its digest in index.json, or by its Config
 * in manifest.json. */
enum { IMAGE_BY_DIGEST = '@', IMAGE_BY_CONFIG = '#' };

/* `manifest` is zeroed; release it after a failure too. `tag` may be NULL. */
bool image_manifest_read(struct image_manifest *manifest, const struct image_source *source, const char *tag,
                         char error[IMAGE_ERROR_MAX]);
void image_manifest_release(struct image_manifest *manifest);

/* --- layer.c, unpack.c --- */

/* `path` is normalized, and `tar` is at the entry's data. */
typedef bool image_visit(void *context, struct archive *tar, struct archive_entry *entry, const char *path,
                         char error[IMAGE_ERROR_MAX]);

bool image_layer_walk(const struct image_source *source, const struct image_layer *layer, image_visit *visit,
                      void *context, char error[IMAGE_ERROR_MAX]);
/* Checks a layer's digests, names and size without writing anything, and lists its whiteouts. */
bool image_layer_check(const struct image_source *source, struct image_manifest *manifest,
                       struct image_layer *layer, char error[IMAGE_ERROR_MAX]);
/* Applies a checked layer to the folder `root`. */
bool image_layer_unpack(const struct image_source *source, const struct image_layer *layer, const char *root,
                        char error[IMAGE_ERROR_MAX]);

#endif
