/* Passes applied entries, and their effects on keys and leases, to the checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/limits.h"
#include "sim/check/observe/filter.h"
#include "sim/check/raft/log.h"
#include "sim/check/service/agreement.h"

void check_apply(struct check *check, uint64_t now, uint32_t number, const struct raft_entry *entry,
                 const struct wire_proposal *proposal, enum base_status status, int64_t revision)
{
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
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
    if (!sees(check, CHECK_SEES_RAFT_STATE)) {
        check_agreement_apply(check, now, member, entry);
    } else if (is_told(check, CHECK_LOG_MATCHING)) {
        check_log_apply(check, now, member, entry);
    }
    /* A snapshot may cover all inherited entries. The next one is the new leader's own, and makes no revision. */
    bool follows_snapshot = member->cluster->inherited > 0 && member->cluster->begun_revision == 0 &&
                            entry->index == member->cluster->inherited + 1;
    if (is_first && (entry->index == member->cluster->inherited || follows_snapshot)) {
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
        return; /* It was checked when it was first applied. */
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
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    if (is_told(check, CHECK_STORE)) {
        check_store_change(check, now, check_member_known(check, number), event, sub);
    }
}

void check_snapshot(struct check *check, uint64_t now, uint32_t number, raft_index index, raft_term term,
                    uint64_t hash, bool installed)
{
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    struct check_member *member = check_member_known(check, number);
    if (installed) {
        check_log_installed(check, now, member, (struct check_tip){.index = index, .term = term});
        member->stream = (struct check_stream){0};
        check_catchup_installed(check, member);
        check_calm_installed(check, number);
    }
    check_configuration_snapshot(check, now, member, index);
    check_store_hash(check, now, member, index, -1, hash);
}

void check_promote(struct check *check, uint64_t now, uint32_t number, raft_term term, uint64_t leases)
{
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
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
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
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
