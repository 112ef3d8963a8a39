/* Tells a catalogue of known bugs which functions a held goroutine is in.
 *
 * The stack is read from the server's memory when the hold begins, and only in a run that collects facts for a
 * catalogue. That changes no event. A binary without a readable table of Go functions gives no stack. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_HELD_STACKS_H
#define SIM_SERVERS_SERVER_HOST_HELD_STACKS_H

struct server;
struct server_node;

/* Call while the kernel asks about a goroutine's hold, just before that hold's event. */
void server_held_stack_record(struct server_node *node);
void server_held_stacks_free(struct server *server);

#endif
