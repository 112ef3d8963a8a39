/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/lease.h"

#include "sim/check/clocks.h"
#include "sim/check/liveness/renewal_streams.h"
#include "sim/check/service/lease_checkpoint.h"
#include "sim/check/state.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#define SECOND_NS UINT64_C(1000000000)
#define MILLION UINT64_C(1000000)
#define TTL_MAX_S INT64_C(1000000000) /* What is longer never ends within a run. */

enum {
    SWEEP_S = 2,
    SCAN_MS = 500, /* The lessor looks this often, */
    REVOKED_A_SECOND = 750,
    REVOKED_AT_ONCE = 16, /* What is due besides waits for its turn, */
    TURN_S = 5,           /* which is so long on a slow disk. */
    SLACK_S = 2,          /* and needs so long to get a revocation through, */
    LOST_ATTEMPTS_S = 21, /* three times lost included. */
    GRACE_S = 30,
};

void check_lease_release(struct check_lease *lease)
{
    check_table_release(&lease->table);
    free(lease->records);
    free(lease->checkpoints);
    *lease = (struct check_lease){0};
}

void check_lease_reset(struct check_lease *lease)
{
    check_table_reset(&lease->table);
    lease->count = 0;
    lease->promoted_term = 0;
    lease->promoted_ns = 0;
    lease->extension_ns = 0;
    lease->primary = 0;
    lease->work_ns = 0;
    lease->revoked_ns = 0;
    lease->applied_ns = 0;
    lease->applied_term = 0;
    lease->awaited = 0;
    lease->lag_ns = 0;
    lease->sweep_ns = 0;
    lease->margin_ns = INT64_MAX;
    lease->checkpoint_count = 0;
}

static struct check_lease_record *find(const struct check_lease *lease, int64_t id)
{
    uint32_t slot = check_table_find(&lease->table, (uint64_t)id);
    return slot == CHECK_TABLE_NONE ? NULL : &lease->records[slot];
}

static struct check_lease_record *make(struct check_lease *lease, int64_t id)
{
    struct check_lease_record *record = find(lease, id);
    if (record) {
        return record;
    }
    lease->records =
        check_reserve(lease->records, &lease->capacity, lease->count + 1, sizeof lease->records[0]);
    check_table_add(&lease->table, (uint64_t)id, lease->count);
    record = &lease->records[lease->count++];
    *record =
        (struct check_lease_record){.id = id, .late_work_ns = UINT64_MAX, .unnoted_work_ns = UINT64_MAX};
    return record;
}

static uint64_t ttl_ns(int64_t ttl_s)
{
    return (uint64_t)(ttl_s < TTL_MAX_S ? ttl_s : TTL_MAX_S) * SECOND_NS;
}

/* The instant before which what was promised must not go. */
static uint64_t end_of(const struct check *check, struct check_promise promise)
{
    if (promise.ttl_ns == 0) {
        return 0;
    }
    return check_countdown_earliest_end(check, check_lease_countdown(check, promise.from_ns, promise.ttl_ns));
}

/* Whether the lease's end at `gone_ns` breaks the promise. */
static bool is_early(struct check *check, const struct check_lease_record *record,
                     struct check_promise promise, uint64_t gone_ns)
{
    return promise.ttl_ns > 0 &&
           check_countdown_must_run(check, CHECK_BIT(LEASE), CHECK_TIMED_LEASE,
                                    check_lease_countdown(check, promise.from_ns, promise.ttl_ns),
                                    gone_ns + check_lease_allowance_ns(check, record->ttl_s));
}

static struct check_promise promise_of(const struct check_lease_record *record)
{
    return (struct check_promise){record->promised_ns, record->promised_ttl_ns};
}

/* What the newest primary's promotion has given the lease, unless it was renewed since. */
static struct check_promise extension_of(const struct check_lease *lease,
                                         const struct check_lease_record *record)
{
    if (!record->is_extended || record->ttl_s <= 0) {
        return (struct check_promise){0, 0};
    }
    int64_t ttl_s = record->extended_s > 0 ? record->extended_s : record->ttl_s;
    return (struct check_promise){lease->promoted_ns, lease->extension_ns + ttl_ns(ttl_s)};
}

/* Before which instant the lease must not go, by the last renewal that a client
 * knows of and by the newest primary's promotion. */
