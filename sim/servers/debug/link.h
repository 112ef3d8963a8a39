/* The connection to gdb. All copies of the simulation share it, and one at a time uses it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_LINK_H
#define SIM_SERVERS_DEBUG_LINK_H

#include "sim/servers/debug/protocol.h"

#include <stdio.h>

/* Zeroed memory that later forks share. */
void *debug_shared_allocate(size_t size);

/* See debug_session_open. gdb is kept waiting until debug_link_start. */
bool debug_link_open(const char *socket_path);
void debug_link_start(void);
/* Call in a process that has been waiting for a copy, before it prints anything. */
void debug_link_adopt(void);
/* Waits for a request. Returns false if gdb is gone. */
bool debug_link_receive(struct gdb_request *request);
/* Does not wait. Returns GDB_KILL if gdb is gone, GDB_STOP_REASON after Ctrl-C, and otherwise GDB_UNKNOWN. */
enum gdb_request_kind debug_link_poll(void);
void debug_link_skip_acks(void);

void debug_link_send(const char *text, struct base_bytes bytes, bool as_hex);
void debug_link_reply(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Prints in gdb, which listens only while it waits for a stop or for the end of a monitor command. */
FILE *debug_link_console(void);
/* Call before the reply that ends such a wait. */
void debug_link_flush(void);

#endif
