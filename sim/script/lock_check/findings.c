/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lock_check/findings.h"

#include "sim/base/utf8.h"
#include "sim/check/finding/others.h"
#include "sim/check/signature.h"
#include "sim/script/bindings/application.h"
#include "sim/script/lock_check/lock_check.h"

static const char call[] = "lock_check";

/* Each line of the witness is { machine, time, text }. The check's own have false in place of the machine. */
static void add_lines(lua_State *lua, int list, struct check_finding *finding)
{
    for (lua_Integer place = 1; lua_geti(lua, list, place) == LUA_TTABLE; place++) {
        int line = lua_gettop(lua);
        for (lua_Integer field = 1; field <= 3; field++) {
            lua_geti(lua, line, field);
        }

        uint64_t time_ns = script_check_ns(lua, line + 2, call);
        struct base_bytes bytes = script_check_bytes(lua, line + 3, call);
        char text[SCRIPT_TEXT_MAX];
        (void)check_utf8_print(text, sizeof text, bytes.data, bytes.size);

        sim_machine_number machine = 0;
        if (lua_toboolean(lua, line + 1)) {
            machine = script_check_machine(lua, line + 1, call);
        }
        check_finding_witness(finding, (struct check_witness){.client = machine,
                                                              .sent_ns = time_ns,
                                                              .returned_ns = time_ns,
                                                              .outcome = CHECK_TXN_OK,
                                                              .text = text});
        lua_settop(lua, line - 1);
    }
}

/* The text stays on the stack. Returns NULL for nil. */
static const char *text_of(lua_State *lua, const char *field)
{
    (void)lua_getfield(lua, 1, field);
    return lua_tostring(lua, -1);
}

static void add_time(lua_State *lua, struct check_finding *finding, const char *operand)
{
    if (lua_getfield(lua, 1, operand) != LUA_TNIL) {
        check_finding_time(finding, operand, script_check_ns(lua, lua_gettop(lua), call));
    }
}

static struct check_finding *new_finding(lua_State *lua)
{
    (void)lua_getfield(lua, 1, "time");
    uint64_t time_ns = script_check_ns(lua, lua_gettop(lua), call);
    (void)lua_getfield(lua, 1, "copy");
    sim_machine_number copy = script_check_machine(lua, lua_gettop(lua), call);

    struct check_finding *finding = check_finding_new(CHECK_EXPECT, time_ns, copy, text_of(lua, "rule"));
    finding->message = check_finding_text(finding, "%s", text_of(lua, "message"));
    finding->detail = check_finding_text(finding, " (%s)", text_of(lua, "detail"));
    check_finding_number(finding, SCRIPT_LOCK_OPERAND, CHECK_OPERAND_MACHINE, copy);
    if (lua_getfield(lua, 1, "other") != LUA_TNIL) {
        check_finding_number(finding, "other_copy", CHECK_OPERAND_MACHINE,
                             script_check_machine(lua, lua_gettop(lua), call));
    }

    add_time(lua, finding, SCRIPT_WAITED_OPERAND);
    add_time(lua, finding, SCRIPT_COMPACTION_OPERAND);

    const char *note = text_of(lua, "note");
    if (note) {
        check_finding_note(finding, "%s", note);
    }
    (void)lua_getfield(lua, 1, "lines");
    add_lines(lua, lua_gettop(lua), finding);
    return finding;
}

int script_lock_is_known(lua_State *lua)
{
    const struct check *check = sim_world_check(script_run_check(lua, call)->world);
    struct check_finding *finding = new_finding(lua);
    lua_pushboolean(lua, check_would_accept(check, finding));
    check_finding_free(finding);
    return 1;
}

int script_lock_list_known(lua_State *lua)
{
    struct check *check = sim_world_check(script_run_check(lua, call)->world);
    struct check_finding *finding = new_finding(lua);
    char signature[CHECK_SIGNATURE_MAX];
    check_finding_signature(finding, signature);
    check_finding_free(finding);

    check_limit(check, CHECK_LIMIT_KNOWN, CHECK_BIT(EXPECT), "%s", signature);
    return 0;
}

int script_lock_violate(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, call);
    struct check_finding *finding = new_finding(lua);
    check_finding_free(run->failed_expectation);
    run->failed_expectation = finding;
    script_doom(lua, SCRIPT_VIOLATED, "%s", finding->rule);
}
