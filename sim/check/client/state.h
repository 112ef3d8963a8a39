/* The client-side checkers: what requests, replies and true time reveal about a store.
 *
 * A revision is a write's position in the linearization, so a store with revisions needs no search. Each
 * reply adds facts of the form "this key had this version from revision a to b", and all facts must fit
 * one history. A revision whose author is unknown is a *gap*. It may belong to a write of unknown outcome,
 * to a lease expiry or to an unobserved client, and it makes only those keys uncertain that such an author
 * could have changed. A reply that depends on an uncertain key is checked again later.
 *
 * A *stamp* numbers the observations of a run, and orders those that share a simulated instant. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_STATE_H
#define SIM_CHECK_CLIENT_STATE_H

#include "sim/check/client/lease_host.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/finding/finding.h"
#include "sim/check/generations.h"
#include "sim/check/ledger.h"
#include "sim/check/state.h"

#define CHECK_SECOND_NS UINT64_C(1000000000)
/* After all faults heal, what is due must happen within this time. */
#define CHECK_GRACE_NS (30 * CHECK_SECOND_NS)

/* A growing array; all zero is empty. */
#define CHECK_LIST(type)                                                                                     \
    struct {                                                                                                 \
        type *at;                                                                                            \
        uint32_t count, capacity;                                                                            \
    } /* NOLINT(bugprone-macro-parentheses) */
/* Inserts a zeroed item before `slot` and returns it. */
#define CHECK_INSERT(list, slot)                                                                             \
    ((list).at = check_list_insert((list).at, &(list).count, &(list).capacity, slot, sizeof *(list).at),     \
     &(list).at[slot])
#define CHECK_PUSH(list)                                                                                     \
    ((list).at =                                                                                             \
         check_list_insert((list).at, &(list).count, &(list).capacity, (list).count, sizeof *(list).at),     \
     &(list).at[(list).count - 1])
#define CHECK_REMOVE(list, slot, removed)                                                                    \
    check_list_remove((list).at, &(list).count, slot, removed, sizeof *(list).at)

static inline void *check_list_insert(void *items, uint32_t *count, uint32_t *capacity, uint32_t slot,
                                      size_t size)
{
    if (!items || *count == *capacity) {
        *capacity = *capacity ? 2 * *capacity : 1;
        items = check_resize(items, *capacity, size);
    }
    char *item = (char *)items + slot * size;
    memmove(item + size, item, ((*count)++ - slot) * size);
    memset(item, 0, size);
    return items;
}

static inline void check_list_remove(void *items, uint32_t *count, uint32_t slot, uint32_t removed,
                                     size_t size)
{
    if (removed > 0) {
        char *item = (char *)items + slot * size;
        *count -= removed;
        memmove(item, item + removed * size, (*count - slot) * size);
    }
}

/* A value's digest, and its first bytes for messages. */
struct seen_value {
    uint64_t digest;
    uint8_t size; /* Of the value, at most sizeof head + 1. */
    uint8_t head[14];
    bool is_known;
};

enum seen_source { SEEN_IN_READ, SEEN_IN_ACK, SEEN_IN_WATCH };

/* The reply or watch event from which a fact is known. All zero if there is none. */
struct seen_witness {
    enum seen_source source;
    uint32_t member;
    uint32_t client;
    uint64_t sent_ns; /* 0 for a watch event. */
    uint64_t returned_ns;
    bool is_rejected;
};

/* The state of a key from `revision` through `until`. */
struct seen_version {
    int64_t revision;
    int64_t until;
    int64_t created; /* create_revision; 0 if unknown. */
    int64_t number;  /* etcd's version; 0 if unknown. */
    int64_t lease;
    struct seen_value value;
    struct seen_witness witness; /* The latest. */
    struct seen_witness counted; /* The reply that gave `number` and `created`; none if they were derived. */
    bool has_lease;              /* `lease` is known. */
    bool is_absent;
    bool is_change; /* The key changed at `revision`. Otherwise it was only found absent there. */
    bool is_acknowledged;
    bool is_explained; /* Its author is known. */
    bool is_rewritten; /* Its transaction both put and deleted the key. */
};

struct seen_history {
    CHECK_LIST(struct seen_version) versions; /* Ascending and disjoint. */
};

/* A put or delete in a write request whose effects are not fully known. */
struct seen_intent {
    struct seen_write *write;
    struct seen_key *key;
    struct seen_key *range_end; /* NULL for a single key. */
    struct seen_value value;
    int64_t lease;
    bool is_delete;
    bool is_rewrite; /* A put whose request may also delete the key. */
};

