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
/* Whether the text needs no more than single quotes in a workflow's command. */
bool cmd_workflow_accepts_quoted(const char *text);

enum { CMD_JOB_ARGUMENT_BYTES = 1024 };
#define CMD_SERVER_VARIABLE "FAULTLINE_SERVER"

/* What a workflow tests. Each pointer may be NULL. */
struct cmd_job {
    const char *server;     /* As above. A shipped one is fetched first. */
    const char *packages;   /* Debian packages to install first. */
    const char *build;      /* A shell command to run then. */
    bool needs_preparation; /* The project's own script may install packages. */
    bool omits_fuzzer;      /* A comment then says how to turn it on. */
    bool names_server_once; /* Commands take the server from CMD_SERVER_VARIABLE. */
    unsigned shard_count;
    char branch[128];                       /* The default one, quoted; "" if it is unknown. */
    char arguments[CMD_JOB_ARGUMENT_BYTES]; /* Of scenarios/ci/job.sh. */
};

/* Sets the job's branch if the folder is a clone, which knows its origin's default branch. */
void cmd_workflow_find_branch(struct cmd_job *job, const char *folder);
void cmd_workflow_write(FILE *out, struct base_bytes template, const struct cmd_job *job);

/* The value that a workflow gets for a FAULTLINE_ variable: the environment's, a default, or "". */
const char *cmd_workflow_setting(const char *name);
/* Returns why those values must not be written, or NULL. */
const char *cmd_workflow_check_settings(void);

#endif
