/* Sets, logs, queues, counters and banks against brute-force references. brute_force.c does the same for lists.
 *
 * All five are a sequence of items. A write appends one, and a read returns or removes some. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/models.h"
#include "tests/check/reference/orders.h"

#include <criterion/criterion.h>
#include <string.h>

enum { OPERATIONS = 7, ACCOUNTS = 3, BALANCE = 3 };

struct items {
    int64_t values[OPERATIONS + 1];
    int64_t offsets[OPERATIONS + 1];
    uint32_t count;
};

struct operation {
    bool is_write;
    bool is_final;
    int64_t value;
    int64_t offset;
    struct items result;
};

static enum check_txn_model model;
static struct check_txn_options options;
static bool has_repeats; /* Writes draw from few values. */
static struct schedule schedule;
static struct operation operations[OPERATIONS];

static void push(struct items *items, int64_t value, int64_t offset)
{
    items->values[items->count] = value;
    items->offsets[items->count++] = offset;
}

static uint32_t find(const struct items *items, int64_t value)
{
    uint32_t slot = 0;
    while (slot < items->count && items->values[slot] != value) {
        slot++;
    }
    return slot;
}

static void drop(struct items *items, uint32_t slot)
{
    for (items->count--; slot < items->count; slot++) {
        items->values[slot] = items->values[slot + 1];
        items->offsets[slot] = items->offsets[slot + 1];
    }
}

static int64_t sum_of(const struct items *items)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < items->count; i++) {
        sum += items->values[i];
    }
    return sum;
}

static bool is_acknowledged(uint32_t slot)
{
    return schedule.at[slot].outcome == CHECK_TXN_OK;
}

/* --- histories --- */

static void perform(struct items *state, struct operation *operation)
{
    if (operation->is_write) {
        operation->offset = state->count;
        if (model != CHECK_TXN_SET || find(state, operation->value) == state->count) {
            push(state, operation->value, operation->offset);
        }
    } else if (model == CHECK_TXN_COUNTER) {
        push(&operation->result, sum_of(state), 0);
    } else if (model == CHECK_TXN_BANK) {
        int64_t moved = sum_of(state) % (BALANCE + 1);
        operation->result = (struct items){{BALANCE - moved, BALANCE + moved, BALANCE}, {0, 1, 2}, ACCOUNTS};
    } else if (model != CHECK_TXN_QUEUE) {
        operation->result = *state;
    } else if (operation->is_final) {
        operation->result = *state;
        state->count = 0;
    } else if (state->count > 0) {
        uint32_t slot = options.is_fifo ? 0 : below(state->count);
        push(&operation->result, state->values[slot], 0);
        drop(state, slot);
    }
}

static void draw_history(void)
{
    struct items state = {0};
    schedule = schedule_draw(3 + below(OPERATIONS - 2));
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        struct operation *operation = &operations[slot];
        bool is_last = slot == schedule.count - 1;
        *operation = (struct operation){.is_write = !is_last && below(5) < 3, .value = slot};
        /* The reference takes a drain or batch as atomic, which is too strict where order matters. */
        operation->is_final = is_last && !options.is_fifo && is_acknowledged(slot) && below(3) > 0;
        if (model == CHECK_TXN_COUNTER) {
            operation->value = (int64_t)below(3) - 1;
        } else if (has_repeats) {
            operation->value = below(3);
        }
        bool is_redelivered = options.is_at_least_once && !operation->is_write && !is_acknowledged(slot);
        if (schedule.at[slot].has_effect && !is_redelivered) {
            perform(&state, operation);
        }
    }
}

static void damage_one_reply(void)
{
    uint32_t slot = below(schedule.count);
    struct operation *operation = &operations[slot];
    struct items *result = &operation->result;
    uint32_t at = below(result->count + 1);
    if (operation->is_write && model == CHECK_TXN_LOG && below(2) == 0) {
        operation->offset = below(OPERATIONS);
    } else if (operation->is_write) {
        schedule.at[slot].outcome = is_acknowledged(slot) ? CHECK_TXN_FAILED : CHECK_TXN_OK;
    } else if (model == CHECK_TXN_COUNTER || model == CHECK_TXN_BANK) {
        int64_t error = (int64_t)below(5) - 2;
        result->values[0] += error;
        result->values[1] -= error * below(2);
    } else if (at == result->count) {
        if (options.is_fifo) {
            result->count = 0;
        }
        push(result, below(schedule.count), result->count);
    } else if (below(2) == 0) {
        drop(result, at);
    } else {
        result->values[at] = below(schedule.count);
    }
}

