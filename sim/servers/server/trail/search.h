/* The state of the search for a finding's writes, which the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TRAIL_SEARCH_H
#define SIM_SERVERS_SERVER_TRAIL_SEARCH_H

#include "sim/check/finding/finding.h"
#include "sim/servers/server/peers/traffic.h"
#include "sim/servers/server/trail/pattern.h"
#include "sim/servers/server/trail/trail.h"
#include "sim/world/trace/trail.h"

/* One write to a TCP connection, a datagram, or a line of Maelstrom. */
struct server_transfer {
    uint64_t id;
    uint64_t connection; /* 0 unless it is TCP. */
    uint64_t sent_ns;
    uint64_t size;
    uint32_t from;
    uint32_t to;
    bool is_one_way;  /* Its receiver has sent nothing on this connection, beyond a greeting. */
    bool is_read;     /* The driver reads such messages, and has given the label. */
    uint32_t carried; /* A bit for each followed write that it has. */
    char label[SIM_LABEL_BYTES];
};

enum { SERVER_COPIES_MAX = 32, SERVER_ANSWERS_MAX = 16, SERVER_READS_MAX = 4 };

/* One occurrence of a value in a file. */
struct server_copy {
    bool is_on_volume;
    bool is_durable; /* Stays set, since writing the same bytes again cannot lose them. */
    disk_file file;
    uint64_t file_number;
    uint64_t offset;
    const struct server_form *form;
};

/* What is known of one write on one member. */
struct server_holder {
    struct server_copy copies[SERVER_COPIES_MAX];
    uint32_t copy_count;
    struct server_copy best; /* The most durable copy, with its state and path. */
    enum sim_copy_state state;
    char path[SIM_LABEL_BYTES];
    /* A program that rewrites a file drops its copy for a moment. The facts since `dip_ns` are forgotten if it regains
     * `dip_state`, which is otherwise SIM_COPY_NONE. */
    enum sim_copy_state dip_state;
    uint64_t dip_ns;
    bool has_failed_sync;
    bool has_received;
    bool has_message_in_flight;
    struct server_transfer
        receipt; /* While its reply is awaited, `from` is set, and `sent_ns` is when it arrived. */
    uint64_t replied_ns;
    bool has_direct_reply; /* On the same connection. */
    /* The latest further message with the value, while the member has no copy; otherwise `from` is 0. */
    struct server_transfer resent;
    struct sim_fact resent_fact;
    bool is_resent_answered;
};

/* Bytes that a member sent to the writing client. The last to arrive before the reply are the acknowledgement. */
struct server_answer {
    uint64_t transfer;
    struct sim_fact fact;
    uint8_t states[SIM_MEMBERS_MAX + 1];
};

struct server_followed {
    struct sim_followed_write *write;
    struct server_pattern key;
    struct server_pattern value;
    uint64_t key_hash;
    uint64_t value_hash;
    uint32_t client; /* The sender of the latest attempt. */
    uint64_t request;
    bool is_conditional;
    bool is_encoded; /* The patterns are those that a driver has sent in place of the key and the value. */
    bool is_acknowledged;
    bool travels_with_key;                            /* A message has had both. */
    struct server_pattern other_key;                  /* Of the latest write to another key. */
    struct server_answer answers[SERVER_ANSWERS_MAX]; /* A ring. */
    uint64_t answer_count;
    struct server_answer delivered;
    struct server_holder holders[SIM_MEMBERS_MAX + 1];
};

/* A read of the witness. */
struct server_read {
    const struct check_witness *operation;
    uint64_t request;
    uint64_t key_hash;
    uint32_t held; /* A bit for each followed write of which the member had a copy when the read began. */
};

struct server_search {
    struct sim_world *world;
    struct sim_trail *trail;
    uint64_t until_ns;       /* The end of the witness. */
    uint32_t observed_count; /* The members whose disks report to it. */
    struct server_followed
        *followed[SIM_TRAIL_WRITES_MAX]; /* As in the trail; NULL if unused or abandoned. */
    struct server_read reads[SERVER_READS_MAX];
    uint32_t read_count;
    struct base_buffer traffic; /* The run's first and latest, to recognise a value that is not new. */
};

/* writes.c */

/* Returns NULL unless the run is searched at present. */
struct server_search *server_search_of(struct sim_world *world);
/* Returns a fact with the present time, and a copy of `text`. */
struct sim_fact server_fact(const struct sim_world *world, enum sim_fact_kind kind, uint32_t member,
                            const char *text);
void server_add_fact(struct sim_followed_write *write, struct sim_fact fact);
/* Ends the search for a write that another could be mistaken for. */
void server_abandon(struct server_search *search, uint32_t slot);
void server_remove_fact(struct sim_followed_write *write, uint32_t slot);

/* messages.c */

/* Returns the bits for `carried`. The first `old_size` bytes belong to earlier transfers of the stream. */
uint32_t server_search_message(struct server_search *search, struct base_bytes bytes, size_t old_size);
/* Both return whether the trail has noted the event. */
bool server_search_see_send(struct server_search *search, const struct server_transfer *transfer);
bool server_search_see_delivery(struct server_search *search, const struct server_transfer *transfer);
/* The member is writing its first copy. A message that was sent again replaces the one that it did not store. */
void server_revise_receipt(struct server_holder *holder, struct sim_followed_write *write);

/* exchanges.c */

void server_exchanges_see_delivery(struct sim_world *world, const struct server_transfer *transfer);

/* copies.c */

void server_search_observe_disks(const struct sim_world *world, bool is_on);
bool server_is_on_any_disk(const struct sim_world *world, const struct server_pattern *pattern);

/* pieces.c. Both return whether the driver reads its members' messages, and then give its name for the piece, or "". */
bool server_show_piece(struct sim_world *world, const struct server_piece *piece,
                       char label[SIM_LABEL_BYTES]);
bool server_show_stream(struct server_node *node, const struct linux_tap *tap, char label[SIM_LABEL_BYTES]);

#endif
