/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/trace/call_text.h"

#include "core/kv/kv.h"
#include "core/wire/auth.h"
#include "sim/base/environment.h"
#include "sim/base/private_values.h"
#include "sim/base/text.h"
#include "sim/base/utf8.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { KEY_MAX = 40, VALUE_MAX = 24, QUOTED_MAX = 64, JSON_MAX = 130 };

/* Quote user bytes, escaping embedded quotation marks. A secret is masked first, because the cut may divide it. */
static void put_quoted(struct sim_text *line, struct base_bytes bytes, size_t max)
{
    char text[QUOTED_MAX];
    size_t at = 0;
    size_t shown = 0;
    char *masked = sim_environment_hide(&bytes, SIM_HIDE_LONG);
    sim_text_add(line, "\"");
    while (at < bytes.size && shown < max) {
        size_t step = check_utf8_size(bytes.data + at, bytes.size - at);
        step = step > 0 ? step : 1;
        if (bytes.data[at] == '"' || bytes.data[at] == '\\') {
            sim_text_add(line, "\\%c", bytes.data[at]);
        } else if (bytes.data[at] == '\n') {
            sim_text_add(line, "\\n");
        } else {
            shown += check_utf8_print(text, sizeof text, bytes.data + at, step) - 1;
            sim_text_add(line, "%s", text);
        }
        at += step;
        shown++;
    }
    sim_text_add(line, "%s\"", at < bytes.size ? "…" : "");
    free(masked);
}

void sim_quoted_text(struct base_bytes bytes, char out[SIM_CALL_TEXT])
{
    enum { SHOWN_MAX = 80 };
    struct sim_text line = sim_text_in(out, SIM_CALL_TEXT);
    put_quoted(&line, sim_value_shown(bytes), SHOWN_MAX);
}

static void put_operation(struct sim_text *line, const struct kv_op *op)
{
    static const char *const verbs[] = {
        [KV_RANGE] = "get", [KV_PUT] = "put", [KV_DELETE_RANGE] = "delete", [KV_TXN] = "txn"};
    sim_text_add(line, "%s ", verbs[op->kind]);
    put_quoted(line, op->key, KEY_MAX);
    if (op->range_end.size == 1 && op->range_end.data[0] == 0) {
        sim_text_add(line, " and all later keys");
    } else if (op->range_end.size > 0) {
        sim_text_add(line, " to ");
        put_quoted(line, op->range_end, KEY_MAX);
    }
    if (op->kind == KV_PUT) {
        sim_text_add(line, " = ");
        put_quoted(line, sim_value_shown(op->value), VALUE_MAX);
    }
    if (op->lease != 0) {
        sim_text_add(line, " lease %" PRIx64, (uint64_t)op->lease);
    }
    if (op->kind == KV_RANGE && op->revision > 0) {
        sim_text_add(line, " at revision %" PRId64, op->revision);
    }
}

static const struct kv_op *first_write(const struct kv_op *ops, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (ops[i].kind == KV_PUT || ops[i].kind == KV_DELETE_RANGE) {
            return &ops[i];
        }
    }
    return NULL;
}

static void put_comparison(struct sim_text *line, const struct kv_compare *compare)
{
    static const char *const targets[] = {[KV_COMPARE_VERSION] = "version",
                                          [KV_COMPARE_CREATE] = "create revision",
                                          [KV_COMPARE_MOD] = "mod revision"};
    static const char *const relations[] = {
        [KV_EQUAL] = "=", [KV_NOT_EQUAL] = "!=", [KV_LESS] = "<", [KV_GREATER] = ">"};
    sim_text_add(line, "%s", compare->range_end.size > 0 ? "the range from " : "");
    put_quoted(line, compare->key, KEY_MAX);
    if (compare->target == KV_COMPARE_VALUE) {
        sim_text_add(line, " %s ", relations[compare->relation]);
        put_quoted(line, sim_value_shown(compare->value), VALUE_MAX);
    } else if (compare->target == KV_COMPARE_LEASE) {
        sim_text_add(line, " has lease %s %" PRIx64, relations[compare->relation], (uint64_t)compare->number);
    } else if (compare->relation == KV_EQUAL && compare->number == 0) {
        sim_text_add(line, " is absent");
    } else {
        sim_text_add(line, " has %s %s %" PRId64, targets[compare->target], relations[compare->relation],
                     compare->number);
    }
}

