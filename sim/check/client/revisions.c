/* Each cluster's table of revisions: when each was first seen, and which still lack an author. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include <inttypes.h>
#include <stdlib.h>

/* The table keeps between one and two windows of revisions. */
enum { WINDOW = 1 << 16 };

struct seen_cluster *check_seen_cluster(struct check_clients *clients, uint64_t id, uint32_t generation)
{
    for (uint32_t slot = 0; slot < clients->clusters.count; slot++) {
        struct seen_cluster *cluster = clients->clusters.at[slot];
        if (cluster->id == id && cluster->generation == generation) {
            return cluster;
        }
    }
    const struct check_generations *generations = clients->check->generations;
    struct seen_cluster *cluster = check_resize(NULL, 1, sizeof *cluster);
    *cluster =
        (struct seen_cluster){.id = id,
                              .generation = generation,
                              .slot = clients->clusters.count,
                              .base = 1,
                              .newest = 1,
                              .first = generation == generations->newest ? generations->backup_revision : 0};
    *CHECK_PUSH(clients->clusters) = cluster;
    check_initial_apply(clients, cluster);
    return cluster;
}

static uint32_t gaps_through(const struct seen_cluster *cluster, int64_t revision)
{
    uint32_t count = 0;
    for (uint32_t high = cluster->gaps.count; count < high;) {
        uint32_t middle = count + (high - count) / 2;
        if (cluster->gaps.at[middle] <= revision) {
            count = middle + 1;
        } else {
            high = middle;
        }
    }
    return count;
}

static void drop_through(struct seen_cluster *cluster, int64_t base)
{
    uint32_t count = (uint32_t)(base - cluster->base);
    for (uint32_t slot = 0; slot < count; slot++) {
        free(cluster->revisions.at[slot].keys.at);
    }
    CHECK_REMOVE(cluster->revisions, 0, count);
    CHECK_REMOVE(cluster->gaps, 0, gaps_through(cluster, base));
    cluster->base = base;
    cluster->start.stamp = 0;
}

void check_seen_clusters_release(struct check_clients *clients)
{
    for (uint32_t slot = 0; slot < clients->clusters.count; slot++) {
        struct seen_cluster *cluster = clients->clusters.at[slot];
        drop_through(cluster, cluster->newest);
        free(cluster->revisions.at);
        free(cluster->gaps.at);
        free(cluster);
    }
    free(clients->clusters.at);
}

struct seen_revision *check_revision_at(const struct seen_cluster *cluster, int64_t revision)
{
    bool is_kept = revision > cluster->base && revision <= cluster->newest;
    return is_kept ? &cluster->revisions.at[revision - cluster->base - 1] : NULL;
}

int64_t check_revision_before(const struct seen_cluster *cluster, uint64_t stamp)
{
    /* Walks only over the revisions that appeared while the request was in flight. */
    uint32_t count = cluster->revisions.count;
    while (count > 0 && cluster->revisions.at[count - 1].stamp > stamp) {
        count--;
    }
    bool has_seen_base = cluster->start.stamp != 0 && cluster->start.stamp <= stamp;
    return count > 0 || has_seen_base ? cluster->base + count : 0;
}

int64_t check_revision_gap(const struct seen_cluster *cluster, int64_t revision)
{
    uint32_t count = gaps_through(cluster, revision);
    return count > 0 ? cluster->gaps.at[count - 1] : 0;
}

/* Each write and each lease accounts for at most one revision. */
int64_t check_revision_limit(const struct check_clients *clients, const struct seen_cluster *cluster)
{
    if (!check_clients_see_all(clients) || clients->has_unobserved_revisions) {
        return INT64_MAX;
    }
    return cluster->newest - cluster->gaps.count + clients->writes.count + (int64_t)clients->grant_count;
}

void check_revision_seen(struct check_clients *clients, struct seen_cluster *cluster, int64_t revision,
                         struct seen_witness reply)
{
    if (revision <= cluster->newest) {
        return;
    }
    int64_t limit = check_revision_limit(clients, cluster);
    if (revision > limit) {
        struct check_finding *finding =
            check_clients_finding(clients, CHECK_HISTORY, reply.member, "revision without a write");
        check_add_client(clients, finding, reply.client, reply.member);
        check_finding_number(finding, "revision", CHECK_OPERAND_REVISION, revision);
        check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, limit);
        check_add_reply(clients, finding, reply,
                        check_text(clients, "reply shows revision %" PRId64, revision));
        check_finding_describe(finding,
                               "m%" PRIu32 " reported revision %" PRId64
                               ", but all writes and leases so far account for at most revision %" PRId64,
                               reply.member, revision, limit);
        check_clients_submit(clients, finding, 0);
    }
    if (revision - cluster->newest > WINDOW) { /* A restore can add billions. */
        drop_through(cluster, cluster->newest);
        cluster->base = cluster->newest = revision - 1;
        cluster->base_stamp = clients->stamp;
    } else if (cluster->revisions.count >= 2 * WINDOW) {
        check_clients_limit(clients, CHECK_STORE_CHECKERS,
                            "reads and events more than 65,536 revisions old may be unchecked");
        check_versions_trim(clients, cluster, cluster->newest - WINDOW);
        drop_through(cluster, cluster->newest - WINDOW);
        cluster->base_stamp = clients->stamp;
    }
    while (cluster->newest < revision) {
        *CHECK_PUSH(cluster->revisions) =
            (struct seen_revision){.stamp = clients->stamp, .time_ns = clients->now, .first = reply};
        *CHECK_PUSH(cluster->gaps) = ++cluster->newest;
    }
}

void check_revision_assign(struct seen_cluster *cluster, int64_t revision, struct seen_write *write)
{
    uint32_t count = gaps_through(cluster, revision);
    if (count > 0 && cluster->gaps.at[count - 1] == revision) {
        CHECK_REMOVE(cluster->gaps, count - 1, 1);
    }
    write->cluster = cluster;
    write->revision = revision;
}

int64_t check_revisions_lost(const struct check_clients *clients)
{
    const struct check_generations *generations = clients->check->generations;
    int64_t lost = 0;
    for (uint32_t generation = 1; generation <= generations->newest; generation++) {
        int64_t acknowledged = 0;
        int64_t first = generation == generations->newest ? generations->backup_revision : 0;
        for (uint32_t slot = 0; slot < clients->clusters.count; slot++) {
            const struct seen_cluster *cluster = clients->clusters.at[slot];
            if (cluster->generation == generation - 1 && cluster->acknowledged > acknowledged) {
                acknowledged = cluster->acknowledged;
            } else if (cluster->generation == generation && first == 0) {
                first = cluster->first;
            }
        }
        lost += first > 0 && acknowledged > first ? acknowledged - first : 0;
    }
    return lost;
}
