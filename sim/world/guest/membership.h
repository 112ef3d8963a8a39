/* Keeps the servers' member lists in step with the core's configuration.
 *
 * A change has two steps: the core's `change`, then a command that updates the lists. A crash between
 * them is not the core's fault, so unfinished changes are remembered for the whole run, as an operator
 * would, and the next leader completes them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_MEMBERSHIP_H
#define SIM_WORLD_GUEST_MEMBERSHIP_H

#include "sim/world/guest/load.h"
#include "sim/world/guest/state.h"

enum { GUEST_CHANGE_BYTES = 256 };

/* The latest change that concerns a machine. */
struct guest_change {
    uint64_t id;
    enum fl_role role;
    uint32_t attempts; /* Submitted to the core and not refused. */
    bool is_confirmed; /* The core has made it. */
    bool is_listed;    /* A server has applied its command. */
    bool adds_voter;
    bool adds_second_voter; /* It cannot finish before the new member runs. */
    char url[32];
    uint8_t command[GUEST_CHANGE_BYTES];
    size_t command_size;
};

struct guest_membership {
    struct guest_change changes[GUEST_MACHINES];
    struct wire_member list[RAFT_MEMBERS_MAX]; /* The result of guest_membership_list. */
};

/* The server requests a change. Returns false if it cannot be passed on. */
bool guest_membership_request(struct guest *guest, uint64_t number, const struct wire_change *request,
                              struct base_bytes command);
void guest_membership_answered(struct guest *guest, struct guest_ask ask, enum fl_status status);
/* A server applies a command, which may be about membership. */
void guest_membership_applied(struct guest *guest, const struct wire_request *request);
/* Call before sending. A core can know of an added member before its server does. */
void guest_membership_connect(struct guest *guest, uint64_t id);
/* Call regularly on a leader. */
void guest_membership_retry(struct guest *guest);

/* The server's member list, plus any new voter that the operator must start now. */
const struct wire_member *guest_membership_list(const struct guest *guest, uint32_t *count);
/* The removal of this member, if the core has made it or may have; otherwise NULL. */
const struct guest_change *guest_membership_removal(struct guest_core *core, uint64_t id);

#endif
