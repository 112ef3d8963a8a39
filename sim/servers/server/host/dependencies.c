/* A fingerprint covers only what a machine can see; see linux/files/path.c. So a rebuild that gives the same bytes
 * changes none. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/host/dependencies.h"

#include "core/base/hash.h"
#include "core/base/map.h"
#include "sim/base/host_uses.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/linux.h"
#include "sim/servers/server/host/file_hash.h"
#include "sim/servers/server/protocols/buffer.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <link.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

struct dependency {
    uint64_t fingerprint;
    char key[]; /* A digit for the use, and the path. */
};

struct server_dependencies {
    struct base_map items; /* By key. */
};

static uint64_t add_status(uint64_t hash, const struct stat *status)
{
    hash = base_hash_u64(hash, status->st_mode);
    if (S_ISDIR(status->st_mode)) {
        return hash;
    }
    return base_hash_u64(hash, (uint64_t)status->st_size);
}

/* The top of a mount is followed if it is a link, and any other path is not. */
static uint64_t fingerprint_lookup(const char *path)
{
    struct stat status;
    if (lstat(path, &status) != 0) {
        return 0;
    }

    uint64_t hash = add_status(1, &status);
    uint8_t target[PATH_MAX];
    ssize_t size = S_ISLNK(status.st_mode) ? readlink(path, (char *)target, sizeof target) : 0;
    if (size > 0) {
        hash = base_hash_bytes(hash, (struct base_bytes){target, (size_t)size});
    }
    if (size > 0 && stat(path, &status) == 0) {
        hash = add_status(hash, &status);
    }
    return hash;
}

/* The order of the names is the host's, and no machine sees it. */
static uint64_t fingerprint_listing(const char *path)
{
    DIR *folder = opendir(path);
    if (!folder) {
        return 0;
    }

    uint64_t sum = 1;
    for (const struct dirent *entry; (entry = readdir(folder));) {
        sum += base_hash_bytes(0, base_bytes_of(entry->d_name));
    }
    (void)closedir(folder);
    return sum;
}

static uint64_t fingerprint_of(enum sim_host_use use, const char *path)
{
    struct stat status;
    switch (use) {
    case SIM_HOST_LOOKUP:
        return fingerprint_lookup(path);
    case SIM_HOST_CONTENT: /* Opening a pipe would block. */
        return stat(path, &status) == 0 && S_ISREG(status.st_mode) ? server_short_hash_file(path) : 0;
    case SIM_HOST_LISTING:
        return fingerprint_listing(path);
    case SIM_HOST_TIME:
        return stat(path, &status) == 0 ? (uint64_t)status.st_mtime + 1 : 0;
    }
    return 0;
}

static void add_dependency(void *context, enum sim_host_use use, const char *path)
{
    struct server_dependencies *dependencies = context;
    char key[PATH_MAX + 1];
    (void)snprintf(key, sizeof key, "%c%s", '0' + (int)use, path);
    if (base_map_get(&dependencies->items, base_bytes_of(key))) {
        return;
    }

    int cause = errno;
    struct dependency *item = sim_allocate(sizeof *item + strlen(key) + 1);
    item->fingerprint = fingerprint_of(use, path);
    memcpy(item->key, key, strlen(key) + 1);
    base_map_insert(&dependencies->items, base_bytes_of(item->key), item);
    errno = cause;
}

struct server_dependencies *server_dependencies_begin(void)
{
    struct server_dependencies *dependencies = sim_allocate(sizeof *dependencies);
    base_map_init(&dependencies->items, &sim_memory);
    sim_host_uses_watch(add_dependency, dependencies);
    return dependencies;
}

void server_dependencies_end(struct server_dependencies *dependencies, struct base_buffer *out)
{
    sim_host_uses_watch(NULL, NULL);
    struct base_map_cursor cursor = base_map_seek(&dependencies->items, base_bytes_of(""));
    for (struct dependency *item; (item = base_map_next(&cursor));) {
        base_put_bytes(out, (struct base_bytes){(const uint8_t *)item->key, strlen(item->key) + 1});
        base_put_u64(out, item->fingerprint);
        free(item);
    }
    base_map_release(&dependencies->items);
    free(dependencies);
}

bool server_dependencies_hold(struct base_bytes list)
{
    struct base_reader reader;
    base_reader_init(&reader, list);
    while (base_reader_left(&reader) > 0) {
        struct base_bytes key = base_get_bytes(&reader);
        uint64_t fingerprint = base_get_u64(&reader);
        if (reader.failed || key.size < 2 || key.data[key.size - 1] != '\0' ||
            fingerprint_of((enum sim_host_use)(key.data[0] - '0'), (const char *)key.data + 1) !=
                fingerprint) {
            return false;
        }
    }
    return true;
}

static int add_library(struct dl_phdr_info *library, size_t size, void *context)
{
    uint64_t *hash = context;
    (void)size;
    *hash = base_hash_u64(*hash, server_file_stamp(library->dlpi_name));
    return 0;
}

uint64_t server_host_fingerprint(void)
{
    static uint64_t hash; /* Computed once, since a later dlopen must not change it. */
    if (hash == 0) {
        hash = server_short_hash_file("/proc/self/exe");
        if (hash != 0) {
            hash = base_hash_u64(hash, linux_processor_hash());
            (void)dl_iterate_phdr(add_library, &hash);
        }
    }
    return hash;
}
