/* Attaches a simulated kernel to the clock, network and disk of a machine.
 *
 * A node is created on first use and lasts for the run. Its kernel survives restarts, and is replaced only if the
 * machine boots with another address. The kernel reaches the world through the callbacks of struct linux_host, and
 * the world drives it through server_wake and server_packet.
 *
 * The kernel must not be re-entered, yet a callback can reach a scenario's injection point, which may inject a
 * fault on this very machine. Between `enter` and `leave`, such changes are only noted in `deferred`. `leave`
 * applies them, then a pending crash, and then handles the exits that the kernel has seen.
 *
 * Wake-ups are never removed from the world's queue. `due_ns` is when the kernel wants to run, and `event_ns` the
 * time of the queued wake-up that counts; event_ns <= due_ns. A wake-up for another time is ignored, and one that
 * comes too early queues the next. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/state.h"

#include "sim/base/budget.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/linux/native/native.h"
#include "sim/servers/server/apps/apps.h"
#include "sim/servers/server/apps/executions.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/host/active_holds.h"
#include "sim/servers/server/host/functions.h"
#include "sim/servers/server/host/lock_sites.h"
#include "sim/servers/server/kubernetes/network.h"
#include "sim/servers/server/machine/connection_log.h"
#include "sim/servers/server/machine/names.h"
#include "sim/servers/server/machine/native.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/servers/server/machine/processor.h"
#include "sim/servers/server/machine/requests.h"
#include "sim/servers/server/machine/steps.h"
#include "sim/servers/server/members/members.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/servers/server/tls/certificates.h"
#include "sim/servers/server/trail/trail.h"
#include "sim/world/date.h"
#include "sim/world/faults/record.h"
#include "sim/world/network/retransmission.h"

#include <signal.h>
#include <stdlib.h>

enum { THREAD_DELAY_PPM = 20000, CALL_COST_NS = 1000, WALL_ERROR_NS = 1000000 };

struct sim_machine *server_operator_or(struct sim_world *world, sim_machine_number number)
{
    struct server_run *run = world->target_state;
    if (number == 0 && run->operator_machine == 0) {
        run->operator_machine = sim_machine_new(world, SIM_ROLE_CLIENT)->number;
    }
    return sim_machine_at(world, number != 0 ? number : run->operator_machine);
}

static uint64_t now(void *context)
{
    return ((const struct server_node *)context)->world->now_ns;
}

static uint64_t monotonic(void *context)
{
    return sim_machine_now(((const struct server_node *)context)->machine);
}

int64_t server_epoch_ns(const struct sim_world *world)
{
    if (server_native_run(world)) {
        return linux_native_epoch_ns(server_native_run(world));
    }

    int64_t epoch_ns = 0;
    (void)sim_date_parse(world->options.cluster.date, &epoch_ns); /* The scenario's reader has checked it. */
    return epoch_ns;
}

int64_t server_wall_ns(const struct server_node *node)
{
    return node->wall_base_ns + sim_clock_wall(&node->machine->clock, node->world->now_ns);
}

static int64_t wall(void *context)
{
    return server_wall_ns(context);
}

static uint64_t true_time(void *context, uint64_t monotonic_ns)
{
    return sim_clock_true(&((const struct server_node *)context)->machine->clock, monotonic_ns);
}

static void arm(void *context, uint64_t time_ns)
{
    struct server_node *node = context;
    node->due_ns = time_ns < node->world->now_ns ? node->world->now_ns : time_ns;
    if (node->due_ns < node->event_ns) {
        node->event_ns = node->due_ns;
        sim_push(node->world, node->event_ns, SIM_ITEM_WAKE, node->machine->number, NULL, 0);
    }
}

static void send_to(const struct server_node *node, uint32_t to, struct base_bytes packet)
{
    if (to != 0 && sim_has_link(node->world, node->machine->number, to) &&
        server_can_reach(node->machine, sim_machine_at(node->world, to)) &&
        pod_may_send(node->machine, sim_machine_at(node->world, to), packet)) {
        server_others_packet(node, to);
        if (node->world->steps && linux_kernel_is_in_call(node->kernel)) {
            sim_steps_note_output(node->machine, to, NULL);
        }
        bool is_native = server_native_run(node->world) != NULL;
        uint64_t ip_bytes = is_native ? packet.size : linux_packet_ip_bytes(packet);
        uint32_t flow = is_native ? linux_native_packet_flow(packet) : linux_packet_flow(packet);
        const struct sim_link *link = sim_link_of(node->world, node->machine->number, to);
        if (!sim_link_drops_size(node->world, link, ip_bytes)) {
            sim_packet_send(node->world, node->machine->number, to, flow, packet);
        }
    }
}

