/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/dialect.h"

#include "core/base/hash.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

#define NUMBER_MAX (INT64_C(1) << 53) /* No term or index gets there, so sums of them cannot overflow. */

/* --- kinds --- */

/* A path may have the number of its receiver. */
static uint64_t hash_route(const char *route)
{
    uint64_t hash = 0;
    for (const char *at = route; *at != '\0'; at++) {
        if (!isdigit((unsigned char)*at)) {
            hash = 31 * hash + (unsigned char)*at;
        }
    }
    return hash;
}

static bool is_structure(const struct server_value *value)
{
    return value->kind == SERVER_VALUE_OBJECT ||
           (value->kind == SERVER_VALUE_LIST && value->first && value->first->kind == SERVER_VALUE_OBJECT);
}

uint64_t dialect_kind_of(const struct dialect_kinds *kinds, const struct server_decoded *message)
{
    uint64_t sign = 0;
    if (kinds->sign == DIALECT_BY_TAG) {
        sign = server_value_identity(server_path_find(&kinds->tag, message->body));
    } else if (kinds->sign != DIALECT_BY_ROUTE && message->body) {
        for (const struct server_value *field = message->body->first; field; field = field->next) {
            if (kinds->sign == DIALECT_BY_NAMES || is_structure(field)) {
                sign += base_hash_u64(1, field->key); /* Their order may vary. */
            }
        }
    }
    return base_hash_u64(base_hash_u64(hash_route(message->route), message->is_reply), sign) | 1;
}

void dialect_name_of(const struct dialect_kinds *kinds, const struct server_decoded *message,
                     char out[DIALECT_NAME_BYTES])
{
    struct base_bytes name = base_bytes_of(message->route);
    char digits[32];
    const struct server_value *tag = server_path_find(&kinds->tag, message->body);
    if (kinds->sign == DIALECT_BY_TAG && tag && tag->text.size > 0) {
        name = tag->text;
    } else if (kinds->sign == DIALECT_BY_TAG && server_value_is_scalar(tag) && message->body) {
        (void)snprintf(digits, sizeof digits, "type %" PRId64, (int64_t)server_value_identity(tag));
        name = base_bytes_of(digits);
    } else if (kinds->sign == DIALECT_BY_VARIANT && message->body) {
        for (const struct server_value *field = message->body->first; field; field = field->next) {
            if (is_structure(field) && field->name.size > 0) {
                name = field->name;
            } else if (is_structure(field)) {
                (void)snprintf(digits, sizeof digits, "field %" PRIu64, field->key);
                name = base_bytes_of(digits);
            }
        }
    }
    (void)server_printable(name, out, DIALECT_NAME_BYTES);
}

bool dialect_has_kind(const struct dialect_kind_set *set, uint64_t kind)
{
    for (uint32_t slot = 0; slot < set->count; slot++) {
        if (set->items[slot] == kind) {
            return true;
        }
    }
    return false;
}

void dialect_adopt_routine(struct driver_dialect *dialect, const struct driver_dialect *other)
{
    if (dialect->append.kind != other->append.kind || dialect->vote.kind != other->vote.kind) {
        return;
    }
    for (uint32_t slot = 0; slot < other->routine.count && dialect->routine.count < DIALECT_KINDS_MAX;
         slot++) {
        if (!dialect_has_kind(&dialect->routine, other->routine.items[slot])) {
            dialect->routine.items[dialect->routine.count++] = other->routine.items[slot];
        }
    }
}

/* --- appends --- */

bool dialect_first_entry(const struct dialect_entries *form, const struct server_value *body,
                         struct dialect_entry *out, uint32_t *count)
{
    *count = 0;
    if (form->stride > 0) {
        uint32_t fixed_count = form->head + form->tail;
        if (body->kind != SERVER_VALUE_WORDS || body->count < fixed_count ||
            (body->count - fixed_count) % form->stride != 0) {
            return false;
        }
        *out = (struct dialect_entry){server_value_child(body, form->head), form->stride};
        *count = (body->count - fixed_count) / form->stride;
        return true;
    }

