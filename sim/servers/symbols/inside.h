/* What the readers of this library share. They list sites, which symbols.c groups into functions. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_INSIDE_H
#define SIM_SERVERS_SYMBOLS_INSIDE_H

#include "core/base/bytes.h"
#include "sim/servers/symbols/lock_sites.h"
#include "sim/servers/symbols/symbols.h"

#include <gelf.h>

/* A site, with the description of its function. Its strings come from symbols_keep. */
struct symbols_entry {
    struct symbols_function function;
    struct symbols_site site;
};

struct symbols_reading {
    Elf *elf;
    struct base_bytes file;
    struct symbols *symbols;
    struct symbols_entry *entries;
    uint32_t count;
    uint32_t capacity;
};

/* A copy of the first `size` bytes, which lives as long as the symbols. */
const char *symbols_keep(struct symbols_reading *reading, const char *text, size_t size);
/* Ignores a site outside the program's code. */
void symbols_add(struct symbols_reading *reading, struct symbols_entry entry);
/* The file's bytes from an address to the end of its segment, if that has all of `flags`; else empty. */
struct base_bytes symbols_bytes_at(const struct symbols_reading *reading, uint64_t address, uint32_t flags);

/* Calls `read` if the file is a 64-bit ELF file. */
void symbols_with_file(const char *path, void (*read)(struct symbols_reading *reading, void *context),
                       void *context);
/* Is this source file not one of the compiler's or the system's? */
bool symbols_is_own_file(const char *file);

/* These return what they found, or SYMBOLS_NONE. */
enum symbols_source symbols_read_go(struct symbols_reading *reading);
enum symbols_source symbols_read_native(struct symbols_reading *reading);
/* The readable form of a C++ name, for free(), or NULL. */
char *symbols_demangle(const char *name);

/* statements.c: the sites of a program or library that is not in Go. */
/* Adds none if the file has no line table of the project's own code. */
void symbols_read_statements(struct symbols_reading *reading, struct symbols_lock_sites *sites);

#endif
