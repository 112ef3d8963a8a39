/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/private_values.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"

#include <stdlib.h>

enum { HEAD_BYTES = 14 }; /* What the checkers keep of a value. */

static const struct sim_private_values *current;

static uint64_t hash_head(struct base_bytes value)
{
    value.size = value.size < HEAD_BYTES ? value.size : HEAD_BYTES;
    return base_hash_bytes(0, value);
}

static int compare_hashes(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(uint64_t));
}

void sim_private_values_add(struct sim_private_values *values, struct base_bytes value)
{
    values->hashes = sim_grow(values->hashes, &values->capacity, values->count + 1, sizeof *values->hashes);
    values->hashes[values->count++] = hash_head(value);
}

void sim_private_values_sort(struct sim_private_values *values)
{
    if (values->count > 0) {
        qsort(values->hashes, values->count, sizeof *values->hashes, compare_hashes);
    }
}

void sim_private_values_use(const struct sim_private_values *values)
{
    current = values;
}

const struct sim_private_values *sim_private_values_in_use(void)
{
    return current;
}

bool sim_value_is_private(struct base_bytes value)
{
    if (!current || current->count == 0 || value.size == 0) {
        return false;
    }
    uint64_t hash = hash_head(value);
    return bsearch(&hash, current->hashes, current->count, sizeof hash, compare_hashes) != NULL;
}

struct base_bytes sim_value_shown(struct base_bytes value)
{
    return sim_value_is_private(value) ? base_bytes_of(SIM_PRIVATE_TEXT) : value;
}
