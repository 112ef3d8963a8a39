/* The dependency graph of a history, its components, and the search for its shortest cycles. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_GRAPH_H
#define SIM_CHECK_MODELS_GRAPH_H

#include "sim/check/models/inside.h"

struct check_edge {
    uint32_t to;
    uint32_t next; /* The next edge from the same node. */
    uint32_t step; /* The evidence: the earlier append of a ww, or the read of a wr or rw. */
    enum check_edge_kind kind;
};

/* The first `txn_count` nodes are transactions. The others are relays, which represent a quadratic number of
 * edges by a linear one: a path through relays is one edge, of the kind with which it began. Edges from a relay
 * have the kind CHECK_EDGE_NONE. No such path returns to its own transaction. */
struct check_graph {
    uint32_t txn_count;
    uint32_t node_count;
    uint32_t edge_count;
    uint32_t node_capacity;
    uint32_t edge_capacity;
    uint32_t *heads; /* The first edge of each node. */
    struct check_edge *edges;
};

void check_graph_init(struct check_graph *graph, uint32_t txn_count);
void check_graph_release(struct check_graph *graph);
uint32_t check_graph_add_relay(struct check_graph *graph);
void check_graph_add(struct check_graph *graph, uint32_t from, uint32_t to, enum check_edge_kind kind,
                     uint32_t step);
/* Adds session or real-time order. `nodes` has the node of each transaction, or CHECK_TXN_NONE. */
void check_graph_add_order(struct check_graph *graph, const struct check_txns *txns, const uint32_t *nodes,
                           enum check_cycle_order order);

/* A view of the graph with some kinds of edges. A split view has two states for each node: 2n, and 2n + 1 for
 * "reached by rw", which no rw leaves. Its cycles are those without adjacent rw edges, which snapshot isolation
 * forbids (Cerone and Gotsman, "Analysing Snapshot Isolation"). Otherwise states are nodes. */
struct check_graph_view {
    const struct check_graph *graph;
    uint32_t kinds; /* A bit for each. */
    bool is_split;
};

/* The state that an edge leads to, or CHECK_TXN_NONE if the view lacks it. */
static inline uint32_t check_graph_follow(const struct check_graph_view *view, uint32_t state,
                                          const struct check_edge *edge)
{
    if (edge->kind == CHECK_EDGE_NONE) {
        return view->is_split ? 2 * edge->to + (state & 1) : edge->to;
    }
    if (!(view->kinds >> edge->kind & 1) || (view->is_split && (state & 1) && edge->kind == CHECK_EDGE_RW)) {
        return CHECK_TXN_NONE;
    }
    return view->is_split ? 2 * edge->to + (edge->kind == CHECK_EDGE_RW) : edge->to;
}

struct check_components {
    uint32_t *of;    /* By state. Edges never lead to a higher number. */
    bool *is_cyclic; /* By component. */
    bool has_cycle;
};

/* The strongly connected components, in linear time. */
struct check_components check_components_find(const struct check_graph_view *view);
void check_components_release(struct check_components *components);

/* cycles.c */

struct check_link {
    uint32_t txn;
    enum check_edge_kind kind; /* Of the edge to the next link. */
    uint32_t step;
};

struct check_cycle {
    struct check_link *links; /* Owned. */
    uint32_t count;
};

/* The steps that searching may take beyond a linear number. */
uint64_t check_effort(const struct check_analysis *analysis);
/* Finds the shortest cycle that it can of each class that the level forbids, and returns whether there is any.
 * Transactions are numbered by slot, and the relays of the level's order begin at `order_relay`. If a forbidden
 * cycle exists, one is found whatever the effort, except for CHECK_SHAPE_SINGLE, where the search may abstain. */
bool check_cycles_find(struct check_analysis *analysis, const struct check_graph *graph, uint32_t order_relay,
                       struct check_cycle cycles[CHECK_ANOMALY_COUNT]);

#endif
