/* A service's replicas and limits, and what it asks of the container engine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/resource.h>

/* Docker's notation, as in "1.5g" or "512MiB". All units are powers of 1024, and 0 or -1 means no limit. */
static json_int_t read_bytes(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    static const char units[] = "kmgt";
    const char *text = compose_scalar(reader, node, key);
    if (compose_is_among(text, "0 -1")) {
        return 0;
    }
    char *end;
    double bytes = strtod(text, &end);
    end += *end == ' ';
    const char *unit = *end != '\0' ? strchr(units, tolower((unsigned char)*end)) : NULL;
    if (unit) {
        bytes *= (double)(UINT64_C(1024) << 10 * (unit - units));
        end += 1 + (tolower((unsigned char)end[1]) == 'i');
    }
    end += tolower((unsigned char)*end) == 'b';
    if (!isdigit((unsigned char)text[0]) || *end != '\0' || (bytes > 0 && bytes < 6 * 0x1p20) ||
        bytes > 0x1p40) {
        compose_fail(reader, node->line, "%s: found \"%.60s\", expected a size from 6m to 1t", key, text);
    }
    return (json_int_t)bytes;
}

static json_int_t read_count(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    return json_integer_value(compose_count(reader, node->line, compose_scalar(reader, node, key), key));
}

/* In thousandths of a processor; 0 means no limit. */
static json_int_t read_cpus(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    const char *text = compose_scalar(reader, node, key);
    char *end;
    double count = strtod(text, &end);
    if (*end != '\0' || !(count >= 0 && count <= 1e6)) {
        compose_fail(reader, node->line, "%s: found \"%.60s\", expected a number such as 0.5", key, text);
    }
    return (json_int_t)(count * 1000 + 0.5);
}

/* Sets `key` from the key of that name under `deploy`, or from its older form in the service itself. */
static void read_either(const struct compose_service *service, const struct yaml_node *section,
                        const char *key, const char *older_key,
                        json_int_t (*read)(struct compose_reader *, const struct yaml_node *, const char *))
{
    const struct yaml_node *newer = yaml_get(section, key);
    const struct yaml_node *older = yaml_get(service->node, older_key);
    if (!newer && !older) {
        return;
    }
    json_int_t value = newer ? read(service->reader, newer, key) : read(service->reader, older, older_key);
    if (older && read(service->reader, older, older_key) != value) {
        compose_fail(service->reader, older->line, "%s: differs from %s under deploy", older_key, key);
    }
    (void)json_object_set_new(service->out, key, json_integer(value));
}

int compose_replica_count(const struct compose_service *service)
{
    const json_t *count = json_object_get(service->out, "replicas");
    return count ? (int)json_integer_value(count) : 1;
}

void compose_read_replicas(const struct compose_service *service)
{
    read_either(service, compose_section(service->reader, service->node, "deploy"), "replicas", "scale",
                read_count);
    const struct yaml_node *name = yaml_get(service->node, "container_name");
    if (name && compose_replica_count(service) > 1) {
        compose_fail(service->reader, name->line, "container_name: replicas cannot share a name");
    }
}

void compose_read_memory(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *resources =
        compose_section(reader, yaml_get(service->node, "deploy"), "resources");
    (void)compose_section(reader, resources, "reservations");
    read_either(service, compose_section(reader, resources, "limits"), "memory", "mem_limit", read_bytes);
    read_either(service, yaml_get(resources, "limits"), "cpus", "cpus", read_cpus);
}

static json_int_t read_limit(struct compose_reader *reader, const struct yaml_item *item, const char *side)
{
    const struct yaml_node *node = item->value;
    if (node->kind == YAML_MAP) {
        compose_check_keys(reader, node, item->key, "ulimit");
        node = yaml_get(node, side);
    }
    const char *text = node ? compose_scalar(reader, node, item->key) : "";
    char *end;
    errno = 0;
    json_int_t limit = strtoll(text, &end, 10);
    if (end == text || *end != '\0' || errno != 0 || limit < -1) {
        compose_fail(reader, item->line, "%s: found \"%.60s\", expected a number or -1 as the %s limit",
                     item->key, text, side);
    }
    return limit;
}

void compose_read_ulimits(const struct compose_service *service)
{
    static const char *const names[] = {
        [RLIMIT_AS] = "as",           [RLIMIT_CORE] = "core",         [RLIMIT_CPU] = "cpu",
        [RLIMIT_DATA] = "data",       [RLIMIT_FSIZE] = "fsize",       [RLIMIT_LOCKS] = "locks",
        [RLIMIT_MEMLOCK] = "memlock", [RLIMIT_MSGQUEUE] = "msgqueue", [RLIMIT_NICE] = "nice",
        [RLIMIT_NOFILE] = "nofile",   [RLIMIT_NPROC] = "nproc",       [RLIMIT_RSS] = "rss",
        [RLIMIT_RTPRIO] = "rtprio",   [RLIMIT_RTTIME] = "rttime",     [RLIMIT_SIGPENDING] = "sigpending",
        [RLIMIT_STACK] = "stack"};
    enum { NAME_COUNT = sizeof names / sizeof names[0] };
    struct compose_reader *reader = service->reader;
    json_t *list = compose_new_list(service, "ulimits");
    for (const struct yaml_item *item =
             compose_items(reader, yaml_get(service->node, "ulimits"), YAML_MAP, "ulimits");
         item; item = item->next) {
        int resource = 0;
        while (resource < NAME_COUNT && strcmp(names[resource], item->key) != 0) {
            resource++;
        }
        if (resource == NAME_COUNT) {
            compose_fail(reader, item->line, "ulimits: found \"%.60s\", expected a limit such as nofile",
                         item->key);
        }
        json_int_t soft = read_limit(reader, item, "soft");
        json_int_t hard = read_limit(reader, item, "hard");
        if ((uint64_t)soft > (uint64_t)hard) {
            compose_fail(reader, item->line, "%s: the soft limit exceeds the hard one", item->key);
        }
        if (soft != -1 && !compose_is_among(item->key, "nofile fsize core")) {
            compose_note(reader, item->line, "ulimits that programs see, but that are not enforced",
                         item->key);
        }
        (void)json_array_append_new(list, json_pack("{s:i, s:I, s:I}", "resource", resource, "soft", soft,
                                                    "hard", hard));
    }
}

void compose_check_isolation(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    for (const struct yaml_item *item = service->node->items; item; item = item->next) {
        if (!compose_is_among(item->key, "ipc pid runtime") || item->value->kind == YAML_NULL) {
            continue;
        }
        const char *value = compose_text(reader, item->value, item->key);
        if (strchr(value, ':')) {
            compose_refuse(reader, item->line, "%s: \"%.60s\" is not supported; services share no namespace",
                           item->key, value);
        } else if (strstr(value, "wasm") || strstr(value, "nvidia")) {
            compose_refuse(reader, item->line,
                           "%s: \"%.60s\" is not supported; only ordinary Linux containers run", item->key,
                           value);
        } else {
            compose_note(reader, item->line, "ignored, as each service has its own kernel", item->key);
        }
    }
}
