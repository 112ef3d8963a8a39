/* A service during a run: its machine, its first process, its exits and what its SDK says.
 *
 * The project and its struct server_service are read once per command. What changes during a run is in the
 * service's node, or in struct server_services if services share it, such as shared volumes.
 *
 * Each service has a machine of its own. `create` assigns it: a member's machine if the service runs the driver's
 * server, and otherwise a new one. The first start builds the container from the image and the mounts. Later
 * starts reuse its files, as `docker restart` does, unless `recreate` has discarded them. The command always runs
 * as PID 1. A pod gets a new container at every start; see ../kubernetes/pods.c.
 *
 * Nothing here restarts a service. server_service_accepts only tells the table of exits whether the restart policy
 * covers an exit, which it never does for a crash. sim/script/deployment/services.lua carries the policy out. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/containers/inside.h"

#include "core/base/hash.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/check/evidence.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/servers/server/kubernetes/network.h"
#include "sim/servers/server/members/members.h"
#include "sim/servers/server/sdk/sdk.h"

#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct server_project *project_of(const struct sim_world *world)
{
    return ((const struct server *)world->target->context)->project;
}

struct server_services *server_services_of(const struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (!run->services) {
        run->services = sim_allocate(sizeof *run->services);
        run->services->reached = json_object();
        run->services->udp_flows = json_object();
        if (server_pod_host(world->target)) {
            run->services->pods = sim_allocate(project_of(world)->count * sizeof *run->services->pods);
        }
    }
    return run->services;
}

void server_services_end_run(struct sim_world *world)
{
    struct server_services *services = ((struct server_run *)world->target_state)->services;
    if (!services) {
        return;
    }
    for (uint32_t slot = 0; slot < LINUX_SHARE_COUNT_MAX; slot++) {
        if (services->shares[slot]) {
            linux_share_free(services->shares[slot]);
        }
    }
    service_free_commands(services);
    service_free_names(services);
    for (uint32_t slot = 0; services->pods && slot < project_of(world)->count; slot++) {
        pod_forget_trouble(&services->pods[slot]);
    }
    free(services->pods);
    free(services->callers);
    json_decref(services->udp_flows);
    json_decref(services->reached);
    free(services);
}

void service_tally(struct sim_world *world, bool is_reached, enum check_evidence_kind kind,
                   const char *format, ...)
{
    char text[CHECK_LIMIT_TEXT_MAX];
    char subject[CHECK_LIMIT_TEXT_MAX];
    va_list list;
    va_start(list, format);
    (void)vsnprintf(text, sizeof text, format, list);
    va_end(list);
    size_t kept = strcspn(text, "\""); /* An assertion's name follows. */
    sim_environment_hide_in(text + kept, sizeof text - kept, SIM_HIDE_LONG);
    (void)check_utf8_print(subject, sizeof subject, (const unsigned char *)text, strlen(text));
    struct check_limit name;
    (void)check_evidence_encode((struct check_evidence){.kind = kind, .subject = subject}, &name);
    json_t *reached = server_services_of(world)->reached;
    const json_t *before = json_object_get(reached, name.text);
    if (!before || (is_reached && json_is_false(before))) {
        (void)json_object_set(reached, name.text, json_boolean(is_reached));
        check_evidence_count(world->check, kind, subject, is_reached);
    }
}

/* --- facts --- */

const struct server_service *server_service_of(const struct sim_machine *machine)
{
    return machine->as_app.options ? machine->as_app.options->service : NULL;
}

const char *server_service_name(const struct server_service *service, uint32_t slot)
{
    return slot < service->names.count ? service->names.items[slot] : NULL;
}

uint32_t server_service_address(const struct sim_machine *machine)
{
    const struct server_service *service = server_service_of(machine);
    return service ? service->address : 0;
}

int server_service_stop_signal(const struct server_service *service)
{
    return service->stop_signal;
}

bool server_service_restarts(const struct server_service *service)
{
    return service->spec->restart != DEPLOYMENT_NEVER;
}

bool server_service_always_restarts(const struct server_service *service)
{
    return service->spec->restart == DEPLOYMENT_ALWAYS;
}

const char *server_service_check(struct sim_world *world, const struct sim_app_options *options)
{
    const struct server_service *service = options->service;
    bool is_same = options->arguments == service->options.arguments &&
                   options->environment == service->options.environment && !options->directory &&
                   options->file_count == 0;
    return is_same ? NULL
                   : sim_refuse(world, "%s takes its command, variables and files from the Compose file",
                                service->name);
}

