/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/go_parking.h"

#include "sim/servers/symbols/go_table.h"

struct function {
    uint64_t entry; /* 0 if the program lacks it. */
    uint32_t size;
};

/* A wrapper has the name of its function, but another file. */
static struct function find_function(const struct go_table *table, const char *name, const char *file)
{
    uint64_t count = go_header(table, GO_HEADER_COUNT);
    for (uint64_t slot = 0; slot < count; slot++) {
        uint64_t record = go_record_at(table, slot);
        if (strcmp(go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME)), name) == 0 &&
            strstr(go_file_at(table, record, 0), file)) {
            return (struct function){table->text + go_u32(table, record), go_function_size(table, slot)};
        }
    }
    return (struct function){0};
}

/* The function ends with `add $N, %rsp; popfq; pop %rbp; ret`, where N has one byte or four. */
static void find_epilogue(const struct go_table *table, struct function function,
                          struct symbols_go_parking *parking)
{
    enum { ADD_SHORT = 0xc48348, ADD_LONG = 0xc48148, ADD_BYTES = 3, POP_AND_RETURN = 0xc35d9d };
    struct base_bytes code = symbols_bytes_at(table->reading, function.entry, PF_X);
    for (uint32_t at = 0; at < function.size && at < code.size; at++) {
        uint64_t opcode = go_load(code, at, ADD_BYTES);
        size_t operand_bytes = 1;
        if (opcode == ADD_LONG) {
            operand_bytes = 4;
        } else if (opcode != ADD_SHORT) {
            continue;
        }

        if (go_load(code, at + ADD_BYTES + operand_bytes, 3) == POP_AND_RETURN) {
            parking->epilogue_address = function.entry + at;
            parking->saved_bytes = (uint32_t)go_load(code, at + ADD_BYTES, operand_bytes);
            return;
        }
    }
}

static void search_runtime(const struct go_table *table, void *result)
{
    struct symbols_go_parking parking = {
        .enter_address = find_function(table, "runtime.entersyscallblock", "proc.go").entry,
        .exit_address = find_function(table, "runtime.exitsyscall", "proc.go").entry};
    if (parking.enter_address == 0) { /* The linker drops it from a program that never blocks that way. */
        parking.enter_address = find_function(table, "runtime.entersyscall", "proc.go").entry;
    }
    find_epilogue(table, find_function(table, "runtime.asyncPreempt", "amd64.s"), &parking);

    if (parking.enter_address != 0 && parking.exit_address != 0 && parking.epilogue_address != 0) {
        *(struct symbols_go_parking *)result = parking;
    }
}

struct symbols_go_parking symbols_read_go_parking(const char *path)
{
    struct symbols_go_parking parking = {0};
    (void)symbols_with_go_table(path, search_runtime, &parking);
    return parking;
}
