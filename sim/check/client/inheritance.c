/* What a cluster inherits through a restore or a forced restart.
 *
 *     parent   1 ──────── inherited ───── lost with the parent
 *     child                    └── base ───── its own revisions
 *
 * Through `inherited`, both have one history, which the parent keeps: the child's replies about those revisions are
 * checked there. The child starts at `base` with each key and its lease as the parent had them.
 *
 * A backup says which revision it has, and `base` is higher only by a bump. A forced member keeps what it knew to be
 * committed, which only its first reply shows. If requests or expiries can have added revisions by then, `inherited` is
 * a lower bound, and the keys that may have changed after it start in an unknown state.
 *
 * If the parent is in doubt, any revision without a known author may hold any change for the rest of the run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/leases.h"
#include "sim/check/client/operands.h"

/* etcd shortens the TTL that a new leader starts with only by checkpoints, which it takes this often. */
enum { CHECKPOINT_S = 300 };

static void trust_contents(struct check_clients *clients, const char *why)
{
    clients->unobserved_from = clients->stamp;
    check_limit(clients->check, CHECK_LIMIT_EVIDENCE, CHECK_STORE_CHECKERS & clients->check->plan.black_box,
                "a restore or forced restart began a new history, and %s; its first contents are trusted, "
                "and from then on "
                "a revision of unknown origin may change any key",
                why);
}

static const char *find_doubt(const struct check_clients *clients)
{
    const struct check_generations *generations = clients->check->generations;
    if (!clients->has_revisions) {
        return "no reply had shown a revision";
    }
    if (generations->intact_from > 0 && (generations->survivor != 0 || clients->has_late_backup)) {
        return "it may stem from after a permitted loss of data";
    }
    if (generations->is_backup_unknown) {
        return "its backup is unknown";
    }
    if (clients->proxies.count > 0) {
        return "a proxy hides which cluster answers";
    }
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        if ((generations->with_data >> (member - 1) & 1) && generations->of[member] != generations->newest &&
            check_member(clients->check, member)->is_up) {
            return "a member of the old cluster ran beside it";
        }
    }
    return NULL;
}

void check_inheritance_review(struct check_clients *clients)
{
    uint32_t newest = clients->check->generations->newest;
    if (newest == 0 || !check_clients_see_all(clients)) {
        return;
    }
    if (clients->heir.generation != newest) {
        clients->heir.generation = newest;
        clients->heir.change_count = 0;
    }
    const char *doubt = find_doubt(clients);
    bool is_backup_checked = !clients->has_revisions && clients->restored_generation == newest &&
                             clients->restored_stamp != 0 && !clients->check->options.is_lossy;
    if (is_backup_checked) { /* register_backups.c compares each key with the writes before the backup. */
        clients->unobserved_from = clients->stamp;
        check_limit(clients->check, CHECK_LIMIT_EVIDENCE,
                    CHECK_STORE_CHECKERS & clients->check->plan.black_box,
                    "a restore began a new history; a key without a write before the backup may have any "
                    "first value");
    } else if (doubt) {
        trust_contents(clients, doubt);
    }
}

void check_inheritance_sent(struct check_clients *clients, const struct seen_request *request)
{
    enum wire_request_kind kind = request->message->request.kind;
    clients->heir.change_count += kind == WIRE_LEASE_REVOKE;
    if (kind == WIRE_BACKUP) {
        clients->has_mixed_backups |=
            clients->has_backup && clients->backup_generation != request->generation;
        clients->has_backup = true;
        clients->backup_generation = request->generation;
    }
}

void check_inheritance_unchecked(struct check_clients *clients, struct seen_cluster *cluster,
                                 const struct seen_request *request, const struct wire_response *response)
{
    clients->has_late_backup |= request->message->request.kind == WIRE_BACKUP;
    if (cluster && request->write && response->status == BASE_OK &&
        (cluster->unchecked == 0 || response->revision < cluster->unchecked)) {
        cluster->unchecked = response->revision;
    }
}

