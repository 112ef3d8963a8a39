/* One entry of `services`. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/compose/inside.h"

#include <arpa/inet.h>
#include <errno.h>

#define HONOURED_KEYS                                                                                        \
    "annotations command configs container_name depends_on entrypoint env_file environment extra_hosts "     \
    "group_add healthcheck hostname image init labels links networks profiles read_only restart secrets "    \
    "stop_grace_period stop_signal tmpfs user volumes working_dir "
/* These concern building, or the host. */
#define IGNORED_KEYS "attach build develop expose logging platform ports pull_policy shm_size"

struct service {
    struct compose_reader *reader;
    const struct compose_node *top;
    const struct compose_node *node;
    json_t *out;
};

static void set(const struct service *service, const char *key, json_t *value)
{
    (void)json_object_set(service->out, key, value);
}

static json_t *new_list(const struct service *service, const char *key)
{
    json_t *list = compose_own(service->reader, json_array());
    set(service, key, list);
    return list;
}

static json_t *read_string(const struct service *service, const struct compose_node *node, const char *key)
{
    return compose_string(service->reader, node->line, compose_text(service->reader, node, key));
}

static json_t *host_name(struct compose_reader *reader, uint32_t line, const char *name)
{
    enum { NAME_BYTES_MAX = 63 };
    size_t size = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    if (size == 0 || size > NAME_BYTES_MAX || name[size] != '\0') {
        compose_fail(reader, line,
                     "found \"%.100s\", expected a name of at most %d letters, digits and . _ -", name,
                     NAME_BYTES_MAX);
    }
    return compose_string(reader, line, name);
}

static void read_process(const struct service *service)
{
    static const char *const texts[] = {"image", "user", "working_dir", "stop_signal"};
    static const char *const commands[] = {"entrypoint", "command"};
    struct compose_reader *reader = service->reader;
    const struct compose_node *node;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if ((node = compose_get(service->node, texts[i])) &&
            compose_text(reader, node, texts[i])[0] != '\0') {
            set(service, texts[i], read_string(service, node, texts[i]));
        }
    }
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if ((node = compose_get(service->node, commands[i]))) {
            set(service, commands[i], compose_words(reader, node, commands[i]));
        }
    }
    if ((node = compose_get(service->node, "stop_grace_period"))) {
        set(service, "stop_grace_period", compose_seconds(reader, node, "stop_grace_period"));
    }
    set(service, "groups", compose_texts(reader, compose_get(service->node, "group_add"), "group_add"));
    set(service, "read_only",
        json_boolean(compose_boolean(reader, compose_get(service->node, "read_only"), "read_only")));
    (void)compose_boolean(reader, compose_get(service->node, "init"),
                          "init"); /* Orphans are always reaped. */
}

static void read_environment_file(const struct service *service, const struct compose_node *node,
                                  json_t *into)
{
    struct compose_reader *reader = service->reader;
    const struct compose_node *required = compose_get(node, "required");
    compose_check_keys(reader, node->kind == COMPOSE_MAP ? node : NULL, "env_file", "path required");
    const char *path =
        compose_text(reader, compose_get(node, "path") ? compose_get(node, "path") : node, "env_file");
    if (!compose_read_variables(reader, compose_host_path(reader, node->line, path), into) &&
        (errno != ENOENT || !required || compose_boolean(reader, required, "required"))) {
        compose_fail(reader, node->line, "env_file: %.300s: %s", path, strerror(errno));
    }
}

static void read_environment(const struct service *service)
{
    struct compose_reader *reader = service->reader;
    json_t *all = compose_own(reader, json_object());
    const struct compose_node *files = compose_get(service->node, "env_file");
    const struct compose_item one = {.value = files};
    for (const struct compose_item *item = !files                        ? NULL
                                           : files->kind == COMPOSE_LIST ? files->items
                                                                         : &one;
         item; item = item->next) {
        read_environment_file(service, item->value, all);
    }
    json_t *given = compose_pairs(reader, compose_get(service->node, "environment"), "environment");
    for (void *at = json_object_iter(given); at; at = json_object_iter_next(given, at)) {
        const char *name = json_object_iter_key(at);
        const char *value = json_string_value(json_object_iter_value(at));
        value = value ? value : compose_variable(reader, name);
        (void)(value ? json_object_set(all, name, compose_string(reader, service->node->line, value))
                     : json_object_del(all, name));
    }
    set(service, "environment", all);
}

