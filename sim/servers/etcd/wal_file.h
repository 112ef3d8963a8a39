/* Prints and verifies a segment of etcd's write-ahead log, as its package `wal` would read it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_WAL_FILE_H
#define SIM_SERVERS_ETCD_WAL_FILE_H

#include "core/base/bytes.h"

#include <stdio.h>

enum { ETCD_WAL_METADATA = 1, ETCD_WAL_ENTRY, ETCD_WAL_STATE, ETCD_WAL_CHECKSUM, ETCD_WAL_SNAPSHOT };
enum { ETCD_WAL_WORD_BYTES = 8 };

/* Where a record lies in its segment. */
struct etcd_wal_frame {
    uint64_t start;
    uint64_t size;
    uint64_t end; /* After its padding. */
};

/* `bytes` are the word at `offset`. */
struct etcd_wal_frame etcd_wal_frame_at(uint64_t offset, const uint8_t *bytes);
/* Goes by the first record, which is always that of the checksum. */
bool etcd_wal_is_segment(struct base_bytes file);
/* Returns false if it is corrupt. A torn tail is not. */
bool etcd_wal_print(FILE *out, const char *path, struct base_bytes file);

#endif
