/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/manual.h"
#include "sim/cmd/usage.h"

#include <stdlib.h>
#include <string.h>

/* The parts of one shell's script: header, command names, options and footer. */
struct shell {
    const char *name;
    const char *begin;
    void (*command)(FILE *out, const struct cmd *command);
    const char *middle;
    void (*options)(void *out, const struct campaign_arguments *arguments);
    const char *end;
};

/* Escapes text for single quotes, with a backslash before the characters in `special`. */
static void print_quoted(FILE *out, const char *text, const char *special)
{
    for (; *text; text++) {
        if (*text == '\'') {
            (void)fputs("'\\''", out);
            continue;
        }
        (void)fputs(strchr(special, *text) ? "\\" : "", out);
        (void)fputc(*text, out);
    }
}

static void bash_command(FILE *out, const struct cmd *command)
{
    fprintf(out, " %s", command->name);
}

static void bash_option(void *out, const char *heading, const struct campaign_argument *known)
{
    (void)heading;
    fprintf(out, " %s", known->name);
}

static void bash_options(void *out, const struct campaign_arguments *arguments)
{
    fprintf(out, "    %s) words='--help", arguments->command);
    cmd_usage_visit(arguments, bash_option, out);
    (void)fputs("' ;;\n", out);
}

static void zsh_command(FILE *out, const struct cmd *command)
{
    fprintf(out, "    '%s:", command->name);
    print_quoted(out, command->summary, ":\\");
    (void)fputs("'\n", out);
}

static void zsh_option(void *out, const char *heading, const struct campaign_argument *known)
{
    (void)heading;
    fprintf(out, "    '*%s[", known->name);
    print_quoted(out, known->help, "[]:\\");
    (void)fputc(']', out);
    if (known->takes) {
        (void)fputc(':', out);
        print_quoted(out, known->takes, ":\\");
        (void)fputs(":_files", out);
    }
    (void)fputs("'\n", out);
}

static void zsh_options(void *out, const struct campaign_arguments *arguments)
{
    fprintf(out, "%s) options=(\n    '--help[show usage and options]'\n", arguments->command);
    cmd_usage_visit(arguments, zsh_option, out);
    (void)fputs("    ) ;;\n", out);
}

static void fish_command(FILE *out, const struct cmd *command)
{
    fprintf(out, "complete -c faultline -n __fish_use_subcommand -f -a %s -d '", command->name);
    print_quoted(out, command->summary, "\\");
    (void)fputs("'\n", out);
}

static void fish_options(void *context, const struct campaign_arguments *arguments)
{
    FILE *out = context;
    for (uint32_t i = 0; i < arguments->known_count; i++) {
        const struct campaign_argument *known = &arguments->known[i];
        if (known->help == CMD_EARLIER_NAME) {
            continue;
        }
        bool is_long = strncmp(known->name, "--", 2) == 0;
        fprintf(out, "complete -c faultline -n '__fish_seen_subcommand_from %s' %s %s%s -d '",
                arguments->command, is_long ? "-l" : "-s", known->name + (is_long ? 2 : 1),
                known->takes ? " -r" : "");
        print_quoted(out, known->help, "\\");
        (void)fputs("'\n", out);
    }
}

static const struct shell shells[] = {
    {"bash", "_faultline()\n{\n    local words='", bash_command,
     " --help --version'\n    [ \"$COMP_CWORD\" = 1 ] || case ${COMP_WORDS[1]} in\n", bash_options,
     "    *) words= ;;\n    esac\n    COMPREPLY=()\n    case $COMP_CWORD:${COMP_WORDS[COMP_CWORD]} in\n"
     "    1:* | *:-*) mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"${COMP_WORDS[COMP_CWORD]}\") ;;\n"
     "    esac\n}\ncomplete -o default -F _faultline faultline\n"},
    {"zsh", "#compdef faultline\nlocal -a commands options\ncommands=(\n", zsh_command,
     ")\nif (( CURRENT == 2 )); then\n    _describe command commands\n    return\nfi\ncase $words[2] in\n",
     zsh_options, "esac\nshift words\n(( CURRENT-- ))\n_arguments $options '*:path:_files'\n"},
    {"fish", "", fish_command, "", fish_options, ""},
};

static const struct shell *find(const char *name)
{
    for (size_t i = 0; i < sizeof shells / sizeof shells[0]; i++) {
        if (strcmp(shells[i].name, name) == 0) {
            return &shells[i];
        }
    }
    return NULL;
}

bool cmd_completion_knows(const char *shell)
{
    return find(shell) != NULL;
}

bool cmd_completion_print(const char *name, FILE *out)
{
    const struct shell *shell = find(name);
    char *text = NULL;
    size_t size = 0;
    FILE *options = open_memstream(&text, &size);
    bool is_good = options != NULL;
    for (unsigned i = 0; i < cmd_count && is_good; i++) {
        FILE *rest = cmd_manual_capture_help(&cmd_all[i], shell->options, options);
        is_good = rest && fclose(rest) == 0;
    }
    is_good = options && fclose(options) == 0 && is_good;
    if (is_good) {
        (void)fputs(shell->begin, out);
        for (unsigned i = 0; i < cmd_count; i++) {
            shell->command(out, &cmd_all[i]);
        }
        (void)fputs(shell->middle, out);
        (void)fwrite(text, 1, size, out);
        (void)fputs(shell->end, out);
    }
    free(text);
    return is_good;
}
