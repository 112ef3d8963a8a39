/* The checkers of keys and watches against a search of all orders: with revisions as on etcd, without them as with a
 * driver, and `faultline check --model etcd`. A history ends with a read of all keys on each of two members. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/finding.h"
#include "sim/check/histories/revisions.h"
#include "tests/check/reference/play.h"

#include <criterion/criterion.h>
#include <string.h>

enum { KEYS = 2, VALUES = 4, OPERATIONS = 6, FINAL_READS = 2 };
enum kind { GET, PUT, DELETE, SWAP, GET_ALL };

/* Value 0 is an absent key. These structs have only ints, so memcmp compares them. */
struct cell {
    int value, modified, created, version;
};

struct event {
    int key;
    struct cell cell;
};

struct result {
    int revision;
    int has_written;
    struct cell cells[KEYS];
};

struct operation {
    enum kind kind;
    int key, value, expected;
    struct result result;
};

struct store {
    struct cell cells[KEYS];
    struct event events[SPANS_MAX];
    uint32_t authors[SPANS_MAX];
    int count; /* The revision is one more. */
};

static bool has_revisions = true;
static bool has_unknown_outcomes = true;
static struct schedule schedule;
static struct operation operations[SPANS_MAX];
static struct store truth;
static struct store watched; /* The events that the watch delivers. */
static uint32_t watch_delay;

TestSuite(reference_store, .init = box_open, .fini = box_close);

static struct result perform(struct store *store, uint32_t slot)
{
    const struct operation *operation = &operations[slot];
    struct cell *cell = &store->cells[operation->key];
    struct result result = {0};
    result.has_written = operation->kind == PUT ||
                         (operation->kind == DELETE && (cell->value != 0 || !has_revisions)) ||
                         (operation->kind == SWAP && cell->value == operation->expected);
    if (result.has_written) {
        int revision = store->count + 2;
        struct event *event = &store->events[store->count];
        *event = (struct event){operation->key, {.modified = revision}};
        if (operation->kind == DELETE) {
            *cell = (struct cell){0};
        } else {
            *cell = (struct cell){operation->value, revision, cell->value != 0 ? cell->created : revision,
                                  cell->version + 1};
            event->cell = *cell;
        }
        store->authors[store->count++] = slot;
    }
    for (int key = 0; key < KEYS; key++) {
        if (operation->kind == GET_ALL || (operation->kind == GET && key == operation->key)) {
            result.cells[key] =
                has_revisions ? store->cells[key] : (struct cell){.value = store->cells[key].value};
        }
    }
    result.revision = has_revisions ? store->count + 1 : 0;
    return result;
}

static bool apply(void *state, uint32_t slot, uint32_t choice)
{
    (void)choice;
    struct result result = perform(state, slot);
    return schedule.at[slot].outcome != CHECK_TXN_OK ||
           memcmp(&result, &operations[slot].result, sizeof result) == 0;
}

static bool is_linearizable(void)
{
    return schedule_has_order(&schedule, &(struct sequential_model){sizeof(struct store), 1, apply, NULL});
}

/* Uses the first `kinds` of operations. */
static void draw_history(uint32_t kinds, uint32_t final_reads)
{
    uint32_t count = 2 + below(OPERATIONS - 1);
    uint32_t keys = 1 + below(KEYS);
    truth = (struct store){0};
    schedule = schedule_draw(count);
    for (uint32_t slot = 0; slot < count + final_reads; slot++) {
        struct operation *operation = &operations[slot];
        *operation = (struct operation){.kind = below(5) == 0 ? PUT : (enum kind)below(kinds)};
        operation->key = (int)below(keys);
        operation->value = 1 + (int)below(VALUES - 1);
        operation->expected = below(2) == 0 ? truth.cells[operation->key].value : (int)below(VALUES);
        if (slot >= count) {
            operation->kind = GET_ALL;
            schedule_append(&schedule);
        }
        if (!has_unknown_outcomes && schedule.at[slot].outcome == CHECK_TXN_UNKNOWN) {
            schedule.at[slot].outcome = CHECK_TXN_FAILED;
            schedule.at[slot].has_effect = false;
        }
        if (schedule.at[slot].has_effect) {
            operation->result = perform(&truth, slot);
        }
    }
}

