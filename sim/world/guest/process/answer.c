/* Parses the output lines of a process core; see event.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/process/event.h"

#include <stdio.h>
#include <stdlib.h>

/* The fields of each effect, required ones first. */
static const struct {
    const char *word;
    uint32_t needed; /* The number of required fields. */
    const char *fields[6];
} effects[] = {
    [GUEST_LINE_SEND] = {"send", 2, {"to", "message", "label", "term", "index", "done"}},
    [GUEST_LINE_AFTER] = {"after", 2, {"delay_ns", "done"}},
    [GUEST_LINE_SET_VOTE] = {"set_vote", 2, {"term", "vote", "commit", "done"}},
    [GUEST_LINE_APPEND] = {"append", 1, {"entries", "done"}},
    [GUEST_LINE_TRUNCATE] = {"truncate", 1, {"from", "done"}},
    [GUEST_LINE_SAVE] = {"save", 1, {"snapshot", "first_kept", "done"}},
    [GUEST_LINE_APPLY] = {"apply", 1, {"entry"}},
    [GUEST_LINE_TAKE] = {"take", 1, {"done"}},
    [GUEST_LINE_RESTORE] = {"restore", 1, {"snapshot"}},
    [GUEST_LINE_ANSWER] = {"answer", 2, {"request", "status"}},
    [GUEST_LINE_LOG] = {"log", 1, {"text"}},
    [GUEST_LINE_STOP] = {"stop", 1, {"reason"}},
};

enum { EFFECTS = sizeof effects / sizeof effects[0], FIELDS_MAX = 6 };

struct error_buffer {
    char *text;
    size_t size;
};

static bool reject(const struct error_buffer *to, const char *what, const struct guest_json *found,
                   const char *expected)
{
    (void)snprintf(to->text, to->size, "%s: found %.*s, expected %s", what,
                   (int)(found->size < 40 ? found->size : 40), found->size ? found->text : "", expected);
    return false;
}

static bool get_number(const struct error_buffer *to, const char *field, const struct guest_json *value,
                       uint64_t *out)
{
    return guest_json_u64(value, out) || reject(to, field, value, "an integer from 0 to 2^53");
}

/* --- the whole line --- */

static bool get_role(const struct error_buffer *to, const struct guest_json *value, enum fl_role *out)
{
    for (int role = FL_FOLLOWER; role <= FL_REMOVED; role++) {
        if (guest_json_is(value, guest_role_word((enum fl_role)role))) {
            *out = (enum fl_role)role;
            return true;
        }
    }
    return reject(to, "role", value, "follower, candidate, leader, learner or removed");
}

static bool get_state(const struct error_buffer *to, const struct guest_json *value, struct guest_answer *out)
{
    struct fl_state *state = &out->state;
    const struct {
        const char *name;
        uint64_t *value;
    } numbers[] = {{"term", &state->term},      {"vote", &state->vote},     {"leader", &state->leader},
                   {"last", &state->last},      {"stored", &state->stored}, {"commit", &state->commit},
                   {"applied", &state->applied}};
    enum { COUNT = sizeof numbers / sizeof numbers[0] };
    state->role = FL_FOLLOWER;
    for (size_t i = 0; i < COUNT; i++) {
        *numbers[i].value = UINT64_MAX;
    }
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json part;
    while (guest_json_next(&walk, &key, &part)) {
        size_t field = 0;
        while (field < COUNT && !guest_json_is(&key, numbers[field].name)) {
            field++;
        }
        if (part.type == GUEST_JSON_NULL) {
            continue;
        }
        if (field == COUNT && !guest_json_is(&key, "role")) {
            return reject(to, "state", &key, "role, term, vote, leader, last, stored, commit or applied");
        }
        if (field == COUNT ? !get_role(to, &part, &state->role)
                           : !get_number(to, numbers[field].name, &part, numbers[field].value)) {
            return false;
        }
    }
    out->has_state = true;
    return true;
}

static bool get_ids(const struct error_buffer *to, const char *field, const struct guest_json *value,
                    uint64_t ids[FL_MEMBERS_MAX], size_t *count)
{
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json id;
    bool is_valid = value->type == GUEST_JSON_ARRAY;
    while (is_valid && guest_json_next(&walk, &key, &id)) {
        is_valid = *count < FL_MEMBERS_MAX && guest_json_u64(&id, &ids[(*count)++]);
    }
    return is_valid || reject(to, field, value, "an array of at most 64 member ids");
}

