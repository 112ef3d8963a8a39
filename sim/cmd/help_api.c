/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/help_api.h"

#include "sim/base/console.h"
#include "sim/base/memory.h"
#include "sim/base/nearest.h"
#include "sim/cmd/cmd.h"
#include "sim/script/reference.h"
#include "sim/script/script.h"

#include <stdlib.h>
#include <string.h>

enum { WRITTEN_COLUMNS = 44, NAME_BYTES_MAX = 128 };

static void print_rows(const struct script_api_line *lines, uint32_t count, const char *before_heading)
{
    const char *of = "";
    for (const struct script_api_line *line = lines; line < lines + count; line++) {
        if (line->is_internal) {
            continue;
        }
        if (strcmp(of, line->of) != 0) {
            of = line->of;
            printf("\n%s%s\n", before_heading, of);
        }
        sim_console_print(stdout, WRITTEN_COLUMNS + 3, "  %-*s %s", WRITTEN_COLUMNS, line->written,
                          line->text);
    }
}

void cmd_help_print_api(void)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    puts("globals");
    print_rows(lines, count, "");

    lines = script_api_options(&count);
    print_rows(lines, count, "options of ");
}

/* What the user asked for: "c:isolate" has the owner "c", and "cluster.members" the owner "cluster". */
struct query {
    const char *owner; /* NULL for any. */
    const char *name;
    uint32_t printed_count;
};

static void begin_entry(struct query *query)
{
    if (query->printed_count++ > 0) {
        putchar('\n');
    }
}

static void print_entry(const struct script_api_line *line, int indent)
{
    sim_console_print(stdout, indent + 2, "%*s%s", indent, "", line->written);
    sim_console_print(stdout, indent + 4, "%*s%s", indent + 4, "", line->text);
}

static bool is_called_on(const struct script_api_line *call, const char *owner)
{
    size_t size = strlen(owner);
    return strncmp(call->written, owner, size) == 0 && strspn(call->written + size, ":.") > 0;
}

static void print_calls(struct query *query)
{
    uint32_t count = 0;
    const struct script_api_line *calls = script_api(&count);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(calls[i].name, query->name) != 0 ||
            (query->owner && !is_called_on(&calls[i], query->owner))) {
            continue;
        }
        begin_entry(query);
        print_entry(&calls[i], 0);

        uint32_t option_count = 0;
        const struct script_api_line *options = script_reference_options(&calls[i], &option_count);
        for (uint32_t slot = 0; slot < option_count; slot++) {
            print_entry(&options[slot], 4);
        }
    }
}

static void print_options(struct query *query)
{
    uint32_t count = 0;
    const struct script_api_line *options = script_api_options(&count);
    bool has_calls = query->printed_count > 0;
    const char *table = "";

    for (uint32_t i = 0; i < count; i++) {
        bool has_owner = !query->owner || strcmp(options[i].of, query->owner) == 0;
        bool is_named = !has_calls && has_owner && strcmp(options[i].name, query->name) == 0;
        bool is_in_named_table = !query->owner && strcmp(options[i].of, query->name) == 0 &&
                                 script_reference_is_table(query->name);
        if (!is_named && !is_in_named_table) {
            continue;
        }

        if (strcmp(table, options[i].of) != 0) {
            table = options[i].of;
            begin_entry(query);
            printf("options of %s\n", table);
        }
        print_entry(&options[i], 4);
    }
}

static const char *nearest_call(const char *name)
{
    uint32_t count = 0;
    const struct script_api_line *calls = script_api(&count);
    const char **names = sim_allocate(count * sizeof *names);
    for (uint32_t i = 0; i < count; i++) {
        names[i] = calls[i].name;
    }

    const char *nearest = sim_nearest(name, names, count);
    free(names);
    return nearest;
}

int cmd_help_print_api_entry(const char *name)
{
    char words[NAME_BYTES_MAX];
    (void)snprintf(words, sizeof words, "%.*s", (int)strcspn(name, " ({"), name);

    struct query query = {.name = words};
    char *separator = strpbrk(words, ":.");
    if (separator) {
        *separator = '\0';
        query = (struct query){.owner = words, .name = separator + 1};
    }

    /* The reference describes this alias with m:restart, and c:start is another function. */
    if (query.owner && strcmp(query.owner, "m") == 0 && strcmp(query.name, "start") == 0) {
        query.name = "restart";
    }

    print_calls(&query);
    print_options(&query);
    if (query.printed_count == 0) { /* A scenario names its own variables, as in leader:crash. */
        query.owner = NULL;
        print_calls(&query);
    }
    if (query.printed_count > 0) {
        return CMD_HELD;
    }

    fprintf(stderr, "faultline help: found %s, expected a function or option that faultline help api lists",
            name);
    const char *nearest = nearest_call(query.name);
    if (nearest) {
        fprintf(stderr, "; did you mean %s?", nearest);
    }
    (void)fputs("\nthe functions of drivers: faultline help driver-functions\n", stderr);
    return CMD_WRONG;
}

void cmd_help_name_functions(const char *name)
{
    uint32_t count = 0;
    const struct script_api_line *calls = script_api(&count);
    const char *heading = "functions:\n";
    for (const struct script_api_line *call = calls; call < calls + count; call++) {
        if (strcmp(call->name, name) == 0) {
            fprintf(stderr, "%s  %s\n", heading, call->written);
            sim_console_print(stderr, 6, "      %s", call->text);
            heading = "";
        }
    }
}
