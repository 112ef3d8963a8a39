/* Requests that members have yet to answer. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_PENDING_REQUESTS_H
#define SIM_CHECK_LIVENESS_PENDING_REQUESTS_H

#include "core/wire/wire.h"
#include "sim/check/service/lease.h"
#include "sim/check/table.h"

struct check_question {
    uint64_t key; /* Of (member, client, request id). */
    uint32_t member;
    uint32_t client;
    uint64_t id;
    enum wire_request_kind kind;
    uint64_t since_ns;
    /* Only of those in struct check: */
    uint32_t turns; /* By when it is answered (check_reply_turns). */
    bool has_keys;  /* The keys of a lease are asked for. */
    bool needs_leader;
    uint64_t alarm; /* Of enum wire_alarm. */
    uint64_t watch;
    int64_t revision; /* To be compacted. */
    raft_id subject;  /* To be taken out. */
    int64_t lease;
    struct check_promise promise; /* What was promised of that lease, */
    int64_t newest;               /* and the newest revision that there was. */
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
/* The one with this request id; NULL: there is none. */
const struct check_question *check_questions_find(const struct check_questions *questions, uint32_t member,
                                                  uint32_t client, uint64_t id);
void check_questions_take(struct check_questions *questions, const struct check_question *question);
/* Those of a client (0: anybody) to a member. */
void check_questions_forget(struct check_questions *questions, uint32_t member, uint32_t client);

#endif
