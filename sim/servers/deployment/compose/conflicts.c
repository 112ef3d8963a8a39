/* Refuses two containers that need the same thing on Docker's host: a container name, or a published port.
 *
 * The simulation publishes no port, but `docker compose up` would fail, so a run that held would mislead. Only certain
 * conflicts count. Docker chooses a free port if an entry names none, or names a range for one port of the container. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <stdlib.h>
#include <strings.h>

enum { BINDINGS_MAX = 2048 }; /* Each is compared with all earlier ones. Further ones are not checked. */

struct binding {
    const struct compose_service *service;
    const char *address; /* "" for all of the host's. */
    const char *protocol;
    unsigned long first, last; /* Of the host. */
    unsigned long target;      /* The container's port for `first`. */
};

static const char *field_of(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                            const char *usual)
{
    const char *text = compose_text_at(reader, map, key);
    return text ? text : usual;
}

/* Removes the text's last part, after a colon, and returns it. */
static const char *take_last(struct compose_reader *reader, char *text)
{
    char *colon = strrchr(text, ':');
    const char *last = compose_format(reader, "%s", colon ? colon + 1 : text);
    *(colon ? colon : text) = '\0';
    return last;
}

/* Reads a map, or [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]. Returns false unless it fixes the host's ports. */
static bool read_binding(const struct compose_service *service, const struct yaml_node *node,
                         struct binding *out)
{
    struct compose_reader *reader = service->reader;
    const char *published = field_of(reader, node, "published", "");
    const char *target = field_of(reader, node, "target", "");
    *out = (struct binding){.service = service,
                            .address = field_of(reader, node, "host_ip", ""),
                            .protocol = field_of(reader, node, "protocol", "tcp")};
    if (node->kind == YAML_TEXT) {
        char *text = compose_format(reader, "%s", compose_text(reader, node, "ports"));
        const char *protocol = compose_split(text, '/');
        out->protocol = protocol ? protocol : "tcp";
        target = take_last(reader, text);
        published = take_last(reader, text);
        (void)compose_split(text, ']');
        out->address = text + (text[0] == '[');
    }
    char *end;
    out->target = strtoul(target, NULL, 10);
    out->first = out->last = strtoul(published, &end, 10);
    if (*end == '-' && strchr(target, '-')) {
        out->last = strtoul(end + 1, &end, 10);
    }
    return out->first > 0 && *end == '\0';
}

static bool covers(const char *address, const char *other)
{
    const char *wildcard = strchr(other, ':') ? "::" : "0.0.0.0";
    return address[0] == '\0' || strcmp(address, wildcard) == 0 || strcmp(address, other) == 0;
}

static bool collide(const struct binding *a, const struct binding *b)
{
    if (a->service == b->service && a->first - a->target == b->first - b->target) {
        return false; /* Compose drops an entry that an override file repeats. */
    }
    return a->first <= b->last && b->first <= a->last && strcasecmp(a->protocol, b->protocol) == 0 &&
           (covers(a->address, b->address) || covers(b->address, a->address));
}

/* Its ports may be free again when the next service starts. */
static bool is_awaited_job(const struct compose_service *job, const struct compose_service *services,
                           size_t count)
{
    for (size_t slot = 0; slot < count; slot++) {
        const json_t *list = json_object_get(services[slot].out, "depends_on");
        for (size_t i = 0; i < json_array_size(list); i++) {
            const json_t *dependency = json_array_get(list, i);
            const char *condition = json_string_value(json_object_get(dependency, "condition"));
            if (json_equal(json_object_get(dependency, "service"), json_object_get(job->out, "service")) &&
                strcmp(condition, "service_completed_successfully") == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Compares the service's ports with the first `count` bindings, and appends them. Returns the new count. */
static size_t check_ports(const struct compose_service *service, struct binding *bindings, size_t count)
{
    struct compose_reader *reader = service->reader;
    if (compose_is_among(field_of(reader, service->node, "network_mode", "bridge"), "host none")) {
        return count;
    }
    for (const struct yaml_item *item =
             compose_items(reader, yaml_get(service->node, "ports"), YAML_LIST, "ports");
         item && count < BINDINGS_MAX; item = item->next) {
        struct binding *own = &bindings[count];
        if (!read_binding(service, item->value, own)) {
            continue;
        }
        const struct binding *other = bindings;
        while (other < own && !collide(other, own)) {
            other++;
        }
        if (compose_replica_count(service) > 1) {
            compose_refuse(reader, item->line,
                           "ports: the replicas of %s cannot share the host's port %lu; give a range, or "
                           "only the container's port",
                           service->entry->key, own->first);
        } else if (other < own) {
            compose_refuse(reader, item->line,
                           "ports: %s publishes the host's port %lu, which %s already has; choose another",
                           service->entry->key, own->first > other->first ? own->first : other->first,
                           other->service->entry->key);
        }
        count++;
    }
    return count;
}

/* `owners` has the service for each name so far. */
static void check_name(const struct compose_service *service, json_t *owners)
{
    const char *name = json_string_value(json_object_get(service->out, "container_name"));
    if (!name) {
        return;
    }
    const char *owner = json_string_value(json_object_get(owners, name));
    if (owner) {
        compose_refuse(service->reader, yaml_get(service->node, "container_name")->line,
                       "container_name: %s uses \"%s\", which %s already has; choose another",
                       service->entry->key, name, owner);
    } else {
        (void)json_object_set(owners, name, json_object_get(service->out, "service"));
    }
}

void compose_check_conflicts(struct compose_reader *reader, const struct compose_service *services,
                             size_t count)
{
    json_t *owners = compose_own(reader, json_object());
    struct binding *bindings = compose_allocate(reader, BINDINGS_MAX * sizeof *bindings);
    size_t binding_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (compose_replica_count(&services[i]) == 0) {
            continue;
        }
        check_name(&services[i], owners);
        if (!is_awaited_job(&services[i], services, count)) {
            binding_count = check_ports(&services[i], bindings, binding_count);
        }
    }
}
