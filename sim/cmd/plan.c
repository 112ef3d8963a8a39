/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/plan.h"

#include "sim/campaign/run_options.h"
#include "sim/campaign/selection.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/cmd/cluster_files.h"
#include "sim/cmd/compose.h"
#include "sim/cmd/recorded.h"
#include "sim/cmd/shard.h"
#include "sim/script/diagnostics/warnings.h"
#include "sim/script/faults/fuzz.h"

#include <stdio.h>
#include <string.h>

static bool set_filter(void *target, const char *value)
{
    return campaign_selector_add(((struct cmd_plan *)target)->options.filters, value);
}

static bool set_tag(void *target, const char *value)
{
    return campaign_selector_add(((struct cmd_plan *)target)->options.tags, value);
}

static bool set_claim(void *target, const char *value)
{
    return campaign_selector_add(((struct cmd_plan *)target)->options.claims, value);
}

static bool set_scenario(void *target, const char *value)
{
    return campaign_selector_add(((struct cmd_plan *)target)->options.scenarios, value);
}

static bool set_param(void *target, const char *value)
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

static bool set_seed(void *target, const char *value)
{
    uint64_t seed;
    return campaign_text_u64(value, &seed) &&
           campaign_seeds_add(&((struct cmd_plan *)target)->options, (struct campaign_seed_range){seed, seed});
}

static bool set_seeds(void *target, const char *value)
{
    struct campaign_seed_range range;
    return campaign_text_seeds(value, &range.first, &range.last) &&
           campaign_seeds_add(&((struct cmd_plan *)target)->options, range);
}

static bool set_shard(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->shard_auto = cmd_shard_is_auto(value) ? value : NULL;
    return plan->shard_auto || campaign_text_shard(value, &plan->options.shard, &plan->options.shard_count);
}

static bool set_costs(void *target, const char *value)
{
    struct cmd_plan *plan = target;
    plan->costs_path = value;
    return true;
}

static bool set_seed_time(void *target, const char *value)
{
    return campaign_seed_time_read(value, &((struct cmd_plan *)target)->seed_ns);
}

static bool set_faults(void *target, const char *value)
{
    ((struct cmd_plan *)target)->options.faults = value;
    return script_fuzz_is_list(value);
}

static bool set_cluster(void *target, const char *value)
{
    return cmd_cluster_files_add(&((struct cmd_plan *)target)->options, value);
}

static bool set_server_config(void *target, const char *value)
{
    struct campaign_plan_options *options = &((struct cmd_plan *)target)->options;
    bool is_from_cluster = options->cluster[0] && options->server_config && strcmp(options->server_config, value) == 0;
    return is_from_cluster || campaign_run_option_add(campaign_option(OPTION_SERVER_CONFIG), options, value);
}

/* An option that changes a run needs no setter if its field takes the values as they are. */
static const struct cmd_setter setters[] = {
    {OPTION_SEEDS, set_seeds},
    {OPTION_SEED, set_seed},
    {OPTION_FILTER, set_filter},
    {OPTION_TAG, set_tag},
    {OPTION_CLAIM, set_claim},
    {OPTION_SCENARIO, set_scenario},
    {OPTION_PARAM, set_param},
    {OPTION_CLUSTER, set_cluster},
    {OPTION_SERVER_CONFIG, set_server_config},
    {OPTION_COMPOSE, cmd_compose_set_file},
    {OPTION_ENV, cmd_compose_set_variable},
    {OPTION_CLUSTER_DOMAIN, cmd_compose_set_domain},
    {OPTION_FAULTS, set_faults},
    {OPTION_PREEMPT, cmd_recorded_set_marks},
    {OPTION_DIGEST, cmd_recorded_set_digest},
    {OPTION_INPUTS, cmd_recorded_set_inputs},
    {OPTION_SEED_TIME, set_seed_time},
    {OPTION_SHARD, set_shard},
    {OPTION_COSTS, set_costs},
    {0},
};

bool cmd_plan_set(struct cmd_plan *plan, enum campaign_option_id id, const char *value)
{
    const struct cmd_setter *setter = cmd_setter_of(setters, id);
    if (setter) {
        return setter->set(plan, value);
    }

    const struct campaign_option *option = campaign_option(id);
    return !(option->flags & OPTION_CHANGES_RUN) || campaign_run_option_add(option, &plan->options, value ? value : "");
}

bool cmd_plan_read(struct cmd_plan *plan, const struct campaign_command *command, const struct cmd_setter *own)
{
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        if (!word->option) {
            continue;
        }

        const struct cmd_setter *setter = cmd_setter_of(own, word->option->id);
        if (setter ? !setter->set(plan, word->value) : !cmd_plan_set(plan, word->option->id, word->value)) {
            return cmd_refuse(command, word);
        }
    }
    return true;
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
    if (plan->is_too_short_for_snapshots) {
        fputs("faultline: warning: snapshots not tested: that needs ten seeds or more\n", stderr);
    }

    const struct script_file *last = NULL;
    for (size_t i = 0; i < plan->unit_count; i++) {
        if (plan->units[i].file != last) {
            last = plan->units[i].file;
            script_doubt(last, stderr);
        }
    }
}
