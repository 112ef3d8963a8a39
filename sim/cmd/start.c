/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cluster_files.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/last.h"
#include "sim/cmd/night.h"
#include "sim/cmd/usage.h"

static int run_without_options(const struct cmd *command, struct cmd_line *line, int count,
                               char *const *given)
{
    line->command.name = command->name;
    for (int i = 0; i < count; i++) {
        campaign_command_add_operand(&line->command, given[i]);
    }
    cmd_line_list_words(line);
    return command->run(line);
}

static int refuse(const struct cmd *command, const struct cmd_line *line)
{
    if (command->runs_program && line->word_count > 0 && !cmd_has(line, OPTION_SEPARATOR)) {
        fprintf(stderr, "If that option is the program's, put -- first: faultline %s -- %s …\n",
                command->name, line->words[0]);
    }
    cmd_file_roles_note_reports(&line->command);
    return CMD_WRONG;
}

int cmd_start(const struct cmd *command, struct cmd_line *line, int count, char *const *given)
{
    if (!command->usage) {
        return run_without_options(command, line, count, given);
    }
    if (!cmd_line_parse(line, command->name, count, given)) {
        return refuse(command, line);
    }
    if (line->wants_help) {
        cmd_usage_print(command, line->wants_summary);
        return CMD_HELD;
    }

    if (!cmd_accept_repetitions(&line->command)) {
        return refuse(command, line);
    }
    cmd_cluster_files_expand(&line->command);
    if (command->is_single_run && !cmd_last_expand(&line->command)) {
        return refuse(command, line);
    }
    if (!cmd_night_add_last_options(&line->command)) {
        return refuse(command, line);
    }
    cmd_line_list_words(line);
    return cmd_file_roles_check(&line->command) ? command->run(line) : CMD_WRONG;
}
