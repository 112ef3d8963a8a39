/* Repository files that are compiled into the program. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_EMBEDDED_H
#define SIM_CMD_EMBEDDED_H

#include "core/base/bytes.h"

/* Looks up a path listed in embedded.cmake, such as "checks.lua". It must exist. */
struct base_bytes cmd_embedded(const char *path);

#endif
