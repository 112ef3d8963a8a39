/* What the world decides about a kernel's behaviour, and what a run's verdict owes to its gaps. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/apps/apps.h"

#include "sim/base/paced_mark.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/cause.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/servers/linux/process/refused.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/machine/processor.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/ending/give_up.h"
#include "sim/world/faults/counts.h"
#include "sim/world/programs/processes.h"

#include <inttypes.h>
#include <stdio.h>

enum { LIST_BYTES = 760 };

enum linux_route server_route(void *context, uint32_t address)
{
    const struct server_node *node = context;
    const struct sim_world *world = node->world;
    uint32_t from = node->machine->number;
    uint32_t to = server_machine_at(world, address);
    if (to == 0 || !sim_machine_at(world, to)->is_powered) {
        return LINUX_ROUTE_ABSENT;
    }
    bool is_cut = !server_can_reach(node->machine, sim_machine_at(world, to)) ||
                  !sim_has_link(world, from, to) || sim_link_of(world, from, to)->is_cut ||
                  sim_link_of(world, to, from)->is_cut;
    return is_cut ? LINUX_ROUTE_CUT : LINUX_ROUTE_OPEN;
}

void server_node_behave(const struct server_node *node)
{
    const struct sim_cluster_options *options = &node->world->options.cluster;
    const struct sim_app_options *app =
        node->machine->role == SIM_ROLE_APPLICATION ? node->machine->as_app.options : NULL;
    bool has_strict_names = options->has_strict_names || options->has_linux_names;
    linux_kernel_behave(node->kernel,
                        &(struct linux_behaviour){.split_ppm = options->tcp_split_ppm,
                                                  .buffer_bytes = (uint32_t)options->socket_buffer_bytes,
                                                  .memory_bytes = options->memory_bytes,
                                                  .has_ordered_names = options->has_ordered_names,
                                                  .has_strict_names = has_strict_names,
                                                  .has_linux_names = !options->has_strict_names,
                                                  .has_ordered_events = app && app->has_ordered_events,
                                                  .work_thousandths = server_work_thousandths(node)});
}

static bool is_listed(const struct server_node *node, const char *request)
{
    if (server_arguments_has(&node->server->optional_calls, request)) {
        return true;
    }
    for (const struct sim_machine *app = NULL; (app = sim_next_colocated(node->machine, app));) {
        if (app->target_state && server_app_is_optional(app->target_state, request)) {
            return true;
        }
    }
    return node->machine->role == SIM_ROLE_APPLICATION && server_app_is_optional(node, request);
}

void server_note_spared_file(const struct server_node *node)
{
    const char *folder = linux_kernel_spared_folder(node->kernel);
    if (folder) {
        check_skipped(node->world->check, CHECK_EVIDENCE_SKIPPED_POWER_LOSS, folder, node->machine->name);
    }
}

/* Delays are rounded up to a power of ten, so that runs can be grouped. */
void server_note_preemption(struct sim_world *world)
{
    const struct sim_marks *marks = &((const struct server *)world->target->context)->preemption.current;
    for (const struct sim_mark *mark = marks->items; mark < marks->items + marks->count; mark++) {
        uint64_t bound_ms = 1;
        while (bound_ms * SERVER_MS < mark->longest_delay_ns) {
            bound_ms *= 10;
        }
        if (!mark->is_long && strcmp(mark->program, SIM_MARK_MACHINE) == 0) {
            const struct sim_machine *machine = sim_machine_find(world, (uint32_t)mark->address);
            check_limit(
                world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                "a thread of %s kept computing between system calls, and was delayed by up to %" PRIu64 " ms",
                machine ? machine->name : "no machine", bound_ms);
        } else if (!mark->is_long) {
            check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                        "a busy loop was marked at %s:0x%" PRIx64
                        ", and preemption delayed a thread there by up to %" PRIu64 " ms",
                        mark->program, mark->address, bound_ms);
        }
    }
}

/* A request such as "SO_TXTIME (socket option 61 at level 1)" also goes by either part, and a program by its name. */
static bool is_optional(const struct server_node *node, const char *request)
{
    char name[64];
    char alias[64];
    char program[LINUX_PROGRAM_NAME_BYTES];
    if (linux_is_refused_program(request, program) && is_listed(node, program)) {
        return true;
    }
    return is_listed(node, request) || (sscanf(request, "%63s (%63[^)]", name, alias) == 2 &&
                                        (is_listed(node, name) || is_listed(node, alias)));
}

