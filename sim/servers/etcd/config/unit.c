/* Reads etcd's flags and variables from a systemd unit, after systemd.service(5) and systemd.exec(5).
 *
 * Assignments are collected first, because their order in the file is not the one in which they apply: EnvironmentFile=
 * overrides Environment=, and ExecStart= expands both. An empty assignment resets its list, as in the drop-ins that
 * `systemctl cat` prints after the unit. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/etcd/config/file.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_file.h"
#include "sim/servers/server/machine/arguments.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BLANKS " \t\r"

enum { TEXT_BYTES = ETCD_FILE_BYTES_MAX + 1 };

/* Each list has items [text, line]. */
struct unit {
    struct etcd_file *file;
    const char *text;
    json_t *environment;
    json_t *environment_files;
    json_t *commands;
    json_t *variables;    /* Such items by name. */
    bool has_preparation; /* An ExecStartPre may set further variables. */
};

static json_t *new_item(const char *text, uint32_t line)
{
    return json_pack("[o, I]", json_string_nocheck(text), (json_int_t)line);
}

static const char *text_of(const json_t *item)
{
    return item ? json_string_value(json_array_get(item, 0)) : "";
}

static uint32_t line_of(const json_t *item)
{
    return (uint32_t)json_integer_value(json_array_get(item, 1));
}

static void append(char out[TEXT_BYTES], const char *text, size_t size)
{
    sim_text_append(out, TEXT_BYTES, "%.*s", (int)size, text);
}

/* --- lines --- */

/* Joins continued lines, and skips comments even among those. Returns the rest of the text. */
static const char *read_line(const char *at, uint32_t *line, char out[TEXT_BYTES])
{
    out[0] = '\0';
    for (bool continues = true; continues && *at != '\0'; (*line)++) {
        at += strspn(at, BLANKS);
        size_t size = strcspn(at, "\n");
        const char *next = at + size + (at[size] == '\n');
        while (size > 0 && strchr(BLANKS, at[size - 1])) {
            size--;
        }
        if (*at == '#' || *at == ';') {
            continues = out[0] != '\0';
        } else {
            continues = size > 0 && at[size - 1] == '\\';
            append(out, at, size - continues);
            append(out, " ", continues);
        }
        at = next;
    }
    return at;
}

/* Specifiers other than the unit's name describe the host, and appear in settings that are replaced. */
static void expand_specifiers(const struct unit *unit, const char *text, char out[TEXT_BYTES])
{
    const char *name = unit->file->path ? basename(unit->file->path) : "etcd";
    out[0] = '\0';
    for (const char *sign; (sign = strchr(text, '%')) && sign[1] != '\0'; text = sign + 2) {
        append(out, text, (size_t)(sign - text));
        if (sign[1] == '%') {
            append(out, "%", 1);
        } else if (strchr("pPN", sign[1])) {
            append(out, name, strcspn(name, "@."));
        } else {
            append(out, "host", strlen("host"));
        }
    }
    append(out, text, strlen(text));
}

static bool assign(struct unit *unit, uint32_t line, char *text)
{
    if (text[0] == '-') {
        return etcd_file_fail(unit->file, line,
                              "found a flag outside ExecStart; a backslash must be the last character of the "
                              "line before");
    }

    char *value = strchr(text, '=');
    if (!value) {
        return etcd_file_fail(unit->file, line, "expected NAME=VALUE, a section or a comment");
    }
    value += 1 + strspn(value + 1, BLANKS);
    text[strcspn(text, BLANKS "=")] = '\0';
    json_t *list = NULL;
    if (strcmp(text, "Environment") == 0) {
        list = unit->environment;
    } else if (strcmp(text, "EnvironmentFile") == 0) {
        list = unit->environment_files;
    } else if (strcmp(text, "ExecStart") == 0) {
        list = unit->commands;
    } else {
        unit->has_preparation |= strcmp(text, "ExecStartPre") == 0;
        return etcd_file_add_foreign(unit->file, line, text);
    }
    char *expanded = sim_allocate(TEXT_BYTES);
    expand_specifiers(unit, value, expanded);
    (void)(value[0] == '\0' ? json_array_clear(list) : json_array_append_new(list, new_item(expanded, line)));
    free(expanded);
    return true;
}

