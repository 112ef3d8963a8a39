/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/peers/value.h"

#include "core/base/hash.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

enum { DIGITS_MAX = 18 }; /* Any such number fits into 63 bits. */

void server_values_init(struct server_values *values)
{
    *values = (struct server_values){0};
    base_arena_init(&values->arena, &sim_memory);
}

void server_values_release(struct server_values *values)
{
    base_arena_release(&values->arena);
}

void server_values_reset(struct server_values *values)
{
    base_arena_reset(&values->arena);
    values->count = 0;
    values->is_full = false;
}

static void append(struct server_value *parent, struct server_value *child)
{
    if (parent->last) {
        parent->last->next = child;
    } else {
        parent->first = child;
    }
    parent->last = child;
    parent->count++;
}

/* Beyond the limit, decoders write into a spare value, so that they can still find the end of the message. */
struct server_value *server_value_add(struct server_values *values, struct server_value *parent)
{
    if (values->count == SERVER_MESSAGE_VALUES_MAX) {
        values->is_full = true;
        values->spare = (struct server_value){0};
        return &values->spare;
    }

    struct server_value *value = base_arena_alloc(&values->arena, sizeof *value);
    *value = (struct server_value){0};
    values->count++;
    if (parent) {
        value->key = parent->count;
        append(parent, value);
    }
    return value;
}

struct server_value *server_value_add_named(struct server_values *values, struct server_value *parent,
                                            struct base_bytes name)
{
    struct server_value *value = server_value_add(values, parent);
    value->key = base_hash_bytes(0, name);
    value->name = name;
    return value;
}

void server_value_set_text(struct server_value *value, struct base_bytes text)
{
    value->kind = SERVER_VALUE_TEXT;
    value->text = text;
    size_t start = text.size > 0 && text.data[0] == '-';
    if (text.size == start || text.size - start > DIGITS_MAX) {
        return;
    }

    int64_t number = 0;
    for (size_t at = start; at < text.size; at++) {
        if (!isdigit(text.data[at])) {
            return;
        }
        number = 10 * number + (text.data[at] - '0');
    }
    value->kind = SERVER_VALUE_NUMBER;
    value->number = number;
    if (start > 0) {
        value->number = -number;
    }
}

struct server_value *server_value_copy(struct base_arena *arena, const struct server_value *value)
{
    struct server_value *copy = base_arena_alloc(arena, sizeof *copy);
    *copy = (struct server_value){.key = value->key,
                                  .name = base_arena_copy(arena, value->name),
                                  .text = base_arena_copy(arena, value->text),
                                  .number = value->number,
                                  .kind = value->kind};
    for (const struct server_value *child = value->first; child; child = child->next) {
        append(copy, server_value_copy(arena, child));
    }
    return copy;
}

const struct server_value *server_value_child(const struct server_value *parent, uint64_t key)
{
    if (!parent) {
        return NULL;
    }

    const struct server_value *child = parent->first;
    while (child && child->key != key) {
        child = child->next;
    }
    return child;
}

const struct server_value *server_value_named(const struct server_value *parent, const char *name)
{
    return server_value_child(parent, base_hash_bytes(0, base_bytes_of(name)));
}

bool server_value_is_scalar(const struct server_value *value)
{
    return !value || value->kind <= SERVER_VALUE_TEXT;
}

bool server_value_number(const struct server_value *value, int64_t *out)
{
    *out = 0;
    if (!value) {
        return true;
    }
    *out = value->number;
    return value->kind < SERVER_VALUE_TEXT;
}

uint64_t server_value_identity(const struct server_value *value)
{
    if (!value || (value->kind == SERVER_VALUE_TEXT && value->text.size == 0)) {
        return 0;
    }
    if (value->kind == SERVER_VALUE_TEXT) {
        return base_hash_bytes(0, value->text);
    }
    if (!server_value_is_scalar(value)) {
        return 1;
    }
    return (uint64_t)value->number;
}

/* Some encoders write a string of bytes as a list of numbers. */
static bool is_byte_list(const struct server_value *value)
{
    for (const struct server_value *item = value->first; item; item = item->next) {
        if (item->kind != SERVER_VALUE_NUMBER || item->number < 0 || item->number > UINT8_MAX) {
            return false;
        }
    }
    return value->kind == SERVER_VALUE_LIST;
}

void server_value_flatten(const struct server_value *value, struct base_buffer *out)
{
    if (!value) {
        return;
    }

    if (value->text.size > 0) {
        server_buffer_add(out, value->text);
    } else if (value->kind == SERVER_VALUE_NUMBER) {
        char digits[24];
        (void)snprintf(digits, sizeof digits, "%" PRId64, value->number);
        server_buffer_add(out, base_bytes_of(digits));
    } else if (is_byte_list(value)) {
        for (const struct server_value *item = value->first; item; item = item->next) {
            base_put_u8(out, (uint8_t)item->number);
        }
    } else {
        for (const struct server_value *child = value->first; child; child = child->next) {
            server_value_flatten(child, out);
        }
    }
    base_put_u8(out, '\n');
}

/* --- paths --- */

const struct server_value *server_path_find(const struct server_path *path, const struct server_value *root)
{
    const struct server_value *value = root;
    for (uint32_t step = 0; value && step < path->depth; step++) {
        value = server_value_child(value, path->keys[step]);
    }
    return value;
}

struct server_path server_path_to_child(const struct server_path *parent, const struct server_value *child)
{
    assert(parent->depth < SERVER_PATH_STEPS_MAX);
    struct server_path path = *parent;
    path.keys[path.depth++] = child->key;

    memset(path.name, 0, sizeof path.name);
    for (size_t at = 0; at < child->name.size && at + 1 < sizeof path.name; at++) {
        path.name[at] = (char)tolower(child->name.data[at]);
    }
    return path;
}

struct server_path server_path_to_parent(const struct server_path *path)
{
    assert(path->depth > 0);
    struct server_path parent = *path;
    parent.depth--;
    parent.name[0] = '\0';
    return parent;
}

bool server_path_starts_with(const struct server_path *path, const struct server_path *start)
{
    return start->depth <= path->depth &&
           memcmp(path->keys, start->keys, start->depth * sizeof *path->keys) == 0;
}

bool server_path_equals(const struct server_path *a, const struct server_path *b)
{
    return a->depth == b->depth && server_path_starts_with(a, b);
}
