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
void cmd_workflow_write(FILE *out, struct base_bytes template, const char *server, const char *driver,
                        unsigned shard_count);

enum { CMD_JOB_STEPS_MAX = 4, CMD_JOB_COMMAND_BYTES = 1024 };

/* A workflow with a single job. */
struct cmd_job {
    bool is_gitlab;
    bool is_shard;        /* The steps are those that the first shard adds to its scenarios. */
    const char *server;   /* To fetch first, as above; or NULL. */
    const char *packages; /* Of Debian, to install first; or NULL. */
    const char *build;    /* A shell command to run then, or NULL. */
    struct cmd_job_step {
        const char *name;         /* Also of its reports. */
        const char *nightly_name; /* Names its repetition on fresh seeds, or NULL. */
        const char *seeds;        /* The option for a change, or "". */
        char arguments[CMD_JOB_COMMAND_BYTES];
    } steps[CMD_JOB_STEPS_MAX];
    unsigned step_count;
};

void cmd_job_add(struct cmd_job *job, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Adds what every workflow runs on a server besides the project's scenarios: its fuzzer and the five failures. */
void cmd_job_add_server_steps(struct cmd_job *job, const char *server);
void cmd_job_write(FILE *out, const struct cmd_job *job);

/* The value that a workflow gets for a FAULTLINE_ variable: the environment's, a default, or "". */
const char *cmd_workflow_setting(const char *name);
/* Returns why those values must not be written, or NULL. */
const char *cmd_workflow_check_settings(void);

#endif