struct seen_intents {
    CHECK_LIST(struct seen_intent *) list;
};

struct seen_write {
    uint64_t stamp;
    uint32_t slot;                /* In check_clients.writes. */
    struct seen_cluster *cluster; /* Where it took effect; NULL until that is known. */
    int64_t revision;
    CHECK_LIST(struct seen_intent) intents;
    struct seen_witness request; /* Without a reply. */
    bool is_over;                /* The call of a service that it belongs to has succeeded. */
    bool is_swap;
    struct seen_value expected; /* By a swap; not `is_known` for an absent key. */
};

/* A key of a store without revisions. */
struct seen_register {
    uint64_t checked_stamp; /* Of the last write that no unobserved client can have replaced at once. */
    uint64_t known_stamp;   /* The first reply that revealed its value after an unobserved client ran. */
    uint64_t written_stamp; /* The last acknowledgement of a write. */
    int64_t lease;          /* Of that write, unless it overlapped another. */
    int64_t last_lease;     /* Of any acknowledged write, in any cluster. */
    int64_t left_lease; /* That one, if the last write was a put without a lease that overlapped no other. */
    struct seen_witness write;   /* Its acknowledgement. */
    uint64_t final_stamp;        /* The last final read, */
    uint32_t final_asked_member; /* Views are compared by the member that was asked. */
    uint32_t final_member;
    struct seen_value final_value;
    uint64_t differs_since_ns; /* and since when final reads disagree; 0 if they never did. */
    uint32_t unconfirmed;      /* Further reads that must agree. */
    bool is_damaged;           /* A known finding was about this key, so the searches leave it out. */
    struct {
        /* The stamp of the last write that was acknowledged before a restored backup began; or 0. */
        uint64_t sent;
        struct seen_witness write;    /* Its acknowledgement. */
        CHECK_LIST(uint64_t) digests; /* The values that the restored key may have. */
    } backed_up;
};

/* The value of a key in a member's own copy. */
struct seen_copy {
    uint32_t member;
    struct seen_value value;
};

/* Exists from the first request or reply that names it. */
struct seen_key {
    struct base_bytes name;
    uint32_t number;
    uint64_t stamp;
    uint64_t forwarded_stamp; /* The last read of an observed client that started at this key. */
    bool is_written;
    bool was_sent_with_lease;
    size_t value_bytes;       /* Of the largest value that it may have. */
    uint64_t unobserved_from; /* The stamp from which an unobserved client may write it; 0 if none may. */
    struct seen_intents intents;
    CHECK_LIST(struct seen_history) histories; /* By cluster slot. */
    struct seen_service_call *service_call;    /* Owned: the latest that changed it; or NULL. */
    struct seen_register plain;
    struct {
        int64_t lease;  /* The last that it was put with, */
        uint64_t stamp; /* and its last write. They only plan the reads of leases. */
    } tie;
    CHECK_LIST(struct seen_copy) copies;
};

/* What is known about a key at a revision: its last known version, and what may have happened since. */
struct seen_state {
    struct seen_version version;
    bool may_be_put;
    bool may_be_deleted; /* By a client. */
    bool may_be_expired;
};

struct seen_revision {
    uint64_t stamp; /* When a client first saw this revision or a later one, */
    uint64_t time_ns;
    struct seen_witness first;          /* and in which reply. */
    struct seen_witness author;         /* The acknowledgement; member 0 if there was none. */
    CHECK_LIST(struct seen_key *) keys; /* Known to have changed. */
};

struct seen_cluster {
    uint64_t id;
    uint32_t generation;
    uint32_t slot;
    bool has_revisions;          /* A reply has shown one. */
    struct seen_cluster *parent; /* NULL, or the cluster whose history it shares */
    int64_t inherited;           /* through this revision. */
    int64_t unchecked;           /* The first revision whose write was ignored after a loss; or 0. */
    int64_t least;               /* The revision that a restore gave it; otherwise 0. */
    struct seen_revision start;  /* With a parent: when `base` was first seen. */
    int64_t base;                /* `revisions` covers (base, newest]. */
    uint64_t base_stamp;
    int64_t newest;
    int64_t first; /* The revision at which it began, as far as clients can tell. */
    CHECK_LIST(struct seen_revision) revisions;
    CHECK_LIST(int64_t) gaps; /* Ascending. */
    int64_t partial;      /* The newest revision whose author is known, but perhaps not all its changes. */
    int64_t learning;     /* The same, only while a reply is being processed. */
    int64_t acknowledged; /* The newest revision of an acknowledged write. */
    int64_t watched;      /* No watch has passed this revision. */
    int64_t compacted;    /* The newest acknowledged compaction. */
    uint64_t compacted_stamp;
    struct seen_witness compaction;
    raft_term term;
    uint64_t term_ns;
};

