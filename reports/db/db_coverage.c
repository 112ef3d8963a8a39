/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_coverage.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Request coverage is reported by a live campaign only, and is not stored. */
enum { COUNTERS = offsetof(struct sim_coverage, asked) / sizeof(uint32_t) };

void report_db_coverage_key(char out[17])
{
    uint64_t hash = base_hash_u64(0, SIM_STATION_COUNT);
    for (int i = 0; i < SIM_FAULT_COUNT; i++) {
        hash = base_hash_bytes(hash, base_bytes_of(sim_fault_text((enum sim_fault)i)));
    }
    for (int i = 0; i < SIM_FRAME_COUNT; i++) {
        hash = base_hash_bytes(hash, base_bytes_of(sim_frame_fault_text((enum sim_frame_fault)i)));
    }
    for (uint32_t i = 0; i < SIM_MESSAGE_COUNT; i++) {
        hash = base_hash_bytes(hash, base_bytes_of(sim_coverage_message_text(i)));
    }
    (void)snprintf(out, 17, "%016" PRIx64, hash);
}

bool report_db_coverage_is_compatible(sqlite3 *handle)
{
    char key[17];
    sqlite3_stmt *row = NULL;
    report_db_coverage_key(key);
    (void)sqlite3_prepare_v2(handle, "SELECT 1 FROM about WHERE name = 'coverage' AND value = ?", -1, &row,
                             NULL);
    (void)sqlite3_bind_text(row, 1, key, -1, SQLITE_TRANSIENT);
    bool is_compatible = row && sqlite3_step(row) == SQLITE_ROW;
    (void)sqlite3_finalize(row);
    return is_compatible;
}

static void put_varint(struct base_buffer *out, uint32_t value)
{
    for (; value >= 128; value >>= 7) {
        base_put_u8(out, (uint8_t)(value | 128));
    }
    base_put_u8(out, (uint8_t)value);
}

/* Returns false at the end of the input. */
static bool get_varint(struct base_reader *reader, uint32_t *out)
{
    *out = 0;
    for (uint32_t shift = 0; shift < 32; shift += 7) {
        uint8_t byte = base_get_u8(reader);
        *out |= (uint32_t)(byte & 127) << shift;
        if (byte < 128) {
            break;
        }
    }
    return !reader->failed;
}

void report_db_coverage_write(const struct sim_coverage *coverage, struct base_buffer *out)
{
    uint32_t counts[COUNTERS];
    uint32_t last = 0;
    memcpy(counts, coverage, sizeof counts);
    for (uint32_t place = 0; place < COUNTERS; place++) {
        if (counts[place] > 0) {
            put_varint(out, place - last);
            put_varint(out, counts[place]);
            last = place;
        }
    }
}

struct sim_coverage *report_db_coverage_read(const void *data, int size)
{
    uint32_t counts[COUNTERS] = {0};
    uint32_t place = 0;
    uint32_t step = 0;
    struct base_reader reader;
    base_reader_init(&reader, (struct base_bytes){.data = data, .size = size > 0 ? (size_t)size : 0});
    while (base_reader_left(&reader) > 0) {
        uint32_t count = 0;
        if (!get_varint(&reader, &step) || !get_varint(&reader, &count) || step >= COUNTERS - place) {
            return NULL;
        }
        place += step;
        counts[place] = count;
    }
    struct sim_coverage *coverage = sim_allocate(sizeof *coverage);
    memcpy(coverage, counts, sizeof counts);
    return coverage;
}
