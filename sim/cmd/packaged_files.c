/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* glob, getline */
#include "sim/cmd/packaged_files.h"

#include "core/base/hash.h"
#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/base/used_files.h"
#include "sim/check/table.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>

struct cmd_packaged_files {
    struct check_table hashes; /* The hashes of the paths. */
};

/* /lib is a link to /usr/lib, and a package may name either. */
static uint64_t hash_of(const char *path)
{
    const char *rest = sim_after_prefix(path, "/usr/");
    if (rest) {
        path = rest - 1;
    }
    return base_hash_bytes(0, base_bytes_of(path));
}

static bool is_listed(const struct cmd_packaged_files *files, const char *path)
{
    return check_table_find(&files->hashes, hash_of(path)) != CHECK_TABLE_NONE;
}

static void read_list(struct cmd_packaged_files *files, const char *list_path)
{
    FILE *list = fopen(list_path, "r");
    if (!list) {
        return;
    }

    char *line = NULL;
    size_t capacity = 0;
    while (getline(&line, &capacity, list) > 0) {
        line[strcspn(line, "\n")] = '\0';
        if (!is_listed(files, line)) {
            check_table_add(&files->hashes, hash_of(line), 0);
        }
    }
    free(line);
    (void)fclose(list);
}

struct cmd_packaged_files *cmd_packaged_files_read(void)
{
    struct cmd_packaged_files *files = sim_allocate(sizeof *files);
    glob_t lists = {0};
    if (glob("/var/lib/dpkg/info/*.list", GLOB_NOSORT, NULL, &lists) == 0) {
        for (size_t slot = 0; slot < lists.gl_pathc; slot++) {
            read_list(files, lists.gl_pathv[slot]);
        }
    }
    globfree(&lists);
    return files;
}

void cmd_packaged_files_free(struct cmd_packaged_files *files)
{
    if (files) {
        check_table_release(&files->hashes);
        free(files);
    }
}

/* Python compiles FOLDER/NAME.py to FOLDER/__pycache__/NAME.TAG.pyc when its package is installed (PEP 3147). */
static bool is_compiled_from_listed(const struct cmd_packaged_files *files, const char *path)
{
    static const char cache[] = "/__pycache__/";
    const char *folder_end = strstr(path, cache);
    if (!folder_end) {
        return false;
    }

    const char *name = folder_end + strlen(cache);
    char source[SIM_USED_PATH_BYTES];
    (void)snprintf(source, sizeof source, "%.*s/%.*s.py", (int)(folder_end - path), path,
                   (int)strcspn(name, "."), name);
    return is_listed(files, source);
}

bool cmd_packaged_files_have(const struct cmd_packaged_files *files, const char *path)
{
    bool is_configuration = sim_starts_with(path, "/etc/");
    return is_configuration || is_listed(files, path) || is_compiled_from_listed(files, path);
}
