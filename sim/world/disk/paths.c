/* Keeps the text of each path once. The tables of names and changes move their entries often, and would be slow with room
 * for the longest path in each. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/world/disk/state.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <search.h>
#include <stdlib.h>

static int compare(const void *left, const void *right)
{
    return strcmp(left, right);
}

const char *sim_disk_path_intern(struct sim_disk *disk, const char *path)
{
    size_t size = strlen(path) + 1;
    assert(size <= DISK_NAME_MAX);

    void *node = tfind(path, &disk->paths, compare);
    if (!node) {
        node = tsearch(memcpy(sim_allocate(size), path, size), &disk->paths, compare);
    }
    assert(node);
    return *(const char **)node;
}

void sim_disk_paths_release(struct sim_disk *disk)
{
    tdestroy(disk->paths, free);
    disk->paths = NULL;
}
