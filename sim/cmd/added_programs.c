/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/campaign/print.h"
#include "sim/servers/server/apps/executions.h"
#include "sim/servers/server/machine/arguments.h"

#include <string.h>

/* Pairs of a name and a path, which is a bare word for a program on PATH. */
static struct server_arguments stored_programs;
static struct server_arguments given_programs;

static void watch(const struct campaign_command *command, struct server_arguments *pairs)
{
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        if (!campaign_word_is(word, OPTION_PROGRAM)) {
            continue;
        }

        const char *value = word->value;
        const char *slash = strrchr(value, '/');
        size_t size = strcspn(value, "=/");
        bool is_named = value[size] == '=';
        if (is_named) {
            server_arguments_add(pairs, "%.*s", (int)size, value);
        } else {
            server_arguments_add(pairs, "%s", slash ? slash + 1 : value);
        }
        server_executions_watch(pairs->items[pairs->count - 1]);
        server_arguments_add(pairs, "%s", is_named ? value + size + 1 : value);
    }
}

void cmd_added_programs_watch(const struct campaign_command *stored, const struct campaign_command *given)
{
    watch(stored, &stored_programs);
    watch(given, &given_programs);
}

static bool has_name(const struct server_arguments *pairs, const char *name)
{
    for (uint32_t i = 0; i < pairs->count; i += 2) {
        if (strcmp(pairs->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* A fix is for one of the user's own files that ran, and not for a tool on PATH. */
static void print_replacements(const char *path)
{
    const char *lead = "; to replace a stored program, give";
    for (uint32_t i = 0; i < stored_programs.count; i += 2) {
        const char *name = stored_programs.items[i];
        bool is_own_file = strchr(stored_programs.items[i + 1], '/') != NULL;
        if (is_own_file && server_executions_include(name) && !has_name(&given_programs, name)) {
            struct server_arguments value = {0};
            server_arguments_add(&value, "%s=%s", name, path);
            fprintf(stderr, "%s --program ", lead);
            campaign_print_quoted(stderr, value.items[0]);
            server_arguments_release(&value);
            lead = " or";
        }
    }
}

void cmd_added_programs_warn(const char *command)
{
    (void)fflush(stdout);
    for (uint32_t i = 0; i < given_programs.count; i += 2) {
        const char *name = given_programs.items[i];
        const char *path = given_programs.items[i + 1];
        if (has_name(&stored_programs, name) || server_executions_include(name)) {
            continue;
        }

        fprintf(stderr, "faultline %s: warning: the added program ", command);
        campaign_print_quoted(stderr, name);
        fputs(" never ran", stderr);
        if (strchr(path, '/')) {
            print_replacements(path);
        }
        fputc('\n', stderr);
    }
}