static uint64_t lower_bound(const struct check *check, const struct check_lease *lease,
                            const struct check_lease_record *record)
{
    uint64_t bound = end_of(check, promise_of(record));
    uint64_t extended = end_of(check, extension_of(lease, record));
    return bound < extended ? extended : bound;
}

bool check_lease_lasts(const struct check *check, uint64_t now, const struct check_cluster *cluster,
                       int64_t id, uint64_t duration_ns)
{
    const struct check_lease_record *record = find(&cluster->lease, id);
    if (record && record->remaining_s > 0) {
        duration_ns += check->calm.rest.answer_ns;
    }

    return record && record->is_present && !record->is_free &&
           lower_bound(check, &cluster->lease, record) >
               now + duration_ns + check_ttl_spread_ns(check, record->ttl_s);
}

bool check_lease_is_over(uint64_t now, const struct check_cluster *cluster, int64_t id, uint64_t duration_ns)
{
    const struct check_lease_record *record = find(&cluster->lease, id);
    return record && !record->is_present && record->gone_ns != 0 && record->gone_ns + duration_ns < now;
}

static void granted(const struct check *check, uint64_t now, struct check_lease *lease, raft_index index,
                    int64_t id, int64_t ttl_s)
{
    struct check_lease_record *record = make(lease, id);
    int64_t least_s = check->extremes.minimum_ttl_high_s;
    *record = (struct check_lease_record){
        .id = id,
        .is_present = true,
        .renewed_ns = now,
        .known_ns = now,
        .granted = index,
        .is_extended = index<lease->promoted, .ttl_s = ttl_s, .ttl_long_s = ttl_s> least_s ? ttl_s : least_s,
        .late_work_ns = UINT64_MAX,
        .noted_ns = now,
        .unnoted_work_ns = UINT64_MAX};
}

/* The keys of a lease go with it, in the same entry. */
static void require_no_keys(struct check *check, uint64_t now, struct check_member *member, int64_t id)
{
    const struct check_store *store = &member->cluster->store;
    if (!check_store_has_keys_of(store, id)) {
        return;
    }
    for (uint32_t slot = 0; slot < store->key_count; slot++) {
        const struct check_key *key = store->keys[slot];
        const struct check_change *version = check_store_version(store, key, store->revision, INT64_MAX);
        if (version && version->lease == id) {
            check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                        "key outlived its lease: lease %" PRIx64
                        " was revoked, but its key \"%.*s\" of revision %" PRId64 " remains",
                        (uint64_t)id, (int)(key->name.size < 64 ? key->name.size : 64),
                        (const char *)key->name.data, version->revision);
            return;
        }
    }
}

void check_lease_attached(struct check *check, uint64_t now, struct check_member *member, int64_t id,
                          struct base_bytes key)
{
    const struct check_lease_record *record = find(&member->cluster->lease, id);
    if (member->cluster->store.is_partial || (record && record->is_present)) {
        return;
    }
    check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                "key without a lease: m%" PRIu32 " put key \"%.*s\" with lease %" PRIx64
                ", but there is no such lease",
                member->number, (int)(key.size < 64 ? key.size : 64), (const char *)key.data, (uint64_t)id);
}

static void revoked(struct check *check, uint64_t now, struct check_member *member, raft_index index,
                    int64_t id)
{
    struct check_cluster *cluster = member->cluster;
    struct check_lease *lease = &cluster->lease;
    struct check_lease_record *record = make(lease, id);
    record->is_present = false;
    lease->revoked_ns = now;
    check_calm_add_work(check, now, 1);
    record->revoked = index;
    record->gone_ns = now;
    require_no_keys(check, now, member, id);
    uint64_t bound = lower_bound(check, lease, record);
    if (record->is_free || bound == 0) {
        return;
    }
    check_arm(check, CHECK_LEASE);
    int64_t margin = (int64_t)(now - bound);
    if (margin < lease->margin_ns) {
        lease->margin_ns = margin;
    }
    if (is_early(check, record, promise_of(record), now) ||
        is_early(check, record, extension_of(lease, record), now)) {
        /* A deposed leader may have renewed it later than the primary. */
        uint64_t renewed_ns = record->renewed_ns;
        if (renewed_ns < record->promised_ns) {
            renewed_ns = record->promised_ns;
        }
        check_found(check, cluster, CHECK_LEASE, now, member->number,
                    "lease ended early: lease %" PRIx64
                    " was revoked at %s, expected it to last until %s (renewed at %s, TTL %" PRId64 " s)",
                    (uint64_t)id, check_seconds(check, now), check_seconds(check, bound),
                    check_seconds(check, renewed_ns), record->ttl_s);
    }
}