bool server_service_accepts(struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    const struct server_service *service = server_service_of(node->machine);
    if (!service || exit->child || node->exit_signal != 0) {
        return false;
    }
    if (service->pod) { /* sim/script/kubernetes/pods.lua demands that the pod recovers. */
        if (exit->is_crash || node->world->is_healed) {
            return false;
        }
        server_excuse_exit(node, "the kubelet restarts its container", exit->text);
        return true;
    }
    /* on-failure ignores status 0, nothing restarts a member in the final checks, and no restart brings its data back. */
    if (node->container &&
        (node->world->is_healed || exit->is_clean ||
         (exit->end == MEMBER_END_BOOTSTRAP && node->container->loss != SERVER_LOSS_NONE))) {
        return false;
    }
    uint32_t limit = service->spec->restart_limit;
    uint32_t count =
        ++server_services_of(node->world)->failure_counts[service - project_of(node->world)->services];
    if (exit->is_crash || !server_service_restarts(service) || (limit > 0 && count > limit)) {
        return false;
    }
    char cause[96];
    (void)snprintf(cause, sizeof cause, "%s has a restart policy", service->name);
    server_excuse_exit(node, cause, exit->text);
    return true;
}

/* --- the container --- */

/* In a pod, the container that runs now. */
static const struct server_service *service_on(const struct server_node *node)
{
    const struct service_pod *pod = server_pod_of(node->machine);
    return pod && pod->container ? pod->container : node->machine->as_app.options->service;
}

static void describe_file(void *context, const char *path, struct sim_disk_attributes *attributes)
{
    const struct server_service *service = service_on(context);
    const json_t *owner = json_object_get(service->image->owners, path);
    if (owner) {
        attributes->user = (uint32_t)json_integer_value(json_array_get(owner, 0));
        attributes->group = (uint32_t)json_integer_value(json_array_get(owner, 1));
        attributes->mode = (uint32_t)json_integer_value(json_array_get(owner, 2));
    }
}

/* Beside the image in the cache, under a hash of its bytes. It appears by a rename, once it is complete. */
static bool store_program(void *context, struct base_bytes bytes, char host_path[LINUX_PATH_BYTES])
{
    const struct server_service *service = service_on(context);
    char partial[LINUX_PATH_BYTES + 16];
    struct stat facts;
    (void)snprintf(host_path, LINUX_PATH_BYTES, "%.4000s/../program-%016" PRIx64 "%016" PRIx64,
                   service->image->image->root, base_hash_bytes(0, bytes), base_hash_bytes(1, bytes));
    if (stat(host_path, &facts) == 0 && (size_t)facts.st_size == bytes.size) {
        return true;
    }
    (void)snprintf(partial, sizeof partial, "%s.%d", host_path, (int)getpid());
    int fd = open(partial, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0755);
    bool is_written = fd >= 0 && write(fd, bytes.data, bytes.size) == (ssize_t)bytes.size && fsync(fd) == 0;
    is_written = fd >= 0 && close(fd) == 0 && is_written && rename(partial, host_path) == 0;
    (void)remove(partial);
    return is_written;
}

/* --server-build covers the image. Its files would add kilobytes to the --inputs of a replay line. */
static void note_file(void *context, const char *path, const char *host_path)
{
    const struct server_node *node = context;
    if (!server_path_below(host_path, service_on(node)->image->image->root)) {
        server_inputs_note_file(&node->server->inputs, path, host_path);
    }
}

static void note_denial(void *context, uint32_t user, const char *path,
                        const struct sim_disk_attributes *file)
{
    const struct server_node *node = context;
    char place[SERVICE_PLACE_MAX];
    char printable[160];
    (void)server_printable(base_bytes_of(path), printable, sizeof printable);
    check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                "user %u of %s was denied access to %s, which has owner %u:%u and mode %03o (%s)", user,
                service_on(node)->name, printable, file->user, file->group, file->mode & 07777,
                service_short_place(node, "user", place));
}

void server_service_note_damage(const struct server_node *node)
{
    const struct server_service *service = server_service_of(node->machine);
    for (uint32_t i = 0; service && i < service->mount_count; i++) {
        if (service->mounts[i].settings.kind == LINUX_MOUNT_SHARED) {
            check_skipped(node->world->check, CHECK_EVIDENCE_SKIPPED_DAMAGE, service->mounts[i].settings.path,
                          service->name);
        }
    }
}

