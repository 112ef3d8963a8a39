/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/discovery.h"
#include "sim/servers/etcd/exit_messages.h"
#include "sim/servers/etcd/initial_data.h"
#include "sim/servers/etcd/retention.h"
#include "sim/servers/etcd/rules.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/target/guarded.h"

#include <stdio.h>

static void started(struct server_node *node)
{
    struct etcd_member *member = node->driver_state;
    member->log = (struct etcd_log){0};
    member->heard = (struct etcd_heard){0};
    member->token =
        (struct etcd_token){.is_current = true}; /* A login needs a quorum, so it waits for a refusal. */
    etcd_monitor_start(node);
    if (sim_world_can(node->world, SIM_CAN_NATIVE)) {
        check_rules_blind(etcd_rules(node), "a native run sees Raft's messages, but not the write-ahead log");
    }
}

static void ended(struct server_node *node)
{
    etcd_monitor_stop(node);
    etcd_rules_reset(node);
}

static void release(struct server_node *node)
{
    etcd_monitor_stop(node);
    etcd_taps_free(node);
}

/* Neither the user nor etcd is to blame if a newer version rejects what the driver passes. */
static enum member_end explain_exit(struct server_node *node, struct server_exit_words *out)
{
    enum member_end end = etcd_explain_exit(node, out);
    bool has_own_flags =
        node->server->options.arguments[0] != '\0' || node->machine->options.arguments[0] != '\0';
    bool never_served = end == MEMBER_END_OTHER && node->served_hash == 0 && !node->machine->is_leaving;
    if ((end == MEMBER_END_OPTIONS && !has_own_flags) || never_served) {
        char reason[400];
        (void)snprintf(reason, sizeof reason, "%s did not start: %.300s", node->machine->name,
                       out->brief[0] != '\0' ? out->brief : node->last_line);
        (void)etcd_halt_if_newer(node, reason);
    }
    return end;
}

/* A member that the monitor cannot read looks like one that makes no progress. */
static void conclude(struct sim_world *world)
{
    const struct check_violation *violation = check_first(world->check);
    bool is_late = violation && (violation->judge == CHECK_PROGRESS || violation->judge == CHECK_EXPECT);
    bool was_read = false;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        was_read |= node && node->member_list;
    }
    if (is_late && !was_read && world->machines[1]->target_state) {
        (void)etcd_halt_if_newer(world->machines[1]->target_state,
                                 "no member answered a request for its status");
    }
}

static void prepare(struct server_node *node, const struct server_command *command)
{
    etcd_declare_retention(node, command);
    etcd_install_data(node, command);
}

static const char *const tools[] = {"etcdctl", "etcdutl", NULL};

const struct server_driver etcd_driver = {
    .name = "etcd",
    .program = "etcd",
    .tools = tools,
    .data_directory = ETCD_DATA_DIRECTORY,
    .snapshot_directory = "etcd/member/snap",
    .capabilities = SIM_ETCD_SERVICE | SIM_CAN(CHANGE) | SIM_CAN(TRANSFER) | SIM_CAN(BOOTSTRAP) |
                    SIM_CAN(BACKUP) | SIM_CAN(RAFT_MESSAGES) | SIM_CAN(CONFIGURATION) | SIM_CAN(ROLE) |
                    SIM_CAN(ETCD) | SIM_CAN(STABLE_LEADER) | SIM_CAN(TLS) | SIM_CAN(AUTH) |
                    SIM_CAN(DISCOVERY) | SIM_CAN(LEARNERS) | SIM_CAN(FORCE) | SIM_CAN(TOKEN) |
                    SIM_CAN(DISK_ERRORS),
    .observations = CHECK_SEES_SERVER | CHECK_SEES_PEER_TRAFFIC | CHECK_SEES_USERS | CHECK_SEES_SYNCS,
    .syncs_writes = true,
    .syncs_renames = true,
    .uses_grpc = true,
    .exits = {.after = {[SIM_DAMAGE_BAD_DATA] = etcd_bad_data_messages,
                        [SIM_DAMAGE_LOST_DATA] = etcd_lost_data_messages}},
    .member_size = sizeof(struct etcd_member),
    .inspect = etcd_inspect,
    .command = etcd_command,
    .prepare = prepare,
    .write_config = etcd_config_write_file,
    .discovery = etcd_discovery_service,
    .free = etcd_config_close,
    .tool = etcd_tool,
    .keeps_data = etcd_keeps_data,
    .observe = etcd_observe,
    .forget_flow = etcd_forget_flow,
    .endpoint = etcd_endpoint,
    .started = started,
    .output = etcd_output,
    .traffic = etcd_traffic,
    .random = etcd_random,
    .replied = etcd_replied,
    .refresh = etcd_refresh,
    .explain_exit = explain_exit,
    .conclude = conclude,
    .file = etcd_see_file,
    .is_data_file = etcd_is_data_file,
    .forces_new_cluster = etcd_forces_new_cluster,
    .recognise = etcd_recognise,
    .ended = ended,
    .release = release,
    .open = etcd_session_open,
    .send = etcd_session_send,
    .pause = etcd_session_pause,
    .close = etcd_session_close,
    .read_backup = etcd_read_backup,
    .tool_output = etcd_see_tool_line,
    .take_restored = etcd_take_restored,
};

bool etcd_open(struct server *server, char error[SERVER_ERROR_MAX])
{
    char name[sizeof server->name];
    server->driver = &etcd_driver;
    server->target.perform = sim_guarded_perform;
    server->target.rules = SIM_GUARDED_RULES;
    if (!server_members_find(server, etcd_driver.recognise, NULL, error) ||
        (server->members && !server_members_use_image(server, error))) {
        return false;
    }
    const struct server_options from_image = {.name = etcd_driver.name};
    if (!server_binaries_init(&server->binaries, server->driver,
                              server->members ? &from_image : &server->options, error)) {
        return false;
    }
    etcd_apply_version_defaults(server);
    (void)snprintf(name, sizeof name, "etcd %s", server->binaries.initial->version);
    memcpy(server->name, name, sizeof name);
    return true;
}
