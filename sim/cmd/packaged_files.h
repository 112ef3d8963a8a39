/* Which files belong to the host's packages, by dpkg's database. A sweep's shards may differ in these. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PACKAGED_FILES_H
#define SIM_CMD_PACKAGED_FILES_H

#include <stdbool.h>

struct cmd_packaged_files;

struct cmd_packaged_files *cmd_packaged_files_read(void);
void cmd_packaged_files_free(struct cmd_packaged_files *files);
/* `path` is absolute. What the packages generate counts too: the host's configuration, and Python's bytecode. */
bool cmd_packaged_files_have(const struct cmd_packaged_files *files, const char *path);

#endif
