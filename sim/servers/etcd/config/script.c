/* Reads etcd's flags and variables from its command line, alone or in a start script.
 *
 * A script may assign variables, and run commands that cannot change them. Any other command is refused, since only a
 * shell could tell what etcd would get. A value that depends on the host, such as $(hostname), stays in its word as
 * ${NAME}, like a variable that a unit sets at its start. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/file.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/servers/server/machine/arguments.h"

#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS " \t"

enum { TEXT_BYTES = ETCD_FILE_BYTES_MAX + 1 };

static const char *const wrappers[] = {"exec", "nohup", "sudo", NULL};
static const char *const programs[] = {"etcd", "*/etcd", NULL};

enum command { NO_COMMAND, ASSIGNMENTS, EXPORT, SET, ETCD, HARMLESS };

struct script {
    struct etcd_file *file;
    json_t *variables;
    uint32_t line;
    enum command command;          /* The command that the current line begins or continues. */
    char previous[ETCD_VALUE_MAX]; /* The last word of etcd's command. */
    bool has_etcd;
    bool exports_all; /* The script has run `set -a`. */
};

static const char *next_line(const char *at)
{
    at += strcspn(at, "\r\n");
    at += at[0] == '\r' && at[1] == '\n';
    return at + (*at != '\0');
}

static bool starts_etcd(const char *line)
{
    char word[ETCD_VALUE_MAX];
    do {
        line += strspn(line, BLANKS);
        (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(line, BLANKS "\r\n"), line);
        line += strlen(word);
    } while (etcd_name_matches(word, wrappers));
    return etcd_name_matches(word, programs) && !strchr(word, '=') && word[0] != '#';
}

bool etcd_has_command(const char *text)
{
    while (*text != '\0' && !starts_etcd(text)) {
        text = next_line(text);
    }
    return *text != '\0';
}

/* --- variables --- */

static void add_unknown(struct script *script, struct sim_text *out, const char *name, size_t size)
{
    script->file->has_late_variable = true;
    sim_text_add(out, "${%.*s}", (int)size, name);
}

/* Returns what follows the bracket that closes the one at `open`. */
static const char *skip_brackets(const char *open, char closing)
{
    const char *at = open + 1;
    for (uint32_t depth = 1; depth > 0 && *at != '\0'; at++) {
        depth += *at == *open;
        depth -= *at == closing;
    }
    return at;
}

/* `at` follows a dollar sign. Of the operators in braces, only a default is understood. Returns the rest. */
static const char *expand_variable(struct script *script, const char *at, struct sim_text *out)
{
    bool has_braces = *at == '{';
    const char *name = at + has_braces;
    size_t size = strspn(name, ETCD_NAME_LETTERS);
    const char *end = has_braces ? skip_brackets(at, '}') : name + size;
    const char *value = json_string_value(json_object_getn(script->variables, name, size));
    const char *fallback = has_braces ? sim_after_prefix(name + size + (name[size] == ':'), "-") : NULL;
    bool is_plain = !has_braces || name[size] == '}';

    if (value && (is_plain || fallback)) {
        sim_text_add(out, "%s", value);
    } else if (fallback && end[-1] == '}' && !memchr(fallback, '$', (size_t)(end - fallback))) {
        sim_text_add(out, "%.*s", (int)(end - fallback) - 1, fallback);
    } else {
        add_unknown(script, out, name, size);
    }
    return end;
}

/* Scripts write a quota as $((8*1024*1024*1024)). Returns the rest, or NULL if the text is no such product. */
static const char *expand_product(const char *at, struct sim_text *out)
{
    long long product = 1;
    for (at = sim_after_prefix(at, "$(("); at; at = sim_after_prefix(at, "*")) {
        char *end = NULL;
        long long factor = strtoll(at, &end, 10);
        if (end == at || ckd_mul(&product, product, factor)) {
            return NULL;
        }
        at = end + strspn(end, BLANKS);
        if (sim_after_prefix(at, "))")) {
            sim_text_add(out, "%lld", product);
            return at + strlen("))");
        }
    }
    return NULL;
}

static void expand(struct script *script, const char *at, struct sim_text *out)
{
    char quote = '\0';
    while (*at != '\0') {
        bool is_active = quote != '\'';
        const char *after_product = is_active ? expand_product(at, out) : NULL;
        if (after_product) {
            at = after_product;
        } else if (is_active && sim_after_prefix(at, "$(")) {
            add_unknown(script, out, "command", strlen("command"));
            at = skip_brackets(at + 1, ')');
        } else if (is_active && *at == '`' && strchr(at + 1, '`')) {
            add_unknown(script, out, "command", strlen("command"));
            at = strchr(at + 1, '`') + 1;
        } else if (is_active && sim_after_prefix(at, "$@")) { /* The script's own arguments. */
            at += strlen("$@");
        } else if (is_active && at[0] == '$' && at[1] != '\0' && strchr("{" ETCD_NAME_LETTERS, at[1])) {
            at = expand_variable(script, at + 1, out);
        } else if (!quote && *at == '#' && (out->length == 0 || strchr(BLANKS, at[-1]))) {
            return;
        } else {
            if (*at == quote) {
                quote = '\0';
            } else if (!quote && strchr("'\"", *at)) {
                quote = *at;
            }
            int size = is_active && at[0] == '\\' && at[1] != '\0' ? 2 : 1;
            sim_text_add(out, "%.*s", size, at);
            at += size;
        }
    }
}

