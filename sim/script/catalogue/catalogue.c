/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/catalogue.h"

#include "sim/base/memory.h"
#include "sim/check/finding/anchor.h"
#include "sim/check/finding/others.h"
#include "sim/check/signature.h"
#include "sim/script/catalogue/damage.h"
#include "sim/script/catalogue/fields.h"
#include "sim/script/catalogue/observations.h"
#include "sim/script/fields.h"
#include "sim/script/modules.h"
#include "sim/script/state.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct sim_target *covered;
static const struct sim_target *also_covered; /* The same system, opened again; or NULL. */
static sim_log_parser log_parser;
static struct script_sources sources;
static struct script_bugs affecting;

/* A call of a function of matching.lua, which returns text. */
struct request {
    const char *function;
    const struct script_evidence *evidence; /* Only for "identify". */
    struct check_finding *finding;          /* May be NULL. */
    struct script_damages *damages;         /* For "identify"; may be NULL. */
};

/* A finding is named after the first bug that matches it. This operand lists the others, as in "#1, #2". */
static const char other_bugs[] = "other_bugs";

static void set_other_bugs(struct check_finding *finding, const char *ids)
{
    check_finding_bytes(finding, other_bugs, CHECK_OPERAND_TEXT, base_bytes_of(ids));
    check_finding_note(finding, "the run also shows the cause of %s", ids);
}

/* The next functions have the run's finding as their upvalue. native.matches(pattern) */
static int matches(lua_State *lua)
{
    const struct check_finding *finding = lua_touserdata(lua, lua_upvalueindex(1));
    lua_pushboolean(lua, check_finding_matches(finding, luaL_checkstring(lua, 1)));
    return 1;
}

static void name_bug(lua_State *lua, struct check_finding *finding)
{
    finding->bug.id = check_finding_text(finding, "%s", luaL_checkstring(lua, 1));
    finding->bug.title = check_finding_text(finding, "%s", luaL_checkstring(lua, 2));
    finding->bug.fix = check_finding_text(finding, "%s", luaL_checkstring(lua, 3));
    if (lua_istable(lua, -1)) {
        const struct script_damage damage = script_damage_read(lua);
        script_damage_describe(&damage, finding);
    }
}

/* native.set_bug(id, title, fix, other ids, damage or nil) */
static int set_bug(lua_State *lua)
{
    struct check_finding *finding = lua_touserdata(lua, lua_upvalueindex(1));
    name_bug(lua, finding);

    const char *others = luaL_checkstring(lua, 4);
    if (others[0] != '\0') {
        set_other_bugs(finding, others);
    }
    return 0;
}

/* native.add_match(id, title, fix, damage or nil), for each of the other bugs, before set_bug. */
static int add_match(lua_State *lua)
{
    struct check_finding *finding = lua_touserdata(lua, lua_upvalueindex(1));
    struct check_finding *copy = check_finding_copy(finding);
    name_bug(lua, copy);
    check_finding_add_also(finding, copy);
    check_finding_free(copy);
    return 0;
}

/* native.set_resembles(text) */
static int set_resembles(lua_State *lua)
{
    struct check_finding *finding = lua_touserdata(lua, lua_upvalueindex(1));
    finding->bug.resembles = check_finding_text(finding, "%s", luaL_checkstring(lua, 1));
    return 0;
}

/* The next functions have the request as their upvalue. native.explains(damage) */
static int explains(lua_State *lua)
{
    const struct request *request = lua_touserdata(lua, lua_upvalueindex(1));
    const struct script_damage damage = script_damage_read(lua);
    lua_pushboolean(lua, script_damage_explains(&damage, request->finding));
    return 1;
}

/* native.add_damage(damage), for each one of a bug that matches. */
static int add_damage(lua_State *lua)
{
    const struct request *request = lua_touserdata(lua, lua_upvalueindex(1));
    if (request->damages) {
        script_damages_add(request->damages, script_damage_read(lua));
    }
    return 0;
}

