/* A record holds the arguments of the failure's replay line, and a hash of each file that they name. Like that line, it has
 * only pins of the environment's values.
 *
 * Records are in the user's cache, under a hash of their folder. In the folder itself, a program that lists it would see
 * them, and its replay would differ. A record appears by a rename, so concurrent commands leave one that is whole.
 *
 * The file is a series of pairs of strings, each ended by a zero byte: the format and the folder; then options and their
 * values, where "" is the scenario's path; then hashes, which start with '#', and their files. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/last.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/campaign/next_steps.h"
#include "sim/campaign/print.h"
#include "sim/campaign/verdicts/reasons.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/file_hash.h"
#include "sim/servers/server/machine/arguments.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FAILURE_PART "last/"
#define OPTIONS_PART "failed-options/"

enum { HASH_TEXT_BYTES = 18 };

static const char format[] = "faultline last 1";

static bool is_used;
static bool is_varied; /* By the options beside `last`. */

static bool find_in_part(const char *part, const char *folder, char path[SERVER_PATH_MAX])
{
    char name[32];
    (void)snprintf(name, sizeof name, "%016" PRIx64, base_hash_bytes(0, base_bytes_of(folder)));
    return server_cache_path(part, name, path);
}

bool cmd_last_path(const char *part, char path[SERVER_PATH_MAX])
{
    char folder[SERVER_PATH_MAX];
    return getcwd(folder, sizeof folder) && find_in_part(part, folder, path);
}

static void hash_text(const char *path, char out[HASH_TEXT_BYTES])
{
    (void)snprintf(out, HASH_TEXT_BYTES, "#%016" PRIx64, server_short_hash_file(path));
}

/* --- storing --- */

static void add_pair(struct server_arguments *list, const char *first, const char *second)
{
    server_arguments_add(list, "%s", first);
    server_arguments_add(list, "%s", second ? second : "");
}

static void maybe_add_file(struct server_arguments *pairs, const char *path)
{
    struct stat facts;
    char hash[HASH_TEXT_BYTES];
    if (stat(path, &facts) != 0 || !S_ISREG(facts.st_mode)) {
        return;
    }
    for (uint32_t i = 0; i < pairs->count; i += 2) {
        if (pairs->items[i][0] == '#' && strcmp(pairs->items[i + 1], path) == 0) {
            return;
        }
    }
    hash_text(path, hash);
    add_pair(pairs, hash, path);
}

/* A path may be part of a value, as in NAME=PATH, FILE:FILE and exec:COMMAND. */
static void add_named_files(struct server_arguments *pairs, const char *value)
{
    char *copy = sim_copy_text(value);
    char *rest = NULL;
    maybe_add_file(pairs, value);
    for (char *part = strtok_r(copy, "=: ", &rest); part; part = strtok_r(NULL, "=: ", &rest)) {
        maybe_add_file(pairs, part);
    }
    free(copy);
}

static void add_command(struct server_arguments *pairs, const struct campaign_command *replay)
{
    for (const struct campaign_word *word = replay->words; word < replay->words + replay->count; word++) {
        add_pair(pairs, word->option ? word->option->name : "", word->value);
    }
}

static void add_files(struct server_arguments *pairs, const struct script_file *file,
                      const struct campaign_command *replay)
{
    struct script_text text;
    for (uint32_t place = 0; script_text_of(file, place, &text); place++) {
        maybe_add_file(pairs, text.path);
    }

    for (const struct campaign_word *word = replay->words; word < replay->words + replay->count; word++) {
        if (word->option && word->option->role != ROLE_NONE) {
            add_named_files(pairs, word->value);
        }
    }
}

static bool store(const char *part, const char *folder, const struct server_arguments *pairs)
{
    char path[SERVER_PATH_MAX];
    struct base_buffer bytes = {.allocator = &sim_memory};
    const char *const head[] = {format, folder};
    for (uint32_t i = 0; i < 2 + pairs->count; i++) {
        const char *text = i < 2 ? head[i] : pairs->items[i - 2];
        do {
            base_put_u8(&bytes, (uint8_t)*text);
        } while (*text++ != '\0');
    }

    bool is_stored =
        find_in_part(part, folder, path) && server_cache_write(path, base_buffer_view(&bytes), 0600);
    base_buffer_release(&bytes);
    return is_stored;
}

bool cmd_last_remember(const struct cmd_failure *failure)
{
    char folder[SERVER_PATH_MAX];
    struct server_arguments pairs = {0};
    struct campaign_steps steps = campaign_next_steps(failure->plan, failure->tally, failure->failure);
    if (steps.count == 0 || !getcwd(folder, sizeof folder)) {
        campaign_steps_release(&steps);
        return false;
    }
    add_command(&pairs, &steps.items[0].command);
    add_files(&pairs, failure->tally->file, &steps.items[0].command);
    campaign_steps_release(&steps);

    bool is_stored = store(FAILURE_PART, folder, &pairs);
    while (failure->top_folder && strlen(folder) > strlen(failure->top_folder) &&
           strrchr(folder, '/') != folder) {
        *strrchr(folder, '/') = '\0';
        (void)store(FAILURE_PART, folder, &pairs);
    }
    server_cache_prune(FAILURE_PART, CMD_LAST_FOLDERS_MAX);
    server_arguments_release(&pairs);
    return is_stored;
}

