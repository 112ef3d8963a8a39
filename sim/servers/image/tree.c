/* The host never follows a link of an image. These functions do, with the image's root as "/". */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LINK_COUNT_MAX = 40, OPEN_FOLDERS_MAX = 16 };

static bool is_dots(const char *name, size_t size, size_t count)
{
    return size == count && memcmp(name, "..", count) == 0;
}

/* Appends a component. ".." removes one, but not from the first `floor` bytes. */
static bool step(char out[IMAGE_PATH_MAX], size_t floor, const char *name, size_t size)
{
    size_t length = strlen(out);
    if (is_dots(name, size, 2)) {
        char *slash = strrchr(out + floor, '/');
        *(slash ? slash : out + floor) = '\0';
    } else if (!is_dots(name, size, 1)) {
        return (size_t)snprintf(out + length, IMAGE_PATH_MAX - length, "/%.*s", (int)size, name) <
               IMAGE_PATH_MAX - length;
    }
    return true;
}

bool image_tree_normalize(const char *path, char out[IMAGE_PATH_MAX])
{
    out[0] = '\0';
    for (size_t size; *(path += strspn(path, "/")) != '\0'; path += size) {
        size = strcspn(path, "/");
        if ((out[0] == '\0' && is_dots(path, size, 2)) || !step(out, 0, path, size)) {
            return false;
        }
    }
    memmove(out, out + (out[0] == '/'), strlen(out));
    return true;
}

/* Replaces the link at the end of `out`: `pending` becomes its target and then `rest`. */
static int expand_link(char out[IMAGE_PATH_MAX], size_t floor, const char *rest, char pending[IMAGE_PATH_MAX])
{
    char target[IMAGE_PATH_MAX];
    ssize_t size = readlink(out, target, sizeof target);
    if (size <= 0 || (size_t)size + strlen(rest) >= IMAGE_PATH_MAX) {
        return size <= 0 ? ENOENT : ENAMETOOLONG;
    }
    memmove(pending + size, rest, strlen(rest) + 1);
    memcpy(pending, target, (size_t)size);
    (void)step(out, floor, "..", 2);
    if (target[0] == '/') {
        out[floor] = '\0';
    }
    return 0;
}

/* The umask must not hide the folder from its own user. */
static int make_folder(const char *path)
{
    return mkdir(path, 0755) == 0 && chmod(path, 0755) == 0 ? 0 : errno;
}

int image_tree_resolve(const char *root, const char *path, int how, char out[IMAGE_PATH_MAX])
{
    char pending[IMAGE_PATH_MAX];
    size_t floor = (size_t)snprintf(out, IMAGE_PATH_MAX, "%s", root);
    int error = 0;
    for (int link_count = 0; error == 0 && *(path += strspn(path, "/")) != '\0';) {
        size_t size = strcspn(path, "/");
        if (!step(out, floor, path, size)) {
            return ENAMETOOLONG;
        }
        path += size;
        struct stat facts;
        bool is_last = path[strspn(path, "/")] == '\0';
        if (lstat(out, &facts) != 0) {
            error = errno != ENOENT            ? errno
                    : is_last                  ? 0
                    : how & IMAGE_MAKE_PARENTS ? make_folder(out)
                                               : ENOENT;
        } else if (S_ISLNK(facts.st_mode) && (how & (is_last ? IMAGE_FOLLOW_LAST : IMAGE_FOLLOW_PARENTS))) {
            error = ++link_count > LINK_COUNT_MAX ? ELOOP : expand_link(out, floor, path, pending);
            path = pending;
        } else if (!is_last && !S_ISDIR(facts.st_mode)) {
            error = ENOTDIR;
        }
    }
    return error;
}

static int remove_below(const char *path, const struct stat *facts, int kind, struct FTW *place)
{
    (void)facts;
    (void)kind;
    return place->level == 0 ? 0 : remove(path);
}

int image_tree_empty(const char *host_path)
{
    return nftw(host_path, remove_below, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS) == 0 || errno == ENOENT
               ? 0
               : errno;
}

int image_tree_remove(const char *host_path)
{
    int error = image_tree_empty(host_path);
    return error != 0 || remove(host_path) == 0 || errno == ENOENT ? error : errno;
}
