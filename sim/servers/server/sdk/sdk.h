/* The assertions of the Antithesis SDKs, from any program on any machine. An SDK sends a line of JSON when
 * an assertion is declared or evaluated: to libvoidstar.so, or else to a file that a variable names. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_SDK_SDK_H
#define SIM_SERVERS_SERVER_SDK_SDK_H

#include "sim/servers/server/state.h"

/* The build embeds voidstar.c as a shared object. */
extern const unsigned char server_voidstar[];
extern const size_t server_voidstar_size;

/* outputs.c: call before a program starts, once the machine's mounts are complete. */
void server_sdk_install(struct server_node *node);
/* Adds the SDKs' variables, unless the list has them. */
void server_sdk_add_environment(struct server_arguments *environment);

/* assertions.c */
void server_sdk_line(struct server_node *node, struct base_bytes line);

/* lenient_json.c: replaces what Python and JavaScript write, but JSON forbids: NaN and Infinity become null,
 * and lone surrogates and invalid UTF-8 become U+FFFD. Appends to `out`. */
void server_json_repair(struct base_bytes text, struct base_buffer *out);

#endif