/* The longest that a lease lasts without a further renewal, with a working leader. */
static struct check_countdown lifetime_of(const struct check *check, const struct check_lease *lease,
                                          const struct check_lease_record *record, uint32_t pending)
{
    /* A promotion that has counted from a checkpoint gives the rest alone. */
    bool is_rest = record->is_extended && record->extended_s > 0;
    int64_t minimum_s = check->extremes.minimum_ttl_high_s; /* A restart may have raised it. */
    int64_t whole_s = record->ttl_long_s > minimum_s ? record->ttl_long_s : minimum_s;
    uint64_t rest = ttl_ns(is_rest ? record->extended_s : whole_s) + SCAN_MS * MILLION +
                    pending * SECOND_NS / REVOKED_A_SECOND + SLACK_S * SECOND_NS;

    const struct check_countdown renewed = check_leaders_countdown(check, record->renewed_ns, rest);
    const struct check_countdown extended =
        check_leaders_countdown(check, lease->promoted_ns, lease->extension_ns + rest);
    bool is_renewal_later = record->renewed_ns > lease->promoted_ns + lease->extension_ns;
    if (is_renewal_later &&
        check_countdown_latest_end(check, renewed) >= check_countdown_latest_end(check, extended)) {
        return renewed;
    }
    return extended;
}

static uint64_t upper_bound(const struct check *check, const struct check_lease *lease,
                            const struct check_lease_record *record, uint32_t pending)
{
    return check_countdown_latest_end(check, lifetime_of(check, lease, record, pending));
}

/* Whether a leader has worked for long enough since the countdown's end to have acted on it. Its retries are timed by
 * the same clock. `late_work_ns` keeps the leader's work at that end. */
static bool is_overdue(struct check *check, uint64_t now, const struct check_lease *lease,
                       enum check_timed timed, struct check_countdown countdown, uint64_t *late_work_ns)
{
    uint64_t true_end_ns = countdown.from_ns + countdown.duration_ns;
    if (now <= true_end_ns) {
        *late_work_ns = UINT64_MAX;
        return false;
    }
    if (*late_work_ns == UINT64_MAX) {
        *late_work_ns = lease->work_ns;
    }

    uint64_t worked_ns = lease->work_ns - *late_work_ns;
    if (worked_ns <= LOST_ATTEMPTS_S * SECOND_NS) {
        return false;
    }

    /* The time in which the leader did not work counts for nothing, but its clock may have lost any of it. */
    uint64_t idle_ns = 0;
    if (now - true_end_ns > worked_ns) {
        idle_ns = now - true_end_ns - worked_ns;
    }
    countdown.duration_ns += idle_ns + LOST_ATTEMPTS_S * SECOND_NS;
    return check_countdown_must_be_over(check, CHECK_BIT(LEASE), timed, countdown, now);
}

/* Are more leases due than are revoked at once, and one after the other ends? */
static bool is_revoking(const struct check *check, uint64_t now, const struct check_lease *lease,
                        uint32_t pending)
{
    uint32_t overdue = 0;
    if (now > lease->revoked_ns + TURN_S * SECOND_NS) {
        return false;
    }
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        const struct check_lease_record *record = &lease->records[slot];
        overdue += record->is_present && now > upper_bound(check, lease, record, pending);
    }
    return overdue > REVOKED_AT_ONCE;
}

/* Every few minutes a primary writes down what is left of a lease that has longer than that to go, or the
 * next one would give it its whole time again. */
