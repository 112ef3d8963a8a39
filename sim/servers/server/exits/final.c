/* Compares the state in which a run leaves each member, application and service with the expected one.
 *
 * The table has decided every exit when it happened, so a machine that is down was ended by the scenario, has an excuse
 * that the report shows, or has completed. Two questions remain for the end of the run, since a scenario may restart a
 * process at any time: may one that has completed stay down, and has each job completed?
 *
 *     expected      still runs    has completed
 *     running       shown         violation
 *     completed     violation     shown
 *     any           shown         shown
 *     undeclared    shown         taken for a job, unless it gave up after a restart
 *
 * Health checks and restart loops take time to observe, so sim/script/deployment/services.lua has awaited those. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/containers/services.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#define DECLARE_JOB "if it is a one-time job, give it x-faultline: {exits: {final: completed}}"

const struct sim_exit_messages *server_declared_exits(const struct server_node *node)
{
    if (node->machine->role == SIM_ROLE_APPLICATION) {
        return &node->machine->as_app.options->exits;
    }
    return &node->server->driver->exits;
}

enum sim_final_state server_expected_state(const struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    if (server_declared_exits(node)->final != SIM_FINAL_UNDECLARED) {
        return server_declared_exits(node)->final;
    }
    if (machine->role == SIM_ROLE_APPLICATION && machine->as_app.options->may_exit) {
        return SIM_FINAL_ANY;
    }
    /* A job may inherit a health check from a server's image, but it never passes that. */
    if (server_service_of(machine) && !sim_is_member(machine) && !node->history.was_healthy) {
        return SIM_FINAL_UNDECLARED;
    }
    return SIM_FINAL_RUNNING;
}

static struct check_finding *new_finding(const struct server_node *node, const char *rule)
{
    struct check_finding *finding =
        check_finding_new(CHECK_ASSERTION, node->world->now_ns, node->machine->number, rule);
    finding->subject = check_finding_text(finding, "%s", node->machine->name);
    return finding;
}

static void report(struct sim_world *world, struct check_finding *take_finding)
{
    if (!world->options.tolerance_exceeded) {
        check_report(world->check, take_finding);
        return;
    }
    check_fact_waived(world->check, CHECK_FACT_PROCESSES, "the scenario's tolerance accepts that %s %s",
                      take_finding->subject, take_finding->rule);
    check_finding_free(take_finding);
}

static void report_completed_server(struct server_node *node)
{
    struct server_exit exit = {.node = node};
    struct check_finding *finding = new_finding(node, "is not healthy, because it has exited for good");
    server_exit_take_status(&exit, node->last_line);
    finding->message = check_finding_text(finding, "%s", exit.words.whole);
    check_finding_time(finding, "exited_at", node->evidence.ended_ns);
    check_finding_note(finding, DECLARE_JOB);
    report(node->world, finding);
}

static bool lists_as_voter(const struct server_node *member, const struct sim_machine *service)
{
    const struct wire_response *list = &member->member_list->response;
    for (uint32_t i = 0; i < list->member_count; i++) {
        char url[300];
        char host[256];
        (void)server_printable(list->members[i].peer_url, url, sizeof url);
        if (!list->members[i].is_learner && sscanf(url, "%*[a-z]://%255[^:]", host) == 1 &&
            server_service_look_up(member->machine, service, host) != 0) {
            return true;
        }
    }
    return false;
}

/* One member's list may lag behind a removal, so all that are known must agree. */
static bool is_voter(const struct server_node *node)
{
    bool is_listed = false;
    for (uint32_t number = 1; node->server->members && number <= node->world->member_count; number++) {
        const struct server_node *member = node->world->machines[number]->target_state;
        if (member->member_list && !lists_as_voter(member, node->machine)) {
            return false;
        }
        is_listed |= member->member_list != NULL;
    }
    return is_listed;
}

static void report_absent_voter(const struct server_node *node)
{
    struct check_finding *finding = new_finding(node, "is a voter of the cluster, but has exited for good");
    char place[SERVICE_PLACE_MAX];
    check_finding_note(finding, "%s: %s exited with status 0", service_short_place(node, NULL, place),
                       node->machine->name);
    report(node->world, finding);
}

/* A job that resumes its work and a server that finds its old lock file both exit early, and nothing tells them apart. */
static void check_presumed_job(const struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    uint64_t uptime_ns = node->evidence.ended_ns - node->evidence.started_ns;
    if (server_service_of(machine) && is_voter(node)) {
        report_absent_voter(node);
    } else if (uptime_ns < node->history.interrupted_ns / 2 && !node->world->options.tolerance_exceeded) {
        check_fact_missing(
            node->world->check, CHECK_FACT_PROCESSES,
            "the service %s exited with status 0 soon after a restart, and stays down; " DECLARE_JOB
            ", and otherwise final: running or a health check",
            machine->name);
    } else {
        check_skipped(node->world->check, CHECK_EVIDENCE_SKIPPED_FINAL_STATE, machine->name, "");
    }
}

static void check_machine(struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    const struct server_service *service = server_service_of(machine);
    enum sim_final_state expected = server_expected_state(node);
    assert(!node->has_exited);
    if (service && server_service_always_restarts(service)) {
        return;
    }
    if (node->evidence.has_completed && expected == SIM_FINAL_RUNNING) {
        assert(service); /* For any other process, that exit was a finding. */
        report_completed_server(node);
    } else if (node->evidence.has_completed && expected == SIM_FINAL_UNDECLARED) {
        check_presumed_job(node);
    } else if (node->evidence.has_outlived_scenario && expected == SIM_FINAL_COMPLETED &&
               !machine->is_leaving && !check_first_known(node->world->check)) {
        /* After a known finding, the script may have ended before it gave the job its time. */
        report(node->world, new_finding(node, "has not completed by the end of the scenario"));
    }
}

void server_check_final_states(struct sim_world *world)
{
    if (!world->is_settled) {
        return; /* The run was cut short. */
    }
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        bool has_process = sim_is_member(machine) || machine->role == SIM_ROLE_APPLICATION;
        if (has_process && machine->has_started && machine->target_state) {
            check_machine(machine->target_state);
        }
    }
    check_fact_shown(world->check, CHECK_FACT_PROCESSES);
}
