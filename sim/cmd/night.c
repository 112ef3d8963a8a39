/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/night.h"

#include "reports/db/db_load.h"
#include "reports/stored_gates.h"
#include "reports/write_error.h"
#include "sim/base/memory.h"
#include "sim/campaign/night/renewal.h"
#include "sim/cmd/cmd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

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
        if (campaign_word_is(word, OPTION_RETRY) && is_database(word->value)) {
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
    return campaign_remembered_write(&night->before, memory) ? CMD_HELD
                                                             : report_write_error(command, memory, errno);
}

/* --- writing --- */

static void add_all(struct campaign_remembered_list *list, const struct campaign_remembered_list *more)
{
    for (size_t slot = 0; slot < more->count; slot++) {
        campaign_remembered_add(list, more->items[slot]);
    }
}

/* Releases the list. On failure, errno has the cause. */
static bool write_memory(struct campaign_remembered_list *list, const char *path)
{
    campaign_remembered_sort(list);
    bool is_written = campaign_remembered_write(list, path);
    int cause = errno;
    campaign_remembered_release(list);
    errno = cause;
    return is_written;
}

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
    (void)write_memory(&list, memory); /* The end of the campaign tries again, and reports a failure. */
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

    bool is_written = write_memory(&list, memory);
    if (!is_written) {
        (void)report_write_error(night->options.name, memory, errno);
    }
    return is_written;
}

void cmd_night_release(struct cmd_night *night)
{
    campaign_command_release(&night->options);
    campaign_remembered_release(&night->before);
}
