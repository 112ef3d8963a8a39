/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/intent.h"

bool ending_intends(struct ending_scenario scenario, enum sim_intent intent)
{
    return (scenario.intents >> intent & 1) != 0;
}

enum ending_excuse ending_excuse_of(struct ending_scenario scenario, enum sim_intent intent)
{
    if (scenario.exceeds_tolerance) {
        return ENDING_TOLERATED;
    }
    if (ending_intends(scenario, intent)) {
        return ENDING_INTENDED;
    }
    return ENDING_NO_EXCUSE;
}