static void judge_note(struct check *check, uint64_t now, struct check_member *member,
                       struct check_lease_record *record)
{
    const struct check_lease *lease = &member->cluster->lease;
    const struct check_countdown interval =
        check_leaders_countdown(check, record->noted_ns, check_checkpoint_interval_ns(check) + SLACK_S * SECOND_NS);
    bool is_extended = record->is_extended && record->extended_s > 0;
    uint64_t left_from = record->renewed_ns > lease->promoted_ns ? record->renewed_ns : lease->promoted_ns;
    uint64_t end =
        check_countdown_earliest_end(check, check_leaders_countdown(check, left_from,
                                                                    ttl_ns(is_extended ? record->extended_s
                                                                                       : record->ttl_s)));
    if (end <= check_countdown_latest_end(check, interval)) {
        record->unnoted_work_ns = UINT64_MAX;
    } else if (is_overdue(check, now, lease, CHECK_TIMED_CHECKPOINT, interval, &record->unnoted_work_ns)) {
        check_found(check, member->cluster, CHECK_LEASE, now, lease->primary,
                    "checkpoint overdue: lease %" PRIx64
                    " lasts until %s, but its remaining TTL has not been checkpointed since %s",
                    (uint64_t)record->id, check_seconds(check, end), check_seconds(check, record->noted_ns));
    }
}

/* A leader that goes on committing for long after a lease was due must revoke it. */
static void sweep(struct check *check, uint64_t now, struct check_member *member)
{
    struct check_lease *lease = &member->cluster->lease;
    uint32_t pending = 0;
    bool has_timing = check_observes(check, CHECK_SEES_TIMING);
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        pending += lease->records[slot].is_present;
    }
    bool is_queueing = is_revoking(check, now, lease, pending);
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        struct check_lease_record *record = &lease->records[slot];
        if (!record->is_present) {
            continue;
        }
        if (check->options.is_lease_noted && has_timing) {
            judge_note(check, now, member, record);
        }
        struct check_countdown lifetime = lifetime_of(check, lease, record, pending);
        if (!has_timing) { /* Another core promises no pace, so it gets the grace period of a server. */
            lifetime.duration_ns += (GRACE_S - LOST_ATTEMPTS_S) * SECOND_NS;
        }
        if (is_queueing) {
            record->late_work_ns = UINT64_MAX;
        } else if (is_overdue(check, now, lease, CHECK_TIMED_LEASE, lifetime, &record->late_work_ns)) {
            uint64_t due = check_countdown_latest_end(check, lifetime);
            check_found(check, member->cluster, CHECK_LEASE, now, lease->primary,
                        "lease did not expire: lease %" PRIx64
                        " still exists at %s, but was due by %s (renewed at %s, TTL %" PRId64 " s)",
                        (uint64_t)record->id, check_seconds(check, now), check_seconds(check, due),
                        check_seconds(check, record->renewed_ns), record->ttl_long_s);
        }
    }
}

/* If the fault-free period began after the lease was due, the leader also gets the time to retry a lost revocation. */
static bool has_had_time_to_revoke(const struct check *check, uint64_t now, uint64_t due)
{
    const uint64_t retries_ns = (LOST_ATTEMPTS_S + SLACK_S) * SECOND_NS;
    if (check_calm_is_prompt(check, due - SLACK_S * SECOND_NS)) {
        return true;
    }
    return now > due && now - due > retries_ns && check_calm_is_prompt(check, now - retries_ns);
}

/* At rest nothing delays a revocation: whatever is due is gone. */
void check_lease_rest(struct check *check, uint64_t now, struct check_cluster *cluster)
{
    struct check_lease *lease = &cluster->lease;
    uint32_t pending = 0;
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        pending += lease->records[slot].is_present;
    }
    /* While others end one after the other, its turn is yet to come. */
    bool is_queueing = pending > REVOKED_AT_ONCE || now <= lease->revoked_ns + SLACK_S * SECOND_NS;
    /* Nobody can say how long a revocation waits for slow disks. */
    bool is_prompt = check->calm.rest.answer_ns != 0;
    if (pending == 0 || is_queueing || lease->primary == 0 || !is_prompt) {
        return;
    }
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        const struct check_lease_record *record = &lease->records[slot];
        if (!record->is_present) {
            continue;
        }
        const struct check_countdown lifetime = lifetime_of(check, lease, record, pending);
        uint64_t true_due = lifetime.from_ns + lifetime.duration_ns;
        bool is_late = now > true_due + check->calm.rest.answer_ns &&
                       check_countdown_must_be_over(check, CHECK_BIT(LEASE), CHECK_TIMED_LEASE, lifetime,
                                                    now - check->calm.rest.answer_ns);
        uint64_t due = check_countdown_latest_end(check, lifetime);
        if (is_late && has_had_time_to_revoke(check, now, due)) {
            check_found(check, cluster, CHECK_LEASE, now, lease->primary,
                        "lease did not expire: lease %" PRIx64
                        " still exists at %s, but was due by %s (renewed at %s, TTL %" PRId64
                        " s) in a fault-free period",
                        (uint64_t)record->id, check_seconds(check, now), check_seconds(check, due),
                        check_seconds(check, record->renewed_ns), record->ttl_long_s);
            return;
        }
    }
}

