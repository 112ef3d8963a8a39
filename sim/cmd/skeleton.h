/* `faultline core --new`: generates an adapter skeleton. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SKELETON_H
#define SIM_CMD_SKELETON_H

#include <stdbool.h>

/* "c", "c++", "rust" or "python". */
bool cmd_skeleton_knows(const char *language);
/* The folder must be empty or missing. Prints the error and returns false on failure. */
bool cmd_skeleton_write(const char *folder, const char *language);

#endif
