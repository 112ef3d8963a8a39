/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/inspect.h"

#include "sim/cmd/cmd.h"
#include "sim/cmd/compose.h"
#include "sim/servers/debug/capture.h"
#include "sim/servers/debug/debug.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>

static struct {
    struct debug_moment moment;
    bool has_moment;
    struct debug_action actions[DEBUG_ACTION_COUNT_MAX];
    uint32_t action_count;
    bool serves_gdb;
    const char *socket_path;
    bool traps;
    const char *pcap_path; /* Until the capture begins. */

    struct debug_visit *visit;
    enum { SESSION_NONE, SESSION_OPEN, SESSION_BEGUN } session;
} inspect;

/* --trap: one run counts the steps up to the violation, and the next one stops before the last of them. */
static struct {
    enum { TRAP_COUNTS, TRAP_IS_SET, TRAP_IS_OVER, TRAP_HAS_FAILED } phase;
    uint64_t step;
    uint64_t last_step;
} trap;

/* --- options --- */

static bool set_moment(void *target, const char *value)
{
    (void)target;
    inspect.has_moment = true;
    return debug_moment_parse(&inspect.moment, value);
}

static bool add_action(enum debug_action_kind kind, const char *argument)
{
    if (inspect.action_count == DEBUG_ACTION_COUNT_MAX) {
        return false;
    }
    inspect.actions[inspect.action_count++] = (struct debug_action){kind, argument};
    return true;
}

static bool add_stacks(void *target, const char *value)
{
    (void)target;
    return add_action(DEBUG_STACKS, value);
}

static bool add_core_file(void *target, const char *value)
{
    (void)target;
    return add_action(DEBUG_CORE_FILE, value);
}

static bool add_run(void *target, const char *value)
{
    (void)target;
    return add_action(DEBUG_RUN, value);
}

static bool add_copy(void *target, const char *value)
{
    (void)target;
    return add_action(DEBUG_COPY, value);
}

static bool set_gdb(void *target, const char *value)
{
    inspect.serves_gdb = true;
    return set_moment(target, value);
}

bool cmd_inspect_read(const struct campaign_command *command)
{
    static const struct cmd_setter setters[] = {{OPTION_AT, set_moment},
                                                {OPTION_STACKS, add_stacks},
                                                {OPTION_CORE_FILE, add_core_file},
                                                {OPTION_RUN, add_run},
                                                {OPTION_COPY, add_copy},
                                                {OPTION_GDB, set_gdb},
                                                {0}};
    inspect.socket_path = campaign_command_text(command, OPTION_GDB_SOCKET);
    inspect.pcap_path = campaign_command_text(command, OPTION_PCAP);
    inspect.traps = campaign_command_has(command, OPTION_TRAP);
    return cmd_apply(command, setters, NULL);
}

static bool is_wanted(void)
{
    return inspect.action_count > 0 || inspect.serves_gdb || inspect.traps || inspect.pcap_path;
}

static const char *find_conflict(const struct cmd_plan *plan, bool prints_events)
{
    if (inspect.socket_path && !inspect.serves_gdb) {
        return "--gdb-socket requires --gdb";
    }
    if (!is_wanted()) {
        return inspect.has_moment ? "--at requires --stacks, --core-file, --run or --copy" : NULL;
    }
    if (inspect.pcap_path && (inspect.has_moment || inspect.action_count > 0)) {
        return "--pcap covers the whole run, and cannot be combined with --at, its actions or --gdb";
    }
    if (inspect.traps && cmd_runs_processes(&plan->options)) {
        return "--trap and --server cannot be combined; use --gdb";
    }
    if (!cmd_runs_processes(&plan->options) &&
        (inspect.action_count > 0 || inspect.serves_gdb || inspect.pcap_path)) {
        return "--stacks, --core-file, --run, --copy, --gdb and --pcap require --server; for a core, use "
               "faultline "
               "debug";
    }
    if (inspect.traps && inspect.moment.machine[0] != '\0') {
        return "a core's members share one process, so --at takes only a time, such as @2s";
    }
    if (inspect.serves_gdb && (inspect.action_count > 0 || prints_events)) {
        return "--gdb cannot be combined with -v, --stacks, --core-file, --run or --copy; see `monitor help` "
               "in gdb";
    }
    if (plan->options.native) {
        return "a run with --native cannot be inspected, since that needs the simulation's exact replay";
    }
    return plan->options.plant ? "a run with --plant cannot be inspected" : NULL;
}

