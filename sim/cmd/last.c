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
#include "sim/campaign/command_line.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/cmd/file.h"
#include "sim/server/host/cache.h"
#include "sim/server/host/file_hash.h"
#include "sim/server/machine/arguments.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FOLDERS_MAX = 1000, HASH_TEXT_BYTES = 18 };

static const char format[] = "faultline last 1";

/* The expanded command line; empty unless `last` was given. */
static struct server_arguments expanded;
static bool is_varied; /* By the options beside `last`. */

static bool find_record(const char *folder, char path[SERVER_PATH_MAX])
{
    char name[32];
    (void)snprintf(name, sizeof name, "%016" PRIx64, base_hash_bytes(0, base_bytes_of(folder)));
    return server_cache_path("last/", name, path);
}

static void hash_text(const char *path, char out[HASH_TEXT_BYTES])
{
    (void)snprintf(out, HASH_TEXT_BYTES, "#%016" PRIx64, server_short_hash_file(path));
}

/* --- storing --- */

static void add_pair(void *list, const char *first, const char *second)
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
    char *copy = campaign_text_copy(value);
    char *rest = NULL;
    maybe_add_file(pairs, value);
    for (char *part = strtok_r(copy, "=: ", &rest); part; part = strtok_r(NULL, "=: ", &rest)) {
        maybe_add_file(pairs, part);
    }
    free(copy);
}

static void add_files(struct server_arguments *pairs, const struct cmd_failure *failure)
{
    struct script_text text;
    for (uint32_t place = 0; script_text_of(failure->file, place, &text); place++) {
        maybe_add_file(pairs, text.path);
    }

    for (const struct campaign_run_option *option = campaign_run_options; option->name; option++) {
        bool names_files = option->kind != CAMPAIGN_OPTION_TEXT || strcmp(option->name, "--known") == 0;
        const char *value;
        for (size_t i = 0; names_files && (value = campaign_run_option_value(option, failure->plan, i));
             i++) {
            add_named_files(pairs, value);
        }
    }
}

static bool store(const char *folder, const struct server_arguments *pairs)
{
    char path[SERVER_PATH_MAX];
    struct base_buffer bytes = {.allocator = &campaign_memory};
    const char *const head[] = {format, folder};
    for (uint32_t i = 0; i < 2 + pairs->count; i++) {
        const char *text = i < 2 ? head[i] : pairs->items[i - 2];
        do {
            base_put_u8(&bytes, (uint8_t)*text);
        } while (*text++ != '\0');
    }

    bool is_stored = find_record(folder, path) && server_cache_write(path, base_buffer_view(&bytes), 0600);
    base_buffer_release(&bytes);
    return is_stored;
}

bool cmd_last_remember(const struct cmd_failure *failure)
{
    char folder[SERVER_PATH_MAX];
    struct server_arguments pairs = {0};
    if (!getcwd(folder, sizeof folder)) {
        return false;
    }
    campaign_visit_replay(failure->plan, failure->scenario, failure->failure, add_pair, &pairs);
    add_files(&pairs, failure);

    bool is_stored = store(folder, &pairs);
    while (failure->top_folder && strlen(folder) > strlen(failure->top_folder) &&
           strrchr(folder, '/') != folder) {
        *strrchr(folder, '/') = '\0';
        (void)store(folder, &pairs);
    }
    server_cache_prune("last/", FOLDERS_MAX);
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
                chosen.file = tally->file;
                chosen.scenario = tally->scenario;
                chosen.failure = failure;
            }
        }
    }
    return chosen;
}

/* Such a run has held in the campaign, so the tally has no failure for it. */
static void maybe_remember_missed_bound(const struct campaign *campaign)
{
    struct campaign_plan_options plan = campaign->options->plan;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        struct campaign_miss miss;
        if (campaign_verdict_of(tally) == CAMPAIGN_VERDICT_VIOLATED &&
            campaign_worst_miss(tally, plan.target, &miss)) {
            plan.strict = miss.needs_strict ? "" : plan.strict;
            const struct campaign_failure run = {.seed = miss.seed};
            (void)cmd_last_remember(&(struct cmd_failure){
                .plan = &plan, .file = tally->file, .scenario = tally->scenario, .failure = &run});
            return;
        }
    }
}

const struct campaign_failure *cmd_last_remember_campaign(const struct campaign *campaign)
{
    struct cmd_failure chosen = choose(campaign, campaign->tally_count);
    if (!chosen.failure) {
        maybe_remember_missed_bound(campaign);
        return NULL;
    }
    return cmd_last_remember(&chosen) ? chosen.failure : NULL;
}

const struct campaign_failure *cmd_last_remember_scenario(const struct campaign *campaign,
                                                          const struct campaign_tally *tally)
{
    size_t count = (size_t)(tally - campaign->tallies) + 1;
    struct cmd_failure chosen = choose(campaign, count);
    if (!chosen.failure || chosen.scenario != tally->scenario) {
        return NULL;
    }

    bool is_final = chosen.failure->kind == CAMPAIGN_VIOLATED || count == campaign->tally_count;
    return is_final && cmd_last_remember(&chosen) ? chosen.failure : NULL;
}

