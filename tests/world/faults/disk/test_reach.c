/* Which files a wipe, a boot, bit rot, write-back and an export reach, as the headers of sim/world/disk state it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/world/disk/posix.h"
#include "sim/world/disk/volumes.h"
#include "tests/world/disk_rig.h"
#include "tests/world/host_files.h"

#include <criterion/criterion.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

static struct disk_rig rig, root;

static void begin(void)
{
    disk_rig_init(&rig, 1);
    disk_rig_init(&root, 2);
    host_files_enter();
}

static void end(void)
{
    host_files_leave();
    disk_rig_release(&root);
    disk_rig_release(&rig);
}

TestSuite(sim_disk_reach, .init = begin, .fini = end);

static void expect(bool is_true, const char *subject)
{
    cr_expect(is_true, "%s", subject);
}

static disk_file install(struct sim_disk *disk, const char *name, const char *text)
{
    disk_file file = sim_disk_reserve(disk);
    sim_disk_install(disk, file, name);
    sim_disk_fill(disk, file, base_bytes_of(text));
    return file;
}

/* --- the root volume --- */

enum { FOLDER = 1, INSTALLED = 2, DATA = 4, WIPED = 8, CLEARED = 16 };

static const struct entry {
    const char *name;
    int flags;
} entries[] = {
    {"dev/shm", 0},
    {"proc/1", 0},
    {"sys/fs", 0},
    {"device", DATA | WIPED},
    {"lib", FOLDER | DATA},
    {"lib/__pycache__/a", 0},
    {"lib/__pycache__2", DATA | WIPED},
    {"run", FOLDER | INSTALLED | DATA},
    {"run/kept", FOLDER | DATA},
    {"run/kept/script", INSTALLED},
    {"run/own", FOLDER | DATA | WIPED | CLEARED},
    {"run/own/pid", DATA | WIPED | CLEARED},
    {"running", DATA | WIPED},
};
static const struct entry *const entries_end = entries + sizeof entries / sizeof entries[0];

static void mount_volume(enum sim_volume_kind kind)
{
    sim_disk_use_journal(rig.disk);
    sim_disk_use_journal(root.disk);
    sim_disk_attach(rig.disk, root.disk, kind);

    for (const struct entry *entry = entries; entry < entries_end; entry++) {
        disk_file file = disk_rig_create(&root, entry->name);
        sim_disk_attributes(root.disk, file)->mode = entry->flags & FOLDER ? S_IFDIR : S_IFREG;
        sim_disk_fill(root.disk, file, base_bytes_of(entry->flags & FOLDER ? "" : "text"));
        if (entry->flags & INSTALLED) {
            sim_disk_mark_installed(root.disk, file);
        }
        sim_disk_close(root.disk, file);
    }
    sim_disk_flush_files(root.disk);
}

static void expect_gone(int flag)
{
    for (const struct entry *entry = entries; entry < entries_end; entry++) {
        expect((sim_disk_find(root.disk, entry->name) == 0) == ((entry->flags & flag) != 0), entry->name);
    }
}

Test(sim_disk_reach, a_boot_and_a_wipe_remove_only_what_programs_have_stored)
{
    mount_volume(SIM_VOLUME_ROOT);
    sim_disk_clear_run_folder(root.disk);
    expect_gone(CLEARED);
    sim_disk_wipe_root(root.disk);
    expect_gone(WIPED);
}

Test(sim_disk_reach, a_container_keeps_its_run_folder)
{
    mount_volume(SIM_VOLUME_LAYER);
    sim_disk_clear_run_folder(root.disk);
    expect_gone(0);
}

Test(sim_disk_reach, only_data_is_exported_and_fails_a_read)
{
    char text[64];
    mount_volume(SIM_VOLUME_ROOT);
    expect(sim_disk_export(rig.disk, ".", text, sizeof text), "the export");
    sim_disk_behave(rig.disk, &(struct sim_disk_behaviour){.read_error_ppm = 1000000});

    for (const struct entry *entry = entries; entry < entries_end; entry++) {
        bool is_data = entry->flags & DATA;
        expect(sim_disk_has_data_on_root(rig.disk, entry->name) == is_data, entry->name);
        if (!(entry->flags & FOLDER)) {
            size_t got = 0;
            disk_file file = disk_rig_open(&root, entry->name);
            expect((sim_disk_read(root.disk, file, 0, text, 4, &got) != DISK_OK) == is_data, entry->name);
            expect((strcmp(host_files_read(entry->name), "text") == 0) == is_data, entry->name);
        }
    }
}

Test(sim_disk_reach, a_missing_name_is_data_only_just_after_its_removal)
{
    mount_volume(SIM_VOLUME_ROOT);
    expect(!sim_disk_has_data_on_root(rig.disk, "other"), "with an empty journal");
    sim_disk_remove(root.disk, 1, "device");
    expect(sim_disk_has_data_on_root(rig.disk, "device"), "the removed name");
    expect(!sim_disk_has_data_on_root(rig.disk, "other"), "another name");
}

