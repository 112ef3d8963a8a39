/* Tells the checkers what a member's command line says about automatic compaction. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_RETENTION_H
#define SIM_SERVERS_ETCD_RETENTION_H

#include "sim/servers/server/state.h"

void etcd_declare_retention(const struct server_node *node, const struct server_command *command);

#endif
