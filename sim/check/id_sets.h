/* Sets of members' ids. The checkers have their own functions, so that a bug in the core's cannot hide itself. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_ID_SETS_H
#define SIM_CHECK_ID_SETS_H

#include "core/raft/types.h"

static inline bool check_is_listed(const struct raft_id_set *ids, raft_id id)
{
    for (uint32_t slot = 0; slot < ids->count; slot++) {
        if (ids->ids[slot] == id) {
            return true;
        }
    }
    return false;
}

/* The order of the ids does not matter. */
static inline bool check_is_same_set(const struct raft_id_set *a, const struct raft_id_set *b)
{
    bool is_same = a->count == b->count;
    for (uint32_t slot = 0; slot < a->count && is_same; slot++) {
        is_same = check_is_listed(b, a->ids[slot]);
    }
    return is_same;
}

/* Whether the id is that of a voter, an outgoing voter or a learner. */
static inline bool check_is_configured(const struct raft_conf_state *configuration, raft_id id)
{
    return check_is_listed(&configuration->voters, id) ||
           check_is_listed(&configuration->voters_outgoing, id) ||
           check_is_listed(&configuration->learners, id);
}

#endif
