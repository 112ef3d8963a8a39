/* The list of settings, and environment files after EnvironmentFile= in systemd.exec(5).
 *
 * Such files have no usual extension, so the first line that is no comment decides the format. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/file.h"

#include "sim/base/affixes.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"
#include "sim/base/text_file.h"
#include "sim/servers/server/machine/arguments.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define BLANKS " \t"

bool etcd_file_fail(struct etcd_file *file, uint32_t line, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(file->error, sizeof file->error, format, list);
    va_end(list);
    for (char *at = file->error; *at != '\0'; at++) {
        if (!isprint((unsigned char)*at)) {
            *at = '?';
        }
    }
    file->error_line = line;
    return false;
}

bool etcd_name_matches(const char *name, const char *const *patterns)
{
    while (*patterns && fnmatch(*patterns, name, 0) != 0) {
        patterns++;
    }
    return *patterns != NULL;
}

const struct etcd_setting *etcd_file_find(const struct etcd_file *file, const char *name)
{
    static const struct etcd_setting absent;
    for (const struct etcd_setting *setting = file->settings; setting < file->settings + file->count;
         setting++) {
        if (strcmp(setting->name, name) == 0 && !setting->is_foreign && !setting->is_ignored) {
            return setting;
        }
    }
    return &absent;
}

/* Returns NULL on failure. */
static struct etcd_setting *store(struct etcd_file *file, uint32_t line, const char *section, const char *key,
                                  const char *name, const char *value, bool is_foreign)
{
    if (name[0] == '\0' || name[0] == '-' || name[strspn(name, ETCD_NAME_LETTERS "-.")] != '\0' ||
        strlen(name) >= ETCD_NAME_MAX) {
        (void)etcd_file_fail(file, line, "found \"%.100s\", expected the name of a setting", name);
        return NULL;
    }
    if (strlen(value) >= ETCD_VALUE_MAX) {
        (void)etcd_file_fail(file, line, "%s: found more than %d bytes, which is the limit", name,
                             ETCD_VALUE_MAX - 1);
        return NULL;
    }
    struct etcd_setting *setting = file->settings;
    struct etcd_setting *end = file->settings + file->count;
    while (setting < end && (strcmp(setting->key, key) != 0 || setting->section != section ||
                             setting->is_foreign != is_foreign)) {
        setting++;
    }
    if (setting == file->settings + ETCD_SETTINGS_MAX) {
        (void)etcd_file_fail(file, line, "found more than %d settings, which is the limit",
                             ETCD_SETTINGS_MAX);
        return NULL;
    }
    if (setting == end) {
        *setting = (struct etcd_setting){.section = section, .is_foreign = is_foreign, .is_text = true};
        file->count++;
    }
    setting->line = line;
    (void)snprintf(setting->key, sizeof setting->key, "%s", key);
    memcpy(setting->name, name, strlen(name) + 1);
    memcpy(setting->value, value, strlen(value) + 1);
    return setting;
}

enum form { VARIABLE, FLAG, FLAG_AND_VALUE };

/* Returns NULL on failure. */
static struct etcd_setting *add(struct etcd_file *file, uint32_t line, const char *name, const char *value,
                                enum form form)
{
    struct etcd_setting *setting = store(file, line, NULL, name, name, value, false);
    if (!setting) {
        return NULL;
    }
    setting->is_variable |= form == VARIABLE && value[0] != '\0';
    setting->is_flag |= form == FLAG;
    setting->has_separate_value = form == FLAG_AND_VALUE;
    if (setting->is_variable && setting->is_flag) {
        (void)etcd_file_fail(file, line, "%s: found both a flag and its variable, which etcd refuses", name);
        return NULL;
    }
    return setting;
}

struct etcd_setting *etcd_file_add_flag(struct etcd_file *file, uint32_t line, const char *name,
                                        const char *value)
{
    return add(file, line, name, value, FLAG);
}

struct etcd_setting *etcd_file_add_key(struct etcd_file *file, uint32_t line, const char *section,
                                       const char *key, const char *name, const char *value)
{
    struct etcd_setting *setting = store(file, line, section, key, name, value, false);
    if (setting) {
        setting->is_key = true;
    }
    return setting;
}

void etcd_file_remove_section(struct etcd_file *file, const char *section)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < file->count; i++) {
        const struct etcd_setting *setting = &file->settings[i];
        if (strcmp(setting->section ? setting->section : setting->key, section) != 0) {
            memmove(&file->settings[kept++], setting, sizeof *setting);
        }
    }
    file->count = kept;
}

bool etcd_file_add_foreign(struct etcd_file *file, uint32_t line, const char *name)
{
    return store(file, line, NULL, name, name, "", true) != NULL;
}

