/* The services of a Compose file as containers: the server target's side of sim/world/programs/services.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_SERVICES_SERVICES_H
#define SIM_SERVER_SERVICES_SERVICES_H

#include "sim/servers/server/state.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/services.h"

extern const struct sim_service_host server_service_host;
/* For runs without members. */
extern const struct server_driver server_no_driver;

/* project.c: reads --compose and its images, if there is one. */
bool server_project_open(struct server *server, char error[SERVER_ERROR_MAX]);
/* Adds them to the target's identity. Call it once the members are known. */
void server_project_describe(struct server *server);
void server_project_close(struct server *server);

/* templates.c */
bool server_project_has_commands(const struct server_project *project);

/* container.c */

/* NULL unless the machine is a service. */
const struct server_service *server_service_of(const struct sim_machine *machine);
/* Its host names in turn; NULL after the last. */
const char *server_service_name(const struct server_service *service, uint32_t slot);
/* Its main address if the file decides it, or 0. */
uint32_t server_service_address(const struct sim_machine *machine);
int server_service_stop_signal(const struct server_service *service);
bool server_service_restarts(const struct server_service *service);
/* Also after status 0. */
bool server_service_always_restarts(const struct server_service *service);
/* Refuses a restart with other settings. */
const char *server_service_check(struct sim_world *world, const struct sim_app_options *options);
/* Starts the container's first process on a kernel that has booted. */
void server_service_start(struct server_node *node);
/* Prepares a command as `docker exec` would. `binary` receives the program. Returns NULL, or why it cannot. */
const char *server_service_prepare(struct server_node *node, const char *const *arguments,
                                   struct server_binary *binary, struct server_command *out);
/* Call after rot, truncation or removal, which reach only the machine's own disk. */
void server_service_note_damage(const struct server_node *node);
/* The row of the exit table: a service may fail if its `restart` covers that. */
bool server_service_accepts(struct server_exit *exit);
/* Takes every record of an SDK, which is a json_t. */
void server_services_see_record(struct server_node *node, const void *record);
/* After the machines have been freed. */
void server_services_end_run(struct sim_world *world);

#endif
