/* Starts etcd with the scenario's `data`.
 *
 * The members of a cluster that starts by itself get the folder that `snapshot restore` would leave: a database, and a log
 * that begins with a snapshot. A member that joins later then needs a snapshot from the leader, as in production.
 *
 * A member that the scenario bootstraps gets only the database, so that etcd's own bootstrap runs. That cluster's log begins
 * at index 1 without the data, so members that join it get the database too. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_INITIAL_DATA_H
#define SIM_SERVERS_ETCD_INITIAL_DATA_H

#include "sim/servers/etcd/etcd.h"

struct etcd_founder {
    uint64_t id;
    char hex_id[17];
    char name[64];
    char url[128];
};

struct etcd_founders {
    uint64_t cluster_id;
    uint64_t own_id;
    uint32_t count; /* Also the index of the snapshot, whose term is 1. */
    struct etcd_founder items[SIM_MEMBERS_MAX];
};

/* Before each start. It leaves an existing folder alone. */
void etcd_install_data(struct server_node *node, const struct server_command *command);

/* initial_log.c */
/* Derives the ids as etcd does. `count` is 0 unless the flags name this member, and give each member one URL. */
void etcd_read_founders(const struct server_command *command, struct etcd_founders *out);
void etcd_install_log(struct server_node *node, const struct server_command *command,
                      const struct etcd_founders *founders);

#endif
