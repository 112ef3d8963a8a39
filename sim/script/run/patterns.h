/* The patterns of `on` as inputs. A reworded log line would otherwise turn an invariant off unseen.
 *
 *     the handler            if its pattern matches in no run
 *     always fails           nothing: it forbids a line
 *     has an assertion       it is an unused input, without idle_trigger
 *     any other              reports name the pattern, with a few lines that the program did print
 *
 * The second kind is named like the third too. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_PATTERNS_H
#define SIM_SCRIPT_RUN_PATTERNS_H

#include "core/base/bytes.h"

enum { SCRIPT_UNMATCHED_MAX = 3 }; /* For each pattern. */

struct lua_State;
struct script_pattern;
struct script_place;
struct script_run;

/* For a call of `on` at `place`, whose pattern and handler are at 2 and 3. The result lives as long as the run. */
struct script_pattern *script_pattern_new(struct lua_State *lua, const struct script_place *place);
void script_pattern_see(struct script_pattern *pattern, struct base_bytes line, bool has_matched);
/* Gives each pattern its counts, at the end of a run. */
void script_patterns_count(const struct script_run *run);

#endif
