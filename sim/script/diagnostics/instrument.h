/* Rewrites a source so that Faultline sees the values in its assertions. Line numbers are preserved.
 *
 * An operand such as f() at offset 1234 becomes watcher(1234, f()). A conjunct without such an operand calls the
 * watcher too, so that the last call shows which one was false. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_INSTRUMENT_H
#define SIM_SCRIPT_DIAGNOSTICS_INSTRUMENT_H

#include "sim/script/strict/spies.h"
#include "sim/script/syntax/tree.h"

/* The name of the watcher in scenarios. */
#define SCRIPT_WATCHER "operand__"

/* Further text for a source. */
struct script_insertions {
    void (*place)(const void *own, script_spy_inserter insert, void *context);
    const void *own;
};

/* Appends the new text from offset `from` on, with the operators of strict/spies.h. Appends nothing and returns false if
 * there is nothing to instrument, or the text already uses the name SCRIPT_WATCHER. `more` may be NULL. */
bool script_instrument_with(const struct script_tree *tree, size_t from, const struct script_insertions *more,
                            struct base_buffer *out);
/* state.c: gives the instrumented function on top of the stack its upvalues. */
void script_source_bind(lua_State *lua);

#endif
