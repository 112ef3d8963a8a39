/* The journalling disk under random operations, against simple models of its names and its space. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#include "sim/world/disk/posix.h"
#include "sim/world/disk/strict.h"

#include <sys/stat.h>

static const char *const directories[] = {"", "a", "b", "a/a", "a/b", "b/a", "b/b"};
enum { DIRECTORY_COUNT = sizeof directories / sizeof directories[0], ENTRY_COUNT = 4, NAME_BYTES = 16 };

static struct rig *rig;
static struct sim_disk *disk;

static void start(uint64_t seed)
{
    rig = rig_new((struct linux_options){.seed = seed});
    disk = rig->machines[1].disk;
}

static uint64_t below(uint64_t bound)
{
    return sim_random_below(&rig->random, bound);
}

static void complete(void)
{
    sim_disk_settle(disk);
    rig_run(rig, NULL, RIG_SECOND);
}

/* Entries 0 and 1 are directories, except at the lowest level. */
static void name_of(char name[NAME_BYTES], size_t directory, size_t entry)
{
    snprintf(name, NAME_BYTES, "%s%s%c", directories[directory], directory == 0 ? "" : "/", "abxy"[entry]);
}

static uint64_t number_of(const char *name)
{
    disk_file file = sim_disk_find(disk, name);
    return file == 0 ? 0 : sim_disk_attributes(disk, file)->number;
}

static bool exists(size_t directory)
{
    return directory == 0 || number_of(directories[directory]) != 0;
}

static int depth_of(size_t directory)
{
    return directory == 0 ? 0 : directory < 3 ? 1 : 2;
}

static void change_names(void)
{
    char names[2][NAME_BYTES];
    size_t parents[2] = {below(DIRECTORY_COUNT)};
    parents[1] = below(DIRECTORY_COUNT);
    size_t entry = below(ENTRY_COUNT);
    name_of(names[0], parents[0], entry);
    name_of(names[1], parents[1], entry ^ below(2));
    disk_file file;
    if (!exists(parents[0]) || !exists(parents[1]) || strcmp(names[0], names[1]) == 0) {
        return;
    }
    if (number_of(names[0]) == 0) {
        sim_disk_create(disk, 0, file = sim_disk_reserve(disk), names[0]);
        sim_disk_attributes(disk, file)->mode = entry < 2 ? S_IFDIR : S_IFREG;
        sim_disk_close(disk, file);
    } else if (below(4) == 0 && sim_disk_longest_below(disk, names[0]) == 0) {
        sim_disk_remove(disk, 0, names[0]);
    } else if (below(4) == 0 && sim_disk_open(disk, names[0], &file, &(uint64_t){0}) == DISK_OK) {
        sim_disk_sync(disk, 0, file);
        sim_disk_close(disk, file);
    } else if (sim_disk_longest_below(disk, names[1]) == 0 &&
               (entry >= 2 || depth_of(parents[0]) == depth_of(parents[1]))) {
        sim_disk_rename(disk, 0, names[0], names[1]);
    }
    complete();
}

static void expect_tree(void)
{
    uint64_t seen[DIRECTORY_COUNT * ENTRY_COUNT];
    size_t count = 0;
    for (size_t i = 0; i < (size_t)DIRECTORY_COUNT * ENTRY_COUNT; i++) {
        char name[NAME_BYTES];
        name_of(name, i / ENTRY_COUNT, i % ENTRY_COUNT);
        if ((seen[count] = number_of(name)) != 0) {
            cr_assert(exists(i / ENTRY_COUNT), "%s has no directory", name);
            for (size_t k = 0; k < count; k++) {
                cr_assert_neq(seen[k], seen[count], "a rename to %s was torn", name);
            }
            count++;
        }
    }
}

static void expect_synced_directory_intact(bool is_strict)
{
    int changed_count = 0;
    for (uint64_t seed = 1; seed <= (support_is_deep() ? 20000 : 500); seed++) {
        start(seed);
        sim_disk_set_strict(disk, is_strict);
        for (int i = 0; i < 80; i++) {
            change_names();
        }
        size_t synced = below(DIRECTORY_COUNT);
        synced = exists(synced) ? synced : 0;
        sim_disk_sync_directory(disk, 0, directories[synced]);
        for (size_t above = synced; is_strict && above > 0;) {
            above = (above - 1) / 2;
            sim_disk_sync_directory(disk, 0, directories[above]);
        }
        complete();
        uint64_t before[DIRECTORY_COUNT * ENTRY_COUNT];
        for (int pass = 0; pass < 2; pass++) {
            for (size_t i = 0; i < sizeof before / sizeof before[0]; i++) {
                char name[NAME_BYTES];
                name_of(name, i / ENTRY_COUNT, i % ENTRY_COUNT);
                if (pass == 1 && before[i] != number_of(name)) {
                    cr_assert_neq(i / ENTRY_COUNT, synced, "seed %d lost %s", (int)seed, name);
                    changed_count++;
                }
                before[i] = number_of(name);
            }
            sim_disk_power_loss(disk, &rig->random);
        }
        expect_tree();
        rig_free(rig);
    }
    cr_assert_gt(changed_count, 0);
}

Test(linux_journal, a_power_loss_leaves_a_tree_with_the_synced_directory_intact)
{
    expect_synced_directory_intact(false);
}

Test(linux_journal, strict_names_do_the_same_if_its_ancestors_are_synced_too)
{
    expect_synced_directory_intact(true);
}

Test(linux_journal, space_is_what_was_written_or_reserved)
{
    enum { SIZE = 300 };
    static const uint8_t bytes[SIZE];
    bool is_used[SIZE] = {0};
    start(1);
    disk_file file = sim_disk_reserve(disk);
    for (int step = 0; step < 5000; step++) {
        uint64_t from = below(SIZE - 40);
        uint64_t end = from + 1 + below(40);
        uint64_t kind = below(20);
        if (kind == 0 && from <= sim_disk_file_size(disk, file)) {
            sim_disk_truncate(disk, 0, file, from);
            end = SIZE;
        } else if (kind < 10) {
            sim_disk_clear(disk, file, from, end, true);
        } else if (kind < 15) {
            sim_disk_reserve_range(disk, file, from, end);
        } else {
            sim_disk_write(disk, 0, file, from, (struct base_bytes){bytes, end - from}, NULL, 0);
        }
        memset(is_used + from, kind >= 10, end - from);
        uint64_t total = 0;
        for (int i = 0; i < SIZE; i++) {
            total += is_used[i];
        }
        cr_assert_eq(sim_disk_used_bytes(disk), total, "step %d", step);
    }
    rig_free(rig);
}
