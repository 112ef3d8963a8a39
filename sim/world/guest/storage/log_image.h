/* An in-memory image of a core's stored log, vote and snapshot, including writes in flight. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_STORAGE_LOG_IMAGE_H
#define SIM_WORLD_GUEST_STORAGE_LOG_IMAGE_H

#include "core/base/bytes.h"
#include "sim/world/guest/core.h"

struct guest_kept {
    const struct base_allocator *allocator;
    uint64_t term, vote, commit;
    bool has_snapshot;
    struct fl_snapshot snapshot; /* Its bytes are owned. */
    struct fl_entry *entries;    /* Sorted, and contiguous for Raft; their bytes are owned. */
    uint32_t count, capacity;
};

void guest_kept_init(struct guest_kept *kept, const struct base_allocator *allocator);
/* The index of the last entry or the snapshot, or 0. */
uint64_t guest_kept_last(const struct guest_kept *kept);
/* Returns NULL if the log lacks the entry. */
const struct fl_entry *guest_kept_entry(const struct guest_kept *kept, uint64_t index);
/* The term of an entry or of the snapshot's last entry; 0 if unknown. */
uint64_t guest_kept_term(const struct guest_kept *kept, uint64_t index);

/* Inserts the entry, replacing any with the same index. */
void guest_kept_append(struct guest_kept *kept, const struct fl_entry *entry);
/* Deletes the entries from this index on. */
void guest_kept_truncate(struct guest_kept *kept, uint64_t from);
/* Deletes the entries before `first_kept`; UINT64_MAX deletes all. */
void guest_kept_save(struct guest_kept *kept, const struct fl_snapshot *snapshot, uint64_t first_kept);

#endif