/* Does an entry take effect soon after it was written? Behind a jammed link a revocation times out
 * again and again, as all else does. */
static bool is_log_prompt(const struct check *check, uint64_t now, struct check_lease *lease,
                          raft_index index)
{
    const struct check_member *primary =
        lease->primary < check->member_capacity ? check->members[lease->primary] : NULL;
    if (lease->awaited <= index) {
        lease->lag_ns = lease->awaited != 0 ? now - lease->awaited_ns : 0;
        lease->awaited = primary && primary->log.index > index ? primary->log.index : 0;
        lease->awaited_ns = now;
    }
    uint64_t waits_ns = lease->awaited != 0 ? now - lease->awaited_ns : 0;
    return lease->lag_ns < SLACK_S * SECOND_NS && waits_ns < SLACK_S * SECOND_NS;
}

static void note_work(struct check *check, uint64_t now, struct check_member *member,
                      const struct raft_entry *entry)
{
    struct check_lease *lease = &member->cluster->lease;
    raft_term term = entry->term;
    if (is_log_prompt(check, now, lease, entry->index) && term == lease->applied_term) {
        uint64_t gap = now - lease->applied_ns;
        lease->work_ns += gap < SECOND_NS ? gap : SECOND_NS;
    }
    lease->applied_term = term;
    lease->applied_ns = now;
    if (now >= lease->sweep_ns) {
        lease->sweep_ns = now + SWEEP_S * SECOND_NS;
        sweep(check, now, member);
    }
}

static void record_checkpoint(struct check_lease *lease, struct check_lease_record *record, raft_index index,
                              int64_t remaining_s)
{
    lease->checkpoints = check_reserve(lease->checkpoints, &lease->checkpoint_capacity,
                                       lease->checkpoint_count + 1, sizeof lease->checkpoints[0]);
    lease->checkpoints[lease->checkpoint_count++] =
        (struct check_lease_checkpoint){.id = record->id, .index = index, .remaining_s = remaining_s};
    record->remaining_s = remaining_s;
}

/* Gives each adopted lease its remainder at `index`. The parent's later checkpoints and renewals are lost. */
static void adopt_checkpoints(struct check_lease *lease, const struct check_lease *parent, raft_index index)
{
    for (uint32_t slot = 0; slot < parent->checkpoint_count; slot++) {
        const struct check_lease_checkpoint *checkpoint = &parent->checkpoints[slot];
        struct check_lease_record *record = find(lease, checkpoint->id);
        const struct check_lease_record *before = find(parent, checkpoint->id);
        assert(before);

        bool is_of_this_grant = checkpoint->index >= before->granted;
        if (checkpoint->index <= index && is_of_this_grant && record && record->is_present) {
            record_checkpoint(lease, record, 0, checkpoint->remaining_s);
        }
    }
}

void check_lease_adopt(struct check_lease *lease, const struct check_lease *parent, raft_index index,
                       uint64_t now)
{
    for (uint32_t slot = 0; slot < parent->count; slot++) {
        const struct check_lease_record *before = &parent->records[slot];
        bool was_there = before->granted <= index && (before->is_present || before->revoked > index);
        if (!was_there) {
            continue;
        }
        struct check_lease_record *record = make(lease, before->id);
        record->is_present = true;
        record->is_free |= before->is_free;
        record->renewed_ns = now;
        record->noted_ns = now;
        record->ttl_s = before->ttl_s;
        record->ttl_long_s = before->ttl_long_s;
    }
    adopt_checkpoints(lease, parent, index);
}

static void written_down(struct check_lease *lease, uint64_t now, raft_index index,
                         const struct wire_request *request)
{
    for (uint32_t slot = 0; slot < request->checkpoint_count; slot++) {
        struct check_lease_record *record = find(lease, request->checkpoint_leases[slot]);
        if (record) {
            record_checkpoint(lease, record, index, request->checkpoint_remaining_s[slot]);
            record->noted_ns = now;
        }
    }
}