/* --- the user's arguments --- */

struct given {
    const struct campaign_arguments *arguments;
    int last_slot;                 /* Of the word `last`; 0 if there is none. */
    struct server_arguments names; /* Of the options. */
    bool changes_run;
};

static const struct campaign_argument *find_option(const struct campaign_arguments *arguments,
                                                   const char *word)
{
    size_t size = strcspn(word, "=");
    for (uint32_t i = 0; i < arguments->known_count; i++) {
        const char *name = arguments->known[i].name;
        if (strlen(name) == size && strncmp(name, word, size) == 0) {
            return &arguments->known[i];
        }
    }
    return NULL;
}

static bool is_among(const char *name, const char *const *names, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

static void read_given(struct given *given, int argc, char *const *argv)
{
    static const char *const choices[] = {"--seed", "--scenario", "--param"};
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        const struct campaign_argument *option = find_option(given->arguments, argv[i]);
        if (option) {
            server_arguments_add(&given->names, "%s", option->name);
            given->changes_run |= campaign_run_option_named(option->name) ||
                                  is_among(option->name, choices, sizeof choices / sizeof choices[0]);
            i += option->takes && !strchr(argv[i], '=');
        } else if (given->last_slot == 0 && strcmp(argv[i], "last") == 0) {
            given->last_slot = i;
        }
    }
}

/* The user's option replaces the stored one, except that named values add up. Another run has another digest. */
static bool is_superseded(const struct given *given, const char *option)
{
    static const char *const of_recorded_run[] = {"--digest", "--inputs", "--server-build", "--preempt"};
    static const char *const named[] = {"--param", "--env", "--mount", "--program", "--workspace"};
    if (given->changes_run &&
        is_among(option, of_recorded_run, sizeof of_recorded_run / sizeof of_recorded_run[0])) {
        return true;
    }
    return is_among(option, (const char *const *)given->names.items, given->names.count) &&
           !is_among(option, named, sizeof named / sizeof named[0]);
}

/* --- loading --- */

/* Returns false if there is no whole record of this folder. */
static bool load(const char *folder, struct server_arguments *pairs)
{
    char path[SERVER_PATH_MAX];
    size_t size = 0;
    char *text = find_record(folder, path) ? (char *)cmd_file_read(path, format, &size) : NULL;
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

static bool add_stored(const struct given *given, const char *first, const char *second)
{
    const char *command = given->arguments->command;
    const struct campaign_argument *option = find_option(given->arguments, first);
    if (first[0] == '#') {
        warn_if_changed(command, first, second);
    } else if (first[0] == '\0') {
        server_arguments_add(&expanded, "%s%s", second[0] == '-' ? "./" : "", second);
    } else if (!option) {
        fprintf(
            stderr,
            "faultline %s: the last failure needs %s, which %s does not take; use faultline replay last\n",
            command, first, command);
        return false;
    } else if (!is_superseded(given, first)) {
        server_arguments_add(&expanded, "%s", first);
        if (option->takes) {
            server_arguments_add(&expanded, "%s", second);
        }
    }
    return true;
}

static bool expand(const struct given *given, int argc, char *const *argv)
{
    char folder[SERVER_PATH_MAX];
    struct server_arguments pairs = {0};
    bool is_good = getcwd(folder, sizeof folder) && load(folder, &pairs);
    if (!is_good) {
        fprintf(stderr,
                "faultline %s: last: found no failure for this folder; go to the one in which a command has "
                "reported it\n",
                given->arguments->command);
    }

    server_arguments_add(&expanded, "%s", argv[0]);
    for (uint32_t i = 2; is_good && i < pairs.count; i += 2) {
        is_good = add_stored(given, pairs.items[i], pairs.items[i + 1]);
    }
    for (int i = 1; i < argc; i++) {
        if (i != given->last_slot) {
            server_arguments_add(&expanded, "%s", argv[i]);
        }
    }
    server_arguments_release(&pairs);
    return is_good;
}

bool cmd_last_expand(const struct campaign_arguments *arguments, int *argc, char ***argv)
{
    struct given given = {.arguments = arguments};
    bool is_good = true;
    read_given(&given, *argc, *argv);

    /* A file or folder of that name is a PATH like any other. */
    if (given.last_slot != 0 && access("last", F_OK) != 0) {
        is_good = expand(&given, *argc, *argv);
        const char *const *names = (const char *const *)given.names.items;
        is_varied = given.changes_run || is_among("--branch", names, given.names.count) ||
                    is_among("--without", names, given.names.count);
        *argc = (int)expanded.count;
        *argv = expanded.items;
    }
    server_arguments_release(&given.names);
    return is_good;
}

bool cmd_last_is_used(void)
{
    return expanded.count > 0;
}

bool cmd_last_adopt(const struct cmd_failure *failure)
{
    if (cmd_last_is_used()) {
        return !is_varied;
    }
    return failure->failure->kind != CAMPAIGN_SHOWN && cmd_last_remember(failure);
}
