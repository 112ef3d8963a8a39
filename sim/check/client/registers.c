/* Stores without revisions. Each key is a register, and the search of sim/check/histories looks for a
 * linearization. `history` uses all reads. `durability` uses only each key's last final read, so it also
 * suits stores that permit stale reads. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/registers.h"

#include "sim/check/client/lease_expiry.h"
#include "sim/check/client/operands.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/client/register_backups.h"
#include "sim/check/client/swap.h"

#include <stdlib.h>

enum { ACCESSES_MAX = 1000000, CONFIRMATIONS = 16 };

/* A run has no --effort to raise, so its last search gets more than that of `check`. */
#define LAST_EFFORT (4 * CHECK_EFFORT)

struct reply {
    struct check_clients *clients;
    struct seen_cluster *cluster;
    const struct seen_request *request;
    enum check_exemption exemption; /* Why some of it is left out. */
};

static struct seen_access *add(const struct reply *reply, struct seen_key *key, enum check_action action,
                               struct seen_value value)
{
    struct check_clients *clients = reply->clients;
    struct seen_access *access = CHECK_PUSH(clients->accesses);
    *access =
        (struct seen_access){.key = key,
                             .action = action,
                             .value = value,
                             .sent = reply->request->stamp,
                             .returned = clients->stamp,
                             .reply = check_witness_of(reply->request,
                                                       action == CHECK_READ ? SEEN_IN_READ : SEEN_IN_ACK)};
    return access;
}

static void add_open_write(struct check_clients *clients, struct seen_key *key, struct seen_value value,
                           uint64_t sent)
{
    *CHECK_PUSH(clients->accesses) = (struct seen_access){
        .key = key, .action = CHECK_WRITE, .value = value, .sent = sent, .returned = CHECK_STILL_OPEN};
}

/* The end of a lease deletes a key only while it has the value that was put with that lease. */
static void add_expiry(struct check_clients *clients, struct seen_key *key, struct seen_value value,
                       uint64_t sent)
{
    add_open_write(clients, key, (struct seen_value){0}, sent);
    struct seen_access *expiry = &clients->accesses.at[clients->accesses.count - 1];
    if (clients->unobserved_until == 0) {
        expiry->action = CHECK_CAS;
        expiry->expected = value;
        expiry->is_expiry = true;
    }
}

/* After an unobserved client, the first value found in a key (NULL for a blind write) may be that client's. */
static void adopt_value(const struct reply *reply, struct seen_key *key, const struct seen_value *found)
{
    struct check_clients *clients = reply->clients;
    if (clients->unobserved_until == 0 || reply->request->stamp < clients->unobserved_until) {
        return;
    }
    if (key->plain.known_stamp <= clients->unobserved_until) {
        key->plain.known_stamp = clients->stamp;
    }
    if (found && reply->request->stamp < key->plain.known_stamp) {
        check_backup_compare(clients, reply->request, key, found);
        add_open_write(clients, key, *found, 0);
    }
}

static bool is_heard(const struct check_clients *clients, enum check_judge checker)
{
    return (clients->check->plan.black_box & ~clients->check->muted) >> checker & 1;
}

/* Replicas may lag, so only a difference that outlasts the grace period is a violation. */
static void compare_final(const struct reply *reply, struct seen_key *key, struct seen_value value)
{
    struct check_clients *clients = reply->clients;
    struct seen_register *plain = &key->plain;
    uint32_t member = reply->request->member;
    bool is_own = check_replicas_note(clients, reply->request, key, value);
    if (plain->final_member != 0 && (plain->final_asked_member != reply->request->asked_member || is_own) &&
        plain->written_stamp < clients->final_stamp && !plain->is_damaged) {
        check_clients_arm(clients, CHECK_STORE);
        if (value.digest != plain->final_value.digest) {
            plain->unconfirmed = CONFIRMATIONS;
            clients->replicas.has_differed = true;
            plain->differs_since_ns = plain->differs_since_ns ? plain->differs_since_ns : clients->now;
            if (clients->now <= plain->differs_since_ns + CHECK_GRACE_NS) {
                clients->needs_final_round = true;
            } else {
                check_registers_report_disagreement(clients, key, (struct seen_copy){member, value});
                plain->is_damaged =
                    is_heard(clients, CHECK_STORE); /* Otherwise the searches must report it. */
            }
        } else if (plain->unconfirmed > 0) {
            /* If any replica may answer a read, one round can agree by chance. */
            plain->unconfirmed--;
            clients->needs_final_round = true;
        }
    }
    plain->final_stamp = clients->stamp;
    plain->final_member = member;
    plain->final_asked_member = reply->request->asked_member;
    plain->final_value = value;
    check_clients_arm(clients, CHECK_DURABILITY);
}

