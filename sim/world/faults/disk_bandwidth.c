/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/disk_bandwidth.h"

#include "sim/world/disk/bandwidth.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"

#include <inttypes.h>
#include <stdio.h>

void sim_machine_set_disk_bandwidth(struct sim_world *world, sim_machine_number number,
                                    uint64_t bytes_per_second)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    uint64_t usual_bytes = sim_usual_disk(&world->options, number)->bandwidth_bytes;
    if (bytes_per_second == 0) {
        bytes_per_second = usual_bytes;
    }
    if (bytes_per_second == sim_disk_bandwidth(machine->disk)) {
        return;
    }

    char text[64] = "disk has no bandwidth limit";
    if (bytes_per_second != 0) {
        (void)snprintf(text, sizeof text, "disk transfers %" PRIu64 " bytes/s", bytes_per_second);
    }
    sim_emit_text(world, SIM_EVENT_FAULT, number, NULL, base_bytes_of(text));
    sim_disk_change_bandwidth(machine->disk, bytes_per_second);
    sim_fault_note_disk(machine);

    sim_disturb(machine, world->now_ns);
    if (sim_bandwidth_is_lower(bytes_per_second, usual_bytes)) {
        sim_cover(machine, SIM_FAULT_DISK);
    }
}
