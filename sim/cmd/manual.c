/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/manual.h"

#include "reports/report.h"
#include "sim/cmd/usage.h"

#include <stdlib.h>
#include <unistd.h>

FILE *cmd_manual_capture_help(const struct cmd *command,
                              void (*visit)(void *context, const struct campaign_arguments *arguments),
                              void *context)
{
    FILE *rest = tmpfile();
    if (!rest || command->run == cmd_help || command->run == cmd_version) {
        return rest; /* These take no options. */
    }
    /* Commands print help to standard output, so redirect it to this file. */
    int before = fflush(stdout) == 0 ? dup(STDOUT_FILENO) : -1;
    if (before < 0 || dup2(fileno(rest), STDOUT_FILENO) < 0) {
        (void)fclose(rest);
        return NULL;
    }
    char name[32];
    char help[] = "--help";
    char *words[] = {name, help, NULL};
    (void)snprintf(name, sizeof name, "%s", command->name);
    campaign_arguments_tell(visit, context);
    (void)command->run(2, words);
    cmd_usage_install();
    bool is_good = fflush(stdout) == 0;
    is_good = dup2(before, STDOUT_FILENO) >= 0 && is_good;
    (void)close(before);
    if (!is_good) {
        (void)fclose(rest);
        return NULL;
    }
    rewind(rest);
    return rest;
}

/* Escapes text for roff: literal hyphens, and no line that reads as a request. */
static void print_text(FILE *out, const char *text)
{
    if (text[0] == '.' || text[0] == '\'') {
        (void)fputs("\\&", out);
    }
    for (; *text; text++) {
        if (*text == '\\') {
            (void)fputs("\\e", out);
        } else if (*text == '-') {
            (void)fputs("\\-", out);
        } else {
            (void)fputc(*text, out);
        }
    }
}

static void print_option(void *context, const char *heading, const struct campaign_argument *option)
{
    FILE *out = context;
    if (heading) {
        (void)fputs(".PP\n", out);
        print_text(out, heading);
        (void)fputs(":\n", out);
    }
    (void)fputs(".TP\n\\fB", out);
    print_text(out, option->name);
    (void)fputs("\\fR", out);
    if (option->takes) {
        (void)fputs(" \\fI", out);
        print_text(out, option->takes);
        (void)fputs("\\fR", out);
    }
    (void)fputc('\n', out);
    print_text(out, option->help);
    (void)fputc('\n', out);
}

static void print_options(void *context, const struct campaign_arguments *arguments)
{
    FILE *out = context;
    fprintf(out, ".PP\n.B faultline %s ", arguments->command);
    print_text(out, arguments->usage);
    fprintf(out, "\n.br\nExample: faultline %s ", arguments->command);
    print_text(out, cmd_named(arguments->command)->example);
    (void)fputc('\n', out);
    cmd_usage_visit(arguments, print_option, out);
}

/* Copies the help text that follows the options. */
static void print_rest(FILE *out, FILE *rest)
{
    char line[1024];
    bool has_any = false;
    while (fgets(line, sizeof line, rest)) {
        (void)fputs(has_any ? "" : ".PP\n.nf\n", out);
        print_text(out, line);
        has_any = true;
    }
    (void)fputs(has_any ? ".fi\n" : "", out);
}

static bool print_command(FILE *out, const struct cmd *command)
{
    (void)fputs(".SS ", out);
    print_text(out, command->name);
    (void)fputc('\n', out);
    print_text(out, command->summary);
    (void)fputs(".\n", out);
    /* Buffer it, because `out` may be the standard output that is being redirected. */
    char *text = NULL;
    size_t size = 0;
    FILE *options = open_memstream(&text, &size);
    FILE *rest = options ? cmd_manual_capture_help(command, print_options, options) : NULL;
    bool is_good = options && fclose(options) == 0 && rest;
    if (is_good) {
        (void)fwrite(text, 1, size, out);
        print_rest(out, rest);
    }
    if (rest) {
        (void)fclose(rest);
    }
    free(text);
    return is_good;
}

bool cmd_manual_print(FILE *out)
{
    fprintf(out, ".TH FAULTLINE 1 \"\" \"faultline %s\" \"User Commands\"\n", report_version());
    (void)fputs(".SH NAME\n"
                "faultline \\- deterministic simulation testing for consensus systems\n"
                ".SH SYNOPSIS\n"
                ".B faultline\n"
                ".I COMMAND\n"
                "[\\fIPATH\\fR...] [\\fIoptions\\fR]\n"
                ".SH DESCRIPTION\n"
                "Runs a consensus implementation on a simulated network, disk and clock, injects the faults\n"
                "that Lua scenarios describe, and checks safety and liveness. A seed reproduces a run.\n"
                "A \\fIPATH\\fR is a file, a folder, or the name of an installed scenario\n"
                "suite: \\fBfaultline run failures\\fR.\n"
                ".SH COMMANDS\n",
                out);
    for (unsigned i = 0; i < cmd_count; i++) {
        if (!print_command(out, &cmd_all[i])) {
            return false;
        }
    }
    (void)fputs(".SH VALUES\n", out);
    print_text(out, cmd_usage_values);
    (void)fputs(".SH EXIT STATUS\n"
                ".TP\n"
                "0\n"
                "all scenarios held\n"
                ".TP\n"
                "1\n"
                "a property was violated\n"
                ".TP\n"
                "2\n"
                "invalid command line, file or script\n"
                ".TP\n"
                "3\n"
                "not judged: simulator failure, timeout or incomplete campaign\n",
                out);
    return true;
}
