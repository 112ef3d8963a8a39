/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/check.h"

#include "sim/check/service/durability.h"
#include "sim/check/raft/log.h"
#include "sim/check/raft/persisted.h"
#include "sim/check/liveness/reply.h"
#include "sim/check/state.h"
#include "sim/check/liveness/survival.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define BIT(name) (UINT64_C(1) << CHECK_##name)

static const struct check_info infos[CHECK_COUNT] = {
#define JUDGE(name, text, promise) [CHECK_##name] = {text, promise},
#include "sim/check/judges.def"
#undef JUDGE
};

const struct check_info *check_info(enum check_judge judge)
{
    assert(judge < CHECK_COUNT);
    return &infos[judge];
}

struct check *check_new(void)
{
    struct check *check = check_resize(NULL, 1, sizeof *check);
    *check = (struct check){0};
    return check;
}

void check_free(struct check *check)
{
    if (!check) {
        return;
    }
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        free(check->members[number]);
    }
    free(check->members);
    for (uint32_t slot = 0; slot < check->cluster_capacity && check->clusters[slot]; slot++) {
        check_cluster_free(check->clusters[slot]);
    }
    free(check->clusters);
    check_calls_release(&check->calls);
    check_restraint_release(&check->restraint);
    check_calm_release(&check->calm);
    check_questions_release(&check->open);
    check_lock_release(&check->lock);
    check_watch_release(&check->watch);
    free(check);
}

void check_reset(struct check *check, const struct check_options *options)
{
    check->options = *options;
    check->is_violated = false;
    check->frozen_ns = 0;
    check->has_disk = false;
    check->has_votes = false;
    memset(check->armed, 0, sizeof check->armed);
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        if (check->members[number]) {
            *check->members[number] = (struct check_member){.number = number};
        }
    }
    check->cluster_count = 0;
    check_calls_reset(&check->calls);
    check_restraint_reset(&check->restraint);
    check_calm_reset(&check->calm);
    check_questions_reset(&check->open);
    check_lock_reset(&check->lock);
    check_watch_reset(&check->watch);
}

const struct check_violation *check_first(const struct check *check)
{
    return check->is_violated ? &check->violation : NULL;
}

uint64_t check_armed(const struct check *check, enum check_judge judge)
{
    assert(judge < CHECK_COUNT);
    return check->armed[judge];
}

/* Where one is told nothing, others lack what it knows: nobody can be believed. */
static bool is_heard(const struct check *check, enum check_judge judge)
{
    assert(judge < CHECK_COUNT);
    return !check->is_violated && (check->options.off >> judge & 1) == 0 && check->options.untold == 0;
}

uint64_t check_room(enum check_judge judge)
{
    static const uint64_t rooms[] = {
        BIT(APPEND_ONLY) | BIT(LOG_MATCHING) | BIT(COMPLETENESS) | BIT(STATE_MACHINE) | BIT(MONOTONE) |
            BIT(COMMIT),
        BIT(STORE) | BIT(REFUSAL),
        BIT(HISTORY) | BIT(DURABILITY),
        BIT(STEADY) | BIT(PROMPT) | BIT(REPLY),
        BIT(PERSISTED),
        BIT(LEASE),
        BIT(LOCK),
        BIT(WATCH),
        BIT(CATCH_UP),
        BIT(STICKY),
    };
    for (size_t i = 0; i < sizeof rooms / sizeof rooms[0]; i++) {
        if (rooms[i] >> judge & 1) {
            return rooms[i];
        }
    }
    return 0;
}

/* Whole rooms are told or not, so any judge of one stands for it. */
static bool is_told(const struct check *check, enum check_judge judge)
{
    return (check->options.untold >> judge & 1) == 0;
}

static void record(struct check *check, enum check_judge judge, uint64_t now, uint32_t machine,
                   const char *format, va_list arguments) __attribute__((format(printf, 5, 0)));

static void record(struct check *check, enum check_judge judge, uint64_t now, uint32_t machine,
                   const char *format, va_list arguments)
{
    check->is_violated = true;
    check->violation.judge = judge;
    check->violation.time_ns = now;
    check->violation.machine = machine;
    (void)vsnprintf(check->violation.sentence, sizeof check->violation.sentence, format, arguments);
    /* Keys and values may be any bytes; a sentence is one line of print. */
    for (char *at = check->violation.sentence; *at; at++) {
        if ((unsigned char)*at < ' ' || (unsigned char)*at == 0x7f) {
            *at = '?';
        }
    }
}

