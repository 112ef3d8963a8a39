/* Which of a scenario's settings, and of its faults, the run has not put to any use. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_SETTINGS_H
#define SIM_SCRIPT_STRICT_SETTINGS_H

#include "sim/script/run/run.h"

/* Before the run: it does not apply if the user's file describes a single member, and the scenario has more. */
void script_settings_check_size(lua_State *lua, const struct sim_options *options);
/* The script has ended, and the final healing is about to undo its faults. */
void script_settings_check_faults(const struct script_run *run);
/* After the run: counts its options, cluster size, metrics and conditions as inputs. */
void script_settings_count(const struct script_run *run);

#endif
