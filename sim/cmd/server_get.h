/* `faultline server --get`: downloads a server into the user's cache. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SERVER_GET_H
#define SIM_CMD_SERVER_GET_H

#include <stdbool.h>

/* `name` is "redis" or "etcd@3.7.1". Prints the folder, or the cause of a failure. */
bool cmd_server_get(const char *name);

#endif
