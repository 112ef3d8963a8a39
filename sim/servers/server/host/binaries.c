/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/host/binaries.h"

#include "sim/base/compare.h"
#include "sim/base/host_image.h"
#include "sim/base/text.h"
#include "sim/servers/server/driver.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/identity.h"
#include "sim/servers/server/host/images.h"
#include "sim/servers/server/host/inputs.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

const struct server_binary *server_binary_named(const struct server_binaries *binaries, const char *name)
{
    for (uint32_t i = 0; i < binaries->count; i++) {
        if (strcmp(binaries->items[i].name, name) == 0) {
            return &binaries->items[i];
        }
    }
    return NULL;
}

void server_binaries_list(const struct server_binaries *binaries, char *out, size_t size)
{
    struct sim_text text = sim_text_in(out, size);
    for (uint32_t i = 0; i < binaries->count; i++) {
        sim_text_add(&text, "%s%s", i > 0 ? ", " : "", binaries->items[i].name);
    }
}

static bool is_tool(const struct server_driver *driver, const char *name)
{
    return sim_is_listed(name, driver->tools);
}

void server_read_head(const char *path, char out[SERVER_HEAD_MAX])
{
    struct stat facts;
    FILE *file = stat(path, &facts) == 0 && S_ISREG(facts.st_mode) ? fopen(path, "rb") : NULL;
    if (!file || !fgets(out, SERVER_HEAD_MAX, file)) {
        out[0] = '\0';
    }
    if (file) {
        (void)fclose(file);
    }
}

static bool check_program(const struct server_binaries *binaries, const char *path, struct linux_error *cause)
{
    char head[SERVER_HEAD_MAX];
    server_read_head(path, head);
    if (!binaries->runs_scripts || strncmp(head, "#!", 2) != 0) {
        return linux_check_program(path, cause);
    }
    (void)snprintf(cause->text, sizeof cause->text, "%.400s: the script is not executable; use chmod +x",
                   path);
    return access(path, X_OK) == 0;
}

static bool locate_on_host(const struct server_binaries *binaries, const struct server_driver *driver,
                           const char *path, struct server_binary *binary, char error[SERVER_ERROR_MAX])
{
    struct linux_error cause;
    if (binaries->image && access(path, F_OK) != 0) {
        (void)snprintf(error, SERVER_ERROR_MAX, "found %.400s neither in the image nor on the host", path);
        return false;
    }
    if (!check_program(binaries, path, &cause)) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "%s\nName an x86-64 Linux program with --server-binary PATH, or download one with: "
                       "faultline server --get %s",
                       cause.text, driver->name);
        return false;
    }
    if (!realpath(path, binary->host_path)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%.800s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

/* A Lua driver places its programs by their paths on the host, so an image replaces only their content. */
static bool find_in_host_image(const struct server_binaries *binaries, const char *name,
                               char out[SERVER_PATH_MAX])
{
    const char *folder = sim_host_image_folder();
    return folder && !binaries->runs_scripts &&
           snprintf(out, SERVER_PATH_MAX, "%s/opt/bin/%s", folder, name) < SERVER_PATH_MAX &&
           access(out, X_OK) == 0;
}

bool server_binaries_add(struct server_binaries *binaries, const struct server_driver *driver,
                         const char *name, const char *path, char error[SERVER_ERROR_MAX])
{
    char release[SERVER_PATH_MAX];
    char saved[SERVER_PATH_MAX];
    if (find_in_host_image(binaries, name, saved)) {
        path = saved;
    }
    if (binaries->products->is_release(path) && access(path, F_OK) != 0) {
        if (!binaries->products->find_release(path, release, error)) {
            return false;
        }
        path = release;
    }
    if (server_binary_named(binaries, name)) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "found two binaries named \"%s\", expected NAME=PATH with distinct names", name);
        return false;
    }
    if (binaries->count == SERVER_PROGRAMS_MAX) {
        (void)snprintf(error, SERVER_ERROR_MAX, "found more than %d programs", SERVER_PROGRAMS_MAX);
        return false;
    }
    struct server_binary *binary = &binaries->items[binaries->count];
    *binary = (struct server_binary){.owner = binaries};
    (void)snprintf(binary->name, sizeof binary->name, "%s", name);
    (void)snprintf(binary->path, sizeof binary->path, "/opt/bin/%s", name);
    if (!(binaries->image && server_image_find(binaries->image, path, binary)) &&
        !locate_on_host(binaries, driver, path, binary, error)) {
        return false;
    }
    if (!binaries->runs_scripts) { /* A scenario may ask whether there is a tool, and never start it. */
        sim_host_image_note(SIM_HOST_CONTENT, binary->path, binary->host_path);
    }
    binary->is_tool = is_tool(driver, name);
    binaries->count++;
    return true;
}

