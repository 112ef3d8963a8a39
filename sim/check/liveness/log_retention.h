/* What nobody can ask for any more is given back: a disk and a memory that only fill up end
 * every member some day. Demanded of a cluster at rest, while it goes on working. */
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

/* What a member has kept too much of. */
struct check_surplus_note {
    raft_index what;    /* The same one, */
    uint64_t since_ns;  /* since then; 0: nothing. */
    raft_index applied; /* It had applied so much some time later; 0: that is to come, */
    uint64_t worked_ns; /* and enough to look after it by then; 0: not yet. */
};

struct check_thrift {
    uint64_t started_ns; /* In the life that began then */
    raft_index found; /* it found this snapshot, and older ones that may be of use until it has a new one. */
    struct check_surplus_note notes[CHECK_SURPLUSES];
};

#endif
