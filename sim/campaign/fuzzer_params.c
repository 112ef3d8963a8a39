/* A shipped script reads a parameter at its top level, or spells it as the first argument of `param` or a wrapper. Other
 * first arguments pass too, and verdicts/inputs.c refuses them after the runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/fuzzer_params.h"

#include "sim/base/memory.h"
#include "sim/base/nearest.h"
#include "sim/campaign/ignored.h"
#include "sim/campaign/memory.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/params.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/posix_run.h"
#include "sim/world/target/target.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct names {
    char **items;
    size_t count;
};

static bool has_name(const struct names *names, const char *name)
{
    for (size_t slot = 0; slot < names->count; slot++) {
        if (strcmp(names->items[slot], name) == 0) {
            return true;
        }
    }
    return false;
}

static void add_name(struct names *names, const char *name)
{
    if (!has_name(names, name)) {
        names->items = campaign_grow((void *)names->items, names->count, sizeof names->items[0]);
        names->items[names->count++] = sim_copy_text(name);
    }
}

/* The user's driver or description of a cluster may spell a call in any way, so each of its words counts. */
static void add_names_of(struct names *names, const struct script_text *text)
{
    const char *bytes = (const char *)text->bytes.data;
    bool is_shipped = campaign_is_shipped(text->path);
    for (size_t start = 0, end = 0; start < text->bytes.size; start = ++end) {
        while (end < text->bytes.size && (isalnum((unsigned char)bytes[end]) || bytes[end] == '_')) {
            end++;
        }

        bool is_argument = start >= 2 && memcmp(bytes + start - 2, "(\"", 2) == 0 && end < text->bytes.size &&
                           bytes[end] == '"';
        char name[64];
        if (end > start && end - start < sizeof name && (is_argument || !is_shipped)) {
            (void)snprintf(name, sizeof name, "%.*s", (int)(end - start), bytes + start);
            add_name(names, name);
        }
    }
}

static bool runs_shipped_fuzzer(const struct campaign_plan *plan)
{
    bool has_fuzzer = false;
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        const struct script_scenario *scenario = plan->units[slot].scenario;
        if (!campaign_is_shipped(scenario->file)) {
            return false;
        }
        has_fuzzer |= script_scenario_is_fuzzer(scenario);
    }
    return has_fuzzer;
}

/* Only a word can be looked up, and the user's driver may read a name such as "log-level". */
static bool is_word(const char *name)
{
    return name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")] == '\0';
}

bool campaign_fuzzer_params_exist(const struct campaign_plan *plan,
                                  const struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX])
{
    if (options->param_count == 0 || !runs_shipped_fuzzer(plan)) {
        return true;
    }

    static const char *const built_in[] = {"members", "quick", SCRIPT_STEPS_PARAM, SCRIPT_STRICT_NAMES};
    struct names names = {0};
    for (size_t slot = 0; slot < sizeof built_in / sizeof built_in[0]; slot++) {
        add_name(&names, built_in[slot]);
    }
    bool has_users_text = false;
    struct script_text text;
    for (size_t slot = 0; slot < plan->file_count; slot++) {
        const char *name = NULL;
        for (uint32_t place = 0; (name = script_param_name_of(plan->files[slot], place)); place++) {
            add_name(&names, name);
        }
        for (uint32_t place = 0; script_text_of(plan->files[slot], place, &text); place++) {
            add_names_of(&names, &text);
            has_users_text |= !campaign_is_shipped(text.path);
        }
    }

    const bool is_core = !sim_target_can(sim_target_or_default(options->target), SIM_CAN_PROCESSES);
    const char *unknown = NULL;
    for (uint32_t slot = 0; !unknown && slot < options->param_count; slot++) {
        const char *name = options->params[slot].name;
        bool is_option = is_core && script_option_is_for_any_fuzzer(name);
        if (!has_name(&names, name) && !is_option && (is_word(name) || !has_users_text)) {
            unknown = name;
        }
    }
    if (unknown) {
        int size =
            snprintf(error, SCRIPT_TEXT_MAX, "--param: no script uses the parameter \"%.100s\"", unknown);
        const char *nearest = sim_nearest(unknown, (const char *const *)names.items, names.count);
        if (nearest) {
            (void)snprintf(error + size, SCRIPT_TEXT_MAX - (size_t)size, "; did you mean \"%s\"?", nearest);
        }
    }

    for (size_t slot = 0; slot < names.count; slot++) {
        free(names.items[slot]);
    }
    free((void *)names.items);
    return !unknown;
}
