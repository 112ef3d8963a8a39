/* Follows etcd's tests/robustness/model/types.go.
 *
 * A transaction that writes makes the revision R in its reply. Its conditions, and its reads before a write, therefore
 * describe R - 1. A request without a reply yields only the writes of both branches, as ones that may have happened. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/etcd_report.h"

#include "sim/check/histories/error_field.h"
#include "sim/check/histories/value.h"

struct report {
    const struct check_data *data;
    check_etcd_visitor *visit;
    void *context;
    int64_t revision; /* 0 if the outcome is unknown. */
    const char *expected;
    struct check_value_buffer buffers[2];
};

static const struct check_datum empty = {.kind = CHECK_DATUM_TEXT, .text = {(const uint8_t *)"", 0}};

static const struct check_datum *field(const struct report *report, const struct check_datum *map,
                                       const char *name)
{
    const struct check_datum *found = check_event_field(report->data, map, name);
    return found && found->kind != CHECK_DATUM_NIL ? found : NULL;
}

static int64_t number(const struct report *report, const struct check_datum *map, const char *name)
{
    return check_event_number(field(report, map, name));
}

static const struct check_datum *key_in(const struct report *report, const struct check_datum *map,
                                        const char *name)
{
    const struct check_datum *key = field(report, map, name);
    return key ? key : &empty;
}

static const struct check_datum *first_of(const struct report *report, const struct check_datum *list)
{
    return list && list->kind == CHECK_DATUM_LIST ? check_datum_part(report->data, list, 0) : NULL;
}

static const struct check_datum *next_of(const struct report *report, const struct check_datum *item)
{
    return item && item->next != CHECK_DATUM_NONE ? &report->data->all[item->next] : NULL;
}

static uint32_t count_of(const struct check_datum *list)
{
    return list ? list->count : 0;
}

static bool has_text(const struct check_datum *datum)
{
    return datum && datum->text.size > 0;
}

static int compare_keys(struct report *report, const struct check_datum *a, const struct check_datum *b)
{
    return base_bytes_compare(check_value_text(&report->buffers[0], a),
                              check_value_text(&report->buffers[1], b));
}

static void add(const struct report *report, struct check_etcd_fact fact)
{
    report->visit(report->context, &fact);
}

static void add_kind(const struct report *report, enum check_revised_kind kind, int64_t lease)
{
    add(report, (struct check_etcd_fact){.call.revision = report->revision,
                                         .detail = {.kind = kind, .lease = lease}});
}

static void set_value(const struct report *report, struct check_etcd_call *call,
                      const struct check_datum *value)
{
    const struct check_datum *hash = field(report, value, "Hash");
    const struct check_datum *text = field(report, value, "Value");
    call->hash = check_event_number(hash) != 0 ? hash : NULL;
    call->value = has_text(text) ? text : NULL;
}

/* --- ranges --- */

static bool is_in_range(struct report *report, const struct check_datum *range, const struct check_datum *key)
{
    const struct check_datum *end = field(report, range, "End");
    int order = compare_keys(report, key, key_in(report, range, "Start"));
    if (!has_text(end)) {
        return order == 0;
    }
    return order >= 0 && (check_revised_is_endless(check_value_text(&report->buffers[0], end)) ||
                          compare_keys(report, key, end) < 0);
}

/* Whatever the store holds, the keys are in the range and in order, and there are as many as the count and limit say. */
static bool is_well_formed(struct report *report, const struct check_datum *range,
                           const struct check_datum *answer)
{
    const struct check_datum *pairs = field(report, answer, "KVs");
    const struct check_datum *previous = NULL;
    for (const struct check_datum *pair = first_of(report, pairs); pair; pair = next_of(report, pair)) {
        const struct check_datum *key = key_in(report, pair, "Key");
        if (!is_in_range(report, range, key) || (previous && compare_keys(report, previous, key) >= 0)) {
            return false;
        }
        previous = key;
    }
    int64_t limit = number(report, range, "Limit");
    int64_t count = field(report, answer, "Count") ? number(report, answer, "Count") : count_of(pairs);
    return count_of(pairs) == (limit > 0 && count > limit ? limit : count);
}

