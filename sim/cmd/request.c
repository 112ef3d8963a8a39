/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/request.h"

#include "sim/base/environment.h"
#include "sim/cmd/compose.h"
#include "sim/script/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static void add_if(struct campaign_command *command, enum campaign_option_id id, const char *value)
{
    if (value) {
        campaign_command_add(command, id, value);
    }
}

static void add_each(struct campaign_command *command, enum campaign_option_id id,
                     const char *const values[CAMPAIGN_SELECTORS_MAX])
{
    for (size_t i = 0; i < CAMPAIGN_SELECTORS_MAX; i++) {
        add_if(command, id, values[i]);
    }
}

static void add_seeds(struct campaign_command *command, struct campaign_seed_range range)
{
    if (range.first == range.last) { /* The largest seed has no valid range. */
        campaign_command_add_format(command, OPTION_SEED, "%" PRIu64, range.first);
    } else {
        campaign_command_add_format(command, OPTION_SEEDS, "%" PRIu64 "..%" PRIu64, range.first, range.last);
    }
}

static void add_selection(struct campaign_command *command, const struct campaign_plan_options *plan)
{
    for (uint32_t i = 0; i < plan->path_count; i++) {
        campaign_command_add_operand(command, plan->paths[i]);
    }
    if (plan->has_seeds) {
        add_seeds(command, (struct campaign_seed_range){plan->seed_first, plan->seed_last});
    }
    for (uint32_t i = 0; i < plan->more_seed_count; i++) {
        add_seeds(command, plan->more_seeds[i]);
    }

    add_each(command, OPTION_FILTER, plan->filters);
    add_each(command, OPTION_TAG, plan->tags);
    add_each(command, OPTION_CLAIM, plan->claims);
    add_each(command, OPTION_SCENARIO, plan->scenarios);
}

static struct campaign_command canonical_command(const char *name, const struct campaign_options *options,
                                                 const char *costs)
{
    struct campaign_plan_options plan = options->plan;
    char ignored[SCRIPT_TEXT_MAX];
    (void)cmd_compose_resolve(&plan, ignored); /* A command must equal what was stored for it. */

    struct campaign_command command = {.name = name};
    add_selection(&command, &plan);
    campaign_command_add_target(&command, &plan);
    campaign_command_add_params(&command, &plan);
    if (plan.shard_count > 0) {
        campaign_command_add_format(&command, OPTION_SHARD, "%" PRIu32 "/%" PRIu32, plan.shard,
                                    plan.shard_count);
    }
    add_if(&command, OPTION_COSTS, costs);
    add_if(&command, OPTION_VERIFY, options->verify ? "" : NULL);
    if (options->sure_most > 0) {
        campaign_command_add_format(&command, OPTION_UNTIL_SURE, "%" PRIu64, options->sure_most);
    }
    if (options->time_ns > 0) {
        char text[64];
        script_text_duration(options->time_ns, text);
        campaign_command_add(&command, OPTION_TIME, text);
    }
    for (size_t i = 0; options->memory_options && i < options->memory_options->count; i++) {
        const struct campaign_word *word = &options->memory_options->words[i];
        campaign_command_add_word(&command, word->option, word->value);
    }
    return command;
}

void cmd_request_words(const char *command, const struct campaign_options *options, const char *costs,
                       struct report_words *out)
{
    struct campaign_command canonical = canonical_command(command, options, costs);
    report_words_add(out, "command", command);
    for (const struct campaign_word *word = canonical.words; word < canonical.words + canonical.count;
         word++) {
        report_words_add(out, word->option ? word->option->name : "", word->value ? word->value : "");
    }
    campaign_command_release(&canonical);
}

bool cmd_request_resume(const struct report_words *stored, const struct campaign_command *given,
                        struct campaign_command *out)
{
    *out = (struct campaign_command){.name = given->name};
    for (const struct report_word *word = stored->items; word < stored->items + stored->count; word++) {
        const struct campaign_option *option = campaign_option_named(word->option);
        if (option || word->option[0] == '\0') {
            campaign_command_add_word(out, option, word->value);
        } else if (strcmp(word->option, "command") != 0) {
            fprintf(stderr, "faultline %s: the results file has the unknown option %s\n", given->name,
                    word->option);
            return false;
        }
    }

