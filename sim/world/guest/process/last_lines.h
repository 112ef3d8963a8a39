/* What a process that has died wrote last on standard error. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_LAST_LINES_H
#define SIM_WORLD_GUEST_PROCESS_LAST_LINES_H

#include <stdint.h>

enum { GUEST_TAIL_BYTES = 16384, GUEST_LAST_LINES = 8 };

struct guest_last_lines {
    char text[GUEST_TAIL_BYTES + 1]; /* The end of the output. The others point into it. */
    const char *lines[GUEST_LAST_LINES];
    uint32_t count;
    const char *error; /* The one of them that names the failure; NULL if there is no line. */
};

/* Splits `text`, and sets the other fields. */
void guest_last_lines_select(struct guest_last_lines *all);

#endif
