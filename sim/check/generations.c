/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/generations.h"

#include "sim/check/client/other_clients.h"
#include "sim/check/ledger.h"
#include "sim/check/state.h"

#include <assert.h>

static uint64_t bit_of(uint32_t member)
{
    assert(member >= 1 && member <= RAFT_MEMBERS_MAX);
    return UINT64_C(1) << (member - 1);
}

static void excuse_if_lossy(struct check *check, uint32_t generation)
{
    if (check->options.is_lossy && check->generations->intact_from <= generation) {
        check_last_pass(check);
        check->generations->intact_from = generation + 1;
    }
}

void check_generations_started(struct check *check, uint32_t member)
{
    struct check_generations *generations = check->generations;
    if (!generations) {
        return;
    }
    if (generations->with_data & bit_of(member)) {
        /* Damage to a disk is invisible from outside, and takes effect when the member reads it back. */
        excuse_if_lossy(check, generations->of[member]);
    } else {
        generations->of[member] = generations->newest;
        generations->with_data |= bit_of(member);
    }
}

static bool has_other_member(const struct check_generations *generations, uint32_t member)
{
    for (uint32_t other = 1; other <= RAFT_MEMBERS_MAX; other++) {
        if (other != member && generations->of[other] == generations->newest &&
            (generations->with_data & bit_of(other))) {
            return true;
        }
    }
    return false;
}

void check_generations_disk_lost(struct check *check, uint32_t member, bool is_wiped)
{
    struct check_generations *generations = check->generations;
    if (!generations || !(generations->with_data & bit_of(member))) {
        return;
    }
    generations->lost_disk = member;
    if (is_wiped) {
        excuse_if_lossy(check, generations->of[member]);
        generations->with_data &= ~bit_of(member);
        generations->wipes++;
        generations->is_emptied |=
            generations->of[member] == generations->newest && !has_other_member(generations, member);
    }
}

void check_generations_replaced(struct check *check, uint32_t member, bool is_restored)
{
    struct check_generations *generations = check->generations;
    if (!generations) {
        return;
    }
    bool joins_restore = is_restored && generations->restored != 0 &&
                         !(generations->restored & bit_of(member)) && has_other_member(generations, member);
    if (!joins_restore) {
        generations->newest++;
        generations->restored = 0;
        generations->backup_revision = 0;
        generations->is_emptied = generations->is_backup_unknown = generations->is_backup_compacted = false;
        generations->survivor = is_restored ? 0 : member;
        generations->survivor_from = generations->of[member];
    }
    generations->restored |= is_restored ? bit_of(member) : 0;
    if (!is_restored) {
        generations->forced = generations->newest;
        generations->forced_ns = check_member(check, member)->started_ns;
    }
    generations->of[member] = generations->newest;
    generations->lost_disk = 0;
}

void check_generations_backup_taken(struct check *check, uint32_t member, raft_index index, int64_t revision)
{
    struct check_generations *generations = check->generations;
    if (generations && generations->backup_count++ < CHECK_BACKUPS_MAX) {
        generations->backups[generations->backup_count - 1] =
            (struct check_backup){index, revision, generations->of[member]};
    }
}

static const struct check_backup *find_backup(const struct check_generations *generations,
                                              const struct check_restored *restored)
{
    const struct check_backup *found = NULL;
    for (uint32_t i = 0; generations->backup_count <= CHECK_BACKUPS_MAX && i < generations->backup_count;
         i++) {
        const struct check_backup *backup = &generations->backups[i];
        if (backup->index == restored->index && backup->revision == restored->revision) {
            if (found && found->generation != backup->generation) {
                return NULL;
            }
            found = backup;
        }
    }
    return found;
}

void check_generations_backup(struct check *check, uint32_t member, const struct check_restored *restored)
{
    struct check_generations *generations = check->generations;
    if (!generations) {
        return;
    }
    generations->backup = find_backup(generations, restored);
    /* The member seemed to join the last restore, but its backup is of that cluster. */
    if (generations->backup && generations->backup->generation == generations->newest) {
        check_generations_replaced(check, member, true);
    }
    int64_t revision = restored->revision;
    bool differs = generations->backup_revision != revision || generations->backup_bump != restored->bump;
    generations->is_backup_unknown |= restored->index == 0 || (generations->backup_revision != 0 && differs);
    generations->backup_bump = restored->bump;
    generations->is_backup_compacted |= restored->is_compacted;
    if (generations->backup_revision != 0 && generations->backup_revision != revision) {
        excuse_if_lossy(check, generations->newest); /* The scenario made the members differ. */
    }
    generations->backup_revision = revision;
}

bool check_generations_has_left(const struct check *check, uint32_t member)
{
    const struct check_generations *generations = check->generations;
    return generations && generations->of[member] < generations->newest &&
           !(generations->with_data >> (member - 1) & 1);
}
