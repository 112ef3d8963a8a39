/* Members as a script names them: an object, a number, or a name. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_MEMBER_H
#define SIM_SCRIPT_BINDINGS_MEMBER_H

#include "sim/script/run/run.h"
#include "sim/script/value.h"

/* Push the object of a member (always the same one in a run); nil for 0. */
void script_push_member(lua_State *lua, sim_machine_number member);
/* The member that stands at `index`; an error when there is none. */
sim_machine_number script_check_member(lua_State *lua, int index, const char *call);
/* Members of the list, or the one member, at `index`, as bits by number. */
uint64_t script_check_members(lua_State *lua, int index, const char *call);
/* A member, a client or an application, of which one can be cut off. */
sim_machine_number script_check_machine(lua_State *lua, int index, const char *call);
/* The number, from 1, of the site whose name stands at `index`; 0 for any other value. A member's name goes first. */
uint32_t script_site_at(lua_State *lua, int index);
/* Raises the error of a wrong argument. A string may be a misspelt site, so the error then lists the sites. */
void script_refuse_member_or_site(lua_State *lua, int index, const char *call, const char *expected);
/* The members of a site, as bits by number. */
uint64_t script_site_members(lua_State *lua, uint32_t site);

struct script_machines {
    uint16_t items[SIM_NUMBER_MAX];
    uint32_t count;
    bool has_site;
};

/* The machines that the value at `index` stands for: one, all of a site, or those of a list of both. */
void script_check_machines(lua_State *lua, int index, const char *call, struct script_machines *out);
/* Push a list of the members whose bits are set. */
void script_push_members(lua_State *lua, uint64_t members);
static inline uint64_t script_member_bit(sim_machine_number member)
{
    return UINT64_C(1) << (member - 1);
}
/* Raise what the world refuses; NULL is no refusal. */
void script_check_done(lua_State *lua, const char *call, const char *refusal);
/* `x:clock{drift=, freeze=, skew=, jump=}`, the table at 2. */
void script_clock(lua_State *lua, sim_machine_number machine, const char *call);
/* The factor of `x:slow(factor)`, at 2, in thousandths. */
uint32_t script_check_slowdown(lua_State *lua, const char *call);
/* m:certificate and cli:certificate, with the options at 2. */
void script_certificate(lua_State *lua, sim_machine_number machine, const char *call);
/* `m:disk{…}`, the table at 2. */
void script_disk(lua_State *lua, sim_machine_number member);
/* `m:image()`, and a restart from the image at `index`. */
int script_push_image(lua_State *lua, sim_machine_number member);
bool script_is_image(lua_State *lua, int index);
const char *script_restart_image(lua_State *lua, int index, sim_machine_number member);
/* `x:read_file(path)` and `x:list_files(path)`, the path at 2. */
int script_read_file(lua_State *lua, sim_machine_number machine, const char *call);
int script_list_files(lua_State *lua, sim_machine_number machine, const char *call);

#endif
