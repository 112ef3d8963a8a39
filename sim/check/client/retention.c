/* Which revisions a store must still have.
 *
 * A compaction at revision c removes those before c. A client may have asked for it. Otherwise the store's retention
 * must permit it: c has existed for the whole period, or enough revisions can have followed it. Only a compaction whose
 * settings are unknown needs an exemption. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"
#include "sim/check/clocks.h"

static void shorten(uint64_t *retention, uint64_t other)
{
    if (other != 0 && (*retention == 0 || other < *retention)) {
        *retention = other;
    }
}

void check_retention(struct check *check, uint64_t period_ns, uint64_t revisions)
{
    if (check->clients) {
        shorten(&check->clients->retained_ns, period_ns);
        shorten(&check->clients->retained_revisions, revisions);
    }
}

/* A revision is younger than the request that made it or an earlier one. */
static uint64_t earliest_creation_ns(const struct seen_cluster *cluster, int64_t revision)
{
    const struct seen_revision *entry;
    revision = revision < cluster->newest ? revision : cluster->newest;
    for (; (entry = check_revision_at(cluster, revision)); revision--) {
        if (entry->author.member != 0) {
            return entry->author.sent_ns;
        }
    }
    return 0;
}

static bool is_old_enough(const struct check_clients *clients, const struct seen_cluster *cluster,
                          int64_t revision)
{
    struct check *check = clients->check;
    if (clients->retained_ns == 0) {
        return false;
    }

    const struct check_countdown period =
        check_leaders_countdown(check, earliest_creation_ns(cluster, revision), clients->retained_ns);
    uint64_t checkers = (CHECK_BIT(HISTORY) | CHECK_BIT(WATCH)) & check->plan.black_box;
    return !check_countdown_must_run(check, checkers, CHECK_TIMED_RETENTION, period, clients->now);
}

static bool has_enough_successors(const struct check_clients *clients, const struct seen_cluster *cluster,
                                  int64_t revision)
{
    int64_t successors = check_revision_limit(clients, cluster) - revision;
    return clients->retained_revisions != 0 && successors > 0 &&
           (uint64_t)successors >= clients->retained_revisions;
}

static bool is_kept(struct check_clients *clients, const struct seen_cluster *cluster, int64_t revision)
{
    /* What a new generation has is unknown until its first successful reply. */
    if (!clients->check->options.sees_compactions || !check_clients_see_all(clients) ||
        (cluster->generation != 0 && !cluster->parent)) {
        return false;
    }
    if (revision <= 0 || revision == INT64_MAX || has_enough_successors(clients, cluster, revision + 1) ||
        is_old_enough(clients, cluster, revision + 1)) {
        return false;
    }
    if (clients->has_unobserved_compactions) {
        check_clients_limit(
            clients, CHECK_BIT(HISTORY) | CHECK_BIT(WATCH),
            "a revision was compacted without a request, by an unobserved client or under an unknown "
            "retention; only the rules against early compaction are waived, for all keys from then on");
    }
    return !clients->has_unobserved_compactions;
}

void check_compaction_requested(struct check_clients *clients, int64_t revision)
{
    if (revision > clients->compaction_requested) {
        clients->compaction_second = clients->compaction_requested;
        clients->compaction_requested = revision;
    } else if (revision > clients->compaction_second) {
        clients->compaction_second = revision;
    }
}

bool check_revision_is_kept(struct check_clients *clients, const struct seen_cluster *cluster,
                            int64_t revision)
{
    return revision >= clients->compaction_requested && is_kept(clients, cluster, revision);
}

bool check_compaction_is_new(struct check_clients *clients, const struct seen_cluster *cluster,
                             int64_t revision)
{
    return revision > clients->compaction_second && is_kept(clients, cluster, revision - 1);
}
