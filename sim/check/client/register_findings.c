/* The findings about registers. The witness holds the whole contradiction. The sentence names the operation that
 * exposed it, and one other that it conflicts with. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/private_values.h"
#include "sim/check/client/operands.h"
#include "sim/check/client/registers.h"
#include "sim/check/histories/witness.h"

#include <inttypes.h>
#include <stdlib.h>

static const char *value_text(struct check_clients *clients, const struct seen_value *value)
{
    return value->is_known ? check_text_value(clients, value) : "no value";
}

static void add_value(struct check_finding *finding, const char *name, const struct seen_value *value)
{
    if (value->is_known) {
        size_t size = value->size < sizeof value->head ? value->size : sizeof value->head;
        check_finding_bytes(finding, name, CHECK_OPERAND_VALUE,
                            sim_value_shown((struct base_bytes){value->head, size}));
    }
}

static void add_to_witness(struct check_clients *clients, struct check_finding *finding,
                           const struct seen_access *access)
{
    struct check_witness operation = {.client = access->reply.client,
                                      .member = access->reply.member,
                                      .sent_ns = access->reply.sent_ns,
                                      .outcome = CHECK_TXN_UNKNOWN,
                                      .action = "get",
                                      .key = check_text_key(clients, access->key->name)};
    if (access->returned != CHECK_STILL_OPEN) {
        operation.returned_ns = access->reply.returned_ns;
        operation.outcome = access->is_refused ? CHECK_TXN_FAILED : CHECK_TXN_OK;
    }
    if (access->action == CHECK_CAS) {
        operation.action = "cas";
    } else if (access->action == CHECK_WRITE) {
        operation.action = access->value.is_known ? "put" : "delete";
    }
    if (access->value.is_known) {
        operation.value = check_text_value(clients, &access->value);
    }
    if (access->expected.is_known) {
        operation.expected = check_text_value(clients, &access->expected);
    }
    if (access->reply.client == 0) {
        operation.text = check_text(clients, "an expiry or an unobserved client may have left %s with %s",
                                    operation.key, value_text(clients, &access->value));
    }
    check_finding_witness(finding, operation);
}

static void add_copy(struct check_clients *clients, struct check_finding *finding, const struct seen_key *key,
                     struct seen_copy copy)
{
    for (uint32_t slot = clients->accesses.count; slot-- > 0;) {
        const struct seen_access *access = &clients->accesses.at[slot];
        if (access->key == key && access->action == CHECK_READ && access->reply.member == copy.member &&
            access->value.digest == copy.value.digest) {
            add_to_witness(clients, finding, access);
            return;
        }
    }
}

void check_registers_report_disagreement(struct check_clients *clients, const struct seen_key *key,
                                         struct seen_copy found)
{
    struct seen_copy other = {key->plain.final_member, key->plain.final_value};
    const char *place = check_replicas_differ(key, &found, &other) ? "on" : "in a read through";
    struct check_finding *finding =
        check_clients_finding(clients, CHECK_STORE, found.member, "members disagree");
    finding->is_of_one_key = true;
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, other.member);
    add_value(finding, "value", &found.value);
    add_value(finding, "other_value", &other.value);
    check_finding_describe(finding,
                           "key %s has %s %s m%" PRIu32 ", but %s %s m%" PRIu32
                           ", %s after all faults healed%s",
                           check_text_key(clients, key->name), value_text(clients, &found.value), place,
                           found.member, value_text(clients, &other.value), place, other.member,
                           check_seconds(clients->check, clients->now - clients->final_ns),
                           check_text_difference(clients, &found.value, &other.value));
    add_copy(clients, finding, key, found);
    add_copy(clients, finding, key, other);
    check_clients_submit(clients, finding, 0);
}

static const struct seen_access *access_of(const struct check_clients *clients,
                                           const struct check_recording *recording, uint32_t slot)
{
    return &clients->accesses.at[recording->operations[slot].event];
}

/* What a read returned, or a swap compared the key with. */
static const struct seen_value *sought(const struct seen_access *access)
{
    return access->action == CHECK_CAS ? &access->expected : &access->value;
}

/* Whether `other` had left a value by the time that `culprit` was sent. */
static bool precedes(const struct seen_access *other, const struct seen_access *culprit)
{
    return other->key == culprit->key && other->returned < culprit->sent && !other->is_refused;
}

