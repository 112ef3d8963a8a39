/* A pod during a run: its containers in turn, its volumes, its address, and what the kubelet does to it.
 *
 * Every start makes a new container. Init containers and the main container share one incarnation of the machine, so
 * checkers and drivers see them as they see an entry script:
 *
 *     start ─▶ init 1 ─▶ init 2 ─▶ main        a container that fails ends the incarnation, and the next start
 *                                              resumes with it
 *
 * A new pod, and a node that has lost power, begin with the first init container again ("Init Containers", Pod restart
 * reasons). sim/script/kubernetes/kubelet.lua decides when any of this happens. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/pods.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/servers/deployment/kubernetes/kubernetes.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/kubernetes/network.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/faults/record.h"
#include "sim/world/quorums.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

struct service_pod *server_pod_of(const struct sim_machine *machine)
{
    const struct server_service *service = server_service_of(machine);
    if (!service || !service->pod) {
        return NULL;
    }
    const struct server_project *project = ((const struct server *)machine->world->target->context)->project;
    return &server_services_of(machine->world)->pods[service - project->services];
}

struct service_pod *pod_of(const struct sim_machine *machine)
{
    struct service_pod *pod = server_pod_of(machine);
    assert(pod);
    return pod;
}

uint32_t pod_slot(const struct sim_machine *machine)
{
    return (uint32_t)(pod_of(machine) - server_services_of(machine->world)->pods);
}

const struct deployment *pod_deployment(const struct sim_world *world)
{
    return &((const struct server *)world->target->context)->project->deployment;
}

/* --- containers --- */

static void prepare_volumes(const struct server_node *node, const struct server_service *container)
{
    const struct service_pod *pod = pod_of(node->machine);
    for (uint32_t i = 0; i < container->mount_count; i++) {
        const struct service_mount *mount = &container->mounts[i];
        bool is_memory = mount->source.is_memory;
        if (mount->settings.kept && mount->source.ends_with_pod &&
            (pod->is_new || (pod->has_lost_memory && is_memory))) {
            linux_kernel_discard_volume(node->kernel, mount->volume);
        }

        /* The kubelet mounts a claim again for a new pod, and after a reboot. */
        const struct deployment_pod *spec = server_service_of(node->machine)->pod;
        if (mount->settings.kept && !mount->source.ends_with_pod && spec->has_fs_group &&
            (pod->is_new || pod->has_lost_memory)) {
            linux_kernel_regroup_volume(node->kernel, mount->volume, spec->fs_group,
                                        spec->trusts_volume_root);
        }
    }
}

bool service_pod_prepare(struct server_node *node, struct linux_error *error)
{
    const struct server_service *service = server_service_of(node->machine);
    struct service_pod *pod = pod_of(node->machine);
    if (pod->container && !linux_kernel_remove_container(node->kernel, error)) {
        return false;
    }
    prepare_volumes(node, service);
    for (uint32_t i = 0; i < service->init_count; i++) {
        prepare_volumes(node, &service->inits[i]);
    }
    pod_forget_loops(node);
    pod->is_new = pod->has_lost_memory = pod->is_released = false;
    pod->container =
        pod->completed_count < service->init_count ? &service->inits[pod->completed_count] : service;
    node->has_sdk = false; /* Its library was among the container's files. */
    return true;
}

bool server_pod_is_initialising(const struct server_node *node)
{
    const struct service_pod *pod = server_pod_of(node->machine);
    return pod && pod->container != server_service_of(node->machine);
}

bool server_pod_continue(struct server_node *node)
{
    if (!server_pod_is_initialising(node) || node->exit_status != 0 || node->exit_signal != 0 ||
        node->machine->is_leaving) {
        return false;
    }
    server_exits_accept_step(node);
    pod_of(node->machine)->completed_count++;
    node->pid = 0;
    linux_kernel_kill_all(node->kernel);
    server_tools_end(node, true);
    server_service_start(node);
    return true;
}

void server_pod_changed(const struct server_node *node, enum sim_change change)
{
    struct service_pod *pod = server_pod_of(node->machine);
    if (pod && (change == SIM_CHANGE_POWER_OFF || change == SIM_CHANGE_WIPE)) {
        pod->completed_count = 0;
        pod->has_lost_memory = true;
    }
}

/* --- what a container is told --- */

static void add_text(struct base_buffer *buffer, const char *text)
{
    server_buffer_add(buffer, base_bytes_of(text));
}