void check_lease_apply(struct check *check, uint64_t now, struct check_member *member,
                       const struct raft_entry *entry, const struct wire_proposal *proposal,
                       enum base_status status)
{
    struct check_lease *lease = &member->cluster->lease;
    note_work(check, now, member, entry);
    if (!proposal || status != BASE_OK) {
        return;
    }
    const struct wire_request *request = &proposal->request;
    if (request->kind == WIRE_LEASE_GRANT) {
        granted(check, now, lease, entry->index, request->lease, request->ttl_s);
    } else if (request->kind == WIRE_LEASE_REVOKE) {
        revoked(check, now, member, entry->index, request->lease);
    } else if (request->kind == WIRE_LEASE_CHECKPOINT) {
        written_down(lease, now, entry->index, request);
    }
}

void check_lease_inherit(const struct check *check, uint64_t now, struct check_member *member,
                         const struct raft_entry *entry, const struct wire_proposal *proposal,
                         enum base_status status)
{
    struct check_lease *lease = &member->cluster->lease;
    if (status != BASE_OK) {
        return;
    }
    const struct wire_request *request = &proposal->request;
    if (request->kind == WIRE_LEASE_GRANT) {
        const struct check_lease_record *before = find(&member->cluster->parent->lease, request->lease);
        granted(check, now, lease, entry->index, request->lease, request->ttl_s);
        make(lease, request->lease)->is_free = before && before->is_free; /* Its end was asked for. */
    } else if (request->kind == WIRE_LEASE_REVOKE) {
        struct check_lease_record *record = make(lease, request->lease);
        record->is_present = false;
        record->revoked = entry->index;
        record->gone_ns = now;
    } else if (request->kind == WIRE_LEASE_CHECKPOINT) {
        written_down(lease, now, entry->index, request);
    }
}

void check_lease_applied_late(uint64_t now, struct check_member *member, const struct raft_entry *entry,
                              const struct wire_proposal *proposal)
{
    struct check_lease *lease = &member->cluster->lease;
    if (!proposal || proposal->request.kind != WIRE_LEASE_GRANT || lease->primary != member->number) {
        return;
    }
    struct check_lease_record *record = find(lease, proposal->request.lease);
    if (record && record->granted == entry->index) {
        record->renewed_ns = now;
    }
}

void check_lease_promoted(struct check *check, uint64_t now, struct check_member *member, raft_term term)
{
    struct check_lease *lease = &member->cluster->lease;
    if (term < lease->promoted_term) {
        return; /* An old leader's belated promotion. */
    }
    lease->promoted_term = term;
    lease->promoted_ns = now;
    lease->extension_ns = check_options_of(check, member)->election_ns;
    lease->promoted = member->applied;
    lease->primary = member->number;
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        struct check_lease_record *record = &lease->records[slot];
        record->late_work_ns = UINT64_MAX;
        record->noted_ns = now;
        record->is_extended = record->granted < lease->promoted;
        record->extended_s = record->remaining_s;
    }
}

void check_lease_renewed(struct check *check, uint64_t now, struct check_member *member, int64_t id,
                         int64_t ttl_s)
{
    struct check_lease *lease = &member->cluster->lease;
    struct check_lease_record *record = find(lease, id);
    if (!record && !member->cluster->parent && !member->cluster->store.is_partial) {
        check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                    "unknown lease renewed: m%" PRIu32 " renewed lease %" PRIx64 ", which was never granted",
                    member->number, (uint64_t)id);
    }
    if (!record || lease->primary != member->number) {
        return;
    }
    record->renewed_ns = now;
    record->is_extended = false;
    record->remaining_s = 0;
    record->noted_ns = now;
    record->late_work_ns = UINT64_MAX;
    if (record->ttl_long_s < ttl_s) {
        record->ttl_long_s = ttl_s;
    }
}

static int64_t named(const struct wire_request *request)
{
    return request->kind == WIRE_KV ? request->op.lease : request->lease;
}

void check_lease_invoke(struct check *check, const struct wire_request *request)
{
    if (request->kind != WIRE_LEASE_REVOKE) {
        return;
    }
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        make(&check->clusters[slot]->lease, request->lease)->is_free = true;
    }
}

