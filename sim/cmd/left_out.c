/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/campaign/plan.h"
#include "sim/script/run/posix_run.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/world/target/hooks.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <string.h>

/* Strict names matter most for compactions and first starts, so asking for them must not leave those out. */
bool cmd_has_own_parameters(const struct campaign_plan_options *plan)
{
    for (uint32_t i = 0; i < plan->param_count; i++) {
        if (strcmp(plan->params[i].name, SCRIPT_STRICT_NAMES) != 0) {
            return true;
        }
    }
    return false;
}

/* The first option that gives the campaign another subject, or that selects scenarios; or NULL. */
static const char *find_narrowing_option(const struct campaign_plan_options *options)
{
    const struct {
        const char *name;
        bool is_given;
    } candidates[] = {
        {"--param", cmd_has_own_parameters(options)},
        {"--faults", options->faults && strcmp(options->faults, "all") != 0},
        {"--cluster", options->cluster[0] != NULL},
        {"--native", options->native != NULL},
        {"--plant", options->plant != NULL},
        {"--exhaust", options->exhaust != NULL},
        {"--scenario", options->scenarios[0] != NULL},
        {"--filter", options->filters[0] != NULL},
    };
    for (size_t slot = 0; slot < sizeof candidates / sizeof candidates[0]; slot++) {
        if (candidates[slot].is_given) {
            return candidates[slot].name;
        }
    }
    return NULL;
}

static bool plans_scenario(const struct campaign_plan *plan, const char *name)
{
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        if (strcmp(plan->units[slot].scenario->name, name) == 0) {
            return true;
        }
    }
    return false;
}

void cmd_note_left_out(const struct campaign_plan_options *options, const struct campaign_plan *plan,
                       bool has_episodes)
{
    const struct sim_target *target = options->target;
    const char *option = find_narrowing_option(options);
    if (!option || target->deployment || (target->hooks && target->hooks->continue_first_boot)) {
        return;
    }

    bool is_long =
        !options->has_seeds || options->seed_last - options->seed_first >= CAMPAIGN_ADDING_SEEDS_MIN - 1;
    bool has_snapshots = target->hooks && sim_target_can(target, SIM_CAN_REGISTERS) &&
                         !sim_target_can(target, SIM_CAN_REVISIONS);
    const struct {
        const char *name;
        bool is_usual;
    } added[] = {
        {CAMPAIGN_SNAPSHOTS_NAME, is_long && has_snapshots},
        {CAMPAIGN_MEMBERSHIP_NAME, is_long && has_snapshots && sim_target_can(target, SIM_CAN_CHANGE)},
        {CAMPAIGN_FIRST_START_NAME CAMPAIGN_SAMPLE_SUFFIX, is_long && sim_target_can(target, SIM_CAN_CRASH)},
        {CAMPAIGN_EPISODES_NAME, is_long && has_episodes},
        {CAMPAIGN_FIRST_BOOT_NAME, driver_has_suspect_boot(target)},
    };

    size_t count = 0;
    for (size_t slot = 0; slot < sizeof added / sizeof added[0]; slot++) {
        if (!added[slot].is_usual || plans_scenario(plan, added[slot].name)) {
            continue;
        }
        if (count++ == 0) {
            fprintf(stderr, "faultline: %s leaves out \"%s\"", option, added[slot].name);
        } else {
            fprintf(stderr, " and \"%s\"", added[slot].name);
        }
    }
    if (count > 0) {
        fputc('\n', stderr);
    }
}
