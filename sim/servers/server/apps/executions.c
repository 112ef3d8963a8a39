/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/apps/executions.h"

#include "sim/base/affixes.h"
#include "sim/servers/server/machine/arguments.h"
#include "sim/servers/server/state.h"

#include <string.h>

static struct server_arguments watched;
static struct server_arguments started;

static bool has_name(const struct server_arguments *names, const char *name)
{
    for (uint32_t i = 0; i < names->count; i++) {
        if (strcmp(names->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

void server_executions_watch(const char *name)
{
    server_arguments_add(&watched, "%s", name);
}

bool server_executions_include(const char *name)
{
    return has_name(&started, name);
}

static void note_path(const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    if (has_name(&watched, name) && !has_name(&started, name)) {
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
