/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/cmd.h"

#include "sim/cmd/embedded.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_MAX_BYTES = 4096, FILES_MAX = 6 };

/* A template placeholder. */
struct blank {
    const char *word;
    const char *value;
};

struct file {
    const char *from; /* An embedded file. */
    const char *to;
};

static const struct language {
    const char *name;
    const char *source; /* The file to edit. */
    const char *core;   /* The argument of --core. */
    struct file files[FILES_MAX];
} languages[] = {
    {"c",
     "core.c",
     "./core.so",
     {{"new/c/core.c", "core.c"},
      {"new/c/Makefile", "Makefile"},
      {"world/guest/core.h", "include/faultline/core.h"}}},
    {"c++",
     "core.cpp",
     "./core.so",
     {{"new/cpp/core.cpp", "core.cpp"},
      {"new/cpp/Makefile", "Makefile"},
      {"world/guest/core.h", "include/faultline/core.h"}}},
    {"rust",
     "src/lib.rs",
     "./core.so",
     {{"new/rust/lib.rs", "src/lib.rs"},
      {"new/rust/contract.rs", "src/contract.rs"},
      {"new/rust/Cargo.toml", "Cargo.toml"},
      {"new/rust/Makefile", "Makefile"}}},
    {"python",
     "core.py",
     "'exec:python3 core.py'",
     {{"new/python/core.py", "core.py"}, {"new/python/Makefile", "Makefile"}}},
};

static const struct language *find(const char *name)
{
    for (size_t i = 0; i < sizeof languages / sizeof languages[0]; i++) {
        if (strcmp(languages[i].name, name) == 0) {
            return &languages[i];
        }
    }
    return NULL;
}

bool cmd_skeleton_knows(const char *language)
{
    return find(language) != NULL;
}

/* True if the path exists and is not an empty folder. */
static bool is_taken(const char *folder)
{
    DIR *open = opendir(folder);
    bool has_any = false;
    if (!open) {
        return errno != ENOENT;
    }
    for (const struct dirent *entry = readdir(open); entry && !has_any; entry = readdir(open)) {
        has_any = strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
    }
    (void)closedir(open);
    return has_any;
}

/* Creates a path's parent folders below the existing top folder. */
static bool make_folders(char *path, size_t from)
{
    for (char *slash = strchr(path + from, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        bool exists = mkdir(path, 0777) == 0 || errno == EEXIST;
        *slash = '/';
        if (!exists) {
            return false;
        }
    }
    return true;
}

/* Substitutes the "@WORD@" placeholders. */
static void fill(FILE *out, struct base_bytes text, const struct blank *blanks)
{
    for (size_t at = 0; at < text.size;) {
        const struct blank *blank = blanks;
        while (blank->word && (text.size - at < strlen(blank->word) ||
                               memcmp(text.data + at, blank->word, strlen(blank->word)) != 0)) {
            blank++;
        }
        if (blank->word) {
            fputs(blank->value, out);
            at += strlen(blank->word);
        } else {
            fputc(text.data[at++], out);
        }
    }
}

static bool write_file(const char *folder, const struct file *file, const struct blank *blanks)
{
    char path[PATH_MAX_BYTES];
    (void)snprintf(path, sizeof path, "%s/%s", folder, file->to);
    FILE *out = make_folders(path, strlen(folder) + 1) ? fopen(path, "w") : NULL;
    bool is_good = out != NULL;
    if (out) {
        fill(out, cmd_embedded(file->from), blanks);
        is_good = ferror(out) == 0;
        is_good = fclose(out) == 0 && is_good;
    }
    if (!is_good) {
        fprintf(stderr, "faultline core: %s: cannot be written\n", path);
    }
    return is_good;
}

/* The executable's path, so that `make run` does not depend on PATH. */
static void find_program(char out[PATH_MAX_BYTES])
{
    ssize_t size = readlink("/proc/self/exe", out, PATH_MAX_BYTES - 1);
    (void)snprintf(out + (size > 0 ? size : 0), size > 0 ? 1 : PATH_MAX_BYTES, "%s",
                   size > 0 ? "" : "faultline");
    if (strpbrk(out, "'#$\n")) { /* make or its shell would interpret these. */
        (void)snprintf(out, PATH_MAX_BYTES, "faultline");
    }
}

bool cmd_skeleton_write(const char *folder, const char *name)
{
    static const struct file common[] = {{"new/first.lua", "first.lua"}, {"new/README", "README"}};
    const struct language *language = find(name);
    char program[PATH_MAX_BYTES];
    if (is_taken(folder)) {
        fprintf(stderr, "faultline core: --new: %s exists and is not an empty folder\n", folder);
        return false;
    }
    if (mkdir(folder, 0777) != 0 && errno != EEXIST) {
        fprintf(stderr, "faultline core: --new: %s: %s\n", folder, strerror(errno));
        return false;
    }
    find_program(program);
    const struct blank blanks[] = {{"@PROGRAM@", program},
                                   {"@SOURCE@", language->source},
                                   {"@CORE@", language->core},
                                   {NULL, NULL}};
    for (size_t i = 0; i < FILES_MAX && language->files[i].from; i++) {
        if (!write_file(folder, &language->files[i], blanks)) {
            return false;
        }
    }
    return write_file(folder, &common[0], blanks) && write_file(folder, &common[1], blanks);
}
