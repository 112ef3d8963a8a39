/* The IP addresses and host names of machines. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/containers/services.h"

#include <inttypes.h>
#include <stdio.h>

enum { NETWORK = 10 };

/* 10.MOVES.x.y, where x.y is the machine's number. These exist only inside the simulation. */
uint32_t server_address(uint32_t machine, uint32_t move_count)
{
    return (uint32_t)NETWORK << 24 | move_count << 16 | machine;
}

uint32_t server_address_of(const struct sim_machine *machine)
{
    uint32_t fixed = server_service_address(machine);
    return fixed != 0 ? fixed
                      : server_free_address(machine->world, machine->number,
                                            machine->address + machine->readdress_count);
}

void server_host_name(const struct sim_machine *machine, char out[SERVER_HOST_MAX])
{
    (void)snprintf(out, SERVER_HOST_MAX, machine->address == 0 ? "%s" : "%s-%" PRIu32, machine->name,
                   machine->address);
}

uint32_t server_machine_at(const struct sim_world *world, uint32_t address)
{
    const struct sim_machine *machine = sim_machine_find(world, address & 0xffff);
    if (machine && server_address_of(machine) == address) {
        return machine->number;
    }
    for (machine = NULL; (machine = server_next_service(world, machine));) {
        if (server_service_has_address(machine, address)) {
            return machine->number;
        }
    }
    return 0;
}

bool server_is_local(const struct server_node *node, uint32_t address)
{
    enum { IPV6_LOOPBACK = 1 }; /* Its last 32 bits. */
    return address <= IPV6_LOOPBACK || address >> 24 == SERVER_LOOPBACK >> 24 || address == node->address ||
           server_service_has_address(node->machine, address);
}
