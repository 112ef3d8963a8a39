/* State that all members of one run share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_RUN_STATE_H
#define SIM_WORLD_GUEST_RUN_STATE_H

#include "sim/world/guest/membership.h"

struct guest_run_state {
    struct guest_membership membership;
    uint64_t shared_random;
    uint64_t epochs;         /* Issued so far; see neutral_log.h. */
    uint64_t proposed_bytes; /* Including a fixed overhead per request. */
};

struct guest_run_state *guest_run_state(struct guest_core *core);

#endif
