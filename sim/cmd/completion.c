/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/completion_values.h"
#include "sim/cmd/manual.h"
#include "sim/cmd/usage.h"

#include <assert.h>
#include <string.h>

/* The parts of one shell's script: header, command names, options and footer. */
struct shell {
    const char *name;
    const char *begin;
    void (*command)(FILE *out, const struct cmd *command);
    const char *middle;
    void (*options)(FILE *out, const struct cmd *command);
    void (*end)(FILE *out);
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

static void print_words(FILE *out, const char *before, void (*print)(FILE *out), const char *after)
{
    (void)fputs(before, out);
    print(out);
    (void)fputs(after, out);
}

static void bash_command(FILE *out, const struct cmd *command)
{
    fprintf(out, " %s", command->name);
}

static void bash_option(void *out, const char *heading, const struct campaign_option *known)
{
    (void)heading;
    fprintf(out, " %s", known->name);
}

static void bash_options(FILE *out, const struct cmd *command)
{
    fprintf(out, "    %s) words='--help", command->name);
    cmd_usage_visit(command, bash_option, out);
    (void)fputs("' ;;\n", out);
}

/* bash splits --server=etcd into three words. */
static void bash_end(FILE *out)
{
    static const char *const after[] = {[CMD_VALUES_WORD] = "' ;;\n",
                                        [CMD_VALUES_WORD_OR_FILE] =
                                            "' files=-f; compopt -o filenames 2>/dev/null || true ;;\n",
                                        [CMD_VALUES_COMMA_LIST] =
                                            "' prefix=${word%\"${word##*,}\"} word=${word##*,} ;;\n"};

    (void)fputs(
        "    *) words= ;;\n"
        "    esac\n"
        "    local word=${COMP_WORDS[COMP_CWORD]#=} before=${COMP_WORDS[COMP_CWORD - 1]} prefix= files=\n"
        "    [ \"$before\" != = ] || before=${COMP_WORDS[COMP_CWORD - 2]}\n"
        "    COMPREPLY=()\n"
        "    case $COMP_CWORD:${COMP_WORDS[1]}:$before in\n"
        "    1:*) ;;\n",
        out);
    print_words(out, "    2:help:help) words='", cmd_values_print_topics, "' ;;\n");
    print_words(out, "    3:help:api) words='", cmd_values_print_api_names, "' ;;\n");

    const struct cmd_values *values = NULL;
    for (size_t slot = 0; (values = cmd_values_at(slot)); slot++) {
        fprintf(out, "    *:%s)", campaign_option(values->option)->name);
        print_words(out, " words='", values->print, after[values->kind]);
    }

    (void)fputs("    *) [[ $word == -* ]] || return 0 ;;\n"
                "    esac\n"
                "    mapfile -t COMPREPLY < <(compgen $files -P \"$prefix\" -W \"$words\" -- \"$word\")\n"
                "}\n"
                "complete -o default -F _faultline faultline\n",
                out);
}

static void zsh_command(FILE *out, const struct cmd *command)
{
    fprintf(out, "    '%s:", command->name);
    print_quoted(out, command->summary, ":\\");
    (void)fputs("'\n", out);
}

static void zsh_values(FILE *out, const struct cmd_values *values)
{
    if (!values) {
        (void)fputs(":_files", out);
    } else if (values->kind == CMD_VALUES_COMMA_LIST) {
        print_words(out, ":_values -s , value ", values->print, "");
    } else if (values->kind == CMD_VALUES_WORD_OR_FILE) {
        print_words(out, ":{compadd ", values->print, "; _files}");
    } else {
        print_words(out, ":(", values->print, ")");
    }
}

static void zsh_option(void *out, const char *heading, const struct campaign_option *known)
{
    (void)heading;
    fprintf(out, "    '*%s[", known->name);
    print_quoted(out, known->help, "[]:\\");
    (void)fputc(']', out);
    if (known->takes) {
        (void)fputc(':', out);
        print_quoted(out, known->takes, ":\\");
        zsh_values(out, cmd_values_of(known->id));
    }
    (void)fputs("'\n", out);
}

static void zsh_options(FILE *out, const struct cmd *command)
{
    fprintf(out, "%s) options=(\n    '--help[show usage and options]'\n", command->name);
    cmd_usage_visit(command, zsh_option, out);
    (void)fputs("    ) ;;\n", out);
}

static void zsh_end(FILE *out)
{
    print_words(out, "help)\n    (( CURRENT != 3 )) || compadd ", cmd_values_print_topics, "\n");
    print_words(out, "    [[ $CURRENT:$words[3] != 4:api ]] || compadd", cmd_values_print_api_names, "\n");
    (void)fputs("    return ;;\nesac\nshift words\n(( CURRENT-- ))\n_arguments $options '*:path:_files'\n",
                out);
}

static void fish_command(FILE *out, const struct cmd *command)
{
    fprintf(out, "complete -c faultline -n __fish_use_subcommand -f -a %s -d '", command->name);
    print_quoted(out, command->summary, "\\");
    (void)fputs("'\n", out);
}

static void fish_values(FILE *out, const struct cmd_values *values)
{
    if (!values) {
        return;
    }
    if (values->kind != CMD_VALUES_WORD_OR_FILE) {
        (void)fputs(" -f", out);
    }

    if (values->kind == CMD_VALUES_COMMA_LIST) {
        print_words(out, " -a '(__fish_append , ", values->print, ")'");
    } else {
        print_words(out, " -a '", values->print, "'");
    }
}

static void fish_options(FILE *out, const struct cmd *command)
{
    const struct campaign_option *options[CAMPAIGN_OPTIONS_MAX];
    uint32_t count = campaign_options_of(command->name, options);
    for (uint32_t i = 0; i < count; i++) {
        const struct campaign_option *known = options[i];
        if (!known->help) {
            continue;
        }
        bool is_long = strncmp(known->name, "--", 2) == 0;
        fprintf(out, "complete -c faultline -n '__fish_seen_subcommand_from %s' %s %s%s", command->name,
                is_long ? "-l" : "-s", known->name + (is_long ? 2 : 1), known->takes ? " -r" : "");
        fish_values(out, cmd_values_of(known->id));
        (void)fputs(" -d '", out);
        print_quoted(out, known->help, "\\");
        (void)fputs("'\n", out);
    }
}

static void fish_end(FILE *out)
{
    print_words(out, "complete -c faultline -n '__fish_prev_arg_in help' -f -a '", cmd_values_print_topics,
                "'\n");
    print_words(out, "complete -c faultline -n '__fish_prev_arg_in api' -f -a '", cmd_values_print_api_names,
                "'\n");
}

static const struct shell shells[] = {
    {"bash", "_faultline()\n{\n    local words='", bash_command,
     " --help --version'\n    [ \"$COMP_CWORD\" = 1 ] || case ${COMP_WORDS[1]} in\n", bash_options, bash_end},
    {"zsh", "#compdef faultline\nlocal -a commands options\ncommands=(\n", zsh_command,
     ")\nif (( CURRENT == 2 )); then\n    _describe command commands\n    return\nfi\ncase $words[2] in\n",
     zsh_options, zsh_end},
    {"fish", "", fish_command, "", fish_options, fish_end},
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

void cmd_completion_print(const char *name, FILE *out)
{
    const struct shell *shell = find(name);
    assert(shell); /* The option accepts no other name. */

    (void)fputs(shell->begin, out);
    for (unsigned i = 0; i < cmd_count; i++) {
        shell->command(out, &cmd_all[i]);
    }

    (void)fputs(shell->middle, out);
    for (unsigned i = 0; i < cmd_count; i++) {
        if (cmd_all[i].usage) {
            shell->options(out, &cmd_all[i]);
        }
    }
    shell->end(out);
}
