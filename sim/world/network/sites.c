/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/network/sites.h"

#include "sim/world/client/lease_reader.h"
#include "sim/world/faults/link_owners.h"
#include "sim/world/programs/processes.h"

#include <assert.h>

static uint32_t planned_members(const struct sim_site_options *sites)
{
    uint32_t total = 0;
    for (uint32_t site = 0; site < sites->count; site++) {
        total += sites->members[site];
    }
    return total;
}

/* The planned members fill one site after the other. */
static uint32_t site_of_place(const struct sim_site_options *sites, uint32_t place)
{
    uint32_t site = 0;
    for (; place >= sites->members[site]; site++) {
        assert(site + 1 < sites->count);
        place -= sites->members[site];
    }
    return site;
}

/* A replacement thus goes where a member has gone. */
static uint32_t emptiest_site(const struct sim_machine *joining)
{
    const struct sim_world *world = joining->world;
    const struct sim_site_options *sites = &world->options.sites;
    uint32_t present[SIM_SITES_MAX] = {0};
    for (uint32_t number = 1; number < joining->number; number++) {
        const struct sim_machine *member = world->machines[number];
        present[member->site] += member->is_alive || !member->has_started;
    }

    uint32_t best = site_of_place(sites, 0);
    for (uint32_t site = best + 1; site < sites->count; site++) {
        if (present[site] * sites->members[best] < present[best] * sites->members[site]) {
            best = site;
        }
    }
    return best;
}

const char *sim_site_name(const struct sim_world *world, uint32_t machine)
{
    const struct sim_site_options *sites = &world->options.sites;
    return sites->count > 0 ? sites->names[world->machines[machine]->site] : NULL;
}

uint32_t sim_site_of(const struct sim_world *world, sim_machine_number machine)
{
    if (sim_is_lease_reader(world, machine) || sim_host_of(world, machine) != machine) {
        return 0;
    }
    return sim_machine_at(world, machine)->site + 1;
}

sim_machine_number sim_site_next(const struct sim_world *world, uint32_t site, sim_machine_number after)
{
    const struct sim_machine *machine = after != 0 ? sim_machine_at(world, after) : NULL;
    while ((machine = sim_machine_next(world, machine))) {
        if (sim_site_of(world, machine->number) == site) {
            return machine->number;
        }
    }
    return 0;
}

void sim_site_isolate(struct sim_world *world, uint32_t site, sim_machine_number outsider)
{
    enum { INSIDE = 1, OUTSIDE = 2 };
    uint32_t groups[SIM_NUMBER_MAX + 1] = {0};
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        bool is_inside = machine->number != outsider && sim_site_of(world, machine->number) == site;
        if (sim_host_of(world, machine->number) == machine->number) {
            groups[machine->number] = is_inside ? INSIDE : OUTSIDE;
        }
    }

    /* Only a partition with an owner keeps the earlier cuts. */
    uint32_t owner = sim_link_owner_switch(world, SIM_LINK_OWNER_TURNS - site);
    if (owner != 0) {
        (void)sim_link_owner_switch(world, owner);
    }
    sim_partition(world, groups, SIM_NUMBER_MAX + 1);
    (void)sim_link_owner_switch(world, owner);
}

void sim_site_assign(struct sim_machine *machine)
{
    const struct sim_options *options = &machine->world->options;
    uint32_t total = planned_members(&options->sites);
    bool is_as_planned = options->cluster.members + options->cluster.learners >= total;

    if (total == 0) {
        machine->site = 0;
    } else if (!sim_is_member(machine)) {
        machine->site = site_of_place(&options->sites, machine->number % total);
    } else if (is_as_planned && machine->number <= total) {
        machine->site = site_of_place(&options->sites, machine->number - 1);
    } else {
        machine->site = emptiest_site(machine);
    }
}

void sim_site_assign_client(struct sim_machine *client, const struct sim_client_options *options)
{
    assert(options->site <= client->world->options.sites.count);
    if (options->site != 0) {
        client->site = options->site - 1;
    } else if (options->endpoint_count == 1) {
        client->site = sim_machine_at(client->world, options->endpoints[0])->site;
    }
}