static void add_line(struct base_buffer *text, const char *line)
{
    server_buffer_add(text, base_bytes_of(line));
    base_put_u8(text, '\n');
}

static bool is_mounted(const struct server_service *service, const char *path)
{
    uint32_t slot = 0;
    while (slot < service->mount_count && strcmp(service->mounts[slot].settings.path, path) != 0) {
        slot++;
    }
    return slot < service->mount_count;
}

/* As in Docker, the file names only the container itself, and the name server knows the others. */
static void list_hosts(const struct server_node *node, const struct server_service *service,
                       struct base_buffer *text)
{
    char line[128];
    uint32_t ip = node->address;
    add_line(text, "127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback");
    for (const char *const *extra = service->spec->hosts; *extra; extra++) {
        add_line(text, *extra);
    }
    (void)snprintf(line, sizeof line, "%u.%u.%u.%u %s", ip >> 24, ip >> 16 & 255, ip >> 8 & 255, ip & 255,
                   service->spec->host_name);
    add_line(text, line);
}

static void write_names(const struct server_node *node, const struct server_service *service)
{
    static const char *const paths[] = {"/etc/hosts", "/etc/hostname", "/etc/resolv.conf"};
    struct base_buffer texts[] = {{.allocator = &sim_memory},
                                  {.allocator = &sim_memory},
                                  {.allocator = &sim_memory}};
    if (server_pod_of(node->machine)) {
        service_pod_write_names(node, &texts[0], &texts[2]);
    } else {
        list_hosts(node, service, &texts[0]);
    }
    add_line(&texts[1], service->spec->host_name);
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        if (texts[i].size > 0 && !is_mounted(service, paths[i])) {
            (void)linux_kernel_install_file(node->kernel, paths[i], 0644, base_buffer_view(&texts[i]));
        }
        base_buffer_release(&texts[i]);
    }
}

/* The configs and secrets that come from no file. */
static void write_contents(const struct server_node *node, const struct server_service *service)
{
    for (uint32_t i = 0; i < service->spec->file_count; i++) {
        const struct deployment_file *file = &service->spec->files[i];
        const char *path = file->target;
        uint32_t mode = file->ownership.has_mode ? file->ownership.mode & 07777 : 0444;
        char *text = file->is_text ? service_pod_expand(node, file->bytes) : NULL;
        struct base_bytes bytes = {(const uint8_t *)file->bytes, file->size};
        int error = linux_kernel_install_file(node->kernel, path, mode, text ? base_bytes_of(text) : bytes);
        free(text);
        if (error != 0) {
            sim_world_halt(node->world, SIM_HALT_USAGE, "%s: cannot create %.200s: %s", service->name, path,
                           strerror(error));
            return;
        }
        linux_kernel_set_owner(node->kernel, path, file->ownership.user, file->ownership.group);
    }
}

static void read_limits(const struct server_service *service, struct linux_limit limits[LINUX_LIMIT_COUNT])
{
    for (uint32_t i = 0; i < service->spec->ulimit_count; i++) {
        const struct deployment_ulimit *limit = &service->spec->ulimits[i];
        assert(limit->resource < LINUX_LIMIT_COUNT);
        limits[limit->resource] =
            (struct linux_limit){.is_set = true, .soft = limit->soft, .hard = limit->hard};
    }
}

static bool make_container(struct server_node *node, const struct server_service *service,
                           struct linux_error *error)
{
    struct linux_container_mount *mounts = sim_allocate((service->mount_count + 1) * sizeof *mounts);
    for (uint32_t i = 0; i < service->mount_count; i++) {
        uint32_t slot = service->mounts[i].share_slot;
        struct linux_share **share = &server_services_of(node->world)->shares[slot];
        mounts[i] = service->mounts[i].settings;
        if (mounts[i].kind == LINUX_MOUNT_SHARED) {
            mounts[i].share = *share = *share ? *share : linux_share_new(node->world->seed, slot);
        }
    }
    struct linux_container container = {.root = service->image->image->root,
                                        .host_name = service->spec->host_name,
                                        .addresses = service_addresses(node->machine,
                                                                       server_service_of(node->machine)),
                                        .directory = service->directory,
                                        .user = service->user,
                                        .mounts = mounts,
                                        .mount_count = service->mount_count,
                                        .is_read_only = service->spec->is_read_only,
                                        .context = node,
                                        .describe = describe_file,
                                        .store_program = store_program,
                                        .denied = note_denial};
    container.memory_bytes = service->spec->memory_bytes;
    container.protects_first_process = service->spec->protects_first_process;
    read_limits(service, container.limits);
    bool is_made = linux_kernel_use_container(node->kernel, &container, error);
    free(mounts);
    linux_kernel_watch_files(node->kernel, note_file, node);
    node->has_programs = true; /* It sees nothing of --program and --mount. */
    server_sdk_install(node);
    (void)linux_kernel_install_file(node->kernel, SERVICE_STOP_FAULTS, 0755,
                                    (struct base_bytes){server_stop_faults, server_stop_faults_size});
    return is_made;
}

