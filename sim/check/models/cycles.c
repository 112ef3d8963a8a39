/* Finds the dependency cycles that an isolation level forbids, with a short example of each class.
 *
 * A cycle's class follows from its edges. Session and real-time edges add a suffix to the name.
 *
 *   G0             only ww
 *   G1c            ww and wr
 *   G-single       exactly one rw
 *   G-nonadjacent  several rw, but no two in a row
 *   G2-item        two rw in a row
 *
 * 1. Find the strongly connected components. If none is cyclic, the check ends here, in linear time.
 * 2. Copy the cyclic components into a smaller graph, and find the components of the level's view of it (graph.h).
 * 3. If cycles remain, search breadth-first inside the components, once for each class.
 *
 * Step 2 decides the verdict, and the effort limits only how many and how short the examples are. The exception is
 * a level that forbids G-single but permits G-nonadjacent: components cannot count rw edges, so step 3 decides,
 * and abstains if the effort runs out. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/graph.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { EFFORT_DEFAULT = 32000000, SEARCHES_MAX = 16, STEPS_PER_EDGE = 8 };

static const enum check_anomaly_kind classes[][CHECK_SHAPE_ANY + 1] = {
    {CHECK_ANOMALY_G0, CHECK_ANOMALY_G1C, CHECK_ANOMALY_G_SINGLE, CHECK_ANOMALY_G_NONADJACENT,
     CHECK_ANOMALY_G2_ITEM},
    {CHECK_ANOMALY_G0_PROCESS, CHECK_ANOMALY_G1C_PROCESS, CHECK_ANOMALY_G_SINGLE_PROCESS,
     CHECK_ANOMALY_G_NONADJACENT_PROCESS, CHECK_ANOMALY_G2_ITEM_PROCESS},
    {CHECK_ANOMALY_G0_REALTIME, CHECK_ANOMALY_G1C_REALTIME, CHECK_ANOMALY_G_SINGLE_REALTIME,
     CHECK_ANOMALY_G_NONADJACENT_REALTIME, CHECK_ANOMALY_G2_ITEM_REALTIME},
};

/* How the current search reached a state. */
struct visit {
    uint32_t search; /* The rest is valid if this is the current one. */
    uint32_t parent; /* The state of the transaction before it. */
    uint32_t edge;   /* The edge that left the parent. */
    uint32_t depth;
};

struct search {
    struct check_analysis *analysis;
    struct check_cycle *cycles;
    bool has_cycle;
    struct check_graph graph; /* Only the nodes that lie on a cycle. */
    uint32_t *slots;          /* The transaction of each node. */
    uint32_t *positions;      /* Of a node in the current walk. */
    struct visit *visits;
    uint32_t *queue;
    uint32_t *relays;
    struct check_link *walk;
    uint32_t number;
    uint64_t steps;

    enum check_cycle_shape shape;
    struct check_graph_view view;
    struct check_components components;
    struct check_components without_rw; /* Only for CHECK_SHAPE_SINGLE. */
    uint32_t start;
    uint32_t queue_count;
};

uint64_t check_effort(const struct check_analysis *analysis)
{
    return analysis->options->effort ? analysis->options->effort : EFFORT_DEFAULT;
}

static struct check_graph_view view_of(const struct check_graph *graph, enum check_cycle_shape shape,
                                       enum check_cycle_order order)
{
    uint32_t kinds = 1U << CHECK_EDGE_WW;
    kinds |= shape >= CHECK_SHAPE_G1C ? 1U << CHECK_EDGE_WR : 0;
    kinds |= shape >= CHECK_SHAPE_SINGLE ? 1U << CHECK_EDGE_RW : 0;
    kinds |= order >= CHECK_ORDER_PROCESS ? 1U << CHECK_EDGE_PROCESS : 0;
    kinds |= order >= CHECK_ORDER_REALTIME ? 1U << CHECK_EDGE_REALTIME : 0;
    return (struct check_graph_view){.graph = graph,
                                     .kinds = kinds,
                                     .is_split =
                                         shape == CHECK_SHAPE_SINGLE || shape == CHECK_SHAPE_NONADJACENT};
}

