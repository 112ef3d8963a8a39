/* Observations of processes, disks and clocks: starts, exits and faults. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/clocks.h"
#include "sim/check/generations.h"
#include "sim/check/ledger.h"
#include "sim/check/liveness/survival.h"
#include "sim/check/observe/filter.h"

void check_start(struct check *check, uint64_t now, uint32_t number, uint32_t incarnation)
{
    if (check->options.is_lossy && incarnation > 1) {
        check_last_pass(check);
    }
    check_generations_started(check, number);
    check_clocks_see_start(check, number);
    struct check_member *member = check_member(check, number);
    check_arm(check, CHECK_ASSERTION);
    member->is_up = true;
    member->incarnation = incarnation;
    member->started_ns = now;
    member->role = RAFT_FOLLOWER;
    member->term = 0;
    member->voted_term = 0;
    member->voted = RAFT_NONE;
    member->log = (struct check_tip){0};
    member->is_log_known = false;
    member->commit = 0;
    member->applied = 0;
    member->is_applied_known = false;
    member->halves[0].count = 0;
    member->halves[1].count = 0;
    member->resigned_ns = 0;
    member->standing = (struct check_standing){0};
    memset(&member->reads, 0, sizeof member->reads);
    member->heard = (struct check_heard){0};
    member->weak = (struct check_weak){0};
    member->backing = (struct check_backing){0};
    member->stream = (struct check_stream){0};
    member->catchup.is_open = false;
    member->foreign_cluster = 0;
    check_calm_forget(check, number, 0);
    check_questions_forget(&check->open, number, 0);
    check_watch_lost(check, number, 0);
    member->working_ns = 0;
    member->leaving_ns = 0;
}

void check_asks_first(struct check *check, uint32_t number)
{
    check_member(check, number)->backing.is_needed = true;
}

void check_down(struct check *check, uint64_t now, uint32_t number, bool power)
{
    check_clocks_see_role(check, now, number, false);
    struct check_member *member = check_member(check, number);
    if (power && member->is_lied_to && member->identity) {
        check_loss_suffered(member);
        member->identity->promised_term = 0;
    }
    member->is_up = false;
    member->role = RAFT_FOLLOWER;
    member->is_power_lost |= power;
}

void check_stopped(struct check *check, uint64_t now, uint32_t number, const struct check_stop *stop)
{
    check_clocks_see_role(check, now, number, false);
    struct check_member *member = check_member(check, number);
    if (sees(check, CHECK_SEES_EXIT_REASON)) {
        if (stop->end == MEMBER_END_REMOVED) {
            check_reply_departed(check, now, member);
        }
        check_survival_stopped(check, now, member, stop);
    }
    member->has_disk_failed |= stop->end == MEMBER_END_DISK;
    member->is_up = false;
    member->role = RAFT_FOLLOWER;
}

void check_wipe(struct check *check, uint64_t now, uint32_t number)
{
    check_generations_disk_lost(check, number, true);
    (void)now;
    struct check_member *member = check_member(check, number);
    if (member->identity) {
        check_loss_suffered(member);
    }
    member->disk = (struct check_tip){0};
    member->disk_cut = 0;
    member->disk_term = 0;
    member->disk_vote = RAFT_NONE;
    member->synced.is_set = false;
    member->is_power_lost = true; /* The next start reveals what the disk holds. */
    member->is_lied_to = false;
    if (!member->identity) {
        return;
    }
    /* Its votes still count. It may restart in a lower term, however, since its disk is empty. */
    member->identity->machine = 0;
    member->identity->is_wiped = true;
    member->identity->promised_term = 0;
    member->cluster->is_damaged |= check->options.is_lossy;
    member->identity = NULL;
    member->cluster = NULL;
}

void check_lie(struct check *check, uint64_t now, uint32_t number)
{
    check_generations_disk_lost(check, number, false);
    (void)now;
    check_member(check, number)->is_lied_to = true;
}