/* "NAME=PATH", or a path, which may itself contain "=" after a slash. */
bool server_binaries_add_option(struct server_binaries *binaries, const struct server_driver *driver,
                                const char *option, char error[SERVER_ERROR_MAX])
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    char name[32] = "";
    size_t length = strcspn(option, "=/");
    if (option[length] != '=') {
        return server_binaries_add(binaries, driver, driver->program, option, error);
    }
    if (length == 0 || length >= sizeof name || strspn(option, letters) != length || option[0] == '.') {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "found \"%.200s\", expected NAME=PATH with a name of 1 to %zu letters, digits or ._-",
                       option, sizeof name - 1);
        return false;
    }
    memcpy(name, option, length);
    return server_binaries_add(binaries, driver, name, option + length + 1, error);
}

static bool find_in(const char *folder, size_t length, const char *name, char out[SERVER_PATH_MAX])
{
    int size = snprintf(out, SERVER_PATH_MAX, "%.*s/%s", (int)length, folder, name);
    return length > 0 && size < SERVER_PATH_MAX && access(out, X_OK) == 0;
}

static bool find_beside(const char *file, const char *name, char out[SERVER_PATH_MAX])
{
    const char *slash = strrchr(file, '/');
    return slash && find_in(file, (size_t)(slash - file), name, out);
}

bool server_find_unpacked(const char *server, const char *path, char out[SERVER_PATH_MAX])
{
    char self[SERVER_PATH_MAX];
    char unpacked[256];
    (void)snprintf(unpacked, sizeof unpacked, "../build/servers/%s/%s", server, path);
    return (realpath("/proc/self/exe", self) && find_beside(self, unpacked, out)) ||
           find_in(".", 1, unpacked + strlen("../"), out) ||
           (server_cache_folder(server, self) && find_in(self, strlen(self), path, out));
}

bool server_find_on_path(const char *name, char out[SERVER_PATH_MAX])
{
    for (const char *path = getenv("PATH"); path && *path; path += strspn(path, ":")) {
        size_t length = strcspn(path, ":");
        if (find_in(path, length, name, out)) {
            return true;
        }
        path += length;
    }
    return false;
}

/* Sets `out` to a path inside the image, which server_binaries_add finds again. */
static bool find_in_image(const struct image *image, const char *word, char out[SERVER_PATH_MAX])
{
    struct server_binary found;
    return server_image_find(image, word, &found) && snprintf(out, SERVER_PATH_MAX, "%s", found.path) > 0;
}

static bool find_tool_of(const struct server_binary *server, const char *tool, char out[SERVER_PATH_MAX])
{
    char path[2 * sizeof server->path];
    if (!server->is_in_image) {
        return find_beside(server->host_path, tool, out);
    }
    int length = (int)(strrchr(server->path, '/') - server->path);
    (void)snprintf(path, sizeof path, "%.*s/%.63s", length, server->path, tool);
    return find_in_image(server->owner->image, path, out);
}

static bool find(const struct server_binaries *binaries, const struct server_driver *driver, const char *name,
                 char out[SERVER_PATH_MAX])
{
    char path[80];
    if (binaries->image) {
        return find_in_image(binaries->image, name, out);
    }
    if (sim_host_image_folder() && !binaries->runs_scripts) {
        return find_in_host_image(binaries, name, out);
    }
    (void)snprintf(path, sizeof path, "usr/bin/%s", name);
    return server_find_unpacked(driver->name, path, out) || server_find_on_path(name, out);
}

/* The unnamed binary. Without one: the first of several named ones, or the installed server, so
 * that a single name is the version to upgrade to. */
