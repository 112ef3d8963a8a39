/* Raft's rules on a server whose write-ahead log cannot be read. What a member has shown in its messages stands in for
 * that log, and a broken rule becomes a *breach*: a cause in words, with the messages that prove it.
 *
 * Report each message when its last byte is written, and when that arrives. A member is known by its machine's number.
 * state.h explains the method. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_OBSERVED_SHOWN_SHOWN_H
#define SIM_CHECK_RAFT_OBSERVED_SHOWN_SHOWN_H

#include "sim/check/raft/observed/rules.h"

enum {
    CHECK_CAUSE_BYTES = 720,
    CHECK_SIGHTING_TEXT_BYTES = 168,
    CHECK_PROOF_MAX = 10,
    CHECK_WRITE_ENTRIES_MAX = 4,
    CHECK_QUOTE_BYTES = 40,
    CHECK_SHOWN_NUMBERS_MAX = 16
};

/* The checkers whose rules this mode checks. */
#define CHECK_SHOWN_CHECKERS                                                                                 \
    (CHECK_BIT(ELECTION) | CHECK_BIT(VOTE) | CHECK_BIT(PERSISTED) | CHECK_BIT(APPEND_ONLY) |                 \
     CHECK_BIT(LOG_MATCHING) | CHECK_BIT(COMMIT))

struct check_shown_options {
    /* Added to each of the server's indexes, so that its first entry has at least index 1. Texts subtract it again. */
    int64_t index_shift;
    bool reports_findings; /* A breach of a safety rule is a finding, and otherwise a warning. */
    bool needs_syncs;      /* The server claims to survive a power loss. */
};

/* The state of this run, which is created on first use. Later calls on it happen at `now`, after event number `event`. */
struct check_rules *check_shown_at(struct check *check, uint64_t now, uint64_t event,
                                   const struct check_shown_options *options);

/* --- members --- */

enum { CHECK_STORAGE_TEXT_BYTES = 200 };

struct check_shown_start {
    uint64_t cluster_id;    /* A restore or a forced restart begins another. */
    uint64_t voters;        /* The voters of that cluster, with bit n - 1 for member n, */
    uint64_t unsure_voters; /* and the members that may or may not vote in it. */
    uint64_t clock_ns;
    bool has_lost_state;    /* A wipe or damage explains whatever it has forgotten. */
    bool has_lost_unsynced; /* A power loss has dropped some of its writes. */
    char storage
        [CHECK_STORAGE_TEXT_BYTES]; /* If it had synced its last entries, what became of that file; else "". */
};

void check_shown_started(struct check_rules *rules, uint32_t member, const struct check_shown_start *start);
/* The member's disk has failed, which explains a refusal or a changed log. Bad data also explains what it forgets. */
void check_shown_damaged(struct check_rules *rules, uint32_t member, bool has_bad_data);
/* A failed sync excuses what the member had shown before. */
void check_shown_synced(struct check_rules *rules, uint32_t member, bool has_succeeded);
/* The member has written to a peer, perhaps only a part of a message. */
void check_shown_bytes_sent(struct check_rules *rules, uint32_t member);
/* A peer is sending the member many bytes. That may be a snapshot which is never seen whole, as the member refuses it. */
void check_shown_bulk_sent(struct check_rules *rules, uint32_t member, uint64_t now_ns);
/* The rules lack a message or a fact, so they find no further breach. `why` is static. */
void check_shown_stop(struct check_rules *rules, const char *why);
/* From now on the member may or may not vote. If it `is_staying`, a request for its vote can settle that. */
void check_shown_membership_changed(struct check_rules *rules, uint64_t cluster_id, uint32_t member,
                                    bool is_staying);

/* --- messages --- */

enum check_shown_kind {
    CHECK_SHOWN_OTHER,   /* A routine message that is none of Raft's, such as a forwarded request. */
    CHECK_SHOWN_UNKNOWN, /* The message may have any effect that its sender can cause. */
    CHECK_SHOWN_SNAPSHOT,
    CHECK_SHOWN_PRE_VOTE,
    CHECK_SHOWN_VOTE,
    CHECK_SHOWN_APPEND,
    CHECK_SHOWN_PRE_VOTE_REPLY,
    CHECK_SHOWN_VOTE_REPLY,
    CHECK_SHOWN_APPEND_REPLY
};

