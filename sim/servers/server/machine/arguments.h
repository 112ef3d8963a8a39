/* A growing, NULL-terminated list of strings: a command line or an environment. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_ARGUMENTS_H
#define SIM_SERVERS_SERVER_MACHINE_ARGUMENTS_H

#include <stdbool.h>
#include <stdint.h>

/* Zero-initialise. `items` is NULL while the list is empty. */
struct server_arguments {
    char **items;
    uint32_t count;
    uint32_t capacity;
};

void server_arguments_add(struct server_arguments *list, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Appends the words of `text`. Quotes and backslashes group and escape as in a shell, and nothing
 * is expanded. Returns false for an unclosed quote or a final backslash. */
bool server_arguments_split(struct server_arguments *list, const char *text);
bool server_arguments_has(const struct server_arguments *list, const char *text);
void server_arguments_release(struct server_arguments *list);

#endif
