/* The audit of the gaps that remain at the end of a run.
 *
 * While a run lasts, any write in flight excuses a gap, and a key that a gap may have changed can have any version.
 * Once all outcomes are in, two things can be counted:
 *
 * - Each gap needs an author of its own: a lease, or a write of unknown outcome that was sent in time.
 * - A key's version says how many puts it has had. Those that no client saw must fit into gaps, and a watch that
 *   passed them has missed an event.
 *
 * Both are necessary conditions. No search tries to assign the writes to the gaps. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/compare.h"
#include "sim/check/client/operands.h"

#include <inttypes.h>
#include <stdlib.h>

/* Whether what is known of its key leaves room for it at a revision at which no change was seen. */
static bool fits(const struct check_clients *clients, const struct seen_cluster *cluster,
                 const struct seen_intent *intent, int64_t revision)
{
    if (intent->range_end || intent->is_rewrite) {
        return true;
    }
    struct seen_version known = check_version_at(clients, cluster, intent->key, revision).version;
    if (!intent->is_delete) {
        return known.until < revision;
    }
    struct seen_state before = check_version_at(clients, cluster, intent->key, revision - 1);
    return (known.is_absent || known.until < revision) && (!before.version.is_absent || before.may_be_put);
}

/* Every revision changes some key. */
static bool may_have_change(const struct check_clients *clients, const struct seen_cluster *cluster,
                            int64_t revision)
{
    const struct seen_revision *gap = check_revision_at(cluster, revision);
    if (gap->keys.count > 0 || clients->grant_count > 0) {
        return true;
    }
    for (uint32_t slot = 0; slot < clients->writes.count; slot++) {
        const struct seen_write *write = clients->writes.at[slot];
        for (uint32_t i = 0; i < write->intents.count && !write->cluster && write->stamp < gap->stamp; i++) {
            if (fits(clients, cluster, &write->intents.at[i], revision)) {
                return true;
            }
        }
    }
    return false;
}

static void count_authors(struct check_clients *clients, const struct seen_cluster *cluster)
{
    uint64_t *stamps = check_resize(NULL, clients->writes.count + 1, sizeof *stamps);
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < clients->writes.count; slot++) {
        if (!clients->writes.at[slot]->cluster) {
            stamps[count++] = clients->writes.at[slot]->stamp;
        }
    }
    qsort(stamps, count, sizeof *stamps, sim_compare_u64);
    for (uint64_t slot = clients->grant_count; slot < cluster->gaps.count; slot++) {
        uint64_t author = slot - clients->grant_count;
        int64_t revision = cluster->gaps.at[slot];
        const struct seen_revision *gap = check_revision_at(cluster, revision);
        if (!gap ||
            (author < count && stamps[author] < gap->stamp && may_have_change(clients, cluster, revision))) {
            continue;
        }
        struct check_finding *finding =
            check_clients_finding(clients, CHECK_HISTORY, gap->first.member, "revision without a write");
        check_finding_number(finding, "revision", CHECK_OPERAND_REVISION, revision);
        check_add_revision(clients, finding, cluster, revision);
        check_finding_describe(finding,
                               "m%" PRIu32 " had reached revision %" PRId64
                               " at %s, but no lease or write can have made it",
                               gap->first.member, revision, check_seconds(clients->check, gap->time_ns));
        check_clients_submit(clients, finding, 0);
        break;
    }
    free(stamps);
}

/* The most puts of the key that can lie between two consecutive known versions. */
static int64_t room_between(const struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_key *key, int64_t after, int64_t before)
{
    int64_t gap = check_revision_gap(cluster, before - 1);
    const struct seen_revision *newest = check_revision_at(cluster, gap);
    int64_t room = 0;
    uint32_t slot = 0;
    for (const struct seen_intent *intent; (intent = check_intent_next(clients, key, &slot));) {
        const struct seen_write *write = intent->write;
        if (intent->is_delete) {
            continue;
        }
        if (write->cluster) {
            room += write->revision > after && write->revision < before;
        } else if (newest && gap > after && write->stamp < newest->stamp) {
            room++;
            gap = check_revision_gap(cluster, gap - 1);
        }
    }
    return room;
}

