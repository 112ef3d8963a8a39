/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/dry_run.h"

#include "sim/campaign/campaign.h"
#include "sim/check/evidence.h"
#include "sim/cmd/compose.h"
#include "sim/cmd/plan.h"
#include "sim/script/run/inputs.h"
#include "sim/servers/drivers/drivers.h"

#include <stdio.h>
#include <string.h>

static void add_compose_file(struct cmd_dry_run *dry_run, const char *scenario_file, const char *name)
{
    char path[SCRIPT_TEXT_MAX];
    const char *slash = strrchr(scenario_file, '/');
    int folder_size = slash ? (int)(slash - scenario_file) + 1 : 0;
    (void)snprintf(path, sizeof path, "%.*s%s", folder_size, scenario_file, name);
    if (dry_run->compose[0][0] == '\0') {
        memcpy(dry_run->compose[0], path, sizeof path);
    } else if (dry_run->compose[1][0] == '\0' && !cmd_is_same_file(dry_run->compose[0], path)) {
        memcpy(dry_run->compose[1], path, sizeof path);
    }
}

static void on_run(void *context, const struct campaign_unit *unit, uint64_t seed,
                   const struct campaign_result *result)
{
    struct cmd_dry_run *dry_run = context;
    const struct script_outcome *outcome = &result->outcome;
    (void)seed;
    struct check_evidence_reader reader = {.limits = outcome->limits, .limit_count = outcome->limit_count};
    while (check_evidence_next(&reader, CHECK_EVIDENCE_WANTS_COMPOSE)) {
        add_compose_file(dry_run, unit->scenario->file, reader.evidence.subject);
    }
    dry_run->wants_faults |=
        check_evidence_is_in(outcome->limits, outcome->limit_count, CHECK_EVIDENCE_WANTS_FAULTS, NULL);
    if (dry_run->error[0] == '\0' && outcome->verdict != SCRIPT_INAPPLICABLE) {
        (void)snprintf(dry_run->error, sizeof dry_run->error, "%s",
                       outcome->verdict == SCRIPT_VIOLATED ? outcome->violation.sentence : outcome->error);
    }
}

void cmd_make_dry_run(const struct campaign_plan_options *options, struct cmd_dry_run *out)
{
    struct campaign_options dry_run = {.plan = *options, .jobs = 1, .context = out, .run_done = on_run};
    struct campaign_plan_options *plan = &dry_run.plan;
    *out = (struct cmd_dry_run){0};
    if (!plan->server) {
        plan->server = SERVER_NONE;
    }
    if (!plan->has_seeds) {
        plan->has_seeds = true;
        plan->seed_first = 1;
    }
    plan->seed_last = plan->seed_first;
    plan->is_endless = false;
    plan->shard = plan->shard_count = 0; /* All shards must come to the same options. */

    char why[SERVER_ERROR_MAX] = "--server: found no such driver";
    struct server_options server = cmd_server_options(plan);
    struct sim_target *target = server.name ? server_open(&driver_products, &server, why) : NULL;
    if (!target) {
        (void)snprintf(out->error, sizeof out->error, "%.1000s", why);
        return;
    }
    target->is_trial = true;
    target->choices.faults = plan->faults;
    plan->target = target;
    struct campaign campaign;
    char error[SCRIPT_TEXT_MAX];
    if (campaign_run(&campaign, &dry_run, error)) {
        campaign_release(&campaign);
    } else {
        memcpy(out->error, error, sizeof error);
    }
    sim_target_close(target);
}
