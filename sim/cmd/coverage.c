/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/cmd/coverage.h"

#include "reports/db/db_functions.h"
#include "reports/write_error.h"
#include "sim/base/memory.h"
#include "sim/servers/server/host/functions.h"

#include <errno.h>
#include <string.h>

/* Returns whether the binary has functions to cover. */
static bool check_symbols(const struct server_code *code, const char *command)
{
    uint32_t own_count = 0;
    for (uint32_t i = 0; i < code->symbols->count; i++) {
        own_count += code->symbols->functions[i].is_own;
    }
    const char *warning = NULL;
    if (own_count == 0) {
        warning = "has no symbols; use a build that is not stripped, or one of Go 1.18 or later";
    } else if (code->symbols->hides_inlining) {
        warning = "was built with a version of Go whose inlined functions cannot be read, so they count as "
                  "never reached";
    } else if (code->symbols->source == SYMBOLS_EXPORTED) {
        warning = "has no symbols but those that it exports, so its other functions are left out";
    } else if (code->symbols->source == SYMBOLS_TABLE) {
        warning = "has no debug information, so files and inlined functions are unknown";
    }
    if (warning) {
        fprintf(stderr, "faultline %s: %s %s\n", command, code->name, warning);
    }
    return own_count > 0;
}

bool cmd_coverage_begin(const struct campaign_plan_options *plan, const char *path, const char *command)
{
    struct server_code code;
    bool has_functions = false;
    if (!plan->server) {
        fprintf(stderr, "faultline %s: found --coverage without --server; it measures a server's binary\n",
                command);
        return false;
    }
    for (uint32_t slot = 0; server_code_at(plan->target, slot, &code); slot++) {
        has_functions |= check_symbols(&code, command);
    }
    if (!has_functions) {
        return false;
    }
    FILE *file = fopen(path, "ab");
    if (!file || fclose(file) != 0) {
        (void)report_write_error(command, path, errno);
        return false;
    }
    server_cover(plan->target);
    return true;
}

static void add_function(const struct server_code *code, uint32_t slot, bool is_reached,
                         struct report_functions *functions)
{
    const struct symbols_function *function = &code->symbols->functions[slot];
    if (function->is_own) {
        report_functions_add(functions,
                             (struct report_function){function->package[0] ? function->package : code->name,
                                                      function->file[0] ? function->file : code->name,
                                                      function->name, function->line, is_reached});
    }
}

void cmd_coverage_collect(const struct sim_target *target, struct report_functions *functions)
{
    struct server_code code;
    for (uint32_t slot = 0; server_code_at(target, slot, &code); slot++) {
        for (uint32_t i = 0; i < code.symbols->count; i++) {
            add_function(&code, i, code.reached[i], functions);
        }
    }
    report_functions_settle(functions);
}

void cmd_coverage_store(const struct sim_target *target, struct report_db *db, bool **stored)
{
    struct server_code code;
    struct report_functions changed = {0};
    bool is_first = !*stored;
    size_t count = 0;
    for (uint32_t slot = 0; server_code_at(target, slot, &code); slot++) {
        count += code.symbols->count;
    }
    bool *flag = *stored = is_first ? sim_allocate((count + 1) * sizeof *flag) : *stored;
    for (uint32_t slot = 0; server_code_at(target, slot, &code); slot++) {
        for (uint32_t i = 0; i < code.symbols->count; i++, flag++) {
            bool is_reached = code.reached[i]; /* Workers set it meanwhile, so read it once. */
            if (is_first || is_reached != *flag) {
                add_function(&code, i, is_reached, &changed);
            }
            *flag = is_reached;
        }
    }
    if (changed.count > 0) {
        report_db_put_functions(db, &changed);
    }
    report_functions_release(&changed);
}

uint32_t cmd_coverage_search(const struct sim_target *target, const char *const *words, uint32_t count)
{
    struct server_code code;
    uint32_t found_count = 0;
    for (uint32_t slot = 0; server_code_at(target, slot, &code); slot++) {
        (void)check_symbols(&code, "list");
        for (uint32_t i = 0; i < code.symbols->count; i++) {
            const struct symbols_function *function = &code.symbols->functions[i];
            const char *host = symbols_first_host(function);
            bool is_wanted = function->is_own || count > 0;
            for (uint32_t j = 0; j < count; j++) {
                is_wanted = is_wanted && strcasestr(function->name, words[j]);
            }
            if (is_wanted && host) {
                printf("(inlined)   %s, into %s\n", function->name, host);
            } else if (is_wanted) {
                printf("before:func %s\n", function->name);
            }
            found_count += is_wanted;
        }
    }
    return found_count;
}
