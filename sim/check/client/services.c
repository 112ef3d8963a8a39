/* The model of etcd's lock and election services, after client/v3/concurrency.
 *
 * Each call stands for writes of unknown outcome to one key, and perhaps a renewal of its lease:
 *
 *     Lock, Campaign    one put, and one delete unless the call succeeds
 *     Proclaim          one put
 *     Unlock, Resign    one delete
 *
 * The other checkers treat these like any client's writes. This file adds mutual exclusion: of two callers that have
 * acquired one name, one must have lost its key. Campaign succeeds even if the caller's own lease has ended while it
 * waited, so that may be either of them. It also compares the key with the call, at the revision of its reply. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include <inttypes.h>

/* A call in flight, or a successful acquisition whose key must still exist. */
struct seen_service_call {
    uint64_t stamp;
    struct seen_key *key;
    int64_t lease;
    struct seen_witness witness;
    struct seen_write *write;
    struct seen_write *cleanup; /* The delete of an acquisition in flight. */
    uint32_t release_count;     /* Other operations that can have deleted the key, or changed its lease. */
    bool is_release;
    bool is_inherited; /* The keys that preceded it in the queue may be back too. */
    struct seen_value value;
    int64_t created;
    int64_t absent_at; /* A revision from before an acquisition at which its key did not exist; or 0. */
    uint32_t generation;
    uint64_t cluster_id; /* Both from the reply. */
    int64_t revision;
};

static bool releases(const struct seen_intent *intent, const struct seen_service_call *call)
{
    struct base_bytes end = intent->range_end ? intent->range_end->name : (struct base_bytes){0};
    return !intent->write->is_over && (intent->is_delete || intent->lease != call->lease) &&
           check_range_has(intent->key->name, end, call->key->name);
}

void check_services_see_write(struct check_clients *clients, const struct seen_write *write)
{
    for (uint32_t slot = 0; slot < clients->service_calls.count; slot++) {
        struct seen_service_call *call = &clients->service_calls.at[slot];
        for (uint32_t i = 0; i < write->intents.count; i++) {
            call->release_count += releases(&write->intents.at[i], call);
        }
    }
}

static bool has_written(const struct kv_op *op, const struct kv_result *result, const struct seen_key *key)
{
    if (op->kind != KV_TXN) {
        return op->kind != KV_RANGE && check_range_has(op->key, op->range_end, key->name);
    }
    const struct kv_op *branch = result->succeeded ? op->txn->success : op->txn->failure;
    for (uint32_t i = 0; i < result->result_count; i++) {
        if (has_written(&branch[i], &result->results[i], key)) {
            return true;
        }
    }
    return false;
}

void check_services_see_reply(struct check_clients *clients, const struct seen_request *request,
                              const struct wire_response *response)
{
    const struct kv_op *op = &request->message->request.op;
    for (uint32_t slot = 0; slot < clients->service_calls.count; slot++) {
        struct seen_service_call *call = &clients->service_calls.at[slot];
        if (response->status == BASE_OK && (check_reply_changes(op, &response->result) < 0 ||
                                            has_written(op, &response->result, call->key))) {
            continue;
        }
        for (uint32_t i = 0; i < request->write->intents.count; i++) {
            call->release_count -= releases(&request->write->intents.at[i], call);
        }
    }
}

/* An acquisition takes over a key that exists, with its place in the queue and whatever lease it has. */
static void see_earlier_key(struct check_clients *clients, struct seen_service_call *call)
{
    const struct seen_cluster *cluster =
        call->lease != 0 ? check_leases_lives_in(clients, call->lease, call->stamp) : NULL;
    if (!cluster) {
        return;
    }
    struct seen_state state = check_version_at(clients, cluster, call->key, cluster->newest);
    call->release_count += !state.version.is_absent && state.version.lease != call->lease;
    call->absent_at = state.version.is_absent && check_state_is_certain(&state) ? cluster->newest : 0;
}

/* A resignation that names another create_revision than the holder's deletes nothing. */
static void discount_stale_resignation(struct check_clients *clients,
                                       const struct seen_service_call *resignation)
{
    for (uint32_t slot = 0; slot < clients->service_calls.count; slot++) {
        struct seen_service_call *holder = &clients->service_calls.at[slot];
        if (holder->key == resignation->key && holder->revision > 0) {
            holder->release_count -=
                resignation->created <= holder->absent_at || resignation->created > holder->revision;
        }
    }
}

