/* Decodes the function table that the Go runtime needs for stack traces, and that strip therefore keeps.
 * The layouts are those of runtime/symtab.go from Go 1.18 on. Every offset in the file is untrusted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_GO_TABLE_H
#define SIM_SERVERS_SYMBOLS_GO_TABLE_H

#include "sim/servers/symbols/inside.h"

#include <string.h>

/* Words of pcHeader, and offsets in a _func record. */
enum {
    GO_HEADER_COUNT = 1,
    GO_HEADER_TEXT = 3,
    GO_HEADER_NAMES,
    GO_HEADER_UNITS,
    GO_HEADER_FILES,
    GO_HEADER_VALUES,
    GO_HEADER_RECORDS
};
enum {
    GO_FUNC_NAME = 4,
    GO_FUNC_STACK = 16,
    GO_FUNC_FILES = 20,
    GO_FUNC_LINES = 24,
    GO_FUNC_TABLE_COUNT = 28,
    GO_FUNC_UNIT = 32,
    GO_FUNC_LINE = 36
};
enum { GO_INLINED_MAX = 1 << 16 };

struct go_table {
    struct symbols_reading *reading;
    struct base_bytes bytes;
    bool is_1_20;
    uint64_t text;      /* The address that entries count from, */
    uint64_t func_data; /* and inlining trees, */
    bool has_trees;     /* if that is known. */
    int wrapper_id;     /* The funcID of wrappers, which differs between versions; -1 if unknown. */
};

/* Decodes a table that maps ranges of a function's code to values. */
struct go_cursor {
    uint64_t at;
    uint32_t start; /* The range, as offsets from the function's entry. */
    uint32_t end;
    uint32_t value;
};

struct go_inlining {
    uint32_t calls; /* The table from code to slots of the tree; 0 if there is none. */
    struct base_bytes tree;
};

struct go_inlined_call {
    const char *name;
    int id;
    uint32_t place; /* An offset in the function that has the caller's file and line. */
    uint32_t line;  /* Of the callee's declaration, from Go 1.20 on. */
};

/* Returns false if the file has none. */
bool symbols_find_go_table(struct symbols_reading *reading, struct go_table *table);
/* Calls `use` if the file is a Go program. Returns false otherwise. */
bool symbols_with_go_table(const char *path, void (*use)(const struct go_table *table, void *context),
                           void *context);
/* Is the function neither generated nor part of the standard library? */
bool symbols_is_own_go(const char *name, const char *file);

static inline uint64_t go_load(struct base_bytes bytes, uint64_t offset, size_t size)
{
    uint64_t value = 0;
    if (offset < bytes.size && size <= bytes.size - offset) {
        memcpy(&value, bytes.data + offset, size);
    }
    return value;
}

static inline uint32_t go_u32(const struct go_table *table, uint64_t offset)
{
    return (uint32_t)go_load(table->bytes, offset, 4);
}

static inline uint64_t go_header(const struct go_table *table, uint64_t word)
{
    return go_load(table->bytes, 8 * word, 8);
}

/* "" unless a terminated string starts there. */
static inline const char *go_text_at(const struct go_table *table, uint64_t part, uint32_t offset)
{
    uint64_t at = go_header(table, part) + offset;
    const uint8_t *data = table->bytes.data;
    return at > 0 && at < table->bytes.size && (offset == 0 || data[at - 1] == '\0') &&
                   memchr(data + at, '\0', table->bytes.size - at)
               ? (const char *)data + at
               : "";
}

static inline uint32_t go_next_varint(const struct go_table *table, uint64_t *at)
{
    uint32_t value = 0;
    for (uint32_t shift = 0, byte = 0x80; (byte & 0x80) && shift < 32; shift += 7) {
        byte = (uint32_t)go_load(table->bytes, (*at)++, 1);
        value |= (byte & 0x7f) << shift;
    }
    return value;
}

static inline struct go_cursor go_cursor_of(const struct go_table *table, uint32_t offset)
{
    return (struct go_cursor){.at =
                                  offset == 0 ? UINT64_MAX / 2 : go_header(table, GO_HEADER_VALUES) + offset,
                              .value = UINT32_MAX};
}

