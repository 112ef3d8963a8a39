/* The one table that decides every exit. The first row that applies counts, and the last row, which reports a
 * finding, applies to all. Every other row needs evidence of its cause from this run.
 *
 * An exit passes through three stages:
 *
 * 1. server_exits_see records it, from inside the kernel, and sets the node's `has_exited`.
 * 2. `describe` gathers the facts in a struct server_exit: status, signal, message, and whether it was requested.
 * 3. `decide` offers those facts to the rows of `table`.
 *
 * Stages 2 and 3 normally follow when the kernel has returned (server_exits_decide). A fault or the end of the run
 * may come first, and must not hide the exit, so server_exits_before_kill and server_exits_conclude decide an open
 * one too.
 *
 * The ledger asserts that none is lost or decided twice: seen = decided + nodes with `has_exited`, and none is
 * open when the run ends. A row that excuses a failure calls server_excuse_exit, which puts the cause in the
 * report. final.c decides whether a process may stay down. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/state.h"

#include "sim/check/finding/cause.h"
#include "sim/check/finding/finding.h"
#include "sim/check/limits.h"
#include "sim/check/signature.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/kubernetes/pods.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/world/ending/evidence/exits.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/supervision.h"
#include "sim/world/steps/steps.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

/* A declared status is usually also that of a fatal error, so it counts only this soon after a request to stop. */
#define SHUTDOWN_NS (60 * SERVER_SECOND)

enum { GO_QUIT_STATUS = 2 };

static struct server_exit_ledger *ledger_of(const struct sim_world *world)
{
    return &((struct server_run *)world->target_state)->exits;
}

/* An exit is undecided exactly while its machine has `has_exited` set. */
static void check_ledger(const struct sim_world *world)
{
    uint32_t open_count = 0;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        const struct server_node *node = machine->target_state;
        open_count += node && node->has_exited;
    }
    assert(ledger_of(world)->decided + open_count == ledger_of(world)->seen);
}

/* Without a handler, Go raises a stop signal again. A pod's process 1 survives that, and Go then exits by itself. */
static bool has_go_stop_status(const struct server_node *node)
{
    return server_pod_of(node->machine) && node->exit_signal == 0 && node->exit_status == GO_QUIT_STATUS &&
           !server_crash_is_recent(&node->crash, node->world->now_ns);
}

static void check_exit(const struct server_exit *exit)
{
    bool is_member = sim_is_member(exit->node->machine);
    assert(is_member || exit->node->machine->role == SIM_ROLE_APPLICATION);
    assert(exit->text[0] != '\0');
    if (exit->is_requested && exit->signal == 0 && exit->status > 0 && exit->status <= 128) {
        bool is_declared = server_declared_exits(exit->node)->is_stop_status[exit->status];
        assert((is_declared && !exit->is_crash) || exit->node->evidence.has_quit ||
               has_go_stop_status(exit->node));
    }
    assert(is_member || exit->is_requested ||
           exit->end == MEMBER_END_OTHER); /* Only a driver knows classes. */
    assert(!exit->child || exit->is_crash);
    assert(!exit->child || exit->end == MEMBER_END_OTHER);
    assert(!exit->is_bad_access || exit->is_crash);
    assert(!exit->is_bad_access || exit->has_message); /* No earlier line may excuse it. */
}

void server_excuse_exit(const struct server_node *node, const char *cause, const char *text)
{
    char signature[CHECK_SIGNATURE_MAX];
    assert(cause[0] != '\0'); /* The report names the cause of every excuse. */
    check_signature(CHECK_ASSERTION, text, signature);
    check_limit_on(node->world->check, node->machine->name, CHECK_LIMIT_EXIT,
                   CHECK_BIT(ASSERTION) | CHECK_BIT(SURVIVAL), "%s: %s", cause, strchr(signature, ' ') + 1);
}

/* --- the rows; each returns whether it has accounted for the exit --- */

/* server_exits_out_of_memory has reported it. */
static bool starved(struct server_exit *exit)
{
    return !exit->child && exit->node->exited_pid == exit->node->evidence.starved_pid;
}

static bool requested(struct server_exit *exit)
{
    return exit->is_requested;
}

