/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/allocator.h"

#include "sim/base/memory.h"

#include <stdlib.h>

static void *resize(void *context, void *block, size_t old_size, size_t size)
{
    (void)context;
    (void)old_size;
    if (size == 0) {
        free(block);
        return NULL;
    }
    return sim_resize(block, size);
}

const struct base_allocator linux_allocator = {.resize = resize};
