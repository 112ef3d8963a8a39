/* Interpolation and environment files, after the Compose specification's chapters of those names.
 *
 * A variable gets its value from the first of these that has one:
 *
 * 1. Outside the project: the caller's options->variables, and for names that are not there, the environment.
 * 2. The .env file that belongs to the YAML file being read (reader->dotenv).
 * 3. For COMPOSE_PROJECT_NAME, the project's name.
 * 4. Within an environment file, its earlier lines (`locals`).
 *
 * A replay must see the same values, so each lookup in the environment is recorded in options->variables, with
 * null for an unset name. But a replay should not depend on variables that the project never uses. If the main
 * .env has the line URL=http://$HOST, HOST is therefore kept aside in dotenv_inputs["URL"], and is recorded only
 * when something uses that URL. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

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

/* --- looking up --- */

/* The object in which lookups in the environment are recorded at present. */
static json_t *current_record(const struct compose_reader *reader)
{
    return reader->pending_inputs ? reader->pending_inputs : reader->options->variables;
}

static const char *look_up_outside(struct compose_reader *reader, const char *name)
{
    const json_t *known = json_object_get(reader->options->variables, name);
    if (known) {
        return json_string_value(known);
    }
    json_t *record = current_record(reader);
    if (!json_object_get(record, name)) {
        const char *value = getenv(name);
        (void)json_object_set(record, name, value ? compose_string(reader, 0, value) : json_null());
    }
    return json_string_value(json_object_get(record, name));
}

static const char *look_up_dotenv(struct compose_reader *reader, const char *name)
{
    json_t *inputs = json_object_get(reader->dotenv_inputs, name);
    if (inputs) {
        (void)json_object_update_missing(current_record(reader), inputs);
    }
    return json_string_value(json_object_get(reader->dotenv, name));
}

const char *compose_variable(struct compose_reader *reader, const char *name)
{
    const char *value = look_up_outside(reader, name);
    if (!value) {
        value = look_up_dotenv(reader, name);
    }
    if (!value && strcmp(name, "COMPOSE_PROJECT_NAME") == 0) {
        value = reader->project;
    }
    return value;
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
        if (value && !json_object_get(reader->explicit_variables, name) &&
            !is_in_service_name(services, value)) {
            sim_environment_add(name, base_bytes_of(value));
        }
    }

    for (size_t i = 0; i < json_array_size(reader->file_variables); i++) {
        const json_t *pair = json_array_get(reader->file_variables, i);
        const char *value = json_string_value(json_array_get(pair, 1));
        if (!is_in_service_name(services, value)) {
            sim_environment_add(json_string_value(json_array_get(pair, 0)), base_bytes_of(value));
        }
    }
}

/* --- interpolation --- */

