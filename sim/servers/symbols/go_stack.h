/* Names the functions on a goroutine's stack. Go's function table is enough for that, so the program may be stripped. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_GO_STACK_H
#define SIM_SERVERS_SYMBOLS_GO_STACK_H

#include <stdbool.h>
#include <stdint.h>

/* A goroutine that has stopped before an instruction. */
struct symbols_go_place {
    uint64_t address; /* In the process. */
    uint64_t stack_pointer;
    uint64_t bias; /* What loading has added to the addresses in the file. */
    void *context;
    bool (*read)(void *context, uint64_t address, uint64_t *word);
    /* From the innermost function outwards, with inlined calls. The name is borrowed. */
    void (*visit)(void *context, const char *function);
};

struct symbols_go_program;

/* Returns NULL unless the file is a Go program. Maps the file, and keeps no descriptor. */
struct symbols_go_program *symbols_go_program_new(const char *path);
/* The walk ends at the first address outside Go's code. */
void symbols_go_walk(const struct symbols_go_program *program, const struct symbols_go_place *place);
/* NULL is ignored. */
void symbols_go_program_free(struct symbols_go_program *program);

#endif