/* native.add_bug(id, title, fix, link, checkers, claim…) */
static int add_bug(lua_State *lua)
{
    struct script_listed_bug *bug =
        script_bugs_add(&affecting, luaL_checkstring(lua, 1), luaL_checkstring(lua, 2),
                        luaL_checkstring(lua, 3), luaL_checkstring(lua, 4));
    bug->checkers = (uint64_t)luaL_checkinteger(lua, 5);
    for (int i = 6; i <= lua_gettop(lua); i++) {
        script_bug_add_claim(bug, luaL_checkstring(lua, i));
    }
    return 0;
}

/* native.renew_budget(): each cause may use a whole budget of instructions. If they shared one, a long log and a
 * large catalogue would together look like an endless loop. */
static int renew_budget(lua_State *lua)
{
    script_state_begin_step(script_state_of(lua));
    return 0;
}

static void push_natives(lua_State *lua, struct request *request)
{
    static const luaL_Reg on_request[] = {{"explains", explains},
                                          {"add_damage", add_damage},
                                          {"renew_budget", renew_budget},
                                          {NULL, NULL}};
    static const luaL_Reg on_finding[] = {{"matches", matches},
                                          {"set_bug", set_bug},
                                          {"add_match", add_match},
                                          {"set_resembles", set_resembles},
                                          {NULL, NULL}};
    const struct script_source *source = &sources.items[0];
    lua_newtable(lua);
    lua_pushlightuserdata(lua, request->finding);
    luaL_setfuncs(lua, on_finding, 1);
    lua_pushlightuserdata(lua, request);
    luaL_setfuncs(lua, on_request, 1);
    lua_pushcfunction(lua, add_bug);
    lua_setfield(lua, -2, "add_bug");
    script_field_text(lua, "system", covered->name);
    script_field_text(lua, "path", source->path);
    (void)lua_pushlstring(lua, (const char *)source->text.data, source->text.size);
    lua_setfield(lua, -2, "text");
    lua_newtable(lua);
    for (int i = 0; i < CHECK_COUNT; i++) {
        script_field_integer(lua, check_info((enum check_judge)i)->name, (lua_Integer)(UINT64_C(1) << i));
    }
    lua_setfield(lua, -2, "checkers");
}

static void push_run(lua_State *lua, const struct request *request)
{
    const struct check_finding *finding = request->finding;
    struct check_violation violation;
    char signature[CHECK_SIGNATURE_MAX];
    check_finding_render(finding, &violation);
    check_finding_line_signature(finding, signature);
    lua_newtable(lua);
    script_field_text(lua, "signature", signature);
    script_field_text(lua, "sentence", violation.sentence);
    script_field_machine(lua, "machine", finding->machine);
    script_field_seconds(lua, "time", (int64_t)finding->time_ns);
    script_field_finding(lua, "finding", finding);
    script_field_flag(lua, "native", script_evidence_is_native(request->evidence));
    script_evidence_push(lua, request->evidence, finding->time_ns, log_parser);
    lua_setfield(lua, -2, "events");
}

static int serve(lua_State *lua)
{
    struct request *request = lua_touserdata(lua, 1);
    push_natives(lua, request);
    script_source_load(lua, &sources.items[0]);
    lua_call(lua, 0, 1);
    lua_setfield(lua, -2, "bugs");
    script_module_open(lua, "catalogue.matching");
    (void)lua_getfield(lua, -1, request->function);
    if (request->evidence) {
        push_run(lua, request);
        script_evidence_push_facts(lua, request->evidence, request->finding->time_ns);
    }
    lua_call(lua, request->evidence ? 2 : 0, 1);
    return 1;
}

static int locate_error(lua_State *lua)
{
    char text[SCRIPT_TEXT_MAX];
    script_error_text(lua, NULL, text);
    (void)lua_pushstring(lua, text);
    return 1;
}

