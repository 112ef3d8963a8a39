/* A checker sees attempts: a request that was sent to one member, and its reply. The run's events show calls, which may
 * have several attempts, and may time out before the reply arrives. Some attempts belong to no call at all, such as those
 * of an application.
 *
 * So an operation's row comes from the finding. Only if exactly one call ended with that reply does the row use the call's
 * words, as the rest of the timeline does. A row stands at the time of the reply. Without one, it stands where the call
 * gave up, or else at the request. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/witness.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/campaign/names.h"
#include "sim/campaign/timeline/moments.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_BYTES = 1024, MILLISECOND_NS = 1000000, SECOND_NS = 1000000000 };

struct entry {
    const struct check_witness *operation;
    uint64_t time_ns;
    uint64_t number;     /* Of the last event up to that time. */
    uint64_t invocation; /* The event that began its call, if it has no reply; otherwise 0. */
    uint32_t call_count; /* Calls that may be its own. The next six describe the last. */
    char *call_text;
    size_t source_at;
    uint64_t call_number;
    uint64_t invoked_ns;
    uint64_t ended_ns;
    bool is_abridged;      /* The call's words may leave out what the operation shows. */
    uint64_t abandoned_ns; /* When a call that was open during the request gave up; 0 if none did. */
};

struct campaign_witness {
    struct check_finding *finding;
    struct entry *entries; /* By time. */
    uint32_t count;
    uint32_t passed; /* The entries before this one have their number. */
    uint64_t last_number;
};

static int compare_entries(const void *a, const void *b)
{
    const struct entry *left = a;
    const struct entry *right = b;
    if (left->time_ns != right->time_ns) {
        return left->time_ns < right->time_ns ? -1 : 1;
    }
    /* The operation that exposed the violation is the first of the witness, and happened last. */
    return (left->operation < right->operation) - (left->operation > right->operation);
}

struct campaign_witness *campaign_witness_new(const struct check_finding *finding)
{
    struct campaign_witness *witness = sim_allocate(sizeof *witness);
    if (!finding || finding->witness_count == 0) {
        return witness;
    }
    witness->finding = check_finding_copy(finding);
    witness->count = finding->witness_count;
    witness->entries = sim_allocate(witness->count * sizeof *witness->entries);
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        const struct check_witness *operation = &witness->finding->witness[slot];
        witness->entries[slot].operation = operation;
        witness->entries[slot].time_ns =
            operation->returned_ns != 0 ? operation->returned_ns : operation->sent_ns;
    }
    qsort(witness->entries, witness->count, sizeof *witness->entries, compare_entries);
    return witness;
}

void campaign_witness_free(struct campaign_witness *witness)
{
    if (!witness) {
        return;
    }
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        free(witness->entries[slot].call_text);
    }
    free(witness->entries);
    check_finding_free(witness->finding);
    free(witness);
}

/* --- following the run --- */

void campaign_witness_learn(struct campaign_witness *witness, const struct sim_event *event)
{
    while (witness->passed < witness->count && witness->entries[witness->passed].time_ns < event->time_ns) {
        witness->entries[witness->passed++].number = witness->last_number;
    }
    witness->last_number = event->number;
    for (uint32_t slot = witness->passed;
         slot < witness->count && witness->entries[slot].time_ns == event->time_ns; slot++) {
        const struct check_witness *operation = witness->entries[slot].operation;
        if (event->kind == SIM_EVENT_INVOKE && operation->client == event->machine &&
            operation->returned_ns == 0) {
            witness->entries[slot].invocation = event->number;
        }
    }
}

static bool was_sent_during(const struct check_witness *operation, const struct sim_recorder *recorder,
                            const struct sim_event *event)
{
    return operation->client == event->machine && operation->sent_ns != 0 &&
           operation->sent_ns < event->time_ns && operation->sent_ns + recorder->took_ns >= event->time_ns;
}

