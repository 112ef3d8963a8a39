/* What a power loss does to strict names, and which file systems the disk says would permit it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#include "sim/world/disk/posix.h"
#include "sim/world/disk/strict.h"

#include <sys/stat.h>

enum { EXT4 = 1 << SIM_EXT4, XFS = 1 << SIM_XFS, BTRFS = 1 << SIM_BTRFS, ALL = EXT4 | XFS | BTRFS };
enum { ONLY_POSIX = 0, NEVER = -1, SEED_COUNT = 100 };

static void perform(struct sim_disk *disk, const char *verb, const char *name, const char *new_name)
{
    disk_file file;
    uint64_t size;
    if (strcmp(verb, "mkdir") == 0 || strcmp(verb, "create") == 0) {
        file = sim_disk_reserve(disk);
        sim_disk_attributes(disk, file)->mode = strcmp(verb, "mkdir") == 0 ? S_IFDIR : S_IFREG;
        sim_disk_create(disk, 0, file, name);
        sim_disk_close(disk, file);
    } else if (strcmp(verb, "rename") == 0) {
        sim_disk_rename(disk, 0, name, new_name);
    } else if (strcmp(verb, "remove") == 0) {
        sim_disk_remove(disk, 0, name);
    } else if (strcmp(verb, "syncdir") == 0) {
        sim_disk_sync_directory(disk, 0, name);
    } else if (strcmp(verb, "age") == 0) {
        (void)sim_disk_write_back(disk);
        (void)sim_disk_write_back(disk);
    } else if (strcmp(verb, "forgive") == 0) {
        sim_disk_forgive_names(disk);
    } else {
        cr_assert_eq(sim_disk_open(disk, name, &file, &size), DISK_OK);
        if (strcmp(verb, "fsync") == 0) {
            sim_disk_sync(disk, 0, file);
        } else if (strcmp(verb, "fdatasync") == 0) {
            sim_disk_sync_data(disk, 0, file);
        } else {
            sim_disk_write(disk, 0, file, strcmp(verb, "append") == 0 ? size : 0, base_bytes_of("x"), NULL,
                           0);
        }
        sim_disk_close(disk, file);
    }
}

/* The file systems on which a power loss after the script can leave `missing` absent, and `present` (or NULL) there. */
static int permitted(const char *script, const char *missing, const char *present)
{
    int systems = NEVER;
    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++) {
        struct rig *rig = rig_new((struct linux_options){.seed = seed});
        struct sim_disk *disk = rig->machines[1].disk;
        sim_disk_set_strict(disk, true);
        for (const char *step = script; step; step = strchr(step + 1, ';')) {
            char words[3][16] = {{0}};
            (void)sscanf(step + (*step == ';'), " %15[^; ] %15[^; ] %15[^; ]", words[0], words[1], words[2]);
            perform(disk, words[0], words[1], words[2]);
            sim_disk_settle(disk);
            rig_run(rig, NULL, RIG_SECOND);
        }
        sim_disk_power_loss(disk, &rig->random);
        if (sim_disk_find(disk, missing) == 0 && (!present || sim_disk_find(disk, present) != 0)) {
            struct sim_name_loss loss = {0};
            cr_assert(sim_disk_add_name_loss(disk, &loss));
            systems = (systems == NEVER ? 0 : systems) | (ALL & ~(int)loss.excluded);
        }
        rig_free(rig);
    }
    return systems;
}

#define RENAMED "create a; append a; age; rename a b"

Test(linux_strict, a_creation_needs_its_directory_synced)
{
    cr_expect_eq(permitted("create a", "a", NULL), ALL);
    cr_expect_eq(permitted("create a; fsync a", "a", NULL), ONLY_POSIX);
    cr_expect_eq(permitted("create a; fdatasync a", "a", NULL), ONLY_POSIX);
    cr_expect_eq(permitted("create a; syncdir", "a", NULL), NEVER);
    cr_expect_eq(permitted("create a; age", "a", NULL), NEVER);
}

Test(linux_strict, ext4_loses_a_rename_despite_fdatasync_unless_the_file_grew)
{
    cr_expect_eq(permitted(RENAMED "; fdatasync b", "b", "a"), EXT4);
    cr_expect_eq(permitted(RENAMED "; overwrite b; fdatasync b", "b", "a"), EXT4);
    cr_expect_eq(permitted(RENAMED "; append b; fdatasync b", "b", "a"), ONLY_POSIX);
    cr_expect_eq(permitted(RENAMED "; fsync b", "b", "a"), ONLY_POSIX);
}

Test(linux_strict, an_unrelated_sync_helps_only_on_some_file_systems)
{
    cr_expect_eq(permitted(RENAMED "; create c; fsync c", "b", "c"), BTRFS);
    cr_expect_eq(permitted("mkdir d; " RENAMED "; syncdir d", "b", NULL), XFS | BTRFS);
}

Test(linux_strict, names_survive_out_of_order)
{
    cr_expect_eq(permitted("create a; create b", "a", "b"), ONLY_POSIX);
    cr_expect_eq(permitted("create a; create b", "b", "a"), ALL);
}

Test(linux_strict, a_directory_needs_its_parent_synced)
{
    cr_expect_eq(permitted("mkdir d; create d/a; syncdir d", "d/a", NULL), ONLY_POSIX);
    cr_expect_eq(permitted("mkdir d; create d/a; syncdir d", "d/a", "d"), NEVER);
    cr_expect_eq(permitted("mkdir d; create d/a; syncdir d; syncdir", "d/a", NULL), NEVER);
}

