/* Checks error codes, and the lists of alarms, leases and a lease's keys. Each reply is compared with the
 * log up to the member's applied index. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_SERVICE_H
#define SIM_CHECK_SERVICE_SERVICE_H

#include "core/wire/wire.h"

struct check;
struct check_cluster;
struct check_member;
struct check_question;

/* An entry that changed the alarms. */
struct check_alarm {
    raft_index index;
    uint64_t alarm; /* enum wire_alarm: raises one, or clears all. */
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
