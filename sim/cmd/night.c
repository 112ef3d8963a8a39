/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/night.h"

#include "reports/db/db_load.h"
#include "reports/db/db_lock.h"
#include "reports/stored_gates.h"
#include "reports/write_error.h"
#include "sim/base/memory.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/night/renewal.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/last.h"
#include "sim/servers/server/host/cache.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define LAST_FAILURES_PART "failed/"

enum { LOCK_RETRY_NS = 5000000 };

void cmd_night_take_options(struct cmd_night *night, const struct campaign_command *command)
{
    campaign_command_release(&night->options);
    night->options = (struct campaign_command){.name = command->name};
    for (size_t slot = 0; slot < command->count; slot++) {
        const struct campaign_word *word = &command->words[slot];
        if (campaign_word_is(word, OPTION_MEMORY) || campaign_word_is(word, OPTION_RETRY)) {
            campaign_command_add_word(&night->options, word->option, word->value);
        }
    }
}

/* --- updating a file --- */

static void add_all(struct campaign_remembered_list *list, const struct campaign_remembered_list *more)
{
    for (size_t slot = 0; slot < more->count; slot++) {
        campaign_remembered_add(list, more->items[slot]);
    }
}

static bool wait_for_lock(struct report_db_lock *lock, const char *path)
{
    char error[REPORT_TEXT_MAX];
    while (!report_db_lock_take(lock, path, error)) {
        if (errno != EBUSY) {
            return false;
        }
        (void)nanosleep(&(struct timespec){.tv_nsec = LOCK_RETRY_NS}, NULL);
    }
    return true;
}

/* Writes the list, and what other commands have added to the file since it held `before`, which is sorted. Releases the
 * list. On failure, errno has the cause. */
static bool update_memory(struct campaign_remembered_list *list,
                          const struct campaign_remembered_list *before, const char *path)
{
    char ignored[SCRIPT_TEXT_MAX];
    struct report_db_lock lock = {0};
    struct campaign_remembered_list present = {0};
    bool is_written = wait_for_lock(&lock, path);
    if (is_written) {
        (void)campaign_remembered_read(&present, path, ignored); /* The file may be missing. */
        for (size_t slot = 0; slot < present.count; slot++) {
            if (!campaign_remembered_has(before, &present.items[slot])) {
                campaign_remembered_add(list, present.items[slot]);
            }
        }
        campaign_remembered_sort(list);
        is_written = campaign_remembered_write(list, path);
    }

    int cause = errno;
    report_db_lock_release(&lock);
    campaign_remembered_release(&present);
    campaign_remembered_release(list);
    errno = cause;
    return is_written;
}

/* --- the last failures --- */

static bool is_last(const struct campaign_word *word)
{
    return campaign_word_is(word, OPTION_RETRY) && strcmp(word->value, "last") == 0;
}

bool cmd_night_retries_last(const struct campaign_command *command)
{
    for (size_t slot = 0; slot < command->count; slot++) {
        if (is_last(&command->words[slot])) {
            return true;
        }
    }
    return false;
}

/* The failures of files that have been deleted since are left out. */
static void read_last(struct campaign_remembered_list *list)
{
    char path[SERVER_PATH_MAX];
    char ignored[SCRIPT_TEXT_MAX];
    struct campaign_remembered_list all = {0};
    if (cmd_last_path(LAST_FAILURES_PART, path)) {
        (void)campaign_remembered_read(&all, path, ignored); /* Nothing may have failed yet. */
    }

    for (size_t slot = 0; slot < all.count; slot++) {
        if (access(all.items[slot].file, F_OK) == 0) {
            campaign_remembered_add(list, all.items[slot]);
        }
    }
    campaign_remembered_sort(list);
    campaign_remembered_release(&all);
}

void cmd_night_add_last_files(struct cmd_night *night, struct cmd_line *line)
{
    assert(line->word_count == 0);
    read_last(&night->last);
    line->words = sim_resize(line->words, (night->last.count + 1) * sizeof line->words[0]);
    for (size_t slot = 0; slot < night->last.count; slot++) {
        const char *file = night->last.items[slot].file;
        if (slot == 0 || strcmp(file, night->last.items[slot - 1].file) != 0) {
            line->words[line->word_count++] = file;
        }
    }
}

bool cmd_night_add_last_options(struct campaign_command *command)
{
    bool is_retry = strcmp(command->name, "run") == 0 && cmd_night_retries_last(command) &&
                    !campaign_command_has(command, OPTION_RESUME);
    if (!is_retry) {
        return true;
    }

    struct campaign_remembered_list failures = {0};
    struct campaign_command stored = {.name = command->name};
    read_last(&failures);
    bool is_good = failures.count == 0 || cmd_last_load_options(&stored);
    cmd_merge_commands(&stored, command);
    campaign_command_release(command);
    *command = stored;
    campaign_remembered_release(&failures);
    return is_good;
}

