/* Decodes Raft messages from one HTTP/1.1 connection between etcd members. Integers are 64-bit
 * big-endian.
 *
 *   response to GET /raft/stream/message/ID   length, Message
 *   response to GET /raft/stream/msgapp/ID    0: keepalive | 2: length, Message |
 *                                             1: count, (length, Entry)..., commit
 *   POST /raft                                Message
 *   POST /raft/snapshot                       length, Message, database */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_RAFTHTTP_H
#define SIM_SERVERS_ETCD_RAFTHTTP_H

#include "core/raft/types.h"

struct rafthttp;

/* `cluster_id` is the sender's. Everything is borrowed for the call. */
typedef void (*rafthttp_visit)(void *context, uint64_t cluster_id, const struct raft_message *message);

struct rafthttp *rafthttp_new(void);
void rafthttp_free(struct rafthttp *connection);
/* Takes the next bytes of one direction. Returns false from the first malformed or encrypted
 * byte on; the rest of that direction is ignored. */
bool rafthttp_feed(struct rafthttp *connection, bool is_request, struct base_bytes bytes,
                   rafthttp_visit visit, void *context);

#endif
