/* Part of `configuration`: voters, learners and addresses change only as valid requests specify
 * (core/member/README.md §2.9). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_MEMBERSHIP_H
#define SIM_CHECK_RAFT_MEMBERSHIP_H

#include "sim/check/check.h"

struct check_cluster;
struct check_member;

/* A member's peer address from `index` onwards. */
struct check_address {
    raft_index index;
    raft_id id;
    uint64_t digest;
    char url[40];
};

/* One cluster's addresses, in log order. */
struct check_addresses {
    struct check_address *list;
    uint32_t count;
    uint32_t capacity;
};

void check_addresses_release(struct check_addresses *addresses);
/* A leader appended `entry`. Any learner that it promotes must have caught up. */
void check_membership_proposed(struct check *check, uint64_t now, const struct check_member *leader,
                               const struct raft_entry *entry);
/* `entry` took effect for the first time, and turned the configuration `before` into `after`. */
void check_membership_applied(struct check *check, uint64_t now, struct check_member *member,
                              const struct raft_entry *entry, enum base_status status,
                              const struct raft_conf_state *before, const struct raft_conf_state *after);
/* A client's membership change was acknowledged. The reply's member list must reflect it. */
void check_membership_changed(struct check *check, uint64_t now, uint32_t client,
                              const struct wire_request *request, const struct wire_response *response,
                              struct check_cluster *cluster);
/* A digest of the requested changes, or 0 if there are none. It omits the ids of new members, which the
 * server assigns. */
uint64_t check_membership_digest(const struct wire_request *request);
/* A client received the member list. `known_index` is the last change that any client had seen before the
 * request. */
void check_membership_told(struct check *check, uint64_t now, uint32_t client,
                           const struct wire_response *response, struct check_cluster *cluster,
                           raft_index known_index);

#endif
