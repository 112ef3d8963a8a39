/* Gives the readers' JSON its types. They have checked the input, so a value that does not fit is our own bug. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/description.h"

#include "sim/base/memory.h"
#include "sim/servers/deployment/kubernetes/kubernetes.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { DOCKER_GRACE_S = 10 };

typedef void (*decoder)(struct deployment *deployment, const json_t *json, void *out);

/* --- values --- */

/* One more zeroed element follows. */
static void *allocate(struct deployment *deployment, size_t count, size_t size)
{
    deployment->blocks = sim_grow(deployment->blocks, &deployment->block_capacity,
                                  deployment->block_count + 1, sizeof *deployment->blocks);
    return deployment->blocks[deployment->block_count++] = sim_allocate((count + 1) * size);
}

/* Takes over a new string. */
static const char *keep(struct deployment *deployment, json_t *string)
{
    size_t size = json_string_length(string);
    const char *copy = memcpy(allocate(deployment, size, 1), json_string_value(string), size);
    json_decref(string);
    return copy;
}

static bool has(const json_t *json, const char *key)
{
    return json_object_get(json, key) != NULL;
}

static const char *text(const json_t *json, const char *key)
{
    return json_string_value(json_object_get(json, key));
}

static bool flag(const json_t *json, const char *key)
{
    return json_is_true(json_object_get(json, key));
}

static uint64_t large(const json_t *json, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(json, key));
}

static uint32_t number(const json_t *json, const char *key)
{
    return (uint32_t)large(json, key);
}

static double real(const json_t *json, const char *key)
{
    return json_number_value(json_object_get(json, key));
}

static bool equals(const json_t *json, const char *key, const char *word)
{
    return text(json, key) && strcmp(text(json, key), word) == 0;
}

/* The slot of the value among the words; 0 if it is missing. */
static unsigned choice(const json_t *json, const char *key, const char *const *words)
{
    unsigned slot = 0;
    while (has(json, key) && !equals(json, key, words[slot])) {
        slot++;
        assert(words[slot]);
    }
    return slot;
}

static const char *const *texts(struct deployment *deployment, const json_t *json, const char *key)
{
    const json_t *array = json_object_get(json, key);
    const char **out = allocate(deployment, json_array_size(array), sizeof *out);
    for (size_t i = 0; i < json_array_size(array); i++) {
        out[i] = json_string_value(json_array_get(array, i));
        assert(out[i]);
    }
    return out;
}

static const char *const *texts_if_given(struct deployment *deployment, const json_t *json, const char *key)
{
    return has(json, key) ? texts(deployment, json, key) : NULL;
}

static const struct deployment_pair *pairs(struct deployment *deployment, const json_t *json, const char *key)
{
    json_t *object = json_object_get(json, key);
    struct deployment_pair *out = allocate(deployment, json_object_size(object), sizeof *out);
    size_t count = 0;
    for (void *at = json_object_iter(object); at; at = json_object_iter_next(object, at)) {
        out[count++] =
            (struct deployment_pair){json_object_iter_key(at), json_string_value(json_object_iter_value(at))};
    }
    return out;
}

static void *list(struct deployment *deployment, const json_t *array, decoder decode, size_t size,
                  uint32_t *count)
{
    *count = (uint32_t)json_array_size(array);
    char *out = allocate(deployment, *count, size);
    for (size_t i = 0; i < *count; i++) {
        decode(deployment, json_array_get(array, i), out + i * size);
    }
    return out;
}

/* --- places --- */

static struct deployment_place place_of(struct deployment *deployment, const json_t *json)
{
    json_t *lines = json_object_get(json, "lines");
    const json_t *files = json_object_get(json, "files");
    struct deployment_place *field = allocate(deployment, json_object_size(lines), sizeof *field);
    struct deployment_place place = {.file = text(json, "file"),
                                     .line = number(json, "line"),
                                     .fields = field};
    for (void *at = json_object_iter(lines); at; at = json_object_iter_next(lines, at), field++) {
        field->name = json_object_iter_key(at);
        field->file = files ? text(files, field->name) : place.file;
        field->line = number(lines, field->name);
    }
    return place;
}

static const struct deployment_place *named_places(struct deployment *deployment, json_t *object)
{
    struct deployment_place *out = allocate(deployment, json_object_size(object), sizeof *out);
    size_t count = 0;
    for (void *at = json_object_iter(object); at; at = json_object_iter_next(object, at), count++) {
        out[count] = place_of(deployment, json_object_iter_value(at));
        out[count].name = json_object_iter_key(at);
    }
    return out;
}

/* --- the parts of a container --- */

static struct deployment_ownership ownership_of(const json_t *json)
{
    return (struct deployment_ownership){.has_owner = has(json, "uid") || has(json, "gid"),
                                         .has_mode = has(json, "mode"),
                                         .user = number(json, "uid"),
                                         .group = number(json, "gid"),
                                         .mode = number(json, "mode")};
}

