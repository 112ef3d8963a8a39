/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/programs/pods.h"

#include "core/base/hash.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/programs/application.h"

#include <assert.h>

const struct sim_pod_host *sim_pods_of(const struct sim_target *target)
{
    return target->apps && target->apps->services ? target->apps->services->pods(target) : NULL;
}

sim_machine_number sim_application_client_new(struct sim_world *world,
                                              const struct sim_client_options *options)
{
    const struct sim_pod_host *host = sim_pods_of(world->target);
    if (options->endpoint_count > 0 || !host || !host->client_service(world->target)) {
        return sim_client_new(world, options);
    }

    /* A client connects as soon as it exists, so the Service must know its number before. */
    struct sim_client_options own = *options;
    sim_machine_number number =
        (world->machine_count > SIM_MEMBERS_MAX ? world->machine_count : SIM_MEMBERS_MAX) + 1;
    own.endpoint_count = 1;
    own.endpoints[0] = 1;
    (void)host->set_client(world, number, true);
    sim_machine_number made = sim_client_new(world, &own);
    assert(made == number);
    return made;
}

bool sim_client_leave_service(struct sim_world *world, sim_machine_number client)
{
    const struct sim_pod_host *host = sim_pods_of(world->target);
    return host && host->set_client(world, client, false);
}

bool sim_client_pass_service(struct sim_machine *client, uint64_t connection)
{
    struct sim_world *world = client->world;
    const struct sim_pod_host *host = sim_pods_of(world->target);
    uint32_t *member = &client->as_client.endpoints[0];
    enum sim_pod_route route =
        host ? host->route_client(world, client->number, connection, member) : SIM_POD_UNCHANGED;

    /* The checkers ask whether a client's path has been healthy, and this one begins only now. */
    if (route != SIM_POD_UNCHANGED && world->now_ns > client->as_client.made_ns) {
        sim_disturb(client, world->now_ns);
    }
    if (route == SIM_POD_REFUSED) {
        sim_disturb(client, world->now_ns + client->as_client.pause_ns);
        sim_push(world, world->now_ns, SIM_ITEM_REPLY, client->number,
                 sim_frame_new(world, *member, client->number, connection, NULL), 0);
    }
    return route != SIM_POD_REFUSED;
}

bool sim_is_pod(const struct sim_world *world, sim_machine_number number)
{
    return sim_pods_of(world->target) &&
           world->target->apps->services->is_service(sim_machine_at(world, number));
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
