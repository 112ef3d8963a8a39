/* Notes on volumes that work here, but not with every storage class.
 *
 * A provisioner of host folders enforces no size, and lets every user write. A block volume has its size, and its root
 * belongs to root. The simulation is as lenient as the first, and reports what the second would have refused. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/pods.h"

#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/posix.h"

#include <inttypes.h>

struct usage {
    uint64_t bytes;
    uint32_t file_count;
    bool has_new_root; /* No container has changed the owner of the mount's top. */
};

/* The innermost. The machine's disk has each mounted volume under its path, without the first slash. */
static const struct service_mount *mount_of(const struct server_service *container, const char *name)
{
    for (uint32_t i = container->mount_count; i-- > 0;) {
        if (server_path_below(name, container->mounts[i].settings.path + 1)) {
            return &container->mounts[i];
        }
    }
    return NULL;
}

static struct usage measure(const struct sim_machine *machine, const struct service_mount *mount)
{
    struct usage usage = {0};
    const char *top = mount->settings.path + 1;
    const char *name;
    for (uint32_t slot = 0; (name = sim_disk_name_at(machine->disk, slot)); slot++) {
        if (mount_of(server_service_of(machine), name) != mount) {
            continue;
        }
        disk_file file = sim_disk_find(machine->disk, name);
        const struct sim_disk_attributes *attributes = sim_disk_attributes(machine->disk, file);
        if (strcmp(name, top) == 0) {
            usage.has_new_root = attributes->user == 0 && attributes->group == 0;
        } else {
            usage.file_count++;
            usage.bytes += sim_disk_file_size(machine->disk, file);
        }
    }
    return usage;
}

void pod_note_volumes(const struct sim_machine *machine)
{
    const struct server_service *container = server_service_of(machine);
    for (uint32_t i = 0; pod_of(machine)->container == container && i < container->mount_count; i++) {
        const struct deployment_mount *source = &container->mounts[i].source;
        struct usage usage = measure(machine, &container->mounts[i]);
        char buffer[SERVICE_PLACE_MAX];
        const char *place = service_short_place_of(machine->target_state, &source->volume, "spec", buffer);
        if (source->size_bytes != 0 && usage.bytes > source->size_bytes) {
            check_limit(machine->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                        "%s: the files in %s outgrew the %" PRIu64
                        " MiB of their volume, which fails where sizes are enforced; raise it",
                        place, source->target, source->size_bytes >> 20);
        }

        bool needs_group = !source->ends_with_pod && container->user.id != 0 && !container->pod->has_fs_group;
        if (needs_group && usage.has_new_root && usage.file_count > 0) {
            check_limit(machine->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                        "%s: user %" PRIu32 " wrote to the claim at %s, which only root can on a new block "
                        "volume; set securityContext.fsGroup, unless root makes its folder",
                        place, container->user.id, source->target);
        }
    }
}
