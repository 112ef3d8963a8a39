/* The releases of etcd that `faultline server --get` fetches. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_RELEASE_H
#define SIM_SERVERS_ETCD_RELEASE_H

#include "sim/servers/server/host/binaries.h"

/* Does the word have the form "etcd@VERSION"? */
bool etcd_is_release(const char *word);
/* Finds the server binary of such a release, or explains how to get it. */
bool etcd_find_release(const char *release, char out[SERVER_PATH_MAX], char error[SERVER_ERROR_MAX]);

#endif
