/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/plan.h"

#include "sim/campaign/text.h"
#include "sim/cmd/shard.h"
#include "sim/script/diagnostics/warnings.h"

#include <stdio.h>
#include <string.h>

bool cmd_plan_set_filter(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->options.filter = value;
    return true;
}

bool cmd_plan_set_tag(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    struct campaign_plan_options *options = &plan->options;
    if (!options->tag || strcmp(options->tag, value) == 0) {
        options->tag = value;
        return true;
    }
    for (size_t i = 0; i < sizeof options->more_tags / sizeof options->more_tags[0]; i++) {
        if (!options->more_tags[i] || strcmp(options->more_tags[i], value) == 0) {
            options->more_tags[i] = value;
            return true;
        }
    }
    return false;
}

bool cmd_plan_set_claim(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->options.claim = value;
    return true;
}

bool cmd_plan_set_scenario(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->options.scenario = value;
    return true;
}

bool cmd_plan_set_param(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    uint32_t slot = plan->options.param_count;
    const char *equals = strchr(value, '=');
    size_t size = equals ? (size_t)(equals - value) : 0;
    if (size == 0 || size >= sizeof plan->names[0] || slot == CMD_PARAMS_MAX) {
        return false;
    }
    memcpy(plan->names[slot], value, size);
    plan->names[slot][size] = '\0';
    plan->params[slot] = (struct script_param){.name = plan->names[slot], .value = equals + 1};
    plan->options.params = plan->params;
    plan->options.param_count = slot + 1;
    return true;
}

bool cmd_plan_set_seed(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    if (!campaign_text_u64(value, &plan->options.seed_first)) {
        return false;
    }
    plan->options.seed_last = plan->options.seed_first;
    plan->options.has_seeds = true;
    return true;
}

bool cmd_plan_set_seeds(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    if (!campaign_text_seeds(value, &plan->options.seed_first, &plan->options.seed_last)) {
        return false;
    }
    plan->options.has_seeds = true;
    return true;
}

bool cmd_plan_set_core(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->options.core = value;
    return value[0] != '\0';
}

bool cmd_plan_set_core_options(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->options.core_options = value;
    return true;
}

bool cmd_plan_set_shard(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->shard_auto = cmd_shard_is_auto(value) ? value : NULL;
    return plan->shard_auto || campaign_text_shard(value, &plan->options.shard, &plan->options.shard_count);
}

bool cmd_plan_set_costs(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->costs_path = value;
    return value[0] != '\0';
}

bool cmd_plan_find_shard(struct cmd_plan *plan, const char *command)
{
    char error[CMD_SHARD_ERROR_MAX];
    if (plan->shard_auto &&
        !cmd_shard_auto(plan->shard_auto, &plan->options.shard, &plan->options.shard_count, error)) {
        fprintf(stderr, "faultline %s: --shard %s: %s\n", command, plan->shard_auto, error);
        return false;
    }
    if (plan->costs_path && plan->costs.count == 0 &&
        !report_costs_read(plan->costs_path, &plan->costs, error)) {
        fprintf(stderr, "faultline %s: --costs %s\n", command, error);
        return false;
    }
    plan->options.costs = plan->costs.items;
    plan->options.cost_count = plan->costs.count;
    return true;
}

void cmd_plan_doubt(const struct campaign_plan *plan)
{
    if (plan->unused_tag) {
        fprintf(stderr, "faultline: warning: --tag: no scenario matches \"%s\"\n", plan->unused_tag);
    }

    const struct script_file *last = NULL;
    for (size_t i = 0; i < plan->unit_count; i++) {
        if (plan->units[i].file != last) {
            last = plan->units[i].file;
            script_doubt(last, stderr);
        }
    }
}