static bool read_assignments(struct unit *unit, const char *at)
{
    char *text = sim_allocate(TEXT_BYTES);
    bool is_in_service = false;
    bool is_good = true;
    for (uint32_t next = 1; is_good && *at != '\0';) {
        uint32_t line = next;
        at = read_line(at, &next, text);
        if (text[0] == '[') {
            is_in_service = strcmp(text, "[Service]") == 0;
        } else if (is_in_service && text[0] != '\0') {
            is_good = assign(unit, line, text);
        }
    }
    free(text);
    return is_good;
}

/* --- variables --- */

static bool split(struct unit *unit, uint32_t line, const char *text, struct server_arguments *words)
{
    return server_arguments_split(words, text) || etcd_file_fail(unit->file, line, "found an unclosed quote");
}

static bool read_environment(struct unit *unit, const json_t *item)
{
    struct server_arguments words = {0};
    bool is_good = split(unit, line_of(item), text_of(item), &words);
    for (uint32_t i = 0; is_good && i < words.count; i++) {
        char *equals = strchr(words.items[i], '=');
        if (equals) {
            *equals = '\0';
            (void)json_object_set_new_nocheck(unit->variables, words.items[i],
                                              new_item(equals + 1, line_of(item)));
        } else {
            is_good = etcd_file_fail(unit->file, line_of(item),
                                     "Environment: found \"%.100s\", expected NAME=VALUE", words.items[i]);
        }
    }
    server_arguments_release(&words);
    return is_good;
}

/* /etc/default/etcd has the same name as etcd's binary, and often as a folder. */
static bool is_text_file(const char *path)
{
    const char *why = NULL;
    char *text = sim_read_text(path, ETCD_FILE_BYTES_MAX, &why);
    bool is_text = text != NULL;
    free(text);
    return is_text;
}

/* A unit that was copied from its host has its file beside it. An optional file must exist too, since most hosts keep all
 * their settings there, and a run with etcd's defaults would pass for one with those. */
static bool read_environment_file(struct unit *unit, const json_t *item)
{
    struct etcd_file *file = unit->file;
    bool is_optional = text_of(item)[0] == '-';
    const char *named = text_of(item) + is_optional;
    const char *own = file->path ? file->path : "";
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%.*s%s", (int)(basename(own) - own), own, basename(named));
    if (strcmp(path, own) == 0 || !is_text_file(path)) {
        (void)snprintf(path, sizeof path, "%s", named);
    }
    if (!file->path || access(path, F_OK) != 0) {
        return etcd_file_fail(file, line_of(item),
                              "EnvironmentFile: found no %.200s; copy it beside the unit%s", named,
                              is_optional ? ", or create it empty there if the host has none" : "");
    }
    json_t *values = json_object();
    bool is_good = etcd_file_read_variables(file, path, values);
    for (void *at = json_object_iter(values); at; at = json_object_iter_next(values, at)) {
        (void)json_object_set_new_nocheck(unit->variables, json_object_iter_key(at),
                                          new_item(json_string_value(json_object_iter_value(at)),
                                                   line_of(item)));
    }
    json_decref(values);
    if (!is_good) {
        char cause[sizeof file->error];
        memcpy(cause, file->error, sizeof cause);
        return etcd_file_fail(file, line_of(item), "%.200s:%u: %.300s", path, file->error_line, cause);
    }
    return true;
}

/* --- the command --- */

