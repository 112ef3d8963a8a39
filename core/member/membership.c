/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/membership.h"

#include "core/member/conf_change.h"
#include "core/member/contacts.h"
#include "core/member/proposals.h"
#include "core/member/self.h"
#include "core/raft/conf_change.h"
#include "core/raft/id_set.h"

#include <assert.h>

/* Who does not stand for election would wait for ever for a leader that has forgotten
 * it: it asks, and whoever knows of its removal says so (etcd: streams are dialled
 * again and again). */
static uint64_t dial_ns(const struct member *member)
{
    if (!member->raft) {
        return HOST_NEVER; /* An engine sees to that itself. */
    }
    const struct member_contacts *contacts = &member->contacts;
    const struct raft_conf_state *state = raft_configuration(member->raft);
    for (uint32_t i = 0; i < state->voters.count; i++) {
        if (state->voters.ids[i] == member->id) {
            return HOST_NEVER;
        }
    }
    uint64_t patience_ns = UINT64_C(2) * member->config.election_ticks * member->config.tick_ns;
    uint64_t from_ns = contacts->heard_ns > contacts->began_ns ? contacts->heard_ns : contacts->began_ns;
    uint64_t dialled_ns = member->membership.dialled_ns;
    return (dialled_ns > from_ns ? dialled_ns : from_ns) + patience_ns;
}

static void dial_one(struct member *member, struct base_bytes url)
{
    const struct wire_message query = {
        .kind = WIRE_PEER_QUERY,
        .cluster_id = member->cluster_id,
        .from = member->id,
        .request = {.id = ++member->boot.call, .kind = WIRE_MEMBER_LIST},
    };
    member->host->ask(member->host->context, url, member->boot.call, &query);
}

static void dial(struct member *member)
{
    member->membership.dialled_ns = member->now_ns;
    for (uint32_t i = 0; i < member->cluster.count; i++) {
        if (member->cluster.members[i].id != member->id) {
            dial_one(member, member->cluster.members[i].peer_url);
        }
    }
    for (uint32_t i = 0; member->cluster.count == 0 && i < member->config.peer_count; i++) {
        dial_one(member, base_bytes_of(member->config.peers[i].url));
    }
}

void member_maybe_removed(struct member *member)
{
    /* etcd: those who still need our vote or our word that it is committed get it first. */
    if (member->membership.removed_ns == 0 && member_cluster_is_removed(&member->cluster, member->id)) {
        member->membership.removed_ns = member->now_ns + MEMBER_REMOVED_NS;
    }
}

/* Those who are in no configuration any more are out, and who votes is a voter. */
static void follow_configuration(struct member *member)
{
    const struct raft_conf_state *state = raft_configuration(member->raft);
    raft_id gone[RAFT_MEMBERS_MAX];
    uint32_t count = member_cluster_follow(&member->cluster, state, gone);
    for (uint32_t i = 0; i < count; i++) {
        if (gone[i] != member->id) {
            member->host->remove_peer(member->host->context, gone[i]);
        }
    }
    const struct wire_member *self = member_cluster_find(&member->cluster, member->id);
    if (member_is_leader(member) && self && self->is_learner) {
        /* Not before the others have applied this too: until then they may not stand. */
        member->handover.yield_ns = member->now_ns + member->config.heartbeat_ticks * member->config.tick_ns;
    }
    member_maybe_removed(member);
}

/* `is_founding`: the cluster begins with them. */
static void take_in(struct member *member, const struct member_change_list *list, bool is_founding)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const struct wire_member *subject = &list->items[i].member;
        enum base_status status = BASE_OK;
        if (list->items[i].kind == WIRE_CHANGE_ADD) {
            status = member_cluster_add(&member->cluster, subject);
        } else if (list->items[i].kind == WIRE_CHANGE_UPDATE) {
            status = member_cluster_update(&member->cluster, subject);
        } else {
            continue;
        }
        assert(status == BASE_OK); /* member_cluster_check has seen to it. */
        if (subject->id != member->id) {
            member->host->add_peer(member->host->context, subject->id, subject->peer_url);
        }
        if (list->items[i].kind == WIRE_CHANGE_ADD && !is_founding) {
            member_unheard(member, subject->id);
        }
    }
}

static void keep_voter(struct member *member, raft_id id)
{
    struct raft_conf_state configuration;
    struct raft_conf_change addition = {.is_v1 = true, .change_count = 1};
    addition.changes[0] = (struct raft_conf_change_single){.type = RAFT_ADD_NODE, .id = id};
    (void)raft_apply_conf_change(member->raft, &addition, &configuration);
}

