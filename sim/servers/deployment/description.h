/* A deployment, whether it comes from a Compose file or from a manifest: what the file says about each container,
 * before its image supplies the defaults.
 *
 * The readers write JSON, because scenarios receive the deployment in that form and a campaign's identity is its hash.
 * description.c is the only C that reads it. What only the model in Lua needs, such as a probe's period, is not here.
 *
 * A text that is not given is NULL. A list of texts ends with NULL, and a list of pairs with a NULL name. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEPLOYMENT_DESCRIPTION_H
#define SIM_SERVERS_DEPLOYMENT_DESCRIPTION_H

#include "sim/servers/deployment/compose/compose.h"

#include <stdint.h>

/* Where something is written. */
struct deployment_place {
    const char *file; /* Relative to the first file's folder; NULL for that file. */
    uint32_t line;
    const char *name;                      /* If it is a field. */
    const struct deployment_place *fields; /* Those that the file spells out, up to a NULL name; or NULL. */
};

struct deployment_pair {
    const char *name;
    const char *value;
};

struct deployment_ownership {
    bool has_owner;
    bool has_mode;
    uint32_t user;
    uint32_t group;
    uint32_t mode;
};

enum deployment_mount_type { DEPLOYMENT_VOLUME, DEPLOYMENT_BIND, DEPLOYMENT_TMPFS };

struct deployment_mount {
    struct deployment_place place;
    enum deployment_mount_type type;
    const char *source; /* Absolute for a bind, and NULL for an anonymous volume. */
    const char *target;
    bool is_read_only;
    bool starts_empty;
    struct deployment_ownership root;

    /* In a pod. */
    struct deployment_place volume;
    const char *sub_path;
    uint64_t size_bytes; /* Or 0. */
    bool ends_with_pod;
    bool is_memory; /* A power loss empties it. */
};

/* A file that the host does not have. */
struct deployment_file {
    const char *target;
    const char *bytes; /* A zero follows them. */
    size_t size;
    bool is_text; /* It may then contain the marks of kubernetes.h. */
    struct deployment_ownership ownership;
};

struct deployment_network {
    const char *key;
    const char *name;
    const char *const *aliases;
    uint32_t address; /* Or 0, if the simulation chooses. */
    uint8_t prefix;   /* Or 0, without a subnet. */
    bool has_names;   /* Docker's default bridge has none. */
};

/* UINT64_MAX is unlimited. */
struct deployment_ulimit {
    uint32_t resource;
    uint64_t soft;
    uint64_t hard;
};

enum deployment_condition { DEPLOYMENT_STARTED, DEPLOYMENT_HEALTHY, DEPLOYMENT_COMPLETED };

struct deployment_dependency {
    const char *container;
    enum deployment_condition condition;
};

/* Zero is unset. */
struct deployment_health {
    const char *const *test; /* As in an image's configuration; NULL if the image decides. */
    double interval_s;
    double timeout_s;
    double start_period_s;
    double start_interval_s;
    double retries;
};

/* From x-faultline.exits. */
struct deployment_exits {
    const char *final;
    bool is_stop_status[UINT8_MAX + 1];
    const char *const *after_disk_error; /* Each is NULL without messages. */
    const char *const *after_bad_data;
    const char *const *after_lost_data;
};

enum deployment_action_kind { DEPLOYMENT_EXEC, DEPLOYMENT_HTTP, DEPLOYMENT_TCP, DEPLOYMENT_SLEEP };

/* A probe or a hook. */
struct deployment_action {
    struct deployment_place place;
    const char *name; /* startup, readiness, liveness, post_start or pre_stop */
    bool is_hook;
    enum deployment_action_kind kind;
    const char *const *command;
    const char *user;
    const char *host;
    uint16_t port;
    const char *path;
    bool is_secure;
    const struct deployment_pair *headers;
};

struct deployment_port {
    struct deployment_place place;
    const char *name;
    const char *protocol;
    uint16_t port;
    uint16_t target; /* If it has a name, only an endpoint has its number. */
    const char *target_name;
    bool may_reach_sidecar; /* Of an endpoint. */
};

struct deployment_service {
    struct deployment_place place;
    const char *name;
    const char *space;
    uint32_t address; /* 0 if it is headless, or has an external name. */
    const char *external_name;
    bool is_api; /* That of the API server, which every cluster has. */
    bool has_affinity;
    bool may_have_endpoints; /* On a real cluster, even if it selects no pod here. */
    const struct deployment_port *ports;
    uint32_t port_count;
};

struct deployment_allowance {
    int peer;             /* The slot of a pod, or one of the two that kubernetes.h defines. */
    const char *protocol; /* NULL for all. */
    uint16_t first_port;
    uint16_t last_port;
};