/* An uncertain reply proves nothing against its sender, and entitles its receiver to all that it could mean. */
enum check_shown_outcome { CHECK_SHOWN_UNCERTAIN, CHECK_SHOWN_ACCEPTED, CHECK_SHOWN_REFUSED };

struct check_stamp {
    uint64_t time_ns;
    uint64_t clock_ns; /* The member's own. */
    uint64_t event;
    uint32_t moment; /* Counts what the rules have seen; 0 in an unset stamp. */
    uint32_t incarnation;
};

/* A message, as it was sent. */
struct check_sighting {
    enum check_shown_kind kind;
    enum check_shown_outcome outcome;
    uint32_t from;
    uint32_t to;
    struct check_stamp sent;
    raft_term term;              /* 0 if a reply has none. */
    struct rules_place previous; /* The place before the entries of an append. */
    /* The end of an append, of a candidate's log or of a snapshot. In a reply, what it acknowledges at least. */
    struct rules_place last;
    raft_index commit;
};

struct check_shown_message {
    struct check_sighting own;
    bool
        is_bulky; /* An unknown message that is large enough for a snapshot, or an append with a new payload. */
    /* A reply may fit several requests of one term. The first is the one that proves least; it is unset without any. */
    struct check_sighting request;
    bool is_exact;                 /* They have the same content. */
    uint32_t first_arrival_moment; /* This field and the next two describe those requests. */
    uint32_t last_sent_moment;
    raft_index highest_index;
    raft_index stated_index; /* What the reply itself says that it has; or 0. */
};

struct check_shown_write;

/* What only the sender's side of an append needs. */
struct check_shown_entries {
    const struct raft_entry *items; /* With their indexes and terms. */
    uint32_t count;
    /* Unless NULL, this earlier message had another client's write in the entry `changed`. */
    const struct check_sighting *original;
    struct rules_place changed;
    const struct check_shown_write *last_write; /* A client's write in the last entry; may be NULL. */
};

/* A stamp without a clock and an incarnation. */
struct check_stamp check_shown_now(struct check_rules *rules);
/* The next three accept only a member, a sender and a receiver that have started, respectively. */
struct check_stamp check_shown_stamp(struct check_rules *rules, uint32_t member, uint64_t clock_ns);
/* Completes the message for its arrival. `entries` is NULL except for an append. */
void check_shown_sent(struct check_rules *rules, struct check_shown_message *message,
                      const struct check_shown_entries *entries);
void check_shown_arrived(struct check_rules *rules, const struct check_shown_message *message,
                         struct check_stamp arrival);

/* The numbers of an unknown message, outermost first. */
struct check_shown_numbers {
    int64_t items[CHECK_SHOWN_NUMBERS_MAX];
    uint32_t count;
};

/* Whether the sender leads, and the numbers have its term and a committed entry that the receiver needs. If so, fills in the
 * message's `term` and `last`. */
bool check_shown_is_snapshot(struct check_rules *rules, struct check_shown_message *message,
                             const struct check_shown_numbers *numbers);

/* "AppendEntries(term 4, after entry 4 of term 1, entry 5 of term 1, commit 4)". Empty if it is none of Raft's. */
void check_sighting_text(const struct check_rules *rules, const struct check_sighting *message,
                         char out[CHECK_SIGHTING_TEXT_BYTES]);

/* What a member's messages say about it. Indexes are the server's own. */
struct check_shown_status {
    enum raft_role role;
    raft_term term;
    uint32_t leader;
    int64_t last_index;
    int64_t commit;
    /* The member's last message of Raft in this incarnation; unset without one. */
    struct check_sighting latest;
};

struct check_shown_status check_shown_status_of(const struct check_rules *rules, uint32_t member);

/* --- clients --- */

