/* A member that works answers each call, with an error if need be, within the time that a
 * request may take, whatever becomes of the others (core/member/README.md §2: 5 s and two
 * election timeouts, as in etcd). Nobody waits for ever. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_REPLY_H
#define SIM_CHECK_LIVENESS_REPLY_H

#include "core/wire/wire.h"

struct check;
struct check_member;

/* How many times as long as a request may take is its member's patience? 0: it depends on how much there
 * is to do. Where it is more than one, that begins anew with each leader. */
uint32_t check_reply_turns(const struct wire_request *request);
/* The client has hung up: it may be answered or not. */
void check_reply_void(struct check *check, uint32_t member, uint32_t client);
/* Members are to be taken out by this request, if it is one of that kind. */
void check_reply_departure(const struct check_member *member, const struct wire_request *request);
/* It has ended, as it was taken out: has it told whoever asked it for that while it led? */
void check_reply_departed(struct check *check, uint64_t now, const struct check_member *member);

#endif