/* NULL unless exactly one cluster of that generation has shown its revisions. */
static struct seen_cluster *only_cluster(const struct check_clients *clients, uint32_t generation)
{
    struct seen_cluster *only = NULL;
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < clients->clusters.count; slot++) {
        struct seen_cluster *cluster = clients->clusters.at[slot];
        if (cluster->generation == generation && cluster->has_revisions) {
            only = cluster;
            count++;
        }
    }
    return count == 1 ? only : NULL;
}

static struct seen_cluster *find_parent(const struct check_clients *clients,
                                        const struct seen_request *request)
{
    const struct check_generations *generations = clients->check->generations;
    if (request->generation != generations->newest) {
        return NULL;
    }
    if (request->member == generations->survivor && !clients->has_unobserved_revisions) {
        return only_cluster(clients, generations->survivor_from);
    }
    bool is_restored =
        (generations->restored >> (request->member - 1) & 1) && generations->backup_revision > 0;
    bool is_known = generations->backup || (clients->has_backup && !clients->has_mixed_backups);
    uint32_t source = generations->backup ? generations->backup->generation : clients->backup_generation;
    if (is_restored && is_known && source < request->generation) {
        struct seen_cluster *parent = only_cluster(clients, source);
        bool is_complete =
            parent && (parent->unchecked == 0 || parent->unchecked > generations->backup_revision);
        return is_complete ? parent : NULL;
    }
    return NULL;
}

/* Whether every leader counts at least to the end of the acknowledged TTL, even if it lacks the latest entries. */
static bool keeps_promise(const struct check_clients *clients, const struct seen_lease *lease)
{
    const struct check_promise first_checkpoint = {0, CHECKPOINT_S * CHECK_SECOND_NS};
    bool may_have_checkpoint = lease->granted_s >= CHECKPOINT_S &&
                               check_lease_earliest_end(clients, first_checkpoint) <= clients->now;
    return lease->granted_s > 0 && (!may_have_checkpoint || lease->renewed_stamp == 0);
}

/* The most leases that can have expired in the newest generation. Each starts again there, even one that had ended. */
static int64_t count_expiries(const struct check_clients *clients)
{
    int64_t count = 0;
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *lease = &clients->leases.at[slot];
        struct check_promise least = {clients->check->generations->forced_ns, CHECK_SECOND_NS};
        if (lease->requested_s > 0 && lease->requested_s < CHECKPOINT_S) {
            least.ttl_ns *= (uint64_t)lease->requested_s;
        } else if (keeps_promise(clients, lease)) {
            least = lease->promise;
        }
        count += lease->reused_stamp != 0 || check_lease_earliest_end(clients, least) <= clients->now;
    }
    return count;
}

void check_inherit_lease(struct check_clients *clients, const struct seen_cluster *child, int64_t id)
{
    uint32_t slot = check_table_find(&clients->lease_table, (uint64_t)id);
    struct seen_lease *lease = slot != CHECK_TABLE_NONE ? &clients->leases.at[slot] : NULL;
    if (lease && lease->cluster == child->parent && lease->reused_stamp == 0) {
        struct check_promise promise =
            keeps_promise(clients, lease) ? lease->promise : (struct check_promise){0};
        check_lease_move(lease, child);
        lease->promise = promise;
        lease->refreshed_ns = clients->now;
    }
}

/* Whether neither cluster can have changed the key in the revisions that may belong to either. */
static bool is_untouched(struct check_clients *clients, const struct seen_cluster *child,
                         struct seen_key *key)
{
    uint32_t slot = 0;
    struct seen_state last = check_version_at(clients, child->parent, key, child->base);
    return check_state_is_certain(&last) && last.version.revision <= child->inherited &&
           last.version.has_lease && last.version.lease == 0 && !check_intent_next(clients, key, &slot);
}

