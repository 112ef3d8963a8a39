/* The host files that applications see: --program, --mount and the system's libraries. Only the command
 * line names them, so a scenario cannot run anything else. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/server/apps/apps.h"

#include "sim/base/memory.h"
#include "sim/server/images.h"

#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define HASHED_BYTES_MAX (UINT64_C(512) << 20) /* Further files count with their name and size. */

struct server_programs {
    const struct image *image; /* The server's, which replaces the system's folders; may be NULL. */
    struct server_binaries files;
    struct server_arguments folders; /* For PATH. */
    struct base_sha256 sha;
    uint64_t hashed_bytes;
};

static const char *const standard_folders[] = {"/usr/local/bin", "/usr/bin", "/usr/sbin",
                                               "/bin",           "/sbin",    NULL};

static void add_mount(struct server_programs *programs, const char *path, const char *host_path)
{
    server_arguments_add(&programs->files.mounts, "%s", path);
    server_arguments_add(&programs->files.mounts, "%s", host_path);
}

/* The rest of `path`, if it is `folder` or lies below it. */
static const char *below(const char *path, const char *folder)
{
    size_t length = strcmp(folder, "/") == 0 ? 0 : strlen(folder);
    return strncmp(path, folder, length) == 0 && strchr("/", path[length]) ? path + length : NULL;
}

/* Finds the host file that machines see at `path`, in the mounts from `first` on. */
static bool find_mounted(const struct server_binaries *files, uint32_t first, const char *path,
                         char out[SERVER_PATH_MAX])
{
    char *const *mounts = files->mounts.items;
    struct stat facts;
    for (uint32_t i = files->mounts.count; i > first; i -= 2) {
        const char *rest = below(path, mounts[i - 2]);
        if (rest && snprintf(out, SERVER_PATH_MAX, "%s%s", mounts[i - 1], rest) < SERVER_PATH_MAX &&
            lstat(out, &facts) == 0) {
            return true;
        }
    }
    return false;
}

static bool find_in_folders(const struct server_binaries *files, uint32_t first, const char *name,
                            struct server_binary *out)
{
    for (const char *const *folder = standard_folders; *folder; folder++) {
        (void)snprintf(out->path, sizeof out->path, "%s/%.200s", *folder, name);
        if (find_mounted(files, first, out->path, out->host_path)) {
            return true;
        }
    }
    return false;
}

/* --- identity --- */

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strcmp(entry->d_name, "__pycache__") != 0;
}

static bool is_code(const char *path, const struct stat *facts)
{
    char extension[16];
    const char *dot = strrchr(path, '.');
    return (facts->st_mode & S_IXUSR) != 0 ||
           (dot && (size_t)snprintf(extension, sizeof extension, "%s ", dot) < sizeof extension &&
            strstr(".class .jar .js .pl .py .rb .sh .so ", extension));
}

/* `root_length` bytes of `path` name the mounted folder, whose place on the host does not count. */
static void hash_tree(struct server_programs *programs, const char *path, size_t root_length,
                      bool is_only_code)
{
    struct stat facts;
    struct dirent **entries = NULL;
    char text[SERVER_PATH_MAX] = "";
    if (lstat(path, &facts) != 0) {
        return;
    }
    if (!S_ISDIR(facts.st_mode) && (!is_only_code || is_code(path, &facts))) {
        programs->hashed_bytes += (uint64_t)facts.st_size;
        if (S_ISLNK(facts.st_mode)) {
            (void)!readlink(path, text, sizeof text - 1);
        } else if (!S_ISREG(facts.st_mode) || programs->hashed_bytes > HASHED_BYTES_MAX ||
                   !server_hash_file(path, text)) {
            (void)snprintf(text, sizeof text, "%lld", (long long)facts.st_size);
        }
        base_sha256_put(&programs->sha, base_bytes_of(path + root_length));
        base_sha256_put(&programs->sha, base_bytes_of(text));
    }
    int count = S_ISDIR(facts.st_mode) ? scandir(path, &entries, is_visible, alphasort) : 0;
    for (int i = 0; i < count; i++) {
        if (snprintf(text, sizeof text, "%s/%s", path, entries[i]->d_name) < SERVER_PATH_MAX) {
            hash_tree(programs, text, root_length, is_only_code);
        }
        free(entries[i]);
    }
    free(entries);
}