static struct check_step step_of(const struct operation *operation, bool has_reply)
{
    struct check_step step = {.kind = CHECK_STEP_APPEND, .value = operation->value};
    if (operation->is_write) {
        step.has_offset = has_reply && model == CHECK_TXN_LOG;
        step.offset = operation->offset;
        return step;
    }
    step.kind = model == CHECK_TXN_QUEUE ? CHECK_STEP_POLL : CHECK_STEP_READ;
    if (has_reply) {
        step.values = operation->result.values;
        step.offsets = model == CHECK_TXN_LOG ? operation->result.offsets : NULL;
        step.count = operation->result.count;
    }
    return step;
}

/* Sets a bit of `witness` for each operation that the first anomaly names. */
static bool is_accepted(uint32_t *witness)
{
    struct check_txns *txns = check_txns_new(model);
    uint32_t slots[OPERATIONS] = {0};
    for (uint32_t time = 0; time < schedule.end; time++) {
        uint32_t slot = schedule_slot_at(&schedule, time);
        if (slot == schedule.count) {
            continue;
        }
        const struct span *span = &schedule.at[slot];
        const struct check_step step =
            step_of(&operations[slot], time == span->returned && is_acknowledged(slot));
        if (time == span->invoked) {
            const struct check_txn_start start = {.id = slot,
                                                  .session = slot,
                                                  .is_final = operations[slot].is_final};
            slots[slot] = check_txns_invoke(txns, &start, &step, 1);
            continue;
        }
        check_txns_complete(txns, slots[slot], span->outcome, 0, &step, 1);
        describe("  T%u %u-%u outcome %d final %d %s", slot, span->invoked, time, (int)span->outcome,
                 operations[slot].is_final, operations[slot].is_write ? "write" : "read");
        if (operations[slot].is_write) {
            describe(" %d@%d", (int)step.value, (int)step.offset);
        }
        for (uint32_t i = 0; i < step.count; i++) {
            describe(" %d@%d", (int)step.values[i], (int)operations[slot].result.offsets[i]);
        }
        describe("\n");
    }
    struct check_anomalies found = check_txns_check(txns, &options);
    bool is_clean = found.verdict != CHECK_TXN_VIOLATED;
    describe("  %s\n", is_clean ? found.why : found.all[0].message);
    for (uint32_t i = 0; !is_clean && i < found.all[0].party_count; i++) {
        *witness |= 1U << found.all[0].parties[i].id;
    }
    check_anomalies_release(&found);
    check_txns_free(txns);
    return is_clean;
}

/* --- references --- */

static int64_t element; /* The only one that apply_to_element considers. */

static bool apply_to_set(void *state, uint32_t slot, uint32_t choice)
{
    struct items *set = state;
    struct operation operation = operations[slot];
    (void)choice;
    if (operation.is_write) {
        perform(set, &operation);
        return true;
    }
    bool is_same = operation.result.count == set->count;
    for (uint32_t i = 0; i < set->count; i++) {
        is_same &= find(&operation.result, set->values[i]) < operation.result.count;
    }
    return is_same;
}

/* Without a level, each element spreads by itself, and only a final read shows that it is absent. */
static bool apply_to_element(void *state, uint32_t slot, uint32_t choice)
{
    struct items *set = state;
    const struct operation *operation = &operations[slot];
    uint32_t copies = 0;
    (void)choice;
    if (operation->is_write) {
        set->count |= operation->value == element;
        return true;
    }
    for (uint32_t i = 0; i < operation->result.count; i++) {
        copies += operation->result.values[i] == element;
    }
    return copies == set->count || (copies == 0 && !operation->is_final);
}

