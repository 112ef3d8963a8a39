/* A diagnosis as data: a tree of reasons, in which each reason answers "why?" about its parent.
 *
 * The law: every reason is an observation of the run, with the machines and times that it names. A reason whose cause is
 * unknown has no children. text.h puts a reason into words, and nothing reads those words again. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DIAGNOSIS_REASON_H
#define SIM_WORLD_DIAGNOSIS_REASON_H

#include "core/base/status.h"
#include "sim/world/faults/table.h"

enum { DIAGNOSIS_REASONS_MAX = 16, DIAGNOSIS_QUOTE_BYTES = 256 };

/* The end of a state that still lasts when the run fails. */
#define DIAGNOSIS_LASTS UINT64_MAX

/* The comments name the fields that a kind uses, besides `line`. */
enum diagnosis_kind {
    /* requests.c. `quote` is the request, `machine` its client, `peer` the member that it went to, and `number` the
     * member that it concerns, or 0. */
    DIAGNOSIS_NO_REPLY,   /* It was sent at from_ns, and given up at to_ns. */
    DIAGNOSIS_NOT_SENT,   /* The client had no connection to `members`. */
    DIAGNOSIS_REFUSED,    /* status */
    DIAGNOSIS_RETRIED,    /* An earlier attempt got `status`. */
    DIAGNOSIS_SLOW_REPLY, /* from_ns, to_ns */
    DIAGNOSIS_NO_EVENT,   /* A watch got none from from_ns to to_ns. */
    DIAGNOSIS_LATE_REPLY, /* It came at to_ns, and the client's timeout is span_ns. */
    DIAGNOSIS_BACKOFF,    /* The client last tried to connect to `peer` at from_ns. */
    DIAGNOSIS_WRITTEN,    /* A write of the failed line has succeeded. */
    DIAGNOSIS_REQUESTED,  /* It succeeded at from_ns. */
    DIAGNOSIS_UNRESOLVED, /* It was sent at from_ns, and its outcome is unknown. */

    /* refusals.c */
    DIAGNOSIS_ALARM,           /* `machine` raised alarm `number` at from_ns. */
    DIAGNOSIS_COMPACTED,       /* `machine` compacted up to revision `number` at from_ns. */
    DIAGNOSIS_NOT_CONNECTED,   /* `machine` is not connected to `peer`. */
    DIAGNOSIS_NEWLY_CONNECTED, /* Likewise, until span_ns before the request. */
    DIAGNOSIS_LEARNER,         /* `machine` is one. */

    /* members.c. `machine` is the member. */
    DIAGNOSIS_NOT_STARTED,   /* Until to_ns. */
    DIAGNOSIS_ONLY_ADDED,    /* Likewise, although it was added at from_ns. */
    DIAGNOSIS_DOWN,          /* from_ns, to_ns */
    DIAGNOSIS_EXITED,        /* from_ns; `quote` has its last words. */
    DIAGNOSIS_STARTED,       /* from_ns; `number` is an enum diagnosis_start. */
    DIAGNOSIS_DISK_WAIT,     /* from_ns, to_ns */
    DIAGNOSIS_DISK_LOSS,     /* It lost unsynced data at from_ns. */
    DIAGNOSIS_OTHER_CLUSTER, /* Its cluster id is not that of `peer`. */
    DIAGNOSIS_TOKEN,         /* It was started at from_ns with the token in `quote`. */
    DIAGNOSIS_KEPT_ID,       /* Likewise, but its cluster id stayed that of an earlier start. */
    DIAGNOSIS_BEHIND,        /* It has applied entry `number`, and `peer` entry `other_number`. */
    DIAGNOSIS_AT_REVISION,   /* It is at `number`, and was asked for `other_number`. */
    DIAGNOSIS_LAST_REVISION, /* Likewise, but `number` is only that of the last reply to any client. */

    /* leaders.c. `number` is a term. */
    DIAGNOSIS_NO_LEADER, /* `machine` knows none from from_ns to to_ns. */
    DIAGNOSIS_FOLLOWS,   /* `machine` follows `peer` from from_ns to to_ns. */
    DIAGNOSIS_LEADS, /* `machine` leads from from_ns to to_ns; `count` of `total` voters are available to it. */
    DIAGNOSIS_STILL_LEADS, /* `machine` does at from_ns, although `peer` leads term `other_number`. */
    DIAGNOSIS_ELECTED,     /* `machine` won at from_ns. */
    DIAGNOSIS_CAMPAIGNED,  /* `machine` became a candidate at from_ns. */
    DIAGNOSIS_UNELECTED, /* No member has won from from_ns to to_ns; the election timeout is span_ns, if known. */
    DIAGNOSIS_TOO_FEW_UP,         /* At from_ns, `count` of `total` voters are up, and `needed` are. */
    DIAGNOSIS_NO_QUORUM,          /* Likewise for those that are available to `machine`. */
    DIAGNOSIS_NO_QUORUM_ANYWHERE, /* Likewise, and no voter has more. */
    DIAGNOSIS_WRITE_GAP,          /* No write succeeded from from_ns to to_ns. */

