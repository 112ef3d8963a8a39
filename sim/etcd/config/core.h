/* --server-config for a core, which has no binary to ask. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_ETCD_CONFIG_CORE_H
#define SIM_ETCD_CONFIG_CORE_H

#include "sim/server/server.h"

/* What a core takes from the file of --server-config. */
struct etcd_core_config {
    char options[2048]; /* For sim_target.cluster_defaults. */
    uint32_t members;
    char unapplied[1024]; /* Lists of settings with their lines; either may be empty. */
    char invalid[1024];
};

bool etcd_configure_core(const char *path, struct etcd_core_config *out, char error[SERVER_ERROR_MAX]);

#endif
