/* What the client-side lease checker has learned, for the activity plot. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LEASE_ENDS_H
#define SIM_CHECK_LEASE_ENDS_H

#include <stdint.h>

struct check;

/* The time by which replies show that the lease's keys were deleted; 0 if none does. */
uint64_t check_lease_seen_gone_ns(const struct check *check, int64_t id);

#endif
