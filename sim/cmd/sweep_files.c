/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* realpath */
#include "sim/cmd/sweep_files.h"

#include "sim/base/affixes.h"
#include "sim/base/used_files.h"
#include "sim/campaign/memory.h"
#include "sim/cmd/commit.h"
#include "sim/cmd/packaged_files.h"
#include "sim/servers/server/host/file_hash.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FILE_BYTES_MAX = 4 << 20, ALL_BYTES_MAX = 32 << 20 }; /* Of stored content. */

struct file {
    char *path;                      /* Relative if it is in the current folder. */
    uint64_t stamp;                  /* At the read that was hashed last, or awaits that. */
    char sha256[SERVER_SHA256_TEXT]; /* At the first read; "" until it is known. */
    bool is_output;
    bool is_link; /* Another path of a file, through a link to a folder. */
    bool needs_hash;
};

struct cmd_sweep_files {
    char folder[SIM_USED_PATH_BYTES]; /* The current one. */
    struct file *items;
    size_t count;
    size_t stored_bytes;
    const char *changed;
    struct cmd_packaged_files *packaged; /* NULL until a run reads a file of another folder. */
};

struct cmd_sweep_files *cmd_sweep_files_new(void)
{
    struct cmd_sweep_files *files = sim_allocate(sizeof *files);
    if (!getcwd(files->folder, sizeof files->folder)) {
        (void)snprintf(files->folder, sizeof files->folder, "/");
    }
    sim_used_files_begin();
    return files;
}

void cmd_sweep_files_free(struct cmd_sweep_files *files)
{
    if (!files) {
        return;
    }
    for (size_t slot = 0; slot < files->count; slot++) {
        free(files->items[slot].path);
    }
    free(files->items);
    cmd_packaged_files_free(files->packaged);
    free(files);
}

/* --- paths --- */

static const char *shorten(const struct cmd_sweep_files *files, const char *path)
{
    const char *rest = sim_after_prefix(path, files->folder);
    if (rest && rest[0] == '/') {
        return rest + 1;
    }
    return path;
}

/* Resolves the folder, but not the name: a link that comes to point elsewhere must count as a change. */
static const char *normalise(const struct cmd_sweep_files *files, const char *path,
                             char room[2 * SIM_USED_PATH_BYTES])
{
    char folder[SIM_USED_PATH_BYTES];
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    (void)snprintf(folder, sizeof folder, "%.*s.", (int)(name - path), path);
    if (!realpath(folder, room)) {
        return path;
    }

    (void)snprintf(room + strlen(room), SIM_USED_PATH_BYTES, "/%.*s", SIM_USED_PATH_BYTES - 2, name);
    return shorten(files, room);
}

static bool passes_through_link(const char *path)
{
    for (const char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        char folder[SIM_USED_PATH_BYTES];
        struct stat facts;
        (void)snprintf(folder, sizeof folder, "%.*s", (int)(slash - path), path);
        if (lstat(folder, &facts) == 0 && S_ISLNK(facts.st_mode)) {
            return true;
        }
    }
    return false;
}

static bool is_hidden(const char *path)
{
    return path[0] == '.' || strstr(path, "/.");
}

static bool is_installed(struct cmd_sweep_files *files, const char *path)
{
    if (path[0] != '/') {
        return false;
    }

    if (!files->packaged) {
        files->packaged = cmd_packaged_files_read();
    }
    return cmd_packaged_files_have(files->packaged, path);
}

/* --- the files of this sweep --- */

static struct file *find_or_add(struct cmd_sweep_files *files, const char *path)
{
    for (size_t slot = 0; slot < files->count; slot++) {
        if (strcmp(files->items[slot].path, path) == 0) {
            return &files->items[slot];
        }
    }
    files->items = campaign_grow(files->items, files->count, sizeof *files->items);
    files->items[files->count] = (struct file){.path = sim_copy_text(path)};
    return &files->items[files->count++];
}

static void note_use(struct file *file, const struct sim_used_file *entry)
{
    if (entry->use == SIM_FILE_WRITTEN) {
        file->is_output = true;
    } else if (entry->stamp != file->stamp && !file->needs_hash) {
        file->stamp = entry->stamp;
        file->needs_hash = true;
    }
}

static void take_entry(struct cmd_sweep_files *files, const struct sim_used_file *entry)
{
    char room[2 * SIM_USED_PATH_BYTES];
    const char *path = normalise(files, entry->path, room);
    note_use(find_or_add(files, path), entry);

    /* A link to a folder may come to point elsewhere too. Those of /proc end with their process. */
    bool has_own_link = !sim_starts_with(entry->path, "/proc/") && passes_through_link(entry->path);
    if (has_own_link && path != entry->path && !is_installed(files, path)) {
        struct file *link = find_or_add(files, shorten(files, entry->path));
        link->is_link = true;
        note_use(link, entry);
    }
}

