/* Violation messages of the client-side checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/private_values.h"
#include "sim/base/utf8.h"
#include "sim/check/client/state.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

enum { KEY_SHOWN = 48 };

void check_clients_arm(struct check_clients *clients, enum check_judge checker)
{
    clients->check->armed[checker] += clients->check->plan.black_box >> checker & 1;
}

void check_clients_limit(struct check_clients *clients, uint64_t checkers, const char *text)
{
    check_limit(clients->check, CHECK_LIMIT_EVIDENCE, checkers & clients->check->plan.black_box, "%s", text);
}

struct check_finding *check_clients_finding(struct check_clients *clients, enum check_judge checker,
                                            uint32_t member, const char *rule)
{
    struct check_finding *finding = check_finding_new(checker, clients->now, member, rule);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, member);
    return finding;
}

void check_clients_submit(struct check_clients *clients, struct check_finding *take_finding, uint64_t others)
{
    struct check *check = clients->check;
    if (!(check->plan.black_box >> take_finding->checker & 1)) {
        if (!(others & check->plan.black_box)) {
            check_finding_free(take_finding);
            return;
        }
        take_finding->checker = (enum check_judge)__builtin_ctzll(others & check->plan.black_box);
    }
    uint32_t lost = check->options.is_lossy ? 0 : check->generations->lost_disk;
    if (lost && take_finding->checker == CHECK_DURABILITY) {
        check_finding_number(take_finding, "lost_disk", CHECK_OPERAND_MACHINE, lost);
        check_finding_note(take_finding,
                           "the disk of m%" PRIu32
                           " was wiped or ignored syncs (set tolerance = \"lossy\" if data loss is intended)",
                           lost);
    } else if (check->damage[0] != '\0') {
        check_finding_note(take_finding, "%s", check->damage);
    }
    check_report(check, take_finding);
}

const char *check_text(struct check_clients *clients, const char *format, ...)
{
    char *text = clients->texts[clients->text++ % SEEN_TEXTS];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, SEEN_TEXT_BYTES, format, arguments);
    va_end(arguments);
    return text;
}

static const char *quoted(struct check_clients *clients, const uint8_t *bytes, size_t size, size_t shown)
{
    char text[4 * KEY_SHOWN + 1];
    size_t printed = check_utf8_print(text, sizeof text, bytes, size < shown ? size : shown);
    if (printed > KEY_SHOWN) {
        (void)check_utf8_print(text, KEY_SHOWN + 1, bytes, size < shown ? size : shown);
    }
    return check_text(clients, "\"%s%s\"", text, size > shown || printed > KEY_SHOWN ? "..." : "");
}

const char *check_text_key(struct check_clients *clients, struct base_bytes key)
{
    return quoted(clients, key.data, key.size, KEY_SHOWN);
}

const char *check_text_value(struct check_clients *clients, const struct seen_value *value)
{
    if (sim_value_is_private((struct base_bytes){value->head, value->size})) {
        return SIM_PRIVATE_TEXT;
    }
    return quoted(clients, value->head, value->size, sizeof value->head);
}

const char *check_text_version(struct check_clients *clients, const struct seen_version *version)
{
    if (version->is_absent) {
        return check_text(clients, "%s at revision %" PRId64, version->is_change ? "deleted" : "absent",
                          version->revision);
    }
    char counters[64] = "";
    char lease[32] = "";
    if (version->number != 0) {
        (void)snprintf(counters, sizeof counters, ", created %" PRId64 ", version %" PRId64, version->created,
                       version->number);
    }
    if (version->lease != 0) {
        (void)snprintf(lease, sizeof lease, ", lease %" PRIx64, (uint64_t)version->lease);
    }
    return check_text(clients, "%s at revision %" PRId64 " (modified %" PRId64 "%s%s)",
                      version->value.is_known ? check_text_value(clients, &version->value) : "present",
                      version->until, version->revision, counters, lease);
}

const char *check_text_witness(struct check_clients *clients, struct seen_witness witness)
{
    static const char *const sources[] = {
        [SEEN_IN_READ] = "read", [SEEN_IN_ACK] = "acknowledged write", [SEEN_IN_WATCH] = "watch"};
    if (witness.member == 0) {
        return clients->initial_revision != 0 ? "the initial data" : "the empty store";
    }
    return check_text(clients, "%s's %s %s", check_text_client(clients, witness.client),
                      sources[witness.source], check_text_place(clients, witness.client, witness.member));
}

const char *check_text_operation(struct check_clients *clients, const struct wire_request *sent)
{
    static const char *const verbs[] = {[KV_RANGE] = "read", [KV_PUT] = "put", [KV_DELETE_RANGE] = "delete"};
    const struct kv_op *op = &sent->op;
    const char *what = "transaction";
    if (sent->kind != WIRE_KV) {
        what = check_text(clients, "%s request", wire_request_text(sent->kind));
    } else if (op->kind != KV_TXN) {
        bool is_all = op->key.size == 1 && op->key.data[0] == 0 && base_bytes_equal(op->key, op->range_end);
        what = check_text(clients, "%s of %s%s", verbs[op->kind],
                          op->range_end.size > 0 && !is_all ? "the range from " : "",
                          is_all ? "all keys" : check_text_key(clients, op->key));
    }
    return what;
}

const char *check_text_request(struct check_clients *clients, const struct seen_request *request)
{
    const char *what = check_text_operation(clients, &request->message->request);
    return check_text(clients, "%s's %s %s (sent at %s)", check_text_client(clients, request->client), what,
                      check_text_place(clients, request->client, request->member),
                      check_seconds(clients->check, request->sent_ns));
}