static void read_health(const struct service *service)
{
    static const char *const times[] = {"interval", "timeout", "start_period", "start_interval"};
    struct compose_reader *reader = service->reader;
    const struct compose_node *map = compose_get(service->node, "healthcheck");
    const struct compose_node *node;
    if (!map) {
        return;
    }
    compose_check_keys(reader, map, "healthcheck",
                       "test interval timeout start_period start_interval retries disable");
    json_t *health = compose_own(reader, json_object());
    set(service, "health", health);
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
        if ((node = compose_get(map, times[i]))) {
            (void)json_object_set(health, times[i], compose_seconds(reader, node, times[i]));
        }
    }
    if ((node = compose_get(map, "retries"))) {
        (void)json_object_set(health, "retries",
                              compose_count(reader, node->line, compose_text(reader, node, "retries"),
                                            "retries"));
    }
    if ((node = compose_get(map, "test"))) {
        json_t *test = compose_texts(reader, node, "test");
        if (node->kind == COMPOSE_TEXT) {
            (void)json_array_insert_new(test, 0, json_string("CMD-SHELL"));
        }
        const char *kind = json_string_value(json_array_get(test, 0));
        if (!kind || (strcmp(kind, "NONE") != 0 &&
                      (!compose_is_among(kind, "CMD CMD-SHELL") || json_array_size(test) < 2))) {
            compose_fail(reader, node->line, "test: expected NONE, or CMD or CMD-SHELL and a command");
        }
        (void)json_object_set(health, "test", test);
    }
    if (compose_boolean(reader, compose_get(map, "disable"), "disable")) {
        (void)json_object_set_new(health, "test", json_pack("[s]", "NONE"));
    }
}

static void read_dependencies(const struct service *service)
{
    struct compose_reader *reader = service->reader;
    const struct compose_node *node = compose_get(service->node, "depends_on");
    json_t *list = new_list(service, "depends_on");
    enum compose_kind kind = node && node->kind == COMPOSE_LIST ? COMPOSE_LIST : COMPOSE_MAP;
    for (const struct compose_item *item = compose_items(reader, node, kind, "depends_on"); item;
         item = item->next) {
        const struct compose_node *given = compose_get(item->value, "condition");
        const struct compose_node *required = compose_get(item->value, "required");
        const char *condition = given ? compose_text(reader, given, "condition") : "service_started";
        /* `restart` concerns only the commands of Compose. */
        compose_check_keys(reader, item->key ? item->value : NULL, "depends_on",
                           "condition restart required");
        if (!compose_is_among(condition, "service_started service_healthy service_completed_successfully")) {
            compose_fail(reader, item->line,
                         "condition: found \"%.60s\", expected service_started, service_healthy or "
                         "service_completed_successfully",
                         condition);
        }
        json_t *name = host_name(reader, item->line,
                                 item->key ? item->key : compose_text(reader, item->value, "depends_on"));
        (void)json_array_append_new(list,
                                    json_pack("{s:O, s:s, s:i, s:b}", "service", name, "condition", condition,
                                              "line", (int)item->line, "required",
                                              !required || compose_boolean(reader, required, "required")));
    }
    for (const struct compose_item *item =
             compose_items(reader, compose_get(service->node, "links"), COMPOSE_LIST, "links");
         item; item = item->next) {
        const char *name = compose_text(reader, item->value, "links");
        if (strchr(name, ':')) {
            compose_fail(reader, item->line,
                         "links: an alias is not supported; use the aliases of a network");
        }
        (void)json_array_append_new(list,
                                    json_pack("{s:O, s:s, s:i, s:b}", "service",
                                              host_name(reader, item->line, name), "condition",
                                              "service_started", "line", (int)item->line, "required", 1));
    }
}

