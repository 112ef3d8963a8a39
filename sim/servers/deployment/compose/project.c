/* The top level of a Compose file, and what must hold between its services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static const char *name_of(const json_t *service)
{
    return json_string_value(json_object_get(service, "name"));
}

static uint32_t line_of(const json_t *object)
{
    return (uint32_t)json_integer_value(json_object_get(object, "line"));
}

static bool is_enabled(struct compose_reader *reader, const struct yaml_node *service)
{
    const json_t *profiles = compose_texts(reader, yaml_get(service, "profiles"), "profiles");
    reader->dotenv = reader->sources[COMPOSE_MAIN_SOURCE].dotenv;
    const char *active = json_array_size(profiles) > 0 ? compose_variable(reader, "COMPOSE_PROFILES") : "*";
    char *list = compose_format(reader, "%s", active ? active : "");
    for (char *comma; (comma = strchr(list, ','));) {
        *comma = ' ';
    }
    bool is_found = compose_is_among("*", list);
    for (size_t i = 0; i < json_array_size(profiles); i++) {
        is_found |= compose_is_among(json_string_value(json_array_get(profiles, i)), list);
    }
    return is_found;
}

/* Returns the size of the list if there is no such service. */
static size_t find_service(const json_t *services, const char *name)
{
    size_t slot = 0;
    while (slot < json_array_size(services) && strcmp(name_of(json_array_get(services, slot)), name) != 0) {
        slot++;
    }
    return slot;
}

enum mark { UNSEEN, OPEN, CLOSED };

static void check_dependencies(struct compose_reader *reader, const json_t *services, size_t slot,
                               enum mark marks[COMPOSE_SERVICES_MAX])
{
    json_t *list = json_object_get(json_array_get(services, slot), "depends_on");
    marks[slot] = OPEN;
    for (size_t i = json_array_size(list); i-- > 0;) {
        const json_t *dependency = json_array_get(list, i);
        const char *name = json_string_value(json_object_get(dependency, "service"));
        size_t other = find_service(services, name);
        bool is_missing = other == json_array_size(services);
        if (is_missing && json_is_false(json_object_get(dependency, "required"))) {
            (void)json_array_remove(list, i);
        } else if (is_missing || marks[other] == OPEN) {
            compose_refuse(reader, line_of(dependency), "depends_on: \"%s\" %s", name,
                           is_missing ? "is no service, or its profile is not in COMPOSE_PROFILES"
                                      : "closes a cycle");
        } else if (marks[other] == UNSEEN) {
            check_dependencies(reader, services, other, marks);
        }
    }
    marks[slot] = CLOSED;
}

static void add_replicas(const struct compose_service *service, json_t *containers)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_item *entry = service->entry;
    int count = compose_replica_count(service);
    for (int number = 1; number <= count; number++) {
        if (json_array_size(containers) == COMPOSE_SERVICES_MAX) {
            compose_fail(reader, entry->line, "found more than %d containers, which is the limit",
                         COMPOSE_SERVICES_MAX);
        }
        struct compose_service replica = *service;
        replica.out = compose_own(reader, json_deep_copy(service->out));
        (void)json_object_set_new(replica.out, "replica", json_integer(number));
        if (count > 1) {
            (void)json_object_set_new(replica.out, "name", json_sprintf("%s-%d", entry->key, number));
            (void)json_array_append_new(json_object_get(replica.out, "names"), json_string(entry->key));
        }
        if (find_service(containers, name_of(replica.out)) < json_array_size(containers)) {
            compose_refuse(reader, entry->line, "%s is the name of both a service and a replica",
                           name_of(replica.out));
        }
        compose_try(compose_assign_addresses, &replica);
        (void)json_array_append(containers, replica.out);
    }
}

/* To depend on a service is to depend on each of its replicas. */
static void depend_on_replicas(struct compose_reader *reader, const json_t *containers, json_t *container)
{
    const json_t *declared = json_object_get(container, "depends_on");
    json_t *list = compose_own(reader, json_array());
    for (size_t i = 0; i < json_array_size(declared); i++) {
        json_t *dependency = json_array_get(declared, i);
        for (size_t slot = 0; slot < json_array_size(containers); slot++) {
            const json_t *other = json_array_get(containers, slot);
            if (json_equal(json_object_get(other, "service"), json_object_get(dependency, "service"))) {
                json_t *copy = compose_own(reader, json_copy(dependency));
                (void)json_object_set(copy, "service", json_object_get(other, "name"));
                compose_set_place(reader, copy, line_of(dependency));
                (void)json_array_append(list, copy);
            }
        }
    }
    (void)json_object_set(container, "depends_on", list);
}

