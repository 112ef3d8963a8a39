/* System calls as injection points. File operations also pass the disk points that the built-in
 * core has, so that one scenario can use them on both targets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/state.h"

#include "sim/server/functions.h"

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

/* Hooked calls are slower, so only those that can pass the point are hooked. Points in output or
 * traffic need the hook too: it ends the burst in which a callback has injected a fault. */
static void hook_calls(struct linux_kernel *kernel, const struct sim_point_match *match)
{
    static const char *const output_calls[] = {"write", "writev", "sendto", "sendmsg"};
    if (match->verb == SIM_VERB_SYSCALL && match->call[0] == '\0') {
        linux_kernel_hook_calls(kernel, true);
    } else if (match->verb == SIM_VERB_SYSCALL) {
        linux_kernel_hook_call(kernel, match->call);
    } else {
        for (size_t i = 0; i < sizeof output_calls / sizeof output_calls[0]; i++) {
            linux_kernel_hook_call(kernel, output_calls[i]);
        }
        for (size_t i = 0; i < DISK_CALL_COUNT; i++) {
            if (disk_calls[i].verb == match->verb) {
                linux_kernel_hook_call(kernel, disk_calls[i].call);
            }
        }
    }
}

bool server_enable_point(struct sim_world *world, const struct sim_point_match *match)
{
    struct server_run *run = world->target_state;
    if (match->verb == SIM_VERB_FUNCTION) {
        server_functions_watch(world, match);
        return true;
    }
    if (match->call[0] != '\0' && !linux_is_call_name(match->call)) {
        sim_world_halt(world, SIM_HALT_USAGE,
                       "at: found '%s', expected the name of an emulated system call, such as fdatasync",
                       match->call);
        return true;
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        hook_calls(server_node_of(world->machines[number])->kernel, match);
    }
    run->hooks_calls = true; /* For members that are added later. */
    return is_passed(world, match);
}

void server_pass_call(struct server_node *node, const struct linux_call *call)
{
    struct sim_point point = {.when = call->is_after ? SIM_POINT_AFTER : SIM_POINT_BEFORE,
                              .verb = SIM_VERB_SYSCALL,
                              .machine = node->machine->number,
                              .word = call->name,
                              .path = call->path};
    if (!node->machine->is_alive || !sim_machine_pass(node->machine, &point) ||
        strncmp(call->path, LINUX_DISK_PATH "/", sizeof LINUX_DISK_PATH) != 0) {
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
