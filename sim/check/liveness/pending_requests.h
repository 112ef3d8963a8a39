/* Requests that members have yet to answer. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_PENDING_REQUESTS_H
#define SIM_CHECK_LIVENESS_PENDING_REQUESTS_H

#include "core/wire/wire.h"
#include "sim/check/service/lease.h"
#include "sim/check/table.h"

struct check_question {
    uint64_t key; /* A hash of member, client and request id. */
    uint32_t member;
    uint32_t client;
    uint64_t id;
    enum wire_request_kind kind;
    uint64_t since_ns;
    uint64_t work_done_ns; /* Of check_calm.work_ns, on arrival. */
    /* The remaining fields are set only in check.open. */
    uint32_t turns; /* The deadline, in request timeouts (check_reply_turns). */
    bool has_keys;  /* It asks for the keys of a lease. */
    bool needs_leader;
    uint64_t alarm; /* enum wire_alarm */
    uint64_t watch;
    int64_t revision; /* The revision to compact. */
    raft_id subject;  /* The member to remove. */
    int64_t lease;
    struct check_promise promise; /* The lease's acknowledged TTL on arrival. */
    int64_t newest;               /* The newest revision on arrival. */
};

struct check_questions {
    struct check_table table; /* Key to slot. */
    struct check_question *list;
    uint32_t count;
    uint32_t capacity;
};

void check_questions_release(struct check_questions *questions);
void check_questions_reset(struct check_questions *questions);
void check_questions_add(struct check_questions *questions, const struct check_question *asked);
/* Returns NULL if no such request is pending. */
const struct check_question *check_questions_find(const struct check_questions *questions, uint32_t member,
                                                  uint32_t client, uint64_t id);
void check_questions_take(struct check_questions *questions, const struct check_question *question);
/* Drops the member's requests from `client`, or from all clients if that is 0. */
void check_questions_forget(struct check_questions *questions, uint32_t member, uint32_t client);

#endif
