/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/find.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/base/read_file.h"
#include "sim/campaign/command_line.h"
#include "sim/cmd/plan.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/servers/etcd/release.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES_MAX = 4096 };

/* Resolved paths live as long as the process, like argv. */
struct found {
    struct found *next;
    char path[];
};

static const char *keep(const char *path)
{
    static struct found *all;
    size_t size = strlen(path) + 1;
    struct found *found = sim_allocate(sizeof *found + size);
    memcpy(found->path, path, size);
    found->next = all;
    all = found;
    return found->path;
}

/* Finds the executable's folder. */
static bool find_program(char out[PATH_BYTES_MAX])
{
    ssize_t size = readlink("/proc/self/exe", out, PATH_BYTES_MAX - 1);
    out[size > 0 ? size : 0] = '\0';
    char *slash = strrchr(out, '/');
    if (slash) {
        *slash = '\0';
    }
    return slash != NULL;
}

static const char *join(const char *folder, const char *between, const char *name)
{
    char path[2 * PATH_BYTES_MAX];
    int size = snprintf(path, sizeof path, "%s%s%s%s", folder, between, name[0] == '\0' ? "" : "/", name);
    return size > 0 && (size_t)size < sizeof path && access(path, R_OK) == 0 ? keep(path) : NULL;
}

/* Looks in the program's checkout or installation. Returns NULL if neither has it. */
static const char *find_shipped(const char *name)
{
    char program[PATH_BYTES_MAX];
    if (!find_program(program)) {
        return NULL;
    }
    const char *path = join(program, "/../scenarios", name);
    char *slash = path ? NULL : strrchr(program, '/');
    if (slash) {
        *slash = '\0'; /* From PREFIX/bin to PREFIX. */
        path = join(program, "/share/faultline/scenarios", name);
    }
    return path;
}

/* For a name that the user gave. */
static const char *find(const char *name)
{
    const char *path = join("scenarios", "", name);
    return path ? path : find_shipped(name);
}

static bool is_same_file(const char *path, const char *other)
{
    struct stat first;
    struct stat second;
    return stat(path, &first) == 0 && stat(other, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

const char *cmd_find_scenarios(const char *name)
{
    /* The current folder may be a checkout of another release. Only "", all scenarios, means the user's own. */
    const char *path = find(name);
    const char *shipped = name[0] != '\0' ? find_shipped(name) : NULL;
    if (path && shipped && !is_same_file(path, shipped)) {
        return shipped;
    }
    if (path) {
        return path;
    }
    char first[PATH_BYTES_MAX];
    (void)snprintf(first, sizeof first, "scenarios%s%s", name[0] == '\0' ? "" : "/", name);
    return keep(first);
}

static bool has_same_bytes(const char *path, const char *other)
{
    FILE *first = path ? fopen(path, "rb") : NULL;
    if (!first) {
        return false;
    }

    FILE *second = other ? fopen(other, "rb") : NULL;
    bool is_same = second && sim_read_file_hash(first) == sim_read_file_hash(second);
    if (second) {
        (void)fclose(second);
    }
    (void)fclose(first);
    return is_same;
}

/* A folder is a copy if it has each script at the top of the original. */
static bool is_copy(const char *path, const char *original)
{
    DIR *folder = opendir(original);
    if (!folder) {
        return has_same_bytes(path, original);
    }

    bool is_same = true;
    for (const struct dirent *entry = readdir(folder); entry && is_same; entry = readdir(folder)) {
        is_same = !sim_ends_with(entry->d_name, ".lua") ||
                  has_same_bytes(join(path, "", entry->d_name), join(original, "", entry->d_name));
    }
    (void)closedir(folder);
    return is_same;
}

bool cmd_is_shipped(const char *path, const char *name)
{
    const char *own_name = strstr(path, name);
    if (!own_name) {
        return false;
    }

    /* A program that was built outside its checkout has only the scenarios of the current folder. */
    const char *original = find_shipped(name) ? find_shipped(own_name) : find(own_name);
    return original && is_copy(path, original);
}

void cmd_find_words(struct cmd_line *arguments)
{
    static const char root[] = "scenarios";
    for (uint32_t i = 0; i < arguments->word_count; i++) {
        const char *word = arguments->words[i];
        struct stat
            facts; /* A link that leads nowhere is the user's too, and must not become a shipped folder. */
        if (word[0] == '\0' || word[0] == '/' || word[0] == '.' || lstat(word, &facts) == 0) {
            continue;
        }
        size_t size = strlen(root);
        bool is_below = strncmp(word, root, size) == 0 && (word[size] == '/' || word[size] == '\0');
        const char *name = !is_below ? word : word[size] == '/' ? word + size + 1 : "";
        /* A project whose own folder is missing must not test the installed scenarios instead. */
        const char *path = name[strspn(name, "/")] != '\0' ? find(name) : NULL;
        arguments->words[i] = path ? path : arguments->words[i];
    }
}

const char *cmd_find_catalogue(const char *server)
{
    static char path[2 * CMD_FOLDER_MAX];
    if (strcmp(server, "etcd") == 0 || etcd_is_release(server)) {
        (void)snprintf(path, sizeof path, "%s", cmd_find_scenarios("servers/etcd/" SCRIPT_CATALOGUE_FILE));
    } else {
        const char *driver = cmd_find_driver(server);
        if (!driver) {
            return NULL;
        }
        const char *slash = strrchr(driver, '/');
        (void)snprintf(path, sizeof path, "%.*s" SCRIPT_CATALOGUE_FILE, slash ? (int)(slash + 1 - driver) : 0,
                       driver);
    }
    return access(path, F_OK) == 0 ? path : NULL;
}