/* The last write decides the key's lease, unless another may have come after it. */
static void check_lease_of_register(const struct reply *reply, struct seen_key *key, bool is_found)
{
    struct check_clients *clients = reply->clients;
    const struct seen_request *request = reply->request;
    const struct seen_register *plain = &key->plain;
    uint32_t slot = 0;
    if ((plain->lease == 0 && plain->left_lease == 0) || plain->written_stamp > request->stamp ||
        check_intent_next(clients, key, &slot)) {
        return;
    }

    bool may_lag = (clients->check->plan.unsupported & CHECK_BIT(HISTORY)) != 0;
    if (is_found) {
        check_leases_key_found(clients, reply->cluster, request,
                               (struct seen_leased_key){key->name, plain->lease, may_lag});
    } else if (may_lag &&
               !check_read_has_caught_up(clients, reply->cluster, request, plain->write.returned_ns)) {
        bool is_final = request->stamp > clients->final_stamp;
        clients->needs_final_round |=
            is_final && plain->lease != 0 && check_leases_outlasts(clients, plain->lease);
    } else if (plain->lease != 0) {
        check_leases_key_gone(clients, reply->cluster, plain->lease, key, 0,
                              check_witness_of(request, SEEN_IN_READ));
    } else if (plain->written_stamp > clients->unobserved_until) {
        check_leases_detached_key_gone(clients, reply->cluster, request, key);
    }
}

static void record_read(struct reply *reply, struct seen_key *key, struct seen_value value)
{
    struct check_clients *clients = reply->clients;
    const struct seen_request *request = reply->request;
    bool is_final = request->stamp > clients->final_stamp;
    if (key->unobserved_from != 0) {
        reply->exemption = CHECK_EXEMPT_UNOBSERVED;
        return;
    }
    struct seen_access *read = add(reply, key, CHECK_READ, value);
    bool asks_for_own_copy =
        is_final && key == clients->replicas.key && request->asked_member == clients->replicas.member;
    if (asks_for_own_copy) {
        /* A write of unknown outcome can commit during the final reads, and a member's own copy gets it later. */
        read->sent = clients->final_stamp + 1;
    }
    adopt_value(reply, key, &value);
    clients->has_read_own_write |= key->plain.checked_stamp > clients->unobserved_until &&
                                   !base_bytes_equal(key->name, base_bytes_of(CHECK_PROBE_KEY)) &&
                                   !base_bytes_equal(key->name, base_bytes_of(CHECK_FLAT_PROBE_KEY));
    if (is_final) {
        compare_final(reply, key, value);
    }
    check_lease_of_register(reply, key, value.is_known);
}

static void record_range(struct reply *reply, const struct kv_op *op, const struct kv_result *result)
{
    struct check_table listed = {0};
    (void)check_seen_key(reply->clients, op->key);
    for (uint32_t slot = 0; slot < result->record_count; slot++) {
        struct seen_key *key =
            check_seen_key(reply->clients, op->range_end.size > 0 ? result->records[slot].key : op->key);
        if (check_table_find(&listed, key->number) == CHECK_TABLE_NONE) {
            check_table_add(&listed, key->number, slot);
        }
        record_read(reply, key, check_value_keep(reply->clients, result->records[slot].value));
    }
    bool is_complete = op->limit <= 0 || result->record_count < op->limit;
    struct seen_range range = check_seen_range(reply->clients, op->key, op->range_end);
    for (struct seen_key *key; is_complete && (key = check_seen_next(&range));) {
        if (check_table_find(&listed, key->number) == CHECK_TABLE_NONE) {
            record_read(reply, key, (struct seen_value){0});
        }
    }
    check_table_release(&listed);
}

