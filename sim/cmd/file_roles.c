/* Each option's row has its role. Files that these inputs name in turn are noted where they are read. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/cmd.h"

#include "sim/base/file_guard.h"
#include "sim/base/memory.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

struct use {
    const char *option;
    const char *value;
    enum campaign_option_role role;
    uint32_t formats;
};

static bool is_repeated(const struct use *uses, size_t count, struct use use)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(uses[i].option, use.option) == 0 && strcmp(uses[i].value, use.value) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns the distinct options with a value, for free(). */
static struct use *find_uses(const struct campaign_command *command, size_t *count)
{
    struct use *uses = sim_allocate((command->count + 1) * sizeof *uses);
    *count = 0;
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        if (!word->option || !word->value) {
            continue;
        }
        struct use use = {word->option->name, word->value, word->option->role, word->option->formats};
        if (!is_repeated(uses, *count, use)) {
            uses[(*count)++] = use;
        }
    }
    return uses;
}

static void announce(const struct use *use, const char *name, const char *suffix, enum sim_output_kind kind)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s%s%s", use->value, name, suffix);
    sim_guard_output(use->option, path, kind);
}

static void announce_results(const struct use *use, const char *name)
{
    static const char *const suffixes[] = {"", ".new", ".copy", "-wal", "-shm", "-journal"};
    for (size_t i = 0; i < sizeof suffixes / sizeof suffixes[0]; i++) {
        announce(use, name, suffixes[i], SIM_OUTPUT_RESULTS);
    }
}

static void announce_output(const struct use *use, bool has_db)
{
    if (use->role == ROLE_REPORT) {
        sim_guard_output(use->option, use->value, SIM_OUTPUT_REPORT);
    } else if (use->role == ROLE_RESULTS) {
        announce_results(use, "");
    } else if (use->role == ROLE_SWEEP_FOLDER && !has_db) {
        announce_results(use, "/results.db");
    } else if (use->role == ROLE_CAPTURE) {
        announce(use, "", "", SIM_OUTPUT_COPY);
        announce(use, "", ".keys", SIM_OUTPUT_COPY);
    } else if (use->role == ROLE_COPY) {
        sim_guard_output(use->option, strchr(use->value, '=') + 1, SIM_OUTPUT_COPY);
    } else if (use->role == ROLE_DUMP) {
        sim_guard_output(use->option, use->value, SIM_OUTPUT_COPY);
    }
}

/* Notes each part of the text that names a file. */
static void note_parts(const char *text, const char *separators)
{
    char *copy = sim_copy_text(text);
    char *rest = NULL;
    for (char *part = strtok_r(copy, separators, &rest); part; part = strtok_r(NULL, separators, &rest)) {
        sim_guard_input(part);
    }
    free(copy);
}

static void note_input(const struct use *use)
{
    if (use->role < ROLE_INPUT || use->role >= ROLE_REPORT) {
        return;
    }
    sim_guard_input(use->value);
    if (use->role == ROLE_NAMED_INPUT && strchr(use->value, '=')) {
        sim_guard_input(strchr(use->value, '=') + 1);
    } else if (use->role == ROLE_IMAGE) {
        note_parts(use->value, ":");
    } else if (use->role == ROLE_CORE) {
        note_parts(use->value, ": \t'\"");
    }
}

static bool is_rolling_baseline(const struct use *baseline, const struct use *uses, size_t count)
{
    struct stat read;
    struct stat written;
    if (baseline->role != ROLE_BASELINE || stat(baseline->value, &read) != 0) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (strcmp(uses[i].option, "--db") == 0 && stat(uses[i].value, &written) == 0 &&
            read.st_dev == written.st_dev && read.st_ino == written.st_ino) {
            return true;
        }
    }
    return false;
}

/* Of a folder of scenarios, only the scripts are read. */
static void note_word(const char *word)
{
    struct stat facts;
    if (strcmp(word, "-") == 0) {
        sim_guard_input("/proc/self/fd/0");
    } else if (stat(word, &facts) == 0 && !S_ISDIR(facts.st_mode)) {
        sim_guard_input(word);
    }
}

static void check_companion(const struct use *use, const char *suffix, uint32_t formats)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s%s", use->value, suffix);
    sim_guard_format(path, formats);
}

bool cmd_file_roles_check(const struct campaign_command *command)
{
    size_t use_count = 0;
    struct use *uses = find_uses(command, &use_count);
    bool has_db = false;
    for (size_t i = 0; i < use_count; i++) {
        has_db |= uses[i].role == ROLE_RESULTS;
    }
    for (size_t i = 0; i < use_count; i++) {
        announce_output(&uses[i], has_db);
    }
    for (size_t i = 0; i < use_count; i++) {
        if (!is_rolling_baseline(&uses[i], uses, use_count)) {
            note_input(&uses[i]);
        }
    }
    for (size_t i = 0; i < command->count; i++) {
        if (!command->words[i].option) {
            note_word(command->words[i].value);
        }
    }
    for (size_t i = 0; i < use_count; i++) {
        if (uses[i].formats != 0) {
            sim_guard_format(uses[i].value, uses[i].formats);
        }
        if (uses[i].role == ROLE_CAPTURE) {
            check_companion(&uses[i], ".keys", SIM_FORMAT_KEY_LOG);
        } else if (uses[i].role == ROLE_RESULTS) {
            check_companion(&uses[i], ".new", SIM_FORMAT_DATABASE);
            check_companion(&uses[i], ".copy", SIM_FORMAT_DATABASE);
        }
    }
    free(uses);
    const char *conflict = sim_guard_conflict();
    if (conflict) {
        fprintf(stderr, "faultline %s: %s\n", command->name, conflict);
    }
    return !conflict;
}

void cmd_file_roles_note_reports(const struct campaign_command *command)
{
    size_t use_count = 0;
    struct use *uses = find_uses(command, &use_count);
    for (size_t i = 0; i < use_count; i++) {
        if (uses[i].formats & SIM_FORMATS_OF_VERDICT) {
            sim_guard_output(uses[i].option, uses[i].value, SIM_OUTPUT_REPORT);
            sim_guard_format(uses[i].value, uses[i].formats);
        }
    }
    free(uses);
}
