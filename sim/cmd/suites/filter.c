/* Adds a runner's filter for one test to the user's command. The result is only a guess, since a script may ignore or refuse
 * further arguments. causes.c uses it only if the test fails again. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/base/affixes.h"
#include "sim/campaign/text_stream.h"
#include "sim/check/finding/others.h"
#include "sim/servers/server/apps/test_runners.h"

#include <stdlib.h>
#include <unistd.h>

/* Copies the command without "OPTION=VALUE" and "OPTION VALUE". */
static void copy_without(struct server_arguments *out, const struct server_arguments *command,
                         const char *option)
{
    for (uint32_t i = 0; i < command->count; i++) {
        const char *rest = sim_after_prefix(command->items[i], option);
        if (rest && rest[0] == '\0') {
            i++;
        } else if (!rest || rest[0] != '=') {
            server_arguments_add(out, "%s", command->items[i]);
        }
    }
}

/* Go takes a regular expression for each level of subtests. */
static void filter_go(struct server_arguments *out, const struct server_arguments *command, const char *name)
{
    struct campaign_text_stream stream;
    FILE *pattern = campaign_text_open(&stream);
    for (const char *at = name; *at != '\0'; at++) {
        if (*at == '/') {
            fputs("$/^", pattern);
        } else {
            fprintf(pattern, "%s%c", strchr("\\.+*?()|[]{}^$", *at) ? "\\" : "", *at);
        }
    }

    char *text = campaign_text_close(&stream);
    copy_without(out, command, "-test.run");
    server_arguments_add(out, "-test.run=^%s$", text);
    free(text);
}

/* --exact also applies to the user's filters, which then select nothing unless they are whole names. */
static void filter_rust(struct server_arguments *out, const struct server_arguments *command,
                        const char *name)
{
    for (uint32_t i = 0; i < command->count; i++) {
        if (i == 0 || (strcmp(command->items[i], "--exact") != 0 && strcmp(command->items[i], name) != 0)) {
            server_arguments_add(out, "%s", command->items[i]);
        }
    }
    server_arguments_add(out, "--exact");
    server_arguments_add(out, "%s", name);
}

static bool selects_in_pytest(const char *previous, const char *word)
{
    static const char *const options_with_value[] = {"-c",         "-k",           "-m",       "-p",
                                                     "--basetemp", "--confcutdir", "--cov",    "--deselect",
                                                     "--ignore",   "--junitxml",   "--rootdir"};
    for (size_t i = 0; i < sizeof options_with_value / sizeof options_with_value[0]; i++) {
        if (strcmp(previous, options_with_value[i]) == 0) {
            return false;
        }
    }
    return word[0] != '-' && (strstr(word, ".py::") || access(word, F_OK) == 0);
}

/* pytest runs all the paths that it is given, so the test's id replaces them. */
static void filter_pytest(struct server_arguments *out, const struct server_arguments *command,
                          const char *name)
{
    bool follows_pytest = false;
    for (uint32_t i = 0; i < command->count; i++) {
        const char *word = command->items[i];
        if (!follows_pytest || !selects_in_pytest(command->items[i - 1], word)) {
            server_arguments_add(out, "%s", word);
        }
        follows_pytest |= sim_ends_with(word, "pytest") || sim_ends_with(word, "pytest-3");
    }
    server_arguments_add(out, "%s", name);
}

static bool are_equal(const struct server_arguments *left, const struct server_arguments *right)
{
    bool is_same = left->count == right->count;
    for (uint32_t i = 0; is_same && i < left->count; i++) {
        is_same = strcmp(left->items[i], right->items[i]) == 0;
    }
    return is_same;
}

struct server_arguments test_filter_command(const struct test *test, const struct check_finding *finding)
{
    const struct server_arguments *command = &test->command;
    const struct check_operand *runner = check_finding_operand(finding, "runner");
    const char *name = check_finding_test(finding);
    struct server_arguments out = {0};
    bool is_shell_text = command->count > 2 && sim_ends_with(command->items[0], "sh") &&
                         command->items[1][0] == '-' && sim_ends_with(command->items[1], "c");
    if (!name || !runner || command->count == 0 || is_shell_text) {
        return out;
    }

    switch (runner->number) {
    case SERVER_RUNNER_GO:
        filter_go(&out, command, name);
        break;
    case SERVER_RUNNER_RUST:
        filter_rust(&out, command, name);
        break;
    case SERVER_RUNNER_GOOGLETEST:
        copy_without(&out, command, "--gtest_filter");
        server_arguments_add(&out, "--gtest_filter=%s", name);
        break;
    case SERVER_RUNNER_PYTEST:
        filter_pytest(&out, command, name);
        break;
    case SERVER_RUNNER_UNITTEST: /* Without a star, the pattern would match any part of a name. */
        copy_without(&out, command, "-k");
        server_arguments_add(&out, "-k");
        server_arguments_add(&out, "*%.*s", (int)strcspn(name, " "), name);
        break;
    default:
        break;
    }

    if (are_equal(&out, command)) {
        server_arguments_release(&out);
    }
    return out;
}
