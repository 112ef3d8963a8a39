/* Applications as simulated processes: the server target's side of sim/world/programs/application.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_APPS_APPS_H
#define SIM_SERVERS_SERVER_APPS_APPS_H

#include "sim/servers/server/state.h"
#include "sim/world/programs/application.h"

/* process.c */
extern const struct sim_app_host server_app_host;
/* A line from the application's processes. `text` is its printable form. */
void server_app_output(struct server_node *node, int pid, struct base_bytes line, const char *text);
/* Passes a line of an application or a member on to the scenario. */
void server_app_tell_line(const struct server_node *node, struct base_bytes line);
void server_app_exited(struct server_node *node);
/* Did the scenario declare that the application copes without this request? */
bool server_app_is_optional(const struct server_node *node, const char *request);

/* programs.c: reads --program and --mount, and adds them to the target's identity. */
bool server_programs_open(struct server *server, char error[SERVER_ERROR_MAX]);
void server_programs_close(struct server *server);
/* Finds a program by its name or by its path on the machine. Returns NULL, or why it cannot. */
const char *server_programs_find(struct sim_world *world, const char *word, struct server_binary *out);
/* Shows the programs and mounts to this machine, unless it sees them already. */
void server_programs_mount(struct server_node *node);
/* Adds "PATH=…". */
void server_programs_add_path(const struct server *server, struct server_arguments *environment);

/* http.c */
const char *server_http_request(struct sim_world *world, struct sim_http_request *request);
/* The machine's kernel is about to be freed. `tells` is false when the run is over. */
void server_http_end(struct server_node *node, bool tells);

#endif
