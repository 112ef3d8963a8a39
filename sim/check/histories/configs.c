/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/configs.h"

#include "sim/check/table.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

static uint32_t home(const struct check_configs *set, const uint64_t *row)
{
    uint64_t hash = 0;
    for (uint32_t word = 0; word < set->shape.fixed; word++) {
        hash = (hash ^ row[word]) * UINT64_C(0x9e3779b97f4a7c15);
        hash ^= hash >> 32;
    }
    return (uint32_t)hash & (set->cell_count - 1);
}

const uint64_t *check_configs_row(const struct check_configs *set, uint32_t place)
{
    assert(place < set->count);
    return set->rows + (size_t)place * set->shape.width;
}

void check_configs_release(struct check_configs *set)
{
    free(set->rows);
    free(set->cells);
    *set = (struct check_configs){0};
}

void check_configs_reset(struct check_configs *set, struct check_shape shape)
{
    for (uint32_t place = 0; place < set->count && set->count < set->cell_count / 8; place++) {
        uint32_t at = home(set, check_configs_row(set, place));
        while (set->cells[at] != 0) {
            set->cells[at] = 0; /* Clear the whole probe sequence. */
            at = (at + 1) & (set->cell_count - 1);
        }
    }
    if (set->cell_count > 0 && set->count >= set->cell_count / 8) {
        memset(set->cells, 0, set->cell_count * sizeof set->cells[0]);
    }
    set->count = 0;
    if (set->shape.width != shape.width) {
        free(set->rows);
        set->rows = check_resize(NULL, (size_t)set->capacity * shape.width + 1, sizeof set->rows[0]);
    }
    set->shape = shape;
}

static void grow(struct check_configs *set)
{
    set->capacity = set->capacity ? set->capacity * 2 : 64;
    set->rows = check_resize(set->rows, (size_t)set->capacity * set->shape.width, sizeof set->rows[0]);
    set->cell_count = set->capacity * 2;
    set->cells = check_resize(set->cells, set->cell_count, sizeof set->cells[0]);
    memset(set->cells, 0, set->cell_count * sizeof set->cells[0]);
    for (uint32_t place = 0; place < set->count; place++) {
        uint32_t at = home(set, check_configs_row(set, place));
        while (set->cells[at] != 0) {
            at = (at + 1) & (set->cell_count - 1);
        }
        set->cells[at] = place + 1;
    }
}

/* Whether a permits every continuation that b does. */
static bool covers(struct check_shape shape, const uint64_t *a, const uint64_t *b)
{
    if (memcmp(a, b, shape.fixed * sizeof *a) != 0) {
        return false;
    }
    for (uint32_t word = shape.fixed; word < shape.width; word++) {
        if ((uint32_t)a[word] > (uint32_t)b[word] || a[word] >> 32 > b[word] >> 32) {
            return false;
        }
    }
    return true;
}

bool check_configs_add(struct check_configs *set, const uint64_t *row)
{
    if (set->count == set->capacity) {
        grow(set);
    }
    uint32_t at = home(set, row);
    for (; set->cells[at] != 0; at = (at + 1) & (set->cell_count - 1)) {
        if (covers(set->shape, check_configs_row(set, set->cells[at] - 1), row)) {
            return false;
        }
    }
    memcpy(set->rows + (size_t)set->count * set->shape.width, row, set->shape.width * sizeof *row);
    set->cells[at] = ++set->count;
    return true;
}
