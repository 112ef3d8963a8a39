/* A member's graceful stop (etcd: embed.Etcd.Close). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_LEAVE_H
#define CORE_MEMBER_LEAVE_H

#include "core/member/state.h"

/* Records a client's connection. Returns false, having refused it, if the member is stopping. */
bool member_leave_admit(struct member *member, uint64_t connection);
void member_leave_forget(struct member *member, uint64_t connection);

void member_leave_begin(struct member *member);
/* Enters the next phase if the present one is over. */
void member_leave_advance(struct member *member);
uint64_t member_leave_due_ns(const struct member *member);
void member_leave_release(struct member *member);

#endif
