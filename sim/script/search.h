/* What a fuzzer needs to spread a short campaign well, and to show how well it did: choose_evenly() and reached(). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SEARCH_H
#define SIM_SCRIPT_SEARCH_H

#include <lua.h>
#include <stdint.h>

/* From now on, choose_evenly() is in this seed's turn, which it shares with the other seeds of its boot. */
void script_search_set_seed(lua_State *lua, uint64_t seed, uint64_t seeds_per_boot);
int script_call_choose_evenly(lua_State *lua);
int script_call_choose_in_turn(lua_State *lua);
int script_call_reached(lua_State *lua);
int script_call_has_known_bug(lua_State *lua);
int script_call_not_tested(lua_State *lua);
int script_call_recovery_step(lua_State *lua);

#endif