static void add_address(struct base_buffer *buffer, uint32_t ip)
{
    char text[16];
    (void)snprintf(text, sizeof text, "%u.%u.%u.%u", ip >> 24, ip >> 16 & 255, ip >> 8 & 255, ip & 255);
    add_text(buffer, text);
}

static void add_uid(struct base_buffer *buffer, const struct server_node *node)
{
    uint64_t high = base_hash_u64(base_hash_u64(node->world->seed, node->machine->number),
                                  pod_of(node->machine)->generation);
    uint64_t low = base_hash_u64(high, 1);
    char text[40];
    (void)snprintf(text, sizeof text, "%08" PRIx64 "-%04" PRIx64 "-4%03" PRIx64 "-8%03" PRIx64 "-%012" PRIx64,
                   high >> 32, high >> 16 & 0xffff, high & 0xfff, low >> 52, low & 0xffffffffffff);
    add_text(buffer, text);
}

char *service_pod_expand(const struct server_node *node, const char *text)
{
    struct base_buffer buffer = {.allocator = &sim_memory};
    bool is_pod = server_pod_of(node->machine) != NULL;
    while (*text != '\0') {
        if (is_pod && strncmp(text, KUBERNETES_POD_IP, strlen(KUBERNETES_POD_IP)) == 0) {
            add_address(&buffer, node->address);
            text += strlen(KUBERNETES_POD_IP);
        } else if (is_pod && strncmp(text, KUBERNETES_POD_UID, strlen(KUBERNETES_POD_UID)) == 0) {
            add_uid(&buffer, node);
            text += strlen(KUBERNETES_POD_UID);
        } else {
            base_put_u8(&buffer, (uint8_t)*text++);
        }
    }
    base_put_u8(&buffer, '\0');
    char *result = memcpy(sim_allocate(buffer.size), buffer.data, buffer.size);
    base_buffer_release(&buffer);
    return result;
}

/* After managedHostsFileContent in pkg/kubelet/kubelet_pods.go, and the page "DNS for Services and Pods". */
void service_pod_write_names(const struct server_node *node, struct base_buffer *hosts,
                             struct base_buffer *resolver)
{
    const struct server_service *service = server_service_of(node->machine);
    const char *subdomain = service->pod->subdomain;
    char text[300];
    add_text(hosts, "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n");
    add_address(hosts, node->address);
    if (subdomain[0] != '\0') {
        (void)snprintf(text, sizeof text, "\t%s.%s.%s.svc.%s", service->name, subdomain, service->pod->space,
                       pod_deployment(node->world)->domain);
        add_text(hosts, text);
    }
    (void)snprintf(text, sizeof text, "\t%s\n", service->name);
    add_text(hosts, text);
    for (const char *const *line = service->spec->hosts; *line; line++) {
        add_text(hosts, *line);
        add_text(hosts, "\n");
    }

    add_text(resolver, "search");
    for (const char *const *domain = service->pod->searches; *domain; domain++) {
        add_text(resolver, " ");
        add_text(resolver, *domain);
    }
    add_text(resolver, "\nnameserver ");
    add_address(resolver, LINUX_NAME_SERVER);
    (void)snprintf(text, sizeof text, "\noptions ndots:%" PRIu32 "\n", service->pod->ndots);
    add_text(resolver, text);
}

/* --- the host --- */

static void supervise(struct sim_world *world, uint64_t cache_ns)
{
    struct server_services *services = server_services_of(world);
    services->is_supervised = true;
    services->cache_ns = cache_ns;
    world->faults->has_own_order = true;
}

static bool is_open(const struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_hindrance_query query = {.scope = sim_scope_of_link(world, from, to),
                                              .resources = SIM_HINDERS_DELIVERY,
                                              .least = SIM_DEGREE_DEGRADES,
                                              .since_ns = world->now_ns};
    return !sim_fault_hindering(world, query);
}

static bool has_quorum(const struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    uint64_t reached = 0;
    for (uint32_t number = 1; sim_is_member(machine) && number <= world->member_count; number++) {
        const struct sim_machine *peer = world->machines[number];
        const struct server_node *node = peer->target_state;
        bool is_near = peer == machine ||
                       (is_open(world, machine->number, number) && is_open(world, number, machine->number));
        if (is_near && peer->is_alive && !peer->is_paused && node->container->has_executed) {
            reached |= check_poll_bit(number);
        }
    }
    return sim_can_serve_among_all(world, reached);
}

