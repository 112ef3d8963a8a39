/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/service.h"

#include "core/base/hash.h"
#include "sim/check/clocks.h"
#include "sim/check/state.h"

#include <inttypes.h>
#include <stdlib.h>

#define KIND(name) (UINT32_C(1) << WIRE_##name)
#define CHANGES                                                                                              \
    (KIND(MEMBER_ADD) | KIND(MEMBER_REMOVE) | KIND(MEMBER_UPDATE) | KIND(MEMBER_PROMOTE) |                   \
     KIND(MEMBER_CHANGE))
#define PROPOSED (KIND(KV) | KIND(COMPACT) | KIND(LEASE_GRANT) | KIND(LEASE_REVOKE) | KIND(ALARM) | CHANGES)
#define WAITS_FOR_LEADER                                                                                     \
    (KIND(KV) | KIND(COMPACT) | KIND(LEASE_GRANT) | KIND(LEASE_REVOKE) | KIND(MEMBER_LIST) | KIND(ALARM))
#define INTERNAL_ONLY KIND(LEASE_CHECKPOINT) /* Clients never send this kind. */

enum {
    ALARMS_MAX = 32,    /* The most that a member keeps active. */
    REQUEST_TIME_S = 5, /* The shortest request timeout (core/member/README.md §2). */
};

/* The request kinds that may fail with each status; 0 is any. */
static const uint32_t subjects[BASE_STATUS_COUNT] = {
    [BASE_LEADER_CHANGED] = KIND(KV) | KIND(MEMBER_LIST),
    [BASE_NOT_LEADER] = KIND(MOVE_LEADER),
    [BASE_UNHEALTHY] = CHANGES,
    [BASE_REQUEST_TOO_LARGE] = PROPOSED,
    [BASE_NO_SPACE] = KIND(KV) | KIND(LEASE_GRANT),
    [BASE_CORRUPT] = KIND(KV) | KIND(COMPACT) | KIND(LEASE_GRANT) | KIND(LEASE_REVOKE),
    [BASE_COMPACTED] = KIND(KV) | KIND(COMPACT),
    [BASE_FUTURE_REVISION] = KIND(KV) | KIND(COMPACT),
    [BASE_EMPTY_KEY] = KIND(KV),
    [BASE_EMPTY_RANGE] = KIND(WATCH_CREATE),
    [BASE_KEY_NOT_FOUND] = KIND(KV),
    [BASE_VALUE_PROVIDED] = KIND(KV),
    [BASE_LEASE_PROVIDED] = KIND(KV),
    [BASE_DUPLICATE_KEY] = KIND(KV),
    [BASE_TOO_MANY_OPERATIONS] = KIND(KV),
    [BASE_LEASE_NOT_FOUND] = KIND(KV) | KIND(LEASE_REVOKE) | KIND(LEASE_KEEPALIVE) | KIND(LEASE_TIME_TO_LIVE),
    [BASE_LEASE_EXISTS] = KIND(LEASE_GRANT),
    [BASE_LEASE_TTL_TOO_LARGE] = KIND(LEASE_GRANT),
    [BASE_LEASE_FENCED] = INTERNAL_ONLY,
    [BASE_NOT_PRIMARY] = INTERNAL_ONLY,
    [BASE_CLUSTER_ID_MISMATCH] = INTERNAL_ONLY,
    [BASE_MEMBER_REMOVED] = CHANGES,
    [BASE_MEMBER_EXISTS] = CHANGES,
    [BASE_PEER_URL_EXISTS] = CHANGES,
    [BASE_MEMBER_NOT_FOUND] = CHANGES,
    [BASE_MEMBER_NOT_LEARNER] = CHANGES,
    [BASE_LEARNER_NOT_READY] = CHANGES,
    [BASE_TOO_MANY_LEARNERS] = CHANGES,
    [BASE_NOT_ENOUGH_STARTED_MEMBERS] = CHANGES,
    [BASE_BAD_LEADER_TRANSFEREE] = KIND(MOVE_LEADER),
    [BASE_TIMEOUT_LEADER_TRANSFER] = KIND(MOVE_LEADER),
    [BASE_PROPOSAL_DROPPED] = PROPOSED,
};