static void read_restart(const struct service *service)
{
    static const char limited[] = "on-failure:";
    struct compose_reader *reader = service->reader;
    const struct compose_node *node = compose_get(service->node, "restart");
    const char *policy = node ? compose_text(reader, node, "restart") : "no";
    if (node && strncmp(policy, limited, strlen(limited)) == 0) {
        set(service, "restart_limit", compose_count(reader, node->line, policy + strlen(limited), "restart"));
        policy = "on-failure";
    }
    if (node && !compose_is_among(policy, "no always unless-stopped on-failure")) {
        compose_fail(reader, node->line,
                     "restart: found \"%.60s\", expected no, always, unless-stopped or on-failure", policy);
    }
    set(service, "restart",
        compose_string(reader, 0, strcmp(policy, "unless-stopped") == 0 ? "always" : policy));
}

static void read_network(const struct service *service, const struct compose_item *item, json_t *names)
{
    struct compose_reader *reader = service->reader;
    const char *name = item->key ? item->key : compose_text(reader, item->value, "networks");
    const struct compose_node *address = compose_get(item->value, "ipv4_address");
    const json_t *aliases = compose_texts(reader, compose_get(item->value, "aliases"), "aliases");
    (void)json_object_set(json_object_get(service->out, "networks"), name, json_true());
    compose_check_keys(reader, item->key ? item->value : NULL, "networks", "aliases ipv4_address priority");
    for (size_t i = 0; i < json_array_size(aliases); i++) {
        (void)json_array_append(names,
                                host_name(reader, item->line, json_string_value(json_array_get(aliases, i))));
    }
    struct in_addr parsed;
    if (address && (json_object_get(service->out, "address") ||
                    inet_pton(AF_INET, compose_text(reader, address, "ipv4_address"), &parsed) != 1)) {
        compose_fail(reader, address->line,
                     "ipv4_address: expected one address for a service, such as 10.20.0.2");
    }
    if (address) {
        set(service, "address", read_string(service, address, "ipv4_address"));
    }
}

static void read_names(const struct service *service)
{
    static const char *const keys[] = {"container_name", "hostname"};
    struct compose_reader *reader = service->reader;
    json_t *names = new_list(service, "names");
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        const struct compose_node *node = compose_get(service->node, keys[i]);
        if (node) {
            json_t *name = host_name(reader, node->line, compose_text(reader, node, keys[i]));
            (void)json_array_append(names, name);
            set(service, keys[i], name);
        }
    }
    const struct compose_node *networks = compose_get(service->node, "networks");
    enum compose_kind kind = networks && networks->kind == COMPOSE_LIST ? COMPOSE_LIST : COMPOSE_MAP;
    const struct compose_item *item = compose_items(reader, networks, kind, "networks");
    set(service, "networks", compose_own(reader, item ? json_object() : json_pack("{s:b}", "default", 1)));
    for (; item; item = item->next) {
        read_network(service, item, names);
    }
}

static void read_hosts(const struct service *service)
{
    struct compose_reader *reader = service->reader;
    const struct compose_node *node = compose_get(service->node, "extra_hosts");
    json_t *lines = new_list(service, "hosts");
    enum compose_kind kind = node && node->kind == COMPOSE_LIST ? COMPOSE_LIST : COMPOSE_MAP;
    for (const struct compose_item *item = compose_items(reader, node, kind, "extra_hosts"); item;
         item = item->next) {
        const char *address = compose_text(reader, item->value, "extra_hosts");
        const char *name =
            item->key ? item->key : compose_format(reader, "%.*s", (int)strcspn(address, ":="), address);
        struct in_addr parsed;
        address += item->key ? 0 : strlen(name) + (address[strlen(name)] != '\0');
        if (inet_pton(AF_INET, address, &parsed) != 1) {
            compose_fail(reader, item->line, "extra_hosts: found \"%.60s\", expected an IPv4 address",
                         address);
        }
        name = json_string_value(host_name(reader, item->line, name));
        (void)json_array_append(lines, compose_string(reader, item->line,
                                                      compose_format(reader, "%s %s", address, name)));
    }
}

