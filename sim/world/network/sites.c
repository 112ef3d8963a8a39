/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/network/sites.h"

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
