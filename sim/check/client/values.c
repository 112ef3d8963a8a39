/* Copies of long values, so that a message can show where two of them differ. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/private_values.h"
#include "sim/base/utf8.h"
#include "sim/check/client/state.h"

#include <stdlib.h>

enum { KEPT_BYTES_MAX = 32 << 20, SHOWN_BYTES = 8 };

void check_values_free(struct check_clients *clients)
{
    for (uint32_t slot = 0; slot < clients->values.count; slot++) {
        free((void *)(uintptr_t)clients->values.at[slot].data);
    }
    free(clients->values.at);
    check_table_release(&clients->value_table);
}

struct seen_value check_value_keep(struct check_clients *clients, struct base_bytes value)
{
    struct seen_value seen = check_seen_value(value);
    if (value.size > sizeof seen.head && clients->value_bytes + value.size <= KEPT_BYTES_MAX &&
        check_table_find(&clients->value_table, seen.digest) == CHECK_TABLE_NONE) {
        check_table_add(&clients->value_table, seen.digest, clients->values.count);
        const uint8_t *copy = memcpy(check_resize(NULL, value.size, 1), value.data, value.size);
        *CHECK_PUSH(clients->values) = (struct base_bytes){copy, value.size};
        clients->value_bytes += value.size;
    }
    return seen;
}

/* No data if the value was not kept. */
static struct base_bytes bytes_of(const struct check_clients *clients, const struct seen_value *value)
{
    if (value->size <= sizeof value->head) {
        return (struct base_bytes){value->head, value->size};
    }
    uint32_t slot = check_table_find(&clients->value_table, value->digest);
    return slot == CHECK_TABLE_NONE ? (struct base_bytes){0} : clients->values.at[slot];
}

static void show(char *out, size_t size, struct base_bytes value, size_t offset)
{
    size_t left = value.size - offset;
    (void)check_utf8_print(out, size, value.data + offset, left < SHOWN_BYTES ? left : SHOWN_BYTES);
}

const char *check_text_difference(struct check_clients *clients, const struct seen_value *a,
                                  const struct seen_value *b)
{
    if (!a->is_known || !b->is_known || a->digest == b->digest ||
        memcmp(a->head, b->head, sizeof a->head) != 0) {
        return "";
    }
    if (sim_value_is_private((struct base_bytes){a->head, a->size})) {
        return "; the values differ";
    }
    struct base_bytes left = bytes_of(clients, a);
    struct base_bytes right = bytes_of(clients, b);
    if (!left.data || !right.data) {
        return "; the values differ after the bytes shown";
    }
    size_t offset = 0;
    while (offset < left.size && offset < right.size && left.data[offset] == right.data[offset]) {
        offset++;
    }
    char texts[2][4 * SHOWN_BYTES + 1];
    show(texts[0], sizeof texts[0], left, offset);
    show(texts[1], sizeof texts[1], right, offset);
    return check_text(clients, "; the values first differ at byte %zu: \"%s\" and \"%s\"", offset, texts[0],
                      texts[1]);
}
