/* The ordered set of keys that clients have named. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"

#include <stdlib.h>

struct seen_value check_seen_value(struct base_bytes value)
{
    struct seen_value seen = {.digest = check_value_digest(value), .is_known = true};
    size_t kept = value.size < sizeof seen.head ? value.size : sizeof seen.head;
    seen.size = (uint8_t)(kept + (value.size > kept));
    if (kept > 0) {
        memcpy(seen.head, value.data, kept);
    }
    return seen;
}

struct seen_value check_seen_expected(const struct kv_compare *compare)
{
    return compare->target == KV_COMPARE_VALUE ? check_seen_value(compare->value) : (struct seen_value){0};
}

struct seen_key *check_seen_key(struct check_clients *clients, struct base_bytes name)
{
    struct seen_key *key = base_map_get(&clients->keys, name);
    if (key) {
        return key;
    }
    key = check_resize(NULL, 1, sizeof *key + name.size);
    *key = (struct seen_key){.name = {.data = (const uint8_t *)(key + 1), .size = name.size},
                             .number = (uint32_t)clients->keys.count,
                             .stamp = clients->stamp};
    if (name.size > 0) {
        memcpy(key + 1, name.data, name.size);
    }
    check_unobserved_mark(clients, key);
    base_map_insert(&clients->keys, key->name, key);
    return key;
}

struct seen_range check_seen_range(const struct check_clients *clients, struct base_bytes key,
                                   struct base_bytes end)
{
    return (struct seen_range){.cursor = base_map_seek(&clients->keys, key), .key = key, .end = end};
}

struct seen_range check_seen_all(const struct check_clients *clients)
{
    return check_seen_range(clients, base_bytes_of(""),
                            (struct base_bytes){.data = (const uint8_t *)"", .size = 1});
}

struct seen_key *check_seen_next(struct seen_range *range)
{
    struct seen_key *key = base_map_next(&range->cursor);
    return key && check_range_has(range->key, range->end, key->name) ? key : NULL;
}

void check_seen_keys_release(struct check_clients *clients)
{
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; (key = check_seen_next(&all));) {
        for (uint32_t slot = 0; slot < key->histories.count; slot++) {
            free(key->histories.at[slot].versions.at);
        }
        free(key->histories.at);
        free(key->intents.list.at);
        free(key->copies.at);
        free(key->plain.backed_up.digests.at);
        free(key->service_call);
        free(key);
    }
    base_map_release(&clients->keys);
}
