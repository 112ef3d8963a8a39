/* The simulation of a driver's first boot, in which first_boot.lua is the only client.
 *
 * The command learns from a boot in which nothing is checked. An ordinary run can then repeat that boot with its checkers
 * and sinks: if the user asks for it, if the server has failed before anything could be learned, or if the server has
 * misbehaved later in the boot, and the command tests it as a whole. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/budget.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/check/finding/finding.h"
#include "sim/check/finding/others.h"
#include "sim/servers/drivers/boot_cache.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/server/trail/baseline.h"
#include "sim/servers/server/trail/trail.h"
#include "sim/world/quorums.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>

#define FIRST_BOOT "servers/first-boot.lua --seed 1 -v"

static void replace_text(struct server_arguments *holder, const char *text)
{
    server_arguments_release(holder);
    server_arguments_add(holder, "%s", text);
}

static bool flag_at(lua_State *lua, int table, const char *name)
{
    (void)lua_getfield(lua, table, name);
    return lua_toboolean(lua, -1) != 0;
}

int driver_plan_first_boot(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    replace_text(&file->first_boot.learned, luaL_checkstring(lua, 1));
    file->first_boot.is_wanted = flag_at(lua, 2, "is_wanted");
    file->first_boot.is_short_form = flag_at(lua, 2, "is_short_form");
    file->first_boot.has_templates = flag_at(lua, 2, "has_templates");
    file->first_boot.has_join = flag_at(lua, 2, "has_join");
    file->hooks.has_open_size = flag_at(lua, 2, "has_open_size");
    return 0;
}

int driver_save_first_boot(lua_State *lua)
{
    struct driver_first_boot *first_boot = &((struct driver_run *)driver_context(lua))->file->first_boot;
    assert(first_boot->is_running);
    if (first_boot->is_repeated) {
        return 0;
    }

    replace_text(&first_boot->result, luaL_checkstring(lua, 1));
    replace_text(&first_boot->report, luaL_checkstring(lua, 2));
    first_boot->has_leader = flag_at(lua, 3, "has_leader");
    first_boot->has_leader_reads = flag_at(lua, 3, "has_leader_reads");
    first_boot->reads_log = flag_at(lua, 3, "reads_log");
    first_boot->has_stale_reads = flag_at(lua, 3, "has_stale_reads");
    first_boot->loses_state = flag_at(lua, 3, "loses_state");
    first_boot->has_stranger = flag_at(lua, 3, "has_stranger");
    first_boot->has_failed = flag_at(lua, 3, "has_failed");
    first_boot->is_suspect = flag_at(lua, 3, "is_suspect");
    first_boot->stalled_at_first_cut = flag_at(lua, 3, "stalled_at_first_cut");

    (void)lua_getfield(lua, 3, "stalled_victim");
    first_boot->stalled_victim = (uint32_t)lua_tointeger(lua, -1);

    (void)lua_getfield(lua, 3, "election");
    first_boot->election_ns = (uint64_t)(lua_tonumber(lua, -1) * 1e3 + 0.5) * SERVER_MS;
    return 0;
}

int driver_end_first_boot(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    struct driver_first_boot *first_boot = &run->file->first_boot;
    const char *problem = lua_tostring(lua, 1);
    first_boot->is_running = false;
    if (!first_boot->is_repeated) {
        if (problem && !first_boot->has_failed) {
            sim_world_halt(run->world, SIM_HALT_USAGE, "%s", problem);
        }
        return 0;
    }

    if (problem && !check_first(run->world->check)) {
        sim_world_halt(run->world, SIM_HALT_UNJUDGED, "%s", problem);
    }
    return 0;
}

int driver_mark_healthy(lua_State *lua)
{
    const struct sim_world *world = ((const struct driver_run *)driver_context(lua))->world;
    struct server_baseline *baseline = server_baseline_recording(world);
    if (baseline) {
        baseline->healthy_ns = world->now_ns;
    }
    return 0;
}

int driver_note_operand(lua_State *lua)
{
    server_log_lines_see_operand(((const struct driver_run *)driver_context(lua))->world,
                                 driver_bytes(lua, 1));
    return 0;
}

static void add_witness(lua_State *lua, int rows, uint32_t client, struct check_finding *finding)
{
    for (lua_Integer slot = 1; lua_geti(lua, rows, slot) == LUA_TTABLE; slot++) {
        struct check_witness operation = {.client = client};
        (void)lua_getfield(lua, -1, "text");
        operation.text = lua_tostring(lua, -1);
        (void)lua_getfield(lua, -2, "member");
        operation.member = (uint32_t)lua_tointeger(lua, -1);
        (void)lua_getfield(lua, -3, "time");
        operation.returned_ns = (uint64_t)(lua_tonumber(lua, -1) * 1e9 + 0.5);
        (void)lua_getfield(lua, -4, "is_ok");
        operation.outcome = lua_toboolean(lua, -1) ? CHECK_TXN_OK : CHECK_TXN_UNKNOWN;

        check_finding_witness(finding, operation);
        lua_pop(lua, 5);
    }
}

int driver_report_flaw(lua_State *lua)
{
    static const char *const names[] = {"progress", "history", "durability", NULL};
    static const enum check_judge checkers[] = {CHECK_PROGRESS, CHECK_HISTORY, CHECK_DURABILITY};
    const struct driver_run *run = driver_context(lua);
    uint32_t member = (uint32_t)luaL_checkinteger(lua, 3);
    if (run->file->first_boot.is_repeated) {
        struct check_finding *finding =
            check_finding_new(checkers[luaL_checkoption(lua, 4, NULL, names)], run->world->now_ns, member,
                              luaL_checkstring(lua, 1));
        check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, member);
        check_finding_describe(finding, "%s", lua_tostring(lua, 2));
        add_witness(lua, 5, server_operator_or(run->world, 0)->number, finding);
        check_report(run->world->check, finding);
    }
    return 0;
}

int driver_answer_first_boot(lua_State *lua)
{
    ((struct driver_run *)driver_context(lua))->file->first_boot.answer = (uint32_t)luaL_checkinteger(lua, 1);
    return 0;
}

int driver_isolate(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    sim_machine_number member = (sim_machine_number)luaL_checkinteger(lua, 1);
    assert(run->file->first_boot.is_running);
    if (member == 0) {
        sim_heal(run->world);
    } else {
        sim_isolate(run->world, member);
    }
    return 0;
}

int driver_is_declared_essential(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    uint64_t others = ~driver_bit((uint32_t)luaL_checkinteger(lua, 1));
    lua_pushboolean(lua, sim_quorums(run->world) && !sim_can_serve_among_all(run->world, others));
    return 1;
}

int driver_stop_all(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    struct driver_first_boot *first_boot = &run->file->first_boot;
    assert(first_boot->is_running);
    first_boot->stopped = 0;
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        if (sim_machine_at(run->world, member)->is_alive) {
            first_boot->stopped |= driver_bit(member);
            (void)sim_member_stop(run->world, member);
        }
    }
    return 0;
}

/* A shell or a runtime turns a fatal signal into a status above 128. */
static bool has_own_stop_status(const struct server_node *node)
{
    bool has_crashed =
        node->exit_signal != 0 || server_crash_is_recent(&node->crash, node->evidence.ended_ns);
    return !node->machine->is_alive && !has_crashed && node->exit_status != 0 &&
           !server_is_crash_signal(node->exit_status - 128) && node->exit_status != 128 + SIGTERM;
}

