/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/maintenance.h"

#include "sim/world/client/lease_reader.h"
#include "sim/world/inside.h"
#include "sim/world/trace/details.h"

static void record(const struct sim_machine *machine, struct sim_event event)
{
    if (sim_details_are_wanted(&machine->world->recorder)) {
        event.time_ns = machine->world->now_ns;
        event.machine = machine->number;
        sim_details_record(&machine->world->recorder, event);
    }
}

void sim_record_compaction(const struct sim_machine *machine, uint64_t revision)
{
    record(machine, (struct sim_event){.kind = SIM_EVENT_COMPACTED, .fields = {revision}});
}

void sim_record_alarm(const struct sim_machine *machine, uint64_t member_id, enum wire_alarm alarm,
                      uint64_t index)
{
    if (alarm == WIRE_ALARM_CORRUPT || alarm == WIRE_ALARM_CLEAR) {
        sim_lease_reader_see_alarm(machine->world, alarm == WIRE_ALARM_CORRUPT);
    }
    record(machine, (struct sim_event){.kind = SIM_EVENT_ALARM,
                                       .fields = {sim_number_of(machine->world, member_id), alarm, index}});
}
