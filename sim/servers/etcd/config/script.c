/* Reads etcd's flags and variables from its command line, alone or in a start script.
 *
 * A script may assign variables, and run commands that cannot change them. Any other command is refused, since only a
 * shell could tell what etcd would get. Each command is taken to succeed, as it does where etcd starts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/file.h"

#include "sim/base/affixes.h"
#include "sim/servers/etcd/config/shell.h"
#include "sim/servers/server/machine/arguments.h"

#include <stdio.h>
#include <string.h>

static const char *const wrappers[] = {"env", "exec", "nohup", "sudo", NULL};
static const char *const programs[] = {"etcd", "*/etcd", NULL};

struct script {
    struct etcd_file *file;
    struct etcd_shell shell;
    json_t *lines;    /* The line of each variable's last assignment. */
    json_t *exported; /* A set of names. */
    bool exports_all; /* The script has run `set -a`. */
    bool has_etcd;
};

struct command {
    struct etcd_shell_token first;
    struct etcd_shell_token end; /* The operator after it. */
    uint32_t assignment_count;   /* So many of its first words are assignments. */
    json_t *fields;              /* The expansion of the other words, as pairs of text and line. */
};

static bool is_assignment(const char *word)
{
    size_t size = strspn(word, ETCD_NAME_LETTERS);
    return size > 0 && word[size] == '=';
}

static bool token_matches(struct etcd_shell_token token, const char *const *patterns)
{
    char word[ETCD_VALUE_MAX];
    (void)snprintf(word, sizeof word, "%.*s", (int)token.size, token.text);
    return etcd_name_matches(word, patterns);
}

/* An environment file needs no quotes, as in ETCD_OPTS=--data-dir /var/lib/etcd. So a word after an assignment on its
 * line is a program only if the assignment holds no flag, and a flag follows the word. */
static bool is_value(struct etcd_shell_token word, struct etcd_shell_token assignment)
{
    static const char *const with_flag[] = {"*=-*", NULL};
    return assignment.line == word.line &&
           (token_matches(assignment, with_flag) || etcd_shell_next(word).text[0] != '-');
}

bool etcd_has_command(const char *text)
{
    static const char *const quoted_programs[] = {"\"*/etcd\"", NULL};
    struct etcd_shell_token token = {.text = text, .line = 1};
    struct etcd_shell_token assignment = {0};
    bool is_first = true;
    do {
        bool starts_line = token.size == 0 || token.text[0] == '\n';
        token = etcd_shell_next(token);
        bool is_program = token_matches(token, programs) || token_matches(token, quoted_programs);
        if (starts_line && token.text[0] == ';') { /* A comment of an environment file. */
            token.size = strcspn(token.text, "\n");
        } else if (is_assignment(token.text)) {
            assignment = token;
        } else if (is_first && is_program && !is_value(token, assignment)) {
            return true;
        } else if (!token_matches(token, wrappers)) {
            is_first = token.kind != ETCD_SHELL_WORD && token.kind != ETCD_SHELL_REDIRECTION &&
                       token.kind != ETCD_SHELL_OTHER;
            assignment.line = 0;
        }
    } while (token.size > 0);
    return false;
}

static bool refuse(const struct script *script, uint32_t line, const char *text, size_t size)
{
    return etcd_file_fail(script->file, line,
                          "found \"%.*s\", whose effect only a shell can tell; save the command line of "
                          "the running etcd, as ps prints it",
                          (int)(size < 100 ? size : 100), text);
}

/* --- one command --- */

/* Returns "" after the last. */
static const char *field_at(const struct command *command, size_t slot)
{
    const char *text = json_string_value(json_array_get(json_array_get(command->fields, slot), 0));
    return text ? text : "";
}

static uint32_t line_at(const struct command *command, size_t slot)
{
    return (uint32_t)json_integer_value(json_array_get(json_array_get(command->fields, slot), 1));
}

static bool refuse_field(const struct script *script, const struct command *command, size_t slot)
{
    /* A value may be a secret. */
    return refuse(script, line_at(command, slot), field_at(command, slot),
                  strcspn(field_at(command, slot), "="));
}

static bool expand(struct script *script, struct etcd_shell_token word, bool is_whole,
                   struct server_arguments *fields)
{
    etcd_shell_expand(&script->shell, word, is_whole, fields);
    script->file->has_late_variable = script->shell.has_late_value;
    return !script->shell.has_unknown_word ||
           refuse(script, word.line, word.text, strcspn(word.text, "= \n"));
}

