/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/types.h"
#include "core/wal/record.h"
#include "core/wal/text.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/servers/etcd/wal_file.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CHAIN_SIZE = 4, PAIR_SIZE = 16, STATE_SIZE = 24 };

static const char *entry_text(uint8_t subtype)
{
    switch ((enum raft_entry_type)subtype) {
    case RAFT_ENTRY_NORMAL:
        return "normal";
    case RAFT_ENTRY_CONF_CHANGE:
        return "conf-change";
    case RAFT_ENTRY_CONF_CHANGE_V2:
        return "conf-change-v2";
    }
    return "of unknown type";
}

/* What a record says; a checksum has vouched for its bytes, its size is checked here. */
static void print_record(uint64_t offset, const struct wal_record *record)
{
    const uint8_t *at = record->payload.data;
    size_t size = record->payload.size;
    printf("%10" PRIu64 "  ", offset);
    if (record->type == WAL_RECORD_CHAIN && size >= CHAIN_SIZE) {
        printf("chain       %08" PRIx32 "\n", base_load_u32(at));
    } else if (record->type == WAL_RECORD_METADATA && size >= PAIR_SIZE) {
        printf("metadata    member %" PRIx64 " cluster %" PRIx64 "\n", base_load_u64(at),
               base_load_u64(at + 8));
    } else if (record->type == WAL_RECORD_HARD_STATE && size >= STATE_SIZE) {
        printf("hard state  term %" PRIu64 " vote %" PRIx64 " commit %" PRIu64 "\n", base_load_u64(at),
               base_load_u64(at + 8), base_load_u64(at + 16));
    } else if (record->type == WAL_RECORD_ENTRY && size >= PAIR_SIZE) {
        printf("entry       index %" PRIu64 " term %" PRIu64 " %s, %zu bytes\n", base_load_u64(at),
               base_load_u64(at + 8), entry_text(record->subtype), size - PAIR_SIZE);
    } else if (record->type == WAL_RECORD_SNAPSHOT && size >= PAIR_SIZE) {
        printf("snapshot    index %" PRIu64 " term %" PRIu64 "\n", base_load_u64(at), base_load_u64(at + 8));
    } else {
        printf("type %d, %zu bytes: too short for its type\n", (int)record->type, size);
    }
}

/* Print a segment and check every record of it. */
static int print_segment(const char *path, uint64_t sequence, struct base_bytes segment)
{
    struct wal_cursor cursor = {.sequence = sequence};
    struct wal_record record;
    struct wal_damage damage;
    if (segment.size >= WAL_HEADER_SIZE + CHAIN_SIZE) {
        cursor.chain = base_load_u32(segment.data + WAL_HEADER_SIZE); /* The first record says it. */
    }
    uint64_t count = 0;
    enum wal_reading reading;
    uint64_t offset = 0;
    while ((reading = wal_record_read(&cursor, segment, &record, &damage)) == WAL_READ_RECORD) {
        print_record(offset, &record);
        offset = cursor.offset;
        count++;
    }
    if (reading == WAL_READ_END) {
        printf("%s: %" PRIu64 " records, all intact\n", path, count);
        return CMD_HELD;
    }
    uint64_t witness = 0;
    bool is_torn = wal_record_is_torn(&cursor, segment, &damage, &witness);
    printf("%s:%" PRIu64 ": found %s, expected %s\n", path, cursor.offset, damage.found, damage.expected);
    if (is_torn) {
        printf("%s: %" PRIu64 " records, then a torn tail, consistent with a power loss\n", path, count);
        return CMD_HELD;
    }
    printf("%s: %" PRIu64 " records, then corruption", path, count);
    if (witness > 0) {
        printf(": the record at %" PRIu64 " shows that this data had been synced", witness);
    }
    printf("\n");
    return CMD_VIOLATED;
}

static int print_file(const char *path)
{
    const char *slash = strrchr(path, '/');
    uint64_t sequence = 0;
    uint64_t first = 0;
    if (!wal_text_is_segment(slash ? slash + 1 : path, &sequence, &first)) {
        fprintf(stderr, "faultline wal: %s: not a segment name, expected SEQUENCE-INDEX.wal\n", path);
        return CMD_WRONG;
    }
    size_t size = 0;
    uint8_t *data = cmd_file_read(path, "", &size);
    if (!data) {
        fprintf(stderr, "faultline wal: %s: cannot be read\n", path);
        return CMD_WRONG;
    }
    printf("%s: sequence %" PRIu64 ", from index %" PRIu64 ", %zu bytes\n", path, sequence, first, size);
    struct base_bytes file = {.data = data, .size = size};
    int status = !etcd_wal_is_segment(file)           ? print_segment(path, sequence, file)
                 : etcd_wal_print(stdout, path, file) ? CMD_HELD
                                                      : CMD_VIOLATED;
    free(data);
    return status;
}

void cmd_wal_notes(FILE *out)
{
    fputs("Prints and verifies log segments (*.wal) of the built-in core or of etcd, saved by replay --disks.\n", out);
}

int cmd_wal(struct cmd_line *line)
{
    if (line->word_count == 0) {
        fprintf(stderr, "faultline wal: found no FILE, expected log segments\n");
        return CMD_WRONG;
    }
    int status = CMD_HELD;
    for (uint32_t i = 0; i < line->word_count; i++) {
        int own = print_file(line->words[i]);
        status = own > status ? own : status;
    }
    return status;
}
