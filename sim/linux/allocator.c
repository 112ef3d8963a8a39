/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/allocator.h"

#include "sim/base/memory.h"

const struct base_allocator linux_allocator = {.resize = sim_allocator_resize};
