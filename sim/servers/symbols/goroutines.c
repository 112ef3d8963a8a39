/* Finds where a Go program lists its goroutines.
 *
 * A stripped program has no names for variables or fields, and their places change between versions. But it keeps
 * the names of functions, so two small functions of the runtime reveal them: forEachGRace begins by loading the
 * list's length and address, and casgstatus swaps a goroutine's status atomically. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/debugging.h"

#include "sim/servers/symbols/go_table.h"

struct code {
    uint64_t address;
    struct base_bytes bytes; /* Empty if the function was not found. */
};

static struct code code_of(const struct go_table *table, const char *name)
{
    for (uint64_t slot = 0; slot < go_header(table, GO_HEADER_COUNT); slot++) {
        uint64_t record = go_record_at(table, slot);
        if (strcmp(go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME)), name) == 0) {
            struct code code = {.address = table->text + go_u32(table, record)};
            code.bytes = symbols_bytes_at(table->reading, code.address, PF_X);
            if (code.bytes.size > go_function_size(table, slot)) {
                code.bytes.size = go_function_size(table, slot);
            }
            return code;
        }
    }
    return (struct code){0};
}

/* The address that the next `mov register, [rip + offset]` reads, or 0. Moves `*at` past it. */
static uint64_t next_load(struct code code, size_t *at)
{
    enum { OPCODE_BYTES = 3, BYTES = 7, ANY_REGISTER = 0xc7fffb, OPCODE = 0x058b48 };
    for (; *at + BYTES <= code.bytes.size; (*at)++) {
        if ((go_load(code.bytes, *at, OPCODE_BYTES) & ANY_REGISTER) == OPCODE) {
            int32_t offset = (int32_t)go_load(code.bytes, *at + OPCODE_BYTES, 4);
            *at += BYTES;
            return code.address + *at + (uint64_t)offset;
        }
    }
    return 0;
}

/* The offset in the first `lock cmpxchg [register + offset], register`, or 0. */
static uint32_t swapped_offset(struct code code)
{
    enum {
        LOCK = 0xf0,
        REX = 0x40,
        OPCODE_BYTES = 3,
        ANY_REGISTERS = 0xc0ffff,
        OPCODE = 0x80b10f,
        HAS_INDEX = 4
    };
    for (size_t at = 0; at + 1 < code.bytes.size; at++) {
        size_t opcode_at = at + 1 + ((code.bytes.data[at + 1] & 0xf0) == REX);
        uint64_t opcode = go_load(code.bytes, opcode_at, OPCODE_BYTES);
        if (code.bytes.data[at] == LOCK && (opcode & ANY_REGISTERS) == OPCODE) {
            return (uint32_t)go_load(code.bytes, opcode_at + OPCODE_BYTES + ((opcode >> 16 & 7) == HAS_INDEX),
                                     4);
        }
    }
    return 0;
}

static void locate(const struct go_table *table, void *context)
{
    struct symbols_goroutines *list = context;
    struct code visitor = code_of(table, "runtime.forEachGRace");
    size_t at = 0;
    GElf_Ehdr header;
    if (gelf_getehdr(table->reading->elf, &header)) {
        list->entry = header.e_entry;
        list->length = next_load(visitor, &at);
        list->array = next_load(visitor, &at);
        list->status_offset = swapped_offset(code_of(table, "runtime.casgstatus"));
    }
}

bool symbols_find_goroutines(const char *path, struct symbols_goroutines *list)
{
    *list = (struct symbols_goroutines){0};
    return symbols_with_go_table(path, locate, list) && list->array != 0 && list->status_offset != 0;
}