/* A test's other suspects count too. NULL after the last. */
static const char *request_at(const struct server_node *node, uint32_t slot)
{
    const struct server_arguments *suspects = &node->tests.suspects;
    return slot < suspects->count ? suspects->items[slot]
                                  : linux_kernel_unsupported(node->kernel, slot - suspects->count);
}

/* Adds the node's requests to those that are not yet listed. Returns whether it has any. */
static bool gather(const struct server_node *node, struct server_arguments *requests)
{
    const struct server_observer *observer = node->server->observer;
    bool has_any = false;
    const char *request;
    for (uint32_t slot = 0; (request = request_at(node, slot)) != NULL; slot++) {
        if (is_optional(node, request)) {
            continue;
        }
        if (observer && observer->unsupported) {
            observer->unsupported(observer->context, request);
        }
        if (sim_is_member(node->machine) && server_arguments_has(&node->server->learned_calls, request)) {
            continue;
        }

        has_any = true;
        if (!server_arguments_has(requests, request)) {
            server_arguments_add(requests, "%s", request);
        }
    }
    return has_any;
}

bool server_has_unsupported(const struct server_node *node)
{
    struct server_arguments requests = {0};
    bool has_any = gather(node, &requests);
    server_arguments_release(&requests);
    return has_any;
}

void server_learn_unsupported(const struct server_node *node)
{
    (void)gather(node, &node->server->learned_calls);
}

static void join(const struct server_arguments *requests, char text[LIST_BYTES])
{
    text[0] = '\0';
    for (uint32_t i = 0; i < requests->count; i++) {
        size_t size = strlen(text);
        if (i > 0 && size + strlen(requests->items[i]) + sizeof ", and 1000 more" >= LIST_BYTES) {
            (void)snprintf(text + size, LIST_BYTES - size, ", and %u more", requests->count - i);
            return;
        }
        (void)snprintf(text + size, LIST_BYTES - size, "%s%s", i == 0 ? "" : ", ", requests->items[i]);
    }
}

/* A service runs what its image has, so --program does not help it. */
static bool takes_programs(const struct sim_machine *machine)
{
    return machine->role == SIM_ROLE_APPLICATION && !server_service_of(machine);
}

/* Names that a shell or a terminal would interpret are left to the message about the request. */
static bool needs_program(const char *request, char name[LINUX_PROGRAM_NAME_BYTES])
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._+-";
    return linux_is_refused_program(request, name) && name[strspn(name, plain)] == '\0';
}

void server_warn_of_refused_programs(const struct server_node *node)
{
    if (!takes_programs(node->machine)) {
        return;
    }

    const char *request;
    for (uint32_t slot = 0; (request = linux_kernel_unsupported(node->kernel, slot)) != NULL; slot++) {
        char name[LINUX_PROGRAM_NAME_BYTES];
        if (needs_program(request, name) && !is_optional(node, request)) {
            char text[3 * LINUX_PROGRAM_NAME_BYTES];
            (void)snprintf(text, sizeof text, "an application may not run %s; allow it with --program %s",
                           name, name);
            script_warn_at_once(text);
        }
    }
}

/* A shell goes on after a command has failed, so a script may pass without having done its work. */
static void check_script_commands(const struct server_node *node)
{
    if (!takes_programs(node->machine) || check_first(node->world->check)) {
        return;
    }

    const char *request;
    for (uint32_t slot = 0; (request = linux_kernel_unsupported(node->kernel, slot)) != NULL; slot++) {
        char name[LINUX_PROGRAM_NAME_BYTES];
        if (needs_program(request, name) && !is_optional(node, request) &&
            linux_kernel_is_script_command(node->kernel, slot)) {
            check_evidence_count(node->world->check, CHECK_EVIDENCE_GAVE_UP_EMULATION, "", 1);
            check_fact_missing(
                node->world->check, CHECK_FACT_PROCESSES,
                "the shell script of %s was not allowed to run its command %s. Allow it with "
                "--program %s; if the script copes without, declare optional_calls = \"%s\" in c:app",
                node->machine->name, name, name, name);
            return;
        }
    }
}

