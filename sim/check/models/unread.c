/* Snapshot isolation orders all writers of a key, also those whose appends nobody read. Every such order may
 * close a forbidden cycle although the known dependencies have none: write skew between two transactions that
 * also append to one key is an example.
 *
 * This search keeps a topological order of the split view. Where that order interleaves two such writers, it
 * decides on a ww edge and repairs the order (Marchetti-Spaccamela, Nanni and Rohnert, 1996). If both directions
 * close a cycle, it jumps back to the latest decision on those cycles. The problem is NP-complete, but real
 * histories hardly ever make it go back.
 *
 * Levels that forbid only G-single accept any such order too. If there is none, they have no topological order to
 * guide them, so they decide on every pair, and look for cycles with at most one rw in the whole graph. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/lists.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { STEPS_PER_EDGE = 64 };

/* Decision d is the edge base + d of the graph. */
struct decision {
    uint32_t first; /* The steps of the two appends. */
    uint32_t second;
    bool is_forced;  /* The other direction has been refuted, */
    uint32_t causes; /* by the decisions from this slot of `causes` up to the next decision's. */
};

struct writer {
    uint32_t position;
    uint32_t step;
};

struct numbers {
    uint32_t *all;
    uint32_t count;
    uint32_t capacity;
};

struct search {
    struct check_lists *lists;
    struct check_graph_view view;
    bool is_single; /* The odd states are those after any rw, and all positions are 0. */
    uint32_t base;
    uint64_t steps;
    uint32_t *positions; /* By state. Edges lead to higher positions. */
    uint32_t *states;    /* By position. */
    uint32_t *parents;   /* By state, while `reached` has it; otherwise CHECK_TXN_NONE. */
    uint32_t *edges;     /* By state: the edge from its parent. */
    struct numbers reached;
    struct decision *decisions;
    uint32_t decision_count;
    uint32_t decision_capacity;
    struct numbers causes;
    struct numbers conflict; /* Decisions that cannot all stand; ascending. */
    struct numbers example;  /* The assumed edges of the last cycle, as pairs of steps. */
};

static void push(struct numbers *numbers, uint32_t number)
{
    numbers->all = check_reserve(numbers->all, &numbers->capacity, numbers->count + 1, sizeof number);
    numbers->all[numbers->count++] = number;
}

static void blame(struct search *search, uint32_t decision)
{
    struct numbers *conflict = &search->conflict;
    uint32_t at = conflict->count;
    for (; at > 0 && conflict->all[at - 1] >= decision; at--) {
        search->steps++;
        if (conflict->all[at - 1] == decision) {
            return;
        }
    }
    push(conflict, decision);
    memmove(conflict->all + at + 1, conflict->all + at, (conflict->count - 1 - at) * sizeof decision);
    conflict->all[at] = decision;
}

static uint32_t txn_of(const struct search *search, uint32_t step)
{
    return search->lists->txns->steps[step].txn;
}

/* Marks what `start` reaches up to a position. Returns a state of `target` if it is among them. */
static uint32_t explore(struct search *search, uint32_t start, uint32_t limit, uint32_t target)
{
    const struct check_graph *graph = search->view.graph;
    push(&search->reached, start);
    search->parents[start] = start;
    for (uint32_t i = 0; i < search->reached.count; i++) {
        uint32_t state = search->reached.all[i];
        if (state / 2 == target) {
            return state;
        }
        for (uint32_t at = graph->heads[state / 2]; at != CHECK_TXN_NONE; at = graph->edges[at].next) {
            uint32_t to = check_graph_follow(&search->view, state, &graph->edges[at]);
            to |= state & search->is_single;
            search->steps++;
            if (to != CHECK_TXN_NONE && search->positions[to] <= limit &&
                search->parents[to] == CHECK_TXN_NONE) {
                search->parents[to] = state;
                search->edges[to] = at;
                push(&search->reached, to);
            }
        }
    }
    return CHECK_TXN_NONE;
}

/* Moves the marked states behind the others between two positions. */
static void shift(struct search *search, uint32_t from, uint32_t to)
{
    uint32_t moved = 0;
    for (uint32_t position = from; position <= to; position++) {
        uint32_t state = search->states[position];
        if (search->parents[state] != CHECK_TXN_NONE) {
            search->reached.all[moved++] = state;
        } else {
            search->states[search->positions[state] = position - moved] = state;
        }
    }
    assert(moved == search->reached.count);
    for (uint32_t i = 0; i < moved; i++) {
        uint32_t state = search->reached.all[i];
        search->states[search->positions[state] = to + 1 - moved + i] = state;
    }
    search->steps += to - from;
}

