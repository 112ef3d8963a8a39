/* A server's status as last seen from outside. It serves scenarios, injection points, the diagram and the wait for
 * convergence.
 *
 * Drivers call the server_saw_ functions with what they learn from polls, logs and traffic. These sources lag by
 * different amounts, so a report of an older term or commit index is ignored. Within an incarnation, the recorded
 * values thus never decrease, whatever the server does. A restart resets them.
 *
 * This file also collects the evidence that a member was removed, which exits/removals.c needs: the reply to a
 * removal no longer lists it, or it has disappeared from a member list of its cluster. That evidence is tied to
 * the member's id, so it does not apply once the machine rejoins under a new one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/id_sets.h"
#include "sim/servers/server/state.h"

#include "core/raft/id_set.h"
#include "sim/base/memory.h"
#include "sim/servers/server/members/members.h"
#include "sim/servers/server/roles.h"
#include "sim/world/target/hooks.h"
#include "sim/world/trace/facts.h"

#include <stdlib.h>

enum { INDEX_MAX = 1 << 22 }; /* Terms of later entries are not recorded. */

static void update_station(struct server_node *node)
{
    static const enum sim_station stations[] = {[RAFT_FOLLOWER] = SIM_FOLLOWER,
                                                [RAFT_CANDIDATE] = SIM_CANDIDATE,
                                                [RAFT_LEADER] = SIM_LEADER,
                                                [RAFT_PRE_CANDIDATE] = SIM_PRE_CANDIDATE};
    node->machine->as_member.is_learner = node->status.is_learner;
    node->machine->as_member.station =
        node->status.is_learner ? SIM_LEARNER : stations[node->status.raft.role];
    node->world->has_changed = true;
}

void server_status_reset(struct server_node *node)
{
    node->status = (struct member_status){0};
    node->configuration = (struct raft_conf_state){0};
    node->hash_revision = 0;
    free(node->member_list);
    node->member_list = NULL;
    update_station(node);
}

void server_saw_identity(struct server_node *node, uint64_t cluster_id, raft_id member_id)
{
    struct sim_machine *machine = node->machine;
    if (!machine->as_member.is_booting || member_id == RAFT_NONE) {
        return;
    }
    machine->has_forgotten &= member_id == machine->as_member.member_id;
    node->has_lost_directory &= machine->has_forgotten;
    machine->as_member.is_booting = false;
    machine->as_member.cluster_id = cluster_id;
    machine->as_member.member_id = member_id;
    node->status.cluster_id = cluster_id;
    node->status.member_id = member_id;
    node->world->has_changed = true;
    sim_learn_id(node->world, member_id, machine->number);
    sim_emit(node->world, SIM_EVENT_IDENTITY, machine->number, (uint64_t[]){cluster_id, member_id});
}

/* Without terms, a Lua driver numbers the leaderships that it sees, and that number must not pass for the server's. */
static void emit_role(const struct server_node *node, enum raft_role role, raft_term term, raft_id leader,
                      const char *sign)
{
    uint32_t member = node->machine->number;
    if (sim_has_unknown_roles(node->world)) {
        return;
    }
    if (sim_world_can(node->world, SIM_CAN_RAFT_MESSAGES) || node->has_real_terms) {
        sim_emit(node->world, SIM_EVENT_ROLE, member, (uint64_t[]){role, term, leader});
        return;
    }
    if (sign) { /* No member has named its leader, so neither does the event. */
        sim_emit_text(node->world, SIM_EVENT_ROLE, member,
                      (uint64_t[]){role, 0, role == RAFT_LEADER ? leader : RAFT_NONE}, base_bytes_of(sign));
        return;
    }
    const char *text = leader != RAFT_NONE ? "follows" : "knows no leader";
    sim_emit_text(node->world, SIM_EVENT_ROLE, member, (uint64_t[]){role, 0, leader},
                  base_bytes_of(role == RAFT_LEADER ? "leads" : text));
}

void server_saw_role(struct server_node *node, enum raft_role role, raft_term term, raft_id leader)
{
    server_saw_sign_of_role(node, role, term, leader, NULL);
}

