/* A core's durable state, in one file on the member's simulated disk.
 *
 * The file is a sequence of batches, each synced before the next is written:
 *
 *   batch    magic, number, length and CRC32C of the records, records
 *   record   kind, fields (store.c)
 *
 * A torn final batch is discarded. An invalid batch followed by a valid one means that synced data is
 * corrupt, and the member must not start. Saving a snapshot rewrites the file and renames it into place. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_STORAGE_STORE_H
#define SIM_WORLD_GUEST_STORAGE_STORE_H

#include "core/disk.h"
#include "sim/world/guest/storage/log_image.h"

struct guest_store;

struct guest_store_host {
    void *context;
    const struct base_allocator *allocator;
    const struct disk *disk;
    /* Called once per write, in order, and never synchronously. */
    void (*ended)(void *context, void *waiter, enum fl_status status);
};

struct guest_store *guest_store_new(const struct guest_store_host *host);
/* Recovers the stored state. Returns NULL, or why the member must not start. */
const char *guest_store_open(struct guest_store *store);
/* Syncs the recovered state, which may be only in the page cache, then calls `ended` with a NULL waiter.
 * Returns false if there is nothing to sync. */
bool guest_store_confirm(struct guest_store *store);
const struct guest_kept *guest_store_kept(const struct guest_store *store);
/* The last durable log index. */
uint64_t guest_store_durable(const struct guest_store *store);

/* Each write is durable when `ended` is called. Data is borrowed. */
void guest_store_vote(struct guest_store *store, uint64_t term, uint64_t vote, uint64_t commit, void *waiter);
void guest_store_append(struct guest_store *store, const struct fl_entry *entries, size_t count,
                        void *waiter);
void guest_store_truncate(struct guest_store *store, uint64_t from, void *waiter);
void guest_store_save(struct guest_store *store, const struct fl_snapshot *snapshot, uint64_t first_kept,
                      void *waiter);
/* Handles a disk completion. */
void guest_store_done(struct guest_store *store, uint64_t token, enum disk_status status);

#endif
