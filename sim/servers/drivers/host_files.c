/* Finds the programs and folders that a driver names, and decides where machines see them. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/drivers/lua_driver.h"

#include "sim/servers/server/host/file_hash.h"
#include "sim/servers/server/host/images.h"
#include "sim/servers/server/host/mounts.h"

#include <dirent.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

void driver_mount_system(struct driver_file *file)
{
    struct server_binaries *binaries = &file->server->binaries;
    char path[SERVER_PATH_MAX];
    char real[SERVER_PATH_MAX];
    server_mounts_add_system(binaries);
    if (server_find_unpacked(file->name, "", path) && realpath(path, real)) {
        server_mounts_add(binaries, "/", real);
    }
}

/* A relative path starts at the driver's folder. */
static bool join_path(const struct driver_file *file, const char *path, char out[SERVER_PATH_MAX])
{
    const char *driver = file->sources.items[0].path;
    const char *slash = strrchr(driver, '/');
    int length = slash && path[0] != '/' ? (int)(slash - driver) + 1 : 0;
    return snprintf(out, SERVER_PATH_MAX, "%.*s%s", length, driver, path) < SERVER_PATH_MAX;
}

static bool find_path(const struct driver_file *file, const char *path, char out[SERVER_PATH_MAX])
{
    return join_path(file, path, out) && access(out, F_OK) == 0;
}

bool driver_open_image(struct driver_file *file, const char *name, char error[SERVER_ERROR_MAX])
{
    char path[SERVER_PATH_MAX];
    (void)join_path(file, name, path);
    file->server->binaries.image = server_image_open(path, error);
    return file->server->binaries.image != NULL;
}

/* Beside the image there are only the driver's own files and its mounts. */
static bool find_with_image(const struct driver_file *file, const char *word, char out[SERVER_PATH_MAX])
{
    struct server_binaries *binaries = &file->server->binaries;
    struct server_binary found;
    if (word[0] == '/' ? server_mounts_find(binaries, 0, word, out)
                       : !strchr(word, '/') && server_mounts_find_program(binaries, 0, word, out)) {
        return true;
    }
    if (server_image_find(binaries->image, word, &found)) {
        memcpy(out, found.path, sizeof found.path);
        return true;
    }
    return word[0] != '/' && strchr(word, '/') && find_path(file, word, out);
}

/* A server from --server-binary usually has its tools in the same folder. */
static bool find_beside_server(const struct server_binaries *binaries, const char *name,
                               char out[SERVER_PATH_MAX])
{
    for (uint32_t i = 0; i < binaries->count; i++) {
        const char *path = binaries->items[i].host_path;
        const char *slash = strrchr(path, '/');
        if (slash &&
            snprintf(out, SERVER_PATH_MAX, "%.*s/%s", (int)(slash - path), path, name) < SERVER_PATH_MAX &&
            access(out, X_OK) == 0) {
            return true;
        }
    }
    return false;
}

/* PATH comes after the system's folders, because it often starts with the shims of a version manager. */
static bool find_program(const struct driver_file *file, const char *word, char out[SERVER_PATH_MAX])
{
    struct server_binaries *binaries = &file->server->binaries;
    if (binaries->image) {
        return find_with_image(file, word, out);
    }
    if (strchr(word, '/')) {
        return (word[0] == '/' && server_mounts_find(binaries, 0, word, out)) || find_path(file, word, out);
    }
    return server_mounts_find_program(binaries, binaries->first_executable_mount, word, out) ||
           server_mounts_find_program(binaries, 0, word, out) || server_find_on_path(word, out) ||
           find_beside_server(binaries, word, out);
}

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strcmp(entry->d_name, "__pycache__") != 0;
}

static int is_code(const struct dirent *entry)
{
    char extension[16];
    const char *dot = strrchr(entry->d_name, '.');
    return dot && (size_t)snprintf(extension, sizeof extension, "%s ", dot) < sizeof extension &&
           strstr(".class .jar .java .js .pl .py .rb .sh .so ", extension);
}

