/* Tracks data loss beyond crashes and power losses: wiped directories, stale images and ignored syncs. No
 * implementation can prevent such loss, so it counts against the cluster's fault tolerance. A violation
 * carries a note if the scenario exceeded that tolerance. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_DISK_LOSS_H
#define SIM_CHECK_RAFT_DISK_LOSS_H

#include "sim/check/check.h"
#include "sim/check/raft/lineage.h"

struct check_cluster;
struct check_electorate;
struct check_identity;
struct check_member;

/* The member lost acknowledged data: its directory was replaced, or it lost power while its disk ignored
 * syncs. */
void check_loss_suffered(struct check_member *member);
/* Whether `entry` was among the data that the member lost. */
bool check_loss_held(struct check_cluster *cluster, const struct check_identity *identity,
                     struct check_tip entry);
/* Whether the member's disk has lost data or ignores syncs. */
bool check_loss_is_unsound(const struct check *check, const struct check_identity *identity);
/* Whether ignored syncs on a tolerable minority excuse the member's missing data. Never true for a checker
 * that the scenario lists in `shows`. */
bool check_loss_lies(const struct check *check, const struct check_member *member, enum check_judge judge);
/* Writes a note for a violation message if disk loss exceeded what Raft tolerates. */
void check_loss_tell(const struct check *check, const struct check_cluster *cluster, enum check_judge judge,
                     char *out, size_t size);

#endif