/* Summarize a transaction by its first comparison, its first operation and its first write. */
static void put_transaction(struct sim_text *line, const struct kv_txn *txn)
{
    sim_text_add(line, "txn");
    if (txn->compare_count > 0) {
        sim_text_add(line, " if ");
        put_comparison(line, &txn->compares[0]);
    }
    if (txn->compare_count > 1) {
        sim_text_add(line, " and %" PRIu32 " more", txn->compare_count - 1);
    }
    if (txn->success_count == 0) {
        return;
    }
    sim_text_add(line, ": ");
    if (txn->success[0].kind == KV_TXN) {
        sim_text_add(line, "txn");
    } else {
        put_operation(line, &txn->success[0]);
    }
    const struct kv_op *write = first_write(txn->success, txn->success_count);
    uint32_t shown = write && write != txn->success ? 2 : 1;
    if (shown == 2) {
        sim_text_add(line, ", ");
        put_operation(line, write);
    }
    if (txn->success_count > shown) {
        sim_text_add(line, ", and %" PRIu32 " more", txn->success_count - shown);
    }
}

/* Describe a request other than a key-value operation. */
static void put_request(struct sim_text *line, const struct wire_request *request)
{
    static const char *const verbs[WIRE_REQUEST_KIND_COUNT] = {
        [WIRE_COMPACT] = "compact",
        [WIRE_LEASE_GRANT] = "grant a lease",
        [WIRE_LEASE_REVOKE] = "revoke lease",
        [WIRE_LEASE_KEEPALIVE] = "renew lease",
        [WIRE_LEASE_TIME_TO_LIVE] = "get TTL of lease",
        [WIRE_LEASE_LEASES] = "list leases",
        [WIRE_WATCH_CREATE] = "watch",
        [WIRE_WATCH_CANCEL] = "cancel a watch",
        [WIRE_WATCH_PROGRESS] = "request watch progress",
        [WIRE_MEMBER_LIST] = "list members",
        [WIRE_MEMBER_ADD] = "add a member",
        [WIRE_MEMBER_REMOVE] = "remove a member",
        [WIRE_MEMBER_UPDATE] = "update a member",
        [WIRE_MEMBER_PUBLISH] = "publish a member",
        [WIRE_MEMBER_PROMOTE] = "promote a learner",
        [WIRE_MEMBER_CHANGE] = "change members",
        [WIRE_MOVE_LEADER] = "transfer leadership",
        [WIRE_STATUS] = "get status",
        [WIRE_ALARM] = "alarm",
        [WIRE_HASH_KV] = "hash the store",
        [WIRE_BACKUP] = "back up",
        [WIRE_DEFRAGMENT] = "defragment",
    };
    const char *verb = verbs[request->kind];
    if (request->kind == WIRE_ALARM && request->alarm == WIRE_ALARM_LIST) {
        verb = "list alarms";
    } else if (request->kind == WIRE_ALARM && request->alarm == WIRE_ALARM_CLEAR) {
        verb = "clear alarms";
    }
    sim_text_add(line, "%s", verb ? verb : wire_request_text(request->kind));
    if (request->kind == WIRE_WATCH_CREATE) {
        sim_text_add(line, " ");
        put_quoted(line, request->op.key, KEY_MAX);
    }
    if (request->lease != 0) {
        sim_text_add(line, " %" PRIx64, (uint64_t)request->lease);
    }
    if (request->kind == WIRE_LEASE_GRANT) {
        sim_text_add(line, " for %" PRId64 " s", request->ttl_s);
    }
    if (request->kind == WIRE_COMPACT) {
        sim_text_add(line, " up to revision %" PRId64, request->revision);
    }
}