void check_violate(struct check *check, enum check_judge judge, uint64_t time_ns, uint32_t machine,
                   const char *format, ...)
{
    if (!is_heard(check, judge)) {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    record(check, judge, time_ns, machine, format, arguments);
    va_end(arguments);
}

/* In a lossy world what was synced may be gone. Judges whose findings can follow
 * from that say nothing once it happened; who leads and who votes does not. */
static bool may_be_loss(const struct check *check, const struct check_cluster *cluster,
                        enum check_judge judge)
{
    if (!check->options.is_lossy || judge == CHECK_ELECTION || judge == CHECK_LOCK ||
        judge == CHECK_BOOTSTRAP) {
        return false;
    }
    return judge == CHECK_DURABILITY || judge == CHECK_PERSISTED || judge == CHECK_VOTE || !cluster ||
           cluster->is_damaged;
}

void check_found(struct check *check, struct check_cluster *cluster, enum check_judge judge, uint64_t now,
                 uint32_t machine, const char *format, ...)
{
    if (may_be_loss(check, cluster, judge)) {
        if (cluster) {
            cluster->is_damaged = true;
        }
        return;
    }
    if (!is_heard(check, judge)) {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    record(check, judge, now, machine, format, arguments);
    va_end(arguments);
    size_t used = strlen(check->violation.sentence);
    check_loss_tell(check, cluster, judge, check->violation.sentence + used,
                    sizeof check->violation.sentence - used);
}

/* --- what they are told --- */

void check_start(struct check *check, uint64_t now, uint32_t number, uint32_t incarnation)
{
    (void)now;
    struct check_member *member = check_member(check, number);
    check_arm(check, CHECK_ASSERTION);
    member->is_up = true;
    member->incarnation = incarnation;
    member->started_ns = now;
    member->role = RAFT_FOLLOWER;
    member->term = 0;
    member->voted_term = 0;
    member->voted = RAFT_NONE;
    member->log = (struct check_tip){0};
    member->is_log_known = false;
    member->commit = 0;
    member->applied = 0;
    member->is_applied_known = false;
    member->halves[0].count = 0;
    member->halves[1].count = 0;
    member->resigned_ns = 0;
    member->standing = (struct check_standing){0};
    member->heard = (struct check_heard){0};
    member->weak = (struct check_weak){0};
    member->backing = (struct check_backing){0};
    member->stream = (struct check_stream){0};
    member->catchup.is_open = false;
    member->foreign_cluster = 0;
    check_calm_forget(check, number, 0);
    check_questions_forget(&check->open, number, 0);
    check_watch_lost(check, number, 0);
    member->working_ns = 0;
    member->leaving_ns = 0;
}

void check_asks_first(struct check *check, uint32_t number)
{
    check_member(check, number)->backing.is_needed = true;
}

void check_down(struct check *check, uint64_t now, uint32_t number, bool power)
{
    (void)now;
    struct check_member *member = check_member(check, number);
    if (power && member->is_lied_to && member->identity) {
        check_loss_suffered(member);
        member->identity->promised_term = 0;
    }
    member->is_up = false;
    member->role = RAFT_FOLLOWER;
    member->is_power_lost |= power;
}

void check_stopped(struct check *check, uint64_t now, uint32_t number, const struct check_stop *stop)
{
    struct check_member *member = check_member(check, number);
    if (!check->options.is_foreign) {
        if (stop->end == MEMBER_END_REMOVED) {
            check_reply_departed(check, now, member);
        }
        check_survival_stopped(check, now, member, stop);
    }
    member->is_power_lost |= stop->end == MEMBER_END_DISK; /* A part of what it could not write may be there. */
    member->is_up = false;
    member->role = RAFT_FOLLOWER;
}

void check_wipe(struct check *check, uint64_t now, uint32_t number)
{
    (void)now;
    struct check_member *member = check_member(check, number);
    if (member->identity) {
        check_loss_suffered(member);
    }
    member->disk = (struct check_tip){0};
    member->disk_cut = 0;
    member->disk_term = 0;
    member->disk_vote = RAFT_NONE;
    member->is_power_lost = true; /* What was put in its place is told by the next start. */
    member->is_lied_to = false;
    if (!member->identity) {
        return;
    }
    /* Its votes stay given. What it begins with if it comes back under this id is
     * another matter: that it is less is what wiping means. */
    member->identity->machine = 0;
    member->identity->is_wiped = true;
    member->identity->promised_term = 0;
    member->cluster->is_damaged |= check->options.is_lossy;
    member->identity = NULL;
    member->cluster = NULL;
}

void check_lie(struct check *check, uint64_t now, uint32_t number)
{
    (void)now;
    check_member(check, number)->is_lied_to = true;
}

void check_identity(struct check *check, uint64_t now, uint32_t number, uint64_t cluster_id, raft_id id)
{
    (void)now;
    struct check_member *member = check_member(check, number);
    bool is_known = member->cluster && member->cluster->id == cluster_id;
    check_identify(member, is_known ? member->cluster : check_cluster(check, cluster_id), id);
}

void check_joined(struct check *check, uint64_t now, uint32_t number)
{
    check_configuration_joined(check, now, check_member_known(check, number));
}

/* Is somebody else of its cluster at work? */
static bool has_company(const struct check *check, const struct check_member *member)
{
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        const struct check_member *other = check->members[number];
        if (other && other != member && other->is_up && other->cluster == member->cluster) {
            return true;
        }
    }
    return false;
}

void check_restoring(struct check *check, uint32_t number)
{
    struct check_member *member = check_member_known(check, number);
    const struct check_cluster *cluster = member->cluster;
    bool is_used = cluster->is_restored ? member->identity->is_restored : cluster->founders.count > 0;
    if (is_used && !has_company(check, member)) {
        raft_id id = member->identity->id;
        member->identity->machine = 0;
        member->identity = NULL;
        check_identify(member, check_cluster_make(check, cluster->id), id);
    }
    member->identity->is_restored = true;
    member->cluster->is_restored = true;
}

/* The newest of that id that was there before `cluster`. */
static struct check_cluster *cluster_before(const struct check *check, const struct check_cluster *cluster,
                                            uint64_t id)
{
    for (uint32_t slot = cluster->slot; slot-- > 0;) {
        if (check->clusters[slot]->id == id) {
            return check->clusters[slot];
        }
    }
    return NULL;
}

void check_restored(struct check *check, uint64_t now, uint32_t number, const struct check_restored *restored)
{
    struct check_member *member = check_member_known(check, number);
    struct check_cluster *cluster = member->cluster;
    if (cluster->parent || cluster->store.applied > 0) {
        return; /* Another member of it was first. */
    }
    cluster->parent = cluster_before(check, cluster, restored->cluster_id);
    cluster->begun_revision = restored->revision;
    cluster->store.compacted = restored->revision + restored->bump; /* At most. */
    if (cluster->parent) {
        check_store_adopt(&cluster->store, &cluster->parent->store, restored);
        check_lease_adopt(&cluster->lease, &cluster->parent->lease, restored->index, now);
    }
}

void check_forced(struct check *check, uint64_t now, uint32_t number)
{
    struct check_member *member = check_member_known(check, number);
    struct check_cluster *parent = member->cluster;
    raft_id id = member->identity->id;
    struct check_cluster *cluster = check_cluster_make(check, parent->id);
    cluster->parent = parent;
    cluster->is_inheriting = true;
    cluster->begun_ns = now;
    member->identity->machine = 0;
    member->identity = NULL;
    check_identify(member, cluster, id);
    cluster->founders = (struct check_electorate){.count = 1}; /* It goes on alone. */
    cluster->founders.voters[0] = member->identity;
    /* What is beyond the commit it gives up: its disk holds what it says it does. */
    member->disk = (struct check_tip){0};
    member->disk_cut = 0;
    member->disk_term = 0;
    member->disk_vote = RAFT_NONE;
}

void check_role(struct check *check, uint64_t now, uint32_t number, enum raft_role role, raft_term term,
                raft_id leader)
{
    struct check_member *member = check_member_known(check, number);
    /* Who leads on in another term has yet to win that one. */
    bool is_won = role == RAFT_LEADER && (member->role != RAFT_LEADER || member->led_term != term);
    check_calm_role(check, now, member, role, term);
    check_leading_role(check, now, member, role, term);
    if (role == RAFT_CANDIDATE || role == RAFT_PRE_CANDIDATE) {
        check_sticky_stands(check, now, member, role == RAFT_CANDIDATE ? term : term + 1);
    }
    check_vote_term(check, now, member, term);
    member->role = role;
    member->moved_ns = now;
    if (role == RAFT_CANDIDATE || role == RAFT_PRE_CANDIDATE) {
        member->heard.leader_ns = 0;
        check_configuration_stands(check, now, member);
    }
    if (role == RAFT_CANDIDATE) {
        check_backing_needed(check, now, member);
    }
    if (is_won) {
        member->led_term = term;
        check_election_won(check, now, member);
        check_persisted_won(check, now, member);
        check_log_complete(check, now, member);
    } else if (leader != RAFT_NONE && leader != member->identity->id) {
        check_bootstrap_moved(check, now, member, leader, "follows a leader");
    }
}

void check_vote(struct check *check, uint64_t now, uint32_t number, raft_term term, raft_id vote)
{
    struct check_member *member = check_member_known(check, number);
    check_vote_cast(check, now, member, term, vote);
    check_sticky_voted(check, now, member, term, vote);
    if (vote != RAFT_NONE && vote != member->identity->id) {
        check_bootstrap_moved(check, now, member, vote, "voted");
    }
}

void check_append(struct check *check, uint64_t now, uint32_t number, const struct raft_entry *entry)
{
    struct check_member *member = check_member_known(check, number);
    if (member->role != RAFT_LEADER) {
        check_bootstrap_moved(check, now, member, RAFT_NONE, "appended an entry");
    }
    check_configuration_append(check, now, member, entry);
    if (member->role == RAFT_LEADER && entry->type != RAFT_ENTRY_NORMAL && !check->options.is_foreign) {
        check_membership_proposed(check, now, member, entry);
    }
    if (is_told(check, CHECK_LOG_MATCHING)) {
        check_log_append(check, now, member, entry);
    }
}

void check_truncate(struct check *check, uint64_t now, uint32_t number, raft_index index)
{
    struct check_member *member = check_member_known(check, number);
    check_configuration_truncate(member, index);
    check_log_truncate(check, now, member, index);
}

void check_commit(struct check *check, uint64_t now, uint32_t number, raft_index index)
{
    struct check_member *member = check_member_known(check, number);
    if (member->role != RAFT_LEADER) {
        check_bootstrap_moved(check, now, member, RAFT_NONE, "committed");
    }
    if (is_told(check, CHECK_LOG_MATCHING)) {
        check_log_commit(check, now, member, index);
    }
}

void check_restore(struct check *check, uint64_t now, uint32_t number, const struct raft_snapshot *snapshot)
{
    struct check_member *member = check_member_known(check, number);
    check_bootstrap_moved(check, now, member, RAFT_NONE, "restored a snapshot");
    member->standing.restored = snapshot->index;
    check_log_restore(check, now, member, snapshot->index, snapshot->term);
}

static void resolve(struct check_cluster *cluster, struct check_electorate *half,
                    const struct raft_id_set *ids)
{
    half->count = ids->count;
    for (uint32_t slot = 0; slot < ids->count; slot++) {
        half->voters[slot] = check_identity_of(cluster, ids->ids[slot]);
    }
}

/* Another core changes who votes, and only it knows when that is in force: majorities of this
 * cluster are not counted from here on. */
static void forget_voters(struct check *check, struct check_cluster *cluster)
{
    cluster->is_changing = true;
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        struct check_member *member = check->members[number];
        if (member && member->cluster == cluster) {
            member->halves[0].count = 0;
            member->halves[1].count = 0;
        }
    }
}

