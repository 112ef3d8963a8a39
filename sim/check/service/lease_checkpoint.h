/* An applied checkpoint of a lease. A restore or a forced restart begins with the last one before its index. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_LEASE_CHECKPOINT_H
#define SIM_CHECK_SERVICE_LEASE_CHECKPOINT_H

#include "sim/check/service/lease.h"

struct check_lease_checkpoint {
    int64_t id;
    raft_index index; /* 0 if the cluster began with this remainder. */
    int64_t remaining_s;
};

#endif
