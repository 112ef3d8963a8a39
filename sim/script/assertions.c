/* A monitor in the background asserts the same thing whatever happens, so it does not show that the author meant the
 * cluster to die. An assertion refers to a lost member only in the scenario's own function, in a task that injects
 * faults, or in a task that one of those has spawned since the loss. Likewise, any other task asserts only the
 * outcome of the kinds of request that it has made or looked at. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/assertions.h"

#include "sim/script/bindings/member.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/world/ending/evidence/exits.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/ending/evidence/used.h"
#include "sim/world/faults/spans.h"

static bool is_injecting(const struct script_run *run)
{
    return sim_fault_total(run->world) != run->faults_before_task;
}

uint64_t script_known_losses(const struct script_run *run)
{
    const struct script_task *task = run->current;
    if (!task) {
        return 0;
    }
    return sim_served_lost_members(run->world) & (is_injecting(run) ? UINT64_MAX : task->known_losses);
}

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
        run->current->known_workloads |= sim_used_workload_bit(request);
    }
    script_reliance_use(lua, request);
}

void script_results_used(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (run && run->current) {
        run->current->known_workloads = UINT32_MAX;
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

void script_assertion_begun(struct script_run *run)
{
    struct script_task *task = run->current;
    if (task) {
        bool is_in_control = task->known_losses == UINT64_MAX || is_injecting(run);
        sim_used_asserted(run->world, is_in_control ? UINT32_MAX : task->known_workloads);
    }
    run->expects++;
    script_exits_seen(run, true);
    sim_served_asserted(run->world);
    sim_served_observed(run->world, script_known_losses(run));
}

/* It has waited for a change, so it is no monitor. */
void script_assertion_fulfilled(struct script_run *run)
{
    script_exits_seen(run, true);
    sim_used_asserted(run->world, UINT32_MAX);
    sim_served_observed(run->world, sim_served_lost_members(run->world));
}
