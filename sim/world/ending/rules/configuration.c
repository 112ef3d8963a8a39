/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/configuration.h"

#include "core/raft/conf_change.h"
#include "sim/check/id_sets.h"

#include <assert.h>
#include <string.h>

/* A server's applied index is polled, and may lag. An acknowledged removal then shows which configuration is older. */
static bool has_undone_removal(const struct ending_restart *restart)
{
    for (uint32_t slot = 0; slot < restart->removed_count; slot++) {
        raft_id id = restart->removed[slot];
        if (raft_conf_has(restart->present.state, id) && !raft_conf_has(restart->former.state, id)) {
            return true;
        }
    }
    return false;
}

struct sim_applied_configuration ending_newest_configuration(const struct ending_restart *restart)
{
    struct sim_applied_configuration present = restart->present;
    struct sim_applied_configuration former = restart->former;
    assert(former.state);

    if (!present.state) {
        return former;
    }
    if (present.applied > former.applied && !has_undone_removal(restart)) {
        return present;
    }

    former.is_forgotten = !check_is_same_set(&present.state->voters, &former.state->voters) ||
                          !check_is_same_set(&present.state->voters_outgoing, &former.state->voters_outgoing);
    return former;
}
