/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/files.h"

#include "sim/base/compare.h"
#include "sim/campaign/memory.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

static bool has_path(const struct campaign_files *files, const char *path)
{
    for (size_t i = 0; i < files->count; i++) {
        if (strcmp(files->paths[i], path) == 0) {
            return true;
        }
    }
    return false;
}

static void add(struct campaign_files *files, const char *path, bool is_named)
{
    if (has_path(files, path)) {
        return;
    }
    files->paths = campaign_grow(files->paths, files->count, sizeof files->paths[0]);
    files->is_named = campaign_grow(files->is_named, files->count, sizeof files->is_named[0]);
    files->paths[files->count] = sim_copy_text(path);
    files->is_named[files->count] = is_named;
    files->count++;
}

/* The names in a folder but those with a leading dot, sorted by bytes. */
static char **names_in(const char *folder, size_t *count, int *error)
{
    char **names = NULL;
    *count = 0;
    DIR *handle = opendir(folder);
    struct dirent *entry;
    while (handle && (errno = 0, entry = readdir(handle)) != NULL) {
        if (entry->d_name[0] != '.') {
            names = campaign_grow(names, *count, sizeof names[0]);
            names[(*count)++] = sim_copy_text(entry->d_name);
        }
    }
    *error = errno;
    if (handle) {
        (void)closedir(handle);
    }
    if (*count > 0) {
        qsort(names, *count, sizeof names[0], sim_compare_texts); /* Names in one folder differ. */
    }
    return names;
}

static bool has_ending(const char *name, const char *ending)
{
    size_t size = strlen(name);
    return size > strlen(ending) && strcasecmp(name + size - strlen(ending), ending) == 0;
}

/* Some editors add ".txt" to a name, and then hide it. */
static bool is_script(const char *name)
{
    return has_ending(name, ".lua") || has_ending(name, ".lua.txt");
}

/* Returns 0 or an errno value: skipping an unreadable folder would pass scenarios that never ran. */
static int add_folder(struct campaign_files *files, const char *folder)
{
    size_t count = 0;
    int error = 0;
    char **names = names_in(folder, &count, &error);
    if (error != 0) {
        (void)snprintf(files->unreadable, sizeof files->unreadable, "%s", folder);
    }
    size_t folder_size = strlen(folder);
    while (folder_size > 1 && folder[folder_size - 1] == '/') {
        folder_size--;
    }
    for (size_t i = 0; i < count && error == 0; i++) {
        size_t size = folder_size + strlen(names[i]) + 2;
        char *path = sim_allocate(size);
        (void)snprintf(path, size, "%.*s/%s", (int)folder_size, folder, names[i]);
        struct stat facts;
        bool exists = stat(path, &facts) == 0;
        if (!exists && errno != ENOENT && errno != ELOOP) {
            error = errno;
            (void)snprintf(files->unreadable, sizeof files->unreadable, "%s", path);
        } else if (exists && S_ISDIR(facts.st_mode)) {
            error = add_folder(files, path);
        } else if (is_script(names[i])) {
            add(files, path, false);
        }
        free(path);
    }
    for (size_t i = 0; i < count; i++) {
        free(names[i]);
    }
    free(names);
    return error;
}

const char *campaign_files_init(struct campaign_files *files, const char *const *paths, uint32_t path_count)
{
    *files = (struct campaign_files){0};
    for (uint32_t i = 0; i < path_count; i++) {
        struct stat facts;
        if (stat(paths[i], &facts) != 0) {
            campaign_files_release(files);
            return paths[i];
        }
        if (S_ISDIR(facts.st_mode)) {
            int error = add_folder(files, paths[i]);
            if (error != 0) {
                struct campaign_files failed = *files;
                campaign_files_release(files);
                memcpy(files->unreadable, failed.unreadable, sizeof files->unreadable);
                errno = error;
                return files->unreadable;
            }
        } else {
            add(files, paths[i], true);
        }
    }
    return NULL;
}

void campaign_files_release(struct campaign_files *files)
{
    for (size_t i = 0; i < files->count; i++) {
        free(files->paths[i]);
    }
    free(files->paths);
    free(files->is_named);
    *files = (struct campaign_files){0};
}
