/* One entry of `services`. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <errno.h>

static void set(const struct compose_service *service, const char *key, json_t *value)
{
    (void)json_object_set(service->out, key, value);
}

json_t *compose_new_list(const struct compose_service *service, const char *key)
{
    json_t *list = compose_own(service->reader, json_array());
    set(service, key, list);
    return list;
}

static json_t *read_string(const struct compose_service *service, const struct yaml_node *node,
                           const char *key)
{
    return compose_string(service->reader, node->line, compose_text(service->reader, node, key));
}

static void read_process(const struct compose_service *service)
{
    static const char *const texts[] = {"image", "user", "working_dir", "stop_signal"};
    static const char *const commands[] = {"entrypoint", "command"};
    struct compose_reader *reader = service->reader;
    const struct yaml_node *node;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if ((node = yaml_get(service->node, texts[i])) && compose_text(reader, node, texts[i])[0] != '\0') {
            set(service, texts[i], read_string(service, node, texts[i]));
        }
    }
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if ((node = yaml_get(service->node, commands[i]))) {
            set(service, commands[i], compose_words(reader, node, commands[i]));
        }
    }
    if ((node = yaml_get(service->node, "stop_grace_period"))) {
        set(service, "stop_grace_period", compose_seconds(reader, node, "stop_grace_period"));
    }
    set(service, "groups", compose_texts(reader, yaml_get(service->node, "group_add"), "group_add"));
    set(service, "read_only",
        json_boolean(compose_boolean(reader, yaml_get(service->node, "read_only"), "read_only")));
    (void)compose_boolean(reader, yaml_get(service->node, "init"), "init"); /* Orphans are always reaped. */
}

static void read_environment_file(const struct compose_service *service, const struct yaml_node *node,
                                  json_t *into)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *required = yaml_get(node, "required");
    const char *path = compose_short_or_long(reader, node, "env_file", "path");
    const char *format = compose_text_at(reader, node, "format");
    if (format && strcmp(format, "raw") != 0) {
        compose_fail(reader, node->line, "format: found \"%.60s\", expected raw", format);
    }
    const char *whole = compose_host_path(reader, node->line, path);
    bool is_read = format ? compose_read_raw_variables(reader, whole, into)
                          : compose_read_variables(reader, whole, into);
    if (!is_read && (errno != ENOENT || !required || compose_boolean(reader, required, "required"))) {
        compose_fail(reader, node->line, "env_file: %.300s: %s", path, strerror(errno));
    }
}

static json_t *read_environment_files(const struct compose_service *service, const char *key)
{
    json_t *all = compose_own(service->reader, json_object());
    for (const struct yaml_item *item = compose_one_or_more(service->reader, yaml_get(service->node, key));
         item; item = item->next) {
        read_environment_file(service, item->value, all);
    }
    return all;
}

static void read_environment(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    json_t *all = read_environment_files(service, "env_file");
    json_t *given = compose_pairs(reader, yaml_get(service->node, "environment"), "environment");
    reader->dotenv = compose_source_at(reader, service->entry->line)->dotenv;
    for (void *at = json_object_iter(given); at; at = json_object_iter_next(given, at)) {
        const char *name = json_object_iter_key(at);
        const char *value = json_string_value(json_object_iter_value(at));
        value = value ? value : compose_variable(reader, name);
        (void)(value ? json_object_set(all, name, compose_string(reader, service->node->line, value))
                     : json_object_del(all, name));
    }
    set(service, "environment", all);
}

static void read_health(const struct compose_service *service)
{
    static const char *const times[] = {"interval", "timeout", "start_period", "start_interval"};
    struct compose_reader *reader = service->reader;
    const struct yaml_node *map = yaml_get(service->node, "healthcheck");
    const struct yaml_node *node;
    if (!map) {
        return;
    }
    compose_check_keys(reader, map, "healthcheck", "healthcheck");
    json_t *health = compose_own(reader, json_object());
    set(service, "health", health);
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
        if ((node = yaml_get(map, times[i]))) {
            (void)json_object_set(health, times[i], compose_seconds(reader, node, times[i]));
        }
    }
    if ((node = yaml_get(map, "retries"))) {
        (void)json_object_set(health, "retries",
                              compose_count(reader, node->line, compose_text(reader, node, "retries"),
                                            "retries"));
    }
    if ((node = yaml_get(map, "test"))) {
        json_t *test = compose_texts(reader, node, "test");
        if (node->kind == YAML_TEXT) {
            (void)json_array_insert_new(test, 0, json_string("CMD-SHELL"));
        }
        const char *kind = json_string_value(json_array_get(test, 0));
        if (!kind || (strcmp(kind, "NONE") != 0 &&
                      (!compose_is_among(kind, "CMD CMD-SHELL") || json_array_size(test) < 2))) {
            compose_fail(reader, node->line, "test: expected NONE, or CMD or CMD-SHELL and a command");
        }
        (void)json_object_set(health, "test", test);
    }
    if (compose_boolean(reader, yaml_get(map, "disable"), "disable")) {
        (void)json_object_set_new(health, "test", json_pack("[s]", "NONE"));
    }
}