static struct sim_pod_view view(struct sim_world *world, sim_machine_number number)
{
    const struct sim_machine *machine = sim_machine_at(world, number);
    const struct service_pod *pod = pod_of(machine);
    bool is_initialised = pod->completed_count == server_service_of(machine)->init_count;
    return (struct sim_pod_view){.incarnation = machine->life,
                                 .init_container = is_initialised ? 0 : pod->completed_count + 1,
                                 .withheld = pod->withheld,
                                 .has_lost_power = machine->has_started && !machine->is_powered,
                                 .is_held = service_was_ended(machine),
                                 .is_leaving = machine->is_leaving,
                                 .is_impaired = service_is_impaired(machine),
                                 .has_quorum = has_quorum(machine)};
}

static void stop(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    struct server_node *node = server_node_of(machine);
    int signal = server_service_stop_signal(pod_of(machine)->container);
    assert(machine->is_alive);
    pod_of(machine)->is_released = true;
    machine->is_leaving = true;
    machine->as_app.signals |= sim_is_member(machine) ? 0 : UINT64_C(1) << signal;
    world->has_changed = true;
    sim_disturb(machine, world->now_ns);
    server_exits_see_signal(node, SIGTERM);
    (void)linux_kernel_signal(node->kernel, node->pid, signal);
}

static void kill_container(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    pod_of(machine)->is_released = true;
    sim_disturb(machine, world->now_ns);
    sim_emit(world, SIM_EVENT_CRASH, number, (uint64_t[]){machine->life});
    sim_machine_end(machine, SIM_DOOM_CRASH, false);
    if (sim_is_member(machine)) {
        check_down(world->check, world->now_ns, number, false);
    }
}

static void release(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    assert(!machine->is_alive);
    pod_of(machine)->is_released = true;
    machine->is_powered = machine->has_started;
    sim_fault_undo(world, SIM_UNDO_RESTART, number);
}

/* Faultline's own clients follow a pod, as one does that watches the endpoints. Programs must notice for themselves. */
static void disconnect_clients(const struct server_node *pod)
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(pod->world, machine));) {
        const struct server_node *node = machine->target_state;
        if (node && machine->role == SIM_ROLE_CLIENT && !node->is_in_kernel) {
            (void)linux_kernel_reset_connections(node->kernel, pod->address);
        }
    }
}

static void remove_pod(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    struct server_node *node = server_node_of(machine);
    struct service_pod *pod = pod_of(machine);
    release(world, number);
    disconnect_clients(node);
    pod->generation++;
    pod->completed_count = 0;
    pod->is_new = true;
    machine->readdress_count = pod->generation % SIM_ADDRESSES_MAX;
    node->address = server_address_of(machine);
    linux_kernel_set_address(node->kernel, node->address);
    /* Peers may get the old address until the cache has expired. */
    sim_disturb(machine, world->now_ns + server_services_of(world)->cache_ns);
    sim_machine_changed(machine, SIM_CHANGE_NAME);
}

static void publish(struct sim_world *world, sim_machine_number number, bool has_address, uint64_t endpoints,
                    bool is_draining)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    struct service_pod *pod = pod_of(machine);
    pod->has_address = has_address;
    pod->published_address = server_address_of(machine);
    pod->endpoints = endpoints;
    pod->is_draining = is_draining;
}

static void see_ready(struct sim_world *world, sim_machine_number number)
{
    struct service_pod *pod = pod_of(sim_machine_at(world, number));
    pod->loops.busy.count = 0;
    pod->withheld = 0;
    pod_forget_trouble(pod);
}

static void note_volumes(struct sim_world *world, sim_machine_number number)
{
    pod_note_volumes(sim_machine_at(world, number));
}

const struct sim_pod_host *server_pod_host(const struct sim_target *target)
{
    static const struct sim_pod_host host = {.supervise = supervise,
                                             .view = view,
                                             .stop = stop,
                                             .kill = kill_container,
                                             .release = release,
                                             .remove = remove_pod,
                                             .publish = publish,
                                             .act = service_pod_act,
                                             .see_ready = see_ready,
                                             .note_volumes = note_volumes,
                                             .collect_evidence = pod_collect_evidence,
                                             .check_services = pod_check_services,
                                             .check_urls = pod_check_urls,
                                             .client_service = pod_client_service,
                                             .set_client = pod_set_client,
                                             .route_client = pod_route_client};
    const struct server_project *project = ((const struct server *)target->context)->project;
    return project && project->services[0].pod ? &host : NULL;
}
