/* A member over somebody else's log: requests, store, leases and watches are those of
 * core/member, consensus is the engine's. What the engine wants of its member are the calls
 * below; what the member wants of it is the table. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_ENGINE_H
#define CORE_MEMBER_ENGINE_H

#include "core/member/member.h"

/* A call records and returns; nothing re-enters the member. */
struct member_engine {
    void *context;
    raft_id id; /* The member's own, from member_start on. */
    /* Put the payload into the log. Once it is committed it comes back through
     * member_engine_apply; what is sure not to come back is told with member_engine_refused. */
    void (*propose)(void *context, uint64_t number, struct base_bytes payload);
    /* Confirm that nothing newer is committed than what member_engine_read will say.
     * NULL: reads go through the log. */
    void (*read)(void *context, uint64_t number);
    /* Change who votes and who learns, then put the payload into the log: it tells the members
     * of it. false: this engine cannot. */
    bool (*change)(void *context, uint64_t number, const struct wire_change *change,
                   struct base_bytes payload);
    /* Let another member lead. false: this engine cannot. */
    bool (*transfer)(void *context, raft_id to);
    /* The id of a member that lives there: of the first one, or of one that comes after `earlier`. */
    raft_id (*id_of)(void *context, struct base_bytes url, uint32_t earlier);
    /* Has a leader heard of it since it began, and since a connection to it broke? */
    bool (*is_reached)(const void *context, raft_id id);
    void (*get_status)(const void *context, struct raft_status_report *out);
    enum raft_status (*term_at)(const void *context, raft_index index, raft_term *out);
};

/* What the member was made with, its texts included: they last as long as it does. */
const struct member_config *member_engine_config(const struct member *member);
/* The member begins, with the initial cluster and an empty store; member_start calls it. */
void member_engine_begin(struct member *member);
/* Who leads, as far as the engine knows. An engine that never knows names the member itself. */
void member_engine_role(struct member *member, uint64_t now_ns, enum raft_role role, raft_term term,
                        raft_id leader);
/* A committed entry: a payload it was given, or one of its own (`is_own`). */
void member_engine_apply(struct member *member, uint64_t now_ns, const struct raft_entry *entry, bool is_own);
/* A read may be answered once `index` is applied. */
void member_engine_read(struct member *member, uint64_t now_ns, uint64_t number, raft_index index);
/* The engine cannot confirm that read here, on a follower say: the question goes through the log. */
void member_engine_read_refused(struct member *member, uint64_t now_ns, uint64_t number);
/* Reports success for a change whose payload cannot commit until the new member has started. */
void member_engine_answer_change(struct member *member, uint64_t now_ns, uint64_t number,
                                 const struct wire_member *members, uint32_t count);
/* What was asked with this number has surely not happened, or nobody knows whether it has. */
void member_engine_refused(struct member *member, uint64_t now_ns, uint64_t number, bool is_unknown);
/* All that entries decide, for a snapshot; and in its place what a snapshot says. false: it
 * cannot be read, and nothing has changed. */
void member_engine_save(const struct member *member, struct base_buffer *out);
bool member_engine_load(struct member *member, uint64_t now_ns, const struct raft_snapshot *snapshot,
                        struct base_bytes state);

#endif
