/* The durability of the root volume, which has all simulated files outside LINUX_DISK_PATH.
 *
 * Fault model. The volume is on the machine's disk, and has its latency, faults and steps: see
 * sim/world/disk/volumes.h. Write-back needs no timer: only a power loss can observe it, so it is caught up whenever the kernel
 * runs. In a container, this volume is the memory behind tmpfs, and share.c has the disk. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/strict.h"
#include "sim/world/disk/watcher.h"

enum { PERIODS_UNTIL_CLEAN = 2 };

void linux_root_changed(struct linux_files *files)
{
    linux_volume_complete(files->root.disk);
    if (files->container) {
        (void)sim_disk_write_back(files->root.disk);
    }
}

void linux_root_write_back(struct linux_files *files)
{
    uint64_t period = linux_now(files->root.kernel) / LINUX_WRITE_BACK_NS;
    for (uint64_t due = linux_min(period - files->root_period, PERIODS_UNTIL_CLEAN); due > 0; due--) {
        (void)linux_volume_write_back(&files->root);
    }
    files->root_period = period;
}

void linux_root_sync(struct linux_files *files)
{
    for (int period = 0; period < PERIODS_UNTIL_CLEAN; period++) {
        (void)linux_volume_write_back(&files->root);
    }
}

void linux_root_behave(struct linux_files *files)
{
    const struct linux_behaviour *behaviour = &files->root.kernel->behaviour;
    sim_disk_set_ordered(files->root.disk, behaviour->has_ordered_names);
    sim_disk_set_strict(files->root.disk, behaviour->has_strict_names);
    sim_disk_limit_to_linux(files->root.disk, behaviour->has_linux_names);
}

void linux_root_power_off(struct linux_files *files)
{
    const struct linux_kernel *kernel = files->root.kernel;
    if (files->container || !kernel->options.disk) {
        return;
    }

    linux_root_write_back(files);
    struct sim_random random;
    sim_random_init(&random, base_hash_u64(kernel->options.seed, linux_now(kernel)), kernel->options.machine,
                    0, SIM_FOR_POWER);
    linux_volume_tear(&files->root, &files->root_host, &random);
    sim_disk_clear_run_folder(files->root.disk);
}