static void put_auth(struct sim_text *line, const struct wire_auth_change *change)
{
    static const char *const verbs[WIRE_AUTH_COUNT] = {"add",    "remove", "set the password of",
                                                       "add",    "remove", "grant",
                                                       "revoke", "grant",  "revoke"};
    static const char *const accesses[] = {"access", "read access", "write access", "read and write access"};
    const char *link = change->action == WIRE_AUTH_GRANT_ROLE || change->action == WIRE_AUTH_GRANT_PERMISSION
                           ? " to"
                           : " from";
    sim_text_add(line, "%s", verbs[change->action]);
    if (change->action >= WIRE_AUTH_GRANT_PERMISSION) {
        sim_text_add(line, " %s on ", accesses[change->access & WIRE_ACCESS_BOTH]);
        put_quoted(line, change->key, KEY_MAX);
        sim_text_add(line, "%s%s", change->range_end.size > 0 ? " (a range)" : "", link);
    }
    if (change->role.size > 0) {
        sim_text_add(line, " role ");
        put_quoted(line, change->role, KEY_MAX);
    }
    if (change->user.size > 0) {
        sim_text_add(line, "%s user ", change->role.size > 0 ? link : "");
        put_quoted(line, change->user, KEY_MAX);
    }
}

/* Shows the first element of a JSON array, or all of any other JSON, with less punctuation. */
static void put_json(struct sim_text *line, struct base_bytes json, bool is_first_only, size_t max)
{
    char text[SIM_CALL_TEXT] = "";
    char shown[SIM_CALL_TEXT];
    size_t size = 0;
    size_t at = is_first_only;
    int depth = 0;
    for (bool is_quoted = false; at < json.size && size < max; at++) {
        char byte = (char)json.data[at];
        if (!is_quoted && byte == ',' && depth == 0) {
            break;
        }
        if (!is_quoted && json.size - at >= 6 && memcmp(json.data + at, ",null]", 6) == 0) {
            at += 4;
        } else if (byte == '\\' && at + 1 < json.size) {
            text[size++] = (char)json.data[++at];
        } else if (byte == '"') {
            is_quoted = !is_quoted;
        } else {
            depth += is_quoted ? 0 : (byte == '[' || byte == '{') - (byte == ']' || byte == '}');
            text[size++] = (char)(byte == ',' && !is_quoted ? ' ' : byte);
        }
    }
    (void)check_utf8_print(shown, sizeof shown, (const unsigned char *)text, size);
    sim_text_add(line, "%s%s", shown, size == max && depth > 0 ? "…" : "");
}

void sim_call_text(const struct wire_request *request, char out[SIM_CALL_TEXT])
{
    struct sim_text line = sim_text_in(out, SIM_CALL_TEXT);
    struct wire_auth_change change;
    if (wire_auth_read(request, &change)) {
        put_auth(&line, &change);
    } else if (request->kind == WIRE_OPERATION) {
        sim_text_add(&line, "%.*s ", (int)request->operation.function.size,
                     (const char *)request->operation.function.data);
        put_json(&line, request->operation.arguments, true, JSON_MAX);
    } else if (request->kind != WIRE_KV) {
        put_request(&line, request);
    } else if (request->op.kind == KV_TXN && request->op.txn) {
        put_transaction(&line, request->op.txn);
    } else {
        put_operation(&line, &request->op);
    }

    if (request->kind == WIRE_KV && kv_is_serializable(&request->op)) {
        sim_text_add(&line, " (serializable)");
    }
    if (request->kind == WIRE_KV && request->lease != 0) {
        sim_text_add(&line, " (Faultline's check of lease %" PRIx64 ")", (uint64_t)request->lease);
    }
}

void sim_call_name(const struct wire_request *request, uint64_t call, char text[SIM_CALL_TEXT])
{
    struct wire_auth_change change;
    if (request->kind == WIRE_OPERATION && !wire_auth_read(request, &change)) {
        char rest[SIM_CALL_TEXT];
        memcpy(rest, text, strlen(text) + 1);
        struct sim_text line = sim_text_in(text, SIM_CALL_TEXT);
        sim_text_add(&line, "T%" PRIu64 " %s", call, rest);
    }
}

/* The request's text has only the branch for success. */
static void put_branch(struct sim_text *line, const struct kv_txn *txn, bool has_held)
{
    if (has_held) {
        sim_text_add(line, ", comparison held");
        return;
    }

    sim_text_add(line, ", comparison failed");
    const struct kv_op *write = first_write(txn->failure, txn->failure_count);
    if (write) {
        sim_text_add(line, ", so ");
        put_operation(line, write);
    }
}