struct seen_member {
    struct seen_cluster *cluster; /* Of its last reply. */
    uint32_t incarnation;
    int64_t revision; /* The newest that this incarnation reported. */
    struct seen_witness reply;
    uint64_t stamp;
    raft_id id;                   /* In the headers of its key-value replies; RAFT_NONE before the first. */
    raft_term term;               /* The highest in those, */
    uint64_t term_stamp;          /* and when it was first seen. */
    enum base_status final_error; /* The last one since the final reads began. */
};

struct seen_client {
    char name[64];
    uint64_t members; /* Bit n - 1 for each member n that has received a request from it. */
};

/* Of a store without revisions. */
struct seen_backup {
    uint64_t digest;
    uint64_t began_stamp;
};

struct seen_proxy {
    uint32_t client;
    uint32_t member;
    uint16_t port;
    char host[16];
    char program[64]; /* The name of the application or tool, which may run on a member's machine. */
    bool has_ended;
};

/* Keys that an unobserved client may write. */
struct seen_scope {
    struct base_bytes key; /* Both borrowed from the set of keys. */
    struct base_bytes range_end;
    uint64_t stamp;
};

/* One attempt of a call. */
struct seen_request {
    uint64_t key; /* In check_clients.pending. */
    uint64_t stamp;
    uint64_t sent_ns;
    uint64_t returned_ns; /* 0 until the reply arrives. */
    bool is_rejected;
    uint64_t connection;
    uint32_t client;
    uint32_t member;
    uint32_t
        asked_member; /* Only for check_registers_reply: it may have redirected the client to `member`. */
    uint32_t incarnation;
    uint32_t generation;
    bool is_proxied; /* It has no `write`: the proxy's own request is the author of its changes. */
    struct check_promise promise; /* For the lease that it names, when it was sent, */
    struct seen_witness renewal;  /* and the reply that had acknowledged it. */
    uint64_t refreshed_ns;        /* Of that lease, before this request. */
    struct seen_write *write;
    struct wire_message *message; /* Owned. */
};

/* A version, or a reply, to check again once more outcomes are known. */
struct seen_recheck {
    struct seen_recheck *next;
    uint64_t due_ns;
    uint32_t attempts;
    struct seen_cluster *cluster;
    struct seen_key *key; /* NULL for a reply. */
    int64_t revision;
    struct seen_request request;
    struct wire_message *reply; /* Owned. */
    size_t size_bytes;
    bool is_unsettled; /* A reply that the ledger still waits for. */
};

/* The progress of replicas.c. */
struct seen_replicas {
    uint64_t read;        /* The members that have returned every key by themselves. */
    bool has_differed;    /* Final reads have disagreed since, so all must be read again. */
    struct seen_key *key; /* Of the read in flight; NULL if there is none. */
    uint32_t member;
    uint32_t attempts;
    bool had_help; /* Another member has taken part in it. */
    bool is_answered;
};

struct seen_initial {
    struct seen_key *key;
    struct seen_version version;
};

/* The page of the store that the final reads last asked a member for. */
struct seen_page {
    const struct seen_key *first; /* NULL: from the start of the store. */
    const struct seen_key *end;   /* NULL: to its end. */
    bool is_keys_only;
};

/* A linearizable request that has succeeded. */
struct seen_service {
    uint64_t sent_ns, returned_ns;
};

struct seen_lease_turn {
    uint64_t time_ns;
    int64_t lease;
};

struct seen_lease_reads {
    CHECK_LIST(struct seen_lease_turn) turns;
    uint64_t latency_ns;      /* Of the last that succeeded; 0 before the first. */
    uint64_t spent_until_ns;  /* The budget has been used up to this time. */
    uint64_t service_look_ns; /* When to look for the end of a fault. */
};

/* A key that a read has found. */
struct seen_leased_key {
    struct base_bytes key;
    int64_t lease; /* 0 if it has none. */
    bool may_lag;  /* The read is not linearizable. */
};

enum { SEEN_TEXTS = 24, SEEN_TEXT_BYTES = 200 };

