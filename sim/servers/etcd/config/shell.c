/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/shell.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/servers/etcd/config/file.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\n"
#define CONTINUATION "\\\n"

enum { FIELD_BYTES = ETCD_FILE_BYTES_MAX + 1 };

/* --- tokens --- */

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

/* Returns what follows the escape, substitution or single character at `at`, and follows the quotes. */
static const char *skip_part(const char *at, char *quote)
{
    if (*quote != '\'') {
        if (at[0] == '\\' && at[1] != '\0') {
            return at + 2;
        }
        if (sim_after_prefix(at, "$(")) {
            return skip_brackets(at + 1, ')');
        }
        if (sim_after_prefix(at, "${")) {
            return skip_brackets(at + 1, '}');
        }
        if (at[0] == '$' && at[1] != '\0' && strchr("123456789@*#?$!", at[1])) {
            return at + 2;
        }
        if (at[0] == '$') {
            return at + 1 + strspn(at + 1, ETCD_NAME_LETTERS);
        }
        if (at[0] == '`' && strchr(at + 1, '`')) {
            return strchr(at + 1, '`') + 1;
        }
    }

    if (*at == *quote) {
        *quote = '\0';
    } else if (!*quote && strchr("'\"", *at)) {
        *quote = *at;
    }
    return at + 1;
}

static const char *skip_space(const char *at)
{
    at += strspn(at, " \t");
    while (sim_after_prefix(at, CONTINUATION)) {
        at += strlen(CONTINUATION);
        at += strspn(at, " \t");
    }
    if (*at == '#') {
        at += strcspn(at, "\n");
    }
    return at;
}

struct etcd_shell_token etcd_shell_next(struct etcd_shell_token token)
{
    /* An operator stands above those that it starts with. */
    static const struct {
        const char *text;
        enum etcd_shell_kind kind;
    } operators[] = {
        {"&&", ETCD_SHELL_AND},          {"||", ETCD_SHELL_OR},          {"<<", ETCD_SHELL_OTHER},
        {"&>>", ETCD_SHELL_REDIRECTION}, {"&>", ETCD_SHELL_REDIRECTION}, {">>", ETCD_SHELL_REDIRECTION},
        {">&", ETCD_SHELL_REDIRECTION},  {">", ETCD_SHELL_REDIRECTION},  {"<", ETCD_SHELL_REDIRECTION},
        {"|", ETCD_SHELL_PIPE},          {"&", ETCD_SHELL_BACKGROUND},   {";", ETCD_SHELL_END},
        {"\n", ETCD_SHELL_END},          {"(", ETCD_SHELL_OTHER},        {")", ETCD_SHELL_OTHER},
    };
    const char *at = skip_space(token.text + token.size);
    struct etcd_shell_token next = {.kind = ETCD_SHELL_END, .text = at, .line = token.line};
    for (const char *passed = token.text; passed < at; passed++) {
        next.line += *passed == '\n';
    }
    if (*at == '\0') {
        return next;
    }

    bool has_descriptor = strchr("012", at[0]) && at[1] == '>';
    for (size_t i = 0; i < sizeof operators / sizeof operators[0]; i++) {
        if (sim_after_prefix(at + has_descriptor, operators[i].text)) {
            next.kind = operators[i].kind;
            next.size = has_descriptor + strlen(operators[i].text);
            return next;
        }
    }

    char quote = '\0';
    while (*at != '\0' && (quote || !strchr(BLANKS ";&|<>()", *at))) {
        at = skip_part(at, &quote);
    }
    next.kind = quote ? ETCD_SHELL_UNCLOSED : ETCD_SHELL_WORD;
    next.size = (size_t)(at - next.text);
    return next;
}

/* --- expansion --- */

struct expansion {
    struct etcd_shell *shell;
    struct server_arguments *fields;
    struct sim_text field;
    bool is_assignment;
    bool has_quotes; /* The field exists even if it is empty. */
    char quote;
};

static void end_field(struct expansion *expansion)
{
    if (expansion->field.length > 0 || expansion->has_quotes) {
        server_arguments_add(expansion->fields, "%s", expansion->field.data);
    }
    expansion->field = sim_text_in(expansion->field.data, FIELD_BYTES);
    expansion->has_quotes = false;
}