/* Two transactions may be ordered for several reasons. The class depends on the strongest. */
static void strengthen(struct search *search, struct check_link *link, uint32_t to)
{
    const struct check_txn *all = search->analysis->txns->all;
    if (link->kind == CHECK_EDGE_REALTIME &&
        all[search->slots[link->txn]].session == all[search->slots[to]].session) {
        link->kind = CHECK_EDGE_PROCESS;
    }
    for (uint32_t at = search->graph.heads[link->txn]; at != CHECK_TXN_NONE;
         at = search->graph.edges[at].next) {
        const struct check_edge *edge = &search->graph.edges[at];
        search->steps++;
        if (edge->to == to && edge->kind <= CHECK_EDGE_WR && edge->kind < link->kind) {
            link->kind = edge->kind;
            link->step = edge->step;
        }
    }
}

static enum check_anomaly_kind classify(const struct check_link *links, uint32_t count)
{
    uint32_t counts[CHECK_EDGE_NONE] = {0};
    bool is_adjacent = false;
    for (uint32_t i = 0; i < count; i++) {
        counts[links[i].kind]++;
        is_adjacent |= links[i].kind == CHECK_EDGE_RW && links[(i + 1) % count].kind == CHECK_EDGE_RW;
    }
    enum check_cycle_order order = counts[CHECK_EDGE_REALTIME] > 0  ? CHECK_ORDER_REALTIME
                                   : counts[CHECK_EDGE_PROCESS] > 0 ? CHECK_ORDER_PROCESS
                                                                    : CHECK_ORDER_NONE;
    return classes[order][is_adjacent                  ? CHECK_SHAPE_ANY
                          : counts[CHECK_EDGE_RW] > 1  ? CHECK_SHAPE_NONADJACENT
                          : counts[CHECK_EDGE_RW] == 1 ? CHECK_SHAPE_SINGLE
                          : counts[CHECK_EDGE_WR] > 0  ? CHECK_SHAPE_G1C
                                                       : CHECK_SHAPE_G0];
}

/* A walk in a split view may pass a transaction in both states. From the visit that rw reached to the other one
 * leads a cycle without adjacent rw edges. That visit is the later one only for the start, because elsewhere a
 * shortest walk would have left at the earlier one. */
static struct check_cycle simple_loop(struct search *search, uint32_t length)
{
    struct check_link *walk = search->walk;
    uint32_t first = length - 1;
    while (walk[first].txn != walk[0].txn) {
        first--;
    }
    for (uint32_t i = first; i < length; i++) {
        uint32_t before = search->positions[walk[i].txn];
        if (before >= first && before < i && walk[before].txn == walk[i].txn) {
            return (struct check_cycle){.links = walk + before, .count = i - before};
        }
        search->positions[walk[i].txn] = i;
    }
    return (struct check_cycle){.links = walk + first, .count = length - first};
}

static void keep_cycle(struct search *search)
{
    uint32_t length = search->visits[search->start].depth;
    uint32_t state = search->start;
    for (uint32_t i = length; i-- > 0;) {
        const struct check_edge *edge = &search->graph.edges[search->visits[state].edge];
        state = search->visits[state].parent;
        search->walk[i] = (struct check_link){.txn = state >> search->view.is_split,
                                              .kind = edge->kind,
                                              .step = edge->step};
    }
    assert(state == search->start);
    struct check_cycle loop = simple_loop(search, length);
    assert(loop.count >= 2);
    for (uint32_t i = 0; i < loop.count; i++) {
        strengthen(search, &loop.links[i], loop.links[(i + 1) % loop.count].txn);
    }
    struct check_cycle *best = &search->cycles[classify(loop.links, loop.count)];
    if (best->count == 0 || loop.count < best->count) {
        best->links = check_resize(best->links, loop.count, sizeof *best->links);
        best->count = loop.count;
        for (uint32_t i = 0; i < loop.count; i++) {
            best->links[i] = loop.links[i];
            best->links[i].txn = search->slots[loop.links[i].txn];
        }
    }
    search->has_cycle = true;
}

