/* Every refusal needs a reason. One table gives each error of etcd's API the calls that can return it, and what the
 * request must contain to deserve it. errors.c, leases.c and permissions.c go on to compare errors that state a fact
 * with the history.
 *
 * An error does not say which branch of a transaction ran, so an operation in any branch justifies it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"

#include "sim/check/client/operands.h"

#include <assert.h>

#define TTL_MAX_S INT64_C(9000000000)

/* --- operations --- */

typedef bool (*op_test)(const struct kv_op *op, const struct kv_op *other);

/* Does the test hold for `op`, or for an operation inside it? */
static bool has_op(const struct kv_op *op, op_test test, const struct kv_op *other)
{
    bool is_found = test(op, other);
    if (op->kind != KV_TXN) {
        return is_found;
    }
    for (uint32_t slot = 0; slot < op->txn->success_count && !is_found; slot++) {
        is_found = has_op(&op->txn->success[slot], test, other);
    }
    for (uint32_t slot = 0; slot < op->txn->failure_count && !is_found; slot++) {
        is_found = has_op(&op->txn->failure[slot], test, other);
    }
    return is_found;
}

static bool is_unbounded(struct base_bytes range_end)
{
    return range_end.size == 1 && range_end.data[0] == 0;
}

static bool writes_key_of(const struct kv_op *op, const struct kv_op *put)
{
    if (op->kind != KV_PUT && op->kind != KV_DELETE_RANGE) {
        return false;
    }
    if (op->kind == KV_PUT || op->range_end.size == 0) {
        return base_bytes_equal(op->key, put->key);
    }
    return base_bytes_compare(op->key, put->key) <= 0 &&
           (is_unbounded(op->range_end) || base_bytes_compare(put->key, op->range_end) < 0);
}

static bool is_put_that_clashes_with(const struct kv_op *op, const struct kv_op *sibling)
{
    return op->kind == KV_PUT && has_op(sibling, writes_key_of, op);
}

static bool has_clash(const struct kv_op *branch, uint32_t count)
{
    for (uint32_t one = 0; one < count; one++) {
        for (uint32_t other = 0; other < count; other++) {
            if (one != other && has_op(&branch[one], is_put_that_clashes_with, &branch[other])) {
                return true;
            }
        }
    }
    return false;
}

/* What the operations of a request contain, at any depth. These are bits. */
enum trait {
    GROWS_STORE = 1,
    LACKS_KEY = 2,
    KEEPS_AND_SETS_VALUE = 4,
    KEEPS_AND_SETS_LEASE = 8,
    WRITES_KEY_TWICE = 16,
    IS_TRANSACTION = 32,
    HAS_EMPTY_RANGE = 64,
    CHOOSES_ID = 128,
    EXCEEDS_TTL = 256
};

static uint32_t traits_of_op(const struct kv_op *op);

static uint32_t traits_of_branch(const struct kv_op *branch, uint32_t count)
{
    uint32_t traits = has_clash(branch, count) ? WRITES_KEY_TWICE : 0;
    for (uint32_t slot = 0; slot < count; slot++) {
        traits |= traits_of_op(&branch[slot]);
    }
    return traits;
}

static uint32_t traits_of_op(const struct kv_op *op)
{
    if (op->kind == KV_TXN) {
        const struct kv_txn *txn = op->txn;
        uint32_t traits = IS_TRANSACTION | traits_of_branch(txn->success, txn->success_count) |
                          traits_of_branch(txn->failure, txn->failure_count);
        for (uint32_t slot = 0; slot < txn->compare_count; slot++) {
            traits |= txn->compares[slot].key.size == 0 ? LACKS_KEY : 0;
        }
        return traits;
    }

    uint32_t traits = op->key.size == 0 ? LACKS_KEY : 0;
    if (op->kind == KV_PUT) {
        traits |= GROWS_STORE;
        traits |= (op->flags & KV_IGNORE_VALUE) && op->value.size > 0 ? KEEPS_AND_SETS_VALUE : 0;
        traits |= (op->flags & KV_IGNORE_LEASE) && op->lease != 0 ? KEEPS_AND_SETS_LEASE : 0;
    }
    return traits;
}

static uint32_t traits_of(const struct wire_request *request)
{
    const struct kv_op *op = &request->op;
    uint32_t traits = 0;
    if (request->kind == WIRE_KV) {
        traits = traits_of_op(op);
    } else if (request->kind == WIRE_LEASE_GRANT) {
        traits = GROWS_STORE;
        traits |= request->lease != 0 ? CHOOSES_ID : 0;
        traits |= request->ttl_s > TTL_MAX_S ? EXCEEDS_TTL : 0;
    } else if (request->kind == WIRE_WATCH_CREATE) {
        bool is_bounded = op->range_end.size > 0 && !is_unbounded(op->range_end);
        traits |= op->key.size == 0 ? LACKS_KEY : 0;
        traits |= is_bounded && base_bytes_compare(op->key, op->range_end) >= 0 ? HAS_EMPTY_RANGE : 0;
    }
    return traits;
}

