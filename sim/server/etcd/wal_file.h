/* Prints and verifies a segment of etcd's write-ahead log, as its package `wal` would read it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_ETCD_WAL_FILE_H
#define SIM_SERVER_ETCD_WAL_FILE_H

#include "core/base/bytes.h"

#include <stdio.h>

/* Goes by the first record, which is always that of the checksum. */
bool etcd_wal_is_segment(struct base_bytes file);
/* Returns false if it is corrupt. A torn tail is not. */
bool etcd_wal_print(FILE *out, const char *path, struct base_bytes file);

#endif
