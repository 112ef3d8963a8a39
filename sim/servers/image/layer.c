/* Reads a layer: its file, through a decompressor, through a tar reader. The decompressor is a reader of
 * its own, because an image's digests cover the bytes between the two. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include "sim/base/exhaustion.h"
#include "sim/base/memory.h"

#include <archive_entry.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

enum { TAR_BLOCK_BYTES = 512 };

struct stage {
    EVP_MD_CTX *sha; /* NULL unless the layer is being checked. */
    uint64_t size_bytes;
    uint8_t block[IMAGE_BLOCK_BYTES];
};

struct reading {
    const struct image_layer *layer;
    bool is_padded;
    bool is_empty;
    struct image_file file;
    struct archive *decompressor;
    struct stage stored;
    struct stage plain;
    char cause[IMAGE_ERROR_MAX]; /* The first failure below the tar reader. */
};

static bool refuse_size(char error[IMAGE_ERROR_MAX])
{
    return image_fail(error, "the image is too large: the limits are %d GiB and %d files",
                      (int)(IMAGE_BYTES_MAX >> 30), IMAGE_ENTRY_COUNT_MAX);
}

static ssize_t pass(struct reading *reading, struct stage *stage, ssize_t count, const void **bytes)
{
    *bytes = stage->block;
    stage->size_bytes += count > 0 ? (uint64_t)count : 0;
    if (stage->size_bytes > IMAGE_BYTES_MAX) {
        (void)refuse_size(reading->cause);
        return -1;
    }
    if (count > 0 && stage->sha) {
        (void)EVP_DigestUpdate(stage->sha, stage->block, (size_t)count);
    }
    return count;
}

static ssize_t read_stored(struct archive *archive, void *context, const void **bytes)
{
    struct reading *reading = context;
    (void)archive;
    return pass(reading, &reading->stored,
                image_file_read(&reading->file, reading->stored.block, IMAGE_BLOCK_BYTES, reading->cause),
                bytes);
}

static bool note_damage(struct reading *reading, struct archive *archive)
{
    return reading->cause[0] == '\0' && image_fail(reading->cause, "the image is damaged: layer %s: %s",
                                                   reading->layer->name, image_archive_error(archive));
}

static ssize_t read_plain(struct archive *archive, void *context, const void **bytes)
{
    struct reading *reading = context;
    (void)archive;
    ssize_t count = reading->is_empty
                        ? 0
                        : archive_read_data(reading->decompressor, reading->plain.block, IMAGE_BLOCK_BYTES);
    if (count < 0) {
        (void)note_damage(reading, reading->decompressor);
    }
    return pass(reading, &reading->plain, count, bytes);
}

/* `umoci insert` omits the padding after the last file, which Go's tar reader accepts. */
static ssize_t read_padded(struct archive *archive, void *context, const void **bytes)
{
    static const uint8_t zeros[TAR_BLOCK_BYTES];
    struct reading *reading = context;
    ssize_t count = read_plain(archive, context, bytes);
    if (count != 0 || reading->is_padded) {
        return count;
    }
    reading->is_padded = true;
    *bytes = zeros;
    return (ssize_t)(-reading->plain.size_bytes % TAR_BLOCK_BYTES);
}

static bool visit_entries(struct reading *reading, struct archive *tar, image_visit *visit, void *context)
{
    struct archive_entry *entry = NULL;
    if (archive_read_open(reading->decompressor, reading, NULL, read_stored, NULL) != ARCHIVE_OK ||
        archive_read_next_header(reading->decompressor, &entry) < ARCHIVE_OK) {
        return note_damage(reading, reading->decompressor);
    }
    reading->is_empty = archive_format(reading->decompressor) == ARCHIVE_FORMAT_EMPTY;
    if (archive_read_open(tar, reading, NULL, read_padded, NULL) != ARCHIVE_OK) {
        return note_damage(reading, tar);
    }
    /* A warning is about a name that is not in the locale's encoding; its bytes are kept. */
    for (int status; (status = archive_read_next_header(tar, &entry)) != ARCHIVE_EOF;) {
        char path[IMAGE_PATH_MAX];
        const char *name =
            status == ARCHIVE_OK || status == ARCHIVE_WARN ? archive_entry_pathname(entry) : NULL;
        if (!name) {
            return note_damage(reading, tar);
        }
        if (!image_tree_normalize(name, path)) {
            return image_fail(reading->cause, "the entry %.200s leads outside the image, or is too long",
                              name);
        }
        if (!visit(context, tar, entry, path, reading->cause)) {
            return false;
        }
    }
    return true;
}

