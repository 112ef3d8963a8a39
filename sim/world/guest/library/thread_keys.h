/* POSIX thread-specific data, per incarnation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_THREAD_KEYS_H
#define SIM_WORLD_GUEST_LIBRARY_THREAD_KEYS_H

#include <stdbool.h>
#include <stdint.h>

/* Returns false if the incarnation has no keys left. */
bool guest_thread_key_create(uint32_t number, unsigned *key);
void guest_thread_key_delete(uint32_t number, unsigned key);
/* Returns the location of the key's value, or NULL for an invalid key. */
const void **guest_thread_key_value(uint32_t number, unsigned key);
void guest_thread_keys_drop(uint32_t number);

#endif
