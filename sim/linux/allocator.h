/* The simulator's memory, for the containers of core/base. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_ALLOCATOR_H
#define SIM_LINUX_ALLOCATOR_H

#include "core/base/alloc.h"

extern const struct base_allocator linux_allocator;

#endif