static void nudge(int *number)
{
    *number += *number > 1 && below(2) == 0 ? -1 : 1;
}

/* The key's state at a random revision. */
static struct cell draw_version(int key)
{
    struct cell cell = {0};
    for (int i = 0, count = (int)below((uint32_t)truth.count + 1); i < count; i++) {
        if (truth.events[i].key == key) {
            cell = truth.events[i].cell;
        }
    }
    return has_revisions && cell.value != 0 ? cell : (struct cell){.value = cell.value};
}

static void damage_cell(struct cell *cell)
{
    int *const fields[] = {&cell->value, &cell->modified, &cell->created, &cell->version};
    nudge(fields[has_revisions ? below(4) : 0]);
}

static void damage_reply(uint32_t slot)
{
    struct operation *operation = &operations[slot];
    struct cell *cell = &operation->result.cells[operation->key];
    bool is_read = operation->kind == GET || operation->kind == GET_ALL;
    if (has_revisions && below(4) == 0) {
        nudge(&operation->result.revision);
    } else if (is_read && cell->value != 0 && below(2) == 0) {
        damage_cell(cell);
    } else if (is_read) {
        *cell = draw_version(operation->key);
    } else if (operation->kind == SWAP || (operation->kind == DELETE && has_revisions)) {
        operation->result.has_written ^= 1;
    } else {
        schedule.at[slot].outcome = CHECK_TXN_FAILED;
    }
}

/* --- traffic --- */

static struct base_bytes letter(int number)
{
    return (struct base_bytes){(const uint8_t *)&"abcdef"[number], 1};
}

static struct kv_record record_of(int key, struct cell cell)
{
    return (struct kv_record){letter(key), letter(cell.value), cell.created, cell.modified, cell.version, 0};
}

static void describe_operation(const struct operation *operation)
{
    static const char *const names[] = {"get", "put", "delete", "swap", "get all"};
    describe("%s key %d, %d to %d: revision %d, wrote %d", names[operation->kind], operation->key,
             operation->expected, operation->value, operation->result.revision,
             operation->result.has_written);
    for (const struct cell *cell = operation->result.cells; cell < operation->result.cells + KEYS; cell++) {
        describe(" [%d m%d c%d v%d]", cell->value, cell->modified, cell->created, cell->version);
    }
    describe("\n");
}

static uint64_t send_request(uint32_t slot)
{
    const struct operation *operation = &operations[slot];
    const struct kv_op put = {.kind = KV_PUT,
                              .key = letter(operation->key),
                              .value = letter(operation->value)};
    const struct kv_compare compare = {.key = put.key,
                                       .target =
                                           operation->expected != 0 ? KV_COMPARE_VALUE : KV_COMPARE_VERSION,
                                       .relation = KV_EQUAL,
                                       .value = letter(operation->expected)};
    const struct kv_txn swap = {1, 1, 0, &compare, &put, NULL};
    const struct kv_op ops[] = {[GET] = {.kind = KV_RANGE, .key = put.key},
                                [PUT] = put,
                                [DELETE] = {.kind = KV_DELETE_RANGE, .key = put.key},
                                [SWAP] = {.kind = KV_TXN, .txn = &swap},
                                [GET_ALL] = {.kind = KV_RANGE, .key = letter(0), .range_end = letter(KEYS)}};
    describe_operation(operation);
    if (operation->kind == GET_ALL) {
        (void)box_final_round();
    }
    return box_send(1 + slot % 3, (struct wire_request){.kind = WIRE_KV, .op = ops[operation->kind]});
}

static void acknowledge(uint32_t slot, uint64_t id)
{
    const struct result *own = &operations[slot].result;
    const struct kv_result put = {0};
    struct kv_record records[KEYS];
    struct kv_result result = {.records = records, .results = &put};
    for (int key = 0; key < KEYS; key++) {
        if (own->cells[key].value != 0) {
            records[result.record_count++] = record_of(key, own->cells[key]);
        }
    }
    result.count = operations[slot].kind == DELETE ? (int64_t)own->has_written : result.record_count;
    result.succeeded = operations[slot].kind == SWAP && own->has_written;
    result.result_count = result.succeeded;
    box_reply(id, (struct wire_response){.revision = own->revision, .result = result});
}