bool cmd_inspect_can_debug(const struct cmd_plan *plan)
{
    inspect.serves_gdb = cmd_runs_processes(&plan->options);
    inspect.traps = !inspect.serves_gdb;
    const char *conflict = find_conflict(plan, false);
    if (conflict) {
        fprintf(stderr, "faultline debug: %s\n", conflict);
    }
    return !conflict;
}

bool cmd_inspect_open(const struct cmd_plan *plan, bool prints_events)
{
    const char *conflict = find_conflict(plan, prints_events);
    if (conflict) {
        fprintf(stderr, "faultline replay: %s\n", conflict);
        return false;
    }
    if (inspect.action_count > 0) {
        inspect.visit = debug_visit_new(&inspect.moment, inspect.actions, inspect.action_count);
    }
    trap.phase = !inspect.traps ? TRAP_IS_OVER : inspect.moment.has_time ? TRAP_IS_SET : TRAP_COUNTS;
    inspect.session =
        inspect.serves_gdb && debug_session_open(inspect.socket_path) ? SESSION_OPEN : SESSION_NONE;
    return !inspect.serves_gdb || inspect.session == SESSION_OPEN;
}

bool cmd_inspect_check(const struct campaign_plan *plan)
{
    if (is_wanted() && plan->unit_count != 1) {
        fprintf(
            stderr,
            "faultline replay: found %zu scenarios to look into, expected one; select it with --scenario\n",
            plan->unit_count);
        return false;
    }
    return true;
}

/* --- the trap --- */

static void trap_before_step(void *context, struct sim_world *world)
{
    (void)context;
    trap.step++;
    if (trap.phase == TRAP_IS_SET &&
        (inspect.moment.has_time ? sim_world_next_ns(world) >= inspect.moment.time_ns
                                 : trap.step == trap.last_step)) {
        trap.phase = TRAP_IS_OVER;
        (void)fflush(NULL);
        (void)raise(SIGTRAP);
    }
}

static void trap_at_end(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    (void)context;
    (void)world;
    if (trap.phase == TRAP_COUNTS && outcome->verdict != SCRIPT_HELD && trap.step > 0) {
        trap.phase = TRAP_IS_SET;
        trap.last_step = trap.step;
        bool is_violated = outcome->verdict == SCRIPT_VIOLATED;
        fprintf(stderr, "%s: %s\n",
                is_violated ? check_info(outcome->violation.judge)->name : "the run ends with",
                is_violated ? outcome->violation.sentence : outcome->error);
    } else if (trap.phase != TRAP_IS_OVER) {
        fputs(trap.phase == TRAP_COUNTS
                  ? "faultline: the run has no violation to stop at; give a time, such as @2s\n"
                  : "faultline: the run ends before that time\n",
              stderr);
        trap.phase = TRAP_HAS_FAILED;
    }
    trap.step = 0;
}

/* --- runs --- */

bool cmd_inspect_may_stop(void)
{
    return inspect.session == SESSION_OPEN || trap.phase == TRAP_IS_SET;
}

bool cmd_inspect_is_pending(void)
{
    return debug_visit_observer(inspect.visit) || trap.phase == TRAP_IS_SET;
}

const struct script_observer *cmd_inspect_observe(const struct cmd_plan *plan, struct script_worlds **worlds)
{
    static const struct script_observer trapper = {NULL, trap_before_step, trap_at_end};
    const char *pcap_path = inspect.pcap_path;
    if (pcap_path) {
        inspect.pcap_path = NULL;
        script_worlds_free(*worlds); /* An earlier run's machines may still send when they end. */
        *worlds = NULL;
        return debug_capture_begin(pcap_path);
    }
    if (inspect.session == SESSION_OPEN) {
        inspect.session = SESSION_BEGUN;
        script_worlds_free(*worlds);
        *worlds = NULL;
        return debug_session_begin(plan->options.target, &inspect.moment);
    }
    return trap.phase <= TRAP_IS_SET ? &trapper : debug_visit_observer(inspect.visit);
}

int cmd_inspect_close(int status)
{
    if (inspect.session == SESSION_BEGUN) {
        debug_session_end(status);
    }
    bool is_done = debug_visit_free(inspect.visit) && trap.phase != TRAP_HAS_FAILED;
    return debug_capture_end() && is_done ? status : CMD_WRONG;
}
