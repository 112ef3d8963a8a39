/* Tells whether the runs of this process have started certain programs. Only watched names are recorded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_APPS_EXECUTIONS_H
#define SIM_SERVERS_SERVER_APPS_EXECUTIONS_H

#include <stdbool.h>

struct linux_execution;

/* `name` is that of a --program, without a folder. */
void server_executions_watch(const char *name);
bool server_executions_include(const char *name);
/* A kernel's `executed`; the context is its node. */
void server_executions_note(void *context, const struct linux_execution *execution);

#endif
