/* The inside of a member, shared by the files that are its stages. Nobody outside
 * core/member includes this. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_MEMBER_STATE_H
#define CORE_MEMBER_STATE_H

#include "core/kv/watch.h"
#include "core/lease/lease.h"
#include "core/member/backup.h"
#include "core/member/cluster.h"
#include "core/member/engine.h"
#include "core/member/member.h"
#include "core/member/snapshot.h"
#include "core/wal/text.h"
#include "core/wal/wal.h"

enum {
    MEMBER_REQUEST_BYTES_MAX = 1536 * 1024, /* etcd: DefaultMaxRequestBytes */
    MEMBER_OPS_MAX = 128,                   /* etcd: DefaultMaxTxnOps */
    MEMBER_CUT_ENTRIES = 100,               /* etcd: memorySnapshotCount */
    MEMBER_APPLY_GAP_MAX = 5000,            /* etcd: maxGapBetweenApplyAndCommitIndex */
    MEMBER_EXPIRED_MAX = 500,               /* Found by one scan; etcd: half the revoke rate. */
    MEMBER_EXPIRED_QUEUE = 16 * 500,        /* Waiting for their revocation; etcd: expiredC. */
    MEMBER_REVOKING_MAX = 16,               /* etcd: maxPendingRevokes */
    MEMBER_HELLOS_MAX = 1024,               /* Connections that wait for us to be ready. */
    MEMBER_WATCH_EVENTS_MAX = 1000,         /* etcd: watchBatchMaxRevs */
    MEMBER_WATCH_PASS = 512,                /* Watches of one pass; etcd: maxWatchersPerSync */
    MEMBER_LEADERLESS_LOOKS = 3,            /* etcd: maxNoLeaderCnt */
    MEMBER_COMPACT_KEYS = 1000,             /* Of one turn; etcd: CompactionBatchLimit */
    MEMBER_CHECKPOINTS_MAX = 500,           /* In one entry. */
    MEMBER_ASKED_MAX = 64,                  /* Membership changes, and moves, under way. */
    MEMBER_OVERDUE_MAX = 8,                 /* Changes that have waited for over a request timeout. */
    MEMBER_BATCH_DEFAULT = 64
};

#define MEMBER_HELD_BYTES (UINT64_C(64) << 20) /* Of the log for laggards, and twice a state. */
#define MEMBER_LAGGARDS_LOOK_NS UINT64_C(1000000000)
#define MEMBER_READ_RETRY_NS UINT64_C(500000000)    /* etcd: readIndexRetryTime */
#define MEMBER_WATCH_PASS_NS UINT64_C(100000000)    /* etcd: watchResyncPeriod */
#define MEMBER_NOTICE_NS UINT64_C(600000000000)     /* etcd: progressReportInterval */
#define MEMBER_REVOKE_RETRY_NS UINT64_C(100000000)  /* While leadership is being handed over. */
#define MEMBER_RENEW_RETRY_NS UINT64_C(50000000)    /* etcd: LeaseRenew's pause */
#define MEMBER_REQUEST_BASE_NS UINT64_C(5000000000) /* ReqTimeout is this + 2 E. */
#define MEMBER_ELECTION_MS_MAX UINT64_C(50000)      /* etcd: maxElectionMs */
#define MEMBER_PROBE_NS UINT64_C(1000000000)        /* etcd: isMemberBootstrapped's timeout */
#define MEMBER_GREETING_NS UINT64_C(5000000000)     /* etcd: rafthttp.ConnReadTimeout */
#define MEMBER_DISCOVERY_NS UINT64_C(5000000000)    /* etcd: discovery-request-timeout */
#define MEMBER_DISCOVERY_WAIT_NS UINT64_C(1000000000)
#define MEMBER_JOIN_NS UINT64_C(10000000000) /* etcd: GetClusterFromRemotePeers' timeout */
#define MEMBER_JOIN_PAUSE_NS UINT64_C(500000000)
#define MEMBER_JOIN_CONFIRMED_NS UINT64_C(3000000000) /* For so long only a quorum's word counts. */
#define MEMBER_HEALTH_NS UINT64_C(5000000000)         /* etcd: HealthInterval */
#define MEMBER_AWAY UINT64_MAX                        /* A contact that is known to be gone. */
#define MEMBER_REMOVED_NS UINT64_C(1000000000)        /* From our own removal to our end. */

/* --- the storage stage: what waits for the disk --- */

/* A message that is a promise, held back until `ticket` is durable. */
struct member_held {
    uint64_t ticket;
    struct raft_message message;
};