int driver_learn_stop_statuses(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    struct driver_first_boot *first_boot = &run->file->first_boot;
    bool is_listed[SIM_EXIT_STATUS_MAX + 1] = {false};
    lua_newtable(lua);
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        const struct server_node *node = server_node_of(sim_machine_at(run->world, member));
        if ((first_boot->stopped & driver_bit(member)) && has_own_stop_status(node) &&
            !is_listed[node->exit_status]) {
            is_listed[node->exit_status] = true;
            first_boot->has_stop_status = true;
            run->file->table.exits.is_stop_status[node->exit_status] = true;
            lua_pushinteger(lua, node->exit_status);
            lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        }
    }
    return 1;
}

int driver_learn_optional_calls(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    struct server_arguments *calls = &run->file->server->learned_calls;
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        struct sim_machine *machine = sim_machine_at(run->world, member);
        if (machine->is_alive && server_node_of(machine)->status.is_ready) {
            server_learn_unsupported(server_node_of(machine));
        }
    }

    lua_newtable(lua);
    for (uint32_t slot = 0; slot < calls->count; slot++) {
        (void)lua_pushstring(lua, calls->items[slot]);
        lua_rawseti(lua, -2, (lua_Integer)slot + 1);
    }
    return 1;
}

int driver_restart_all(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    assert(run->file->first_boot.is_running);
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        (void)sim_member_crash(run->world, member);
        (void)sim_member_restart(run->world, member);
    }
    return 0;
}

