/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"
#include "sim/base/private_values.h"

#include <inttypes.h>

void check_add_client(struct check_clients *clients, struct check_finding *finding, uint32_t client,
                      uint32_t member)
{
    if (check_client_is_observed(client)) {
        check_finding_bytes(finding, "client", CHECK_OPERAND_TEXT,
                            base_bytes_of(check_text_client(clients, client)));
    } else {
        check_finding_number(finding, "client", CHECK_OPERAND_MACHINE, client);
    }
    check_finding_number(finding, "proxied", CHECK_OPERAND_FLAG,
                         check_proxy_port(clients, client, member) != 0);
}

void check_add_reply(struct check_clients *clients, struct check_finding *finding, struct seen_witness reply,
                     const char *text)
{
    struct check_witness operation = {.client = reply.client,
                                      .member = reply.member,
                                      .sent_ns = reply.sent_ns,
                                      .returned_ns = reply.returned_ns,
                                      .outcome = reply.is_rejected ? CHECK_TXN_FAILED : CHECK_TXN_OK,
                                      .text = text};
    if (reply.member == 0) {
        return;
    }
    if (check_client_is_observed(reply.client)) {
        operation.client = 0;
        operation.text =
            check_finding_text(finding, "%s: %s", check_text_client(clients, reply.client), text);
    }
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        const struct check_witness *other = &finding->witness[slot];
        if (other->client == operation.client && other->sent_ns == operation.sent_ns &&
            other->returned_ns == operation.returned_ns && strcmp(other->text, operation.text) == 0) {
            return;
        }
    }
    check_finding_witness(finding, operation);
}

void check_add_request(struct check_clients *clients, struct check_finding *finding,
                       const struct seen_request *request, const char *answer)
{
    static const char *const verbs[] = {
        [KV_RANGE] = "get", [KV_PUT] = "put", [KV_DELETE_RANGE] = "delete", [KV_TXN] = "txn"};
    const struct wire_request *sent = &request->message->request;
    const char *kind = sent->kind == WIRE_KV ? verbs[sent->op.kind] : wire_request_text(sent->kind);
    check_add_client(clients, finding, request->client, request->member);
    check_finding_bytes(finding, "request", CHECK_OPERAND_TEXT, base_bytes_of(kind));
    check_finding_time(finding, "sent_at", request->sent_ns);
    check_finding_time(finding, "returned_at", request->returned_ns);
    if (sent->op.key.size > 0) {
        check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, sent->op.key);
    }
    if (sent->op.range_end.size > 0) {
        check_finding_bytes(finding, "range_end", CHECK_OPERAND_TEXT, sent->op.range_end);
    }
    check_add_reply(clients, finding, check_witness_of(request, SEEN_IN_READ),
                    check_finding_text(finding, "%s ← %s", check_text_operation(clients, sent), answer));
}

void check_add_origin(struct check_clients *clients, struct check_finding *finding,
                      const struct seen_cluster *cluster, const struct seen_key *key,
                      const struct seen_version *version)
{
    static const char *const verbs[] = {
        [SEEN_IN_READ] = "read finds", [SEEN_IN_ACK] = "write leaves", [SEEN_IN_WATCH] = "watch shows"};
    const char *name = check_text_key(clients, key->name);
    check_add_reply(clients, finding, version->witness,
                    check_finding_text(finding, "%s %s %s%s", verbs[version->witness.source], name,
                                       version->is_absent ? "" : "= ", check_text_version(clients, version)));
    const struct seen_revision *entry = check_revision_at(cluster, version->revision);
    if (entry && version->is_acknowledged && version->witness.source != SEEN_IN_ACK) {
        check_add_reply(clients, finding, entry->author,
                        check_finding_text(finding, "write changes %s at revision %" PRId64, name,
                                           version->revision));
    }
}

void check_add_version(struct check_clients *clients, struct check_finding *finding, const char *prefix,
                       const struct seen_cluster *cluster, const struct seen_key *key,
                       const struct seen_version *version)
{
    const struct check_operand operands[] = {
        {.name = "member", .kind = CHECK_OPERAND_MACHINE, .number = version->witness.member},
        {.name = "revision", .kind = CHECK_OPERAND_REVISION, .number = version->until},
        {.name = "mod_revision",
         .kind = CHECK_OPERAND_REVISION,
         .number = version->is_change ? version->revision : 0},
        {.name = "lease", .kind = CHECK_OPERAND_LEASE, .number = version->lease},
        {.name = "sent_at", .kind = CHECK_OPERAND_TIME, .number = (int64_t)version->witness.sent_ns},
        {.name = "returned_at", .kind = CHECK_OPERAND_TIME, .number = (int64_t)version->witness.returned_ns},
        {.name = "absent", .kind = CHECK_OPERAND_FLAG, .number = version->is_absent},
    };
    for (size_t slot = 0; slot < sizeof operands / sizeof operands[0]; slot++) {
        const struct check_operand *operand = &operands[slot];
        if (operand->number != 0 || operand->kind == CHECK_OPERAND_FLAG) {
            check_finding_number(finding, check_finding_text(finding, "%s%s", prefix, operand->name),
                                 operand->kind, operand->number);
        }
    }
    const struct seen_value *value = &version->value;
    if (!version->is_absent && value->is_known) {
        size_t size = value->size < sizeof value->head ? value->size : sizeof value->head;
        check_finding_bytes(finding, check_finding_text(finding, "%svalue", prefix), CHECK_OPERAND_VALUE,
                            sim_value_shown((struct base_bytes){.data = value->head, .size = size}));
    }
    check_add_origin(clients, finding, cluster, key, version);
}