/* --- alarms --- */

void check_alarms_release(struct check_alarms *alarms)
{
    free(alarms->list);
    *alarms = (struct check_alarms){0};
}

void check_alarms_apply(struct check_cluster *cluster, raft_index index, const struct wire_request *request)
{
    struct check_alarms *alarms = &cluster->alarms;
    if (request->kind != WIRE_ALARM || request->alarm == WIRE_ALARM_LIST) {
        return;
    }
    alarms->list = check_reserve(alarms->list, &alarms->capacity, alarms->count + 1, sizeof alarms->list[0]);
    alarms->list[alarms->count++] =
        (struct check_alarm){.index = index, .alarm = request->alarm, .member = request->member.id};
}

/* Collects the alarms that are active after entry `index`. */
static uint32_t alarms_at(const struct check_alarms *alarms, raft_index index, struct check_alarm *on)
{
    uint32_t count = 0;
    for (uint32_t at = 0; at < alarms->count && alarms->list[at].index <= index; at++) {
        const struct check_alarm *change = &alarms->list[at];
        uint32_t slot = 0;
        if (change->alarm == WIRE_ALARM_CLEAR) {
            count = 0;
            continue;
        }
        while (slot < count && (on[slot].alarm != change->alarm || on[slot].member != change->member)) {
            slot++;
        }
        if (slot == count && count < ALARMS_MAX) {
            on[count++] = *change;
        }
    }
    return count;
}

static const char *alarm_word(uint64_t alarm)
{
    return alarm == WIRE_ALARM_CORRUPT ? "corrupt" : "no space";
}

static void verify_alarms(struct check *check, uint64_t now, const struct check_member *member,
                          const struct wire_response *response)
{
    struct check_alarm on[ALARMS_MAX];
    uint32_t count = alarms_at(&member->cluster->alarms, response->applied, on);
    uint32_t found = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t slot = 0; slot < response->member_count; slot++) {
            const struct wire_member *listed = &response->members[slot];
            found += listed->id == on[i].member &&
                     base_bytes_equal(listed->name, base_bytes_of(alarm_word(on[i].alarm)));
        }
    }
    if (found != count || response->member_count != count) {
        check_found(check, member->cluster, CHECK_STORE, now, member->number,
                    "wrong alarm list: m%" PRIu32 " listed %" PRIu32 " alarms after entry %" PRIu64
                    ", expected %" PRIu32 "; %" PRIu32 " of them match",
                    member->number, response->member_count, response->applied, count, found);
    }
}

static bool is_known_corrupt(const struct check_cluster *cluster, raft_index index)
{
    struct check_alarm on[ALARMS_MAX];
    uint32_t count = alarms_at(&cluster->alarms, index, on);
    bool is_corrupt = false;
    for (uint32_t i = 0; i < count; i++) {
        is_corrupt |= on[i].alarm == WIRE_ALARM_CORRUPT;
    }
    return is_corrupt;
}

/* --- leases --- */

static bool is_granted(const struct check_lease_record *record, raft_index index)
{
    return record->granted != 0 && record->granted <= index &&
           (record->is_present || record->revoked > index);
}

/* Compares sums of hashes, because searching a list of thousands for each lease is quadratic. */
static bool is_same_list(const struct check_lease *lease, const struct wire_response *response)
{
    uint32_t count = 0;
    uint64_t rest = 0;
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        if (is_granted(&lease->records[slot], response->applied)) {
            rest += base_hash_i64(0, lease->records[slot].id);
            count++;
        }
    }
    for (uint32_t at = 0; at < response->lease_count; at++) {
        rest -= base_hash_i64(0, response->leases[at]);
    }
    return count == response->lease_count && rest == 0;
}