static void transmit(void *context, uint32_t address, struct base_bytes packet)
{
    const struct server_node *node = context;
    send_to(node, server_machine_at(node->world, address), packet);
    for (const struct sim_machine *machine = NULL;
         address == UINT32_MAX && (machine = sim_machine_next(node->world, machine));) {
        send_to(node, machine->target_state ? machine->number : 0, packet);
    }
}

static bool call(void *context, const struct linux_call *system_call)
{
    struct server_node *node = context;
    const struct server_observer *observer = node->server->observer;
    if (observer && observer->call && system_call->is_after) {
        observer->call(observer->context, node->machine->name, node->world->now_ns, system_call->name,
                       linux_kernel_digest(node->kernel));
    }
    if (sim_is_member(node->machine) || node->machine->role == SIM_ROLE_APPLICATION) {
        server_pass_call(node, system_call);
        server_requests_pass(node, system_call);
    }
    return node->machine->doom != SIM_DOOM_NONE || node->deferred != 0;
}

static void tap(void *context, const struct linux_tap *event)
{
    struct server_node *node = context;
    if (sim_is_member(node->machine) && node->server->driver->traffic) {
        node->server->driver->traffic(node, event);
    }
    if (sim_is_member(node->machine)) {
        server_syncs_see_tap(node, event);
    }
    server_others_tap(node, event);
    server_requests_tap(node, event);
    server_connection_log_see_stream(node, event);
    server_transfers_see_stream(node, event);
    if (node->world->steps) {
        server_steps_tap(node, event);
    }
}

static void tap_state(void *context, const struct linux_tap *event)
{
    server_connection_log_see_stream(context, event);
}

static void tap_datagram(void *context, const struct linux_tap *event)
{
    server_connection_log_see_datagram(context, event);
    server_requests_tap(context, event);
    server_transfers_see_datagram(context, event);
}

static void drew(void *context, struct base_bytes bytes)
{
    struct server_node *node = context;
    if (sim_is_member(node->machine) && node->server->driver->random) {
        node->server->driver->random(node, bytes);
    }
}

static void abandon(void *context, const char *reason)
{
    const struct server_node *node = context;
    const char *overrun = sim_budget_overrun();
    sim_world_halt(node->world, SIM_HALT_UNJUDGED, "%s%s%s: %s", overrun ? overrun : "", overrun ? "; " : "",
                   node->machine->name, reason);
}

/* File numbers belong to the machine's own disk, so this event has none. */
static void lost(void *context, const char *path, uint64_t offset, uint64_t size_bytes)
{
    const struct server_node *node = context;
    sim_emit_words(node->world, SIM_EVENT_DISK_LOST, node->machine->number,
                   (uint64_t[]){0, offset, size_bytes}, "", path);
}

static void update_all_hosts(const struct sim_world *world)
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (machine->target_state) {
            server_node_write_hosts(machine->target_state);
        }
    }
}

static bool observes_calls(const struct server_node *node)
{
    return node->server->observer && node->server->observer->call;
}

static uint32_t processors_of(const struct sim_machine *machine)
{
    return machine->role == SIM_ROLE_APPLICATION && machine->as_app.options
               ? machine->as_app.options->processors
               : 0;
}