/* Counts the puts from the key's creation, or from an earlier version whose number is known, to versions[last]. */
static void count_puts(struct check_clients *clients, const struct seen_cluster *cluster,
                       const struct seen_key *key, const struct seen_version *versions, uint32_t last)
{
    const struct seen_version *version = &versions[last];
    int64_t known = 1;
    int64_t room = 0;
    int64_t after = version->revision;
    uint32_t slot = last;
    for (; versions[slot].revision > version->created; slot--) {
        const struct seen_version *previous = slot > 0 ? &versions[slot - 1] : NULL;
        bool is_same_life = previous && previous->until >= version->created;
        after = is_same_life ? previous->until : version->created - 1;
        room += room_between(clients, cluster, key, after, versions[slot].revision);
        if (!is_same_life) { /* The put that created it is among the unseen ones. */
            break;
        }
        if (previous->is_absent || previous->revision < version->created ||
            (previous->number != 0 && previous->created != version->created)) {
            check_version_conflict(clients, cluster, key, version, previous,
                                   "; the key cannot have been created then");
            return;
        }
        known += previous->number != 0 ? previous->number : 1;
        if (previous->number != 0) {
            break;
        }
    }
    int64_t unseen = version->number - known;
    int64_t least = after < version->created ? 1 : 0;
    if (unseen < least || unseen > room) {
        struct check_finding *finding =
            check_version_finding(clients, CHECK_HISTORY, cluster, key, version, "impossible version");
        check_finding_describe(finding,
                               ", but clients saw %" PRId64 " of its puts, and at most %" PRId64
                               " others can have taken effect",
                               known, room);
        check_add_counters(clients, finding, cluster, key, version);
        for (uint32_t other = slot > 0 ? slot - 1 : 0; other < last; other++) {
            check_add_origin(clients, finding, cluster, key, &versions[other]);
        }
        check_clients_submit(clients, finding,
                             version->witness.source == SEEN_IN_WATCH ? CHECK_BIT(WATCH) : 0);
    } else if (unseen > 0) {
        check_watches_unseen(clients, cluster, key, false, after + 1, version->revision - 1);
    }
}

/* A key must be deleted before it is absent or created again, and put before it is deleted. */
static void find_unseen(struct check_clients *clients, const struct seen_cluster *cluster,
                        struct seen_key *key, const struct seen_version *before,
                        const struct seen_version *version)
{
    int64_t latest = version->is_change ? version->revision - 1 : version->revision;
    if (before->until < cluster->base || latest <= before->until ||
        check_version_may_be_rewritten(clients, cluster, key, version->revision)) {
        return;
    }
    if (!before->is_absent && (!version->is_change || version->created > before->until)) {
        check_watches_unseen(clients, cluster, key, true, before->until + 1, latest);
    } else if (before->is_absent && version->is_absent && version->is_change) {
        check_watches_unseen(clients, cluster, key, false, before->until + 1, latest);
    }
}

static void audit(struct check_clients *clients, const struct seen_cluster *cluster)
{
    if (!clients->has_unobserved_revisions) {
        count_authors(clients, cluster);
    }
    const struct seen_version empty = check_version_absent(1, false, (struct seen_witness){0});
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; (key = check_seen_next(&all));) {
        if (key->unobserved_from != 0 || key->histories.count <= cluster->slot) {
            continue;
        }
        const struct seen_history *history = &key->histories.at[cluster->slot];
        for (uint32_t slot = 0; slot < history->versions.count; slot++) {
            const struct seen_version *version = &history->versions.at[slot];
            find_unseen(clients, cluster, key, slot > 0 ? version - 1 : &empty, version);
            if (version->number != 0 && (cluster->base == 1 || version->created > cluster->base)) {
                count_puts(clients, cluster, key, history->versions.at, slot);
            }
        }
    }
}

void check_gaps_audit(struct check_clients *clients)
{
    /* Writes that no client sent, or that were discarded, would look like those that it looks for. */
    if (!clients->has_revisions || !check_clients_see_all(clients) ||
        clients->check->generations->intact_from > 0) {
        return;
    }
    for (uint32_t slot = 0; slot < clients->clusters.count; slot++) {
        audit(clients, clients->clusters.at[slot]);
    }
}
