/* The renewals that wait behind a forwarded one of the same stream. etcd serves a stream's renewals one at a time, and
 * an error ends the stream (v3rpc/lease.go: leaseKeepAlive). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_RENEWAL_STREAMS_H
#define CORE_MEMBER_RENEWAL_STREAMS_H

#include "core/member/state.h"

/* A renewal of this connection is being forwarded, so later ones wait. Does nothing if they already do. */
void member_stream_block(struct member *member, uint64_t connection);
/* Returns whether the renewal has to wait, and then keeps it. */
bool member_stream_holds(struct member *member, uint64_t connection, const struct wire_request *request);
/* Takes the oldest renewal that waits. If there is none, it unblocks the stream and returns false. */
bool member_stream_take(struct member *member, uint64_t connection, struct wire_request *out);
/* Drops the renewals that wait, without a reply. */
void member_stream_close(struct member *member, uint64_t connection);
void member_streams_release(struct member *member);

#endif
