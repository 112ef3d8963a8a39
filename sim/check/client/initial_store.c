/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/initial_store.h"

#include "sim/check/client/state.h"

#include <assert.h>

void check_initial_revision(struct check *check, int64_t revision, int64_t compacted)
{
    struct check_clients *clients = check->clients;
    if (clients) {
        assert(clients->initial_revision == 0);
        clients->initial_revision = revision;
        clients->has_revisions = true;
        check_compaction_requested(clients, compacted);
    }
}

void check_initial_key(struct check *check, const struct kv_record *record)
{
    struct check_clients *clients = check->clients;
    if (!clients) {
        return;
    }
    assert(record->mod_revision <= clients->initial_revision);

    struct seen_initial *initial = CHECK_PUSH(clients->initial);
    initial->key = check_seen_key(clients, record->key);
    initial->key->value_bytes = record->value.size;
    initial->version = check_version_of(record, clients->initial_revision, (struct seen_witness){0});
    initial->version.is_acknowledged = true;
    initial->version.is_explained = true;
}

void check_initial_lease(struct check *check, int64_t id)
{
    struct check_clients *clients = check->clients;
    if (clients) {
        clients->grant_count++; /* Its expiry may add a revision. */
        clients->initial_lease_count++;
        check_leases_untrack(clients, id);
        check_clients_limit(clients, CHECK_BIT(LEASE),
                            "the lifetimes of the snapshot's own leases are unchecked");
    }
}

void check_initial_apply(struct check_clients *clients, struct seen_cluster *cluster)
{
    if (clients->initial_revision == 0 || cluster->generation != 0) {
        return;
    }
    assert(cluster->revisions.count == 0);
    cluster->base = cluster->newest = cluster->least = clients->initial_revision;
    for (uint32_t slot = 0; slot < clients->initial.count; slot++) {
        check_version_inherit(cluster, clients->initial.at[slot].key, clients->initial.at[slot].version);
    }
}