static bool is_accepted_by(uint64_t checkers)
{
    box_open_with((struct check_options){.off = CHECK_ALL & ~checkers});
    play(&schedule, &(struct player){send_request, acknowledge, NULL});
    return play_finish();
}

/* --- history --- */

static struct comparison run_history(bool is_damaged)
{
    draw_history(GET_ALL, has_revisions ? 1 : 0);
    if (is_damaged) {
        damage_reply(below(schedule.count));
    }
    return (struct comparison){is_linearizable(), is_accepted_by(CHECK_BIT(HISTORY))};
}

Test(reference_store, history_with_known_outcomes)
{
    has_unknown_outcomes = false;
    compare_seeds(5000, run_history);
}

Test(reference_store, history)
{
    compare_seeds_incomplete(5000, run_history, 20);
}

static uint32_t unnamed_writes; /* A bit for each acknowledged write outside the witness. */

/* Revisions count all writes. Of one outside the witness, only its revision is known: it may be of another key. */
static bool apply_witness(void *state, uint32_t slot, uint32_t choice)
{
    struct store *store = state;
    if (choice == 0) {
        return apply(store, slot, 0);
    }
    store->count++;
    return unnamed_writes >> slot & 1 && operations[slot].result.revision == store->count + 1;
}

/* Leaves only the witness in the schedule. */
static void keep_witness(const struct check_finding *finding)
{
    unnamed_writes = 0;
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        struct span *span = &schedule.at[slot];
        bool is_kept = false;
        for (uint32_t i = 0; i < finding->witness_count; i++) {
            is_kept |= (finding->witness[i].sent_ns - SECOND) / TICK_NS == span->invoked;
        }
        if (is_kept || span->outcome != CHECK_TXN_OK) {
            continue;
        }
        if (has_revisions && operations[slot].result.has_written) {
            unnamed_writes |= 1U << slot;
        } else {
            span->outcome = CHECK_TXN_FAILED;
        }
    }
}

static struct comparison run_witness(bool is_damaged)
{
    struct comparison verdicts = run_history(is_damaged);
    if (!verdicts.is_valid && !verdicts.is_accepted) {
        keep_witness(check_finding_of(box.check, check_first(box.check)));
        verdicts.is_valid = schedule_has_order(&schedule, &(struct sequential_model){sizeof(struct store), 2,
                                                                                     apply_witness, NULL});
        describe("  the witness alone is linearizable\n");
    }
    return verdicts;
}

Test(reference_store, registers_and_their_witnesses)
{
    has_revisions = false;
    compare_seeds(10000, run_witness);
}

Test(reference_store, witnesses_with_known_outcomes)
{
    has_unknown_outcomes = false;
    compare_seeds(5000, run_witness);
}

/* A witness may lack the reply that showed where else a write of unknown outcome took effect. That counts as a miss. */
static struct comparison run_witness_of_finding(bool is_damaged)
{
    struct comparison verdicts = run_witness(is_damaged);
    return (struct comparison){verdicts.is_accepted, verdicts.is_accepted || verdicts.is_valid};
}

Test(reference_store, witnesses)
{
    compare_seeds_incomplete(5000, run_witness_of_finding, 4);
}

/* --- durability, store and monotone, each by itself --- */

/* After puts and deletes, the final read returns an older version of a key. */
static struct comparison run_durability(bool is_damaged)
{
    draw_history(SWAP, 1);
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        if (operations[slot].kind == GET) {
            schedule.at[slot].outcome = CHECK_TXN_FAILED;
        }
    }
    if (is_damaged) {
        operations[schedule.count - 1].result.cells[0] = draw_version(0);
    }
    bool is_accepted = is_accepted_by(CHECK_BIT(DURABILITY));
    return (struct comparison){is_linearizable(), is_accepted};
}

