/* Joins the files of a project into one tree.
 *
 * In each file, `include` and `extends` are resolved first. Then the file is laid over those before it. Where a value
 * came from still decides its meaning, so each file is a source with a folder and variables:
 *
 *                   relative paths start at       .env
 *   override        the first file's folder       the first file's
 *   extends         its own folder                that of the file that names it
 *   include         its own folder                that of the file that names it, and then its own
 *
 * The user chose the files of the command line. All others must lie in an allowed folder. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

/* The files or services that are being resolved, innermost first. */
struct chain {
    const struct chain *outer;
    const char *name;
};

static void check_chain(struct compose_reader *reader, const struct chain *chain, uint32_t line,
                        const char *key)
{
    int depth = 0;
    for (const struct chain *outer = chain->outer; outer; outer = outer->outer) {
        if (strcmp(outer->name, chain->name) == 0) {
            compose_fail(reader, line, "%s: %.300s closes a cycle", key, chain->name);
        }
        if (++depth > YAML_DEPTH_MAX) {
            compose_fail(reader, line, "%s: found more than %d levels, which is the limit", key,
                         YAML_DEPTH_MAX);
        }
    }
}

static const char *folder_of(struct compose_reader *reader, const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? compose_format(reader, "%.*s", (int)(slash - path) + 1, path) : "./";
}

/* Relative to the main file's folder, so that it is the same in every copy of the project. */
static const char *name_of(struct compose_reader *reader, const char *path)
{
    char real[COMPOSE_PATH_MAX];
    if (!realpath(folder_of(reader, path), real)) {
        return path;
    }
    const char *whole = compose_format(reader, "%s/%s", real, basename(path));
    char *common = compose_format(reader, "%s", reader->folder);
    const char *up = "";
    while (!compose_is_below(whole, common)) {
        *strrchr(common, '/') = '\0';
        up = compose_format(reader, "../%s", up);
    }
    whole += strlen(common);
    return compose_format(reader, "%s%s", up, whole + strspn(whole, "/"));
}

uint32_t compose_add_source(struct compose_reader *reader, uint32_t line, struct compose_source source)
{
    if (reader->source_count == COMPOSE_SOURCES_MAX) {
        compose_fail(reader, line, "found more than %d uses of files, which is the limit",
                     COMPOSE_SOURCES_MAX);
    }
    uint32_t number = ++reader->source_count;
    source.name = name_of(reader, source.path);
    reader->sources[number] = source;
    return number;
}

static const struct yaml_node *parse_source(struct compose_reader *reader, uint32_t line,
                                            struct compose_source source)
{
    uint32_t number = compose_add_source(reader, line, source);
    const char *text = compose_read_file(reader, source.path);
    if (!text && line == 0) {
        compose_fail(reader, number << COMPOSE_LINE_BITS, "%s", strerror(errno));
    }
    if (!text) {
        compose_fail(reader, line, "%.300s: %s", source.path, strerror(errno));
    }
    return compose_parse(reader, text, number);
}

/* A copy of the map with another value for the key, or without the key. */
static const struct yaml_node *with(struct compose_reader *reader, const struct yaml_node *map,
                                    const char *key, const struct yaml_node *value)
{
    struct yaml_node *copy = compose_new_node(reader, *map);
    struct yaml_item **end = &copy->items;
    *end = NULL;
    for (const struct yaml_item *item = map->items; item; item = item->next) {
        if (strcmp(item->key, key) != 0) {
            end = compose_append(reader, end, *item);
        } else if (value) {
            end = compose_append(reader, end, (struct yaml_item){NULL, key, item->line, value});
        }
    }
    return copy;
}

/* --- extends --- */

static const struct yaml_node *extend(struct compose_reader *reader, const struct yaml_node *top,
                                      const struct yaml_node *service, const struct chain *outer)
{
    const struct yaml_node *node = yaml_get(service, "extends");
    if (!node) {
        return service;
    }
    const char *name = compose_short_or_long(reader, node, "extends", "service");
    const char *file = compose_text_at(reader, node, "file");
    struct compose_source source = *compose_source_at(reader, node->line);
    if (file) {
        source.path = compose_host_path(reader, node->line, file);
        source.folder = folder_of(reader, source.path);
        top = parse_source(reader, node->line, source);
    }
    const struct chain chain = {outer,
                                compose_format(reader, "\"%s\" in %s", name, name_of(reader, source.path))};
    check_chain(reader, &chain, node->line, "extends");
    const struct yaml_node *base = yaml_get(yaml_get(top, "services"), name);
    if (!base || base->kind != YAML_MAP) {
        compose_fail(reader, node->line, "extends: found no service %.300s", chain.name);
    }
    return compose_merge(reader, extend(reader, top, base, &chain), with(reader, service, "extends", NULL),
                         "/services/extended");
}

/* `known` also has the included services. */
static const struct yaml_node *extend_all(struct compose_reader *reader, const struct yaml_node *top,
                                          const struct yaml_node *known)
{
    const struct yaml_node *services = yaml_get(top, "services");
    if (!services) {
        return top;
    }
    struct yaml_node *copy = compose_new_node(reader, *services);
    struct yaml_item **end = &copy->items;
    for (const struct yaml_item *item = compose_items(reader, services, YAML_MAP, "services"); item;
         item = item->next) {
        end = compose_append(reader, end,
                             (struct yaml_item){NULL, item->key, item->line,
                                                extend(reader, known, item->value, NULL)});
    }
    return with(reader, top, "services", copy);
}

/* --- include --- */

static const struct yaml_node *load(struct compose_reader *reader, uint32_t line,
                                    struct compose_source source, const struct chain *outer);

