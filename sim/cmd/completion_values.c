/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/completion_values.h"

#include "sim/cmd/cmd.h"
#include "sim/cmd/init_examples.h"
#include "sim/script/script.h"
#include "sim/world/faults/table.h"

static void print_servers(FILE *out)
{
    (void)fputs("etcd " CMD_DRIVER_NAMES, out);
}

static void print_examples(FILE *out)
{
    const struct cmd_example *example = NULL;
    for (size_t slot = 0; (example = cmd_example_at(slot)); slot++) {
        fprintf(out, " %s", example->name);
    }
}

static void print_faults(FILE *out)
{
    (void)fputs("all none", out);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (sim_fault_row(kind)->users & SIM_BY_FUZZERS) {
            fprintf(out, " %s", sim_fault_kind_name(kind));
        }
    }
}

static const struct cmd_values all_values[] = {
    {OPTION_SERVER, CMD_VALUES_WORD_OR_FILE, print_servers},
    {OPTION_EXAMPLE, CMD_VALUES_WORD, print_examples},
    {OPTION_FAULTS, CMD_VALUES_COMMA_LIST, print_faults},
};

const struct cmd_values *cmd_values_at(size_t slot)
{
    if (slot >= sizeof all_values / sizeof all_values[0]) {
        return NULL;
    }
    return &all_values[slot];
}

const struct cmd_values *cmd_values_of(enum campaign_option_id option)
{
    const struct cmd_values *values = NULL;
    for (size_t slot = 0; (values = cmd_values_at(slot)); slot++) {
        if (values->option == option) {
            break;
        }
    }
    return values;
}

void cmd_values_print_topics(FILE *out)
{
    (void)fputs("manual options api lua man bash zsh fish " CMD_PAGE_NAMES, out);
    for (unsigned i = 0; i < cmd_count; i++) {
        if (cmd_all[i].usage) {
            fprintf(out, " %s", cmd_all[i].name);
        }
    }
}

void cmd_values_print_api_names(FILE *out)
{
    uint32_t count = 0;
    const struct script_api_line *calls = script_api(&count);
    for (uint32_t i = 0; i < count; i++) {
        if (!calls[i].is_internal) {
            fprintf(out, " %s", calls[i].name);
        }
    }
}