static bool is_in(const struct raft_conf_state *configuration, raft_id id)
{
    return check_is_listed(&configuration->voters, id) ||
           check_is_listed(&configuration->voters_outgoing, id) ||
           check_is_listed(&configuration->learners, id);
}

void check_configuration(struct check *check, uint64_t now, uint32_t number,
                         const struct raft_conf_state *configuration)
{
    struct check_member *member = check_member_known(check, number);
    struct check_cluster *cluster = member->cluster;
    if (check->options.is_foreign && (configuration->voters.count == 0 || cluster->is_changing)) {
        forget_voters(check, cluster);
        return;
    }
    check_configuration_state(member, configuration);
    resolve(cluster, &member->halves[0], &configuration->voters);
    resolve(cluster, &member->halves[1], &configuration->voters_outgoing);
    bool is_out = member->role == RAFT_LEADER && !is_in(configuration, member->identity->id);
    member->resigned_ns = is_out ? member->moved_ns : 0;
    if (cluster->founders.count == 0) {
        cluster->founders = member->halves[0];
    }
    if (member->role != RAFT_LEADER) {
        return;
    }
    check_leading_joined(now, member);
    /* Who leaves and comes back is replicated to from the beginning. */
    for (uint32_t slot = 0; slot < cluster->identity_count; slot++) {
        struct check_identity *identity = cluster->identities[slot];
        if (!is_in(configuration, identity->id)) {
            identity->match = 0;
        }
    }
}

