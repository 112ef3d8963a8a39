/* What the observer knows about one run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_RAFT_STATE_H
#define SIM_SERVERS_DRIVERS_RAFT_STATE_H

#include "sim/servers/drivers/raft/learn.h"
#include "sim/servers/drivers/raft/observer.h"
#include "sim/servers/drivers/raft/reader.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/servers/server/trail/pattern.h"

enum { DRIVER_ANSWERS_MAX = 64 };

/* The last bytes that a member has sent to a client. */
struct driver_answer {
    uint32_t client;
    uint64_t time_ns;
    uint64_t event;
};

/* Consecutive messages to one peer that could not be read. */
struct driver_gap {
    bool is_open;
    uint64_t connection;
    uint64_t since_ns;
};

struct driver_unread {
    uint64_t count;
    uint64_t message_count; /* With those that were read. */
    bool has_lasted;        /* A gap was longer than an election timeout. */
    char example[200];
};

/* See storage.c. */
struct driver_storage {
    uint64_t sync_count, failed_sync_count; /* As the rules know them. */
    bool has_unwritten_cache;               /* A sync has failed since the last power loss, */
    bool has_inherited_cache;               /* and before this process started. */

    struct rules_place promised; /* The last entry that it has acknowledged, or committed as leader. */
    uint64_t count_before_entries;
    bool is_synced;        /* It had synced all of its writes by then. */
    struct sim_disk *disk; /* The file that it syncs for entries, as it was then; NULL if unknown. */
    char name[256];
    struct server_file_state file;
};

struct driver_observed_member {
    uint32_t started_moment; /* The start of this incarnation; 0 before the first. */
    uint64_t started_ns;
    uint32_t outside_change_count; /* The node's count at that start. */
    bool has_lost_power;           /* At its last end, */
    bool has_lost_unsynced;        /* and whether it had unsynced data then. */
    uint32_t snapshot_count;
    struct check_shown_status shown; /* As the last details have told it. */
    uint64_t
        connections[SIM_MEMBERS_MAX + 1]; /* The open one on which it last sent each peer a request; or 0. */
    uint64_t addressed;                   /* A bit for each peer that it has ever sent a request of Raft. */
    struct driver_storage storage;
    struct driver_gap gaps[SIM_MEMBERS_MAX + 1];
    struct driver_answer answers[DRIVER_ANSWERS_MAX];
};

/* Why the run's latest violation has happened. */
struct driver_diagnosis {
    bool is_made;
    bool has_cause;
    bool is_sure;
    struct check_breach cause;
};

struct driver_observer {
    struct driver_run *run;
    struct check_shown_options options;
    struct server_traffic *traffic;
    struct driver_reader *reader;
    struct driver_calls *calls;
    struct base_buffer content; /* The bytes of one entry. */
    char *label;                /* Where the current piece's messages are put into words; may be NULL. */
    bool has_entry_label;
    struct driver_diagnosis diagnosis;
    const struct server_piece *piece; /* While it is decoded. */
    struct driver_unread unread;
    bool has_term_zero;
    struct driver_observed_member members[SIM_MEMBERS_MAX + 1];
};

/* --- observer.c --- */

/* The rules of the run, at its present time. */
struct check_rules *driver_rules_of(const struct driver_observer *observer);
struct check_stamp driver_stamp(const struct driver_observer *observer, uint32_t member);

/* --- conclusion.c --- */

/* Gives the run's violation its cause. The context is the observer. */
void driver_raft_diagnose(void *context);

/* --- unread.c --- */

void driver_count_message(struct driver_observer *observer, const struct server_peer_message *message,
                          bool is_read);
void driver_count_forgotten_datagram(struct driver_observer *observer);
/* Whether so much was unreadable that a pass would mean little. */
bool driver_rules_are_blind(const struct driver_observer *observer);

/* --- details.c --- */

/* Tells a sink that wants details how the member's role and log have changed. */
void driver_show_status(struct driver_observer *observer, uint32_t member);
/* Puts the message into the observer's label, if it has one. `decoded` may be NULL. */
void driver_add_label(struct driver_observer *observer, const struct check_sighting *message,
                      const struct server_decoded *decoded);

