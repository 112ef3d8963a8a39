/* A worker restores one Lua state for run after run, so nothing of a run may survive in it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/script/heap.h"
#include "sim/script/state.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#if !SCRIPT_USES_HEAPS
#include <sanitizer/asan_interface.h>
#endif

/* Each run changes whatever it can reach, by its seed, and first writes what it finds there into the trace. */
static const char meddler[] =
    "local counter = require 'counter'\n"
    "scenario 'meddle' { run = function(c)\n"
    "  local late = random(2) == 1 and require('la' .. 'te') or { 0 }\n"
    "  note(('%s %s %s %d %d'):format(_G.left, string.left, rawget(math, 'left'), counter(), late[1]))\n"
    "  note(('x'):rep(2))\n"
    "  _G.left, string.left, math.left, late[1] = random(), random(), random(), random(100)\n"
    "  string.rep = function() return 'changed' end\n"
    "  local garbage = {}\n"
    "  for i = 1, random(3) == 1 and 100000 or 10 do garbage[i % 100] = { i } end\n"
    "  c:await_leader()\n"
    "  expect(c:client():put('k', tostring(counter())))\n"
    "  if random(4) == 1 then error('in the middle of a call') end\n"
    "end }\n";

static void write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "w");
    cr_assert(file && fputs(text, file) >= 0 && fclose(file) == 0);
}

static struct script_file *open_meddler(void)
{
    char error[SCRIPT_TEXT_MAX];
    struct script_file *file = script_open_for(NULL, "meddler.lua", NULL, 0, error);
    cr_assert(file, "%s", error);
    return file;
}

static void digest_of(const struct script_file *file, uint64_t seed, struct script_worlds **worlds,
                      char out[33])
{
    struct script_outcome outcome;
    script_run(file, 0, &(struct script_run_options){.seed = seed}, worlds, &outcome);
    cr_assert(outcome.verdict == SCRIPT_HELD || strstr(outcome.error, "in the middle"), "%s", outcome.error);
    cr_assert_neq(outcome.digest[0], '\0');
    memcpy(out, outcome.digest, sizeof outcome.digest);
    script_outcome_release(&outcome);
}

Test(script_state, a_digest_does_not_depend_on_earlier_runs)
{
    enum { SEEDS = 12 };
    char folder[] = "/tmp/faultline-state.XXXXXX";
    cr_assert(mkdtemp(folder) && chdir(folder) == 0);
    write_file("meddler.lua", meddler);
    write_file("counter.lua", "local count = 0\nreturn function() count = count + 1 return count end\n");
    write_file("late.lua", "return { 1 }\n");

    char alone[SEEDS][33];
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct script_file *file = open_meddler();
        struct script_worlds *worlds = NULL;
        digest_of(file, seed, &worlds, alone[seed]);
        script_worlds_free(worlds);
        script_close(file);
    }

    struct script_file *files[] = {open_meddler(), open_meddler()};
    struct script_worlds *worlds = NULL;
    for (uint64_t turn = 0; turn < 3 * (uint64_t)SEEDS; turn++) {
        char digest[33];
        digest_of(files[turn / 5 % 2], turn * 7 % SEEDS, &worlds, digest);
        cr_assert_str_eq(digest, alone[turn * 7 % SEEDS], "turn %d", (int)turn);
    }

    /* A module that has changed on disk is not taken from the cache. */
    write_file("counter.lua", "return function() return 0 end\n");
    struct script_file *changed = open_meddler();
    char digest[33];
    digest_of(changed, 0, &worlds, digest);
    cr_assert_str_neq(digest, alone[0]);

    script_worlds_free(worlds);
    script_close(changed);
    script_close(files[0]);
    script_close(files[1]);
    cr_assert(unlink("meddler.lua") == 0 && unlink("counter.lua") == 0 && unlink("late.lua") == 0);
    cr_assert_eq(rmdir(folder), 0);
}

static int finalized_count;

static int finalize(lua_State *lua)
{
    (void)lua;
    finalized_count++;
    return 0;
}

Test(script_state, finalizers_run_once)
{
    static struct script_sources sources;
    for (int round = 0; round < 3; round++) {
        struct script_state *state = script_state_new(&sources, NULL, 0, 0);
        (void)lua_newuserdatauv(state->lua, 1, 0);
        lua_newtable(state->lua);
        script_state_set_finalizer(state->lua, finalize);
        (void)lua_setmetatable(state->lua, -2);
        script_state_free(state);
        cr_assert_eq(finalized_count, round + 1);
    }
    script_sources_release(&sources);
}

#if !SCRIPT_USES_HEAPS
Test(script_state, the_sanitizer_sees_each_block)
{
    static struct script_sources sources;
    struct script_state *state = script_state_new(&sources, NULL, 0, 0);
    const char *block = lua_newuserdatauv(state->lua, 24, 0);
    cr_assert(!__asan_address_is_poisoned(block + 23) && __asan_address_is_poisoned(block + 24));
    script_state_free(state);
    cr_assert(__asan_address_is_poisoned(block));
}
#endif
