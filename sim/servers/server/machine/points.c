/* System calls as injection points. File operations also pass the disk points that the built-in
 * core has, so that one scenario can use them on both targets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/servers/linux/file_events.h"
#include "sim/servers/server/host/functions.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/servers/server/host/site_points.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/native.h"
#include "sim/world/programs/print_point.h"
#include "sim/world/programs/request_point.h"

static const struct {
    const char *call;
    enum sim_point_verb verb;
} disk_calls[] = {
    {"write", SIM_VERB_APPEND},     {"writev", SIM_VERB_APPEND}, {"pwrite64", SIM_VERB_WRITE},
    {"read", SIM_VERB_READ},        {"pread64", SIM_VERB_READ},  {"fsync", SIM_VERB_SYNC},
    {"fdatasync", SIM_VERB_SYNC},   {"rename", SIM_VERB_RENAME}, {"renameat", SIM_VERB_RENAME},
    {"renameat2", SIM_VERB_RENAME}, {"unlink", SIM_VERB_REMOVE}, {"unlinkat", SIM_VERB_REMOVE},
};

enum { DISK_CALL_COUNT = sizeof disk_calls / sizeof disk_calls[0] };

static const char *const output_calls[] = {"write", "writev", "sendto", "sendmsg"};

enum { OUTPUT_CALL_COUNT = sizeof output_calls / sizeof output_calls[0] };

static uint64_t file_kinds(const char *path)
{
    return sim_point_record(DISK_OTHER, strstr(path, "/wal") ? "wal" : strstr(path, ".snap") ? "snap" : "");
}

static bool is_passed(const struct sim_world *world, const struct sim_point_match *match)
{
    for (size_t i = 0; i < DISK_CALL_COUNT; i++) {
        if (disk_calls[i].verb == match->verb) {
            return (match->kinds & ~(file_kinds("/wal") | file_kinds(".snap"))) == 0;
        }
    }
    if (match->verb == SIM_VERB_SEND || match->verb == SIM_VERB_RECEIVE || match->verb == SIM_VERB_COMMIT) {
        return sim_world_can(world, SIM_CAN_RAFT_MESSAGES) && match->kinds >> RAFT_MSG_COUNT == 0;
    }
    return match->verb == SIM_VERB_SYSCALL || match->verb == SIM_VERB_ROLE;
}

static void want_call(struct server_run *run, const char *name, bool with_sockets)
{
    struct server_arguments *list = &run->hooked_calls[with_sockets];
    for (uint32_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i], name) == 0) {
            return;
        }
    }
    server_arguments_add(list, "%s", name);
}

/* Hooked calls are slower, so only those that can pass the point are hooked. Points in output or
 * traffic need the hook too: it ends the burst in which a callback has injected a fault. A role is
 * inferred after the fact, so a fault there may as well wait for the burst to end. */
static void want_calls(struct server_run *run, const struct sim_point_match *match)
{
    if (sim_is_print_call(match->call)) {
        want_call(run, "write", false);
        want_call(run, "writev", false);
        return;
    }
    if (match->verb == SIM_VERB_SYSCALL) {
        want_call(run, match->call, !strchr(match->path, '/'));
        return;
    }
    if (match->verb == SIM_VERB_RECEIVE) { /* A peer's message arrives between bursts. */
        return;
    }
    bool is_traffic = match->verb == SIM_VERB_SEND || match->verb == SIM_VERB_COMMIT;
    for (size_t i = 0; i < OUTPUT_CALL_COUNT; i++) {
        want_call(run, output_calls[i], is_traffic);
    }
    for (size_t i = 0; i < DISK_CALL_COUNT; i++) {
        if (disk_calls[i].verb == match->verb) {
            want_call(run, disk_calls[i].call, false);
        }
    }
}

/* Only an application's machine passes after:request, so the members' traffic stays on the fast path. */
static void hook_requests(const struct server_node *node)
{
    if (node->machine->role != SIM_ROLE_APPLICATION) {
        return;
    }
    for (size_t i = 0; i < OUTPUT_CALL_COUNT; i++) {
        linux_kernel_hook_call(node->kernel, output_calls[i], true);
    }
}

void server_hook_calls(const struct server_node *node)
{
    const struct server_run *run = node->world->target_state;
    for (int with_sockets = 0; with_sockets < 2; with_sockets++) {
        const struct server_arguments *list = &run->hooked_calls[with_sockets];
        for (uint32_t i = 0; i < list->count; i++) {
            if (list->items[i][0] == '\0') {
                linux_kernel_hook_calls(node->kernel, true);
            } else if (sim_is_request_call(list->items[i])) {
                hook_requests(node);
            } else {
                linux_kernel_hook_call(node->kernel, list->items[i], with_sockets);
            }
        }
    }
}