static void add_identity(struct server *server)
{
    struct server_binaries *binaries = &server->binaries;
    uint8_t digest[BASE_SHA256_SIZE];
    char hash[2 * BASE_SHA256_SIZE + 1];
    base_sha256_end(&server->programs->sha, digest);
    for (size_t i = 0; i < sizeof digest; i++) {
        (void)snprintf(hash + 2 * i, 3, "%02x", digest[i]);
    }
    size_t used = strlen(binaries->identity);
    (void)snprintf(binaries->identity + used, sizeof binaries->identity - used, ", applications sha256:%s",
                   hash);
    used = strlen(binaries->build);
    (void)snprintf(binaries->build + used, sizeof binaries->build - used, ",apps+%.12s", hash);
}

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
    if (below(path, LINUX_DISK_PATH)) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--mount: found %s, expected a path outside /data, the simulated disk", path);
        return false;
    }
    if (!realpath(host_path, real)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "--mount: %.800s: %s", host_path, strerror(errno));
        return false;
    }
    add_mount(programs, path, real);
    base_sha256_put(&programs->sha, base_bytes_of(path));
    /* Results are written into the current folder, and must not change the campaign's identity. */
    hash_tree(programs, real, strlen(real), getcwd(current, sizeof current) && below(current, real));
    return true;
}

/* Runtimes find their libraries relative to the executable, so a program inside a mount stays there. */
static void place(struct server_programs *programs, struct server_binary *binary)
{
    const struct server_arguments *mounts = &programs->files.mounts;
    for (uint32_t i = 0; i < mounts->count; i += 2) {
        const char *rest = below(binary->host_path, mounts->items[i + 1]);
        const char *folder = strcmp(mounts->items[i], "/") == 0 ? "" : mounts->items[i];
        char path[sizeof binary->path];
        char seen[SERVER_PATH_MAX];
        if (rest && *rest && (size_t)snprintf(path, sizeof path, "%s%s", folder, rest) < sizeof path &&
            find_mounted(&programs->files, 0, path, seen) && strcmp(seen, binary->host_path) == 0) {
            memcpy(binary->path, path, sizeof path);
        }
    }
    add_mount(programs, binary->path, binary->host_path);
    if (below(binary->path, "/usr/bin") || below(binary->path, "/usr/sbin")) {
        add_mount(programs, binary->path + strlen("/usr"), binary->host_path);
    } else if (!below(binary->path, "/opt/bin")) {
        server_arguments_add(&programs->folders, "%.*s", (int)(strrchr(binary->path, '/') - binary->path),
                             binary->path);
    }
}

/* PATH comes last, because it often starts with the shims of a version manager. */
static bool locate(const struct server_binaries *files, const char *word, char out[SERVER_PATH_MAX])
{
    struct server_binary found;
    char path[SERVER_PATH_MAX];
    if (strchr(word, '/')) {
        return realpath(word[0] == '/' && find_mounted(files, 0, word, path) ? path : word, out) != NULL;
    }
    return (find_in_folders(files, files->first_executable_mount, word, &found) ||
            find_in_folders(files, 0, word, &found) || server_find_on_path(word, found.host_path)) &&
           realpath(found.host_path, out);
}

static bool add_program(struct server_programs *programs, const char *name, const char *word,
                        char error[SERVER_ERROR_MAX]);

/* Naming a script names its interpreter too. */
static bool add_interpreter(struct server_programs *programs, char *head, char error[SERVER_ERROR_MAX])
{
    char *rest = NULL;
    char *word = strtok_r(head + strlen("#!"), " \t\r\n", &rest);
    while (word) {
        const char *name = strrchr(word, '/') ? strrchr(word, '/') + 1 : word;
        if (word[0] != '-' && !server_binary_named(&programs->files, name) &&
            !add_program(programs, name, word, error)) {
            return false;
        }
        word = word[0] == '-' || strcmp(name, "env") == 0 ? strtok_r(NULL, " \t\r\n", &rest) : NULL;
    }
    return true;
}