static void verify_leases(struct check *check, uint64_t now, const struct check_member *member,
                          const struct wire_response *response)
{
    const struct check_lease *lease = &member->cluster->lease;
    if (is_same_list(lease, response)) {
        return;
    }
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < lease->count; slot++) {
        const struct check_lease_record *record = &lease->records[slot];
        bool is_there = is_granted(record, response->applied);
        uint32_t at = 0;
        while (is_there && at < response->lease_count && response->leases[at] != record->id) {
            at++;
        }
        count += is_there;
        if (is_there && at == response->lease_count) {
            check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                        "wrong lease list: m%" PRIu32 " listed %" PRIu32 " leases after entry %" PRIu64
                        ", but omitted lease %" PRIx64 ", which was granted by entry %" PRIu64,
                        member->number, response->lease_count, response->applied, (uint64_t)record->id,
                        record->granted);
            return;
        }
    }
    if (response->lease_count != count) {
        check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                    "wrong lease list: m%" PRIu32 " listed %" PRIu32 " leases after entry %" PRIu64
                    ", expected %" PRIu32,
                    member->number, response->lease_count, response->applied, count);
    }
}

/* Whether the key has been attached to the lease continuously since that revision. */
static bool has_kept(const struct check_store *store, const struct check_key *key, int64_t lease,
                     int64_t since)
{
    const struct check_change *version = check_store_version(store, key, store->revision, INT64_MAX);
    return version && version->lease == lease && version->revision <= since;
}

/* Whether it was attached at any time since then. */
static bool has_had(const struct check_store *store, const struct check_key *key, int64_t lease,
                    int64_t since)
{
    const struct check_change *version = NULL;
    for (int64_t revision = store->revision; revision >= since && !(version && version->lease == lease);
         revision--) {
        version = check_store_version(store, key, revision, INT64_MAX);
    }
    return version && version->lease == lease;
}

static void report_key(struct check *check, uint64_t now, const struct check_member *member,
                       const struct check_question *pending, struct base_bytes name, const char *what)
{
    check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                "wrong key list: m%" PRIu32 " listed the keys of lease %" PRIx64 " and %s \"%.*s\"",
                member->number, (uint64_t)pending->lease, what, (int)(name.size < 64 ? name.size : 64),
                (const char *)name.data);
}

/* The request may have been forwarded, so the reply may reflect any revision since it arrived. */
static void verify_keys(struct check *check, uint64_t now, const struct check_member *member,
                        const struct check_question *pending, const struct wire_response *response)
{
    enum { REVISIONS_MAX = 200 }; /* Bounds the cost of the scan. */
    const struct check_store *store = &member->cluster->store;
    int64_t since = pending->newest;
    uint64_t rest = 0; /* The sum of the hashes of attached keys that the reply omits. */
    if (since < store->known_from || store->revision - since > REVISIONS_MAX) {
        return;
    }
    for (uint32_t at = 0; at < response->key_count; at++) {
        const struct check_key *key = check_store_key(store, response->keys[at]);
        if (!key || !has_had(store, key, pending->lease, since)) {
            report_key(check, now, member, pending, response->keys[at], "included the unattached key");
            return;
        }
        rest -= has_kept(store, key, pending->lease, since) ? key->hash : 0;
    }
    for (uint32_t slot = 0; slot < store->key_count; slot++) {
        rest += has_kept(store, store->keys[slot], pending->lease, since) ? store->keys[slot]->hash : 0;
    }
    for (uint32_t slot = 0; slot < store->key_count && rest != 0; slot++) {
        const struct check_key *key = store->keys[slot];
        uint32_t at = 0;
        while (at < response->key_count && !base_bytes_equal(response->keys[at], key->name)) {
            at++;
        }
        if (at == response->key_count && has_kept(store, key, pending->lease, since)) {
            report_key(check, now, member, pending, key->name, "omitted");
            return;
        }
    }
}

/* --- rejections --- */

static bool is_voter(const struct check_member *member)
{
    const struct check_electorate *voters = &member->halves[0];
    uint32_t slot = 0;
    while (slot < voters->count && voters->voters[slot] != member->identity) {
        slot++;
    }
    return slot < voters->count;
}

/* The leader times a forwarded request too. */
static bool is_too_soon(struct check *check, uint64_t now, const struct check_member *member,
                        uint64_t since_ns)
{
    struct check_countdown timeout =
        check_leaders_countdown(check, since_ns, REQUEST_TIME_S * UINT64_C(1000000000));
    check_countdown_include(&timeout, member->number);
    return check_countdown_must_run(check, CHECK_BIT(REFUSAL), CHECK_TIMED_TIMEOUT, timeout, now);
}

