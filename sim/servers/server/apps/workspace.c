/* The machine is a container with an empty image, in which each folder is a bind mount. So the first change to a file
 * copies it to the container's layer, the host's files are never written, and any program may run.
 *
 * The folders are not hashed, since they may hold a toolchain. The files that a run has read are in its --inputs,
 * and among its counts. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/apps/workspace.h"

#include "sim/base/memory.h"
#include "sim/base/read_file.h"
#include "sim/check/evidence.h"
#include "sim/servers/linux/container.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/servers/server/state.h"

#include <errno.h>
#include <fnmatch.h>
#include <glob.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { USER_ID = 1000 };

/* Of /etc, only what runtimes need and what does not describe the host. */
static const char *const system_patterns[] = {"/usr",
                                              "/bin",
                                              "/sbin",
                                              "/lib",
                                              "/lib64",
                                              "/etc/alternatives",
                                              "/etc/java*",
                                              "/etc/python3*",
                                              "/etc/ld.so.cache",
                                              "/etc/mime.types",
                                              "/etc/os-release",
                                              "/etc/protocols",
                                              "/etc/services",
                                              "/etc/ssl/certs",
                                              "/etc/ssl/openssl.cnf"};
enum { SYSTEM_PATTERN_COUNT = sizeof system_patterns / sizeof system_patterns[0] };

bool server_workspace_is_system(const char *path)
{
    for (size_t i = 0; i < SYSTEM_PATTERN_COUNT; i++) {
        if (server_path_below(path, system_patterns[i]) ||
            fnmatch(system_patterns[i], path, FNM_PATHNAME) == 0) {
            return true;
        }
    }
    return false;
}

/* --- the command line --- */

static void add_system(struct server_binaries *files)
{
    for (size_t i = 0; i < SYSTEM_PATTERN_COUNT; i++) {
        glob_t found = {0};
        (void)glob(system_patterns[i], 0, NULL, &found);
        for (size_t slot = 0; slot < found.gl_pathc; slot++) {
            if (access(found.gl_pathv[slot], F_OK) == 0) {
                server_mounts_add(files, found.gl_pathv[slot], found.gl_pathv[slot]);
            }
        }
        globfree(&found);
    }
}

static bool is_plain_and_absolute(const char *path)
{
    char closed[SERVER_PATH_MAX + 1];
    (void)snprintf(closed, sizeof closed, "%s/", path);
    return path[0] == '/' && !strstr(closed, "//") && !strstr(closed, "/./") && !strstr(closed, "/../");
}

static bool read_folder(const char *option, struct server_arguments *folders, char error[SERVER_ERROR_MAX])
{
    char real[SERVER_PATH_MAX];
    if (!realpath(option, real)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "--workspace: %.800s: %s", option, strerror(errno));
        return false;
    }

    /* A path through a link stays as it is, since programs know the folder by that name. */
    const char *path = is_plain_and_absolute(option) ? option : real;
    if (strcmp(real, "/") == 0 || server_path_below(real, "/dev") || server_path_below(real, "/proc") ||
        server_path_below(real, "/sys")) {
        (void)snprintf(
            error, SERVER_ERROR_MAX,
            "--workspace: found %.800s, expected a folder other than /, and outside /dev, /proc and /sys",
            real);
        return false;
    }
    server_arguments_add(folders, "%s", path);
    return true;
}

static bool is_covered(const struct server_arguments *folders, uint32_t slot)
{
    for (uint32_t other = 0; other < folders->count; other++) {
        const char *rest = server_path_below(folders->items[slot], folders->items[other]);
        if (rest && (rest[0] != '\0' || other < slot)) {
            return true;
        }
    }
    return server_workspace_is_system(folders->items[slot]);
}

bool server_workspace_open(const struct server_options *options, struct server_binaries *files,
                           char error[SERVER_ERROR_MAX])
{
    if (options->image || options->app_image || options->compose) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--workspace: found an image or a deployment, expected the host's files");
        return false;
    }

    struct server_arguments folders = {0};
    bool is_good = true;
    for (uint32_t i = 0; is_good && i < options->workspace_count; i++) {
        is_good = read_folder(options->workspaces[i], &folders, error);
    }

    add_system(files);
    for (uint32_t slot = 0; is_good && slot < folders.count; slot++) {
        if (!is_covered(&folders, slot)) {
            server_mounts_add(files, folders.items[slot], folders.items[slot]);
        }
    }
    server_arguments_release(&folders);
    return is_good;
}

/* --- runs --- */

static void describe_file(void *context, const char *path, struct sim_disk_attributes *attributes)
{
    (void)context;
    (void)path;
    (void)attributes;
}

static bool store_program(void *context, struct base_bytes bytes, char host_path[LINUX_PATH_BYTES])
{
    (void)context;
    return server_cache_program(bytes, host_path);
}