static void add_pair(const struct report *report, const struct check_datum *range,
                     const struct check_datum *pair, struct check_etcd_call call)
{
    call.key = key_in(report, pair, "Key");
    call.modified = number(report, pair, "ModRevision");
    set_value(report, &call, field(report, pair, "Value"));
    bool is_keys_only = check_event_is(field(report, range, "KeysOnly"), "true");
    add(report, (struct check_etcd_fact){.call = call,
                                         .detail = {.kind = is_keys_only ? CHECK_REVISED_PRESENT
                                                                         : CHECK_REVISED_VALUE,
                                                    .version = number(report, pair, "Version")}});
}

/* `call` has the revision at which the range was read. */
static void add_range(struct report *report, const struct check_datum *range,
                      const struct check_datum *answer, struct check_etcd_call call)
{
    const struct check_datum *pairs = field(report, answer, "KVs");
    struct check_etcd_fact list = {.call = call,
                                   .detail = {.kind = CHECK_REVISED_LIST, .listed_count = count_of(pairs)},
                                   .end = field(report, range, "End")};
    list.call.key = key_in(report, range, "Start");
    for (const struct check_datum *pair = first_of(report, pairs); pair; pair = next_of(report, pair)) {
        add_pair(report, range, pair, call);
    }
    if (has_text(list.end)) {
        int64_t limit = number(report, range, "Limit");
        bool may_be_cut = limit > 0 && count_of(pairs) == limit;
        list.detail.total_count = may_be_cut ? -1 : (int64_t)count_of(pairs);
        if (field(report, answer, "Count")) {
            list.detail.total_count = number(report, answer, "Count");
        }
        add(report, list);
    } else if (count_of(pairs) == 0) {
        list.call.is_absent = true;
        add(report, (struct check_etcd_fact){.call = list.call});
    }
}

/* --- transactions --- */

static bool is_type(const struct report *report, const struct check_datum *operation, const char *type)
{
    return check_event_is(field(report, operation, "Type"), type);
}

/* The key that an operation has changed, or NULL. */
static const struct check_datum *changed_key(const struct report *report, const struct check_datum *operation,
                                             const struct check_datum *result)
{
    if (is_type(report, operation, "put-operation")) {
        return key_in(report, field(report, operation, "Put"), "Key");
    }
    bool has_deleted = report->revision == 0 || number(report, result, "Deleted") > 0;
    return is_type(report, operation, "delete-operation") && has_deleted
               ? key_in(report, field(report, operation, "Delete"), "Key")
               : NULL;
}

static void add_put(const struct report *report, const struct check_datum *put)
{
    struct check_etcd_fact fact = {.call = {.key = key_in(report, put, "Key"),
                                            .is_write = true,
                                            .revision = report->revision},
                                   .detail.lease = number(report, put, "LeaseID")};
    set_value(report, &fact.call, field(report, put, "Value"));
    add(report, fact);
    if (fact.detail.lease != 0) { /* It may expire at any time. */
        add(report,
            (struct check_etcd_fact){.call = {.key = fact.call.key, .is_write = true, .is_absent = true}});
    }
}

static void add_delete(const struct report *report, const struct check_datum *operation,
                       const struct check_datum *result)
{
    struct check_etcd_call call = {.key = key_in(report, field(report, operation, "Delete"), "Key"),
                                   .is_write = changed_key(report, operation, result) != NULL,
                                   .is_absent = true,
                                   .revision = report->revision};
    add(report, (struct check_etcd_fact){.call = call});
    if (call.is_write && report->revision > 1) {
        add(report, (struct check_etcd_fact){.call = {.key = call.key, .revision = report->revision - 1},
                                             .detail.kind = CHECK_REVISED_PRESENT});
    }
    if (number(report, result, "Deleted") < 0 || number(report, result, "Deleted") > 1) {
        add_kind(report, CHECK_REVISED_MALFORMED, 0);
    }
}

