/* A monitor in the background asserts the same thing whatever happens, so it does not show that the author meant the
 * cluster to die. An assertion refers to a lost member only in the scenario's own function, in a task that injects
 * faults, or in a task that one of those has spawned since the loss. Likewise, any other task asserts only the
 * outcome of the kinds of request that it has made or looked at. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/assertions.h"

#include "sim/script/catalogue/reliance.h"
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
    sim_served_asserted(run->world);
    sim_served_observed(run->world, script_known_losses(run));
}

/* It has waited for a change, so it is no monitor. */
void script_assertion_fulfilled(const struct script_run *run)
{
    sim_used_asserted(run->world, UINT32_MAX);
    sim_served_observed(run->world, sim_served_lost_members(run->world));
}
