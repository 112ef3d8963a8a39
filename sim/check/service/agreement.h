/* The `state-machine` checker for protocols other than Raft: members apply the same command sequence. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_AGREEMENT_H
#define SIM_CHECK_SERVICE_AGREEMENT_H

#include "sim/check/state.h"

/* `entry->index` is the command's position in that sequence. */
void check_agreement_apply(struct check *check, uint64_t now, struct check_member *member,
                           const struct raft_entry *entry);

#endif
