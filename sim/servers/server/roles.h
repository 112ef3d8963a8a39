/* Roles that a driver has inferred, rather than been told. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_ROLES_H
#define SIM_SERVERS_SERVER_ROLES_H

#include "sim/servers/server/state.h"

/* As server_saw_role. The event says what was seen, such as "accepts a read", unless `sign` is NULL. */
void server_saw_sign_of_role(struct server_node *node, enum raft_role role, raft_term term, raft_id leader,
                             const char *sign);

#endif
