/* Turns the result of a range, put, delete or transaction into facts about keys, and checks its counts,
 * order and guards against the known versions. Checking a reply twice is harmless. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"
#include "sim/check/client/rewrites.h"
#include "sim/check/signature.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum { WITNESSED_KEYS_MAX = 64 };

struct reply {
    struct check_clients *clients;
    struct seen_cluster *cluster;
    const struct seen_request *request;
    int64_t before; /* The revision on which the operation ran, */
    int64_t after;  /* and the one that it left. */
    struct seen_sequence sequence;
    bool is_undecided;
    bool has_unknown_deletes;
};

/* How many keys of a range exist. */
struct bounds {
    int64_t least;
    int64_t most;
};

enum truth { TRUTH_NO, TRUTH_UNKNOWN, TRUTH_YES };

int64_t check_reply_changes(const struct kv_op *op, const struct kv_result *result)
{
    if (op->kind != KV_TXN) {
        return op->kind != KV_DELETE_RANGE   ? op->kind == KV_PUT
               : result->count <= UINT32_MAX ? result->count
                                             : -1;
    }
    const struct kv_op *ops = result->succeeded ? op->txn->success : op->txn->failure;
    if (result->result_count != (result->succeeded ? op->txn->success_count : op->txn->failure_count)) {
        return -1;
    }
    int64_t total = 0;
    for (uint32_t slot = 0; slot < result->result_count && total >= 0; slot++) {
        int64_t changes = check_reply_changes(&ops[slot], &result->results[slot]);
        total = changes < 0 ? -1 : total + changes;
    }
    return total;
}

static struct check_finding *wrong_result(const struct reply *reply, const char *detail)
{
    struct check_finding *finding =
        check_request_finding(reply->clients, CHECK_HISTORY, reply->request, "wrong result", detail);
    check_finding_number(finding, "revision", CHECK_OPERAND_REVISION, reply->after);
    finding->is_of_one_key = true; /* Or of one range. The order of revisions is intact. */
    check_finding_describe(finding, "at revision %" PRId64 " %s", reply->after, detail);
    return finding;
}

/* For a reply that contradicts itself or its request. `key` may be NULL. */
static void report(const struct reply *reply, const struct seen_key *key, const char *detail)
{
    struct check_finding *finding = wrong_result(reply, detail);
    if (key) {
        check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
    }
    check_clients_submit(reply->clients, finding, 0);
}

/* Adds the replies that say what these keys held at `revision`. */
static void add_range(const struct reply *reply, struct check_finding *finding, struct base_bytes from,
                      struct base_bytes end, int64_t revision)
{
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, from);
    if (end.size > 0) {
        check_finding_bytes(finding, "range_end", CHECK_OPERAND_TEXT, end);
    }
    struct seen_range range = check_seen_range(reply->clients, from, end);
    uint32_t count = 0;
    for (struct seen_key *key; (key = check_seen_next(&range)); count++) {
        if (count == WITNESSED_KEYS_MAX) {
            check_finding_note(finding, "the witness covers only the first %d keys of the range",
                               WITNESSED_KEYS_MAX);
            return;
        }
        struct seen_version version = check_version_at(reply->clients, reply->cluster, key, revision).version;
        check_add_origin(reply->clients, finding, reply->cluster, key, &version);
        check_add_gap(reply->clients, finding, reply->cluster, version.until, revision);
    }
}

static struct seen_witness witness(const struct reply *reply, enum seen_source source)
{
    return check_witness_of(reply->request, source);
}

static void learn(const struct reply *reply, struct seen_key *key, struct seen_version version)
{
    check_version_learn(reply->clients, reply->cluster, key, version);
}

static bool reads_past(const struct reply *reply, const struct kv_op *op)
{
    return op->kind == KV_RANGE && op->revision > 0 && op->revision <= reply->before;
}

/* An operation sees the earlier writes of its transaction. */
static int64_t visible_revision(const struct reply *reply, const struct kv_op *op, const struct seen_key *key)
{
    if (reads_past(reply, op)) {
        return op->revision;
    }
    return check_sequence_last(&reply->sequence, key) != UINT32_MAX ? reply->after : reply->before;
}

/* The earlier write whose effect the operation sees, if the transaction undoes it later; otherwise NULL. */
static const struct kv_op *transient_write(const struct reply *reply, const struct kv_op *op,
                                           const struct seen_key *key)
{
    uint32_t slot = reads_past(reply, op) ? UINT32_MAX : check_sequence_last(&reply->sequence, key);
    return slot != UINT32_MAX && check_sequence_undoes(&reply->sequence, slot, key)
               ? reply->sequence.writes.at[slot]
               : NULL;
}