static json_t *read_project(struct compose_reader *reader, const void *context)
{
    (void)context;
    const struct yaml_node *top = compose_load(reader);
    struct compose_service read[COMPOSE_SERVICES_MAX];
    json_t *services = compose_own(reader, json_array());
    size_t count = 0;
    for (const struct yaml_item *item =
             compose_items(reader, yaml_get(top, "services"), YAML_MAP, "services");
         item; item = item->next) {
        if (!is_enabled(reader, item->value)) {
            continue;
        }
        if (count == COMPOSE_SERVICES_MAX) {
            compose_fail(reader, item->line, "found more than %d services, which is the limit",
                         COMPOSE_SERVICES_MAX);
        }
        json_t *name = compose_string(reader, item->line, item->key);
        json_t *out = json_pack("{s:O, s:O, s:s, s:b}", "name", name, "service", name, "project",
                                reader->project, "is_project_named", reader->is_named);
        (void)json_array_append_new(services, out);
        read[count] = (struct compose_service){reader, top, item, item->value, out};
        compose_try(compose_read_service, &read[count++]);
    }
    enum mark marks[COMPOSE_SERVICES_MAX] = {UNSEEN};
    json_t *containers = compose_own(reader, json_array());
    for (size_t i = 0; i < count; i++) {
        check_dependencies(reader, services, i, marks);
        add_replicas(&read[i], containers);
    }
    compose_check_conflicts(reader, read, count);
    if (json_array_size(containers) == 0) {
        compose_fail(reader, top->line, "found no service");
    }
    for (size_t i = 0; i < json_array_size(containers); i++) {
        depend_on_replicas(reader, containers, json_array_get(containers, i));
    }
    (void)json_object_set(json_array_get(containers, 0), "notes", compose_list_notes(reader));
    return containers;
}

static void report_refusals(const struct compose_reader *reader, char error[COMPOSE_ERROR_MAX])
{
    size_t used = 0;
    assert(json_object_size(reader->refusals) > 0);
    for (void *at = json_object_iter(reader->refusals); at;
         at = json_object_iter_next(reader->refusals, at)) {
        const char *text = json_object_iter_key(at);
        if (used == 0 || used + 1 + strlen(text) < COMPOSE_ERROR_MAX) {
            used +=
                (size_t)snprintf(error + used, COMPOSE_ERROR_MAX - used, "%s%s", used > 0 ? "\n" : "", text);
        } else {
            (void)json_array_append_new(reader->options->refusals, json_string_nocheck(text));
        }
    }
}

static json_t *try_reading(struct compose_reader *reader,
                           json_t *(*read)(struct compose_reader *reader, const void *context),
                           const void *context)
{
    if (setjmp(reader->failure) != 0) {
        return NULL;
    }
    json_t *result = read(reader, context);
    return json_object_size(reader->refusals) == 0 ? json_incref(result) : NULL;
}

json_t *compose_run(const struct compose_options *options,
                    json_t *(*read)(struct compose_reader *reader, const void *context), const void *context,
                    char error[COMPOSE_ERROR_MAX])
{
    struct compose_reader *reader = sim_allocate(sizeof *reader);
    reader->options = options;
    reader->path = options->path;
    reader->values = json_array();
    reader->dotenv_inputs = compose_own(reader, json_object());
    reader->file_variables = compose_own(reader, json_array());
    reader->refusals = compose_own(reader, json_object());
    reader->notes = compose_own(reader, json_object());
    reader->addresses = compose_own(reader, json_object());
    reader->memory_volumes = compose_own(reader, json_object());
    reader->explicit_variables = compose_own(reader, json_copy(options->variables));
    json_t *services = try_reading(reader, read, context);
    if (services) {
        compose_hide_inherited(reader, services);
    } else {
        report_refusals(reader, error);
    }
    compose_reader_release(reader);
    free(reader);
    return services;
}

json_t *compose_read(const struct compose_options *options, char error[COMPOSE_ERROR_MAX])
{
    return compose_run(options, read_project, NULL, error);
}