static bool declared(struct server_exit *exit)
{
    const struct sim_machine *machine = exit->node->machine;
    const struct server_process *process = exit->child ? NULL : server_process_of(exit->node, exit->pid);
    const char *cause = NULL;
    if (process && process->may_exit) {
        cause = "the scenario called may_exit";
    } else if (!sim_is_member(machine) && machine->as_app.is_checked) {
        cause = "the check restarts its program";
    } else if (!sim_is_member(machine) && machine->as_app.options->may_exit) {
        cause = "the application has may_exit";
    } else if (server_expected_state(exit->node) == SIM_FINAL_ANY) {
        server_excuse_exit(exit->node, "its exits.final is \"any\"", exit->text);
        return true;
    }
    if (cause && exit->is_crash) {
        server_excuse_exit(exit->node, cause, exit->text);
    }
    return cause != NULL;
}

/* Any service may complete for now, since a restart may follow. */
static bool completed(struct server_exit *exit)
{
    struct server_node *node = exit->node;
    bool may_complete =
        server_service_of(node->machine) || server_expected_state(node) == SIM_FINAL_COMPLETED;
    if (node->container) { /* A member is no job, so only its policy can restart it. */
        may_complete =
            server_service_always_restarts(server_service_of(node->machine)) && !node->world->is_healed;
    }
    if (exit->child || !exit->is_clean || !may_complete) {
        return false;
    }
    node->evidence.has_completed = true;
    return true;
}

static bool damaged(struct server_exit *exit)
{
    const char *cause = exit->end == MEMBER_END_REMOVED ? NULL : server_damage_explaining(exit);
    if (cause) {
        server_excuse_exit(exit->node, cause, exit->text);
    }
    if (cause && !exit->child && sim_is_member(exit->node->machine) && server_damage_is_disk_error(exit)) {
        sim_exits_explained_by_disk(exit->node->machine);
    }
    return cause != NULL;
}

/* Whether the peer has served since before the member's start, with the same program, and nothing was in the way. */
static bool was_reachable(const struct sim_machine *joiner, const struct sim_machine *peer)
{
    uint64_t since_ns = sim_served_start_ns(joiner);
    bool has_served = peer->is_alive && !peer->as_member.is_booting && sim_served_start_ns(peer) < since_ns &&
                      !sim_member_has_left(peer) && !peer->is_leaving;
    bool has_other_program = strcmp(peer->options.binary, joiner->options.binary) != 0 ||
                             strcmp(peer->options.arguments, joiner->options.arguments) != 0;
    struct sim_machine_set both = {0};
    sim_machine_set_add(&both, joiner->number);
    sim_machine_set_add(&both, peer->number);
    const struct sim_hindrance_query query = {.scope = sim_scope_among(both),
                                              .resources = SIM_HINDERS_SERVICE,
                                              .least = SIM_DEGREE_SLOWS,
                                              .since_ns = since_ns,
                                              .counts_configured = true};
    return has_served && !has_other_program && !sim_fault_hindering(joiner->world, query);
}

/* One answer is enough for a member that joins, so only the silence of all its peers makes it refuse. */
static bool has_given_up_too_soon(const struct server_exit *exit)
{
    const struct sim_machine *joiner = exit->node->machine;
    if (!exit->words.blames_peers || exit->node->container || joiner->world->options.cluster.start_none) {
        return false;
    }

    const struct sim_boot *boot = &joiner->as_member.boot;
    for (uint32_t slot = 0; slot < boot->peer_count; slot++) {
        for (uint32_t number = 1; number <= joiner->world->member_count; number++) {
            const struct sim_machine *peer = joiner->world->machines[number];
            char url[32];
            sim_member_url(joiner->world, number, url);
            bool is_listed =
                strcmp(boot->peer_names[slot], peer->name) == 0 && strcmp(boot->peer_urls[slot], url) == 0;
            if (peer != joiner && is_listed && was_reachable(joiner, peer)) {
                return true;
            }
        }
    }
    return false;
}

