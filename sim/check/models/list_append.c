/* Turns version orders into dependencies, and cycles of those into anomalies.
 *
 * versions.c has ordered the appends to each key. Suppose that T1 appended 1, T2 appended 2, the order is [1 2],
 * and T3 read [1]. That gives one edge of each kind:
 *
 *   T1 --ww--> T2   T2 wrote the version after T1's
 *   T1 --wr--> T3   T3 read T1's version
 *   T3 --rw--> T2   T2 replaced the version that T3 read
 *
 * Each edge must hold in every execution that fits the history, or a cycle would be a false alarm. So a
 * transaction of unknown outcome gets edges only if a read shows that it committed, a read that contradicts the
 * order gets none, and appends that nobody read are not ordered among themselves (unread.c tries their orders
 * where that matters).
 *
 * A history without any dependency shows nothing about isolation, so the checker then abstains. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/lists.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The committed transactions whose append to the current key nobody read. They follow the whole version order,
 * in an order that is not known. */
struct tail {
    uint32_t *writers; /* Ascending. */
    uint32_t count;
    uint32_t capacity;
    uint32_t relay; /* relay + 2i leads to writers 0 to i, and relay + 2i + 1 to writer i and all after it. */
};

static bool *flags_new(size_t count)
{
    return memset(check_resize(NULL, count + 1, sizeof(bool)), 0, (count + 1) * sizeof(bool));
}

static void depend(struct check_lists *lists, uint32_t from, uint32_t to, enum check_edge_kind kind,
                   uint32_t step)
{
    if (from == to) {
        return;
    }
    lists->analysis->result->evidence_count++;
    if (kind == CHECK_EDGE_WW ||
        lists->level->shape >= (kind == CHECK_EDGE_WR ? CHECK_SHAPE_G1C : CHECK_SHAPE_SINGLE)) {
        check_graph_add(&lists->graph, from, to, kind, step);
    }
}

static void add_tail_relays(struct check_graph *graph, struct tail *tail)
{
    tail->relay = graph->node_count;
    for (uint32_t i = 0; i < 2 * tail->count; i++) {
        uint32_t relay = check_graph_add_relay(graph);
        check_graph_add(graph, relay, tail->writers[i / 2], CHECK_EDGE_NONE, CHECK_TXN_NONE);
        if (i >= 2) {
            check_graph_add(graph, i % 2 ? relay - 2 : relay, i % 2 ? relay : relay - 2, CHECK_EDGE_NONE,
                            CHECK_TXN_NONE);
        }
    }
}

/* A read of the whole order precedes every other transaction of the tail. `before` of them have lower slots. */
static void precede_tail(struct check_lists *lists, struct tail *tail, uint32_t before, uint32_t read)
{
    uint32_t reader = lists->txns->steps[read].txn;
    if (tail->count <= 4) {
        for (uint32_t i = 0; i < tail->count; i++) {
            depend(lists, reader, tail->writers[i], CHECK_EDGE_RW, read);
        }
        return;
    }
    if (tail->relay == CHECK_TXN_NONE) {
        add_tail_relays(&lists->graph, tail);
    }
    uint32_t after = before + (before < tail->count && tail->writers[before] == reader);
    if (before > 0) {
        depend(lists, reader, tail->relay + 2 * (before - 1), CHECK_EDGE_RW, read);
    }
    if (after < tail->count) {
        depend(lists, reader, tail->relay + 2 * after + 1, CHECK_EDGE_RW, read);
    }
}

