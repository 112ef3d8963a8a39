/* The top level of a Compose file, and what must hold between its services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/compose/inside.h"

#include "sim/base/memory.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>

static const char *name_of(const json_t *service)
{
    return json_string_value(json_object_get(service, "name"));
}

static uint32_t line_of(const json_t *object)
{
    return (uint32_t)json_integer_value(json_object_get(object, "line"));
}

static const char *project_name(struct compose_reader *reader, const struct compose_node *top)
{
    const char *given = compose_variable(reader, "COMPOSE_PROJECT_NAME");
    given =
        !given && compose_get(top, "name") ? compose_text(reader, compose_get(top, "name"), "name") : given;
    given = given ? given : strrchr(reader->folder, '/') + 1;
    char *name = compose_allocate(reader, strlen(given) + 1);
    for (size_t used = 0; *given != '\0'; given++) {
        if (isalnum((unsigned char)*given) || (used > 0 && strchr("_-", *given))) {
            name[used++] = (char)tolower((unsigned char)*given);
        }
    }
    return name;
}

static bool is_enabled(struct compose_reader *reader, const struct compose_node *service)
{
    const json_t *profiles = compose_texts(reader, compose_get(service, "profiles"), "profiles");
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
            compose_fail(reader, line_of(dependency), "depends_on: \"%s\" %s", name,
                         is_missing ? "is no service, or its profile is not in COMPOSE_PROFILES"
                                    : "closes a cycle");
        } else if (marks[other] == UNSEEN) {
            check_dependencies(reader, services, other, marks);
        }
    }
    marks[slot] = CLOSED;
}

/* The simulation has one network, which is faithful only if all services can reach each other. */
static void check_pair(struct compose_reader *reader, const json_t *a, const json_t *b)
{
    json_t *networks = json_object_get(a, "networks");
    void *at = json_object_iter(networks);
    while (at && !json_object_get(json_object_get(b, "networks"), json_object_iter_key(at))) {
        at = json_object_iter_next(networks, at);
    }
    if (!at) {
        compose_fail(reader, line_of(b),
                     "%s and %s have no network in common, and separate networks are not supported",
                     name_of(a), name_of(b));
    }
    if (json_equal(json_object_get(a, "address"), json_object_get(b, "address"))) {
        compose_fail(reader, line_of(b), "%s and %s have the same ipv4_address", name_of(a), name_of(b));
    }
}

static const struct compose_node *read_top(struct compose_reader *reader)
{
    const char *text = compose_read_file(reader, reader->path);
    const char *slash = strrchr(reader->path, '/');
    const char *folder =
        slash ? compose_format(reader, "%.*s", (int)(slash - reader->path) + 1, reader->path) : "./";
    if (!text || !realpath(folder, reader->folder)) {
        compose_fail(reader, 0, "%s", strerror(errno));
    }
    json_t *defaults = compose_own(reader, json_object());
    reader->needs = compose_own(reader, json_object());
    (void)compose_read_variables(reader, compose_format(reader, "%s.env", folder), defaults);
    reader->defaults = defaults;
    const struct compose_node *top = compose_parse(reader, text);
    compose_check_keys(reader, top, "the top level",
                       "version name services volumes networks configs secrets");
    for (const struct compose_item *item =
             compose_items(reader, compose_get(top, "networks"), COMPOSE_MAP, "networks");
         item; item = item->next) {
        compose_check_keys(reader, item->value, item->key,
                           "name driver ipam internal attachable external labels");
    }
    return top;
}

static json_t *read_project(struct compose_reader *reader)
{
    const struct compose_node *top = read_top(reader);
    json_t *services = compose_own(reader, json_array());
    reader->project = project_name(reader, top);
    for (const struct compose_item *item =
             compose_items(reader, compose_get(top, "services"), COMPOSE_MAP, "services");
         item; item = item->next) {
        if (!is_enabled(reader, item->value)) {
            continue;
        }
        if (json_array_size(services) == COMPOSE_SERVICES_MAX) {
            compose_fail(reader, item->line, "found more than %d services, which is the limit",
                         COMPOSE_SERVICES_MAX);
        }
        (void)json_array_append(services, compose_read_service(reader, top, item));
    }
    if (json_array_size(services) == 0) {
        compose_fail(reader, top->line, "found no service");
    }
    enum mark marks[COMPOSE_SERVICES_MAX] = {UNSEEN};
    for (size_t i = 0; i < json_array_size(services); i++) {
        check_dependencies(reader, services, i, marks);
        for (size_t j = 0; j < i; j++) {
            check_pair(reader, json_array_get(services, j), json_array_get(services, i));
        }
    }
    return services;
}

static json_t *try_reading(struct compose_reader *reader)
{
    if (setjmp(reader->failure) != 0) {
        return NULL;
    }
    return json_incref(read_project(reader));
}

json_t *compose_read(const struct compose_options *options, char error[COMPOSE_ERROR_MAX])
{
    struct compose_reader *reader = sim_allocate(sizeof *reader);
    reader->options = options;
    reader->path = options->path;
    reader->values = json_array();
    reader->error = error;
    reader->given = compose_own(reader, json_copy(options->variables));
    json_t *services = try_reading(reader);
    if (services) {
        compose_hide_inherited(reader, services);
    }
    compose_reader_release(reader);
    free(reader);
    return services;
}
