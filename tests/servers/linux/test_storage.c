/* Disk faults as a program sees them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#define LOG "/data/member/wal/log"

/* How often a letter occurs in a file; -1 if there is no such file. */
static int count_in(struct rig_machine *machine, const char *path, uint8_t letter)
{
    uint8_t *bytes;
    size_t size;
    if (linux_kernel_read_file(machine->kernel, path, &bytes, &size) != 0) {
        return -1;
    }
    int count = 0;
    for (size_t i = 0; i < size && i < 10000; i++) {
        count += bytes[i] == letter;
    }
    free(bytes);
    return count;
}

Test(linux_storage, power_loss_does_what_a_journalling_file_system_may)
{
    enum { SEED_COUNT = 40 };
    int renamed_count = 0;
    int torn_counts[2] = {0};
    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++) {
        struct rig_machine *machine = support_start(seed, "guest persist");
        support_finish(machine);
        rig_power_cycle(machine);
        bool is_renamed = count_in(machine, "/data/wal.tmp/a", 'n') < 0;
        renamed_count += is_renamed;
        cr_assert_eq(count_in(machine, is_renamed ? "/data/wal/a" : "/data/wal.tmp/a", 'n'), 4096);
        cr_assert_eq(count_in(machine, is_renamed ? "/data/wal/b" : "/data/wal.tmp/b", 'n'), 4096);
        cr_assert_eq(count_in(machine, "/data/mapped", 'n'), 4096);
        cr_assert(is_renamed || count_in(machine, "/data/last", 'n') < 0, "names survive in order");
        int old = count_in(machine, "/data/replaced", 'o');
        cr_assert(old == 0 || (old == 4096 && !is_renamed), "a truncation is atomic and ordered");
        for (int i = 0; i < 2; i++) {
            const char *path = i == 0 ? "/data/torn" : "/data/stored";
            old = count_in(machine, path, 'o');
            cr_assert(old % 512 == 0 && old + count_in(machine, path, 'n') == 4096);
            torn_counts[i] += old % 4096 != 0;
        }
        rig_free(machine->rig);
    }
    cr_assert(renamed_count > 0 && renamed_count < SEED_COUNT);
    cr_assert(torn_counts[0] > 0 && torn_counts[1] > 0);
}

static void expect_all_durable(const char *line, uint64_t after_ns)
{
    struct rig_machine *machine = support_start(1, line);
    rig_run(machine->rig, NULL, after_ns);
    rig_power_cycle(machine);
    static const char *const paths[] = {"/data/torn", "/data/stored", "/data/replaced", "/data/last"};
    for (int i = 0; i < 4; i++) {
        cr_assert_eq(count_in(machine, paths[i], 'n'), 4096);
    }
    rig_free(machine->rig);
}

Test(linux_storage, sync_or_a_minute_makes_everything_durable)
{
    expect_all_durable("guest persist sync", RIG_SECOND);
    expect_all_durable("guest persist", 61 * RIG_SECOND);
}

static bool after_third_sync(struct rig_machine *machine, const struct linux_call *call)
{
    static int count;
    (void)machine;
    return call->is_after && strcmp(call->name, "fdatasync") == 0 && strcmp(call->path, LOG) == 0 &&
           ++count == 3;
}

Test(linux_storage, the_hook_stops_at_a_call)
{
    struct rig_machine *machine = support_start(1, "guest append");
    machine->rig->hook = after_third_sync;
    linux_kernel_hook_call(machine->kernel, "fdatasync", true);
    cr_assert(rig_run(machine->rig, &machine->rig->is_stopped, RIG_SECOND));
    cr_assert_eq(count_in(machine, LOG, 'n'), 3000);
    rig_power_cycle(machine);
    cr_assert_eq(count_in(machine, LOG, 'n'), 3000);
    rig_free(machine->rig);
}

Test(linux_storage, faults_become_errno)
{
    static const struct {
        struct sim_disk_behaviour behaviour;
        const char *text;
    } faults[] = {
        {{.full_bytes = 1500}, "write = 500 \nsync = 0 \nwrite = -1 ENOSPC\n"},
        {{.full_bytes = 1 << 20}, "fallocate = -1 ENOSPC"},
        {{.sync_error_ppm = 1000000}, "write = 1000 \nsync = -1 EIO\nread = 1 "},
        {{.write_error_ppm = 1000000}, "write = -1 EIO"},
        {{.read_error_ppm = 1000000}, "read = -1 EIO"},
    };
    for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
        struct rig_machine *machine = support_start(1, "guest append");
        cr_assert_eq(linux_kernel_write_file(machine->kernel, LOG, base_bytes_of("")), 0);
        sim_disk_behave(machine->disk, &faults[i].behaviour);
        support_finish(machine);
        cr_expect(strstr(machine->output.data, faults[i].text), "fault %zu:\n%s", i, machine->output.data);
        rig_free(machine->rig);
    }
}

Test(linux_storage, freed_space_is_usable_and_a_synced_reservation_survives)
{
    for (uint64_t seed = 1; seed <= 5; seed++) {
        struct rig_machine *machine = support_start(seed, "guest reuse_space");
        sim_disk_behave(machine->disk, &(struct sim_disk_behaviour){.full_bytes = 1 << 20});
        support_finish(machine);
        rig_power_cycle(machine);
        rig_spawn(machine, GUEST, "guest use_reservation");
        support_finish(machine);
        rig_free(machine->rig);
    }
}