static bool has_word(const struct campaign_command *command, const struct campaign_word *word)
{
    for (const struct campaign_word *own = command->words; own < command->words + command->count; own++) {
        if (own->option == word->option && (!word->option->takes || strcmp(own->value, word->value) == 0)) {
            return true;
        }
    }
    return false;
}

static bool has_all_words(const struct campaign_command *command, const struct campaign_command *part)
{
    for (size_t slot = 0; slot < part->count; slot++) {
        if (!has_word(command, &part->words[slot])) {
            return false;
        }
    }
    return true;
}

/* A retry would refuse a parameter that none of its scenarios reads. */
static bool is_needed(const char *param, const struct campaign_remembered_list *failures,
                      const struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        bool is_read = campaign_count_of(tally, 1, CHECK_EVIDENCE_USED_PARAM, param, NULL) > 0;
        for (size_t i = 0; is_read && i < failures->count; i++) {
            if (campaign_remembered_find(&failures->items[i], &tally->scenario, 1) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Adds the campaign's options that bear on these failures. */
static void add_options(struct campaign_command *options, const struct campaign_remembered_list *failures,
                        const struct campaign *campaign)
{
    const struct campaign_plan_options *plan = &campaign->options->plan;
    struct campaign_command given = {.name = options->name};
    campaign_command_add_target(&given, plan);
    size_t first_param = given.count;
    campaign_command_add_params(&given, plan);

    for (size_t slot = 0; slot < given.count; slot++) {
        const struct campaign_word *word = &given.words[slot];
        bool applies =
            slot < first_param || is_needed(plan->params[slot - first_param].name, failures, campaign);
        if (applies && !has_word(options, word)) {
            campaign_command_add_word(options, word->option, word->value);
        }
    }
    campaign_command_release(&given);
}

/* A pass on another target, or with another value of a parameter, says nothing about the stored failures. */
static bool runs_as_stored(const struct campaign *campaign, const struct campaign_remembered_list *failures,
                           const struct campaign_command *stored)
{
    struct campaign_command given = {.name = stored->name};
    add_options(&given, failures, campaign);
    bool adds_nothing = has_all_words(stored, &given);
    campaign_command_add_params(&given, &campaign->options->plan);
    bool lacks_nothing = has_all_words(&given, stored);
    campaign_command_release(&given);
    return adds_nothing && lacks_nothing;
}

void cmd_night_note_last(const struct campaign *campaign)
{
    char path[SERVER_PATH_MAX];
    struct campaign_command options = {.name = "run"};
    struct campaign_remembered_list before = {0};
    struct campaign_remembered_list list = {0};
    read_last(&before);
    bool is_alike =
        before.count > 0 && cmd_last_load_options(&options) && runs_as_stored(campaign, &before, &options);
    if (is_alike) {
        campaign_remember_not_run(&list, &before, campaign);
    }
    if (list.count == 0) {
        campaign_command_release(&options);
    }
    campaign_remember_last(&list, campaign);

    if ((is_alike || list.count > 0) && cmd_last_path(LAST_FAILURES_PART, path) &&
        (access(path, F_OK) == 0 || server_cache_write(path, base_bytes_of(""), 0600))) {
        add_options(&options, &list, campaign);
        cmd_last_store_options(&options);
        (void)update_memory(&list, &before, path);
        server_cache_prune(LAST_FAILURES_PART, CMD_LAST_FOLDERS_MAX);
    }
    campaign_command_release(&options);
    campaign_remembered_release(&list);
    campaign_remembered_release(&before);
}

/* --- reading --- */

static bool is_database(const char *path)
{
    static const char magic[] = "SQLite format 3";
    char start[sizeof magic] = "";
    FILE *in = fopen(path, "rb");
    bool is_read = in && fread(start, 1, sizeof start, in) == sizeof start;
    if (in) {
        (void)fclose(in);
    }
    return is_read && memcmp(start, magic, sizeof magic) == 0;
}

/* The job of 0.14.0 repeated all scenarios on each failed seed. One run of a scenario is no sample of it. */
static bool has_only_single_runs(const struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (campaign->tallies[slot].runs > 1 && !campaign->tallies[slot].scenario->exhaust) {
            return false;
        }
    }
    return true;
}

static bool read_results(struct campaign_remembered_list *list, const char *path, char error[SCRIPT_TEXT_MAX])
{
    struct report_loaded *loaded = report_db_load(path, error);
    if (!loaded) {
        return false;
    }

    struct campaign campaign = *report_loaded_campaign(loaded);
    struct report_trend of_gates = {0};
    bool is_read = report_gates_compare(report_loaded_gates(loaded), &campaign, path, &of_gates, error);
    campaign.changes = of_gates.changes;

    campaign_remember_runs(list, &campaign);
    if (!has_only_single_runs(&campaign)) {
        campaign_remember_samples(list, &campaign);
    }
    report_trend_release(&of_gates);
    report_loaded_free(loaded);
    return is_read;
}

/* An empty folder of the job's would replace the memory in its cache, so the folder comes only with the file. */
static void make_folder_of(const char *path)
{
    char *folder = sim_copy_text(path);
    char *slash = strrchr(folder, '/');
    if (slash) {
        *slash = '\0';
        (void)mkdir(folder, 0777);
    }
    free(folder);
}

int cmd_night_read(struct cmd_night *night, const char *command)
{
    const char *memory = campaign_command_text(&night->options, OPTION_MEMORY);
    char error[SCRIPT_TEXT_MAX];
    for (size_t slot = 0; slot < night->options.count; slot++) {
        const struct campaign_word *word = &night->options.words[slot];
        bool is_good = true;
        if (is_last(word)) {
            (void)snprintf(error, sizeof error, "found last, which only run takes");
            is_good = strcmp(command, "run") == 0;
            read_last(&night->before);
            night->before.is_whole_campaign = true;
        } else if (campaign_word_is(word, OPTION_RETRY) && is_database(word->value)) {
            is_good = read_results(&night->before, word->value, error);
        } else if (campaign_word_is(word, OPTION_RETRY) ||
                   (word->value == memory && (access(memory, F_OK) == 0 || errno != ENOENT))) {
            is_good = campaign_remembered_read(&night->before, word->value, error);
        }

        if (!is_good) {
            fprintf(stderr, "faultline %s: %s: %s\n", command, word->option->name, error);
            return CMD_WRONG;
        }
    }

    campaign_remembered_sort(&night->before);
    if (!memory) {
        return CMD_HELD;
    }

    make_folder_of(memory);
    struct campaign_remembered_list list = {0};
    add_all(&list, &night->before);
    return update_memory(&list, &night->before, memory) ? CMD_HELD
                                                        : report_write_error(command, memory, errno);
}

/* --- writing --- */

void cmd_night_keep(struct cmd_night *night, const struct campaign *campaign)
{
    const char *memory = campaign_command_text(&night->options, OPTION_MEMORY);
    size_t failed_count = 0;
    for (size_t slot = 0; memory && slot < campaign->tally_count; slot++) {
        failed_count += campaign->tallies[slot].unsettled_count;
    }
    if (!memory || failed_count == night->kept_count) {
        return;
    }

    struct campaign_remembered_list list = {0};
    add_all(&list, &night->before);
    campaign_remember_runs(&list, campaign);
    /* The end of the campaign tries again, and reports a failure. */
    (void)update_memory(&list, &night->before, memory);
    night->kept_count = failed_count;
}

static bool selects_scenarios(const struct report_words *words)
{
    for (size_t slot = 0; slot < words->count; slot++) {
        const struct campaign_option *option = campaign_option_named(words->items[slot].option);
        if (option && (option->id == OPTION_FILTER || option->id == OPTION_TAG ||
                       option->id == OPTION_CLAIM || option->id == OPTION_SCENARIO)) {
            return true;
        }
    }
    return false;
}

bool cmd_night_renew(const struct cmd_night *night, const struct campaign *campaign,
                     const struct report_words *words, bool may_forget)
{
    const char *memory = campaign_command_text(&night->options, OPTION_MEMORY);
    if (!memory) {
        return true;
    }

    struct campaign_remembered_list list = {0};
    if (may_forget) {
        campaign_remember_unsettled(&list, &night->before, campaign, selects_scenarios(words));
    } else {
        add_all(&list, &night->before);
    }
    campaign_remember_runs(&list, campaign);
    campaign_remember_samples(&list, campaign);
    campaign_remember_accepted(&list, campaign);

    bool is_written = update_memory(&list, &night->before, memory);
    if (!is_written) {
        (void)report_write_error(night->options.name, memory, errno);
    }
    return is_written;
}

void cmd_night_release(struct cmd_night *night)
{
    campaign_command_release(&night->options);
    campaign_remembered_release(&night->before);
    campaign_remembered_release(&night->last);
}
