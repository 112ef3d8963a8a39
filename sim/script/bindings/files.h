/* The functions of files.c that member.h, which is installed, does not declare. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_FILES_H
#define SIM_SCRIPT_BINDINGS_FILES_H

#include "sim/script/bindings/member.h"

/* `m:stat_file(path)`, the path at 2. */
int script_stat_file(lua_State *lua, sim_machine_number machine, const char *call);

#endif
