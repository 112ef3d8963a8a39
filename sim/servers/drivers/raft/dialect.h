/* How one server spells Raft's messages: which kinds of message they are, and where their fields lie. learn.h finds that
 * out, and the functions here read a message with it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_RAFT_DIALECT_H
#define SIM_SERVERS_DRIVERS_RAFT_DIALECT_H

#include "sim/check/raft/observed/shown/shown.h"
#include "sim/servers/server/peers/traffic.h"

enum {
    DIALECT_NAME_BYTES = 48,
    DIALECT_FIELDS_MAX = 32,
    DIALECT_CONDITIONS_MAX = 8,
    DIALECT_ECHOES_MAX = 5,
    DIALECT_KINDS_MAX = 64
};

/* What tells kinds of message apart, besides the path or method of a call. */
enum dialect_sign {
    DIALECT_BY_ROUTE,
    DIALECT_BY_TAG,     /* The value of one field. */
    DIALECT_BY_VARIANT, /* The names of the outermost structures. */
    DIALECT_BY_NAMES    /* The names of all outermost fields. */
};

struct dialect_kinds {
    enum dialect_sign sign;
    struct server_path tag;
};

/* A field that has one value in each message of some meaning. */
struct dialect_condition {
    struct server_path path;
    uint64_t identity;
    bool is_decisive; /* With another value, a reply is a refusal. */
};

struct dialect_conditions {
    struct dialect_condition items[DIALECT_CONDITIONS_MAX];
    uint32_t count;
};

/* The fields that the first boot has shown beside a message's term. Another one may change the message's meaning. */
struct dialect_fields {
    uint64_t keys[DIALECT_FIELDS_MAX];
    uint32_t count;
};

/* Entries are the items of a list, or groups of `stride` words between the `head` and the `tail` of a line. */
struct dialect_entries {
    struct server_path list;
    uint32_t stride; /* 0 for a list. */
    uint32_t head;
    uint32_t tail;
};

struct dialect_append {
    uint64_t kind;
    char name[DIALECT_NAME_BYTES];
    struct dialect_entries entries;
    struct server_path entry_term; /* The path's first step is the offset of a word, and 0 in a list. */
    struct server_path term, previous, previous_term, commit;
    bool has_commit;
    int64_t previous_offset; /* The field minus this is the index. */
    struct dialect_fields fields;
};

struct dialect_vote {
    uint64_t kind; /* 0 if the server has no such message. */
    char name[DIALECT_NAME_BYTES];
    struct server_path term, last_index, last_term;
    int64_t last_offset; /* The field minus this is the index. */
    struct dialect_conditions flags;
    struct dialect_fields fields;
};

/* A field that a reply copies from its request. */
struct dialect_echo {
    struct server_path request, reply;
};

struct dialect_reply {
    uint64_t kind;
    struct server_path terms[2]; /* The higher is its sender's. */
    uint32_t term_count;
    struct server_path match; /* The last index that it acknowledges, */
    int64_t match_offset;     /* plus this. */
    bool has_match;
    struct dialect_echo echoes[DIALECT_ECHOES_MAX];
    uint32_t echo_count;
    struct dialect_conditions success;
    struct dialect_fields fields;
};

struct dialect_kind_set {
    uint64_t items[DIALECT_KINDS_MAX];
    uint32_t count;
};

struct driver_dialect {
    struct server_text_style style;
    enum server_framing framing;
    uint16_t port;
    struct dialect_kinds kinds;
    struct dialect_append append;
    struct dialect_vote vote, pre_vote;
    struct dialect_reply append_reply, vote_reply;
    uint64_t pre_vote_reply_kind;     /* 0 if unknown. */
    struct dialect_kind_set refusals; /* Kinds that only ever reject an append. */
    struct dialect_kind_set
        refusals_with_term;          /* The refusals that have their term where a success has it. */
    struct dialect_kind_set routine; /* Other kinds that are known to bring no state. */
    bool shares_channel;             /* A reply belongs to the call or the connection of its request. */
    bool knows_rejection;    /* The boot has shown how a follower says that it lacks the previous entry. */
    bool has_plain_values;   /* An entry has a client's value as it is. */
    bool has_unasked_member; /* One was never asked for its vote, so it may be a learner. */
    int64_t index_shift;     /* As in struct check_shown_options. */
};

/* --- kinds --- */

/* Never 0. */
uint64_t dialect_kind_of(const struct dialect_kinds *kinds, const struct server_decoded *message);
/* The server's own word for that kind, or "". */
void dialect_name_of(const struct dialect_kinds *kinds, const struct server_decoded *message,
                     char out[DIALECT_NAME_BYTES]);
bool dialect_has_kind(const struct dialect_kind_set *set, uint64_t kind);

/* Adds the routine kinds of another boot, if that has told kinds apart in the same way. */
void dialect_adopt_routine(struct driver_dialect *dialect, const struct driver_dialect *other);

/* --- appends --- */

/* The `size` values from `first` on. */
struct dialect_entry {
    const struct server_value *first;
    uint32_t size;
};

/* Gives the first entry. Returns false if the message does not have that form. */
bool dialect_first_entry(const struct dialect_entries *form, const struct server_value *body,
                         struct dialect_entry *out, uint32_t *count);
struct dialect_entry dialect_next_entry(struct dialect_entry entry);
const struct server_value *dialect_entry_field(struct dialect_entry entry, const struct server_path *path);
void dialect_flatten_entry(struct dialect_entry entry, struct base_buffer *out);
/* Finds a field of an append. A word of the tail has the position that it has without entries. */
const struct server_value *dialect_append_field(const struct dialect_entries *form,
                                                const struct server_value *body,
                                                const struct server_path *path);

/* --- reading. These fill in the fields of a sighting, and return false if one of them is no fitting number. --- */

/* Leaves `last` at `previous`, for the caller to go through the entries. */
bool dialect_read_append(const struct driver_dialect *dialect, const struct server_value *body,
                         struct check_sighting *out);
bool dialect_read_vote(const struct driver_dialect *dialect, const struct dialect_vote *form,
                       const struct server_value *body, struct check_sighting *out);

struct dialect_answer {
    enum check_shown_outcome outcome;
    raft_term term;   /* 0 if it has none. */
    raft_index match; /* Likewise. */
    uint64_t echo;
};

struct dialect_answer dialect_read_reply(const struct driver_dialect *dialect,
                                         const struct dialect_reply *form, const struct server_value *body);
uint64_t dialect_request_echo(const struct driver_dialect *dialect, const struct dialect_reply *form,
                              const struct server_value *request);
bool dialect_has_decisive_field(const struct dialect_reply *form);
bool dialect_meets(const struct dialect_conditions *conditions, const struct server_value *body);

enum dialect_field_kind {
    DIALECT_ANY_FIELD,
    DIALECT_FLAG,   /* True, or the number 1. */
    DIALECT_PAYLOAD /* Text, or a structure. */
};

/* Whether such a field beside `term` is set that the first boot has not shown. */
bool dialect_has_new_field(const struct dialect_fields *fields, const struct server_path *term,
                           const struct server_value *body, enum dialect_field_kind kind);

#endif
