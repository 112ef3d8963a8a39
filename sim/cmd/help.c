/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/origin.h"
#include "reports/report.h"
#include "sim/base/console.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/find.h"
#include "sim/cmd/help_api.h"
#include "sim/cmd/manual.h"
#include "sim/cmd/usage.h"
#include "sim/script/define.h"
#include "sim/script/reference.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

int cmd_version(struct cmd_line *line)
{
    if (line->word_count > 0 && strcmp(line->words[0], "-v") == 0) {
        report_origin_print(stdout);
        printf("\n");
        return CMD_HELD;
    }
    if (line->word_count > 0 && strcmp(line->words[0], "--job-script") == 0) {
        puts(cmd_find_scenarios("ci/job.sh"));
        return CMD_HELD;
    }
    printf("faultline %s\n", report_version());
    return CMD_HELD;
}

static void print_uses(void)
{
    sim_console_print_page(stdout, "Test a failure with a scenario (faultline help first-scenario)\n"
                                   "    faultline init --example failures\n"
                                   "    faultline run leader.lua\n"
                                   "Run your scenarios in CI (faultline help ci)\n"
                                   "    faultline init\n"
                                   "    faultline run scenarios --junit report.xml\n"
                                   "Reproduce a paper (faultline help experiments)\n"
                                   "    faultline sweep research/scale.lua -o figures\n\n");
}

static void print_overview(void)
{
    printf("faultline: deterministic simulation testing for consensus systems\n\n");
    print_uses();
    printf("usage: faultline COMMAND …\n");
    for (unsigned i = 0; i < cmd_count; i++) {
        if (cmd_all[i].task) {
            printf("\n%s:\n", cmd_all[i].task);
        }
        (void)sim_console_print(stdout, 12, "  %-9s %s", cmd_all[i].name, cmd_all[i].summary);
    }
    sim_console_print_page(
        stdout,
        "\n"
        "faultline COMMAND -h           the usual options of a command; --help has all\n"
        "faultline help WORD…           the functions and sections that match, as in help lease\n"
        "faultline help manual|PAGE     the path of the manual, or of a page such as first-scenario\n"
        "faultline help PAGE#SECTION    that section\n"
        "faultline help options         shared options, which help COMMAND --brief only names\n"
        "faultline help api [NAME]      the scenario API, or on a terminal, one function\n"
        "faultline help lua             type definitions for the Lua language server\n"
        "faultline help man             the manual page\n"
        "faultline help bash|zsh|fish   shell completion\n\n");
    sim_console_print_page(stdout,
        "A package has the README and a searchable manual, html/index.html, in PREFIX/share/doc/faultline.\n\n");
    printf("Exit status: 0 held; 1 violated; 2 invalid command line, file or script;\n");
    printf("3 not judged (simulator failure, timeout or incomplete campaign).\n");
}

int cmd_help(struct cmd_line *line)
{
    const char *topic = line->word_count > 0 ? line->words[0] : NULL;
    if (!topic || strcmp(topic, "--help") == 0 || strcmp(topic, "-h") == 0) {
        print_overview();
        return CMD_HELD;
    }
    if (strcmp(topic, "api") == 0) {
        /* Scripts read the whole API from a pipe. */
        if (isatty(STDOUT_FILENO) && line->word_count > 1) {
            return cmd_help_print_api_entry(line->words[1]);
        }
        cmd_help_print_api();
        return CMD_HELD;
    }
    if (strcmp(topic, "lua") == 0) {
        script_define(stdout);
        return CMD_HELD;
    }
    if (strcmp(topic, "reference") == 0) {
        script_reference(stdout);
        return CMD_HELD;
    }
    if (strcmp(topic, "man") == 0) {
        cmd_manual_print(stdout);
        return CMD_HELD;
    }
    if (cmd_completion_knows(topic)) {
        cmd_completion_print(topic, stdout);
        return CMD_HELD;
    }
    if (strcmp(topic, "options") == 0) {
        cmd_usage_print_shared();
        return CMD_HELD;
    }
    if (cmd_usage_print_option(topic)) {
        return CMD_HELD;
    }
    const struct cmd *command = cmd_named(topic);
    if (command && command->run == cmd_version) {
        return cmd_version(&(struct cmd_line){0});
    }
    if (command && command->usage) {
        if (line->word_count > 1 && strcmp(line->words[1], "--brief") == 0) {
            cmd_usage_print_brief(command);
        } else {
            cmd_usage_print(command, false);
        }
        return CMD_HELD;
    }
    const char *page = cmd_help_find_page(topic);
    const char *anchor = strchr(topic, '#');
    if (page && anchor) {
        return cmd_help_print_section(page, anchor + 1);
    }
    if (page && line->word_count == 1) {
        cmd_help_name_functions(topic);
        if (isatty(STDOUT_FILENO)) { /* Scripts read only the path from a pipe. */
            (void)cmd_help_print_definitions(line);
        }
        puts(page);
        return CMD_HELD;
    }
    if (!page && strpbrk(topic, "#/")) {
        fprintf(stderr, "faultline help: found %s, expected a page of the manual\n", topic);
        return CMD_WRONG;
    }
    return cmd_help_search(line);
}
