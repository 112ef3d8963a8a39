/* Finds the members by a first boot, in which every service is an application and nothing is checked.
 *
 * No scenario exists yet, since its cluster depends on the result. This file therefore does the little of Compose that
 * a first start needs: dependencies, the health checks that they await, and restarts. The boot ends as soon as every
 * service has shown what it is, which is at once if each has the server as its command. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/members/members.h"

#include "sim/base/budget.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/contacts.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/host/functions.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ROUND_NS SERVER_SECOND
#define BOOT_NS (300 * SERVER_SECOND)
#define SCRIPT_NS (30 * SERVER_SECOND) /* For an entry script to reach the server. */
#define CHILD_NS (3 * SERVER_SECOND)   /* An entry script may first run a temporary server, to set it up. */

enum { START_COUNT_MAX = 20 };

struct candidate {
    struct sim_machine *machine;
    struct server_found found;
    int server_pid; /* 0 until it has executed the server. */
    uint64_t started_ns;
    uint64_t executed_ns;
    bool is_being_checked;
    bool is_healthy;
};

struct server_survey {
    struct server server; /* Without a driver. It borrows the project. */
    struct sim_world *world;
    server_recogniser recognise;
    void *context;
    struct candidate candidates[SIM_APPS_MAX]; /* By service. */
    bool is_round_over;
};

static enum deployment_role role_of(const struct candidate *candidate)
{
    return candidate->found.service->spec->role;
}

static bool is_excluded(const struct candidate *candidate)
{
    return role_of(candidate) == DEPLOYMENT_APPLICATION ||
           candidate->found.service->options.exits.final == SIM_FINAL_COMPLETED;
}

void server_survey_see(struct server_node *node, const struct linux_execution *execution)
{
    struct server_survey *survey = node->server->survey;
    struct candidate *candidate =
        &survey->candidates[server_service_of(node->machine) - survey->server.project->services];
    struct server_found *found = &candidate->found;
    struct server_settings settings;
    server_settings_init(&settings);
    if (is_excluded(candidate) || !survey->recognise(survey->context, node, execution, &settings)) {
        return;
    }
    found->settings = settings;
    (void)snprintf(found->program, sizeof found->program, "%s", execution->program);
    (void)snprintf(found->host_path, sizeof found->host_path, "%s", execution->host_path);
    candidate->server_pid = execution->pid;
    candidate->executed_ns = node->world->now_ns;
}

static void on_health(void *context, int status)
{
    struct candidate *candidate = context;
    candidate->is_being_checked = false;
    candidate->is_healthy = status == 0;
}

static bool has_completed(const struct candidate *candidate)
{
    const struct sim_machine *machine = candidate->machine;
    return machine->has_started && !machine->is_alive && machine->as_app.status == 0;
}

static bool is_met(struct server_survey *survey, const struct deployment_dependency *dependency)
{
    struct candidate *other = survey->candidates;
    while (strcmp(other->found.service->name, dependency->container) != 0) {
        other++;
    }
    if (dependency->condition == DEPLOYMENT_COMPLETED) {
        return has_completed(other);
    }
    if (dependency->condition == DEPLOYMENT_STARTED) {
        return other->machine->has_started;
    }
    if (other->machine->is_alive && !other->is_healthy && !other->is_being_checked) {
        const struct sim_service_command check = {.machine = other->machine->number,
                                                  .done = on_health,
                                                  .context = other};
        other->is_being_checked = service_run_command(survey->world, &check) == NULL;
    }
    return other->is_healthy;
}

static void start_if_due(struct server_survey *survey, struct candidate *candidate)
{
    const struct server_service *service = candidate->found.service;
    if (candidate->machine->is_alive) {
        return;
    }
    if (!candidate->machine->has_started) {
        for (size_t i = 0; i < service->spec->dependency_count; i++) {
            if (!is_met(survey, &service->spec->dependencies[i])) {
                return;
            }
        }
        candidate->started_ns = survey->world->now_ns;
    } else if (has_completed(candidate) || !server_service_restarts(service)) {
        return;
    }
    (void)sim_member_start(survey->world, candidate->machine->number, NULL);
}

static bool runs_server(const struct candidate *candidate)
{
    const struct server_settings *settings = &candidate->found.settings;
    if (candidate->server_pid == 0) {
        return false;
    }
    if (!settings->must_listen || role_of(candidate) == DEPLOYMENT_MEMBER) {
        return true;
    }
    return linux_kernel_is_listening(server_node_of(candidate->machine)->kernel, settings->client_port);
}

