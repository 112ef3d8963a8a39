/* Reads a file by name from a tar archive or a folder. An archive is searched from its start each
 * time, which only seeks unless it is compressed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include "sim/base/exhaustion.h"
#include "sim/base/file_guard.h"

#include <archive_entry.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LINK_COUNT_MAX = 8 };

struct archive *image_archive_new(void)
{
    struct archive *archive = archive_read_new();
    if (!archive) {
        sim_out_of_memory();
    }
    (void)archive_read_support_filter_gzip(archive);
    (void)archive_read_support_filter_zstd(archive);
    (void)archive_read_support_filter_xz(archive);
    (void)archive_read_support_filter_bzip2(archive);
    return archive;
}

const char *image_archive_error(struct archive *archive)
{
    const char *text = archive_error_string(archive);
    return text ? text : "truncated";
}

/* Returns NULL, with `is_missing` or `error` set. */
static struct archive_entry *find_entry(struct image_file *file, const char *path, const char *name,
                                        char error[IMAGE_ERROR_MAX])
{
    struct archive_entry *entry = NULL;
    char found[IMAGE_PATH_MAX];
    sim_guard_input(path);
    file->archive = image_archive_new();
    (void)archive_read_support_format_tar(file->archive);
    if (archive_read_open_filename(file->archive, path, IMAGE_BLOCK_BYTES) != ARCHIVE_OK) {
        (void)image_fail(error, "not a readable tar archive (%s)", image_archive_error(file->archive));
        return NULL;
    }
    for (uint64_t count = 0, size = 0; count < IMAGE_ENTRY_COUNT_MAX && size <= IMAGE_BYTES_MAX; count++) {
        int status = archive_read_next_header(file->archive, &entry);
        if (status != ARCHIVE_OK && status != ARCHIVE_WARN) {
            file->is_missing = status == ARCHIVE_EOF;
            (void)image_fail(error, "the archive is damaged: %s", image_archive_error(file->archive));
            return NULL;
        }
        const char *own = archive_entry_pathname(entry);
        if (own && image_tree_normalize(own, found) && strcmp(found, name) == 0) {
            return entry;
        }
        size += (uint64_t)archive_entry_size(entry);
    }
    (void)image_fail(error, "the archive is too large: the limits are %d GiB and %d files",
                     (int)(IMAGE_BYTES_MAX >> 30), IMAGE_ENTRY_COUNT_MAX);
    return NULL;
}

/* Docker stores a repeated layer as a link. */
static bool open_in_archive(struct image_file *file, const char *path, char name[IMAGE_PATH_MAX],
                            char error[IMAGE_ERROR_MAX])
{
    for (int i = 0; i < LINK_COUNT_MAX; i++) {
        char target[2 * IMAGE_PATH_MAX];
        struct archive_entry *entry = find_entry(file, path, name, error);
        if (!entry) {
            return false;
        }
        const char *soft = archive_entry_symlink(entry);
        const char *hard = archive_entry_hardlink(entry);
        if (!soft && !hard) {
            return true;
        }
        int size = snprintf(target, sizeof target, "%s/../%s", name, hard ? "" : soft);
        if (size >= (int)sizeof target || !image_tree_normalize(hard ? hard : target, name)) {
            return image_fail(error, "the link to %.200s leads outside the image", hard ? hard : soft);
        }
        image_file_close(file);
    }
    return image_fail(error, "the image is damaged: the links to %.200s form a loop", name);
}

static bool open_in_folder(struct image_file *file, const char *path, const char *name,
                           char error[IMAGE_ERROR_MAX])
{
    char host_path[IMAGE_PATH_MAX];
    struct stat facts;
    errno = image_tree_resolve(path, name, IMAGE_FOLLOW_PARENTS | IMAGE_FOLLOW_LAST, host_path);
    file->fd = errno == 0 ? open(host_path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
    if (file->fd < 0) {
        file->is_missing = errno == ENOENT;
        return image_fail(error, "%.200s: %s", name, strerror(errno));
    }
    sim_guard_input(host_path);
    return (fstat(file->fd, &facts) == 0 && S_ISREG(facts.st_mode)) ||
           image_fail(error, "the image is damaged: %.200s is not a regular file", name);
}

bool image_file_open(struct image_file *file, const struct image_source *source, const char *name,
                     char error[IMAGE_ERROR_MAX])
{
    char plain[IMAGE_PATH_MAX];
    *file = (struct image_file){.fd = -1};
    if (!image_tree_normalize(name, plain)) {
        return image_fail(error, "the name %.200s leads outside the image", name);
    }
    if (source->is_folder ? open_in_folder(file, source->path, plain, error)
                          : open_in_archive(file, source->path, plain, error)) {
        return true;
    }
    image_file_close(file);
    return file->is_missing && image_fail(error, "the image is damaged: %.200s is missing", name);
}

ssize_t image_file_read(struct image_file *file, void *bytes, size_t size, char error[IMAGE_ERROR_MAX])
{
    ssize_t count =
        file->archive ? archive_read_data(file->archive, bytes, size) : read(file->fd, bytes, size);
    if (count < 0) {
        (void)image_fail(error, "the image is damaged: %s",
                         file->archive ? image_archive_error(file->archive) : strerror(errno));
    }
    return count < 0 ? -1 : count;
}

void image_file_close(struct image_file *file)
{
    (void)archive_read_free(file->archive);
    if (file->fd >= 0) {
        (void)close(file->fd);
    }
    file->archive = NULL;
    file->fd = -1;
}

void image_file_stamp(const struct image_source *source, const char *name, struct base_sha256 *sha)
{
    char host_path[IMAGE_PATH_MAX];
    struct stat facts = {0};
    if (image_tree_resolve(source->path, source->is_folder ? name : "",
                           IMAGE_FOLLOW_PARENTS | IMAGE_FOLLOW_LAST, host_path) == 0) {
        (void)stat(host_path, &facts);
    }
    const uint64_t fields[] = {facts.st_dev, facts.st_ino, (uint64_t)facts.st_size,
                               (uint64_t)facts.st_ctim.tv_sec, (uint64_t)facts.st_ctim.tv_nsec};
    base_sha256_put(sha, (struct base_bytes){(const uint8_t *)fields, sizeof fields});
}
