/* Passes what etcd sends and saves to the checker of Raft's rules. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_RULES_H
#define SIM_SERVERS_ETCD_RULES_H

#include "sim/check/raft/observed/rules.h"
#include "sim/servers/etcd/etcd.h"
#include "sim/servers/linux/file_events.h"

/* rules.c */
struct check_rules *etcd_rules(const struct server_node *node);
void etcd_rules_reset(struct server_node *node);
/* A client asks for a transfer, which restarts a leader's election timer. */
void etcd_rules_see_transfer(const struct server_node *client);
void etcd_rules_sent(const struct server_node *node, const struct raft_message *message);

/* storage.c */
void etcd_see_file(struct server_node *node, const struct linux_file_event *event);
bool etcd_is_data_file(const char *name);

#endif
