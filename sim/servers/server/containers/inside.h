/* What the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_SERVICES_INSIDE_H
#define SIM_SERVER_SERVICES_INSIDE_H

#include "sim/check/evidence.h"
#include "sim/servers/deployment/description.h"
#include "sim/servers/image/catalog.h"
#include "sim/servers/linux/container.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/kubernetes/pods.h"
#include "sim/world/programs/application.h"

#define SERVICE_TEMPLATES "/opt/antithesis/test/v1"
#define SERVICE_STOP_FAULTS "/dev/antithesis/stop_faults"

/* The build embeds stop_faults.c as a static program. */
extern const unsigned char server_stop_faults[];
extern const size_t server_stop_faults_size;

struct service_mount {
    struct linux_container_mount settings; /* Without its share, which belongs to a run. */
    uint32_t share_slot;
    struct deployment_mount source;
    bool is_derived;    /* From another service's bind. */
    const char *volume; /* In a pod, the kept name of the whole volume. */
};

/* A container, with what its image adds. Outlives runs. Its strings belong to `spec` or the image. */
struct server_service {
    const struct deployment_container *spec;
    json_t *
        exported; /* What scenarios get, with `health`, `commands` and `is_member`. NULL for an init container. */
    const char *name;
    const struct image_details *image;
    struct sim_app_options options;
    struct server_arguments arguments;
    struct server_arguments environment;
    struct server_arguments health; /* Empty without a health check. */
    double health_timeout_s;
    const char *directory;
    struct linux_user user;
    uint32_t address;              /* The first that its networks give, or 0. */
    struct server_arguments names; /* Its host names, on any network. */
    int stop_signal;
    struct service_mount *mounts; /* Outer ones first. */
    uint32_t mount_count;
    uint32_t mount_capacity;
    struct server_arguments mount_texts; /* Owns the kept names and links. */
    const struct deployment_pod *pod;    /* That of `spec`. */
    struct server_service *inits;
    uint32_t init_count;
};

struct server_project {
    char *path;        /* Of the first file. */
    const char *paths; /* With its override files, as in compose_options. */
    struct deployment deployment;
    json_t *exported; /* That of each service. */
    struct server_arguments notes;
    struct server_service services[SIM_APPS_MAX];
    struct image_details images[SIM_APPS_MAX];
    uint32_t image_count;
    uint32_t count;
    struct server_service *inits; /* The init containers of all pods. */
    uint32_t init_count;
    uint32_t share_count;
    char *description;
};

/* In server_run. */
struct server_services {
    struct sim_services_view view;
    struct linux_share *shares[LINUX_SHARE_COUNT_MAX];
    uint32_t failure_counts[SIM_APPS_MAX]; /* By service. */
    struct service_command *commands;      /* Those that run. */
    json_t *reached;                       /* The tallies that this run has counted. */

    /* With a manifest. */
    struct service_pod *pods;       /* By service. */
    struct service_action *actions; /* The probes and hooks that run. */
    struct service_answer *answers; /* The name server's cache, */
    uint64_t cache_ns;              /* and how long it keeps one. */
    struct service_srv_list *srv_list;
    struct service_caller *callers;
    uint32_t caller_count;
    uint32_t caller_capacity;
    json_t *udp_flows; /* As keys: those whose replies NetworkPolicies admit. */
    bool is_supervised;
};

/* The services, and then the init containers; NULL after the last. */
static inline struct server_service *service_container_at(struct server_project *project, uint32_t slot)
{
    if (slot < project->count) {
        return &project->services[slot];
    }
    return slot - project->count < project->init_count ? &project->inits[slot - project->count] : NULL;
}

static inline const char *service_text(const json_t *object, const char *key)
{
    return json_string_value(json_object_get(object, key));
}

/* 0 if it is absent. */
static inline uint32_t service_number(const json_t *object, const char *key)
{
    return (uint32_t)json_integer_value(json_object_get(object, key));
}

/* project.c: sets "FILE:LINE: SERVICE: cause" and returns false. */
bool service_fail(const struct server_project *project, const struct server_service *service,
                  const struct deployment_place *place, char error[SERVER_ERROR_MAX], const char *format, ...)
    __attribute__((format(printf, 5, 6)));

enum { SERVICE_PLACE_MAX = 512 };

/* project.c: sets "FILE:LINE" of the service's key, or of the service if the key is NULL or missing. */
void service_place(const struct server_project *project, const struct server_service *service,
                   const char *key, char out[SERVICE_PLACE_MAX]);
/* The same for a node's service, without the file's folder, which would make a finding depend on where the command
 * runs. The result points into `buffer`. */
const char *service_short_place(const struct server_node *node, const char *key,
                                char buffer[SERVICE_PLACE_MAX]);

/* Likewise for an object of a manifest, and one of its fields or NULL. */
const char *service_short_place_of(const struct server_node *node, const struct deployment_place *object,
                                   const char *field, char buffer[SERVICE_PLACE_MAX]);

/* networks.c */
bool service_plan_networks(struct server_project *project, char error[SERVER_ERROR_MAX]);
struct linux_addresses service_addresses(const struct sim_machine *machine,
                                         const struct server_service *service);

/* settings.c: combines a service's settings with its image's. */
bool service_resolve(const struct server_project *project, struct server_service *service,
                     char error[SERVER_ERROR_MAX]);

/* recovery.c */

/* Sets options.exits. `has_own_health` says whether the Compose file, and not just the image, gives a health check. */
void service_resolve_exits(const struct server_project *project, struct server_service *service,
                           bool has_own_health);
struct sim_service_life service_life(struct sim_world *world, sim_machine_number number);
/* Whether it is down because of the scenario, whatever status it has exited with. */
bool service_was_ended(const struct sim_machine *machine);
/* Whether it is paused or slow, or its disk has a fault. */
bool service_is_impaired(const struct sim_machine *machine);
bool service_has_lasting_fault(struct sim_world *world, char name[SIM_HINDRANCE_NAME_BYTES]);

/* volumes.c */

/* Decides which volumes are shared, and sets every service's mounts. */
bool service_plan_volumes(struct server_project *project, char error[SERVER_ERROR_MAX]);
/* Where the host has what the container first sees at `path`. Returns false if nothing is there. */
bool service_find_file(const struct server_service *service, const char *path, char out[SERVER_PATH_MAX]);

/* templates.c: sets each service's `commands`. */
bool service_find_commands(struct server_project *project, char error[SERVER_ERROR_MAX]);

/* container.c */
struct server_services *server_services_of(const struct sim_world *world);
void service_tally(struct sim_world *world, bool is_reached, enum check_evidence_kind kind,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));

/* commands.c */
void service_declare_commands(struct sim_world *world, const struct server_service *service);
const char *service_run_command(struct sim_world *world, const struct sim_service_command *command);
void service_kill_commands(struct sim_world *world);
void service_free_commands(struct server_services *services);

#endif