/* Marks a state, unless it has been visited or cannot lead back to the start. */
static bool maybe_mark(struct search *search, uint32_t state, const struct visit *visit)
{
    search->steps++;
    if (state == CHECK_TXN_NONE || search->visits[state].search == search->number ||
        search->components.of[state] != search->components.of[search->start] ||
        (search->without_rw.of &&
         search->without_rw.of[state / 2] < search->without_rw.of[search->start / 2])) {
        return false;
    }
    search->visits[state] = *visit;
    return true;
}

/* Queues the transactions that one edge leads to, directly or through relays. */
static void follow(struct search *search, const struct visit *visit)
{
    const struct check_graph *graph = &search->graph;
    uint32_t count = 0;
    uint32_t state = check_graph_follow(&search->view, visit->parent, &graph->edges[visit->edge]);
    if (maybe_mark(search, state, visit)) {
        search->relays[count++] = state;
    }
    while (count > 0 && search->visits[search->start].search != search->number) {
        state = search->relays[--count];
        uint32_t node = state >> search->view.is_split;
        if (node < graph->txn_count) {
            search->queue[search->queue_count++] = state;
            continue;
        }
        for (uint32_t at = graph->heads[node]; at != CHECK_TXN_NONE; at = graph->edges[at].next) {
            uint32_t to = check_graph_follow(&search->view, state, &graph->edges[at]);
            if (maybe_mark(search, to, visit)) {
                search->relays[count++] = to;
            }
        }
    }
}

/* The shortest cycle that leaves a node by the shape's characteristic edge, if it has at most `length_max`. */
static void search_from(struct search *search, uint32_t node, uint32_t length_max)
{
    enum check_edge_kind first = search->shape == CHECK_SHAPE_G0    ? CHECK_EDGE_WW
                                 : search->shape == CHECK_SHAPE_G1C ? CHECK_EDGE_WR
                                                                    : CHECK_EDGE_RW;
    search->number++;
    search->queue[0] = search->start = node << search->view.is_split;
    search->queue_count = 1;
    for (uint32_t head = 0; head < search->queue_count; head++) {
        uint32_t state = search->queue[head];
        struct visit visit = {.search = search->number,
                              .parent = state,
                              .edge = search->graph.heads[state >> search->view.is_split],
                              .depth = head == 0 ? 1 : search->visits[state].depth + 1};
        if (visit.depth > length_max) {
            return;
        }
        for (; visit.edge != CHECK_TXN_NONE; visit.edge = search->graph.edges[visit.edge].next) {
            enum check_edge_kind kind = search->graph.edges[visit.edge].kind;
            if (head == 0 ? kind == first : kind != CHECK_EDGE_RW || search->shape != CHECK_SHAPE_SINGLE) {
                follow(search, &visit);
            }
            if (search->visits[search->start].search == search->number) {
                keep_cycle(search);
                return;
            }
        }
    }
}

/* Except for CHECK_SHAPE_SINGLE, the first node with a characteristic edge inside its component yields a cycle,
 * and the nodes before it cost less than the linear part of the effort. Returns false if the effort ran out. */
static bool search_class(struct search *search, enum check_cycle_shape shape, enum check_cycle_order order)
{
    uint64_t effort = check_effort(search->analysis) / SEARCHES_MAX;
    uint64_t linear = (uint64_t)STEPS_PER_EDGE * search->graph.edge_count;
    const struct check_cycle *best = &search->cycles[classes[order][shape]];
    uint32_t length_min = shape == CHECK_SHAPE_NONADJACENT        ? 4
                          : shape == CHECK_SHAPE_ANY && order > 0 ? 3
                                                                  : 2;
    search->shape = shape;
    search->view = view_of(&search->graph, shape, order);
    search->components = check_components_find(&search->view);
    search->steps = 0;
    if (shape == CHECK_SHAPE_SINGLE && search->components.has_cycle) {
        struct check_graph_view view = view_of(&search->graph, CHECK_SHAPE_G1C, order);
        search->without_rw = check_components_find(&view);
    }
    bool is_complete = true;
    for (uint32_t node = 0; node < search->graph.txn_count && best->count != length_min && is_complete;
         node++) {
        if (search->components.is_cyclic[search->components.of[node << search->view.is_split]]) {
            is_complete = search->steps <= linear || search->steps - linear <= effort;
            if (is_complete) {
                search_from(search, node, best->count > 0 ? best->count - 1 : UINT32_MAX);
            }
        }
    }
    check_components_release(&search->components);
    check_components_release(&search->without_rw);
    return is_complete;
}