bool etcd_file_add_word(struct etcd_file *file, uint32_t line, const char *previous, const char *word)
{
    if (word[0] == '-') {
        char name[ETCD_NAME_MAX + 1];
        const char *start = word + (word[1] == '-' ? 2 : 1);
        size_t size = strcspn(start, "=");
        (void)snprintf(name, sizeof name, "%.*s", (int)size, start);
        return add(file, line, name, start[size] == '=' ? start + size + 1 : "true", FLAG) != NULL;
    }
    if (previous[0] != '-' || strchr(previous, '=')) {
        return etcd_file_fail(file, line, "found \"%.100s\", expected a flag of etcd", word);
    }
    return add(file, line, previous + strspn(previous, "-"), word, FLAG_AND_VALUE) != NULL;
}

bool etcd_file_add_command_line(struct etcd_file *file, uint32_t line, const char *text)
{
    struct server_arguments words = {0};
    bool is_good = server_arguments_split(&words, text);
    if (!is_good) {
        (void)etcd_file_fail(file, line, "found an unclosed quote");
    }
    for (uint32_t i = 0; is_good && i < words.count; i++) {
        is_good = etcd_file_add_word(file, line, i > 0 ? words.items[i - 1] : "", words.items[i]);
    }
    server_arguments_release(&words);
    return is_good;
}

bool etcd_file_add_variable(struct etcd_file *file, uint32_t line, const char *name, const char *value)
{
    static const char *const without_flag[] = {"ETCD_UNSUPPORTED_ARCH", "ETCD_VERSION", NULL};
    if (strncmp(name, "ETCD_", strlen("ETCD_")) != 0 || etcd_name_matches(name, without_flag)) {
        return etcd_file_add_foreign(file, line, name);
    }
    char flag[ETCD_NAME_MAX + 1];
    (void)snprintf(flag, sizeof flag, "%s", name + strlen("ETCD_"));
    for (char *at = flag; *at != '\0'; at++) {
        if (islower((unsigned char)*at)) { /* etcd reads only variables in upper case. */
            struct etcd_setting *setting = store(file, line, NULL, name, name, "", false);
            if (setting) {
                setting->is_ignored = true;
            }
            return setting != NULL;
        }
        *at = (char)(*at == '_' ? '-' : tolower((unsigned char)*at));
    }
    return add(file, line, flag, value, VARIABLE) != NULL;
}

/* --- environment files --- */

struct cursor {
    const char *at;
    uint32_t line;
};

/* Returns the next character, with any line ending as '\n'. It stays at the end of the text. */
static char take(struct cursor *cursor)
{
    char letter = *cursor->at;
    if (letter != '\r' && letter != '\n') {
        cursor->at += letter != '\0';
        return letter;
    }
    cursor->at += letter == '\r' && cursor->at[1] == '\n' ? 2 : 1;
    cursor->line++;
    return '\n';
}

static void skip_comments(struct cursor *cursor)
{
    while (*cursor->at != '\0' && strchr(BLANKS "\r\n#;", *cursor->at)) {
        if (strchr("#;", take(cursor))) {
            cursor->at += strcspn(cursor->at, "\r\n");
        }
    }
}

/* Many environment files have headings such as [Member], which systemd skips like any line without "=". */
static void skip_headings(struct cursor *cursor)
{
    skip_comments(cursor);
    while (*cursor->at == '[' && cursor->at[1 + strspn(cursor->at + 1, ETCD_NAME_LETTERS " ")] == ']') {
        cursor->at = strchr(cursor->at, ']') + 1;
        skip_comments(cursor);
    }
}

/* Moves past "NAME=". Returns false if the line is no assignment. */
static bool read_name(struct cursor *cursor, char name[ETCD_NAME_MAX + 1])
{
    const char *at = cursor->at;
    if (strncmp(at, "export ", strlen("export ")) == 0) { /* An init script reads the same file. */
        at += strlen("export ");
        at += strspn(at, BLANKS);
    }
    size_t size = strspn(at, ETCD_NAME_LETTERS);
    (void)snprintf(name, ETCD_NAME_MAX + 1, "%.*s", (int)size, at);
    at += size + strspn(at + size, BLANKS);
    if (*at != '=') {
        return false;
    }
    cursor->at = at + 1 + strspn(at + 1, BLANKS);
    return true;
}

