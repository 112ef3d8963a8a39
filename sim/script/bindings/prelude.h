/* The texts of some built-in Lua modules, for programs of earlier releases. sim/compat defines them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_PRELUDE_H
#define SIM_SCRIPT_BINDINGS_PRELUDE_H

#include <stddef.h>

extern const unsigned char script_prelude[];
extern const size_t script_prelude_size;
extern const unsigned char script_tape_text[];
extern const size_t script_tape_text_size;
extern const unsigned char script_tape_lua_text[], script_tape_origins_text[];
extern const unsigned char script_fuzz_text[];
extern const size_t script_fuzz_text_size;
extern const unsigned char script_measure_text[];
extern const size_t script_measure_text_size;

#endif