/* "$NAME" as a whole word is split into words, and "${NAME}" is replaced within one. */
static bool expand_word(struct unit *unit, uint32_t line, const char *word, struct server_arguments *words)
{
    if (word[0] == '$' && !strchr("${", word[1])) {
        return split(unit, line, text_of(json_object_get(unit->variables, word + 1)), words);
    }
    char *out = sim_allocate(TEXT_BYTES);
    for (const char *sign; (sign = strchr(word, '$'));) {
        const char *end = sign[1] == '{' ? strchr(sign, '}') : NULL;
        append(out, word, (size_t)(sign - word) + (end ? 0 : 1));
        if (end) {
            const json_t *variable = json_object_getn(unit->variables, sign + 2, (size_t)(end - sign) - 2);
            append(out, text_of(variable), strlen(text_of(variable)));
            if (!variable && unit->has_preparation) {
                unit->file->has_late_variable = true;
                append(out, sign, (size_t)(end - sign) + 1);
            }
        }
        word = end ? end + 1 : sign + 1 + (sign[1] == '$');
    }
    server_arguments_add(words, "%s%s", out, word);
    free(out);
    return true;
}

/* A shell also expands "$NAME" within a word, which systemd writes as "${NAME}". */
static void add_shell_word(struct server_arguments *words, const char *word)
{
    static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
    char *out = sim_allocate(TEXT_BYTES);
    for (const char *at = word; *at != '\0'; at++) {
        size_t size = *at == '$' && at > word ? strspn(at + 1, letters) : 0;
        append(out, at, 1);
        if (size > 0) {
            append(out, "{", 1);
            append(out, at + 1, size);
            append(out, "}", 1);
            at += size;
        }
    }
    server_arguments_add(words, "%s", out);
    free(out);
}

/* Replaces `sh -c "NAME=VALUE exec etcd FLAG"` by the words of that one command, and takes its variables. */
static bool unwrap_shell(struct unit *unit, uint32_t line, struct server_arguments *words)
{
    static const char *const shells[] = {"sh", "*/sh", "bash", "*/bash", "*/dash", NULL};
    if (words->count != 3 || !etcd_name_matches(words->items[0], shells) ||
        strcmp(words->items[1], "-c") != 0) {
        return true;
    }

    struct server_arguments inner = {0};
    bool is_simple = !strpbrk(words->items[2], ";&|<>");
    bool is_good = split(unit, line, words->items[2], &inner);
    server_arguments_release(words);
    for (uint32_t i = 0; is_good && is_simple && i < inner.count; i++) {
        char *word = inner.items[i];
        char *equals = words->count == 0 ? strchr(word, '=') : NULL;
        if (equals) {
            *equals = '\0';
            is_simple = strncmp(word, "ETCD_", strlen("ETCD_")) != 0 || !strpbrk(equals + 1, "$`");
            (void)json_object_set_new_nocheck(unit->variables, word, new_item(equals + 1, line));
        } else if (words->count > 0 || strcmp(word, "exec") != 0) {
            is_simple = !strchr(word, '`') && !strstr(word, "$(");
            add_shell_word(words, word);
        }
    }
    server_arguments_release(&inner);
    return is_good &&
           (is_simple ||
            etcd_file_fail(
                unit->file, line,
                "ExecStart: expected one simple command in the shell; a script needs --deployment"));
}

/* A variable that only supplies words to the command line is no setting of its own. */
static bool add_variables(struct unit *unit, const json_t *command)
{
    bool is_good = true;
    for (void *at = json_object_iter(unit->variables); is_good && at;
         at = json_object_iter_next(unit->variables, at)) {
        const char *name = json_object_iter_key(at);
        const json_t *item = json_object_iter_value(at);
        bool has_flags = text_of(item)[0] == '-' || strncmp(name, "ETCD_", strlen("ETCD_")) != 0;
        if (!has_flags || !strstr(text_of(command), name)) {
            is_good = etcd_file_add_variable(unit->file, line_of(item), name, text_of(item));
        }
    }
    return is_good;
}

