/* `reply`: a healthy member replies to each request within the request timeout, with an error if
 * necessary, whatever happens to its peers. As in etcd, the timeout is 5 s plus two election timeouts
 * (core/member/README.md §2). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_REPLY_H
#define SIM_CHECK_LIVENESS_REPLY_H

#include "core/wire/wire.h"

struct check;
struct check_member;

/* How many request timeouts the reply may take; 0 if that depends on the amount of data. Above 1, the
 * request may be forwarded and the count restarts with each leader. */
uint32_t check_reply_turns(const struct wire_request *request);
/* The client disconnected, so replies to it are optional. */
void check_reply_void(struct check *check, uint32_t member, uint32_t client);
/* Counts the removals that the request asks for. */
void check_reply_departure(const struct check_member *member, const struct wire_request *request);
/* The member exited after its removal. If it accepted that request as leader, it must have replied. */
void check_reply_departed(struct check *check, uint64_t now, const struct check_member *member);

#endif