static void inherit_keys(struct check_clients *clients, struct seen_cluster *child, bool is_exact)
{
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; (key = check_seen_next(&all));) {
        struct seen_state state = check_version_at(clients, child->parent, key, child->inherited);
        if (!is_exact && !is_untouched(clients, child, key)) {
            check_clients_limit(
                clients, CHECK_STORE_CHECKERS,
                "forcing a new cluster may drop recent writes and end leases, so the first value read of "
                "each such key is not checked");
        } else if (check_state_is_certain(&state)) {
            state.version.until = child->base;
            check_version_inherit(child, key, state.version);
            check_inherit_lease(clients, child, state.version.lease);
        }
    }
}

/* A lease without keys is inherited if its grant preceded an inherited revision. A grant at the last one may have
 * followed the backup or the survivor's commit index. */
static void inherit_live_leases(struct check_clients *clients, const struct seen_cluster *child)
{
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *lease = &clients->leases.at[slot];
        bool is_live = lease->revocations == 0 && lease->gone_ns == 0 &&
                       check_lease_earliest_end(clients, lease->promise) > clients->now;
        if (is_live && lease->grant_revision > 0 && lease->grant_revision < child->inherited) {
            check_inherit_lease(clients, child, lease->id);
        }
    }
}

/* A lease stays revoked if its acknowledged revocation preceded an inherited revision. */
static void inherit_revocations(struct check_clients *clients, const struct seen_cluster *child)
{
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        struct seen_lease *lease = &clients->leases.at[slot];
        if (lease->cluster == child->parent && lease->revoked_stamp != 0 && lease->gone_revision > 0 &&
            lease->gone_revision < child->inherited) {
            lease->cluster = child;
        }
    }
}

static void inherit(struct check_clients *clients, struct seen_cluster *child,
                    const struct seen_request *request, const struct wire_response *response)
{
    const struct check_generations *generations = clients->check->generations;
    int64_t doubtful = 0;
    if (generations->survivor == 0) {
        child->inherited = generations->backup_revision;
        child->base = child->least = child->inherited + generations->backup_bump;
    } else {
        bool is_writer =
            request->write && check_reply_changes(&request->message->request.op, &response->result) > 0;
        doubtful = clients->heir.change_count - (request->write != NULL) + count_expiries(clients);
        child->base = response->revision - is_writer;
        child->inherited = child->base > doubtful ? child->base - doubtful : 1;
    }
    child->newest = child->base;
    child->base_stamp = clients->stamp;
    if (response->revision >= child->base) {
        child->start = (struct seen_revision){.stamp = clients->stamp,
                                              .time_ns = clients->now,
                                              .first = check_witness_of(request, SEEN_IN_READ)};
    }
    check_revision_seen(clients, child->parent, child->inherited, check_witness_of(request, SEEN_IN_READ));
    inherit_keys(clients, child, doubtful == 0);
    inherit_live_leases(clients, child);
    inherit_revocations(clients, child);
    check_services_inherit(clients, child);
    if (generations->is_backup_compacted) {
        check_compaction_requested(clients, child->base);
    }
}

void check_inheritance_replied(struct check_clients *clients, struct seen_cluster *cluster,
                               const struct seen_request *request, const struct wire_response *response)
{
    if (cluster->has_revisions || response->status != BASE_OK || response->revision <= 0) {
        return;
    }
    cluster->has_revisions = true;
    const struct check_generations *generations = clients->check->generations;
    bool starts_empty =
        cluster->generation == 0 || (cluster->generation == generations->newest && generations->is_emptied);
    if (starts_empty || !check_clients_see_all(clients)) {
        return;
    }
    cluster->parent = find_parent(clients, request);
    if (cluster->parent) {
        inherit(clients, cluster, request, response);
    } else {
        trust_contents(clients, "clients did not see where it came from");
    }
}
