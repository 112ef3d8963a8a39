/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/line.h"

#include "sim/base/memory.h"
#include "sim/campaign/arguments.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct parser {
    struct campaign_command *command;
    const struct campaign_option *options[CAMPAIGN_OPTIONS_MAX];
    struct campaign_argument known[CAMPAIGN_OPTIONS_MAX]; /* The same options, as the scanner takes them. */
};

static bool take_option(void *target, uint32_t slot, const char *value)
{
    struct parser *parser = target;
    const struct campaign_option *option = parser->options[slot];
    if (!campaign_option_accepts(option, value)) {
        return false;
    }

    campaign_command_add_word(parser->command, option, value);
    return true;
}

static void take_operand(void *target, const char *word)
{
    struct parser *parser = target;
    campaign_command_add_word(parser->command, word ? NULL : campaign_option(OPTION_SEPARATOR), word);
}

bool cmd_line_parse(struct cmd_line *line, const char *command, int count, char *const *given)
{
    *line = (struct cmd_line){.command.name = command};
    struct parser parser = {.command = &line->command};
    uint32_t option_count = campaign_options_of(command, parser.options);
    for (uint32_t slot = 0; slot < option_count; slot++) {
        const struct campaign_option *option = parser.options[slot];
        parser.known[slot] = (struct campaign_argument){.name = option->name,
                                                        .takes = option->takes,
                                                        .expected = option->expected};
    }

    struct campaign_arguments arguments = {.command = command,
                                           .known = parser.known,
                                           .known_count = option_count,
                                           .target = &parser,
                                           .take_option = take_option,
                                           .take_operand = take_operand};
    bool is_good = campaign_arguments_read(&arguments, count, given, stderr);
    line->wants_help = arguments.wants_help;
    line->wants_summary = arguments.wants_summary;
    cmd_line_list_words(line);
    return is_good;
}

void cmd_line_list_words(struct cmd_line *line)
{
    line->words = sim_resize(line->words, (line->command.count + 1) * sizeof line->words[0]);
    line->word_count = 0;
    for (size_t slot = 0; slot < line->command.count; slot++) {
        if (!line->command.words[slot].option) {
            line->words[line->word_count++] = line->command.words[slot].value;
        }
    }
}

const char *cmd_text(const struct cmd_line *line, enum campaign_option_id id)
{
    return campaign_command_text(&line->command, id);
}

bool cmd_has(const struct cmd_line *line, enum campaign_option_id id)
{
    return campaign_command_has(&line->command, id);
}

const struct cmd_setter *cmd_setter_of(const struct cmd_setter *setters, enum campaign_option_id id)
{
    for (; setters && setters->set; setters++) {
        if (setters->id == id) {
            return setters;
        }
    }
    return NULL;
}

bool cmd_refuse(const struct campaign_command *command, const struct campaign_word *word)
{
    const struct campaign_option *option = word->option;
    assert(option);
    const char *expected = option->expected ? option->expected : option->takes;
    fprintf(stderr, "faultline %s: %s: found \"%s\", expected %s\n", command->name, option->name,
            word->value ? word->value : "", expected ? expected : "it only once");
    return false;
}

bool cmd_apply(const struct campaign_command *command, const struct cmd_setter *setters, void *target)
{
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        const struct cmd_setter *setter = word->option ? cmd_setter_of(setters, word->option->id) : NULL;
        if (setter && !setter->set(target, word->value)) {
            return cmd_refuse(command, word);
        }
    }
    return true;
}
