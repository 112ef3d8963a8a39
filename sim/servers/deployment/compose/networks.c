/* The networks that a service joins, and its names and addresses there.
 *
 * A network with a subnet gives each service an address. Fixed ones are reserved first, and the others follow the
 * gateway in the file's order. On any other network, the simulation chooses. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <arpa/inet.h>

struct subnet {
    uint32_t first;
    uint32_t last;
    int prefix;
};

static uint32_t parse_address(struct compose_reader *reader, uint32_t line, const char *text, const char *key)
{
    struct in_addr parsed = {0};
    bool is_valid = inet_pton(AF_INET, text, &parsed) == 1;
    uint32_t address = ntohl(parsed.s_addr);
    if (!is_valid || address >> 24 == 0 || address >> 24 == IN_LOOPBACKNET ||
        address >= INADDR_UNSPEC_GROUP) {
        compose_fail(reader, line, "%s: found \"%.60s\", expected an address such as 10.20.0.2", key, text);
    }
    return address;
}

static struct subnet read_subnet(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    char *text = compose_format(reader, "%s", compose_text(reader, node, key));
    const char *bits = compose_split(text, '/');
    int prefix = bits ? (int)json_integer_value(compose_count(reader, node->line, bits, key)) : 0;
    if (prefix < 8 || prefix > 32) {
        compose_fail(reader, node->line, "%s: expected a range such as 172.28.0.0/16, with 8 to 32 bits",
                     key);
    }
    uint32_t mask = UINT32_MAX << (32 - prefix);
    uint32_t address = parse_address(reader, node->line, text, key);
    return (struct subnet){address & mask, address | ~mask, prefix};
}

/* The network's first pool of IPv4 addresses that has `address`, or its very first if that is 0. */
static const struct yaml_node *find_pool(struct compose_reader *reader, const struct yaml_node *network,
                                         uint32_t address)
{
    const struct yaml_node *pools = yaml_get(compose_section(reader, network, "ipam"), "config");
    for (const struct yaml_item *item = compose_items(reader, pools, YAML_LIST, "config"); item;
         item = item->next) {
        const struct yaml_node *node = yaml_get(item->value, "subnet");
        compose_check_keys(reader, item->value, "config", "pool");
        if (node && !strchr(compose_text(reader, node, "subnet"), ':')) {
            struct subnet subnet = read_subnet(reader, node, "subnet");
            if (address == 0 || (address > subnet.first && address < subnet.last)) {
                return item->value;
            }
        }
    }
    return NULL;
}

static void set_address(struct compose_reader *reader, json_t *attachment, const struct yaml_node *pool,
                        uint32_t address)
{
    const struct yaml_node *subnet = yaml_get(pool, "subnet");
    (void)json_object_set_new(attachment, "address", json_integer(address));
    if (subnet) {
        (void)json_object_set_new(attachment, "prefix",
                                  json_integer(read_subnet(reader, subnet, "subnet").prefix));
    }
}

/* Returns who has the address already, or NULL. */
static const char *reserve(struct compose_reader *reader, uint32_t address, const char *owner)
{
    const char *key = compose_format(reader, "%u", address);
    const char *earlier = json_string_value(json_object_get(reader->addresses, key));
    if (!earlier) {
        (void)json_object_set_new(reader->addresses, key, json_string(owner));
    }
    return earlier;
}

static void read_fixed_address(const struct compose_service *service, const struct yaml_node *network,
                               const struct yaml_node *node, json_t *attachment)
{
    struct compose_reader *reader = service->reader;
    uint32_t address =
        parse_address(reader, node->line, compose_text(reader, node, "ipv4_address"), "ipv4_address");
    const struct yaml_node *pool = find_pool(reader, network, address);
    const char *other = reserve(reader, address, service->entry->key);
    if (other) {
        compose_fail(reader, node->line, "%s and %s have the same ipv4_address", other, service->entry->key);
    }
    if (json_integer_value(json_object_get(service->out, "replicas")) > 1) {
        compose_fail(reader, node->line, "ipv4_address: replicas cannot share an address");
    }
    if (!pool && find_pool(reader, network, 0)) {
        compose_fail(reader, node->line, "ipv4_address: lies outside the network's subnet");
    }
    set_address(reader, attachment, pool, address);
}

static void join(const struct compose_service *service, const char *key, const struct yaml_node *settings,
                 uint32_t line)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *network = yaml_get(yaml_get(service->top, "networks"), key);
    if (strcmp(key, "default") != 0) {
        (void)compose_find_declared(reader, service->top, "networks", key, line);
    }
    compose_check_keys(reader, network, key, "network");
    compose_check_keys(reader, settings, "networks", "attachment");
    json_t *aliases = compose_texts(reader, yaml_get(settings, "aliases"), "aliases");
    for (size_t i = 0; i < json_array_size(aliases); i++) {
        (void)compose_host_name(reader, line, json_string_value(json_array_get(aliases, i)));
    }
    const char *name = compose_declared_name(reader, network, key);
    json_t *attachment = json_pack("{s:O, s:s*, s:O}", "key", compose_string(reader, line, key), "name", name,
                                   "aliases", aliases);
    (void)json_array_append_new(json_object_get(service->out, "networks"), attachment);
    const struct yaml_node *address = yaml_get(settings, "ipv4_address");
    if (address && compose_text(reader, address, "ipv4_address")[0] != '\0') {
        read_fixed_address(service, network, address, attachment);
    }
}