Test(reference_store, durability)
{
    has_unknown_outcomes =
        false; /* The loss of a write that was not acknowledged is for `history` to find. */
    compare_seeds(3000, run_durability);
}

Test(reference_store, durability_of_registers)
{
    has_revisions = false;
    compare_seeds(3000, run_durability);
}

static struct comparison run_store(bool is_damaged)
{
    draw_history(GET_ALL, FINAL_READS);
    struct cell *cell = &operations[schedule.count - 1 - below(FINAL_READS)].result.cells[0];
    if (is_damaged && cell->value != 0 && below(2) == 0) {
        damage_cell(cell);
    } else if (is_damaged) {
        *cell = draw_version(0);
    }
    return (struct comparison){is_linearizable(), is_accepted_by(CHECK_BIT(STORE))};
}

Test(reference_store, store)
{
    compare_seeds(3000, run_store);
}

static struct comparison run_monotone(bool is_damaged)
{
    bool is_valid = true;
    draw_history(GET_ALL, 1);
    struct result *damaged = &operations[below(schedule.count)].result;
    if (is_damaged) {
        damaged->revision = 1 + damaged->has_written + (int)below(OPERATIONS);
    }
    for (uint32_t pair = 0; pair < schedule.count * schedule.count; pair++) {
        uint32_t early = pair / schedule.count;
        uint32_t late = pair % schedule.count;
        if (schedule.at[early].outcome == CHECK_TXN_OK && schedule.at[late].outcome == CHECK_TXN_OK &&
            schedule.at[early].returned < schedule.at[late].invoked) {
            is_valid &= operations[early].result.revision + operations[late].result.has_written <=
                        operations[late].result.revision;
        }
    }
    return (struct comparison){is_valid, is_accepted_by(CHECK_BIT(MONOTONE))};
}

Test(reference_store, monotone)
{
    compare_seeds(3000, run_monotone);
}

/* --- watch --- */

static uint32_t delivery_time(int event)
{
    return schedule_effect_time(watched.authors[event]) + watch_delay;
}

static void deliver(uint32_t time)
{
    for (int i = 0; i < watched.count; i++) {
        const struct event *own = &watched.events[i];
        if (delivery_time(i) == time) {
            struct kv_event event = {.is_delete = own->cell.value == 0,
                                     .record = record_of(own->key, own->cell)};
            if (event.is_delete) {
                event.record =
                    (struct kv_record){.key = event.record.key, .mod_revision = event.record.mod_revision};
            }
            describe("  %u: event of key %d [%d m%d c%d v%d]\n", time, own->key, own->cell.value,
                     own->cell.modified, own->cell.created, own->cell.version);
            check_watched(box.check, ++box.now, CLIENT, 1,
                          &(struct wire_watch){.event_count = 1, .events = &event});
        }
    }
}

static bool matches_watch(const void *state)
{
    const struct store *store = state;
    bool is_same = store->count == watched.count;
    for (int i = 0; is_same && i < store->count; i++) {
        is_same = memcmp(&store->events[i], &watched.events[i], sizeof(struct event)) == 0 &&
                  schedule.at[store->authors[i]].invoked < delivery_time(i);
    }
    return is_same;
}

static void damage_event(void)
{
    int at = (int)below((uint32_t)watched.count);
    struct event *event = &watched.events[at];
    uint32_t how = below(4);
    if (how == 0) {
        for (watched.count--; at < watched.count; at++) {
            watched.events[at] = watched.events[at + 1];
            watched.authors[at] = watched.authors[at + 1];
        }
    } else if (how == 1) { /* It comes again at the end. */
        watched.authors[watched.count] = watched.authors[watched.count - 1];
        watched.events[watched.count++] = *event;
    } else if (how == 2 && event->cell.value != 0) {
        damage_cell(&event->cell);
    } else {
        event->key ^= 1;
    }
}