struct check_clients {
    struct check_permissions *permissions; /* NULL until it is needed. */
    struct check *check;
    uint64_t now;
    uint64_t stamp;
    uint64_t role_changed_ns; /* On any member. */
    uint64_t elected_ns;
    raft_term leader_term; /* Of the latest election; 0 if no member has reported one. */
    bool has_revisions;
    struct base_map keys;
    int64_t initial_revision; /* 0 if clusters start empty. */
    CHECK_LIST(struct seen_initial) initial;
    CHECK_LIST(struct seen_cluster *) clusters;
    struct seen_member members[RAFT_MEMBERS_MAX + 1];

    struct check_table pending; /* To slots of `requests`. */
    CHECK_LIST(struct seen_request) requests;
    uint64_t sweep_ns;
    struct check_table expired;          /* The key-value requests that were pending for too long. */
    struct check_table dropped_renewals; /* Likewise the renewals, each with the slot of its lease. */
    CHECK_LIST(struct seen_write *) writes;
    struct seen_intents range_deletes;
    int64_t compaction_requested;             /* The highest, */
    int64_t compaction_second;                /* and the highest of all other requests. */
    uint64_t retained_ns, retained_revisions; /* By automatic compaction; 0 if no member has that kind. */
    struct seen_recheck *rechecks, *last_recheck;
    size_t recheck_bytes;

    CHECK_LIST(struct seen_client) observed;
    CHECK_LIST(struct seen_proxy) proxies;
    CHECK_LIST(struct seen_service_call) service_calls;

    struct {
        uint32_t generation;
        int64_t change_count; /* The writes and revocations that were sent since it began. */
    } heir;
    uint32_t backup_generation; /* The one that was asked for a backup, */
    bool has_backup;            /* if any was, */
    bool has_mixed_backups;     /* unless several were. */
    bool has_late_backup;       /* One followed a permitted loss of data. */

    char evidence[160];        /* See check_unobserved_because. */
    uint64_t unobserved_from;  /* The stamp from which gaps may hold anything; UINT64_MAX if never. */
    uint64_t unobserved_until; /* When the last unobserved client ended; UINT64_MAX while one runs. */
    uint32_t unobserved_count;
    CHECK_LIST(struct seen_scope) scopes; /* Of unobserved clients whose keys are known. */
    bool has_unobserved_revisions;        /* Any unobserved client may have added some. */
    bool
        has_read_own_write; /* A read was compared with a write of the scenario, in a store without revisions. */
    bool has_unobserved_membership;
    bool has_unobserved_compactions;

    struct check_table value_table; /* From digests to slots of `values`. */
    CHECK_LIST(struct base_bytes) values;
    size_t value_bytes;

    CHECK_LIST(struct seen_change) changes;
    CHECK_LIST(struct seen_listing) listings;
    struct seen_final_lists *final_lists;

    uint64_t write_count;        /* Attempts, */
    uint64_t acknowledged_count; /* and those that succeeded. */

    struct check_table lease_table;
    CHECK_LIST(struct seen_lease) leases;
    uint64_t grant_count;
    uint64_t unnamed_grant_count; /* Those that may have made a lease whose id no client knows. */
    uint64_t initial_lease_count; /* Leases that the store had at the start. */
    uint64_t leases_retired_ns;   /* See lease_queue.h. */
    int64_t lease_margin_ns;
    struct check_lease_host lease_host;
    struct seen_lease_reads lease_reads;
    CHECK_LIST(struct seen_service) services; /* Ascending; only since the first grant. */
    CHECK_LIST(uint64_t) transfers_ns;        /* When clients asked to transfer the leadership. */
    bool is_lease_held_up;

    struct check_table watch_table;
    CHECK_LIST(struct seen_watch) watches;
    uint32_t closed_watch_count;
    uint64_t negative_watch_ns[RAFT_MEMBERS_MAX + 1]; /* By member: the last watch from revision -1. */
    struct check_table transient_events; /* Delivered, but their transaction may have undone them. */

    CHECK_LIST(struct seen_access) accesses; /* Only for stores without revisions. */
    const struct seen_cluster *register_cluster;
    CHECK_LIST(struct seen_backup) backups;
    uint64_t
        restored_stamp; /* When the backup began from which this generation was restored; 0 if unknown. */
    uint32_t restored_generation;
    uint32_t accesses_checked;
    uint64_t searched_stamp; /* Of the last search with full effort. */