/* A put without a lease takes the key out of its lease. A driver's swap need not, nor may its put if it says so. */
static bool may_keep_lease(const struct check_clients *clients, bool is_swap)
{
    return is_swap || clients->lease_host.is_sticky;
}

static void tie_to_lease(const struct reply *reply, struct seen_key *key, const struct kv_op *op,
                         bool is_swap)
{
    struct seen_register *plain = &key->plain;
    uint64_t sent = reply->request->stamp;
    bool may_keep = op->kind == KV_PUT && may_keep_lease(reply->clients, is_swap);
    if (op->lease != 0 || (may_keep && key->was_sent_with_lease)) {
        add_expiry(reply->clients, key, check_seen_value(op->value), sent);
    }

    bool is_alone = plain->written_stamp < sent;
    bool detaches = is_alone && op->kind == KV_PUT && op->lease == 0 && !may_keep;
    plain->lease = is_alone ? op->lease : 0;
    plain->left_lease = detaches ? plain->last_lease : 0;
    if (op->lease != 0) {
        plain->last_lease = op->lease;
    }
    plain->written_stamp = reply->clients->stamp;
    plain->write = check_witness_of(reply->request, SEEN_IN_ACK);
}

/* `guards` is the transaction whose guards held, or NULL. */
static void record_write(struct reply *reply, struct seen_key *key, const struct kv_op *op,
                         const struct kv_txn *guards)
{
    struct check_clients *clients = reply->clients;
    uint64_t sent = reply->request->stamp;
    if (key->unobserved_from != 0) { /* Earlier reads may have seen the write, but it constrains nothing. */
        reply->exemption = CHECK_EXEMPT_UNOBSERVED;
        add_open_write(clients, key,
                       op->kind == KV_PUT ? check_seen_value(op->value) : (struct seen_value){0}, sent);
        return;
    }
    struct seen_access *access =
        add(reply, key, CHECK_WRITE,
            op->kind == KV_PUT ? check_seen_value(op->value) : (struct seen_value){0});
    if (sent < clients->unobserved_until) {
        access->returned = CHECK_STILL_OPEN; /* An unobserved write may have replaced it. */
        reply->exemption = CHECK_EXEMPT_UNOBSERVED;
        guards = NULL;
    } else if (key->plain.written_stamp == clients->stamp) {
        guards = NULL; /* They describe the key before the transaction's first write. */
    }
    for (uint32_t slot = 0; guards && slot < guards->compare_count; slot++) {
        const struct kv_compare *compare = &guards->compares[slot];
        if (check_compare_is_plain(compare) && base_bytes_equal(compare->key, key->name)) {
            access->action = CHECK_CAS;
            access->expected = check_seen_expected(compare);
        }
    }
    if (access->returned != CHECK_STILL_OPEN) {
        key->plain.checked_stamp = clients->stamp;
    }
    bool is_swap = access->action == CHECK_CAS;
    adopt_value(reply, key, is_swap ? &access->expected : NULL);
    tie_to_lease(reply, key, op, is_swap);
}

/* The swap found any value but the one that it expected. */
static void record_refusal(struct reply *reply, const struct kv_txn *swap)
{
    struct check_clients *clients = reply->clients;
    struct seen_key *key = check_seen_key(clients, swap->compares->key);
    bool is_revealed =
        key->plain.known_stamp > clients->unobserved_until && key->plain.known_stamp < reply->request->stamp;
    if (key->unobserved_from != 0 || (clients->unobserved_until != 0 && !is_revealed)) {
        reply->exemption = CHECK_EXEMPT_UNOBSERVED;
        return;
    }
    struct seen_access *access = add(reply, key, CHECK_CAS, check_seen_value(swap->success->value));
    access->is_refused = true;
    access->expected = check_seen_expected(swap->compares);
}

