/* Follows each member's state as spans of time, from the events that change it.
 *
 * At the limit the shortest spans are dropped, because a plot of the whole run could not show them anyway. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/activity/state.h"

#include <assert.h>

#define FIRST_SHORTEST_NS UINT64_C(1000000)

static void drop_shortest(struct sim_member_spans *spans)
{
    spans->shortest_ns = spans->shortest_ns == 0 ? FIRST_SHORTEST_NS : 2 * spans->shortest_ns;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < spans->count; i++) {
        if (spans->ended[i].to_ns - spans->ended[i].from_ns >= spans->shortest_ns) {
            spans->ended[kept++] = spans->ended[i];
        }
    }
    spans->count = kept;
}

static void enter(struct sim_world *world, uint32_t member, enum sim_member_phase phase)
{
    struct sim_member_spans *spans = &world->activity->members;
    struct sim_member_span span = {spans->open[member].from_ns, world->now_ns, member,
                                   spans->open[member].phase};
    if (phase == span.phase) {
        return;
    }
    spans->open[member].phase = phase;
    spans->open[member].from_ns = world->now_ns;
    if (span.phase == SIM_PHASE_DOWN || span.to_ns == span.from_ns ||
        span.to_ns - span.from_ns < spans->shortest_ns) {
        return;
    }
    spans->ended = sim_grow(spans->ended, &spans->capacity, spans->count + 1, sizeof span);
    spans->ended[spans->count++] = span;
    while (spans->count >= SIM_ACTIVITY_SPANS) {
        drop_shortest(spans);
    }
}

static enum sim_member_phase following(const struct sim_world *world, uint32_t member)
{
    return world->machines[member]->as_member.is_learner ? SIM_PHASE_LEARNER : SIM_PHASE_FOLLOWER;
}

static void take_role(struct sim_world *world, uint32_t member, uint64_t role, uint64_t leader)
{
    struct sim_member_spans *spans = &world->activity->members;
    enum sim_member_phase phase = SIM_PHASE_LEADERLESS;
    if (role == RAFT_LEADER) {
        phase = SIM_PHASE_LEADER;
    } else if (role == RAFT_FOLLOWER && leader != RAFT_NONE) {
        phase = following(world, member);
    }
    if (spans->open[member].phase == SIM_PHASE_PAUSED) { /* A poll's reply can arrive late. */
        spans->open[member].resumes_as = phase;
        return;
    }
    if (phase == SIM_PHASE_LEADER && spans->open[member].phase != SIM_PHASE_LEADER) {
        sim_lease_lives_extend(world, spans->open[member].wiped_ns);
    }
    enter(world, member, phase);
}

void sim_activity_event(struct sim_world *world, enum sim_event_kind kind, uint32_t machine,
                        const uint64_t *fields)
{
    assert(sim_activity_follows(kind));
    if (machine == 0 || machine > SIM_MEMBERS_MAX) {
        return;
    }
    struct sim_member_spans *spans = &world->activity->members;
    enum sim_member_phase phase = spans->open[machine].phase;
    if (kind == SIM_EVENT_START || kind == SIM_EVENT_RESTART) {
        enter(world, machine, SIM_PHASE_RUNNING);
    } else if (kind == SIM_EVENT_STOPPED || kind == SIM_EVENT_CRASH || kind == SIM_EVENT_POWER_OFF) {
        enter(world, machine, SIM_PHASE_DOWN);
    } else if (kind == SIM_EVENT_PAUSE && phase != SIM_PHASE_PAUSED) {
        spans->open[machine].resumes_as = phase;
        enter(world, machine, SIM_PHASE_PAUSED);
    } else if (kind == SIM_EVENT_RESUME && phase == SIM_PHASE_PAUSED) {
        enter(world, machine, spans->open[machine].resumes_as);
    } else if (kind == SIM_EVENT_WIPE) {
        spans->open[machine].wiped_ns = world->now_ns;
    } else if (kind == SIM_EVENT_CONFIGURATION &&
               (phase == SIM_PHASE_FOLLOWER || phase == SIM_PHASE_LEARNER)) {
        enter(world, machine, following(world, machine));
    } else if (kind == SIM_EVENT_ROLE && phase != SIM_PHASE_DOWN) {
        take_role(world, machine, fields[0], fields[2]);
    }
}
