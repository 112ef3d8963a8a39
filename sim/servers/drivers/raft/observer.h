/* Watches the members of a driver's server. In the first boot it records their traffic, and in later runs it reads that
 * traffic in the learned dialect and passes it to Raft's rules. Nothing here changes a run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_RAFT_OBSERVER_H
#define SIM_SERVERS_DRIVERS_RAFT_OBSERVER_H

#include "sim/servers/drivers/lua_driver.h"

/* --- boot.c --- */

/* native.declare_raft(): the rules of safety give findings. */
int driver_declare_raft(lua_State *lua);
/* Runs the first boot, and learns the dialect from it, or from a further one. */
bool driver_raft_learn(struct server *server, char *error);
/* Returns NULL unless this run is a boot from which the dialect may be learned. */
struct driver_recording *driver_raft_recording(struct driver_run *run);
void driver_raft_end_boot(struct driver_run *run);

/* --- observer.c --- */

/* Fills in the callbacks of the driver's table. */
void driver_raft_bind(struct driver_file *file);
void driver_raft_see_start(struct driver_run *run, const struct server_node *node);
void driver_raft_see_end(struct driver_run *run, const struct server_node *node);
/* The member's addition or removal begins. */
void driver_raft_see_membership(struct driver_run *run, uint32_t member, bool is_staying);
void driver_raft_end_run(struct driver_run *run);

/* --- calls.c --- */

/* native.begin_call(when the request was made, the function's name, key, the value to write, the one to compare with)
 * returns an id, or nothing if calls are not observed. */
int driver_begin_call(lua_State *lua);
/* native.end_call(id, the member that was asked last, "ok", "no effect" or "unknown", what the function has returned,
 * whether Faultline has sent the request itself, key) */
int driver_end_call(lua_State *lua);
/* The driver sends a value in another form. */
void driver_raft_see_encoding(struct driver_run *run, struct base_bytes value, struct base_bytes sent_value);

/* --- conclusion.c --- */

/* Call it before deferred findings are reported. */
void driver_raft_report(struct sim_world *world);
/* Gives the run's violation its cause, and a rerun's trail its rows. */
void driver_raft_conclude(const struct driver_run *run);

#endif