static void read_dependencies(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *node = yaml_get(service->node, "depends_on");
    json_t *list = compose_new_list(service, "depends_on");
    enum yaml_kind kind = node && node->kind == YAML_LIST ? YAML_LIST : YAML_MAP;
    for (const struct yaml_item *item = compose_items(reader, node, kind, "depends_on"); item;
         item = item->next) {
        const struct yaml_node *given = yaml_get(item->value, "condition");
        const struct yaml_node *required = yaml_get(item->value, "required");
        const char *condition = given ? compose_text(reader, given, "condition") : "service_started";
        /* `restart` concerns only the commands of Compose. */
        compose_check_keys(reader, item->key ? item->value : NULL, "depends_on", "depends_on");
        if (!compose_is_among(condition, "service_started service_healthy service_completed_successfully")) {
            compose_fail(reader, item->line,
                         "condition: found \"%.60s\", expected service_started, service_healthy or "
                         "service_completed_successfully",
                         condition);
        }
        json_t *name =
            compose_host_name(reader, item->line,
                              item->key ? item->key : compose_text(reader, item->value, "depends_on"));
        (void)json_array_append_new(list,
                                    json_pack("{s:O, s:s, s:i, s:b}", "service", name, "condition", condition,
                                              "line", (int)item->line, "required",
                                              !required || compose_boolean(reader, required, "required")));
    }
    json_t *links = compose_own(reader, json_object());
    set(service, "links", links);
    for (const struct yaml_item *item =
             compose_items(reader, yaml_get(service->node, "links"), YAML_LIST, "links");
         item; item = item->next) {
        char *name = compose_format(reader, "%s", compose_text(reader, item->value, "links"));
        const char *alias = compose_split(name, ':');
        (void)json_object_set(links, alias ? alias : name, compose_host_name(reader, item->line, name));
        (void)json_array_append_new(list,
                                    json_pack("{s:O, s:s, s:i, s:b}", "service",
                                              compose_host_name(reader, item->line, name), "condition",
                                              "service_started", "line", (int)item->line, "required", 1));
    }
}

static void read_restart(const struct compose_service *service)
{
    static const char limited[] = "on-failure:";
    struct compose_reader *reader = service->reader;
    const struct yaml_node *node = yaml_get(service->node, "restart");
    const char *policy = node ? compose_text(reader, node, "restart") : "no";
    if (policy[0] == '\0') {
        policy = "no";
    }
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

/* It takes precedence over `restart`. */
static void read_restart_policy(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *map =
        compose_section(reader, yaml_get(service->node, "deploy"), "restart_policy");
    if (!map) {
        return;
    }
    const char *condition = compose_text_at(reader, map, "condition");
    const char *attempts = compose_text_at(reader, map, "max_attempts");
    (void)json_object_del(service->out, "restart_limit");
    if (!condition || compose_is_among(condition, "any always unless-stopped")) {
        condition = "always";
    } else if (compose_is_among(condition, "none no")) {
        condition = "no";
    } else if (strcmp(condition, "on-failure") != 0) {
        compose_fail(reader, map->line, "condition: found \"%.60s\", expected none, on-failure or any",
                     condition);
    } else if (attempts) {
        set(service, "restart_limit", compose_count(reader, map->line, attempts, "max_attempts"));
    }
    set(service, "restart", compose_string(reader, map->line, condition));
}

static void read_hooks(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    json_t *list = compose_new_list(service, "post_start");
    for (const struct yaml_item *item =
             compose_items(reader, yaml_get(service->node, "post_start"), YAML_LIST, "post_start");
         item; item = item->next) {
        compose_check_keys(reader, item->value, "post_start", "post_start");
        const struct yaml_node *command = yaml_get(item->value, "command");
        json_t *words = command ? compose_words(reader, command, "command") : NULL;
        if (json_array_size(words) == 0) {
            compose_fail(reader, item->line, "post_start: expected a command");
        }
        json_t *hook =
            json_pack("{s:O, s:s*}", "command", words, "user", compose_text_at(reader, item->value, "user"));
        (void)json_array_append_new(list, hook);
        compose_set_place(reader, hook, item->line);
    }
}

static void read_names(const struct compose_service *service)
{
    static const char *const keys[] = {"container_name", "hostname"};
    struct compose_reader *reader = service->reader;
    json_t *names = compose_new_list(service, "names");
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        const struct yaml_node *node = yaml_get(service->node, keys[i]);
        if (node && compose_text(reader, node, keys[i])[0] != '\0') {
            json_t *name = compose_host_name(reader, node->line, compose_text(reader, node, keys[i]));
            (void)json_array_append(names, name);
            set(service, keys[i], name);
        }
    }
}