void server_saw_sign_of_role(struct server_node *node, enum raft_role role, raft_term term, raft_id leader,
                             const char *sign)
{
    struct raft_status_report *raft = &node->status.raft;
    bool is_new_role = role != raft->role || term != raft->hard_state.term;
    if (term < raft->hard_state.term || (!is_new_role && leader == raft->leader)) {
        return;
    }
    raft->hard_state.vote = term == raft->hard_state.term ? raft->hard_state.vote : RAFT_NONE;
    raft->hard_state.term = term;
    raft->role = role;
    raft->leader = leader;
    update_station(node);
    emit_role(node, role, term, leader, sign);
    check_role(node->world->check, node->world->now_ns, node->machine->number, role, term, leader);
    if (role == RAFT_LEADER && !node->machine->as_member.is_booting) {
        sim_host_led(node->world, node->machine->as_member.cluster_id);
        server_removals_confirm(node->world);
    }
    if (is_new_role) {
        sim_machine_notice(node->machine, SIM_VERB_ROLE, sim_point_role(role), term, 0);
    }
}

void server_saw_vote(struct server_node *node, raft_term term, raft_id vote)
{
    struct raft_hard_state *state = &node->status.raft.hard_state;
    if (term == state->term && vote != state->vote) {
        state->vote = vote;
        node->world->has_changed = true;
        sim_emit(node->world, SIM_EVENT_VOTE, node->machine->number, (uint64_t[]){term, vote});
    }
}

void server_saw_commit(struct server_node *node, raft_index index)
{
    struct raft_status_report *raft = &node->status.raft;
    if (index > raft->hard_state.commit) {
        raft->hard_state.commit = index;
        raft->last_index = index > raft->last_index ? index : raft->last_index;
        node->world->has_changed = true;
        sim_emit(node->world, SIM_EVENT_COMMIT, node->machine->number, (uint64_t[]){index});
        sim_machine_notice(node->machine, SIM_VERB_COMMIT, 0, 0, index);
    }
}

void server_saw_applied(struct server_node *node, raft_index index, int64_t revision)
{
    const struct sim_fact_sink *facts = node->world->recorder.facts;
    if (facts && index != node->status.applied) {
        struct sim_applied applied = {.index = index, .revision = revision};
        if (index < node->term_count) {
            applied.term = node->terms[index];
        }
        facts->applied(facts->context, node->world->now_ns, node->machine->number, applied);
    }
    node->status.applied = index;
}

void server_saw_entry(struct server_node *node, raft_index index, raft_term term)
{
    if (index < INDEX_MAX) {
        node->terms = sim_grow(node->terms, &node->term_capacity, (uint32_t)index + 1, sizeof *node->terms);
        while (node->term_count <= index) {
            node->terms[node->term_count++] = 0;
        }
        node->terms[index] = term;
    }
}

void server_saw_configuration(struct server_node *node, const struct raft_conf_state *configuration)
{
    if (check_is_same_set(&configuration->voters, &node->configuration.voters) &&
        check_is_same_set(&configuration->learners, &node->configuration.learners)) {
        return;
    }
    node->configuration = *configuration;
    node->status.is_learner = raft_id_set_has(&configuration->learners, node->machine->as_member.member_id);
    update_station(node);
    node->world->recorder.configuration = &node->configuration;
    sim_emit(node->world, SIM_EVENT_CONFIGURATION, node->machine->number,
             (uint64_t[]){configuration->voters.count, configuration->learners.count});
}

static struct server_node *node_with_id(const struct sim_world *world, raft_id id)
{
    uint32_t number = sim_number_of(world, id);
    return number != 0 && world->machines[number]->as_member.member_id == id
               ? world->machines[number]->target_state
               : NULL;
}

bool server_is_listed(const struct wire_response *response, raft_id id)
{
    for (uint32_t i = 0; i < response->member_count; i++) {
        if (response->members[i].id == id) {
            return true;
        }
    }
    return false;
}

void server_saw_request(struct server_node *client, const struct wire_request *request)
{
    struct server_node *node =
        request->kind == WIRE_MEMBER_REMOVE ? node_with_id(client->world, request->member.id) : NULL;
    if (node) {
        node->removal.client = client->machine->number;
        node->removal.request = request->id;
        node->removal.open_count++;
    }
}

