/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/check/state.h"
#include "sim/world/data/snapshot_file.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define BYTES(text) ((struct base_bytes){(const uint8_t *)(text), sizeof(text) - 1})
#define REVISION(number) "\0\0\0\0\0\0\0" number "_\0\0\0\0\0\0\0\0"

/* Puts k, puts l, and deletes k, in two leaves. */
static struct base_buffer example(void)
{
    const struct bolt_pair records[] = {
        {BYTES(REVISION("\2")), BYTES("\x0a\1k\x10\2\x18\2\x20\1\x2a\3old")},
        {BYTES(REVISION("\3")), BYTES("\x0a\1l\x10\3\x18\3\x20\1\x2a\3new")},
        {BYTES(REVISION("\4") "t"), BYTES("\x0a\1k")},
    };
    struct bolt_writer writer = {.bytes.allocator = &sim_memory, .page_bytes = 512};
    uint8_t pages[4][BOLT_BUCKET_BYTES];
    (void)base_buffer_extend(&writer.bytes, 2 * writer.page_bytes);
    sim_bolt_add_page(&writer, BOLT_LEAF, records, 2, pages[0]);
    sim_bolt_add_page(&writer, BOLT_LEAF, records + 2, 1, pages[1]);

    const struct bolt_pair leaves[] = {{records[0].key, {pages[0], BOLT_BUCKET_BYTES}},
                                       {records[2].key, {pages[1], BOLT_BUCKET_BYTES}}};
    sim_bolt_add_page(&writer, BOLT_BRANCH, leaves, 2, pages[2]);
    sim_bolt_add_page(&writer, BOLT_LEAF, NULL, 0, pages[3]);

    const struct bolt_pair buckets[] = {{BYTES("key"), {pages[2], BOLT_BUCKET_BYTES}},
                                        {BYTES("lease"), {pages[3], BOLT_BUCKET_BYTES}},
                                        {BYTES("meta"), {pages[3], BOLT_BUCKET_BYTES}}};
    sim_bolt_commit(&writer, buckets, 3);
    return writer.bytes;
}

Test(sim_snapshot_file, deleted_keys_are_absent_but_their_values_are_private)
{
    struct base_buffer bytes = example();
    struct sim_snapshot_file file;
    cr_assert_null(sim_snapshot_parse(base_buffer_view(&bytes), &file));
    cr_assert_eq(sim_snapshot_revision(&file.database), 4);
    cr_assert_eq(file.record_count, 1);
    cr_assert(base_bytes_equal(file.records[0].value, BYTES("new")));

    sim_private_values_use(&file.values);
    cr_assert(sim_value_is_private(BYTES("old")));
    cr_assert_not(sim_value_is_private(BYTES("other")));
    sim_private_values_use(NULL);
    sim_snapshot_release(&file);
    base_buffer_release(&bytes);
}

/* The store has a record at revision 3, unless it is empty, and has been compacted at `compacted`, unless that is NULL. */
static int64_t bump_of(bool is_empty, const char *compacted, int64_t requested)
{
    const struct bolt_pair record = {BYTES(REVISION("\3")), BYTES("\x0a\1l\x10\3\x18\3\x20\1\x2a\3new")};
    const struct bolt_pair mark = {BYTES("finishedCompactRev"),
                                   {(const uint8_t *)compacted, SIM_REVISION_KEY_BYTES}};
    struct bolt_writer writer = {.bytes.allocator = &sim_memory, .page_bytes = 512};
    uint8_t pages[2][BOLT_BUCKET_BYTES];
    (void)base_buffer_extend(&writer.bytes, 2 * writer.page_bytes);
    sim_bolt_add_page(&writer, BOLT_LEAF, &record, !is_empty, pages[0]);
    sim_bolt_add_page(&writer, BOLT_LEAF, &mark, compacted != NULL, pages[1]);

    const struct bolt_pair buckets[] = {{BYTES("key"), {pages[0], BOLT_BUCKET_BYTES}},
                                        {BYTES("meta"), {pages[1], BOLT_BUCKET_BYTES}}};
    sim_bolt_commit(&writer, buckets, 2);
    const struct bolt_file database = sim_bolt_open(base_buffer_view(&writer.bytes));
    int64_t bump = sim_snapshot_bump(&database, requested);
    base_buffer_release(&writer.bytes);
    return bump;
}

Test(sim_snapshot_file, a_bump_counts_from_the_newest_record)
{
    cr_assert_eq(bump_of(false, NULL, 50), 50);
    cr_assert_eq(bump_of(true, NULL, 50), 49);
    cr_assert_eq(bump_of(true, NULL, 0), 0);
    cr_assert_eq(bump_of(false, REVISION("\2"), 50), 50);
    cr_assert_eq(bump_of(false, REVISION("\7"), 50), 46);
    cr_assert_eq(bump_of(false, REVISION("\7"), 2), 0);
}

Test(sim_snapshot_file, random_damage_is_refused_or_stays_within_the_file)
{
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_DISK);
    uint32_t refused_count = 0;
    for (int round = 0; round < 20000; round++) {
        struct base_buffer bytes = example();
        for (int change = 0; change < 3; change++) {
            uint64_t page = sim_random_below(&random, bytes.size / 512);
            uint64_t offset = page * 512 + sim_random_below(&random, 128);
            bytes.data[offset] = (uint8_t)sim_random_below(&random, round % 2 ? 8 : 256);
        }

        struct sim_snapshot_file file;
        bool is_refused = sim_snapshot_parse(base_buffer_view(&bytes), &file) != NULL;
        refused_count += is_refused;
        for (uint32_t slot = 0; !is_refused && slot < file.record_count; slot++) {
            const struct kv_record *record = &file.records[slot];
            cr_assert(record->key.data + record->key.size <= bytes.data + bytes.size);
            cr_assert(record->mod_revision <= sim_snapshot_revision(&file.database));
        }
        sim_snapshot_release(&file);
        base_buffer_release(&bytes);
    }
    cr_assert(refused_count > 1000 && refused_count < 19000);
}