static void decode_mount(struct deployment *deployment, const json_t *json, void *out)
{
    static const char *const types[] = {"volume", "bind", "tmpfs", NULL};
    struct deployment_mount *mount = out;
    mount->place = place_of(deployment, json);
    mount->type = choice(json, "type", types);
    mount->source = text(json, "source");
    mount->target = text(json, "target");
    mount->is_read_only = flag(json, "read_only");
    mount->starts_empty = flag(json, "nocopy");
    mount->root = ownership_of(json);
    mount->volume = place_of(deployment, json_object_get(json, "volume"));
    mount->sub_path = text(json, "sub_path");
    mount->size_bytes = large(json, "size");
    mount->ends_with_pod = equals(json, "lifetime", "pod");
    mount->is_memory = flag(json, "is_memory");
    assert(mount->target);
}

static void decode_file(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_file *file = out;
    const char *hex = text(json, "hex");
    file->target = text(json, "target");
    file->ownership = ownership_of(json);
    file->is_text = !hex;
    if (!hex) {
        file->bytes = text(json, "text");
        file->size = strlen(file->bytes);
        return;
    }

    file->size = strlen(hex) / 2;
    char *bytes = allocate(deployment, file->size, 1);
    for (size_t i = 0; i < file->size; i++) {
        bytes[i] = (char)strtoul((char[]){hex[2 * i], hex[2 * i + 1], '\0'}, NULL, 16);
    }
    file->bytes = bytes;
}

static void decode_network(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_network *network = out;
    network->key = text(json, "key");
    network->name = text(json, "name");
    network->aliases = texts(deployment, json, "aliases");
    network->address = number(json, "address");
    network->prefix = (uint8_t)number(json, "prefix");
    network->has_names = !flag(json, "has_no_names");
}

static void decode_ulimit(struct deployment *deployment, const json_t *json, void *out)
{
    (void)deployment;
    *(struct deployment_ulimit *)out =
        (struct deployment_ulimit){number(json, "resource"), large(json, "soft"), large(json, "hard")};
}

static void decode_dependency(struct deployment *deployment, const json_t *json, void *out)
{
    static const char *const conditions[] = {"service_started", "service_healthy",
                                             "service_completed_successfully", NULL};
    (void)deployment;
    *(struct deployment_dependency *)out =
        (struct deployment_dependency){text(json, "service"), choice(json, "condition", conditions)};
}

static struct deployment_action action_of(struct deployment *deployment, const json_t *json, const char *name,
                                          bool is_hook)
{
    static const char *const kinds[] = {"exec", "http", "tcp", "sleep", NULL};
    struct deployment_action action = {.name = name, .is_hook = is_hook, .kind = choice(json, "kind", kinds)};
    action.place = place_of(deployment, json);
    action.command = texts(deployment, json, "command");
    action.user = text(json, "user");
    action.host = text(json, "host");
    action.port = (uint16_t)number(json, "port");
    action.path = text(json, "path");
    action.is_secure = equals(json, "scheme", "HTTPS");
    action.headers = pairs(deployment, json, "headers");
    return action;
}

static void decode_actions(struct deployment *deployment, const json_t *json,
                           struct deployment_container *out)
{
    json_t *probes = json_object_get(json, "probes");
    json_t *hooks = json_object_get(json, "hooks");
    const json_t *commands = json_object_get(json, "post_start");
    size_t count = json_object_size(probes) + json_object_size(hooks) + json_array_size(commands);
    struct deployment_action *action = allocate(deployment, count, sizeof *action);
    out->actions = action;
    out->action_count = (uint32_t)count;

    for (void *at = json_object_iter(probes); at; at = json_object_iter_next(probes, at)) {
        *action++ = action_of(deployment, json_object_iter_value(at), json_object_iter_key(at), false);
    }
    for (void *at = json_object_iter(hooks); at; at = json_object_iter_next(hooks, at)) {
        *action++ = action_of(deployment, json_object_iter_value(at), json_object_iter_key(at), true);
    }
    for (size_t i = 0; i < json_array_size(commands); i++) {
        *action++ = action_of(deployment, json_array_get(commands, i), "post_start", true);
    }
}

static void decode_process(struct deployment *deployment, const json_t *json,
                           struct deployment_container *out)
{
    out->entrypoint = texts_if_given(deployment, json, "entrypoint");
    out->command = texts_if_given(deployment, json, "command");
    out->environment = pairs(deployment, json, "environment");
    out->directory = text(json, "working_dir");
    out->user = text(json, "user");
    out->groups = texts(deployment, json, "groups");
    out->has_group = has(json, "group");
    out->group = number(json, "group");
    out->must_not_be_root = flag(json, "must_not_be_root");
    out->protects_first_process = flag(json, "protects_first_process");