/* A range that has changes of the transaction both before and after it shows no revision, but each of its keys does. */
static void add_inner_range(struct report *report, const struct check_datum *operations,
                            const struct check_datum *results, const struct check_datum *reading,
                            const struct check_datum *answer, int64_t before)
{
    const struct check_datum *range = field(report, reading, "Range");
    const struct check_datum *result = first_of(report, results);
    bool has_change[2] = {false, false}; /* Before and after. */
    bool is_after = false;
    for (const struct check_datum *operation = first_of(report, operations); operation;
         operation = next_of(report, operation), result = next_of(report, result)) {
        const struct check_datum *key = changed_key(report, operation, result);
        is_after |= operation == reading;
        has_change[is_after] |= key && is_in_range(report, range, key);
    }
    if (!is_well_formed(report, range, answer)) {
        add_kind(report, CHECK_REVISED_MALFORMED, 0);
    } else if (!has_change[0] || !has_change[1]) {
        add_range(report, range, answer,
                  (struct check_etcd_call){.revision = has_change[1] ? before : report->revision});
    } else {
        for (const struct check_datum *pair = first_of(report, field(report, answer, "KVs")); pair;
             pair = next_of(report, pair)) {
            bool is_new = number(report, pair, "ModRevision") == report->revision;
            add_pair(report, range, pair,
                     (struct check_etcd_call){.revision = is_new ? report->revision : before});
        }
    }
}

static void add_operations(struct report *report, const struct check_datum *operations,
                           const struct check_datum *results, int64_t before)
{
    const struct check_datum *result = first_of(report, results);
    for (const struct check_datum *operation = first_of(report, operations); operation;
         operation = next_of(report, operation), result = next_of(report, result)) {
        if (is_type(report, operation, "put-operation")) {
            add_put(report, field(report, operation, "Put"));
        } else if (is_type(report, operation, "delete-operation")) {
            add_delete(report, operation, result);
        } else if (!is_type(report, operation, "range-operation")) {
            report->expected = "operations of the type put-operation, delete-operation or range-operation";
        } else if (report->revision > 0) {
            add_inner_range(report, operations, results, operation, result, before);
        }
    }
}

/* As in etcd's model, a condition compares the version if it has one. An absent key has the revision 0. */
static void add_conditions(const struct report *report, const struct check_datum *conditions, bool is_failure,
                           int64_t revision)
{
    if (is_failure && count_of(conditions) == 0) {
        add_kind(report, CHECK_REVISED_MALFORMED, 0);
    }
    uint32_t count = 0;
    for (const struct check_datum *condition = first_of(report, conditions); condition;
         condition = next_of(report, condition)) {
        struct check_etcd_fact fact = {.call = {.key = key_in(report, condition, "Key"),
                                                .revision = revision},
                                       .detail = {.kind =
                                                      is_failure ? CHECK_REVISED_UNMET : CHECK_REVISED_MET,
                                                  .version = number(report, condition, "ExpectedVersion")}};
        fact.call.modified = fact.detail.version > 0 ? 0 : number(report, condition, "ExpectedRevision");
        fact.call.is_absent = fact.detail.version <= 0 && fact.call.modified == 0;
        fact.detail.listed_count = ++count == conditions->count ? count : 0;
        add(report, fact);
    }
}

