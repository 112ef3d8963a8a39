/* Where simulated machines see the host files of a driver or of applications. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_MOUNTS_H
#define SIM_SERVERS_SERVER_HOST_MOUNTS_H

#include "sim/servers/server/host/binaries.h"

/* Where programs are looked for by name; NULL-terminated. */
extern const char *const server_program_folders[];

/* The rest of `path`, if it is `folder` or lies below it; otherwise NULL. */
const char *server_path_below(const char *path, const char *folder);
void server_mounts_add(struct server_binaries *binaries, const char *path, const char *host_path);
/* Adds the host's system folders, which are not executable. Call it before adding others. */
void server_mounts_add_system(struct server_binaries *binaries);
/* Finds the host file that machines see at `path`, in the mounts from `first` on. */
bool server_mounts_find(const struct server_binaries *binaries, uint32_t first, const char *path,
                        char out[SERVER_PATH_MAX]);
/* The same for a program's name. Returns its folder on the machines, or NULL. */
const char *server_mounts_find_program(const struct server_binaries *binaries, uint32_t first,
                                       const char *name, char out[SERVER_PATH_MAX]);
/* Mounts the program, inside one of the first `mount_count` mounts if it lies there. Adds an unusual
 * folder to `search_path`. */
void server_mounts_place(struct server_binaries *binaries, uint32_t mount_count, struct server_binary *binary,
                         struct server_arguments *search_path);

#endif