static void create_kernel(struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    node->address = server_address_of(machine);
    struct linux_host host = {.context = node,
                              .now = now,
                              .monotonic = monotonic,
                              .wall = wall,
                              .true_time = true_time,
                              .arm = arm,
                              .transmit = transmit,
                              .call = call,
                              .tap = tap,
                              .tap_state = tap_state,
                              .tap_datagram = tap_datagram,
                              .random = drew,
                              .abandon = abandon,
                              .lost = lost,
                              .find_go_function = server_find_go_function,
                              .executed = server_executions_note,
                              .resolve = server_resolve,
                              .route = server_route};
    server_spawn_bind(&host);
    if (node->server->project) {
        host.executed = server_executed;
        host.redirect = pod_redirect;
    }
    const struct linux_options options = {.seed = node->world->seed,
                                          .machine = machine->number,
                                          .incarnation = machine->life,
                                          .address = node->address,
                                          .host_name = machine->name,
                                          .cpu_count = processors_of(machine),
                                          .meters_yields = processors_of(machine) > 0,
                                          .preemption = &node->server->preemption,
                                          .disk = machine->disk};
    struct linux_native_run *native = server_native_run(node->world);
    node->kernel =
        native ? linux_native_kernel_new(native, &host, &options) : linux_kernel_new(&host, &options);
    server_node_behave(node);
    if (sim_is_member(machine)) {
        linux_kernel_observe_files(node->kernel, (struct linux_file_observer){node, server_syncs_see_file});
    }
    if (!node->server->members || !server_service_of(machine)) {
        server_binaries_mount(&node->server->binaries, node->kernel);
    }
    linux_kernel_hook_calls(node->kernel, observes_calls(node));
    server_functions_attach(node);
    server_holds_attach(node);
}

static void free_kernel(struct server_node *node)
{
    if (sim_is_member(node->machine)) {
        node->server->driver->release(node);
    }
    node->server->cpu_ns += linux_kernel_usage(node->kernel).host_cpu_ns;
    linux_kernel_free(node->kernel);
}

struct server_node *server_node_of(struct sim_machine *machine)
{
    if (machine->target_state) {
        return machine->target_state;
    }
    struct sim_world *world = machine->world;
    struct server_node *node = sim_allocate(sizeof *node);
    machine->target_state = node;
    node->machine = machine;
    node->world = world;
    node->server = world->target->context;
    node->due_ns = UINT64_MAX;
    node->event_ns = UINT64_MAX;
    /* Wall clocks start synchronised, but not exactly: etcd seeds its election timeouts from the
     * time, so members that read the same nanosecond would split every vote. */
    struct sim_random random;
    sim_random_init(&random, world->seed, machine->number, 0, SIM_FOR_WORLD);
    uint64_t wall_ns = world->now_ns + sim_random_below(&random, WALL_ERROR_NS);
    node->wall_base_ns = server_epoch_ns(world) + (int64_t)wall_ns - (int64_t)sim_machine_now(machine);
    node->driver_state = sim_is_member(machine) ? sim_allocate(node->server->driver->member_size) : NULL;
    create_kernel(node);
    return node;
}

static void forget_colocated_files(const struct sim_machine *host)
{
    for (struct sim_machine *app = NULL; (app = sim_next_colocated(host, app));) {
        app->as_app.needs_files = true;
    }
}

void server_node_boot(struct server_node *node)
{
    struct sim_machine *machine = node->machine;
    if (node->address != server_address_of(machine)) {
        server_tools_end(node, true);
        server_http_end(node, true);
        node->has_programs = false;
        node->has_sdk = false;
        node->has_certificate = false;
        forget_colocated_files(machine);
        free_kernel(node);
        create_kernel(node);
        update_all_hosts(node->world);
    }
    tls_install_if_wanted(node);
    uint64_t delay_ns = machine->options.thread_delay_ns;
    linux_kernel_power_on(node->kernel, machine->life);
    server_hook_calls(node);
    linux_kernel_set_thread_delays(node->kernel, delay_ns > 0 ? THREAD_DELAY_PPM : 0, delay_ns);
    server_changed(machine, SIM_CHANGE_SPEED);
}

void server_node_free(struct server_node *node)
{
    server_holds_free(node);
    server_active_holds_free(node);
    server_test_results_release(&node->tests);
    server_tools_end(node, false);
    server_http_end(node, false);
    server_pod_end_actions(node);
    server_command_release(&node->next);
    server_processes_free(node);
    free_kernel(node);
    server_connection_log_free(node);
    node->machine->target_state = NULL;
    server_syncs_forget(node);
    free(node->container);
    free(node->driver_state);
    free(node->member_list);
    free(node->terms);
    free(node);
}

void server_node_record_digest(struct server_node *node)
{
    node->digest_ns = node->world->now_ns;
    sim_emit(node->world, SIM_EVENT_SYSCALLS, node->machine->number,
             (uint64_t[]){linux_kernel_digest(node->kernel)});
}

