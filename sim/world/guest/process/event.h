/* Writes events for a process core and parses its replies (scenarios/manual/reference/adapters.md). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_EVENT_H
#define SIM_WORLD_GUEST_PROCESS_EVENT_H

#include "sim/world/guest/core.h"
#include "sim/world/guest/process/json.h"

/* --- events --- */

void guest_event_begin(struct base_buffer *out, const char *event, uint64_t now_ns);
void guest_event_number(struct base_buffer *out, const char *field, uint64_t value);
void guest_event_text(struct base_buffer *out, const char *field, const char *value);
/* The simulator's data, in base64. */
void guest_event_bytes(struct base_buffer *out, const char *field, struct fl_bytes value);
/* The core's data, as the JSON text that it supplied. */
void guest_event_raw(struct base_buffer *out, const char *field, struct fl_bytes value);
void guest_event_start(struct base_buffer *out, uint64_t now_ns, uint64_t random,
                       const struct fl_start *start);
void guest_event_end(struct base_buffer *out);

const char *guest_status_word(enum fl_status status);
const char *guest_role_word(enum fl_role role);

/* --- answers --- */

struct guest_answer {
    struct guest_json effects, name;
    bool has_state;
    struct fl_state state;
    bool offers_read, offers_change, offers_transfer, offers_leave;
    bool may_start_again;
    bool offers_configuration, is_unordered, is_not_raft, has_stable_leader;
    bool has_configuration;
    struct fl_configuration configuration;
};

/* On failure, returns false and fills `why`. */
bool guest_answer_read(struct base_bytes line, struct guest_answer *out, char *why, size_t why_size);

enum guest_line_kind {
    GUEST_LINE_SEND,
    GUEST_LINE_AFTER,
    GUEST_LINE_SET_VOTE,
    GUEST_LINE_APPEND,
    GUEST_LINE_TRUNCATE,
    GUEST_LINE_SAVE,
    GUEST_LINE_APPLY,
    GUEST_LINE_TAKE,
    GUEST_LINE_RESTORE,
    GUEST_LINE_ANSWER,
    GUEST_LINE_LOG,
    GUEST_LINE_STOP
};

struct guest_effect_line {
    enum guest_line_kind kind;
    struct guest_json done; /* GUEST_JSON_NONE if absent. */
    uint64_t to, term, index, vote, commit, from, first_kept, delay_ns, request;
    struct fl_bytes message;
    char label[64];
    char text[400]; /* LOG, STOP */
    enum fl_status status;
    struct fl_snapshot snapshot;
    struct fl_entry *entries; /* Owned. */
    size_t entry_count;
};

/* Parses one effect. `out` borrows decoded data from `held`. */
bool guest_effect_read(const struct guest_json *effect, struct base_buffer *held,
                       struct guest_effect_line *out, char *why, size_t why_size);
void guest_effect_free(struct guest_effect_line *line);

#endif
