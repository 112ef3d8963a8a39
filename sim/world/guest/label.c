/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/label.h"

#include <string.h>

/* The first row whose word occurs in the label applies. */
static const struct {
    const char *word;
    enum raft_message_type request, answer;
} kinds[] = {
    {"app", RAFT_MSG_APP, RAFT_MSG_APP_RESP}, /* First, because "MsgAppResp" contains "pre". */
    {"pre", RAFT_MSG_PRE_VOTE, RAFT_MSG_PRE_VOTE_RESP},
    {"vote", RAFT_MSG_VOTE, RAFT_MSG_VOTE_RESP},
    {"heartbeat", RAFT_MSG_HEARTBEAT, RAFT_MSG_HEARTBEAT_RESP},
    {"snap", RAFT_MSG_SNAP, RAFT_MSG_APP_RESP},
    {"timeout", RAFT_MSG_TIMEOUT_NOW, RAFT_MSG_TIMEOUT_NOW},
    {"read", RAFT_MSG_READ_INDEX, RAFT_MSG_READ_INDEX_RESP},
};

static bool has(const char *label, const char *word)
{
    size_t size = strlen(word);
    for (; *label; label++) {
        size_t at = 0;
        while (at < size && (label[at] | 0x20) == word[at]) {
            at++;
        }
        if (at == size) {
            return true;
        }
    }
    return false;
}

enum { KIND_COUNT = sizeof kinds / sizeof kinds[0] };

/* Returns KIND_COUNT if no row applies. */
static size_t row_of(const char *label)
{
    size_t row = 0;
    while (row < KIND_COUNT && !(label && has(label, kinds[row].word))) {
        row++;
    }
    return row;
}

bool guest_label_is_known(const char *label)
{
    return row_of(label) < KIND_COUNT;
}

enum raft_message_type guest_label_type(const char *label)
{
    static const char *const answers[] = {"res", "reply", "answer", "ack"};
    bool is_answer = false;
    for (size_t i = 0; label && i < sizeof answers / sizeof answers[0]; i++) {
        is_answer |= has(label, answers[i]);
    }
    size_t row = row_of(label);
    if (row < KIND_COUNT) {
        return is_answer ? kinds[row].answer : kinds[row].request;
    }
    return RAFT_MSG_APP;
}
