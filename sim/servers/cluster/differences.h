/* The settings in which the members' configurations differ. All simulated members get those of one file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_DIFFERENCES_H
#define SIM_SERVERS_CLUSTER_DIFFERENCES_H

#include "sim/servers/etcd/config/file.h"

/* Adds a note for each. The first file is the one that applies, and `names` says how reports call them. */
void cluster_differences_note(struct etcd_file *const *files, const char *const *names, uint32_t count,
                              json_t *evidence);
/* A file's heartbeat-interval or election-timeout in milliseconds, or else etcd's default. */
double cluster_timeout_ms(const struct etcd_file *file, bool is_heartbeat);

#endif
