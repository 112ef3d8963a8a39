/* The file that the store lives in, as far as a quota and an operator see it: it grows with
 * the store, and only defragmentation makes it smaller (core/member/README.md §2.8). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_DATABASE_H
#define CORE_MEMBER_DATABASE_H

#include "core/member/state.h"

/* With `commit_interval_ns` there is a file. Its disk may hang apart from the log's: then
 * nothing is applied here, while Raft goes on (etcd: backend.batchInterval). */
void member_database_open(struct member *member);
/* Returns the last entry that the file had applied at the start (etcd: the consistent index), or 0 if the log lacks it. */
raft_index member_database_applied(const struct member *member);
/* One of our operations on it is complete. */
void member_database_done(struct member *member, uint64_t token, enum disk_status status);
bool member_database_is_committing(const struct member *member);
void member_database_due(struct member *member);
/* Commits what is pending, before a graceful stop. */
void member_database_close(struct member *member);
uint64_t member_database_due_ns(const struct member *member);
/* Something was applied: does the file have to grow? */
void member_database_grow(struct member *member);
/* Another state has come in place of ours, in a file as large as the leader's. */
void member_database_replaced(struct member *member);
/* Would the file still be below the quota, with so much more in it? */
bool member_database_has_room(const struct member *member, uint64_t cost);

/* A client wants the file written anew. Until that is done nothing is applied here, and no
 * key read; Raft goes on. */
void member_defragment_request(struct member *member, uint64_t connection,
                               const struct wire_request *request);
bool member_is_defragmenting(const struct member *member);
/* One turn's part of it. */
void member_defragment_run(struct member *member);

#endif
