/* The global `fuzzer`, with which an author declares a fuzzer by its rows. fuzzer.lua has the loop. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FAULTS_FUZZER_H
#define SIM_SCRIPT_FAULTS_FUZZER_H

struct lua_State;

int script_call_fuzzer(struct lua_State *lua);

#endif
