/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

static void started(struct server_node *node)
{
    struct etcd_member *member = node->driver_state;
    member->log = (struct etcd_log){0};
    member->heard = (struct etcd_heard){0};
    etcd_monitor_start(node);
}

static void release(struct server_node *node)
{
    etcd_monitor_stop(node);
    etcd_taps_free(node);
}

static const char *const tools[] = {"etcdctl", "etcdutl", NULL};

const struct server_driver etcd_driver = {
    .name = "etcd",
    .program = "etcd",
    .tools = tools,
    .snapshot_directory = "etcd/member/snap",
    .capabilities = SIM_ETCD_SERVICE | SIM_CAN(CHANGE) | SIM_CAN(TRANSFER) | SIM_CAN(BOOTSTRAP) |
                    SIM_CAN(BACKUP) | SIM_CAN(RAFT_MESSAGES) | SIM_CAN(CONFIGURATION) | SIM_CAN(ROLE) |
                    SIM_CAN(ETCD),
    .observations = CHECK_SEES_SERVER | CHECK_SEES_PEER_TRAFFIC,
    .member_size = sizeof(struct etcd_member),
    .inspect = etcd_inspect,
    .command = etcd_command,
    .tool = etcd_tool,
    .declare_tool = etcd_declare_tool,
    .endpoint = etcd_endpoint,
    .started = started,
    .output = etcd_output,
    .traffic = etcd_traffic,
    .replied = etcd_replied,
    .refresh = etcd_refresh,
    .explain_exit = etcd_explain_exit,
    .ended = etcd_monitor_stop,
    .release = release,
    .open = etcd_session_open,
    .send = etcd_session_send,
    .pause = etcd_session_pause,
    .close = etcd_session_close,
    .read_backup = etcd_read_backup,
};
