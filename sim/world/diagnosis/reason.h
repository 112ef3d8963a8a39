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
    DIAGNOSIS_NO_REPLY,   /* The request was sent at from_ns, and given up at to_ns. */
    DIAGNOSIS_NOT_SENT,   /* The client had no connection to `members`. */
    DIAGNOSIS_REFUSED,    /* status */
    DIAGNOSIS_RETRIED,    /* An earlier attempt got `status`. */
    DIAGNOSIS_SLOW_REPLY, /* from_ns, to_ns */
    DIAGNOSIS_NO_EVENT,   /* A watch got none from from_ns to to_ns. */
    DIAGNOSIS_LATE_REPLY, /* The reply came at to_ns, and the client's timeout is span_ns. */
    DIAGNOSIS_GAVE_UP,    /* The member did, at to_ns, although the client's timeout is span_ns. */
    DIAGNOSIS_BACKOFF,    /* The client last tried to connect to `peer` at from_ns. */
    DIAGNOSIS_NO_PINGS,   /* The client has other endpoints than `peer`, but sends no keepalive pings. */
    DIAGNOSIS_LEADERLESS_WATCH, /* The watch does not require a leader, and `peer` has none. */
    DIAGNOSIS_WRITTEN,          /* A write of the failed line has succeeded. */
    DIAGNOSIS_REQUESTED,        /* The request succeeded at from_ns. */
    DIAGNOSIS_UNRESOLVED,       /* The request was sent at from_ns, and its outcome is unknown. */

    /* refusals.c */
    DIAGNOSIS_ALARM,           /* `machine` raised alarm `number` at from_ns. */
    DIAGNOSIS_NEW_ALARM,       /* Likewise, while the request was open. */
    DIAGNOSIS_UNDEFRAGMENTED,  /* No request has defragmented `machine` since the compaction at from_ns. */
    DIAGNOSIS_WATCH_POSITION,  /* At from_ns, the watch waited for revision `number`. */
    DIAGNOSIS_COMPACTED,       /* `machine` compacted up to revision `number` at from_ns. */
    DIAGNOSIS_NOT_CONNECTED,   /* `machine` is not connected to `peer`. */
    DIAGNOSIS_NEWLY_CONNECTED, /* Likewise, until span_ns before the request. */
    DIAGNOSIS_LEARNER,         /* `machine` is one. If from_ns is not 0, it was added then. */
    DIAGNOSIS_ONLY_ENDPOINT,   /* Client `machine` has no other member than `peer`. */

    /* disks.c. `machine` is the member. */
    DIAGNOSIS_DISK_WAIT,  /* The member was silent from from_ns to to_ns. */
    DIAGNOSIS_DISK_BUSY,  /* An operation took from from_ns to to_ns, in the background. */
    DIAGNOSIS_DISK_ERROR, /* An operation failed at from_ns. */

    /* restores.c */
    DIAGNOSIS_BACKUP,     /* The backup was taken at from_ns. */
    DIAGNOSIS_OLD_BACKUP, /* Likewise, before the change in `quote`, which had revision `other_number`. */
    DIAGNOSIS_MISSED, /* The change in `quote` was acknowledged at from_ns, while `machine` was out of touch. */
    DIAGNOSIS_MARKED_COMPACTED, /* By the restore at from_ns. */

    /* members.c. `machine` is the member. */
    DIAGNOSIS_NOT_STARTED,   /* Until to_ns. */
    DIAGNOSIS_ONLY_ADDED,    /* Likewise, although it was added at from_ns. */
    DIAGNOSIS_DOWN,          /* from_ns, to_ns */
    DIAGNOSIS_EXITED,        /* from_ns; `quote` has its last words. */
    DIAGNOSIS_STARTED,       /* from_ns; `number` is an enum diagnosis_start. */
    DIAGNOSIS_UNRESTORED,    /* The restore that began at from_ns has failed. */
    DIAGNOSIS_STARTED_AGAIN, /* At from_ns, after its removal. */
    DIAGNOSIS_DISK_LOSS,     /* The member lost unsynced data at from_ns. */
    DIAGNOSIS_OTHER_CLUSTER, /* The member's cluster id is not that of `peer`. */
    DIAGNOSIS_TOKEN,         /* The member was started at from_ns with the token in `quote`. */
    DIAGNOSIS_PEERS,         /* The member was bootstrapped at from_ns with `count` peers, itself included. */
    DIAGNOSIS_KEPT_ID,       /* Likewise, but its cluster id stayed that of an earlier start. */
    DIAGNOSIS_BEHIND,        /* The member has applied entry `number`, and `peer` entry `other_number`. */
    DIAGNOSIS_AT_REVISION,   /* The member is at `number`, and was asked for `other_number`. */
    DIAGNOSIS_LAST_REVISION, /* Likewise, but `number` is only that of the last reply to any client. */

    /* serving.c. `machine` is the member. */
    DIAGNOSIS_STOPPING,       /* The member was told to stop at from_ns, and ran until to_ns. */
    DIAGNOSIS_UNANNOUNCED,    /* Since its start at from_ns. */
    DIAGNOSIS_NEEDS_SNAPSHOT, /* `peer` has begun the last of `count` transfers; the first began at from_ns. */

    /* leaders.c. `number` is a term. */
    DIAGNOSIS_NO_LEADER, /* `machine` knows none from from_ns to to_ns. */
    DIAGNOSIS_FOLLOWS,   /* `machine` follows `peer` from from_ns to to_ns. */
    DIAGNOSIS_LEADS, /* `machine` leads from from_ns to to_ns; `count` of `total` voters are available to it. */
    DIAGNOSIS_STILL_LEADS, /* `machine` does at from_ns, although `peer` leads term `other_number`. */
    DIAGNOSIS_ELECTED,     /* `machine` won at from_ns. */
    DIAGNOSIS_REPLACED,    /* `machine` had won at from_ns, and another election has followed. */
    DIAGNOSIS_HANDED_OVER, /* `machine` told `peer` at from_ns to campaign at once. */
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
    DIAGNOSIS_GRANTED,     /* At from_ns, for span_ns. The reason is past if a later renewal has succeeded. */
    DIAGNOSIS_RENEWED,     /* Likewise by member `peer`, for the `count`th time. */
    DIAGNOSIS_NOT_RENEWED, /* Client `machine` sent no renewal from from_ns to to_ns. */
    DIAGNOSIS_AUTO_RENEWED, /* The last renewal was an automatic one of client `machine`. */
    DIAGNOSIS_TTL_RAISED,   /* The grant had asked for only span_ns. */
    DIAGNOSIS_AUTO_OFF,     /* The script turned automatic renewal off at from_ns. */
    DIAGNOSIS_TTL_RESTART, /* `machine` became the leader at from_ns, as `count` members have since the last renewal. */

    /* locks.c. `quote` is the lock's name, and `machine` a client. */
    DIAGNOSIS_LOCK_MISSED,   /* The client waited from from_ns to to_ns. */
    DIAGNOSIS_LOCK_TAKEN,    /* At from_ns. */
    DIAGNOSIS_LOCK_HELD,     /* From from_ns on. */
    DIAGNOSIS_LOCK_LOST,     /* The client took the lock at from_ns, and did not release it. */
    DIAGNOSIS_LOCK_LAPSED,   /* Likewise, and its lease has ended. */
    DIAGNOSIS_LOCK_OUTLIVED, /* Likewise, before it sent the write that the parent names. */
    DIAGNOSIS_LOCK_SHARED, /* The client took the lock at from_ns, with the same lease as the next holder. */
    DIAGNOSIS_LOCK_RELEASED, /* Client `peer` deleted its key at from_ns. */
    DIAGNOSIS_LOCK_QUEUED,   /* From from_ns on. */
    DIAGNOSIS_LOCK_BLOCKED,  /* Here `quote` is a key below the lock's name, put at from_ns. */

    /* faults.c. A fault or a setting ends a chain. */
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
    DIAGNOSIS_SYNC_TIME,
    DIAGNOSIS_STRICT_RECONFIG,
    DIAGNOSIS_HAZARD /* `quote` has the sentence. */
};

struct diagnosis_reason {
    enum diagnosis_kind kind;
    uint32_t parent; /* Counted from 1; 0 if the failed line has met this itself. */
    bool is_aside;   /* The fact held at that time, but Faultline cannot tell whether it caused its parent. */
    bool is_past;    /* The state had ended, or may have, when the run failed. */
    bool is_of_load; /* The request is one of many that a load has sent. */
    uint32_t line;   /* A line of the script; 0 if none or unknown. */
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
    uint64_t time_ns; /* When the run has failed. */
    uint32_t count;
    struct diagnosis_reason reasons[DIAGNOSIS_REASONS_MAX];
};

#endif
