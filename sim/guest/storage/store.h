/* What a core on trial wants to outlive its process, in one file of the member's disk.
 *
 * The file is a row of batches, each synced before the next one is written:
 *
 *   batch    magic, its number, length and CRC32C of the records, the records
 *   record   kind, fields (store.c)
 *
 * A batch that is not whole ends the file if none follows: the power went while it was written.
 * Where another one follows, synced data is damaged, and the member must not start from it.
 * A snapshot writes the file anew, under another name that then takes this one's place. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_STORAGE_STORE_H
#define SIM_GUEST_STORAGE_STORE_H

#include "core/disk.h"
#include "sim/guest/storage/log_image.h"

struct guest_store;

struct guest_store_host {
    void *context;
    const struct base_allocator *allocator;
    const struct disk *disk;
    /* A write is over: told of each, in the order asked, never in the call that asks. */
    void (*ended)(void *context, void *waiter, enum fl_status status);
};

struct guest_store *guest_store_new(const struct guest_store_host *host);
/* Read what an earlier life left. NULL, or why a member must not start from it. */
const char *guest_store_open(struct guest_store *store);
/* After that: what a process wrote before it died may lie in the page cache alone. Make it durable
 * before anybody counts on it; `ended` says when, for a waiter NULL. false: there is nothing. */
bool guest_store_confirm(struct guest_store *store);
const struct guest_kept *guest_store_kept(const struct guest_store *store);
/* Up to here entries are durable. */
uint64_t guest_store_durable(const struct guest_store *store);

/* Each is durable once `ended` says so. The bytes are borrowed; an append follows the log. */
void guest_store_vote(struct guest_store *store, uint64_t term, uint64_t vote, uint64_t commit, void *waiter);
void guest_store_append(struct guest_store *store, const struct fl_entry *entries, size_t count,
                        void *waiter);
void guest_store_truncate(struct guest_store *store, uint64_t from, void *waiter);
void guest_store_save(struct guest_store *store, const struct fl_snapshot *snapshot, uint64_t first_kept,
                      void *waiter);
/* An operation of the disk is over. */
void guest_store_done(struct guest_store *store, uint64_t token, enum disk_status status);

#endif
