/* Interpolation and environment files, after the Compose specification's chapters of those names. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/compose/inside.h"

#include "sim/base/environment.h"

#include <stdlib.h>

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789"

struct expansion {
    struct compose_reader *reader;
    uint32_t line;
    const json_t *locals;
    char *text;
    size_t size;
    size_t capacity;
};

/* Replay lines name what is recorded. What a line of .env takes from the environment counts only once it is used. */
static json_t *record_of(const struct compose_reader *reader)
{
    return reader->line_needs ? reader->line_needs : reader->options->variables;
}

static const char *from_outside(struct compose_reader *reader, const char *name)
{
    json_t *variables =
        json_object_get(reader->options->variables, name) ? reader->options->variables : record_of(reader);
    if (!json_object_get(variables, name)) {
        const char *value = getenv(name);
        (void)json_object_set(variables, name, value ? compose_string(reader, 0, value) : json_null());
    }
    return json_string_value(json_object_get(variables, name));
}

const char *compose_variable(struct compose_reader *reader, const char *name)
{
    const char *value = from_outside(reader, name);
    if (!value) {
        (void)json_object_update_missing(record_of(reader), json_object_get(reader->needs, name));
        value = json_string_value(json_object_get(reader->defaults, name));
    }
    return !value && strcmp(name, "COMPOSE_PROJECT_NAME") == 0 ? reader->project : value;
}

/* Such a value is no secret, and reports must be able to name the service. */
static bool is_in_service_name(const json_t *services, const char *value)
{
    for (size_t i = 0; i < json_array_size(services); i++) {
        if (strstr(json_string_value(json_object_get(json_array_get(services, i), "name")), value)) {
            return true;
        }
    }
    return false;
}

void compose_hide_inherited(const struct compose_reader *reader, const json_t *services)
{
    json_t *variables = reader->options->variables;
    for (void *at = json_object_iter(variables); at; at = json_object_iter_next(variables, at)) {
        const char *name = json_object_iter_key(at);
        const char *value = json_string_value(json_object_iter_value(at));
        if (value && !json_object_get(reader->given, name) && !is_in_service_name(services, value)) {
            sim_environment_add(name, value);
        }
    }
}

static void put(struct expansion *out, const char *text, size_t size)
{
    if (out->size + size >= out->capacity) {
        out->capacity = 2 * (out->size + size) + 1;
        out->text =
            memcpy(compose_allocate(out->reader, out->capacity), out->text ? out->text : "", out->size);
    }
    memcpy(out->text + out->size, text, size);
    out->size += size;
}

static size_t name_size(const char *text)
{
    return text[0] >= '0' && text[0] <= '9' ? 0 : strspn(text, NAME_BYTES);
}

static const char *look_up(const struct expansion *out, const char *name)
{
    const char *value = compose_variable(out->reader, name);
    return value ? value : json_string_value(json_object_get(out->locals, name));
}

static void note_unset(const struct expansion *out, const char *name)
{
    compose_note(out->reader, out->line, "variables that are not set, and so are empty", name);
}

static const char *closing_brace(const char *text)
{
    for (int depth = 1; *text != '\0'; text++) {
        depth += (*text == '{') - (*text == '}');
        if (depth == 0) {
            return text;
        }
    }
    return NULL;
}

static void expand(struct expansion *out, const char *text, int depth);

/* `text` follows "${". Returns what follows the closing brace. */
static const char *expand_braces(struct expansion *out, const char *text, int depth)
{
    const char *name = compose_format(out->reader, "%.*s", (int)name_size(text), text);
    const char *end = closing_brace(text);
    const char *sign = text + strlen(name);
    bool has_colon = *sign == ':';
    sign += has_colon;
    if (!end || name[0] == '\0' || !strchr(has_colon ? "-+?" : "-+?}", *sign) || depth > COMPOSE_DEPTH_MAX) {
        compose_fail(out->reader, out->line,
                     "found \"${%.60s\", expected ${NAME} or ${NAME:-default}; write $$ for a dollar sign",
                     text);
    }
    char modifier = *sign;
    const char *value = look_up(out, name);
    bool is_set = value && !(has_colon && value[0] == '\0');
    const char *word =
        compose_format(out->reader, "%.*s", modifier == '}' ? 0 : (int)(end - sign - 1), sign + 1);
    if (modifier == '?' && !is_set) {
        compose_fail(out->reader, out->line, "the variable %.100s is required: %.200s", name, word);
    }
    if (modifier == '}' && !is_set) {
        note_unset(out, name);
    }
    if (modifier == '+' ? is_set : !is_set) {
        expand(out, word, depth + 1);
    } else if (modifier != '+') {
        put(out, value, strlen(value));
    }
    return end + 1;
}

