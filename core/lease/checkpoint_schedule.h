/* Tells the lessor what became of a checkpoint, so that a long lease always has a further one scheduled. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_LEASE_CHECKPOINT_SCHEDULE_H
#define CORE_LEASE_CHECKPOINT_SCHEDULE_H

#include "core/lease/lease.h"

/* The caller could not propose the checkpoint that lease_checkpoints_due or lease_renew has just requested.
 * The lease's earlier schedule applies again, but not before `retry_ns`. */
void lease_checkpoint_dropped(struct lease_lessor *lessor, int64_t id, uint64_t retry_ns);

/* The caller has proposed the checkpoint of 0 that lease_renew has requested. */
void lease_checkpoint_reset_proposed(struct lease_lessor *lessor, int64_t id);

/* The caller has applied a checkpoint of 0. After the last one in flight, periodic checkpoints resume, even if no
 * renewal follows. */
void lease_checkpoints_resume(struct lease_lessor *lessor, int64_t id, uint64_t now_ns);

#endif