bool campaign_witness_overlaps(const struct campaign_witness *witness, const struct sim_recorder *recorder,
                               const struct sim_event *event)
{
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        if (was_sent_during(witness->entries[slot].operation, recorder, event)) {
            return true;
        }
    }
    return false;
}

static bool is_abridged(const struct wire_request *request)
{
    const struct kv_op *op = &request->op;
    if (request->kind != WIRE_KV) {
        return request->kind == WIRE_LEASE_TIME_TO_LIVE || request->kind == WIRE_LEASE_LEASES;
    }
    if (op->kind == KV_TXN) {
        return op->txn->compare_count > 1 || op->txn->success_count != 1 || op->txn->failure_count > 0 ||
               op->txn->success[0].kind != KV_PUT;
    }
    return op->range_end.size > 0 || (op->flags & (KV_PREV_KV | KV_KEYS_ONLY)) != 0;
}

void campaign_witness_learn_call(struct campaign_witness *witness, const struct sim_recorder *recorder,
                                 const struct sim_event *event, const char *text, size_t source_at)
{
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        struct entry *entry = &witness->entries[slot];
        if (!was_sent_during(entry->operation, recorder, event)) {
            continue;
        }
        bool is_unanswered = entry->operation->returned_ns == 0 && event->fields[2] != 0 &&
                             entry->operation->sent_ns + recorder->took_ns == event->time_ns;
        if (entry->operation->returned_ns == event->time_ns || is_unanswered) {
            free(entry->call_text);
            entry->call_count++;
            entry->call_text = sim_copy_text(text);
            entry->source_at = source_at;
            entry->call_number = event->number;
            entry->invoked_ns = event->time_ns - recorder->took_ns;
            entry->ended_ns = event->time_ns;
            entry->is_abridged =
                witness->finding->checker == CHECK_CONFIGURATION || is_abridged(recorder->asked);
        } else if (recorder->answer->status != BASE_OK && event->time_ns < entry->operation->returned_ns) {
            entry->abandoned_ns = event->time_ns;
        }
    }
}

static uint64_t number_of(const struct campaign_witness *witness, uint32_t slot)
{
    assert(slot < witness->count);
    if (witness->entries[slot].call_count == 1 && witness->entries[slot].operation->returned_ns != 0) {
        return witness->entries[slot].call_number;
    }
    return slot < witness->passed ? witness->entries[slot].number : witness->last_number;
}

struct campaign_witness_span campaign_witness_span(const struct campaign_witness *witness)
{
    const uint64_t of_data = CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE) |
                             CHECK_BIT(MONOTONE) | CHECK_BIT(ISOLATION) | CHECK_BIT(LOG);
    if (witness->count == 0) {
        return (struct campaign_witness_span){.first = UINT64_MAX, .last = UINT64_MAX};
    }
    const struct check_witness *exposing = &witness->finding->witness[0];
    return (struct campaign_witness_span){.first = number_of(witness, 0),
                                          .last = witness->count > 1 ? number_of(witness, witness->count - 1)
                                                                     : witness->last_number,
                                          .may_be_loss =
                                              (of_data >> witness->finding->checker & 1) && !exposing->label,
                                          .is_history = exposing->action != NULL};
}

void campaign_witness_add_moments(const struct campaign_witness *witness, struct campaign_moments *moments)
{
    for (const struct entry *entry = witness->entries; entry && entry < witness->entries + witness->count;
         entry++) {
        campaign_moments_add(moments, entry->time_ns);
        if (entry->operation->sent_ns != 0) {
            campaign_moments_add(moments, entry->operation->sent_ns);
        }
    }
}

/* --- rows --- */

static uint64_t time_of_row(const struct entry *entry)
{
    return entry->call_count == 1 ? entry->ended_ns : entry->time_ns;
}

bool campaign_witness_is_between(const struct campaign_witness *witness, uint64_t from_ns, uint64_t to_ns)
{
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        uint64_t time_ns = time_of_row(&witness->entries[slot]);
        if (from_ns < time_ns && time_ns < to_ns) {
            return true;
        }
    }
    return false;
}

