/* Tells the reader of a finding under strict names which file systems permit it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_LOST_NAMES_H
#define SIM_SERVERS_SERVER_MACHINE_LOST_NAMES_H

struct sim_world;

/* Call at the end of a run. */
void server_explain_lost_names(struct sim_world *world);

#endif