    out->memory_bytes = large(json, "memory");
    out->cpu_thousandths = number(json, "cpus");
    out->ulimits = list(deployment, json_object_get(json, "ulimits"), decode_ulimit, sizeof *out->ulimits,
                        &out->ulimit_count);
}

static void decode_names(struct deployment *deployment, const json_t *json, struct deployment_container *out)
{
    const char *project = text(json, "project");
    out->host_name = has(json, "hostname") ? text(json, "hostname") : out->name;
    if (!has(json, "container_name")) {
        out->generated_name =
            keep(deployment, json_sprintf("%s-%s-%u", project, out->set, number(json, "replica")));
    }
    out->names = texts(deployment, json, "names");
    out->hosts = texts(deployment, json, "hosts");
    out->links = pairs(deployment, json, "links");

    struct deployment_network *networks = list(deployment, json_object_get(json, "networks"), decode_network,
                                               sizeof *networks, &out->network_count);
    assert(out->network_count <= COMPOSE_NETWORKS_MAX);
    for (uint32_t i = 0; i < out->network_count; i++) {
        if (!networks[i].name) {
            networks[i].name = keep(deployment, json_sprintf("%s_%s", project, networks[i].key));
        }
    }
    out->networks = networks;
}

static void decode_supervision(struct deployment *deployment, const json_t *json,
                               struct deployment_container *out)
{
    static const char *const policies[] = {"no", "always", "on-failure", NULL};
    const json_t *health = json_object_get(json, "health");
    out->dependencies = list(deployment, json_object_get(json, "depends_on"), decode_dependency,
                             sizeof *out->dependencies, &out->dependency_count);
    out->health = (struct deployment_health){.test = texts_if_given(deployment, health, "test"),
                                             .interval_s = real(health, "interval"),
                                             .timeout_s = real(health, "timeout"),
                                             .start_period_s = real(health, "start_period"),
                                             .start_interval_s = real(health, "start_interval"),
                                             .retries = real(health, "retries")};
    out->restart = choice(json, "restart", policies);
    out->restart_limit = number(json, "restart_limit");
    out->stop_signal = text(json, "stop_signal");
    out->grace_period_s = has(json, "stop_grace_period") ? real(json, "stop_grace_period") : DOCKER_GRACE_S;
}

static void decode_extension(struct deployment *deployment, const json_t *json,
                             struct deployment_container *out)
{
    const json_t *exits = json_object_get(json, "exits");
    const json_t *statuses = json_object_get(exits, "stop");
    if (has(json, "member")) {
        out->role = flag(json, "member") ? DEPLOYMENT_MEMBER : DEPLOYMENT_APPLICATION;
    }
    out->client = pairs(deployment, json, "client");

    out->exits.final = text(exits, "final");
    out->exits.after_disk_error = texts_if_given(deployment, exits, "disk_error");
    out->exits.after_bad_data = texts_if_given(deployment, exits, "bad_data");
    out->exits.after_lost_data = texts_if_given(deployment, exits, "lost_data");
    for (size_t i = 0; i < json_array_size(statuses); i++) {
        json_int_t status = json_integer_value(json_array_get(statuses, i));
        assert(status >= 0 && status <= UINT8_MAX);
        out->exits.is_stop_status[status] = true;
    }
}

/* --- pods --- */

static void decode_port(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_port *port = out;
    port->place = place_of(deployment, json);
    port->name = text(json, "name");
    port->protocol = text(json, "protocol");
    port->port = (uint16_t)number(json, "port");
    port->target = (uint16_t)number(json, "target");
    port->target_name = text(json, "target_name");
    port->may_reach_sidecar = flag(json, "may_reach_sidecar");
}

static void decode_service(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_service *service = out;
    service->place = place_of(deployment, json);
    service->name = text(json, "name");
    service->space = text(json, "namespace");
    service->address = number(json, "address");
    service->external_name = text(json, "external_name");
    service->is_api = flag(json, "is_api");
    service->has_affinity = flag(json, "has_affinity");
    service->may_have_endpoints = flag(json, "may_have_endpoints");
    service->ports = list(deployment, json_object_get(json, "ports"), decode_port, sizeof *service->ports,
                          &service->port_count);
}

static void decode_allowance(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_allowance *allowance = out;
    (void)deployment;
    allowance->peer = (int)json_integer_value(json_object_get(json, "peer"));
    allowance->protocol = text(json, "protocol");
    allowance->first_port = (uint16_t)number(json, "first");
    allowance->last_port = (uint16_t)number(json, "last");
}

static struct deployment_filter filter_of(struct deployment *deployment, const json_t *json)
{
    struct deployment_filter filter = {.place = place_of(deployment, json), .policy = text(json, "name")};
    filter.allowances = list(deployment, json_object_get(json, "allowances"), decode_allowance,
                             sizeof *filter.allowances, &filter.allowance_count);
    return filter;
}