/* Both spellings occur in published suites. */
static void read_exclusions(const struct service *service, const char *key, json_t *excluded)
{
    static const char *const names[] = {"com.antithesis.exclude_from_faults",
                                        "com.antithesis.exclude.faults"};
    static const char *const kinds[] = {"network", "kill", "pause", "stop"};
    struct compose_reader *reader = service->reader;
    const struct compose_node *node = compose_get(service->node, key);
    const json_t *pairs = compose_pairs(reader, node, key);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *at = json_string_value(json_object_get(pairs, names[i]));
        while (at && *(at += strspn(at, ", ")) != '\0') {
            const char *word = compose_format(reader, "%.*s", (int)strcspn(at, ", "), at);
            if (!compose_is_among(word, "all network kill pause stop")) {
                compose_fail(reader, node->line,
                             "%s: found \"%.40s\", expected all, network, kill, pause or stop", names[i],
                             word);
            }
            for (size_t kind = 0; kind < sizeof kinds / sizeof kinds[0]; kind++) {
                if (strcmp(word, "all") == 0 || strcmp(word, kinds[kind]) == 0) {
                    (void)json_object_set(excluded, kinds[kind], json_true());
                }
            }
            at += strlen(word);
        }
    }
}

static json_t *read_stop_statuses(struct compose_reader *reader, const struct compose_node *node)
{
    json_t *list = compose_texts(reader, node, "stop");
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *status =
            compose_count(reader, node->line, json_string_value(json_array_get(list, i)), "stop");
        if (json_integer_value(status) > UINT8_MAX) {
            compose_fail(reader, node->line,
                         "stop: expected an exit status from 0 to 255, or a list of them");
        }
        (void)json_array_set(list, i, status);
    }
    return list;
}

static json_t *read_exit_messages(struct compose_reader *reader, const struct compose_item *item)
{
    json_t *list = compose_texts(reader, item->value, item->key);
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *message = json_string_value(json_array_get(list, i));
        if (message[strspn(message, "* ")] == '\0') {
            compose_fail(reader, item->line, "%s: found \"%.60s\", expected a part of a message", item->key,
                         message);
        }
    }
    return list;
}

/* Docker ignores keys that start with "x-". */
static void read_exits(const struct service *service)
{
    struct compose_reader *reader = service->reader;
    const struct compose_node *extension = compose_get(service->node, "x-faultline");
    compose_check_keys(reader, extension, "x-faultline", "exits");
    const struct compose_node *map = compose_get(extension, "exits");
    if (!map) {
        return;
    }
    compose_check_keys(reader, map, "exits", "final stop disk_error bad_data lost_data");
    json_t *exits = compose_own(reader, json_object());
    set(service, "exits", exits);
    for (const struct compose_item *item = map->items; item; item = item->next) {
        if (strcmp(item->key, "final") == 0) {
            const char *state = compose_text(reader, item->value, "final");
            if (!compose_is_among(state, "running completed any")) {
                compose_fail(reader, item->line, "final: found \"%.60s\", expected running, completed or any",
                             state);
            }
            (void)json_object_set(exits, "final", compose_string(reader, item->line, state));
        } else if (strcmp(item->key, "stop") == 0) {
            (void)json_object_set(exits, "stop", read_stop_statuses(reader, item->value));
        } else {
            (void)json_object_set(exits, item->key, read_exit_messages(reader, item));
        }
    }
}

json_t *compose_read_service(struct compose_reader *reader, const struct compose_node *top,
                             const struct compose_item *entry)
{
    const struct service service = {reader, top, entry->value, compose_own(reader, json_object())};
    json_t *excluded = compose_own(reader, json_object());
    compose_check_keys(reader, service.node, entry->key, HONOURED_KEYS IGNORED_KEYS);
    set(&service, "name", host_name(reader, entry->line, entry->key));
    set(&service, "line", compose_own(reader, json_integer(entry->line)));
    read_process(&service);
    if (!json_object_get(service.out, "image")) {
        if (!compose_get(service.node, "build")) {
            compose_fail(reader, entry->line, "%s: found neither image nor build", entry->key);
        }
        set(&service, "image",
            compose_string(reader, entry->line,
                           compose_format(reader, "%s-%s", reader->project, entry->key)));
    }
    read_environment(&service);
    read_health(&service);
    read_dependencies(&service);
    read_restart(&service);
    read_exits(&service);
    read_names(&service);
    read_hosts(&service);
    read_exclusions(&service, "labels", excluded);
    read_exclusions(&service, "annotations", excluded);
    set(&service, "excluded", excluded);
    set(&service, "mounts", compose_read_mounts(reader, top, service.node));
    return service.out;
}
