/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/intent.h"

bool ending_intends(struct ending_scenario scenario, enum sim_intent intent)
{
    return (scenario.intents >> intent & 1) != 0;
}

enum ending_excuse ending_excuse_of(struct ending_scenario scenario, enum sim_intent intent, bool is_asserted)
{
    if (scenario.exceeds_tolerance) {
        return ENDING_TOLERATED;
    }
    if (ending_intends(scenario, intent)) {
        return ENDING_INTENDED;
    }
    if (is_asserted && !scenario.is_strict) {
        return ENDING_ASSERTED;
    }
    return ENDING_NO_EXCUSE;
}