/* The driver has recognised a refusal to start, and this command has never served from this directory. */
static bool misconfigured(struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    const struct sim_machine *machine = node->machine;
    if (node->container && !sim_steps_have_fault(node->world)) {
        return false; /* A deployment's configuration is what the run tests. */
    }
    bool is_new = node->command_hash != node->served_hash || node->world->target->hooks;
    /* Only a scenario that configures members itself can have meant one to have wrong options. */
    bool is_scripted = node->world->options.cluster.start_none || machine->as_member.boot.has_peers;
    if (exit->end == MEMBER_END_OPTIONS && !is_scripted) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "%s on %s rejects its %s", node->world->target->name,
                       machine->name, exit->text);
        return true;
    }
    if (is_new && !has_given_up_too_soon(exit) &&
        (exit->end == MEMBER_END_OPTIONS || exit->end == MEMBER_END_BOOTSTRAP)) {
        server_excuse_exit(node, "the server refused to start as configured", exit->text);
        return true;
    }
    return false;
}

/* The restore tool has printed the error for something that the scenario did, and has then exited in order. */
static bool refused(struct server_exit *exit)
{
    const char *cause = exit->node->evidence.refused_for;
    if (exit->end != MEMBER_END_RESTORE || exit->is_crash || !cause) {
        return false;
    }
    server_excuse_exit(exit->node, cause, exit->text);
    return true;
}

static bool removed(struct server_exit *exit)
{
    if (!server_looks_removed(exit)) {
        return false;
    }
    server_removals_add(exit);
    exit->end = MEMBER_END_REMOVED;
    return true;
}

/* The last note names a declaration in `exits` that would have explained the exit. */
static void suggest_declaration(const struct server_node *node, struct check_finding *record)
{
    const char *place = node->server->driver->exits_place;
    if (place && sim_is_member(node->machine)) {
        check_finding_suggest(record, place, record->notes[record->note_count - 1]);
    }
}

static bool finding(struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    bool is_for_survival = exit->end == MEMBER_END_DISK && !node->machine->is_harmed &&
                           node->machine->is_alive &&
                           (check_plan_of(node->world->check).running & CHECK_BIT(SURVIVAL));
    if (!is_for_survival && !server_test_results_report(exit)) {
        struct check_finding *record = server_exit_finding(exit);
        uint32_t earlier_notes = record->note_count;
        bool may_declare = server_damage_add_note(exit, record);
        if (node->machine->is_leaving && exit->has_only_status && !exit->is_crash &&
            !server_declared_exits(node)->is_stop_status[exit->status]) {
            check_finding_note(record, "it was asked to stop, but exits.stop does not declare this status");
            may_declare = true;
        }
        if (may_declare && record->note_count > earlier_notes) {
            suggest_declaration(node, record);
        }
        check_report(node->world->check, record);
    }
    return true;
}

static bool stopped_at_random(struct server_exit *exit)
{
    if (exit->child || !sim_app_has_random_stop(exit->node->machine)) {
        return false;
    }
    server_excuse_exit(exit->node, "the fuzzer had sent SIGTERM", exit->text);
    return true;
}

static bool (*const table[])(struct server_exit *exit) = {
    starved,  requested,         server_test_results_overrule,
    declared, completed,         server_service_accepts,
    damaged,  misconfigured,     refused,
    removed,  stopped_at_random, finding};

static void decide(struct server_exit *exit)
{
    struct server_exit_ledger *ledger = ledger_of(exit->node->world);
    assert(ledger->decided < ledger->seen);
    check_exit(exit);
    ledger->decided++;
    size_t row = 0;
    while (!table[row](exit)) {
        row++;
        assert(row < sizeof table / sizeof table[0]);
    }
}

/* --- describing an exit --- */

/* Servers log exceptions while they shut down, so a report does not spoil status 0 or 143. With a declared status,
 * which may equal that of an uncaught exception, it does. */
static bool has_declared_stop_status(const struct server_node *node)
{
    assert(node->exit_status >= 0 && node->exit_status <= SIM_EXIT_STATUS_MAX);
    return node->exit_signal == 0 && server_declared_exits(node)->is_stop_status[node->exit_status] &&
           !server_crash_is_recent(&node->crash, node->world->now_ns) &&
           server_ran_at_most(node, node->evidence.stop_ns, SHUTDOWN_NS);
}

