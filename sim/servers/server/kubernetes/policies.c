/* Enforces NetworkPolicies between pods, and between a pod and the name server.
 *
 * A connection needs the consent of its source's egress and of its destination's ingress. Replies always pass, and so
 * does ICMP, which policies leave undefined. A pod's traffic to itself, and its kubelet's probes, never get here.
 *
 * Other machines stand for applications whose labels the manifest does not give, so no policy applies to them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/network.h"

#include "sim/servers/deployment/kubernetes/kubernetes.h"
#include "sim/servers/server/containers/inside.h"

#include <stdio.h>

enum { OPENSHIFT_DNS_PORT = 5353, FLOW_KEY_BYTES = 48 };

bool pod_filter_allows(const struct deployment_filter *filter, int peer, const char *protocol, uint16_t port)
{
    for (uint32_t i = 0; i < filter->allowance_count; i++) {
        const struct deployment_allowance *allowance = &filter->allowances[i];
        bool has_peer = allowance->peer == peer || allowance->peer == KUBERNETES_ANY_PEER;
        bool has_protocol = !allowance->protocol || strcmp(allowance->protocol, protocol) == 0;
        if (has_peer && has_protocol && port >= allowance->first_port && port <= allowance->last_port) {
            return true;
        }
    }
    return !filter->policy;
}

static void deny(const struct sim_machine *from, struct pod_denial denial)
{
    char place[SERVICE_PLACE_MAX];
    pod_of(from)->trouble.denial = denial;
    check_limit(from->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                "%s: the NetworkPolicy %s dropped packets from %s to port %u/%s of %s",
                service_short_place_of(from->target_state, &denial.filter->place, NULL, place),
                denial.filter->policy, server_service_of(from)->spec->set, denial.port, denial.protocol,
                denial.peer ? denial.peer->set : "the name server");
}

static const char *flow_key(const struct sim_machine *from, uint16_t from_port, const struct sim_machine *to,
                            uint16_t to_port, char out[FLOW_KEY_BYTES])
{
    (void)snprintf(out, FLOW_KEY_BYTES, "%u:%u %u:%u", from->number, from_port, to->number, to_port);
    return out;
}

static bool has_policy(const struct server_service *service)
{
    return service->pod->ingress.policy || service->pod->egress.policy;
}

bool pod_may_send(const struct sim_machine *from, const struct sim_machine *to, struct base_bytes packet)
{
    const struct server_service *sender = server_service_of(from);
    const struct server_service *receiver = server_service_of(to);
    if (!sender || !receiver || !sender->pod || !(has_policy(sender) || has_policy(receiver))) {
        return true;
    }

    struct linux_packet_header header = linux_packet_header(packet);
    json_t *flows = server_services_of(from->world)->udp_flows;
    char key[FLOW_KEY_BYTES];
    bool is_udp_reply = header.is_udp && json_object_get(flows, flow_key(to, header.destination_port, from,
                                                                         header.source_port, key));
    if (!header.may_open_flow || is_udp_reply) {
        return true;
    }

    struct pod_denial denial = {.peer = receiver->spec,
                                .protocol = header.is_udp ? "UDP" : "TCP",
                                .port = header.destination_port};
    if (!pod_filter_allows(&sender->pod->egress, (int)pod_slot(to), denial.protocol, denial.port)) {
        denial.filter = &sender->pod->egress;
    } else if (!pod_filter_allows(&receiver->pod->ingress, (int)pod_slot(from), denial.protocol,
                                  denial.port)) {
        denial.filter = &receiver->pod->ingress;
    }

    if (denial.filter) {
        deny(from, denial);
    } else if (header.is_udp) {
        (void)json_object_set(flows, flow_key(from, header.source_port, to, header.destination_port, key),
                              json_true());
    }
    return !denial.filter;
}

bool pod_may_look_up(const struct sim_machine *asker)
{
    if (!server_pod_of(asker)) {
        return true;
    }
    const struct deployment_filter *egress = &server_service_of(asker)->pod->egress;
    if (pod_filter_allows(egress, KUBERNETES_NAME_SERVER, "UDP", KUBERNETES_DNS_PORT) ||
        pod_filter_allows(egress, KUBERNETES_NAME_SERVER, "UDP", OPENSHIFT_DNS_PORT)) {
        return true;
    }
    deny(asker, (struct pod_denial){.filter = egress, .protocol = "UDP", .port = KUBERNETES_DNS_PORT});
    return false;
}