    uint64_t final_stamp; /* When the final reads began; UINT64_MAX before. */
    uint64_t final_ns;
    uint64_t proxy_ready_ns; /* As in struct check_final_reader. */
    uint64_t final_members;  /* The members that have answered them. */
    uint64_t final_sampled;  /* The members that were last asked for only one of several keys. */
    uint64_t
        final_performers; /* The members that have answered such a read themselves, and did not pass it on. */
    uint64_t final_learners;
    uint64_t final_paging; /* Those that have yet to return their last page. */
    uint64_t final_asked;  /* Those with a page in flight. */
    struct seen_page final_pages[RAFT_MEMBERS_MAX + 1];
    uint64_t final_refusers; /* Learners that accept no token and cannot issue one. */
    bool needs_final_round;
    struct seen_replicas replicas;
    char final_reason[200]; /* Why the run is not judged. */

    char texts[SEEN_TEXTS][SEEN_TEXT_BYTES];
    uint32_t text;
};

static inline bool check_state_is_certain(const struct seen_state *state)
{
    return !state->may_be_put && !state->may_be_deleted && !state->may_be_expired;
}

static inline bool check_clients_see_all(const struct check_clients *clients)
{
    return clients->unobserved_from == UINT64_MAX;
}

static inline bool check_client_is_observed(uint32_t client)
{
    return client >= CHECK_FIRST_OBSERVED_CLIENT;
}

#define CHECK_STORE_CHECKERS                                                                                 \
    (CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE) | CHECK_BIT(WATCH) | CHECK_BIT(LEASE))

/* traffic.c */
struct check_clients *check_clients_new(struct check *check);
void check_clients_free(struct check_clients *clients);
/* Advances time and stamp. Returns NULL if there is nothing to check any more. */
struct check_clients *check_clients_enter(struct check *check, uint64_t now);
void check_clients_end(struct check *check, uint64_t now);
void check_clients_last_pass(struct check *check);
/* Enters a key-value reply in the ledger, once the rules of `history` were applied to it. */
void check_clients_settle(struct check_clients *clients);
struct wire_message *check_message_copy(const struct wire_message *message);

/* unobserved.c */
/* The stamp from which a gap may hold any change of this key; UINT64_MAX if never. */
uint64_t check_unobserved_from(const struct check_clients *clients, const struct seen_key *key);
/* Whether the range may have keys that no client has named. */
bool check_unobserved_in(const struct check_clients *clients, struct base_bytes key,
                         struct base_bytes range_end);
/* Sets `unobserved_from` of a new key. */
void check_unobserved_mark(const struct check_clients *clients, struct seen_key *key);

/* inheritance.c */
/* Before each observation. */
void check_inheritance_review(struct check_clients *clients);
void check_inherit_lease(struct check_clients *clients, const struct seen_cluster *child, int64_t id);
void check_inheritance_sent(struct check_clients *clients, const struct seen_request *request);
/* The reply follows a permitted loss of data. `cluster` may be NULL. */
void check_inheritance_unchecked(struct check_clients *clients, struct seen_cluster *cluster,
                                 const struct seen_request *request, const struct wire_response *response);
/* Before the other checkers see the reply. */
void check_inheritance_replied(struct check_clients *clients, struct seen_cluster *cluster,
                               const struct seen_request *request, const struct wire_response *response);

/* initial_store.c */
void check_initial_apply(struct check_clients *clients, struct seen_cluster *cluster);

/* final_reads.c */
struct check_final_reader;
void check_final_next_pages(struct check_clients *clients, const struct check_final_reader *reader);

/* retention.c */
void check_compaction_requested(struct check_clients *clients, int64_t revision);
/* Whether only one request can have compacted up to this revision. */
bool check_compaction_is_new(struct check_clients *clients, const struct seen_cluster *cluster,
                             int64_t revision);
/* A reply implies that this revision was compacted. Returns whether nothing can have done that. */
bool check_revision_is_kept(struct check_clients *clients, const struct seen_cluster *cluster,
                            int64_t revision);

/* other_clients.c */
/* 0 if the client talks to the member itself. */
uint16_t check_proxy_port(const struct check_clients *clients, uint32_t client, uint32_t member);
/* NULL if the client reaches that member directly. */
bool check_passes_through(const struct check_clients *clients, uint32_t client, uint32_t member,
                          const char *program);