/* Whether the process has ended as one of these signals demands. Runtimes such as the JVM, and shells, turn a fatal
 * signal into the status 128 + its number. */
static bool obeys(const struct server_node *node, uint64_t signals)
{
    const uint64_t stops = UINT64_C(1) << SIGTERM | UINT64_C(1) << SIGINT;
    if ((node->exit_signal == 0 && node->exit_status == 0) ||
        ((signals & stops) && (has_declared_stop_status(node) || has_go_stop_status(node)))) {
        return (signals & stops) != 0;
    }
    int signal = node->exit_signal != 0 ? node->exit_signal : node->exit_status - 128;
    if (node->evidence.has_quit && node->exit_status == GO_QUIT_STATUS) {
        signal = SIGQUIT;
    }
    return signal > 0 && signal < 64 && (signals >> signal & 1) != 0;
}

/* By m:signal, or by any request to an application. */
static bool was_signalled(struct server_node *node)
{
    const struct server_process *process = server_process_of(node, node->exited_pid);
    return obeys(node, process ? process->signals : node->machine->as_app.signals);
}

/* Whether the scenario has asked for, or allowed, the end of this process of a member. */
static bool is_wanted(struct server_node *node)
{
    const struct server_process *process = server_process_of(node, node->exited_pid);
    return process &&
           (process->may_exit || server_expected_state(node) == SIM_FINAL_ANY || was_signalled(node));
}

static struct server_exit describe(struct server_node *node)
{
    enum { BRIEF_LINE_BYTES = 200 };
    const struct sim_machine *machine = node->machine;
    bool is_member = sim_is_member(machine);
    struct server_exit exit = {.node = node,
                               .pid = node->exited_pid,
                               .status = node->exit_status,
                               .signal = node->exit_signal,
                               .crash = &node->crash};
    exit.is_clean = exit.signal == 0 ? exit.status == 0 : exit.signal == SIGTERM && machine->is_leaving;
    bool is_signalled = was_signalled(node);
    if (is_member && !node->next.binary && !is_signalled) {
        exit.end = node->server->driver->explain_exit(node, &exit.words);
        assert(exit.end != MEMBER_END_STOPPED);
    }
    exit.has_message = exit.words.brief[0] != '\0';
    const struct service_pod *pod = server_pod_of(machine);
    int stop_signal = SIGTERM;
    if (node->container) {
        stop_signal = server_service_stop_signal(pod ? pod->container : server_service_of(machine));
    }
    bool has_obeyed = is_member && machine->is_leaving &&
                      obeys(node, UINT64_C(1) << SIGTERM | UINT64_C(1) << stop_signal) &&
                      (exit.is_clean || !node->crash.is_final);
    bool is_stopped = has_obeyed && !server_is_removed(node);
    exit.is_requested = !exit.has_message && (is_signalled || is_stopped);
    if (exit.is_requested) {
        exit.end = MEMBER_END_STOPPED;
        server_exit_words_set(&exit.words, "stopped", "", 0);
    } else if (node->next.binary) {
        exit.end = MEMBER_END_RESTORE;
        server_exit_words_set(&exit.words, "restore: ", node->last_line, BRIEF_LINE_BYTES);
    } else if (!exit.has_message) {
        server_exit_take_status(&exit, server_last_line_of(node, exit.pid));
    }
    server_exit_take_crash(&exit);
    if (has_obeyed && server_is_removed(node) && !node->crash.is_final) {
        exit.is_crash = false; /* It has survived any exception that it logged. */
    }
    return exit;
}

/* --- entry points --- */

void server_exits_start(struct server_node *node)
{
    assert(!node->has_exited);
    node->last_line[0] = '\0';
    node->crash = (struct server_crash){0};

    const struct sim_disk_damage *damage = sim_disk_damage(server_host_of(node)->machine->disk);
    node->evidence = (struct server_exit_evidence){.started_ns = node->world->now_ns,
                                                   .error_count_at_start = damage->error_count,
                                                   .failed_write_count_at_start = damage->failed_write_count};
}

void server_exits_expect_refusal(struct server_node *node, struct server_refusal refusal)
{
    assert(node->machine->as_member.restore);
    assert(node->evidence.refusal_count < SERVER_REFUSALS_MAX);
    node->evidence.refusals[node->evidence.refusal_count++] = refusal;
}