static struct seen_version version_of_put(const struct reply *reply, const struct kv_op *op)
{
    const struct kv_record record = {.value = op->value, .mod_revision = reply->after, .lease = op->lease};
    struct seen_version version = check_version_of(&record, reply->after, witness(reply, SEEN_IN_ACK));
    version.value.is_known = !(op->flags & KV_IGNORE_VALUE);
    version.has_lease = !(op->flags & KV_IGNORE_LEASE);
    return version;
}

static struct seen_state visible_state(const struct reply *reply, const struct kv_op *op,
                                       struct seen_key *key)
{
    const struct kv_op *write = transient_write(reply, op, key);
    if (write) {
        return (struct seen_state){
            .version = write->kind == KV_PUT
                           ? version_of_put(reply, write)
                           : check_version_absent(reply->after, true, witness(reply, SEEN_IN_ACK))};
    }
    return check_version_at(reply->clients, reply->cluster, key, visible_revision(reply, op, key));
}

/* The operation found the key in this state. */
static void learn_found(const struct reply *reply, const struct kv_op *op, struct seen_key *key,
                        struct seen_version found)
{
    if (!transient_write(reply, op, key)) {
        learn(reply, key, found);
        return;
    }
    const struct seen_version written = visible_state(reply, op, key).version;
    if (!check_versions_agree(&found, &written)) {
        report(reply, key,
               check_text(reply->clients, "found key %s %s, but had itself left it %s",
                          check_text_key(reply->clients, key->name),
                          check_text_version(reply->clients, &found),
                          check_text_version(reply->clients, &written)));
    }
}

/* The write that is being checked left the key in this state. */
static void learn_written(const struct reply *reply, struct seen_key *key, struct seen_version version)
{
    const struct seen_sequence *sequence = &reply->sequence;
    if (check_sequence_undoes(sequence, sequence->done, key)) {
        return;
    }
    version.is_rewritten = check_sequence_did(sequence, version.is_absent ? KV_PUT : KV_DELETE_RANGE, key);
    if (version.is_rewritten && !version.is_absent) {
        version.number = 1;
        version.created = reply->after;
    }
    learn(reply, key, version);
}

static bool must_exist(const struct seen_state *state)
{
    return !state->version.is_absent && !state->may_be_deleted && !state->may_be_expired;
}

static bool may_exist(const struct seen_state *state)
{
    return !state->version.is_absent || state->may_be_put;
}