struct member_storage {
    struct wal *wal;
    struct member_held *held; /* A ring. */
    uint32_t held_capacity;
    uint32_t held_first;
    uint32_t held_count;
    uint64_t ticket_needed;    /* The newest ticket a promise may depend on. */
    uint64_t ticket_written;   /* The newest ticket written, synced or not. */
    uint64_t ticket_created;   /* The new log is there after a crash; 0: it was there before. */
    raft_index founded_to;     /* The log was created with the entries up to here. */
    bool is_tick_kept;         /* One came while the loop waited for the disk. */
    raft_index started_commit; /* The commit index with which this process started. */
    uint64_t ticket_commit;    /* With it, the commit index of every change that was handed out is durable. */
    uint64_t commit_sync_ns; /* When the written commit index needs a sync of its own; 0: a sync covers it. */
    uint64_t commit_timer_ns; /* 0: not set. Never later than a commit_sync_ns that is set. */
};

/* --- the apply stage --- */

struct member_apply {
    raft_index applied;   /* Taken effect in the store. */
    raft_index handed_to; /* Raft has handed out entries up to here. */
    bool is_woken;
    bool awaits_sync; /* The next entry is a change whose commit index is not durable yet. */
};

/* --- proposals that somebody waits for --- */

enum member_pending_state { MEMBER_PENDING_DONE, MEMBER_PENDING_WAITING, MEMBER_PENDING_PROPOSED };

struct member_pending {
    enum member_pending_state state;
    enum wire_request_kind kind;
    uint64_t connection;      /* 0: the member itself asked. */
    bool is_forwarded;        /* From a peer: answered as WIRE_CHANGE_ANSWER. */
    enum base_status refusal; /* Unless BASE_OK, the answer, whatever becomes of the proposal. */
    uint64_t request_id;
    uint64_t began_ns;
    uint64_t deadline_ns;
    struct base_bytes payload; /* MEMBER_PENDING_WAITING: owned. */
};

/* Numbers grow by one for each proposal, so the table is a ring by number. */
struct member_proposals {
    struct member_pending *ring;
    uint32_t capacity; /* A power of two. */
    uint32_t count;
    uint64_t first; /* The number of the oldest. */
    uint32_t waiting_count;
    /* Changes of the membership outlast the ring's timeout. */
    struct member_overdue {
        uint64_t number;
        struct member_pending pending;
    } overdue[MEMBER_OVERDUE_MAX];
    uint32_t overdue_count;
};

/* --- the reads stage: whoever needs a confirmed leader --- */

enum member_read_kind {
    MEMBER_READ_RANGE,
    MEMBER_READ_RENEW,
    MEMBER_READ_TTL,
    MEMBER_READ_EXPIRE,
    MEMBER_READ_PEERS /* Asked by a machine that is to join. */
};

struct member_read {
    enum member_read_kind kind;
    uint64_t connection;
    bool is_forwarded; /* From a peer: answered as WIRE_LEASE_ANSWER. */
    uint64_t deadline_ns;
    uint64_t end_ns;              /* Not asked again after this. */
    raft_term term;               /* 1 + ours if we led when its round began; otherwise 0. */
    struct wire_message *request; /* Owned, flat; NULL for MEMBER_READ_EXPIRE. */
    size_t request_bytes;
    int64_t lease;
};

struct member_read_list {
    struct member_read *reads;
    uint32_t count;
    uint32_t capacity;
};

struct member_reads {
    struct member_read_list next;      /* Join the next round. */
    struct member_read_list round;     /* Wait for this round's confirmation. */
    struct member_read_list confirmed; /* Wait for applied >= index. */
    struct member_read_list local;     /* Need no confirmation: wait for a defragmentation's end. */
    raft_index index;                  /* What `confirmed` waits for. */
    bool is_round_open;
    uint64_t number;       /* Of the last read index asked for, */
    uint64_t round_number; /* and of the first one of this round: any of them will do. */
    raft_term round_term;
    uint64_t logged;   /* With an engine: the round's first question that went through the log, or 0. */
    uint64_t retry_ns; /* Ask again at this instant. */
    bool is_woken;
};

/* --- requests passed on to the leader --- */

struct member_forward {
    uint64_t number; /* Of the latest attempt, for the leader's answer. */
    uint64_t connection;
    uint64_t request_id;
    uint64_t deadline_ns;
    uint64_t retry_ns;
    raft_id to;                  /* The leader that has it, until an answer or a reset; else RAFT_NONE. */
    struct wire_request request; /* Lease calls only: no pointers in it. */
    bool blocks_stream;          /* Later renewals of its connection wait for it. */
    bool awaits_commit;          /* The store is committing, and the call's timeout has not begun. */