void server_exits_see_signal(struct server_node *node, int signal)
{
    if (signal == SIGTERM || signal == SIGINT) {
        node->evidence.stop_ns = node->world->now_ns;
    }
}

void server_exits_see_line(struct server_node *node, const char *line)
{
    if (node->crash.author_pid == 0) {
        node->crash.author_pid = node->evidence.writer_pid;
    }

    node->evidence.has_quit |= strcmp(line, "SIGQUIT: quit") == 0;
    for (uint32_t i = 0; i < node->evidence.refusal_count; i++) {
        if (server_message_matches(line, node->evidence.refusals[i].pattern)) {
            node->evidence.refused_for = node->evidence.refusals[i].cause;
        }
    }
    server_damage_see_line(node, line);
}

static void decide_one_process(struct server_node *node)
{
    char text[sizeof node->machine->exit + 40];
    struct server_process *process = server_process_of(node, node->exited_pid);
    assert(process);
    assert(node->has_exited);
    struct server_exit exit = describe(node);
    node->has_exited = false;
    decide(&exit);
    process->is_down = true;
    node->crash = (struct server_crash){0};
    (void)snprintf(text, sizeof text, "process %d has ended: %s", (int)(process - node->processes) + 1,
                   exit.words.abridged);
    sim_emit_text(node->world, SIM_EVENT_FAULT, node->machine->number, NULL, base_bytes_of(text));
}

static void decide_open_exit(struct server_node *node)
{
    assert(node->has_exited);
    node->has_exited = false;
    struct server_exit exit = describe(node);
    decide(&exit);
}

void server_exits_see(struct server_node *node, int pid, int status, int signal)
{
    assert(!node->has_exited);
    assert(server_node_needs(node, pid));
    check_ledger(node->world);
    ledger_of(node->world)->seen++;
    node->has_exited = true;
    node->exited_pid = pid;
    node->exit_status = status;
    node->exit_signal = signal;
    if (is_wanted(node) && !node->machine->is_leaving && server_has_other_process(node, pid)) {
        decide_one_process(node);
    } else if (node->machine->is_leaving && pid != node->pid && !server_is_first_process_down(node)) {
        decide_open_exit(node); /* A sidecar. The member lasts until its server has shut down too. */
    }
}

void server_exits_decide(struct server_node *node)
{
    struct sim_machine *machine = node->machine;
    assert(node->has_exited);
    assert(machine->is_alive);
    node->has_exited = false;
    struct server_exit exit = describe(node);
    (void)snprintf(machine->exit, sizeof machine->exit, "%s", exit.words.brief);
    node->evidence.has_ended_itself = true;
    decide(&exit);
    machine->end = exit.end;
    assert(machine->exit[0] != '\0');
    if (is_wanted(node)) { /* Healing restarts it, as after m:stop(). */
        machine->is_leaving = true;
        machine->end = exit.end == MEMBER_END_REMOVED ? exit.end : MEMBER_END_STOPPED;
    }
    if (exit.end == MEMBER_END_REMOVED) {
        (void)snprintf(machine->exit, sizeof machine->exit, "removed");
        server_exit_words_set(&exit.words, machine->exit, "", 0);
    }
    sim_emit_text(node->world, SIM_EVENT_STOPPED, machine->number, NULL, base_bytes_of(exit.words.abridged));
}

void server_exits_accept_step(struct server_node *node)
{
    assert(node->has_exited);
    assert(node->next.binary || server_pod_is_initialising(node));
    assert(node->exit_status == 0);
    assert(node->exit_signal == 0);
    node->has_exited = false;
    node->evidence.refusal_count = 0;
    ledger_of(node->world)->decided++;
}

static void decide_if_open(struct server_node *node)
{
    if (node->has_exited && node->next.binary && node->exit_status == 0 && node->exit_signal == 0) {
        server_exits_accept_step(node);
    } else if (node->has_exited) {
        node->evidence.has_ended_itself = true;
        decide_open_exit(node);
    }
}

