/* Applies a layer to a folder, as the OCI image specification's "Image Layer Filesystem Changeset"
 * describes. Of a file's attributes only its time and whether it is executable are kept, and devices and
 * pipes are left out, so no privilege is needed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include <archive_entry.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct destination {
    const char *root;
};

static bool report(int code, const char *path, char error[IMAGE_ERROR_MAX])
{
    return code == 0 || image_fail(error, "cannot unpack /%.300s: %s", path, strerror(code));
}

/* Follows no link: a layer may replace a link with a folder and mark that as opaque. */
static int apply_whiteout(const char *root, const char *path)
{
    char host_path[IMAGE_PATH_MAX];
    int code = image_tree_resolve(root, path, 0, host_path);
    if (code != 0) {
        return code == ENOENT || code == ENOTDIR ? 0 : code;
    }
    char *name = strrchr(host_path, '/') + 1;
    if (strcmp(name, IMAGE_OPAQUE) == 0) {
        name[-1] = '\0';
        return image_tree_empty(host_path);
    }
    memmove(name, name + strlen(IMAGE_WHITEOUT), strlen(name) - strlen(IMAGE_WHITEOUT) + 1);
    return image_tree_remove(host_path);
}

static int copy_data(struct archive *tar, int fd)
{
    const void *bytes = NULL;
    size_t size = 0;
    la_int64_t offset = 0;
    int status;
    while ((status = archive_read_data_block(tar, &bytes, &size, &offset)) == ARCHIVE_OK) {
        ssize_t count = pwrite(fd, bytes, size, offset);
        if (count != (ssize_t)size) {
            return count < 0 ? errno : ENOSPC;
        }
    }
    return status == ARCHIVE_EOF ? 0 : EIO;
}

static int write_file(struct archive *tar, struct archive_entry *entry, const char *host_path)
{
    int fd = open(host_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0) {
        return errno;
    }
    struct timespec time = {.tv_sec = archive_entry_mtime(entry)};
    int code = copy_data(tar, fd);
    if (code == 0 && (ftruncate(fd, archive_entry_size(entry)) != 0 ||
                      fchmod(fd, archive_entry_perm(entry) & 0111 ? 0755 : 0644) != 0 ||
                      futimens(fd, (struct timespec[]){time, time}) != 0)) {
        code = errno;
    }
    return close(fd) == 0 || code != 0 ? code : errno;
}

static int add_hard_link(const char *root, const char *target, const char *host_path)
{
    char existing[IMAGE_PATH_MAX];
    int code = image_tree_resolve(root, target, IMAGE_FOLLOW_PARENTS, existing);
    return code != 0 || linkat(AT_FDCWD, existing, AT_FDCWD, host_path, 0) == 0 ? code : errno;
}

static int create(const char *root, struct archive *tar, struct archive_entry *entry, const char *host_path)
{
    const char *target = archive_entry_symlink(entry);
    if (archive_entry_hardlink(entry)) {
        return add_hard_link(root, archive_entry_hardlink(entry), host_path);
    }
    switch (archive_entry_filetype(entry)) {
    case AE_IFREG:
        return write_file(tar, entry, host_path);
    case AE_IFDIR:
        return mkdir(host_path, 0755) == 0 && chmod(host_path, 0755) == 0 ? 0 : errno;
    case AE_IFLNK:
        return symlink(target ? target : "", host_path) == 0 ? 0 : errno;
    default:
        return 0;
    }
}

/* An entry replaces what was there, except that two folders merge. */
static bool unpack_entry(void *context, struct archive *tar, struct archive_entry *entry, const char *path,
                         char error[IMAGE_ERROR_MAX])
{
    const char *root = ((const struct destination *)context)->root;
    char host_path[IMAGE_PATH_MAX];
    struct stat old;
    if (path[0] == '\0' || strncmp(basename(path), IMAGE_WHITEOUT, strlen(IMAGE_WHITEOUT)) == 0) {
        return true;
    }
    int code = image_tree_resolve(root, path, IMAGE_FOLLOW_PARENTS | IMAGE_MAKE_PARENTS, host_path);
    if (code == 0 && lstat(host_path, &old) == 0) {
        if (S_ISDIR(old.st_mode) && archive_entry_filetype(entry) == AE_IFDIR) {
            return true;
        }
        code = image_tree_remove(host_path);
    }
    return report(code != 0 ? code : create(root, tar, entry, host_path), path, error);
}

/* Whiteouts come first, because they hide only what lower layers hold. */
bool image_layer_unpack(const struct image_source *source, const struct image_layer *layer, const char *root,
                        char error[IMAGE_ERROR_MAX])
{
    for (size_t i = 0; i < json_array_size(layer->whiteouts); i++) {
        const char *path = json_string_value(json_array_get(layer->whiteouts, i));
        if (!report(apply_whiteout(root, path), path, error)) {
            return false;
        }
    }
    return image_layer_walk(source, layer, unpack_entry, &(struct destination){root}, error);
}
