/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/trace/trail.h"

#include <stdarg.h>
#include <stdio.h>

void sim_trail_state(struct sim_trail *trail, uint32_t member, uint64_t time_ns, uint64_t event,
                     const char *format, ...)
{
    if (trail->statement_count == SIM_TRAIL_STATEMENTS_MAX) {
        return;
    }

    struct sim_statement *statement = &trail->statements[trail->statement_count++];
    *statement = (struct sim_statement){.time_ns = time_ns, .event = event, .member = member};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(statement->text, sizeof statement->text, format, arguments);
    va_end(arguments);
}