/* Returns false for an unclosed quote. As in systemd, "#" starts no comment after a value. */
static bool read_value(struct cursor *cursor, char value[ETCD_VALUE_MAX + 1])
{
    char quote = '\0';
    size_t size = 0;
    size_t kept = 0; /* Without blanks at the end. */
    if (*cursor->at == '"' || *cursor->at == '\'') {
        quote = take(cursor);
    }
    for (char letter; (letter = take(cursor)) != '\0' && (quote || letter != '\n');) {
        if (letter == quote) {
            quote = '\0';
            continue;
        }
        if (letter == '\\' && (!quote || (quote == '"' && strchr("\"\\`$\r\n", *cursor->at)))) {
            letter = take(cursor);
            if (letter == '\n') {
                continue;
            }
        }
        if (size < ETCD_VALUE_MAX) {
            value[size++] = letter;
        }
        if (quote || !isblank((unsigned char)letter)) {
            kept = size;
        }
    }
    value[kept] = '\0';
    return !quote;
}

/* Without `values`, the file stands alone, and its assignments become settings. */
static bool parse_environment(struct etcd_file *file, struct cursor cursor, json_t *values)
{
    /* Units append these to the command, as Debian's does with the first. */
    static const char *const with_flags[] = {"DAEMON_ARGS", "ETCD_ARGS", "ETCD_OPTS", "ETCD_OPTIONS", NULL};
    for (skip_headings(&cursor); *cursor.at != '\0'; skip_headings(&cursor)) {
        char name[ETCD_NAME_MAX + 1];
        char value[ETCD_VALUE_MAX + 1];
        uint32_t line = cursor.line;
        if (!read_name(&cursor, name)) {
            return etcd_file_fail(file, line, "expected NAME=VALUE or a comment");
        }
        if (!read_value(&cursor, value)) {
            return etcd_file_fail(file, line, "%s: found an unclosed quote", name);
        }
        if (values) {
            (void)json_object_set_new(values, name, json_string_nocheck(value));
        } else if (!(etcd_name_matches(name, with_flags) ? etcd_file_add_command_line(file, line, value)
                                                         : etcd_file_add_variable(file, line, name, value))) {
            return false;
        }
    }
    return true;
}

/* --- any format --- */

bool etcd_file_parse(struct etcd_file *file, const char *text)
{
    char name[ETCD_NAME_MAX + 1];
    struct cursor first = {text, 1};
    skip_comments(&first);
    struct cursor ahead = first;
    skip_headings(&ahead);
    bool has_variable = read_name(&ahead, name);
    bool is_unit = *first.at == '[' && (!has_variable || !sim_starts_with(name, "ETCD_"));
    bool is_environment = !is_unit && (*first.at == '\0' || has_variable);
    bool is_yaml = !is_environment && first.at[strcspn(first.at, ":" BLANKS "\r\n")] == ':';
    bool is_document = is_yaml || strncmp(first.at, "---", strlen("---")) == 0 || *first.at == '{';
    bool is_script = !is_unit && !is_document && etcd_has_command(text);
    if ((is_unit || is_environment || is_script) && strlen(text) > ETCD_FILE_BYTES_MAX) {
        return etcd_file_fail(file, 0, "expected a unit, script or environment file of at most %d KiB",
                              ETCD_FILE_BYTES_MAX >> 10);
    }
    if (is_unit) {
        return etcd_file_parse_unit(file, text);
    }
    if (is_script) {
        return etcd_file_parse_script(file, text);
    }
    if (!(is_environment ? parse_environment(file, first, NULL) : etcd_file_parse_yaml(file, text))) {
        return false;
    }
    for (uint32_t i = 0; i < file->count; i++) {
        if (!file->settings[i].is_foreign) {
            return true;
        }
    }
    return etcd_file_fail(file, 1, "found no setting of etcd");
}

/* Returns the text, for free(), or NULL. */
static char *read_text(struct etcd_file *file, const char *path, int bytes_max)
{
    struct stat facts;
    if (stat(path, &facts) == 0 && (!S_ISREG(facts.st_mode) || facts.st_size > bytes_max)) {
        (void)etcd_file_fail(file, 0, "expected a regular file of at most %d KiB", bytes_max >> 10);
        return NULL;
    }

    const char *why = NULL;
    char *text = sim_read_text(path, (size_t)bytes_max, &why);
    if (!text) {
        (void)etcd_file_fail(file, 0, "%s", why);
    }
    return text;
}

bool etcd_file_read_variables(struct etcd_file *file, const char *path, json_t *values)
{
    char *text = read_text(file, path, ETCD_FILE_BYTES_MAX);
    if (!text) {
        return false;
    }
    bool is_good = parse_environment(file, (struct cursor){text, 1}, values);
    free(text);
    return is_good;
}

bool etcd_file_read(struct etcd_file *file, const char *path)
{
    file->path = path;
    char *text = read_text(file, path, ETCD_YAML_BYTES_MAX);
    bool is_good = text && etcd_file_parse(file, text);
    free(text);
    return is_good;
}

void etcd_file_release(struct etcd_file *file)
{
    json_decref(file->document);
    file->document = NULL;
}