/* Each call has a state of its own, so that one run cannot affect what is said about another. */
static char *call(struct request request, char error[SCRIPT_TEXT_MAX])
{
    assert(covered);
    struct script_state *state = script_state_new(&sources, NULL, 0, 0);
    lua_State *lua = state->lua;
    char *result = NULL;
    lua_pushcfunction(lua, locate_error);
    lua_pushcfunction(lua, serve);
    lua_pushlightuserdata(lua, &request);
    bool is_good = lua_pcall(lua, 1, 1, -3) == LUA_OK;
    const char *text = lua_isstring(lua, -1) ? lua_tostring(lua, -1) : "";
    if (is_good) {
        result = memcpy(sim_allocate(strlen(text) + 1), text, strlen(text) + 1);
    } else {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%s", text);
    }
    script_state_free(state);
    return result;
}

bool script_catalogue_open(const struct sim_target *target, const char *path, sim_log_parser parse,
                           char error[SCRIPT_TEXT_MAX])
{
    script_sources_release(&sources);
    memset(&sources, 0, sizeof sources);
    script_bugs_release(&affecting);
    covered = also_covered = NULL;
    if (!script_source_add(&sources, path, NULL, error)) {
        return false;
    }
    script_require_ahead(&sources);
    covered = target;
    log_parser = parse;
    char *text = call((struct request){.function = "export"}, error);
    covered = text ? target : NULL;
    free(text);
    return covered != NULL;
}

void script_catalogue_share(const struct sim_target *target)
{
    also_covered = target;
}

bool script_catalogue_covers(const struct sim_target *target)
{
    return covered && target &&
           (target->context == covered->context ||
            (also_covered && target->context == also_covered->context));
}

const struct script_bugs *script_catalogue_bugs(const struct sim_target *target)
{
    return script_catalogue_covers(target) ? &affecting : NULL;
}

void script_catalogue_identify(const struct script_evidence *evidence, struct check_finding *finding,
                               struct script_damages *damages)
{
    if (finding->bug.id) {
        return; /* It was identified when it occurred. */
    }
    char error[SCRIPT_TEXT_MAX];
    char *result = call((struct request){"identify", evidence, finding, damages}, error);
    if (!result) {
        check_finding_note(finding, "the catalogue failed: %s", error);
    }
    free(result);
}

bool script_catalogue_has_match(const struct check_finding *finding, const char *id)
{
    if (finding->bug.id && strcmp(finding->bug.id, id) == 0) {
        return true;
    }

    const struct check_operand *others = check_finding_operand(finding, other_bugs);
    const char *rest = others ? (const char *)others->bytes.data : "";
    while (*rest != '\0') {
        size_t length = strcspn(rest, ",");
        if (length == strlen(id) && strncmp(rest, id, length) == 0) {
            return true;
        }
        rest += length + strspn(rest + length, ", ");
    }
    return false;
}

void script_catalogue_copy_matches(struct check_finding *finding, const struct check_finding *origin)
{
    assert(origin->bug.id);
    finding->bug.id = check_finding_text(finding, "%s", origin->bug.id);
    finding->bug.title = check_finding_text(finding, "%s", origin->bug.title);
    finding->bug.fix = check_finding_text(finding, "%s", origin->bug.fix);

    const struct check_operand *others = check_finding_operand(origin, other_bugs);
    if (others) {
        set_other_bugs(finding, (const char *)others->bytes.data);
    }

    const struct check_operand *damaged = check_finding_operand(origin, "damaged");
    if (damaged) {
        check_finding_bytes(finding, "damaged", CHECK_OPERAND_TEXT, damaged->bytes);
        check_finding_time(finding, "damaged_at",
                           (uint64_t)check_finding_operand(origin, "damaged_at")->number);
    }
}

bool script_catalogue_is_independent(struct check_finding *finding)
{
    char error[SCRIPT_TEXT_MAX];
    char *pattern = call((struct request){.function = "find_independent", .finding = finding}, error);
    bool is_independent = !pattern || pattern[0] != '\0';
    free(pattern);
    return is_independent;
}

char *script_catalogue_list(bool is_table, char error[SCRIPT_TEXT_MAX])
{
    return call((struct request){.function = is_table ? "tabulate" : "list"}, error);
}
