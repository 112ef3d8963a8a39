/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/fate.h"

static bool is_down_with_disk(const struct ending_fate *fate)
{
    return fate->has_started && !fate->is_alive && !fate->is_wiped;
}

bool ending_comes_back(const struct ending_fate *fate)
{
    bool is_removed_server = fate->runs_servers && fate->is_removed;
    bool has_lost_state = fate->has_driver && !fate->survives_crashes;
    return is_down_with_disk(fate) && !is_removed_server && !has_lost_state &&
           (fate->was_killed || fate->end == MEMBER_END_STOPPED);
}

bool ending_is_missed(const struct ending_fate *fate, bool is_replaced)
{
    bool has_left = fate->end == MEMBER_END_REMOVED || fate->is_removed || is_replaced;
    return fate->has_started && !has_left;
}

/* These settings can make a member wait for peers that never come. A wrong token only makes it refuse. */
static bool has_own_addresses(struct ending_start start)
{
    return start.has_own_peers || start.has_own_discovery || start.has_own_srv || start.has_own_name ||
           start.has_own_url;
}

static enum ending_refusal rule_on_loss(bool has_own_peers, struct ending_scenario scenario)
{
    if (scenario.exceeds_tolerance || scenario.is_trial || (scenario.is_fuzzer && has_own_peers)) {
        return ENDING_NO_OBJECTION;
    }
    if (ending_intends(scenario, SIM_INTENT_REFUSED_START)) {
        return ENDING_REFUSAL_INTENDED;
    }
    return ENDING_REFUSAL_UNEXPLAINED;
}

enum ending_refusal ending_rule_on_refusal(const struct ending_fate *fate, struct ending_scenario scenario)
{
    bool has_refused =
        is_down_with_disk(fate) && (fate->end == MEMBER_END_BOOTSTRAP || fate->end == MEMBER_END_OPTIONS);
    if (!has_refused || ending_comes_back(fate)) {
        return ENDING_NO_OBJECTION;
    }
    return rule_on_loss(fate->has_own_peers, scenario);
}

bool ending_has_ended_itself(const struct ending_fate *fate)
{
    bool was_ended = fate->was_killed || fate->end == MEMBER_END_STOPPED;
    return is_down_with_disk(fate) && !was_ended && ending_is_missed(fate, false);
}

enum ending_refusal ending_rule_on_exit(struct ending_exit exit, struct ending_scenario scenario)
{
    bool is_repaired = exit.follows_damage && exit.has_left;
    if (exit.is_awaited || exit.follows_disk_error || exit.has_supervisor_restarted || is_repaired) {
        return ENDING_NO_OBJECTION;
    }
    return rule_on_loss(exit.has_own_peers, scenario);
}

enum ending_delay ending_rule_on_delay(struct ending_start start, struct ending_scenario scenario)
{
    if (ending_intends(scenario, SIM_INTENT_REFUSED_START)) {
        return ENDING_DELAY_INTENDED;
    }
    if (start.is_first && has_own_addresses(start)) {
        return ENDING_DELAY_BY_SETTINGS;
    }
    if (start.is_held) {
        return ENDING_DELAY_BY_HOLD;
    }
    return ENDING_DELAY_UNEXPLAINED;
}
