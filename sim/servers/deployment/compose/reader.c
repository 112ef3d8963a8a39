/* Memory and the host's files. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include "sim/base/file_guard.h"
#include "sim/base/text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static void charge(struct compose_reader *reader, size_t size)
{
    reader->tree.used_bytes += size;
    if (reader->tree.used_bytes > COMPOSE_MEMORY_BYTES_MAX) {
        compose_fail(reader, 0, "its variables and aliases expand to more than %d MiB, which is the limit",
                     COMPOSE_MEMORY_BYTES_MAX >> 20);
    }
}

void *compose_allocate(struct compose_reader *reader, size_t size)
{
    charge(reader, size); /* Before the memory is taken. */
    reader->tree.used_bytes -= size;
    return yaml_tree_allocate(&reader->tree, size);
}

char *compose_format(struct compose_reader *reader, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    size_t size = (size_t)vsnprintf(NULL, 0, format, list) + 1;
    va_end(list);
    char *text = compose_allocate(reader, size);
    va_start(list, format);
    (void)vsnprintf(text, size, format, list);
    va_end(list);
    return text;
}

json_t *compose_own(struct compose_reader *reader, json_t *value)
{
    (void)json_array_append_new(reader->values, value);
    return value;
}

json_t *compose_string(struct compose_reader *reader, uint32_t line, const char *text)
{
    charge(reader, strlen(text));
    json_t *string = json_string(text);
    if (!string) {
        compose_fail(reader, line, "found a value that is not UTF-8");
    }
    return compose_own(reader, string);
}

char *compose_read_file(struct compose_reader *reader, const char *path)
{
    struct stat facts;
    if (stat(path, &facts) != 0) {
        return NULL;
    }
    if (S_ISDIR(facts.st_mode)) { /* The caller knows the line that names it. */
        errno = EISDIR;
        return NULL;
    }
    if (!S_ISREG(facts.st_mode) || facts.st_size > COMPOSE_FILE_BYTES_MAX) {
        reader->path = path;
        compose_fail(reader, 0, "expected a regular file of at most %d MiB", COMPOSE_FILE_BYTES_MAX >> 20);
    }
    if (access(path, R_OK) != 0) {
        return NULL;
    }

    const char *why = NULL;
    char *text = sim_read_text(path, COMPOSE_FILE_BYTES_MAX, &why);
    if (!text) {
        reader->path = path;
        compose_fail(reader, 0, "%s", why);
    }

    /* compose_allocate may jump out, so Jansson holds the text meanwhile. */
    json_t *held = json_string_nocheck(text);
    free(text);
    size_t size = json_string_length(compose_own(reader, held)) + 1;
    return memcpy(compose_allocate(reader, size), json_string_value(held), size);
}

bool compose_is_below(const char *path, const char *folder)
{
    size_t length = strcmp(folder, "/") == 0 ? 0 : strlen(folder);
    return strncmp(path, folder, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

/* Resolves the longest part that exists. */
static const char *resolve(struct compose_reader *reader, uint32_t line, const char *path)
{
    char real[COMPOSE_PATH_MAX];
    char *part = compose_format(reader, "%s", path);
    while (!realpath(part[0] != '\0' ? part : "/", real)) {
        if (errno != ENOENT) {
            compose_fail(reader, line, "%.300s: %s", path, strerror(errno));
        }
        *strrchr(part, '/') = '\0';
    }
    const char *rest = path + strlen(part);
    if (strstr(compose_format(reader, "%s/", rest), "/../")) {
        compose_fail(reader, line, "%.300s: %s", path, strerror(ENOENT));
    }
    char *whole = compose_format(reader, "%s%s", real, rest);
    for (size_t end = strlen(whole); end > 1 && whole[end - 1] == '/';) {
        whole[--end] = '\0';
    }
    return whole;
}

const char *compose_host_path(struct compose_reader *reader, uint32_t line, const char *path)
{
    const char *home = path[0] == '~' ? compose_variable(reader, "HOME") : NULL;
    const char *whole = home ? compose_format(reader, "%s%s", home, path + 1) : path;
    whole = resolve(reader, line,
                    whole[0] == '/'
                        ? whole
                        : compose_format(reader, "%s/%s", compose_source_at(reader, line)->folder, whole));
    bool is_allowed = compose_is_below(whole, reader->folder);
    for (const char *const *folder = reader->options->allowed_folders; folder && *folder; folder++) {
        char real[COMPOSE_PATH_MAX];
        is_allowed |= realpath(*folder, real) && compose_is_below(whole, real);
    }
    if (!is_allowed) {
        compose_fail(reader, line,
                     "%.300s lies outside the Compose file's folder; let the services read it with "
                     "--allow-bind FOLDER",
                     whole);
    }
    return whole;
}

void compose_reader_release(struct compose_reader *reader)
{
    json_decref(reader->values);
    yaml_tree_release(&reader->tree);
}

static const struct yaml_node *parse(struct compose_reader *reader, enum yaml_dialect dialect,
                                     const char *bytes, size_t size, uint32_t first_line)
{
    const struct yaml_node *documents = yaml_tree_parse(&reader->tree, dialect, bytes, size, first_line);
    if (!documents) {
        compose_fail(reader, reader->tree.error_line, "%s", reader->tree.error);
    }
    charge(reader, 0);
    return documents;
}

const struct yaml_node *compose_parse(struct compose_reader *reader, const char *text, uint32_t source)
{
    const struct yaml_node *documents =
        parse(reader, YAML_OF_COMPOSE, text, strlen(text), source << COMPOSE_LINE_BITS | 1);
    const struct yaml_node *top = NULL;
    if (!documents->items) {
        compose_fail(reader, documents->line, "the file is empty");
    }
    for (const struct yaml_item *item = documents->items; item; item = item->next) {
        top = compose_merge(reader, top, item->value, ""); /* A further document overrides. */
    }
    return top;
}

const struct yaml_node *compose_parse_documents(struct compose_reader *reader, const char *bytes, size_t size,
                                                uint32_t first_line)
{
    const struct yaml_node *documents = parse(reader, YAML_OF_KUBECTL, bytes, size, first_line);
    for (const struct yaml_item *item = reader->tree.repeats; item; item = item->next) {
        compose_note(reader, item->line, "repeated keys, of which the last counts", item->key);
    }
    return documents;
}
