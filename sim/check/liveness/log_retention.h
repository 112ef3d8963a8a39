/* `thrift`: members release log entries, segments and snapshots that are no longer needed, so memory and
 * disk use stay bounded. Checked in fault-free periods while writes continue. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_LOG_RETENTION_H
#define SIM_CHECK_LIVENESS_LOG_RETENTION_H

#include "core/raft/types.h"

enum check_surplus {
    CHECK_SURPLUS_LOG,
    CHECK_SURPLUS_SEGMENT,
    CHECK_SURPLUS_SNAPSHOT,
    CHECK_SURPLUS_UNCUT,
    CHECK_SURPLUSES
};

/* Tracks one item that a member retains unnecessarily. */
struct check_surplus_note {
    raft_index what;    /* The item's index. */
    uint64_t since_ns;  /* When it was first seen; 0 if there is none. */
    raft_index applied; /* The applied index after a grace period; 0 until then. */
    uint64_t worked_ns; /* When enough further entries were applied to trigger cleanup; 0 until then. */
};

struct check_thrift {
    uint64_t started_ns; /* The start of the current incarnation. */
    raft_index found;    /* The snapshot that it started with. Older ones may stay until it writes another. */
    struct check_surplus_note notes[CHECK_SURPLUSES];
};

#endif
