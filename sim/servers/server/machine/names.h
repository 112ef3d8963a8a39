/* What the name server answers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_NAMES_H
#define SIM_SERVERS_SERVER_MACHINE_NAMES_H

struct linux_lookup;

/* The `resolve` of a linux_host whose context is a server_node. */
void server_resolve(void *context, struct linux_lookup *lookup);

#endif
