/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/processor.h"

#include "sim/base/memory.h"
#include "sim/check/finding/cause.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/symbols/symbols.h"

#include <stdio.h>
#include <stdlib.h>

#define SAMPLE_NS SERVER_SECOND
/* Without the estimate, only the worst cases are worth a warning. */
#define UNCHARGED_NS (500 * SERVER_MS)
#define UNCHARGED_WITHOUT_ESTIMATE_NS (1500 * SERVER_MS)

enum { WHOLE = 1000, SATURATED_PERCENT = 80, OPTIMISTIC_FACTOR = 10 };

/* In thousandths of a processor; 0 if there is none. */
static uint32_t limit_of(const struct server_node *node)
{
    const struct server_service *service = server_service_of(node->machine);
    return service ? service->spec->cpu_thousandths : 0;
}

uint64_t server_work_thousandths(const struct server_node *node)
{
    uint32_t speed = node->world->options.cpu.speed_thousandths;
    uint32_t limit = limit_of(node);
    if (speed == 0 && limit == 0) {
        return 0;
    }

    uint64_t work = node->machine->slow_thousandths;
    if (limit != 0 && limit < WHOLE) { /* A machine has one processor, so a higher limit does not bind. */
        work = work * WHOLE / limit;
    }
    if (speed != 0) {
        work = work * WHOLE / speed;
    }
    return work > 0 ? work : 1;
}

/* --- metered functions --- */

/* Probes start the same programs again and again, so a worker looks each function up once. */
struct server_go_function {
    struct server_go_function *next;
    uint64_t address;
    const char *name;
    char host_path[];
};

uint64_t server_find_go_function(void *context, const char *host_path, const char *name)
{
    struct server *server = ((struct server_node *)context)->server;
    for (const struct server_go_function *known = server->go_functions; known; known = known->next) {
        if (strcmp(known->name, name) == 0 && strcmp(known->host_path, host_path) == 0) {
            return known->address;
        }
    }

    struct server_go_function *found = sim_allocate(sizeof *found + strlen(host_path) + 1);
    memcpy(found->host_path, host_path, strlen(host_path) + 1);
    found->name = name;
    found->address = symbols_find_go_body(host_path, name);
    found->next = server->go_functions;
    server->go_functions = found;
    return found->address;
}

void server_go_functions_free(struct server *server)
{
    while (server->go_functions) {
        struct server_go_function *first = server->go_functions;
        server->go_functions = first->next;
        free(first);
    }
}

/* --- reports --- */

/* This depends on the host, so it is a warning, which is part of no result. */
static void maybe_warn(const struct server_node *node, uint64_t host_ns, uint64_t charged_ns)
{
    if (host_ns < OPTIMISTIC_FACTOR * charged_ns) {
        return;
    }
    bool has_estimate = server_work_thousandths(node) != 0;
    if (has_estimate && host_ns >= UNCHARGED_NS) {
        script_warn_command(
            "a member used far more real CPU time than the simulation charged, so durations are optimistic");
    } else if (host_ns >= UNCHARGED_WITHOUT_ESTIMATE_NS) {
        script_warn_command(
            "a member used much real CPU time in almost no simulated time, so durations are optimistic; "
            "`cpu = 1` in the scenario charges for computation");
    }
}

/* Starting and the final reads are expensive, but no part of what a scenario measures. */
static bool is_serving(const struct server_node *node)
{
    return node->status.is_ready && !node->world->is_healed;
}

static void take_sample(struct server_node *node)
{
    struct server_processor *last = &node->processor;
    struct linux_usage usage = linux_kernel_usage(node->kernel);
    uint64_t elapsed_ns = node->world->now_ns - last->time_ns;
    /* The counters start again with a new kernel, and the host's in the copy of a checkpoint. */
    uint64_t charged_ns = usage.busy_ns > last->busy_ns ? usage.busy_ns - last->busy_ns : 0;
    if (last->was_serving && usage.host_cpu_ns > last->host_cpu_ns) {
        maybe_warn(node, usage.host_cpu_ns - last->host_cpu_ns, charged_ns);
    }
    if (elapsed_ns >= SAMPLE_NS && charged_ns >= elapsed_ns / 100 * SATURATED_PERCENT &&
        !node->world->is_healed) {
        last->saturated_ns += elapsed_ns;
    }

    last->time_ns = node->world->now_ns;
    last->busy_ns = usage.busy_ns;
    last->host_cpu_ns = usage.host_cpu_ns;
    last->was_serving = is_serving(node);
}

void server_processor_sample(struct server_node *node)
{
    const struct server_processor *last = &node->processor;
    if (node->world->now_ns - last->time_ns >= SAMPLE_NS || last->was_serving != is_serving(node)) {
        take_sample(node);
    }
}

static void suggest_saturation(const struct server_node *node)
{
    char limit[64] = "";
    char text[200];
    if (limit_of(node) != 0) {
        (void)snprintf(limit, sizeof limit, " at its CPU limit of %um", (unsigned)limit_of(node));
    }
    (void)snprintf(text, sizeof text,
                   "its processor was saturated for %u s%s, by Faultline's estimate of CPU time",
                   (unsigned)(node->processor.saturated_ns / SERVER_SECOND), limit);
    check_prefer_cause(node->world->check, node->machine->name, text);
}

void server_processor_conclude(struct sim_world *world)
{
    const struct server_node *busiest = NULL;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        struct server_node *node = machine->target_state;
        if (!node || sim_world_can(world, SIM_CAN_NATIVE)) {
            continue;
        }
        take_sample(node);
        bool is_busier = !busiest || node->processor.saturated_ns > busiest->processor.saturated_ns;
        if (server_work_thousandths(node) != 0 && is_busier) {
            busiest = node;
        }
    }
    if (!busiest) {
        return;
    }

    const struct check_violation *violation = check_first(world->check);
    bool was_saturated = busiest->processor.saturated_ns > 0;
    if (was_saturated || violation) {
        check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                    "%sdurations rest on an estimate of CPU time, which may be off by a factor of 3 or more",
                    was_saturated ? "a processor was saturated; " : "");
    }
    /* No delay excuses wrong data. */
    const uint64_t safety =
        CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE) | CHECK_BIT(ELECTION);
    if (was_saturated && violation && !(safety >> violation->judge & 1)) {
        suggest_saturation(busiest);
    }
}