struct check_promise check_lease_promise(const struct check_cluster *cluster,
                                         const struct wire_request *request)
{
    int64_t id = named(request);
    const struct check_lease_record *record = id != 0 ? find(&cluster->lease, id) : NULL;
    return record && !record->is_free ? promise_of(record) : (struct check_promise){0, 0};
}

void check_lapsed(struct check *check, uint64_t now, uint32_t client, int64_t lease, uint64_t since_ns)
{
    if (!check_calm_is_prompt(check, since_ns)) {
        return;
    }
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_lease_record *record = find(&check->clusters[slot]->lease, lease);
        if (record && record->is_free) {
            return; /* Somebody has revoked it, and its client need not know. */
        }
        if (record && check_ttl_spread_ns(check, record->ttl_s) != 0) {
            return; /* Its client may pace renewals by a longer TTL than the leader's. */
        }
        uint64_t ttl_ns = record ? (uint64_t)record->ttl_s * SECOND_NS : 0;
        if (check_stream_was_blocked(check, now, client, since_ns, ttl_ns)) {
            check_limit(check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LEASE),
                        "a client lost a lease whose renewal had waited behind others on its stream");
            return;
        }
    }
    check_found(check, NULL, CHECK_LEASE, now, client,
                "lease lost despite keepalives: client %" PRIu32 " lost lease %" PRIx64
                ", which it held at %s, in a fault-free period",
                check_client_number(client), (uint64_t)lease, check_seconds(check, since_ns));
}

/* A client was told that the lease lives, for `ttl_s` more from some instant after its
 * call on. */
static void promised(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                     struct check_cluster *cluster, int64_t id, int64_t ttl_s)
{
    struct check_lease_record *record = make(&cluster->lease, id);
    const struct check_promise promise = {call->invoke_ns, ttl_ns(ttl_s)};
    uint64_t bound = end_of(check, promise);
    if (end_of(check, promise_of(record)) < bound) {
        record->promised_ns = promise.from_ns;
        record->promised_ttl_ns = promise.ttl_ns;
    }
    if (record->is_free || record->gone_ns == 0) {
        return;
    }
    check_arm(check, CHECK_LEASE);
    if (record->gone_ns < call->invoke_ns && !check->options.is_lease_unfenced) {
        check_found(check, cluster, CHECK_LEASE, now, client,
                    "revoked lease renewed: client %" PRIu32 " renewed lease %" PRIx64
                    " with a request sent at %s, but it was revoked at %s",
                    check_client_number(client), (uint64_t)id, check_seconds(check, call->invoke_ns),
                    check_seconds(check, record->gone_ns));
    } else if (record->gone_ns >= call->invoke_ns && is_early(check, record, promise, record->gone_ns)) {
        check_found(check, cluster, CHECK_LEASE, now, client,
                    "lease ended early: lease %" PRIx64
                    " was revoked at %s, but the TTL acknowledged to client %" PRIu32 " lasts until %s",
                    (uint64_t)id, check_seconds(check, record->gone_ns), check_client_number(client),
                    check_seconds(check, bound));
    }
}

/* A client was told that there is no such lease. */
static void denied(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                   struct check_cluster *cluster, int64_t id)
{
    const struct check_lease_record *record = find(&cluster->lease, id);
    /* Without fencing an old leader may not know of it yet. */
    bool is_certain = !check->options.is_lease_unfenced && record && record->known_ns != 0;
    if (is_certain && record->is_present && record->known_ns < call->invoke_ns) {
        check_found(check, cluster, CHECK_LEASE, now, client,
                    "live lease not found: client %" PRIu32 " was told at %s that there is no lease %" PRIx64
                    ", but entry %" PRIu64 " granted it and it was not revoked",
                    check_client_number(client), check_seconds(check, now), (uint64_t)id, record->granted);
        return;
    }
    if (!record || record->is_free || call->lease.ttl_ns == 0) {
        return;
    }
    uint64_t bound = end_of(check, call->lease);
    check_arm(check, CHECK_LEASE);
    if (is_early(check, record, call->lease, now)) {
        check_found(check, cluster, CHECK_LEASE, now, client,
                    "lease ended early: client %" PRIu32 " was told at %s that there is no lease %" PRIx64
                    ", expected it to last until %s",
                    check_client_number(client), check_seconds(check, now), (uint64_t)id,
                    check_seconds(check, bound));
    }
}