static void add_expanded(const struct server_node *node, struct server_arguments *list, const char *text)
{
    char *expanded = service_pod_expand(node, text);
    server_arguments_add(list, "%s", expanded);
    free(expanded);
}

const char *server_service_prepare(struct server_node *node, const char *const *arguments,
                                   struct server_binary *binary, struct server_command *out)
{
    const struct server_service *service = service_on(node);
    const char *folders = "";
    char path[LINUX_PATH_BYTES];
    if (!node->machine->is_alive) {
        return sim_refuse(node->world, "%s is down", service->name);
    }
    for (uint32_t i = 0; i < service->environment.count; i++) {
        folders = strncmp(service->environment.items[i], "PATH=", 5) == 0 ? service->environment.items[i] + 5
                                                                          : folders;
    }
    if (!linux_kernel_find_program(node->kernel, arguments[0], folders, path) ||
        strlen(path) >= sizeof binary->path) {
        (void)snprintf(path, sizeof path, "%s", arguments[0]);
        sim_environment_hide_in(path, sizeof path, SIM_HIDE_ALL);
        return sim_refuse(node->world, "%s has no executable file \"%.100s\"", service->name, path);
    }
    *binary = (struct server_binary){0};
    memcpy(binary->path, path, strlen(path) + 1);
    *out = (struct server_command){.binary = binary, .has_sdk_environment = true};
    for (; *arguments; arguments++) {
        add_expanded(node, &out->arguments, *arguments);
    }
    for (uint32_t i = 0; i < service->environment.count; i++) {
        add_expanded(node, &out->environment, service->environment.items[i]);
    }
    return NULL;
}

static bool prepare_container(struct server_node *node, struct linux_error *error)
{
    bool is_pod = server_pod_of(node->machine) != NULL;
    if (is_pod && !service_pod_prepare(node, error)) {
        return false;
    }
    if ((is_pod || node->machine->life == 1) && !make_container(node, service_on(node), error)) {
        return false;
    }
    return linux_kernel_start_container(node->kernel, error);
}

void server_service_start(struct server_node *node)
{
    struct server_binary binary;
    struct server_command command;
    struct linux_error error;
    bool is_prepared = prepare_container(node, &error);
    const struct server_service *service = service_on(node);
    if (!is_prepared) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "%s: %s", service->name, error.text);
        return;
    }
    write_names(node, service);
    write_contents(node, service);
    check_evidence_count(node->world->check, CHECK_EVIDENCE_SERVICES_STARTED, "",
                         node->machine->life == 1 && !server_pod_is_initialising(node));
    const char *refusal = server_service_prepare(node, service->options.arguments, &binary, &command);
    if (refusal) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "%s", refusal);
        return;
    }
    server_exits_start(node);
    node->pid = server_node_spawn(node, &command, (struct base_bytes){0});
    assert(node->pid == 0 || node->pid == 1);
}

/* --- the SDK --- */

static void count_assertion(struct sim_world *world, const json_t *assertion)
{
    const char *type = service_text(assertion, "assert_type");
    const char *message = service_text(assertion, "message");
    bool is_hit = json_is_true(json_object_get(assertion, "hit"));
    if (type && strcmp(type, "reachability") == 0) {
        type = json_is_true(json_object_get(assertion, "must_hit")) ? "reachable" : "unreachable";
    } else if (type && strcmp(type, "sometimes") == 0) {
        is_hit = is_hit && json_is_true(json_object_get(assertion, "condition"));
    }
    if (type) {
        service_tally(world, is_hit, CHECK_EVIDENCE_REACHED, "%s \"%.250s\"", type, message ? message : "");
    }
}