static bool choose_initial(struct server_binaries *binaries, const struct server_driver *driver,
                           char error[SERVER_ERROR_MAX])
{
    char path[SERVER_PATH_MAX];
    uint32_t server_count = 0;
    for (uint32_t i = 0; i < binaries->count; i++) {
        if (!binaries->items[i].is_tool && server_count++ == 0) {
            binaries->initial = &binaries->items[i];
        }
    }
    if (server_count < 2 && !server_binary_named(binaries, driver->program) &&
        find(binaries, driver, driver->program, path) &&
        !server_binaries_add(binaries, driver, driver->program, path, error)) {
        return false;
    }
    const struct server_binary *unnamed = server_binary_named(binaries, driver->program);
    binaries->initial = unnamed ? unnamed : binaries->initial;
    if (!binaries->initial && binaries->image) {
        (void)
            snprintf(error, SERVER_ERROR_MAX,
                     "found no %s on the image's PATH. Give its path in the image with --server-binary PATH, "
                     "or use --app-image if the image is only for applications",
                     driver->program);
    } else if (!binaries->initial) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "found no %s binary under build/servers, in the cache or on PATH.\nName one with "
                       "--server-binary PATH, install it, or download it with: faultline server --get %s",
                       driver->program, driver->name);
    }
    return binaries->initial != NULL;
}

/* The tool beside each other version of the server, as "TOOL@NAME". */
static void add_versions_of(struct server_binaries *binaries, const struct server_driver *driver,
                            const char *tool)
{
    char path[SERVER_PATH_MAX];
    char ignored[SERVER_ERROR_MAX];
    for (uint32_t i = 0; i < binaries->count; i++) {
        const struct server_binary *server = &binaries->items[i];
        char name[sizeof server->name];
        (void)snprintf(name, sizeof name, "%.31s@%.31s", tool, server->name);
        if (server->help && server != binaries->initial && find_tool_of(server, tool, path) &&
            server_binaries_add(binaries, driver, name, path, ignored)) {
            binaries->items[binaries->count - 1].is_tool = true;
        }
    }
}

/* Tools are optional. If any lies beside the server, the others are not taken from elsewhere,
 * where they would belong to another version. */
static void add_tools(struct server_binaries *binaries, const struct server_driver *driver)
{
    char path[SERVER_PATH_MAX];
    char ignored[SERVER_ERROR_MAX];
    const struct server_binary *server = binaries->initial;
    bool is_beside = false;
    for (const char *const *tool = driver->tools; *tool; tool++) {
        is_beside |= find_tool_of(server, *tool, path);
    }
    for (const char *const *tool = driver->tools; *tool; tool++) {
        if (!server_binary_named(binaries, *tool)) {
            add_versions_of(binaries, driver, *tool);
        }
        if (is_beside ? find_tool_of(server, *tool, path) : find(binaries, driver, *tool, path)) {
            (void)server_binaries_add(binaries, driver, *tool, path, ignored);
        }
    }
}

bool server_binaries_init(struct server_binaries *binaries, const struct server_driver *driver,
                          const struct server_options *options, char error[SERVER_ERROR_MAX])
{
    for (uint32_t i = 0; i < options->binary_count; i++) {
        if (!server_binaries_add_option(binaries, driver, options->binaries[i], error)) {
            return false;
        }
    }
    if ((binaries->products->is_release(options->name) &&
         !server_binaries_add(binaries, driver, driver->program, options->name, error)) ||
        !choose_initial(binaries, driver, error)) {
        return false;
    }
    for (uint32_t i = 0; i < binaries->count; i++) {
        if (!binaries->items[i].is_tool &&
            !server_identity_add_server(binaries, driver, &binaries->items[i], error)) {
            return false;
        }
    }

    add_tools(binaries, driver);
    for (uint32_t i = 0; i < binaries->count; i++) {
        if (binaries->items[i].is_tool) {
            driver->inspect(&binaries->items[i]);
        }
    }
    return true;
}

void server_binaries_release(struct server_binaries *binaries)
{
    for (uint32_t i = 0; i < binaries->count; i++) {
        free(binaries->items[i].help);
    }
    server_arguments_release(&binaries->mounts);
    if (!binaries->is_image_borrowed) {
        image_free(binaries->image);
    }
}

void server_binaries_mount(const struct server_binaries *binaries, struct linux_kernel *kernel)
{
    char *const *paths = binaries->mounts.items;
    linux_kernel_watch_files(kernel, server_inputs_note_file, binaries->inputs);
    if (binaries->image) {
        server_image_mount(binaries->image, kernel);
    }
    for (uint32_t i = 0; i < binaries->mounts.count; i += 2) {
        linux_kernel_mount(kernel, paths[i], paths[i + 1], i >= binaries->first_executable_mount);
    }
}
