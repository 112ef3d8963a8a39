/* The programs that a run may start: those that the user or the driver named. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_BINARIES_H
#define SIM_SERVERS_SERVER_HOST_BINARIES_H

#include "sim/servers/server/machine/arguments.h"
#include "sim/servers/server/server.h"

struct image;
struct linux_kernel;
struct server_command;
struct server_driver;
struct server_inputs;

enum { SERVER_PROGRAMS_MAX = 64, SERVER_HEAD_MAX = 256, SERVER_PATH_MAX = 4096 };

struct server_binary {
    char name[64];
    char path[256]; /* On simulated machines, so that the host's path does not affect a run. */
    char host_path[SERVER_PATH_MAX];
    const struct server_binaries *owner;
    bool is_in_image;
    bool is_link; /* If `name` differs from that of `host_path`, a link has led there. */
    bool is_tool;
    char version[48];
    uint32_t go_minor; /* 23 for Go 1.23; 0 if unknown. */
    char *help;        /* Owned: its usage text, or NULL. */
};

struct server_binaries {
    const struct server_products *products; /* Needed to add a binary. */
    struct server_binary items[SERVER_PROGRAMS_MAX];
    uint32_t count;
    const struct server_binary *initial; /* What members run unless a scenario names another. */
    /* For a Lua driver: pairs of a path on the machines and one on the host. They include the programs. */
    struct server_arguments mounts;
    uint32_t first_executable_mount;
    bool runs_scripts;            /* Only a Lua driver provides their interpreters. */
    struct image *image;          /* Owned. Machines see it instead of the host's files. May be NULL. */
    bool is_image_borrowed;       /* From a service that is a member. */
    struct server_inputs *inputs; /* Borrowed. Learns which host files machines read. */
    char identity[160 * (SERVER_BINARIES_MAX + 5)];
    char build[64 * (SERVER_BINARIES_MAX + 2)];
};

/* `binaries` has no items yet. Release it after a failure too. */
bool server_binaries_init(struct server_binaries *binaries, const struct server_driver *driver,
                          const struct server_options *options, char error[SERVER_ERROR_MAX]);
void server_binaries_release(struct server_binaries *binaries);
const struct server_binary *server_binary_named(const struct server_binaries *binaries, const char *name);
/* The names, separated by commas, for an error message. */
void server_binaries_list(const struct server_binaries *binaries, char *out, size_t size);
void server_binaries_mount(const struct server_binaries *binaries, struct linux_kernel *kernel);

/* The steps of server_binaries_init, for a driver that finds its programs itself. */
bool server_binaries_add(struct server_binaries *binaries, const struct server_driver *driver,
                         const char *name, const char *path, char error[SERVER_ERROR_MAX]);
bool server_binaries_add_option(struct server_binaries *binaries, const struct server_driver *driver,
                                const char *option, char error[SERVER_ERROR_MAX]);
/* Looks where scenarios/servers/download.sh unpacks a server: under build/servers, then in the cache. */
bool server_find_unpacked(const char *server, const char *path, char out[SERVER_PATH_MAX]);
bool server_find_on_path(const char *name, char out[SERVER_PATH_MAX]);
/* The first line of a regular file, or "". */
void server_read_head(const char *path, char out[SERVER_HEAD_MAX]);

/* probe.c: runs the program with one argument on a simulated machine without a network. Returns
 * its output, for free(). */
char *server_probe(const struct server_binary *binary, const char *argument);
/* Can machines load the program? */
bool server_probe_check(const struct server_binary *binary, char error[SERVER_ERROR_MAX]);
char *server_probe_command(const struct server_command *command);
/* Starts a server. Returns its output if it exits by itself, and otherwise NULL. */
char *server_probe_refusal(const struct server_command *command, struct base_bytes input);

#endif