static bool contradicts(const struct seen_access *other, const struct seen_access *culprit)
{
    return precedes(other, culprit) &&
           (other->value.digest == sought(culprit)->digest) == culprit->is_refused;
}

/* Whether both swaps replaced the same value. */
static bool is_rival(const struct seen_access *other, const struct seen_access *culprit)
{
    return other != culprit && other->action == CHECK_CAS && culprit->action == CHECK_CAS &&
           !other->is_refused && !culprit->is_refused && other->returned != CHECK_STILL_OPEN &&
           other->expected.digest == culprit->expected.digest &&
           other->value.digest != other->expected.digest;
}

/* The slot of the operation that returned last before the culprit was sent, or CHECK_NEVER. */
static uint32_t find_previous(const struct check_clients *clients, const struct check_recording *recording,
                              const struct seen_access *culprit)
{
    uint32_t last = CHECK_NEVER;
    for (uint32_t slot = 0; slot < recording->count; slot++) {
        if (precedes(access_of(clients, recording, slot), culprit) &&
            (last == CHECK_NEVER ||
             recording->operations[slot].returned > recording->operations[last].returned)) {
            last = slot;
        }
    }
    return last;
}

/* `other` is NULL if no single operation conflicts with the culprit. */
static void describe(struct check_clients *clients, struct check_finding *finding,
                     const struct seen_access *culprit, const struct seen_access *other)
{
    check_finding_describe(finding, "%s's %s of %s on m%" PRIu32 " found %s%s at %s, but ",
                           check_text_client(clients, culprit->reply.client),
                           culprit->action == CHECK_CAS ? "compare-and-swap" : "read",
                           check_text_key(clients, culprit->key->name), culprit->reply.member,
                           culprit->is_refused ? "something other than " : "",
                           value_text(clients, sought(culprit)),
                           check_seconds(clients->check, culprit->reply.returned_ns));
    if (!other) {
        check_finding_describe(finding, "no order of the writes explains that");
        return;
    }
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, other->reply.member);
    check_finding_time(finding, "other_returned_at", other->reply.returned_ns);
    add_value(finding, "other_value", &other->value);
    if (is_rival(other, culprit)) {
        check_finding_describe(finding,
                               "%s's compare-and-swap on m%" PRIu32 " also found it, and replaced it with",
                               check_text_client(clients, other->reply.client), other->reply.member);
    } else {
        check_finding_describe(finding, "m%" PRIu32 " had %s", other->reply.member,
                               other->action == CHECK_READ ? "returned" : "acknowledged a write of");
    }
    check_finding_describe(finding, " %s at %s, and no order of the other writes explains that%s",
                           value_text(clients, &other->value),
                           check_seconds(clients->check, other->reply.returned_ns),
                           check_text_difference(clients, sought(culprit), &other->value));
}

void check_registers_report(struct check_clients *clients, enum check_judge checker,
                            const struct check_recording *recording, uint32_t culprit)
{
    const struct seen_access *exposed = access_of(clients, recording, culprit);
    uint32_t cited = find_previous(clients, recording, exposed);
    bool is_loss = checker == CHECK_DURABILITY && cited != CHECK_NEVER;
    struct check_finding *finding =
        check_clients_finding(clients, checker, exposed->reply.member,
                              is_loss ? "acknowledged write lost" : "not linearizable");
    finding->is_of_one_key = true;
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, exposed->key->name);
    check_add_client(clients, finding, exposed->reply.client, exposed->reply.member);
    check_finding_time(finding, "sent_at", exposed->reply.sent_ns);
    add_value(finding, "value", sought(exposed));
    add_to_witness(clients, finding, exposed);
    if (cited != CHECK_NEVER && !contradicts(access_of(clients, recording, cited), exposed)) {
        cited = CHECK_NEVER;
    }
    uint32_t count = 0;
    uint32_t *witness = check_linear_witness(recording, culprit, cited, &count);
    const struct seen_access *rival = NULL;
    const struct seen_access *latest = NULL;
    for (uint32_t i = 0; i < count; i++) {
        const struct seen_access *access = access_of(clients, recording, witness[i]);
        if (access != exposed) {
            add_to_witness(clients, finding, access);
        }
        if (is_rival(access, exposed)) {
            rival = access;
        } else if (contradicts(access, exposed) && (!latest || access->returned > latest->returned)) {
            latest = access;
        }
    }
    free(witness);
    describe(clients, finding, exposed, rival ? rival : latest);
    check_clients_submit(clients, finding, 0);
}
