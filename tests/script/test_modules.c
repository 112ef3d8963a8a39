/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/modules.h"
#include "sim/script/script.h"
#include "sim/world/target/target.h"

#include <criterion/criterion.h>
#include <lauxlib.h>
#include <lualib.h>
#include <stdio.h>
#include <string.h>

static struct script_module *module_named(const char *name, size_t size)
{
    for (struct script_module *module = script_modules; module->name; module++) {
        if (strlen(module->name) == size && memcmp(module->name, name, size) == 0) {
            return module;
        }
    }
    return NULL;
}

/* Each test has a process of its own, so it may change the table. */
static void plant(const char *name, const char *text)
{
    module_named(name, strlen(name))->text = text;
}

static int open_module(lua_State *lua)
{
    const char *name = lua_touserdata(lua, 1);
    lua_newtable(lua);
    script_module_open(lua, name);
    return 1;
}

/* Returns the result or the error, which stays on the stack. */
static const char *result_of(lua_State *lua, const char *name)
{
    lua_pushcfunction(lua, open_module);
    lua_pushlightuserdata(lua, (void *)(uintptr_t)name);
    (void)lua_pcall(lua, 1, 1, 0);
    return luaL_tolstring(lua, -1, NULL);
}

static void expect_result(const char *name, const char *expected)
{
    lua_State *lua = luaL_newstate();
    luaL_openlibs(lua);
    cr_expect_str_eq(result_of(lua, name), expected);
    cr_expect_str_eq(result_of(lua, name), expected, "%s, from its compiled code", name);
    lua_close(lua);
}

Test(script_modules, each_has_the_text_of_its_file)
{
    static char text[1 << 20];
    for (const struct script_module *module = script_modules; module->name; module++) {
        char path[4096];
        (void)snprintf(path, sizeof path, "%s/../%s", TESTS_FOLDER, module->chunk_name + 1);
        FILE *file = fopen(path, "rb");
        cr_assert(file, "%s", path);
        text[fread(text, 1, sizeof text - 1, file)] = '\0';
        (void)fclose(file);
        cr_expect(strcmp(text, module->text) == 0, "%s", path);
    }
}

/* Many modules load on demand, so a misspelt name would fail only in a rare run. */
Test(script_modules, each_compiles_and_requires_modules_that_exist)
{
    lua_State *lua = luaL_newstate();
    size_t count = 0;
    for (const struct script_module *module = script_modules; module->name; module++) {
        cr_expect_eq(luaL_loadstring(lua, module->text), LUA_OK, "%s", module->name);
        lua_pop(lua, 1);

        for (const char *at = strstr(module->text, "require"); at; at = strstr(at + 1, "require")) {
            char name[64];
            if (sscanf(at, "require%*1[ (]\"%63[a-z0-9_.]", name) == 1 && strcmp(name, "native") != 0) {
                cr_expect(module_named(name, strlen(name)), "%s requires %s", module->name, name);
                count++;
            }
        }
    }
    cr_expect_gt(count, 100);
    lua_close(lua);
}

Test(script_modules, an_error_names_the_file_and_line_of_each)
{
    for (struct script_module *module = script_modules; module->name; module++) {
        char expected[256];
        (void)snprintf(expected, sizeof expected, "%s:3: planted", module->chunk_name + 1);
        module->text = "\n\nerror 'planted'";
        expect_result(module->name, expected);
    }
}

Test(script_modules, a_run_reports_the_scenarios_line_and_the_modules)
{
    static const char text[] = "scenario 'x' { run = function(c)\n c:audit()\n end }";
    char error[SCRIPT_TEXT_MAX];
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    plant("audit.copies", "\nerror 'planted'");

    struct script_file *file = script_open_text_for(&sim_target_builtin, "x.lua", base_bytes_of(text), error);
    cr_assert(file, "%s", error);
    script_run(file, 0, &(struct script_run_options){.seed = 1}, &worlds, &outcome);
    cr_expect(strstr(outcome.error, "x.lua:2: sim/script/audit/copies.lua:2: planted"), "%s", outcome.error);

    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    script_close(file);
}

Test(script_modules, each_opening_runs_a_module_once)
{
    plant("drivers.check", "local native = (...) 'native' native.count = (native.count or 0) + 1");
    plant("data", "local require = ... require 'drivers.check' require 'drivers.check' "
                  "return require('native').count");
    expect_result("data", "1");
}

Test(script_modules, a_caught_error_leaves_the_module_unloaded)
{
    plant("shrink.plan", "local native = (...) 'native' assert(native.is_ready) return 'loaded'");
    plant("data", "local require = ... assert(not pcall(require, 'shrink.plan')) "
                  "require('native').is_ready = true return (require 'shrink.plan')");
    expect_result("data", "loaded");
}

Test(script_modules, a_cycle_and_an_unknown_name_are_errors)
{
    plant("data", "local require = ... require 'workloads'");
    plant("workloads", "local require = ... require 'data'");
    expect_result("data", "sim/script/workloads.lua:1: the built-in module \"data\" requires itself");

    plant("bootstrap", "local require = ... require 'dta'");
    expect_result("bootstrap", "sim/script/bootstrap.lua:1: no built-in module is named \"dta\"");
}