    add_if(out, OPTION_TIME, campaign_command_text(given, OPTION_TIME));
    return true;
}

/* The option's next value from `*at` on, or NULL. */
static const char *next(const struct report_words *words, const char *option, size_t *at)
{
    while (*at < words->count) {
        const struct report_word *word = &words->items[(*at)++];
        if (strcmp(word->option, option) == 0) {
            return word->value;
        }
    }
    return NULL;
}

static bool has(const struct report_words *words, const struct report_word *wanted)
{
    size_t at = 0;
    for (const char *value = next(words, wanted->option, &at); value;
         value = next(words, wanted->option, &at)) {
        /* A resume may change the time budget. */
        if (strcmp(value, wanted->value) == 0 || strcmp(wanted->option, "--time") == 0) {
            return true;
        }
    }
    return false;
}

static size_t count(const struct report_words *words, const char *option)
{
    size_t found = 0;
    for (size_t at = 0; next(words, option, &at);) {
        found++;
    }
    return found;
}

/* Without a value, which the files of version 0.4.0 took from the environment. */
static bool refuse_variable(const char *setting, char error[REPORT_TEXT_MAX])
{
    (void)snprintf(error, REPORT_TEXT_MAX,
                   "the campaign in the results file was started with another setting of the variable %.*s",
                   (int)sim_setting_name_size(setting), setting);
    return false;
}

bool cmd_request_agrees(const struct report_words *given, const struct report_words *stored,
                        char error[REPORT_TEXT_MAX])
{
    for (size_t i = 0; i < given->count; i++) {
        const struct report_word *word = &given->items[i];
        if (!has(stored, word)) {
            if (strcmp(word->option, "--env") == 0) {
                return refuse_variable(word->value, error);
            }
            size_t at = 0;
            const char *before = next(stored, word->option, &at);
            (void)snprintf(
                error, REPORT_TEXT_MAX,
                "%s%sfound \"%.150s\", expected %s%.150s%s: the results file belongs to another campaign",
                word->option, word->option[0] == '\0' ? "" : ": ", word->value, before ? "\"" : "nothing",
                before ? before : "", before ? "\"" : "");
            return false;
        }
    }
    if (count(given, "") > 0 && count(given, "") != count(stored, "")) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "found %zu paths, expected all %zu of the stored campaign, or none", count(given, ""),
                       count(stored, ""));
        return false;
    }
    return true;
}

static bool is_derived(const struct report_word *word, const char *const *derived_params)
{
    const struct campaign_option *option = campaign_option_named(word->option);
    for (const char *const *name = derived_params; option && option->id == OPTION_PARAM && name && *name;
         name++) {
        if (strcspn(word->value, "=") == strlen(*name) && strncmp(word->value, *name, strlen(*name)) == 0) {
            return true;
        }
    }
    return false;
}

bool cmd_request_is_complete(const struct report_words *given, const struct report_words *stored,
                             const char *const *derived_params, char error[REPORT_TEXT_MAX])
{
    for (size_t i = 0; i < stored->count; i++) {
        const struct report_word *word = &stored->items[i];
        /* --server-build is derived from the binaries, and compared once they are open. */
        bool is_implied = strcmp(word->option, "--server-build") == 0 || is_derived(word, derived_params) ||
                          (strcmp(word->option, "--env") == 0 && cmd_compose_is_in_environment(word->value));
        if (!has(given, word) && !is_implied) {
            if (strcmp(word->option, "--env") == 0) {
                return refuse_variable(word->value, error);
            }
            (void)snprintf(error, REPORT_TEXT_MAX,
                           "the campaign in the results file was started with %s%s%.300s", word->option,
                           word->option[0] != '\0' && word->value[0] != '\0' ? " " : "", word->value);
            return false;
        }
    }
    return true;
}
