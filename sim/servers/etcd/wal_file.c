/* A frame is a little-endian word, with the record's size in 56 bits and its padding in the last byte, and then
 * the record. Each checksum continues the one before. Zeros follow the last frame. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/wal_file.h"

#include "core/base/crc32c.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/protocols/buffer.h"

#include <inttypes.h>

enum { WORD_BYTES = ETCD_WAL_WORD_BYTES, SECTOR_BYTES = 512, SIZE_BITS = 56 };

struct reader {
    FILE *out;
    struct base_bytes file;
    struct base_arena arena;
    uint64_t offset;
    uint32_t checksum;
};

static bool is_zero(const uint8_t *bytes, size_t size)
{
    return size == 0 || (bytes[0] == 0 && memcmp(bytes, bytes + 1, size - 1) == 0);
}

struct etcd_wal_frame etcd_wal_frame_at(uint64_t offset, const uint8_t *bytes)
{
    uint64_t word = base_load_u64(bytes);
    uint64_t size = word & ((UINT64_C(1) << SIZE_BITS) - 1);
    uint64_t padding = word >> 63 ? word >> SIZE_BITS & 7 : 0;
    return (struct etcd_wal_frame){offset + WORD_BYTES, size, offset + WORD_BYTES + size + padding};
}

bool etcd_wal_is_segment(struct base_bytes file)
{
    return file.size > WORD_BYTES + 3 && file.data[0] <= WORD_BYTES && is_zero(file.data + 1, 6) &&
           memcmp(file.data + WORD_BYTES, "\x08\x04\x10", 3) == 0;
}

static bool print_record(struct reader *reader, uint64_t type, struct base_bytes data)
{
    static const char *const entry_types[] = {"normal", "conf-change", "conf-change-v2", "of unknown type"};
    bool is_pair = type == ETCD_WAL_METADATA || type == ETCD_WAL_SNAPSHOT;
    const Pb__WalPair *pair = is_pair ? etcd_unpack(&reader->arena, &pb__wal_pair__descriptor, data) : NULL;
    const Pb__WalTriple *triple = type == ETCD_WAL_ENTRY || type == ETCD_WAL_STATE
                                      ? etcd_unpack(&reader->arena, &pb__wal_triple__descriptor, data)
                                      : NULL;
    if (!pair && !triple && type != ETCD_WAL_CHECKSUM) {
        return false;
    }
    fprintf(reader->out, "%10" PRIu64 "  ", reader->offset);
    if (pair) {
        fprintf(reader->out,
                type == ETCD_WAL_METADATA ? "metadata    member %" PRIx64 " cluster %" PRIx64 "\n"
                                          : "snapshot    index %" PRIu64 " term %" PRIu64 "\n",
                pair->first, pair->second);
    } else if (!triple) {
        fprintf(reader->out, "chain       %08" PRIx32 "\n", reader->checksum);
    } else if (type == ETCD_WAL_STATE) {
        fprintf(reader->out, "hard state  term %" PRIu64 " vote %" PRIx64 " commit %" PRIu64 "\n",
                triple->first, triple->second, triple->third);
    } else {
        fprintf(reader->out, "entry       index %" PRIu64 " term %" PRIu64 " %s, %zu bytes\n", triple->third,
                triple->second, entry_types[triple->first < 3 ? triple->first : 3], triple->data.len);
    }
    return true;
}

/* Returns NULL, or what is wrong with it. */
static const char *take_record(struct reader *reader, struct base_bytes bytes)
{
    base_arena_reset(&reader->arena);
    const Pb__WalRecord *record = etcd_unpack(&reader->arena, &pb__wal_record__descriptor, bytes);
    if (!record) {
        return "a malformed record";
    }
    uint32_t expected = record->data.len > 0
                            ? base_crc32c(reader->checksum, record->data.data, record->data.len)
                            : reader->checksum;
    if (record->checksum != expected && !(record->type == ETCD_WAL_CHECKSUM && reader->offset == 0)) {
        return "a wrong checksum";
    }
    reader->checksum = record->checksum;
    return print_record(reader, record->type, etcd_bytes(record->data)) ? NULL : "a record of unknown form";
}

/* etcd's rule: a sector of the record was never written. */
static bool is_torn(struct base_bytes file, uint64_t from, uint64_t end)
{
    for (uint64_t next; from < end; from = next) {
        next = from - from % SECTOR_BYTES + SECTOR_BYTES;
        if (is_zero(file.data + from, (next < end ? next : end) - from)) {
            return true;
        }
    }
    return false;
}

bool etcd_wal_print(FILE *out, const char *path, struct base_bytes file)
{
    struct reader reader = {.out = out, .file = file};
    const char *damage = NULL;
    bool is_tail = true;
    uint64_t count = 0;
    base_arena_init(&reader.arena, &sim_memory);
    while (!damage && file.size - reader.offset >= WORD_BYTES &&
           base_load_u64(file.data + reader.offset) != 0) {
        struct etcd_wal_frame frame = etcd_wal_frame_at(reader.offset, file.data + reader.offset);
        damage = frame.end > file.size
                     ? "a record that ends after the file"
                     : take_record(&reader, (struct base_bytes){file.data + frame.start, frame.size});
        /* A size that cannot be was not written by etcd, whose frames are aligned. */
        is_tail = !damage ||
                  (frame.end % WORD_BYTES == 0 &&
                   (frame.end > file.size ? frame.size < UINT32_MAX : is_torn(file, frame.start, frame.end)));
        reader.offset = damage ? reader.offset : frame.end;
        count += !damage;
    }
    base_arena_release(&reader.arena);
    if (!damage && !is_zero(file.data + reader.offset, file.size - reader.offset)) {
        damage = "data after the last record";
    }
    if (damage) {
        fprintf(out, "%s:%" PRIu64 ": found %s\n", path, reader.offset, damage);
    }
    fprintf(out, "%s: %" PRIu64 " records of etcd, %s\n", path, count,
            !damage   ? "all intact"
            : is_tail ? "then a torn tail, consistent with a power loss"
                      : "then corruption");
    return is_tail;
}
