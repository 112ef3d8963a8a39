/* Proposals that somebody waits for (core/member/README.md §2.7).
 *
 *   waiting ──(a leader is known)──▶ proposed ──(applied here)──▶ answered
 *      └──────────────(request timeout)──────────────────────────▶ TIMEOUT…
 *
 * A proposal that was made is never made again: nobody knows whether the first
 * one is still under way. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_PROPOSALS_H
#define CORE_MEMBER_PROPOSALS_H

#include "core/member/state.h"

/* Put a request into the log, at once or when there is a leader. `connection` 0:
 * nobody waits. false: refused, and said so. */
bool member_propose(struct member *member, uint64_t connection, const struct wire_request *request,
                    bool is_fenced);
/* Proposes the member's own request, and then answers the client's request with `refusal`. */
void member_propose_before_refusal(struct member *member, uint64_t connection, uint64_t request_id,
                                   enum base_status refusal, const struct wire_request *own);
/* As member_propose, for a change of the membership; its id stands in it already. */
bool member_propose_change(struct member *member, uint64_t connection, bool is_forwarded,
                           const struct wire_request *request);
/* What is said of a proposal that was not applied in time. */
/* Does somebody here wait for what becomes of it? */
bool member_is_pending(const struct member *member, uint64_t proposal_id);
enum base_status member_timeout_status(const struct member *member, uint64_t began_ns);
/* A proposal of ours took effect. */
void member_pending_done(struct member *member, uint64_t proposal_id, enum base_status status,
                         struct wire_response *response);
void member_proposals_leader(struct member *member); /* A leader is known: propose what waits. */
void member_proposals_due(struct member *member);
uint64_t member_proposals_due_ns(const struct member *member);
void member_proposals_release(struct member *member);

#endif