static void decode_endpoint(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_endpoint *endpoint = out;
    assert(number(json, "slot") < deployment->service_count);
    endpoint->service = &deployment->services[number(json, "slot")];
    endpoint->is_governing = flag(json, "is_governing");
    endpoint->ports = list(deployment, json_object_get(json, "ports"), decode_port, sizeof *endpoint->ports,
                           &endpoint->port_count);
}

static void decode_container(struct deployment *deployment, const json_t *json, void *out);

static const struct deployment_pod *pod_of(struct deployment *deployment, const json_t *json)
{
    struct deployment_pod *pod = allocate(deployment, 0, sizeof *pod);
    pod->space = text(json, "namespace");
    pod->subdomain = text(json, "subdomain");
    pod->searches = texts(deployment, json, "searches");
    pod->ndots = number(json, "ndots");
    pod->inits = list(deployment, json_object_get(json, "init_containers"), decode_container,
                      sizeof *pod->inits, &pod->init_count);
    pod->endpoints = list(deployment, json_object_get(json, "services"), decode_endpoint,
                          sizeof *pod->endpoints, &pod->endpoint_count);
    pod->ingress = filter_of(deployment, json_object_get(json, "ingress"));
    pod->egress = filter_of(deployment, json_object_get(json, "egress"));
    pod->has_sidecars = json_array_size(json_object_get(json, "sidecars")) > 0;
    pod->has_fs_group = has(json, "fs_group");
    pod->fs_group = number(json, "fs_group");
    pod->trusts_volume_root = flag(json, "trusts_volume_root");
    return pod;
}

/* --- the whole --- */

static void decode_container(struct deployment *deployment, const json_t *json, void *out)
{
    struct deployment_container *container = out;
    container->place = place_of(deployment, json);
    container->settings.fields = named_places(deployment, json_object_get(json, "setting_places"));
    container->name = text(json, "name");
    container->name_in_pod = text(json, "container");
    container->set = text(json, "service");
    container->image = text(json, "image");
    assert(container->name && container->set && container->image);

    container->is_read_only = flag(json, "read_only");
    container->mounts = list(deployment, json_object_get(json, "mounts"), decode_mount,
                             sizeof *container->mounts, &container->mount_count);
    container->files = list(deployment, json_object_get(json, "contents"), decode_file,
                            sizeof *container->files, &container->file_count);

    decode_process(deployment, json, container);
    decode_names(deployment, json, container);
    decode_supervision(deployment, json, container);
    decode_actions(deployment, json, container);
    decode_extension(deployment, json, container);
    if (has(json, "pod")) {
        container->pod = pod_of(deployment, json_object_get(json, "pod"));
    }
}

bool deployment_read(struct deployment *deployment, const struct compose_options *options, const char *server,
                     char error[COMPOSE_ERROR_MAX])
{
    *deployment = (struct deployment){0};
    if (kubernetes_is_manifest(options->path)) {
        deployment->json = kubernetes_read(options, server, error);
    } else if (options->cluster_domain) {
        (void)snprintf(error, COMPOSE_ERROR_MAX, "--cluster-domain applies only to Kubernetes manifests");
    } else {
        deployment->json = compose_read(options, error);
    }

    const json_t *cluster = json_object_get(json_array_get(deployment->json, 0), "cluster");
    deployment->domain = text(cluster, "domain");
    deployment->services = list(deployment, json_object_get(cluster, "services"), decode_service,
                                sizeof *deployment->services, &deployment->service_count);
    deployment->containers = list(deployment, deployment->json, decode_container,
                                  sizeof *deployment->containers, &deployment->count);
    deployment->notes = texts(deployment, json_array_get(deployment->json, 0), "notes");
    return deployment->json != NULL;
}

void deployment_release(struct deployment *deployment)
{
    for (uint32_t i = 0; i < deployment->block_count; i++) {
        free(deployment->blocks[i]);
    }
    free(deployment->blocks);
    json_decref(deployment->json);
}

const struct deployment_place *deployment_field(const struct deployment_place *place, const char *name)
{
    for (const struct deployment_place *field = place->fields; name && field && field->name; field++) {
        if (strcmp(field->name, name) == 0) {
            return field;
        }
    }
    return NULL;
}

const char *deployment_value(const struct deployment_pair *pairs, const char *name)
{
    while (pairs->name && strcmp(pairs->name, name) != 0) {
        pairs++;
    }
    return pairs->value;
}

const struct deployment_action *deployment_action(const struct deployment_container *container,
                                                  const char *name)
{
    for (uint32_t i = 0; i < container->action_count; i++) {
        if (strcmp(container->actions[i].name, name) == 0) {
            return &container->actions[i];
        }
    }
    return NULL;
}