static void find_tail(struct check_lists *lists, uint32_t key, struct tail *tail)
{
    const struct check_analysis *analysis = lists->analysis;
    tail->count = 0;
    tail->relay = CHECK_TXN_NONE;
    for (uint32_t i = analysis->starts[key]; i < analysis->starts[key + 1]; i++) {
        const struct check_txn_step *step = &lists->txns->steps[analysis->steps[i]];
        if (step->kind == CHECK_STEP_APPEND && lists->places[analysis->steps[i]] == CHECK_PLACE_UNSEEN &&
            lists->is_committed[step->txn] &&
            (tail->count == 0 || tail->writers[tail->count - 1] != step->txn)) {
            tail->writers = check_reserve(tail->writers, &tail->capacity, tail->count + 1, sizeof(uint32_t));
            tail->writers[tail->count++] = step->txn;
            lists->unread = check_reserve(lists->unread, &lists->unread_capacity, lists->unread_count + 1,
                                          sizeof(uint32_t));
            lists->unread[lists->unread_count++] = analysis->steps[i];
        }
    }
    lists->unread_count -= tail->count == 1;
}

static void read_from(struct check_lists *lists, uint32_t append, uint32_t read)
{
    const struct check_txns *txns = lists->txns;
    depend(lists, txns->steps[append].txn, txns->steps[read].txn, CHECK_EDGE_WR, read);
    if (lists->is_intermediate[append] && txns->steps[append].txn != txns->steps[read].txn &&
        lists->level->shape > CHECK_SHAPE_G0 && check_anomaly_count(lists->analysis, CHECK_ANOMALY_G1B)) {
        check_anomaly_describe(lists->analysis, CHECK_ANOMALY_G1B, append, read,
                               "%s read %s as %s, but %s appended more to it after %s",
                               check_phrase_txn(txns, read).text, check_phrase_key(txns, read).text,
                               check_phrase_list(txns, read, CHECK_TXN_NONE).text,
                               check_phrase_txn(txns, append).text,
                               check_phrase_value(txns, txns->steps[append].value).text);
    }
}

static void add_dependencies(struct check_lists *lists, uint32_t key, struct tail *tail)
{
    const struct check_analysis *analysis = lists->analysis;
    const struct check_txn_step *steps = lists->txns->steps;
    const uint32_t *order = lists->order + analysis->write_starts[key];
    uint32_t count = lists->order_counts[key];
    find_tail(lists, key, tail);
    for (uint32_t i = 1; i < count; i++) {
        depend(lists, steps[order[i - 1]].txn, steps[order[i]].txn, CHECK_EDGE_WW, order[i - 1]);
    }
    for (uint32_t i = 0; i < tail->count && count > 0; i++) {
        depend(lists, steps[order[count - 1]].txn, tail->writers[i], CHECK_EDGE_WW, order[count - 1]);
    }
    uint32_t before = 0;
    for (uint32_t i = analysis->starts[key]; i < analysis->starts[key + 1]; i++) {
        uint32_t read = analysis->steps[i];
        uint32_t place = lists->places[read];
        if (steps[read].kind != CHECK_STEP_READ || place >= CHECK_PLACE_STRAY) {
            continue;
        }
        if (place > 0) {
            read_from(lists, order[place - 1], read);
        }
        if (place < count) {
            depend(lists, steps[read].txn, steps[order[place]].txn, CHECK_EDGE_RW, read);
            continue;
        }
        while (before < tail->count && tail->writers[before] < steps[read].txn) {
            before++;
        }
        precede_tail(lists, tail, before, read);
    }
}

/* The earliest append of a transaction to a key, from a position of the order on. */
static uint32_t append_from(const struct check_lists *lists, uint32_t slot, uint32_t key, uint32_t place)
{
    const struct check_txn *txn = &lists->txns->all[slot];
    uint32_t found = CHECK_TXN_NONE;
    for (uint32_t i = txn->first_step; i < txn->first_step + txn->step_count; i++) {
        const struct check_txn_step *step = &lists->txns->steps[i];
        if (step->kind == CHECK_STEP_APPEND && step->key == key && lists->places[i] >= place &&
            (found == CHECK_TXN_NONE || lists->places[i] < lists->places[found])) {
            found = i;
        }
    }
    assert(found != CHECK_TXN_NONE);
    return found;
}