static bool has_member(const struct server_survey *survey)
{
    for (uint32_t slot = 0; slot < survey->server.project->count; slot++) {
        if (runs_server(&survey->candidates[slot])) {
            return true;
        }
    }
    return false;
}

static bool has_member_in_set(const struct server_survey *survey,
                              const struct deployment_container *container)
{
    for (uint32_t slot = 0; container->pod && slot < survey->server.project->count; slot++) {
        const struct candidate *other = &survey->candidates[slot];
        if (runs_server(other) && strcmp(other->found.service->spec->set, container->set) == 0) {
            return true;
        }
    }
    return false;
}

/* A manifest is given for its servers, so until one is found, any pod is expected to run one. */
static bool is_awaited_pod(const struct server_survey *survey, const struct candidate *candidate)
{
    return candidate->found.service->pod && !is_excluded(candidate) && !has_member(survey);
}

static bool is_decided(const struct server_survey *survey, const struct candidate *candidate)
{
    uint64_t now_ns = survey->world->now_ns;
    const struct sim_machine *machine = candidate->machine;
    if (runs_server(candidate)) {
        return candidate->server_pid == 1 || now_ns - candidate->executed_ns >= CHILD_NS;
    }
    if (is_excluded(candidate) || has_completed(candidate)) {
        return true;
    }
    bool is_awaited =
        is_awaited_pod(survey, candidate) || has_member_in_set(survey, candidate->found.service->spec);
    if (is_awaited && machine->life < START_COUNT_MAX) {
        return false;
    }
    return machine->has_started && role_of(candidate) != DEPLOYMENT_MEMBER &&
           now_ns - candidate->started_ns >= SCRIPT_NS;
}

static void end_round(void *context)
{
    ((struct server_survey *)context)->is_round_over = true;
}

static void boot(struct server_survey *survey)
{
    const struct server_project *project = survey->server.project;
    struct sim_world *world = survey->world;
    for (uint32_t slot = 0; slot < project->count; slot++) {
        sim_machine_number number = 0;
        (void)server_service_host.create(world, project->services[slot].name, &number);
        assert(number != 0);
        survey->candidates[slot] = (struct candidate){.machine = sim_machine_at(world, number),
                                                      .found.service = &project->services[slot]};
    }
    while (world->halt == SIM_HALT_NONE && world->now_ns < BOOT_NS) {
        uint32_t decided_count = 0;
        for (uint32_t slot = 0; slot < project->count; slot++) {
            start_if_due(survey, &survey->candidates[slot]);
            decided_count += is_decided(survey, &survey->candidates[slot]);
        }
        if (decided_count == project->count) {
            return;
        }
        survey->is_round_over = false;
        (void)sim_world_at(world, world->now_ns + ROUND_NS, end_round, survey);
        while (!survey->is_round_over) {
            if (!sim_world_step(world)) {
                return;
            }
        }
    }
}

/* Pretends that the pod has executed the server without arguments, if its image has that program. */
static void assume_server(const struct candidate *candidate, const char *program)
{
    const struct server_service *service = candidate->found.service;
    const char *folders = "";
    for (uint32_t i = 0; i < service->environment.count; i++) {
        if (strncmp(service->environment.items[i], "PATH=", strlen("PATH=")) == 0) {
            folders = service->environment.items[i] + strlen("PATH=");
        }
    }

    for (; *folders != '\0' && candidate->server_pid == 0; folders += strspn(folders, ":")) {
        char path[sizeof candidate->found.program];
        char host_path[SERVER_PATH_MAX];
        (void)snprintf(path, sizeof path, "%.*s/%s", (int)strcspn(folders, ":"), folders, program);
        folders += strcspn(folders, ":");
        const struct linux_execution execution = {.pid = 1,
                                                  .spawned_pid = 1,
                                                  .program = path,
                                                  .host_path = host_path,
                                                  .directory = service->directory,
                                                  .arguments = (const char *const[]){path, NULL},
                                                  .environment = (const char *const[]){NULL}};
        if (service_find_file(service, path, host_path)) {
            server_survey_see(server_node_of(candidate->machine), &execution);
        }
    }
}

