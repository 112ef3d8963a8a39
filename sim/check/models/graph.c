/* Adjacency lists, the edges for session and real-time order, and strongly connected components.
 *
 * If A and B were acknowledged before C and D began, each of the first two precedes each of the others. Relays
 * keep the number of such edges linear. Here, E began after C was acknowledged:
 *
 *   A --+         +--> D
 *       +--> r1 --+--> C --> r2 --> E
 *   B --+         +----------^
 *
 * An acknowledgement joins the latest relay only while no edge leaves that relay. Otherwise it would be ordered
 * before a transaction that had already begun. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/graph.h"

#include <assert.h>
#include <stdlib.h>

void check_graph_init(struct check_graph *graph, uint32_t txn_count)
{
    *graph = (struct check_graph){.txn_count = txn_count};
    while (graph->node_count < txn_count) {
        (void)check_graph_add_relay(graph);
    }
}

void check_graph_release(struct check_graph *graph)
{
    free(graph->heads);
    free(graph->edges);
    *graph = (struct check_graph){0};
}

uint32_t check_graph_add_relay(struct check_graph *graph)
{
    graph->heads =
        check_reserve(graph->heads, &graph->node_capacity, graph->node_count + 1, sizeof(uint32_t));
    graph->heads[graph->node_count] = CHECK_TXN_NONE;
    return graph->node_count++;
}

void check_graph_add(struct check_graph *graph, uint32_t from, uint32_t to, enum check_edge_kind kind,
                     uint32_t step)
{
    assert(from != to);
    assert((from >= graph->txn_count) == (kind == CHECK_EDGE_NONE));
    graph->edges =
        check_reserve(graph->edges, &graph->edge_capacity, graph->edge_count + 1, sizeof *graph->edges);
    graph->edges[graph->edge_count] =
        (struct check_edge){.to = to, .next = graph->heads[from], .step = step, .kind = kind};
    graph->heads[from] = graph->edge_count++;
}

/* A chain of relays, one for each session or one for all, stands for moments: an acknowledgement leads into the
 * chain, and the chain leads to later invocations. No edge leaves a transaction of unknown outcome, because it
 * may commit at any later time. */
void check_graph_add_order(struct check_graph *graph, const struct check_txns *txns, const uint32_t *nodes,
                           enum check_cycle_order order)
{
    assert(order != CHECK_ORDER_NONE);
    bool is_process = order == CHECK_ORDER_PROCESS;
    uint32_t *moments = check_numbers_new(is_process ? txns->session_count : 1, CHECK_FILL_NONE);
    for (uint32_t event = 0; event < txns->event_count; event++) {
        const struct check_txn *txn = &txns->all[txns->events[event]];
        uint32_t node = nodes[txns->events[event]];
        uint32_t *moment = &moments[is_process ? txn->session : 0];
        if (node == CHECK_TXN_NONE) {
            continue;
        }
        if (txn->invoked == event && *moment != CHECK_TXN_NONE) {
            check_graph_add(graph, *moment, node, CHECK_EDGE_NONE, CHECK_TXN_NONE);
        } else if (txn->completed == event && txn->outcome == CHECK_TXN_OK) {
            if (*moment == CHECK_TXN_NONE || graph->heads[*moment] != CHECK_TXN_NONE) {
                uint32_t next = check_graph_add_relay(graph);
                if (*moment != CHECK_TXN_NONE) {
                    check_graph_add(graph, *moment, next, CHECK_EDGE_NONE, CHECK_TXN_NONE);
                }
                *moment = next;
            }
            check_graph_add(graph, node, *moment, is_process ? CHECK_EDGE_PROCESS : CHECK_EDGE_REALTIME,
                            CHECK_TXN_NONE);
        }
    }
    free(moments);
}

struct frame {
    uint32_t state;
    uint32_t edge;  /* The next to follow. */
    uint32_t index; /* The state's position in `open`, from 1. */
};

/* Tarjan's algorithm, without recursion. */
struct tarjan {
    const struct check_graph_view *view;
    struct check_components components;
    uint32_t component_count;
    uint32_t *lows; /* 0: not visited. */
    uint32_t *open;
    uint32_t open_count;
    struct frame *frames;
    uint32_t depth;
};

static void enter(struct tarjan *tarjan, uint32_t state)
{
    tarjan->open[tarjan->open_count++] = state;
    tarjan->lows[state] = tarjan->open_count;
    tarjan->frames[tarjan->depth++] =
        (struct frame){.state = state,
                       .edge = tarjan->view->graph->heads[state >> tarjan->view->is_split],
                       .index = tarjan->open_count};
}

static void leave(struct tarjan *tarjan)
{
    const struct frame *frame = &tarjan->frames[--tarjan->depth];
    uint32_t low = tarjan->lows[frame->state];
    if (low < frame->index) {
        uint32_t *parent = &tarjan->lows[frame[-1].state];
        *parent = low < *parent ? low : *parent;
        return;
    }
    bool is_cyclic = tarjan->open_count > frame->index;
    while (tarjan->open_count >= frame->index) {
        uint32_t state = tarjan->open[--tarjan->open_count];
        tarjan->components.of[state] = tarjan->component_count;
        tarjan->lows[state] = CHECK_TXN_NONE;
    }
    tarjan->components.is_cyclic[tarjan->component_count++] = is_cyclic;
    tarjan->components.has_cycle |= is_cyclic;
}

static void visit(struct tarjan *tarjan, uint32_t root)
{
    if (tarjan->lows[root] == 0) {
        enter(tarjan, root);
    }
    while (tarjan->depth > 0) {
        struct frame *frame = &tarjan->frames[tarjan->depth - 1];
        if (frame->edge == CHECK_TXN_NONE) {
            leave(tarjan);
            continue;
        }
        const struct check_edge *edge = &tarjan->view->graph->edges[frame->edge];
        uint32_t to = check_graph_follow(tarjan->view, frame->state, edge);
        frame->edge = edge->next;
        if (to != CHECK_TXN_NONE && tarjan->lows[to] == 0) {
            enter(tarjan, to);
        } else if (to != CHECK_TXN_NONE && tarjan->lows[to] < tarjan->lows[frame->state]) {
            tarjan->lows[frame->state] = tarjan->lows[to];
        }
    }
}

struct check_components check_components_find(const struct check_graph_view *view)
{
    uint32_t count = view->graph->node_count << view->is_split;
    uint32_t txn_states = view->graph->txn_count << view->is_split;
    struct tarjan tarjan = {.view = view,
                            .components = {.of = check_numbers_new(count, 0),
                                           .is_cyclic = check_resize(NULL, (size_t)count + 1, sizeof(bool))},
                            .lows = check_numbers_new(count, 0),
                            .open = check_resize(NULL, (size_t)count + 1, sizeof(uint32_t)),
                            .frames = check_resize(NULL, (size_t)count + 1, sizeof(struct frame))};
    /* Starting with the latest transaction keeps the stack short, and the numbers close to reverse time order. */
    for (uint32_t state = txn_states; state-- > 0;) {
        visit(&tarjan, state);
    }
    for (uint32_t state = txn_states; state < count; state++) {
        visit(&tarjan, state);
    }
    free(tarjan.lows);
    free(tarjan.open);
    free(tarjan.frames);
    return tarjan.components;
}

void check_components_release(struct check_components *components)
{
    free(components->of);
    free(components->is_cyclic);
    *components = (struct check_components){0};
}
