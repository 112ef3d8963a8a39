/* Asks the user's etcd what it makes of a configuration file, by starting it in a simulated machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_PROBE_H
#define SIM_SERVERS_ETCD_CONFIG_PROBE_H

#include "sim/servers/etcd/config/file.h"
#include "sim/servers/server/host/binaries.h"

/* etcd skips keys and variables that it does not know, but refuses such flags. */
bool etcd_probe_ignores(const struct server_binary *binary, const struct etcd_setting *setting);
/* Returns false, with the file's error set, if etcd exits. */
bool etcd_probe_start(const struct server_binary *binary, struct etcd_file *file);

#endif
