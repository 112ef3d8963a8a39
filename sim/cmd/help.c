/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/origin.h"
#include "reports/report.h"
#include "sim/base/console.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/find.h"
#include "sim/cmd/init_examples.h"
#include "sim/cmd/manual.h"
#include "sim/cmd/usage.h"
#include "sim/script/define.h"
#include "sim/script/reference.h"
#include "sim/script/script.h"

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
    printf("faultline %s\n", report_version());
    return CMD_HELD;
}

static void print_questions(void)
{
    const struct cmd_example *example = NULL;
    for (size_t slot = 0; (example = cmd_example_at(slot)); slot++) {
        if (example->question) {
            printf("%s\n    faultline init --example %s\n    ", example->question, example->name);
            cmd_example_print_command(stdout, example, "faultline");
            putchar('\n');
        }
    }
    putchar('\n');
}

static void print_overview(void)
{
    printf("faultline: deterministic simulation testing for consensus systems\n\n");
    print_questions();
    printf("usage: faultline COMMAND …\n");
    for (unsigned i = 0; i < cmd_count; i++) {
        if (cmd_all[i].task) {
            printf("\n%s:\n", cmd_all[i].task);
        }
        (void)sim_console_print(stdout, 12, "  %-9s %s", cmd_all[i].name, cmd_all[i].summary);
    }
    sim_console_print_page(stdout, "\n"
           "faultline COMMAND -h           the usual options of a command; --help has all\n"
           "faultline help manual|PAGE     the path of the manual, or of a page such as getting-started\n"
           "faultline help options         shared options, which help COMMAND --brief only names\n"
           "faultline help api             the scenario API\n"
           "faultline help lua             type definitions for the Lua language server\n"
           "faultline help man             the manual page\n"
           "faultline help bash|zsh|fish   shell completion\n\n");
    sim_console_print_page(stdout,
        "A package has the README and a searchable manual, html/index.html, in PREFIX/share/doc/faultline.\n\n");
    printf("Exit status: 0 held; 1 violated; 2 invalid command line, file or script;\n");
    printf("3 not judged (simulator failure, timeout or incomplete campaign).\n");
}

/* Everything a scenario can say, grouped by what it belongs to. */
static void print_api(void)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    const char *of = NULL;
    for (uint32_t i = 0; i < count; i++) {
        if (!of || strcmp(of, lines[i].of) != 0) {
            of = lines[i].of;
            printf("%s%s\n", i == 0 ? "" : "\n", of[0] == '\0' ? "globals" : of);
        }
        (void)sim_console_print(stdout, 47, "  %-44s %s", lines[i].written, lines[i].text);
    }
}

static void print_api_options(void)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    const char *of = "";
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(of, lines[i].of) != 0) {
            of = lines[i].of;
            printf("\noptions of %s\n", of);
        }
        (void)sim_console_print(stdout, 47, "  %-44s %s", lines[i].written, lines[i].text);
    }
}

/* Earlier releases had these pages, and their names still lead to the subject. */
static const struct {
    const char *old_name;
    const char *name;
} renamed_pages[] = {{"assertions", "scenarios"},     {"bug-reports", "debugging"}, {"commands", "README"},
                     {"deployment", "tls-and-users"}, {"servers", "etcd"},          {"systems", "campaigns"},
                     {"own-cluster", "production"}};

/* Takes a page as messages name it, "verdicts#two-runs-differ", or by its path, as earlier releases did. */
static bool maybe_print_page(const char *topic)
{
    static const char folder[] = "scenarios/manual/";
    char name[128];
    const char *page = strcmp(topic, "manual") == 0 ? "README" : topic;
    if (strncmp(page, folder, strlen(folder)) == 0) {
        page += strlen(folder);
    }

    size_t size = strcspn(page, ".#/");
    for (size_t i = 0; i < sizeof renamed_pages / sizeof renamed_pages[0]; i++) {
        const char *old_name = renamed_pages[i].old_name;
        if (size == strlen(old_name) && strncmp(page, old_name, size) == 0) {
            page = renamed_pages[i].name;
            size = strlen(page);
            break;
        }
    }

    (void)snprintf(name, sizeof name, "manual/%.*s.md", (int)size, page);
    const char *path = cmd_find_scenarios(name);
    if (access(path, R_OK) != 0) {
        return false;
    }
    puts(path);
    return true;
}

int cmd_help(struct cmd_line *line)
{
    const char *topic = line->word_count > 0 ? line->words[0] : NULL;
    if (!topic || strcmp(topic, "--help") == 0 || strcmp(topic, "-h") == 0) {
        print_overview();
        return CMD_HELD;
    }
    if (strcmp(topic, "api") == 0) {
        print_api();
        print_api_options();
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
    if (maybe_print_page(topic)) {
        return CMD_HELD;
    }
    fprintf(stderr,
            "faultline help: found %s, expected a command, manual, a page of it, options, api, lua, reference, man, bash, zsh or fish\n",
            topic);
    return CMD_WRONG;
}
