/* The host files that applications see: --program, --mount and the system's libraries. Only the command
 * line names them, so a scenario cannot run anything else. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/apps/apps.h"

#include "sim/base/memory.h"
#include "sim/servers/server/apps/workspace.h"
#include "sim/servers/server/host/identity.h"
#include "sim/servers/server/host/images.h"
#include "sim/servers/server/host/mounts.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct server_programs {
    const struct image
        *image; /* Their own, in `files`, or the server's; NULL for the host's system folders. */
    struct server_binaries files;
    struct server_arguments folders; /* For PATH. */
    struct server_tree_hash hash;
    uint32_t workspace_count; /* The first items of the mounts are those of --workspace; 0 without it. */
};

/* --- the command line --- */

static bool read_mount(struct server_programs *programs, const char *option, char error[SERVER_ERROR_MAX])
{
    char path[256];
    char real[SERVER_PATH_MAX];
    char current[SERVER_PATH_MAX];
    const char *equals = strchr(option, '=');
    const char *host_path = equals ? equals + 1 : option;
    size_t length = equals ? (size_t)(equals - option) : strlen(option);
    char unpacked[SERVER_PATH_MAX];
    if (!strpbrk(option, "/=.")) { /* The name of a download. */
        if (!server_find_unpacked(option, "", unpacked)) {
            (void)snprintf(
                error, SERVER_ERROR_MAX,
                "--mount: found \"%.100s\", expected /PATH=FOLDER, or a download of: faultline server "
                "--get %.100s",
                option, option);
            return false;
        }
        host_path = unpacked;
        option = "/";
        length = 1;
    }
    while (length > 1 && option[length - 1] == '/') {
        length--;
    }
    (void)snprintf(path, sizeof path, "%.*s/", (int)length, option);
    if (option[0] != '/' || length + 1 >= sizeof path || strstr(path + 1, "//") || strstr(path, "/./") ||
        strstr(path, "/../")) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--mount: found \"%.300s\", expected /PATH=FOLDER with a plain absolute PATH, such as "
                       "/app=./src",
                       option);
        return false;
    }
    path[length] = '\0';
    if (server_path_below(path, LINUX_DISK_PATH)) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--mount: found %s, expected a path outside /data, the simulated disk", path);
        return false;
    }
    if (programs->workspace_count > 0 && (strcmp(path, "/") == 0 || server_workspace_is_system(path))) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--mount: found %s, expected a path outside the system's folders, because "
                       "folders do not merge in a workspace",
                       path);
        return false;
    }
    if (!realpath(host_path, real)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "--mount: %.800s: %s", host_path, strerror(errno));
        return false;
    }
    server_mounts_add(&programs->files, path, real);
    base_sha256_put(&programs->hash.sha, base_bytes_of(path));
    /* Results are written into the current folder, and must not change the campaign's identity. */
    server_hash_tree(&programs->hash, real,
                     getcwd(current, sizeof current) && server_path_below(current, real));
    return true;
}

/* PATH comes last, because it often starts with the shims of a version manager. */
static bool locate(const struct server_programs *programs, const char *word, struct server_binary *out)
{
    const struct server_binaries *files = &programs->files;
    char path[SERVER_PATH_MAX];
    bool is_name = !strchr(word, '/');
    bool is_mounted = is_name
                          ? server_mounts_find_program(files, files->first_executable_mount, word, path) ||
                                server_mounts_find_program(files, 0, word, path)
                          : word[0] == '/' && server_mounts_find(files, 0, word, path);
    if (is_mounted) {
        return realpath(path, out->host_path) != NULL;
    }
    if (programs->image && server_image_find(programs->image, word, out)) {
        return true;
    }
    return (!is_name || server_find_on_path(word, path)) && realpath(is_name ? path : word, out->host_path);
}

static bool add_program(struct server_programs *programs, const char *name, const char *word, bool is_renamed,
                        char error[SERVER_ERROR_MAX]);

/* Naming a script names its interpreter too. */
static bool add_interpreter(struct server_programs *programs, char *head, char error[SERVER_ERROR_MAX])
{
    char *rest = NULL;
    char *word = strtok_r(head + strlen("#!"), " \t\r\n", &rest);
    while (word) {
        const char *name = strrchr(word, '/') ? strrchr(word, '/') + 1 : word;
        if (word[0] != '-' && !server_binary_named(&programs->files, name) &&
            !add_program(programs, name, word, false, error)) {
            return false;
        }
        word = word[0] == '-' || strcmp(name, "env") == 0 ? strtok_r(NULL, " \t\r\n", &rest) : NULL;
    }
    return true;
}