Test(linux_storage, a_failed_sync_leaves_pages_clean_but_unwritten)
{
    for (int rewrites = 0; rewrites < 2; rewrites++) {
        struct rig_machine *machine =
            support_start(1, rewrites ? "guest retry_sync rewrite" : "guest retry_sync");
        for (int phase = 1; phase >= 0; phase--) {
            rig_run(machine->rig, NULL, 900 * RIG_MS);
            sim_disk_behave(machine->disk, &(struct sim_disk_behaviour){.sync_error_ppm = 1000000 * phase});
        }
        support_finish(machine);
        cr_assert(strstr(machine->output.data, "syncs: -1 0 -1 0\n"), "%s", machine->output.data);
        rig_run(machine->rig, NULL, 70 * RIG_SECOND);
        cr_assert_eq(count_in(machine, "/data/kept", 'n'), 4096);
        rig_power_cycle(machine);
        cr_assert_eq(count_in(machine, "/data/kept", rewrites ? 'n' : 'o'), 4096);
        rig_free(machine->rig);
    }
}

static int count_lost_renames(const char *line, bool is_ordered)
{
    int count = 0;
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct rig_machine *machine = support_start(seed, line);
        linux_kernel_behave(machine->kernel, &(struct linux_behaviour){.has_ordered_names = is_ordered});
        support_finish(machine);
        rig_power_cycle(machine);
        cr_assert_eq(count_in(machine, "/data/b/other", 'n'), 1);
        cr_assert_eq(count_in(machine, "/data/a/old", 'n'), -count_in(machine, "/data/a/new", 'n'));
        count += count_in(machine, "/data/a/old", 'n') == 1;
        rig_free(machine->rig);
    }
    return count;
}

Test(linux_storage, only_its_directory_makes_a_rename_durable)
{
    cr_assert_gt(count_lost_renames("guest rename_then_sync b", false), 0);
    cr_assert_eq(count_lost_renames("guest rename_then_sync a", false), 0);
    cr_assert_eq(count_lost_renames("guest rename_then_sync b", true), 0);
}

/* The host may have a file system that accepts anything. */
Test(linux_storage, direct_writes_must_be_aligned)
{
    struct rig_machine *machine = support_start(1, "guest direct");
    support_finish(machine);
    cr_assert_str_eq(machine->output.data, "512 -1 -1 -1\n");
    rig_free(machine->rig);
}

Test(linux_storage, truncation_reserves_no_space)
{
    struct rig_machine *machine = support_start(1, "guest extend");
    sim_disk_behave(machine->disk, &(struct sim_disk_behaviour){.full_bytes = (1 << 16) + 1});
    support_finish(machine);
    cr_expect(strstr(machine->output.data, "truncate = 0 \noverwrite = 1 \nhole = -1 ENOSPC\nreserved = 1 "),
              "%s", machine->output.data);
    rig_free(machine->rig);
}

Test(linux_storage, a_stall_blocks_syncs_of_its_own_device)
{
    for (int part = 0; part < SIM_DISK_PART_COUNT; part++) {
        struct rig_machine *machine = support_start(1, "guest append");
        sim_disk_set_log_apart(machine->disk, true);
        sim_disk_stall_part(machine->disk, part, 5 * RIG_SECOND);
        support_finish(machine);
        cr_assert_eq(machine->rig->now_ns / RIG_SECOND, part == SIM_DISK_LOG ? 5 : 0);
        rig_free(machine->rig);
    }
}

Test(linux_storage, rot_shows_through_a_mapping)
{
    struct rig_machine *machine = support_start(1, "guest await_rot");
    cr_assert_not(rig_run(machine->rig, &machine->has_exited, 3 * RIG_SECOND));
    sim_disk_rot(machine->disk, &machine->rig->random, 1, NULL);
    linux_kernel_disk_changed(machine->kernel);
    support_finish(machine);
    rig_free(machine->rig);
}

Test(linux_storage, images_rot_and_exports_keep_preallocation_sparse, .init = support_enter_folder,
     .fini = support_leave_folder)
{
    struct rig_machine *machine = support_start(1, "guest append");
    support_finish(machine);
    cr_assert_eq(linux_kernel_make_directory(machine->kernel, "/data/member/empty"), 0);
    struct sim_disk_image *image = sim_disk_image(machine->disk);
    cr_assert_eq(linux_kernel_remove_tree(machine->kernel, "/data/member"), 0);
    cr_assert_eq(count_in(machine, LOG, 'n'), -1);
    sim_disk_crash(machine->disk);
    sim_disk_restore(machine->disk, image);
    sim_disk_image_free(image);
    sim_disk_rot(machine->disk, &machine->rig->random, 1, NULL);
    cr_assert_eq(count_in(machine, LOG, 'n'), 4999);
    char failed[256];
    struct stat status;
    cr_assert(sim_disk_export(machine->disk, "out/m1", failed, sizeof failed));
    cr_assert(stat("out/m1/member/empty", &status) == 0 && S_ISDIR(status.st_mode));
    cr_assert(stat("out/m1/member/wal/log", &status) == 0 && status.st_size == 64 << 20 &&
              status.st_blocks < 1000);
    cr_assert_not(sim_disk_export(machine->disk, "out/m1/member/wal/log", failed, sizeof failed));
    cr_assert_str_eq(failed, "out/m1/member/wal/log/member");
    rig_free(machine->rig);
}