    const struct server_value *list = server_path_find(&form->list, body);
    *out = (struct dialect_entry){list, 1};
    if (server_value_is_scalar(list)) {
        return server_value_identity(list) == 0;
    }
    if (list->kind == SERVER_VALUE_LIST) {
        out->first = list->first;
        *count = list->count;
    } else {
        *count = list->count > 0; /* The server sends one entry at a time. */
    }
    return true;
}

struct dialect_entry dialect_next_entry(struct dialect_entry entry)
{
    for (uint32_t slot = 0; entry.first && slot < entry.size; slot++) {
        entry.first = entry.first->next;
    }
    return entry;
}

const struct server_value *dialect_entry_field(struct dialect_entry entry, const struct server_path *path)
{
    assert(path->depth > 0);
    assert(path->keys[0] < entry.size);
    const struct server_value *value = entry.first;
    for (uint64_t slot = 0; slot < path->keys[0]; slot++) {
        value = value->next;
    }
    for (uint32_t step = 1; step < path->depth; step++) {
        value = server_value_child(value, path->keys[step]);
    }
    return value;
}

void dialect_flatten_entry(struct dialect_entry entry, struct base_buffer *out)
{
    base_buffer_reset(out);
    const struct server_value *value = entry.first;
    for (uint32_t slot = 0; slot < entry.size; slot++, value = value->next) {
        server_value_flatten(value, out);
    }
}

const struct server_value *dialect_append_field(const struct dialect_entries *form,
                                                const struct server_value *body,
                                                const struct server_path *path)
{
    if (form->tail == 0 || path->keys[0] < form->head) {
        return server_path_find(path, body);
    }
    struct server_path moved = *path;
    moved.keys[0] += body->count - form->head - form->tail;
    return server_path_find(&moved, body);
}

/* --- reading --- */

/* Servers write -1 for the lack of a term, an index or a commit. */
static bool read_number(const struct server_value *field, int64_t addend, uint64_t *out)
{
    int64_t number = 0;
    *out = 0;
    if (!server_value_number(field, &number) || number < -2 || number > NUMBER_MAX) {
        return false;
    }
    if (number + addend > 0) {
        *out = (uint64_t)(number + addend);
    }
    return true;
}

bool dialect_read_append(const struct driver_dialect *dialect, const struct server_value *body,
                         struct check_sighting *out)
{
    const struct dialect_append *form = &dialect->append;
    bool is_read =
        read_number(dialect_append_field(&form->entries, body, &form->term), 0, &out->term) &&
        read_number(dialect_append_field(&form->entries, body, &form->previous),
                    dialect->index_shift - form->previous_offset, &out->previous.index) &&
        read_number(dialect_append_field(&form->entries, body, &form->previous_term), 0, &out->previous.term);
    if (is_read && form->has_commit) {
        is_read = read_number(dialect_append_field(&form->entries, body, &form->commit), dialect->index_shift,
                              &out->commit);
    }

    /* A heartbeat may leave these fields at 0, which is an entry's index if the log starts there. */
    if (out->previous.term == 0 && out->previous.index == (raft_index)dialect->index_shift) {
        struct dialect_entry entry;
        uint32_t count = 0;
        if (dialect_first_entry(&form->entries, body, &entry, &count) && count == 0) {
            out->previous.index = 0;
        }
    }
    out->last = out->previous;
    return is_read;
}

bool dialect_read_vote(const struct driver_dialect *dialect, const struct dialect_vote *form,
                       const struct server_value *body, struct check_sighting *out)
{
    return read_number(server_path_find(&form->term, body), 0, &out->term) &&
           read_number(server_path_find(&form->last_index, body), dialect->index_shift - form->last_offset,
                       &out->last.index) &&
           read_number(server_path_find(&form->last_term, body), 0, &out->last.term);
}

bool dialect_meets(const struct dialect_conditions *conditions, const struct server_value *body)
{
    for (const struct dialect_condition *condition = conditions->items;
         condition < conditions->items + conditions->count; condition++) {
        if (server_value_identity(server_path_find(&condition->path, body)) != condition->identity) {
            return false;
        }
    }
    return true;
}