static int order_of(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

/* Negative if the range returns `a` before `b`. */
static int sort_order(const struct kv_op *op, const struct kv_record *a, const struct kv_record *b)
{
    const int orders[] = {
        [KV_SORT_KEY] = base_bytes_compare(a->key, b->key),
        [KV_SORT_VERSION] = order_of(a->version, b->version),
        [KV_SORT_CREATE] = order_of(a->create_revision, b->create_revision),
        [KV_SORT_MOD] = order_of(a->mod_revision, b->mod_revision),
        [KV_SORT_VALUE] = op->sort_target == KV_SORT_VALUE ? base_bytes_compare(a->value, b->value) : 0,
    };
    return op->sort_order == KV_SORT_DESCEND ? -orders[op->sort_target] : orders[op->sort_target];
}

/* Whether a range that its limit cut off at `last` would have returned the key, if it existed. */
static bool precedes_limit(const struct reply *reply, const struct kv_op *op, struct seen_key *key,
                           const struct kv_record *last)
{
    struct seen_state state = visible_state(reply, op, key);
    const struct seen_value *value = &state.version.value;
    bool has_value = value->is_known && value->size <= sizeof value->head && !(op->flags & KV_KEYS_ONLY);
    const struct kv_record record = {.key = key->name,
                                     .value = {value->head, has_value ? value->size : 0},
                                     .version = state.version.number,
                                     .create_revision = state.version.created,
                                     .mod_revision = state.version.revision};
    /* Without an explicit order, etcd applies the limit before it sorts. */
    bool is_comparable = op->sort_target == KV_SORT_KEY ||
                         ((op->sort_target != KV_SORT_VALUE || has_value) && op->sort_order != KV_SORT_NONE &&
                          !state.may_be_put && state.version.number != 0);
    return is_comparable && sort_order(op, &record, last) < 0;
}

static bool passes_filter(const struct kv_op *op, int64_t modified, int64_t created)
{
    struct check_range_filter filter = {0};
    if (op->flags & CHECK_RANGE_FILTERED) {
        assert(op->value.size == sizeof filter);
        memcpy(&filter, op->value.data, sizeof filter);
    }
    return modified >= filter.modified_min && (filter.modified_max == 0 || modified <= filter.modified_max) &&
           created >= filter.created_min && (filter.created_max == 0 || created <= filter.created_max);
}

/* Whether the range's revision bounds can explain that it did not return the key. */
static bool may_be_filtered(const struct reply *reply, const struct kv_op *op, struct seen_key *key)
{
    if (!(op->flags & CHECK_RANGE_FILTERED)) {
        return false;
    }
    struct seen_state state = visible_state(reply, op, key);
    return state.may_be_put || state.version.number == 0 ||
           !passes_filter(op, state.version.revision, state.version.created);
}

/* etcd 3.7 leaves leases out of keys-only reads (etcd#22209). Taken for a fact, that would contradict later
 * replies under other signatures. Final reads use keys_only merely to save bytes, so they do not report it. */
static void check_omitted_lease(const struct reply *reply, const struct kv_op *op, struct seen_key *key,
                                const struct kv_record *record)
{
    struct seen_version known = visible_state(reply, op, key).version;
    if (known.lease != 0 && known.revision == record->mod_revision &&
        reply->request->stamp < reply->clients->final_stamp) {
        struct check_clients *clients = reply->clients;
        struct check_finding *finding =
            check_request_finding(clients, CHECK_HISTORY, reply->request, CHECK_OMITTED_LEASE, "no lease");
        check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
        check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, known.lease);
        check_add_origin(clients, finding, reply->cluster, key, &known);
        check_finding_describe(finding, "returned key %s without its lease %" PRIx64,
                               check_text_key(clients, key->name), (uint64_t)known.lease);
        check_clients_submit(clients, finding, 0);
    }
}

/* How the record contradicts the request or the record before it; NULL if it does not. */
static const char *find_fault(const struct kv_op *op, const struct kv_record *last,
                              const struct kv_record *record)
{
    if (!check_range_has(op->key, op->range_end, record->key)) {
        return "outside its range";
    }
    if (last && sort_order(op, last, record) > 0) {
        return "out of order";
    }
    if (!passes_filter(op, record->mod_revision, record->create_revision)) {
        return "outside its revision bounds";
    }
    if (op->flags & KV_KEYS_ONLY && record->value.size > 0) {
        return "with its value, in a keys-only read";
    }
    return check_record_is_consistent(record) ? NULL : "without its version or create revision";
}

/* The records exist, and the keys that the reply should otherwise have listed do not. */
static void learn_records(struct reply *reply, const struct kv_op *op, const struct kv_result *result,
                          bool is_complete)
{
    struct check_clients *clients = reply->clients;
    struct check_table listed = {0};
    const struct kv_record *last = NULL;
    for (uint32_t slot = 0; slot < result->record_count; slot++) {
        const struct kv_record *record = &result->records[slot];
        struct seen_key *key = check_seen_key(clients, record->key);
        bool is_repeated = check_table_find(&listed, key->number) != CHECK_TABLE_NONE;
        const char *fault = is_repeated ? "twice" : find_fault(op, last, record);
        if (fault) {
            report(reply, key,
                   check_text(clients, "returned key %s %s", check_text_key(clients, key->name), fault));
            check_table_release(&listed);
            return;
        }
        check_table_add(&listed, key->number, slot);
        struct seen_version version =
            check_version_of(record, visible_revision(reply, op, key), witness(reply, SEEN_IN_READ));
        version.value = check_value_keep(clients, record->value);
        version.value.is_known = !(op->flags & KV_KEYS_ONLY);
        if (op->flags & KV_KEYS_ONLY && record->lease == 0) {
            check_omitted_lease(reply, op, key, record);
            version.has_lease = false;
        }
        learn_found(reply, op, key, version);
        bool may_lag = (op->flags & KV_SERIALIZABLE) != 0;
        if (op->revision <= 0 && !(may_lag && reply->request->is_proxied)) { /* A proxy has a cache. */
            check_leases_key_found(clients, reply->cluster, reply->request,
                                   (struct seen_leased_key){record->key, record->lease, may_lag});
        }
        last = record;
    }
    struct seen_range range = check_seen_range(clients, op->key, op->range_end);
    for (struct seen_key *key; (key = check_seen_next(&range));) {
        if (check_table_find(&listed, key->number) == CHECK_TABLE_NONE &&
            (is_complete || (last && precedes_limit(reply, op, key, last))) &&
            !may_be_filtered(reply, op, key)) {
            learn_found(reply, op, key,
                        check_version_absent(visible_revision(reply, op, key), false,
                                             witness(reply, SEEN_IN_READ)));
        }
    }
    check_table_release(&listed);
}

