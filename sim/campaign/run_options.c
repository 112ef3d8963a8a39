/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/run_options.h"

#include <assert.h>
#include <string.h>

const struct campaign_option *campaign_run_option_named(const char *name)
{
    const struct campaign_option *option = campaign_option_named(name);
    return option && (option->flags & OPTION_CHANGES_RUN) ? option : NULL;
}

const char *campaign_run_option_value(const struct campaign_option *option,
                                      const struct campaign_plan_options *plan, size_t slot)
{
    const char *const *values = (const void *)((const char *)plan + option->offset);
    return slot < option->capacity ? values[slot] : NULL;
}

bool campaign_run_option_add(const struct campaign_option *option, struct campaign_plan_options *plan,
                             const char *value)
{
    assert(option->flags & OPTION_CHANGES_RUN);
    const char **values = (void *)((char *)plan + option->offset);
    bool replaces = option->merge == MERGE_ONCE; /* The parser has refused a second value of the user's. */
    for (size_t slot = 0; slot < option->capacity; slot++) {
        if (!values[slot] || replaces) {
            values[slot] = value;
            return true;
        }
    }
    return false;
}

void campaign_run_options_clear(struct campaign_plan_options *plan)
{
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        const struct campaign_option *option = campaign_option(id);
        memset((char *)plan + option->offset, 0, option->capacity * sizeof(const char *));
    }
}

const struct campaign_plan_options *campaign_run_options_of(const struct campaign_plan_options *plan,
                                                            const struct script_scenario *scenario)
{
    for (size_t i = 0; i < plan->by_scenario_count; i++) {
        const struct campaign_plan_options *own = &plan->by_scenario[i];
        if (strcmp(own->scenarios[0], scenario->name) == 0 && strcmp(own->paths[0], scenario->file) == 0) {
            return own;
        }
    }
    return plan;
}