static struct comparison run_watch(bool is_damaged)
{
    const struct kv_op all = {.key = letter(0), .range_end = letter(KEYS)};
    draw_history(GET_ALL, 1);
    watched = truth;
    watch_delay = below(4 * SPANS_MAX);
    if (is_damaged && watched.count > 0) {
        damage_event();
    }
    box_open();
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_WATCH_CREATE, .watch = 1, .op = all}),
              (struct wire_response){.revision = 1});
    play(&schedule, &(struct player){send_request, acknowledge, deliver});
    check_watched(box.check, ++box.now, CLIENT, 1, &(struct wire_watch){.revision = truth.count + 1});
    const struct sequential_model model = {sizeof(struct store), 1, apply, matches_watch};
    return (struct comparison){schedule_has_order(&schedule, &model), play_finish()};
}

Test(reference_store, watch_with_known_outcomes)
{
    has_unknown_outcomes = false;
    compare_seeds(5000, run_watch);
}

Test(reference_store, watch)
{
    compare_seeds_incomplete(5000, run_watch, 2);
}

/* --- a recorded history with revisions --- */

/* A file need not show all keys, so revisions may be skipped: the choice is how many. It has no versions. */
static bool apply_recorded(void *state, uint32_t slot, uint32_t choice)
{
    struct store *store = state;
    const struct result *told = &operations[slot].result;
    int key = operations[slot].key;
    if (operations[slot].kind == DELETE && told->has_written) {
        store->cells[key].value = 1; /* A file need not say whether a delete found the key. */
    }
    store->count += (int)choice;
    if (store->count > truth.count + 1) {
        return false;
    }
    struct result result = perform(store, slot);
    if (schedule.at[slot].outcome != CHECK_TXN_OK) {
        return result.has_written;
    }
    return result.revision == told->revision && result.has_written == told->has_written &&
           result.cells[key].value == told->cells[key].value &&
           result.cells[key].modified == told->cells[key].modified;
}

static struct comparison run_recorded(bool is_damaged)
{
    struct check_revisions recorded = {0};
    draw_history(SWAP, 0);
    uint32_t damaged = below(schedule.count);
    if (is_damaged && operations[damaged].kind == GET) {
        damage_reply(damaged);
    } else if (is_damaged) {
        operations[damaged].result.revision++;
    }
    for (uint32_t time = 0; time < schedule.end; time++) {
        uint32_t slot = schedule_slot_at(&schedule, time);
        if (slot == schedule.count || schedule.at[slot].invoked != time ||
            schedule.at[slot].outcome == CHECK_TXN_FAILED) {
            continue;
        }
        const struct operation *operation = &operations[slot];
        const struct cell *cell = &operation->result.cells[operation->key];
        bool is_ok = schedule.at[slot].outcome == CHECK_TXN_OK;
        /* Ids up to CHECK_VALUE_ANY are reserved, so the recorded values start above it. */
        uint32_t value = (uint32_t)(operation->kind == PUT ? operation->value : cell->value);
        describe("  %u-%u, ok %d: ", time, schedule.at[slot].returned, is_ok);
        describe_operation(operation);
        *check_revisions_add(&recorded) =
            (struct check_revised){.key = (uint32_t)operation->key,
                                   .is_write = is_ok ? operation->result.has_written : operation->kind != GET,
                                   .is_delete = operation->kind == DELETE,
                                   .value = value != 0 ? value + CHECK_VALUE_ANY : CHECK_VALUE_NONE,
                                   .revision = operation->result.revision,
                                   .modified = cell->modified,
                                   .invoked = time,
                                   .returned = is_ok ? schedule.at[slot].returned : CHECK_NEVER};
    }
    bool is_accepted = check_revisions_judge(&recorded).fault == CHECK_REVISED_FINE;
    check_revisions_release(&recorded);
    const struct sequential_model model = {sizeof(struct store), OPERATIONS + 2, apply_recorded, NULL};
    return (struct comparison){schedule_has_order(&schedule, &model), is_accepted};
}

Test(reference_store, recorded_history_with_known_outcomes)
{
    has_unknown_outcomes = false;
    compare_seeds(3000, run_recorded);
}

Test(reference_store, recorded_history)
{
    compare_seeds_incomplete(10000, run_recorded, 1);
}