static void hash_tree(struct driver_file *file, const char *path, int (*filter)(const struct dirent *))
{
    struct stat facts;
    struct dirent **entries = NULL;
    char text[SERVER_PATH_MAX];
    if (lstat(path, &facts) != 0) {
        return;
    }
    if (S_ISREG(facts.st_mode) && server_hash_file(path, text)) {
        base_sha256_put(&file->sha, base_bytes_of(text));
    }
    int count = S_ISDIR(facts.st_mode) ? scandir(path, &entries, filter, alphasort) : 0;
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        if (snprintf(text, sizeof text, "%s/%s", path, name) < SERVER_PATH_MAX) {
            base_sha256_put(&file->sha, base_bytes_of(name));
            hash_tree(file, text, filter);
        }
        free(entries[i]);
    }
    free(entries);
}

static bool is_folder(const char *path)
{
    struct stat facts;
    return stat(path, &facts) == 0 && S_ISDIR(facts.st_mode);
}

/* System folders are too large, and results may be written beside the driver or into the current folder. */
static bool is_hashed_whole(const char *word, const char *real)
{
    char current[SERVER_PATH_MAX];
    return word[0] != '/' && strspn(word, "./") < strlen(word) &&
           !(getcwd(current, sizeof current) && server_path_below(current, real));
}

/* native.add_mount(path, host path) returns whether the host has the file. */
int driver_add_mount(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    struct server_binaries *binaries = &file->server->binaries;
    const char *word = luaL_checkstring(lua, 2);
    char path[SERVER_PATH_MAX];
    char real[SERVER_PATH_MAX];
    const struct image *image = binaries->image;
    if (image && strcmp(luaL_checkstring(lua, 1), word) == 0) { /* It names a file of the system. */
        lua_pushboolean(lua, image_find(image, word, path));
        return 1;
    }
    bool is_packaged = word[0] == '/' && server_mounts_find(binaries, 0, word, path);
    bool is_found = (is_packaged && !is_folder(path)) || find_path(file, word, path) ||
                    (is_packaged && server_mounts_find(binaries, 0, word, path));
    is_found = is_found && realpath(path, real);
    if (is_found) {
        server_mounts_add(binaries, luaL_checkstring(lua, 1), real);
        hash_tree(file, real, is_hashed_whole(word, real) ? is_visible : is_code);
    }
    lua_pushboolean(lua, is_found);
    return 1;
}

/* native.is_file(host path) */
int driver_is_file(lua_State *lua)
{
    char path[SERVER_PATH_MAX];
    lua_pushboolean(lua, find_path(driver_context(lua), luaL_checkstring(lua, 1), path) && !is_folder(path));
    return 1;
}

/* Is this a file with that extension, or a folder that has one within `depth` levels? */
static bool holds_code(const char *path, const char *extension, int depth)
{
    if (!is_folder(path)) {
        const char *dot = strrchr(path, '.');
        return dot && strcmp(dot + 1, extension) == 0;
    }

    struct dirent **entries = NULL;
    bool is_found = false;
    int count = depth > 0 ? scandir(path, &entries, is_visible, alphasort) : 0;
    for (int i = 0; i < count; i++) {
        char inner[SERVER_PATH_MAX];
        if (!is_found && snprintf(inner, sizeof inner, "%s/%s", path, entries[i]->d_name) < SERVER_PATH_MAX) {
            is_found = holds_code(inner, extension, depth - 1);
        }
        free(entries[i]);
    }
    free(entries);
    return is_found;
}

