/* Warnings that arise while a scenario runs. They are collected from all worker processes and printed
 * sorted and once each, so the output does not depend on --jobs. They are not part of any digest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_RUN_WARNINGS_H
#define SIM_SCRIPT_DIAGNOSTICS_RUN_WARNINGS_H

#include <lua.h>

struct script_place;

/* Collect the warnings of this process and of those it forks later; print them to stderr at exit. */
void script_warnings_collect(void);
/* Warn about the scenario's current line. Has no effect unless warnings are collected. */
void script_warn(lua_State *lua, const char *text);
void script_warn_at(const struct script_place *place, const char *text);
/* Warn about no place in particular. */
void script_warn_command(const char *text);
/* The same for something that may keep the run from ending, and so must not wait for the exit. A worker's appears when
 * the collecting process next calls script_warnings_print_urgent. */
void script_warn_at_once(const char *text);
void script_warnings_print_urgent(void);

#endif