void check_match(struct check *check, uint64_t now, uint32_t number, raft_id peer, raft_index match)
{
    if (is_told(check, CHECK_LOG_MATCHING)) {
        check_log_match(check, now, check_member_known(check, number), peer, match);
    }
}

void check_restarted(struct check *check, uint64_t now, uint32_t number,
                     const struct raft_status_report *status)
{
    struct check_member *member = check_member_known(check, number);
    if (member->cluster->is_inheriting) {
        member->cluster->is_inheriting = false;
        member->cluster->inherited = status->hard_state.commit;
        check_lease_adopt(&member->cluster->lease, &member->cluster->parent->lease, status->applied, now);
        if (status->applied > 0) { /* Its snapshot may be of after a compaction. */
            member->cluster->store.compacted = member->cluster->parent->store.compacted;
        }
    }
    check_vote_restarted(check, now, member, &status->hard_state);
    check_log_restarted(check, now, member, status);
    member->is_power_lost = false;
}

void check_written(struct check *check, uint64_t now, uint32_t number, const struct disk_tag *tag)
{
    (void)now;
    (void)number;
    (void)tag;
    check->has_disk = true;
}

void check_durable(struct check *check, uint64_t now, uint32_t number, const struct disk_tag *tag)
{
    struct check_member *member = check_member_known(check, number);
    if (is_told(check, CHECK_PERSISTED)) {
        check_persisted_durable(check, member, tag);
    }
    if (check->options.is_foreign && tag->record == DISK_HARD_STATE && tag->vote != RAFT_NONE) {
        check_vote_promised(check, now, member, tag->term, tag->vote);
        check->has_votes = true; /* Whoever writes down its own writes down those it gives. */
    }
}