static bool add_program(struct server_programs *programs, const char *name, const char *word,
                        char error[SERVER_ERROR_MAX])
{
    struct server_binaries *files = &programs->files;
    struct server_binary binary = {0};
    struct linux_error cause = {""};
    char head[SERVER_HEAD_MAX];
    bool is_mounted = word[0] == '/' ? find_mounted(files, 0, word, binary.host_path)
                                     : find_in_folders(files, 0, word, &binary);
    if (!(programs->image && !is_mounted && server_image_find(programs->image, word, &binary)) &&
        !locate(files, word, binary.host_path)) {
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
    if (!binary.is_in_image) {
        (void)snprintf(binary.path, sizeof binary.path, "/opt/bin/%s", name);
        place(programs, &binary);
    }
    files->items[files->count++] = binary;
    base_sha256_put(&programs->sha, base_bytes_of(name));
    programs->hashed_bytes = 0;
    hash_tree(programs, binary.host_path, strlen(binary.host_path), false);
    return !is_script || add_interpreter(programs, head, error);
}

/* "NAME", "PATH" or "NAME=PATH". */
static bool read_program(struct server_programs *programs, const char *option, char error[SERVER_ERROR_MAX])
{
    char name[128];
    size_t length = strcspn(option, "=/");
    if (option[length] != '=') {
        return add_program(programs, strrchr(option, '/') ? strrchr(option, '/') + 1 : option, option, error);
    }
    (void)snprintf(name, sizeof name, "%.*s", (int)length, option);
    return add_program(programs, name, option + length + 1, error);
}

bool server_programs_open(struct server *server, char error[SERVER_ERROR_MAX])
{
    static const char *const system[] = {"/usr", "/bin", "/sbin", "/etc/alternatives", "/etc/java*"};
    const struct server_options *options = &server->options;
    struct server_programs *programs = server->programs = sim_allocate(sizeof *programs);
    bool is_good = true;
    base_sha256_init(&programs->sha);
    programs->image = server->binaries.image;
    for (size_t i = 0; !programs->image && i < sizeof system / sizeof system[0]; i++) {
        glob_t found = {0};
        (void)glob(system[i], 0, NULL, &found);
        for (size_t j = 0; j < found.gl_pathc; j++) {
            add_mount(programs, found.gl_pathv[j], found.gl_pathv[j]);
        }
        globfree(&found);
    }
    programs->files.first_executable_mount = programs->files.mounts.count;
    for (uint32_t i = 0; is_good && i < options->mount_count; i++) {
        is_good = read_mount(programs, options->mounts[i], error);
    }
    for (uint32_t i = 0; is_good && i < options->program_count; i++) {
        is_good = read_program(programs, options->programs[i], error);
    }
    if (options->mount_count + options->program_count > 0) {
        add_identity(server);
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
    named = named ? named : server_binary_named(&server->binaries, word);
    *out = named ? *named : (struct server_binary){0};
    if (named) {
        return NULL;
    }
    bool is_found = false;
    if (word[0] == '/' && (size_t)snprintf(out->path, sizeof out->path, "%s", word) < sizeof out->path) {
        is_found = find_mounted(files, 0, word, out->host_path) ||
                   find_mounted(&server->binaries, 0, word, out->host_path);
    } else if (word[0] != '\0' && !strchr(word, '/')) {
        is_found = find_in_folders(files, files->first_executable_mount, word, out);
    }
    is_found = is_found || (server->binaries.image && server_image_find(server->binaries.image, word, out));
    out->host_path[0] = '\0'; /* The kernel decides whether the mount is executable. */
    if (is_found) {
        return NULL;
    }
    char names[2][60] = {"", ""};
    server_binaries_list(&server->binaries, names[0], sizeof names[0]);
    server_binaries_list(files, names[1], sizeof names[1]);
    return sim_refuse(world,
                      "found \"%.40s\", expected one of: %s%s%s. Add one with --program NAME or --mount "
                      "/PATH=FOLDER",
                      word, names[0], names[1][0] ? ", " : "", names[1]);
}

void server_programs_mount(struct server_node *node)
{
    const struct server_binaries *own = &node->server->binaries;
    const struct server_binaries *files = &node->server->programs->files;
    if (node->has_programs) {
        return;
    }
    node->has_programs = true;
    /* A driver has mounted the system's folders already, and its own programs lie on top of them. */
    for (uint32_t i = own->mounts.count > 0 ? files->first_executable_mount : 0; i < files->mounts.count;
         i += 2) {
        linux_kernel_mount(node->kernel, files->mounts.items[i], files->mounts.items[i + 1],
                           i >= files->first_executable_mount);
    }
    for (uint32_t i = 0; own->mounts.count == 0 && i < own->count; i++) {
        if (!server_binary_named(files, own->items[i].name)) {
            linux_kernel_mount(node->kernel, own->items[i].path, own->items[i].host_path, true);
        }
    }
}

void server_programs_add_path(const struct server *server, struct server_arguments *environment)
{
    const struct server_arguments *folders = &server->programs->folders;
    struct base_buffer path = {.allocator = &server_memory};
    server_buffer_add(&path, base_bytes_of("PATH=/opt/bin"));
    for (uint32_t i = 0; i < folders->count; i++) {
        base_put_u8(&path, ':');
        server_buffer_add(&path, base_bytes_of(folders->items[i]));
    }
    const char *of_image = server->binaries.image ? image_variable(server->binaries.image, "PATH") : NULL;
    if (of_image) {
        base_put_u8(&path, ':');
        server_buffer_add(&path, base_bytes_of(of_image));
    }
    for (const char *const *folder = standard_folders; *folder; folder++) {
        base_put_u8(&path, ':');
        server_buffer_add(&path, base_bytes_of(*folder));
    }
    server_arguments_add(environment, "%.*s", (int)path.size, (const char *)path.data);
    base_buffer_release(&path);
}