static void add_value(struct expansion *expansion, const char *value, size_t size)
{
    bool is_split = !expansion->quote && !expansion->is_assignment;
    if (is_split && json_object_get(expansion->shell->variables, "IFS")) {
        expansion->shell->has_unknown_word = true;
    }

    for (const char *at = value; at < value + size; at++) {
        if (is_split && strchr(BLANKS, *at)) {
            end_field(expansion);
        } else {
            sim_text_add(&expansion->field, "%c", *at);
        }
    }
}

static void add_late_value(struct expansion *expansion, const char *name, size_t size)
{
    expansion->shell->has_late_value = true;
    sim_text_add(&expansion->field, "${%.*s}", (int)size, name);
}

/* The text from `name` to `end` follows "$" or "${". Of the operators in braces, only a default is understood. */
static void add_variable(struct expansion *expansion, const char *name, const char *end)
{
    size_t size = strspn(name, ETCD_NAME_LETTERS);
    if (name + size > end) { /* $1st is the first argument, and "st". */
        size = (size_t)(end - name);
    }
    const char *value = json_string_value(json_object_getn(expansion->shell->variables, name, size));
    const char *rest = name + size;
    bool is_plain = rest == end;
    if (!is_plain && *rest == ':') {
        rest++;
        if (value && value[0] == '\0') {
            value = NULL;
        }
    }
    bool has_default = !is_plain && *rest == '-';
    expansion->shell->has_unknown_word |= !is_plain && *rest == '=';

    if (value && (is_plain || has_default)) {
        add_value(expansion, value, strlen(value));
    } else if (has_default && strcspn(rest, "$`'\"\\}") == (size_t)(end - rest)) {
        add_value(expansion, rest + 1, (size_t)(end - rest) - 1);
    } else {
        add_late_value(expansion, name, size);
    }
}

/* Scripts write a quota as $((8*1024*1024*1024)). Returns false if the text is no such product. */
static bool add_product(struct expansion *expansion, const char *at)
{
    long long product = 1;
    for (at = sim_after_prefix(at, "$(("); at; at = sim_after_prefix(at, "*")) {
        char *end = NULL;
        long long factor = strtoll(at, &end, 0);
        if (end == at || ckd_mul(&product, product, factor)) {
            return false;
        }
        at = end + strspn(end, BLANKS);
        if (sim_after_prefix(at, "))")) {
            sim_text_add(&expansion->field, "%lld", product);
            return true;
        }
    }
    return false;
}

/* The part has several characters, so it is an escape or a substitution. */
static void add_part(struct expansion *expansion, const char *at, const char *end)
{
    if (at[0] == '\\') {
        bool keeps_backslash = expansion->quote && !strchr("$`\"\\\n", at[1]);
        if (at[1] != '\n') {
            sim_text_add(&expansion->field, "%s%c", keeps_backslash ? "\\" : "", at[1]);
        }
    } else if (at[0] == '`' || at[1] == '(') {
        if (!add_product(expansion, at)) {
            add_late_value(expansion, "command", strlen("command"));
        }
    } else if (at[1] == '{') {
        add_variable(expansion, at + 2, end - (end[-1] == '}'));
    } else {
        add_variable(expansion, at + 1, end);
    }
}

void etcd_shell_expand(struct etcd_shell *shell, struct etcd_shell_token word, bool is_assignment,
                       struct server_arguments *fields)
{
    /* A script that stands for a member is started without arguments. */
    static const char *const own_arguments[] = {"$@", "\"$@\"", "${@}", "\"${@}\"", "$*"};
    for (size_t i = 0; i < sizeof own_arguments / sizeof own_arguments[0]; i++) {
        if (sim_after_prefix(word.text, own_arguments[i]) == word.text + word.size) {
            return;
        }
    }

    struct expansion expansion = {.shell = shell, .fields = fields, .is_assignment = is_assignment};
    expansion.field = sim_text_in(sim_allocate(FIELD_BYTES), FIELD_BYTES);
    for (const char *at = word.text; at < word.text + word.size;) {
        char quote = expansion.quote;
        const char *end = skip_part(at, &expansion.quote);
        if (quote != expansion.quote) {
            expansion.has_quotes = true;
        } else if (end - at == 1) {
            sim_text_add(&expansion.field, "%c", *at);
        } else {
            add_part(&expansion, at, end);
        }
        at = end;
    }

    end_field(&expansion);
    free(expansion.field.data);
}
