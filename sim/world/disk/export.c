/* Copies a simulated disk into a host folder. Symbolic links are left out: their targets are
 * paths of the simulated machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/world/disk/state.h"

#include "sim/base/file_copy.h"
#include "sim/world/disk/volumes.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* Creates the directories that end at a slash of `path`, from `from` on. etcd expects mode 0700. */
static bool make_parents(char *path, size_t from)
{
    for (char *slash = strchr(path + from, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        if (mkdir(path, 0700) != 0 && errno != EEXIST) {
            return false;
        }
        *slash = '/';
    }
    return true;
}

static bool write_file(const struct disk_inode *inode, const char *path)
{
    struct sim_copy_source source = {.path = path,
                                     .head_size = (size_t)disk_least(sizeof source.head, inode->size)};
    sim_disk_bytes_read(inode, 0, source.head, source.head_size);
    FILE *out = sim_copy_open(path, &source, 0);
    if (!out) {
        return false;
    }
    uint8_t bytes[16384];
    uint64_t end = inode->is_sparse ? inode->data_end : inode->size;
    bool is_good = true;
    for (uint64_t at = 0; at < end && is_good; at += sizeof bytes) {
        size_t size = (size_t)disk_least(sizeof bytes, end - at);
        sim_disk_bytes_read(inode, at, bytes, size);
        is_good = fwrite(bytes, 1, size, out) == size;
    }
    is_good = is_good && fflush(out) == 0 && ftruncate(fileno(out), (off_t)inode->size) == 0;
    return sim_copy_close(out) && is_good;
}

bool sim_disk_export(const struct sim_disk *disk, const char *folder, char *failed, size_t failed_size)
{
    if (sim_disk_stores_on_root(disk)) {
        disk = disk->volume;
    }

    char path[PATH_MAX];
    bool is_good = snprintf(path, sizeof path, "%s/", folder) < PATH_MAX && make_parents(path, 1);
    for (uint32_t i = 0; i < disk->name_count && is_good; i++) {
        if (!sim_disk_is_data(disk, i)) {
            continue;
        }
        const struct disk_inode *inode = &disk->inodes[disk->names[i].inode];
        uint32_t mode = inode->attributes.mode;
        int length =
            snprintf(path, sizeof path, "%s/%s%s", folder, disk->names[i].text, S_ISDIR(mode) ? "/" : "");
        is_good = length < PATH_MAX && make_parents(path, strlen(folder) + 1);
        if (is_good && (mode == 0 || S_ISREG(mode))) {
            is_good = write_file(inode, path);
        }
    }
    if (!is_good) {
        (void)snprintf(failed, failed_size, "%s", path);
    }
    return is_good;
}