uint64_t check_service_called(struct check *check, uint64_t now, const struct check_service_call *call)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients) {
        return 0;
    }
    const struct kv_op put = {.kind = KV_PUT, .key = call->key, .value = call->value, .lease = call->lease};
    const struct kv_op removal = {.kind = KV_DELETE_RANGE, .key = call->key};

    struct seen_service_call seen = {
        .stamp = clients->stamp,
        .key = check_seen_key(clients, call->key),
        .lease = call->lease,
        .is_release = call->kind == CHECK_SERVICE_RELEASE,
        .value = check_seen_value(call->value),
        .created = call->created,
        .generation = check->generations->of[call->member],
        .witness = {.source = SEEN_IN_ACK, .member = call->member, .client = call->client, .sent_ns = now}};
    uint32_t slot = 0;
    for (const struct seen_intent *intent; (intent = check_intent_next(clients, seen.key, &slot));) {
        seen.release_count += releases(intent, &seen);
    }
    see_earlier_key(clients, &seen);
    seen.write = check_write_new(clients, call->kind == CHECK_SERVICE_RELEASE ? &removal : &put);
    seen.write->request = seen.witness;
    if (call->kind == CHECK_SERVICE_ACQUIRE) {
        seen.cleanup = check_write_new(clients, &removal);
        seen.cleanup->request = seen.witness;
    } else if (seen.is_release && seen.lease != 0) {
        discount_stale_resignation(clients, &seen);
    }
    if (call->lease != 0) {
        check_leases_renewal_sent(clients, call->lease);
    }
    *CHECK_PUSH(clients->service_calls) = seen;
    return seen.stamp;
}

/* NULL if the caller may have lost its key. */
static const struct seen_cluster *holds_in(struct check_clients *clients,
                                           const struct seen_service_call *call)
{
    if (call->release_count > 0 || check_unobserved_from(clients, call->key) != UINT64_MAX) {
        return NULL;
    }
    const struct seen_cluster *cluster = check_leases_lives_in(clients, call->lease, call->stamp);
    return cluster && cluster->generation == call->generation ? cluster : NULL;
}

void check_services_inherit(struct check_clients *clients, const struct seen_cluster *child)
{
    for (uint32_t slot = 0; slot < clients->service_calls.count; slot++) {
        struct seen_service_call *holder = &clients->service_calls.at[slot];
        if (holder->generation == child->parent->generation && holder->release_count == 0 &&
            holder->revision > 0 && holder->revision <= child->inherited) {
            holder->generation = child->generation;
            holder->is_inherited = true;
            check_inherit_lease(clients, child, holder->lease);
        }
    }
}

static struct base_bytes name_of(const struct seen_service_call *call)
{
    struct base_bytes name = call->key->name;
    while (name.size > 0 && name.data[--name.size] != '/') {
    }
    return name;
}

static void report(struct check_clients *clients, const struct seen_service_call *winner,
                   const struct seen_service_call *holder)
{
    struct check_finding *finding =
        check_clients_finding(clients, CHECK_LOCK, winner->witness.member, "two holders");
    const char *name = check_text_key(clients, name_of(winner));
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, holder->key->name);
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, holder->lease);
    check_finding_number(finding, "winner_lease", CHECK_OPERAND_LEASE, winner->lease);
    check_add_reply(clients, finding, holder->witness, check_text(clients, "acquire %s ← ok", name));
    check_add_reply(clients, finding, winner->witness, check_text(clients, "acquire %s ← ok", name));
    check_finding_describe(finding,
                           "m%" PRIu32 " gave %s to lease %" PRIx64 ", but lease %" PRIx64
                           " has held it since %s",
                           winner->witness.member, name, (uint64_t)winner->lease, (uint64_t)holder->lease,
                           check_seconds(clients->check, holder->witness.returned_ns));
    check_report(clients->check, finding);
}

