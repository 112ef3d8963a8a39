/* lock_check { … }, which is written in Lua: its loader, and what it needs from the simulation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LOCK_CHECK_LOCK_CHECK_H
#define SIM_SCRIPT_LOCK_CHECK_LOCK_CHECK_H

#include <stdbool.h>

/* The tag of its scenarios, each of which is a row of the table. */
#define SCRIPT_LOCK_TAG "faultline:lock"
/* The operand of its findings that names the copy at fault. */
#define SCRIPT_LOCK_OPERAND "copy"

struct lua_State;
struct script_scenario;

/* The texts of the modules, which the build provides. Each ends with a zero. */
extern const unsigned char script_lock_history_text[];
extern const unsigned char script_lock_flaws_text[];
extern const unsigned char script_lock_verdict_text[];
extern const unsigned char script_lock_copies_text[];
extern const unsigned char script_lock_random_text[];
extern const unsigned char script_lock_rows_text[];
extern const unsigned char script_lock_declare_text[];

/* In sim/script/run/fuzzer_tag.c. */
bool script_scenario_is_lock_row(const struct script_scenario *scenario);

int script_call_lock_check(struct lua_State *lua);

#endif
