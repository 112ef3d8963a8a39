/* Stack traces as text: collected from threads or from a runtime's dump, and printed with equal ones merged. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_STACK_LIST_H
#define SIM_SERVERS_DEBUG_STACK_LIST_H

#include "sim/servers/server/machine/arguments.h"

#include <stdio.h>

struct debug_stack {
    char label[96];                    /* 17, or 101 "main" */
    char state[64];                    /* "select", "in futex" */
    struct server_arguments functions; /* The innermost first. */
    struct server_arguments places;    /* One for each; may be "". */
    uint32_t entry;                    /* The frames before this one are inside the C library. */
};

/* Zeros are empty. */
struct debug_stack_list {
    struct debug_stack *items;
    uint32_t count, capacity;
    bool is_in_stack; /* While parsing. */
};

/* Valid until the next call. */
struct debug_stack *debug_stack_add(struct debug_stack_list *list);
/* These take the next line of what Go prints at a fatal signal, or of a HotSpot thread dump. They skip what
 * they do not know. */
void debug_stack_parse_go(struct debug_stack_list *list, const char *line);
void debug_stack_parse_java(struct debug_stack_list *list, const char *line);
/* `noun` is such as "thread". */
void debug_stack_list_print(const struct debug_stack_list *list, const char *noun, FILE *out);
/* At most so many lines, one for each distinct stack. Those that run or wait for a lock come first. */
void debug_stack_list_summarize(const struct debug_stack_list *list, const char *noun, uint32_t line_count,
                                FILE *out);
void debug_stack_list_release(struct debug_stack_list *list);

#endif