static bool get_configuration(const struct error_buffer *to, const struct guest_json *value,
                              struct fl_configuration *out)
{
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json part;
    bool is_valid = value->type == GUEST_JSON_OBJECT || reject(to, "configuration", value, "an object");
    while (is_valid && guest_json_next(&walk, &key, &part)) {
        if (part.type == GUEST_JSON_NULL) {
            continue;
        }
        if (guest_json_is(&key, "index")) {
            is_valid = get_number(to, "index", &part, &out->index);
        } else if (guest_json_is(&key, "voters")) {
            is_valid = get_ids(to, "voters", &part, out->voters, &out->voter_count);
        } else if (guest_json_is(&key, "outgoing")) {
            is_valid = get_ids(to, "outgoing", &part, out->outgoing, &out->outgoing_count);
        } else {
            is_valid = reject(to, "configuration", &key, "voters, outgoing or index");
        }
    }
    return is_valid;
}

static bool get_offers(const struct error_buffer *to, const struct guest_json *value,
                       struct guest_answer *out)
{
    const struct {
        const char *word;
        bool *is_offered;
    } offers[] = {{"read", &out->offers_read},
                  {"change", &out->offers_change},
                  {"transfer", &out->offers_transfer},
                  {"leave", &out->offers_leave},
                  {"configuration", &out->offers_configuration},
                  {"unordered", &out->is_unordered},
                  {"not_raft", &out->is_not_raft},
                  {"stable_leader", &out->has_stable_leader}};
    enum { COUNT = sizeof offers / sizeof offers[0] };
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json part;
    while (guest_json_next(&walk, &key, &part)) {
        size_t i = 0;
        while (i < COUNT && !guest_json_is(&part, offers[i].word)) {
            i++;
        }
        if (i == COUNT) {
            return reject(
                to, "offers", &part,
                "read, change, transfer, leave, configuration, unordered, not_raft or stable_leader");
        }
        *offers[i].is_offered = true;
    }
    return true;
}

bool guest_answer_read(struct base_bytes line, struct guest_answer *out, char *why, size_t why_size)
{
    const struct error_buffer to = {.text = why, .size = why_size};
    struct guest_json whole;
    size_t at = 0;
    *out = (struct guest_answer){0};
    const char *error = guest_json_read((const char *)line.data, line.size, &whole, &at);
    if (error) {
        (void)snprintf(why, why_size, "invalid JSON: found %s at byte %zu", error, at + 1);
        return false;
    }
    if (whole.type != GUEST_JSON_OBJECT) {
        return reject(&to, "the line", &whole, "an object");
    }
    struct guest_json_walk walk = guest_json_begin(&whole);
    struct guest_json key;
    struct guest_json value;
    while (guest_json_next(&walk, &key, &value)) {
        bool is_valid = true;
        if (value.type == GUEST_JSON_NULL) {
            continue;
        }
        if (guest_json_is(&key, "effects")) {
            is_valid = value.type == GUEST_JSON_ARRAY || reject(&to, "effects", &value, "an array");
            out->effects = value;
        } else if (guest_json_is(&key, "state")) {
            is_valid = value.type == GUEST_JSON_OBJECT ? get_state(&to, &value, out)
                                                       : reject(&to, "state", &value, "an object");
        } else if (guest_json_is(&key, "configuration")) {
            is_valid = out->has_configuration = get_configuration(&to, &value, &out->configuration);
        } else if (guest_json_is(&key, "offers")) {
            is_valid = value.type == GUEST_JSON_ARRAY ? get_offers(&to, &value, out)
                                                      : reject(&to, "offers", &value, "an array");
        } else if (guest_json_is(&key, "name")) {
            is_valid = value.type == GUEST_JSON_STRING || reject(&to, "name", &value, "a string");
            out->name = value;
        } else if (guest_json_is(&key, "again")) {
            is_valid = value.type == GUEST_JSON_TRUE || value.type == GUEST_JSON_FALSE ||
                       reject(&to, "again", &value, "true or false");
            out->may_start_again = value.type == GUEST_JSON_TRUE;
        } else {
            return reject(&to, "a field of the line", &key,
                          "effects, state, configuration, offers, name or again");
        }
        if (!is_valid) {
            return false;
        }
    }
    return true;
}

