/* Tells a script's triggers apart, so that one which never fires counts in a loop or a function as on a line of its own.
 *
 * A trigger's place is its line and the lines of the calls that led there. If a loop sets different triggers at one place,
 * each is also a variant. Triggers that differ only in their machines are one, because a loop over all members may
 * rightly fire on one of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_TRIGGERS_H
#define SIM_SCRIPT_RUN_TRIGGERS_H

#include "sim/check/evidence.h"
#include "sim/script/run/run.h"

enum { SCRIPT_CALL_PATH_BYTES = 150, SCRIPT_TRIGGER_TEXT_BYTES = 120 };

struct script_trigger_key {
    enum check_evidence_kind variant_kind, drawn_kind; /* Their rows name the kind of the place as a whole. */
    char subject[SCRIPT_TRIGGER_TEXT_BYTES];           /* The point, or the fault and its types. */
    char options[SCRIPT_TRIGGER_TEXT_BYTES];
    uint64_t members, applications, peers;
};

struct script_trigger_identity;

/* "a.lua:7", or "a.lua:7 from line 12 from b.lua:3" inside functions. */
void script_call_path(lua_State *lua, char out[SCRIPT_CALL_PATH_BYTES]);
/* Tells the function at `index` from others by its line, and by the strings and integers that it has closed over. */
void script_trigger_key_add_function(struct script_trigger_key *key, lua_State *lua, int index);
/* Identifies the trigger that the script is setting. The result is in the run's arena, or NULL in a fuzzer. */
const struct script_trigger_identity *script_trigger_identify(lua_State *lua,
                                                              const struct script_trigger_key *key);
/* A campaign in which the trigger never fires is not judged, unless it may be idle. */
void script_trigger_count(const struct script_run *run, const struct script_trigger_identity *identity,
                          bool has_fired, bool may_be_idle);

#endif