static bool add_program(struct server_programs *programs, const char *name, const char *word, bool is_renamed,
                        char error[SERVER_ERROR_MAX])
{
    struct server_binaries *files = &programs->files;
    struct server_binary binary = {0};
    struct linux_error cause = {""};
    char head[SERVER_HEAD_MAX];
    if (!locate(programs, word, &binary)) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--program: cannot find \"%.300s\". Install it, or give its path, such as ./NAME",
                       word);
        return false;
    }
    const struct server_binary *twin = server_binary_named(files, name);
    server_read_head(binary.host_path, head);
    bool is_script = strncmp(head, "#!", 2) == 0;
    if (twin && strcmp(twin->host_path, binary.host_path) == 0) {
        return true;
    }
    if (twin || name[0] == '\0' || strlen(name) >= sizeof binary.name ||
        files->count == SERVER_PROGRAMS_MAX) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--program: found the name \"%.100s\", expected at most %d distinct names of 1 to %zu "
                       "bytes; choose one with NAME=PATH",
                       name, SERVER_PROGRAMS_MAX, sizeof binary.name - 1);
        return false;
    }
    if (is_script ? access(binary.host_path, X_OK) != 0 || strchr(head, '\r')
                  : !linux_check_program(binary.host_path, &cause)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "--program: %.400s%s", is_script ? word : cause.text,
                       is_script ? ": the script must be executable and have Unix line ends" : "");
        return false;
    }
    (void)snprintf(binary.name, sizeof binary.name, "%s", name);
    binary.is_link = !is_renamed;
    if (!binary.is_in_image) {
        (void)snprintf(binary.path, sizeof binary.path, "/opt/bin/%s", name);
        /* With a workspace, a program of NAME=PATH has the same path wherever its file is. */
        bool is_moved = programs->workspace_count > 0 && is_renamed;
        server_mounts_place(files, is_moved ? 0 : files->mounts.count, &binary, &programs->folders);
    }
    files->items[files->count++] = binary;
    base_sha256_put(&programs->hash.sha, base_bytes_of(name));
    programs->hash.size_bytes = 0;
    server_hash_tree(&programs->hash, binary.host_path, false);
    return !is_script || add_interpreter(programs, head, error);
}

/* "NAME", "PATH" or "NAME=PATH". */
static bool read_program(struct server_programs *programs, const char *option, char error[SERVER_ERROR_MAX])
{
    char name[128];
    size_t length = strcspn(option, "=/");
    if (option[length] != '=') {
        return add_program(programs, strrchr(option, '/') ? strrchr(option, '/') + 1 : option, option, false,
                           error);
    }
    (void)snprintf(name, sizeof name, "%.*s", (int)length, option);
    return add_program(programs, name, option + length + 1, true, error);
}

static bool open_root(struct server *server, char error[SERVER_ERROR_MAX])
{
    struct server_programs *programs = server->programs;
    const char *name = server->options.app_image;
    char cause[SERVER_ERROR_MAX];
    if (server->options.workspace_count > 0) {
        bool is_open = server_workspace_open(&server->options, &programs->files, error);
        programs->workspace_count = programs->files.mounts.count;
        return is_open;
    }
    if (name && !(programs->files.image = server_image_open(name, cause))) {
        (void)snprintf(error, SERVER_ERROR_MAX, "--app-image: %.1000s", cause);
        return false;
    }
    programs->image = name ? programs->files.image : server->binaries.image;
    if (name) {
        base_sha256_put(&programs->hash.sha, base_bytes_of(programs->image->digest));
    }
    if (name && programs->image->digest[0] == '\0') { /* A root folder. */
        server_hash_tree(&programs->hash, programs->image->root, true);
    }
    if (!programs->image) {
        server_mounts_add_system(&programs->files);
    }
    return true;
}

bool server_programs_open(struct server *server, char error[SERVER_ERROR_MAX])
{
    const struct server_options *options = &server->options;
    struct server_programs *programs = server->programs = sim_allocate(sizeof *programs);
    base_sha256_init(&programs->hash.sha);
    bool is_good = open_root(server, error);
    for (uint32_t i = 0; is_good && i < options->mount_count; i++) {
        is_good = read_mount(programs, options->mounts[i], error);
    }
    for (uint32_t i = 0; is_good && i < options->program_count; i++) {
        is_good = read_program(programs, options->programs[i], error);
    }
    if (options->mount_count + options->program_count > 0 || options->app_image) {
        server_identity_add(&server->binaries, "applications", "apps", &programs->hash.sha);
    }
    return is_good;
}

void server_programs_close(struct server *server)
{
    if (server->programs) {
        server_binaries_release(&server->programs->files);
        server_arguments_release(&server->programs->folders);
        free(server->programs);
    }
}

/* --- runs --- */