    /* keys.c. `quote` is a key, or a write that ended at from_ns. `machine` is the member that answered. */
    DIAGNOSIS_ABSENT,      /* A key. */
    DIAGNOSIS_NEVER_PUT,   /* A key. */
    DIAGNOSIS_LACKS,       /* A write. */
    DIAGNOSIS_UNAPPLIED,   /* Likewise, for a watch. */
    DIAGNOSIS_UNDELIVERED, /* Likewise, if the member's revision is unknown. */
    DIAGNOSIS_PRESENT,     /* The write whose value was found. */
    DIAGNOSIS_LAST_WRITE,  /* The last write of a key that a transaction has compared. */
    DIAGNOSIS_UNCHANGED, /* The last write of a watch's keys, which is older than what the watch waits for. */
    DIAGNOSIS_NOT_DELETED, /* A write that no known request has undone. */
    DIAGNOSIS_ATTACHED,    /* A key has `lease`. */
    DIAGNOSIS_DETACHED,    /* A write has taken its key from `lease`. */
    DIAGNOSIS_FORMER_LEASE, /* A key once had `lease`, which ended between from_ns and to_ns, as the key vanished. */
    DIAGNOSIS_LOCAL_READ, /* The read was serializable. */

    /* leases.c. All have `lease`. */
    DIAGNOSIS_EXPIRED,     /* On `machine`, at from_ns. */
    DIAGNOSIS_REVOKED,     /* `machine` proposed that at from_ns, for an unknown reason. */
    DIAGNOSIS_GIVEN_UP,    /* By client `machine`, at from_ns. */
    DIAGNOSIS_GRANTED,     /* At from_ns, for span_ns. It is past if a later renewal has succeeded. */
    DIAGNOSIS_RENEWED,     /* Likewise by member `peer`, for the `count`th time. */
    DIAGNOSIS_NOT_RENEWED, /* Client `machine` sent no renewal from from_ns to to_ns. */
    DIAGNOSIS_AUTO_OFF,    /* The script turned automatic renewal off at from_ns. */
    DIAGNOSIS_TTL_RESTART, /* `machine` became the leader at from_ns, as `count` members have since the last renewal. */

    /* locks.c. `quote` is the lock's name, and `machine` a client. */
    DIAGNOSIS_LOCK_MISSED,   /* It waited from from_ns to to_ns. */
    DIAGNOSIS_LOCK_TAKEN,    /* At from_ns. */
    DIAGNOSIS_LOCK_HELD,     /* From from_ns on. */
    DIAGNOSIS_LOCK_LOST,     /* It took the lock at from_ns, and did not release it. */
    DIAGNOSIS_LOCK_SHARED,   /* Likewise, with the same lease as the next holder. */
    DIAGNOSIS_LOCK_RELEASED, /* Client `peer` deleted its key at from_ns. */
    DIAGNOSIS_LOCK_QUEUED,   /* From from_ns on. */
    DIAGNOSIS_LOCK_BLOCKED,  /* Here `quote` is a key below the lock's name, put at from_ns. */

    /* faults.c. These end a chain. */
    DIAGNOSIS_FAULT,  /* `fault` of `machine` lasts from from_ns to to_ns; `quote` is its label. */
    DIAGNOSIS_SETTING /* `number` is an enum diagnosis_setting, and `other_number` its value. */
};

enum diagnosis_start { DIAGNOSIS_START_PLAIN, DIAGNOSIS_START_RESTORED, DIAGNOSIS_START_FORCED };

enum diagnosis_setting {
    DIAGNOSIS_QUOTA,
    DIAGNOSIS_MAX_REQUEST,
    DIAGNOSIS_MAX_LEARNERS,
    DIAGNOSIS_COMPACT_PERIOD,
    DIAGNOSIS_COMPACT_REVISIONS,
    DIAGNOSIS_NO_PRE_VOTE,
    DIAGNOSIS_NO_CHECK_QUORUM,
    DIAGNOSIS_LEASE_READS,
    DIAGNOSIS_NO_FENCING,
    DIAGNOSIS_SOCKET_BUFFER,
    DIAGNOSIS_SYNC_TIME
};

struct diagnosis_reason {
    enum diagnosis_kind kind;
    uint32_t parent; /* Counted from 1; 0 if the failed line has met this itself. */
    bool is_aside;   /* It was so at that time, but Faultline cannot tell whether it caused its parent. */
    bool is_past;    /* The state had ended, or may have, when the run failed. */
    bool is_of_load; /* The request is one of many that a load has sent. */
    uint32_t line;   /* Of the script; 0 if none or unknown. */
    uint32_t machine, peer;
    uint64_t members;
    uint64_t from_ns, to_ns, span_ns;
    uint64_t number, other_number;
    uint32_t count, total, needed; /* `needed` is 0 if the declared quorums have no single size. */
    int64_t lease;
    enum base_status status;
    enum sim_fault_kind fault;
    char quote[DIAGNOSIS_QUOTE_BYTES];
};

/* Plain data. A reason's descendants follow it directly. */
struct diagnosis_chain {
    uint64_t time_ns; /* Of the failure. */
    uint32_t count;
    struct diagnosis_reason reasons[DIAGNOSIS_REASONS_MAX];
};

#endif