static struct bounds check_count(struct reply *reply, const struct kv_op *op, int64_t count)
{
    struct bounds bounds = {0};
    struct seen_range range = check_seen_range(reply->clients, op->key, op->range_end);
    for (struct seen_key *key; (key = check_seen_next(&range));) {
        struct seen_state state = visible_state(reply, op, key);
        bounds.least += must_exist(&state);
        bounds.most += may_exist(&state);
    }
    reply->is_undecided |= bounds.least != bounds.most;
    bool precedes_run = reads_past(reply, op) && op->revision < reply->clients->initial_revision;
    if (precedes_run || check_unobserved_in(reply->clients, op->key, op->range_end)) {
        bounds.most = op->range_end.size > 0 ? INT64_MAX : 1;
    }
    if (count < bounds.least || count > bounds.most) {
        struct check_finding *finding =
            wrong_result(reply, check_text(reply->clients, "%s %" PRId64 " keys, expected at %s %" PRId64,
                                           op->kind == KV_RANGE ? "counted" : "deleted", count,
                                           count < bounds.least ? "least" : "most",
                                           count < bounds.least ? bounds.least : bounds.most));
        check_finding_number(finding, "count", CHECK_OPERAND_NUMBER, count);
        add_range(reply, finding, op->key, op->range_end,
                  reads_past(reply, op) ? op->revision : reply->before);
        check_clients_submit(reply->clients, finding, 0);
    }
    return bounds;
}

static void check_record_count(const struct reply *reply, const struct kv_result *result, int64_t expected)
{
    if (result->record_count != expected) {
        report(reply, NULL,
               check_text(reply->clients, "returned %" PRIu32 " records, expected %" PRId64,
                          result->record_count, expected));
    }
}

static void check_range(struct reply *reply, const struct kv_op *op, const struct kv_result *result)
{
    if (op->revision > reply->after) {
        report(reply, NULL, check_text(reply->clients, "read the future revision %" PRId64, op->revision));
        return;
    }
    check_not_compacted(reply->clients, reply->cluster, reply->request, op->revision);
    if (result->more && (op->limit <= 0 || result->count <= op->limit || op->flags & KV_COUNT_ONLY)) {
        report(reply, NULL, "set more = true, although its limit cut off nothing");
    }
    if (op->flags & CHECK_RANGE_FILTERED) { /* The count includes the keys that the bounds exclude. */
        if (op->flags & KV_COUNT_ONLY ||
            (op->limit > 0 && (result->more || result->record_count > op->limit))) {
            check_record_count(reply, result, op->flags & KV_COUNT_ONLY ? 0 : op->limit);
        }
        learn_records(reply, op, result, !result->more && !(op->flags & KV_COUNT_ONLY));
        (void)check_count(reply, op, result->count);
        return;
    }
    bool is_cut_off = op->limit > 0 && result->count > op->limit;
    bool is_complete = result->record_count == result->count;
    check_record_count(reply, result, op->flags & KV_COUNT_ONLY ? 0 : is_cut_off ? op->limit : result->count);
    if (!(op->flags & KV_COUNT_ONLY) && result->more != is_cut_off) {
        report(reply, NULL,
               check_text(reply->clients, "returned %" PRIu32 " of %" PRId64 " keys with more = %s",
                          result->record_count, result->count, result->more ? "true" : "false"));
    }
    learn_records(reply, op, result, is_complete);
    if (!is_complete) {
        (void)check_count(reply, op, result->count);
    }
}