/* The text stays terminated, because the reader allocates zeroed memory. */
static void put(struct expansion *out, const char *text, size_t size)
{
    if (out->size + size >= out->capacity) {
        out->capacity = 2 * (out->size + size) + 1;
        char *larger = compose_allocate(out->reader, out->capacity);
        if (out->text) {
            memcpy(larger, out->text, out->size);
        }
        out->text = larger;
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

static void put_variable(struct expansion *out, const char *name)
{
    const char *value = look_up(out, name);
    if (value) {
        put(out, value, strlen(value));
    } else {
        compose_note(out->reader, out->line, "variables that are not set, and so are empty", name);
    }
}

static const char *closing_brace(const char *text)
{
    for (int depth = 1; *text != '\0'; text++) {
        if (*text == '{') {
            depth++;
        } else if (*text == '}' && --depth == 0) {
            return text;
        }
    }
    return NULL;
}

static void expand(struct expansion *out, const char *text, int depth);

/* `text` follows "${". Returns what follows the closing brace.
 *
 *                  NAME is set   NAME is unset
 *   ${NAME}        its value     nothing, with a note
 *   ${NAME-word}   its value     word
 *   ${NAME+word}   word          nothing
 *   ${NAME?word}   its value     an error that quotes word
 *
 * With a colon before the sign, an empty value counts as unset. */
static const char *expand_braces(struct expansion *out, const char *text, int depth)
{
    const char *name = compose_format(out->reader, "%.*s", (int)name_size(text), text);
    const char *end = closing_brace(text);
    const char *sign = text + strlen(name);
    bool is_bare = *sign == '}';
    bool has_colon = *sign == ':';
    if (has_colon) {
        sign++;
    }
    if (!end || name[0] == '\0' || !(is_bare || strchr("-+?", *sign)) || depth > YAML_DEPTH_MAX) {
        compose_fail(out->reader, out->line,
                     "found \"${%.60s\", expected ${NAME} or ${NAME:-default}; write $$ for a dollar sign",
                     text);
    }
    if (is_bare) {
        put_variable(out, name);
        return end + 1;
    }
    const char *value = look_up(out, name);
    bool is_set = value && !(has_colon && value[0] == '\0');
    const char *word = compose_format(out->reader, "%.*s", (int)(end - sign - 1), sign + 1);
    if (*sign == '+') {
        if (is_set) {
            expand(out, word, depth + 1);
        }
    } else if (is_set) {
        put(out, value, strlen(value));
    } else if (*sign == '-') {
        expand(out, word, depth + 1);
    } else {
        compose_fail(out->reader, out->line, "the variable %.100s is required: %.200s", name, word);
    }
    return end + 1;
}

static void expand(struct expansion *out, const char *text, int depth)
{
    for (const char *dollar; (dollar = strchr(text, '$'));) {
        put(out, text, (size_t)(dollar - text));
        text = dollar + 1;
        size_t size = name_size(text);
        if (*text == '{') {
            text = expand_braces(out, text + 1, depth);
        } else if (size > 0) {
            put_variable(out, compose_format(out->reader, "%.*s", (int)size, text));
            text += size;
        } else { /* Both "$$" and a lone "$" give one dollar sign. */
            put(out, "$", 1);
            if (*text == '$') {
                text++;
            }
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

/* What a backslash and `letter` stand for between such quotes, or NULL if they are no escape. */
static const char *unescape(char quote, char letter)
{
    if (quote == '\'') {
        return letter == '\'' ? "'" : NULL;
    }
    switch (letter) {
    case 'n':
        return "\n";
    case 'r':
        return "\r";
    case 't':
        return "\t";
    case '\\':
        return "\\";
    case '"':
        return "\"";
    case '$':
        return "$$";
    default:
        return NULL;
    }
}

/* Reads past the closing quote. The result is still to be interpolated, so literal dollar signs are doubled. */
static const char *read_quoted(struct compose_reader *reader, const char **at, uint32_t *line)
{
    struct expansion out = {.reader = reader};
    const char quote = **at;
    const char *text = *at + 1;
    uint32_t first_line = *line;
    put(&out, "", 0);
    for (; *text != quote; text++) {
        if (*text == '\0') {
            compose_fail(reader, first_line, "found no closing quote");
        }
        if (*text == '\n') {
            (*line)++;
        }
        const char *escaped = *text == '\\' ? unescape(quote, text[1]) : NULL;
        if (escaped) {
            put(&out, escaped, strlen(escaped));
            text++;
        } else if (*text == '$' && quote == '\'') {
            put(&out, "$$", 2);
        } else {
            put(&out, text, 1);
        }
    }
    *at = text + 1;
    return out.text;
}

/* Reads the rest of the line, and drops a comment and trailing spaces. */
static const char *read_plain(struct compose_reader *reader, const char **at)
{
    size_t size = strcspn(*at, "\n");
    char *text = compose_format(reader, "%.*s", (int)size, *at);
    *at += size;
    const char *comment = strstr(text, " #");
    if (comment) {
        size = (size_t)(comment - text);
    }
    while (size > 0 && strchr(" \t\r", text[size - 1])) {
        size--;
    }
    text[size] = '\0';
    return text;
}

static void set_from_file(struct compose_reader *reader, uint32_t line, const char *name, const char *value,
                          json_t *into)
{
    json_t *text = compose_string(reader, line, value);
    (void)json_object_set(into, name, text);
    if (!json_equal(json_object_get(reader->explicit_variables, name), text)) {
        (void)json_array_append_new(reader->file_variables,
                                    json_pack("[o, O]", json_string_nocheck(name), text));
    }
}

/* `text` is NULL for a name without a value, which passes on the variable of that name if it is set. */
static void define(struct compose_reader *reader, uint32_t line, const char *name, const char *text,
                   json_t *into)
{
    bool is_main_dotenv = !reader->dotenv;
    if (is_main_dotenv) {
        reader->pending_inputs = compose_own(reader, json_object());
    }
    const char *value = text ? compose_interpolate(reader, line, text, into) : compose_variable(reader, name);
    if (is_main_dotenv) {
        (void)json_object_set(reader->dotenv_inputs, name, reader->pending_inputs);
        reader->pending_inputs = NULL;
    }
    if (value) {
        set_from_file(reader, line, name, value, into);
    }
}

/* Reads "NAME=VALUE", "NAME: VALUE" or "NAME", each after an optional "export". Returns what follows. */
static const char *read_setting(struct compose_reader *reader, const char *at, uint32_t *line, json_t *into)
{
    static const char prefix[] = "export ";
    if (strncmp(at, prefix, strlen(prefix)) == 0) {
        at += strlen(prefix);
        at += strspn(at, " \t");
    }
    const char *name = compose_format(reader, "%.*s", (int)strspn(at, NAME_BYTES ".-[]"), at);
    at += strlen(name);
    at += strspn(at, " \t\r");
    bool has_value = *at == '=' || *at == ':';
    bool is_line_end = *at == '\n' || *at == '\0';
    if (name[0] == '\0' || !(has_value || is_line_end)) {
        compose_fail(reader, *line, "expected NAME=VALUE");
    }
    const char *text = NULL;
    if (has_value) {
        at += 1 + strspn(at + 1, " \t");
        if (*at == '"' || *at == '\'') {
            text = read_quoted(reader, &at, line);
        } else {
            text = read_plain(reader, &at);
        }
    }
    define(reader, *line, name, text, into);
    return at;
}

bool compose_read_variables(struct compose_reader *reader, const char *path, json_t *into)
{
    const char *at = compose_read_file(reader, path);
    if (!at) {
        return false;
    }
    const char *outer_path = reader->path;
    reader->path = path;
    uint32_t line = 1;
    while (*at != '\0') {
        if (*at == '\n') {
            line++;
            at++;
        } else if (strchr(" \t\r", *at)) {
            at++;
        } else if (*at == '#') {
            at += strcspn(at, "\n");
        } else {
            at = read_setting(reader, at, &line, into);
        }
    }
    reader->path = outer_path;
    return true;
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
            set_from_file(reader, 0, name, value, into);
        }
    }
    return true;
}
