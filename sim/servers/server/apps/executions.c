/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/apps/executions.h"

#include "sim/base/affixes.h"
#include "sim/servers/server/machine/arguments.h"
#include "sim/servers/server/state.h"

#include <string.h>

static struct server_arguments watched;
static struct server_arguments started;

void server_executions_watch(const char *name)
{
    server_arguments_add(&watched, "%s", name);
}

bool server_executions_include(const char *name)
{
    return server_arguments_has(&started, name);
}

static void note_path(const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    if (server_arguments_has(&watched, name) && !server_arguments_has(&started, name)) {
        server_arguments_add(&started, "%s", name);
    }
}

/* A script is an argument of its interpreter, so arguments count too. */
void server_executions_note(void *context, const struct linux_execution *execution)
{
    server_test_results_see_execution(context, execution);
    note_path(execution->program);
    struct server_node *node = context;
    bool is_proxy = execution->arguments[0] && execution->arguments[1] &&
                    strcmp(execution->arguments[1], "grpc-proxy") == 0;
    for (const char *const *word = execution->arguments; *word; word++) {
        note_path(*word);
        node->has_namespace_proxy |= is_proxy && sim_starts_with(*word, "--namespace");
    }
}