const char *server_programs_find(struct sim_world *world, const char *word, struct server_binary *out)
{
    const struct server *server = world->target->context;
    const struct server_binaries *files = &server->programs->files;
    const struct server_binary *named = server_binary_named(files, word);
    named = named || files->image ? named : server_binary_named(&server->binaries, word);
    *out = named ? *named : (struct server_binary){0};
    if (named) {
        return NULL;
    }
    bool is_found = false;
    if (word[0] == '/' && (size_t)snprintf(out->path, sizeof out->path, "%s", word) < sizeof out->path) {
        is_found = server_mounts_find(files, files->first_executable_mount, word, out->host_path) ||
                   server_mounts_find(&server->binaries, server->binaries.first_executable_mount, word,
                                      out->host_path);
    } else if (word[0] != '\0' && !strchr(word, '/')) {
        const char *folder =
            server_mounts_find_program(files, files->first_executable_mount, word, out->host_path);
        is_found =
            folder && (size_t)snprintf(out->path, sizeof out->path, "%s/%s", folder, word) < sizeof out->path;
    }
    is_found = is_found || (server->programs->image && server_image_find(server->programs->image, word, out));
    out->host_path[0] = '\0'; /* The kernel decides whether the mount is executable. */
    if (is_found) {
        return NULL;
    }

    /* A scenario may spell a program as its --program does. */
    named = strncmp(word, "./", 2) == 0 ? server_binary_named(files, strrchr(word, '/') + 1) : NULL;
    if (named) {
        *out = *named;
        return NULL;
    }

    char names[2][60] = {"", ""};
    if (files->image) {
        return sim_refuse(world, "found \"%.40s\", expected a program in the --app-image, or of --program",
                          word);
    }
    server_binaries_list(&server->binaries, names[0], sizeof names[0]);
    server_binaries_list(files, names[1], sizeof names[1]);
    return sim_refuse(world,
                      "found \"%.40s\", expected one of: %s%s%s. Add one with --program NAME or --mount "
                      "/PATH=FOLDER",
                      word, names[0], names[1][0] ? ", " : "", names[1]);
}

static bool is_in_workspace(const struct server_programs *programs, const char *path)
{
    for (uint32_t i = 0; i < programs->workspace_count; i += 2) {
        if (server_path_below(path, programs->files.mounts.items[i])) {
            return true;
        }
    }
    return false;
}

static void mount_workspace(struct server_node *node)
{
    const struct server_binaries *own = &node->server->binaries;
    const struct server_programs *programs = node->server->programs;
    const struct server_arguments *given = &programs->files.mounts;
    struct server_arguments mounts = {0};
    for (uint32_t i = 0; i < given->count; i += 2) {
        bool is_shown = i >= programs->workspace_count && strcmp(given->items[i], given->items[i + 1]) == 0 &&
                        is_in_workspace(programs, given->items[i]);
        if (!is_shown) {
            server_arguments_add(&mounts, "%s", given->items[i]);
            server_arguments_add(&mounts, "%s", given->items[i + 1]);
        }
    }
    for (uint32_t i = 0; i < own->count; i++) {
        if (!server_binary_named(&programs->files, own->items[i].name)) {
            server_arguments_add(&mounts, "%s", own->items[i].path);
            server_arguments_add(&mounts, "%s", own->items[i].host_path);
        }
    }
    server_workspace_mount(node, &mounts, programs->workspace_count);
    server_arguments_release(&mounts);
}

void server_programs_mount(struct server_node *node)
{
    const struct server_binaries *own = &node->server->binaries;
    const struct server_binaries *files = &node->server->programs->files;
    if (node->has_programs) {
        return;
    }
    node->has_programs = true;
    if (node->server->programs->workspace_count > 0 && node->machine->role == SIM_ROLE_APPLICATION) {
        mount_workspace(node);
        return;
    }
    if (files->image && node->machine->role == SIM_ROLE_APPLICATION) {
        server_image_mount(files->image, node->kernel);
    }
    /* A driver has mounted the system's folders already, and its own programs lie on top of them. */
    for (uint32_t i = own->mounts.count > 0 ? files->first_executable_mount : 0; i < files->mounts.count;
         i += 2) {
        linux_kernel_mount(node->kernel, files->mounts.items[i], files->mounts.items[i + 1],
                           i >= files->first_executable_mount);
    }
    for (uint32_t i = 0; own->mounts.count == 0 && !files->image && i < own->count; i++) {
        if (!own->items[i].is_in_image && !server_binary_named(files, own->items[i].name)) {
            linux_kernel_mount(node->kernel, own->items[i].path, own->items[i].host_path, true);
        }
    }
}

void server_programs_add_path(const struct server *server, struct server_arguments *environment)
{
    const struct server_arguments *folders = &server->programs->folders;
    struct base_buffer path = {.allocator = &sim_memory};
    server_buffer_add(&path, base_bytes_of("PATH=/opt/bin"));
    for (uint32_t i = 0; i < folders->count; i++) {
        base_put_u8(&path, ':');
        server_buffer_add(&path, base_bytes_of(folders->items[i]));
    }
    const char *of_image = server->programs->image ? image_variable(server->programs->image, "PATH") : NULL;
    if (of_image) {
        base_put_u8(&path, ':');
        server_buffer_add(&path, base_bytes_of(of_image));
    }
    for (const char *const *folder = server_program_folders; *folder; folder++) {
        base_put_u8(&path, ':');
        server_buffer_add(&path, base_bytes_of(*folder));
    }
    server_arguments_add(environment, "%.*s", (int)path.size, (const char *)path.data);
    base_buffer_release(&path);
}
