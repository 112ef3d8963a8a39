/* The programs that a run may start: those that the user or the driver named. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_BINARIES_H
#define SIM_SERVER_BINARIES_H

#include "sim/server/server.h"

struct server_driver;

enum { SERVER_PROGRAMS_MAX = 2 * SERVER_BINARIES_MAX, SERVER_PATH_MAX = 4096 };

struct server_binary {
    char name[32];
    char path[48]; /* On simulated machines, so that the host's path does not affect a run. */
    char host_path[SERVER_PATH_MAX];
    bool is_tool;
    char version[48];
    char *help; /* Owned: its usage text, or NULL. */
};

struct server_binaries {
    struct server_binary items[SERVER_PROGRAMS_MAX];
    uint32_t count;
    const struct server_binary *initial; /* What members run unless a scenario names another. */
    char identity[160 * (SERVER_BINARIES_MAX + 1)];
    char build[64 * (SERVER_BINARIES_MAX + 1)];
};

/* `binaries` is zeroed. Release it after a failure too. */
bool server_binaries_init(struct server_binaries *binaries, const struct server_driver *driver,
                          const struct server_options *options, char error[SERVER_ERROR_MAX]);
void server_binaries_release(struct server_binaries *binaries);
const struct server_binary *server_binary_named(const struct server_binaries *binaries, const char *name);
/* The names, separated by commas, for an error message. */
void server_binaries_list(const struct server_binaries *binaries, char *out, size_t size);

/* probe.c: runs the program with one argument on a simulated machine without a network. Returns
 * its output, for free(). */
char *server_probe(const struct server_binary *binary, const char *argument);

#endif
