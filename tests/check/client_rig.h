/* Feeds the checkers what a client of a black-box server with three members would observe. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_CLIENT_RIG_H
#define TESTS_CHECK_CLIENT_RIG_H

#include "sim/check/check.h"

#define SECOND UINT64_C(1000000000)

enum { CLIENT = RAFT_MEMBERS_MAX + 1 };

struct client_rig {
    struct check *check;
    uint64_t now;
    uint64_t request_count;
    uint64_t cluster_id;
    uint32_t incarnation;
};

extern struct client_rig box;

void box_open_with(struct check_options options);
void box_open(void);
void box_close(void);
void box_restart(uint32_t member);
/* Returns the request's id. */
uint64_t box_send(uint32_t member, struct wire_request request);
void box_reply(uint64_t id, struct wire_response response);
uint64_t box_send_op(uint32_t member, enum kv_op_kind kind, const char *key, const char *value,
                     int64_t lease);
void box_put(const char *key, const char *value, int64_t lease, int64_t revision);
void box_delete(const char *key, int64_t revision);
/* `value` NULL: the key is absent. */
void box_get(uint32_t member, const char *key, const char *value, int64_t lease, int64_t modified,
             int64_t revision);
/* Returns whether the checkers want more final reads. */
bool box_final_round(void);
/* Closes the ledger. Returns why it is not shown that every operation was checked, or NULL. */
const char *box_why_unchecked(void);
/* Whether the text of an exemption has these words. */
bool box_is_exempt(const char *words);
void box_expect_silence(void);
void box_expect(enum check_judge checker, const char *words);

#endif
