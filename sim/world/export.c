/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/export.h"

#include "sim/base/file_copy.h"
#include "sim/world/inside.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

struct exporting {
    struct sim_machine *machine;
    const char *folder;
    const char *directory; /* On the simulated disk. */
    char *failed;          /* The first path that could not be written; "" none. */
    size_t failed_size;
};

static bool make_folder(const char *path)
{
    return mkdir(path, 0777) == 0 || errno == EEXIST;
}

static bool copy_file(struct sim_disk *disk, const char *name, const char *path)
{
    disk_file file;
    uint64_t size = 0;
    if (sim_disk_open(disk, name, &file, &size) != DISK_OK) {
        return false;
    }
    struct sim_copy_source source = {.path = name};
    (void)sim_disk_read(disk, file, 0, source.head, sizeof source.head, &source.head_size);
    FILE *out = sim_copy_open(path, &source, 0);
    bool is_good = out != NULL;
    for (uint64_t at = 0; at < size && is_good;) {
        unsigned char bytes[16384];
        size_t got = 0;
        is_good = sim_disk_read(disk, file, at, bytes, sizeof bytes, &got) == DISK_OK && got > 0 &&
                  fwrite(bytes, 1, got, out) == got;
        at += got;
    }
    sim_disk_close(disk, file);
    return out && sim_copy_close(out) && is_good;
}

static void visit(void *visitor, const char *name)
{
    struct exporting *export = visitor;
    char path[1024];
    char inner[256];
    snprintf(path, sizeof path, "%s/m%u/%s/%s", export->folder, export->machine->number, export->directory,
             name);
    snprintf(inner, sizeof inner, "%s/%s", export->directory, name);
    if (export->failed[0] == '\0' && !copy_file(export->machine->disk, inner, path)) {
        snprintf(export->failed, export->failed_size, "%s", path);
    }
}

const char *sim_world_export(struct sim_world *world, const char *folder)
{
    static const char *const directories[] = {"wal", "snap"};
    world->text[0] = '\0';
    bool is_made = make_folder(folder);
    for (uint32_t number = 1; number <= world->member_count && is_made; number++) {
        struct exporting export = {.machine = world->machines[number],
                                   .folder = folder,
                                   .failed = world->text,
                                   .failed_size = sizeof world->text};
        char path[1024];
        snprintf(path, sizeof path, "%s/m%u", folder, number);
        if (sim_world_can(world, SIM_CAN_PROCESSES)) {
            if (!sim_disk_export(export.machine->disk, path, world->text, sizeof world->text)) {
                return world->text;
            }
            continue;
        }
        is_made = make_folder(path);
        for (uint32_t i = 0; i < 2 && is_made; i++) {
            export.directory = directories[i];
            snprintf(path, sizeof path, "%s/m%u/%s", folder, number, directories[i]);
            is_made = make_folder(path);
            (void)sim_disk_list(world->machines[number]->disk, directories[i], visit, &export);
            if (world->text[0] != '\0') {
                return world->text; /* With its errno. */
            }
        }
    }
    for (uint32_t i = 1; i <= world->apps.count && is_made; i++) {
        const struct sim_machine *app = sim_machine_at(world, SIM_MACHINES_MAX + i);
        char path[1024];
        snprintf(path, sizeof path, "%s/%s", folder, app->name);
        if (!sim_disk_export(app->disk, path, world->text, sizeof world->text)) {
            return world->text;
        }
    }
    if (!is_made) {
        snprintf(world->text, sizeof world->text, "%s", folder);
    }
    return world->text[0] == '\0' ? NULL : world->text;
}