/* A manifest whose pods never get their server running is no wrong input, but a finding. A run needs members to report it,
 * so these are the pods of the first StatefulSet that has tried the server, or else of the first that has its program. */
static void assume_members(struct server_survey *survey, const char *program)
{
    struct candidate *end = survey->candidates + survey->server.project->count;
    const struct candidate *first = survey->candidates;
    while (first < end && first->server_pid == 0) {
        first++;
    }
    for (const struct candidate *candidate = survey->candidates; first == end && candidate < end;
         candidate++) {
        assume_server(candidate, program);
        first = candidate->server_pid != 0 ? candidate : end;
    }

    for (struct candidate *candidate = survey->candidates; first < end && candidate < end; candidate++) {
        const struct server_service *service = candidate->found.service;
        if (strcmp(service->spec->set, first->found.service->spec->set) == 0) {
            candidate->found = first->found;
            candidate->found.service = service;
            candidate->found.settings.must_listen = false;
            candidate->found.settings.stores[0] = candidate->found.settings.stores[1] =
                (struct server_store){0};
            memset(candidate->found.settings.hazards, 0, sizeof candidate->found.settings.hazards);
            candidate->server_pid = 1;
        }
    }
}

static bool collect(const struct server_survey *survey, const char *product, struct server_members *out,
                    char error[SERVER_ERROR_MAX])
{
    const struct server_project *project = survey->server.project;
    const char *reason = NULL;
    if (sim_world_halted(survey->world, &reason) == SIM_HALT_USAGE) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%s", reason);
        return false;
    }
    for (uint32_t slot = 0; slot < project->count; slot++) {
        const struct candidate *candidate = &survey->candidates[slot];
        const struct server_service *service = candidate->found.service;
        if (!runs_server(candidate) && role_of(candidate) == DEPLOYMENT_MEMBER) {
            return service_fail(project, service, &service->spec->place, error,
                                "it has member: true, but did not start %s in the first boot; run the file "
                                "without --server to see its output",
                                product);
        }
        if (is_awaited_pod(survey, candidate)) {
            char output[SIM_POD_TEXT_MAX];
            pod_last_output(candidate->machine, output);
            return service_fail(
                project, service, &service->spec->place, error,
                "no pod started %s in the first boot, or has it on its PATH (last output: %s); "
                "check --server, or "
                "declare an application with the annotation x-faultline: \"member: false\"",
                product, output[0] != '\0' ? output : "none");
        }
        if (!runs_server(candidate)) {
            continue;
        }
        if (out->count == SERVER_PROCESSES_MAX) {
            return service_fail(project, service, &service->spec->place, error,
                                "found more than %d services that run %s, which is the limit",
                                SERVER_PROCESSES_MAX, product);
        }
        out->found[out->count++] = candidate->found;
    }
    return true;
}

bool server_survey(struct server *server, server_recogniser recognise, void *context,
                   struct server_members *out, char error[SERVER_ERROR_MAX])
{
    struct server_survey *survey = sim_allocate(sizeof *survey);
    struct sim_options *options = sim_allocate(sizeof *options);
    struct server *own = &survey->server;
    survey->recognise = recognise;
    survey->context = context;
    own->survey = survey;
    own->driver = &server_no_driver;
    own->project = server->project;
    own->options = server->options;
    own->binaries.inputs = &own->inputs;
    own->target = server->target;
    own->target.context = own;
    own->target.preemption = &own->preemption;
    own->target.capabilities = SIM_CAN(PROCESSES);
    sim_options_init(options);
    options->target = &own->target;
    options->cluster.members = 0;
    options->checks_off = CHECK_ALL;
    server_members_choose_date(server->project, &options->cluster);

    bool is_good = false;
    sim_budget_begin();
    do { /* See sim/base/preemption.h. */
        own->preemption.must_repeat = false;
        survey->world = sim_world_new(options, 1);
        boot(survey);
        if (server->project->services[0].pod && !has_member(survey) && survey->world->halt == SIM_HALT_NONE) {
            assume_members(survey, server->driver->program);
        }
        out->count = 0;
        is_good = collect(survey, server->driver->name, out, error);
        sim_world_free(survey->world);
    } while (own->preemption.must_repeat);

    server_functions_free(own);
    server_inputs_release(&own->inputs);
    free(options);
    free(survey);
    return is_good;
}
