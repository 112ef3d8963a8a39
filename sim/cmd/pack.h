/* Temporary folders and subcommands, for bundle and verify. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PACK_H
#define SIM_CMD_PACK_H

#include <stdbool.h>

enum { CMD_PATH_MAX = 4096 };

/* Creates an empty folder in $TMPDIR, for cmd_pack_remove. */
bool cmd_pack_folder(char out[CMD_PATH_MAX]);
void cmd_pack_remove(const char *folder);
/* Runs the command that argv[0] names in a child process in `folder`, discarding standard output. Returns its exit status. */
int cmd_pack_run(const char *folder, int argc, char **argv, bool shows_errors);
/* The CPU time of all commands that have been run, with their workers. */
double cmd_pack_cpu_s(void);

#endif
