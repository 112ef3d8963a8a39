/* Consistency levels under Elle's names, and what each forbids. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_LEVELS_H
#define SIM_CHECK_MODELS_LEVELS_H

#include <stdbool.h>
#include <stdint.h>

/* Each includes the ones before it. */
enum check_cycle_shape {
    CHECK_SHAPE_G0,
    CHECK_SHAPE_G1C, /* From here on, aborted and intermediate reads are forbidden too. */
    CHECK_SHAPE_SINGLE,
    CHECK_SHAPE_NONADJACENT,
    CHECK_SHAPE_ANY,
};

enum check_cycle_order { CHECK_ORDER_NONE, CHECK_ORDER_PROCESS, CHECK_ORDER_REALTIME };

struct check_level {
    const char *name;
    enum check_cycle_shape shape; /* The widest class of forbidden cycles. */
    enum check_cycle_order order;
    bool has_atomic_view;      /* After reading from a transaction, one sees all its appends. */
    bool has_repeatable_reads; /* Also before; and a key does not change between two reads. */
    bool has_atomic_updates;   /* No lost update. */
    const char *checked_as;    /* If the level has rules that are not checked: the weaker level that is. */
};

/* NULL for an unknown name. Case is ignored, and a space or underscore may stand for a hyphen. */
const struct check_level *check_level_find(const char *name);
/* For listing them; NULL after the last. */
const struct check_level *check_level_at(uint32_t slot);

#endif
