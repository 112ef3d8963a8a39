/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/host/cache.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

/* The XDG Base Directory Specification says to ignore a relative path. */
bool server_cache_path(const char *part, const char *name, char out[SERVER_PATH_MAX])
{
    const char *cache = getenv("XDG_CACHE_HOME");
    bool is_set = cache && cache[0] == '/';
    const char *base = is_set ? cache : getenv("HOME");
    return base && base[0] != '\0' &&
           snprintf(out, SERVER_PATH_MAX, "%s%s/faultline/%s%s", base, is_set ? "" : "/.cache", part, name) <
               SERVER_PATH_MAX;
}

bool server_cache_folder(const char *name, char out[SERVER_PATH_MAX])
{
    return server_cache_path("servers/", name, out);
}

bool server_cache_images(char out[SERVER_PATH_MAX])
{
    return server_cache_path("images", "", out);
}

bool server_cache_hashes(unsigned entry, char out[SERVER_PATH_MAX])
{
    char name[16];
    (void)snprintf(name, sizeof name, "%03x", entry);
    return server_cache_path("hashes/", name, out);
}

bool server_cache_write(const char *path, struct base_bytes bytes, unsigned mode)
{
    char partial[SERVER_PATH_MAX + 8];
    (void)snprintf(partial, sizeof partial, "%s.XXXXXX", path);
    for (char *slash = strchr(partial + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(partial, 0700);
        *slash = '/';
    }

    int fd = mkstemp(partial);
    if (fd < 0) {
        return false;
    }
    bool is_written = write(fd, bytes.data, bytes.size) == (ssize_t)bytes.size && fchmod(fd, mode) == 0;
    is_written = close(fd) == 0 && is_written && rename(partial, path) == 0;
    if (!is_written) {
        (void)unlink(partial);
    }
    return is_written;
}

struct entry {
    struct timespec used;
    char name[256];
};

static int compare_latest_first(const void *left, const void *right)
{
    const struct timespec *a = &((const struct entry *)left)->used;
    const struct timespec *b = &((const struct entry *)right)->used;
    if (a->tv_sec != b->tv_sec) {
        return a->tv_sec > b->tv_sec ? -1 : 1;
    }
    return (a->tv_nsec < b->tv_nsec) - (a->tv_nsec > b->tv_nsec);
}

void server_cache_prune(const char *part, uint32_t count_max)
{
    char path[SERVER_PATH_MAX];
    DIR *folder = server_cache_path(part, "", path) ? opendir(path) : NULL;
    if (!folder) {
        return;
    }

    struct entry *entries = NULL;
    uint32_t count = 0;
    uint32_t capacity = 0;
    for (const struct dirent *found; (found = readdir(folder));) {
        struct stat facts;
        if (fstatat(dirfd(folder), found->d_name, &facts, 0) == 0 && S_ISREG(facts.st_mode)) {
            entries = sim_grow(entries, &capacity, count + 1, sizeof *entries);
            entries[count].used = facts.st_mtim;
            (void)snprintf(entries[count++].name, sizeof entries->name, "%s", found->d_name);
        }
    }

    if (count > count_max) {
        qsort(entries, count, sizeof *entries, compare_latest_first);
    }
    for (uint32_t slot = count_max; slot < count; slot++) {
        (void)unlinkat(dirfd(folder), entries[slot].name, 0);
    }
    free(entries);
    (void)closedir(folder);
}

/* For a host without a usable cache. Others can write to /tmp, so the folder must be this user's own. */
static bool find_temporary_path(const char *name, char out[SERVER_PATH_MAX])
{
    const char *parent = getenv("TMPDIR");
    struct stat facts;
    int size = snprintf(out, SERVER_PATH_MAX, "%s/faultline-%u", parent && parent[0] == '/' ? parent : "/tmp",
                        (unsigned)geteuid());
    if (size < 0 || (size_t)size + strlen(name) + 2 > SERVER_PATH_MAX) {
        return false;
    }

    (void)mkdir(out, 0700);
    bool is_own = lstat(out, &facts) == 0 && S_ISDIR(facts.st_mode) && facts.st_uid == geteuid() &&
                  (facts.st_mode & 077) == 0;
    (void)snprintf(out + size, SERVER_PATH_MAX - (size_t)size, "/%s", name);
    return is_own;
}

static bool store_program(const char *path, struct base_bytes bytes)
{
    enum { PROGRAMS_MAX = 64, FRESH_SECONDS = 600 };
    struct stat facts;
    if (stat(path, &facts) == 0 && (size_t)facts.st_size == bytes.size) {
        if (time(NULL) - facts.st_mtime >
            FRESH_SECONDS) { /* Not every time: that would void its cached hash. */
            (void)utimensat(AT_FDCWD, path, NULL, 0);
        }
        return true;
    }
    server_cache_prune("programs/", PROGRAMS_MAX - 1);
    return server_cache_write(path, bytes, 0700);
}

bool server_cache_program(struct base_bytes bytes, char out[SERVER_PATH_MAX])
{
    char name[40];
    (void)snprintf(name, sizeof name, "%016" PRIx64 "%016" PRIx64, base_hash_bytes(0, bytes),
                   base_hash_bytes(1, bytes));
    return (server_cache_path("programs/", name, out) && store_program(out, bytes)) ||
           (find_temporary_path(name, out) && store_program(out, bytes));
}

bool server_cache_has_program(const char *path)
{
    char copy[SERVER_PATH_MAX];
    const char *name = strrchr(path, '/');
    return name && server_cache_path("programs/", name + 1, copy) && strcmp(copy, path) == 0;
}
