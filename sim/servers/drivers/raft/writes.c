/* Finds clients' values in the entries that members send each other.
 *
 * Only recent writes are searched for. One that leaves the search stays *distinctive* only if it has succeeded and was
 * found, since otherwise an entry with it might go unnoticed. A write leaves early if another request contains its value. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/drivers/raft/state.h"

#include "core/base/hash.h"
#include "core/base/map.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/private_values.h"

#include <stdlib.h>

enum {
    SEARCHED_MAX = 256,
    WRITES_MAX = 1 << 16,
    ENTRIES_MAX = 1 << 18,
    COMPARED_MAX = 4096,
    QUOTED_BYTES = 24
};

struct searched_write {
    struct driver_write *write; /* NULL once it has left. */
    uint32_t form_count;
    uint64_t form_pairs[SERVER_PATTERN_FORMS_MAX]; /* One for each form of the value. */
};

struct seen_entry {
    struct driver_write *write; /* The first that it has, or NULL. */
    uint32_t slot;              /* Among that write's entries. */
};

struct driver_writes {
    struct base_arena arena;
    bool has_plain_values;
    struct driver_write **items;
    uint32_t count, capacity;
    struct base_map by_operands;
    struct base_map entries;
    struct searched_write searched[SEARCHED_MAX]; /* A ring. */
    struct server_pattern
        patterns[SEARCHED_MAX]; /* The writes' patterns stand apart, since they are large. */
    uint32_t searched_count;
};

struct driver_writes *driver_writes_new(bool has_plain_values)
{
    struct driver_writes *writes = sim_allocate(sizeof *writes);
    writes->has_plain_values = has_plain_values;
    base_arena_init(&writes->arena, &sim_memory);
    base_map_init(&writes->by_operands, &sim_memory);
    base_map_init(&writes->entries, &sim_memory);
    return writes;
}

void driver_writes_free(struct driver_writes *writes)
{
    base_map_release(&writes->by_operands);
    base_map_release(&writes->entries);
    base_arena_release(&writes->arena);
    free(writes->items);
    free(writes);
}

void driver_quote(struct base_bytes bytes, char out[CHECK_QUOTE_BYTES])
{
    char text[QUOTED_BYTES + 1];
    bytes = sim_value_shown(bytes);
    char *masked = sim_environment_hide(&bytes, SIM_HIDE_LONG);
    const char *ending = "";
    if (bytes.size > QUOTED_BYTES) {
        ending = "…";
    }

    (void)server_printable(bytes, text, sizeof text);
    (void)snprintf(out, CHECK_QUOTE_BYTES, "\"%s%s\"", text, ending);
    free(masked);
}

/* --- the search --- */

static struct base_bytes value_of(const struct driver_write *write)
{
    return (struct base_bytes){write->value, write->value_size};
}

/* One bit for each pair of adjacent bytes. A part has no bit that its whole lacks, which spares most searches. */
static uint64_t pairs_of(struct base_bytes bytes)
{
    uint64_t pairs = 0;
    for (size_t end = 1; end < bytes.size; end++) {
        pairs |= UINT64_C(1) << ((11U * bytes.data[end - 1] + bytes.data[end]) % 64);
    }
    return pairs;
}

static bool is_subset(uint64_t part, uint64_t whole)
{
    return (part & ~whole) == 0;
}

static bool contains(struct base_bytes whole, struct base_bytes part)
{
    return whole.size >= part.size && memmem(whole.data, whole.size, part.data, part.size) != NULL;
}

static void init_pattern(const struct driver_writes *writes, const struct driver_write *write,
                         struct server_pattern *out)
{
    server_pattern_init(out, value_of(write));
    if (writes->has_plain_values && out->form_count > 1) {
        out->form_count = 1;
    }
}

static uint32_t searched_slots(const struct driver_writes *writes)
{
    return (uint32_t)rules_min(writes->searched_count, SEARCHED_MAX);
}

static void leave_search(struct searched_write *searched)
{
    if (searched->write) {
        struct check_shown_write *shown = &searched->write->shown;
        shown->is_distinctive &= shown->has_succeeded && shown->entry_count > 0;
    }
    searched->write = NULL;
}

