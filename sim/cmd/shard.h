/* Reads this machine's shard number from the scheduler's or CI system's environment. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SHARD_H
#define SIM_CMD_SHARD_H

#include <stdbool.h>
#include <stdint.h>

enum { CMD_SHARD_ERROR_MAX = 512 };

/* Is it "auto", or "auto/N" with N >= 1? */
bool cmd_shard_is_auto(const char *text);
/* Finds the shard, from 1, and the shard count. Sets `error` on failure. */
bool cmd_shard_auto(const char *text, uint32_t *shard, uint32_t *count, char error[CMD_SHARD_ERROR_MAX]);

#endif