static void advise(const struct sim_machine *suspect, const struct server_arguments *requests,
                   char advice[LIST_BYTES])
{
    advice[0] = '\0';
    if (!takes_programs(suspect)) {
        return;
    }

    if (suspect->as_app.options->is_test) {
        (void)snprintf(advice, LIST_BYTES,
                       ". If the test copes without, give the call to faultline test --optional-call");
        return;
    }

    for (uint32_t i = 0; i < requests->count; i++) {
        char name[LINUX_PROGRAM_NAME_BYTES];
        if (needs_program(requests->items[i], name)) {
            (void)snprintf(advice, LIST_BYTES, ". Allow it with --program %s", name);
            return;
        }
    }
    (void)snprintf(advice, LIST_BYTES, ". If it copes without, list the call in the optional_calls of c:app");
}

/* One run cannot tell whether a request matters, so `faultline test` compares its seeds. */
static void record_requests_of_test(const struct server_node *node, bool has_failed)
{
    enum check_evidence_kind kind =
        has_failed ? CHECK_EVIDENCE_TEST_FAILED_AFTER : CHECK_EVIDENCE_TEST_PASSED_AFTER;
    bool has_passed = node->evidence.has_completed && sim_world_halted(node->world, NULL) == SIM_HALT_NONE;
    const char *request;
    for (uint32_t slot = 0; (has_failed || has_passed) && (request = request_at(node, slot)) != NULL;
         slot++) {
        if (!is_optional(node, request)) {
            check_evidence_count(node->world->check, kind, request, 1);
        }
    }
}

/* A check's program has failed to work for as long as the finding says. Shorter pauses would have left it enough time,
 * and the report lists them anyway. */
static bool may_have_caused_failure(const struct server_node *node)
{
    const struct check *check = node->world->check;
    if (node->machine->role != SIM_ROLE_APPLICATION || !node->machine->as_app.is_checked) {
        return true;
    }

    const struct check_finding *finding = check_finding_of(check, check_first(check));
    const struct check_operand *waited = check_finding_operand(finding, SCRIPT_WAITED_OPERAND);
    uint64_t lost_ns = linux_kernel_lost_ns(node->kernel);
    if (waited) {
        return lost_ns >= (uint64_t)waited->number / 2;
    }
    return lost_ns > 0;
}

/* A member that has left its cluster is not ready either, but has not failed. */
static bool is_wrongly_unready(const struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    if (!sim_is_member(machine) || node->status.is_ready) {
        return false;
    }

    bool has_ended_cleanly = machine->end == MEMBER_END_STOPPED || machine->end == MEMBER_END_REMOVED;
    bool is_removed =
        machine->world->target->removal && machine->world->target->removal(machine) == SIM_REMOVED;
    return machine->is_alive || !has_ended_cleanly || !is_removed;
}

/* A server that went on to pass every check did not depend on the request. */
void server_check_unsupported(struct sim_world *world)
{
    struct server_arguments requests = {0};
    const struct sim_machine *suspect = NULL;
    uint32_t machine_count = 0;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        struct server_node *node = machine->target_state;
        if (!node) {
            continue;
        }
        bool has_failed = check_first(world->check) || is_wrongly_unready(node);
        const char *busy = linux_kernel_busy_thread(node->kernel);
        if (busy && has_failed && may_have_caused_failure(node)) {
            check_suggest_cause(world->check, machine->name, busy);
            sim_world_halt(world, SIM_HALT_UNJUDGED, "%s: %s; its preemption may have caused the failure",
                           machine->name, busy);
        }
        check_script_commands(node);
        if (server_node_is_test(node)) {
            server_test_results_conclude(node);
            record_requests_of_test(node, has_failed);
        }
        const struct linux_differences *differences = linux_kernel_differences(node->kernel);
        if (differences && differences->has_disabled_leak_check) {
            check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_LEAKS, "", "");
        }
        if (gather(node, &requests)) {
            suspect = !suspect && has_failed ? machine : suspect;
            machine_count++;
        }
    }
    if (suspect) {
        char text[LIST_BYTES];
        char advice[LIST_BYTES];
        join(&requests, text);
        advise(suspect, &requests, advice);
        sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_EMULATION);
        sim_world_halt(world, SIM_HALT_UNJUDGED, "%s%s made %s (%s), so %s failure may be the emulation's%s",
                       suspect->name, machine_count > 1 ? " and others" : "",
                       requests.count > 1 ? "unsupported system calls" : "an unsupported system call", text,
                       machine_count > 1 ? "the" : "its", advice);
    }
    server_arguments_release(&requests);
}