static void put_time(char text[TEXT_BYTES], const char *before, uint64_t time_ns)
{
    sim_text_append(text, TEXT_BYTES, "%s%" PRIu64 ".%03" PRIu64 "s", before, time_ns / SECOND_NS,
                    time_ns % SECOND_NS / MILLISECOND_NS);
}

static void put_duration(char text[TEXT_BYTES], const char *before, const struct check_witness *operation)
{
    char span[SIM_SPAN_TEXT];
    if (operation->sent_ns != 0 && operation->returned_ns > operation->sent_ns) {
        sim_span_text(operation->returned_ns - operation->sent_ns, span);
        sim_text_append(text, TEXT_BYTES, "%s%s", before, span);
    }
}

/* In the words of sim_call_text and sim_answer_text. */
static void put_access(char text[TEXT_BYTES], const struct check_witness *operation)
{
    bool is_swap = strcmp(operation->action, "cas") == 0;
    if (strcmp(operation->action, "get") == 0) {
        sim_text_append(text, TEXT_BYTES, "get %s ← ok, %s", operation->key,
                        operation->value ? operation->value : "not found");
        return;
    }
    if (is_swap && operation->expected) {
        sim_text_append(text, TEXT_BYTES, "txn if %s = %s: ", operation->key, operation->expected);
    } else if (is_swap) {
        sim_text_append(text, TEXT_BYTES, "txn if %s is absent: ", operation->key);
    }
    if (operation->value) {
        sim_text_append(text, TEXT_BYTES, "put %s = %s", operation->key, operation->value);
    } else {
        sim_text_append(text, TEXT_BYTES, "delete %s", operation->key);
    }
    if (operation->outcome == CHECK_TXN_UNKNOWN) {
        sim_text_append(text, TEXT_BYTES, " ← outcome unknown");
    } else if (is_swap) {
        sim_text_append(text, TEXT_BYTES, " ← ok, comparison %s",
                        operation->outcome == CHECK_TXN_OK ? "held" : "failed");
    } else {
        sim_text_append(text, TEXT_BYTES, " ← %s", operation->outcome == CHECK_TXN_OK ? "ok" : "rejected");
    }
}

static void put_operation(char text[TEXT_BYTES], const struct check_witness *operation)
{
    if (operation->text) {
        sim_text_append(text, TEXT_BYTES, "%s", operation->text);
    } else {
        put_access(text, operation);
    }
}

static void put_transaction(char text[TEXT_BYTES], const struct check_witness *operation)
{
    static const char *const outcomes[] = {
        [CHECK_TXN_UNKNOWN] = " (outcome unknown)", [CHECK_TXN_OK] = "", [CHECK_TXN_FAILED] = " (failed)"};
    sim_text_append(text, TEXT_BYTES, "T%" PRIu64, operation->id);
    if (operation->member != 0) {
        sim_text_append(text, TEXT_BYTES, " on m%" PRIu32, operation->member);
    }
    sim_text_append(text, TEXT_BYTES, ": ");
    put_operation(text, operation);
    sim_text_append(text, TEXT_BYTES, "%s", outcomes[operation->outcome]);
    put_duration(text, ", took ", operation);
}

static void put_entry(char text[TEXT_BYTES], const struct entry *entry)
{
    const struct check_witness *operation = entry->operation;
    if (operation->id != 0) {
        put_transaction(text, operation);
    } else if (entry->call_count == 1) {
        sim_text_append(text, TEXT_BYTES, "%.*s", (int)entry->source_at, entry->call_text);
        if (operation->sent_ns > entry->invoked_ns + MILLISECOND_NS) {
            put_time(text, ", sent at ", operation->sent_ns);
        }
        sim_text_append(text, TEXT_BYTES, "%s", entry->call_text + entry->source_at);
        if (entry->is_abridged) {
            sim_text_append(text, TEXT_BYTES, "; ");
            put_operation(text, operation);
        }
    } else {
        put_operation(text, operation);
        put_duration(text, ", ", operation);
        if (operation->member != 0) {
            sim_text_append(text, TEXT_BYTES, ", %s m%" PRIu32,
                            operation->returned_ns != 0 ? "from" : "sent to", operation->member);
        }
        if (entry->call_count == 0 && entry->abandoned_ns != 0) {
            put_time(text, ", a late reply: the client gave up at ", entry->abandoned_ns);
        }
    }
}