/* --- the log, for the error about a driver that does not fit its server --- */

enum { FIRST_LINES = 2, LOG_LINES = 6, LINE_BYTES = 200 };

static void keep_line(struct server_node *node, const char *line)
{
    driver_post_line(node, line);
    if (!sim_is_member(node->machine) || line[0] == '\0') {
        return;
    }

    struct driver_file *file = ((struct server *)node->world->options.target->context)->driver_state;
    struct server_arguments *log = &file->first_boot.logs[node->machine->number];
    if (log->count == LOG_LINES) {
        free(log->items[FIRST_LINES]);
        log->count--;
        for (uint32_t slot = FIRST_LINES; slot < log->count; slot++) {
            log->items[slot] = log->items[slot + 1];
        }
    }

    char shown[SERVER_LINE_MAX];
    (void)snprintf(shown, sizeof shown, "%s", line);
    sim_environment_hide_in(shown, sizeof shown, SIM_HIDE_LONG);
    server_arguments_add(log, "%.*s%s", LINE_BYTES, shown, strlen(shown) > LINE_BYTES ? "…" : "");
}

/* Appends the lines of a member that has exited, or else those of the first. */
static void append_log(const struct driver_first_boot *first_boot, const struct sim_world *world,
                       char error[SERVER_ERROR_MAX])
{
    uint32_t shown = 1;
    for (uint32_t member = world->member_count; member >= 1; member--) {
        if (!sim_machine_at(world, member)->is_alive && first_boot->logs[member].count > 0) {
            shown = member;
        }
    }

    const struct server_arguments *log = &first_boot->logs[shown];
    char heading[64];
    size_t size =
        strlen(error) + (size_t)snprintf(heading, sizeof heading, "\n  first and last output of m%u:", shown);

    /* The message has room for only some lines, which are taken from both ends in turn. */
    static const char indent[] = "\n    ";
    bool fits[LOG_LINES] = {false};
    for (uint32_t turn = 0; turn < log->count; turn++) {
        uint32_t slot = turn % 2 == 0 ? log->count - 1 - turn / 2 : turn / 2;
        size += strlen(indent) + strlen(log->items[slot]);
        fits[slot] = size < SERVER_ERROR_MAX;
    }

    for (uint32_t slot = 0; slot < log->count; slot++) {
        if (fits[slot]) {
            sim_text_append(error, SERVER_ERROR_MAX, "%s%s%s", heading, indent, log->items[slot]);
            heading[0] = '\0';
        }
    }
}

/* --- the boot --- */

static void (*show_progress)(uint64_t simulated_s, bool has_ended);

void driver_watch_boots(void (*progress)(uint64_t simulated_s, bool has_ended))
{
    show_progress = progress;
}

static void step_to_end(const struct driver_first_boot *first_boot, struct sim_world *world)
{
    do {
        if (show_progress) {
            show_progress(world->now_ns / SERVER_SECOND, false);
        }
    } while (first_boot->is_running && sim_world_step(world));

    if (show_progress) {
        show_progress(world->now_ns / SERVER_SECOND, true);
    }
}

/* A driver of functions needs no first boot, and its runs will meet the same mistake. */
static bool boot(struct driver_first_boot *first_boot, const char *question,
                 const struct sim_options *options, bool *is_complete, char error[SERVER_ERROR_MAX])
{
    struct sim_world *world = sim_world_new(options, first_boot->seed);
    first_boot->is_running = true;
    (void)sim_world_boot(world);
    struct driver_scope *client =
        driver_open_scope(server_node_of(server_operator_or(world, 0)), question, 0);
    step_to_end(first_boot, world);
    *is_complete = !first_boot->is_running && !sim_world_halted(world, NULL);
    first_boot->is_running = false;

    const char *reason = "";
    bool is_wrong = sim_world_halted(world, &reason) == SIM_HALT_USAGE && first_boot->is_short_form;
    bool lacks_shapes = first_boot->has_templates && first_boot->result.count == 0;
    (void)snprintf(error, SERVER_ERROR_MAX, "%s%s", is_wrong ? "" : "the first boot failed: ", reason);
    sim_text_append(
        error, SERVER_ERROR_MAX,
        "\n  to see the whole boot, add this command's --server options to: faultline replay " FIRST_BOOT);
    append_log(first_boot, world, error);
    server_baseline_end(world);

    driver_close_scope(client);
    sim_world_free(world);
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        server_arguments_release(&first_boot->logs[member]);
    }
    return !is_wrong && !lacks_shapes;
}

