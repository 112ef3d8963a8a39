/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/library/thread_keys.h"

#include "sim/world/guest/library/memory.h"
#include "sim/world/guest/load.h"

#include <stdlib.h>
#include <string.h>

/* Lower keys are the C library's: a core's constructors run at load time, outside any step. */
enum { FIRST_KEY = 1024, KEYS = 2048 };

struct table {
    const void *values[KEYS];
    bool is_used[KEYS];
};

static struct table *tables[GUEST_MACHINES + 1]; /* In the members' heaps. */

static struct table *table_of(uint32_t number)
{
    if (!tables[number]) {
        struct table *table = guest_memory_take(number, sizeof *table, 1);
        if (!table) {
            abort();
        }
        tables[number] = memset(table, 0, sizeof *table);
    }
    return tables[number];
}

bool guest_thread_key_create(uint32_t number, unsigned *key)
{
    struct table *table = table_of(number);
    for (unsigned candidate = FIRST_KEY; candidate < KEYS; candidate++) {
        if (!table->is_used[candidate]) {
            table->is_used[candidate] = true;
            table->values[candidate] = NULL;
            *key = candidate;
            return true;
        }
    }
    return false;
}

void guest_thread_key_delete(uint32_t number, unsigned key)
{
    if (key < KEYS) {
        table_of(number)->is_used[key] = false;
    }
}

const void **guest_thread_key_value(uint32_t number, unsigned key)
{
    return key < KEYS ? &table_of(number)->values[key] : NULL;
}

void guest_thread_keys_drop(uint32_t number)
{
    tables[number] = NULL;
}
