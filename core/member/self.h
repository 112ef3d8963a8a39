/* What every stage of a member asks of the member itself: who leads, how long a request may
 * take, to stop, and to go on applying. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_SELF_H
#define CORE_MEMBER_SELF_H

#include "core/member/state.h"

/* A call begins. false: this member is over. */
bool member_enter(struct member *member, uint64_t now_ns);
/* A call ends: what it brought about is carried out, and timers are set. */
void member_settle(struct member *member);
/* A new leader, another, or none. */
void member_leader_changed(struct member *member, raft_id leader);
/* `detail`: what more there is to say, or "". */
void member_stop(struct member *member, enum member_end end, const char *detail);
bool member_is_leader(const struct member *member);
uint64_t member_request_timeout(const struct member *member);
/* etcd gives a change of the membership no timeout, so it waits as long as a client does by default. */
uint64_t member_change_timeout(const struct member *member);
/* When streams that require a leader end, because there has been none for so long: at the
 * third look that finds none, one an election timeout. HOST_NEVER: there is a leader. */
uint64_t member_streams_end_ns(const struct member *member);
void member_apply_wake(struct member *member);

#endif