/* The members that the client's proxy has sent requests to; 0 if it has sent none, or there is no proxy. */
uint64_t check_proxy_members(const struct check_clients *clients, uint32_t client, uint32_t member);
/* A proxy has answered a serializable request at `revision`. */
void check_proxy_cache(struct check_clients *clients, const struct seen_cluster *cluster,
                       const struct seen_request *request, int64_t revision);
const char *check_text_client(struct check_clients *clients, uint32_t client);
/* "on m1", or "through the proxy on m1:23790". */
const char *check_text_place(struct check_clients *clients, uint32_t client, uint32_t member);

/* services.c */
void check_services_inherit(struct check_clients *clients, const struct seen_cluster *child);
void check_services_see_write(struct check_clients *clients, const struct seen_write *write);
/* The request has a `write`, whose outcome is now known. */
void check_services_see_reply(struct check_clients *clients, const struct seen_request *request,
                              const struct wire_response *response);
void check_services_see_version(struct check_clients *clients, struct seen_cluster *cluster,
                                struct seen_key *key, const struct seen_version *version);

/* values.c */
/* Like check_seen_value, and keeps a long value for messages while there is room. */
struct seen_value check_value_keep(struct check_clients *clients, struct base_bytes value);
/* "; the values first differ at byte N ...", or "" if their first bytes already show that. */
const char *check_text_difference(struct check_clients *clients, const struct seen_value *a,
                                  const struct seen_value *b);
void check_values_free(struct check_clients *clients);

/* members.c */
void check_members_sent(struct check_clients *clients, const struct seen_request *request);
/* The outcome is known. `cluster` is NULL if it cannot be checked. */
void check_members_replied(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_request *request, const struct wire_response *response);
/* Whether the final reads must fetch the member lists. */
bool check_members_are_changed(const struct check_clients *clients);
void check_members_release(struct check_clients *clients);

/* recheck.c */
void check_recheck_version(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                           int64_t revision);
/* Takes over the request's message and write. */
void check_recheck_reply(struct check_clients *clients, struct seen_cluster *cluster,
                         struct seen_request *request, const struct wire_message *reply);
void check_rechecks_run(struct check_clients *clients, bool is_last);
/* Checks each once more, ahead of its time. */
void check_rechecks_hasten(struct check_clients *clients);
void check_rechecks_release(struct check_clients *clients);

/* report.c. Texts are valid for one message. */
/* Records a limit on those of `checkers` that use client traffic. */
void check_clients_limit(struct check_clients *clients, uint64_t checkers, const char *text);
/* Starts a finding at the present time, with the operand `member`. */
struct check_finding *check_clients_finding(struct check_clients *clients, enum check_judge checker,
                                            uint32_t member, const char *rule);
