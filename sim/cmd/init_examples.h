/* The examples that `init --example` copies. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_INIT_EXAMPLES_H
#define SIM_CMD_INIT_EXAMPLES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct cmd_example {
    const char *name;
    const char *summary;
    const char *arguments; /* Of the command to run in its folder; NULL if `page` has the steps. */
    const char *page;      /* Of the manual. */
    const char *server;    /* That it needs, or NULL. */
    const char *packages;  /* Of Debian, that it needs; or NULL. */
    const char *build;     /* A shell command that CI runs first, or NULL. */
    /* If set, the user runs `go test -exec` with these arguments, which also rebuilds the test after a fix. */
    const char *go_wrapper;
    bool needs_only_core; /* The example runs no unmodified program, and so works on any architecture. */
    bool has_scenarios;   /* To edit, so the example comes with the definitions for an editor. */
};

struct cmd_example_file {
    char *path; /* In the example. */
    uint8_t *data;
    size_t size;
    bool is_executable;
};

struct cmd_example_files {
    struct cmd_example_file *items;
    size_t count;
};

/* Returns NULL for an unknown name. */
const struct cmd_example *cmd_example_named(const char *name);
/* Returns NULL after the last one. */
const struct cmd_example *cmd_example_at(size_t slot);
/* Prints the command to run in its folder, without a newline. `program` is the word that starts Faultline. */
void cmd_example_print_command(FILE *out, const struct cmd_example *example, const char *program);
/* Returns false after printing an error. Release the files in any case. */
bool cmd_example_read(const struct cmd_example *example, struct cmd_example_files *files);
void cmd_example_release(struct cmd_example_files *files);

#endif
