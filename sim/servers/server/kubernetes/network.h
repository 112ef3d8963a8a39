/* The cluster's network: Services, NetworkPolicies and names. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_KUBERNETES_NETWORK_H
#define SIM_SERVERS_SERVER_KUBERNETES_NETWORK_H

#include "sim/servers/deployment/description.h"
#include "sim/servers/server/kubernetes/pods.h"

/* proxy.c */

/* NULL unless the Service selects the machine's pod. */
const struct deployment_endpoint *pod_endpoint(const struct sim_machine *machine,
                                               const struct deployment_service *service);
/* The port of that endpoint that stands for the Service's, or NULL. */
const struct deployment_port *pod_port(const struct sim_machine *machine,
                                       const struct deployment_service *service,
                                       const struct deployment_port *port);
/* The pod's address as the Service has it now, or 0 if the pod is no ready endpoint. */
uint32_t pod_published_address(const struct sim_machine *machine, const struct deployment_service *service);
/* Records that a pod has asked for one that is no ready endpoint. */
void pod_note_missed(const struct sim_machine *asker, const struct sim_machine *machine,
                     const struct deployment_service *service);
/* Each returns NULL if there is none. */
const struct deployment_service *pod_service_at(const struct sim_world *world, uint32_t address);
const struct deployment_port *pod_service_port(const struct deployment_service *service, uint16_t number,
                                               const char *protocol);
/* The kernel's callback, for every machine. */
bool pod_redirect(void *context, struct linux_destination wanted, bool is_udp,
                  struct linux_destination *real);
/* These three are as in sim_pod_host. */
const char *pod_client_service(const struct sim_target *target);
bool pod_set_client(struct sim_world *world, sim_machine_number client, bool uses_service);
enum sim_pod_route pod_route_client(struct sim_world *world, sim_machine_number client, uint64_t connection,
                                    sim_machine_number *member);

/* policies.c */

/* `peer` is a pod's slot, or one of the two that kubernetes.h defines. */
bool pod_filter_allows(const struct deployment_filter *filter, int peer, const char *protocol, uint16_t port);
/* These accept any machines, and record a denial. */
bool pod_may_send(const struct sim_machine *from, const struct sim_machine *to, struct base_bytes packet);
bool pod_may_look_up(const struct sim_machine *asker);

/* dns.c */

/* Answers a question about the cluster's domain, or about one of its addresses. Returns false if it has no answer.
 * `owner` receives the machine, if the answer has only one. */
bool server_pods_look_up(const struct server_node *asker, struct linux_lookup *lookup,
                         const struct sim_machine **owner);
/* What the pod's resolver would find if all pods were ready, or 0. It has no effect on the run. */
uint32_t pod_resolve(const struct sim_machine *asker, const char *name);
void service_free_names(struct server_services *services);

/* access.c, as in sim_pod_host */

void pod_check_services(struct sim_world *world, struct sim_pod_obstacles *out);
void pod_check_urls(struct sim_world *world, struct sim_pod_obstacles *out);

#endif
