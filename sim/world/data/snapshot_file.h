/* A file of `etcdctl snapshot save`: a bbolt database followed by its SHA-256. It is only ever read. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DATA_SNAPSHOT_FILE_H
#define SIM_WORLD_DATA_SNAPSHOT_FILE_H

#include "core/kv/types.h"
#include "sim/base/private_values.h"
#include "sim/world/data/bolt.h"

/* etcd stores a record under its revision: 8 bytes, '_', and 8 for its place in the transaction. */
enum { SIM_REVISION_KEY_BYTES = 17 };

struct sim_snapshot_file {
    struct sim_snapshot_file *next;
    char *path;
    struct base_bytes checksum; /* Only sim_snapshot_open sets it. */
    struct bolt_file database;
    struct kv_record *records; /* The keys that exist, in order. */
    uint32_t record_count;
    uint32_t record_capacity;
    int64_t *leases;
    uint32_t lease_count;
    uint32_t lease_capacity;
    struct sim_private_values values; /* Of all revisions. */
};

bool sim_snapshot_has_checksum(struct base_bytes bytes);
int64_t sim_snapshot_revision(const struct bolt_file *database);
/* How far `snapshot restore --bump-revision` really moves that revision. */
int64_t sim_snapshot_bump(const struct bolt_file *database, int64_t requested);
/* 0 if it was never compacted. */
int64_t sim_snapshot_compacted(const struct bolt_file *database);

/* Reads a database without its checksum, and borrows the bytes. Returns NULL, or what is wrong with it. `out` is to be
 * released either way. */
const char *sim_snapshot_parse(struct base_bytes bytes, struct sim_snapshot_file *out);
void sim_snapshot_release(struct sim_snapshot_file *file);

/* A process reads each file once, and keeps it. Returns NULL with the cause in `*error`. */
const struct sim_snapshot_file *sim_snapshot_open(const char *path, const char **error);

#endif