/* Returns why the error is invalid, or NULL. */
static const char *why_invalid(struct check *check, uint64_t now, const struct check_member *member,
                               const struct check_question *pending, const struct wire_response *response)
{
    uint32_t about = subjects[response->status];
    if (about != 0 && (about >> pending->kind & 1) == 0) {
        return "that error does not apply to this kind of request";
    }
    switch ((int)response->status) {
    case BASE_TIMEOUT:
    case BASE_TIMEOUT_LEADER_FAIL:
    case BASE_TIMEOUT_CONNECTION_LOST:
    case BASE_TIMEOUT_LEADER_TRANSFER:
        return is_too_soon(check, now, member, pending->since_ns) ? "the request had waited for less than 5 s"
                                                                  : NULL;
    case BASE_NOT_LEADER:
        return now > pending->since_ns ? "it had already started the leadership transfer" : NULL;
    case BASE_NO_LEADER: /* An external core may drop proposals. */
        return (WAITS_FOR_LEADER >> pending->kind & 1) != 0 && !pending->needs_leader &&
                       check_observes(check, CHECK_SEES_TIMING)
                   ? "the request did not set require_leader"
                   : NULL;
    case BASE_NOT_SUPPORTED_FOR_LEARNER: /* A snapshot's configuration takes effect only once it is installed. */
        if (!check_observes(check, CHECK_SEES_MEMBERSHIP)) {
            return NULL; /* The server's member list lags behind an external core's configuration. */
        }
        return is_voter(member) && member->applied >= member->standing.restored ? "it is not a learner"
                                                                                : NULL;
    case BASE_CORRUPT:
        return member->cluster->parent || is_known_corrupt(member->cluster, response->applied)
                   ? NULL
                   : "no corruption alarm is active";
    default:
        return NULL;
    }
}

void check_service_answered(struct check *check, uint64_t now, const struct check_member *member,
                            const struct check_question *pending, const struct wire_response *response)
{
    const struct check_cluster *cluster = member->cluster;
    if (response->status != BASE_OK) {
        const char *wrong = why_invalid(check, now, member, pending, response);
        check_arm(check, CHECK_REFUSAL);
        if (wrong) {
            check_found(check, member->cluster, CHECK_REFUSAL, now, member->number,
                        "invalid error: m%" PRIu32 " rejected a request (%s) with \"%s\", but %s",
                        member->number, wire_request_text(pending->kind), base_status_text(response->status),
                        wrong);
        }
        return;
    }
    if (pending->kind == WIRE_COMPACT && pending->revision > cluster->store.compacted) {
        check_found(check, member->cluster, CHECK_HISTORY, now, member->number,
                    "premature acknowledgement: m%" PRIu32 " acknowledged a compaction at revision %" PRId64
                    ", but the compacted revision is %" PRId64,
                    member->number, pending->revision, cluster->store.compacted);
    }
    bool is_of_lease = pending->kind == WIRE_LEASE_KEEPALIVE || pending->kind == WIRE_LEASE_TIME_TO_LIVE;
    if (is_of_lease && response->lease != pending->lease) {
        check_found(check, member->cluster, CHECK_LEASE, now, member->number,
                    "wrong lease in reply: m%" PRIu32 " was asked about lease %" PRIx64
                    " (%s), but replied about lease %" PRIx64,
                    member->number, (uint64_t)pending->lease, wire_request_text(pending->kind),
                    (uint64_t)response->lease);
    }
    if (cluster->parent || cluster->store.is_partial) {
        return; /* Its initial alarms and leases are unknown. */
    }
    if (pending->kind == WIRE_ALARM && pending->alarm == WIRE_ALARM_LIST) {
        verify_alarms(check, now, member, response);
    } else if (pending->kind == WIRE_LEASE_LEASES) {
        verify_leases(check, now, member, response);
    } else if (pending->kind == WIRE_LEASE_TIME_TO_LIVE && pending->has_keys && response->ttl_s >= 0 &&
               !check->options.is_lease_unfenced) {
        verify_keys(check, now, member, pending, response);
    }
}
