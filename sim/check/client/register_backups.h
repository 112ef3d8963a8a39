/* A restored store without revisions must have each write that was acknowledged before its backup began. Its backup is
 * opaque, so the order of the requests is the only evidence. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_REGISTER_BACKUPS_H
#define SIM_CHECK_CLIENT_REGISTER_BACKUPS_H

#include "sim/check/check.h"

struct check_clients;
struct seen_key;
struct seen_request;
struct seen_value;

/* Returns the mark to pass on once the backup is complete. */
uint64_t check_backup_begins(const struct check *check);
void check_backup_taken(struct check *check, uint64_t mark, struct base_bytes file);
/* Call it after check_restoring. A file that no backup has returned, such as a damaged one, promises nothing. */
void check_backup_restored(struct check *check, struct base_bytes file);

/* The first reply of another cluster has come. The accesses are those of the old one, with its unfinished writes. */
void check_backup_inherit(struct check_clients *clients, const struct seen_request *request);
/* The read is among the first that show the key in the new cluster. */
void check_backup_compare(struct check_clients *clients, const struct seen_request *read,
                          struct seen_key *key, const struct seen_value *found);

#endif
