/* The lessor stage: finds expired leases; and lease calls, on their way to the primary. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_LESSOR_H
#define CORE_MEMBER_LESSOR_H

#include "core/member/state.h"

void member_lease_request(struct member *member, uint64_t connection, const struct wire_request *request);
void member_lease_forwarded(struct member *member, uint64_t connection, const struct wire_request *request);
void member_lease_answered(struct member *member, const struct wire_response *response);
/* A confirmed leader serves a renewal or a question, or revokes what expired. */
void member_lease_confirmed(struct member *member, const struct member_read *read);
/* This member has applied a checkpoint of 0: the lease's renewals and periodic checkpoints go on. */
void member_lease_checkpoint_cleared(struct member *member, int64_t lease);
/* If the store's commit has ended, the renewals that have waited for it go on. */
void member_lessor_follow_commit(struct member *member);
/* Renewals that wait for a checkpoint are tried again. */
void member_lessor_leader_changed(struct member *member);
/* The connection of one forwarded call, or all connections to a peer, were reset. Those calls are tried again. */
void member_lease_unanswered(struct member *member, uint64_t number);
void member_lessor_unreachable(struct member *member, raft_id peer);
void member_lessor_run(struct member *member);
/* Raft's turn has come for what the lessor has found expired. */
void member_lessor_revoke(struct member *member);
void member_lessor_due(struct member *member);
uint64_t member_lessor_due_ns(const struct member *member);
void member_lessor_release(struct member *member);

#endif