static void record(struct reply *reply, const struct kv_op *op, const struct kv_result *result,
                   const struct kv_txn *guards)
{
    if (op->kind == KV_TXN) {
        /* A driver may report only which branch ran. */
        bool has_succeeded = result && result->succeeded;
        const struct kv_op *ops = has_succeeded ? op->txn->success : op->txn->failure;
        uint32_t count = has_succeeded ? op->txn->success_count : op->txn->failure_count;
        if (!result || !check_op_is_swap(op)) {
            reply->exemption = CHECK_EXEMPT_NO_REGISTER;
        } else if (!has_succeeded) {
            record_refusal(reply, op->txn);
        }
        for (uint32_t slot = 0; result && slot < count; slot++) {
            record(reply, &ops[slot], slot < result->result_count ? &result->results[slot] : NULL,
                   has_succeeded ? op->txn : NULL);
        }
    } else if (op->kind == KV_RANGE) {
        if (!result || op->flags & (KV_SERIALIZABLE | KV_KEYS_ONLY | KV_COUNT_ONLY)) {
            reply->exemption = CHECK_EXEMPT_NO_REGISTER;
        } else if (reply->request->stamp <= reply->clients->unobserved_until) {
            reply->exemption = CHECK_EXEMPT_UNOBSERVED;
        } else {
            record_range(reply, op, result);
        }
    } else if (op->flags & KV_IGNORE_VALUE) {
        reply->exemption = CHECK_EXEMPT_NO_REGISTER;
    } else {
        struct seen_range range = check_seen_range(reply->clients, op->key, op->range_end);
        for (struct seen_key *key; (key = check_seen_next(&range));) {
            record_write(reply, key, op, guards);
        }
    }
}

static void add_unfinished_writes(struct check_clients *clients);

void check_registers_reply(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, const struct kv_result *result)
{
    struct reply reply = {clients, cluster, request, CHECK_EXEMPT_NONE};
    if (clients->register_cluster && clients->register_cluster != cluster) {
        uint32_t count = clients->accesses.count;
        add_unfinished_writes(clients);
        check_backup_inherit(clients, request);
        clients->accesses.count = count;
        check_registers_forget(clients);
        clients->unobserved_until = clients->unobserved_count > 0 ? UINT64_MAX : clients->stamp;
    }
    clients->register_cluster = cluster;
    uint32_t first = clients->accesses.count;
    record(&reply, &request->message->request.op, result, NULL);
    if (reply.exemption == CHECK_EXEMPT_NO_REGISTER) {
        check_clients_limit(
            clients, CHECK_BIT(HISTORY),
            "without revisions, serializable reads and transactions other than swaps are unchecked");
    }
    if (reply.exemption != CHECK_EXEMPT_NONE) {
        check_ledger_settle(clients->check, CHECK_ACCOUNT_TRAFFIC, reply.exemption, 1);
    } else if (first < clients->accesses.count) {
        clients->accesses.at[first].is_unsettled = true;
    } else { /* An empty range, in which no client has named a key. */
        check_clients_settle(clients);
    }
}

/* May the key's unknown initial value expire? Without unobserved clients, it comes from an earlier cluster, whose
 * writes were all recorded unless the scenario is lossy. */
static bool may_inherit_lease(const struct check_clients *clients, const struct seen_key *key)
{
    return key->plain.last_lease != 0 || key->unobserved_from != 0 || clients->has_unobserved_membership ||
           clients->check->options.is_lossy;
}