void check_drift(struct check *check, uint32_t drift_ppm)
{
    if (check->options.drift_ppm < drift_ppm) {
        check->options.drift_ppm = drift_ppm;
    }
}

void check_freeze(struct check *check, uint64_t duration_ns)
{
    check->frozen_ns += duration_ns;
}

void check_send(struct check *check, uint64_t now, uint32_t number, uint32_t to,
                const struct wire_message *message)
{
    if (message->kind == WIRE_RESPONSE) {
        if (is_told(check, CHECK_WATCH)) {
            check_overheard_response(check, now, check_member_known(check, number), to, &message->response);
        }
        if (is_told(check, CHECK_PROMPT)) {
            check_calm_response(check, now, check_member_known(check, number), to, &message->response);
        }
    } else if (message->kind == WIRE_RAFT &&
               (message->raft.type == RAFT_MSG_APP_RESP || message->raft.type == RAFT_MSG_VOTE_RESP)) {
        if (is_told(check, CHECK_PERSISTED)) {
            check_persisted_sent(check, now, check_member_known(check, number), &message->raft);
        }
        if (message->raft.type == RAFT_MSG_APP_RESP && message->raft.reject) {
            check_catchup_refused(check, now, check_member_known(check, number), &message->raft);
        }
    } else if (message->kind == WIRE_RAFT && message->raft.type == RAFT_MSG_APP) {
        check_restraint_sent(check, now, check_member_known(check, number), &message->raft);
    } else if (message->kind == WIRE_RAFT && message->raft.type == RAFT_MSG_PRE_VOTE_RESP &&
               !message->raft.reject) {
        check_pre_vote_granted(check, now, check_member_known(check, number), &message->raft);
    } else if (message->kind == WIRE_RAFT && message->raft.type == RAFT_MSG_VOTE) {
        check_vote_asked(check, now, check_member_known(check, number), &message->raft);
        if (is_told(check, CHECK_PERSISTED)) {
            check_persisted_sent(check, now, check_member_known(check, number), &message->raft);
        }
    }
}

