/* The final healing ends all applications, so one that the scenario has just stopped or restarted would have no time
 * to fail. The run therefore continues until the first has exited and the second has stayed up, for SIM_GRACE_NS at
 * most. sim/script/deployment/services.lua awaits the restarts of services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/grace.h"

#include "sim/check/verdict.h"
#include "sim/world/client/load.h"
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

/* Its event makes the run take a step at a deadline. */
static void wake(void *context)
{
    (void)context;
}

static void begin(struct sim_grace *grace, struct sim_world *world)
{
    grace->stop_deadline_ns = world->now_ns + SIM_GRACE_NS;
    for (uint32_t i = 1; i <= world->apps.count; i++) {
        uint64_t deadline_ns = world->now_ns + probation_ns(sim_machine_at(world, SIM_MACHINES_MAX + i));
        if (deadline_ns > grace->restart_deadline_ns) {
            grace->restart_deadline_ns = deadline_ns;
        }
    }
    if (grace->restart_deadline_ns > world->now_ns) {
        sim_loads_stop_all(world);
        (void)sim_world_at(world, grace->restart_deadline_ns, wake, NULL);
    }
    if (find_stopping(world)) {
        sim_loads_stop_all(world);
        (void)sim_world_at(world, grace->stop_deadline_ns, wake, NULL);
    }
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

bool sim_grace_is_over(struct sim_grace *grace, struct sim_world *world)
{
    if (grace->is_over) {
        return true;
    }
    if (grace->stop_deadline_ns == 0) {
        begin(grace, world);
    }
    const struct sim_machine *stopping = find_stopping(world);
    if (world->now_ns < grace->restart_deadline_ns || (stopping && world->now_ns < grace->stop_deadline_ns)) {
        return false;
    }
    if (stopping) {
        check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                    "%s was asked to stop but still ran at the end, so its exit is unchecked",
                    stopping->name);
    }
    report_interrupted_jobs(world);
    grace->is_over = true;
    return true;
}