static uint32_t last_position(const struct search *search, uint32_t step)
{
    const uint32_t *both = &search->positions[2 * (size_t)txn_of(search, step)];
    return both[0] > both[1] ? both[0] : both[1];
}

/* Makes room in the order for the edge. If it would close a cycle, blames the decisions on that instead. */
static bool maybe_order(struct search *search, uint32_t first, uint32_t second)
{
    uint32_t start = 2 * txn_of(search, second);
    uint32_t limit = last_position(search, first);
    if (limit < search->positions[start]) {
        return true;
    }
    uint32_t end = explore(search, start, limit, txn_of(search, first));
    if (end == CHECK_TXN_NONE && !search->is_single) {
        shift(search, search->positions[start], limit);
    } else if (end != CHECK_TXN_NONE) {
        search->example.count = 0;
        push(&search->example, first);
        push(&search->example, second);
        for (uint32_t state = end; state != start; state = search->parents[state]) {
            if (search->edges[state] >= search->base) {
                uint32_t decision = search->edges[state] - search->base;
                blame(search, decision);
                push(&search->example, search->decisions[decision].first);
                push(&search->example, search->decisions[decision].second);
            }
        }
    }
    while (search->reached.count > 0) {
        search->parents[search->reached.all[--search->reached.count]] = CHECK_TXN_NONE;
    }
    return end == CHECK_TXN_NONE;
}

static void decide(struct search *search, uint32_t first, uint32_t second, bool is_forced)
{
    search->decisions = check_reserve(search->decisions, &search->decision_capacity,
                                      search->decision_count + 1, sizeof *search->decisions);
    search->decisions[search->decision_count++] = (struct decision){.first = first,
                                                                    .second = second,
                                                                    .is_forced = is_forced,
                                                                    .causes = search->causes.count};
    while (search->conflict.count > 0) {
        push(&search->causes, search->conflict.all[--search->conflict.count]);
    }
    check_graph_add(&search->lists->graph, txn_of(search, first), txn_of(search, second), CHECK_EDGE_WW,
                    first);
}

/* Takes back the last decision. A topological order stays one without an edge. */
static struct decision retract(struct search *search)
{
    struct check_graph *graph = &search->lists->graph;
    struct decision decision = search->decisions[--search->decision_count];
    struct numbers *conflict = &search->conflict;
    bool is_blamed = conflict->count > 0 && conflict->all[conflict->count - 1] == search->decision_count;
    conflict->count -= is_blamed;
    for (uint32_t i = decision.causes; i < search->causes.count && is_blamed; i++) {
        blame(search, search->causes.all[i]);
    }
    search->causes.count = decision.causes;
    graph->heads[txn_of(search, decision.first)] = graph->edges[--graph->edge_count].next;
    search->steps++;
    decision.is_forced |= !is_blamed; /* Reversing it would not help. */
    return decision;
}

/* Returns false if no order of the unread appends is possible. */
static bool separate(struct search *search, uint32_t first, uint32_t second)
{
    if (maybe_order(search, first, second)) {
        decide(search, first, second, false);
        return true;
    }
    while (!maybe_order(search, second, first)) {
        struct decision decision = {.is_forced = true};
        while (decision.is_forced) {
            if (search->conflict.count == 0) {
                return false;
            }
            decision = retract(search);
        }
        first = decision.first;
        second = decision.second;
    }
    decide(search, second, first, true);
    return true;
}

static int compare_writers(const void *a, const void *b)
{
    const struct writer *left = a;
    const struct writer *right = b;
    return left->position < right->position ? -1 : left->position > right->position;
}

enum progress { SETTLED, CHANGED, IMPOSSIBLE };

static enum progress separate_writers(struct search *search, struct writer *writers, uint32_t count,
                                      uint64_t limit)
{
    for (uint32_t i = 0; i < count; i++) {
        writers[i].position = search->positions[2 * (size_t)txn_of(search, writers[i].step)];
    }
    qsort(writers, count, sizeof *writers, compare_writers);
    search->steps += count;
    enum progress progress = SETTLED;
    for (uint32_t i = 1; i < count && (progress == SETTLED || search->steps <= limit); i++) {
        if (last_position(search, writers[i - 1].step) >
            search->positions[2 * (size_t)txn_of(search, writers[i].step)]) {
            if (!separate(search, writers[i - 1].step, writers[i].step)) {
                return IMPOSSIBLE;
            }
            progress = CHANGED;
        }
    }
    return progress;
}