/* Reports it under its checker, or if that is off, under one of `others`, whose property is violated too. */
void check_clients_submit(struct check_clients *clients, struct check_finding *take_finding, uint64_t others);
void check_clients_arm(struct check_clients *clients, enum check_judge checker);
const char *check_text(struct check_clients *clients, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
const char *check_text_key(struct check_clients *clients, struct base_bytes key);
const char *check_text_value(struct check_clients *clients, const struct seen_value *value);
const char *check_text_version(struct check_clients *clients, const struct seen_version *version);
const char *check_text_witness(struct check_clients *clients, struct seen_witness witness);
const char *check_text_operation(struct check_clients *clients, const struct wire_request *sent);
const char *check_text_request(struct check_clients *clients, const struct seen_request *request);

/* keys.c */
struct seen_range {
    struct base_map_cursor cursor; /* Creating a key invalidates it. */
    struct base_bytes key;
    struct base_bytes end;
};
struct seen_value check_seen_value(struct base_bytes value);
/* What a plain comparison expects; not `is_known` for an absent key. */
struct seen_value check_seen_expected(const struct kv_compare *compare);
struct seen_key *check_seen_key(struct check_clients *clients, struct base_bytes name);
struct seen_range check_seen_range(const struct check_clients *clients, struct base_bytes key,
                                   struct base_bytes end);
struct seen_range check_seen_all(const struct check_clients *clients);
struct seen_key *check_seen_next(struct seen_range *range);
void check_seen_keys_release(struct check_clients *clients);

/* writes.c */
/* NULL if the operation cannot write. */
struct seen_write *check_write_new(struct check_clients *clients, const struct kv_op *op);
/* Its effects are known, or it had none. Accepts NULL. */
void check_write_free(struct check_clients *clients, struct seen_write *write);
/* Iterates over the intents that cover `key`; `*slot` starts at 0. */
const struct seen_intent *check_intent_next(const struct check_clients *clients, const struct seen_key *key,
                                            uint32_t *slot);

/* revisions.c */
struct seen_cluster *check_seen_cluster(struct check_clients *clients, uint64_t id, uint32_t generation);
void check_seen_clusters_release(struct check_clients *clients);
/* NULL outside (base, newest]. */
struct seen_revision *check_revision_at(const struct seen_cluster *cluster, int64_t revision);
/* The newest revision that any client had seen before `stamp`; 0 if that is forgotten. */
int64_t check_revision_before(const struct seen_cluster *cluster, uint64_t stamp);
/* The newest gap at or below `revision`; 0 if none. */
int64_t check_revision_gap(const struct seen_cluster *cluster, int64_t revision);
/* The highest revision that the cluster can have reached; INT64_MAX with an unobserved client. */
int64_t check_revision_limit(const struct check_clients *clients, const struct seen_cluster *cluster);
void check_revision_seen(struct check_clients *clients, struct seen_cluster *cluster, int64_t revision,
                         struct seen_witness reply);
void check_revision_assign(struct seen_cluster *cluster, int64_t revision, struct seen_write *write);
/* Acknowledged revisions that restored and forced clusters lack. */
int64_t check_revisions_lost(const struct check_clients *clients);

/* errors.c */
/* What the operations of a request rely on, in any branch. */
struct seen_needs {
    int64_t oldest, newest; /* Of the revisions that it reads; 0 if it names none. */
    int64_t lease;
    bool has_several_leases;
    bool has_key; /* A put keeps the value or lease of its key. */
};
struct seen_needs check_needs_of(const struct kv_op *op);
void check_error(struct check_clients *clients, const struct seen_cluster *cluster,
                 const struct seen_request *request, enum base_status status);

/* headers.c */
void check_header(struct check_clients *clients, const struct seen_cluster *cluster,
                  const struct seen_request *request, const struct wire_response *response);

/* order.c */
bool check_is_linearizable(const struct wire_request *request);
void check_member_order(struct check_clients *clients, const struct seen_request *request, int64_t revision);
/* The request has read at this revision. */
void check_not_compacted(struct check_clients *clients, const struct seen_cluster *cluster,
                         const struct seen_request *request, int64_t revision);
/* Checks a successful reply's revision against real time. `is_writer`: the request changed a key. */
void check_order_reply(struct check_clients *clients, struct seen_cluster *cluster,
                       const struct seen_request *request, int64_t revision, bool is_writer);
void check_order_rejection(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, enum base_status status);

/* versions.c */
struct seen_state check_version_at(const struct check_clients *clients, const struct seen_cluster *cluster,
                                   struct seen_key *key, int64_t revision);
struct seen_version check_version_of(const struct kv_record *record, int64_t until,
                                     struct seen_witness witness);
/* A version of 0 means "unknown" to the other rules, so it needs one of its own. */
bool check_record_is_consistent(const struct kv_record *record);
struct seen_version check_version_absent(int64_t revision, bool is_change, struct seen_witness witness);
/* Whether `revision` can belong to a transaction that both put and deleted the key. */
bool check_version_may_be_rewritten(const struct check_clients *clients, const struct seen_cluster *cluster,
                                    struct seen_key *key, int64_t revision);
/* For two versions whose revisions overlap. */
bool check_versions_agree(const struct seen_version *a, const struct seen_version *b);
/* Reports that `found` cannot be true together with `known`. */
void check_version_conflict(struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_key *key, const struct seen_version *found,
                            const struct seen_version *known, const char *detail);
/* Adds a fact, and reports any fact that contradicts it. */
void check_version_learn(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                         struct seen_version version);
/* Checks that the version at `revision` can follow its predecessor. False if that is still undecided. */
bool check_version_explain(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                           int64_t revision);
/* Gives the key its first version in a new cluster. */
void check_version_inherit(const struct seen_cluster *cluster, struct seen_key *key,
                           struct seen_version version);
void check_versions_trim(struct check_clients *clients, struct seen_cluster *cluster, int64_t base);

/* gaps.c */
void check_gaps_audit(struct check_clients *clients);

/* replies.c */
/* The number of keys that the operation changed; -1 if the result does not have the request's shape. */
int64_t check_reply_changes(const struct kv_op *op, const struct kv_result *result);
/* Checks the contents of a key-value reply. False if part of it is still undecided. */
bool check_reply_contents(struct check_clients *clients, struct seen_cluster *cluster,
                          struct seen_request *request, const struct wire_response *response);

/* leases.c */
void check_leases_untrack(struct check_clients *clients, int64_t id);
/* Whether the lease must still exist when the grace period of the final reads ends. */
bool check_leases_outlasts(struct check_clients *clients, int64_t id);
/* The cluster in which the lease that had this id at `stamp` must still exist; NULL if it may have ended. */
const struct seen_cluster *check_leases_lives_in(struct check_clients *clients, int64_t id, uint64_t stamp);
void check_leases_renewal_sent(struct check_clients *clients, int64_t id);
/* A renewal can wait behind others on its stream for longer than requests are kept, and still extend its lease. */
void check_leases_renewal_dropped(struct check_clients *clients, const struct seen_request *request);
void check_leases_late_reply(struct check_clients *clients, uint64_t key,
                             const struct wire_response *response);
void check_leases_sent(struct check_clients *clients, struct seen_request *request);
void check_leases_replied(struct check_clients *clients, struct seen_cluster *cluster,
                          const struct seen_request *request, const struct wire_response *response);
/* Only the end of the lease explains why `key` is absent at `revision` (0 without revisions). */
void check_leases_key_gone(struct check_clients *clients, struct seen_cluster *cluster, int64_t id,
                           struct seen_key *key, int64_t revision, struct seen_witness reply);
void check_leases_key_present(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_key *key, const struct seen_version *version);

/* lease_keys.c */
void check_leases_key_found(struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_request *request, struct seen_leased_key found);
/* A current read has not found a register whose `left_lease` is set. */
void check_leases_detached_key_gone(struct check_clients *clients, const struct seen_cluster *cluster,
                                    const struct seen_request *request, const struct seen_key *key);

/* watches.c */
struct check_final_reader;
void check_watches_sent(struct check_clients *clients, const struct seen_request *request);
/* A learner serves no watch, so the watch has no connection until its client asks another member. */
void check_watches_refused_by_learner(struct check_clients *clients, const struct seen_request *request);
void check_watches_replied(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, const struct wire_response *response);
/* A member has canceled the watch that this request created, and gave no reason. */
void check_watches_canceled(struct check_clients *clients, uint64_t request_key);
/* A change became known only now, so no watch has delivered it. */
void check_watches_changed(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_key *key, const struct seen_version *version);
/* The same for a change that is only known to lie in [earliest, latest]. */
void check_watches_unseen(struct check_clients *clients, const struct seen_cluster *cluster,
                          const struct seen_key *key, bool is_delete, int64_t earliest, int64_t latest);
/* Whether a watch lags. With `may_send`, tests the connection of each that does. */
bool check_watches_probe(struct check_clients *clients, const struct check_final_reader *reader,
                         bool may_send);

/* replicas.c */
/* A final read has returned this value. Returns whether it came from the member's own copy. */
bool check_replicas_note(struct check_clients *clients, const struct seen_request *request,
                         struct seen_key *key, struct seen_value value);
/* Whether the copies that were read differ. `usual` has the most frequent value. */
bool check_replicas_differ(const struct seen_key *key, struct seen_copy *rare, struct seen_copy *usual);
uint64_t check_replicas_unread(const struct check_clients *clients, const struct check_final_reader *reader);
/* Whether a later round may reach one of those members. */
bool check_replicas_may_join(const struct check_clients *clients, uint64_t unread);
void check_replicas_report(struct check_clients *clients, uint64_t unread);

/* registers.c */
void check_registers_reply(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, const struct kv_result *result);
/* Searches for a linearization of the accesses so far. */
void check_registers_search(struct check_clients *clients, bool is_last);
/* The same for `history` alone, with full effort, unless nothing has happened since the last. */
void check_registers_last_pass(struct check_clients *clients);
/* Searches one last time, and discards the accesses. */
void check_registers_forget(struct check_clients *clients);
/* Whether the final reads lack a write that a store with stale reads still has time to show. */
bool check_registers_may_lag(struct check_clients *clients, uint64_t now);

/* refusals.c: checks that an error fits the request that it answers. */
/* For every reply, also one whose outcome is unknown. */
void check_refusal_has_reason(struct check_clients *clients, const struct seen_request *request,
                              enum base_status status);
/* In errors.c. `why` completes the sentence "the request failed with this error, but". */
void check_report_unfounded(struct check_clients *clients, const struct seen_request *request,
                            enum base_status status, const char *why);

#endif
