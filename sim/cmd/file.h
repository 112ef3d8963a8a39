/* Input and output files of commands. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_FILE_H
#define SIM_CMD_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Returns the bytes, for free(), or NULL on error. Stops early if the file does not start with `magic`,
 * because it might be endless. */
uint8_t *cmd_file_read(const char *path, const char *magic, size_t *size);
/* Leaves an existing file as it is, and leaves no new one. */
bool cmd_file_can_write(const char *path);

#endif
