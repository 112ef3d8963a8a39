/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/progress.h"
#include "sim/check/tallies.h"

#include <string.h>

bool script_stopped_early(const struct script_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->limit_count; i++) {
        if (outcome->limits[i].kind == CHECK_LIMIT_TALLY &&
            check_tally_subject(outcome->limits[i].text, CHECK_TALLY_STOPPED_EARLY) != NULL) {
            return true;
        }
    }
    return false;
}