static bool simulate_boot(struct driver_cached_boot *request, char error[SERVER_ERROR_MAX])
{
    struct server *server = request->server;
    struct driver_file *file = server->driver_state;
    struct sim_options *options = sim_allocate(sizeof *options);
    sim_options_init(options);
    options->target = &server->target;
    options->cluster.members = request->member_count;
    options->cluster.election_ns = server->target.default_election_ns;
    (void)snprintf(options->cluster.quorums, sizeof options->cluster.quorums, "%s", file->quorums);
    options->checks_off = CHECK_ALL;

    bool is_good = false;
    bool is_complete = false;
    file->table.line = keep_line;
    sim_budget_begin();
    do { /* See sim/base/preemption.h. */
        server->preemption.must_repeat = false;
        if (strcmp(request->question, "first_boot") == 0) {
            server_baseline_begin(server);
        }
        is_good = boot(&file->first_boot, request->question, options, &is_complete, error);
    } while (server->preemption.must_repeat);
    free(options);

    driver_cache_finish_boot(request, is_good && is_complete);
    return is_good;
}

static bool boot_members(struct server *server, const char *question, uint32_t member_count,
                         char error[SERVER_ERROR_MAX])
{
    struct driver_file *file = server->driver_state;
    struct driver_cached_boot request = {.server = server,
                                         .question = question,
                                         .member_count = member_count};
    request.is_learning = strcmp(question, "first_boot") == 0 || strcmp(question, "boot_for_raft") == 0;

    bool read_log = file->table.line != NULL;
    uint32_t boot_count = file->first_boot.boot_count;
    bool is_good = driver_cache_restore_boot(&request) || simulate_boot(&request, error);
    file->first_boot.boot_count = boot_count + 1;
    server->preemption = (struct sim_preemption){0};
    server->cpu_ns = 0;

    file->table.line = NULL;
    if (read_log || file->first_boot.reads_log) {
        file->table.line = driver_post_line;
    }
    return is_good;
}

/* A script asks while it loads, and the boot must not count towards the time limit of that. */
uint32_t driver_ask_further_boot(struct server *server, const char *question, uint32_t member_count)
{
    struct driver_first_boot *first_boot = &((struct driver_file *)server->driver_state)->first_boot;
    if (first_boot->is_repeated) {
        return 0;
    }

    char error[SERVER_ERROR_MAX];
    struct itimerval load_timer;
    (void)setitimer(ITIMER_VIRTUAL, &(struct itimerval){0}, &load_timer);
    first_boot->answer = 0;
    (void)boot_members(server, question, member_count, error);
    (void)setitimer(ITIMER_VIRTUAL, &load_timer, NULL);
    return first_boot->answer;
}

bool driver_boots_with(const struct sim_target *target, uint32_t member_count)
{
    struct server *server = target->context;
    struct driver_first_boot *first_boot = &((struct driver_file *)server->driver_state)->first_boot;
    assert(target->hooks->has_open_size);
    if (!(first_boot->tried_sizes & driver_bit(member_count))) {
        first_boot->tried_sizes |= driver_bit(member_count);
        if (driver_ask_further_boot(server, "boot_for_size", member_count) != 0) {
            first_boot->served_sizes |= driver_bit(member_count);
        }
    }
    return (first_boot->served_sizes & driver_bit(member_count)) != 0;
}

uint32_t driver_largest_value(const struct sim_target *target)
{
    struct server *server = target->context;
    struct driver_first_boot *first_boot = &((struct driver_file *)server->driver_state)->first_boot;
    if (!first_boot->has_tried_values && !target->deployment) {
        first_boot->has_tried_values = true;
        first_boot->largest_value =
            driver_ask_further_boot(server, "boot_for_values", target->default_members);
    }
    return first_boot->largest_value;
}

static bool continue_first_boot(struct sim_world *world)
{
    struct driver_run *run = driver_run_of(world);
    if (!run->first_boot_client) {
        run->file->first_boot.is_running = true;
        run->first_boot_client =
            driver_open_scope(server_node_of(server_operator_or(world, 0)), "first_boot", 0);
    }
    return run->file->first_boot.is_running;
}

void driver_conclude_first_boot(const struct driver_run *run)
{
    const struct check *check = run->world->check;
    driver_close_scope(run->first_boot_client);

    bool would_pass = !check_first(check) || check_has_only_known(check);
    if (would_pass && !run->file->server->options.repeats_first_boot && !sim_world_halted(run->world, NULL)) {
        sim_world_halt(run->world, SIM_HALT_UNJUDGED,
                       "the scenario did not run, because the server failed in the first boot; to see that, "
                       "replay " FIRST_BOOT);
    }
}