static struct cmd_failure choose(const struct campaign *campaign, size_t tally_count)
{
    struct cmd_failure chosen = {.plan = &campaign->options->plan};
    for (size_t i = 0; i < tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        for (size_t slot = 0; slot < tally->failure_count; slot++) {
            const struct campaign_failure *failure = &tally->failures[slot];
            bool is_first = !chosen.failure && failure->kind != CAMPAIGN_SHOWN;
            bool is_graver = chosen.failure && chosen.failure->kind != CAMPAIGN_VIOLATED &&
                             failure->kind == CAMPAIGN_VIOLATED;
            if (is_first || is_graver) {
                chosen.tally = tally;
                chosen.failure = failure;
            }
        }
    }
    return chosen;
}

static void forget(void)
{
    char path[SERVER_PATH_MAX];
    if (cmd_last_path(FAILURE_PART, path)) {
        (void)unlink(path);
    }
}

static bool is_violated(const struct campaign_tally *tally)
{
    return campaign_verdict_of(tally) == CAMPAIGN_VERDICT_VIOLATED;
}

/* Requirements are checked over all runs, so the run that shows an unmet one is not among a tally's failures. If a
 * scenario fails without such a run, an older failure must not pass for its own. */
static void remember_unmet_requirement(const struct campaign *campaign)
{
    bool has_failed = false;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        const struct cmd_failure unmet = {.plan = &campaign->options->plan, .tally = tally};
        if (is_violated(tally) && cmd_last_remember(&unmet)) {
            return;
        }
        has_failed |= is_violated(tally);
    }
    if (has_failed) {
        forget();
    }
}

const struct campaign_failure *cmd_last_remember_campaign(const struct campaign *campaign)
{
    struct cmd_failure chosen = choose(campaign, campaign->tally_count);
    if (!chosen.failure) {
        remember_unmet_requirement(campaign);
        return NULL;
    }
    return cmd_last_remember(&chosen) ? chosen.failure : NULL;
}

const struct campaign_failure *cmd_last_remember_scenario(const struct campaign *campaign,
                                                          const struct campaign_tally *tally)
{
    size_t count = (size_t)(tally - campaign->tallies) + 1;
    struct cmd_failure chosen = choose(campaign, count);
    if (!chosen.failure || chosen.tally != tally) {
        return NULL;
    }

    bool is_final = chosen.failure->kind == CAMPAIGN_VIOLATED || count == campaign->tally_count;
    return is_final && cmd_last_remember(&chosen) ? chosen.failure : NULL;
}

/* --- loading --- */

/* Returns false if there is no whole record of this folder. */
static bool load(const char *part, const char *folder, struct server_arguments *pairs)
{
    char path[SERVER_PATH_MAX];
    size_t size = 0;
    char *text = find_in_part(part, folder, path) ? (char *)cmd_file_read(path, format, &size) : NULL;
    bool is_terminated = text && size > 0 && text[size - 1] == '\0';
    for (size_t at = 0; is_terminated && at < size; at += strlen(text + at) + 1) {
        server_arguments_add(pairs, "%s", text + at);
    }
    free(text);
    return pairs->count > 2 && pairs->count % 2 == 0 && strcmp(pairs->items[0], format) == 0 &&
           strcmp(pairs->items[1], folder) == 0;
}

static void warn_if_changed(const char *command, const char *stored_hash, const char *path)
{
    char hash[HASH_TEXT_BYTES];
    hash_text(path, hash);
    if (strcmp(hash, stored_hash) != 0) {
        fprintf(stderr, "faultline %s: warning: ", command);
        campaign_print_quoted(stderr, path);
        fprintf(stderr, " has %s since the last failure\n",
                access(path, F_OK) == 0 ? "changed" : "been removed");
    }
}

/* Returns false after printing an error. */
static bool add_stored(struct campaign_command *stored, const char *first, const char *second)
{
    const struct campaign_option *option = campaign_option_named(first);
    if (first[0] == '#') {
        warn_if_changed(stored->name, first, second);
    } else if (first[0] == '\0') {
        struct server_arguments path = {0};
        server_arguments_add(&path, "%s%s", second[0] == '-' ? "./" : "", second);
        campaign_command_add_operand(stored, path.items[0]);
        server_arguments_release(&path);
    } else if (!option || !campaign_option_is_taken(option, stored->name)) {
        fprintf(
            stderr,
            "faultline %s: the last failure needs %s, which %s does not take; use faultline replay last\n",
            stored->name, first, stored->name);
        return false;
    } else if (campaign_option_accepts(option, option->takes ? second : NULL)) {
        campaign_command_add_word(stored, option, second);
    } else {
        fprintf(stderr,
                "faultline %s: last: the stored failure is damaged; run the command that reported it again\n",
                stored->name);
        return false;
    }
    return true;
}

