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
 * waited, so that may be either of them. */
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
    bool may_be_released;       /* Another request can have deleted the key, or changed its lease. */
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
            call->may_be_released |= releases(&write->intents.at[i], call);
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
        .witness = {.source = SEEN_IN_ACK, .member = call->member, .client = call->client, .sent_ns = now}};
    uint32_t slot = 0;
    for (const struct seen_intent *intent; (intent = check_intent_next(clients, seen.key, &slot));) {
        seen.may_be_released |= releases(intent, &seen);
    }
    seen.write = check_write_new(clients, call->kind == CHECK_SERVICE_RELEASE ? &removal : &put);
    seen.write->request = seen.witness;
    if (call->kind == CHECK_SERVICE_ACQUIRE) {
        seen.cleanup = check_write_new(clients, &removal);
        seen.cleanup->request = seen.witness;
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
    if (call->may_be_released || check_unobserved_from(clients, call->key) != UINT64_MAX) {
        return NULL;
    }
    return check_leases_lives_in(clients, call->lease);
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
    check_add_reply(clients, finding, holder->witness, check_text(clients, "acquire %s ← ok", name));
    check_add_reply(clients, finding, winner->witness, check_text(clients, "acquire %s ← ok", name));
    check_finding_describe(finding,
                           "m%" PRIu32 " gave %s to lease %" PRIx64 ", but lease %" PRIx64
                           " has held it since %s",
                           winner->witness.member, name, (uint64_t)winner->lease, (uint64_t)holder->lease,
                           check_seconds(clients->check, holder->witness.returned_ns));
    check_report(clients->check, finding);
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
        } else if (others == cluster && base_bytes_equal(name_of(other), name_of(winner))) {
            report(clients, winner, other);
        }
    }
    *CHECK_PUSH(clients->service_calls) = *winner;
}

void check_service_returned(struct check *check, uint64_t now, uint64_t number, bool has_succeeded)
{
    struct check_clients *clients = check_clients_enter(check, now);
    for (uint32_t slot = 0; clients && slot < clients->service_calls.count; slot++) {
        struct seen_service_call call = clients->service_calls.at[slot];
        if (call.stamp != number) {
            continue;
        }
        CHECK_REMOVE(clients->service_calls, slot, 1);
        call.write->is_over = has_succeeded;
        if (has_succeeded && call.cleanup) {
            check_write_free(clients, call.cleanup);
            call.cleanup = NULL;
            call.witness.returned_ns = now;
            acquire(clients, &call);
        }
        return;
    }
}