/* The scheduler heals everything else. A disk's stall has a fixed end, which only the world can move. */
static void stop_faults(struct sim_world *world, double seconds)
{
    enum { SECONDS_MAX = 86400 };
    struct sim_services_view *view = &server_services_of(world)->view;
    uint64_t end_ns = world->now_ns + (uint64_t)((seconds < SECONDS_MAX ? seconds + 1 : SECONDS_MAX) * 1e9);
    view->quiet_until_ns = end_ns > view->quiet_until_ns ? end_ns : view->quiet_until_ns;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (server_service_of(machine)) {
            sim_disk_unstall(machine->disk);
        }
    }
}

void server_services_see_record(struct server_node *node, const void *record)
{
    if (!project_of(node->world) || !record) {
        return;
    }
    struct sim_services_view *view = &server_services_of(node->world)->view;
    const char *status = service_text(json_object_get(record, "antithesis_setup"), "status");
    const char *seconds = service_text(record, "faultline_stop_faults");
    view->has_record = true;
    if (status && strcmp(status, "complete") == 0 && !view->is_set_up) {
        view->is_set_up = true;
        sim_app_note(node->world, node->machine->number, base_bytes_of("setup_complete"));
    }
    if (seconds && strtod(seconds, NULL) >= 0) {
        stop_faults(node->world, strtod(seconds, NULL));
    }
    count_assertion(node->world, json_object_get(record, "antithesis_assert"));
}

/* --- the host --- */

static const char *describe(const struct sim_target *target)
{
    const struct server_project *project = ((const struct server *)target->context)->project;
    return project ? project->description : NULL;
}

static const char *create(struct sim_world *world, const char *name, sim_machine_number *out)
{
    const struct server_project *project = project_of(world);
    uint32_t slot = 0;
    while (project && slot < project->count && strcmp(project->services[slot].name, name) != 0) {
        slot++;
    }
    if (!project || slot == project->count) {
        return sim_refuse(world, "found \"%.60s\", expected a service of the --deployment file", name);
    }
    const struct server_service *service = &project->services[slot];
    for (const struct sim_machine *other = NULL; (other = sim_machine_next(world, other));) {
        if (server_service_of(other) == service) {
            return sim_refuse(world, "%s exists already", name);
        }
    }
    if (world->apps.count == SIM_APPS_MAX) {
        return sim_refuse(world, "found more than %d applications, which is the limit", SIM_APPS_MAX);
    }
    uint32_t member = server_member_number(world->target->context, service);
    struct sim_machine *machine =
        member != 0 ? sim_machine_at(world, member) : sim_machine_new(world, SIM_ROLE_APPLICATION);
    char note[96];
    machine->as_app = (struct sim_app_state){.options = &service->options};
    if (member != 0) {
        server_member_bind(machine); /* It keeps the name by which the checkers know it. */
    } else {
        size_t excess = strlen(name) < sizeof machine->name ? 0 : strlen(name) + 1 - sizeof machine->name;
        (void)snprintf(machine->name, sizeof machine->name, "%s",
                       name + excess); /* Pods differ at the end. */
    }
    (void)snprintf(note, sizeof note, SIM_SERVICE_NOTE "%s", name);
    sim_app_note(world, machine->number, base_bytes_of(note));
    service_declare_commands(world, service);
    for (uint32_t i = 0; i < project->notes.count; i++) {
        check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_PART, project->notes.items[i], "");
    }
    *out = machine->number;
    return NULL;
}

static void recreate(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    if (server_pod_of(machine)) {
        return; /* Its next start does that anyway. */
    }
    linux_kernel_recreate_container(node->kernel);
    node->has_sdk = false; /* Its library was among the container's files. */
    server_sdk_install(node);
}

static bool is_service(const struct sim_machine *machine)
{
    return server_service_of(machine) != NULL;
}

static struct sim_services_view view_of(const struct sim_world *world)
{
    return server_services_of(world)->view;
}

const struct sim_service_host server_service_host = {.describe = describe,
                                                     .create = create,
                                                     .run = service_run_command,
                                                     .is_service = is_service,
                                                     .recreate = recreate,
                                                     .kill_commands = service_kill_commands,
                                                     .view = view_of,
                                                     .election_ns = server_members_election_ns,
                                                     .explain = server_members_explain,
                                                     .life = service_life,
                                                     .has_lasting_fault = service_has_lasting_fault,
                                                     .pods = server_pod_host};

static void complete_nothing(struct server_node *node, struct server_command *command)
{
    (void)node;
    (void)command;
}

const struct server_driver server_no_driver = {.name = SERVER_NONE,
                                               .capabilities = SIM_CAN(CRASH),
                                               .guarantees = CHECK_BIT(ASSERTION) | CHECK_BIT(EXPECT),
                                               .tool = complete_nothing};
