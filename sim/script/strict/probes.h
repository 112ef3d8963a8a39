/* Lets Faultline see the values in comparisons and assertions, for which Lua has no hook.
 *
 * The operator | binds just tighter than a comparison, and has a metamethod for operands of any type. So
 *
 *     a ~= b   becomes   a |probe__ ~= probe__(KIND)| b
 *
 * without parsing a or b. Both metamethods return the operand unchanged, and the second one checks the pair. The
 * source only selects the places; the values decide. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_PROBES_H
#define SIM_SCRIPT_STRICT_PROBES_H

#include "sim/script/state.h"

#define SCRIPT_PROBE "probe__"

enum script_probe {
    SCRIPT_PROBE_UNEQUAL, /* A comparison that would pass, or hide an assertion, if the types differ. */
    SCRIPT_PROBE_READS,   /* Two reads that must be equal. */
    SCRIPT_PROBE_ORDER,   /* A value that is ordered against a string. */
    SCRIPT_PROBE_MESSAGE, /* The two arguments of an assertion. */
    SCRIPT_PROBE_FIELD,   /* A count or a name as a condition; it has no left operand, */
    SCRIPT_PROBE_READ,    /* and neither has the read in `not cli:get(key)`. */
    SCRIPT_PROBE_ROLE,    /* From here on, comparisons with a literal that is not in a fixed set. */
    SCRIPT_PROBE_EVENT,
    SCRIPT_PROBE_ALARM,
    SCRIPT_PROBE_CODE,
    SCRIPT_PROBE_COUNT
};

/* `text` belongs at offset `at`. It ends an expression, or begins one. */
typedef void (*script_probe_inserter)(void *context, size_t at, bool is_opening, const char *text);

/* probe_places.c: visits the insertions for the source from offset `from` on. */
void script_probes_place(struct base_bytes source, size_t from, script_probe_inserter insert, void *context);

bool script_probe_set_has(enum script_probe set, struct base_bytes name);
/* Pushes the value of SCRIPT_PROBE. */
void script_probe_push(lua_State *lua);

#endif