    /* The remaining fields describe a renewal that waits at the primary for a checkpoint of 0. */
    bool awaits_checkpoint;
    bool is_from_peer; /* The peer that forwarded the renewal also reports its timeout. */
    raft_term confirmed_term;
    uint64_t checkpoint_proposal;
};

struct member_renewal {
    uint64_t request_id;
    int64_t lease;
};

/* A client's stream of renewals, while one of them is being forwarded. */
struct member_stream {
    uint64_t connection;
    struct member_renewal *waiting; /* The slots from `first` to before `end`. */
    uint32_t first, end, capacity;
};

struct member_lessor {
    struct lease_lessor *lessor;
    raft_term promoted_term; /* The last it was promoted in: once in each. */
    struct member_forward *forwards;
    uint32_t forward_count;
    uint32_t forward_capacity;
    struct member_stream *streams;
    uint32_t stream_count;
    uint32_t stream_capacity;
    bool is_scan_due;
    /* Found expired, confirmed if need be, and on their way to Raft. NULL until one is. */
    int64_t *expired;
    uint32_t expired_count;
    raft_term expired_term; /* With fencing: in which we found them; later they are not ours. */
    uint32_t revoking;      /* Revocations of our own that are under way. */
    uint64_t again_ns;      /* Raft took none just now: when to ask it again; 0: it does. */
};

/* --- alarms --- */

/* What may be asked for in struct wire_request. */
enum member_alarm_kind {
    MEMBER_ALARM_NO_SPACE = WIRE_ALARM_NO_SPACE,
    MEMBER_ALARM_CORRUPT = WIRE_ALARM_CORRUPT,
    MEMBER_ALARM_CLEAR = WIRE_ALARM_CLEAR
};

struct member_alarm {
    raft_id member; /* Who raised it. */
    uint64_t kind;
};

enum { MEMBER_ALARMS_MAX = 32 };

struct member_alarms {
    struct member_alarm list[MEMBER_ALARMS_MAX]; /* In the order they were raised. */
    uint32_t count;
    uint64_t check_ns; /* When to compare stores next. */
};

/* --- the file of the store, and its defragmentation --- */

struct member_asker {
    uint64_t connection;
    uint64_t request_id;
};

struct member_database {
    uint64_t bytes;          /* What the file takes. */
    uint64_t received_bytes; /* What the leader's took when it sent its latest snapshot. */
    uint64_t copy_left;      /* Of it, for a defragmentation. */
    uint32_t asker_count;
    struct member_asker askers[MEMBER_ASKED_MAX]; /* Who wait for the end of it. */
    disk_file file;                               /* 0: its commits cost nothing. */
    uint64_t commit_ns;                           /* When the next one is due; 0: nothing has changed. */
    bool is_committing;                           /* Nothing is applied meanwhile. */
    raft_index opened_index;                      /* The file's last applied entry at the start; 0: none. */
    raft_term opened_term;
};

/* --- compaction by itself --- */

struct member_compactor {
    uint64_t due_ns; /* 0: never. */
    int64_t *notes;  /* The newest revision at each note, oldest first. */
    uint32_t note_count;
    int64_t asked; /* Compaction up to here is under way, */
    uint64_t asked_ns;
    int64_t done; /* and up to here it was done by itself last. */
    uint64_t done_ns;
};

/* --- is our store what the others have? --- */

enum member_comparison_state {
    MEMBER_COMPARISON_BEFORE, /* Not all is applied yet that was committed when we began. */
    MEMBER_COMPARISON_FIRST,  /* The peers are asked, and nobody is served. */
    MEMBER_COMPARISON_IDLE,
    MEMBER_COMPARISON_LATER /* After a compaction. */
};

struct member_hash {
    raft_id id;
    uint64_t hash;
};

struct member_comparison {
    enum member_comparison_state state;
    int64_t revision; /* What is compared: our store here, compacted so far, */
    int64_t compacted;
    uint64_t hash;
    uint64_t first_call; /* and the numbers of the questions. */
    uint64_t last_call;
    uint64_t deadline_ns;
    uint32_t awaited;
    uint32_t answer_count; /* Those that can be compared. */
    struct member_hash answers[RAFT_MEMBERS_MAX];
    int64_t checked;  /* Everybody had the same after this compaction. */
    uint64_t look_ns; /* Has there been another one by then? */
};

