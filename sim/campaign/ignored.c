/* Paths are compared as files, since a folder, a `require` and an option may each spell one differently. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/campaign/ignored.h"

#include "sim/base/affixes.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/short_layout.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

void campaign_ignored_add(struct campaign_plan *plan, const char *sentence)
{
    plan->ignored = campaign_grow(plan->ignored, plan->ignored_count, sizeof *plan->ignored);
    size_t slot = plan->ignored_count++;
    while (slot > 0 && strcmp(plan->ignored[slot - 1], sentence) > 0) {
        plan->ignored[slot] = plan->ignored[slot - 1];
        slot--;
    }
    plan->ignored[slot] = sim_copy_text(sentence);
}

/* `path` may be NULL. */
static bool is_at(const struct stat *file, const char *path)
{
    struct stat other;
    return path && stat(path, &other) == 0 && other.st_dev == file->st_dev && other.st_ino == file->st_ino;
}

static bool is_module(const struct campaign_plan *plan, const struct stat *file)
{
    struct script_text text;
    for (size_t slot = 0; slot < plan->file_count; slot++) {
        for (uint32_t place = 1; script_text_of(plan->files[slot], place, &text); place++) {
            if (text.module && is_at(file, text.path)) {
                return true;
            }
        }
    }
    return false;
}

static bool is_in_options(const struct campaign_plan_options *options, const struct stat *file)
{
    bool is_named = is_at(file, options->server);
    for (size_t slot = 0; slot < sizeof options->cluster / sizeof options->cluster[0]; slot++) {
        is_named |= is_at(file, options->cluster[slot]);
    }
    return is_named;
}

static bool is_in_checkout(const char *path)
{
    char program[PATH_MAX];
    char file[PATH_MAX];
    if (!realpath("/proc/self/exe", program) || !realpath(path, file)) {
        return false;
    }

    char shipped[PATH_MAX + sizeof "/../scenarios"];
    (void)snprintf(shipped, sizeof shipped, "%.*s/../scenarios", (int)(strrchr(program, '/') - program),
                   program);
    for (char *slash; (slash = strrchr(file, '/'));) {
        struct stat folder;
        *slash = '\0';
        if (stat(file, &folder) == 0 && is_at(&folder, shipped)) {
            return true;
        }
    }
    return false;
}

bool campaign_is_shipped(const char *path)
{
    return campaign_short_path(path) != path || is_in_checkout(path);
}

/* The user can do nothing about the shipped folders, whose files may declare scenarios only for some targets. An editor's
 * definitions are no scenario either. */
static bool is_ours(const char *path)
{
    return campaign_is_shipped(path) || sim_ends_with(path, ".d.lua");
}

/* The Lua language server's mark for a file that has only annotations. */
static bool is_meta(const struct script_file *file)
{
    static const char mark[] = "---@meta";
    struct script_text text;
    if (!script_text_of(file, 0, &text)) {
        return false;
    }
    for (size_t start = 0; start + strlen(mark) <= text.bytes.size; start++) {
        bool begins_line = start == 0 || text.bytes.data[start - 1] == '\n';
        if (begins_line && memcmp(text.bytes.data + start, mark, strlen(mark)) == 0) {
            return true;
        }
    }
    return false;
}

bool campaign_ignore_file(struct campaign_plan *plan, const struct campaign_plan_options *options,
                          const struct script_file *empty, const char *path, char error[SCRIPT_TEXT_MAX])
{
    struct stat file;
    if (is_ours(path) || is_meta(empty) || stat(path, &file) != 0 || is_in_options(options, &file) ||
        is_module(plan, &file)) {
        return true;
    }

    const enum script_file_form form = script_form_of(empty);
    if (form == SCRIPT_FORM_NOTHING || form == SCRIPT_FORM_OPTIONS) {
        (void)snprintf(
            error, SCRIPT_TEXT_MAX,
            "%.700s: found neither a scenario nor a module, so none of it would run; declare scenario "
            "\"NAME\" { run = function(c) … end }, or move the file out of the folder",
            path);
        return false;
    }

    char sentence[SCRIPT_TEXT_MAX];
    (void)snprintf(sentence, sizeof sentence,
                   "%.700s was ignored: it declares no scenario, and no other file requires it", path);
    campaign_ignored_add(plan, sentence);
    return true;
}

void campaign_ignore_kind(struct campaign_plan *plan, const struct script_scenario *first, uint32_t count)
{
    char others[40] = " was";
    if (count > 1) {
        (void)snprintf(others, sizeof others, " and %u more were", (unsigned)count - 1);
    }

    char sentence[SCRIPT_TEXT_MAX];
    (void)snprintf(sentence, sizeof sentence, "%.600s: the %s \"%.200s\"%s ignored; use faultline %s",
                   campaign_short_path(first->file), first->is_experiment ? "experiment" : "scenario",
                   first->name, others, first->is_experiment ? "sweep" : "run");
    campaign_ignored_add(plan, sentence);
}
