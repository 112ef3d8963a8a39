/* What a broken demand found: the values in a condition that was not so. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_EXPECT_VALUES_H
#define SIM_SCRIPT_DIAGNOSTICS_EXPECT_VALUES_H

#include "sim/script/state.h"

/* The watcher of script_operands_watch, a C function in Lua: it keeps what it is given
 * behind its first argument, for this coroutine, and returns it. */
int script_found_keep(lua_State *lua);
/* What was kept is of no use any more: the condition was true. */
void script_found_forget(lua_State *lua);

/* An expression in the text of the source at `place`. */
struct script_found {
    const struct script_place *place;
    struct base_bytes expression;
    lua_Debug *record; /* The level it stands on; NULL: */
    int function;      /* the function at this index had it, and has returned. */
    bool is_said;      /* Its error is shown elsewhere. */
};
/* "new.term = 2, old.term = 2"; types where only they tell two sides apart. */
void script_found_print(lua_State *lua, const struct script_found *found, char *out, size_t size);
/* The expression on one line, blanks and comments between its tokens as one blank. */
void script_found_expression(struct base_bytes expression, char *out, size_t size);
/* An error that a call returned: its code between `quote`s, then whether the call's outcome
 * is unknown; false: it is none. */
bool script_found_error(lua_State *lua, int index, const char *quote, char out[80]);

#endif