/* --- watches --- */

struct member_watch {
    uint64_t number; /* Ours, growing; the list is sorted by it. */
    uint64_t connection;
    uint64_t watch;      /* The client's. */
    uint64_t request_id; /* That created it. */
    bool needs_leader;   /* It ends when there is none for long. */
    bool is_fragmented;
    bool is_noticed; /* It wants notices of progress. */
    bool is_idle;    /* It was told nothing since the last were due. */
};

struct member_numbers {
    uint64_t *list;
    uint32_t count, capacity;
};

struct member_watches {
    struct kv_watchers *watchers;
    struct member_watch *list;
    uint32_t leader_needed; /* By so many of them. */
    uint32_t count;
    uint32_t capacity;
    uint64_t number;
    uint64_t pass_ns;             /* When those behind are looked at next; 0: none is. */
    uint64_t notice_ns;           /* When notices are due next; 0: nobody wants any. */
    struct member_numbers behind; /* Watches that are or were behind, the least recently served first. */
    struct member_numbers full;   /* Connections on which the last pass had no room for one of them. */
};

/* --- backups under way --- */

struct member_backup {
    uint64_t number;
    uint64_t connection;
    struct kv_snapshot *stream;
    struct base_sha256 sha; /* Of what was handed out. */
    uint64_t offset;
    uint64_t deadline_ns; /* Its taker must have come by then. */
};

struct member_backups {
    uint64_t number; /* Of the newest. */
    uint32_t count;
    struct member_backup list[MEMBER_BACKUPS_MAX];
};

/* --- who catches up behind a snapshot (laggards.c) --- */

struct member_laggard {
    raft_id id;
    raft_index from;  /* The log stays from here on. */
    uint64_t seen_ns; /* When it was heard of last. */
};

struct member_laggards {
    uint32_t count;
    struct member_laggard list[RAFT_MEMBERS_MAX];
    uint64_t look_ns; /* When to see next how far they are. */
};

/* --- before there is Raft: what bootstrap knows (bootstrap.c, discovery.c) --- */

enum member_boot_state { MEMBER_BOOT_IDLE, MEMBER_BOOT_PROBE, MEMBER_BOOT_DISCOVER, MEMBER_BOOT_JOIN };

/* Of a member that joins (join.c). */
struct member_join {
    uint64_t deadline_ns;
    uint32_t answers;         /* Of this round, none of which fitted. */
    uint32_t misses;          /* Peers of this round that did not answer. */
    bool is_pausing;          /* Before the next round. */
    bool is_silent;           /* One of this round neither answers nor refuses. */
    bool has_unled_peer;      /* One of this round belongs to a cluster that has had no leader. */
    bool is_heard_out;        /* None was silent in a whole round of unconfirmed questions. */
    uint32_t live_count;      /* The peers that answered in the last whole round. */
    uint64_t began_ns;
    raft_index known_applied; /* As far was the one who has applied most. */
    struct wal_text mismatch; /* What did not fit, last. */
    uint64_t confirmed_until_ns;
    uint64_t first_call;       /* The first question; a late answer to any of them will do. */
    uint64_t unconfirmed_call; /* From this one on, peers answer what they know on their own. */
};

enum member_discovery {
    MEMBER_DISCOVERY_SIZE,
    MEMBER_DISCOVERY_LOOK,  /* Is there room? */
    MEMBER_DISCOVERY_ENTER, /* There is: register. */
    MEMBER_DISCOVERY_WAIT   /* For the others. */
};

struct member_boot {
    bool is_over; /* Raft runs. */
    enum member_boot_state state;
    const struct member_peer *peers; /* The initial cluster: listed, or discovered. */
    uint32_t peer_count;
    const char *token;
    uint64_t call;           /* The number of the last question, */
    uint64_t due_ns;         /* and when its answer is late, or the next one is due. */
    struct base_bytes asked; /* MEMBER_BOOT_PROBE: the address of the peer asked. */
    uint64_t probing;        /* MEMBER_BOOT_PROBE: bit i is set while question `call` - i is open. */
    enum member_discovery discovery;
    bool is_asking; /* MEMBER_BOOT_DISCOVER: else it waits before asking again. */
    uint32_t size;
    uint32_t retries;
    struct member_join join;
};

/* --- the first seconds: whoever finds its peers there need not wait long --- */