static const char *path_at(struct compose_reader *reader, const struct yaml_node *node)
{
    const char *path = compose_text(reader, node, "include");
    if (strstr(path, "://") || strncmp(path, "git@", 4) == 0) {
        compose_fail(reader, node->line, "include: nothing is downloaded; name a local copy");
    }
    return compose_host_path(reader, node->line, path);
}

static json_t *read_included_variables(struct compose_reader *reader, const struct yaml_node *entry,
                                       const char *folder)
{
    json_t *variables = compose_own(reader, json_object());
    const struct yaml_item *item = compose_one_or_more(reader, yaml_get(entry, "env_file"));
    if (!item) {
        (void)compose_read_variables(reader,
                                     compose_host_path(reader, entry->line,
                                                       compose_format(reader, "%s/.env", folder)),
                                     variables);
    }
    for (; item; item = item->next) {
        const char *path = path_at(reader, item->value);
        if (!compose_read_variables(reader, path, variables)) {
            compose_fail(reader, item->line, "env_file: %.300s: %s", path, strerror(errno));
        }
    }
    (void)json_object_update(variables, compose_source_at(reader, entry->line)->dotenv);
    return variables;
}

static const struct yaml_node *include(struct compose_reader *reader, const struct yaml_node *entry,
                                       const struct chain *chain)
{
    const struct yaml_node *paths = entry;
    if (entry->kind == YAML_MAP) {
        compose_check_keys(reader, entry, "include", "include");
        paths = yaml_get(entry, "path");
    }
    const struct yaml_item *item = compose_one_or_more(reader, paths);
    if (!item) {
        compose_fail(reader, entry->line, "include: expected a path");
    }
    const struct yaml_node *folder = yaml_get(entry, "project_directory");
    struct compose_source source = {.folder = folder ? path_at(reader, folder)
                                                     : folder_of(reader, path_at(reader, item->value))};
    source.dotenv = read_included_variables(reader, entry, source.folder);
    const struct yaml_node *top = NULL;
    for (; item; item = item->next) {
        source.path = path_at(reader, item->value);
        top = compose_merge(reader, top, load(reader, item->line, source, chain), "");
    }
    return top;
}

static const struct yaml_node *resolve(struct compose_reader *reader, const struct yaml_node *top,
                                       const struct chain *chain)
{
    const struct yaml_node *included = NULL;
    compose_check_keys(reader, top, "the top level", "top");
    for (const struct yaml_item *item = compose_items(reader, yaml_get(top, "include"), YAML_LIST, "include");
         item; item = item->next) {
        included = compose_merge(reader, included, include(reader, item->value, chain), "");
    }
    return compose_merge(reader, included, extend_all(reader, top, compose_merge(reader, included, top, "")),
                         "");
}

static const struct yaml_node *load(struct compose_reader *reader, uint32_t line,
                                    struct compose_source source, const struct chain *outer)
{
    const struct chain chain = {outer, name_of(reader, source.path)};
    check_chain(reader, &chain, line, "include");
    return resolve(reader, parse_source(reader, line, source), &chain);
}

/* --- the files of the command line --- */

size_t compose_first_path_size(const char *paths)
{
    for (const char *colon = paths; (colon = strchr(colon, ':')); colon++) { /* A path may have one too. */
        char *path = strndup(paths, (size_t)(colon - paths));
        bool exists = path && access(path, F_OK) == 0;
        free(path);
        if (exists && access(paths, F_OK) != 0) {
            return (size_t)(colon - paths);
        }
    }
    return strlen(paths);
}

static void name_project(struct compose_reader *reader, const struct yaml_node *declared)
{
    const char *given = compose_variable(reader, "COMPOSE_PROJECT_NAME");
    if (!given && declared) {
        given = compose_text(reader, declared, "name");
    }
    reader->is_named = given != NULL;
    if (!given) {
        given = basename(reader->folder);
    }
    char *name = compose_allocate(reader, strlen(given) + 1);
    for (size_t used = 0; *given != '\0'; given++) {
        if (isalnum((unsigned char)*given) || (used > 0 && strchr("_-", *given))) {
            name[used++] = (char)tolower((unsigned char)*given);
        }
    }
    reader->project = name;
}

void compose_find_folder(struct compose_reader *reader)
{
    const char *paths = reader->options->path;
    reader->path = compose_format(reader, "%.*s", (int)compose_first_path_size(paths), paths);
    if (!realpath(folder_of(reader, reader->path), reader->folder)) {
        compose_fail(reader, 0, "%s", strerror(errno));
    }
}

const struct yaml_node *compose_load(struct compose_reader *reader)
{
    const char *paths = reader->options->path;
    compose_find_folder(reader);
    const char *folder = folder_of(reader, reader->path);
    struct compose_source source = {.folder = reader->folder, .dotenv = compose_own(reader, json_object())};
    (void)compose_read_variables(reader, compose_format(reader, "%s.env", folder), source.dotenv);
    reader->dotenv = source.dotenv;

    /* Any value may use the project's name, which the last file decides. */
    struct yaml_item *files = NULL;
    struct yaml_item **end = &files;
    const struct yaml_node *name = NULL;
    do {
        size_t size = compose_first_path_size(paths);
        source.path = compose_format(reader, "%.*s", (int)size, paths);
        const struct yaml_node *file = parse_source(reader, 0, source);
        end = compose_append(reader, end, (struct yaml_item){.value = file});
        if (yaml_get(file, "name")) {
            name = yaml_get(file, "name");
        }
        paths += size;
    } while (*paths++ == ':');
    name_project(reader, name);

    const struct yaml_node *top = NULL;
    for (const struct yaml_item *file = files; file; file = file->next) {
        const struct chain chain = {NULL, compose_source_at(reader, file->value->line)->name};
        top = compose_merge(reader, top, resolve(reader, file->value, &chain), "");
    }
    return top;
}
