/* The services of a Kubernetes manifest: the server target's side of sim/world/programs/pods.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_SERVICES_PODS_H
#define SIM_SERVER_SERVICES_PODS_H

#include "sim/servers/deployment/description.h"
#include "sim/servers/server/state.h"
#include "sim/world/programs/pods.h"

struct server_service;

enum { POD_COMMANDS_MAX = 16 };

struct pod_denial {
    const struct deployment_filter *filter;  /* NULL if there is none. */
    const struct deployment_container *peer; /* NULL for the name server. */
    const char *protocol;
    uint16_t port;
};

/* What the network has refused a pod since it was last ready. */
struct pod_trouble {
    json_t *unknown_names; /* As keys; or NULL. */
    uint64_t sought;       /* As in sim_pod_evidence. */
    struct pod_denial denial;
    const struct deployment_service *dead_service;
    uint16_t dead_port;
    bool has_called_api;
};

struct pod_output {
    const struct server_service *container;
    char line[SERVER_LINE_MAX];
    uint64_t time_ns;
    bool is_error;
};

struct pod_command {
    uint64_t hash;
    char text[SIM_POD_TEXT_MAX];
    bool is_of_entry; /* And not of a probe or a hook. */
    bool is_delayed;
    uint32_t count;
    uint32_t busy_count;
    uint64_t busy_since_ns;
    uint64_t last_ns;
};

struct pod_loops {
    struct pod_command commands[POD_COMMANDS_MAX]; /* Of the present container. */
    struct pod_command busy; /* The entry script's last delayed one, since the pod was ready. */
    uint64_t delayed_hash;
    uint64_t delayed_until_ns;
};

/* One machine's use of one Service. */
struct service_caller {
    sim_machine_number machine;
    const struct deployment_service *service;
    uint32_t draw_count;
    uint32_t last_address;
    bool is_own_client;  /* One of Faultline's, whose only endpoint is this Service. */
    uint64_t connection; /* Its latest. */
};

/* What changes during a run. */
struct service_pod {
    const struct server_service *container; /* The present or last one; NULL before the first. */
    uint32_t completed_count;               /* Of its init containers. */
    uint32_t generation;                    /* How many pods have ended on this machine. */
    bool is_new;                            /* The volumes of the last pod are still to be discarded. */
    bool has_lost_memory;                   /* Likewise those in memory. */
    bool is_released;                       /* It is down or stopping, but not because of the scenario. */
    bool has_run_pre_stop;                  /* On this machine, in any pod. */
    bool was_removed;                       /* From the cluster, after such a hook. */
    bool has_address;
    uint32_t published_address;
    uint64_t endpoints; /* As in sim_pod_host.publish. */
    bool is_draining;   /* Likewise. */
    uint64_t withheld;  /* As in sim_pod_view. */
    struct pod_trouble trouble;
    struct pod_output output;
    struct pod_loops loops;
};

/* pods.c */

const struct sim_pod_host *server_pod_host(const struct sim_target *target);
/* NULL unless the machine is a pod. */
struct service_pod *server_pod_of(const struct sim_machine *machine);
/* These two are for a machine that is known to be one. The slot is that of its container in the deployment. */
struct service_pod *pod_of(const struct sim_machine *machine);
uint32_t pod_slot(const struct sim_machine *machine);
const struct deployment *pod_deployment(const struct sim_world *world);
/* Discards the last container, and chooses the next. Returns false after setting `error`. */
bool service_pod_prepare(struct server_node *node, struct linux_error *error);
/* Writes /etc/hosts or /etc/resolv.conf. */
void service_pod_write_names(const struct server_node *node, struct base_buffer *hosts,
                             struct base_buffer *resolver);
/* Returns the text with the values of the present pod, for free(). */
char *service_pod_expand(const struct server_node *node, const char *text);
bool server_pod_is_initialising(const struct server_node *node);
/* If an init container has just succeeded, starts the next container and returns true. */
bool server_pod_continue(struct server_node *node);
void server_pod_changed(const struct server_node *node, enum sim_change change);

/* causes.c. The first three accept any machine. */

/* A line of its container, with values hidden. */
void server_pod_see_output(const struct server_node *node, const char *line);
void pod_see_unknown_name(const struct sim_machine *asker, const char *name);
void pod_see_call(const struct sim_machine *caller, const struct deployment_service *service, uint16_t port);
void pod_last_output(const struct sim_machine *machine, char out[SIM_POD_TEXT_MAX]);
void pod_forget_trouble(struct service_pod *pod);
void pod_collect_evidence(struct sim_world *world, sim_machine_number number, struct sim_pod_evidence *out);

/* loops.c */

/* For any machine. */
void server_pod_see_execution(struct server_node *node, const struct linux_execution *execution);
void pod_forget_loops(const struct server_node *node);
/* Sets `command` of sim_pod_evidence, and returns `repeat_count`. */
uint32_t pod_describe_activity(const struct server_node *node, char out[SIM_POD_TEXT_MAX]);

/* storage.c */

void pod_note_volumes(const struct sim_machine *machine);

/* probes.c */

bool service_pod_act(struct sim_world *world, const struct sim_pod_action *action);
/* At the end of the run. No callback is called. */
void server_pod_end_actions(const struct server_node *node);

#endif