static void note_denial(void *context, uint32_t user, const char *path,
                        const struct sim_disk_attributes *file)
{
    const struct server_node *node = context;
    char printable[160];
    (void)server_printable(base_bytes_of(path), printable, sizeof printable);
    check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                "user %u of %s was denied access to %s, which has owner %u:%u and mode %03o", user,
                node->machine->name, printable, file->user, file->group, file->mode & 07777);
}

/* Most hosts link /bin and /lib to /usr, and runtimes resolve such links to find their files. */
static bool read_system_link(const char *path, char target[SERVER_PATH_MAX])
{
    bool is_at_top = !strchr(path + 1, '/') && server_workspace_is_system(path);
    ssize_t size = is_at_top ? readlink(path, target, SERVER_PATH_MAX - 1) : -1;
    target[size > 0 ? size : 0] = '\0';
    return size > 0 && server_path_below(target + (target[0] == '/'), "usr");
}

static void install_own_files(struct server_node *node)
{
    const char *home = json_string_value(json_object_get(node->server->options.variables, "HOME"));
    char text[SERVER_PATH_MAX + 64];
    home = home && home[0] == '/' ? home : "/tmp";
    (void)snprintf(text, sizeof text, "root:x:0:0::/:/bin/sh\nserver:x:%d:%d::%s:/bin/sh\n", USER_ID, USER_ID,
                   home);
    const char *const files[][2] = {{"/etc/passwd", text},
                                    {"/etc/group", "root:x:0:\nserver:x:1000:\n"},
                                    {"/etc/nsswitch.conf",
                                     "passwd: files\ngroup: files\nhosts: files dns\n"}};
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        (void)linux_kernel_install_file(node->kernel, files[i][0], 0644, base_bytes_of(files[i][1]));
    }

    const char *const folders[] = {home, "/var/tmp", "/run", LINUX_DISK_PATH};
    for (size_t i = 0; i < sizeof folders / sizeof folders[0]; i++) {
        (void)linux_kernel_make_directory(node->kernel, folders[i]);
        linux_kernel_set_owner(node->kernel, folders[i], USER_ID, USER_ID);
    }
}

void server_workspace_mount(struct server_node *node, const struct server_arguments *mounts,
                            uint32_t writable_count)
{
    char target[SERVER_PATH_MAX];
    struct linux_container_mount *list = sim_allocate((mounts->count / 2 + 1) * sizeof *list);
    uint32_t count = 0;
    list[count++] = (struct linux_container_mount){.kind = LINUX_MOUNT_DISK, .path = LINUX_DISK_PATH};
    for (uint32_t i = 0; i < mounts->count; i += 2) {
        const char *path = mounts->items[i];
        /* A --program of the workspace is there already. */
        bool is_needless = i >= writable_count && server_workspace_is_system(path);
        if (!is_needless && !read_system_link(path, target)) {
            list[count++] = (struct linux_container_mount){.kind = LINUX_MOUNT_HOST,
                                                           .path = path,
                                                           .host_path = mounts->items[i + 1],
                                                           .is_read_only = i >= writable_count};
        }
    }

    const struct linux_container container = {.host_name = node->machine->name,
                                              .directory = "/",
                                              .user = {.id = USER_ID, .group = USER_ID},
                                              .mounts = list,
                                              .mount_count = count,
                                              .keeps_private_modes = true,
                                              .context = node,
                                              .describe = describe_file,
                                              .denied = note_denial,
                                              .store_program = store_program};
    struct linux_error error;
    if (!linux_kernel_use_container(node->kernel, &container, &error)) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "--workspace: %s", error.text);
    }
    free(list);

    for (uint32_t i = 0; i < writable_count; i += 2) {
        if (read_system_link(mounts->items[i], target)) {
            (void)linux_kernel_install_link(node->kernel, mounts->items[i], target);
        }
    }
    install_own_files(node);
}

void server_workspace_count_files(struct sim_world *world)
{
    const struct server *server = world->target->context;
    for (uint32_t slot = 0; server->options.workspace_count > 0 && slot < server->inputs.count; slot++) {
        const struct server_input *input = &server->inputs.items[slot];
        bool is_read = input->place != 0 && input->host_path;
        bool is_of_workspace =
            is_read && strcmp(input->host_path, input->name) == 0 && !server_workspace_is_system(input->name);

        if (!is_of_workspace) {
            continue;
        }

        /* A path that was cut would count as a file that is gone. */
        char hash[SIM_READ_FILE_HASH_BYTES];
        sim_read_file_print_hash(input->hash, hash);
        const struct check_evidence file = {.kind = CHECK_EVIDENCE_READ_FILE,
                                            .subject = input->name,
                                            .detail = hash,
                                            .count = 1};
        if (check_evidence_encode(file, &(struct check_limit){0})) {
            check_evidence_add(world->check, file);
        }
    }
}
