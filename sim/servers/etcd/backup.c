/* Reads the revision and index of an etcd snapshot. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/world/data/snapshot_file.h"

struct member_backup_info etcd_read_database(struct base_bytes file)
{
    const struct bolt_file database = sim_bolt_open(file);
    struct base_bytes index = sim_bolt_get(&database, sim_bolt_bucket(&database, "meta"), "consistent_index");
    return (struct member_backup_info){.index = sim_bolt_number(index),
                                       .revision = sim_snapshot_revision(&database)};
}

enum base_status etcd_read_backup(struct base_bytes file, struct member_backup_info *out)
{
    if (!sim_bolt_has_magic(file)) {
        return BASE_BACKUP_FOREIGN;
    }
    if (!sim_snapshot_has_checksum(file)) {
        return BASE_BACKUP_DAMAGED;
    }
    *out = etcd_read_database(file);
    return BASE_OK;
}
