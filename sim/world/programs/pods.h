/* Pods: the services of a Kubernetes manifest. The target runs their containers, and sim/script/kubernetes decides when.
 *
 * A machine stands for one ordinal of a StatefulSet, and for a node of its own. It is up while any container of its pod
 * runs. sim_member_start makes a new container: the first init container that has not succeeded, or else the main one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_PODS_H
#define SIM_WORLD_PROGRAMS_PODS_H

#include "sim/world/faults/table.h"
#include "sim/world/programs/services.h"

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

enum { SIM_POD_TEXT_MAX = 320, SIM_POD_OBSTACLES_MAX = 8 };

/* A NetworkPolicy or a Service at which a pod's connection has ended. */
struct sim_pod_refusal {
    const char *name; /* NULL if there is none. */
    const char *file; /* NULL for the first. */
    uint32_t line;
    uint16_t port;
    const char *peer; /* Of a policy; NULL for the name server. */
    bool is_egress;
};

/* What the run has shown about a pod that is not ready. What it has not shown is NULL or empty. */
struct sim_pod_evidence {
    char output[SIM_POD_TEXT_MAX]; /* Its container's last line, or the error just before that. */
    const char *setting;           /* A flag or variable of the manifest that this error names, */
    uint32_t setting_line;
    const char *link;               /* and a Service's variable whose value it has. */
    char command[SIM_POD_TEXT_MAX]; /* The one that it repeats most, or else its youngest process. */
    uint32_t repeat_count;
    bool is_busy;             /* It ran without a pause, perhaps in an earlier container. */
    const char *unknown_name; /* One that it has looked up, and that no readiness would create. */
    uint64_t sought;          /* Bits of the pods that it has asked for while they did not exist. */
    struct sim_pod_refusal policy;
    struct sim_pod_refusal service;
    bool has_called_api;
    bool lacks_login; /* Its server listens, but has never served our clients, which have no password. */
};

/* What keeps an application from the members. Each cause starts with its place. */
struct sim_pod_obstacles {
    sim_machine_number pod;
    uint32_t count;
    char causes[SIM_POD_OBSTACLES_MAX][SIM_POD_TEXT_MAX];
};

enum sim_pod_route { SIM_POD_UNCHANGED, SIM_POD_CHOSEN, SIM_POD_REFUSED };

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
    /* `endpoints` has a bit for each of its Services that gives its present address. A pod is draining
     * if it is terminating, but still passes its readiness probe. */
    void (*publish)(struct sim_world *world, sim_machine_number pod, bool has_address, uint64_t endpoints,
                    bool is_draining);
    /* Starts a probe or a hook of the main container, which must run. Returns false if its program is missing. */
    bool (*act)(struct sim_world *world, const struct sim_pod_action *action);

    /* The pod has become ready, which makes the evidence so far obsolete. */
    void (*see_ready)(struct sim_world *world, sim_machine_number pod);
    void (*collect_evidence)(struct sim_world *world, sim_machine_number pod, struct sim_pod_evidence *out);
    /* Notes what another storage class would have refused. */
    void (*note_volumes)(struct sim_world *world, sim_machine_number pod);
    /* Call these when all pods are ready. What is no certain obstacle becomes a note. */
    void (*check_services)(struct sim_world *world, struct sim_pod_obstacles *out);
    void (*check_urls)(struct sim_world *world, struct sim_pod_obstacles *out);

    /* The name of the Service that leads to all members' client port, or NULL. */
    const char *(*client_service)(const struct sim_target *target);
    /* Returns whether that has changed anything, which it cannot without such a Service. */
    bool (*set_client)(struct sim_world *world, sim_machine_number client, bool uses_service);
    enum sim_pod_route (*route_client)(struct sim_world *world, sim_machine_number client,
                                       uint64_t connection, sim_machine_number *member);
};

/* NULL unless the target runs a manifest. */
const struct sim_pod_host *sim_pods_of(const struct sim_target *target);
/* Like sim_client_new. If the options name no endpoints and a manifest has a client Service, that is the only endpoint. */
sim_machine_number sim_application_client_new(struct sim_world *world,
                                              const struct sim_client_options *options);
/* From now on the client connects to the members directly. Returns whether it has used the Service so far. */
bool sim_client_leave_service(struct sim_world *world, sim_machine_number client);
/* Call when a client opens a connection: the Service may choose its endpoint. Returns false after refusing it. */
bool sim_client_pass_service(struct sim_machine *client, uint64_t connection);

bool sim_is_pod(const struct sim_world *world, sim_machine_number number);
/* Records a fault that the model carries out, or a reaction of the kubelet. The next start ends it, at the latest. */
void sim_pod_begin_span(struct sim_world *world, sim_machine_number pod, enum sim_fault_kind kind,
                        const char *text);
/* How many faults the run has had, other than rollouts, evictions and requests to the cluster. */
uint64_t sim_count_unplanned_faults(const struct sim_world *world);
/* Depends only on the seed and its arguments. The scenario's own stream would shift when `shrink` removes a draw. */
uint32_t sim_pod_draw_ppm(const struct sim_world *world, sim_machine_number pod, uint64_t number);

#endif
