/* Sets of search configurations. Each is a row of words: a header, masks of pending operations, and use
 * counts of the operations with unknown outcomes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_CONFIGS_H
#define SIM_CHECK_HISTORIES_CONFIGS_H

#include <stdbool.h>
#include <stdint.h>

/* The layout shared by all rows of a set. */
struct check_shape {
    uint32_t fixed; /* Words compared for equality: the header and the masks. */
    uint32_t width; /* Including the use counts, two per word. */
};

/* Rows are in insertion order. */
struct check_configs {
    struct check_shape shape;
    uint64_t *rows;
    uint32_t count;
    uint32_t capacity;
    uint32_t *cells; /* Row number + 1; 0 if empty. */
    uint32_t cell_count;
};

void check_configs_release(struct check_configs *set);
/* Empties the set and gives it a new layout. */
void check_configs_reset(struct check_configs *set, struct check_shape shape);
/* Returns false if the set has this row, or an equal one with lower use counts. */
bool check_configs_add(struct check_configs *set, const uint64_t *row);
/* Valid until the next insertion. */
const uint64_t *check_configs_row(const struct check_configs *set, uint32_t place);

#endif