/* Describe the result of a read, a comparison or a grant. */
static void put_found(struct sim_text *line, const struct wire_request *request,
                      const struct wire_response *response)
{
    const struct kv_result *result = &response->result;
    bool is_plain = request->kind == WIRE_KV && request->op.kind != KV_TXN;
    if (request->kind == WIRE_LEASE_TIME_TO_LIVE && response->ttl_s < 0) {
        sim_text_add(line, ", no such lease");
    } else if (request->kind == WIRE_LEASE_TIME_TO_LIVE || request->kind == WIRE_LEASE_KEEPALIVE) {
        sim_text_add(line, ", %" PRId64 " s left", response->ttl_s);
    } else if (response->lease != 0 && request->kind != WIRE_BACKUP) {
        sim_text_add(line, ", lease %" PRIx64, (uint64_t)response->lease);
    } else if (request->kind == WIRE_KV && !is_plain && request->op.txn &&
               request->op.txn->compare_count > 0) {
        put_branch(line, request->op.txn, result->succeeded);
    } else if (is_plain && request->op.kind == KV_DELETE_RANGE) {
        sim_text_add(line, ", %" PRId64 " deleted", result->count);
    } else if (is_plain && request->op.kind == KV_RANGE && result->record_count > 0) {
        sim_text_add(line, ", ");
        if (result->record_count > 1) {
            put_quoted(line, result->records[0].key, KEY_MAX);
            sim_text_add(line, " = ");
        }
        put_quoted(line, sim_value_shown(result->records[0].value), VALUE_MAX);
        if (result->record_count > 1) {
            sim_text_add(line, " and %" PRIu32 " more", result->record_count - 1);
        }
    } else if (is_plain && request->op.kind == KV_RANGE && result->count == 0) {
        sim_text_add(line, ", not found");
    } else if (is_plain && request->op.kind == KV_RANGE) {
        sim_text_add(line, ", %" PRId64 " keys", result->count);
    }
}

void sim_answer_text(const struct wire_request *request, const struct wire_response *response,
                     bool is_unknown, uint64_t took_ns, char out[SIM_CALL_TEXT])
{
    struct sim_text line = sim_text_in(out, SIM_CALL_TEXT);
    char span[SIM_SPAN_TEXT];
    sim_text_add(&line, "%s", base_status_text(response->status));
    if (response->status == BASE_OK) {
        put_found(&line, request, response);
        if (request->kind == WIRE_LEASE_GRANT && response->ttl_s > 0 && response->ttl_s != request->ttl_s) {
            sim_text_add(&line, ", but for %" PRId64 " s", response->ttl_s);
        }
        if (response->revision > 0) {
            sim_text_add(&line, ", revision %" PRId64, response->revision);
        }
    }
    if (request->kind == WIRE_OPERATION && response->data.size > 0 &&
        !base_bytes_equal(response->data, base_bytes_of("null"))) {
        sim_text_add(&line, ", ");
        if (response->status == BASE_OK) {
            put_json(&line, response->data, false, JSON_MAX);
        } else {
            put_quoted(&line, response->data, 2 * KEY_MAX);
        }
    }
    if (is_unknown) {
        sim_text_add(&line, ", outcome unknown");
    }
    if (took_ns > 0) {
        sim_span_text(took_ns, span);
        sim_text_add(&line, ", %s", span);
    }
}

void sim_span_text(uint64_t span_ns, char out[SIM_SPAN_TEXT])
{
    static const struct {
        uint64_t ns;
        const char *name;
    } units[] = {{1000000000, "s"}, {1000000, "ms"}, {1000, "µs"}, {1, "ns"}};
    uint32_t unit = 0;
    /* Use milliseconds from 0.1 ms upward. */
    while (units[unit].ns > 1 && span_ns < units[unit].ns && !(unit == 1 && span_ns >= 100000)) {
        unit++;
    }
    uint64_t tenth = units[unit].ns / 10;
    uint64_t tenths = tenth > 0 ? (span_ns + tenth / 2) / tenth : span_ns * 10;
    if (tenths >= 100 || tenths % 10 == 0) {
        uint64_t whole = (span_ns + units[unit].ns / 2) / units[unit].ns;
        (void)snprintf(out, SIM_SPAN_TEXT, "%" PRIu64 " %s", whole, units[unit].name);
    } else {
        (void)snprintf(out, SIM_SPAN_TEXT, "%" PRIu64 ".%" PRIu64 " %s", tenths / 10, tenths % 10,
                       units[unit].name);
    }
}
