/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/etcd_report.h"

/* Their form follows etcd's tests/robustness/model/types.go. */
struct report {
    const struct check_data *data;
    struct check_etcd_call *calls;
    uint32_t count;
    int64_t revision;
    bool is_dated;
};

static const struct check_datum *field(const struct report *report, const struct check_datum *map,
                                       const char *name)
{
    const struct check_datum *found = check_event_field(report->data, map, name);
    return found && found->kind != CHECK_DATUM_NIL ? found : NULL;
}

static bool has_text(const struct check_datum *datum)
{
    return datum && datum->text.size > 0;
}

static struct check_etcd_call *add(struct report *report, const struct check_datum *key)
{
    static struct check_etcd_call spare;
    struct check_etcd_call *call =
        key && report->count < CHECK_ETCD_CALLS_MAX ? &report->calls[report->count++] : &spare;
    *call = (struct check_etcd_call){.key = key, .revision = report->revision, .is_dated = report->is_dated};
    return call;
}

static void set_value(const struct report *report, struct check_etcd_call *call,
                      const struct check_datum *value)
{
    const struct check_datum *hash = field(report, value, "Hash");
    const struct check_datum *text = field(report, value, "Value");
    call->hash = check_event_number(hash) != 0 ? hash : NULL;
    call->value = has_text(text) ? text : NULL;
}

/* A single-key range also shows absence; a wider one shows only the keys that it returned. */
static void add_range(struct report *report, const struct check_datum *range,
                      const struct check_datum *answer)
{
    const struct check_datum *pairs = field(report, answer, "KVs");
    if (check_event_is(field(report, range, "KeysOnly"), "true")) {
        return;
    }
    if ((!pairs || pairs->count == 0) && !has_text(field(report, range, "End"))) {
        add(report, field(report, range, "Start"))->is_absent = true;
    }
    for (uint32_t i = 0; pairs && i < pairs->count; i++) {
        const struct check_datum *pair = check_datum_part(report->data, pairs, i);
        struct check_etcd_call *call = add(report, field(report, pair, "Key"));
        set_value(report, call, field(report, pair, "Value"));
        call->modified = check_event_number(field(report, pair, "ModRevision"));
    }
}

/* The actual or possible effects of a transaction. Reads in a writing transaction are skipped, because
 * their order relative to its writes is unknown. */
static void add_operations(struct report *report, const struct check_datum *operations,
                           const struct check_datum *results)
{
    bool has_write = false;
    for (uint32_t i = 0; operations && i < operations->count; i++) {
        const struct check_datum *operation = check_datum_part(report->data, operations, i);
        has_write |= !check_event_is(field(report, operation, "Type"), "range-operation");
    }
    for (uint32_t i = 0; operations && i < operations->count; i++) {
        const struct check_datum *operation = check_datum_part(report->data, operations, i);
        const struct check_datum *type = field(report, operation, "Type");
        const struct check_datum *result = check_datum_part(report->data, results, i);
        if (check_event_is(type, "put-operation")) {
            const struct check_datum *put = field(report, operation, "Put");
            struct check_etcd_call *call = add(report, field(report, put, "Key"));
            call->is_write = true;
            set_value(report, call, field(report, put, "Value"));
            if (check_event_number(field(report, put, "LeaseID")) != 0) { /* It may end at any time. */
                call = add(report, field(report, put, "Key"));
                call->is_write = call->is_absent = true;
                call->revision = 0;
            }
        } else if (check_event_is(type, "delete-operation")) {
            struct check_etcd_call *call =
                add(report, field(report, field(report, operation, "Delete"), "Key"));
            call->is_absent = true;
            call->is_write =
                report->revision == 0 || check_event_number(field(report, result, "Deleted")) > 0;
        } else if (!has_write && report->revision > 0) {
            add_range(report, field(report, operation, "Range"), result);
        }
    }
}

uint32_t check_etcd_report_read(const struct check_data *data, const struct check_event *event,
                                struct check_etcd_call *calls)
{
    struct report report = {.data = data, .calls = calls};
    const struct check_datum *response = event->response;
    const struct check_datum *range = field(&report, event->request, "Range");
    const struct check_datum *transaction = field(&report, event->request, "Txn");
    if (has_text(field(&report, response, "ClientError"))) {
        return 0; /* A rejected request has no effect and no result. */
    }
    report.revision =
        event->type == CHECK_EVENT_OK ? check_event_number(field(&report, response, "Revision")) : 0;
    if (range && report.revision > 0) {
        int64_t dated = check_event_number(field(&report, range, "Revision"));
        report.is_dated = dated > 0;
        report.revision = dated > 0 ? dated : report.revision;
        add_range(&report, range, field(&report, response, "Range"));
    } else if (transaction) {
        const struct check_datum *answer = field(&report, response, "Txn");
        bool is_failure = check_event_is(field(&report, answer, "Failure"), "true");
        const struct check_datum *results = field(&report, answer, "Results");
        if (report.revision <= 0 || !is_failure) {
            add_operations(&report, field(&report, transaction, "OperationsOnSuccess"), results);
        }
        if (report.revision <= 0 || is_failure) {
            add_operations(&report, field(&report, transaction, "OperationsOnFailure"), results);
        }
    }
    return report.count;
}
