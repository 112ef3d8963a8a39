/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/exhaustion.h"

#include <unistd.h>

_Noreturn void sim_out_of_memory(void)
{
    static const char message[] = "faultline: out of memory\n";
    (void)!write(STDERR_FILENO, message, sizeof message - 1);
    _exit(2);
}