Test(linux_strict, a_renamed_directory_and_its_entries_are_independent)
{
    cr_expect_eq(permitted("mkdir d; create d/a; fsync d/a; rename d e; syncdir", "e/a", "e"), ONLY_POSIX);
    cr_expect_eq(permitted("mkdir d; age; rename d e; create e/a; syncdir e", "e", "d/a"), ONLY_POSIX);
}

Test(linux_strict, a_replaced_file_is_never_missing)
{
    cr_expect_eq(permitted("create a; age; create b; rename b a; create b; rename b a", "a", NULL), NEVER);
}

Test(linux_strict, a_move_is_durable_with_its_destination)
{
    cr_expect_eq(permitted("mkdir d; mkdir e; create d/a; rename d/a e/a; syncdir d", "e/a", NULL), NEVER);
}

Test(linux_strict, only_the_names_of_synced_files_are_forgiven)
{
    cr_expect_eq(permitted("mkdir d; create d/a; fsync d/a; create b; forgive", "d/a", NULL), NEVER);
    cr_expect_eq(permitted("mkdir d; create d/a; fsync d/a; create b; forgive", "b", NULL), ALL);
}

/* Performs a random step on a few names in two folders. One that the disk would refuse is skipped. */
static void perform_random_step(struct rig *rig, struct sim_disk *disk, uint64_t draw)
{
    static const char *const verbs[] = {"create", "create", "rename", "remove",  "append",
                                        "fsync",  "fsync",  "age",    "syncdir", "fdatasync"};
    static const char *const names[] = {"a", "b", "d/a", "d/b"};
    const char *verb = verbs[draw % 10];
    const char *name = names[draw / 10 % 4];
    const char *new_name = names[draw / 40 % 4];
    bool exists = sim_disk_find(disk, name) != 0;

    if (strcmp(verb, "syncdir") == 0) {
        perform(disk, verb, name[0] == 'd' ? "d" : "", "");
    } else if (exists != (strcmp(verb, "create") == 0) && strcmp(name, new_name) != 0) {
        perform(disk, verb, name, new_name);
    }
    sim_disk_settle(disk);
    rig_run(rig, NULL, RIG_SECOND);
}

static struct sim_name_loss lose_after_random_steps(uint64_t seed, bool is_limited)
{
    struct rig *rig = rig_new((struct linux_options){.seed = seed});
    struct sim_disk *disk = rig->machines[1].disk;
    sim_disk_set_strict(disk, true);
    sim_disk_limit_to_linux(disk, is_limited);
    perform(disk, "mkdir", "d", "");
    perform(disk, "age", "", "");

    uint64_t state = seed;
    for (int step = 0; step < 12; step++) {
        state = state * UINT64_C(6364136223846793005) + 1;
        perform_random_step(rig, disk, state >> 33);
    }
    sim_disk_power_loss(disk, &rig->random);

    struct sim_name_loss loss = {0};
    (void)sim_disk_add_name_loss(disk, &loss);
    rig_free(rig);
    return loss;
}

Test(linux_strict, a_limited_disk_changes_exactly_the_losses_that_no_file_system_permits)
{
    int changed_count = 0;
    int unchanged_count = 0;
    for (uint64_t seed = 1; seed <= 10 * SEED_COUNT; seed++) {
        struct sim_name_loss posix = lose_after_random_steps(seed, false);
        struct sim_name_loss limited = lose_after_random_steps(seed, true);
        cr_assert_neq(limited.excluded, ALL, "seed %d", (int)seed);
        cr_assert_eq(limited.limited_count, posix.excluded == ALL, "seed %d", (int)seed);

        if (limited.limited_count == 0) {
            cr_assert_eq(limited.count, posix.count, "seed %d", (int)seed);
            unchanged_count += limited.count > 0;
        } else {
            cr_assert_lt(limited.count, posix.count, "seed %d", (int)seed);
            changed_count++;
        }
    }
    cr_expect_gt(changed_count, 20);
    cr_expect_gt(unchanged_count, 20);
}

/* A log such as etcd's takes a record that ends inside a sector, before zeros, for corruption. */
Test(linux_strict, a_failed_write_into_a_preallocated_file_stops_between_pages)
{
    enum { PAGE_BYTES = 4096, OFFSET = 100 };
    static const uint8_t record[3 * PAGE_BYTES] = {1};
    int partial_count = 0;
    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++) {
        struct rig *rig = rig_new((struct linux_options){.seed = seed});
        struct sim_disk *disk = rig->machines[1].disk;
        disk_file file = 0;
        uint64_t size = 0;
        perform(disk, "create", "log", "");
        cr_assert_eq(sim_disk_open(disk, "log", &file, &size), DISK_OK);
        sim_disk_truncate(disk, 0, file, 16 * PAGE_BYTES);

        struct sim_disk_behaviour failing = *sim_disk_behaviour(disk);
        failing.write_error_ppm = 1000000;
        sim_disk_behave(disk, &failing);
        sim_disk_write(disk, 0, file, OFFSET, (struct base_bytes){record, sizeof record}, NULL, 0);

        uint64_t written = sim_disk_last_written_bytes(disk);
        cr_assert(written == 0 || (OFFSET + written) % PAGE_BYTES == 0, "seed %d", (int)seed);
        partial_count += written > 0;
        sim_disk_close(disk, file);
        rig_free(rig);
    }
    cr_assert_gt(partial_count, 0);
}