static enum progress order_by_position(struct search *search, uint64_t limit)
{
    const struct check_lists *lists = search->lists;
    const struct check_txn_step *steps = lists->txns->steps;
    struct writer *writers = check_resize(NULL, lists->unread_count, sizeof *writers);
    for (uint32_t i = 0; i < lists->unread_count; i++) {
        writers[i].step = lists->unread[i];
    }
    enum progress progress = CHANGED;
    while (progress == CHANGED && search->steps <= limit) {
        progress = SETTLED;
        for (uint32_t from = 0, to = 0; from < lists->unread_count && progress != IMPOSSIBLE;) {
            while (to < lists->unread_count && steps[writers[to].step].key == steps[writers[from].step].key) {
                to++;
            }
            enum progress own = separate_writers(search, writers + from, to - from, limit);
            progress = own > progress ? own : progress;
            if (own == CHANGED && search->steps > limit) {
                break;
            }
            from = own == SETTLED ? to : from;
        }
    }
    free(writers);
    return progress;
}

/* Decision d is about pair d, so the search continues after a jump where that has left it. */
static enum progress order_all_pairs(struct search *search, uint64_t limit)
{
    const struct check_lists *lists = search->lists;
    const struct check_txn_step *steps = lists->txns->steps;
    struct numbers pairs = {0};
    search->is_single = true;
    memset(search->positions, 0, 2 * (size_t)lists->graph.node_count * sizeof *search->positions);
    enum progress progress = CHANGED;
    for (uint32_t first = 0, second = 0; progress == CHANGED && search->steps <= limit;) {
        if (2 * search->decision_count < pairs.count) {
            const uint32_t *pair = pairs.all + 2 * (size_t)search->decision_count;
            search->steps += STEPS_PER_EDGE; /* This bounds the memory. */
            progress = separate(search, pair[0], pair[1]) ? CHANGED : IMPOSSIBLE;
        } else if (++second < lists->unread_count &&
                   steps[lists->unread[second]].key == steps[lists->unread[first]].key) {
            push(&pairs, lists->unread[first]);
            push(&pairs, lists->unread[second]);
        } else {
            second = ++first;
            progress = first == lists->unread_count ? SETTLED : CHANGED;
        }
    }
    free(pairs.all);
    return progress;
}

static void retract_all(struct search *search)
{
    search->conflict.count = 0;
    while (search->decision_count > 0) {
        (void)retract(search);
    }
}

bool check_lists_order_unread(struct check_lists *lists)
{
    struct search search = {.lists = lists,
                            .view = {.graph = &lists->graph, .kinds = UINT32_MAX, .is_split = true},
                            .base = lists->graph.edge_count};
    uint32_t count = 2 * lists->graph.node_count;
    uint64_t limit = (uint64_t)STEPS_PER_EDGE * (search.base + count) + check_effort(lists->analysis);
    struct check_components components = check_components_find(&search.view);
    assert(!components.has_cycle || lists->level->shape == CHECK_SHAPE_SINGLE);
    search.positions = components.of;
    search.states = check_numbers_new(count, 0);
    search.parents = check_numbers_new(count, CHECK_FILL_NONE);
    search.edges = check_numbers_new(count, 0);
    for (uint32_t state = 0; state < count; state++) {
        search.positions[state] = count - 1 - components.of[state];
        search.states[search.positions[state]] = state;
    }
    enum progress progress = components.has_cycle ? IMPOSSIBLE : order_by_position(&search, limit);
    retract_all(&search);
    if (progress != SETTLED && lists->level->shape == CHECK_SHAPE_SINGLE) {
        progress = order_all_pairs(&search, search.steps + limit);
        retract_all(&search);
    }
    for (uint32_t i = 0; progress == IMPOSSIBLE && i < search.example.count; i += 2) {
        decide(&search, search.example.all[i], search.example.all[i + 1], false);
    }
    if (progress == CHANGED) {
        check_analysis_abstain(
            lists->analysis,
            "the search for an order of unread appends ran out; a higher --effort may decide it");
    }
    check_components_release(&components);
    free(search.states);
    free(search.parents);
    free(search.edges);
    free(search.reached.all);
    free(search.decisions);
    free(search.causes.all);
    free(search.conflict.all);
    free(search.example.all);
    return progress != IMPOSSIBLE;
}