static bool check_digest(struct reading *reading, struct stage *stage, const char *expected)
{
    char found[IMAGE_DIGEST_SIZE];
    uint8_t digest[BASE_SHA256_SIZE] = {0};
    (void)EVP_DigestFinal_ex(stage->sha, digest, NULL);
    image_digest_text(digest, found);
    return expected[0] == '\0' || strcmp(found, expected) == 0 ||
           image_fail(reading->cause, "the image is damaged: layer %s has the digest %s, expected %s",
                      reading->layer->name, found, expected);
}

/* The digests cover the padding after the last entry too. */
static bool check_digests(struct reading *reading)
{
    const void *bytes = NULL;
    while (read_plain(NULL, reading, &bytes) > 0) {
    }
    while (read_stored(NULL, reading, &bytes) > 0) {
    }
    return reading->cause[0] == '\0' &&
           check_digest(reading, &reading->stored, reading->layer->file_digest) &&
           check_digest(reading, &reading->plain, reading->layer->digest);
}

static EVP_MD_CTX *new_sha256(void)
{
    EVP_MD_CTX *sha = EVP_MD_CTX_new();
    if (!sha || !EVP_DigestInit_ex(sha, EVP_sha256(), NULL)) {
        sim_out_of_memory();
    }
    return sha;
}

static bool walk(const struct image_source *source, const struct image_layer *layer, bool is_hashed,
                 image_visit *visit, void *context, char error[IMAGE_ERROR_MAX])
{
    struct reading *reading = sim_allocate(sizeof *reading);
    struct archive *tar = image_archive_new();
    reading->layer = layer;
    reading->decompressor = image_archive_new();
    reading->stored.sha = is_hashed ? new_sha256() : NULL;
    reading->plain.sha = is_hashed ? new_sha256() : NULL;
    (void)archive_read_support_format_raw(reading->decompressor);
    (void)archive_read_support_format_empty(reading->decompressor);
    (void)archive_read_support_format_tar(tar);
    (void)archive_read_support_format_empty(tar);
    bool is_done = image_file_open(&reading->file, source, layer->name, reading->cause) &&
                   visit_entries(reading, tar, visit, context) && (!is_hashed || check_digests(reading));
    memcpy(error, reading->cause, sizeof reading->cause);
    (void)archive_read_free(tar);
    (void)archive_read_free(reading->decompressor);
    image_file_close(&reading->file);
    EVP_MD_CTX_free(reading->stored.sha);
    EVP_MD_CTX_free(reading->plain.sha);
    free(reading);
    return is_done;
}

bool image_layer_walk(const struct image_source *source, const struct image_layer *layer, image_visit *visit,
                      void *context, char error[IMAGE_ERROR_MAX])
{
    return walk(source, layer, false, visit, context, error);
}

/* --- checking --- */

struct checking {
    struct image_manifest *manifest;
    struct image_layer *layer;
};

static bool check_entry(void *context, struct archive *tar, struct archive_entry *entry, const char *path,
                        char error[IMAGE_ERROR_MAX])
{
    const struct checking *checking = context;
    struct image_manifest *manifest = checking->manifest;
    char target[IMAGE_PATH_MAX];
    const char *link = archive_entry_hardlink(entry);
    const char *name = basename(path);
    (void)tar;
    manifest->size_bytes += (uint64_t)archive_entry_size(entry);
    if (++manifest->entry_count > IMAGE_ENTRY_COUNT_MAX || manifest->size_bytes > IMAGE_BYTES_MAX) {
        return refuse_size(error);
    }
    if (link && !image_tree_normalize(link, target)) {
        return image_fail(error, "the link from %.200s to %.200s leads outside the image", path, link);
    }
    if (strncmp(name, IMAGE_WHITEOUT, strlen(IMAGE_WHITEOUT)) != 0) {
        return true;
    }
    name += strlen(IMAGE_WHITEOUT);
    if (strlen(name) <= 2 && strspn(name, ".") == strlen(name)) {
        return image_fail(error, "the whiteout %.200s leads outside its folder", path);
    }
    (void)json_array_append_new(checking->layer->whiteouts, json_string_nocheck(path));
    return true;
}

bool image_layer_check(const struct image_source *source, struct image_manifest *manifest,
                       struct image_layer *layer, char error[IMAGE_ERROR_MAX])
{
    layer->whiteouts = json_array();
    return walk(source, layer, true, check_entry, &(struct checking){manifest, layer}, error);
}
