/* The final healing ends all applications, so one that the scenario has just stopped or restarted would have no time
 * to fail. The run therefore continues until the first has exited and the second has stayed up, for SIM_GRACE_NS at
 * most. sim/script/deployment/services.lua awaits the restarts of services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/grace.h"

#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/world/inside.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/services.h"

static struct sim_service_life life_of(const struct sim_machine *app)
{
    return app->world->target->apps->services->life(app->world, app->number);
}

static bool can_fail(const struct sim_machine *app)
{
    return app->is_alive && life_of(app).expected != SIM_FINAL_ANY;
}

static const struct sim_machine *find_stopping(const struct sim_world *world)
{
    for (uint32_t i = 1; i <= world->apps.count; i++) {
        const struct sim_machine *app = sim_machine_at(world, SIM_MACHINES_MAX + i);
        if (app->is_leaving && can_fail(app)) {
            return app;
        }
    }
    return NULL;
}

/* How much longer a restarted application must stay up. */
static uint64_t probation_ns(const struct sim_machine *app)
{
    struct sim_world *world = app->world;
    if (app->number == world->registry) {
        return 0; /* It outlives the scenario. */
    }
    if (app->life < 2 || app->is_leaving || app->as_app.options->service || !can_fail(app) ||
        life_of(app).uptime_ns >= SIM_GRACE_NS) {
        return 0;
    }
    /* Waiting would make the fault last longer than the scenario chose. */
    if (world->target->apps->services->has_lasting_fault(world)) {
        check_fact_waived(world->check, CHECK_FACT_PROCESSES,
                          "the scenario ends with a fault in effect, so %s need not recover", app->name);
        return 0;
    }
    return SIM_GRACE_NS - life_of(app).uptime_ns;
}

uint64_t sim_grace_probation_ns(struct sim_world *world)
{
    uint64_t longest_ns = 0;
    for (uint32_t i = 1; i <= world->apps.count; i++) {
        uint64_t own_ns = probation_ns(sim_machine_at(world, SIM_MACHINES_MAX + i));
        longest_ns = own_ns > longest_ns ? own_ns : longest_ns;
    }
    return longest_ns;
}

bool sim_grace_has_stopping(const struct sim_world *world)
{
    return find_stopping(world) != NULL;
}

/* A job that went down with its member's machine has not failed, but the healing does not start it again. */
static void report_interrupted_jobs(struct sim_world *world)
{
    for (uint32_t i = 1; i <= world->apps.count; i++) {
        const struct sim_machine *app = sim_machine_at(world, SIM_MACHINES_MAX + i);
        const struct sim_app_options *options = app->as_app.options;
        if (options->host == 0 || options->exits.final != SIM_FINAL_COMPLETED || app->is_leaving) {
            continue;
        }
        const struct sim_machine *host = sim_machine_at(world, options->host);
        if (!(host->as_member.ended_apps >> (i - 1) & 1)) {
            continue;
        }
        if (world->options.tolerance_exceeded) {
            check_fact_waived(world->check, CHECK_FACT_PROCESSES,
                              "the scenario's tolerance accepts that %s has not completed", app->name);
        } else {
            check_fact_missing(world->check, CHECK_FACT_PROCESSES,
                               "the job %s went down with %s and has not completed; restart that member "
                               "before the scenario ends",
                               app->name, host->name);
        }
    }
}

void sim_grace_conclude(struct sim_world *world)
{
    const struct sim_machine *stopping = find_stopping(world);
    if (stopping) {
        check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_EXIT, stopping->name, "");
    }
    report_interrupted_jobs(world);
}