/* A native machine holds only its syncs. The others are seen in traffic and output. */
static bool is_native(const struct sim_point_match *match)
{
    if (match->verb == SIM_VERB_SYSCALL) {
        return strcmp(match->call, "fsync") == 0 || strcmp(match->call, "fdatasync") == 0;
    }
    return match->verb == SIM_VERB_SYNC || match->verb == SIM_VERB_SEND || match->verb == SIM_VERB_RECEIVE ||
           match->verb == SIM_VERB_COMMIT || match->verb == SIM_VERB_ROLE;
}

bool server_enable_point(struct sim_world *world, const struct sim_point_match *match)
{
    struct server_run *run = world->target_state;
    const char *place = match->verb == SIM_VERB_FUNCTION ? "a function" : "a system call other than a sync";
    if (match->verb == SIM_VERB_SITE) {
        place = "a site";
    }
    if (!is_native(match) && !sim_use_simulation(world, "an injection point at ", place)) {
        return true;
    }
    /* The keys come from the random numbers that the emulation hands out. */
    bool is_in_traffic =
        match->verb == SIM_VERB_SEND || match->verb == SIM_VERB_RECEIVE || match->verb == SIM_VERB_COMMIT;
    if (is_in_traffic && sim_has_peer_tls(&world->options.cluster) &&
        !sim_use_simulation(world, "an injection point in ", "encrypted peer traffic")) {
        return true;
    }
    if (match->verb == SIM_VERB_FUNCTION) {
        server_functions_watch(world, match);
        return true;
    }
    if (match->verb == SIM_VERB_SITE) {
        server_site_point_check(world, match);
        return true;
    }
    bool is_derived = sim_is_print_call(match->call) || sim_is_request_call(match->call);
    if (match->call[0] != '\0' && !is_derived && !linux_is_call_name(match->call)) {
        sim_world_halt(world, SIM_HALT_USAGE,
                       "at: found '%s', expected the name of an emulated system call, such as fdatasync",
                       match->call);
        return true;
    }
    want_calls(run, match);
    for (uint32_t number = 1; number <= world->member_count; number++) {
        server_hook_calls(server_node_of(world->machines[number]));
    }
    for (uint32_t number = 1; number <= world->apps.count; number++) {
        const struct server_node *node = sim_machine_at(world, SIM_MACHINES_MAX + number)->target_state;
        if (node && match->verb == SIM_VERB_SYSCALL) {
            server_hook_calls(node);
        }
    }
    return is_passed(world, match);
}

static bool is_data(const struct server_node *node, const char *path)
{
    const struct server_settings *settings = server_settings_of(node);
    if (!settings) {
        bool is_in_data = strncmp(path, LINUX_DISK_PATH "/", sizeof LINUX_DISK_PATH) == 0;
        return is_in_data || (path[0] == '/' && sim_disk_has_data_on_root(node->machine->disk, path + 1));
    }
    for (int i = 0; i < SERVER_STORES_MAX; i++) {
        if (settings->stores[i].folder[0] != '\0' && server_path_below(path, settings->stores[i].folder)) {
            return true;
        }
    }
    return settings->stores[0].folder[0] == '\0' && path[0] == '/'; /* The driver does not know the folder. */
}

static void pass_line(void *context, const char *line)
{
    struct sim_machine *machine = context;
    (void)sim_machine_pass(machine, &(struct sim_point){.when = SIM_POINT_BEFORE,
                                                        .verb = SIM_VERB_SYSCALL,
                                                        .machine = machine->number,
                                                        .word = SIM_PRINT_CALL,
                                                        .path = line});
}

void server_pass_call(struct server_node *node, const struct linux_call *call)
{
    struct sim_point point = {.when = call->is_after ? SIM_POINT_AFTER : SIM_POINT_BEFORE,
                              .verb = SIM_VERB_SYSCALL,
                              .machine = node->machine->number,
                              .word = call->name,
                              .path = call->path};
    if (!node->machine->is_alive || !sim_machine_pass(node->machine, &point)) {
        return;
    }
    if (!call->is_after && node->world->reach && !sim_world_can(node->world, SIM_CAN_NATIVE)) {
        linux_kernel_visit_next_lines(node->kernel, pass_line, node->machine);
    }
    if (!sim_is_member(node->machine) || !is_data(node, call->path)) {
        return;
    }
    for (size_t i = 0; i < DISK_CALL_COUNT; i++) {
        if (strcmp(disk_calls[i].call, call->name) == 0) {
            point.verb = disk_calls[i].verb;
            point.kinds = file_kinds(call->path);
            (void)sim_machine_pass(node->machine, &point);
        }
    }
}