/* A command often has one flag on each line. Returns `first`, its first line, for a flag that a variable supplies. */
static uint32_t line_of_flag(const struct unit *unit, uint32_t first, const char *flag)
{
    size_t size = strcspn(flag, "=");
    uint32_t found = first;
    const char *at = unit->text;
    for (uint32_t line = 1; *at != '\0'; line++) {
        const char *end = at + strcspn(at, "\n");
        bool is_skipped = line < first || strchr("#;", at[strspn(at, BLANKS)]);
        const char *word = is_skipped ? NULL : memmem(at, (size_t)(end - at), flag, size);
        if (word && strchr("=\"\n" BLANKS, word[size])) {
            found = line;
        }
        if (!is_skipped && !memchr(at, '\\', (size_t)(end - at))) {
            break;
        }
        at = end + (*end == '\n');
    }
    return found;
}

static bool read_command(struct unit *unit, const json_t *item)
{
    static const char *const programs[] = {"etcd", "*/etcd", "*/etcd-[0-9v]*", NULL};
    struct server_arguments written = {0};
    struct server_arguments words = {0};
    uint32_t line = line_of(item);
    size_t prefix_size = strspn(text_of(item), "-@:+!");
    bool is_good = split(unit, line, text_of(item) + prefix_size, &written) &&
                   unwrap_shell(unit, line, &written) && add_variables(unit, item);
    if (is_good && (written.count == 0 || !etcd_name_matches(written.items[0], programs))) {
        is_good = etcd_file_fail(unit->file, line,
                                 "ExecStart: expected etcd itself as the program; a script or a container "
                                 "needs --deployment");
    }
    bool has_own_name = memchr(text_of(item), '@', prefix_size) != NULL;
    for (uint32_t i = 1 + has_own_name; is_good && i < written.count; i++) {
        is_good = expand_word(unit, line, written.items[i], &words);
    }
    for (uint32_t i = 0; is_good && i < words.count; i++) {
        if (words.items[i][0] == '-') {
            line = line_of_flag(unit, line_of(item), words.items[i]);
        }
        is_good = etcd_file_add_word(unit->file, line, i > 0 ? words.items[i - 1] : "", words.items[i]);
    }
    server_arguments_release(&written);
    server_arguments_release(&words);
    return is_good;
}

static bool apply(struct unit *unit)
{
    bool is_good = true;
    for (size_t i = 0; is_good && i < json_array_size(unit->environment); i++) {
        is_good = read_environment(unit, json_array_get(unit->environment, i));
    }
    for (size_t i = 0; is_good && i < json_array_size(unit->environment_files); i++) {
        is_good = read_environment_file(unit, json_array_get(unit->environment_files, i));
    }
    size_t count = json_array_size(unit->commands);
    if (is_good && count != 1) {
        return etcd_file_fail(unit->file, count > 1 ? line_of(json_array_get(unit->commands, 1)) : 1,
                              "found %zu commands, expected one ExecStart in [Service]; for a drop-in, pass "
                              "the output of systemctl cat",
                              count);
    }
    const json_t *command = json_array_get(unit->commands, 0);
    return is_good && read_command(unit, command);
}

bool etcd_file_parse_unit(struct etcd_file *file, const char *text)
{
    char drop_ins[PATH_MAX];
    (void)snprintf(drop_ins, sizeof drop_ins, "%s.d", file->path ? file->path : "");
    if (file->path && access(drop_ins, F_OK) == 0) {
        return etcd_file_fail(file, 1, "%.200s may change this unit; pass the output of systemctl cat",
                              drop_ins);
    }
    struct unit unit = {file, text, json_array(), json_array(), json_array(), json_object(), false};
    bool is_good = read_assignments(&unit, text) && apply(&unit);
    json_decref(unit.environment);
    json_decref(unit.environment_files);
    json_decref(unit.commands);
    json_decref(unit.variables);
    return is_good;
}
