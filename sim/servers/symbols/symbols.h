/* The functions of an x86-64 program, from Go's function table, or else from DWARF and ELF symbols. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_SYMBOLS_H
#define SIM_SERVERS_SYMBOLS_SYMBOLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum symbols_source { SYMBOLS_NONE, SYMBOLS_EXPORTED, SYMBOLS_TABLE, SYMBOLS_DWARF, SYMBOLS_GO };

/* Where a function's code begins. Templates, generics and inlining give a function several sites. */
struct symbols_site {
    uint64_t address;     /* As in the file. */
    uint64_t stack_check; /* Go: the branch that grows the stack or yields; 0 if there is none. */
    const char *host;     /* The function that this copy is inlined into, or NULL. */
};

struct symbols_function {
    const char *name;
    const char *package; /* Go's package, or else the folder of the source file. */
    const char *file;    /* "" if unknown. */
    uint32_t line;
    bool is_own; /* Neither generated nor part of the language's standard library. */
    const struct symbols_site *sites;
    uint32_t site_count;
};

struct symbols {
    enum symbols_source source;
    bool hides_inlining; /* A Go program whose inlining trees have a layout that is not known here. */
    struct symbols_function *functions; /* By name, then file. */
    uint32_t count;
    struct symbols_site *sites;
    char **texts; /* Owns the strings. */
    uint32_t text_count;
    uint32_t text_capacity;
};

/* A file that is unreadable, no ELF file or damaged gives fewer functions or none. */
struct symbols *symbols_read(const char *path);
void symbols_free(struct symbols *symbols);
/* The address after a Go function's stack check, which each call passes once; 0 if there is none. */
uint64_t symbols_find_go_body(const char *path, const char *name);

/* --- search.c --- */

/* NULL unless the function is inlined somewhere, so that its entries cannot all be seen. */
const char *symbols_first_host(const struct symbols_function *function);
/* Finds a function by its name, or by an end of it that starts after "/", "." or "::". Returns NULL with
 * a cause and suggestions in `error` if there are none, several, or it is or may be inlined. */
const struct symbols_function *symbols_find(const struct symbols *symbols, const char *name, char *error,
                                            size_t size);

#endif
