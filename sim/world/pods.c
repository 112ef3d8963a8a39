/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/pods.h"

#include "core/base/hash.h"
#include "sim/world/application.h"
#include "sim/world/fault_counts.h"
#include "sim/world/fault_record.h"
#include "sim/world/inside.h"

bool sim_is_pod(const struct sim_world *world, sim_machine_number number)
{
    const struct sim_service_host *host = world->target->apps ? world->target->apps->services : NULL;
    return host && host->pods(world->target) && host->is_service(sim_machine_at(world, number));
}

void sim_pod_begin_span(struct sim_world *world, sim_machine_number pod, enum sim_fault_kind kind,
                        const char *text)
{
    struct sim_machine *machine = sim_machine_at(world, pod);
    bool is_reaction = sim_fault_row(kind)->is_reaction;
    sim_fault_begin(machine, kind);
    sim_emit_text(world, is_reaction ? SIM_EVENT_NOTE : SIM_EVENT_FAULT, pod, NULL, base_bytes_of(text));
    sim_disturb(machine, world->now_ns);
    if (!is_reaction) {
        sim_count_fault(world, sim_fault_kind_name(kind));
    }
}

uint64_t sim_count_unplanned_faults(const struct sim_world *world)
{
    uint64_t count = 0;
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (sim_fault_row(kind)->method && kind != SIM_KIND_ROLLOUT && kind != SIM_KIND_EVICT) {
            count += world->faults->injected[kind];
        }
    }
    return count;
}

uint32_t sim_pod_draw_ppm(const struct sim_world *world, sim_machine_number pod, uint64_t number)
{
    struct sim_random random;
    sim_random_init(&random, base_hash_u64(base_hash_u64(world->seed, pod), number), 0, 0, SIM_FOR_WORLD);
    return (uint32_t)sim_random_below(&random, 1000000);
}
