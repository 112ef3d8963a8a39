/* What the files of this library share. An error jumps out of all of them, so the reader owns all memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPOSE_INSIDE_H
#define SIM_COMPOSE_INSIDE_H

#include "sim/compose/compose.h"

#include <setjmp.h>
#include <stdint.h>
#include <string.h>

enum {
    COMPOSE_FILE_BYTES_MAX = 1 << 20,
    COMPOSE_MEMORY_BYTES_MAX = 64 << 20, /* With variables and aliases expanded. */
    COMPOSE_NODES_MAX = 100000,          /* With aliases expanded. */
    COMPOSE_DEPTH_MAX = 64
};

enum compose_kind { COMPOSE_NULL, COMPOSE_TEXT, COMPOSE_LIST, COMPOSE_MAP };

/* An item of a list, or an entry of a map. */
struct compose_item {
    struct compose_item *next;
    const char *key;
    uint32_t line;
    const struct compose_node *value;
};

struct compose_node {
    enum compose_kind kind;
    uint32_t line;
    const char *text; /* Before interpolation. */
    struct compose_item *items;
    uint64_t size; /* Nodes in it, with aliases expanded. */
};

struct compose_block;

struct compose_reader {
    const struct compose_options *options;
    const char *path; /* Of the file that is being read. */
    char folder[COMPOSE_PATH_MAX];
    const char *project;
    json_t *given;      /* The variables of the options, before any came from the environment. */
    json_t *defaults;   /* From .env. */
    json_t *needs;      /* By name in .env, the outside variables that its value has taken. */
    json_t *line_needs; /* Those of the line of .env that is being read, or NULL. */
    json_t *values;     /* Holds every JSON value until the end. */
    struct compose_block *blocks;
    size_t used_bytes;
    jmp_buf failure;
    char *error;
};

/* --- reader.c --- */

_Noreturn void compose_fail(struct compose_reader *reader, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void *compose_allocate(struct compose_reader *reader, size_t size);
char *compose_format(struct compose_reader *reader, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Takes over a new value, and returns it. */
json_t *compose_own(struct compose_reader *reader, json_t *value);
json_t *compose_string(struct compose_reader *reader, uint32_t line, const char *text);
/* Without a byte order mark. Returns NULL, with errno, if the file cannot be opened. */
char *compose_read_file(struct compose_reader *reader, const char *path);
/* Makes a path of the host absolute and free of links. It need not exist, but must lie in an allowed folder. */
const char *compose_host_path(struct compose_reader *reader, uint32_t line, const char *path);
void compose_reader_release(struct compose_reader *reader);

/* --- yaml.c --- */

const struct compose_node *compose_parse(struct compose_reader *reader, const char *text);
/* NULL if the entry is missing or null, or `map` is. */
const struct compose_node *compose_get(const struct compose_node *map, const char *key);

/* --- variables.c --- */

/* NULL if it is unset. */
const char *compose_variable(struct compose_reader *reader, const char *name);
/* Passes the variables that came from the environment to sim/base/environment.h. `services` may be NULL. */
void compose_hide_inherited(const struct compose_reader *reader, const json_t *services);
/* `locals` may be NULL. They count where compose_variable finds nothing. */
const char *compose_interpolate(struct compose_reader *reader, uint32_t line, const char *text,
                                const json_t *locals);
/* Adds the variables of an environment file to the object. Returns false if it cannot be opened. */
bool compose_read_variables(struct compose_reader *reader, const char *path, json_t *into);

/* --- values.c: each reads one kind of value, or fails with the name of `key` --- */

const char *compose_text(struct compose_reader *reader, const struct compose_node *node, const char *key);
bool compose_boolean(struct compose_reader *reader, const struct compose_node *node, const char *key);
json_t *compose_count(struct compose_reader *reader, uint32_t line, const char *text, const char *key);
json_t *compose_seconds(struct compose_reader *reader, const struct compose_node *node, const char *key);
/* The items of a list or map; NULL for a null or missing node. */
const struct compose_item *compose_items(struct compose_reader *reader, const struct compose_node *node,
                                         enum compose_kind kind, const char *key);
/* A list of strings, or one string. */
json_t *compose_texts(struct compose_reader *reader, const struct compose_node *node, const char *key);
/* A list of strings, or one that is split as a shell would. */
json_t *compose_words(struct compose_reader *reader, const struct compose_node *node, const char *key);
/* A map, or a list of NAME=VALUE. A name without a value gives null. */
json_t *compose_pairs(struct compose_reader *reader, const struct compose_node *node, const char *key);
/* Is the word in the list, which is separated by spaces? */
bool compose_is_among(const char *word, const char *list);
/* Refuses every key of the map that is not in the list, and is not an extension. */
void compose_check_keys(struct compose_reader *reader, const struct compose_node *map, const char *key,
                        const char *list);

/* --- mounts.c, service.c --- */

json_t *compose_read_mounts(struct compose_reader *reader, const struct compose_node *top,
                            const struct compose_node *service);
json_t *compose_read_service(struct compose_reader *reader, const struct compose_node *top,
                             const struct compose_item *entry);

#endif
