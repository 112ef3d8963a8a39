/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/base/environment.h"
#include "sim/campaign/print.h"
#include "sim/cmd/file_kind.h"

#include <assert.h>
#include <string.h>

static bool is_same_word(const struct campaign_word *a, const struct campaign_word *b)
{
    return campaign_word_is(a, b->option->id) && (!a->value || strcmp(a->value, b->value) == 0);
}

/* Is the word among the first `count` of the command? */
static bool is_among(const struct campaign_word *word, const struct campaign_command *command, size_t count)
{
    for (size_t slot = 0; slot < count; slot++) {
        if (is_same_word(&command->words[slot], word)) {
            return true;
        }
    }
    return false;
}

void cmd_warn_of_repetitions(const struct campaign_command *command)
{
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        size_t count = 0;
        for (size_t slot = 0; slot < command->count; slot++) {
            const struct campaign_word *word = &command->words[slot];
            count += campaign_word_is(word, id) && !is_among(word, command, slot);
        }
        if (count > 1 && campaign_option(id)->merge == MERGE_WARN) {
            fprintf(stderr, "faultline %s: warning: %s has %zu values; only the last applies\n",
                    command->name, campaign_option(id)->name, count);
        }
    }
}

/* The name that a value of MERGE_BY_NAME gives. The main binary of a server has an empty one. */
static struct base_bytes name_of(const struct campaign_word *word)
{
    const char *value = word->value;
    size_t size = strcspn(value, "=");
    if (campaign_word_is(word, OPTION_ENV)) {
        size = sim_setting_name_size(value);
    }

    bool is_binary = word->option->flags & OPTION_IS_HASHED;
    bool is_program = campaign_word_is(word, OPTION_PROGRAM);
    bool is_only_path = (is_binary || is_program) && value[strcspn(value, "=/")] != '=';
    if (is_only_path) {
        const char *slash = strrchr(value, '/');
        return base_bytes_of(is_binary ? "" : slash ? slash + 1 : value);
    }
    return (struct base_bytes){(const uint8_t *)value, size};
}

static enum cmd_file_kind kind_of(const struct campaign_word *word)
{
    return campaign_word_is(word, OPTION_SERVER_CONFIG) ? CMD_FILE_CONFIGURATION
                                                        : cmd_file_kind_of(word->value);
}

static bool replaces(const struct campaign_word *given, const struct campaign_word *stored)
{
    if (!given->option || !stored->option) {
        return false;
    }

    bool is_same_option = given->option->id == stored->option->id;
    switch (given->option->merge) {
    case MERGE_LAST:
    case MERGE_WARN:
    case MERGE_ONCE:
    case MERGE_WHOLE:
        return is_same_option;
    case MERGE_LIST:
        return is_same_word(stored, given);
    case MERGE_BY_NAME:
        return is_same_option && base_bytes_equal(name_of(given), name_of(stored));
    case MERGE_BY_KIND:
        return stored->option->merge == MERGE_BY_KIND && kind_of(given) == kind_of(stored);
    }
    return false;
}

static size_t count_replacements(const struct campaign_command *given, const struct campaign_word *stored)
{
    size_t count = 0;
    for (size_t slot = 0; slot < given->count; slot++) {
        count += replaces(&given->words[slot], stored);
    }
    return count;
}

/* A user who gives one page in place of three may have meant to keep the other two. */
static bool is_dropped(const struct campaign_word *word, const struct campaign_command *stored,
                       const struct campaign_command *given)
{
    bool is_one_of_several =
        word->option && (word->option->merge == MERGE_WHOLE || word->option->merge == MERGE_BY_KIND);
    size_t new_count = is_one_of_several ? count_replacements(given, word) : 0;
    return new_count > 0 && new_count < count_replacements(stored, word) &&
           !is_among(word, given, given->count);
}

void cmd_merge_commands(struct campaign_command *stored, const struct campaign_command *given)
{
    assert(stored != given);
    for (const struct campaign_word *word = stored->words; word < stored->words + stored->count; word++) {
        if (is_dropped(word, stored, given)) {
            fprintf(stderr, "faultline %s: warning: %s ", given->name, word->option->name);
            campaign_print_quoted(stderr, word->value);
            fputs(" no longer applies; give it again to keep it\n", stderr);
        }
    }

    for (size_t slot = stored->count; slot-- > 0;) {
        if (count_replacements(given, &stored->words[slot]) > 0) {
            campaign_command_remove_at(stored, slot);
        }
    }
    for (size_t slot = 0; slot < given->count; slot++) {
        campaign_command_add_word(stored, given->words[slot].option, given->words[slot].value);
    }
}
