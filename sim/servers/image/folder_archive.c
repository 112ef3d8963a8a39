/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/folder_archive.h"

#include <archive.h>
#include <archive_entry.h>
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BLOCK_BYTES = 16384 };

static bool join(char out[PATH_MAX], const char *folder, const char *name)
{
    int size = snprintf(out, PATH_MAX, "%s/%s", folder, name);
    return size > 0 && size < PATH_MAX;
}

/* Owners and times stay zero. */
static bool write_header(struct archive *archive, const char *path, const char *name,
                         const struct stat *facts)
{
    char target[PATH_MAX] = "";
    if (S_ISLNK(facts->st_mode) && readlink(path, target, sizeof target - 1) < 0) {
        return false;
    }

    struct archive_entry *entry = archive_entry_new();
    if (!entry) {
        return false;
    }
    archive_entry_set_pathname(entry, name);
    archive_entry_set_mode(entry, (facts->st_mode & S_IFMT) | (facts->st_mode & S_IXUSR ? 0755 : 0644));
    archive_entry_set_size(entry, S_ISREG(facts->st_mode) ? facts->st_size : 0);
    archive_entry_set_symlink(entry, target[0] != '\0' ? target : NULL);
    bool is_written = archive_write_header(archive, entry) == ARCHIVE_OK;
    archive_entry_free(entry);
    return is_written;
}

static bool write_contents(struct archive *archive, const char *path)
{
    FILE *file = fopen(path, "rb");
    if (!file) {
        return false;
    }

    bool is_written = true;
    while (is_written && !feof(file)) {
        char block[BLOCK_BYTES];
        size_t size = fread(block, 1, sizeof block, file);
        is_written = !ferror(file) && archive_write_data(archive, block, size) == (la_ssize_t)size;
    }
    (void)fclose(file);
    return is_written;
}

static int is_child(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

/* Unlike alphasort, this ignores the locale. */
static int compare_names(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

static bool write_tree(struct archive *archive, const char *path, const char *name)
{
    struct stat facts;
    if (lstat(path, &facts) != 0 || !write_header(archive, path, name, &facts)) {
        return false;
    }
    if (!S_ISDIR(facts.st_mode)) {
        return !S_ISREG(facts.st_mode) || write_contents(archive, path);
    }

    struct dirent **children = NULL;
    int count = scandir(path, &children, is_child, compare_names);
    bool is_written = count >= 0;
    for (int i = 0; i < count; i++) {
        char child_path[PATH_MAX];
        char child_name[PATH_MAX];
        is_written = is_written && join(child_path, path, children[i]->d_name) &&
                     join(child_name, name, children[i]->d_name) &&
                     write_tree(archive, child_path, child_name);
        free(children[i]);
    }
    free((void *)children);
    return is_written;
}

bool image_folder_pack(const char *folder, const char *name, const char *file)
{
    struct archive *archive = archive_write_new();
    bool is_written = archive && archive_write_set_format_gnutar(archive) == ARCHIVE_OK &&
                      archive_write_add_filter_gzip(archive) == ARCHIVE_OK &&
                      archive_write_set_options(archive, "gzip:!timestamp") == ARCHIVE_OK &&
                      archive_write_open_filename(archive, file) == ARCHIVE_OK &&
                      write_tree(archive, folder, name) && archive_write_close(archive) == ARCHIVE_OK;
    (void)archive_write_free(archive);
    return is_written;
}

static bool extract(struct archive *archive, struct archive_entry *entry, const char *folder)
{
    const char *name = archive_entry_pathname(entry);
    const char *slash = name ? strchr(name, '/') : NULL;
    if (!slash || slash[1] == '\0') {
        return name != NULL;
    }

    char path[PATH_MAX];
    mode_t type = archive_entry_filetype(entry);
    bool is_plain =
        (type == AE_IFREG || type == AE_IFDIR || type == AE_IFLNK) && !archive_entry_hardlink(entry);
    if (!is_plain || !join(path, folder, slash + 1)) {
        return false;
    }
    archive_entry_set_pathname(entry, path);
    return archive_read_extract(archive, entry,
                                ARCHIVE_EXTRACT_SECURE_NODOTDOT | ARCHIVE_EXTRACT_SECURE_SYMLINKS) ==
           ARCHIVE_OK;
}

bool image_folder_unpack(const char *file, const char *folder)
{
    struct archive *archive = archive_read_new();
    bool is_good = archive && archive_read_support_format_tar(archive) == ARCHIVE_OK &&
                   archive_read_support_filter_gzip(archive) == ARCHIVE_OK &&
                   archive_read_open_filename(archive, file, BLOCK_BYTES) == ARCHIVE_OK;

    struct archive_entry *entry = NULL;
    for (int status; is_good && (status = archive_read_next_header(archive, &entry)) != ARCHIVE_EOF;) {
        is_good = (status == ARCHIVE_OK || status == ARCHIVE_WARN) && extract(archive, entry, folder);
    }
    (void)archive_read_free(archive);
    return is_good;
}