/* --- commands --- */

static bool is_assignment(const char *word)
{
    size_t size = strspn(word, ETCD_NAME_LETTERS);
    return size > 0 && word[size] == '=';
}

/* etcd sees only exported variables. */
static bool take_variable(struct script *script, char *word)
{
    if (is_assignment(word)) {
        char *equals = strchr(word, '=');
        *equals = '\0';
        (void)json_object_set_new_nocheck(script->variables, word, json_string_nocheck(equals + 1));
    }

    const char *value = json_string_value(json_object_get(script->variables, word));
    bool is_exported = script->command == EXPORT || script->exports_all;
    bool is_for_etcd = is_exported && value && !script->has_etcd;
    return !is_for_etcd || etcd_file_add_variable(script->file, script->line, word, value);
}

static bool take_first_word(struct script *script, char *word)
{
    static const char *const harmless[] = {"cd",    "chmod", "chown",  "echo",  "mkdir", "rm",
                                           "sleep", "touch", "ulimit", "umask", "wait",  NULL};
    if (is_assignment(word)) {
        script->command = ASSIGNMENTS;
        return take_variable(script, word);
    }

    if (etcd_name_matches(word, programs)) {
        if (script->has_etcd) {
            return etcd_file_fail(script->file, script->line,
                                  "found a second command of etcd, expected one file for each member");
        }
        script->has_etcd = true;
        script->command = ETCD;
    } else if (strcmp(word, "export") == 0) {
        script->command = EXPORT;
    } else if (strcmp(word, "set") == 0) {
        script->command = SET;
    } else if (etcd_name_matches(word, harmless)) {
        script->command = HARMLESS;
    } else if (!etcd_name_matches(word, wrappers)) {
        return etcd_file_fail(
            script->file, script->line,
            "found \"%.100s\", whose effect only a shell can tell; save the command line of "
            "the running etcd, as ps prints it",
            word);
    }
    return true;
}

static bool take_word(struct script *script, char *word)
{
    static const char *const endings[] = {">*", "[12&]>*", "&", "|", NULL};
    if (script->command == NO_COMMAND) {
        return take_first_word(script, word);
    }
    if (strcmp(word, "&&") == 0 && !script->has_etcd) {
        script->command = NO_COMMAND;
        return true;
    }
    if (script->command == SET) {
        if ((word[0] == '-' || word[0] == '+') && strchr(word, 'a')) {
            script->exports_all = word[0] == '-';
        }
        return true;
    }
    if (script->command == ASSIGNMENTS && !is_assignment(word)) {
        return etcd_file_fail(
            script->file, script->line,
            "found a command after an assignment, expected export NAME=VALUE on its own line");
    }
    if (script->command == ASSIGNMENTS || script->command == EXPORT) {
        return take_variable(script, word);
    }
    if (script->command == HARMLESS || etcd_name_matches(word, endings)) {
        script->command = HARMLESS;
        return true;
    }

    bool is_good = word[0] == '\0' || etcd_file_add_word(script->file, script->line, script->previous, word);
    (void)snprintf(script->previous, sizeof script->previous, "%s", word);
    return is_good;
}

static bool read_line(struct script *script, const char *text)
{
    char *expanded = sim_allocate(TEXT_BYTES);
    struct sim_text out = sim_text_in(expanded, TEXT_BYTES);
    expand(script, text, &out);

    struct server_arguments words = {0};
    bool is_good = server_arguments_split(&words, expanded) ||
                   etcd_file_fail(script->file, script->line, "found an unclosed quote");
    for (uint32_t i = 0; is_good && i < words.count; i++) {
        is_good = take_word(script, words.items[i]);
    }
    server_arguments_release(&words);
    free(expanded);
    return is_good;
}

bool etcd_file_parse_script(struct etcd_file *file, const char *text)
{
    struct script script = {.file = file, .variables = json_object(), .line = 1};
    bool is_good = true;
    for (const char *at = text; is_good && *at != '\0'; at = next_line(at), script.line++) {
        size_t size = strcspn(at, "\r\n");
        bool continues = size > 0 && at[size - 1] == '\\';
        char *line = memcpy(sim_allocate(size + 1), at, size - continues);
        is_good = read_line(&script, line);
        free(line);
        if (!continues) {
            script.command = NO_COMMAND;
        }
    }

    json_decref(script.variables);
    return is_good && (script.has_etcd || etcd_file_fail(file, 1, "found no command that starts etcd"));
}