static bool add_fields(struct script *script, struct command *command, struct etcd_shell_token word)
{
    struct server_arguments fields = {0};
    bool is_exported = strcmp(field_at(command, 0), "export") == 0 && is_assignment(word.text);
    bool is_good = expand(script, word, is_exported, &fields);
    for (uint32_t i = 0; i < fields.count; i++) {
        (void)json_array_append_new(command->fields,
                                    json_pack("[oi]", json_string_nocheck(fields.items[i]), (int)word.line));
    }
    server_arguments_release(&fields);
    return is_good;
}

/* As a shell does, this expands a command's other words before its assignments take effect. */
static bool read_command(struct script *script, struct command *command)
{
    struct etcd_shell_token token = command->first;
    for (; token.kind == ETCD_SHELL_WORD && is_assignment(token.text); token = etcd_shell_next(token)) {
        command->assignment_count++;
    }

    for (bool is_file = false; token.kind == ETCD_SHELL_WORD || token.kind == ETCD_SHELL_REDIRECTION;
         token = etcd_shell_next(token)) {
        if (token.kind == ETCD_SHELL_WORD && !is_file && !add_fields(script, command, token)) {
            return false;
        }
        is_file = token.kind == ETCD_SHELL_REDIRECTION;
    }

    command->end = token;
    if (token.kind == ETCD_SHELL_UNCLOSED) {
        return etcd_file_fail(script->file, token.line, "found an unclosed quote");
    }
    return token.kind != ETCD_SHELL_OTHER || refuse(script, token.line, token.text, token.size);
}

/* `text` is NAME=VALUE, or a name that is to be exported. */
static void assign(struct script *script, uint32_t line, const char *text, bool is_exported)
{
    size_t size = strcspn(text, "=");
    if (text[size] == '=') {
        (void)json_object_setn_new_nocheck(script->shell.variables, text, size,
                                           json_string_nocheck(text + size + 1));
        (void)json_object_setn_new_nocheck(script->lines, text, size, json_integer(line));
    }
    if (is_exported || script->exports_all) {
        (void)json_object_setn_new_nocheck(script->exported, text, size, json_true());
    }
}

static bool run_assignments(struct script *script, const struct command *command, bool is_exported)
{
    bool is_good = true;
    struct etcd_shell_token word = command->first;
    for (uint32_t i = 0; is_good && i < command->assignment_count; i++, word = etcd_shell_next(word)) {
        struct server_arguments fields = {0};
        is_good = expand(script, word, true, &fields);
        assign(script, word.line, fields.items[0], is_exported);
        server_arguments_release(&fields);
    }
    return is_good;
}

static bool run_export(struct script *script, const struct command *command)
{
    for (size_t slot = 1; slot < json_array_size(command->fields); slot++) {
        const char *text = field_at(command, slot);
        if (!is_assignment(text) && text[strspn(text, ETCD_NAME_LETTERS)] != '\0') {
            return refuse_field(script, command, slot);
        }
        assign(script, line_at(command, slot), text, true);
    }
    return true;
}

static bool run_set(struct script *script, const struct command *command)
{
    for (size_t slot = 1; slot < json_array_size(command->fields); slot++) {
        const char *letters = field_at(command, slot);
        bool is_option = (letters[0] == '-' || letters[0] == '+') && letters[1] != '\0';
        if (!is_option || letters[1 + strspn(letters + 1, "aefouvxE")] != '\0') {
            return refuse_field(script, command, slot);
        }

        bool names_export = strchr(letters, 'a') != NULL;
        if (strchr(letters, 'o')) {
            names_export |= strcmp(field_at(command, ++slot), "allexport") == 0;
        }
        if (names_export) {
            script->exports_all = letters[0] == '-';
        }
    }
    return true;
}

/* The slot of the program, after wrappers and the assignments that env and sudo take. */
static size_t program_slot(const struct command *command)
{
    size_t slot = 0;
    while (etcd_name_matches(field_at(command, slot), wrappers) ||
           (slot > 0 && is_assignment(field_at(command, slot)))) {
        slot++;
    }
    return slot;
}

static bool add_environment(struct script *script, bool has_sudo)
{
    for (void *at = json_object_iter(script->shell.variables); at;
         at = json_object_iter_next(script->shell.variables, at)) {
        const char *name = json_object_iter_key(at);
        uint32_t line = (uint32_t)json_integer_value(json_object_get(script->lines, name));
        if (!json_object_get(script->exported, name)) {
            continue;
        }
        if (has_sudo && sim_after_prefix(name, "ETCD_")) {
            return etcd_file_fail(script->file, line,
                                  "%.100s: the host's sudoers decides whether etcd gets it; make it a flag",
                                  name);
        }
        if (!etcd_file_add_variable(script->file, line, name,
                                    json_string_value(json_object_iter_value(at)))) {
            return false;
        }
    }
    return true;
}