static void add_unfinished_writes(struct check_clients *clients)
{
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; (key = check_seen_next(&all));) {
        uint32_t slot = 0;
        for (const struct seen_intent *intent; (intent = check_intent_next(clients, key, &slot));) {
            add_open_write(clients, key, intent->value, intent->write->stamp);
            struct seen_access *access = &clients->accesses.at[clients->accesses.count - 1];
            access->reply = intent->write->request;
            /* Otherwise it may have found a value that no reply shows. */
            if (intent->write->is_swap && clients->unobserved_until == 0 && key->unobserved_from == 0) {
                access->action = CHECK_CAS;
                access->expected = intent->write->expected;
            }
            bool may_keep = !intent->is_delete && may_keep_lease(clients, intent->write->is_swap);
            if (intent->lease != 0 || (may_keep && key->was_sent_with_lease)) {
                add_expiry(clients, key, intent->value, intent->write->stamp);
            }
        }
        if (clients->unobserved_until != 0 && may_inherit_lease(clients, key)) {
            add_open_write(clients, key, (struct seen_value){0}, 0);
        }
    }
}

struct event {
    uint64_t stamp;
    uint32_t access;
};

static int compare_events(const void *a, const void *b)
{
    const struct event *x = a;
    const struct event *y = b;
    return x->stamp != y->stamp ? (x->stamp > y->stamp) - (x->stamp < y->stamp)
                                : (x->access > y->access) - (x->access < y->access);
}

static uint32_t value_number(struct check_recording *recording, const struct seen_value *value)
{
    uint8_t digest[sizeof value->digest];
    base_store_u64(digest, value->digest);
    return value->is_known ? check_values_enter(&recording->values,
                                                (struct base_bytes){.data = digest, .size = sizeof digest})
                           : CHECK_VALUE_NONE;
}

static bool shows_durability(const struct seen_access *access)
{
    if (access->action == CHECK_READ) {
        return access->returned == access->key->plain.final_stamp;
    }
    return !access->is_refused;
}

/* Each operation's `event` is the slot of its access. */
static void fill_recording(const struct check_clients *clients, enum check_judge checker,
                           struct check_recording *recording)
{
    struct event *events = check_resize(NULL, 2 * (size_t)clients->accesses.count, sizeof *events);
    uint32_t *operations = check_resize(NULL, clients->accesses.count, sizeof *operations);
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < clients->accesses.count; slot++) {
        const struct seen_access *access = &clients->accesses.at[slot];
        if (!access->key->plain.is_damaged && (checker == CHECK_HISTORY || shows_durability(access))) {
            events[count++] = (struct event){access->sent, slot};
            events[count++] = (struct event){access->returned, slot};
        }
    }
    qsort(events, count, sizeof *events, compare_events);
    for (uint32_t at = 0; at < count && events[at].stamp != CHECK_STILL_OPEN; at++) {
        uint32_t slot = events[at].access;
        const struct seen_access *access = &clients->accesses.at[slot];
        recording->event_count++;
        if (events[at].stamp == access->returned) {
            recording->operations[operations[slot]].returned = at;
            continue;
        }
        operations[slot] = recording->count;
        struct check_operation *operation = check_recording_add(recording);
        operation->key = access->key->number;
        operation->action = access->action;
        if (checker == CHECK_DURABILITY && access->action == CHECK_CAS && !access->is_expiry) {
            operation->action = CHECK_WRITE;
        }
        operation->value = value_number(recording, &access->value);
        operation->from =
            operation->action == CHECK_CAS ? value_number(recording, &access->expected) : CHECK_VALUE_NONE;
        operation->is_refused = access->is_refused;
        operation->invoked = at;
        operation->event = slot;
    }
    recording->key_count = (uint32_t)clients->keys.count;
    free(operations);
    free(events);
}

static void settle(struct check_clients *clients, struct seen_access *access, enum check_exemption exemption)
{
    if (access->is_unsettled) {
        check_ledger_settle(clients->check, CHECK_ACCOUNT_TRAFFIC, exemption, 1);
        access->is_unsettled = false;
    }
}

/* After the last search. */
static void exempt_if_disabled(struct check_clients *clients)
{
    for (uint32_t slot = 0; slot < clients->accesses.count; slot++) {
        struct seen_access *access = &clients->accesses.at[slot];
        if (!is_heard(clients, CHECK_HISTORY) || access->key->plain.is_damaged) {
            settle(clients, access, CHECK_EXEMPT_DISABLED);
        }
    }
}

