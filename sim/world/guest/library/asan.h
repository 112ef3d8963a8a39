/* Supports cores built with AddressSanitizer, whose runtime the user preloads. Members keep their
 * deterministic heaps, which mark valid bytes through this interface. Without the runtime it does nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_ASAN_H
#define SIM_WORLD_GUEST_LIBRARY_ASAN_H

#include <stdbool.h>
#include <stddef.h>

bool guest_asan_is_loaded(void);
bool guest_asan_has_poison(void *address, size_t size);
void guest_asan_poison(const void *address, size_t size);
void guest_asan_unpoison(const void *address, size_t size);
/* The runtime is about to report an error. It holds a lock, so the step cannot be aborted yet. */
void guest_asan_on_error(void);
/* Aborts the current step if it has caused a report. */
void guest_asan_raise(void);

#endif