static void add_transaction(struct report *report, const struct check_datum *request,
                            const struct check_datum *answer)
{
    const struct check_datum *branches[] = {field(report, request, "OperationsOnSuccess"),
                                            field(report, request, "OperationsOnFailure")};
    if (report->revision == 0) {
        add_operations(report, branches[0], NULL, 0);
        add_operations(report, branches[1], NULL, 0);
        return;
    }
    bool is_failure = check_event_is(field(report, answer, "Failure"), "true");
    const struct check_datum *results = field(report, answer, "Results");
    const struct check_datum *result = first_of(report, results);
    int64_t before = report->revision;
    for (const struct check_datum *operation = first_of(report, branches[is_failure]); operation;
         operation = next_of(report, operation), result = next_of(report, result)) {
        before = changed_key(report, operation, result) ? report->revision - 1 : before;
    }
    if (before == 0 || (results && results->count != count_of(branches[is_failure]))) {
        add_kind(report, CHECK_REVISED_MALFORMED, 0); /* An empty store has the revision 1. */
        return;
    }
    add_conditions(report, field(report, request, "Conditions"), is_failure, before);
    add_operations(report, branches[is_failure], results, before);
    if (count_of(branches[is_failure]) == 0) {
        add_kind(report, CHECK_REVISED_HEADER, 0);
    }
}

/* --- requests --- */

static void add_outer_range(struct report *report, const struct check_datum *range,
                            const struct check_datum *answer)
{
    int64_t dated = number(report, range, "Revision");
    if (!is_well_formed(report, range, answer) || dated > report->revision) {
        add_kind(report, CHECK_REVISED_MALFORMED, 0);
    } else if (dated > 0) {
        add_range(report, range, answer, (struct check_etcd_call){.revision = dated, .is_dated = true});
        add_kind(report, CHECK_REVISED_HEADER, 0);
    } else {
        add_range(report, range, answer, (struct check_etcd_call){.revision = report->revision});
    }
}

/* The names have changed over etcd's versions. */
static bool says_unknown(const struct report *report, const struct check_datum *response)
{
    return !response || response->kind == CHECK_DATUM_NIL || has_text(field(report, response, "Error")) ||
           has_text(field(report, response, "Err")) ||
           check_event_is(field(report, response, "Persisted"), "true") ||
           check_event_is(field(report, response, "PartialResponse"), "true");
}

static void add_request(struct report *report, const struct check_event *event)
{
    const struct check_datum *range = field(report, event->request, "Range");
    const struct check_datum *transaction = field(report, event->request, "Txn");
    const struct check_datum *grant = field(report, event->request, "LeaseGrant");
    const struct check_datum *revoke = field(report, event->request, "LeaseRevoke");
    if (!range && !transaction && !grant && !revoke) {
        if (!field(report, event->request, "Compact") && !field(report, event->request, "Defragment")) {
            report->expected = "one with Range, Txn, LeaseGrant, LeaseRevoke, Compact or Defragment";
        }
        return;
    }
    if (report->revision == 0 && event->type == CHECK_EVENT_OK && !says_unknown(report, event->response)) {
        report->expected = "a Revision or an Error in its Output";
    } else if (transaction) {
        add_transaction(report, transaction, field(report, event->response, "Txn"));
    } else if (grant) {
        add_kind(report, CHECK_REVISED_GRANT, number(report, grant, "LeaseID"));
    } else if (revoke && report->revision > 0) {
        add_kind(report, CHECK_REVISED_REVOKE, number(report, revoke, "LeaseID"));
    } else if (range && report->revision > 0) {
        add_outer_range(report, range, field(report, event->response, "Range"));
    }
}

const char *check_etcd_request_read(const struct check_data *data, const struct check_event *event,
                                    check_etcd_visitor *visit, void *context)
{
    struct report report = {.data = data, .visit = visit, .context = context};
    if (check_error_field_meaning(field(&report, event->response, "ClientError")) != CHECK_ERROR_NONE) {
        return NULL; /* A rejected request has no effect and no result. */
    }
    if (event->type == CHECK_EVENT_OK && number(&report, event->response, "Revision") > 0) {
        report.revision = number(&report, event->response, "Revision");
    }
    add_request(&report, event);
    check_value_buffer_release(&report.buffers[0]);
    check_value_buffer_release(&report.buffers[1]);
    return report.expected;
}