void check_add_revision(struct check_clients *clients, struct check_finding *finding,
                        const struct seen_cluster *cluster, int64_t revision)
{
    const struct seen_revision *entry = check_revision_at(cluster, revision);
    if (revision == cluster->base && cluster->start.stamp != 0) {
        entry = &cluster->start;
    }
    if (entry) {
        check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, entry->first.member);
        check_finding_time(finding, "seen_at", entry->time_ns);
        check_add_reply(clients, finding, entry->first,
                        check_finding_text(finding, "%s shows revision %" PRId64,
                                           entry->first.source == SEEN_IN_WATCH ? "watch" : "reply",
                                           revision));
    }
}

static bool has_reply(const struct check_finding *finding, struct seen_witness reply)
{
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        const struct check_witness *other = &finding->witness[slot];
        if (other->member == reply.member && other->sent_ns == reply.sent_ns &&
            other->returned_ns == reply.returned_ns) {
            return true;
        }
    }
    return false;
}

void check_add_gap(struct check_clients *clients, struct check_finding *finding,
                   const struct seen_cluster *cluster, int64_t after, int64_t through)
{
    int64_t gap = check_revision_gap(cluster, through);
    const struct seen_revision *entry = gap > after ? check_revision_at(cluster, gap) : NULL;
    if (entry && !has_reply(finding, entry->first)) {
        check_add_reply(clients, finding, entry->first,
                        check_finding_text(finding, "reply shows that revision %" PRId64 " exists", gap));
    }
}

void check_add_counters(struct check_clients *clients, struct check_finding *finding,
                        const struct seen_cluster *cluster, const struct seen_key *key,
                        const struct seen_version *version)
{
    enum { PREDECESSORS_MAX = 16 };
    if (cluster->slot >= key->histories.count) {
        return;
    }
    const struct seen_history *history = &key->histories.at[cluster->slot];
    uint32_t slot = history->versions.count;
    while (slot > 0 && history->versions.at[slot - 1].revision >= version->revision) {
        slot--;
    }
    for (uint32_t count = 0; version->counted.member == 0; count++) {
        if (version->is_absent || count == PREDECESSORS_MAX) {
            return;
        }
        check_add_gap(clients, finding, cluster, slot > 0 ? history->versions.at[slot - 1].until : 1,
                      version->revision);
        if (slot == 0) {
            return;
        }
        version = &history->versions.at[--slot];
        check_add_origin(clients, finding, cluster, key, version);
    }
    if (!has_reply(finding, version->counted)) {
        check_add_reply(clients, finding, version->counted,
                        check_finding_text(finding,
                                           "reply shows %s with created %" PRId64 ", version %" PRId64,
                                           check_text_key(clients, key->name), version->created,
                                           version->number));
    }
}

struct check_finding *check_request_finding(struct check_clients *clients, enum check_judge checker,
                                            const struct seen_request *request, const char *rule,
                                            const char *answer)
{
    struct check_finding *finding = check_clients_finding(clients, checker, request->member, rule);
    check_add_request(clients, finding, request, answer);
    check_finding_describe(finding, "%s ", check_text_request(clients, request));
    return finding;
}

struct check_finding *check_version_finding(struct check_clients *clients, enum check_judge checker,
                                            const struct seen_cluster *cluster, const struct seen_key *key,
                                            const struct seen_version *version, const char *rule)
{
    struct check_finding *finding = check_clients_finding(clients, checker, version->witness.member, rule);
    finding->is_of_one_key = checker != CHECK_WATCH; /* A watch's findings are of that watch. */
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
    check_add_client(clients, finding, version->witness.client, version->witness.member);
    check_add_version(clients, finding, "", cluster, key, version);
    check_finding_describe(finding, "key %s is %s in %s", check_text_key(clients, key->name),
                           check_text_version(clients, version),
                           check_text_witness(clients, version->witness));
    return finding;
}
