/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/host/mounts.h"

#include <glob.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *const server_program_folders[] = {"/usr/local/bin", "/usr/bin", "/usr/sbin",
                                              "/bin",           "/sbin",    NULL};

const char *server_path_below(const char *path, const char *folder)
{
    size_t length = strcmp(folder, "/") == 0 ? 0 : strlen(folder);
    return strncmp(path, folder, length) == 0 && strchr("/", path[length]) ? path + length : NULL;
}

void server_mounts_add(struct server_binaries *binaries, const char *path, const char *host_path)
{
    server_arguments_add(&binaries->mounts, "%s", path);
    server_arguments_add(&binaries->mounts, "%s", host_path);
}

void server_mounts_add_system(struct server_binaries *binaries)
{
    static const char *const patterns[] = {"/usr", "/bin", "/sbin", "/etc/alternatives", "/etc/java*"};
    for (size_t i = 0; i < sizeof patterns / sizeof patterns[0]; i++) {
        glob_t found = {0};
        (void)glob(patterns[i], 0, NULL, &found);
        for (size_t j = 0; j < found.gl_pathc; j++) {
            server_mounts_add(binaries, found.gl_pathv[j], found.gl_pathv[j]);
        }
        globfree(&found);
    }
    binaries->first_executable_mount = binaries->mounts.count;
}

bool server_mounts_find(const struct server_binaries *binaries, uint32_t first, const char *path,
                        char out[SERVER_PATH_MAX])
{
    const struct server_arguments *mounts = &binaries->mounts;
    for (uint32_t i = mounts->count; i > first; i -= 2) {
        const char *rest = server_path_below(path, mounts->items[i - 2]);
        if (rest && snprintf(out, SERVER_PATH_MAX, "%s%s", mounts->items[i - 1], rest) < SERVER_PATH_MAX &&
            access(out, F_OK) == 0) {
            return true;
        }
    }
    return false;
}

const char *server_mounts_find_program(const struct server_binaries *binaries, uint32_t first,
                                       const char *name, char out[SERVER_PATH_MAX])
{
    const char *const *folder = server_program_folders;
    for (; *folder; folder++) {
        char path[SERVER_PATH_MAX];
        (void)snprintf(path, sizeof path, "%s/%.255s", *folder, name);
        if (server_mounts_find(binaries, first, path, out)) {
            break;
        }
    }
    return *folder;
}

/* The programs of a conda environment load their libraries from ../lib, so that folder must follow them. */
static void add_conda_libraries(struct server_binaries *binaries, const struct server_binary *binary)
{
    char path[SERVER_PATH_MAX + sizeof "/../conda-meta"];
    char libraries[SERVER_PATH_MAX];
    int length = (int)(strrchr(binary->host_path, '/') - binary->host_path);
    (void)snprintf(path, sizeof path, "%.*s/../conda-meta", length, binary->host_path);
    bool is_in_environment = access(path, F_OK) == 0;
    (void)snprintf(path, sizeof path, "%.*s/../lib", length, binary->host_path);
    if (!is_in_environment || !realpath(path, libraries)) {
        return;
    }

    char place[sizeof binary->path + sizeof "/lib"];
    memcpy(path, binary->path, sizeof binary->path);
    const char *prefix = dirname(dirname(path));
    bool hides_system_libraries = strcmp(prefix, "/") == 0 || strcmp(prefix, "/usr") == 0;
    (void)snprintf(place, sizeof place, "%.255s/lib", prefix);

    bool is_mounted = server_mounts_find(binaries, 0, place, path) && strcmp(path, libraries) == 0;
    if (!is_mounted && !hides_system_libraries) {
        server_mounts_add(binaries, place, libraries);
    }
}

/* Runtimes find their libraries relative to the executable, so a program inside a mount stays there. */
void server_mounts_place(struct server_binaries *binaries, uint32_t mount_count, struct server_binary *binary,
                         struct server_arguments *search_path)
{
    const struct server_arguments *mounts = &binaries->mounts;
    for (uint32_t i = 0; i < mount_count; i += 2) {
        const char *rest = server_path_below(binary->host_path, mounts->items[i + 1]);
        const char *folder = strcmp(mounts->items[i], "/") == 0 ? "" : mounts->items[i];
        char path[sizeof binary->path];
        char seen[SERVER_PATH_MAX];
        if (rest && (size_t)snprintf(path, sizeof path, "%s%s", folder, rest) < sizeof path &&
            server_mounts_find(binaries, 0, path, seen) && strcmp(seen, binary->host_path) == 0) {
            memcpy(binary->path, path, sizeof path);
        }
    }
    server_mounts_add(binaries, binary->path, binary->host_path);

    /* A link starts its target under the link's name, by which one file may act as several programs. */
    char *name = strrchr(binary->path, '/') + 1;
    size_t room = sizeof binary->path - (size_t)(name - binary->path);
    if (binary->is_link && strcmp(name, binary->name) != 0 && strlen(binary->name) < room) {
        memcpy(name, binary->name, strlen(binary->name) + 1);
        server_mounts_add(binaries, binary->path, binary->host_path);
    }
    add_conda_libraries(binaries, binary);
    if (server_path_below(binary->path, "/usr/bin") || server_path_below(binary->path, "/usr/sbin")) {
        server_mounts_add(binaries, binary->path + strlen("/usr"), binary->host_path);
    } else if (!server_path_below(binary->path, "/opt/bin")) {
        server_arguments_add(search_path, "%.*s", (int)(strrchr(binary->path, '/') - binary->path),
                             binary->path);
    }
}
