/* The values of a user's snapshot, which messages and traces must not show.
 *
 * A value is recognised by its first bytes, so a shortened or corrupted copy is hidden too. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_PRIVATE_VALUES_H
#define SIM_BASE_PRIVATE_VALUES_H

#include "core/base/bytes.h"

#define SIM_PRIVATE_TEXT "<private>"

/* Zero-initialise, and free `hashes`. */
struct sim_private_values {
    uint64_t *hashes;
    uint32_t count;
    uint32_t capacity;
};

void sim_private_values_add(struct sim_private_values *values, struct base_bytes value);
/* Call after the last addition. */
void sim_private_values_sort(struct sim_private_values *values);

/* Chooses those of the run that this process is about to make. Borrowed; NULL for none. */
void sim_private_values_use(const struct sim_private_values *values);
const struct sim_private_values *sim_private_values_in_use(void);
bool sim_value_is_private(struct base_bytes value);
/* The value, or SIM_PRIVATE_TEXT. */
struct base_bytes sim_value_shown(struct base_bytes value);

#endif