static bool run_etcd(struct script *script, const struct command *command, size_t program)
{
    if (script->has_etcd) {
        return etcd_file_fail(script->file, line_at(command, program),
                              "found a second command of etcd, expected one file for each member");
    }
    script->has_etcd = true;

    bool is_good = run_assignments(script, command, true);
    bool has_sudo = false;
    for (size_t slot = 0; slot < program; slot++) {
        has_sudo |= strcmp(field_at(command, slot), "sudo") == 0;
        if (is_assignment(field_at(command, slot))) {
            assign(script, line_at(command, slot), field_at(command, slot), true);
        }
    }
    is_good = is_good && add_environment(script, has_sudo);

    for (size_t slot = program + 1; is_good && slot < json_array_size(command->fields); slot++) {
        is_good = etcd_file_add_word(script->file, line_at(command, slot), field_at(command, slot - 1),
                                     field_at(command, slot));
    }
    return is_good;
}

/* `before` is the operator in front of the command. */
static bool run_command(struct script *script, const struct command *command, enum etcd_shell_kind before)
{
    static const char *const harmless[] = {"cd",    "chmod", "chown",  "echo",  "mkdir", "rm",   "sleep",
                                           "touch", "true",  "ulimit", "umask", "tee",   "wait", NULL};
    size_t program = program_slot(command);
    const char *name = field_at(command, program);
    bool has_name = program < json_array_size(command->fields);
    bool is_fallback = before == ETCD_SHELL_OR;
    bool is_harmless_exit = strcmp(name, "exit") == 0 && (is_fallback || script->has_etcd);
    if (etcd_name_matches(name, harmless) || is_harmless_exit || (!has_name && !command->assignment_count)) {
        return true;
    }
    if (is_fallback) {
        return refuse(script, command->first.line, "||", strlen("||"));
    }
    if (etcd_name_matches(name, programs)) {
        return run_etcd(script, command, program);
    }

    if (name[0] == '-' && program == 0) {
        return etcd_file_fail(
            script->file, line_at(command, 0),
            "found a flag outside etcd's command; a backslash must be the last character of the line before");
    }

    bool changes_shell = !has_name || strcmp(name, "export") == 0 || strcmp(name, "set") == 0;
    if (!changes_shell || program > 0 || (has_name && command->assignment_count > 0)) {
        return refuse_field(script, command, has_name ? program : 0);
    }
    if (!has_name) {
        return run_assignments(script, command, false);
    }
    return strcmp(name, "set") == 0 ? run_set(script, command) : run_export(script, command);
}

/* --- the script --- */

/* A pipe or "&" runs commands in a subshell, whose variables are lost. */
static bool check_subshell(const struct script *script, enum etcd_shell_kind before,
                           const struct command *command, bool list_changes_shell)
{
    struct etcd_shell_token end = command->end;
    bool is_piped = before == ETCD_SHELL_PIPE || end.kind == ETCD_SHELL_PIPE;
    bool is_lost = list_changes_shell && (is_piped || end.kind == ETCD_SHELL_BACKGROUND);
    return !is_lost || script->has_etcd || refuse(script, end.line, is_piped ? "|" : "&", 1);
}

bool etcd_file_parse_script(struct etcd_file *file, const char *text)
{
    static const char *const builtins[] = {"", "export", "set", NULL};
    struct script script = {.file = file,
                            .shell.variables = json_object(),
                            .lines = json_object(),
                            .exported = json_object()};
    struct etcd_shell_token before = {.kind = ETCD_SHELL_END, .text = text, .line = 1};
    bool list_changes_shell = false; /* A list is commands that "&&", "||" or "|" joins. */
    bool is_good = true;

    while (is_good && before.text[before.size] != '\0') {
        struct command command = {.first = etcd_shell_next(before), .fields = json_array()};
        is_good = read_command(&script, &command) && run_command(&script, &command, before.kind);
        bool is_empty = command.first.text == command.end.text;
        list_changes_shell |= !is_empty && etcd_name_matches(field_at(&command, 0), builtins);
        is_good = is_good && check_subshell(&script, before.kind, &command, list_changes_shell);
        json_decref(command.fields);

        if (is_empty) { /* A list goes on in the next line. */
            command.end.kind = before.kind;
        }
        before = command.end;
        list_changes_shell &= before.kind != ETCD_SHELL_END && before.kind != ETCD_SHELL_BACKGROUND;
    }

    json_decref(script.shell.variables);
    json_decref(script.lines);
    json_decref(script.exported);
    return is_good && (script.has_etcd || etcd_file_fail(file, 1, "found no command that starts etcd"));
}
