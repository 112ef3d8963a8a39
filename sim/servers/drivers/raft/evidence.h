/* What the steps of the learner share: the decoded messages of a boot, their fields, and the choice among candidates. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_RAFT_EVIDENCE_H
#define SIM_SERVERS_DRIVERS_RAFT_EVIDENCE_H

#include "sim/check/quorums.h"
#include "sim/servers/drivers/raft/learn.h"
#include "sim/servers/server/trail/pattern.h"

enum { LEARN_PATHS_MAX = 40 };

/* An index and a term as the server writes them. */
struct learn_place {
    int64_t index;
    int64_t term;
};

enum learn_role { LEARN_UNKNOWN, LEARN_APPEND, LEARN_VOTE, LEARN_PRE_VOTE };

struct learn_sample {
    struct server_peer_message message;
    uint64_t sent_ns;
    uint64_t arrived_ns;
    uint32_t sent_step;    /* The sample's place in `steps`, */
    uint32_t arrived_step; /* and that of its first arrival; 0 if it has none. */
    bool has_value;        /* The message has a client's value. */
    bool has_several_values;
    /* The rest belongs to one hypothesis. */
    uint64_t kind;
    enum learn_role role;
    int64_t term;
    struct learn_place previous, last;
    struct learn_place sender_log;   /* The most that its sender had been sent, or had sent, by then. */
    struct learn_place sender_offer; /* The same across a gap that a snapshot may have filled. */
    struct learn_place receiver_log; /* Like `sender_log` for its receiver, when it arrived. */
    int64_t receiver_term;           /* The highest that its receiver knew of then. */
};

struct learn_step {
    struct learn_sample *sample;
    bool is_arrival;
};

/* One leader's term. */
struct learn_reign {
    const struct learn_sample *first; /* The leader's first append. */
};

/* The steps come in this order, so a later one says more about why a server was declined. */
enum learn_stage {
    LEARN_DECODING,
    LEARN_ENTRIES,
    LEARN_TERM,
    LEARN_PREVIOUS,
    LEARN_APPEND_REPLY,
    LEARN_VOTE_REQUEST,
    LEARN_VOTE_REPLY
};

struct learn_evidence {
    struct base_arena arena;       /* The samples' memory. */
    struct learn_sample **samples; /* In the order of sending. */
    uint32_t sample_count, sample_capacity;
    struct learn_step *steps; /* From slot 1. */
    uint32_t step_count, step_capacity;
    const struct server_pattern *values;
    const struct server_pattern_index *value_index;
    uint32_t value_count;
    uint32_t member_count;
    const struct check_quorums *quorums;
    struct learn_reign *reigns;
    uint32_t reign_count, reign_capacity;
    int64_t base_index; /* The one before the first entry. */

    enum learn_stage stage;             /* The stage of the hypothesis that got furthest, */
    struct driver_refusal_to_learn why; /* and its end. */
};

/* Notes why a hypothesis has failed, and returns false. */
bool learn_decline(struct learn_evidence *evidence, enum learn_stage stage, bool needs_evidence,
                   const char *reason);

/* --- evidence.c --- */

struct learn_paths {
    struct server_path items[LEARN_PATHS_MAX];
    uint32_t count;
};

/* Adds the scalars at and below `value`, which has the path `start`, except for those below `excluded`. That may be NULL. */
void learn_add_paths(struct learn_paths *paths, const struct server_value *value,
                     const struct server_path *start, const struct server_path *excluded);
void learn_paths_of_kind(const struct learn_evidence *evidence, uint64_t kind,
                         const struct server_path *excluded, struct learn_paths *out);
/* The keys beside the term, in all messages of the kind. */
void learn_fields_of_kind(const struct learn_evidence *evidence, uint64_t kind,
                          const struct server_path *term, struct dialect_fields *out);
/* The number in a field, or a value that no term or index has. */
int64_t learn_number(const struct server_value *field);
uint64_t learn_identity(const struct learn_sample *sample, const struct server_path *path);
/* Whether the field varies in messages of this kind, but only with their sender, or only with their receiver. */
bool learn_is_member_id(const struct learn_evidence *evidence, uint64_t kind, const struct server_path *path);
/* Returns the number of the client's value that the bytes have, from 1; or 0. */
uint32_t learn_find_value(const struct learn_evidence *evidence, struct base_bytes bytes, bool *is_plain);
bool learn_is_ahead(struct learn_place log, struct learn_place other);
void learn_add_kind(struct dialect_kind_set *set, uint64_t kind);

/* Keeps the candidate with the fewest contradictions, and among those the one with the most hints. */
struct learn_choice {
    bool has_candidate;
    bool is_tied;
    uint32_t fault_count;
    uint32_t hint_count;
};

/* Returns whether this candidate is now the best, in which case the caller notes it. */
bool learn_consider(struct learn_choice *choice, uint32_t fault_count, uint32_t hint_count);

enum learn_meaning { LEARN_OWN_TERM, LEARN_LOG_TERM, LEARN_LOG_INDEX, LEARN_COMMIT, LEARN_MATCH };
/* Whether the field's name suggests that meaning. */
bool learn_is_named(const struct server_path *path, enum learn_meaning meaning);

/* --- the steps. Each returns false after learn_decline. --- */

/* learn_appends.c. The dialect has the kind and the form of the entries. Also annotates the samples, and lists the reigns. */
bool learn_append(struct learn_evidence *evidence, struct driver_dialect *dialect);
/* Leaves the dialect without a commit index if no field clearly is one. */
void learn_commit(const struct learn_evidence *evidence, struct driver_dialect *dialect);

/* learn_votes.c */
bool learn_votes(struct learn_evidence *evidence, struct driver_dialect *dialect);

/* learn_replies.c */
bool learn_append_reply(struct learn_evidence *evidence, struct driver_dialect *dialect);
bool learn_vote_reply(struct learn_evidence *evidence, struct driver_dialect *dialect);

#endif
