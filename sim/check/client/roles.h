/* What the client-side checkers take from the roles that members report, for instance in their logs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_ROLES_H
#define SIM_CHECK_CLIENT_ROLES_H

#include "sim/check/check.h"

/* Some member has a new role, term or leader. */
void check_clients_role(struct check *check, uint64_t now, enum raft_role role, raft_term term);

#endif
