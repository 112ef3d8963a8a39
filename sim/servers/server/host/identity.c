/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/host/identity.h"

#include "core/base/hash.h"
#include "sim/base/host_image.h"
#include "sim/base/text.h"
#include "sim/servers/server/driver.h"
#include "sim/servers/server/host/images.h"
#include "sim/servers/server/host/inputs.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define HASHED_BYTES_MAX (UINT64_C(512) << 20) /* Further files count with their name and size. */

enum { NAMED_FILES_MAX = 4 };

/* --- trees --- */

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
static void hash_tree(struct server_tree_hash *hash, const char *path, size_t root_length, bool is_only_code)
{
    struct stat facts;
    struct dirent **entries = NULL;
    char text[SERVER_PATH_MAX] = "";
    if (lstat(path, &facts) != 0) {
        return;
    }
    if (!S_ISDIR(facts.st_mode) && (!is_only_code || is_code(path, &facts))) {
        hash->size_bytes += (uint64_t)facts.st_size;
        if (S_ISLNK(facts.st_mode)) {
            (void)!readlink(path, text, sizeof text - 1);
        } else if (!S_ISREG(facts.st_mode) || hash->size_bytes > HASHED_BYTES_MAX ||
                   !server_hash_file(path, text)) {
            (void)snprintf(text, sizeof text, "%lld", (long long)facts.st_size);
        }
        base_sha256_put(&hash->sha, base_bytes_of(path + root_length));
        base_sha256_put(&hash->sha, base_bytes_of(text));
    }
    int count = S_ISDIR(facts.st_mode) ? scandir(path, &entries, is_visible, alphasort) : 0;
    for (int i = 0; i < count; i++) {
        if (snprintf(text, sizeof text, "%s/%s", path, entries[i]->d_name) < SERVER_PATH_MAX) {
            hash_tree(hash, text, root_length, is_only_code);
        }
        free(entries[i]);
    }
    free(entries);
}

void server_hash_tree(struct server_tree_hash *hash, const char *path, bool is_only_code)
{
    hash_tree(hash, path, strlen(path), is_only_code);
}

/* --- the identity --- */

void server_hash_end(struct base_sha256 *sha, char out[SERVER_SHA256_TEXT])
{
    uint8_t digest[BASE_SHA256_SIZE];
    base_sha256_end(sha, digest);
    for (size_t i = 0; i < sizeof digest; i++) {
        (void)snprintf(out + 2 * i, 3, "%02x", digest[i]);
    }
}

bool server_identity_add_server(struct server_binaries *binaries, const struct server_driver *driver,
                                struct server_binary *binary, char error[SERVER_ERROR_MAX])
{
    char hash[SERVER_SHA256_TEXT];
    char line[160];
    if (!server_probe_check(binary, error)) {
        return false;
    }
    if (!server_hash_file(binary->host_path, hash)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%.800s: %s", binary->host_path, strerror(errno));
        return false;
    }
    (void)snprintf(binary->version, sizeof binary->version, "unknown");
    driver->inspect(binary);
    size_t used = strlen(binaries->identity);
    (void)snprintf(line, sizeof line, "%s%.31s %s sha256:%s", used > 0 ? ", " : "", binary->name,
                   binary->version, hash);
    (void)snprintf(binaries->identity + used, sizeof binaries->identity - used, "%s", line);
    used = strlen(binaries->build);
    (void)snprintf(line, sizeof line, "%s%s+%.12s", used > 0 ? "," : "", binary->version, hash);
    (void)snprintf(binaries->build + used, sizeof binaries->build - used, "%s", line);
    return true;
}

static void add_identity(struct server_binaries *binaries, const char *description, const char *label,
                         const char *hash)
{
    sim_text_append(binaries->identity, sizeof binaries->identity, ", %s sha256:%s", description, hash);
    sim_text_append(binaries->build, sizeof binaries->build, ",%s+%.12s", label, hash);
}

void server_identity_add(struct server_binaries *binaries, const char *description, const char *label,
                         struct base_sha256 *sha)
{
    char hash[SERVER_SHA256_TEXT];
    server_hash_end(sha, hash);
    add_identity(binaries, description, label, hash);
}

/* An image of the host supplies a program's content under the program's own path. */
static bool is_program(const struct server_binaries *binaries, const struct server_input *input)
{
    for (const struct server_binary *binary = binaries->items; binary < binaries->items + binaries->count;
         binary++) {
        bool is_at_its_path =
            strcmp(input->name, binary->path) == 0 || strcmp(input->name, binary->host_path) == 0;
        if (strcmp(input->host_path, binary->host_path) == 0 || (sim_host_image_folder() && is_at_its_path)) {
            return true;
        }
    }
    return false;
}

void server_identity_add_root(struct server_binaries *binaries)
{
    if (binaries->image && binaries->image->digest[0] != '\0') {
        add_identity(binaries, "image", "image", binaries->image->digest);
        server_inputs_set_fact(binaries->inputs, "the image",
                               base_hash_bytes(0, base_bytes_of(binaries->image->digest)));
        return;
    }
    char names[200] = "host files";
    uint32_t count = 0;
    struct base_sha256 sha;
    base_sha256_init(&sha);
    for (uint32_t place = 1; place <= binaries->inputs->used_count; place++) {
        const struct server_input *input = server_input_at(binaries->inputs, place);
        size_t used = strlen(names);
        if (input->host_path && !is_program(binaries, input)) {
            const char *name = strrchr(input->name, '/') + 1;
            base_sha256_put(&sha, (struct base_bytes){(const uint8_t *)&input->hash, sizeof input->hash});
            if (count++ < NAMED_FILES_MAX) {
                (void)snprintf(names + used, sizeof names - used, " %.40s", name);
            }
        }
    }
    if (count > NAMED_FILES_MAX) {
        (void)sprintf(names + strlen(names), " and %u more", count - NAMED_FILES_MAX);
    }
    if (count > 0) {
        server_identity_add(binaries, names, "libraries", &sha);
    }
}
