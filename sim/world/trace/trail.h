/* The trail of a write: where its value was found in the members' traffic and on their disks. A trail also has
 * what the members said: their unusual log lines, and their last messages.
 *
 * A sink passes a trail with a finding to sim_details_ask. sim/servers/server/trail fills it during the rerun, and
 * sim/campaign/timeline/trail_rows.c puts it into words. A trail has only what was found. Compression and encryption
 * hide a value, so the lack of a fact proves nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_TRAIL_H
#define SIM_WORLD_TRACE_TRAIL_H

#include "sim/world/options.h"

enum {
    SIM_LABEL_BYTES = 168, /* For a message's label or a path, with its terminator. */
    SIM_TRAIL_WRITES_MAX = 4,
    SIM_TRAIL_FACTS_MAX = 128,
    SIM_TRAIL_STALLS_MAX = 2,
    SIM_TRAIL_LINES_MAX = 8,
    SIM_TRAIL_LINE_BYTES = 320,
    SIM_TRAIL_MESSAGES_MAX = 4,
    SIM_TRAIL_STATEMENTS_MAX = 20,
    SIM_STATEMENT_BYTES = 480
};

/* The state of a member's most durable copy, in ascending order. */
enum sim_copy_state { SIM_COPY_NONE, SIM_COPY_UNSYNCED, SIM_COPY_NAME_UNSYNCED, SIM_COPY_SYNCED };

enum sim_fact_kind {
    SIM_FACT_RECEIVED,
    SIM_FACT_UNDELIVERED, /* Neither this message nor another with the value was seen to reach the peer. */
    SIM_FACT_REPLIED,     /* What the receiver next sent to the sender. */
    SIM_FACT_ACKNOWLEDGED,
    SIM_FACT_NOT_SERVED, /* The member had a copy throughout a read of the witness, which returned something else. */
    /* The other kinds concern the member's disk, and their text is a path. */
    SIM_FACT_WRITTEN,
    SIM_FACT_SYNCED,
    SIM_FACT_WRITTEN_BACK,
    SIM_FACT_SYNC_FAILED, /* Or the disk ignored the sync. */
    SIM_FACT_OVERWRITTEN,
    SIM_FACT_TRUNCATED,
    SIM_FACT_REPLACED,
    SIM_FACT_REMOVED,
    SIM_FACT_DATA_LOST, /* In a power loss, as are the next two. */
    SIM_FACT_NAME_LOST,
    SIM_FACT_SURVIVED,
    SIM_FACT_MISSING /* For another reason, such as a wipe. */
};

struct sim_fact {
    enum sim_fact_kind kind;
    uint64_t time_ns;
    uint64_t event; /* The number of the last event before it. */
    uint32_t member;
    uint32_t peer;
    enum sim_copy_state state;  /* After a fact about the disk. */
    char text[SIM_LABEL_BYTES]; /* Empty for a message that is not readable. */
};

struct sim_followed_write {
    char value[32]; /* Its start, for people. */
    uint64_t sent_ns;
    uint64_t event;
    uint32_t client;
    bool is_delete;
    bool is_searchable; /* Otherwise the facts are only messages that have both its key and its value. */
    uint64_t
        abandoned_ns; /* When the search had to end, because of a similar write or too many facts; else 0. */
    uint8_t acknowledged_states[SIM_MEMBERS_MAX + 1]; /* enum sim_copy_state */
    uint32_t acknowledged_member_count;
    struct sim_fact facts[SIM_TRAIL_FACTS_MAX];
    uint32_t fact_count;
};

/* An open TCP connection whose data has waited for seconds at the end of the run, although its link is not cut. */
struct sim_stalled_connection {
    uint64_t sent_ns;
    uint64_t event;
    uint32_t from;
    uint32_t to;
    uint16_t port;        /* The listening port. */
    bool has_alternative; /* Another connection between those machines, to that port, has worked since. */
};

/* Log lines that differ only in numbers, keys and values. */
struct sim_unusual_line {
    char text[SIM_TRAIL_LINE_BYTES]; /* One of them, */
    uint64_t time_ns;                /* with its time, event and member. */
    uint64_t event;
    uint32_t member;
    uint64_t members; /* A bit for each that has printed one. */
    uint64_t count;
    uint64_t first_ns;
    uint64_t last_ns;
};

/* The last that arrived from one member at another. */
struct sim_last_message {
    char label[SIM_LABEL_BYTES]; /* Empty if it is not readable. */
    uint64_t size;
    uint64_t time_ns;
    uint64_t event;
    uint32_t from;
    uint32_t to;
    uint64_t count; /* So many in a row had this label and size. */
};

/* A row that a driver has worded: a message that proves a cause, or where a member stands. */
struct sim_statement {
    uint64_t time_ns;
    uint64_t event;
    uint32_t member;
    char text[SIM_STATEMENT_BYTES];
};

/* A cause rests on the member's first end after one time, and on its last start up to another. */
struct sim_cited_restart {
    uint32_t member;
    uint64_t after_ns;
    uint64_t before_ns; /* 0 if it rests on none. */
};

struct check_finding;

struct sim_trail {
    struct check_finding *finding;
    struct sim_followed_write writes[SIM_TRAIL_WRITES_MAX]; /* A ring. */
    uint32_t write_count;
    struct sim_stalled_connection stalls[SIM_TRAIL_STALLS_MAX];
    uint32_t stall_count;
    struct sim_unusual_line lines[SIM_TRAIL_LINES_MAX];
    uint32_t line_count;
    uint32_t omitted_line_count;
    struct sim_last_message messages[SIM_TRAIL_MESSAGES_MAX];
    uint32_t message_count;
    struct sim_statement statements[SIM_TRAIL_STATEMENTS_MAX];
    uint32_t statement_count;
    struct sim_cited_restart restart;
    bool has_proof; /* The statements explain the finding, so the ways of its writes would only distract. */
};

/* Adds a statement, if there is room. */
void sim_trail_state(struct sim_trail *trail, uint32_t member, uint64_t time_ns, uint64_t event,
                     const char *format, ...) __attribute__((format(printf, 5, 6)));

static inline bool sim_trail_has_quotes(const struct sim_trail *trail)
{
    return trail && trail->line_count + trail->message_count + trail->statement_count > 0;
}

#endif