/* Offsets increase, but may have gaps. The choice is the offset of a write. */
static bool apply_to_log(void *state, uint32_t slot, uint32_t choice)
{
    struct items *log = state;
    const struct operation *operation = &operations[slot];
    if (operation->is_write) {
        bool is_next = log->count == 0 || log->offsets[log->count - 1] < choice;
        push(log, operation->value, choice);
        return is_next && (!is_acknowledged(slot) || operation->offset == choice);
    }
    /* The choice is where a read begins. One that may be stale returns any stretch of the log. */
    const struct items *read = &operation->result;
    size_t size = read->count * sizeof(int64_t);
    if ((options.level || operation->is_final) && read->count != log->count) {
        return false;
    }
    return choice + read->count <= log->count && (choice == 0 || size > 0) &&
           memcmp(read->values, log->values + choice, size) == 0 &&
           memcmp(read->offsets, log->offsets + choice, size) == 0;
}

/* An item's offset is the slot of its enqueue, or -1 once it was delivered. The choice is the message that a dequeue
 * of unknown outcome takes. A dequeue may find nothing at any time. */
static bool apply_to_queue(void *state, uint32_t slot, uint32_t choice)
{
    struct items *queue = state;
    const struct operation *operation = &operations[slot];
    if (operation->is_write) {
        push(queue, operation->value, slot);
        return choice == 0;
    }
    if (!is_acknowledged(slot)) {
        if (choice >= queue->count || options.is_at_least_once || (options.is_fifo && choice > 0)) {
            return false;
        }
        drop(queue, choice);
        return true;
    }
    for (uint32_t i = 0; i < operation->result.count; i++) {
        uint32_t at = find(queue, operation->result.values[i]);
        if (at == queue->count || (options.is_fifo && at > 0)) {
            return false;
        }
        if (options.is_at_least_once) {
            queue->offsets[at] = -1;
        } else {
            drop(queue, at);
        }
    }
    return choice == 0;
}

static bool is_drained(const void *state)
{
    const struct items *queue = state;
    uint32_t last = schedule.count - 1;
    for (uint32_t i = 0; i < queue->count && operations[last].is_final; i++) {
        int64_t enqueue = queue->offsets[i];
        if (enqueue >= 0 && is_acknowledged((uint32_t)enqueue) &&
            schedule.at[enqueue].returned < schedule.at[last].invoked) {
            return false;
        }
    }
    return true;
}

/* Tries every subset of the additions. They are -1, 0 or 1, so each sum within Jepsen's bounds is possible. */
static bool is_possible_count(uint32_t read)
{
    bool is_current = !options.allows_stale_reads || operations[read].is_final;
    for (uint32_t subset = 0; subset < 1U << schedule.count; subset++) {
        int64_t sum = 0;
        bool is_possible = true;
        for (uint32_t slot = 0; slot < schedule.count; slot++) {
            const struct span *span = &schedule.at[slot];
            if (operations[slot].is_write && subset >> slot & 1) {
                sum += operations[slot].value;
                is_possible &=
                    span->outcome != CHECK_TXN_FAILED && span->invoked < schedule.at[read].returned;
            } else if (operations[slot].is_write && is_current) {
                is_possible &= !is_acknowledged(slot) || span->returned > schedule.at[read].invoked;
            }
        }
        if (is_possible && sum == operations[read].result.values[0]) {
            return true;
        }
    }
    return false;
}

static bool is_possible_bank(uint32_t read)
{
    const struct items *balances = &operations[read].result;
    bool is_possible = !options.has_total || sum_of(balances) == options.total;
    for (uint32_t other = 0; other < schedule.count; other++) {
        if (!operations[other].is_write && is_acknowledged(other)) {
            is_possible &= sum_of(&operations[other].result) == sum_of(balances);
        }
    }
    return is_possible && balances->values[0] >= 0 && balances->values[1] >= 0;
}