static void expand(struct expansion *out, const char *text, int depth)
{
    for (const char *dollar; (dollar = strchr(text, '$'));) {
        size_t size = name_size(dollar + 1);
        put(out, text, (size_t)(dollar - text));
        if (dollar[1] == '{') {
            text = expand_braces(out, dollar + 2, depth);
        } else if (size > 0) {
            const char *name = compose_format(out->reader, "%.*s", (int)size, dollar + 1);
            const char *value = look_up(out, name);
            if (value) {
                put(out, value, strlen(value));
            } else {
                note_unset(out, name);
            }
            text = dollar + 1 + size;
        } else {
            put(out, "$", 1);
            text = dollar + 1 + (dollar[1] == '$');
        }
    }
    put(out, text, strlen(text));
}

const char *compose_interpolate(struct compose_reader *reader, uint32_t line, const char *text,
                                const json_t *locals)
{
    struct expansion out = {.reader = reader, .line = line, .locals = locals};
    expand(&out, text, 0);
    return out.text;
}

/* --- environment files --- */

/* Reads up to the closing quote. The result is still to be interpolated. */
static const char *read_quoted(struct compose_reader *reader, const char **at, uint32_t *line)
{
    static const char escapes[] = "n\nr\rt\t\\\\\"\"";
    struct expansion out = {.reader = reader};
    const char quote = *(*at)++;
    uint32_t first_line = *line;
    put(&out, "", 0);
    for (; **at != quote; (*at)++) {
        const char *text = *at;
        if (*text == '\0') {
            compose_fail(reader, first_line, "found no closing quote");
        }
        *line += *text == '\n';
        bool is_escape = *text == '\\' && text[1] != '\0' &&
                         (quote == '"' ? strchr("nrt\\\"$", text[1]) != NULL : text[1] == quote);
        *at += is_escape;
        if (**at == '$' && (is_escape || quote == '\'')) {
            put(&out, "$$", 2);
        } else {
            put(&out, is_escape && quote == '"' ? strchr(escapes, **at) + 1 : *at, 1);
        }
    }
    (*at)++;
    return out.text;
}

static const char *read_plain(struct compose_reader *reader, const char **at)
{
    size_t size = strcspn(*at, "\n");
    char *text = compose_format(reader, "%.*s", (int)size, *at);
    *at += size;
    size = strstr(text, " #") ? (size_t)(strstr(text, " #") - text) : size;
    while (size > 0 && strchr(" \t\r", text[size - 1])) {
        size--;
    }
    text[size] = '\0';
    return text;
}

static const char *read_setting(struct compose_reader *reader, const char *at, uint32_t *line, json_t *into)
{
    at += strncmp(at, "export ", 7) == 0 ? 7 + strspn(at + 7, " \t") : 0;
    const char *name = compose_format(reader, "%.*s", (int)strspn(at, NAME_BYTES ".-[]"), at);
    at += strlen(name);
    at += strspn(at, " \t\r");
    if (name[0] == '\0' || !strchr("=:\n", *at)) {
        compose_fail(reader, *line, "expected NAME=VALUE");
    }
    const char *value = NULL;
    if (*at == '=' || *at == ':') {
        at += 1 + strspn(at + 1, " \t");
        value = *at == '"' || *at == '\'' ? read_quoted(reader, &at, line) : read_plain(reader, &at);
    }
    reader->line_needs = reader->defaults ? NULL : compose_own(reader, json_object());
    value = value ? compose_interpolate(reader, *line, value, into) : compose_variable(reader, name);
    if (reader->line_needs) {
        (void)json_object_set(reader->needs, name, reader->line_needs);
        reader->line_needs = NULL;
    }
    if (value) {
        (void)json_object_set(into, name, compose_string(reader, *line, value));
    }
    return at;
}

bool compose_read_variables(struct compose_reader *reader, const char *path, json_t *into)
{
    const char *at = compose_read_file(reader, path);
    const char *outer = reader->path;
    reader->path = path;
    for (uint32_t line = 1; at && *(at += strspn(at, " \t\r")) != '\0';) {
        if (*at == '\n') {
            line++;
            at++;
        } else {
            at = *at == '#' ? at + strcspn(at, "\n") : read_setting(reader, at, &line, into);
        }
    }
    reader->path = outer;
    return at != NULL;
}

bool compose_read_raw_variables(struct compose_reader *reader, const char *path, json_t *into)
{
    char *rest = compose_read_file(reader, path);
    if (!rest) {
        return false;
    }
    for (char *name; (name = strsep(&rest, "\r\n"));) {
        name += strspn(name, " \t");
        if (name[0] == '\0' || name[0] == '#') {
            continue;
        }
        const char *value = compose_split(name, '=');
        if (!value) {
            value = compose_variable(reader, name);
        }
        if (value) {
            (void)json_object_set(into, name, compose_string(reader, 0, value));
        }
    }
    return true;
}
