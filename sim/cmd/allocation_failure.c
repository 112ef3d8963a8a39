/* All allocations of the program and its libraries go through mimalloc, so its error hook is the one
 * place that reports their failure. Sanitizers have their own allocator and report it themselves. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/exhaustion.h"

#include <errno.h>
#include <mimalloc.h>

static void on_error(int error, void *context)
{
    (void)context;
    if (error == ENOMEM) {
        sim_out_of_memory();
    }
}

__attribute__((constructor)) static void register_hook(void)
{
    mi_register_error(on_error, NULL);
}
