/* Alarms, and what raises them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_ALARM_H
#define CORE_MEMBER_ALARM_H

#include "core/member/state.h"

bool member_alarm_is_on(const struct member *member, enum member_alarm_kind kind);
/* `id`: whose fault it is; RAFT_NONE: nobody knows. */
void member_alarm_raise(struct member *member, raft_id id, enum member_alarm_kind kind);
/* Must the request be refused, at its place in the log, for an alarm? */
enum base_status member_alarm_refusal(const struct member *member, const struct wire_request *request);
/* Refuses a request that exceeds the quota, before it reaches the log. As in etcd, the client is told only after the
 * alarm is raised. Returns false if the request has room. */
bool member_quota_maybe_refuse(struct member *member, uint64_t connection,
                               const struct wire_request *request);
/* The same, once it is its turn in the log: too late to refuse it. */
bool member_quota_has_room(const struct member *member, const struct wire_request *request);
/* Asked for, they are in `response`, borrowed like all results of an entry. */
enum base_status member_alarm_apply(struct member *member, const struct wire_request *request,
                                    struct wire_response *response);
void member_alarm_request(struct member *member, uint64_t connection, const struct wire_request *request);
/* The leader's hash of a revision: `revision`, `watch` the hash, `lease` compacted to. */
void member_hash_check_apply(struct member *member, const struct wire_request *request);
void member_hash_check_due(struct member *member);
uint64_t member_hash_check_due_ns(const struct member *member);
/* The same for the same alarms, whichever came first. */
uint64_t member_alarms_hash(const struct member_alarms *alarms);
void member_alarms_save(const struct member *member, struct base_buffer *out);
bool member_alarms_load(struct member_alarms *alarms, struct base_reader *in);

#endif
