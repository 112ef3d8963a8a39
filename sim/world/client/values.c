/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/values.h"

#include "core/base/hash.h"
#include "sim/world/inside.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

enum { RANGE_SIZE = 1000000, FINAL_START = 957000, FINAL_SIZE = 40000, WORD_LENGTHS = 7 };

uint32_t sim_unique_value(struct sim_world *world, enum sim_value_range range)
{
    static const uint32_t starts[SIM_VALUE_RANGE_COUNT] = {[SIM_VALUES_OF_SCRIPT] = 6310000,
                                                           [SIM_VALUES_OF_BUILT_IN_CALLS] = 8420000,
                                                           [SIM_VALUES_OF_LOADS] = 4730000};
    static_assert(sizeof world->value_counts == sizeof starts, "each range has a count");
    return starts[range] + ++world->value_counts[range] % RANGE_SIZE;
}

struct base_bytes sim_final_value(struct sim_world *world, char text[SIM_VALUE_TEXT_MAX])
{
    uint32_t count = ++world->value_counts[SIM_VALUES_OF_BUILT_IN_CALLS];
    (void)snprintf(text, SIM_VALUE_TEXT_MAX, "%" PRIu32, FINAL_START + count % FINAL_SIZE);
    return base_bytes_of(text);
}

const char *sim_unique_word(struct sim_world *world, char text[SIM_VALUE_TEXT_MAX])
{
    uint32_t count = ++world->value_counts[SIM_VALUES_OF_BUILT_IN_CALLS];
    (void)snprintf(text, SIM_VALUE_TEXT_MAX, "%" PRIu32 "%.*sz", count, (int)(count % WORD_LENGTHS),
                   "xxxxxx");
    for (char *digit = text; *digit <= '9'; digit++) {
        *digit = (char)(*digit - '0' + 'a');
    }
    return text;
}

struct base_bytes sim_data_value(uint32_t number, uint8_t *out, size_t size)
{
    const uint64_t each_byte = UINT64_C(0x0101010101010101);
    assert(size % 8 == 0);
    uint64_t seed = base_hash_u64(1, number);
    for (size_t at = 0; at < size; at += 8) {
        base_store_u64(out + at, (base_hash_u64(seed, at) & 0x0f * each_byte) + 'a' * each_byte);
    }
    return (struct base_bytes){out, size};
}
