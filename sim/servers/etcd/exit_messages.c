/* The fatal messages and frames with which etcd 3.4 to 3.7 reacts to damage. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/exit_messages.h"

#include <stddef.h>

const char *const etcd_bad_data_messages[] = {
    /* The write-ahead log and snapshot files. */
    "wal: ", "walpb: ", "snap: ", "failed to read WAL", "failed to open WAL", "read wal error",
    "open wal error", "unexpected EOF", "unexpected block type", "[at wal.",
    "failed to recover * from snapshot", "recovering backend from snapshot error",
    "recovered store from snapshot error",
    /* A log that has lost its first record, which names the member; 3.7 dereferences that record. */
    "cannot use none as id", "nil pointer dereference [at etcdserver.bootstrap]",
    /* Records. */
    "proto: ", "unmarshal should never fail", "failed to unmarshal", "cannot unmarshal",
    /* bbolt, whose pages have no checksums. */
    "[at bbolt.", "[at common.", "[at freelist.", "freepages: failed", "page * already freed",
    "unexpected fault address", "failed to open database", "cannot open database", "invalid database",
    "database file * of the backend is missing", "failed to find a bucket", "bucket * does not exist",
    /* The index over bbolt's keys. */
    "range failed to find revision pair", "range cannot find rev", "with an unexpected smaller revision",
    "store.keyindex: ", "[at mvcc.bytesToRev]", "[at mvcc.restoreChunk]", "[at mvcc.restoreIntoIndex", NULL};

const char *const etcd_lost_data_messages[] = {
    /* Raft's consistency checks. */
    "tocommit(*) is out of range", "state.commit * is out of range", "applied(*) is out of range",
    "after(*) is out of range", "conflict with committed entry", "missing log entry", "slice[*) out of bound",
    "need non-empty snapshot",
    /* etcd's own. */
    "unexpected committed entry index", "first index of committed entry", "unexpected leader snapshot",
    "snapshot index * should > ", "found data inconsistency with peers", "checkInitialHashKV failed", NULL};
