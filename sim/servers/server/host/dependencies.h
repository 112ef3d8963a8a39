/* Everything that a simulation has learned from the host's file system, with a fingerprint of each answer. While all
 * fingerprints stay the same, the same simulation would take the same course. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_DEPENDENCIES_H
#define SIM_SERVERS_SERVER_HOST_DEPENDENCIES_H

#include "core/base/bytes.h"

struct server_dependencies;

/* Only one recording runs at a time. */
struct server_dependencies *server_dependencies_begin(void);
/* Ends and frees the recording, and appends its list to `out`. */
void server_dependencies_end(struct server_dependencies *dependencies, struct base_buffer *out);
/* Whether the host would still give each answer of such a list. */
bool server_dependencies_hold(struct base_bytes list);

/* Covers the running program, its libraries and the processor. Returns 0 if the program cannot be read. */
uint64_t server_host_fingerprint(void);

#endif