void server_exits_before_kill(struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    struct server_exit_evidence *evidence = &node->evidence;
    decide_if_open(node);
    bool is_killed = machine->killed_by != SIM_DOOM_NONE;
    bool is_stopped = evidence->has_ended_itself && machine->end == MEMBER_END_STOPPED;
    evidence->ended_ns = node->world->now_ns;
    evidence->has_outlived_scenario = !is_killed && !evidence->has_ended_itself;
    uint64_t uptime_ns = evidence->ended_ns - evidence->started_ns;
    if ((is_killed || is_stopped) && uptime_ns > node->history.interrupted_ns) {
        node->history.interrupted_ns = uptime_ns;
    }
    server_damage_end_incarnation(node);
}

/* A parent decides what its child's status means, so only crashes concern the table. Scripts often let an
 * exception end a command and carry on, and the scenario sees a tool's status; those two are only counted. */
void server_exits_child(struct server_node *node, const struct linux_child_exit *child)
{
    struct sim_world *world = node->world;
    bool is_own = server_node_needs(node, child->spawned_pid);

    /* Any process may log an exception and carry on. A final report can reach the log through a pipe. */
    bool may_be_author = node->crash.author_pid == child->pid || node->crash.is_final;
    bool has_report = is_own && may_be_author && server_crash_is_recent(&node->crash, world->now_ns) &&
                      node->crash.seen_ns != node->evidence.child_report_ns;
    if (!server_is_crash_signal(child->signal) && !(has_report && child->signal == 0)) {
        return;
    }
    const char *slash = strrchr(child->program, '/');
    struct server_crash crash = has_report ? node->crash : (struct server_crash){0};
    struct server_exit exit = {.node = node,
                               .child = slash ? slash + 1 : child->program,
                               .pid = child->pid,
                               .status = child->status,
                               .signal = child->signal,
                               .crash = &crash};
    char text[sizeof exit.text];
    server_exit_take_status(&exit, is_own ? node->last_line : "");
    server_exit_take_crash(&exit);
    if (has_report) { /* It may still explain the parent's exit, but only for a moment. */
        node->evidence.child_report_ns = node->crash.seen_ns;
        node->crash.is_final = false;
    }
    memcpy(text, exit.text, sizeof text);
    (void)snprintf(exit.text, sizeof exit.text, "child process %.40s: %.440s", exit.child, text);
    sim_emit_text(world, SIM_EVENT_NOTE, node->machine->number, NULL, base_bytes_of(exit.text));
    if (!is_own) {
        server_excuse_exit(node, "it belongs to a tool, whose caller gets the result", exit.text);
    } else if (node->machine->role == SIM_ROLE_APPLICATION && node->machine->as_app.options->is_test) {
        server_excuse_exit(node, "it belongs to a test, whose own exit status decides", exit.text);
    } else if (!crash.is_final && child->signal == 0) {
        server_excuse_exit(node, "its parent gets the status of an uncaught exception", exit.text);
    } else {
        ledger_of(world)->seen++;
        decide(&exit);
    }
}

void server_exits_out_of_memory(struct server_node *node, int pid, const char *program, uint64_t limit_bytes)
{
    char text[SERVER_EXIT_TEXT_MAX];
    const char *slash = strrchr(program, '/');
    (void)snprintf(text, sizeof text,
                   "out of memory: %.40s was killed for using more than the machine's %u MiB",
                   slash ? slash + 1 : program, (unsigned)(limit_bytes >> 20));
    node->evidence.starved_pid = pid;
    sim_emit_text(node->world, SIM_EVENT_NOTE, node->machine->number, NULL, base_bytes_of(text));
    struct server_exit exit = {.node = node,
                               .pid = pid,
                               .signal = SIGKILL,
                               .crash = &(struct server_crash){0}};
    server_exit_words_set(&exit.words, text, "", 0);
    (void)snprintf(exit.text, sizeof exit.text, "%s", text);
    check_report(node->world->check, server_exit_finding(&exit));
}

void server_exits_conclude(struct sim_world *world)
{
    check_ledger(world);
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (machine->target_state) {
            decide_if_open(machine->target_state);
        }
    }
    server_removals_conclude(world);
    assert(ledger_of(world)->decided == ledger_of(world)->seen);
    assert(!ledger_of(world)->removals);
}
