/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* sendfile */
#include "sim/base/host_image.h"

#include "sim/base/affixes.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#define IMAGE_MARK "/.faultline-host"

enum { IMAGE_PATH_BYTES = 2 * PATH_MAX + 32 };

static char saved_folder[PATH_MAX];
static char used_folder[PATH_MAX];

/* --- saving --- */

/* Returns false if a parent is a link, which could lead out of the image. */
static bool make_parents(char *path)
{
    bool is_folder = true;
    for (char *slash = path + strlen(saved_folder); is_folder && (slash = strchr(slash + 1, '/'));) {
        struct stat facts;
        *slash = '\0';
        (void)mkdir(path, 0755);
        is_folder = lstat(path, &facts) == 0 && S_ISDIR(facts.st_mode);
        *slash = '/';
    }
    return is_folder;
}

static bool copy_content(int out, const char *host_path)
{
    int in = open(host_path, O_RDONLY | O_CLOEXEC);
    ssize_t count = -1;
    while (in >= 0 && (count = sendfile(out, in, NULL, INT_MAX)) > 0) {
    }
    if (in >= 0) {
        (void)close(in);
    }
    return count == 0;
}

/* Workers save at the same time, so a file appears whole, and a hollow one never replaces another. After a failure the
 * file is missing, which a replay reports. */
static void save_file(const char *to, const char *host_path, const struct stat *source, bool has_content)
{
    char beside[IMAGE_PATH_BYTES];
    (void)snprintf(beside, sizeof beside, "%s/.new-%ld", saved_folder, (long)getpid());
    int out = open(beside, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (out < 0) {
        return;
    }

    mode_t mode = (source->st_mode & S_IXUSR ? 0755 : 0644) & (has_content ? 0777 : 0700);
    const struct timespec times[] = {source->st_atim, source->st_mtim}; /* Python's caches depend on them. */
    bool is_whole = has_content ? copy_content(out, host_path) : ftruncate(out, source->st_size) == 0;
    is_whole = is_whole && fchmod(out, mode) == 0 && futimens(out, times) == 0;
    is_whole = close(out) == 0 && is_whole;
    if (is_whole) {
        (void)(has_content ? rename(beside, to) : link(beside, to));
    }
    (void)unlink(beside);
}

static void save_entry(const char *path, const char *host_path, bool has_content)
{
    char to[IMAGE_PATH_BYTES];
    struct stat source;
    struct stat saved;
    (void)snprintf(to, sizeof to, "%s%s", saved_folder, path);
    bool is_saved =
        lstat(to, &saved) == 0 && !(has_content && S_ISREG(saved.st_mode) && !(saved.st_mode & S_IROTH));
    if (is_saved || (has_content ? stat(host_path, &source) : lstat(host_path, &source)) != 0 ||
        !make_parents(to)) {
        return;
    }

    char target[PATH_MAX] = "";
    if (S_ISDIR(source.st_mode)) {
        (void)mkdir(to, 0755);
    } else if (S_ISREG(source.st_mode)) {
        save_file(to, host_path, &source, has_content);
    } else if (S_ISLNK(source.st_mode) && readlink(host_path, target, sizeof target - 1) > 0) {
        (void)!symlink(target, to);
    }
}

static void save_listing(const char *path, const char *host_path)
{
    DIR *folder = opendir(host_path);
    for (const struct dirent *entry; folder && (entry = readdir(folder));) {
        char inner[PATH_MAX];
        char host_inner[PATH_MAX];
        if (snprintf(inner, sizeof inner, "%s/%s", path, entry->d_name) < PATH_MAX &&
            snprintf(host_inner, sizeof host_inner, "%s/%s", host_path, entry->d_name) < PATH_MAX) {
            save_entry(inner, host_inner, false);
        }
    }
    if (folder) {
        (void)closedir(folder);
    }
}

static bool has_mark(const char *folder)
{
    char mark[IMAGE_PATH_BYTES];
    (void)snprintf(mark, sizeof mark, "%s" IMAGE_MARK, folder);
    return access(mark, F_OK) == 0;
}

bool sim_host_image_save_into(const char *folder)
{
    bool is_earlier = has_mark(folder);
    if (!is_earlier && rmdir(folder) != 0 && errno != ENOENT) {
        return false;
    }
    if ((!is_earlier && mkdir(folder, 0755) != 0) || !realpath(folder, saved_folder)) {
        return false;
    }

    char mark[IMAGE_PATH_BYTES];
    (void)snprintf(mark, sizeof mark, "%s" IMAGE_MARK, saved_folder);
    int file = open(mark, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    return file >= 0 && close(file) == 0;
}

void sim_host_image_note(enum sim_host_use use, const char *path, const char *host_path)
{
    if (saved_folder[0] == '\0') {
        return;
    }

    int cause = errno;
    if (use == SIM_HOST_LISTING) {
        save_listing(path, host_path);
    } else {
        save_entry(path, host_path, use != SIM_HOST_LOOKUP);
    }
    errno = cause;
}

/* --- using --- */

bool sim_host_image_use(const char *folder)
{
    return has_mark(folder) && realpath(folder, used_folder);
}

const char *sim_host_image_folder(void)
{
    return used_folder[0] != '\0' ? used_folder : NULL;
}

bool sim_host_image_covers(const char *mount_path, const char *host_path)
{
    static const char *const system[] = {"/lib",       "/lib64", "/usr",  "/usr/lib",
                                         "/usr/lib64", "/bin",   "/sbin", "/etc/alternatives"};
    for (size_t slot = 0; slot < sizeof system / sizeof system[0]; slot++) {
        if (strcmp(host_path, system[slot]) == 0) {
            return true;
        }
    }

    bool is_package = mount_path[0] == '\0';
    bool is_installed_program =
        sim_starts_with(host_path, "/usr/bin/") || sim_starts_with(host_path, "/usr/sbin/");
    return is_package || is_installed_program || sim_starts_with(mount_path, "/opt/bin/");
}
