/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/lost_names.h"

#include "sim/check/evidence.h"
#include "sim/check/finding/cause.h"
#include "sim/servers/server/state.h"
#include "sim/world/disk/strict.h"

#include <inttypes.h>
#include <stdio.h>

enum { EXT4 = 1 << SIM_EXT4, XFS = 1 << SIM_XFS, BTRFS = 1 << SIM_BTRFS };

/* By the set of file systems that are excluded. */
static const char *const permissions[1 << SIM_FILE_SYSTEM_COUNT] = {
    [0] = "ext4, XFS and btrfs permit that",
    [EXT4] = "XFS and btrfs permit that, but not ext4",
    [XFS] = "ext4 and btrfs permit that, but not XFS",
    [BTRFS] = "ext4 and XFS permit that, but not btrfs",
    [EXT4 | XFS] = "btrfs permits that, but not ext4 or XFS",
    [EXT4 | BTRFS] = "XFS permits that, but not ext4 or btrfs",
    [XFS | BTRFS] = "ext4 permits that, but not XFS or btrfs",
    [EXT4 | XFS | BTRFS] = "POSIX permits that, but not ext4, XFS or btrfs",
};

/* Each machine may have its own file system. */
static const char *permission_for(const struct sim_world *world, const struct sim_name_loss *loss)
{
    if (loss->excluded == SIM_ALL_FILE_SYSTEMS && !world->options.cluster.has_strict_names) {
        return "ext4, XFS or btrfs permits the losses of each machine";
    }
    return permissions[loss->excluded];
}

/* Returns the machine whose loss is the example, or NULL. The machine of the finding comes first, so another one stands in
 * only if fewer file systems permit its loss. */
static const struct sim_machine *sum_losses(struct sim_world *world, struct sim_name_loss *loss)
{
    const struct check_violation *violation = check_first(world->check);
    const struct sim_machine *example = NULL;
    for (int pass = 0; pass < 2; pass++) {
        for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
            bool is_of_finding = violation && violation->machine == machine->number;
            if (is_of_finding == (pass == 0) && machine->disk &&
                sim_disk_add_name_loss(machine->disk, loss)) {
                example = machine;
            }
        }
    }
    return example;
}

void server_explain_lost_names(struct sim_world *world)
{
    const struct sim_cluster_options *options = &world->options.cluster;
    if (!options->has_strict_names && !options->has_linux_names) {
        return;
    }

    struct sim_name_loss loss = {0};
    const struct sim_machine *example = sum_losses(world, &loss);
    if (loss.limited_count > 0) {
        check_evidence_count(world->check, CHECK_EVIDENCE_LIMITED_NAMES, "", loss.limited_count);
    }

    /* The user has not asked about names in a run with only linux_names, so their absence is no news. */
    bool has_finding = check_first(world->check) || check_first_known(world->check);
    if (!has_finding || (!example && !options->has_strict_names)) {
        return;
    }
    if (!example) {
        check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                    "a run with a finding lost no name, so strict_names is not its cause");
        return;
    }
    /* A known finding gets only this note. */
    check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "a run with a finding lost unsynced names; %s",
                permission_for(world, &loss));

    /* A fuzzer draws linux_names for many runs, most of whose findings have another cause. */
    if (!options->has_strict_names) {
        return;
    }

    char others[48] = "";
    if (loss.count > 1) {
        (void)snprintf(others, sizeof others, " and %" PRIu32 " other change%s", loss.count - 1,
                       loss.count > 2 ? "s" : "");
    }
    char text[sizeof loss.name + 200];
    (void)snprintf(text, sizeof text, "a power loss undid the %s of \"%s\"%s; %s", loss.operation, loss.name,
                   others, permission_for(world, &loss));
    check_prefer_cause(world->check, example->name, text);
}
