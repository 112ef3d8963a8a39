/* The values that Faultline writes.
 *
 * A failure's report searches messages and files for a value, so none may be part of another. Seven digits also suit a
 * driver that takes only integers, or only a few bytes. A shrunk scenario has its fuzzer's values as literals, and still
 * makes audits and loads, so each kind of writer has a range of its own. A range repeats after a million values. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_VALUES_H
#define SIM_WORLD_CLIENT_VALUES_H

#include "core/base/bytes.h"

#include <stdint.h>

struct sim_world;

enum { SIM_VALUE_DIGITS = 7, SIM_VALUE_TEXT_MAX = 20 };
enum sim_value_range {
    SIM_VALUES_OF_SCRIPT,
    SIM_VALUES_OF_BUILT_IN_CALLS,
    SIM_VALUES_OF_LOADS,
    SIM_VALUE_RANGE_COUNT
};

uint32_t sim_unique_value(struct sim_world *world, enum sim_value_range range);

/* Returns `text`, with the value of a write in the final checks. The value has six digits, so that the seeds of earlier
 * releases keep their timing. */
struct base_bytes sim_final_value(struct sim_world *world, char text[SIM_VALUE_TEXT_MAX]);

/* Returns `text`, with the end of a key or value for a driver's first boot. The shape of a reply must keep neither a
 * value's digits nor its length, so these words have only letters, and differ in length. None is a prefix of another. */
const char *sim_unique_word(struct sim_world *world, char text[SIM_VALUE_TEXT_MAX]);

/* Returns `out`, with the value of a key of `data`: letters that depend only on the key's number, so that a file can be
 * built without a run. `size` is a multiple of 8. */
struct base_bytes sim_data_value(uint32_t number, uint8_t *out, size_t size);

#endif
