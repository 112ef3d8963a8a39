/* Tells clusters apart from process events alone. A restore or a forced restart may keep the cluster id
 * while it discards history, so each begins a new generation, which black-box checkers check separately. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_GENERATIONS_H
#define SIM_CHECK_GENERATIONS_H

#include "sim/check/check.h"

enum { CHECK_BACKUPS_MAX = 64 };

struct check_backup {
    raft_index index;
    int64_t revision;
    uint32_t generation;
};

/* All zero at the start of a run. Member sets have bit n - 1 for member n. */
struct check_generations {
    uint32_t of[RAFT_MEMBERS_MAX + 1];
    uint32_t newest;
    uint32_t intact_from;    /* Older generations may have lost data, as a lossy scenario permits. */
    uint64_t with_data;      /* Members that have started since their last wipe. */
    uint64_t restored;       /* Members restored into the newest generation. */
    int64_t backup_revision; /* Of their backup; 0 if unknown. */
    int64_t backup_bump;     /* What the restore has added to that. */
    const struct check_backup *backup; /* Among `backups`; NULL if its generation is unknown. */
    struct check_backup backups[CHECK_BACKUPS_MAX];
    uint32_t backup_count; /* Also those that did not fit. */
    bool
        is_emptied; /* All members of the newest generation were wiped, so a later cluster inherits nothing. */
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
/* A client has received a whole backup from the member. */
void check_generations_backup_taken(struct check *check, uint32_t member, raft_index index, int64_t revision);
void check_generations_backup(struct check *check, uint32_t member, const struct check_restored *restored);

#endif
