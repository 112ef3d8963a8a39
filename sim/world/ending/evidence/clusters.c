/* Finds two clusters behind one client's endpoints. The other checkers keep a history for each cluster, so each half
 * of a split brain looks correct to them.
 *
 * A client may move on to a cluster that has replaced its former one. That takes a request of the scenario:
 *
 *     a restore or forced restart    which made the new cluster; there is no way back
 *     a new bootstrap                after which no majority of the former voters has its data
 *
 * A crash or a partition replaces nothing. One member that returns empty and founds a cluster is therefore a
 * violation, even while the others are down. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/evidence/state.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

static struct served_cluster cluster_of(const struct sim_world *world, uint32_t member)
{
    assert(member >= 1 && member <= world->member_count);
    const struct sim_machine *machine = world->machines[member];
    struct served_cluster cluster = {.id = machine->as_member.cluster_id,
                                     .epoch = world->served->members[member].epoch,
                                     .member = member};
    const struct raft_conf_state *configuration =
        machine->is_alive ? world->target->configuration(machine) : NULL;
    if (configuration) {
        cluster.voter_count = configuration->voters.count;
    }
    return cluster;
}

static bool is_same(struct served_cluster a, struct served_cluster b)
{
    return a.id == b.id && a.epoch == b.epoch;
}

static bool has_data_of(const struct sim_world *world, uint32_t member, struct served_cluster cluster)
{
    const struct sim_machine *machine = world->machines[member];
    bool is_empty =
        machine->is_wiped || (world->served->members[member].started_empty && machine->as_member.is_booting);
    return !is_empty && machine->end != MEMBER_END_REMOVED && is_same(cluster_of(world, member), cluster);
}

/* When a restore or forced restart made the cluster; 0 if it was bootstrapped. */
static uint64_t recovery_ns(const struct sim_world *world, struct served_cluster cluster)
{
    uint64_t latest_ns = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        uint64_t own_ns = world->served->members[member].recovered_ns;
        if (own_ns > latest_ns && has_data_of(world, member, cluster)) {
            latest_ns = own_ns;
        }
    }
    return latest_ns;
}

static bool has_replaced(const struct sim_world *world, struct served_cluster later,
                         struct served_cluster former)
{
    uint32_t intact_count = 0;
    for (uint32_t member = 1; member <= world->member_count; member++) {
        intact_count += has_data_of(world, member, former);
    }
    return intact_count <= former.voter_count / 2 || recovery_ns(world, later) > recovery_ns(world, former);
}

static bool is_leader(const struct sim_machine *machine)
{
    return machine->is_alive && !machine->as_member.is_booting && machine->as_member.station == SIM_LEADER;
}

/* Does the member lead a cluster that competes with this one? */
static bool leads_rival(const struct sim_world *world, uint32_t member, struct served_cluster cluster)
{
    if (!is_leader(world->machines[member])) {
        return false;
    }
    struct served_cluster own = cluster_of(world, member);
    return !is_same(own, cluster) && !has_replaced(world, own, cluster) && !has_replaced(world, cluster, own);
}

/* Returns an endpoint at which another cluster would have served the client, or 0. */
static uint32_t find_rival_endpoint(const struct sim_machine *client, struct served_cluster cluster)
{
    const struct sim_world *world = client->world;
    for (uint32_t leader = 1; leader <= world->member_count; leader++) {
        if (!leads_rival(world, leader, cluster)) {
            continue;
        }
        for (uint32_t i = 0; i < client->as_client.endpoint_count; i++) {
            uint32_t member = client->as_client.endpoints[i];
            if (world->machines[member]->is_alive && has_data_of(world, member, cluster_of(world, leader))) {
                return member;
            }
        }
    }
    return 0;
}