void check_receive(struct check *check, uint64_t now, uint32_t number, uint32_t from,
                   const struct wire_message *message)
{
    struct check_member *member = check_member_known(check, number);
    if (message->kind == WIRE_REQUEST) {
        if (is_told(check, CHECK_WATCH)) {
            check_overheard_request(check, now, member, from, &message->request);
        }
        if (is_told(check, CHECK_PROMPT)) {
            check_calm_request(check, now, member, from, &message->request);
        }
    } else if (message->kind == WIRE_HELLO) {
        check_watch_lost(check, number, from); /* It has given up the connection before, if there was one. */
    } else if (message->kind <= WIRE_SNAPSHOT_CHUNK && message->cluster_id != member->cluster->id) {
        check_bootstrap_foreign(member, now, message);
    } else if (message->kind == WIRE_RAFT) {
        check_bootstrap_familiar(member, message->from);
        if (message->to != member->identity->id) {
            return; /* It is for whoever the machine was before. */
        }
        if (message->raft.type == RAFT_MSG_PRE_VOTE) {
            check_pre_vote_asked(check, now, member, &message->raft);
        }
        check_backing_heard(member, &message->raft);
        bool is_answer =
            message->raft.type == RAFT_MSG_APP_RESP || message->raft.type == RAFT_MSG_HEARTBEAT_RESP;
        if (message->raft.type == RAFT_MSG_APP_RESP) {
            check_restraint_answered(member, message->raft.from);
        }
        if (is_answer && is_told(check, CHECK_STEADY)) {
            check_leading_heard(now, member, &message->raft);
        }
        if (is_told(check, CHECK_STICKY)) {
            check_sticky_received(now, member, &message->raft);
        }
    }
}

void check_hung_up(struct check *check, uint32_t number, uint32_t client)
{
    check_calm_forget(check, number, client);
    check_reply_void(check, number, client);
    check_watch_lost(check, number, client);
}

void check_apply(struct check *check, uint64_t now, uint32_t number, const struct raft_entry *entry,
                 const struct wire_proposal *proposal, enum base_status status, int64_t revision)
{
    struct check_member *member = check_member_known(check, number);
    if (status != BASE_OK) {
        check_store_refused(check, now, member, entry->index, status, revision);
    } else if (proposal) {
        check_store_made(check, now, member, proposal->request.kind);
    }
    member->stream.changes = 0;
    bool is_first = check_store_apply(check, now, member, entry, status, revision);
    if (is_first && proposal && status == BASE_OK) {
        check_alarms_apply(member->cluster, entry->index, &proposal->request);
    }
    if (is_told(check, CHECK_LOG_MATCHING)) {
        check_log_apply(check, now, member, entry);
    }
    if (is_first && entry->index == member->cluster->inherited) {
        member->cluster->begun_revision = revision;
    }
    if (entry->type != RAFT_ENTRY_NORMAL) {
        check_calm_moved(check, now);
        check_configuration_applied(check, now, member, entry, status);
    }
    if (!is_first && is_told(check, CHECK_LEASE)) {
        check_lease_applied_late(now, member, entry, proposal);
    }
    if (is_first && proposal && entry->index <= member->cluster->inherited) {
        check_lease_inherit(check, now, member, entry, proposal, status);
        check_history_inherit(member, proposal, status);
    }
    if (!is_first || entry->index <= member->cluster->inherited) {
        return; /* It took effect before, and was judged then. */
    }
    if (proposal && is_told(check, CHECK_HISTORY)) {
        check_history_apply(check, now, member, entry->index, proposal, status);
    }
    if (is_told(check, CHECK_LEASE)) {
        check_lease_apply(check, now, member, entry, proposal, status);
    }
}