void driver_writes_see_operand(struct driver_writes *writes, struct base_bytes operand)
{
    uint64_t pairs = pairs_of(operand);
    uint32_t slot_count = searched_slots(writes);
    for (uint32_t slot = 0; slot < slot_count && operand.size > 0; slot++) {
        struct searched_write *searched = &writes->searched[slot];
        if (searched->write && is_subset(searched->form_pairs[0], pairs) &&
            contains(operand, value_of(searched->write))) {
            leave_search(searched);
        }
    }
}

/* The most recent writes count even after they have left the search. */
static bool is_part_of_another(const struct driver_writes *writes, const struct driver_write *write)
{
    for (uint32_t age = 0; age < writes->count && age < SEARCHED_MAX; age++) {
        const struct driver_write *other = writes->items[writes->count - 1 - age];
        if (other != write && is_subset(write->value_pairs, other->value_pairs) &&
            contains(value_of(other), value_of(write))) {
            return true;
        }
    }
    return false;
}

static struct searched_write *find_searched(struct driver_writes *writes, const struct driver_write *write)
{
    for (uint32_t slot = 0; slot < searched_slots(writes); slot++) {
        if (writes->searched[slot].write == write) {
            return &writes->searched[slot];
        }
    }
    return NULL;
}

static void enter_search(struct driver_writes *writes, struct driver_write *write,
                         struct base_bytes sent_value)
{
    write->value_size = (uint32_t)rules_min(sent_value.size, sizeof write->value);
    memcpy(write->value, sent_value.data, write->value_size);
    write->value_pairs = pairs_of(value_of(write));
    driver_writes_see_operand(writes, sent_value);

    struct server_pattern pattern;
    init_pattern(writes, write, &pattern);
    write->shown.is_distinctive &= server_pattern_is_distinctive(&pattern) &&
                                   !is_part_of_another(writes, write) && writes->entries.count < ENTRIES_MAX;
    if (write->shown.is_distinctive) {
        uint32_t place = writes->searched_count++ % SEARCHED_MAX;
        struct searched_write *searched = &writes->searched[place];
        writes->patterns[place] = pattern;
        leave_search(searched);
        *searched = (struct searched_write){.write = write, .form_count = pattern.form_count};
        for (uint32_t slot = 0; slot < pattern.form_count; slot++) {
            const struct server_form *form = &pattern.forms[slot];
            size_t fixed_size = form->size - (form->open_bits > 0);
            searched->form_pairs[slot] = pairs_of((struct base_bytes){form->bytes, fixed_size});
        }
    }
}

/* --- requests --- */

static struct base_bytes operands_of(const struct driver_write *write)
{
    static_assert(offsetof(struct driver_write, value_hash) ==
                      offsetof(struct driver_write, key_hash) + sizeof(uint64_t),
                  "the two hashes form one key");
    return (struct base_bytes){(const uint8_t *)write + offsetof(struct driver_write, key_hash),
                               2 * sizeof(uint64_t)};
}

struct driver_write *driver_writes_find(const struct driver_writes *writes, struct base_bytes key,
                                        struct base_bytes value)
{
    const uint64_t hashes[] = {base_hash_bytes(0, key), base_hash_bytes(0, value)};
    return base_map_get(&writes->by_operands, (struct base_bytes){(const uint8_t *)hashes, sizeof hashes});
}

struct driver_write *driver_writes_begin(struct driver_writes *writes, struct base_bytes key,
                                         struct base_bytes value, uint64_t cluster_id)
{
    struct driver_write *write = driver_writes_find(writes, key, value);
    if (write) {
        write->shown.attempt_count++;
        write->shown.is_distinctive &= find_searched(writes, write) != NULL;
        return write;
    }
    if (writes->count == WRITES_MAX) {
        driver_writes_see_operand(writes, value);
        return NULL;
    }

    write = base_arena_alloc(&writes->arena, sizeof *write);
    *write = (struct driver_write){.shown = {.id = writes->count + 1,
                                             .cluster_id = cluster_id,
                                             .attempt_count = 1,
                                             .is_distinctive = value.size > 0 && !contains(key, value)},
                                   .key_hash = base_hash_bytes(0, key),
                                   .value_hash = base_hash_bytes(0, value)};
    driver_quote(value, write->shown.value);
    base_map_insert(&writes->by_operands, operands_of(write), write);
    writes->items =
        sim_grow(writes->items, &writes->capacity, writes->count + 1, sizeof(struct driver_write *));
    writes->items[writes->count++] = write;
    if (value.size > 0) {
        enter_search(writes, write, value);
    }
    return write;
}

