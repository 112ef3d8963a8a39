/* The log, vote and snapshot of a core on trial, in memory: what its disk holds, or will hold
 * once all that was asked of it is done. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_STORAGE_LOG_IMAGE_H
#define SIM_GUEST_STORAGE_LOG_IMAGE_H

#include "core/base/bytes.h"
#include "sim/guest/core.h"

struct guest_kept {
    const struct base_allocator *allocator;
    uint64_t term, vote, commit;
    bool has_snapshot;
    struct fl_snapshot snapshot; /* Its bytes are owned. */
    struct fl_entry *entries;    /* Without a gap; their bytes are owned. */
    uint32_t count, capacity;
};

void guest_kept_init(struct guest_kept *kept, const struct base_allocator *allocator);
/* Deprecated: unused, and kept only because it was released. */
void guest_kept_release(struct guest_kept *kept);
/* The last entry's index, or the snapshot's; 0: there is nothing. */
uint64_t guest_kept_last(const struct guest_kept *kept);
/* NULL when it is not there. */
const struct fl_entry *guest_kept_entry(const struct guest_kept *kept, uint64_t index);
/* The term of an entry, also of the last one in the snapshot; 0: not known. */
uint64_t guest_kept_term(const struct guest_kept *kept, uint64_t index);

void guest_kept_append(struct guest_kept *kept, const struct fl_entry *entry);
/* Entries from this index on go. */
void guest_kept_truncate(struct guest_kept *kept, uint64_t from);
/* Entries below `first_kept` go; UINT64_MAX: all. */
void guest_kept_save(struct guest_kept *kept, const struct fl_snapshot *snapshot, uint64_t first_kept);

#endif