/* Returns true if it has reported a key. */
static bool search_once(struct check_clients *clients, enum check_judge checker, bool is_last)
{
    struct check_recording recording;
    check_recording_init(&recording);
    fill_recording(clients, checker, &recording);
    struct check_linear_result result =
        check_linear_within(&recording, is_last ? LAST_EFFORT : LAST_EFFORT / 1000);
    if (result.verdict == CHECK_NOT_LINEARIZABLE) {
        check_registers_report(clients, checker, &recording, result.culprit);
        clients->accesses.at[recording.operations[result.culprit].event].key->plain.is_damaged = true;
    } else if (result.verdict == CHECK_LINEARIZABLE) {
        for (uint32_t slot = 0; slot < recording.count; slot++) {
            settle(clients, &clients->accesses.at[recording.operations[slot].event], CHECK_EXEMPT_NONE);
        }
    } else if (is_last) {
        clients->check->inconclusive =
            "the linearizability search reached its step limit; use more keys or fewer concurrent writes";
    }
    check_recording_release(&recording);
    return result.verdict == CHECK_NOT_LINEARIZABLE;
}

/* If --known accepts the finding about one key, the others remain to be checked. */
static void search(struct check_clients *clients, enum check_judge checker, bool is_last)
{
    bool has_found = true;
    while (has_found && is_heard(clients, checker) && !clients->check->is_violated) {
        has_found = search_once(clients, checker, is_last);
    }
}

void check_registers_search(struct check_clients *clients, bool is_last)
{
    uint32_t count = clients->accesses.count;
    bool is_full = count > ACCESSES_MAX;
    /* Searching whenever the history has grown by an eighth costs nine times one search in total. */
    bool is_due = count > clients->accesses_checked + clients->accesses_checked / 8 &&
                  clients->stamp < clients->final_stamp;
    is_last |= is_full;
    if (count == 0 || !(is_last || is_due)) {
        return;
    }
    add_unfinished_writes(clients);
    if (is_last) {
        search(clients, CHECK_DURABILITY, true);
    }
    search(clients, CHECK_HISTORY, is_last);
    clients->accesses.count = clients->accesses_checked = count;
    if (is_last) {
        clients->searched_stamp = clients->stamp;
    }
    if (is_full) {
        clients->check->inconclusive =
            "the client-side checkers keep at most 1,000,000 operations of a store without revisions";
    }
}

void check_registers_last_pass(struct check_clients *clients)
{
    uint32_t count = clients->accesses.count;
    if (count > 0 && clients->searched_stamp != clients->stamp) {
        add_unfinished_writes(clients);
        search(clients, CHECK_HISTORY, true);
        clients->accesses.count = count;
        clients->searched_stamp = clients->stamp;
    }
    exempt_if_disabled(clients);
}

bool check_registers_may_lag(struct check_clients *clients, uint64_t now)
{
    const struct check *check = clients->check;
    uint32_t count = clients->accesses.count;
    if (count == 0 || !(check->plan.black_box & CHECK_BIT(DURABILITY)) ||
        !(check->plan.unsupported & CHECK_BIT(HISTORY)) || now > clients->final_ns + CHECK_GRACE_NS) {
        return false;
    }
    struct check_recording recording;
    check_recording_init(&recording);
    add_unfinished_writes(clients);
    fill_recording(clients, CHECK_DURABILITY, &recording);
    clients->accesses.count = count;
    bool lacks_write = check_linear_within(&recording, LAST_EFFORT).verdict == CHECK_NOT_LINEARIZABLE;
    check_recording_release(&recording);
    return lacks_write;
}

void check_registers_forget(struct check_clients *clients)
{
    check_registers_search(clients, true);
    exempt_if_disabled(clients);
    clients->accesses.count = clients->accesses_checked = 0;
    clients->searched_stamp = 0;
}

bool check_had_unobserved_client(const struct check *check)
{
    return check->clients && (check->clients->has_unobserved_membership || check->clients->scopes.count > 0);
}

bool check_hides_all_writes(const struct check *check)
{
    return check_had_unobserved_client(check) && !check->clients->has_revisions &&
           !check->clients->has_read_own_write;
}