void driver_writes_see_encoding(struct driver_writes *writes, struct base_bytes value,
                                struct base_bytes sent_value)
{
    uint64_t hash = base_hash_bytes(0, value);
    for (uint32_t slot = 0; slot < searched_slots(writes); slot++) {
        struct driver_write *write = writes->searched[slot].write;
        if (write && write->value_hash == hash && !base_bytes_equal(value_of(write), sent_value)) {
            writes->searched[slot].write = NULL;
            enter_search(writes, write, sent_value);
            return;
        }
    }
}

/* --- entries --- */

static bool has_value(const struct driver_writes *writes, const struct driver_write *write,
                      struct base_bytes content)
{
    struct server_pattern pattern;
    if (contains(content, value_of(write))) {
        return true;
    }
    init_pattern(writes, write, &pattern);
    return server_pattern_find(&pattern, content, 0).form != NULL;
}

static bool may_match(const struct searched_write *searched, uint64_t content_pairs)
{
    for (uint32_t slot = 0; slot < searched->form_count; slot++) {
        if (is_subset(searched->form_pairs[slot], content_pairs)) {
            return true;
        }
    }
    return false;
}

/* A server may strip or rewrite an entry, so only another client's value shows that it has changed. */
static bool has_changed(const struct driver_writes *writes, const struct seen_entry *seen,
                        struct base_bytes content)
{
    if (!seen->write || !seen->write->shown.is_distinctive || has_value(writes, seen->write, content)) {
        return false;
    }

    for (uint32_t age = 0; age < writes->count && age < COMPARED_MAX; age++) {
        const struct driver_write *other = writes->items[writes->count - 1 - age];
        if (other->shown.is_distinctive && contains(content, value_of(other))) {
            return true;
        }
    }
    return false;
}

static void search_entry(struct driver_writes *writes, const struct check_sighting *append,
                         struct rules_place entry, struct base_bytes content, struct seen_entry *out)
{
    uint64_t pairs = pairs_of(content);
    uint32_t slot_count = searched_slots(writes);
    for (uint32_t slot = 0; slot < slot_count; slot++) {
        struct driver_write *write = writes->searched[slot].write;
        if (!write || !may_match(&writes->searched[slot], pairs) ||
            !server_pattern_find(&writes->patterns[slot], content, 0).form) {
            continue;
        }

        uint32_t count = write->shown.entry_count++;
        if (count >= CHECK_WRITE_ENTRIES_MAX) {
            continue;
        }
        write->shown.entries[count] = entry;
        write->shown.carriers[count] = *append;
        if (!out->write) {
            *out = (struct seen_entry){write, count};
        }
    }
}

const struct check_sighting *driver_writes_see_entry(struct driver_writes *writes, uint64_t cluster_id,
                                                     const struct check_sighting *append,
                                                     struct rules_place entry, struct base_bytes content)
{
    const uint64_t numbers[] = {cluster_id, entry.index, entry.term};
    const struct base_bytes key = {(const uint8_t *)numbers, sizeof numbers};
    struct seen_entry *seen = base_map_get(&writes->entries, key);
    if (seen && has_changed(writes, seen, content)) {
        return &seen->write->shown.carriers[seen->slot];
    }
    if (seen) {
        return NULL;
    }

    if (writes->entries.count == ENTRIES_MAX) {
        for (uint32_t slot = 0; slot < searched_slots(writes); slot++) {
            leave_search(&writes->searched[slot]);
        }
        return NULL;
    }
    seen = base_arena_alloc(&writes->arena, sizeof *seen);
    *seen = (struct seen_entry){0};
    base_map_insert(&writes->entries, base_arena_copy(&writes->arena, key), seen);
    search_entry(writes, append, entry, content, seen);
    return NULL;
}

const struct check_shown_write *driver_writes_in_entry(const struct driver_writes *writes,
                                                       uint64_t cluster_id, struct rules_place entry)
{
    const uint64_t numbers[] = {cluster_id, entry.index, entry.term};
    const struct seen_entry *seen =
        base_map_get(&writes->entries, (struct base_bytes){(const uint8_t *)numbers, sizeof numbers});
    if (!seen || !seen->write) {
        return NULL;
    }
    return &seen->write->shown;
}