/* --- one effect --- */

/* Decodes base64 into `held`. `out` gets an offset, because the buffer may still move. */
static bool get_bytes(const struct error_buffer *to, const char *field, const struct guest_json *value,
                      struct base_buffer *held, struct fl_bytes *out)
{
    size_t from = held->size;
    if (!guest_json_get_base64(value, held)) {
        return reject(to, field, value, "the original base64 string");
    }
    *out = (struct fl_bytes){.data = (const void *)(uintptr_t)from, .size = held->size - from};
    return true;
}

static void resolve_offset(const struct base_buffer *held, struct fl_bytes *bytes)
{
    bytes->data = bytes->size > 0 ? held->data + (uintptr_t)bytes->data : NULL;
}

static bool get_entry(const struct error_buffer *to, const struct guest_json *value, struct base_buffer *held,
                      struct fl_entry *out)
{
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json part;
    struct guest_json bytes = {0};
    uint64_t kind = 0;
    bool has_index = false;
    bool has_term = false;
    *out = (struct fl_entry){0};
    while (guest_json_next(&walk, &key, &part)) {
        if (guest_json_is(&key, "bytes")) {
            bytes = part;
        } else if (guest_json_is(&key, "index")) {
            has_index = get_number(to, "index", &part, &out->index);
        } else if (guest_json_is(&key, "term")) {
            has_term = get_number(to, "term", &part, &out->term);
        } else if (!guest_json_is(&key, "kind")) {
            return reject(to, "entry", &key, "index, term, kind or bytes");
        } else if (part.type != GUEST_JSON_NULL && !get_number(to, "kind", &part, &kind)) {
            return false;
        }
    }
    if (!has_index || !has_term || kind > UINT32_MAX) {
        return reject(to, "entry", value, "a number for its index and its term");
    }
    out->kind = (uint32_t)kind;
    if (kind != 0) {
        out->bytes = (struct fl_bytes){.data = bytes.text, .size = bytes.size};
        return true;
    }
    return get_bytes(to, "bytes", &bytes, held, &out->bytes);
}

static bool get_entries(const struct error_buffer *to, const struct guest_json *value,
                        struct base_buffer *held, struct guest_effect_line *out)
{
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json part;
    size_t capacity = 0;
    if (value->type != GUEST_JSON_ARRAY) {
        return reject(to, "entries", value, "an array");
    }
    while (guest_json_next(&walk, &key, &part)) {
        if (out->entry_count == capacity) {
            capacity = capacity == 0 ? 8 : capacity * 2;
            out->entries = realloc(out->entries, capacity * sizeof *out->entries);
            if (!out->entries) {
                abort();
            }
        }
        if (!get_entry(to, &part, held, &out->entries[out->entry_count])) {
            return false;
        }
        out->entry_count++;
    }
    for (size_t i = 0; i < out->entry_count; i++) {
        if (out->entries[i].kind == 0) {
            resolve_offset(held, &out->entries[i].bytes);
        }
    }
    return true;
}

static bool get_snapshot(const struct error_buffer *to, const struct guest_json *value,
                         struct base_buffer *held, struct fl_snapshot *out)
{
    struct guest_json_walk walk = guest_json_begin(value);
    struct guest_json key;
    struct guest_json part;
    bool has_state = false;
    while (guest_json_next(&walk, &key, &part)) {
        bool is_valid = true;
        if (guest_json_is(&key, "index")) {
            is_valid = get_number(to, "index", &part, &out->index);
        } else if (guest_json_is(&key, "term")) {
            is_valid = get_number(to, "term", &part, &out->term);
        } else if (guest_json_is(&key, "own")) {
            out->own = (struct fl_bytes){.data = part.text, .size = part.size};
        } else if (guest_json_is(&key, "state")) {
            is_valid = has_state = get_bytes(to, "state", &part, held, &out->state);
        } else {
            return reject(to, "snapshot", &key, "index, term, own or state");
        }
        if (!is_valid) {
            return false;
        }
    }
    resolve_offset(held, &out->state);
    return has_state || reject(to, "snapshot", value, "the state that `take` returned");
}

static bool get_status(const struct error_buffer *to, const struct guest_json *value, enum fl_status *out)
{
    for (int status = FL_OK; status <= FL_LOST; status++) {
        if (guest_json_is(value, guest_status_word((enum fl_status)status))) {
            *out = (enum fl_status)status;
            return true;
        }
    }
    return reject(to, "status", value, "ok, refused or lost");
}

