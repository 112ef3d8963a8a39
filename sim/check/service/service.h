/* What a member answers beside the records of its store: why it refuses, and its lists of alarms, of
 * leases and of the keys of one. Each answer is held against what the log says up to the entry that
 * the member had applied when it answered. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_SERVICE_H
#define SIM_CHECK_SERVICE_SERVICE_H

#include "core/wire/wire.h"

struct check;
struct check_cluster;
struct check_member;
struct check_question;

/* What became of the alarms by an entry. */
struct check_alarm {
    raft_index index;
    uint64_t alarm; /* Of enum wire_alarm: raised, or all cleared. */
    raft_id member;
};

struct check_alarms {
    struct check_alarm *list;
    uint32_t count;
    uint32_t capacity;
};

void check_alarms_release(struct check_alarms *alarms);
/* An entry took effect for the first time. */
void check_alarms_apply(struct check_cluster *cluster, raft_index index, const struct wire_request *request);
void check_service_answered(struct check *check, uint64_t now, const struct check_member *member,
                            const struct check_question *question, const struct wire_response *response);

#endif