static void check_put(struct reply *reply, const struct kv_op *op, const struct kv_result *result)
{
    struct seen_key *key = check_seen_key(reply->clients, op->key);
    if (op->flags & KV_PREV_KV) {
        learn_records(reply, op, result, true);
    } else {
        check_record_count(reply, result, 0);
    }
    struct seen_version version = version_of_put(reply, op);
    if (op->flags & (KV_IGNORE_VALUE | KV_IGNORE_LEASE)) {
        struct seen_state old = visible_state(reply, op, key);
        reply->is_undecided |= old.may_be_put;
        if (!may_exist(&old)) {
            struct check_finding *finding =
                wrong_result(reply, "kept the value or lease of a key that did not exist");
            add_range(reply, finding, op->key, op->range_end, reply->before);
            check_clients_submit(reply->clients, finding, 0);
        }
        if (op->flags & KV_IGNORE_VALUE) {
            version.value = old.may_be_put ? (struct seen_value){0} : old.version.value;
        }
        if (op->flags & KV_IGNORE_LEASE) {
            version.has_lease = !old.may_be_put && old.version.has_lease;
            version.lease = version.has_lease ? old.version.lease : 0;
        }
    }
    learn_written(reply, key, version);
}

static void check_delete(struct reply *reply, const struct kv_op *op, const struct kv_result *result)
{
    if (op->flags & KV_PREV_KV || result->count == 0) {
        check_record_count(reply, result, result->count);
        learn_records(reply, op, result, true);
    } else {
        check_record_count(reply, result, 0);
    }
    struct bounds bounds = check_count(reply, op, result->count);
    /* The count identifies the deleted keys only if it equals one of the bounds. */
    bool is_identified = result->count == bounds.least || result->count == bounds.most;
    if (!is_identified) {
        reply->has_unknown_deletes = true;
        reply->cluster->partial =
            reply->after > reply->cluster->partial ? reply->after : reply->cluster->partial;
    }
    struct seen_range range = check_seen_range(reply->clients, op->key, op->range_end);
    for (struct seen_key *key; (key = check_seen_next(&range));) {
        struct seen_state state = visible_state(reply, op, key);
        if (must_exist(&state) || (may_exist(&state) && result->count == bounds.most)) {
            learn_written(reply, key, check_version_absent(reply->after, true, witness(reply, SEEN_IN_ACK)));
        } else if (may_exist(&state) && is_identified) {
            learn_found(reply, op, key,
                        check_version_absent(visible_revision(reply, op, key), false,
                                             witness(reply, SEEN_IN_ACK)));
        } else if (may_exist(&state)) {
            learn_written(reply, key, check_version_absent(reply->after, false, witness(reply, SEEN_IN_ACK)));
        }
    }
}

static enum truth compare_version(const struct kv_compare *compare, const struct seen_version *version)
{
    bool is_known = version->is_absent || version->number != 0;
    int order = 0;
    switch (compare->target) {
    case KV_COMPARE_VERSION:
    case KV_COMPARE_CREATE:
        /* Both are positive for a key that exists, which decides the usual comparison with 0. */
        order = !is_known
                    ? 1
                    : order_of(compare->target == KV_COMPARE_VERSION ? version->number : version->created,
                               compare->number);
        is_known |= compare->number <= 0;
        break;
    case KV_COMPARE_MOD:
        order = order_of(version->is_absent ? 0 : version->revision, compare->number);
        is_known = true;
        break;
    case KV_COMPARE_LEASE:
        order = order_of(version->lease, compare->number);
        is_known = version->has_lease;
        break;
    case KV_COMPARE_VALUE:
        if (version->is_absent) {
            return TRUTH_NO;
        }
        if (version->value.size <= sizeof version->value.head) {
            order = base_bytes_compare((struct base_bytes){.data = version->value.head,
                                                           .size = version->value.size},
                                       compare->value);
            is_known = version->value.is_known;
        } else { /* Digests have no order. */
            order = version->value.digest != check_value_digest(compare->value);
            is_known = version->value.is_known &&
                       (order == 0 || compare->relation == KV_EQUAL || compare->relation == KV_NOT_EQUAL);
        }
        break;
    }
    const bool holds[] = {[KV_EQUAL] = order == 0,
                          [KV_NOT_EQUAL] = order != 0,
                          [KV_LESS] = (order < 0),
                          [KV_GREATER] = (order > 0)};
    return !is_known ? TRUTH_UNKNOWN : holds[compare->relation] ? TRUTH_YES : TRUTH_NO;
}

static enum truth both(enum truth a, enum truth b)
{
    return a < b ? a : b;
}