static void read_mode(const struct compose_service *service, const struct yaml_node *node)
{
    struct compose_reader *reader = service->reader;
    const char *mode = compose_text(reader, node, "network_mode");
    const struct yaml_item *first =
        compose_items(reader, yaml_get(service->top, "services"), YAML_MAP, "services");
    bool is_alone =
        first && !first->next && json_integer_value(json_object_get(service->out, "replicas")) <= 1;
    if (compose_is_among(mode, "bridge default") || (strcmp(mode, "host") == 0 && is_alone)) {
        (void)json_array_append_new(json_object_get(service->out, "networks"),
                                    json_pack("{s:s, s:s, s:b}", "key", "", "name", "bridge", "has_no_names",
                                              true));
    } else if (strcmp(mode, "none") != 0) {
        compose_fail(
            reader, node->line,
            "network_mode: \"%.60s\" is not supported; services cannot share localhost, so use a network",
            mode);
    }
}

void compose_read_networks(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *mode = yaml_get(service->node, "network_mode");
    const struct yaml_node *networks = yaml_get(service->node, "networks");
    enum yaml_kind kind = networks && networks->kind == YAML_LIST ? YAML_LIST : YAML_MAP;
    const struct yaml_item *item = compose_items(reader, networks, kind, "networks");
    const json_t *list = compose_new_list(service, "networks");
    if (mode && compose_text(reader, mode, "network_mode")[0] != '\0') {
        if (item) {
            compose_fail(reader, mode->line, "network_mode: cannot be combined with networks");
        }
        read_mode(service, mode);
    } else if (!item) {
        join(service, "default", NULL, service->entry->line);
    }
    for (; item; item = item->next) {
        if (json_array_size(list) == COMPOSE_NETWORKS_MAX) {
            compose_fail(reader, item->line, "networks: found more than %d, which is the limit",
                         COMPOSE_NETWORKS_MAX);
        }
        if (item->key) {
            join(service, item->key, item->value, item->line);
        } else {
            join(service, compose_text(reader, item->value, "networks"), NULL, item->line);
        }
    }
}

static uint32_t allocate(struct compose_reader *reader, const struct yaml_node *pool)
{
    const struct yaml_node *narrower = yaml_get(pool, "ip_range");
    const char *gateway = compose_text_at(reader, pool, "gateway");
    struct subnet subnet = read_subnet(reader, yaml_get(pool, "subnet"), "subnet");
    struct subnet range = narrower ? read_subnet(reader, narrower, "ip_range") : subnet;
    uint32_t address = range.first > subnet.first ? range.first : subnet.first + 1;
    (void)reserve(reader, gateway ? parse_address(reader, pool->line, gateway, "gateway") : address,
                  "gateway");
    for (const struct yaml_item *item =
             compose_items(reader, yaml_get(pool, "aux_addresses"), YAML_MAP, "aux_addresses");
         item; item = item->next) {
        (void)reserve(reader,
                      parse_address(reader, item->line, compose_text(reader, item->value, item->key),
                                    "aux_addresses"),
                      item->key);
    }
    for (; address <= range.last && address < subnet.last; address++) {
        if (!reserve(reader, address, "a service")) {
            return address;
        }
    }
    compose_fail(reader, pool->line, "subnet: has too few addresses for its services");
}

void compose_assign_addresses(const struct compose_service *service)
{
    const json_t *list = json_object_get(service->out, "networks");
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *attachment = json_array_get(list, i);
        const char *key = json_string_value(json_object_get(attachment, "key"));
        const struct yaml_node *pool =
            find_pool(service->reader, yaml_get(yaml_get(service->top, "networks"), key), 0);
        if (pool && !json_object_get(attachment, "address")) {
            set_address(service->reader, attachment, pool, allocate(service->reader, pool));
        }
    }
}

static const char *read_host_address(struct compose_reader *reader, uint32_t line, const char *text)
{
    text += text[0] == '[';
    const char *address = compose_format(reader, "%.*s", (int)strcspn(text, "]"), text);
    if (strcmp(address, "host-gateway") == 0) {
        compose_note(reader, line, COMPOSE_NO_HOST, "host-gateway");
        return "172.17.0.1";
    }
    struct in6_addr parsed;
    if (inet_pton(strchr(address, ':') ? AF_INET6 : AF_INET, address, &parsed) != 1) {
        compose_fail(reader, line, "extra_hosts: found \"%.60s\", expected an IP address", address);
    }
    return address;
}

void compose_read_hosts(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *node = compose_hosts_as_list(reader, yaml_get(service->node, "extra_hosts"));
    json_t *lines = compose_new_list(service, "hosts");
    for (const struct yaml_item *item = compose_items(reader, node, YAML_LIST, "extra_hosts"); item;
         item = item->next) {
        char *rest = compose_format(reader, "%s", compose_text(reader, item->value, "extra_hosts"));
        const char *name = json_string_value(compose_host_name(reader, item->line, strsep(&rest, ":=")));
        do {
            const char *address = read_host_address(reader, item->line, rest ? strsep(&rest, ",") : "");
            (void)json_array_append_new(lines, json_sprintf("%s %s", address, name));
        } while (rest);
    }
}
