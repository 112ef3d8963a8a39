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

static bool gives_seeds(const struct campaign_word *word)
{
    return campaign_word_is(word, OPTION_SEED) || campaign_word_is(word, OPTION_SEEDS);
}

static bool replaces(const struct campaign_word *given, const struct campaign_word *stored)
{
    if (!given->option || !stored->option) {
        return false;
    }

    bool is_same_option =
        given->option->id == stored->option->id || (gives_seeds(given) && gives_seeds(stored));
    switch (given->option->merge) {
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

/* Commands that run one scenario, or their own checks, have no use for several selections. */
static bool has_single_value(const struct campaign_command *command, const struct campaign_word *word)
{
    bool is_campaign = strcmp(command->name, "run") == 0 || strcmp(command->name, "fuzz") == 0 ||
                       strcmp(command->name, "sweep") == 0 || strcmp(command->name, "test") == 0;
    if (gives_seeds(word)) {
        return !is_campaign || campaign_command_has(command, OPTION_EXHAUST) ||
               campaign_command_has(command, OPTION_UNTIL_SURE);
    }
    if (campaign_word_is(word, OPTION_SCENARIO)) {
        return !is_campaign;
    }
    return word->option->merge == MERGE_ONCE || word->option->merge == MERGE_BY_NAME;
}

bool cmd_accept_repetitions(const struct campaign_command *command)
{
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        if (!word->option || !word->value || !has_single_value(command, word)) {
            continue;
        }

        for (const struct campaign_word *earlier = command->words; earlier < word; earlier++) {
            if (replaces(word, earlier) && !is_same_word(earlier, word)) {
                fprintf(stderr, "faultline %s: %s: found a second value", command->name, word->option->name);
                if (word->option->merge == MERGE_BY_NAME) { /* The value itself may be a secret. */
                    const struct base_bytes name = name_of(word);
                    fprintf(stderr, " of %.*s", (int)name.size, (const char *)name.data);
                }
                fputs(", expected only one; remove the other\n", stderr);
                return false;
            }
        }
    }
    return true;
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
