/* Chooses the driver for --server, and recognises the products that have a shipped one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/drivers.h"

#include "sim/servers/drivers/lua_driver.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/etcd.h"
#include "sim/servers/etcd/release.h"
#include "sim/servers/server/members/members.h"

#include <string.h>

static bool open_driver(struct server *server, char *error)
{
    const char *name = server->options.name;
    if (strcmp(name, etcd_driver.name) == 0 || etcd_is_release(name)) {
        return etcd_open(server, error);
    }
    return driver_open_file(server, error);
}

static const char *driver_for(struct server_node *node, const struct linux_execution *execution)
{
    static const char *const known[][2] = {{"redis-server", "redis"},
                                           {"valkey-server", "valkey"},
                                           {"nats-server", "nats"},
                                           {"postgres", "postgres"},
                                           {"mariadbd", "mariadb"}};
    const char *slash = strrchr(execution->arguments[0], '/');
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        if (strcmp(slash ? slash + 1 : execution->arguments[0], known[i][0]) == 0) {
            return known[i][1];
        }
    }
    for (const char *const *word = execution->arguments; *word; word++) {
        if (strcmp(*word, "org.apache.zookeeper.server.quorum.QuorumPeerMain") == 0) {
            return "zookeeper";
        }
    }
    struct server_settings settings;
    server_settings_init(&settings);
    return etcd_driver.recognise(NULL, node, execution, &settings) ? etcd_driver.name : NULL;
}

/* These servers accept a login that they do not need, so a variable without effect does no harm. */
static const char *password_variable(const char *product)
{
    static const char *const usual[][2] = {{"etcd", "ETCD_ROOT_PASSWORD"},
                                           {"redis", "REDIS_PASSWORD"},
                                           {"valkey", "VALKEY_PASSWORD"}};
    for (size_t i = 0; i < sizeof usual / sizeof usual[0]; i++) {
        if (strcmp(usual[i][0], product) == 0) {
            return usual[i][1];
        }
    }
    return NULL;
}

const struct server_products driver_products = {
    .open = open_driver,
    .configure = etcd_config_open,
    .is_release = etcd_is_release,
    .find_release = etcd_find_release,
    .driver_for = driver_for,
    .password_variable = password_variable,
};
