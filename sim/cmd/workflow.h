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
/* `server` may also be such a path of a Compose file, or NULL. */
void cmd_workflow_write(FILE *out, struct base_bytes template, const char *server);

#endif