/* --- writes.c --- */

struct driver_writes;

struct driver_write {
    struct check_shown_write shown;
    uint64_t key_hash;
    uint64_t value_hash;
    uint8_t value[SERVER_PATTERN_VALUE_BYTES]; /* The value's start, as it is sent. */
    uint32_t value_size;
    uint64_t value_pairs; /* See `pairs_of` in writes.c. */
};

/* With `has_plain_values`, no encoding of a value is searched for. */
struct driver_writes *driver_writes_new(bool has_plain_values);
void driver_writes_free(struct driver_writes *writes);
/* Notes an attempt. The result lives as long as `writes`, and is NULL once there are too many. */
struct driver_write *driver_writes_begin(struct driver_writes *writes, struct base_bytes key,
                                         struct base_bytes value, uint64_t cluster_id);
/* Returns NULL if no client has tried that. */
struct driver_write *driver_writes_find(const struct driver_writes *writes, struct base_bytes key,
                                        struct base_bytes value);
/* Another request has these bytes, so an entry that has them need not be of a write that they contain. */
void driver_writes_see_operand(struct driver_writes *writes, struct base_bytes operand);
void driver_writes_see_encoding(struct driver_writes *writes, struct base_bytes value,
                                struct base_bytes sent_value);
/* Looks for values in an entry that `append` carries. If an earlier message had another write there, returns it. */
const struct check_sighting *driver_writes_see_entry(struct driver_writes *writes, uint64_t cluster_id,
                                                     const struct check_sighting *append,
                                                     struct rules_place entry, struct base_bytes content);
/* Returns the first write that was found in that entry, or NULL. */
const struct check_shown_write *driver_writes_in_entry(const struct driver_writes *writes,
                                                       uint64_t cluster_id, struct rules_place entry);
/* A key or value as a cause shows it. */
void driver_quote(struct base_bytes bytes, char out[CHECK_QUOTE_BYTES]);

/* --- calls.c --- */

/* One attempt of a client. */
struct driver_attempt {
    struct check_shown_call shown;
    struct driver_write *write; /* What it writes, or has read; may be NULL. */
    uint64_t key_hash;
    uint64_t made_ns; /* When its client made the request. */
    uint64_t ended_ns;
    uint32_t client;
    bool is_read;
    bool has_succeeded;
    bool is_checked; /* The answering member is known for certain. */
};

struct driver_calls {
    struct driver_writes *writes;
    struct driver_attempt *items; /* A ring, by id. */
    uint32_t capacity;
    uint64_t count;
    char recent_keys[16][CHECK_QUOTE_BYTES]; /* A ring, likewise. */
};

struct driver_calls *driver_calls_new(bool has_plain_values);
void driver_calls_free(struct driver_calls *calls);
/* Returns NULL if the call is too long ago. */
struct driver_attempt *driver_attempt_of(const struct driver_calls *calls, uint64_t id);
/* Whether a path ends with the key of a recent request, which a member is then forwarding. */
bool driver_calls_name_route(const struct driver_calls *calls, const char *route);

enum { DRIVER_WITNESS_MAX = 16 };

struct driver_witness {
    const struct check_shown_call *reads[DRIVER_WITNESS_MAX];
    const struct check_shown_write *writes[2 * DRIVER_WITNESS_MAX];
};

/* Fills in the reads and writes of `out`, which borrows `storage`. */
void driver_calls_find_witness(const struct driver_calls *calls, const struct check_finding *finding,
                               struct driver_witness *storage, struct check_shown_failure *out);

/* --- storage.c --- */

/* Call it before each message that the member sends or receives, so that the rules know their order. */
void driver_storage_see_syncs(struct driver_observer *observer, uint32_t member);
/* Entries have reached the member. */
void driver_storage_see_entries(struct driver_observer *observer, uint32_t member);
/* The member has acknowledged this entry, or committed it as leader. */
void driver_storage_see_promise(struct driver_observer *observer, uint32_t member, struct rules_place entry);
/* Completes `start`. */
void driver_storage_see_start(struct driver_observer *observer, uint32_t number,
                              struct check_shown_start *start);

#endif
