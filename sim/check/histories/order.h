/* Orders events by timestamp, for histories whose line order is meaningless. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_ORDER_H
#define SIM_CHECK_HISTORIES_ORDER_H

#include "sim/check/histories/linear.h"
#include "sim/check/histories/moment.h"
#include "sim/check/histories/revisions.h"

/* An invocation or a completion. */
struct check_instant {
    struct check_moment time;
    uint32_t call;
    bool is_return;
};

struct check_order {
    struct check_instant *instants;
    uint32_t count;
    uint32_t capacity;
};

void check_order_release(struct check_order *order);
void check_order_add(struct check_order *order, struct check_moment time, uint32_t call, bool is_return);
/* Sorts by time. At equal times invocations come first, so such operations count as concurrent. */
void check_order_sort(struct check_order *order);
/* Sorts, assigns event positions to the operations of whichever history is not empty, and returns their
 * number. */
uint32_t check_order_settle(struct check_order *order, struct check_recording *recording,
                            struct check_revisions *revised);

#endif
