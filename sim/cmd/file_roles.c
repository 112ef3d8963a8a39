/* An option has the same role in every command, so one table serves them all. Files that these inputs name in turn
 * are noted where they are read. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/file_roles.h"

#include "sim/base/file_guard.h"
#include "sim/campaign/memory.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum role {
    ROLE_NONE,
    ROLE_INPUT,
    ROLE_BASELINE,    /* A results file, which is read before the one of --db is replaced. */
    ROLE_NAMED_INPUT, /* [NAME=]PATH */
    ROLE_IMAGE,       /* PATH[:TAG] */
    ROLE_CORE,        /* FILE|exec:COMMAND */
    ROLE_REPORT,
    ROLE_RESULTS,
    ROLE_SWEEP_FOLDER,
    ROLE_CAPTURE,
    ROLE_COPY, /* /PATH=FILE */
    ROLE_DUMP,
};

/* The first match counts. */
static const struct {
    const char *option;
    enum role role;
    uint32_t formats;    /* Of the files that it may replace; 0 if its writer decides. */
    const char *command; /* NULL: any. */
} roles[] = {
    {"-o", ROLE_RESULTS, 0, "merge"},
    {"-o", ROLE_SWEEP_FOLDER, 0, "sweep"},
    {"-o", ROLE_REPORT, SIM_FORMAT_SCENARIO, "shrink"},
    {"-o", ROLE_REPORT, SIM_FORMAT_ARCHIVE, "bundle"},
    {"-o", ROLE_REPORT, SIM_FORMATS_OF_VERDICT, NULL},
    {"--json", ROLE_REPORT, SIM_FORMAT_JSON, NULL},
    {"--html", ROLE_REPORT, SIM_FORMAT_HTML, NULL},
    {"--junit", ROLE_REPORT, SIM_FORMAT_JUNIT, NULL},
    {"--coverage", ROLE_REPORT, SIM_FORMAT_COVERAGE, NULL},
    {"--trace", ROLE_REPORT, SIM_FORMAT_TRACE, NULL},
    {"--perfetto", ROLE_REPORT, SIM_FORMAT_PERFETTO, NULL},
    {"--export", ROLE_REPORT, SIM_FORMAT_EXPORT, NULL},
    {"--db", ROLE_RESULTS, 0, NULL},
    {"--pcap", ROLE_CAPTURE, SIM_FORMAT_CAPTURE, NULL},
    {"--copy", ROLE_COPY, 0, NULL},
    {"--core-file", ROLE_DUMP, SIM_FORMAT_CORE, NULL},
    {"--disks", ROLE_DUMP, 0, NULL},
    {"--against", ROLE_BASELINE, 0, NULL},
    {"--cluster", ROLE_INPUT, 0, NULL},
    {"--compare", ROLE_INPUT, 0, NULL},
    {"--costs", ROLE_INPUT, 0, NULL},
    {"--known", ROLE_INPUT, 0, NULL},
    {"--server-config", ROLE_INPUT, 0, NULL},
    {"--compose", ROLE_INPUT, 0, NULL},
    {"--deployment", ROLE_INPUT, 0, NULL},
    {"--images", ROLE_INPUT, 0, NULL},
    {"--server-binary", ROLE_NAMED_INPUT, 0, NULL},
    {"--base-binary", ROLE_NAMED_INPUT, 0, NULL},
    {"--program", ROLE_NAMED_INPUT, 0, NULL},
    {"--mount", ROLE_NAMED_INPUT, 0, NULL},
    {"--image", ROLE_IMAGE, 0, NULL},
    {"--app-image", ROLE_IMAGE, 0, NULL},
    {"--core", ROLE_CORE, 0, NULL},
};

struct use {
    const char *option;
    const char *value;
    enum role role;
    uint32_t formats;
};

static struct use use_of(const char *command, const char *option, const char *value)
{
    for (size_t i = 0; i < sizeof roles / sizeof roles[0]; i++) {
        if (strcmp(roles[i].option, option) == 0 &&
            (!roles[i].command || strcmp(roles[i].command, command) == 0)) {
            return (struct use){option, value, roles[i].role, roles[i].formats};
        }
    }
    return (struct use){option, value, ROLE_NONE, 0};
}

static bool is_repeated(const struct use *uses, size_t count, struct use use)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(uses[i].option, use.option) == 0 && strcmp(uses[i].value, use.value) == 0) {
            return true;
        }
    }
    return false;
}

static size_t find_uses(const struct campaign_arguments *arguments, int count, char *const *given,
                        struct use *uses)
{
    size_t found = 0;
    for (int i = 0; i < count && strcmp(given[i], "--") != 0; i++) {
        const char *word = given[i];
        size_t size = strcspn(word, "=");
        for (uint32_t slot = 0; slot < arguments->known_count; slot++) {
            const struct campaign_argument *known = &arguments->known[slot];
            if (known->takes && strlen(known->name) == size && strncmp(known->name, word, size) == 0) {
                if (word[size] != '=' && ++i == count) {
                    return found;
                }
                struct use use =
                    use_of(arguments->command, known->name, word[size] == '=' ? word + size + 1 : given[i]);
                if (!is_repeated(uses, found, use)) {
                    uses[found++] = use;
                }
                break;
            }
        }
    }
    return found;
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
    char *copy = campaign_text_copy(text);
    char *rest = NULL;
    for (char *part = strtok_r(copy, separators, &rest); part; part = strtok_r(NULL, separators, &rest)) {
        sim_guard_input(part);
    }
    free(copy);
}

static void note_input(const struct use *use)
{
    if (use->role == ROLE_NONE || use->role >= ROLE_REPORT) {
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

/* A later value replaces an earlier one, which is how users override a script's defaults. For these options, the
 * user may have meant both. */
static void warn_of_repetitions(const char *command, const struct use *uses, size_t count)
{
    static const char *const single[] = {"--server-args", "--core-options", "--scenario", "--filter",
                                         "--claim",       "--exhaust",      "--model",    NULL};
    for (const char *const *option = single; *option; option++) {
        size_t found = 0;
        for (size_t i = 0; i < count; i++) {
            found += strcmp(uses[i].option, *option) == 0;
        }
        if (found > 1) {
            fprintf(stderr, "faultline %s: warning: %s has %zu values; only the last applies\n", command,
                    *option, found);
        }
    }
}

static void check_companion(const struct use *use, const char *suffix, uint32_t formats)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s%s", use->value, suffix);
    sim_guard_format(path, formats);
}

bool cmd_file_roles_check(const struct campaign_arguments *arguments, int count, char *const *given)
{
    struct use *uses = campaign_alloc(((size_t)count + 1) * sizeof *uses);
    size_t use_count = find_uses(arguments, count, given, uses);
    warn_of_repetitions(arguments->command, uses, use_count);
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
    for (uint32_t i = 0; i < arguments->word_count; i++) {
        note_word(arguments->words[i]);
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
        fprintf(stderr, "faultline %s: %s\n", arguments->command, conflict);
    }
    return !conflict;
}

void cmd_file_roles_note_reports(const struct campaign_arguments *arguments, int count, char *const *given)
{
    struct use *uses = campaign_alloc(((size_t)count + 1) * sizeof *uses);
    size_t use_count = find_uses(arguments, count, given, uses);
    for (size_t i = 0; i < use_count; i++) {
        if (uses[i].formats & SIM_FORMATS_OF_VERDICT) {
            sim_guard_output(uses[i].option, uses[i].value, SIM_OUTPUT_REPORT);
            sim_guard_format(uses[i].value, uses[i].formats);
        }
    }
    free(uses);
}
