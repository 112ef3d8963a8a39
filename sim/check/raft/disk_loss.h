/* What faults took from disks beyond what a crash or a power loss takes: a directory was
 * deleted or put back, a drive lied about its syncs. No core can keep what is gone, so it
 * is held against how many disks a cluster survives, and not against the core; where a
 * scenario went past that, a finding says so. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_DISK_LOSS_H
#define SIM_CHECK_RAFT_DISK_LOSS_H

#include "sim/check/check.h"
#include "sim/check/raft/lineage.h"

struct check_cluster;
struct check_electorate;
struct check_identity;
struct check_member;

/* The directory of `member` is gone, or its drive lied and lost power: what it had
 * promised is not there any more. */
void check_loss_suffered(struct check_member *member);
/* Had the disk of `identity` held `entry` when it lost what it held? */
bool check_loss_held(struct check_cluster *cluster, const struct check_identity *identity,
                     struct check_tip entry);
/* Has its disk lost what it held, or never held what its drive says? */
bool check_loss_is_unsound(const struct check *check, const struct check_identity *identity);
/* Is what the disk of `member` fails to hold the drive's fault, and no more than the cluster
 * survives? A scenario that shows what comes of it (`shows`) is told all the same. */
bool check_loss_lies(const struct check *check, const struct check_member *member, enum check_judge judge);
/* "; …" behind a finding that the core need not be the cause of, as more disks lost what
 * they held than the cluster survives; nothing when they did not. */
void check_loss_tell(const struct check *check, const struct check_cluster *cluster, enum check_judge judge,
                     char *out, size_t size);

#endif