static void explain(struct check_lists *lists, enum check_anomaly_kind kind, const struct check_link *link,
                    uint32_t next)
{
    const struct check_txns *txns = lists->txns;
    uint64_t from = txns->all[link->txn].id;
    uint64_t to = txns->all[next].id;
    struct check_phrase label = check_phrase("%s", check_edge_name(link->kind));
    char reason[4 * sizeof label];
    if (link->kind == CHECK_EDGE_PROCESS || link->kind == CHECK_EDGE_REALTIME) {
        (void)snprintf(reason, sizeof reason, "T%" PRIu64 " was acknowledged before T%" PRIu64 " began%s",
                       from, to, link->kind == CHECK_EDGE_PROCESS ? " in the same session" : "");
        check_anomaly_add_link(lists->analysis, kind, link->txn, link->kind, label.text, reason);
        return;
    }
    const struct check_txn_step *step = &txns->steps[link->step];
    uint32_t place = lists->places[link->step];
    struct check_phrase key = check_phrase_key(txns, link->step);
    check_anomaly_add_key(lists->analysis, kind, link->step);
    uint32_t append = link->kind == CHECK_EDGE_WR ? append_from(lists, link->txn, step->key, place - 1)
                                                  : append_from(lists, next, step->key, place);
    struct check_phrase value = check_phrase_value(txns, txns->steps[append].value);
    if (link->kind == CHECK_EDGE_WW && place == CHECK_PLACE_UNSEEN) {
        (void)
            snprintf(reason, sizeof reason,
                     "T%" PRIu64 " and T%" PRIu64
                     " both appended to %s, unread; any other order of the unread appends closes a cycle too",
                     from, to, key.text);
    } else if (link->kind == CHECK_EDGE_WW) {
        (void)snprintf(reason, sizeof reason, "T%" PRIu64 " appended %s to %s after T%" PRIu64 "'s %s", to,
                       value.text, key.text, from, check_phrase_value(txns, step->value).text);
    } else {
        bool is_wr = link->kind == CHECK_EDGE_WR;
        (void)snprintf(reason, sizeof reason, "T%" PRIu64 " read %s as %s, %s T%" PRIu64 "'s %s",
                       is_wr ? to : from, key.text, check_phrase_list(txns, link->step, CHECK_TXN_NONE).text,
                       is_wr ? "with" : "without", is_wr ? from : to, value.text);
    }
    check_anomaly_add_link(lists->analysis, kind, link->txn, link->kind,
                           check_phrase("%s %s", label.text, key.text).text, reason);
}

/* A transaction that has read one of this one's appends, or CHECK_TXN_NONE. */
static uint32_t observer_of(const struct check_lists *lists, const struct check_txn *txn)
{
    for (uint32_t step = txn->first_step; step < txn->first_step + txn->step_count; step++) {
        if (lists->observers[step] != CHECK_TXN_NONE) {
            return lists->observers[step];
        }
    }
    return CHECK_TXN_NONE;
}

/* Only a read shows the order of two appends, or that a transaction of unknown outcome has committed. */
static void add_observers(struct check_lists *lists, enum check_anomaly_kind kind,
                          const struct check_cycle *cycle)
{
    enum { LINKS_MAX = 1000 }; /* Each addition searches the whole cycle. */
    struct check_anomaly *anomaly = &lists->analysis->found[kind];
    for (uint32_t i = 0; i < cycle->count && i < LINKS_MAX; i++) {
        const struct check_link *link = &cycle->links[i];
        uint32_t observer = link->kind == CHECK_EDGE_WW ? lists->observers[link->step] : CHECK_TXN_NONE;
        const struct check_txn *txn = &lists->txns->all[link->txn];
        if (observer == CHECK_TXN_NONE && txn->outcome != CHECK_TXN_OK && link->kind != CHECK_EDGE_WR) {
            observer = observer_of(lists, txn);
        }
        if (observer != CHECK_TXN_NONE) {
            check_anomaly_add_party(lists->analysis, kind, observer);
        }
    }
    anomaly->observer_count = anomaly->party_count - cycle->count;
    anomaly->party_count = cycle->count;
}

