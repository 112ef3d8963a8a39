/* The judge of who belongs to the cluster: who votes, who learns and where a member lives
 * change by the request that says so, and by nothing else; a promotion needs a learner that
 * was there, a removal a member (core/member/README.md §2.9). A part of `configuration`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_MEMBERSHIP_H
#define SIM_CHECK_RAFT_MEMBERSHIP_H

#include "sim/check/check.h"

struct check_cluster;
struct check_member;

/* Where a member lives from an entry on. */
struct check_address {
    raft_index index;
    raft_id id;
    uint64_t digest;
    char url[40];
};

/* Of one cluster, by index. */
struct check_addresses {
    struct check_address *list;
    uint32_t count;
    uint32_t capacity;
};

void check_addresses_release(struct check_addresses *addresses);
/* A leader appended `entry`. Whoever it promotes must be there: its log is not further behind than a learner's
 * may be. */
void check_membership_proposed(struct check *check, uint64_t now, const struct check_member *leader,
                               const struct raft_entry *entry);
/* `entry` took effect for the first time, and turned the configuration `before` into `after`. */
void check_membership_applied(struct check *check, uint64_t now, struct check_member *member,
                              const struct raft_entry *entry, enum base_status status,
                              const struct raft_conf_state *before, const struct raft_conf_state *after);
/* A client was told that the change it asked for is made, and who the members are now. */
void check_membership_changed(struct check *check, uint64_t now, uint32_t client,
                              const struct wire_request *request, const struct wire_response *response,
                              struct check_cluster *cluster);
/* What a request asks to be changed, whoever asks; 0: nothing. Who joins has no id yet. */
uint64_t check_membership_digest(const struct wire_request *request);
/* A client was told who the members are. `known_index`: the last change that anybody had been told of when it asked. */
void check_membership_told(struct check *check, uint64_t now, uint32_t client,
                           const struct wire_response *response, struct check_cluster *cluster,
                           raft_index known_index);

#endif