/* --- one disk --- */

Test(sim_disk_reach, write_back_waits_for_the_end_of_each_fault)
{
    enum { LIE = SIM_DISK_PART_COUNT, SYNC_ERROR, FAULT_COUNT };
    sim_disk_use_journal(rig.disk);
    sim_disk_set_log_apart(rig.disk, true);
    disk_file file = install(rig.disk, "a", "old");

    for (int fault = 0; fault < FAULT_COUNT; fault++) {
        disk_rig_write(&rig, file, 0, "new", 3, 0);
        sim_disk_behave(rig.disk, &(struct sim_disk_behaviour){.is_lying = fault == LIE,
                                                               .sync_error_ppm = fault == SYNC_ERROR});
        if (fault < SIM_DISK_PART_COUNT) {
            sim_disk_stall_part(rig.disk, (enum sim_disk_part)fault, 1000);
        }
        sim_disk_flush_files(rig.disk);
        expect(sim_disk_has_unsynced_write(rig.disk, file), "during the fault");

        sim_disk_behave(rig.disk, &(struct sim_disk_behaviour){0});
        rig.now_ns += 1000;
        sim_disk_flush_files(rig.disk);
        expect(!sim_disk_has_unsynced_write(rig.disk, file), "after the fault");
    }
}

Test(sim_disk_reach, either_device_keeps_the_disk_busy)
{
    static const char *const names[] = {"db", "wal/0"};
    sim_disk_set_log_apart(rig.disk, true);
    for (size_t i = 0; i < 2; i++) {
        sim_disk_sync(rig.disk, 1, disk_rig_create(&rig, names[i]));
        expect(sim_disk_is_busy(rig.disk), names[i]);
        disk_rig_run(&rig);
        expect(!sim_disk_is_busy(rig.disk), names[i]);
    }
}

Test(sim_disk_reach, rot_reaches_only_the_last_matching_file)
{
    static const char *const names[] = {"wal/2.log",  "wal/1.log", "wal/3.tmp",
                                        "wall/4.log", "xyz/5.log", "w"};
    enum { NAME_COUNT = sizeof names / sizeof names[0] };
    for (size_t i = 0; i < NAME_COUNT; i++) {
        sim_disk_close(rig.disk, install(rig.disk, names[i], "text"));
    }

    sim_disk_rot_files(rig.disk, &rig.power, 1, "no such file");
    expect(sim_disk_rot(rig.disk, &rig.power, 1, &(struct sim_disk_files){"wal", ".log", false}) == 1,
           "one bit");
    for (size_t i = 0; i < NAME_COUNT; i++) {
        uint8_t bytes[4];
        disk_rig_content(&rig, names[i], bytes, sizeof bytes);
        expect((memcmp(bytes, "text", 4) != 0) == (i == 0), names[i]);
    }
}

Test(sim_disk_reach, rot_is_damage_only_once_it_is_read)
{
    static char text[8192];
    memset(text, 'x', sizeof text - 1);
    disk_file file = install(rig.disk, "db", text);
    sim_disk_rot_files(rig.disk, &rig.power, 1, "db");

    char byte = 'x';
    for (size_t offset = 0; byte == 'x'; offset++) {
        sim_disk_peek(rig.disk, file, offset, &byte, 1);
        expect(sim_disk_damage(rig.disk)->has_bad_data == (byte != 'x'), "damage");
    }
}

Test(sim_disk_reach, an_export_names_the_file_that_does_not_fit)
{
    static char text[2 * 16384 + 100];
    char failed[64];
    memset(text, 'x', sizeof text - 1);
    sim_disk_use_journal(rig.disk);
    sim_disk_extend(rig.disk, install(rig.disk, "db", text), 50000);

    static const size_t limits[] = {0, 20000, sizeof text - 2, 49999, 50000};
    for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++) {
        (void)remove("out/db");
        host_files_limit(limits[i]);
        bool is_exported = sim_disk_export(rig.disk, "out", failed, sizeof failed);
        host_files_limit(SIZE_MAX);
        expect(is_exported == (limits[i] == 50000), "only a complete export succeeds");
        expect(is_exported || strcmp(failed, "out/db") == 0, "the failed file");
    }
    expect(strcmp(host_files_read("out/db"), text) == 0, "the content");

    expect(!sim_disk_export(root.disk, "out/db/below", failed, sizeof failed), "a folder below a file");
    expect(!sim_disk_export(root.disk, text, failed, sizeof failed), "too long a folder");
    text[PATH_MAX - 2] = '\0';
    sim_disk_use_journal(root.disk);
    sim_disk_attributes(root.disk, install(root.disk, text, ""))->mode = S_IFDIR;
    expect(!sim_disk_export(root.disk, "out", failed, sizeof failed), "too long a name");
}
