/* The functions of the module `check` for Raft's rules without a write-ahead log. shown.lua builds on them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_FINDING_RIG_SHOWN_H
#define TESTS_CHECK_FINDING_RIG_SHOWN_H

#include "sim/check/check.h"

#include <lauxlib.h>

/* Adds them to the table on top of the stack. Each advances the clock by a nanosecond. */
void rig_add_shown(lua_State *lua, struct check *check, uint64_t *now_ns);

#endif