static bool is_later(const struct campaign_event *a, const struct campaign_event *b)
{
    return a->time_ns > b->time_ns || (a->time_ns == b->time_ns && a->number > b->number);
}

/* Returns the new count. */
static size_t insert_row(struct campaign_event *rows, size_t count, struct campaign_event row,
                         const char *text)
{
    size_t slot = count;
    for (; slot > 0 && is_later(&rows[slot - 1], &row); slot--) {
        rows[slot] = rows[slot - 1];
    }
    row.text = sim_copy_text(text);
    row.is_marked = true;
    campaign_names_machine(row.machine, row.member);
    rows[slot] = row;
    return count + 1;
}

static bool is_witnessed_call(const struct campaign_witness *witness, const struct campaign_event *row)
{
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        const struct entry *entry = &witness->entries[slot];
        if ((entry->call_count == 1 && entry->call_number == row->number) ||
            (entry->invocation != 0 && entry->invocation == row->number)) {
            return true;
        }
    }
    return false;
}

static bool has_row(const struct campaign_event *rows, size_t count, const struct campaign_event *wanted,
                    const char *text)
{
    for (const struct campaign_event *row = rows; row < rows + count; row++) {
        if (row->time_ns == wanted->time_ns && row->machine == wanted->machine &&
            strcmp(row->text, text) == 0) {
            return true;
        }
    }
    return false;
}

size_t campaign_witness_rows_max(const struct campaign_witness *witness)
{
    return 2 * (size_t)witness->count; /* In a cycle, each operation has an edge. */
}

size_t campaign_witness_merge(const struct campaign_witness *witness, struct campaign_event *rows,
                              size_t count)
{
    size_t total = 0;
    for (size_t slot = 0; slot < count; slot++) {
        if (is_witnessed_call(witness, &rows[slot])) {
            free(rows[slot].text);
        } else {
            rows[total++] = rows[slot];
        }
    }
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        const struct entry *entry = &witness->entries[slot];
        const struct campaign_event row = {.time_ns = time_of_row(entry),
                                           .number = entry->call_count == 1 ? entry->call_number
                                                                            : number_of(witness, slot),
                                           .machine = entry->operation->client};
        char text[TEXT_BYTES] = "";
        if (slot > 0 && entry->call_count == 1 && !entry->is_abridged &&
            entry[-1].call_number == entry->call_number) {
            continue; /* One reply has shown two facts. */
        }
        put_entry(text, entry);
        if (entry->call_count != 1 && has_row(rows, total, &row, text)) {
            continue; /* The entry is a note, or one of several calls that ended together, and is shown already. */
        }
        total = insert_row(rows, total, row, text);
    }
    for (uint32_t slot = 0; slot < witness->count; slot++) {
        const struct check_witness *from = &witness->finding->witness[slot];
        const struct check_witness *next =
            slot + 1 < witness->count && from[1].label ? from + 1 : witness->finding->witness;
        const struct campaign_event row = {.time_ns = witness->finding->time_ns,
                                           .number = witness->last_number};
        char text[TEXT_BYTES] = "";
        if (from->label && from->reason) {
            sim_text_append(text, TEXT_BYTES, "T%" PRIu64 " → T%" PRIu64 " (%s): %s", from->id, next->id,
                            from->label, from->reason);
            total = insert_row(rows, total, row, text);
        }
    }
    assert(total <= count + campaign_witness_rows_max(witness));
    return total;
}