/* Both spellings occur in published suites. */
static void read_exclusions(const struct compose_service *service, const char *key, json_t *pairs,
                            json_t *excluded)
{
    static const char *const names[] = {"com.antithesis.exclude_from_faults",
                                        "com.antithesis.exclude.faults"};
    static const char *const kinds[] = {"network", "kill", "pause", "stop"};
    struct compose_reader *reader = service->reader;
    const struct yaml_node *node = yaml_get(service->node, key);
    (void)json_object_update(pairs, compose_pairs(reader, node, key));
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *at = json_string_value(json_object_get(pairs, names[i]));
        while (at && *(at += strspn(at, ", ")) != '\0') {
            const char *word = compose_format(reader, "%.*s", (int)strcspn(at, ", "), at);
            if (!compose_is_among(word, "all network kill pause stop")) {
                compose_fail(reader, node ? node->line : service->entry->line,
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

static json_t *read_stop_statuses(struct compose_reader *reader, const struct yaml_node *node)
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

static json_t *read_exit_messages(struct compose_reader *reader, const struct yaml_item *item)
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
static void read_exits(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *extension = yaml_get(service->node, "x-faultline");
    const struct yaml_node *map = yaml_get(extension, "exits");
    if (!map) {
        return;
    }
    compose_check_keys(reader, map, "exits", "exits");
    json_t *exits = compose_own(reader, json_object());
    set(service, "exits", exits);
    for (const struct yaml_item *item = map->items; item; item = item->next) {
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

static void read_membership(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *extension = compose_section(reader, service->node, "x-faultline");
    const struct yaml_node *member = yaml_get(extension, "member");
    const struct yaml_node *client = yaml_get(extension, "client");
    if (member) {
        set(service, "member", json_boolean(compose_boolean(reader, member, "member")));
    }
    if (client) {
        set(service, "client", compose_own(reader, json_object()));
    }
    for (const struct yaml_item *item = compose_items(reader, client, YAML_MAP, "client"); item;
         item = item->next) {
        (void)json_object_set(json_object_get(service->out, "client"), item->key,
                              read_string(service, item->value, item->key));
    }
}

void compose_read_extension(const struct compose_service *service)
{
    compose_try(read_membership, service);
    compose_try(read_exits, service);
}

static void read_labels(const struct compose_service *service)
{
    json_t *excluded = compose_own(service->reader, json_object());
    read_exclusions(service, "labels", read_environment_files(service, "label_file"), excluded);
    read_exclusions(service, "annotations", compose_own(service->reader, json_object()), excluded);
    set(service, "excluded", excluded);
}

static void name_built_image(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_item *entry = service->entry;
    const char *image = compose_text_at(reader, service->node, "image");
    if (image && image[0] != '\0') {
        return;
    }
    if (!yaml_get(service->node, "build")) {
        compose_fail(reader, entry->line, "%s: found neither image nor build", entry->key);
    }
    set(service, "image",
        compose_string(reader, entry->line, compose_format(reader, "%s-%s", reader->project, entry->key)));
}

static void list_places(const struct compose_service *service)
{
    json_t *lines = compose_own(service->reader, json_object());
    json_t *files = compose_own(service->reader, json_object());
    for (const struct yaml_item *item = service->node->items; item; item = item->next) {
        json_t *place = compose_own(service->reader, json_object());
        compose_set_place(service->reader, place, item->line);
        (void)json_object_set(lines, item->key, json_object_get(place, "line"));
        (void)json_object_set(files, item->key, json_object_get(place, "file"));
    }
    set(service, "lines", lines);
    set(service, "files", files);
    compose_place_settings(service->reader, service->node, service->out);
    compose_set_place(service->reader, service->out, service->entry->line);
}

void compose_read_service(const struct compose_service *service)
{
    static const compose_step steps[] = {list_places,
                                         compose_check_isolation,
                                         read_process,
                                         name_built_image,
                                         read_environment,
                                         read_health,
                                         read_dependencies,
                                         read_restart,
                                         read_restart_policy,
                                         read_hooks,
                                         compose_read_extension,
                                         read_names,
                                         read_labels,
                                         compose_read_replicas,
                                         compose_read_memory,
                                         compose_read_ulimits,
                                         compose_read_networks,
                                         compose_read_hosts,
                                         compose_read_mounts};
    compose_check_keys(service->reader, service->node, service->entry->key, "service");
    (void)compose_host_name(service->reader, service->entry->line, service->entry->key);
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        compose_try(steps[i], service);
    }
}
