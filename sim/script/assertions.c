/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/assertions.h"

#include "sim/script/bindings/member.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/strict/flow.h"
#include "sim/world/ending/evidence/exits.h"
#include "sim/world/ending/evidence/used.h"

bool script_is_called_by_scenario(lua_State *lua)
{
    const struct script_state *state = script_state_of(lua);
    lua_Debug frame;
    for (int level = 1; lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "S", &frame);
        if (strcmp(frame.what, "C") != 0) {
            return script_source_named(state->sources, frame.source) != NULL;
        }
    }
    return false;
}

void script_member_state_read(lua_State *lua, sim_machine_number member, bool is_alive, bool wants_words)
{
    struct script_run *run = script_state_of(lua)->run;
    if (is_alive) {
        run->exits_seen.has_running |= run->current && !wants_words;
    } else if (run->current && (sim_exits_members(run->world) & script_member_bit(member)) &&
               script_is_called_by_scenario(lua)) {
        *(wants_words ? &run->exits_seen.with_words : &run->exits_seen.as_down) |= script_member_bit(member);
    }
}

void script_exits_seen(struct script_run *run, bool is_asserted)
{
    uint64_t members = run->exits_seen.with_words;
    if (!run->exits_seen.has_running) {
        members |= run->exits_seen.as_down;
    }
    memset(&run->exits_seen, 0, sizeof run->exits_seen);

    bool is_monitor = run->current && run->current->is_background && !is_asserted;
    if (members != 0 && !is_monitor) {
        sim_exits_awaited(run->world, members, is_asserted);
    }
}

void script_request_used(lua_State *lua, const struct wire_request *request)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (run && run->current) {
        run->current->awaited_kinds = sim_used_kinds_of(request);
    }
    script_reliance_use(lua, request);
}

void script_results_used(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (run && run->current) {
        run->current->awaited_kinds = UINT32_MAX;
    }
}

void script_keys_used(lua_State *lua, struct base_bytes key, struct base_bytes range_end, int64_t lease)
{
    script_results_used(lua);
    const struct kv_op operation = {.kind = KV_RANGE, .key = key, .range_end = range_end, .lease = lease};
    script_reliance_use(lua, &(struct wire_request){.kind = WIRE_KV, .op = operation});
}

static struct base_bytes followed_by(lua_State *lua, struct base_bytes name, uint8_t last)
{
    uint8_t *key = base_arena_alloc(script_state_of(lua)->run->arena, name.size + 1);
    memcpy(key, name.data, name.size);
    key[name.size] = last;
    return (struct base_bytes){key, name.size + 1};
}

/* The lock's keys are "NAME/LEASE". */
void script_lock_used(lua_State *lua, struct base_bytes name, int64_t lease)
{
    script_keys_used(lua, followed_by(lua, name, '/'), followed_by(lua, name, '/' + 1), lease);
}

void script_failure_returned(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run || !run->current) {
        return;
    }

    bool is_new = (run->current->awaited_kinds & ~run->tested_kinds) != 0;
    if (is_new && script_is_called_by_scenario(lua) && script_result_reaches_assertion(lua)) {
        run->tested_kinds |= run->current->awaited_kinds;
    }
}

void script_assertion_begun(struct script_run *run)
{
    run->expects++;
    script_assertion_fulfilled(run);
}

void script_assertion_fulfilled(struct script_run *run)
{
    script_exits_seen(run, true);
    sim_used_asserted(run->world, run->tested_kinds);
}
