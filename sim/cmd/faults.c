/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/base/console.h"
#include "sim/cmd/manual_pages.h"
#include "sim/world/faults/table.h"

#include <string.h>

static const char *object_of(const struct sim_fault_row *row)
{
    if (row->objects & SIM_ON_CLUSTER) {
        return "c";
    }
    return row->objects & SIM_ON_MEMBER ? "m" : "cli";
}

static void print_calls(FILE *out)
{
    (void)fputs("| Call | Effect | Ends with | Targets | Native |\n|---|---|---|---|---|\n", out);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        const char *undo = sim_fault_undo_method(row->undo);
        if (!row->method) {
            continue;
        }
        char effect[512];
        (void)fprintf(out, "| `%s:%s%s` | %s | ", object_of(row), row->method, row->arguments,
                      cmd_page_without_links(row->effect, effect, sizeof effect));
        if (undo) {
            (void)fprintf(out, "`%s` ", undo);
        } else if (row->undo == SIM_UNDO_KUBERNETES) {
            (void)fputs("The new pod ", out);
        } else if (row->undo != SIM_UNDO_NONE) {
            (void)fputs(row->undo == SIM_UNDO_TIME ? "Time " : "Setting it back ", out);
        }
        (void)fprintf(out, "| %s | %s |\n", row->targets ? row->targets : "All",
                      row->is_native ? "Yes" : "No");
    }
}

static void print_users(uint32_t users, FILE *out)
{
    static const struct {
        uint32_t users;
        const char *name;
    } groups[] = {{SIM_BY_FUZZERS, "all"}, {SIM_BY_SERVERS, "servers"}};
    const char *lead = "";
    for (size_t i = 0; i < sizeof groups / sizeof groups[0]; i++) {
        if ((users & groups[i].users) == groups[i].users) {
            (void)fputs(groups[i].name, out);
            users &= ~groups[i].users;
            lead = ", ";
        }
    }
    for (uint32_t user = 1; user <= SIM_BY_NEMESIS; user <<= 1) {
        if (users & user) {
            (void)fprintf(out, "%s%s", lead, sim_fault_user_name(user));
            lead = ", ";
        }
    }
}

static void print_kinds(FILE *out)
{
    (void)fputs("| Name | Meaning | Fuzzers |\n|---|---|---|\n", out);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if ((row->users & (SIM_BY_FUZZERS | SIM_BY_NEMESIS)) == 0) {
            continue;
        }
        (void)fprintf(out, "| `%s`", row->name);
        if (row->alias) {
            (void)fprintf(out, " or `%s`", row->alias);
        }
        if (row->method) {
            (void)fprintf(out, " | `%s:%s%s` | ", object_of(row), row->method, row->arguments);
        } else {
            (void)fprintf(out, " | %s | ", row->effect);
        }
        print_users(row->users, out);
        (void)fputs(" |\n", out);
    }
}

static void print_step_faults(FILE *out)
{
    (void)fputs("| Fault | Effect |\n|---|---|\n", out);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (row->users & SIM_BY_EXHAUST) {
            (void)fprintf(out, "| `%s` | %s |\n", row->name, row->at_step);
        }
    }
}

void cmd_faults_print_tables(FILE *out)
{
    print_calls(out);
    (void)fputc('\n', out);
    print_kinds(out);
    (void)fputc('\n', out);
    print_step_faults(out);
}

bool cmd_faults_print_entry(const char *name, FILE *out)
{
    enum sim_fault_kind kind = sim_fault_kind_named(name, strlen(name), 0);
    if (kind == SIM_KIND_COUNT) {
        return false;
    }

    const struct sim_fault_row *row = sim_fault_row(kind);
    (void)fprintf(out, "fault:\n  %s", row->name);
    if (row->method) {
        (void)fprintf(out, ", which a scenario injects with %s:%s%s", object_of(row), row->method,
                      row->arguments);
    }
    (void)fputc('\n', out);
    if (row->effect) {
        char effect[512];
        (void)sim_console_print(out, 6, "      %s",
                                cmd_page_without_links(row->effect, effect, sizeof effect));
    }
    return true;
}
