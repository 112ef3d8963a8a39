/* The exits of --plant. They take the path of real ones: a line of output, and then an exit status. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/world/plant/plant.h"
#include "sim/world/programs/application.h"

#include <signal.h>

/* An exit that the scenario has asked for or allowed would be no failure. */
static bool must_stay(const struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    const struct server_run *run = node->world->target_state;
    if (node->pid == 0 || node->has_exited || machine->is_leaving || machine->is_paused) {
        return false;
    }
    if (server_expected_state(node) == SIM_FINAL_ANY) {
        return false;
    }
    if (machine->role == SIM_ROLE_APPLICATION) {
        return machine->as_app.signals == 0;
    }
    return run->was_ready && !server_processes_are_touched(node) && !node->next.binary &&
           node->removal.open_count == 0 && !server_is_removed(node);
}

const char *server_exits_planted_line(const struct server_node *node)
{
    return node->world->plant && must_stay(node) ? plant_exit_line(node->world->plant, node->machine) : NULL;
}

/* A restart policy covers an exit status, but no crash. */
int server_exits_planted_signal(const struct server_node *node)
{
    const struct server_service *service = server_service_of(node->machine);
    return service && server_service_restarts(service) ? SIGABRT : 0;
}
