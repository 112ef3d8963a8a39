/* Tells clusters apart from process events alone. A restore or a forced restart may keep the cluster id
 * while it discards history, so each begins a new generation, which black-box checkers check separately. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_GENERATIONS_H
#define SIM_CHECK_GENERATIONS_H

#include "sim/check/check.h"

/* All zero at the start of a run. Member sets have bit n - 1 for member n. */
struct check_generations {
    uint32_t of[RAFT_MEMBERS_MAX + 1];
    uint32_t newest;
    uint32_t intact_from;    /* Older generations may have lost data, as a lossy scenario permits. */
    uint64_t with_data;      /* Members that have started since their last wipe. */
    uint64_t restored;       /* Members restored into the newest generation. */
    int64_t backup_revision; /* Of their backup; 0 if unknown. */
    int64_t backup_bump;     /* What the restore has added to that. */
    bool is_backup_compacted;
    bool is_backup_unknown; /* The scenario restored by hand, or from several backups. */
    uint32_t survivor;      /* The member whose forced restart began the newest generation, */
    uint32_t survivor_from; /* and its generation before that. */
    uint32_t forced;        /* The latest generation that began with a forced restart; 0 if none. */
    uint64_t forced_ns;     /* When its member started. */
    uint32_t wipes;
    uint32_t lost_disk; /* The last member whose disk was wiped or ignored syncs; 0 if none. */
};

/* These do nothing unless a black-box checker runs. */
void check_generations_started(struct check *check, uint32_t member);
void check_generations_disk_lost(struct check *check, uint32_t member, bool is_wiped);
void check_generations_replaced(struct check *check, uint32_t member, bool is_restored);
void check_generations_backup(struct check *check, const struct check_restored *restored);

#endif