/* The change takes effect in Raft and here, or in neither. */
static enum base_status take_effect(struct member *member, const struct raft_conf_change *change,
                                    const struct wire_proposal *proposal)
{
    static const struct raft_conf_change nothing = {.is_v1 = true, .change_count = 1};
    struct raft_conf_state configuration;
    struct wire_change single;
    struct member_change_list list = {0};
    enum base_status status = BASE_OK;
    if (proposal) {
        list = member_changes_of(&proposal->request, &single);
        status = member_cluster_check(&member->cluster, &list);
    }
    if (status == BASE_OK && raft_apply_conf_change(member->raft, change, &configuration) != RAFT_OK) {
        status = BASE_INVALID;
    }
    if (status != BASE_OK) {
        (void)raft_apply_conf_change(member->raft, &nothing, &configuration);
        return status;
    }
    if (proposal && raft_conf_change_is_leave(change)) { /* Only forcing a new cluster writes this entry. */
        keep_voter(member, proposal->request.member.id);
    }
    take_in(member, &list, proposal && proposal->proposer == RAFT_NONE);
    follow_configuration(member);
    return BASE_OK;
}

static void done(struct member *member, uint64_t proposal_id, enum base_status status)
{
    struct wire_response response = {.member_count = member->cluster.count,
                                     .members = member->cluster.members};
    member_pending_done(member, proposal_id, status, &response);
}

void member_apply_conf_change(struct member *member, const struct raft_entry *entry)
{
    struct raft_conf_change change;
    struct wire_proposal proposal;
    struct base_bytes data = {.data = entry->data, .size = entry->size};
    bool has_proposal = false;
    bool is_readable = raft_conf_change_decode(entry->type, data, &change) == RAFT_OK;
    if (is_readable && change.context.size > 0) {
        is_readable = wire_proposal_decode(change.context, &member->arena, &proposal) == BASE_OK &&
                      member_is_change(proposal.request.kind);
        has_proposal = true;
    }
    if (!is_readable) {
        member_stop(member, MEMBER_END_LOG, "a committed configuration change cannot be read");
        return;
    }
    if (member->observer.applying) {
        member->observer.applying(member->observer.context, entry, NULL);
    }
    enum base_status status = take_effect(member, &change, has_proposal ? &proposal : NULL);
    if (member->observer.apply) {
        member->observer.apply(member->observer.context, entry, NULL, status, kv_revision(member->kv));
    }
    bool is_joint = raft_configuration(member->raft)->voters_outgoing.count > 0;
    if (has_proposal && proposal.proposer == member->id) {
        if (is_joint && status == BASE_OK) {
            member->membership.joint_proposal = proposal.id; /* Over when both halves are one. */
        } else {
            done(member, proposal.id, status);
        }
    }
    if (!is_joint && member->membership.joint_proposal != 0) {
        done(member, member->membership.joint_proposal, BASE_OK);
        member->membership.joint_proposal = 0;
    }
}

/* What the engine has changed already, as the members are to know it. */
static enum base_status follow_engine(struct member *member, const struct wire_request *request)
{
    struct wire_change single;
    struct member_change_list list = member_changes_of(request, &single);
    enum base_status status = member_cluster_check(&member->cluster, &list);
    if (status != BASE_OK || list.count != 1) {
        return status != BASE_OK ? status : BASE_INVALID;
    }
    const struct wire_member *subject = &list.items[0].member;
    struct raft_conf_state state;
    member_cluster_state(&member->cluster, &state);
    switch (list.items[0].kind) {
    case WIRE_CHANGE_ADD:
        status = member_cluster_add(&member->cluster, subject);
        if (subject->id != member->id) {
            member->host->add_peer(member->host->context, subject->id, subject->peer_url);
        }
        return status;
    case WIRE_CHANGE_UPDATE:
        return member_cluster_update(&member->cluster, subject);
    case WIRE_CHANGE_REMOVE:
        raft_id_set_remove(&state.voters, subject->id);
        raft_id_set_remove(&state.learners, subject->id);
        break;
    case WIRE_CHANGE_PROMOTE:
        raft_id_set_remove(&state.learners, subject->id);
        (void)raft_id_set_add(&state.voters, subject->id);
        break;
    case WIRE_CHANGE_DEMOTE:
        raft_id_set_remove(&state.voters, subject->id);
        (void)raft_id_set_add(&state.learners, subject->id);
        break;
    case WIRE_CHANGE_KIND_COUNT:
        return BASE_INVALID;
    }
    raft_id gone[RAFT_MEMBERS_MAX];
    uint32_t count = member_cluster_follow(&member->cluster, &state, gone);
    for (uint32_t i = 0; i < count; i++) {
        if (gone[i] != member->id) {
            member->host->remove_peer(member->host->context, gone[i]);
        }
    }
    member_maybe_removed(member);
    return BASE_OK;
}

enum base_status member_apply_engine_change(struct member *member, const struct wire_request *request)
{
    enum base_status status = follow_engine(member, request);
    member_cluster_state(&member->cluster, &member->configuration);
    return status;
}

void member_membership_due(struct member *member)
{
    const struct member_membership *membership = &member->membership;
    if (dial_ns(member) <= member->now_ns) {
        dial(member);
    }
    if (membership->removed_ns != 0 && membership->removed_ns <= member->now_ns) {
        member_stop(member, MEMBER_END_REMOVED, "");
    }
}

uint64_t member_membership_due_ns(const struct member *member)
{
    const struct member_membership *membership = &member->membership;
    uint64_t due = dial_ns(member);
    return membership->removed_ns != 0 && membership->removed_ns < due ? membership->removed_ns : due;
}
