/* The life of a native machine.
 *
 *     program ─▶ eth0 ═ wire ─▶ packet socket ─▶ linux_host.transmit ─▶ the world's links ─▶ another machine's wire
 *        │                           └─▶ flows.c ─▶ linux_host.tap
 *        └─ fsync ─▶ seccomp notification ─▶ sim_disk, which only times it
 *
 * The world's links apply all network faults, so there is no bridge, firewall or queueing discipline to configure. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include "sim/world/disk/posix.h"

#include <sys/epoll.h>

void native_arm(struct native_machine *machine, uint64_t time_ns)
{
    if (time_ns < machine->armed_ns) {
        machine->armed_ns = time_ns;
    }
    machine->host.arm(machine->host.context, machine->armed_ns);
}

void native_watch(struct native_machine *machine, int fd, uint32_t events)
{
    if (epoll_ctl(machine->epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){.events = events}) != 0) {
        native_abandon(machine, "cannot watch a descriptor");
    }
}

void native_abandon(struct native_machine *machine, const char *what)
{
    char reason[256];
    (void)snprintf(reason, sizeof reason, "the native run %s: %s", what, strerror(errno));
    if (!machine->is_abandoned) {
        machine->is_abandoned = true;
        machine->host.abandon(machine->host.context, reason);
    }
}

struct linux_kernel *linux_native_kernel_new(struct linux_native_run *run, const struct linux_host *host,
                                             const struct linux_options *options)
{
    assert(host->output && host->exited && host->call && host->tap && host->abandon);
    struct native_machine *machine = sim_allocate(sizeof *machine);
    *machine = (struct native_machine){.backend = LINUX_NATIVE,
                                       .run = run,
                                       .host = *host,
                                       .address = options->address,
                                       .epoll = epoll_create1(EPOLL_CLOEXEC),
                                       .armed_ns = UINT64_MAX,
                                       .network = -1,
                                       .wire = -1,
                                       .root = -1,
                                       .report.fd = -1,
                                       .disk = options->disk};
    (void)snprintf(machine->name, sizeof machine->name, "%s", options->host_name);
    STAILQ_INIT(&machine->captured);
    TAILQ_INIT(&machine->connections);
    TAILQ_INIT(&machine->processes);
    TAILQ_INIT(&machine->syncs);
    LIST_INSERT_HEAD(&run->machines, machine, link);
    if (machine->disk) {
        sim_disk_use_journal(machine->disk);
    }

    struct epoll_event event = {.events = EPOLLIN, .data.ptr = machine};
    if (epoll_ctl(run->epoll, EPOLL_CTL_ADD, machine->epoll, &event) != 0 || !native_files_init(machine)) {
        native_abandon(machine, "cannot create a machine");
    }
    native_network_plug(machine);
    return (struct linux_kernel *)machine;
}

void linux_native_kernel_free(struct native_machine *machine)
{
    machine->host.tap = NULL;
    native_processes_kill(machine);
    native_connections_free(machine);
    native_flows_close(machine, true);
    native_network_unplug(machine);
    native_files_free(machine);

    (void)epoll_ctl(machine->run->epoll, EPOLL_CTL_DEL, machine->epoll, NULL);
    native_close(&machine->epoll);
    LIST_REMOVE(machine, link);
    free(machine);
}

bool linux_native_kernel_run(struct native_machine *machine)
{
    enum { EDGES_MAX = 256 };
    struct epoll_event edges[EDGES_MAX];
    machine->armed_ns = UINT64_MAX;
    (void)epoll_wait(machine->epoll, edges, EDGES_MAX,
                     0); /* Only to clear them: everything is polled below. */

    native_network_run(machine);
    native_connections_run(machine);
    native_processes_run(machine);
    return native_syncs_run(machine);
}

void linux_native_kernel_kill_all(struct native_machine *machine)
{
    native_processes_kill(machine);
    native_flows_close(machine, false);
    native_files_show_data(machine);
}

/* The sockets stay behind in the old namespace, whose packets go nowhere. */
void linux_native_kernel_power_off(struct native_machine *machine)
{
    native_network_unplug(machine);
    linux_native_kernel_kill_all(machine);
    native_flows_close(machine, true);
    native_connections_abort(machine);
}

void linux_native_kernel_power_on(struct native_machine *machine, uint32_t incarnation)
{
    (void)incarnation;
    if (machine->wire < 0) {
        native_network_plug(machine);
    }
}