/* Clients that run the recipe themselves join the same queue, with ordinary writes. */
static void check_queue(struct check_clients *clients, const struct seen_cluster *cluster,
                        const struct seen_service_call *winner)
{
    const struct base_bytes prefix = {winner->key->name.data, name_of(winner).size + 1};
    struct seen_range range = check_seen_range(clients, prefix, (struct base_bytes){(const uint8_t *)"", 1});
    for (struct seen_key *key; (key = check_seen_next(&range)) && key->name.size >= prefix.size &&
                               memcmp(key->name.data, prefix.data, prefix.size) == 0;) {
        struct seen_version version = check_version_at(clients, cluster, key, cluster->newest).version;
        const struct seen_service_call holder = {.key = key,
                                                 .lease = version.lease,
                                                 .witness = version.witness,
                                                 .generation = cluster->generation};
        if (!version.is_absent && version.lease != 0 && version.revision <= winner->absent_at &&
            !check_intent_next(clients, key, &(uint32_t){0}) && holds_in(clients, &holder) == cluster) {
            report(clients, winner, &holder);
            return;
        }
    }
}

static void acquire(struct check_clients *clients, const struct seen_service_call *winner)
{
    const struct seen_cluster *cluster = holds_in(clients, winner);
    check_arm(clients->check, CHECK_LOCK);
    for (uint32_t slot = clients->service_calls.count; slot-- > 0;) {
        const struct seen_service_call *other = &clients->service_calls.at[slot];
        if (other->witness.returned_ns == 0) {
            continue;
        }
        const struct seen_cluster *others = holds_in(clients, other);
        if (!others) {
            CHECK_REMOVE(clients->service_calls, slot, 1);
        } else if (others == cluster && (!other->is_inherited || winner->absent_at != 0) &&
                   base_bytes_equal(name_of(other), name_of(winner))) {
            report(clients, winner, other);
        }
    }
    if (cluster) {
        check_queue(clients, cluster, winner);
    }
    *CHECK_PUSH(clients->service_calls) = *winner;
}

static bool contradicts(const struct seen_version *version, const struct seen_service_call *call)
{
    if (call->is_release) {
        return !version->is_absent &&
               (call->lease == 0 || (call->created != 0 && version->created == call->created));
    }
    return version->is_absent || version->revision != call->revision ||
           (version->created != 0 && call->created != 0 && version->created != call->created) ||
           (version->value.is_known && version->value.digest != call->value.digest);
}

void check_services_see_version(struct check_clients *clients, struct seen_cluster *cluster,
                                struct seen_key *key, const struct seen_version *version)
{
    const struct seen_service_call *last = key->service_call;
    if (last && last->cluster_id == cluster->id && last->generation == cluster->generation &&
        version->revision <= last->revision && last->revision <= version->until &&
        contradicts(version, last)) {
        const char *name = last->is_release ? "release" : "proclamation";
        struct check_finding *finding =
            check_version_finding(clients, CHECK_LOCK, cluster, key, version, "call had the wrong effect");
        check_add_reply(clients, finding, last->witness,
                        check_text(clients, "%s of %s ← ok", name, check_text_key(clients, key->name)));
        check_finding_describe(finding,
                               ", which contradicts the %s that m%" PRIu32
                               " acknowledged at revision %" PRId64,
                               name, last->witness.member, last->revision);
        check_report(clients->check, finding);
    }
    for (uint32_t slot = 0; version->is_absent && slot < clients->service_calls.count; slot++) {
        const struct seen_service_call *holder = &clients->service_calls.at[slot];
        if (holder->key == key && holder->revision > 0 && holder->revision <= version->until &&
            holds_in(clients, holder) == cluster) {
            check_leases_key_gone(clients, cluster, holder->lease, key, version->until, version->witness);
        }
    }
}

void check_service_returned(struct check *check, uint64_t now, uint64_t number,
                            const struct wire_response *header)
{
    struct check_clients *clients = check_clients_enter(check, now);
    for (uint32_t slot = 0; clients && slot < clients->service_calls.count; slot++) {
        struct seen_service_call call = clients->service_calls.at[slot];
        if (call.stamp != number) {
            continue;
        }
        CHECK_REMOVE(clients->service_calls, slot, 1);
        if (!header) {
            return;
        }
        call.write->is_over = true;
        call.witness.returned_ns = now;
        call.cluster_id = header->cluster_id;
        call.revision = header->revision;
        if (call.cleanup) {
            check_write_free(clients, call.cleanup);
            call.cleanup = NULL;
            acquire(clients, &call);
        } else if (call.revision > 0) {
            call.key->service_call = check_resize(call.key->service_call, 1, sizeof call);
            *call.key->service_call = call;
        }
        return;
    }
}
