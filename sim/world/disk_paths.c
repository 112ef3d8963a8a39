/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk_paths.h"

#include "sim/base/environment.h"
#include "sim/base/text.h"
#include "sim/world/inside.h"
#include "sim/world/trace/details.h"
#include "sim/world/trace/facts.h"

enum { PATH_BYTES = 320 };

void sim_append_disk_path(char *text, size_t capacity, const struct sim_machine *machine, const char *name,
                          bool is_on_volume)
{
    const char *prefix = "";
    if (is_on_volume) {
        prefix = "/";
    } else if (sim_world_can(machine->world, SIM_CAN_PROCESSES)) {
        prefix = "/data/";
    } else if (name[0] == '\0') {
        prefix = ".";
    }

    sim_text_append(text, capacity, "%s%s", prefix, name);
    sim_environment_hide_in(text, capacity, SIM_HIDE_LONG);
}

void sim_append_operation_paths(char *text, size_t capacity, const struct sim_machine *machine,
                                const struct sim_disk_done *done)
{
    if (!done->name) {
        return;
    }

    sim_text_append(text, capacity, " (");
    sim_append_disk_path(text, capacity, machine, done->name, done->is_on_volume);
    if (done->new_name) {
        sim_text_append(text, capacity, " to ");
        sim_append_disk_path(text, capacity, machine, done->new_name, done->is_on_volume);
    }
    sim_text_append(text, capacity, ")");
}

static bool is_listening(void *context)
{
    const struct sim_machine *machine = context;
    return machine->world->recorder.sinks != NULL;
}

static void name_lost(void *context, const char *name, bool is_on_volume)
{
    const struct sim_machine *machine = context;
    const struct sim_world *world = machine->world;
    const struct sim_fact_sink *facts = world->recorder.facts;
    char path[PATH_BYTES] = "";
    sim_append_disk_path(path, sizeof path, machine, name, is_on_volume);
    if (facts) {
        facts->name_lost(facts->context, world->now_ns, machine->number, path);
    }

    if (sim_details_are_wanted(&world->recorder)) {
        sim_details_record(&world->recorder, (struct sim_event){.time_ns = world->now_ns,
                                                                .kind = SIM_EVENT_NAME_LOST,
                                                                .machine = machine->number,
                                                                .text = base_bytes_of(path)});
    }
}

const struct sim_disk_narrator sim_machine_disk_narrator = {is_listening, name_lost};