/* A guard holds for every key in its range, or for an absent key if the range is empty. */
static enum truth evaluate_guard(const struct reply *reply, const struct kv_compare *compare)
{
    bool has_unnamed_keys =
        compare->range_end.size > 0 && check_unobserved_in(reply->clients, compare->key, compare->range_end);
    enum truth truth = has_unnamed_keys ? TRUTH_UNKNOWN : TRUTH_YES;
    bool is_empty = true;
    (void)check_seen_key(reply->clients, compare->key);
    struct seen_range range = check_seen_range(reply->clients, compare->key, compare->range_end);
    for (struct seen_key *key; (key = check_seen_next(&range));) {
        struct seen_state state = check_version_at(reply->clients, reply->cluster, key, reply->before);
        if (may_exist(&state)) {
            truth = both(truth, check_state_is_certain(&state) ? compare_version(compare, &state.version)
                                                               : TRUTH_UNKNOWN);
            is_empty = false;
        }
    }
    const struct seen_version absent = {.is_absent = true, .has_lease = true};
    return is_empty && truth == TRUTH_YES ? compare_version(compare, &absent) : truth;
}

static void check_guards(struct reply *reply, const struct kv_txn *txn, bool has_succeeded)
{
    enum truth truth = TRUTH_YES;
    struct base_bytes key = {0};
    struct base_bytes range_end = {0};
    for (uint32_t slot = 0; slot < txn->compare_count && truth != TRUTH_NO; slot++) {
        truth = both(truth, evaluate_guard(reply, &txn->compares[slot]));
        key = txn->compares[slot].key;
        range_end = txn->compares[slot].range_end;
    }
    reply->is_undecided |= truth == TRUTH_UNKNOWN;
    if (truth == TRUTH_NO && has_succeeded) {
        struct check_finding *finding =
            wrong_result(reply, check_text(reply->clients,
                                           "took the success branch, but its guard on key %s was false",
                                           check_text_key(reply->clients, key)));
        add_range(reply, finding, key, range_end, reply->before);
        check_clients_submit(reply->clients, finding, 0);
    } else if (truth == TRUTH_YES && !has_succeeded) {
        struct check_finding *finding =
            wrong_result(reply, "took the failure branch, but all its guards were true");
        for (uint32_t slot = 0; slot < txn->compare_count; slot++) {
            add_range(reply, finding, txn->compares[slot].key, txn->compares[slot].range_end, reply->before);
        }
        check_clients_submit(reply->clients, finding, 0);
    }
}

static void check_operation(struct reply *reply, const struct kv_op *op, const struct kv_result *result)
{
    if (op->kind == KV_RANGE) {
        check_range(reply, op, result);
    } else if (op->kind == KV_TXN) {
        check_guards(reply, op->txn, result->succeeded);
        for (uint32_t slot = 0; slot < result->result_count; slot++) {
            check_operation(reply, result->succeeded ? &op->txn->success[slot] : &op->txn->failure[slot],
                            &result->results[slot]);
        }
    } else {
        (op->kind == KV_PUT ? check_put : check_delete)(reply, op, result);
        reply->sequence.done++;
    }
}

bool check_reply_contents(struct check_clients *clients, struct seen_cluster *cluster,
                          struct seen_request *request, const struct wire_response *response)
{
    const struct kv_op *op = &request->message->request.op;
    int64_t changes = check_reply_changes(op, &response->result);
    struct reply reply = {.clients = clients,
                          .cluster = cluster,
                          .request = request,
                          .before = response->revision - (changes > 0),
                          .after = response->revision};
    check_sequence_add(&reply.sequence, op, &response->result);
    cluster->learning = changes > 0 ? reply.after : 0;
    check_operation(&reply, op, &response->result);
    cluster->learning = 0;
    const struct seen_revision *entry = changes > 0 ? check_revision_at(cluster, reply.after) : NULL;
    if (entry && entry->keys.count > changes) {
        struct check_finding *finding =
            wrong_result(&reply, check_text(clients,
                                            "changed %" PRId64 " keys, but clients saw %" PRIu32
                                            " change at that revision",
                                            changes, entry->keys.count));
        for (uint32_t slot = 0; slot < entry->keys.count; slot++) {
            add_range(&reply, finding, entry->keys.at[slot]->name, (struct base_bytes){0}, reply.after);
        }
        check_clients_submit(clients, finding, 0);
    }
    if (!reply.has_unknown_deletes) {
        check_write_free(clients, request->write);
        request->write = NULL;
    }
    free(reply.sequence.writes.at);
    return !reply.is_undecided;
}
