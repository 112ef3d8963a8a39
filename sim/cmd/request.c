/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/request.h"

#include "sim/base/environment.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/run_options.h"
#include "sim/cmd/compose.h"
#include "sim/script/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void add_if(struct report_words *words, const char *option, const char *value)
{
    if (value) {
        report_words_add(words, option, value);
    }
}

void cmd_request_words(const char *command, const struct campaign_options *options, const char *costs,
                       struct report_words *out)
{
    struct campaign_plan_options resolved = options->plan;
    const struct campaign_plan_options *plan = &resolved;
    char text[64];
    char ignored[SCRIPT_TEXT_MAX];
    (void)cmd_compose_resolve(&resolved, ignored); /* So that a command equals what was stored for it. */
    report_words_add(out, "command", command);
    for (uint32_t i = 0; i < plan->path_count; i++) {
        report_words_add(out, "", plan->paths[i]);
    }
    if (plan->has_seeds) {
        (void)snprintf(text, sizeof text, "%" PRIu64 "..%" PRIu64, plan->seed_first, plan->seed_last);
        bool is_one = plan->seed_first == plan->seed_last; /* The largest seed has no valid range. */
        report_words_add(out, is_one ? "--seed" : "--seeds", is_one ? strstr(text, "..") + 2 : text);
    }
    add_if(out, "--filter", plan->filter);
    add_if(out, "--tag", plan->tag);
    for (size_t i = 0; i < sizeof plan->more_tags / sizeof plan->more_tags[0]; i++) {
        add_if(out, "--tag", plan->more_tags[i]);
    }
    add_if(out, "--claim", plan->claim);
    add_if(out, "--scenario", plan->scenario);
    for (const struct campaign_run_option *option = campaign_run_options; option->name; option++) {
        for (size_t i = 0; i < option->capacity; i++) {
            add_if(out, option->name, campaign_run_option_value(option, plan, i));
        }
    }
    for (uint32_t i = 0; i < plan->param_count; i++) {
        size_t size = strlen(plan->params[i].name) + strlen(plan->params[i].value) + 2;
        char *pair = campaign_alloc(size);
        (void)snprintf(pair, size, "%s=%s", plan->params[i].name, plan->params[i].value);
        report_words_add(out, "--param", pair);
        free(pair);
    }
    if (plan->shard_count > 0) {
        (void)snprintf(text, sizeof text, "%u/%u", (unsigned)plan->shard, (unsigned)plan->shard_count);
        report_words_add(out, "--shard", text);
    }
    add_if(out, "--costs", costs);
    if (options->verify) {
        report_words_add(out, "--verify", "");
    }
    if (options->sure_most > 0) {
        (void)snprintf(text, sizeof text, "%" PRIu64, options->sure_most);
        report_words_add(out, "--until-sure", text);
    }
    if (options->time_ns > 0) {
        script_text_duration(options->time_ns, text);
        report_words_add(out, "--time", text);
    }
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

bool cmd_request_is_complete(const struct report_words *given, const struct report_words *stored,
                             char error[REPORT_TEXT_MAX])
{
    for (size_t i = 0; i < stored->count; i++) {
        const struct report_word *word = &stored->items[i];
        /* --server-build is derived from the binaries, and compared once they are open. */
        bool is_implied = strcmp(word->option, "--server-build") == 0 ||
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
