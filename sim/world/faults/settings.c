/* Finds the faults in the settings of links, disks and processors, by comparing them with the usual ones. Each change
 * goes to the three parts of the record: the entries, the amounts and the hindrances. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/record.h"

#include "sim/world/disk/bandwidth.h"
#include "sim/world/faults/degrees.h"
#include "sim/world/inside.h"
#include "sim/world/network/retransmission.h"

static bool is_degraded(const struct sim_link_options *link, const struct sim_link_options *usual)
{
    bool is_narrow = sim_bandwidth_is_lower(link->bandwidth_bytes, usual->bandwidth_bytes);
    return is_narrow || link->duplicate_ppm > usual->duplicate_ppm ||
           link->reorder_ppm > usual->reorder_ppm || link->corrupt_ppm > usual->corrupt_ppm ||
           link->queue_frames < usual->queue_frames || link->window_bytes < usual->window_bytes;
}

void sim_fault_note_link(struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_link_options *usual = &world->faults->usual_network;
    struct sim_link_options link;
    sim_link_options(world, from, to, &link);
    sim_fault_set(world, from == 0 ? SIM_KIND_STORM : SIM_KIND_LATE, from, to,
                  sim_delay_is_longer(&link.latency, &usual->latency));
    sim_fault_set(world, SIM_KIND_LOSS, from, to, link.loss_ppm > usual->loss_ppm);
    sim_fault_set(world, SIM_KIND_BAD_LINK, from, to, is_degraded(&link, usual));
    sim_fault_set(world, SIM_KIND_MTU, from, to, sim_link_mtu(&link) < sim_link_mtu(usual));
    sim_amounts_note_link(world, from, to, &link);
    sim_degrees_note_link(world, from, to, &link);
}

void sim_fault_note_disk(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    const struct sim_disk_behaviour *disk = sim_disk_behaviour(machine->disk);
    const struct sim_disk_options *usual = sim_usual_disk(&world->options, machine->number);
    bool is_slow =
        sim_delay_is_longer(&disk->write, &usual->write) || sim_delay_is_longer(&disk->sync, &usual->sync);
    bool fails = disk->read_error_ppm != 0 || disk->write_error_ppm != 0 || disk->sync_error_ppm != 0;
    sim_fault_set(world, SIM_KIND_DISK_SLOW, machine->number, 0, is_slow);
    sim_fault_set(world, SIM_KIND_DISK_BANDWIDTH, machine->number, 0,
                  sim_bandwidth_is_lower(sim_disk_bandwidth(machine->disk), usual->bandwidth_bytes));
    sim_fault_set(world, SIM_KIND_DISK_ERROR, machine->number, 0, fails);
    sim_fault_set(world, SIM_KIND_SYNC_ERROR, machine->number, 0, disk->sync_error_ppm != 0);
    sim_fault_set(world, SIM_KIND_DISK_FULL, machine->number, 0, disk->full_bytes != 0);
    sim_fault_set(world, SIM_KIND_MISDIRECT, machine->number, 0, disk->misdirect_ppm != 0);
    sim_fault_set(world, SIM_KIND_DISK_LIE, machine->number, 0, disk->is_lying);
    sim_amounts_note_disk(machine);
    sim_degrees_note_disk(machine);

    /* An operation that began on a slow disk stays slow. */
    if (sim_disk_idle_ns(machine->disk) > world->now_ns + world->options.cluster.heartbeat_ns) {
        sim_disturb(machine, sim_disk_idle_ns(machine->disk));
    }
}

void sim_fault_note_speed(struct sim_machine *machine)
{
    bool is_slow = machine->slow_thousandths > SIM_USUAL_PACE;
    for (uint32_t stage = 0; stage < HOST_STAGE_COUNT; stage++) {
        is_slow |= machine->as_member.stages[stage].slow_thousandths > SIM_USUAL_PACE;
    }
    sim_fault_set(machine->world, SIM_KIND_SLOW, machine->number, 0, is_slow);
    sim_amounts_note_speed(machine);
    sim_degrees_note_speed(machine);
}

static void note_own_settings(struct sim_world *world, uint32_t from, uint32_t to)
{
    if (sim_link_of(world, from, to)->options != 0) {
        sim_fault_note_link(world, from, to);
    }
}

void sim_fault_note_links(struct sim_world *world)
{
    sim_fault_note_link(world, 0, 0);
    if (world->link_count > 0) {
        sim_each_link(world, note_own_settings);
    }
}
