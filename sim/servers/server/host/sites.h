/* The sites at which a machine's threads and goroutines can be held: in its binaries, and after its system calls. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_SITES_H
#define SIM_SERVERS_SERVER_HOST_SITES_H

#include "sim/servers/linux/lock_sites.h"
#include "sim/servers/symbols/lock_sites.h"

struct server;
struct server_node;

/* A worker reads each binary once. The system's libraries have no sites. */
const struct symbols_lock_sites *server_sites_of(struct server *server, const struct linux_code *code);
const struct symbols_lock_sites *server_sites_of_file(struct server *server, const char *host_path);
bool server_node_has_site(const struct server_node *node, const struct symbols_lock_site *site);
struct linux_code_site server_code_site(const struct symbols_lock_sites *sites, uint32_t slot);
/* Without its folder, unless another folder of the same binary has a site with that file and line. */
const char *server_shortest_site_name(const struct server *server, const struct symbols_lock_site *site);
/* Is it a name such as "futex@216"? */
bool server_site_names_call(const char *name);
/* Sets `nearest_line`, which starts at 0, if the site is in the named file and closer to the named line. */
void server_site_note_if_nearest(const char *site, const char *name, long *nearest_line);
/* A program without line numbers has its sites after system calls. */
bool server_sites_lack_lines(const struct symbols_lock_sites *sites);
struct linux_go_parking server_go_parking(const struct symbols_go_parking *parking);

struct server_call_site {
    struct symbols_lock_site description;
    struct linux_site_state state;
    uint64_t key;
};

/* Zero-initialise. Each site keeps its address. */
struct server_call_sites {
    struct server_call_site **items; /* By key. */
    uint32_t count, capacity;
};

/* Adds the site if it is new, and says so. */
struct server_call_site *server_call_site_at(struct server_call_sites *sites, const char *call,
                                             uint32_t number, uint64_t depth, bool *is_new);
void server_call_sites_release(struct server_call_sites *sites);

#endif
