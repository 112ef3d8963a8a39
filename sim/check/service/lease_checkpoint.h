/* What the lease checker knows of checkpoints, for the latency bound of a renewal. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_LEASE_CHECKPOINT_H
#define SIM_CHECK_SERVICE_LEASE_CHECKPOINT_H

#include "sim/check/service/lease.h"

/* When the lease's latest checkpoint was first applied; 0 if it has none. */
uint64_t check_lease_checkpoint_ns(const struct check_lease *lease, int64_t id);

#endif