/* All attempts to write one value to one key. */
struct check_shown_write {
    uint64_t id;
    char value[CHECK_QUOTE_BYTES]; /* As people see it. */
    uint64_t cluster_id;
    uint32_t first_moment; /* Before its first attempt, */
    struct rules_place
        log_before; /* and the newest leader's term then, with the last index that it had sent. */
    uint32_t attempt_count;
    bool has_succeeded;  /* A client has got its acknowledgement, or has read its value. */
    bool is_distinctive; /* No entry has this value by chance, or for another request. */
    /* The entries in which the value was found, and the first message with each. The count includes those beyond the array. */
    struct rules_place entries[CHECK_WRITE_ENTRIES_MAX];
    struct check_sighting carriers[CHECK_WRITE_ENTRIES_MAX];
    uint32_t entry_count;
};

/* One attempt of a client, which the member has answered with success. */
struct check_shown_call {
    uint64_t id;
    uint32_t member;
    char key[CHECK_QUOTE_BYTES];
    struct check_stamp began;    /* Before the request was sent. */
    struct check_stamp answered; /* At or after the reply was sent. */
    bool may_be_stale;           /* The call is a read that any member may answer from its own copy. */
};

/* Fills in `first_moment` and `log_before`. */
void check_shown_requested(struct check_rules *rules, struct check_shown_write *write);
void check_shown_wrote(struct check_rules *rules, const struct check_shown_call *call,
                       const struct check_shown_write *write);
/* `write` has the value that the read returned; NULL if there is none, or it is not known. */
void check_shown_read(struct check_rules *rules, const struct check_shown_call *call,
                      const struct check_shown_write *write);

/* --- breaches --- */

enum check_shown_rule {
#define SAFETY(id, ...) CHECK_RULE_##id,
#define EXPLAINS(id, ...) CHECK_RULE_##id,
#include "sim/check/raft/observed/shown/rules.def"
    CHECK_RULE_COUNT
};

struct check_breach {
    enum check_shown_rule rule;
    uint64_t alternatives; /* A bit for each other rule whose breach would give the same messages. */
    uint32_t member;
    struct check_stamp at;
    raft_term term; /* The latest that it concerns. */
    uint64_t call;  /* The id of the client's attempt that it concerns, */
    uint64_t write; /* and of the write; else 0. */
    /* The index of that write's entry, or the commit index of the leader that has read; else 0. */
    raft_index index;
    bool is_certain;    /* Otherwise a correct server might look the same, so it only explains a failure. */
    bool concerns_disk; /* A restart has lost entries. */
    char cause[CHECK_CAUSE_BYTES];
    struct check_sighting proof[CHECK_PROOF_MAX];
    uint32_t proof_count;
    /* The member has restarted between these two times, and that is part of the cause. Both are 0 otherwise. */
    uint64_t restart_after_ns;
    uint64_t restart_before_ns;
};

/* What the caller knows about the run's violation. */
struct check_shown_failure {
    /* The attempts in the witness that read, the one that exposed the violation first; and the writes that it has. */
    const struct check_shown_call *const *reads;
    uint32_t read_count;
    const struct check_shown_write *const *writes;
    uint32_t write_count;
    const struct check_shown_write
        *missed; /* The one of them that the first read should have returned; may be NULL. */

    /* For a lack of progress: no fault has begun or ended since `calm_ns`. */
    uint64_t calm_ns;
    uint64_t election_ns;
    uint64_t unhindered;                  /* The members that run, and that no fault slows down. */
    uint64_t peers[RAFT_MEMBERS_MAX + 1]; /* The peers that each member can reach, and that can reach it. */
    uint64_t reconnecting;                /* The members that may be waiting for a connection. */
    uint64_t clocks_ns[RAFT_MEMBERS_MAX + 1];
};

/* Settles the breaches that fit several rules, and defers all as findings if the options say so. Call it at the end, before
 * check_deferred_conclude. */
void check_shown_report(struct check_rules *rules);
/* If breaches are findings, ends the run 2,000 messages after the first. Call it with the moment of each message. */
void check_shown_report_if_due(struct check_rules *rules, uint64_t moment);
/* Otherwise they become warnings, in a run without a violation. */
void check_shown_warn(struct check_rules *rules);
/* Afterwards, gives the run's violation its cause. Returns that breach, which is borrowed, or NULL. Unless `is_sure`, the
 * messages do not show that the breach has done the harm. The violation lists the other breaches in either case. */
const struct check_breach *check_shown_explain(struct check_rules *rules,
                                               const struct check_shown_failure *failure, bool *is_sure);

#endif
