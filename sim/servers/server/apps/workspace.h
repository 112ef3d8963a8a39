/* --workspace: applications see folders of the host at their own paths, and may change them on the simulated disk. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_APPS_WORKSPACE_H
#define SIM_SERVERS_SERVER_APPS_WORKSPACE_H

#include "sim/servers/server/host/binaries.h"

struct server_node;
struct sim_world;

/* Does every workspace show this absolute path, as part of the system's programs and libraries? */
bool server_workspace_is_system(const char *path);
/* Adds the system's folders and those of the options to the mounts. */
bool server_workspace_open(const struct server_options *options, struct server_binaries *files,
                           char error[SERVER_ERROR_MAX]);
/* Makes an application's machine a container with these mounts, of which the first `writable_count` items are the
 * workspace's. Halts the run if it cannot. */
void server_workspace_mount(struct server_node *node, const struct server_arguments *mounts,
                            uint32_t writable_count);
/* At the end of a run: counts the files that it has read, other than the system's; see sim/base/read_file.h. */
void server_workspace_count_files(struct sim_world *world);

#endif
