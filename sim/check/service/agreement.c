/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/agreement.h"

#include <inttypes.h>

void check_agreement_apply(struct check *check, uint64_t now, struct check_member *member,
                           const struct raft_entry *entry)
{
    /* With a single term, the lineage holds one digest per position. */
    struct raft_entry command = *entry;
    command.term = 1;
    const struct check_tip previous = {.index = entry->index - 1, .term = entry->index > 1};
    enum check_added added =
        check_lineage_add(&member->cluster->lineage, previous, true, &command, check_entry_digest(&command));
    if (added == CHECK_ADDED_SAME) {
        check_arm(check, CHECK_STATE_MACHINE);
    } else if (added == CHECK_ADDED_CONTENT) {
        check_found(check, member->cluster, CHECK_STATE_MACHINE, now, member->number,
                    "members disagree: command %" PRIu64 " applied by m%" PRIu32
                    " differs from the one first applied at that position",
                    entry->index, member->number);
    }
    member->applied = entry->index;
    member->is_applied_known = true;
}
