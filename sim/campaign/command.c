/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/command.h"

#include "sim/campaign/command_line.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* --- building --- */

void campaign_command_add_word(struct campaign_command *command, const struct campaign_option *option,
                               const char *value)
{
    bool has_value = !option || option->takes;
    assert(value || !has_value);
    command->words = campaign_grow(command->words, command->count, sizeof command->words[0]);
    command->words[command->count++] =
        (struct campaign_word){.option = option, .value = has_value ? sim_copy_text(value) : NULL};
}

void campaign_command_add(struct campaign_command *command, enum campaign_option_id id, const char *value)
{
    campaign_command_add_word(command, campaign_option(id), value);
}

void campaign_command_add_format(struct campaign_command *command, enum campaign_option_id id,
                                 const char *format, ...)
{
    struct campaign_text_stream stream;
    va_list values;
    va_start(values, format);
    (void)vfprintf(campaign_text_open(&stream), format, values);
    va_end(values);

    char *value = campaign_text_close(&stream);
    campaign_command_add(command, id, value);
    free(value);
}

void campaign_command_add_operand(struct campaign_command *command, const char *value)
{
    campaign_command_add_word(command, NULL, value);
}

void campaign_command_add_target(struct campaign_command *command, const struct campaign_plan_options *plan)
{
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        const char *value = NULL;
        for (size_t slot = 0; (value = campaign_run_option_value(campaign_option(id), plan, slot)); slot++) {
            campaign_command_add(command, id, value);
        }
    }
}

void campaign_command_add_params(struct campaign_command *command, const struct campaign_plan_options *plan)
{
    for (uint32_t i = 0; i < plan->param_count; i++) {
        campaign_command_add_format(command, OPTION_PARAM, "%s=%s", plan->params[i].name,
                                    plan->params[i].value);
    }
}

static void add_recorded(struct campaign_command *command, const struct campaign_failure *failure)
{
    if (failure && failure->marks) {
        campaign_command_add(command, OPTION_PREEMPT, failure->marks);
    }
    if (failure && failure->inputs) {
        campaign_command_add(command, OPTION_DIGEST, failure->digest);
        campaign_command_add(command, OPTION_INPUTS, failure->inputs);
    }
}

struct campaign_command campaign_command_for_run(const char *name, const struct campaign_plan_options *plan,
                                                 const struct script_scenario *scenario, uint64_t seed)
{
    struct campaign_plan_options own = *campaign_run_options_of(plan, scenario);
    const struct exhaust_trial *trial = exhaust_trial_of(scenario, seed);
    if (trial) {
        own.exhaust = trial->text;
        seed = exhaust_seed_of(scenario, seed);
    }

    struct campaign_command command = {.name = name};
    campaign_command_add_operand(&command, campaign_portable_path(scenario->file));
    campaign_command_add_format(&command, OPTION_SEED, "%" PRIu64, seed);
    bool is_sample = trial && !exhaust_is_whole(scenario);
    campaign_command_add(&command, OPTION_SCENARIO,
                         is_sample ? scenario->exhaust->sampled_scenario : scenario->name);
    campaign_command_add_target(&command, &own);
    campaign_command_add_params(&command, &own);
    return command;
}

struct campaign_command campaign_command_replay(const struct campaign_plan_options *plan,
                                                const struct script_scenario *scenario, uint64_t seed,
                                                const struct campaign_failure *failure)
{
    struct campaign_command command = campaign_command_for_run("replay", plan, scenario, seed);
    if (plan->without) {
        campaign_command_add(&command, OPTION_WITHOUT, plan->without);
    }
    if (plan->branch) {
        campaign_command_add(&command, OPTION_BRANCH, plan->branch);
    }
    add_recorded(&command, failure);
    return command;
}

struct campaign_command campaign_command_copy(const struct campaign_command *command, const char *name)
{
    struct campaign_command copy = {.name = name};
    for (size_t slot = 0; slot < command->count; slot++) {
        campaign_command_add_word(&copy, command->words[slot].option, command->words[slot].value);
    }
    return copy;
}

/* --- reading --- */

bool campaign_word_is(const struct campaign_word *word, enum campaign_option_id id)
{
    return word->option && word->option->id == id;
}