void server_changed(struct sim_machine *machine, enum sim_change change)
{
    struct server_node *node = server_node_of(machine);
    if (node->is_in_kernel) {
        node->deferred |= 1u << change;
        return;
    }
    server_pod_changed(node, change);
    switch (change) {
    case SIM_CHANGE_PAUSE:
        *(machine->is_paused ? &node->evidence.paused_ns : &node->evidence.resumed_ns) = node->world->now_ns;
        linux_kernel_pause(node->kernel, machine->is_paused);
        if (server_host_of(node) != node) {
            linux_kernel_control_family(server_host_of(node)->kernel, node->pid,
                                        machine->is_paused ? SIGSTOP : SIGCONT);
        }
        server_clients_pause(node);
        break;
    case SIM_CHANGE_CLOCK:
        linux_kernel_clock_changed(node->kernel);
        break;
    case SIM_CHANGE_SPEED:
        if (!server_native_run(node->world)) {
            server_node_behave(node);
        }
        linux_kernel_set_call_cost(node->kernel,
                                   (uint64_t)CALL_COST_NS * machine->slow_thousandths / SIM_USUAL_PACE);
        break;
    case SIM_CHANGE_FILES:
        linux_kernel_disk_changed(node->kernel);
        server_service_note_damage(node);
        break;
    case SIM_CHANGE_WIPE:
        linux_kernel_kill_all(node->kernel); /* A tool may have files open. */
        if (server_native_run(node->world)) {
            linux_native_wipe(node->kernel);
        }
        server_tools_end(node, true);
        forget_colocated_files(machine);
        node->term_count = 0;
        node->outside_change_count++;
        node->has_lost_directory = machine->has_started;
        server_forget_cluster(node);
        break;
    case SIM_CHANGE_NAME:
        update_all_hosts(node->world);
        break;
    case SIM_CHANGE_CERTIFICATE:
        node->has_certificate = false;
        tls_install_if_wanted(node);
        break;
    case SIM_CHANGE_POWER_OFF:
        linux_kernel_power_off(node->kernel);
        node->history.survived_error_count = 0;
        if (node->container) {
            node->container->has_seen[SERVER_AFTER_POWER_LOSS] = true;
        }
        server_note_spared_file(node);
        server_tools_end(node, true);
        break;
    }
}

/* A scenario's callback may inject a fault from inside the kernel. It takes effect on leaving. */
static struct server_node *enter(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    node->is_in_kernel = true;
    machine->is_in_step = true;
    return node;
}

static void leave(struct server_node *node)
{
    node->is_in_kernel = false;
    node->machine->is_in_step = false;
    for (uint32_t change = 0; node->deferred != 0; change++) {
        if ((node->deferred >> change & 1) != 0) {
            node->deferred &= ~(1u << change);
            server_changed(node->machine, (enum sim_change)change);
        }
    }
    sim_machine_execute(node->machine);
    for (const struct sim_machine *app = NULL; (app = sim_next_colocated(node->machine, app));) {
        if (app->target_state && ((struct server_node *)app->target_state)->has_exited) {
            server_app_exited(app->target_state);
        }
    }
    if (node->has_exited && node->machine->role == SIM_ROLE_APPLICATION) {
        server_app_exited(node);
    } else if (node->has_exited) {
        server_exited(node);
    }
}

void server_wake(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    uint64_t now_ns = node->world->now_ns;
    if (node->event_ns != now_ns) {
        return; /* Superseded by an earlier wake-up. */
    }
    node->event_ns = UINT64_MAX;
    if (node->due_ns > now_ns) {
        arm(node, node->due_ns);
        return;
    }
    node->due_ns = UINT64_MAX;
    (void)linux_kernel_run(enter(machine)->kernel);
    if (machine->slow_thousandths > SIM_USUAL_PACE) {
        sim_fault_note_slowed_work(machine, linux_kernel_busy_until(node->kernel));
    }
    server_node_plant_exit(node);
    leave(node);
    server_processor_sample(node);
    /* Regular digests locate a divergence in time. */
    if (node->pid != 0 && now_ns - node->digest_ns >= SERVER_SECOND) {
        server_node_record_digest(node);
    }
}

void server_packet(struct sim_machine *machine, struct base_bytes bytes)
{
    struct server_node *node = enter(machine);
    const struct server_driver *driver = node->server->driver;
    if (!driver->take_packet || !driver->take_packet(node, bytes)) {
        linux_kernel_receive(node->kernel, bytes);
    }
    leave(node);
}
