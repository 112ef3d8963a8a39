/* An acknowledged revocation. Unlike the lease's record, it outlasts another grant of the id. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_REVOCATION_H
#define SIM_CHECK_SERVICE_REVOCATION_H

#include "sim/check/service/lease.h"

struct check_revocation {
    int64_t id;
    raft_index granted; /* 0 if the cluster began with the lease. */
    raft_index revoked;
};

#endif