/* Returns false after printing an error. */
static bool load_command(struct campaign_command *stored)
{
    char folder[SERVER_PATH_MAX];
    struct server_arguments pairs = {0};
    bool is_good = getcwd(folder, sizeof folder) && load(FAILURE_PART, folder, &pairs);
    if (!is_good) {
        fprintf(stderr,
                "faultline %s: last: found no failure for this folder; go to the one in which a command has "
                "reported it\n",
                stored->name);
    }

    for (uint32_t i = 2; is_good && i < pairs.count; i += 2) {
        is_good = add_stored(stored, pairs.items[i], pairs.items[i + 1]);
    }
    server_arguments_release(&pairs);
    return is_good;
}

bool cmd_last_has_file(const char *path)
{
    char folder[SERVER_PATH_MAX];
    char hash[HASH_TEXT_BYTES];
    struct server_arguments pairs = {0};
    bool is_loaded = getcwd(folder, sizeof folder) && load(FAILURE_PART, folder, &pairs);
    hash_text(path, hash);

    bool is_found = false;
    for (uint32_t i = 2; is_loaded && i < pairs.count; i += 2) {
        is_found |= strcmp(pairs.items[i], hash) == 0;
    }
    server_arguments_release(&pairs);
    return is_found;
}

/* `go test` deletes its binary, so `faultline test` keeps a copy. No later change of the code reaches that copy. */
static void warn_of_kept_programs(const struct campaign_command *command)
{
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        const char *equals = campaign_word_is(word, OPTION_PROGRAM) ? strchr(word->value, '=') : NULL;
        if (equals && server_cache_has_program(equals + 1)) {
            fprintf(stderr,
                    "faultline %s: note: this runs a kept copy of the build of %.*s that failed; to check a "
                    "fix, run go "
                    "test again\n",
                    command->name, (int)(equals - word->value), word->value);
        }
    }
}

/* Returns the command's count if it has no such PATH. A file or folder of that name is a PATH like any other. */
static size_t find_last(const struct campaign_command *command)
{
    for (size_t slot = 0; slot < command->count && !campaign_word_is(&command->words[slot], OPTION_SEPARATOR);
         slot++) {
        const struct campaign_word *word = &command->words[slot];
        if (!word->option && strcmp(word->value, "last") == 0 && access("last", F_OK) != 0) {
            return slot;
        }
    }
    return command->count;
}

bool cmd_last_expand(struct campaign_command *command)
{
    size_t slot = find_last(command);
    if (slot == command->count) {
        return true;
    }

    struct campaign_command stored = {.name = command->name};
    if (!load_command(&stored)) {
        campaign_command_release(&stored);
        return false;
    }

    /* Another run has another digest. */
    bool changes_run = campaign_command_has_flag(command, OPTION_CHANGES_RUN | OPTION_SELECTS_RUNS);
    if (changes_run) {
        campaign_command_remove_flagged(&stored, OPTION_IS_RECORDED);
    }
    is_used = true;
    is_varied = changes_run || campaign_command_has_flag(command, OPTION_VARIES_RUN);

    campaign_command_remove_at(command, slot);
    cmd_added_programs_watch(&stored, command);
    cmd_merge_commands(&stored, command);
    warn_of_kept_programs(&stored);
    campaign_command_release(command);
    *command = stored;
    return true;
}

bool cmd_last_is_used(void)
{
    return is_used;
}

bool cmd_last_adopt(const struct cmd_failure *failure)
{
    if (cmd_last_is_used()) {
        return !is_varied;
    }
    return failure->failure->kind != CAMPAIGN_SHOWN && cmd_last_remember(failure);
}

/* --- the options of `--retry last` --- */

void cmd_last_store_options(const struct campaign_command *options)
{
    char folder[SERVER_PATH_MAX];
    struct server_arguments pairs = {0};
    add_command(&pairs, options);
    if (getcwd(folder, sizeof folder) && store(OPTIONS_PART, folder, &pairs)) {
        server_cache_prune(OPTIONS_PART, CMD_LAST_FOLDERS_MAX);
    }
    server_arguments_release(&pairs);
}

bool cmd_last_load_options(struct campaign_command *options)
{
    char folder[SERVER_PATH_MAX];
    struct server_arguments pairs = {0};
    bool has_record = getcwd(folder, sizeof folder) && load(OPTIONS_PART, folder, &pairs);
    bool is_good = true;
    for (uint32_t i = 2; has_record && is_good && i < pairs.count; i += 2) {
        is_good = add_stored(options, pairs.items[i], pairs.items[i + 1]);
    }
    server_arguments_release(&pairs);
    return is_good;
}
