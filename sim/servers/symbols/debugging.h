/* Symbols for a debugger, and stack traces. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_DEBUGGING_H
#define SIM_SERVERS_SYMBOLS_DEBUGGING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* --- go_debug_file.c --- */

enum symbols_go { SYMBOLS_NOT_GO, SYMBOLS_GO_STRIPPED, SYMBOLS_GO_WITH_DWARF };

enum symbols_go symbols_go_kind(const char *path);
/* Writes a stripped Go program to an empty file, together with what its function table tells: names, lines,
 * inlined calls and how to unwind. Variables and types are lost. Returns 0 or an errno value. */
int symbols_write_unstripped(const char *path, int fd);

/* --- goroutines.c --- */

/* Addresses are those of the file. */
struct symbols_goroutines {
    uint64_t entry;  /* The program's entry point, which tells how far it has been moved. */
    uint64_t length; /* The variable that counts the goroutines, */
    uint64_t array;  /* and the one that points to their addresses. */
    uint32_t status_offset;
};

/* Returns false unless the file is a Go program with a runtime that is recognised. */
bool symbols_find_goroutines(const char *path, struct symbols_goroutines *list);

/* --- unwind.c --- */

enum { SYMBOLS_REGISTER_COUNT = 17 };

/* Its strings are valid during the visit. */
struct symbols_frame {
    uint64_t address;
    const char *function; /* NULL if unknown, */
    const char *file;     /* as may be these two. */
    const char *module;
    uint32_t line;
    uint64_t offset; /* In the module. */
};

struct symbols_thread {
    uint64_t registers[SYMBOLS_REGISTER_COUNT]; /* By their numbers in DWARF. */
    void *context;
    bool (*read)(void *context, uint64_t address, uint64_t *word);
    /* From the innermost frame outwards, with inlined calls. Returning false ends the walk. */
    bool (*visit)(void *context, const struct symbols_frame *frame);
};

/* Knows the files of one address space. */
struct symbols_unwinder;

struct symbols_unwinder *symbols_unwinder_new(void);
/* Takes the descriptor of a file whose start is mapped at `address`. Ignores all but ELF files. Call it
 * before the first walk. */
void symbols_unwinder_add(struct symbols_unwinder *unwinder, const char *name, int fd, uint64_t address);
void symbols_unwind(struct symbols_unwinder *unwinder, const struct symbols_thread *thread);
void symbols_unwinder_free(struct symbols_unwinder *unwinder);

#endif
