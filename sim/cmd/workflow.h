/* Adapts the CI templates of scenarios/ci to this build and to a real server. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_WORKFLOW_H
#define SIM_CMD_WORKFLOW_H

#include "core/base/bytes.h"

#include <stdio.h>

/* Is it a server that `faultline server --get` knows? */
bool cmd_workflow_downloads(const char *server);
/* That, or a driver's relative path that needs no quoting in YAML or a shell. */
bool cmd_workflow_accepts(const char *server);
/* `server` may also be such a path of a deployment, or NULL. `driver` is NULL, or the --server of that deployment. */
void cmd_workflow_write(FILE *out, struct base_bytes template, const char *server, const char *driver);
/* The value that a workflow gets for a FAULTLINE_ variable: the environment's, a default, or "". */
const char *cmd_workflow_setting(const char *name);
/* Returns why those values must not be written, or NULL. */
const char *cmd_workflow_check_settings(void);

#endif
