/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/check.h"

#include "core/member/database.h"
#include "core/member/self.h"
#include "core/member/storage.h"
#include "core/raft/conf_change.h"
#include "core/raft/id_set.h"

#include <assert.h>

/* Raft has been heard out: what we took from it is what it says. */
static void check_raft(const struct member *member, const struct raft_status_report *raft)
{
    assert(member->id == raft->id && member->id != RAFT_NONE && member->cluster_id != 0);
    if (member_storage_is_syncing(member)) {
        return; /* Raft is heard out once the disk is done. */
    }
    assert(!raft_has_ready(member->raft));
    assert(member->role == raft->role);
    assert(member->leader == raft->leader);
    assert(member->term == raft->hard_state.term);
    assert(member_is_leader(member) || !lease_is_primary(member->lessor.lessor));
}

/* No promise is given before its time, and none is kept back after it. */
static void check_storage(const struct member_storage *storage)
{
    uint64_t before = wal_durable(storage->wal);
    assert(storage->ticket_needed <= storage->ticket_written);
    assert(storage->held_count <= storage->held_capacity);
    for (uint32_t i = 0; i < storage->held_count; i++) {
        uint32_t slot = (storage->held_first + i) & (storage->held_capacity - 1);
        assert(storage->held[slot].ticket > before || (i > 0 && storage->held[slot].ticket == before));
        before = storage->held[slot].ticket;
    }
    assert(storage->held_count == 0 || before <= storage->ticket_needed);
}

static void check_apply(const struct member_apply *apply, const struct raft_status_report *raft,
                        bool is_committing)
{
    assert(apply->applied <= apply->handed_to);
    assert(apply->handed_to <= raft->hard_state.commit);
    assert(apply->applied == apply->handed_to || apply->is_woken || apply->awaits_sync || is_committing);
}

static void check_proposals(const struct member_proposals *proposals)
{
    uint32_t waiting_count = 0;
    assert(proposals->count <= proposals->capacity);
    for (uint32_t i = 0; i < proposals->count; i++) {
        const struct member_pending *pending =
            &proposals->ring[(proposals->first + i) & (proposals->capacity - 1)];
        bool is_waiting = pending->state == MEMBER_PENDING_WAITING;
        assert(is_waiting == (pending->payload.size > 0));
        waiting_count += is_waiting;
    }
    assert(waiting_count == proposals->waiting_count);
}

/* Whoever can go on is not forgotten: the stage will run. */
static void check_reads(const struct member_reads *reads, raft_index applied, bool is_defragmenting)
{
    assert(reads->is_round_open == (reads->round.count > 0));
    assert(!reads->is_round_open || reads->confirmed.count == 0);
    if (is_defragmenting) {
        return;
    }
    assert(reads->confirmed.count == 0 || applied < reads->index || reads->is_woken);
    assert(reads->local.count == 0 || reads->is_woken);
    assert(reads->next.count == 0 || reads->is_round_open || reads->confirmed.count > 0 || reads->is_woken);
}

static void check_snapshots(const struct member_snapshots *snapshots, raft_index applied)
{
    bool is_making = snapshots->stream || snapshots->ended != 0;
    assert(snapshots->newest.index <= applied);
    assert(!snapshots->stream || snapshots->ended == 0);
    assert(!is_making || (snapshots->making.index > snapshots->newest.index));
    assert(!is_making || snapshots->making.index <= applied);
    assert(!snapshots->is_installing || (!snapshots->is_receiving && !snapshots->stream));
    for (uint32_t i = 0; i < snapshots->sending_count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            assert(snapshots->sendings[i].to != snapshots->sendings[j].to);
        }
    }
}

/* Who belongs to us is who Raft counts, in its role there. */
static void check_cluster(const struct member *member)
{
    const struct member_cluster *cluster = &member->cluster;
    const struct raft_conf_state *configuration = raft_configuration(member->raft);
    for (uint32_t i = 0; i < cluster->count; i++) {
        raft_id id = cluster->members[i].id;
        assert(i == 0 || cluster->members[i - 1].id < id);
        assert(!member_cluster_is_removed(cluster, id));
        if (!member->snapshots.is_installing) { /* Else Raft has it already, and we do not. */
            assert(raft_conf_has(configuration, id));
            assert(cluster->members[i].is_learner == raft_id_set_has(&configuration->learners, id));
        }
    }
}

static void check_watches(const struct member_watches *watches)
{
    for (uint32_t i = 1; i < watches->count; i++) {
        assert(watches->list[i - 1].number < watches->list[i].number);
    }
}

void member_check(const struct member *member)
{
    if (member->is_stopped || !member->boot.is_over) {
        return;
    }
    struct raft_status_report raft;
    raft_get_status(member->raft, &raft);
    check_raft(member, &raft);
    check_storage(&member->storage);
    check_apply(&member->apply, &raft, member_database_is_committing(member));
    check_proposals(&member->proposals);
    check_reads(&member->reads, member->apply.applied, member_is_defragmenting(member));
    check_snapshots(&member->snapshots, member->apply.applied);
    check_cluster(member);
    check_watches(&member->watches);
    assert(!member->is_published || member->hello_count == 0); /* All who wait have been let in. */
}