static const struct campaign_word *find_last(const struct campaign_command *command,
                                             enum campaign_option_id id)
{
    for (size_t slot = command->count; slot-- > 0;) {
        if (campaign_word_is(&command->words[slot], id)) {
            return &command->words[slot];
        }
    }
    return NULL;
}

bool campaign_command_has(const struct campaign_command *command, enum campaign_option_id id)
{
    return find_last(command, id) != NULL;
}

bool campaign_command_has_flag(const struct campaign_command *command, uint32_t flags)
{
    for (size_t slot = 0; slot < command->count; slot++) {
        if (command->words[slot].option && (command->words[slot].option->flags & flags)) {
            return true;
        }
    }
    return false;
}

const char *campaign_command_text(const struct campaign_command *command, enum campaign_option_id id)
{
    assert(campaign_option(id)->takes);
    const struct campaign_word *word = find_last(command, id);
    return word ? word->value : NULL;
}

uint64_t campaign_command_number(const struct campaign_command *command, enum campaign_option_id id,
                                 uint64_t usual)
{
    const char *text = campaign_command_text(command, id);
    uint64_t number = 0;
    return text && campaign_text_u64(text, &number) ? number : usual;
}

uint64_t campaign_command_duration(const struct campaign_command *command, enum campaign_option_id id,
                                   uint64_t usual_ns)
{
    const char *text = campaign_command_text(command, id);
    uint64_t duration_ns = 0;
    return text && campaign_text_duration(text, &duration_ns) ? duration_ns : usual_ns;
}

const struct campaign_option *campaign_command_misfit(const struct campaign_command *command,
                                                      const char *name)
{
    for (size_t slot = 0; slot < command->count; slot++) {
        const struct campaign_option *option = command->words[slot].option;
        if (option && option->id != OPTION_SEPARATOR && !campaign_option_is_taken(option, name)) {
            return option;
        }
    }
    return NULL;
}

/* --- removing --- */

void campaign_command_remove_at(struct campaign_command *command, size_t slot)
{
    assert(slot < command->count);
    free(command->words[slot].value);
    command->count--;
    memmove(&command->words[slot], &command->words[slot + 1],
            (command->count - slot) * sizeof command->words[0]);
}

void campaign_command_remove(struct campaign_command *command, enum campaign_option_id id)
{
    for (size_t slot = command->count; slot-- > 0;) {
        if (campaign_word_is(&command->words[slot], id)) {
            campaign_command_remove_at(command, slot);
        }
    }
}

void campaign_command_remove_flagged(struct campaign_command *command, uint32_t flags)
{
    for (size_t slot = command->count; slot-- > 0;) {
        if (command->words[slot].option && (command->words[slot].option->flags & flags)) {
            campaign_command_remove_at(command, slot);
        }
    }
}

void campaign_command_release(struct campaign_command *command)
{
    for (size_t slot = 0; slot < command->count; slot++) {
        free(command->words[slot].value);
    }
    free(command->words);
    *command = (struct campaign_command){.name = command->name};
}

/* --- printing --- */

void campaign_command_print_words(FILE *out, const struct campaign_command *command)
{
    bool has_separator = false;
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        has_separator |= campaign_word_is(word, OPTION_SEPARATOR);
        if (word->option) {
            fprintf(out, " %s", word->option->name);
        }
        if (word->value) {
            fputc(' ', out);
            (word->option || has_separator ? campaign_print_quoted : campaign_print_path)(out, word->value);
        }
    }
}

void campaign_command_print(FILE *out, const struct campaign_command *command)
{
    campaign_print_program(out);
    fprintf(out, " %s", command->name);
    campaign_command_print_words(out, command);
}

char *campaign_command_for_file(const struct campaign_command *command)
{
    struct campaign_text_stream stream;
    campaign_command_print(campaign_text_open(&stream), command);
    return campaign_text_close(&stream);
}

void campaign_print_core(FILE *out, const struct campaign_plan_options *plan)
{
    struct campaign_command command = {0};
    campaign_command_add_target(&command, plan);
    campaign_command_print_words(out, &command);
    campaign_command_release(&command);
}

void campaign_print_replay(FILE *out, const struct campaign_plan_options *plan,
                           const struct script_scenario *scenario, uint64_t seed)
{
    struct campaign_command replay = campaign_command_replay(plan, scenario, seed, NULL);
    campaign_command_print(out, &replay);
    campaign_command_release(&replay);
}