static void report(const struct sim_machine *client, struct served_cluster cluster, const char *relation,
                   struct served_cluster other)
{
    struct sim_world *world = client->world;
    if (!(check_plan_of(world->check).running & CHECK_BIT(BOOTSTRAP))) {
        check_fact_waived(world->check, CHECK_FACT_SERVED,
                          "a client had two, but the bootstrap checker is disabled");
        return;
    }
    char name[80];
    if (client->role == SIM_ROLE_CLIENT) {
        (void)snprintf(name, sizeof name, "client %" PRIu32, sim_client_number(client->number));
    } else {
        (void)snprintf(name, sizeof name, "%s", client->name);
    }
    struct check_finding *finding =
        check_finding_new(CHECK_BOOTSTRAP, world->now_ns, cluster.member, "split brain");
    check_finding_number(finding, "client", CHECK_OPERAND_MACHINE, client->number);
    check_finding_number(finding, "cluster", CHECK_OPERAND_ID, (int64_t)cluster.id);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, cluster.member);
    check_finding_number(finding, "other_cluster", CHECK_OPERAND_ID, (int64_t)other.id);
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, other.member);
    check_finding_describe(finding,
                           "%s was served by cluster %" PRIx64 " on m%" PRIu32 ", %s cluster %" PRIx64
                           " on m%" PRIu32,
                           name, cluster.id, cluster.member, relation, other.id, other.member);
    if (cluster.id == other.id) {
        check_finding_note(finding, "a forced restart made a second cluster with the same id");
    }
    check_report(world->check, finding);
}

struct served_client *served_client_at(struct sim_served *served, uint32_t number)
{
    assert(number >= 1 && number <= SIM_NUMBER_MAX);
    served->clients =
        sim_grow(served->clients, &served->client_capacity, number + 1, sizeof *served->clients);
    while (served->client_count <= number) {
        served->clients[served->client_count++] = (struct served_client){0};
    }
    return &served->clients[number];
}

void served_check_client(struct sim_world *world, struct sim_served_call call,
                         const struct wire_response *response)
{
    const struct sim_machine *machine = sim_machine_at(world, call.client);
    struct served_client *client = served_client_at(world->served, call.client);
    uint32_t member = response->member_id != RAFT_NONE ? sim_number_of(world, response->member_id) : 0;
    if (member == 0 || response->cluster_id == 0) {
        return;
    }
    struct served_cluster cluster = cluster_of(world, member);
    cluster.id = response->cluster_id; /* The member may have been replaced since it replied. */
    if (!is_same(cluster, client->cluster)) {
        if (call.sent_ns < client->since_ns && has_replaced(world, client->cluster, cluster)) {
            return; /* A late reply from the former cluster. */
        }
        if (client->cluster.member != 0 && !has_replaced(world, cluster, client->cluster)) {
            report(machine, cluster, "and before that by", client->cluster);
        }
        client->since_ns = world->now_ns;
    }
    client->cluster = cluster;
    /* Which endpoint a client happens to choose must not decide the verdict. */
    if (machine->role == SIM_ROLE_CLIENT && !call.is_for_one) {
        uint32_t rival = find_rival_endpoint(machine, cluster);
        if (rival != 0) {
            report(machine, cluster, "but its endpoints also lead to", cluster_of(world, rival));
        }
    }
}

/* A driver reports no cluster id, so there only a second leader that does not give way shows a second cluster. */
bool sim_served_find_rivals(const struct sim_world *world, uint32_t out[2])
{
    if (!world->target->hooks || sim_world_can(world, SIM_CAN_SEVERAL_LEADERS)) {
        return false;
    }
    uint32_t count = 0;
    for (uint32_t member = 1; member <= world->member_count && count < 2; member++) {
        const struct sim_machine *machine = world->machines[member];
        if (is_leader(machine) && sim_member_is_current(world, member) &&
            world->target->removal(machine) == SIM_NOT_REMOVED &&
            (count == 0 || is_same(cluster_of(world, out[0]), cluster_of(world, member)))) {
            out[count++] = member;
        }
    }
    return count == 2;
}

bool served_find_split(const struct sim_world *world, struct served_cluster out[2])
{
    for (uint32_t first = 1; first <= world->member_count; first++) {
        if (!is_leader(world->machines[first])) {
            continue;
        }
        out[0] = cluster_of(world, first);
        for (uint32_t second = first + 1; second <= world->member_count; second++) {
            if (leads_rival(world, second, out[0])) {
                out[1] = cluster_of(world, second);
                return true;
            }
        }
    }
    return false;
}