static bool get_field(const struct error_buffer *to, const char *field, const struct guest_json *value,
                      struct base_buffer *held, struct guest_effect_line *out)
{
    const struct {
        const char *name;
        uint64_t *value;
    } numbers[] = {{"to", &out->to},
                   {"term", &out->term},
                   {"index", &out->index},
                   {"vote", &out->vote},
                   {"commit", &out->commit},
                   {"from", &out->from},
                   {"request", &out->request},
                   {"first_kept", &out->first_kept},
                   {"delay_ns", &out->delay_ns}};
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        if (strcmp(field, numbers[i].name) == 0) {
            return get_number(to, field, value, numbers[i].value);
        }
    }
    if (strcmp(field, "done") == 0) {
        out->done = *value;
    } else if (strcmp(field, "message") == 0) {
        out->message = (struct fl_bytes){.data = value->text, .size = value->size};
    } else if (strcmp(field, "label") == 0) {
        guest_json_print(value, out->label, sizeof out->label);
    } else if (strcmp(field, "text") == 0 || strcmp(field, "reason") == 0) {
        guest_json_print(value, out->text, sizeof out->text);
    } else if (strcmp(field, "entries") == 0) {
        return get_entries(to, value, held, out);
    } else if (strcmp(field, "entry") == 0) {
        out->entries = calloc(1, sizeof *out->entries);
        out->entry_count = 1;
        if (!out->entries) {
            abort();
        }
        bool is_valid = get_entry(to, value, held, out->entries);
        if (is_valid && out->entries->kind == 0) {
            resolve_offset(held, &out->entries->bytes);
        }
        return is_valid;
    } else if (strcmp(field, "snapshot") == 0) {
        return get_snapshot(to, value, held, &out->snapshot);
    } else {
        return get_status(to, value, &out->status);
    }
    return true;
}

static bool find_kind(const struct error_buffer *to, const struct guest_json *effect,
                      enum guest_line_kind *out)
{
    struct guest_json_walk walk = guest_json_begin(effect);
    struct guest_json key;
    struct guest_json value;
    while (guest_json_next(&walk, &key, &value)) {
        for (size_t kind = 0; kind < EFFECTS && guest_json_is(&key, "do"); kind++) {
            if (guest_json_is(&value, effects[kind].word)) {
                *out = (enum guest_line_kind)kind;
                return true;
            }
        }
        if (guest_json_is(&key, "do")) {
            return reject(to, "do", &value,
                          "send, after, set_vote, append, truncate, save, apply, take, restore, answer, "
                          "log or stop");
        }
    }
    return reject(to, "an effect", effect, "an object with the field do");
}

bool guest_effect_read(const struct guest_json *effect, struct base_buffer *held,
                       struct guest_effect_line *out, char *why, size_t why_size)
{
    const struct error_buffer to = {.text = why, .size = why_size};
    struct guest_json_walk walk = guest_json_begin(effect);
    struct guest_json key;
    struct guest_json value;
    uint32_t seen = 0;
    *out = (struct guest_effect_line){.first_kept = UINT64_MAX};
    if (!find_kind(&to, effect, &out->kind)) {
        return false;
    }
    const char *const *fields = effects[out->kind].fields;
    while (guest_json_next(&walk, &key, &value)) {
        uint32_t field = 0;
        while (field < FIELDS_MAX && fields[field] && !guest_json_is(&key, fields[field])) {
            field++;
        }
        if (guest_json_is(&key, "do") || value.type == GUEST_JSON_NULL) {
            continue;
        }
        if (field == FIELDS_MAX || !fields[field]) {
            char what[40];
            (void)snprintf(what, sizeof what, "a field of %s", effects[out->kind].word);
            return reject(&to, what, &key, "a field of that effect");
        }
        if (!get_field(&to, fields[field], &value, held, out)) {
            return false;
        }
        seen |= 1u << field;
    }
    for (uint32_t field = 0; field < effects[out->kind].needed; field++) {
        if ((seen >> field & 1) == 0) {
            (void)snprintf(why, why_size, "%s without the field %s", effects[out->kind].word, fields[field]);
            return false;
        }
    }
    return true;
}

void guest_effect_free(struct guest_effect_line *line)
{
    free(line->entries);
    line->entries = NULL;
}