/* native.add_code(host folder, extension, place) mounts there what a script in that folder may import. */
int driver_add_code(lua_State *lua)
{
    enum { DEPTH_MAX = 3 };
    struct driver_file *file = driver_context(lua);
    const char *extension = luaL_checkstring(lua, 2);
    const char *place = luaL_checkstring(lua, 3);
    char folder[SERVER_PATH_MAX];
    if (!find_path(file, luaL_checkstring(lua, 1), folder)) {
        return 0;
    }

    struct dirent **entries = NULL;
    int count = scandir(folder, &entries, is_visible, alphasort);
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        char path[SERVER_PATH_MAX];
        char real[SERVER_PATH_MAX];
        bool is_for_node = strcmp(name, "package.json") == 0 || strcmp(name, "node_modules") == 0;
        bool exists =
            snprintf(path, sizeof path, "%s/%s", folder, name) < SERVER_PATH_MAX && realpath(path, real);
        if (exists && (is_for_node || holds_code(path, extension, DEPTH_MAX))) {
            (void)snprintf(path, sizeof path, "%s/%s", place, name);
            server_mounts_add(&file->server->binaries, path, real);
            hash_tree(file, real, is_code);
        }
        free(entries[i]);
    }
    free(entries);
    return 0;
}

/* native.add_program(name, as declared) returns the file's first bytes, or nil and a cause, which is
 * nil if there is no such file. A --server-binary of that name takes precedence. */
int driver_add_program(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    struct server_binaries *binaries = &file->server->binaries;
    const char *name = luaL_checkstring(lua, 1);
    const char *word = luaL_checkstring(lua, 2);
    char path[SERVER_PATH_MAX];
    char error[SERVER_ERROR_MAX];
    if (!server_binary_named(binaries, name)) {
        if (!find_program(file, word, path)) {
            return 0;
        }
        if (!server_binaries_add(binaries, &file->table, name, path, error)) {
            lua_pushnil(lua);
            (void)lua_pushlstring(lua, error, strcspn(error, "\n"));
            return 2;
        }
    }
    const struct server_binary *binary = server_binary_named(binaries, name);
    if (word[0] == '/' && !server_mounts_find(binaries, 0, word, path) &&
        !(binaries->image && image_find(binaries->image, word, path))) {
        server_mounts_add(binaries, word, binary->host_path);
    }
    char head[SERVER_HEAD_MAX];
    server_read_head(binary->host_path, head);
    (void)lua_pushstring(lua, head);
    return 1;
}

void driver_place_programs(struct driver_file *file)
{
    struct server_binaries *binaries = &file->server->binaries;
    uint32_t mount_count = binaries->mounts.count;
    for (uint32_t i = 0; i < binaries->count; i++) {
        if (!binaries->items[i].is_in_image) {
            server_mounts_place(binaries, mount_count, &binaries->items[i], &file->search_path);
        }
        hash_tree(file, binaries->items[i].host_path, NULL);
    }
}

static void add_default(struct server_arguments *environment, const char *setting)
{
    for (uint32_t i = 0; i < environment->count; i++) {
        if (strncmp(environment->items[i], setting, strcspn(setting, "=") + 1) == 0) {
            return;
        }
    }
    server_arguments_add(environment, "%s", setting);
}

void driver_add_environment(const struct driver_file *file, struct server_command *command)
{
    struct base_buffer path = {.allocator = &sim_memory};
    server_buffer_add(&path, base_bytes_of("PATH=/opt/bin:"));
    for (uint32_t i = 0; i < file->search_path.count; i++) {
        server_buffer_add(&path, base_bytes_of(file->search_path.items[i]));
        base_put_u8(&path, ':');
    }
    const struct image *image = file->server->binaries.image;
    const char *folders = image ? image_variable(image, "PATH") : "/usr/bin:/usr/sbin";
    server_buffer_add(&path, base_bytes_of(folders ? folders : IMAGE_DEFAULT_PATH));
    base_put_u8(&path, '\0');
    add_default(&command->environment, (const char *)path.data);
    if (!image || !image_variable(image, "HOME")) {
        add_default(&command->environment, "HOME=/tmp");
    }
    base_buffer_release(&path);
}