static void report_cycle(struct check_lists *lists, enum check_anomaly_kind kind,
                         const struct check_cycle *cycle)
{
    if (cycle->count > 0 && check_anomaly_count(lists->analysis, kind)) {
        uint32_t first = 0; /* Begin with the earliest transaction. */
        for (uint32_t i = 1; i < cycle->count; i++) {
            first = cycle->links[i].txn < cycle->links[first].txn ? i : first;
        }
        for (uint32_t i = first; i < first + cycle->count; i++) {
            explain(lists, kind, &cycle->links[i % cycle->count], cycle->links[(i + 1) % cycle->count].txn);
        }
        check_anomaly_close_cycle(lists->analysis, kind);
        add_observers(lists, kind, cycle);
    }
}

/* The slot in `analysis->steps` at which a transaction's steps on a key begin, if it has any. */
static uint32_t find_run(const struct check_analysis *analysis, uint32_t key, uint32_t txn)
{
    uint32_t low = analysis->starts[key];
    for (uint32_t high = analysis->starts[key + 1]; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (analysis->txns->steps[analysis->steps[middle]].txn < txn) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* A read of the key, by the transaction of `from` and not before that step, that lacks an append of `writer`. */
static uint32_t find_miss(const struct check_lists *lists, uint32_t key, uint32_t writer, uint32_t from)
{
    const struct check_analysis *analysis = lists->analysis;
    const struct check_txn_step *steps = lists->txns->steps;
    uint32_t end = analysis->starts[key + 1];
    uint64_t needed = 0; /* The length of a read that has all its appends. */
    for (uint32_t i = find_run(analysis, key, writer); i < end && steps[analysis->steps[i]].txn == writer;
         i++) {
        uint32_t place = lists->places[analysis->steps[i]];
        if (steps[analysis->steps[i]].kind == CHECK_STEP_APPEND && place != CHECK_PLACE_STRAY &&
            place >= needed) {
            needed = (uint64_t)place + 1;
        }
    }
    uint32_t reader = steps[from].txn;
    for (uint32_t i = find_run(analysis, key, reader); i < end && steps[analysis->steps[i]].txn == reader;
         i++) {
        uint32_t read = analysis->steps[i];
        if (read >= from && steps[read].kind == CHECK_STEP_READ && lists->places[read] < CHECK_PLACE_STRAY &&
            lists->places[read] < needed) {
            return read;
        }
    }
    return CHECK_TXN_NONE;
}

static bool is_fractured(struct check_lists *lists, uint32_t read, uint32_t writer)
{
    const struct check_txns *txns = lists->txns;
    const struct check_txn *reader = check_txn_of(txns, read);
    /* Both have the key, and either may be a bulk operation. */
    const struct check_txn *smaller =
        reader->step_count < txns->all[writer].step_count ? reader : &txns->all[writer];
    uint32_t from = lists->level->has_repeatable_reads ? reader->first_step : read;
    for (uint32_t i = smaller->first_step; i < smaller->first_step + smaller->step_count; i++) {
        uint32_t miss = find_miss(lists, txns->steps[i].key, writer, from);
        if (miss != CHECK_TXN_NONE) {
            struct check_link links[] = {{writer, CHECK_EDGE_WR, read},
                                         {txns->steps[read].txn, CHECK_EDGE_RW, miss}};
            report_cycle(lists, CHECK_ANOMALY_G_SINGLE, &(struct check_cycle){links, 2});
            return true;
        }
    }
    return false;
}

/* A fractured read is a G-single of two transactions. Some levels forbid it, but permit longer ones. */
static void find_fractured_read(struct check_lists *lists)
{
    const struct check_txns *txns = lists->txns;
    uint32_t *readers =
        check_numbers_new(txns->count, CHECK_FILL_NONE); /* By writer: the last one compared with it. */
    bool is_found = false;
    for (uint32_t slot = 0; slot < txns->count && !is_found; slot++) {
        const struct check_txn *txn = &txns->all[slot];
        readers[slot] = slot;
        for (uint32_t read = txn->first_step; read < txn->first_step + txn->step_count && !is_found; read++) {
            const struct check_txn_step *step = &txns->steps[read];
            uint32_t place = lists->places[read];
            if (step->kind == CHECK_STEP_READ && place > 0 && place < CHECK_PLACE_STRAY) {
                uint32_t writer =
                    txns->steps[lists->order[lists->analysis->write_starts[step->key] + place - 1]].txn;
                is_found = readers[writer] != slot && is_fractured(lists, read, writer);
                readers[writer] = slot;
            }
        }
    }
    free(readers);
}

static void find_cycles(struct check_lists *lists)
{
    struct check_cycle cycles[CHECK_ANOMALY_COUNT] = {0};
    struct check_anomalies *result = lists->analysis->result;
    uint32_t order_relay = lists->graph.node_count;
    if (lists->level->order != CHECK_ORDER_NONE) { /* Real-time order includes session order. */
        uint32_t *nodes = check_numbers_new(lists->txns->count, 0);
        for (uint32_t slot = 0; slot < lists->txns->count; slot++) {
            nodes[slot] = lists->is_committed[slot] ? slot : CHECK_TXN_NONE;
        }
        check_graph_add_order(&lists->graph, lists->txns, nodes, lists->level->order);
        free(nodes);
    }
    enum check_cycle_shape shape = lists->level->shape;
    if (!check_cycles_find(lists->analysis, &lists->graph, order_relay, cycles) && lists->unread_count > 0 &&
        (shape == CHECK_SHAPE_SINGLE || shape == CHECK_SHAPE_NONADJACENT) &&
        !check_lists_order_unread(lists)) {
        bool is_found = check_cycles_find(lists->analysis, &lists->graph, order_relay, cycles);
        assert(is_found || result->verdict == CHECK_TXN_NOT_JUDGED);
    }
    for (enum check_anomaly_kind kind = 0; kind < CHECK_ANOMALY_COUNT; kind++) {
        report_cycle(lists, kind, &cycles[kind]);
        free(cycles[kind].links);
    }
    if (lists->level->has_atomic_view && lists->level->shape < CHECK_SHAPE_SINGLE) {
        find_fractured_read(lists);
    }
}

void check_list_append(struct check_analysis *analysis)
{
    assert(analysis->options->level);
    const struct check_txns *txns = analysis->txns;
    if (!check_writes_are_unique(analysis)) {
        return;
    }
    struct check_lists lists = {.analysis = analysis,
                                .txns = txns,
                                .level = analysis->options->level,
                                .is_committed = flags_new(txns->count),
                                .order = check_numbers_new(analysis->write_starts[txns->key_count], 0),
                                .order_counts = check_numbers_new(txns->key_count, 0),
                                .places = check_numbers_new(txns->step_count, CHECK_FILL_NONE),
                                .observers = check_numbers_new(txns->step_count, CHECK_FILL_NONE),
                                .is_intermediate = flags_new(txns->step_count)};
    bool has_final = false;
    for (uint32_t slot = 0; slot < txns->count; slot++) {
        lists.is_committed[slot] = txns->all[slot].outcome == CHECK_TXN_OK;
        has_final |= txns->all[slot].is_final;
    }
    check_lists_find_versions(&lists);
    check_graph_init(&lists.graph, txns->count);
    struct tail tail = {0};
    for (uint32_t key = 0; key < txns->key_count; key++) {
        add_dependencies(&lists, key, &tail);
        if (has_final) {
            check_presence(analysis, key, NULL);
        }
    }
    find_cycles(&lists);
    if (analysis->result->evidence_count == 0) {
        check_analysis_abstain(analysis, analysis->result->ok_count == 0
                                             ? "no transaction committed"
                                             : "no transaction depends on another");
    }
    check_graph_release(&lists.graph);
    free(tail.writers);
    free(lists.unread);
    free(lists.is_committed);
    free(lists.order);
    free(lists.order_counts);
    free(lists.places);
    free(lists.observers);
    free(lists.is_intermediate);
}