static inline bool go_advance(const struct go_table *table, struct go_cursor *cursor)
{
    uint32_t change = go_next_varint(table, &cursor->at);
    if (change == 0 && cursor->end > 0) {
        return false;
    }
    cursor->value += -(change & 1) ^ change >> 1;
    cursor->start = cursor->end;
    cursor->end += go_next_varint(table, &cursor->at);
    return cursor->end > cursor->start;
}

static inline uint32_t go_value_at(const struct go_table *table, uint32_t offset, uint32_t place)
{
    struct go_cursor cursor = go_cursor_of(table, offset);
    while (cursor.end <= place && go_advance(table, &cursor)) {
    }
    return cursor.value;
}

/* --- records --- */

static inline uint64_t go_record_at(const struct go_table *table, uint64_t slot)
{
    return go_header(table, GO_HEADER_RECORDS) +
           go_u32(table, go_header(table, GO_HEADER_RECORDS) + 8 * slot + 4);
}

/* Of funcID, which three more bytes and the offsets of tables and data follow. */
static inline uint64_t go_id_offset(const struct go_table *table, uint64_t record)
{
    return record + GO_FUNC_LINE + (table->is_1_20 ? 4 : 0);
}

static inline uint32_t go_function_size(const struct go_table *table, uint64_t slot)
{
    return go_u32(table, go_header(table, GO_HEADER_RECORDS) + 8 * (slot + 1)) -
           go_u32(table, go_record_at(table, slot));
}

/* `number` is a value of the function's table of files. */
static inline const char *go_file_name(const struct go_table *table, uint64_t record, uint32_t number)
{
    uint32_t slot = go_u32(table, record + GO_FUNC_UNIT) + number;
    return go_text_at(table, GO_HEADER_FILES,
                      go_u32(table, go_header(table, GO_HEADER_UNITS) + UINT64_C(4) * slot));
}

static inline const char *go_file_at(const struct go_table *table, uint64_t record, uint32_t place)
{
    uint32_t files = go_u32(table, record + GO_FUNC_FILES); /* C code has no such table. */
    return files == 0 ? "" : go_file_name(table, record, go_value_at(table, files, place));
}

/* --- inlining --- */

static inline struct go_inlining go_inlining_of(const struct go_table *table, uint64_t record)
{
    enum { TABLE_OF_INLINING = 2, DATA_OF_INLINING = 3 };
    uint64_t offsets = go_id_offset(table, record) + 4;
    uint64_t table_count = go_u32(table, record + GO_FUNC_TABLE_COUNT);
    uint32_t tree = go_u32(table, offsets + 4 * (table_count + DATA_OF_INLINING));
    if (!table->has_trees || table_count <= TABLE_OF_INLINING ||
        go_load(table->bytes, offsets - 1, 1) <= DATA_OF_INLINING || tree == UINT32_MAX) {
        return (struct go_inlining){0};
    }
    return (struct go_inlining){go_u32(table, offsets + UINT64_C(4) * TABLE_OF_INLINING),
                                symbols_bytes_at(table->reading, table->func_data + tree, PF_R)};
}

static inline struct go_inlined_call go_inlined_call(const struct go_table *table,
                                                     const struct go_inlining *inlining, uint32_t slot)
{
    bool is_new = table->is_1_20;
    uint64_t node = (uint64_t)slot * (is_new ? 16 : 20);
    uint32_t name = (uint32_t)go_load(inlining->tree, node + (is_new ? 4 : 12), 4);
    return (struct go_inlined_call){.name = name == 0 ? "" : go_text_at(table, GO_HEADER_NAMES, name),
                                    .id = (int)go_load(inlining->tree, node + (is_new ? 0 : 2), 1),
                                    .place = (uint32_t)go_load(inlining->tree, node + (is_new ? 8 : 16), 4),
                                    .line = is_new ? (uint32_t)go_load(inlining->tree, node + 12, 4) : 0};
}

#endif
