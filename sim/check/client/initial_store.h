/* What every new cluster of a run holds before its first request. Tell it before any reply, and the revision first.
 *
 * The checkers continue from these keys. They know no earlier revisions, and not when a lease was last renewed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_INITIAL_STORE_H
#define SIM_CHECK_CLIENT_INITIAL_STORE_H

#include "sim/check/check.h"

void check_initial_revision(struct check *check, int64_t revision, int64_t compacted);
void check_initial_key(struct check *check, const struct kv_record *record);
void check_initial_lease(struct check *check, int64_t id);

#endif