static bool is_of_kind(const struct server_value *field, enum dialect_field_kind kind)
{
    bool is_payload = field->kind >= SERVER_VALUE_TEXT;
    if (kind == DIALECT_FLAG) {
        return !is_payload && field->number == 1;
    }
    return kind == DIALECT_ANY_FIELD || is_payload;
}

bool dialect_has_new_field(const struct dialect_fields *fields, const struct server_path *term,
                           const struct server_value *body, enum dialect_field_kind kind)
{
    const struct server_path parent_path = server_path_to_parent(term);
    const struct server_value *parent = server_path_find(&parent_path, body);
    if (!parent || parent->kind != SERVER_VALUE_OBJECT) {
        return false;
    }

    for (const struct server_value *field = parent->first; field; field = field->next) {
        uint32_t slot = 0;
        while (slot < fields->count && fields->keys[slot] != field->key) {
            slot++;
        }
        bool is_set =
            server_value_identity(field) != 0 && (server_value_is_scalar(field) || field->count > 0);
        if (slot == fields->count && is_set && is_of_kind(field, kind)) {
            return true;
        }
    }
    return false;
}

bool dialect_has_decisive_field(const struct dialect_reply *form)
{
    for (uint32_t slot = 0; slot < form->success.count; slot++) {
        if (form->success.items[slot].is_decisive) {
            return true;
        }
    }
    return false;
}

/* A reply refuses only if every decisive field says so. */
static enum check_shown_outcome read_outcome(const struct dialect_reply *form,
                                             const struct server_value *body)
{
    /* Without a field that says "success", any new one may be an error. */
    enum dialect_field_kind doubtful = DIALECT_ANY_FIELD;
    if (dialect_has_decisive_field(form)) {
        doubtful = DIALECT_FLAG;
    }
    bool has_new_field =
        form->term_count > 0 && dialect_has_new_field(&form->fields, &form->terms[0], body, doubtful);
    if (dialect_meets(&form->success, body) && !has_new_field) {
        return CHECK_SHOWN_ACCEPTED;
    }

    enum check_shown_outcome outcome = CHECK_SHOWN_UNCERTAIN;
    for (const struct dialect_condition *condition = form->success.items;
         condition < form->success.items + form->success.count; condition++) {
        if (!condition->is_decisive) {
            continue;
        }
        if (server_value_identity(server_path_find(&condition->path, body)) == condition->identity) {
            return CHECK_SHOWN_UNCERTAIN;
        }
        outcome = CHECK_SHOWN_REFUSED;
    }
    return outcome;
}

struct dialect_answer dialect_read_reply(const struct driver_dialect *dialect,
                                         const struct dialect_reply *form, const struct server_value *body)
{
    struct dialect_answer answer = {.outcome = read_outcome(form, body)};
    for (uint32_t slot = 0; slot < form->term_count; slot++) {
        raft_term term = 0;
        if (read_number(server_path_find(&form->terms[slot], body), 0, &term) && term > answer.term) {
            answer.term = term;
        }
    }
    if (form->has_match && answer.outcome != CHECK_SHOWN_REFUSED) {
        (void)read_number(server_path_find(&form->match, body), dialect->index_shift - form->match_offset,
                          &answer.match);
    }
    for (uint32_t slot = 0; slot < form->echo_count; slot++) {
        answer.echo = base_hash_u64(answer.echo + 1,
                                    server_value_identity(server_path_find(&form->echoes[slot].reply, body)));
    }
    return answer;
}

uint64_t dialect_request_echo(const struct driver_dialect *dialect, const struct dialect_reply *form,
                              const struct server_value *request)
{
    struct dialect_entries entries = {0};
    if (form == &dialect->append_reply) {
        entries = dialect->append.entries;
    }

    uint64_t echo = 0;
    for (uint32_t slot = 0; slot < form->echo_count; slot++) {
        echo =
            base_hash_u64(echo + 1, server_value_identity(dialect_append_field(&entries, request,
                                                                               &form->echoes[slot].request)));
    }
    return echo;
}