void server_saw_reply(struct server_node *client, const struct wire_response *response)
{
    for (uint32_t number = 1; number <= client->world->member_count; number++) {
        struct server_node *node = client->world->machines[number]->target_state;
        if (!node || node->removal.client != client->machine->number ||
            node->removal.request != response->id) {
            continue;
        }
        if (response->member_count > 0 && !server_is_listed(response, node->machine->as_member.member_id)) {
            node->removal.id = node->machine->as_member.member_id;
            client->world->has_changed = true;
        } else if (response->status == BASE_UNHEALTHY ||
                   response->status == BASE_NOT_ENOUGH_STARTED_MEMBERS) {
            node->removal.client = 0; /* Refused before it was proposed. */
            node->removal.open_count--;
        }
    }
}

bool server_is_removed(const struct server_node *node)
{
    return node->removal.id != RAFT_NONE && node->removal.id == node->machine->as_member.member_id;
}

void server_forget_cluster(struct server_node *node)
{
    server_removals_confirm(node->world);
    node->removal.client = node->removal.open_count = 0;
    node->removal.id = RAFT_NONE;
    node->served_hash = 0;
}

void server_saw_ready(struct server_node *node)
{
    node->status.is_ready = true;
    node->served_hash = node->command_hash;
    ((struct server_run *)node->world->target_state)->was_ready = true;
}

void server_saw_members(struct server_node *node, const struct wire_response *response)
{
    const struct wire_message message = {.kind = WIRE_RESPONSE, .response = *response};
    /* One process's list never goes back, so a member that has left it was removed. */
    const struct wire_response *before = node->member_list ? &node->member_list->response : response;
    for (uint32_t i = 0; i < before->member_count; i++) {
        struct server_node *gone = node_with_id(node->world, before->members[i].id);
        if (gone && !server_is_listed(response, before->members[i].id) &&
            gone->machine->as_member.cluster_id == response->cluster_id) {
            gone->removal.id = before->members[i].id;
        }
    }
    check_member_list(node->world->check, node->world->now_ns, node->machine->number, response);
    free(node->member_list);
    node->member_list = wire_flatten(&message, sim_allocate(wire_flat_size(&message)));
    if (node->container) {
        server_member_check_cluster(node);
    }
    server_removals_confirm(node->world);
    node->world->has_changed = true;
}

static void get_status(const struct sim_machine *machine, struct member_status *out)
{
    *out = ((const struct server_node *)machine->target_state)->status;
}

static const struct raft_conf_state *configuration(const struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    return node->configuration.voters.count > 0 ? &node->configuration : NULL;
}

static const struct wire_member *members(const struct sim_machine *machine, uint32_t *count)
{
    const struct wire_message *list = ((const struct server_node *)machine->target_state)->member_list;
    *count = list ? list->response.member_count : 0;
    return list ? list->response.members : NULL;
}

static bool term_at(const struct sim_machine *machine, raft_index index, raft_term *term)
{
    const struct server_node *node = machine->target_state;
    *term = index < node->term_count && index <= node->status.raft.last_index ? node->terms[index] : 0;
    return *term != 0;
}

static enum sim_removal removal(const struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    if (node && server_is_removed(node)) {
        return SIM_REMOVED;
    }
    return node && node->removal.is_uncertain ? SIM_MAYBE_REMOVED : SIM_NOT_REMOVED;
}

/* 0 until the driver has read the store at its present revision, which this call requests. */
static uint64_t hash(const struct sim_machine *machine, bool with_membership)
{
    struct server_node *node = machine->target_state;
    (void)with_membership;
    if (node->hash_revision != 0 && node->hash_revision == node->status.revision) {
        return node->hash;
    }
    if (node->server->driver->refresh && !node->wants_hash) {
        node->wants_hash = true;
        node->server->driver->refresh(node);
    }
    return 0;
}

void server_status_bind(struct sim_target *target)
{
    target->status = get_status;
    target->configuration = configuration;
    target->members = members;
    target->term_at = term_at;
    target->removal = removal;
    target->hash = hash;
}