/* What all NetworkPolicies allow one pod in one direction. */
struct deployment_filter {
    struct deployment_place place;
    const char *policy; /* The name of one; NULL if none isolates the pod. */
    const struct deployment_allowance *allowances;
    uint32_t allowance_count;
};

/* A Service, as it applies to one pod that it selects. */
struct deployment_endpoint {
    const struct deployment_service *service;
    bool is_governing; /* It is the StatefulSet's serviceName, under which the pod has a name. */
    const struct deployment_port *ports;
    uint32_t port_count;
};

struct deployment_pod {
    const char *space;     /* Its namespace. */
    const char *subdomain; /* Or "". */
    const char *const *searches;
    uint32_t ndots;
    const struct deployment_container *inits;
    uint32_t init_count;
    const struct deployment_endpoint *endpoints;
    uint32_t endpoint_count;
    struct deployment_filter ingress;
    struct deployment_filter egress;
    bool has_sidecars;
    bool has_fs_group;
    uint32_t fs_group;
    bool trusts_volume_root; /* Its fsGroupChangePolicy is OnRootMismatch. */
};

enum deployment_restart { DEPLOYMENT_NEVER, DEPLOYMENT_ALWAYS, DEPLOYMENT_ON_FAILURE };
enum deployment_role { DEPLOYMENT_UNDECLARED, DEPLOYMENT_MEMBER, DEPLOYMENT_APPLICATION };

struct deployment_container {
    struct deployment_place place;
    struct deployment_place settings; /* Its fields are the flags, without dashes, and the variables. */
    const char *name;                 /* In a manifest, the pod's. */
    const char *name_in_pod;          /* NULL in a Compose file. */
    const char *set;                  /* The service or StatefulSet of which it is a replica. */
    const char *image;
    const struct deployment_pod *pod; /* Only of a pod's main container. */

    /* Its process. */
    const char *const *entrypoint; /* Each of these two is NULL if the image decides. */
    const char *const *command;
    const struct deployment_pair *environment;
    const char *directory;
    const char *user;
    const char *const *groups;
    bool has_group; /* It replaces that of the image's user. */
    uint32_t group;
    bool must_not_be_root;
    bool protects_first_process; /* From signals that it does not handle. */

    /* Its limits; 0 is none. */
    uint64_t memory_bytes;
    uint32_t cpu_thousandths; /* Of a processor. */
    const struct deployment_ulimit *ulimits;
    uint32_t ulimit_count;

    /* Its files. */
    bool is_read_only;
    const struct deployment_mount *mounts;
    uint32_t mount_count;
    const struct deployment_file *files;
    uint32_t file_count;

    /* Its network. */
    const char *host_name;
    const char *generated_name;          /* PROJECT-SERVICE-REPLICA, unless it has a container_name. */
    const char *const *names;            /* Further ones, on all its networks. */
    const char *const *hosts;            /* Lines for /etc/hosts. */
    const struct deployment_pair *links; /* The alias under which it knows each service. */
    const struct deployment_network *networks;
    uint32_t network_count;

    /* Its supervision. */
    const struct deployment_dependency *dependencies;
    uint32_t dependency_count;
    const struct deployment_action *actions;
    uint32_t action_count;
    struct deployment_health health;
    enum deployment_restart restart;
    uint32_t restart_limit; /* Or 0. */
    const char *stop_signal;
    double grace_period_s;

    /* From x-faultline. */
    enum deployment_role role;
    const struct deployment_pair *client;
    struct deployment_exits exits;
};

struct deployment {
    const struct deployment_container *containers; /* In the file's order, without init containers. */
    uint32_t count;
    const char *domain; /* Only a manifest has one, and Services. */
    const struct deployment_service *services;
    uint32_t service_count;
    const char *const *notes; /* What its user should know. */
    json_t *json;             /* As the reader gave it. It owns the texts, so it must not change. */
    void **blocks;
    uint32_t block_count;
    uint32_t block_capacity;
};

/* Reads either kind of file; see compose_read and kubernetes_read. Release the result even after a failure. */
bool deployment_read(struct deployment *deployment, const struct compose_options *options, const char *server,
                     char error[COMPOSE_ERROR_MAX]);
void deployment_release(struct deployment *deployment);

/* Each returns NULL if nothing has the name, which may be NULL for the first. */
const struct deployment_place *deployment_field(const struct deployment_place *place, const char *name);
const char *deployment_value(const struct deployment_pair *pairs, const char *name);
const struct deployment_action *deployment_action(const struct deployment_container *container,
                                                  const char *name);

#endif
