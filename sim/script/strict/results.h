/* What a script does with the result of a method that it is calling, as far as its text shows that. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_RESULTS_H
#define SIM_SCRIPT_STRICT_RESULTS_H

#include "sim/script/state.h"

enum script_result_use {
    SCRIPT_RESULT_IGNORED,
    SCRIPT_RESULT_ASSERTED, /* Its only use is as the condition of `expect` or `assert`. */
    SCRIPT_RESULT_READ,
};

enum script_result_use script_result_use_of(lua_State *lua, const char *method);
/* Whether the call is a statement, also by way of functions that return its result. `local _ = …` is none. */
bool script_result_is_discarded(lua_State *lua, const char *method);
/* Whether a function that begins on that line has a comparison in one of its own return statements. */
bool script_returns_comparison(const struct script_source *source, uint32_t function_line);

#endif