void check_change(struct check *check, uint64_t now, uint32_t number, const struct kv_event *event,
                  int64_t sub)
{
    if (is_told(check, CHECK_STORE)) {
        check_store_change(check, now, check_member_known(check, number), event, sub);
    }
}

void check_snapshot(struct check *check, uint64_t now, uint32_t number, raft_index index, raft_term term,
                    uint64_t hash, bool installed)
{
    struct check_member *member = check_member_known(check, number);
    if (installed) {
        check_log_installed(check, now, member, (struct check_tip){.index = index, .term = term});
        member->stream = (struct check_stream){0};
        check_catchup_installed(check, member);
        /* Whoever waits for an entry that is in it is not told, and waits for its own timeout. */
        check_calm_forget(check, number, 0);
    }
    check_configuration_snapshot(check, now, member, index);
    check_store_hash(check, now, member, index, -1, hash);
}

void check_promote(struct check *check, uint64_t now, uint32_t number, raft_term term, uint64_t leases)
{
    (void)leases;
    check_lease_promoted(check, now, check_member_known(check, number), term);
}

void check_demote(struct check *check, uint64_t now, uint32_t number, raft_term term)
{
    (void)check;
    (void)now;
    (void)number;
    (void)term;
}

void check_renew(struct check *check, uint64_t now, uint32_t number, int64_t lease, int64_t ttl_s)
{
    if (is_told(check, CHECK_LEASE)) {
        check_lease_renewed(check, now, check_member_known(check, number), lease, ttl_s);
    }
}

void check_expire(struct check *check, uint64_t now, uint32_t number, int64_t lease)
{
    (void)check;
    (void)now;
    (void)number;
    (void)lease;
}

void check_invoke(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                  const struct wire_request *request)
{
    (void)client;
    if (is_told(check, CHECK_HISTORY)) {
        check_history_invoke(check, now, call, request);
    }
    if (is_told(check, CHECK_LEASE)) {
        check_lease_invoke(check, request);
        check_restraint_invoke(check, now, client, request);
    }
}

void check_return(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                  const struct wire_request *request, const struct wire_response *response, bool is_unknown)
{
    if (is_told(check, CHECK_HISTORY)) {
        check_history_return(check, now, client, call, request, response, is_unknown);
    }
}

void check_watched(struct check *check, uint64_t now, uint32_t client, uint64_t watch,
                   const struct wire_watch *batch)
{
    if (is_told(check, CHECK_WATCH)) {
        check_watch_batch(check, now, client, watch, batch);
    }
}

void check_lock_acquired(struct check *check, uint64_t now, uint32_t client, struct base_bytes name,
                         int64_t revision)
{
    if (is_told(check, CHECK_LOCK)) {
        check_lock_take(check, now, client, name, revision);
    }
}

void check_lock_released(struct check *check, uint64_t now, uint32_t client, struct base_bytes name)
{
    if (is_told(check, CHECK_LOCK)) {
        check_lock_leave(check, now, client, name);
    }
}

void check_settled(struct check *check, uint64_t now, uint32_t number, raft_index applied, int64_t revision,
                   uint64_t store_hash)
{
    check_durability_settled(check, now, check_member_known(check, number), applied, revision, store_hash);
}

void check_demanded(struct check *check)
{
    check_arm(check, CHECK_PROGRESS);
}

void check_end(struct check *check, uint64_t now)
{
    check_durability_end(check, now);
}

int64_t check_lost(const struct check *check)
{
    int64_t lost = 0;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *cluster = check->clusters[slot];
        if (cluster->parent && !cluster->is_inheriting &&
            cluster->parent->history.acknowledged > cluster->begun_revision) {
            lost += cluster->parent->history.acknowledged - cluster->begun_revision;
        }
    }
    return lost;
}

int64_t check_lease_margin(const struct check *check)
{
    int64_t margin = INT64_MAX;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        int64_t of_cluster = check->clusters[slot]->lease.margin_ns;
        margin = margin < of_cluster ? margin : of_cluster;
    }
    return margin;
}