static bool is_valid(void)
{
    const size_t size = sizeof(struct items);
    bool is_all = true;
    if (model == CHECK_TXN_QUEUE) {
        return schedule_has_order(&schedule,
                                  &(struct sequential_model){size, OPERATIONS, apply_to_queue, is_drained});
    }
    if (model == CHECK_TXN_LOG) {
        return schedule_has_order(&schedule,
                                  &(struct sequential_model){size, OPERATIONS, apply_to_log, NULL});
    }
    if (model == CHECK_TXN_SET && options.level) {
        return schedule_has_order(&schedule, &(struct sequential_model){size, 1, apply_to_set, NULL});
    }
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        if (model == CHECK_TXN_SET) {
            element = slot;
            is_all &=
                schedule_has_order(&schedule, &(struct sequential_model){size, 1, apply_to_element, NULL});
        } else if (!operations[slot].is_write && is_acknowledged(slot)) {
            is_all &= model == CHECK_TXN_BANK ? is_possible_bank(slot) : is_possible_count(slot);
        }
    }
    return is_all;
}

/* Drops all other replies. Those writes may still have happened, or any read of a value would fail by itself.
 * A counter's message gives the bounds in place of the additions, so they stay. */
static void keep_witness(uint32_t witness)
{
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        if (witness >> slot & 1 || !is_acknowledged(slot)) {
            continue;
        }
        if (!operations[slot].is_write) {
            schedule.at[slot].outcome = CHECK_TXN_FAILED;
            operations[slot].is_final = false;
        } else if (model != CHECK_TXN_COUNTER) {
            schedule.at[slot].outcome = CHECK_TXN_UNKNOWN;
        }
    }
}

static struct comparison run(bool is_damaged)
{
    uint32_t witness = 0;
    draw_history();
    if (is_damaged) {
        damage_one_reply();
    }
    struct comparison verdicts = {is_valid(), is_accepted(&witness)};
    if (!verdicts.is_valid && !verdicts.is_accepted) {
        keep_witness(witness);
        verdicts.is_valid = is_valid();
        describe("  the witness %#x alone is valid\n", witness);
    }
    return verdicts;
}

static void compare(enum check_txn_model tested, struct check_txn_options with)
{
    model = tested;
    options = with;
    compare_seeds(10000, run);
}

Test(models_reference, set)
{
    has_repeats = true;
    compare(CHECK_TXN_SET, (struct check_txn_options){0});
}

Test(models_reference, linearizable_set)
{
    compare(CHECK_TXN_SET, (struct check_txn_options){.level = check_level_find("linearizable")});
}

Test(models_reference, linearizable_set_with_repeated_elements)
{
    has_repeats = true;
    compare(CHECK_TXN_SET, (struct check_txn_options){.level = check_level_find("linearizable")});
}

Test(models_reference, log)
{
    compare(CHECK_TXN_LOG, (struct check_txn_options){0});
}

Test(models_reference, linearizable_log)
{
    compare(CHECK_TXN_LOG, (struct check_txn_options){.level = check_level_find("linearizable")});
}

Test(models_reference, queue)
{
    compare(CHECK_TXN_QUEUE, (struct check_txn_options){0});
}

Test(models_reference, queue_with_repeated_messages)
{
    has_repeats = true;
    compare(CHECK_TXN_QUEUE, (struct check_txn_options){0});
}

Test(models_reference, queue_with_redelivery)
{
    compare(CHECK_TXN_QUEUE, (struct check_txn_options){.is_at_least_once = true});
}

Test(models_reference, fifo_queue)
{
    compare(CHECK_TXN_QUEUE, (struct check_txn_options){.is_fifo = true});
}

Test(models_reference, counter)
{
    compare(CHECK_TXN_COUNTER, (struct check_txn_options){0});
}

Test(models_reference, counter_with_stale_reads)
{
    compare(CHECK_TXN_COUNTER, (struct check_txn_options){.allows_stale_reads = true});
}

Test(models_reference, bank)
{
    compare(CHECK_TXN_BANK, (struct check_txn_options){0});
}

Test(models_reference, bank_with_a_total)
{
    compare(CHECK_TXN_BANK,
            (struct check_txn_options){.has_total = true, .total = (int64_t)ACCOUNTS * BALANCE});
}
