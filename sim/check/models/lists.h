/* The list-append checker's state. It follows Adya's thesis and Kingsbury and Alvaro's "Elle": because appended
 * values are unique, a read of a list reveals the order of the versions before it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_LISTS_H
#define SIM_CHECK_MODELS_LISTS_H

#include "sim/check/models/graph.h"

/* Values of `places` that are not positions. */
#define CHECK_PLACE_UNSEEN UINT32_MAX
#define CHECK_PLACE_STRAY                                                                                    \
    (UINT32_MAX - 1) /* Of a read that contradicts the order, or an append only it saw. */

struct check_lists {
    struct check_analysis *analysis;
    const struct check_txns *txns;
    const struct check_level *level;
    /* By transaction: it was acknowledged, or, unless the level permits dirty reads, its append was read. */
    bool *is_committed;
    /* The version order of key k: order_counts[k] committed appends, from order[write_starts[k]] on. */
    uint32_t *order;
    uint32_t *order_counts;
    /* By step. Of an append: its position in the order. Of a read: how many of the order it saw, not counting its
     * own transaction's appends. */
    uint32_t *places;
    uint32_t
        *observers; /* By step of an append: a transaction whose read shows its place, or CHECK_TXN_NONE. */
    bool *is_intermediate; /* By step: its transaction appends to the key again. */
    /* An append that nobody read, for each committed writer of a key that has several; grouped by key. */
    uint32_t *unread;
    uint32_t unread_count;
    uint32_t unread_capacity;
    struct check_graph graph;
};

/* Fills in all but the graph, and reports the anomalies that need none. */
void check_lists_find_versions(struct check_lists *lists);
/* For levels that forbid G-single but permit some cycles, if the graph has no forbidden cycle. Returns false if every order of the unread appends
 * closes one; the graph then has the further edges of an example. Abstains if the effort runs out. */
bool check_lists_order_unread(struct check_lists *lists);

#endif
