/* Pods: the services of a Kubernetes manifest. The target runs their containers, and sim/script/kubernetes decides when.
 *
 * A machine stands for one ordinal of a StatefulSet, and for a node of its own. It is up while any container of its pod
 * runs. sim_member_start makes a new container: the first init container that has not succeeded, or else the main one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PODS_H
#define SIM_WORLD_PODS_H

#include "sim/world/fault_table.h"
#include "sim/world/services.h"

struct sim_pod_view {
    uint32_t incarnation;
    uint32_t init_container; /* The one that runs or is next, from 1; 0 for the main container. */
    uint64_t
        withheld; /* Bits of its Services under which another pod has looked it up while it was no endpoint. */
    bool has_lost_power;
    bool is_held;     /* The scenario has ended it, and has not restarted it. */
    bool is_leaving;  /* It has been asked to stop. */
    bool is_impaired; /* Its machine has a fault. */
    bool has_quorum;  /* It can reach a majority of the members' servers, counting its own. */
};

struct sim_pod_action {
    sim_machine_number machine;
    const char *name; /* That of a deployment_action. */
    uint64_t timeout_ns;
    /* `outcome` says in words what has happened, such as "HTTP 503". */
    void (*done)(void *context, bool has_passed, const char *outcome);
    void *context;
};

/* None of these counts as a fault. */
struct sim_pod_host {
    /* Until this call, and in the final checks, every pod is an endpoint of its Services, and no answer is cached. */
    void (*supervise)(struct sim_world *world, uint64_t cache_ns);
    struct sim_pod_view (*view)(struct sim_world *world, sim_machine_number pod);
    /* Send the stop signal and SIGKILL to a running container. */
    void (*stop)(struct sim_world *world, sim_machine_number pod);
    void (*kill)(struct sim_world *world, sim_machine_number pod);
    /* Ends is_held, and gives the node its power back. */
    void (*release)(struct sim_world *world, sim_machine_number pod);
    /* Ends a pod that is down. The next one has another address, and new emptyDir volumes. */
    void (*remove)(struct sim_world *world, sim_machine_number pod);
    /* `endpoints` has a bit for each of its Services that gives its present address. */
    void (*publish)(struct sim_world *world, sim_machine_number pod, bool has_address, uint64_t endpoints);
    /* Starts a probe or a hook of the main container, which must run. Returns false if its program is missing. */
    bool (*act)(struct sim_world *world, const struct sim_pod_action *action);
};

bool sim_is_pod(const struct sim_world *world, sim_machine_number number);
/* Records a fault that the model carries out, or a reaction of the kubelet. The next start ends it, at the latest. */
void sim_pod_begin_span(struct sim_world *world, sim_machine_number pod, enum sim_fault_kind kind,
                        const char *text);
/* How many faults the run has had, other than rollouts, evictions and requests to the cluster. */
uint64_t sim_count_unplanned_faults(const struct sim_world *world);
/* Depends only on the seed and its arguments. The scenario's own stream would shift when `shrink` removes a draw. */
uint32_t sim_pod_draw_ppm(const struct sim_world *world, sim_machine_number pod, uint64_t number);

#endif