/* An earlier cut may have cost the cluster a member, as with Consul's autopilot. So a fresh cluster with the same seed, and
 * thus the same leader, begins with the cut that stalled. If that was the first one, only another seed can differ. */
static void retry_failover(struct server *server)
{
    struct driver_first_boot *first_boot = &((struct driver_file *)server->driver_state)->first_boot;
    char error[SERVER_ERROR_MAX];
    for (uint32_t count = 1;
         count < server->target.default_members && first_boot->stalled_victim != 0 && first_boot->seed == 1;
         count++) {
        first_boot->first_victim = first_boot->stalled_victim;
        first_boot->seed += first_boot->stalled_at_first_cut;
        (void)boot_members(server, "first_boot", server->target.default_members, error);
    }
    first_boot->first_victim = 0;
    first_boot->seed = 1;
}

static void repeat_in_each_run(struct driver_file *file)
{
    file->first_boot.is_repeated = true;
    file->table.line = driver_post_line;
    file->hooks.continue_first_boot = continue_first_boot;
}

const struct driver_file *driver_adopt_first_boot(struct server *server)
{
    if (!server->options.booted) {
        return NULL;
    }

    /* A replay learns from a single boot, and a run must equal its replay. */
    const struct server *booted = server->options.booted->context;
    const struct driver_file *source = booted->driver_state;
    if (source->first_boot.boot_count != 1 || !booted->baseline) {
        return NULL;
    }

    struct driver_file *file = server->driver_state;
    assert(server->options.repeats_first_boot && !server->baseline);
    file->first_boot.seed = 1;
    file->first_boot.has_stranger = source->first_boot.has_stranger;
    file->first_boot.has_stale_reads = source->first_boot.has_stale_reads;
    file->first_boot.loses_state = source->first_boot.loses_state;
    memcpy(file->table.exits.is_stop_status, source->table.exits.is_stop_status,
           sizeof file->table.exits.is_stop_status);
    for (uint32_t slot = 0; slot < booted->learned_calls.count; slot++) {
        server_arguments_add(&server->learned_calls, "%s", booted->learned_calls.items[slot]);
    }

    server->baseline = booted->baseline;
    server->borrows_baseline = true;
    repeat_in_each_run(file);
    return source;
}

bool driver_learn(struct server *server, char *error)
{
    struct driver_file *file = server->driver_state;
    struct driver_first_boot *first_boot = &file->first_boot;
    first_boot->seed = 1;
    if (!first_boot->is_wanted) {
        return true;
    }

    bool is_good = boot_members(server, "first_boot", server->target.default_members, error);
    if (server->options.repeats_first_boot || (is_good && first_boot->has_failed)) {
        repeat_in_each_run(file);
        return true;
    }

    if (is_good) {
        retry_failover(server);
    }
    if (server->baseline->healthy_ns == 0) {
        server_baseline_free(server);
    }
    if (first_boot->result.count > 0) {
        replace_text(&first_boot->learned, first_boot->result.items[0]);
    }

    ((struct driver_file *)server->driver_state)->hooks.has_leader_reads = first_boot->has_leader_reads;
    if (first_boot->has_leader) {
        server->target.capabilities |= SIM_CAN(LEADER);
    }
    if (first_boot->election_ns != 0) {
        server->target.default_election_ns = first_boot->election_ns;
    }
    return is_good;
}

bool driver_has_suspect_boot(const struct sim_target *target)
{
    if (!target->hooks) {
        return false;
    }
    const struct driver_file *file = ((const struct server *)target->context)->driver_state;
    return file->first_boot.is_suspect && !file->first_boot.is_repeated;
}

const char *driver_first_boot_report(const struct sim_target *target)
{
    if (!target->hooks) {
        return NULL;
    }
    const struct driver_file *file = ((const struct server *)target->context)->driver_state;
    bool has_effect = file->first_boot.is_short_form || file->first_boot.has_leader ||
                      file->first_boot.has_stop_status || file->first_boot.is_suspect ||
                      file->first_boot.stalled_victim != 0 || file->server->learned_calls.count > 0 ||
                      file->raft.dialect || file->raft.is_declared;
    return has_effect && file->first_boot.report.count > 0 ? file->first_boot.report.items[0] : NULL;
}
