/* The services of a Kubernetes manifest: the server target's side of sim/world/pods.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_SERVICES_PODS_H
#define SIM_SERVER_SERVICES_PODS_H

#include "sim/server/state.h"
#include "sim/world/pods.h"

struct server_service;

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
    uint64_t withheld;  /* As in sim_pod_view. */
};

/* pods.c */

const struct sim_pod_host *server_pod_host(const struct sim_target *target);
/* NULL unless the machine is a pod. */
struct service_pod *server_pod_of(const struct sim_machine *machine);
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

/* dns.c */

/* Answers a question about the cluster's domain, or about a pod's address. Returns false if it has no answer.
 * `owner` receives the machine, if the answer has only one. */
bool server_pods_look_up(const struct server_node *asker, struct linux_lookup *lookup,
                         const struct sim_machine **owner);
void service_free_names(struct server_services *services);

/* probes.c */

bool service_pod_act(struct sim_world *world, const struct sim_pod_action *action);
/* At the end of the run. No callback is called. */
void server_pod_end_actions(const struct server_node *node);

#endif