/* Nobody is granted less than was asked for, or than can be renewed across an election. */
static void judge_grant(struct check *check, uint64_t now, uint32_t client,
                        const struct wire_request *request, int64_t granted_s, struct check_cluster *cluster)
{
    int64_t least_s = check->extremes.minimum_ttl_low_s;
    least_s = least_s < request->ttl_s ? request->ttl_s : least_s;
    if (granted_s < least_s) {
        check_found(check, cluster, CHECK_LEASE, now, client,
                    "TTL too short: client %" PRIu32 " was granted a lease of %" PRId64
                    " s for a request of %" PRId64 " s, expected at least %" PRId64 " s",
                    check_client_number(client), granted_s, request->ttl_s, least_s);
    }
}

/* What is said to be done is done. */
static void judge_done(struct check *check, uint64_t now, uint32_t client, struct check_cluster *cluster,
                       enum wire_request_kind kind, int64_t id)
{
    const struct check_lease_record *record = find(&cluster->lease, id);
    bool is_grant = kind == WIRE_LEASE_GRANT;
    if (is_grant ? !record || record->granted == 0 : record && record->is_present) {
        check_found(check, cluster, CHECK_LEASE, now, client,
                    "premature acknowledgement: client %" PRIu32 " was told that lease %" PRIx64
                    " is %s, but no member has applied that",
                    check_client_number(client), (uint64_t)id, is_grant ? "granted" : "revoked");
    }
}

/* A key that is still there after its lease's first TTL shows that the renewals have worked. */
static void see_found_keys(struct check *check, const struct check_call *call, const struct check_lease *lease,
                           const struct kv_result *result)
{
    for (uint32_t slot = 0; result->kind == KV_RANGE && slot < result->record_count; slot++) {
        int64_t id = result->records[slot].lease;
        const struct check_lease_record *record = id != 0 ? find(lease, id) : NULL;
        bool is_renewed = record && record->known_ns != 0 && record->promised_ns > record->known_ns;
        if (is_renewed && call->invoke_ns > record->known_ns + ttl_ns(record->ttl_long_s)) {
            check_arm(check, CHECK_LEASE);
        }
    }
    for (uint32_t slot = 0; slot < result->result_count; slot++) {
        see_found_keys(check, call, lease, &result->results[slot]);
    }
}

void check_lease_return(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                        const struct wire_request *request, const struct wire_response *response,
                        struct check_cluster *cluster)
{
    bool is_ok = response->status == BASE_OK;
    int64_t id = named(request);
    if (id != 0 && response->status == BASE_LEASE_NOT_FOUND) {
        denied(check, now, client, call, cluster, id);
    } else if (request->kind == WIRE_KV && is_ok && cluster->lease.count > 0) {
        see_found_keys(check, call, &cluster->lease, &response->result);
    } else if (request->kind == WIRE_LEASE_GRANT && is_ok) {
        int64_t ttl_s = response->granted_s > 0 ? response->granted_s : response->ttl_s;
        ttl_s = ttl_s > 0 ? ttl_s : request->ttl_s;
        judge_grant(check, now, client, request, ttl_s, cluster);
        judge_done(check, now, client, cluster, request->kind, response->lease ? response->lease : id);
        promised(check, now, client, call, cluster, response->lease ? response->lease : id, ttl_s);
    } else if (request->kind == WIRE_LEASE_REVOKE && is_ok) {
        judge_done(check, now, client, cluster, request->kind, id);
    } else if (is_ok && response->ttl_s > 0 &&
               (request->kind == WIRE_LEASE_KEEPALIVE ||
                (request->kind == WIRE_LEASE_TIME_TO_LIVE && !check->options.is_lease_unfenced))) {
        /* Without fencing an old leader tells what it believes is left. */
        promised(check, now, client, call, cluster, id, response->ttl_s);
    } else if ((request->kind == WIRE_LEASE_KEEPALIVE || request->kind == WIRE_LEASE_TIME_TO_LIVE) && is_ok &&
               (response->ttl_s < 0 || (response->ttl_s == 0 && request->kind == WIRE_LEASE_KEEPALIVE))) {
        denied(check, now, client, call, cluster, id);
    }
}