/* --- the table --- */

#define CALL(name) (UINT32_C(1) << WIRE_##name)
#define AT_REVISION (CALL(KV) | CALL(COMPACT) | CALL(WATCH_CREATE) | CALL(HASH_KV))
#define ON_LEASE (CALL(KV) | CALL(LEASE_REVOKE) | CALL(LEASE_KEEPALIVE) | CALL(LEASE_TIME_TO_LIVE))
#define ADDITIONS (CALL(MEMBER_ADD) | CALL(MEMBER_CHANGE))
#define PROMOTIONS (CALL(MEMBER_PROMOTE) | CALL(MEMBER_CHANGE))
#define CHANGES (ADDITIONS | PROMOTIONS | CALL(MEMBER_REMOVE) | CALL(MEMBER_UPDATE))

static_assert(WIRE_REQUEST_KIND_COUNT <= 32, "each call has a bit");

/* An error without a row describes the member or the session, such as "no leader", and can answer any call. */
static const struct reason {
    uint32_t calls;
    uint32_t trait;      /* That the request must have; 0 if the call suffices. */
    const char *missing; /* Says that it lacks the trait. */
} reasons[BASE_STATUS_COUNT] = {
    [BASE_NO_SPACE] = {CALL(KV) | CALL(LEASE_GRANT), GROWS_STORE, "it adds nothing to the store"},
    [BASE_EMPTY_KEY] = {CALL(KV) | CALL(WATCH_CREATE), LACKS_KEY, "none of its keys is empty"},
    [BASE_VALUE_PROVIDED] = {CALL(KV), KEEPS_AND_SETS_VALUE, "no put both keeps and sets a value"},
    [BASE_LEASE_PROVIDED] = {CALL(KV), KEEPS_AND_SETS_LEASE, "no put both keeps and sets a lease"},
    [BASE_DUPLICATE_KEY] = {CALL(KV), WRITES_KEY_TWICE, "no branch writes a key twice"},
    [BASE_TOO_MANY_OPERATIONS] = {CALL(KV), IS_TRANSACTION, "it is no transaction"},
    [BASE_EMPTY_RANGE] = {CALL(WATCH_CREATE), HAS_EMPTY_RANGE, "its range is not empty"},
    [BASE_LEASE_EXISTS] = {CALL(LEASE_GRANT), CHOOSES_ID, "it leaves the id to the server"},
    [BASE_LEASE_TTL_TOO_LARGE] = {CALL(LEASE_GRANT), EXCEEDS_TTL, "its TTL is within the limit"},
    [BASE_COMPACTED] = {.calls = AT_REVISION},
    [BASE_FUTURE_REVISION] = {.calls = AT_REVISION},
    [BASE_KEY_NOT_FOUND] = {.calls = CALL(KV)},
    [BASE_LEASE_NOT_FOUND] = {.calls = ON_LEASE},
    [BASE_UNHEALTHY] = {.calls = CHANGES},
    [BASE_NOT_ENOUGH_STARTED_MEMBERS] = {.calls = CHANGES},
    [BASE_MEMBER_NOT_FOUND] = {.calls = CHANGES},
    [BASE_MEMBER_EXISTS] = {.calls = ADDITIONS},
    [BASE_TOO_MANY_LEARNERS] = {.calls = ADDITIONS},
    [BASE_PEER_URL_EXISTS] = {.calls = ADDITIONS | CALL(MEMBER_UPDATE)},
    [BASE_MEMBER_NOT_LEARNER] = {.calls = PROMOTIONS},
    [BASE_LEARNER_NOT_READY] = {.calls = PROMOTIONS},
    [BASE_BAD_LEADER_TRANSFEREE] = {.calls = CALL(MOVE_LEADER)},
    [BASE_AUTH_EXISTS] = {.calls = CALL(OPERATION)},
};

void check_refusal_has_reason(struct check_clients *clients, const struct seen_request *request,
                              enum base_status status)
{
    assert(status < BASE_STATUS_COUNT);
    const struct wire_request *sent = &request->message->request;
    const struct reason *reason = &reasons[status];
    /* A store without revisions is not etcd, and its driver gives the errors their meaning. */
    if (reason->calls == 0 || !clients->has_revisions) {
        return;
    }

    if ((reason->calls >> sent->kind & 1) == 0) {
        check_report_unfounded(clients, request, status, "that is no error of this call");
    } else if (reason->trait != 0 && (traits_of(sent) & reason->trait) == 0) {
        check_report_unfounded(clients, request, status, reason->missing);
    }
}
