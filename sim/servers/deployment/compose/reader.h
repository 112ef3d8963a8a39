/* Files, limits and messages: what the readers of Compose files and of manifests share. An error jumps
 * out of any function, so the reader owns all memory.
 *
 * A `line` here is a whole place: above COMPOSE_LINE_BITS it has the number of its source. Without one, it belongs to
 * the file at the reader's `path`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPOSE_READER_H
#define SIM_COMPOSE_READER_H

#include "sim/servers/deployment/compose/compose.h"
#include "sim/servers/yaml/tree.h"

#include <setjmp.h>
#include <stdint.h>
#include <string.h>

enum {
    COMPOSE_FILE_BYTES_MAX = 1 << 20,
    COMPOSE_MEMORY_BYTES_MAX = 64 << 20, /* With variables and aliases expanded. */
    COMPOSE_LINE_BITS = 21,
    COMPOSE_MAIN_SOURCE = 1,
    COMPOSE_SOURCES_MAX = 1000
};

/* One use of a YAML file. */
struct compose_source {
    const char *path;
    const char *name;   /* Relative to the main file's folder. */
    const char *folder; /* Where its relative paths start. */
    json_t *dotenv;     /* From .env. */
};

struct compose_reader {
    const struct compose_options *options;
    const char *path; /* Of the file that is being read. */
    char folder[COMPOSE_PATH_MAX];
    const char *project;
    bool is_named; /* Otherwise the project has the name of its folder. */
    struct compose_source sources[COMPOSE_SOURCES_MAX + 1];
    uint32_t source_count;

    /* variables.c explains these. */
    json_t *explicit_variables; /* options->variables, before any came from the environment. */
    json_t *dotenv;         /* Of the source whose value was read last; NULL while the main .env is read. */
    json_t *dotenv_inputs;  /* For each name in the main .env, the outside variables that its value uses. */
    json_t *pending_inputs; /* Those of the line of that file that is being read, or NULL. */
    json_t *file_variables; /* [name, value] for each line of an environment file. */

    json_t *values;        /* Holds every JSON value until the end. */
    struct yaml_tree tree; /* Holds all other memory. */
    jmp_buf failure;
    json_t *refusals;       /* The keys are the messages. */
    json_t *notes;          /* By reason and subject. */
    json_t *addresses;      /* Who has each. */
    json_t *memory_volumes; /* The names of the tmpfs volumes that are mounted. */
};

/* A service that is being read into `out`. */
struct compose_service {
    struct compose_reader *reader;
    const struct yaml_node *top;
    const struct yaml_item *entry;
    const struct yaml_node *node;
    json_t *out;
};

typedef void (*compose_step)(const struct compose_service *service);

static inline const struct compose_source *compose_source_at(const struct compose_reader *reader,
                                                             uint32_t line)
{
    return &reader->sources[line >> COMPOSE_LINE_BITS];
}

/* --- messages.c --- */

/* Returns even if the step fails. */
void compose_try(compose_step step, const struct compose_service *service);
void compose_refuse(struct compose_reader *reader, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same, and ends the step. */
_Noreturn void compose_fail(struct compose_reader *reader, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* `subject` must not come from a variable. */
void compose_note(struct compose_reader *reader, uint32_t line, const char *reason, const char *subject);
json_t *compose_list_notes(struct compose_reader *reader);
/* Sets the object's `line` and `file`. */
void compose_set_place(struct compose_reader *reader, json_t *object, uint32_t place);

/* --- places.c --- */

/* Sets `setting_places` from a service, or from a manifest's container. */
void compose_place_settings(struct compose_reader *reader, const struct yaml_node *container, json_t *out);

/* --- project.c --- */

/* Calls `read` with a new reader. Returns its result, or NULL with the refusals if there are any. */
json_t *compose_run(const struct compose_options *options,
                    json_t *(*read)(struct compose_reader *reader, const void *context), const void *context,
                    char error[COMPOSE_ERROR_MAX]);

/* --- reader.c --- */

bool compose_is_below(const char *path, const char *folder);
void *compose_allocate(struct compose_reader *reader, size_t size);
char *compose_format(struct compose_reader *reader, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Takes over a new value, and returns it. */
json_t *compose_own(struct compose_reader *reader, json_t *value);
json_t *compose_string(struct compose_reader *reader, uint32_t line, const char *text);
/* Returns NULL, with errno, if the file cannot be opened. */
char *compose_read_file(struct compose_reader *reader, const char *path);
/* Makes a path of the host absolute and free of links. It need not exist, but must lie in an allowed folder. */
const char *compose_host_path(struct compose_reader *reader, uint32_t line, const char *path);
void compose_reader_release(struct compose_reader *reader);
const struct yaml_node *compose_parse(struct compose_reader *reader, const char *text, uint32_t source);
/* Returns a list of the documents, as kubectl reads them: in UTF-8 or UTF-16, without variables, and with the last value of
 * a repeated key. */
const struct yaml_node *compose_parse_documents(struct compose_reader *reader, const char *bytes, size_t size,
                                                uint32_t first_line);

/* --- files.c, merge.c --- */

/* Sets the reader's path and folder from the first file. */
void compose_find_folder(struct compose_reader *reader);
/* Returns its number. `line` is where another file names it, or 0. */
uint32_t compose_add_source(struct compose_reader *reader, uint32_t line, struct compose_source source);
struct yaml_node *compose_new_node(struct compose_reader *reader, struct yaml_node from);

/* --- values.c, scalars.c --- */

/* Is the word in the list, which is separated by spaces? */
bool compose_is_among(const char *word, const char *list);
/* The canonical form of an unquoted number, or NULL for any other node. */
const char *compose_number(struct compose_reader *reader, const struct yaml_node *node);
/* Cuts the text at the first separator. Returns what follows it, or NULL. */
char *compose_split(char *text, char separator);

/* --- service.c, mounts.c --- */

/* The step for the key x-faultline. */
void compose_read_extension(const struct compose_service *service);
/* Without empty parts and dots. Returns NULL unless it is absolute, and outside /proc, /sys and /dev. */
const char *compose_clean_target(struct compose_reader *reader, const char *target);

#endif
