/* The injection point `print TEXT`: the system call that is about to complete a line of a program's output.
 * The point has the verb SIM_VERB_SYSCALL, this name in place of the call's, and the line in place of a path. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_PRINT_POINT_H
#define SIM_WORLD_PROGRAMS_PRINT_POINT_H

#include <stdbool.h>
#include <string.h>

#define SIM_PRINT_CALL "print"

static inline bool sim_is_print_call(const char *name)
{
    return name && strcmp(name, SIM_PRINT_CALL) == 0;
}

#endif
