/* A member spends microseconds on a message, and waits milliseconds for the network and its disk. A small factor
 * therefore matters only if work queues up, which the end of the run shows. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/slowdown.h"

#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/file.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/world/faults/record.h"

enum { NOTICEABLE_DELAY_NS = 500000, UNSLOWED_THOUSANDTHS = 1000 };
/* Every message pays the delay above, but only the unluckiest request waits for the longest queue. */
enum { NOTICEABLE_QUEUE_NS = 2000000 };

static bool is_called_by_scenario(lua_State *lua, const struct script_run *run)
{
    lua_Debug caller;
    if (script_is_fuzzer(run) || lua_getstack(lua, 1, &caller) != 1) {
        return false;
    }

    (void)lua_getinfo(lua, "S", &caller);
    return script_source_named(run->state->sources, caller.source) != NULL; /* Not c:nemesis. */
}

void script_slowdown_note(lua_State *lua, sim_machine_number member, uint32_t thousandths)
{
    struct script_run *run = script_state_of(lua)->run;
    const struct sim_cpu_options *cpu = &sim_world_options(run->world)->cpu;
    uint64_t message_ns = cpu->message_ns * thousandths / UNSLOWED_THOUSANDTHS;
    bool is_small = thousandths > UNSLOWED_THOUSANDTHS && message_ns <= NOTICEABLE_DELAY_NS;
    bool computation_takes_time =
        cpu->speed_thousandths != 0 && sim_target_can(script_target(lua), SIM_CAN_PROCESSES);

    if (is_small && !computation_takes_time && is_called_by_scenario(lua, run) &&
        script_where(lua, &run->small_slowdown, NULL)) {
        run->slowed_member = member;
    }
}

void script_slowdown_conclude(const struct script_run *run)
{
    if (run->slowed_member == 0 ||
        sim_fault_slowed_wait_ns(run->world, run->slowed_member) > NOTICEABLE_QUEUE_NS) {
        return;
    }

    script_warn_at(&run->small_slowdown,
                   "m:slow multiplies CPU times of a few microseconds, so this factor hardly "
                   "delays a request; try 1000 or more");
}
