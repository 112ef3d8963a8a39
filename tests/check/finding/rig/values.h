/* Converts Lua values into the structures that the checkers observe.
 *
 * A table has the fields of its structure under their C names, and a list stands for an array with its count. An
 * enumerator is a string in lower case, without its prefix. Flags are such words with spaces between them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_FINDING_RIG_VALUES_H
#define TESTS_CHECK_FINDING_RIG_VALUES_H

#include "core/base/bytes.h"

#include <lauxlib.h>

enum rig_form { RIG_NUMBER, RIG_BYTES, RIG_TEXT, RIG_IDS, RIG_STRUCT, RIG_POINTER, RIG_LIST, RIG_DATA };

struct rig_field {
    const char *name;
    size_t offset;
    size_t size;
    enum rig_form form;
    const char *type;    /* The name of a structure, or the prefix of an enumerator. */
    size_t count_offset; /* Of the uint32_t that counts ids, a list or data. */
};

struct rig_layout {
    const char *name;
    size_t size;
    const struct rig_field *fields;
};

struct rig_constant {
    const char *name;
    uint64_t value;
};

/* In layouts.c. These arrays, and those of fields, end with an element without a name. */
extern const struct rig_layout rig_layouts[];
extern const struct rig_constant rig_constants[];

/* These raise a Lua error for an unknown name. Nil and false are zero or NULL. Results last until rig_values_release. */
uint64_t rig_number(lua_State *lua, int index, const char *prefix);
struct base_bytes rig_bytes(lua_State *lua, int index);
void *rig_struct(lua_State *lua, int index, const char *type);
void *rig_list(lua_State *lua, int index, const char *type);
void rig_values_release(lua_State *lua);

#endif
