/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/order.h"

#include <stdlib.h>

void check_order_release(struct check_order *order)
{
    free(order->instants);
    *order = (struct check_order){0};
}

void check_order_add(struct check_order *order, struct check_moment time, uint32_t call, bool is_return)
{
    order->instants =
        check_reserve(order->instants, &order->capacity, order->count + 1, sizeof order->instants[0]);
    order->instants[order->count++] = (struct check_instant){time, call, is_return};
}

static int compare(const void *a, const void *b)
{
    const struct check_instant *left = a;
    const struct check_instant *right = b;
    int order = check_moment_compare(left->time, right->time);
    if (order == 0 && left->is_return != right->is_return) {
        return left->is_return ? 1 : -1;
    }
    return order != 0 ? order : left->call < right->call ? -1 : left->call > right->call;
}

void check_order_sort(struct check_order *order)
{
    if (order->count > 0) {
        qsort(order->instants, order->count, sizeof order->instants[0], compare);
    }
}

uint32_t check_order_settle(struct check_order *order, struct check_recording *recording,
                            struct check_revisions *revised)
{
    check_order_sort(order);
    for (uint32_t place = 0; place < order->count; place++) {
        const struct check_instant *instant = &order->instants[place];
        uint32_t *invoked = revised->count > 0 ? &revised->calls[instant->call].invoked
                                               : &recording->operations[instant->call].invoked;
        uint32_t *returned = revised->count > 0 ? &revised->calls[instant->call].returned
                                                : &recording->operations[instant->call].returned;
        *(instant->is_return ? returned : invoked) = place;
    }
    return order->count;
}