/* A file that is gone by now was a temporary one. If it was replaced before it could be hashed, the version that was read
 * is unknown. */
static void hash(struct cmd_sweep_files *files, struct file *file)
{
    char sha256[SERVER_SHA256_TEXT];
    assert(file->path);
    file->needs_hash = false;
    if (!server_hash_file(file->path, sha256)) {
        return;
    }

    bool has_changed = strcmp(sha256, file->sha256) != 0;
    if (file->sha256[0] == '\0') {
        memcpy(file->sha256, sha256, sizeof sha256);
        has_changed = sim_used_file_stamp(file->path) != file->stamp;
    }
    if (has_changed) {
        files->changed = file->path;
    }
}

/* A bundle is published. So it gets no file from outside the current folder, and none that looks private. */
static bool may_publish(const struct cmd_sweep_files *files, const char *path, size_t *size)
{
    struct stat facts;
    if (path[0] == '/' || is_hidden(path) || stat(path, &facts) != 0) {
        return false;
    }
    *size = (size_t)facts.st_size;
    return (facts.st_mode & (S_IRGRP | S_IROTH)) && *size <= FILE_BYTES_MAX &&
           files->stored_bytes + *size <= ALL_BYTES_MAX;
}

static void store(struct cmd_sweep_files *files, const struct file *file, struct report_db *db)
{
    if (file->is_link) {
        report_db_put_used_file(db, REPORT_FILE_LINK, file->path, file->sha256, (struct base_bytes){0});
        return;
    }

    size_t size = 0;
    uint8_t *content = NULL;
    FILE *in = may_publish(files, file->path, &size) ? fopen(file->path, "rb") : NULL;
    if (in) {
        content = sim_allocate(size + 1);
        size = fread(content, 1, size, in);
        files->stored_bytes += size;
        (void)fclose(in);
    }

    const char *kind = is_installed(files, file->path) ? REPORT_FILE_INSTALLED : REPORT_FILE_OWN;
    report_db_put_used_file(db, kind, file->path, file->sha256, (struct base_bytes){content, size});
    free(content);
}

void cmd_sweep_files_update(struct cmd_sweep_files *files, struct report_db *db)
{
    struct sim_used_file entry;
    bool has_news = false;
    while (files && sim_used_files_next(&entry)) {
        if (entry.use != SIM_FILES_UNKNOWN) {
            take_entry(files, &entry);
            has_news = true;
        } else if (db) {
            report_db_put_fact(db, REPORT_FACT_UNWATCHED);
        }
    }

    for (size_t slot = 0; has_news && slot < files->count; slot++) {
        struct file *file = &files->items[slot];
        if (!file->needs_hash || file->is_output) {
            continue;
        }

        bool is_new = file->sha256[0] == '\0';
        hash(files, file);
        if (db && is_new && file->sha256[0] != '\0' && !files->changed) {
            store(files, file, db);
        }
    }
}

const char *cmd_sweep_files_changed(const struct cmd_sweep_files *files)
{
    return files ? files->changed : NULL;
}

/* --- stored results --- */

static bool has_hash(const char *path, const char *sha256)
{
    char current[SERVER_SHA256_TEXT];
    return sim_used_file_stamp(path) != 0 && server_hash_file(path, current) && strcmp(current, sha256) == 0;
}

char *cmd_sweep_files_find_stale(const char *db_path, bool with_installed)
{
    char *path = report_db_find_changed_file(db_path, REPORT_FILE_OWN, has_hash);
    if (!path) {
        path = report_db_find_changed_file(db_path, REPORT_FILE_LINK, has_hash);
    }
    if (!path && with_installed) {
        path = report_db_find_changed_file(db_path, REPORT_FILE_INSTALLED, has_hash);
    }
    return path;
}

/* commit.cmake describes the text. */
void cmd_sweep_files_put_build(struct report_db *db)
{
    char *text = memcpy(sim_allocate(REPORT_CHANGES_SIZE + 1), cmd_changes, REPORT_CHANGES_SIZE);
    size_t size = strlen(text);
    while (size > 1 && text[size - 2] == '\n') {
        text[--size] = '\0';
    }

    char kind[16];
    char sha256[REPORT_SHA256_MAX];
    char path[1024];
    int used = 0;
    const char *rest = text + strcspn(text, "\n");
    while (sscanf(rest, "%15s %64s %1023[^\n]\n%n", kind, sha256, path, &used) == 3) {
        rest += used;
        if (strcmp(kind, REPORT_FILE_PATCH) == 0) {
            report_db_put_used_file(db, kind, path, sha256, base_bytes_of(rest));
            break;
        }
        report_db_put_used_file(db, kind, path, sha256, (struct base_bytes){0});
    }
    free(text);
}