/* Copies the dependencies inside cyclic components, and adds the orders among their transactions. Relays for
 * order in `whole` begin at `order_relay`. */
static void extract(struct search *search, const struct check_graph *whole, uint32_t order_relay,
                    const struct check_components *components)
{
    uint32_t *nodes = check_numbers_new(order_relay, CHECK_FILL_NONE);
    search->slots = check_numbers_new(whole->txn_count, 0);
    for (uint32_t node = 0; node < order_relay; node++) {
        if (components->is_cyclic[components->of[node]]) {
            nodes[node] = check_graph_add_relay(&search->graph);
            if (node < whole->txn_count) {
                search->slots[search->graph.txn_count++] = node;
            }
        }
    }
    for (enum check_cycle_order order = search->analysis->options->level->order; order > 0; order--) {
        check_graph_add_order(&search->graph, search->analysis->txns, nodes, order);
    }
    /* Added last, so that they are followed first. */
    for (uint32_t node = 0; node < order_relay; node++) {
        for (uint32_t at = whole->heads[node]; at != CHECK_TXN_NONE; at = whole->edges[at].next) {
            const struct check_edge *edge = &whole->edges[at];
            if (edge->to < order_relay && components->of[edge->to] == components->of[node]) {
                check_graph_add(&search->graph, nodes[node], nodes[edge->to], edge->kind, edge->step);
            }
        }
    }
    free(nodes);
}

static void search_classes(struct search *search)
{
    const struct check_level *level = search->analysis->options->level;
    struct check_anomalies *result = search->analysis->result;
    size_t state_count = 2 * (size_t)search->graph.node_count + 1;
    search->visits =
        memset(check_resize(NULL, state_count, sizeof(struct visit)), 0, state_count * sizeof(struct visit));
    search->queue = check_resize(NULL, state_count, sizeof(uint32_t));
    search->relays = check_resize(NULL, state_count, sizeof(uint32_t));
    search->walk = check_resize(NULL, state_count, sizeof(struct check_link));
    search->positions = check_numbers_new(search->graph.txn_count, CHECK_FILL_NONE);
    for (enum check_cycle_order order = CHECK_ORDER_NONE; order <= level->order; order++) {
        for (enum check_cycle_shape shape = CHECK_SHAPE_G0; shape <= level->shape; shape++) {
            result->is_exhausted |= !search_class(search, shape, order);
        }
    }
    assert(search->has_cycle || level->shape == CHECK_SHAPE_SINGLE);
    if (!search->has_cycle && result->is_exhausted) {
        check_analysis_abstain(search->analysis,
                               "the search for G-single ran out; a higher --effort may decide it");
    }
    free(search->visits);
    free(search->queue);
    free(search->relays);
    free(search->walk);
    free(search->positions);
}

bool check_cycles_find(struct check_analysis *analysis, const struct check_graph *graph, uint32_t order_relay,
                       struct check_cycle cycles[CHECK_ANOMALY_COUNT])
{
    const struct check_level *level = analysis->options->level;
    struct search search = {.analysis = analysis, .cycles = cycles};
    struct check_graph_view view = view_of(graph, level->shape, level->order);
    view.is_split = false;
    struct check_components components = check_components_find(&view);
    if (components.has_cycle) {
        extract(&search, graph, order_relay, &components);
        check_components_release(&components);
        view = view_of(&search.graph, level->shape, level->order);
        components = check_components_find(&view);
        if (components.has_cycle) {
            search_classes(&search);
        }
        check_graph_release(&search.graph);
        free(search.slots);
    }
    check_components_release(&components);
    return search.has_cycle;
}