struct member_greeting {
    raft_index until; /* Committed when it began: once applied, peers are known. */
    bool is_over;
    uint64_t deadline_ns;
    uint32_t peer_count;
    raft_id peers[RAFT_MEMBERS_MAX]; /* Heard of. */
};

enum member_found { MEMBER_FOUND_LOG, MEMBER_FOUND_NOTHING, MEMBER_FOUND_DAMAGE };
/* --- changes of the membership --- */

/* A change that a client asked us for, until the leader has answered. */
struct member_asked {
    uint64_t number; /* Ours, for the leader's answer. */
    uint64_t connection;
    uint64_t request_id;
    uint64_t began_ns;
    uint64_t deadline_ns;
    raft_id to;                   /* RAFT_NONE: waits for a leader. */
    struct wire_message *request; /* Owned, flat. */
    size_t request_bytes;
};

struct member_changes {
    struct member_asked asked[MEMBER_ASKED_MAX];
    uint32_t asked_count;
    uint64_t asked_number;
};

/* --- handing leadership over --- */

/* A client waits until `to` leads. */
struct member_move {
    uint64_t connection;
    uint64_t request_id;
    uint64_t deadline_ns;
    raft_id to;
};

struct member_handover {
    struct member_move moves[MEMBER_ASKED_MAX];
    uint32_t move_count;
    uint64_t yield_ns; /* We lead and vote no more: hand over at this instant; 0: no. */
};

/* --- a graceful stop (leave.c) --- */

enum member_phase { MEMBER_SERVING, MEMBER_DRAINING, MEMBER_HANDING_OVER, MEMBER_CLOSING };

struct member_leave {
    enum member_phase phase;
    uint64_t end_ns; /* Of the phase, at the latest. */
    raft_id heir;
    uint64_t *clients; /* Their open connections. */
    uint32_t client_count;
    uint32_t client_capacity;
};

/* --- who is connected --- */

/* Since when a peer has been heard of without a pause, and when it was last. */
struct member_contact {
    raft_id id; /* RAFT_NONE: nobody yet. */
    uint64_t since_ns;
    uint64_t last_ns;
    uint64_t connection; /* Where its last message came from. */
};

struct member_contacts {
    struct member_contact list[RAFT_MEMBERS_MAX];
    uint64_t began_ns;      /* This process. */
    uint64_t lead_since_ns; /* Its last reign. */
    uint64_t heard_ns;      /* When any peer was heard of last. */
};

/* --- the membership in force --- */

struct member_membership {
    uint64_t joint_proposal; /* Ours, in force but joint; 0: none. */
    uint64_t removed_ns;     /* We are out, and stop at this instant; 0: not. */
    uint64_t dialled_ns;     /* When we asked the peers, for want of a word. */
};

struct member {
    struct member_config config; /* Strings live in `texts`. */
    struct base_arena texts;     /* The configuration's strings. */
    const struct base_allocator *allocator;
    const struct host *host;
    const struct disk *disk;
    struct host_observer observer; /* All NULL when nobody watches. */
    struct base_arena arena;       /* Of the call under way. */
    struct base_buffer scratch;    /* Encodings of the call under way. */

    uint64_t cluster_id;
    raft_id id;
    struct raft *raft;
    struct kv *kv;
    struct member_cluster cluster;
    struct member_storage storage;
    struct member_apply apply;
    struct member_proposals proposals;
    struct member_reads reads;
    struct member_lessor lessor;
    struct member_watches watches;
    struct member_alarms alarms;
    struct member_database database;
    struct member_compactor compactor;
    struct member_comparison comparison;
    struct member_snapshots snapshots;
    struct member_laggards laggards;
    struct member_backups backups;
    struct member_boot boot;
    struct member_greeting greeting;
    struct member_contacts contacts;
    struct member_changes changes;
    struct member_handover handover;
    struct member_leave leave;
    struct member_membership membership;
    struct member_work work;
    struct raft_conf_state configuration; /* With an engine: as far as it is known here. */

    uint64_t now_ns; /* Of the call under way. */
    enum raft_role role;
    raft_id leader;
    raft_term term;
    uint64_t elected_ns;     /* When this member came to lead: for timeouts' wording. */
    uint64_t leader_lost_ns; /* When the last leader was lost: for streams that need one. */
    uint64_t due_ns;         /* What the host was told. */
    bool is_published;
    uint64_t *hellos; /* Connections that were opened before we were ready. */
    uint32_t hello_count;
    uint64_t publish_ns; /* Propose our name again at this instant. */
    bool is_stopped;
};

#endif
